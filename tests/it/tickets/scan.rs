//! "View their booked events/tickets", and use them: a ticket's code admits once, cannot be forged,
//! and is void after a transfer. Gates also work offline.

use std::time::{SystemTime, UNIX_EPOCH};

use boxoffice_ledger::command::Role;
use boxoffice_tests::http::{Client, Reply, TIMEOUT, new_key};
use boxoffice_tests::people::{self, confirm};
use boxoffice_tests::shop::{self, Terms};
use serde_json::{Value, json};

use crate::shared::{buyer, cluster, coordinator};

/// An event that starts soon, so its doors are open.
fn tonight(seats: u32) -> Terms {
    Terms { more: json!({"starts_at": at_second(SOON)}), ..Terms::free(seats) }
}

/// The seconds until the start of an event whose doors are open.
pub const SOON: i64 = 1800;

/// The time `offset` seconds from now, in UTC.
pub fn at_second(offset: i64) -> String {
    let now = SystemTime::now().duration_since(UNIX_EPOCH).expect("after 1970").as_secs();
    let at = now.checked_add_signed(offset).expect("a moment");
    let days = at / 86_400;
    let second = at % 86_400;

    // Converts days since 1970 to a date: H. Hinnant, "chrono-compatible low-level date
    // algorithms".
    let shifted = days + 719_468;
    let era = shifted / 146_097;
    let day_of_era = shifted % 146_097;
    let year_of_era =
        (day_of_era - day_of_era / 1460 + day_of_era / 36_524 - day_of_era / 146_096) / 365;
    let day_of_year = day_of_era - (365 * year_of_era + year_of_era / 4 - year_of_era / 100);
    let month = (5 * day_of_year + 2) / 153;
    let day = day_of_year - (153 * month + 2) / 5 + 1;
    let month = if month < 10 { month + 3 } else { month - 9 };
    let year = year_of_era + era * 400 + u64::from(month <= 2);
    format!(
        "{year:04}-{month:02}-{day:02}T{:02}:{:02}:{:02}Z",
        second / 3600,
        second / 60 % 60,
        second % 60
    )
}

/// Buys a seat. Returns the ticket's id.
async fn bought(buyer: &Client, event: &str, seat: u32) -> String {
    shop::buy(buyer, event, seat).await["tickets"][0].as_str().expect("a ticket").to_owned()
}

pub async fn code(owner: &Client, ticket: &str) -> String {
    let shown = owner.get(&format!("/user/ticket/{ticket}")).await.expect(200);
    shown["code"].as_str().unwrap_or_else(|| panic!("no code: {shown}")).to_owned()
}

async fn scan(gate: &Client, event: &str, name: &str, nonce: &str, code: &str) -> Reply {
    scan_body(gate, &json!({"code": code, "gate": name, "nonce": nonce, "event": event})).await
}

pub async fn scan_body(gate: &Client, body: &Value) -> Reply {
    gate.send(gate.request("POST", "/scan").json(body)).await.expect("a response")
}

/// Allows a user to scan at a gate of the event.
async fn register(staff: &Client, event: &str, name: &str, user: &str) {
    let gate = json!({"name": name, "users": [user]});
    let _ = staff.post(&format!("/event/{event}/gate"), &gate).await.expect(204);
}

#[track_caller]
pub fn refused(reply: Reply, reason: &str) -> Value {
    let problem = reply.problem(409, "ticket_refused");
    assert_eq!(problem["reason"], reason, "{problem}");
    problem
}

/// Creates an account and logs in at a node. Returns the client and the e-mail address.
async fn account(node: u64, name: &str) -> (Client, String) {
    let client = Client::at(&cluster().url(node));
    let person = people::register(&client, name).await;
    let session = people::log_in(&client, &person.email, people::PASSWORD).await.expect(201);
    (people::as_person(&client, &session), person.email)
}

