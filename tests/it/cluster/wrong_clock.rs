//! Wrong clocks. A node with a wrong clock responds like the others, because a quorum determines
//! the time. If all clocks were wrong, everything recovers once they are corrected.

use std::process::Command;
use std::time::Duration;

use boxoffice_cluster_config::accounts::Accounts;
use boxoffice_ledger::command::Role;
use boxoffice_tests::binary;
use boxoffice_tests::cluster::{Cluster, Options, skip};
use boxoffice_tests::faketime;
use boxoffice_tests::http::{Client, TIMEOUT};
use boxoffice_tests::people::{self, PASSWORD, as_person, log_in, register};
use boxoffice_tests::queue::Queue;
use boxoffice_tests::shop::{self, Terms};
use jiff::{Timestamp, ToSpan as _};
use serde_json::{Value, json};

/// Everything follows corrected clocks within this time.
const MINUTE: Duration = Duration::from_secs(60);

#[tokio::test]
#[ignore = "campaign"]
async fn a_clock_that_is_off_by_an_hour_affects_neither_sessions_nor_payments() {
    if faketime::library().is_none() {
        return skip("faketime", "install libfaketime");
    }
    // Longer than the validity of an access token, and than the time for which a request owns its
    // payment.
    let clocks = vec![String::new(), "+1h".into(), "-1h".into()];
    let cluster =
        Cluster::start(Options { clocks, ..Options::default() }).expect("the cluster starts");
    let at = |node: u64| Client::at(&cluster.url(node));
    let ada = register(&at(1), "ada").await;
    for from in 1..=3 {
        // A node that has just started may know only one other clock. Until it knows better, the
        // tokens that it makes have a wrong time.
        let accepted_by_all = async || {
            let session = log_in(&at(from), &ada.email, PASSWORD).await.expect(201);
            for to in 1..=3 {
                if as_person(&at(to), &session).get("/user").await.status != 200 {
                    return None;
                }
            }
            Some(session)
        };
        let session = shop::eventually(
            &format!("all nodes to take a session of node {from}"),
            TIMEOUT,
            accepted_by_all,
        )
        .await;
        for to in 1..=3 {
            let made = as_person(&at(to), &session)
                .post("/key", &json!({"name": format!("{from}-{to}"), "scopes": ["book"]}))
                .await;
            assert_eq!(made.status, 201, "logged in at {from}, wrote at {to}: {}", made.text);
        }
    }
}

/// A client with a token that is valid before and after the clocks are corrected by hours.
fn client(cluster: &Cluster, role: &str) -> Client {
    let clock = cluster.config(1).with_file_name("clock-of-the-token");
    std::fs::write(&clock, "-12h").expect("the file can be written");
    let mut command = Command::new(binary::boxoffice());
    command.args(["token", "--hours", "48", "--role", role, "--config"]).arg(cluster.config(1));
    faketime::with_offset(&mut command, &clock);
    let output = command.output().expect("the command runs");
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    cluster.anonymous_client(1).with_token(String::from_utf8_lossy(&output.stdout).trim())
}

/// Three nodes with the same wrong clock, an event, and a hold.
async fn held(offset: &str) -> (Cluster, String, Client, String) {
    let options =
        Options { clocks: vec![offset.to_owned(); 3], takes_payments: false, ..Options::default() };
    let cluster = Cluster::start(options).expect("the cluster starts");
    let event = shop::put_on_sale(&client(&cluster, "coordinator"), &Terms::free(20)).await;
    let buyer = client(&cluster, "customer");
    let held = shop::hold(&buyer, &event, &[0]).await.expect(201);
    (cluster, event, buyer, shop::id(&held))
}

/// The hold is active, and expires as long from now as a new one would.
async fn keeps_its_time(buyer: &Client, event: &str, hold: &str) {
    let is_right = async || {
        let seen = buyer.get(&format!("/event/{event}/hold/{hold}")).await.expect(200);
        assert_eq!(seen["state"], "active", "{seen}");
        let left = seen["expires_at"]
            .as_str()?
            .parse::<Timestamp>()
            .ok()?
            .duration_since(Timestamp::now())
            .as_secs();
        (240..=480).contains(&left).then_some(())
    };
    shop::eventually("the hold to show the time that it has left", MINUTE, is_right).await;
}

