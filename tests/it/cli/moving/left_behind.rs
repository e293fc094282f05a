//! "Nothing of a house is silently left behind": the places that are off sale, and the events whose
//! start is no coming date.

use std::path::{Path, PathBuf};

use boxoffice_ledger::command::Role;
use boxoffice_tests::cluster::Cluster;
use boxoffice_tests::http::{Client, TIMEOUT};
use boxoffice_tests::shop::{self, Terms, eventually, id};
use serde_json::{Value, json};

use super::{caller, one_node, row_of, scan};
use crate::booking::moving_in::send_list;
use crate::bundles::{SEATS, Season, dates};
use crate::tickets::scan::{SOON, at_second};

const HALL_SEATS: u32 = 10;

/// An old and a new cluster.
struct Move {
    old: Cluster,
    new: Cluster,
    scratch: tempfile::TempDir,
}

impl Move {
    fn start() -> Self {
        Self { old: one_node(), new: one_node(), scratch: tempfile::tempdir().expect("a folder") }
    }

    fn staff(&self) -> [Client; 2] {
        [&self.old, &self.new].map(|cluster| cluster.client(1, Role::Coordinator))
    }

    /// Returns the folder.
    fn export(&self, name: &str) -> String {
        let dir = self.scratch.path().join(name).display().to_string();
        caller(&self.old, Role::Admin).ok(&["export", &dir]);
        dir
    }

    fn import(&self, dir: &str) -> Value {
        caller(&self.new, Role::Coordinator).json(&["import", "house", "--yes", dir])
    }

    /// Returns the messages.
    fn fail_to_import(&self, dir: &str) -> String {
        let done = caller(&self.new, Role::Coordinator).run(&["import", "house", "--yes", dir]);
        assert_eq!(done.code, 1, "{}", done.err);
        done.err
    }
}

#[tokio::test]
#[ignore = "campaign"]
async fn places_that_are_off_sale_stay_so_and_a_repeat_follows_the_old_cluster() {
    let clusters = Move::start();
    let [old, new] = clusters.staff();
    let hall = hall(&old).await;
    let seats = |seats: &[u32]| json!({"seats": seats});
    let floor = |count: u32| json!({"areas": [{"area": "Floor", "quantity": count}]});
    let ada = reserve(&old, &hall, "Ada Caller", json!({"seats": [0, 1]})).await;
    let bob = reserve(&old, &hall, "Bob Caller", floor(3)).await;
    let fans =
        json!({"name": "Fans", "action": "add", "seats": [5, 6], "areas": floor(4)["areas"]});
    post(&old, &hall, "allocation", &fans).await;
    for (action, seats) in [("block", &[2, 3, 6][..]), ("kill", &[4])] {
        post(&old, &hall, "block", &json!({"action": action, "seats": seats, "reason": "x"})).await;
    }
    sell(&old, &hall, seats(&[3])).await;
    import_rows(&old, &hall, "U7,1,pending,Stalls,1,8,9,\n").await;
    let copy = json!({"copy_of": hall, "starts_at": at_second(900_000), "draft": true});
    let draft = id(&old.post("/event", &copy).await.expect(201));

    let first = clusters.export("first");
    let list = std::fs::read_to_string(file_of(&first, &hall, "reservations.csv")).expect("a file");
    assert!(list.contains(",Ada Caller,,0171 555,,Stalls,1,2,1\r\n"), "{list}");
    let report = clusters.import(&first);
    let [here, draft_here] = [&hall, &draft].map(|old| id(row_of(&report, old)));
    let before = kept(&old, &hall).await;
    assert_eq!(before["states"], json!([3, 3, 3, 2, 3, 3, 3, 3, 0, 0]));
    assert_eq!(kept(&new, &here).await, before);
    assert_eq!(off_sale(&new, &draft_here).await, off_sale(&old, &draft).await);
    assert_eq!(off_sale(&new, &draft_here).await["killed"][0]["index"], 4);
    let reservations = async || new.get(&format!("/event/{here}/reservation")).await.expect(200);
    let made = reservations().await;
    assert!(made.to_string().contains(&format!("\"0171 555 [{ada}]\"")), "{made}");
    clusters.import(&first);
    assert_eq!(reservations().await, made, "a repeat changes nothing");

    // The old cluster sells on, and the new one reserves a seat of its own.
    sell(&old, &hall, json!({"reservation": ada, "seats": [0]})).await;
    post(&old, &hall, &format!("reservation/{bob}/release"), &floor(1)).await;
    import_rows(&old, &hall, "U7,1,paid,Stalls,1,8,9,\n").await;
    post(&old, &hall, "allocation", &json!({"name": "Fans", "action": "remove", "seats": [5]}))
        .await;
    sell(&old, &hall, seats(&[5])).await;
    reserve(&new, &here, "Zoe Caller", seats(&[9])).await;
    let second = clusters.export("second");
    assert_eq!(row_of(&clusters.import(&second), &hall)["added"], 3);
    reserve(&old, &hall, "Zoe Caller", seats(&[9])).await;
    assert_eq!(kept(&new, &here).await, kept(&old, &hall).await);

    // Both clusters sell one seat.
    sell(&old, &hall, seats(&[8])).await;
    sell(&new, &here, seats(&[8])).await;
    let messages = clusters.fail_to_import(&clusters.export("third"));
    assert!(messages.contains("valid tickets were skipped"), "{messages}");
    std::fs::remove_file(file_of(&second, &hall, "off-sale.json")).expect("a file");
    assert!(clusters.fail_to_import(&second).contains("export again"));
}

