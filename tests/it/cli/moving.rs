//! "A house can move in, and out again": one cluster exports everything, and a second, empty one
//! imports it with the command line alone.

mod left_behind;

use std::collections::BTreeSet;
use std::os::unix::fs::PermissionsExt;
use std::path::Path;

use boxoffice_ledger::command::Role;
use boxoffice_tests::cluster::{Cluster, Options};
use boxoffice_tests::http::{Client, TIMEOUT, new_key};
use boxoffice_tests::people;
use boxoffice_tests::shop::{self, Terms, id};
use serde_json::{Value, json};

use super::run::Caller;
use crate::accounts::audit::entries;
use crate::tickets::scan::{SOON, at_second, scan_body};

const SEATS: u32 = 6;
const OLD_CODE: &str = "k7mq2xw9old4secret";

/// The events of the first cluster, and the codes that their buyers have seen.
struct House {
    hall: String,
    club: String,
    /// For the hall.
    valid: Vec<String>,
    /// For the hall: refunded, or from before a transfer.
    ended: Vec<String>,
    /// From before the club's postponement, so the export has another.
    club_code: String,
    /// The address to which a ticket was transferred.
    receiver: String,
}

#[tokio::test]
async fn a_second_cluster_imports_the_export_and_admits_its_tickets_once() {
    let scratch = tempfile::tempdir().expect("a folder");
    let folder = scratch.path().join("house");
    let dir = folder.display().to_string();
    let first = one_node();
    let house = sell(&first).await;
    let later = json!({"starts_at": at_second(SOON + 60)});
    let staff = first.client(1, Role::Coordinator);
    let _ = staff.post(&format!("/event/{}/postpone", house.club), &later).await.expect(200);
    import_old_order(&first, &house.club, scratch.path());

    caller(&first, Role::Coordinator).refused(5, &["export", &dir]);
    assert!(!folder.exists());
    let with_codes = format!("/event/{}/export/tickets", house.hall);
    let _ = staff.get(&with_codes).await.problem(403, "forbidden");

    let admin = caller(&first, Role::Admin);
    let report = admin.json(&["export", &dir]);
    assert_eq!([&report["events"], &report["tickets"]], [2, 5], "{report}");
    assert!(admin.refused(1, &["export", &dir]).contains("is not empty"));
    check_files(&folder, &house);
    let operator = first.client(1, Role::Operator);
    let trail = entries(&operator, 0, "staff", |entry| entry["action"] == "data_exported").await;
    for (target, detail) in
        [(house.hall.as_str(), "3 tickets with codes as CSV"), ("house", "all customers as CSV")]
    {
        let is_listed = |entry: &Value| entry["target"] == target && entry["detail"] == detail;
        assert!(trail.iter().any(is_listed), "{detail}: {trail:?}");
    }
    let sold = shop::seat_states(&staff, &house.hall, SEATS).await;
    assert_eq!(sold, [2, 2, 0, 0, 0, 0]);
    let old_keys =
        staff.get(&format!("/event/{}/gate", house.club)).await.expect(200)["keys"].take();
    drop(first);

    let second = one_node();
    let admin = caller(&second, Role::Admin);
    let imported = admin.json(&["import", "house", "--yes", &dir]);
    let [hall, club] = [&house.hall, &house.club].map(|old| id(row_of(&imported, old)));
    let staff = second.client(1, Role::Coordinator);
    assert_eq!(shop::seat_states(&staff, &hall, SEATS).await, sold);
    let shown = staff.get(&format!("/event/{club}?consistency=linearizable")).await.expect(200);
    assert_eq!([&shown["sale"]["sold"], &shown["sale"]["capacity"]], [2, 12], "{shown}");

    shop::change(&staff, &hall, &json!({"name": "Renamed"})).await.expect(200);
    for exported in std::fs::read_dir(folder.join("events")).expect("a folder").flatten() {
        let file = exported.path().join("event.json");
        let text = std::fs::read(&file).expect("a file");
        let mut event: Value = serde_json::from_slice(&text).expect("an event");
        event["date_unknown"] = (event["id"] == house.club).into();
        std::fs::write(file, event.to_string()).expect("the file is written");
    }
    let again = admin.json(&["import", "house", "--yes", &dir]);
    let row = row_of(&again, &house.hall);
    assert_eq!((id(row), &row["added"]), (hall.clone(), &json!(0)), "a repeat adds nothing");
    assert_eq!(id(row_of(&again, &house.club)), club, "it also reaches an event without a date");

    for code in &house.ended {
        assert_eq!(scan(&staff, &hall, code).await, "bad_code");
    }
    let (signed, signature) = house.club_code.split_at(99);
    let forged = format!("{signed}000{}", &signature[3..]);
    assert_eq!(scan(&staff, &club, &forged).await, "bad_code");
    let gate = staff.get(&format!("/event/{club}/gate")).await.expect(200);
    let sorted = |keys: &Value| {
        BTreeSet::from_iter(keys.as_array().into_iter().flatten().map(Value::to_string))
    };
    assert_eq!(sorted(&gate["old_keys"]), sorted(&old_keys), "for offline gates");
    let of_hall = house.valid.iter().map(|code| (&hall, code.as_str()));
    for (event, code) in of_hall.chain([(&club, house.club_code.as_str()), (&club, OLD_CODE)]) {
        assert_eq!(scan(&staff, event, code).await, "admitted", "{code}");
        assert_eq!(scan(&staff, event, code).await, "already_used", "{code}");
    }
}

