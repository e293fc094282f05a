//! A house imports what another system has sold. These tests cover the wiring between the file,
//! the groups, the gate and the e-mails. The rules are in the ledger's tables.

mod random;
mod repeats;

use std::collections::BTreeSet;
use std::fmt::Write;

use boxoffice_cluster_config::groups::GroupCounts;
use boxoffice_ledger::command::Role;
use boxoffice_tests::budget::{Load, permit};
use boxoffice_tests::cluster::{Cluster, Options};
use boxoffice_tests::http::{Client, Reply, TIMEOUT, new_key};
use boxoffice_tests::people::{self, new_email};
use boxoffice_tests::shop::{self, Terms, eventually, id};
use serde_json::{Value, json};

use crate::bundles::Season;
use crate::payments::questions::{column, csv};
use crate::shared::{buyer, cluster, coordinator, own_cluster};
use crate::tickets::scan::{SOON, at_second, refused, scan_body};

const HEADER: &str = "order,position,status,email,name,row,seat,price,code\n";

pub async fn send_list(staff: &Client, path: &str, file: &str) -> reqwest::Result<Reply> {
    let request = staff.request("POST", path).header("content-type", "text/csv");
    staff.send(request.body(file.to_owned())).await
}

async fn import(staff: &Client, event: &str, query: &str, rows: &str) -> Reply {
    let path = format!("/event/{event}/order/import?{query}");
    send_list(staff, &path, &format!("{HEADER}{rows}")).await.expect("a response")
}

/// An event for 44 euros whose doors are open.
async fn tonight(staff: &Client, seats: u32, mut more: Value) -> String {
    more["starts_at"] = more["starts_at"].as_str().map_or(at_second(SOON), String::from).into();
    shop::put_on_sale(staff, &Terms { more, ..Terms::free(seats).priced(4_400) }).await
}

async fn scan(staff: &Client, event: Option<&str>, nonce: &str, code: &str) -> Reply {
    let mut body = json!({"code": code, "gate": "North", "nonce": nonce});
    event.into_iter().for_each(|event| body["event"] = event.into());
    scan_body(staff, &body).await
}

fn counts(report: &Value) -> [u64; 5] {
    ["added", "changed", "unchanged", "voided", "missing_count"]
        .map(|name| report[name].as_u64().unwrap_or_else(|| panic!("{name} in {report}")))
}

async fn orders(staff: &Client, event: &str, text: &str) -> Vec<Value> {
    let found = staff.get(&format!("/event/{event}/order?q={text}")).await.expect(200);
    found["data"].as_array().expect("a list").clone()
}

