//! The queue of an event: each person gets one place on all nodes, everyone can recompute the draw,
//! and only people who have entered can hold seats.

mod sessions;
mod touts;

use boxoffice_cluster_config::file::RaftTuning;
use boxoffice_ledger::command::Role;
use boxoffice_ledger::model::merkle::{Hash, leaf, root, root_by_path};
use boxoffice_ledger::model::queue::{Positions, commitment, drand, late_position, seed, unpack};
use boxoffice_tests::cluster::{Cluster, Options};
use boxoffice_tests::dates::dated;
use boxoffice_tests::drand::{invented, public_key, signature};
use boxoffice_tests::http::{Client, Reply, TIMEOUT};
use boxoffice_tests::people::new_email;
use boxoffice_tests::queue::{Fan, Queue, code_in, hmac, proof};
use boxoffice_tests::shop;
use futures::future::join_all;
use serde_json::{Value, json};

use crate::cli::run::Caller;
use crate::shared::{buyer, cluster, coordinator};
use crate::tickets::scan::at_second;

/// A person's place, once their node knows their position.
async fn placed(fan: &Fan) -> Value {
    shop::eventually("a position", TIMEOUT, async || {
        let place = fan.join().await;
        place["position"].is_string().then_some(place)
    })
    .await
}

#[tokio::test]
async fn only_people_who_entered_can_hold_seats() {
    let staff = coordinator();
    let nodes = [1, 2, 3].map(|node| cluster().url(node));
    let queue = Queue::open(&staff, 4, || at_second(3600)).await;
    let fan = queue.person(buyer(1), "ann").await;
    let _ = shop::hold(&fan.client, &queue.event, &[0]).await.problem(403, "admission_required");
    assert_eq!(fan.enter().await.problem(409, "not_in_queue")["retryable"], false);
    let place = fan.join().await;
    assert_eq!((&place["number"], &place["early"]), (&json!(0), &json!(true)));
    for node in &nodes {
        assert_eq!(fan.at(node).join().await, place, "everyone has one place");
    }
    assert_eq!(fan.enter().await.problem(409, "not_your_turn")["reason"], "wait");

    let reason = json!({"reason": "There are enough seats."});
    let _ = staff.post(&format!("{}/pause", queue.path()), &reason).await.expect(204);
    let _ = staff.post(&format!("{}/drain", queue.path()), &reason).await.expect(204);
    let there = fan.at(&nodes[2]);
    let session = there.enter_in_turn().await;
    assert_eq!(
        there.enter_in_turn().await["pass"],
        session["pass"],
        "entering again changes nothing"
    );
    let held = there.hold(&session, &[0]).await.expect(201);
    assert_eq!(
        there.join().await["number"],
        0,
        "during the session, another device finds the same place"
    );
    let _ =
        buyer(1).get(&format!("{}/entry?consistency=linearizable", queue.path())).await.expect(200);
    let refused = there.with(buyer(1)).enter().await.problem(409, "wrong_state");
    assert_eq!(refused["reason"], "other_account");
    let _ = shop::hold(&fan.client, &queue.event, &[1]).await.problem(403, "admission_required");
    let other = queue.person(buyer(2), "ben").await;
    let _ = other.hold(&session, &[1]).await.problem(403, "admission_required");
    assert!(matches!(
        shop::pay(&there.client, &queue.event, &shop::id(&held)).await.status,
        200 | 201
    ));
    let _ = there.hold(&session, &[1]).await.problem(403, "admission_required");
    shop::eventually("a new place after a purchase", TIMEOUT, async || {
        (there.join().await["number"] != 0).then_some(())
    })
    .await;
}