fn one_node() -> Cluster {
    Cluster::start(Options { nodes: 1, ..Options::default() }).expect("the cluster starts")
}

fn caller(cluster: &Cluster, role: Role) -> Caller {
    Caller { endpoint: cluster.url(1), token: cluster.new_token(role).token, ..Caller::default() }
}

/// Sells three seats, of which one is transferred and one refunded, and one standing place.
async fn sell(cluster: &Cluster) -> House {
    let staff = cluster.client(1, Role::Coordinator);
    let terms = Terms {
        name: "../Hamlet: \"A/B\"".into(),
        more: json!({
            "starts_at": at_second(SOON),
            "ticket_types": [{"name": "Child", "percent_bps": 5000}],
            "questions": [{"label": "Name", "kind": "name"}],
        }),
        ..Terms::free(SEATS).priced(3900)
    };
    let hall = shop::put_on_sale(&staff, &terms).await;
    let body = json!({
        "name": "Club Night",
        "starts_at": at_second(SOON),
        "venue": {"name": "Cellar", "city": "Bern", "time_zone": "Europe/Zurich"},
        "plan": {"areas": [{"name": "Floor", "capacity": 10, "level": 0, "x": 0, "y": 0}]},
        "currency": "EUR",
        "prices": 2000,
    });
    let club = id(&shop::post_until_done(&staff, "/event", &new_key(), &body).await.expect(201));
    let larger = json!({"area": 0, "capacity": 12});
    let _ = staff.patch(&format!("/event/{club}/capacity"), &larger).await.expect(204);

    let visitor = Client::at(&cluster.url(1));
    let (ada, _) = people::confirmed(cluster, &visitor, "ada").await;
    let (bob, receiver) = people::confirmed(cluster, &visitor, "bob").await;
    let kept = shop::buy(&ada, &hall, 0).await;
    let given = shop::buy(&ada, &hall, 1).await;
    let refunded = shop::buy(&ada, &hall, 2).await;
    let ended = vec![code_of(&ada, &given).await, code_of(&ada, &refunded).await];

    let ticket = given["tickets"][0].as_str().expect("a ticket");
    let offer = json!({"to": receiver});
    let _ = ada.post(&format!("/user/ticket/{ticket}/transfer"), &offer).await.expect(201);
    let _ = bob.post(&format!("/user/transfer/{ticket}/accept"), &json!({})).await.expect(200);
    let refund = format!("/order/{}/refund", id(&refunded));
    let refund = staff.post(&refund, &json!({})).await;
    assert!(matches!(refund.status, 201 | 202), "{}", refund.text);

    let place = json!({"areas": [{"area": 0, "quantity": 1}]});
    let held = ada.post(&format!("/event/{club}/hold"), &place).await.expect(201);
    let standing = shop::pay(&ada, &club, &id(&held)).await.body;
    let valid = vec![code_of(&ada, &kept).await, code_of(&bob, &given).await];
    House { hall, club, valid, ended, club_code: code_of(&ada, &standing).await, receiver }
}