#[tokio::test]
async fn a_second_import_applies_the_changes_and_old_codes_admit_once() {
    let staff = coordinator();
    let event = tonight(&staff, 9, json!({"open_sale": false})).await;
    let ada = new_email("ada");
    let first = format!(
        "A1,1,paid,{ada},Ada,1,1,39,aB-1?x\nA1,2,paid,{ada},Bob,1,2,39,aB-2\n\
         A2,1,paid,{ada},Eve,1,3,39,aB-3\nA3,1,paid,,Joe,1,4,39,aB-4\nA4,1,pending,,,1,5,39,aB-5\n"
    );
    let tried = import(&staff, &event, "", &first).await.expect(200);
    assert_eq!((counts(&tried), &tried["paid"]["amount"]), ([4, 0, 0, 0, 0], &json!(15_600)));
    assert_eq!(orders(&staff, &event, "A1").await.len(), 0);
    let done = import(&staff, &event, "dry_run=false", &first).await.expect(200);
    assert_eq!((counts(&done), &done["reserved"]), (counts(&tried), &json!(1)));
    let [one, two] = [orders(&staff, &event, "a1").await, orders(&staff, &event, "A2").await];
    assert_eq!([&one[0]["in_person"], &one[0]["old_order"]], ["imported", "A1"]);
    assert_eq!(one[0]["buyer"]["email"], two[0]["buyer"]["email"]);

    // A name, a seat and a code change. One order is cancelled, one lacks, and one is new.
    let second = format!(
        "A1,1,paid,{ada},Ada L.,1,1,39,aB-1?x\nA1,2,paid,{ada},Bob,1,6,39,cD-2\n\
         A2,1,canceled,{ada},Eve,1,3,39,aB-3\nA4,1,paid,,,1,5,39,aB-5\nA5,1,paid,,,1,3,30,aB-6\n"
    );
    let tried = import(&staff, &event, "", &second).await.expect(200);
    assert_eq!((counts(&tried), &tried["missing"][0]["order"]), ([2, 2, 0, 1, 1], &json!("A3")));
    import(&staff, &event, "dry_run=false&void_missing=0", &second).await.expect(409);
    let done = import(&staff, &event, "dry_run=false&void_missing=1", &second).await.expect(200);
    assert_eq!(counts(&done), [2, 2, 0, 2, 1]);
    let again = import(&staff, &event, "dry_run=false", &second).await.expect(200);
    assert_eq!(counts(&again), [0, 0, 4, 0, 0]);

    let at = Some(event.as_str());
    refused(scan(&staff, at, "1", "AB-1?X").await, "bad_code");
    scan(&staff, at, "2", "aB-1?x\r\n").await.expect(200);
    assert!(csv(&staff, &event, "ticket").await.contains("Ada L."));
    scan(&staff, at, "3", "aB-1?x").await.expect(409);
    for (nonce, ended) in [("4", "aB-2"), ("5", "aB-3"), ("6", "aB-4")] {
        scan(&staff, at, nonce, ended).await.problem(409, "ticket_refused");
    }
    let offline = json!({"code": "cD-2", "nonce": "7", "at": at_second(0)});
    let upload = json!({"gate": "North", "scans": [offline]});
    let uploaded = staff.post(&format!("/event/{event}/scan/offline"), &upload).await.expect(200);
    assert_eq!(uploaded["scans"][0]["ticket"], one[0]["tickets"][1], "{uploaded}");
    scan(&staff, at, "8", "cD-2").await.expect(409);
    assert_eq!(cluster().emails_to(&ada), [""; 0]);
}

#[tokio::test]
async fn a_link_opens_one_imported_order_and_the_owner_of_the_address_reaches_all() {
    const ORDERS: usize = 12;
    let staff = coordinator();
    let visitor = cluster().anonymous_client(1);
    let ada = new_email("ada");
    let [first, second] =
        [tonight(&staff, 1, json!({})).await, tonight(&staff, 20, json!({})).await];
    let row = |nth: usize| format!("A{nth},1,paid,{ada},,1,{nth},39,\n");
    import(&staff, &first, "dry_run=false", &row(1)).await.expect(200);
    import(&staff, &second, "dry_run=false", &String::from_iter((1..ORDERS).map(row)))
        .await
        .expect(200);
    let opened_by = async |token: &str| {
        let session = visitor.post("/user/guest/open", &json!({"token": token})).await.expect(201);
        shop::tickets(&people::as_person(&visitor, &session)).await.0
    };

    staff.post(&format!("/event/{first}/order/import/mail"), &json!({})).await.expect(200);
    let forwarded = opened_by(&people::link(cluster(), &ada, "guest").await).await;
    assert_eq!(Vec::from_iter(forwarded.iter().map(|ticket| &ticket["event"])), [&json!(first)]);

    eventually("all orders at the address", TIMEOUT, async || {
        let found = staff.get(&format!("/order?q={ada}")).await.expect(200);
        (found["data"].as_array()?.len() == ORDERS).then_some(())
    })
    .await;
    let ask = async |purpose: &str| {
        let asked = json!({"email": ada, "purpose": purpose});
        assert_eq!(visitor.post("/user/password/reset", &asked).await.status, 202);
    };
    ask("tickets").await;
    let message = cluster().email_with(&ada, "You requested the link").await.expect("the links");
    let links = message.lines().take_while(|line| !line.contains("text/html"));
    let mut reached = BTreeSet::new();
    for token in links.filter_map(|line| people::token(line, "guest")) {
        reached.extend(opened_by(&token).await.iter().map(id));
    }
    assert_eq!(reached.len(), ORDERS, "{message}");

    ask("account").await;
    let token = people::link(cluster(), &ada, "create").await;
    let claim = json!({"token": token, "password": people::PASSWORD});
    visitor.post("/user/guest/claim", &claim).await.expect(204);
    let session = people::log_in(&visitor, &ada, people::PASSWORD).await.expect(201);
    assert_eq!(shop::tickets(&people::as_person(&visitor, &session)).await.0.len(), ORDERS);
}