#[tokio::test]
#[ignore = "campaign"]
async fn lent_seats_stay_off_sale_and_open_renewals_can_be_made_again() {
    let clusters = Move::start();
    let [old, new] = clusters.staff();
    let season = Season::of(&old, dates(&old).await, json!({})).await;
    let renew = async |staff: &Client, bundle: &str, list: &str| {
        let query = format!("dry_run=false&expires_at={}", at_second(1_800));
        let path = format!("/event/{bundle}/renewals/import?{query}");
        send_list(staff, &path, list).await.expect("a response").expect(200)
    };
    renew(&old, &season.bundle, "name,email,row,seat\nAda,ada@example.org,1,2\n").await;
    let block = json!({"action": "block", "seats": [3], "reason": "broken"});
    post(&old, &season.bundle, "block", &block).await;
    clusters.import(&clusters.export("first"));
    sell(&old, &season.bundle, json!({"seats": [0]})).await;
    season.settled("selling").await;

    let dir = clusters.export("second");
    let report = clusters.import(&dir);
    let dates = Vec::from_iter(season.dates.iter().map(|date| id(row_of(&report, date))));
    for date in &dates {
        assert_eq!(shop::seat_states(&new, date, SEATS).await, [2, 3, 3, 3, 0, 0, 0, 0]);
        let free = json!({"name": "The Season", "action": "remove", "seats": [1, 2, 3]});
        post(&new, date, "allocation", &free).await;
        assert_eq!(shop::seat_states(&new, date, SEATS).await, [2, 0, 0, 3, 0, 0, 0, 0]);
    }
    let again = Season::of(&new, dates, json!({})).await;
    let list = std::fs::read_to_string(file_of(&dir, &season.bundle, "reservations.csv"));
    let renewed = renew(&new, &again.bundle, &list.expect("a file")).await;
    assert_eq!([&renewed["reserved"], &renewed["recipients"]], [1, 1], "{renewed}");
}

#[tokio::test]
#[ignore = "campaign"]
async fn an_event_without_a_date_and_a_running_festival_come_with_their_tickets() {
    let clusters = Move::start();
    let [old, new] = clusters.staff();
    let mut events = Vec::new();
    for more in [
        json!({"ends_at": at_second(200_000), "sales_end_at": at_second(100_000)}),
        json!({"entry": {"doors_before_s": 7_200}, "exchange": {"until_hours_before": 4}}),
        json!({"starts_at": at_second(900_000)}),
    ] {
        let mut terms = Terms { more, ..Terms::free(3).priced(900) };
        terms.name = format!("Event {}", events.len());
        if terms.more["starts_at"].is_null() {
            terms.more["starts_at"] =
                at_second(if events.is_empty() { SOON } else { 90_000 }).into();
        }
        let event = shop::put_on_sale(&old, &terms).await;
        import_rows(&old, &event, &format!("A1,1,paid,,1,1,9,code{}\n", events.len())).await;
        reserve(&old, &event, "Ada Caller", json!({"seats": [1]})).await;
        events.push(event);
    }
    for event in &events[1..] {
        post(&old, event, "postpone", &json!({})).await;
    }

    // The first two starts pass between the export and the import.
    let dir = clusters.export("house");
    let past = at_second(-100_000);
    for event in &events[..2] {
        for name in ["event.json", "create.json"] {
            let file = file_of(&dir, event, name);
            let text = std::fs::read(&file).expect("a file");
            let mut content: Value = serde_json::from_slice(&text).expect("an object");
            content["starts_at"] = past.as_str().into();
            std::fs::write(file, content.to_string()).expect("the file is written");
        }
    }
    let report = clusters.import(&dir);
    let here = Vec::from_iter(events.iter().map(|old| id(row_of(&report, old))));
    let again = clusters.import(&dir);
    assert_eq!(Vec::from_iter(events.iter().map(|old| id(row_of(&again, old)))), here);

    let mut shown = Vec::new();
    for event in &here {
        assert_eq!(shop::seat_states(&new, event, 3).await, [2, 3, 0]);
        shown.push(new.get(&format!("/event/{event}?consistency=linearizable")).await.expect(200));
    }
    assert_eq!([&shown[1]["date_unknown"], &shown[2]["date_unknown"]], [true, true]);
    assert_eq!(shown[1]["entry"]["doors_before_s"], 7_200);
    assert_eq!(shown[1]["exchange"]["until_hours_before"], 4);
    assert_eq!(scan(&new, &here[0], "code0").await, "admitted");
    for event in &here[..2] {
        post(&new, event, "open", &json!({})).await;
        shop::hold(&clusters.new.client(1, Role::Customer), event, &[2]).await.expect(201);
    }
    assert_ne!(scan(&new, &here[1], "code1").await, "admitted");
    post(&new, &here[1], "postpone", &json!({"starts_at": at_second(SOON)})).await;
    eventually("an entry on the new date", TIMEOUT, async || {
        (scan(&new, &here[1], "code1").await == "admitted").then_some(())
    })
    .await;
}