#[tokio::test]
async fn a_ticket_admits_once_and_a_retried_scan_gets_the_same_response() {
    let staff = coordinator();
    let event = shop::put_on_sale(&staff, &tonight(4)).await;
    let (ada, _) = account(1, "ada").await;
    let ticket = bought(&ada, &event, 0).await;
    let good = code(&ada, &ticket).await;
    let first = scan(&staff, &event, "North", "n1", &good).await.expect(200);
    assert_eq!(
        (&first["result"], &first["ticket"], &first["entries"]),
        (&"admitted".into(), &ticket.as_str().into(), &1.into())
    );
    assert_eq!((&first["seat"]["index"], &first["owner_initials"]), (&0.into(), &"A".into()));
    for node in 1..=3 {
        let again = scan(&staff.moved_to(&cluster().url(node)), &event, "North", "n1", &good).await;
        assert_eq!(again.header("idempotent-replayed"), Some("true"));
        assert_eq!(again.expect(200)["at"], first["at"]);
    }
    // Like a hand-held scanner with caps lock on, which adds a line break.
    let typed = format!(" {good}\r\n").to_lowercase();
    let used = refused(scan(&staff, &event, "South", "n2", &typed).await, "already_used");
    assert_eq!((&used["used_gate"], &used["used_at"]), (&"North".into(), &first["at"]));
    let shown =
        ada.get(&format!("/user/ticket/{ticket}?consistency=linearizable")).await.expect(200);
    assert_eq!(shown["state"], "checked_in");

    let path = format!("/event/{event}/postpone");
    let postpone = async |body: Value| staff.post(&path, &body).await;
    let (soon, later) = (at_second(SOON), at_second(30 * 86_400));
    let _ = postpone(json!({"starts_at": at_second(SOON + 600)})).await.expect(200);
    refused(scan(&staff, &event, "North", "n3", &good).await, "already_used");

    let silent = json!({"starts_at": later});
    for reply in [
        postpone(silent.clone()).await,
        postpone(json!({})).await,
        shop::change(&staff, &event, &silent).await,
    ] {
        let error = &reply.problem(422, "validation_failed")["errors"][0];
        assert_eq!([&error["pointer"], &error["code"]], ["/entries", "has_entries"]);
    }
    let _ = postpone(json!({"starts_at": later, "entries": "keep"})).await.expect(200);
    let _ = postpone(json!({"starts_at": soon})).await.expect(200);
    refused(scan(&staff, &event, "North", "n4", &good).await, "already_used");

    let undo = json!({"starts_at": later, "entries": "undo"});
    let _ = shop::change(&staff, &event, &undo).await.expect(200);
    let _ = postpone(json!({"starts_at": soon})).await.expect(200);
    assert_eq!(scan(&staff, &event, "North", "n5", &good).await.expect(200)["entries"], 1);
}

#[tokio::test]
async fn only_one_of_two_concurrent_scans_admits() {
    let staff = coordinator();
    let event = shop::put_on_sale(&staff, &tonight(4)).await;
    let somebody = buyer(2);
    let good = code(&somebody, &bought(&somebody, &event, 1).await).await;
    let gates: Vec<Client> =
        (0..9).map(|gate| staff.moved_to(&cluster().url(gate % 3 + 1))).collect();
    let scans = gates.iter().enumerate().map(|(number, gate)| {
        let event = &event;
        let good = &good;
        async move { scan(gate, event, &format!("Gate {number}"), "n", good).await.status }
    });
    let responses = futures_join(scans).await;
    assert_eq!(responses.iter().filter(|status| **status == 200).count(), 1, "{responses:?}");
    assert_eq!(responses.iter().filter(|status| **status == 409).count(), 8, "{responses:?}");
}

/// Runs all futures concurrently and returns their results.
async fn futures_join<T: Send + 'static>(
    all: impl Iterator<Item = impl Future<Output = T>>,
) -> Vec<T> {
    let mut pending: Vec<_> = all.map(Box::pin).collect();
    let mut done: Vec<Option<T>> = pending.iter().map(|_| None).collect();
    std::future::poll_fn(|cx| {
        for (future, done) in pending.iter_mut().zip(&mut done).filter(|(_, done)| done.is_none()) {
            if let std::task::Poll::Ready(value) = future.as_mut().poll(cx) {
                *done = Some(value);
            }
        }
        if done.iter().all(Option::is_some) {
            std::task::Poll::Ready(())
        } else {
            std::task::Poll::Pending
        }
    })
    .await;
    done.into_iter().flatten().collect()
}