#[tokio::test]
async fn staff_find_an_order_by_its_old_number_or_code_in_all_events() {
    let staff = coordinator();
    let number = format!("Q{}", new_key().replace('-', "").to_uppercase());
    let code = format!("00{number}");
    let mut events = Vec::new();
    for code in [code.as_str(), ""] {
        let event = tonight(&staff, 2, json!({})).await;
        let rows = format!("{number},1,paid,,,1,1,39,{code}\n{number}X,1,paid,,,1,2,39,\n");
        import(&staff, &event, "dry_run=false", &rows).await.expect(200);
        events.insert(0, event);
    }

    let seller = cluster().client(2, Role::Seller);
    let found = async |query: String| {
        let page = seller.get(&format!("/order?q={query}")).await.expect(200);
        let matches = page["data"].as_array().expect("a list").iter();
        (Vec::from_iter(matches.map(|one| id(&one["event"]))), page["next_cursor"].clone())
    };
    for typed in [number.clone(), format!("%23+{}", number.to_lowercase()), format!("{number}-1")] {
        assert_eq!(found(typed).await.0, events);
    }
    let (newest, cursor) = found(format!("{number}&limit=1")).await;
    let cursor = cursor.as_str().expect("a second page");
    assert_eq!(
        [newest, found(format!("{number}&limit=1&cursor={cursor}")).await.0].concat(),
        events
    );
    let spaced = format!("00+{}", number.to_lowercase());
    assert_eq!(found(spaced.clone()).await.0, events[1..]);
    assert_eq!(orders(&staff, &events[1], &spaced).await[0]["old_order"], number);
}

#[tokio::test]
async fn a_name_with_a_formula_is_escaped_in_the_export_and_survives_its_import() {
    let admin = cluster().client(1, Role::Admin);
    let terms = json!({"questions": [{"label": "Name", "kind": "name"}]});
    let old = tonight(&admin, 1, terms.clone()).await;
    let new = tonight(&admin, 1, terms).await;
    import(&admin, &old, "dry_run=false", "A1,1,paid,,x;=7,1,1,39,\n").await.expect(200);
    let file = csv(&admin, &old, "export/tickets").await;
    assert!(file.contains(",x;'=7,") && !file.contains(";="), "{file}");

    let path = format!("/event/{new}/order/import?dry_run=false");
    send_list(&admin, &path, &file).await.expect("a response").expect(200);
    let tickets = admin.get(&format!("/event/{new}/ticket")).await.expect(200);
    let ticket = &tickets["data"][0];
    assert_eq!([&ticket["name"], &ticket["holder"]["name"]], ["x;=7", "x;=7"], "{ticket}");
}

#[tokio::test]
async fn imported_money_stays_out_of_the_takings_and_is_owed_at_a_cancellation() {
    let staff = coordinator();
    let event = tonight(&staff, 2, json!({"tax_ppm": 70_000})).await;
    let ada = new_email("ada");
    let rows = format!("A1,1,paid,{ada},,1,1,39,x1\nA1,2,paid,{ada},,1,2,39,x2\n");
    import(&staff, &event, "dry_run=false", &rows).await.expect(200);
    let post = async |path: &str| staff.post(&format!("/event/{event}/{path}"), &json!({})).await;
    assert_eq!(post("order/import/mail").await.expect(200)["recipients"], 1);
    let message = cluster().email_with(&ada, "new ticket shop").await.expect("her tickets");
    assert!(message.contains("application/pdf") && !message.contains("Total"), "{message}");

    let report = async || staff.get(&format!("/event/{event}/report")).await.expect(200);
    let sums = report().await;
    assert_eq!(
        [&sums["total"]["tickets"], &sums["total"]["gross"], &sums["total"]["tax"]],
        [2, 0, 0]
    );
    assert_eq!(sums["imported"]["paid"]["amount"], 7_800);

    post("cancel").await.expect(200);
    cluster().email_with(&ada, "owes you").await.expect("the cancellation");
    assert_eq!(report().await["imported"]["owed"]["amount"], 7_800);
    let paid = post("order/import/paid").await.expect(200);
    assert_eq!([&paid["orders"], &paid["amount"]["amount"]], [1, 7_800]);
    assert_eq!(post("order/import/paid").await.expect(200)["orders"], 0);
    let sums = report().await;
    assert_eq!([&sums["imported"]["refunded"]["amount"], &sums["total"]["net"]], [7_800, 0]);
    let month = staff.get("/takings").await.expect(200);
    assert!(!month.to_string().contains(&event), "{month}");
}