/// An event with one row of seats, and a floor.
async fn hall(staff: &Client) -> String {
    let seat = |at: u32| json!([(at + 1).to_string(), 0, at * 50, 0]);
    let row = json!({"name": "1", "seats": Vec::from_iter((0..HALL_SEATS).map(seat))});
    let body = json!({
        "name": "Gala",
        "starts_at": at_second(SOON),
        "venue": {"name": "Hall", "city": "Bern", "time_zone": "Europe/Zurich"},
        "plan": {
            "sections": [{"name": "Stalls", "rows": [row]}],
            "areas": [{"name": "Floor", "capacity": 20, "level": 0, "x": 0, "y": 500}],
        },
        "currency": "EUR",
        "prices": 900,
    });
    id(&staff.post("/event", &body).await.expect(201))
}

async fn post(staff: &Client, event: &str, path: &str, body: &Value) -> Value {
    let reply = staff.post(&format!("/event/{event}/{path}"), body).await;
    assert!(reply.status < 300, "{path}: {}", reply.text);
    reply.body
}

async fn hold(staff: &Client, event: &str, mut places: Value) -> String {
    places["in_person"] = true.into();
    id(&post(staff, event, "hold", &places).await)
}

async fn reserve(staff: &Client, event: &str, name: &str, places: Value) -> String {
    let hold = hold(staff, event, places).await;
    let caller = json!({"name": name, "note": "0171 555"});
    post(staff, event, &format!("hold/{hold}/reserve"), &caller).await;
    hold
}

async fn sell(staff: &Client, event: &str, places: Value) {
    let hold = hold(staff, event, places).await;
    post(staff, event, &format!("hold/{hold}/pay"), &json!({"in_person": "cash"})).await;
}

async fn import_rows(staff: &Client, event: &str, rows: &str) {
    let path = format!("/event/{event}/order/import?dry_run=false");
    let file = format!("order,position,status,section,row,seat,price,code\n{rows}");
    send_list(staff, &path, &file).await.expect("a response").expect(200);
}

async fn off_sale(staff: &Client, event: &str) -> Value {
    staff.get(&format!("/event/{event}/off-sale")).await.expect(200)
}

/// What is off sale at the hall, and for whom. It has no ids.
async fn kept(staff: &Client, hall: &str) -> Value {
    let read = async |path: &str| {
        staff.get(&format!("/event/{hall}{path}?consistency=linearizable")).await.expect(200)
    };
    let list = read("/reservation").await;
    let reservations = list["data"].as_array().expect("a list").iter();
    let mut callers =
        Vec::from_iter(reservations.map(|one| json!([one["name"], one["seats"], one["areas"]])));
    callers.sort_by_key(Value::to_string);
    json!({
        "states": shop::seat_states(staff, hall, HALL_SEATS).await,
        "available": read("").await["sale"]["available"],
        "callers": callers,
        "others": off_sale(staff, hall).await,
    })
}

fn file_of(dir: &str, event: &str, name: &str) -> PathBuf {
    let mut folders = std::fs::read_dir(Path::new(dir).join("events")).expect("a folder").flatten();
    let folder = folders.find(|folder| folder.file_name().to_string_lossy().ends_with(event));
    folder.expect("the event's folder").path().join(name)
}