/// The code of an order's first ticket, as its holder sees it.
async fn code_of(holder: &Client, order: &Value) -> String {
    let ticket = order["tickets"][0].as_str().expect("a ticket");
    shop::eventually("the ticket reaches its holder", TIMEOUT, async || {
        let shown = holder.get(&format!("/user/ticket/{ticket}")).await;
        shown.body["code"].as_str().map(str::to_owned)
    })
    .await
}

/// Imports one row of a file that has two events, and a heading and a status that need options.
fn import_old_order(cluster: &Cluster, club: &str, scratch: &Path) {
    let file = scratch.join("sold.csv").display().to_string();
    let text = format!(
        "event,order,position,email,section,Takings,status,code\n\
         Club,ABC12,1,eve@example.org,Floor,18.00,ok,{OLD_CODE}\n\
         Other,XYZ89,1,joe@example.org,Floor,18.00,ok,another\n"
    );
    std::fs::write(&file, text).expect("the file is written");

    let staff = caller(cluster, Role::Coordinator);
    let mut words = vec!["order", "import", club, &file, "--yes"];
    assert!(staff.refused(1, &words).contains("--event-value"));
    words.extend(["--event-value", "Club"]);
    let asked = staff.refused(1, &words);
    assert!(
        asked.contains("--column price=") && asked.contains("--status 'status: ok=paid'"),
        "{asked}"
    );
    words.extend(["--column", "price=Takings", "--status", "status: ok=paid"]);
    let report = staff.json(&words);
    assert_eq!([&report["added"], &report["paid"]["amount"]], [1, 1800], "{report}");
}

fn check_files(folder: &Path, house: &House) {
    let read = |path: &Path| {
        let mode = path.metadata().expect("the file exists").permissions().mode();
        assert_eq!(mode & 0o077, 0, "{}", path.display());
        std::fs::read_to_string(path).expect("a text")
    };
    let index = read(&folder.join("events.csv"));
    let of_event = |event: &str, file: &str| {
        let row = index.lines().find(|row| row.starts_with(event)).expect("a row");
        read(&folder.join(row.rsplit(',').next().expect("a folder")).join(file))
    };

    let tickets = of_event(&house.hall, "tickets.csv");
    let received = tickets.lines().find(|row| row.contains(&house.valid[1])).expect("a row");
    assert!(received.contains(&house.receiver), "{received}");
    assert!(house.ended.iter().all(|code| !tickets.contains(code)), "{tickets}");
    assert!(of_event(&house.hall, "movements.csv").contains(",-39.00,"));
    assert!(of_event(&house.club, "orders.csv").contains(",ABC12,18.00"));
    let tickets = of_event(&house.club, "tickets.csv");
    assert!(!tickets.contains(OLD_CODE) && !tickets.contains(&house.club_code), "{tickets}");
    assert!(read(&folder.join("customers.csv")).contains(&house.receiver));
}

/// The row of an import's report for an event of the first cluster.
fn row_of<'a>(report: &'a Value, old_id: &str) -> &'a Value {
    let rows = report["data"].as_array().expect("a list");
    rows.iter().find(|row| row["old_id"] == old_id).expect("the event is imported")
}

/// The result of a scan, or the reason of its refusal.
async fn scan(staff: &Client, event: &str, code: &str) -> String {
    let body = json!({"code": code, "gate": "North", "nonce": new_key(), "event": event});
    let reply = scan_body(staff, &body).await;
    let outcome = &reply.body[if reply.status == 200 { "result" } else { "reason" }];
    outcome.as_str().unwrap_or(&reply.text).to_owned()
}