#[tokio::test]
async fn a_season_card_admits_once_at_each_open_date_and_a_retry_uses_no_other() {
    let staff = coordinator();
    let series = new_key();
    let card = format!("card {series}");
    let mut dates = Vec::new();
    for start in [SOON + 600, SOON, 900_000] {
        let date =
            tonight(&staff, 1, json!({"series": series, "starts_at": at_second(start)})).await;
        import(&staff, &date, "dry_run=false", &format!("S1,1,paid,,,1,1,20,{card}\n"))
            .await
            .expect(200);
        dates.push(date);
    }
    for (nonce, date) in [("1", 1), ("1", 1), ("2", 0), ("2", 0), ("1", 1)] {
        assert_eq!(scan(&staff, None, nonce, &card).await.expect(200)["event"], dates[date]);
    }
    scan(&staff, None, "3", &card).await.problem(409, "ticket_refused");
    let other = tonight(&staff, 1, json!({})).await;
    refused(scan(&staff, Some(&other), "4", &card).await, "wrong_event");
}

#[tokio::test]
async fn only_a_coordinator_pays_back_an_imported_order_and_its_export_has_that() {
    let (staff, seller) = (coordinator(), cluster().client(1, Role::Seller));
    let event = tonight(&staff, 2, json!({})).await;
    let rows = "A,1,paid,,,1,1,39,\nB,1,paid,,,1,2,20,\n";
    import(&staff, &event, "dry_run=false", rows).await.expect(200);
    let refund = async |by: &Client, number: &str, body: Value| {
        let order = id(&orders(&staff, &event, number).await[0]);
        by.post(&format!("/order/{order}/refund"), &body).await.status
    };
    assert_eq!(refund(&seller, "A", json!({})).await, 403);
    assert_eq!(refund(&seller, "A", json!({"amount": 100, "reason": "ill"})).await, 403);
    assert_eq!(refund(&staff, "A", json!({})).await, 201);
    assert_eq!(column(&csv(&staff, &event, "order").await, "imported_refunded"), ["0.00", "39.00"]);
}

#[tokio::test]
async fn the_file_of_another_event_is_imported_only_once_it_is_chosen() {
    let staff = coordinator();
    let event = tonight(&staff, 1, json!({})).await;
    tonight(&staff, 1, json!({"name": "Faust"})).await;
    let send = async |query: &str| {
        let path = format!("/event/{event}/order/import?dry_run=false&{query}");
        let file = "order,row,seat,price,Voorstelling\nA,1,1,20,Faust";
        send_list(&staff, &path, file).await.expect("a response")
    };
    assert_eq!(send("").await.expect(422)["errors"][0]["pointer"], "?event_value");
    assert_eq!(send("event_value=Faust").await.expect(200)["added"], 1);
    assert_eq!(send("").await.expect(200)["unchanged"], 1);
}