#[tokio::test]
async fn an_invalid_code_is_refused_with_the_reason() {
    let staff = coordinator();
    let event = shop::put_on_sale(&staff, &tonight(4)).await;
    let somebody = buyer(3);
    let good = code(&somebody, &bought(&somebody, &event, 0).await).await;

    // Changed: one letter of the code is different.
    for place in [0, 20, 60, 175] {
        let letter = if good.as_bytes()[place] == b'0' { "1" } else { "0" };
        let altered = format!("{}{letter}{}", &good[..place], &good[place + 1..]);
        refused(scan(&staff, &event, "North", &new_key(), &altered).await, "bad_code");
    }

    // Forged.
    for forged in ["", "tkt_00000000000000000000000000", &"0".repeat(176), &"A".repeat(5000)] {
        refused(scan(&staff, &event, "North", &new_key(), forged).await, "bad_code");
    }
    // A code of another event, with and without the same coordinator.
    let elsewhere = shop::put_on_sale(&staff, &tonight(4)).await;
    refused(scan(&staff, &elsewhere, "North", &new_key(), &good).await, "wrong_event");
    let stranger = cluster().client(1, Role::Gate);
    refused(
        scan_body(&stranger, &json!({"code": good, "gate": "North", "nonce": "x"})).await,
        "wrong_event",
    );
    let _ = scan(&stranger, &event, "North", "x", &good).await.problem(404, "not_found");

    // Gate staff can scan only at gates where the coordinator has registered them.
    let account = cluster().new_token(Role::Gate);
    let usher = staff.with_token(&account.token);
    let _ = scan(&usher, &elsewhere, "North", "x", &good).await.problem(404, "not_found");
    register(&staff, &elsewhere, "North", &account.user).await;
    refused(scan(&usher, &elsewhere, "North", &new_key(), &good).await, "wrong_event");
    let _ = usher.get(&format!("/event/{event}/scan")).await.problem(403, "forbidden");
    let _ = scan(&somebody, &event, "North", "x", &good).await.problem(403, "forbidden");

    // Before the doors open.
    let later = Terms { more: json!({"starts_at": at_second(86_400)}), ..Terms::free(2) };
    let later = shop::put_on_sale(&staff, &later).await;
    let early = code(&somebody, &bought(&somebody, &later, 0).await).await;
    refused(scan(&staff, &later, "North", "n1", &early).await, "outside_doors");
    // None of these scans has used the ticket.
    let _ = scan(&staff, &event, "North", "n1", &good).await.expect(200);
}

#[tokio::test]
async fn a_refunded_ticket_is_refused() {
    let staff = coordinator();
    let more = json!({"starts_at": at_second(SOON), "refunds": {"who": "staff"}});
    let event = shop::put_on_sale(&staff, &Terms { more, ..Terms::free(4) }).await;
    let somebody = buyer(3);
    let order = shop::buy(&somebody, &event, 0).await;
    let given_back = order["tickets"][0].as_str().expect("a ticket").to_owned();
    let dead = code(&somebody, &given_back).await;
    let _ =
        staff.post(&format!("/order/{}/refund", shop::id(&order)), &json!({})).await.expect(201);
    refused(scan(&staff, &event, "North", "n1", &dead).await, "void");
    let _ =
        somebody.get(&format!("/user/ticket/{given_back}.svg")).await.problem(409, "wrong_state");
    let gate =
        staff.get(&format!("/event/{event}/gate?consistency=linearizable")).await.expect(200);
    assert_eq!(gate["revoked"], json!([[given_back, null]]), "{gate}");
}

#[tokio::test]
async fn people_who_are_refunded_after_entering_still_count_and_can_leave() {
    let staff = coordinator();
    let more = json!({"starts_at": at_second(SOON), "refunds": {"who": "staff"}});
    let event = shop::put_on_sale(&staff, &Terms { more, ..Terms::free(4) }).await;
    let fan = buyer(1);
    let mut shown = String::new();
    for seat in 0..2 {
        let order = shop::buy(&fan, &event, seat).await;
        shown = code(&fan, order["tickets"][0].as_str().expect("a ticket")).await;
        let _ = scan(&staff, &event, "North", &new_key(), &shown).await.expect(200);
        let refund = format!("/order/{}/refund", shop::id(&order));
        let _ = staff.post(&refund, &json!({})).await.expect(201);
    }

    let out = json!({"code": shown, "gate": "North", "nonce": "out", "direction": "out"});
    let _ = scan_body(&staff, &out).await.expect(200);
    let report =
        staff.get(&format!("/event/{event}/scan?consistency=linearizable")).await.expect(200);
    assert_eq!([&report["issued"], &report["admitted"], &report["inside"]], [2, 2, 1]);
}