#[tokio::test]
#[ignore = "campaign"]
async fn clocks_that_were_all_behind_recover_without_an_operator() {
    if faketime::library().is_none() {
        return skip("faketime", "install libfaketime");
    }
    let (cluster, event, buyer, hold) = held("-8h").await;
    let coordinator = cluster.client(1, Role::Coordinator);
    assert_eq!(coordinator.get("/user").await.status, 401, "the token begins in eight hours");
    cluster.correct_clocks();
    let is_taken = async || {
        (coordinator.get("/event").await.status == 200
            && coordinator.get("/user").await.status != 401)
            .then_some(())
    };
    shop::eventually("a token to be taken that is good now", MINUTE, is_taken).await;

    let opens_at = Timestamp::now() + 4.seconds();
    let soon = Terms { more: json!({"on_sale_at": opens_at.to_string()}), ..Terms::free(5) };
    let sale = shop::put_on_sale(&coordinator, &soon).await;
    let opened =
        async || (shop::hold(&buyer, &sale, &[0]).await.status == 201).then(Timestamp::now);
    let at = shop::eventually("the sale to open", MINUTE, opened).await;
    assert!(
        at.duration_since(opens_at).as_secs_f64() > -0.5,
        "it opened at {at}, not at {opens_at}"
    );
    keeps_its_time(&buyer, &event, &hold).await;
}

#[tokio::test]
#[ignore = "campaign"]
async fn clocks_that_were_all_ahead_need_a_single_command() {
    if faketime::library().is_none() {
        return skip("faketime", "install libfaketime");
    }
    let (cluster, event, buyer, hold) = held("+8h").await;
    for node in 1..=3 {
        cluster.stop(node).expect("it stops");
    }
    cluster.correct_clocks();
    for node in 1..=3 {
        cluster.spawn(node).expect("it starts");
    }
    cluster.wait_ready().expect("all are ready");
    keeps_its_time(&buyer, &event, &hold).await;

    let time = || {
        let output = cluster.command(&["doctor", "-o", "json"]);
        let found: Value = serde_json::from_slice(&output.stdout).expect("JSON");
        let all = found["findings"].as_array().expect("findings");
        all.iter()
            .find(|one| one["check"] == "group time")
            .cloned()
            .expect("a finding about the time of groups")
    };
    let ahead = time();
    assert!(
        ahead["detail"]
            .as_str()
            .is_some_and(|detail| detail.contains("timestamps from the future")),
        "{ahead}"
    );
    assert!(
        ahead["advice"]
            .as_str()
            .is_some_and(|advice| advice.contains("boxoffice cluster reset-time")),
        "{ahead}"
    );
    let reset = cluster.json(&["cluster", "reset-time", "-o", "json"]).expect("it is reset");
    assert!(reset.as_array().is_some_and(|groups| !groups.is_empty()), "{reset}");
    shop::eventually("no group to be ahead", MINUTE, async || {
        (time()["verdict"] == "ok").then_some(())
    })
    .await;
    keeps_its_time(&buyer, &event, &hold).await;
    assert_eq!(shop::hold(&buyer, &event, &[1]).await.status, 201);
}

#[tokio::test]
#[ignore = "campaign"]
async fn a_clock_that_is_a_year_ahead_erases_nobody_and_its_close_can_be_put_right() {
    if faketime::library().is_none() {
        return skip("faketime", "install libfaketime");
    }
    let clocks = vec!["+0".to_owned()];
    let accounts = Accounts {
        erase_guests_after_days: Some(0),
        require_second_factor: false,
        ..Accounts::default()
    };
    let cluster = Cluster::start(Options { nodes: 1, clocks, accounts, ..Options::default() })
        .expect("the node starts");
    let restart_at = |offset: &str| {
        cluster.kill(1);
        cluster.set_clock(1, offset);
        cluster.spawn(1).and_then(|()| cluster.wait_ready()).expect("it starts");
    };
    let staff = cluster.client(1, Role::Coordinator);
    let visitor = cluster.anonymous_client(1);
    let in_hours = |hours: i64| format!("{:.0}", Timestamp::now() + hours.hours());
    let event_in = async |hours| {
        shop::put_on_sale(
            &staff,
            &Terms { more: json!({"starts_at": in_hours(hours)}), ..Terms::free(4) },
        )
        .await
    };
    let buyer = people::guest(&visitor, "ada@example.net").await;
    let chooser = people::guest(&visitor, "bea@example.net").await;
    shop::buy(&buyer, &event_in(720).await, 0).await;
    assert_eq!(shop::tickets(&buyer).await.0.len(), 1);
    let announced = in_hours(24);
    let queue = Queue::for_event(&staff, event_in(20_000).await, || announced.clone(), None).await;

    restart_at("+365d");
    let closes =
        async || visitor.get(&format!("{}/draw", queue.path())).await.expect(200)["closes"].take();
    shop::eventually("the close to move", TIMEOUT, async || closes().await.get(1).cloned()).await;
    // A new guest makes the ledger delete idle ones.
    people::guest(&visitor, "bea@example.net").await;
    restart_at("+0");
    cluster.json(&["cluster", "reset-time", "-o", "json"]).expect("it is reset");

    assert_eq!((buyer.get("/user").await.status, chooser.get("/user").await.status), (200, 200));
    let _ = staff
        .patch(&queue.path(), &json!({"closes_at": in_hours(23)}))
        .await
        .problem(409, "wrong_state");
    let _ = staff.patch(&queue.path(), &json!({"closes_at": announced})).await.expect(204);
    assert_eq!(closes().await[2]["cause"], "clock_reset");
}