#[tokio::test]
async fn an_import_waits_for_its_answers_and_a_shared_code_admits_for_each_ticket() {
    let staff = coordinator();
    let event = tonight(&staff, 9, json!({})).await;
    let file = "Order;Day;Row;Seat;Persons;Price;Code;Fate\n\
        A;1.4.2020 20:00;1;1-3;3;30;group;fine\nB;1.4.2020 20:00;1;4;1;10;gone;returned";
    let send = async |query: &str| {
        let path = format!("/event/{event}/order/import?columns=quantity:5&{query}");
        send_list(&staff, &path, file).await.expect("a response")
    };
    let open = |report: &Value| {
        let all = report["questions"].as_array().expect("a list").iter();
        let open = all.filter(|question| question["answer"].is_null());
        Value::from_iter(open.map(|question| question["parameter"].clone()))
    };
    let tried = send("").await.expect(200);
    assert_eq!(open(&tried), json!(["confirm_start", "headings"]));
    assert_eq!((&tried["file_start"], counts(&tried)), (&json!("1.4.2020 20:00"), [0; 5]));
    let query = r#"confirm_start=1.4.2020 20:00&headings={"Fate":"status"}"#;
    assert_eq!(open(&send(query).await.expect(200)), json!(["statuses", "statuses", "price_for"]));
    let refusal = send(&format!("{query}&dry_run=false")).await.expect(422);
    assert_eq!(refusal["errors"][2]["pointer"], "?price_for");
    let statuses = r#"statuses={"fine":"paid","Fate: returned":"cancelled"}"#;
    let done = send(&format!("{query}&{statuses}&price_for=all&dry_run=false")).await.expect(200);
    assert_eq!([&done["added"], &done["paid"]["amount"]], [3, 3_000]);

    let at = Some(event.as_str());
    refused(scan(&staff, at, "0", "gone").await, "bad_code");
    for (nonce, seat) in [("1", "1"), ("1", "1"), ("2", "2")] {
        assert_eq!(scan(&staff, at, nonce, "group").await.expect(200)["seat"]["name"], seat);
    }
    let offline =
        ["2", "3", "4"].map(|nonce| json!({"code": "group", "nonce": nonce, "at": at_second(0)}));
    let upload = json!({"gate": "North", "scans": offline});
    let uploaded = staff.post(&format!("/event/{event}/scan/offline"), &upload).await.expect(200);
    let conflicts = [0, 1, 2].map(|nth| uploaded["scans"][nth]["conflict"].as_str());
    assert_eq!(conflicts, [None, None, Some("already_used")]);
    let listed = staff.get(&format!("/event/{event}/gate/ticket")).await.expect(200);
    assert_eq!(listed["data"][2]["old_codes"], listed["data"][0]["old_codes"]);
}

#[tokio::test]
async fn a_ticket_that_has_entered_stays_in_and_an_unpaid_one_admits() {
    let staff = coordinator();
    let event = tonight(&staff, 9, json!({})).await;
    let rows = "A,1,checked_in,,Ivy,1,1,39,used\nB,1,pending (confirmed),,,1,2,8,school\n";
    let done = import(&staff, &event, "dry_run=false", rows).await.expect(200);
    assert_eq!([&done["paid"]["amount"], &done["unpaid"]["amount"]], [3_900, 800]);
    refused(scan(&staff, Some(&event), "1", "used").await, "already_used");
    scan(&staff, Some(&event), "2", "school").await.expect(200);
    assert!(csv(&staff, &event, "ticket").await.contains("Ivy"));
    let again = import(&staff, &event, "dry_run=false", rows).await.expect(200);
    assert_eq!((counts(&again), &again["warning_count"]), ([0, 0, 2, 0, 0], &json!(0)));

    let paid = rows.replace("pending (confirmed)", "paid");
    let done = import(&staff, &event, "dry_run=false", &paid).await.expect(200);
    assert_eq!((counts(&done), &done["warning_count"]), ([0, 1, 1, 0, 0], &json!(0)));
    let report = staff.get(&format!("/event/{event}/report")).await.expect(200);
    assert_eq!(report["imported"]["paid"]["amount"], 4_700);
}

#[tokio::test]
async fn listed_subscribers_get_one_link_and_a_repeated_list_is_matched_by_seat() {
    let staff = coordinator();
    let Season { bundle, .. } = Season::on_sale(&staff).await;
    let ada = new_email("ada");
    let renew = async |query: &str, rows: &str| {
        let path =
            format!("/event/{bundle}/renewals/import?expires_at={}{query}", at_second(1_800));
        let list = format!("Name;E-Mail;Reihe;Platz\n{rows}");
        let report = send_list(&staff, &path, &list).await.expect("a response").expect(200);
        let skipped = report["skipped"].as_array().expect("a list").iter();
        let reasons = Vec::from_iter(skipped.map(|one| &one["message"]["reason"]));
        json!([report["reserved"], report["recipients"], reasons, report["without_address"]])
    };
    let rows = format!("Ada;{ada};1;1\nHopper;;1;3\nAda;{ada};1;2\nFar;;1;8\n");
    let hopper = json!([{"line": 3, "name": "Hopper"}]);
    for query in ["", "&dry_run=false"] {
        assert_eq!(renew(query, &rows).await, json!([3, 1, ["not_in_bundle"], hopper]));
    }
    let rows = format!("Ada;{ada};1;1\nNoether;;1;3\n");
    assert_eq!(renew("&dry_run=false", &rows).await, json!([3, 0, ["renewed_for_other"], []]));

    let message = cluster().email_with(&ada, "We are keeping your places").await.expect("a link");
    let (_, token) = message.split_once("#reservation=").expect("a link");
    let hold = json!({"reservation_link": token.split_whitespace().next(), "seats": [0, 1]});
    let guest = people::guest(&cluster().anonymous_client(1), &ada).await;
    let hold = guest.post(&format!("/event/{bundle}/hold"), &hold).await.expect(201);
    shop::pay(&guest, &bundle, &id(&hold)).await.expect(200);
    import(&staff, &bundle, "", "A1,1,paid,,,1,4,39,x\n").await.expect(409);
}