#[tokio::test]
async fn a_ticket_is_given_to_another_account_and_the_old_code_dies() {
    let staff = coordinator();
    let event = shop::put_on_sale(&staff, &tonight(4)).await;
    let (ada, own) = account(1, "ada").await;
    let (bob, email) = account(2, "bob").await;
    let ticket = bought(&ada, &event, 0).await;
    let old = code(&ada, &ticket).await;
    let path = format!("/user/ticket/{ticket}/transfer");
    let _ = ada.post(&path, &json!({"to": own})).await.problem(422, "validation_failed");
    let _ = bob.post(&path, &json!({"to": own})).await.problem(404, "not_found");

    // The response does not depend on whether the address has an account.
    let nobody = ada
        .post(&path, &json!({"to": format!("nobody-{}@example.com", new_key())}))
        .await
        .expect(201);
    assert_eq!((&nobody["state"], &nobody["object"]), (&"pending".into(), &"transfer".into()));
    refused(scan(&staff, &event, "North", "n1", &old).await, "transferred");
    let shown = ada.get(&format!("/user/ticket/{ticket}")).await.expect(200);
    assert_eq!(
        (&shown["state"], &shown["code"], &shown["offer"]["to"]),
        (&"offered".into(), &Value::Null, &nobody["to"])
    );
    let problem = ada.get(&format!("/user/ticket/{ticket}.pdf")).await.problem(409, "wrong_state");
    assert_eq!(problem["reason"], "offered");
    let back = ada.delete(&path).await;
    assert_eq!(back.status, 204, "{}", back.text);
    let second = code(&ada, &ticket).await;
    assert_ne!(second, old);

    let offer = ada.post(&path, &json!({"to": email})).await.expect(201);
    assert_eq!(offer["to"], email.as_str());
    confirm(cluster(), &ada, &own).await;
    confirm(cluster(), &bob, &email).await;
    let waiting = shop::eventually("the whole list of offers", TIMEOUT, async || {
        Some(bob.get("/user/transfer").await.expect(200))
            .filter(|waiting| waiting["complete"] == true)
    })
    .await;
    assert_eq!(waiting["data"][0]["id"], ticket.as_str(), "{waiting}");
    let accept = format!("/user/transfer/{ticket}/accept");
    let _ = ada.post(&accept, &json!({})).await.problem(404, "not_found");
    let taken = bob.post(&accept, &json!({})).await.expect(200);
    assert_eq!((&taken["id"], &taken["state"]), (&ticket.as_str().into(), &"issued".into()));

    for dead in [&old, &second] {
        refused(scan(&staff, &event, "North", &new_key(), dead).await, "transferred");
    }
    let shown = ada.get(&format!("/user/ticket/{ticket}")).await.expect(200);
    assert_eq!((&shown["state"], &shown["code"]), (&"transferred".into(), &Value::Null), "{shown}");
    let new = code(&bob, &ticket).await;
    let admitted = scan(&staff, &event, "North", "n9", &new).await.expect(200);
    assert_eq!(admitted["owner_initials"], "B");
    let _ = bob.post(&path, &json!({"to": own})).await.problem(409, "wrong_state");
    shop::eventually("both lists tell the same", TIMEOUT, async || {
        let state = |list: &[Value]| {
            list.iter()
                .find(|one| one["id"] == ticket.as_str())
                .map(|one| (one["state"].clone(), one["pending"].clone()))
        };
        let ada = state(&shop::tickets(&ada).await.0);
        let bob = state(&shop::tickets(&bob).await.0);
        (ada == Some(("transferred".into(), false.into()))
            && bob == Some(("checked_in".into(), false.into())))
        .then_some(())
    })
    .await;
    let gate =
        staff.get(&format!("/event/{event}/gate?consistency=linearizable")).await.expect(200);
    assert_eq!(gate["revoked"], json!([[ticket, 5]]), "{gate}");
}

