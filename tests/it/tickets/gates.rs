//! A gate admits only its sections, and that of a series every date whose doors are open.

use boxoffice_ledger::command::Role;
use boxoffice_tests::http::{Client, Reply, TIMEOUT, new_key};
use boxoffice_tests::people;
use boxoffice_tests::shop::{self, Terms};
use serde_json::{Value, json};

use super::scan::{SOON, at_second, code, refused, scan_body};
use crate::shared::{buyer, cluster, coordinator};

/// A date of a series, and a ticket for its section `Home`.
struct Match {
    event: String,
    ticket: String,
    code: String,
    fan: Client,
}

async fn new_match(series: &str, starts_in_s: i64) -> Match {
    let seats = json!([["1", 0, 0, 0], ["2", 0, 50, 0]]);
    let plan = json!({
        "sections": [{"name": "Home", "rows": [{"name": "A", "seats": seats}]}],
        "areas": [{"name": "Terrace", "capacity": 9}],
    });
    let more = json!({"series": series, "starts_at": at_second(starts_in_s), "plan": plan});
    let event = shop::put_on_sale(&coordinator(), &Terms { more, ..Terms::free(2) }).await;
    let fan = buyer(1);
    let order = shop::buy(&fan, &event, 0).await;
    let ticket = order["tickets"][0].as_str().expect("a ticket").to_owned();
    Match { event, code: code(&fan, &ticket).await, ticket, fan }
}

/// Limits a gate to one section. Returns a phone with its link, at another node.
async fn steward(staff: &Client, gates: &str, name: &str, section: &str) -> Client {
    let link = staff.post(&format!("{gates}/{name}/token"), &json!({})).await.expect(201);
    let _ = staff.post(gates, &json!({"name": name, "sections": [section]})).await.expect(204);
    staff.moved_to(&cluster().url(2)).with_token(link["token"].as_str().expect("a token"))
}

async fn scan(phone: &Client, gate: &str, mut body: Value) -> Reply {
    body["gate"] = gate.into();
    body["nonce"] = new_key().into();
    scan_body(phone, &body).await
}

#[tokio::test]
async fn a_ticket_at_the_wrong_gate_stays_valid_and_is_sent_to_the_right_one() {
    let staff = coordinator();
    let Match { event, ticket, code, fan } = new_match("gates-cup", SOON).await;
    let ticket = format!("/user/ticket/{ticket}");
    assert_eq!(fan.get(&ticket).await.expect(200).get("gates"), None);
    let own = format!("/event/{event}/gate");
    let of_series = "/series/gates-cup/gate";
    for gates in [own.as_str(), of_series] {
        for sections in [json!([]), json!(["Home", "Terace"])] {
            let body = json!({"name": "Away", "sections": sections});
            let _ = staff.post(gates, &body).await.problem(422, "validation_failed");
        }
    }
    let away = steward(&staff, of_series, "Away", "Terrace").await;
    let north = steward(&staff, &own, "North", "Home").await;
    shop::eventually("the gate on the ticket", TIMEOUT, async || {
        (fan.get(&ticket).await.expect(200)["gates"] == json!(["North"])).then_some(())
    })
    .await;
    // This creates a gate without sections. Nobody is sent there.
    let leaving = json!({"code": code, "direction": "out"});
    assert_eq!(scan(&staff, "Box office", leaving).await.status, 409);
    for phone in [&away, &staff] {
        let problem = refused(scan(phone, "Away", json!({"code": code})).await, "wrong_gate");
        assert_eq!((&problem["section"], &problem["gates"]), (&json!("Home"), &json!(["North"])));
    }
    assert_eq!(scan(&away, "North", json!({"code": code})).await.status, 404);

    let offline = away.get(&format!("{own}?consistency=linearizable")).await.expect(200);
    assert_eq!(offline["gates"][2], json!({"name": "Away", "sections": ["Terrace"]}));
    assert_eq!(
        offline["sections"],
        json!([
            {"name": "Home", "first_place": 0, "places": 2},
            {"name": "Terrace", "first_place": 0x8000_0000_u32, "places": 1},
        ])
    );
    let body = json!({"gate": "Away", "scans": [{"code": code, "nonce": "n", "at": at_second(0)}]});
    let uploaded = away.post(&format!("/event/{event}/scan/offline"), &body).await.expect(200);
    assert_eq!(uploaded["scans"][0]["conflict"], "wrong_gate");
    assert_eq!(scan(&north, "North", json!({"code": code})).await.expect(200)["entries"], 1);
}

#[tokio::test]
async fn the_link_of_a_series_admits_every_open_date_until_it_ends() {
    let (olga, person) = people::with_role(cluster(), 1, "coordinator").await;
    let gates = "/series/gates-league/gate";
    let early = new_match("gates-league", SOON).await;
    let north = steward(&olga, gates, "North", "Home").await;
    let south = steward(&olga, gates, "South", "Home").await;
    let late = new_match("gates-league", SOON + 600).await;
    let tomorrow = new_match("gates-league", SOON + 86_400).await;
    let dates = north.get(&format!("{gates}?consistency=linearizable")).await.expect(200);
    assert_eq!(dates["current"], json!([early.event, late.event]));

    let too_early = scan(&north, "North", json!({"code": tomorrow.code})).await;
    assert_eq!(refused(too_early, "wrong_event")["ticket_event"], tomorrow.event);
    for date in [&early, &late] {
        let admitted = scan(&north, "North", json!({"code": date.code})).await.expect(200);
        assert_eq!(admitted["event"], date.event);
    }
    let scans = format!("/event/{}/scan", late.event);
    let undo = json!({"ticket": late.ticket, "gate": "North"});
    assert_eq!(south.post(&format!("{scans}/undo"), &undo).await.status, 404);
    assert_eq!(north.post(&format!("{scans}/undo"), &undo).await.status, 204);
    let report = olga.get(&scans).await.expect(200);
    assert_eq!([&report["gates"][0]["in"], &report["gates"][0]["undone"]], [1, 1]);
    assert_eq!(report["gates"][1]["series"]["key"], "gates-league");

    let door_list = |date: &Match| format!("/event/{}/gate/ticket", date.event);
    let other = new_match("gates-friendly", SOON).await;
    assert_eq!(north.get(&door_list(&other)).await.status, 404);
    assert_eq!(olga.delete(&format!("{gates}/North")).await.status, 204);
    assert_eq!(north.get(&door_list(&late)).await.status, 404);
    assert_eq!(south.get(&door_list(&late)).await.status, 200);
    let admin = cluster().client(1, Role::Admin);
    let role = format!("/user/{}/role", person.id);
    let _ = admin.post(&role, &json!({"role": "seller"})).await.expect(200);
    assert_eq!(south.get(&door_list(&late)).await.status, 404);
    assert_eq!(south.get(gates).await.status, 404);
}