/// One order for each seat of the first `count`, which must be in one section.
fn many_rows(count: u32) -> String {
    (0..count).fold(String::new(), |mut rows, seat| {
        let (row, number) = (seat / 50 + 1, seat % 50 + 1);
        let _ =
            writeln!(rows, "N{seat},1,paid,fan{seat}@example.org,Fan,{row},{number},39,c{seat}");
        rows
    })
}

#[tokio::test]
async fn a_race_with_buyers_sells_no_seat_twice() {
    let staff = coordinator();
    let event = tonight(&staff, 600, json!({"orphan_rule": false})).await;
    let rows = many_rows(600);
    let hold = async |seat| shop::hold(&buyer(2), &event, &[seat]).await.status == 201;
    let holds = async {
        let mut held = 0;
        for seat in (0..600).rev().step_by(30) {
            held += u64::from(hold(seat).await);
        }
        held
    };
    let (report, held) = tokio::join!(import(&staff, &event, "dry_run=false", &rows), holds);
    let report = report.expect(200);
    assert_eq!([&report["added"], &report["skipped_count"]], [600 - held, held]);
}

#[tokio::test]
#[ignore = "campaign"]
async fn a_killed_leader_loses_and_doubles_nothing() {
    const SEATS: u32 = 2_000;
    let cluster = own_cluster();
    let event = tonight(&cluster.client(1, Role::Coordinator), SEATS, json!({})).await;
    let leader = cluster.leader(cluster.group_of_event(&event)).await.expect("a leader");
    let staff = cluster.client(leader % 3 + 1, Role::Coordinator);
    let path = format!("/event/{event}/order/import?dry_run=false");
    let file = format!("{HEADER}{}", many_rows(SEATS));
    let sold = async || staff.get(&format!("/event/{event}/report")).await.body["orders"].as_u64();
    let kill = async {
        while sold().await.is_none_or(|orders| orders == 0) {}
        cluster.kill(leader);
    };
    let send = async || send_list(&staff, &path, &file).await.ok().filter(|one| one.status == 200);
    tokio::join!(eventually("a whole import", 4 * TIMEOUT, send), kill);

    let again = eventually("a repeat", TIMEOUT, send).await.body;
    assert_eq!((counts(&again), sold().await), ([0, 0, SEATS.into(), 0, 0], Some(SEATS.into())));
    let tickets = staff.get(&format!("/event/{event}/ticket?q=N1999")).await.expect(200);
    assert_eq!(tickets["data"][0]["name"], "Fan", "{tickets}");
}

#[tokio::test]
#[ignore = "long campaign"]
async fn a_large_file_and_an_old_code_reach_the_shard_of_their_event() {
    let _permit = permit(Load::Heavy);
    let groups = GroupCounts { events: 2, users: 1 };
    let cluster = Cluster::start(Options { groups, shards: 3, ..Options::default() })
        .expect("the cluster starts");
    // Node 3 has only the accounts.
    let staff = cluster.client(3, Role::Coordinator);
    let event = tonight(&staff, 50, json!({})).await;
    let note = format!(",{}\n", "x".repeat(200_000));
    let file = HEADER.replace('\n', ",note\n") + &many_rows(50).replace('\n', &note);
    let path = format!("/event/{event}/order/import?dry_run=false");
    assert_eq!(send_list(&staff, &path, &file).await.expect("a response").expect(200)["added"], 50);
    scan(&staff, None, "1", "c7").await.expect(200);
    scan(&staff, Some(&event), "2", "c7").await.expect(409);
}