#[tokio::test]
#[ignore = "campaign"]
async fn every_node_tells_staff_what_limits_the_admission() {
    let staff = coordinator();
    let event = shop::put_on_sale(&staff, &shop::Terms::free(40)).await;
    let terms = json!({"closes_at": at_second(3), "active_max": 1});
    let queue = Queue::with_terms(&staff, event, terms).await;
    for name in ["ann", "ben", "cem", "dan", "eva", "fay"] {
        queue.person(buyer(1), name).await.join().await;
    }
    let expect_everywhere = async |limit: &str| {
        for node in 1..=3 {
            let staff = staff.moved_to(&cluster().url(node));
            let status = shop::eventually(limit, TIMEOUT, async || {
                let status = staff.get(&format!("{}/status", queue.path())).await.expect(200);
                (status["limited_by"] == limit).then_some(status)
            });
            assert!(status.await["advice"].is_string());
        }
    };
    expect_everywhere("active_max").await;

    let reason = json!({"reason": "This is a test."});
    let _ = staff.post(&format!("{}/pause", queue.path()), &reason).await.expect(204);
    expect_everywhere("pause").await;
}

#[tokio::test]
async fn organisers_are_told_what_is_wrong_with_their_times() {
    let staff = coordinator();
    let event = shop::put_on_sale(&staff, &shop::Terms::free(1)).await;
    let terms = json!({"closes_at": dated("YYYY-12-01T00:00:00Z"), "active_max": 1, "rate_max": 1});
    let problem = staff
        .post(&format!("/event/{event}/queue"), &terms)
        .await
        .problem(422, "validation_failed");
    assert!(
        problem["detail"]
            .as_str()
            .is_some_and(|detail| detail.contains("before the end of the sale")),
        "{problem}"
    );

    let terms =
        json!({"closes_at": at_second(3600), "active_max": 1, "rate_max": 1, "beacon": "lottery"});
    let problem = staff
        .post(&format!("/event/{event}/queue"), &terms)
        .await
        .problem(422, "validation_failed");
    assert_eq!(problem["errors"][0]["pointer"], "/beacon", "{problem}");

    let queue = Queue::with_beacon(&staff, 1, || at_second(3600), Some(drand::NAME)).await;
    let problem = enter_signature(&staff, &queue, signature(1)).await;
    assert!(problem.text.contains("people can still join early"), "{}", problem.text);
}