#[tokio::test]
async fn gates_work_offline_and_upload_scans_later() {
    let staff = coordinator();
    let more = json!({
        "starts_at": at_second(SOON),
        "entry": {"reentry": "out_then_in", "doors_before_s": 3600},
    });
    let event = shop::put_on_sale(&staff, &Terms { more, ..Terms::free(4) }).await;
    let somebody = buyer(1);
    let tickets = [bought(&somebody, &event, 0).await, bought(&somebody, &event, 1).await];
    let codes = [code(&somebody, &tickets[0]).await, code(&somebody, &tickets[1]).await];

    let gate = staff.get(&format!("/event/{event}/gate")).await;
    let tag = gate.header("etag").expect("a tag").to_owned();
    assert!(
        gate.header("boxoffice-revision").is_some() && gate.header("boxoffice-age-ms").is_some()
    );
    let gate_body = gate.expect(200);
    assert_eq!(
        (&gate_body["entry"]["reentry"], &gate_body["revoked"]),
        (&"out_then_in".into(), &json!([]))
    );
    let keys = Client::at(&cluster().url(2)).get("/.well-known/ticket-keys.json").await.expect(200);
    assert_eq!(keys["keys"], gate_body["keys"]);
    let same = staff
        .send(staff.request("GET", &format!("/event/{event}/gate")).header("If-None-Match", tag))
        .await
        .expect("a response");
    assert_eq!(same.status, 304);

    // The response to this scan is lost and the gate goes offline, so it uploads the same scan
    // again.
    let _ = scan(&staff, &event, "North", "n1", &codes[0]).await.expect(200);
    let one = |code: &str, nonce: &str, way: &str, second| {
        json!({
            "code": code,
            "nonce": nonce,
            "direction": way,
            "at": at_second(second),
        })
    };
    let upload = json!({
        "gate": "North",
        "scans": [
            one(&codes[0], "n1", "in", -9),
            one(&codes[0], "n2", "out", -8),
            one(&codes[0], "n3", "in", -7),
            one(&codes[0], "n4", "in", -6),
            one(&codes[1], "n5", "in", -5),
            one("FORGED", "n6", "in", -4),
        ],
    });
    let path = format!("/event/{event}/scan/offline");
    let send = async |body: &Value, node| {
        let gate = staff.moved_to(&cluster().url(node));
        gate.send(gate.request("POST", &path).json(body)).await.expect("a response").expect(200)
    };
    let first = send(&upload, 1).await;
    let conflicts: Vec<&Value> =
        first["scans"].as_array().expect("a list").iter().map(|scan| &scan["conflict"]).collect();
    assert_eq!(
        conflicts,
        [
            &Value::Null,
            &Value::Null,
            &Value::Null,
            &"already_used".into(),
            &Value::Null,
            &"bad_code".into()
        ],
        "{first}"
    );
    assert_eq!(
        send(&upload, 2).await["scans"],
        first["scans"],
        "the same upload at another node changes nothing"
    );
    // Another gate also admitted the second ticket.
    let second =
        send(&json!({"gate": "South", "scans": [one(&codes[1], "n7", "in", -3)]}), 3).await;
    assert_eq!(second["scans"][0]["conflict"], "already_used");

    let report = staff.get(&format!("/event/{event}/scan")).await.expect(200);
    assert_eq!(
        (&report["issued"], &report["admitted"], &report["inside"]),
        (&2.into(), &2.into(), &2.into()),
        "{report}"
    );
    assert_eq!(report["conflict_count"], 3, "{report}");
    assert_eq!(
        report["gates"][0],
        json!({
            "gate": "North",
            "in": 3,
            "out": 1,
            "refused": 0,
            "undone": 0,
            "users": [],
            "is_closed": false,
        }),
        "{report}"
    );
    let reasons = report["conflicts"]["data"]
        .as_array()
        .expect("a list")
        .iter()
        .map(|one| one["reason"].as_str().expect("a reason"));
    // Scans of different tickets are recorded concurrently, in any order.
    let mut reasons: Vec<&str> = reasons.collect();
    reasons.sort_unstable();
    assert_eq!(reasons, ["already_used", "already_used", "bad_code"]);
}