/// The beacon counts only a minute after the close.
#[tokio::test]
#[ignore = "long campaign"]
async fn everyone_can_recompute_the_draw() {
    let staff = coordinator();
    let queue = Queue::with_beacon(&staff, 40, || at_second(10), Some(drand::NAME)).await;
    let names: Vec<String> = (0..6).map(|number| format!("fan {number}")).collect();
    let mut fans =
        join_all((1..).zip(&names).map(|(number, name)| queue.person(buyer(number % 3 + 1), name)))
            .await;
    join_all(fans.iter().map(Fan::join)).await;
    let save = |more: &[&str]| {
        stranger().ok(&[&["queue", "show", &queue.event, "-o", "json"], more].concat())
    };
    let mut saved = vec![save(&[]), save(&["--terms"])];
    let get_draw = async || staff.get(&format!("{}/draw", queue.path())).await.expect(200);
    let round = shop::eventually("the end of early joining", TIMEOUT, async || {
        get_draw().await["closing"]["beacon_round"].as_u64()
    })
    .await;
    saved.extend([save(&[]), save(&["--terms"])]);
    let _ =
        enter_signature(&staff, &queue, invented(round)).await.problem(422, "validation_failed");
    // A minute later, the nodes fetch the signature. One of their servers invents it.
    let draw = shop::eventually("the draw", TIMEOUT, async || {
        Some(get_draw().await).filter(|draw| draw["draw"].is_object())
    })
    .await;
    assert_eq!(draw["draw"]["beacon_value"], signature(round).value());
    fans.push(queue.person(buyer(1), "somebody who comes late").await);
    let places = join_all(fans.iter().map(placed)).await;

    let hash =
        |text: &Value| text.as_str().and_then(|text| text.parse::<Hash>().ok()).expect("a hash");
    let last = places.iter().filter_map(|place| place["number"].as_u64()).max().expect("a number");
    let ids = shop::eventually("the ids of everyone", TIMEOUT, async || {
        let tile = staff
            .request("GET", &format!("{}/tile/0", queue.path()))
            .send()
            .await
            .expect("a response");
        let is_there = tile.status() == 200;
        let ids = unpack(&tile.bytes().await.expect("a body")).filter(|_| is_there)?;
        (ids.len() as u64 > last).then_some(ids)
    })
    .await;
    let early = draw["closing"]["early"].as_u64().expect("a number");
    let leaves: Vec<Hash> = ids.iter().take(early as usize).map(|&person| leaf(person)).collect();
    let list = root(&leaves);
    let secret = hash(&draw["draw"]["secret"]);
    assert_eq!(
        (list, commitment(&secret)),
        (hash(&draw["closing"]["root"]), hash(&draw["commitment"]))
    );
    let positions = Positions::new(&seed(&secret, &list, early, &signature(round).value()));
    for place in &places {
        let number = place["number"].as_u64().expect("a number");
        let person = ids[number as usize];
        let expected =
            if number < early { positions.of(person) } else { late_position(number, early) };
        assert_eq!(
            (&place["person"], &place["position"]),
            (&json!(person.to_string()), &json!(format!("{expected:016x}")))
        );
        if number < early {
            let proof = staff.get(&format!("{}/proof/{number}", queue.path())).await.expect(200);
            let path: Vec<Hash> =
                proof["path"].as_array().expect("a list").iter().map(hash).collect();
            assert_eq!(root_by_path(leaf(person), number, early, &path), Some(list));
        }
    }

    for fan in &fans {
        fan.enter_in_turn().await;
    }
    let entries =
        staff.get(&format!("{}/entry?consistency=linearizable", queue.path())).await.expect(200);
    let entries = entries["data"].as_array().expect("a list").clone();
    assert_eq!(entries.len(), fans.len());
    for entry in entries {
        let place = places
            .iter()
            .find(|place| place["person"] == entry["person"])
            .expect("somebody who joined");
        assert!(
            place["position"].as_str() < entry["threshold"].as_str(),
            "{entry} came before the turn of {place}"
        );
    }
    let pass = staff
        .post(&format!("{}/pass", queue.path()), &proof(&queue.partner_key, &names[0]))
        .await
        .expect(200);
    let report = verify(&queue, &saved, pass["pass"].as_str().expect("a pass"));
    assert_eq!(
        (&report["distinct"], &report["entered"]),
        (&draw["draw"]["distinct"], &json!(fans.len())),
        "{report:#}"
    );
    assert_eq!(
        (&report["places"][0]["position"], &report["places"][0]["turn"]),
        (&places[0]["position"], &json!(true)),
        "{report:#}"
    );
}

/// Staff enter the signature of the beacon's round by hand.
async fn enter_signature(staff: &Client, queue: &Queue, signature: drand::Signature) -> Reply {
    staff
        .post(&format!("{}/beacon", queue.path()), &json!({"signature": signature.to_string()}))
        .await
}

/// Somebody who knows only the address of the cluster.
fn stranger() -> Caller {
    Caller { endpoint: cluster().url(1), ..Caller::default() }
}

/// Recomputes the draw with the command for it. With the test key, it must find no contradiction
/// and leave nothing unchecked. To anyone who trusts only drand, this cluster is an operator who
/// invented the value.
fn verify(queue: &Queue, saved: &[String], pass: &str) -> Value {
    let refused = stranger().run(&["queue", "verify", &queue.event]);
    assert!(
        refused.code == 8 && refused.out.contains("the beacon's value is invented"),
        "{}{}",
        refused.out,
        refused.err
    );

    let scratch = tempfile::tempdir().expect("a folder");
    let files = saved.iter().map(|text| ("saved", text.as_str())).chain([("pass", pass)]);
    let options = files.enumerate().map(|(number, (option, text))| {
        let path = scratch.path().join(number.to_string());
        std::fs::write(&path, text).expect("written");
        format!("--{option}={}", path.display())
    });
    let options: Vec<String> = options.collect();
    let key = public_key();
    let words = ["queue", "verify", &queue.event, "--beacon-key", &key]
        .into_iter()
        .chain(options.iter().map(String::as_str));
    let report = stranger().json(&words.collect::<Vec<_>>());
    assert!(
        report["does_not_prove"].to_string().contains("the owner of --beacon-key could choose it"),
        "{report:#}"
    );
    report
}