#[tokio::test]
async fn only_the_owner_gets_a_tickets_image() {
    let event = shop::put_on_sale(&coordinator(), &tonight(4)).await;
    let somebody = buyer(2);
    let ticket = bought(&somebody, &event, 2).await;
    for (ending, kind, begin) in
        [("svg", "image/svg+xml", "<svg "), ("pdf", "application/pdf", "%PDF-")]
    {
        let path = format!("/user/ticket/{ticket}.{ending}");
        let drawn = somebody.get(&path).await;
        assert_eq!(
            (drawn.status, drawn.header("content-type")),
            (200, Some(kind)),
            "{}",
            drawn.text
        );
        assert_eq!(drawn.header("cache-control"), Some("private, no-store"));
        assert_eq!(
            drawn.header("content-disposition"),
            Some(format!("inline; filename=\"{ticket}.{ending}\"").as_str())
        );
        assert!(drawn.text.starts_with(begin));
        let _ = buyer(3).get(&path).await.problem(404, "not_found");
        let _ = Client::at(&cluster().url(1)).get(&path).await.problem(401, "unauthenticated");
    }
}

#[tokio::test]
async fn tickets_are_listed_by_time_and_for_the_coordinator() {
    let staff = coordinator();
    let soon = Terms {
        more: json!({"starts_at": at_second(SOON), "entry": {"doors_after_s": 0}}),
        ..Terms::free(3)
    };
    let past = shop::put_on_sale(&staff, &soon).await;
    let coming = shop::put_on_sale(&staff, &tonight(3)).await;
    let somebody = buyer(1);
    let old = bought(&somebody, &past, 0).await;
    let new = bought(&somebody, &coming, 0).await;
    // The doors of the first event close as soon as it starts.
    shop::start_soon(&staff, &past).await;
    let ids = async |query: &str| -> Vec<String> {
        let page = somebody.get(&format!("/user/ticket?{query}")).await.expect(200);
        page["data"].as_array().expect("a list").iter().map(shop::id).collect()
    };
    shop::eventually("a ticket that is past", TIMEOUT, async || {
        (ids("when=past").await == [old.as_str()]).then_some(())
    })
    .await;
    assert_eq!(ids("when=upcoming").await, [new.as_str()]);
    assert_eq!(ids(&format!("event={past}")).await, [old.as_str()]);
    assert_eq!(ids("limit=9").await.len(), 2);

    let _ = scan(&staff, &coming, "North", "n1", &code(&somebody, &new).await).await.expect(200);
    let list = staff.get(&format!("/event/{coming}/ticket?state=checked_in")).await.expect(200);
    assert_eq!(
        (&list["data"][0]["id"], &list["data"][0]["last_scan"]["gate"]),
        (&new.as_str().into(), &"North".into()),
        "{list}"
    );
    assert_eq!(
        staff.get(&format!("/event/{coming}/ticket?state=issued")).await.expect(200)["data"],
        json!([])
    );
    let _ = somebody.get(&format!("/event/{coming}/ticket")).await.problem(403, "forbidden");
}

#[tokio::test]
async fn a_copied_code_no_longer_admits_once_it_is_replaced() {
    let staff = coordinator();
    let visitor = cluster().anonymous_client(2);
    let event = shop::put_on_sale(&staff, &tonight(1)).await;
    let guest = people::as_person(
        &visitor,
        &visitor.post("/user/guest", &json!({"email": people::new_email("gsu")})).await.expect(201),
    );
    let ticket = bought(&guest, &event, 0).await;
    let copied = code(&guest, &ticket).await;
    let path = format!("/user/ticket/{ticket}/reissue");
    let _ = buyer(1).post(&path, &json!({})).await.problem(404, "not_found");
    let _ = guest.post(&path, &json!({})).await.expect(204);
    refused(scan(&staff, &event, "North", "n2", &copied).await, "transferred");
    let _ = scan(&staff, &event, "North", "n3", &code(&guest, &ticket).await).await.expect(200);
    let problem = guest.post(&path, &json!({})).await.problem(409, "wrong_state");
    assert_eq!(problem["reason"], "used");
}

#[tokio::test]
async fn without_transfers_codes_are_final_once_the_doors_open() {
    let owner = buyer(1);
    let more = json!({"starts_at": at_second(SOON), "entry": {"transfer": false}});
    let event = shop::put_on_sale(&coordinator(), &Terms { more, ..Terms::free(1) }).await;
    let path = format!("/user/ticket/{}/reissue", bought(&owner, &event, 0).await);
    let problem = owner.post(&path, &json!({})).await.problem(409, "wrong_state");
    assert_eq!(problem["reason"], "doors_open");
}