#[tokio::test]
async fn people_who_may_bypass_the_queue_get_a_code_by_mail() {
    let staff = coordinator();
    let queue = Queue::open(&staff, 4, || at_second(3600)).await;
    let email = new_email("ida");
    let path = queue.path();
    let _ = staff
        .post(&format!("{path}/bypass"), &json!({"email": email, "reason": "Needs an assistant."}))
        .await
        .expect(204);
    let message = cluster().email_with(&email, "Your confirmation code").await.expect("an e-mail");
    let code = code_in(&message).expect("a code");
    assert!(message.contains(&format!("/event/{}/wait#email=ida", queue.event)), "{message}");

    let pass = coordinator()
        .post(&format!("{path}/pass"), &json!({"email": email, "code": code}))
        .await
        .expect(200);
    assert!(pass["pass"].is_string(), "{pass}");

    let wrong = json!({"email": email, "code": "00000 00000"});
    let _ =
        coordinator().post(&format!("{path}/pass"), &wrong).await.problem(422, "validation_failed");
}

/// Nodes wait a minute before they give up on a lost list.
#[tokio::test]
#[ignore = "long campaign"]
async fn places_survive_a_crash_and_the_loss_of_a_list() {
    let raft = RaftTuning { snapshot_entries: 20, keep_entries: 10, ..Options::default().raft };
    let cluster =
        Cluster::start(Options { raft, ..Options::default() }).expect("the cluster starts");
    let queue = Queue::open(&cluster.client(1, Role::Coordinator), 4, || at_second(3600)).await;
    let mut fans = Vec::new();
    let mut numbers = Vec::new();

    // Each join is an entry of its own, so the group takes snapshots.
    for number in 0..60 {
        let fan = queue
            .person(cluster.client(number % 3 + 1, Role::Customer), &format!("fan {number}"))
            .await;
        numbers.push(fan.join().await["number"].as_u64().expect("a number"));
        fans.push(fan);
    }

    // A join that is sent again after an election can take two numbers.
    assert!(numbers[0] == 0 && numbers.is_sorted_by(|before, after| before < after), "{numbers:?}");
    (1..=3).for_each(|node| cluster.kill(node));
    std::fs::remove_dir_all(cluster.data_dir(3).join("queues")).expect("the list was there");
    (1..=3).for_each(|node| cluster.spawn(node).expect("the node starts"));
    cluster.wait_ready().expect("the cluster is ready again");
    for number in [0, 31, 59] {
        for node in 1..=3 {
            assert_eq!(
                fans[number].at(&cluster.url(node)).join().await["number"],
                numbers[number],
                "node {node}"
            );
        }
    }

    // If no node has the list any more, nobody's place is known. But people can join again.
    (1..=3).for_each(|node| cluster.kill(node));
    for node in 1..=3 {
        std::fs::remove_dir_all(cluster.data_dir(node).join("queues")).expect("the list was there");
    }
    (1..=3).for_each(|node| cluster.spawn(node).expect("the node starts"));
    cluster.wait_ready().expect("the cluster is ready again");
    let again = fans[0].join().await;
    assert!(again["number"].as_u64() > numbers.last().copied(), "{again}");
    assert_eq!(fans[0].at(&cluster.url(2)).join().await["number"], again["number"]);
}

#[test]
fn the_partner_of_these_tests_signs_as_the_standard_says() {
    // Computed with Python's hmac module.
    assert_eq!(
        hmac(&Hash([7; 32]), b"fan 17").to_string(),
        "d48b4141cf8374f6cdb5d7b272dc0499184eb0c14edf5fd06ce29aa920b40077"
    );
}
