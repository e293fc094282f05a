//! "Fault tolerant", "availability first for searching and viewing": a crashed or paused node
//! interrupts booking for a few seconds at most, and no acknowledged write is lost. Without a
//! majority, reads continue and bookings are refused quickly.

use std::time::{Duration, Instant};

use boxoffice_cluster_config::file::RaftTuning;
use boxoffice_ledger::command::Role;
use boxoffice_tests::check;
use boxoffice_tests::cluster::{Cluster, Options};
use boxoffice_tests::http::TIMEOUT;
use boxoffice_tests::people;
use boxoffice_tests::process::Signal;
use boxoffice_tests::shop::{self, Terms};
use serde_json::json;

use crate::shared::own_cluster;

#[tokio::test]
async fn without_a_majority_reads_continue_and_bookings_are_refused() {
    let cluster = own_cluster();
    let event = shop::put_on_sale(
        &cluster.client(1, Role::Coordinator),
        &Terms { name: "Last Light".into(), ..Terms::free(4) },
    )
    .await;
    let somebody = cluster.client(1, Role::Customer);
    shop::buy(&somebody, &event, 0).await;
    shop::eventually("node 1 finds the event", TIMEOUT, async || {
        let page = somebody.get("/event/search/light").await.expect(200);
        (!page["data"].as_array().expect("a list").is_empty()).then_some(())
    })
    .await;
    cluster.kill(2);
    cluster.kill(3);

    // Bookings are refused and never hang. Requests that were sent to the dead leader have an
    // unknown outcome.
    let since = Instant::now();
    let refused = shop::eventually("booking is refused as definite", TIMEOUT, async || {
        let reply = shop::try_hold(&somebody, &event, &[1]).await.expect("a response");
        assert!(
            matches!(reply.status, 503 | 504),
            "a booking accepted by a minority: {}",
            reply.text
        );
        (reply.status == 503).then_some(reply)
    })
    .await;
    assert!(refused.header("retry-after").is_some());

    let _ = refused.problem(503, "no_quorum");
    println!("noticed after {:?}", since.elapsed());
    // Once the loss is detected, refusals are immediate. The limit allows for a slow machine; a
    // write's deadline is 5 seconds.
    shop::assert_quick("a refusal", Duration::from_secs(2), async || {
        for seat in 1..=3 {
            let _ = shop::try_hold(&somebody, &event, &[seat])
                .await
                .expect("a response")
                .problem(503, "no_quorum");
        }
    })
    .await;
    for path in [
        format!("/event/{event}"),
        "/event".into(),
        "/event/search/light".into(),
        format!("/event/{event}/seat"),
    ] {
        shop::assert_quick(&path, Duration::from_secs(1), async || {
            let shown = somebody.try_get(&path).await.expect("a response");
            assert_eq!(shown.status, 200, "{path}: {}", shown.text);
            assert!(
                shown.header("boxoffice-age-ms").is_some() || path.contains("search"),
                "{path} says how old it may be"
            );
        })
        .await;
    }

    let age = somebody
        .get(&format!("/event/{event}/seat"))
        .await
        .header("boxoffice-age-ms")
        .and_then(|age| age.parse::<u64>().ok());
    assert!(age >= Some(2_000), "the map says how old it may be: {age:?}");

    let many = somebody.post("/event/availability", &json!({"events": [event]})).await.expect(200);
    assert_eq!(
        (&many["data"][0]["event"], &many["data"][0]["availability"]),
        (&event.as_str().into(), &"available".into())
    );

    // A load balancer can tell that the node still serves reads, even after a restart without a
    // quorum.
    let _ = somebody.try_get("/readyz").await.expect("a response").problem(503, "not_ready");
    let _ = somebody.get("/readyz/reads").await.expect(200);
    cluster.kill(1);
    cluster.spawn(1).expect("the node starts again");
    let serves_reads =
        async || somebody.try_get("/readyz/reads").await.ok().filter(|reply| reply.status == 200);
    let _ = shop::eventually("node 1 serves reads again", TIMEOUT, serves_reads).await;
    let _ = somebody.get(&format!("/event/{event}")).await.expect(200);
    cluster.spawn(2).expect("the node starts again");
    let _ = shop::post_until_definite(
        &somebody,
        &[cluster.url(1)],
        &format!("/event/{event}/hold"),
        &json!({"seats": [2]}),
    )
    .await
    .expect(201);
}

#[tokio::test]
#[ignore = "campaign"]
async fn a_fan_whose_access_token_has_expired_gets_her_ticket_without_a_majority() {
    let cluster = own_cluster();
    let event = shop::put_on_sale(&cluster.client(1, Role::Coordinator), &Terms::free(1)).await;
    let visitor = cluster.anonymous_client(1);
    let used =
        people::log_in(&visitor, &people::register(&visitor, "ada").await.email, people::PASSWORD)
            .await
            .expect(201);
    let session = people::refresh(&visitor, &used).await.body;
    let ada = people::as_person(&visitor, &session);
    shop::buy(&ada, &event, 0).await;
    let code = shop::tickets(&ada).await.0[0]["code"].take();
    [2, 3].into_iter().for_each(|node| cluster.kill(node));
    let ada = people::as_person(&visitor, &people::refresh(&visitor, &session).await.body);
    assert!(
        code.is_string()
            && ada.get("/user/ticket?consistency=local").await.expect(200)["data"][0]["code"]
                == code
    );

    let again = visitor
        .request("POST", "/session/refresh")
        .json(&json!({"refresh_token": used["refresh_token"]}));
    assert!(
        visitor.send_once(again).await.expect("a response").is_undecided(),
        "only the current token works"
    );
}

#[tokio::test]
#[ignore = "campaign"]
async fn a_paused_leader_resumes_safely() {
    let cluster = own_cluster();
    let event = shop::put_on_sale(&cluster.client(1, Role::Coordinator), &Terms::free(40)).await;
    let leader = cluster.leader(cluster.group_of_event(&event)).await.expect("a leader");
    let other = leader % 3 + 1;
    let somebody = cluster.client(other, Role::Customer);
    cluster.signal(leader, Signal::Pause);
    let since = Instant::now();
    let mut seat = 0;
    shop::eventually("booking goes on without the paused leader", TIMEOUT, async || {
        seat = (seat + 1) % 40;
        let held = shop::try_hold(&somebody, &event, &[seat]).await.ok()?;
        (held.status == 201).then_some(())
    })
    .await;
    println!("booking went on {:?} after the leader was paused", since.elapsed());
    cluster.signal(leader, Signal::Resume);

    // The old leader must not respond from outdated state. Its later writes belong to the same
    // history.
    let returned = somebody.moved_to(&cluster.url(leader));
    shop::eventually("the old leader takes part again", TIMEOUT, async || {
        let reply =
            returned.try_get(&format!("/event/{event}?consistency=linearizable")).await.ok()?;
        (reply.status == 200 && reply.body["sale"]["held"].as_u64() >= Some(1)).then_some(())
    })
    .await;
    let refused = shop::hold(&cluster.client(leader, Role::Customer), &event, &[seat]).await;
    let _ = refused.problem(409, "seat_unavailable");
    check::replicas_agree(&cluster).await.unwrap_or_else(|complaints| panic!("{complaints:#?}"));
}

#[tokio::test]
#[ignore = "campaign"]
async fn a_node_without_data_serves_no_reads() {
    let cluster = Cluster::prepare(Options { takes_payments: false, ..Options::default() })
        .expect("the files are written");
    cluster.spawn(1).expect("the node starts");
    let visitor = cluster.anonymous_client(1);
    let probed = shop::eventually("the node to listen", TIMEOUT, async || {
        visitor.try_get("/readyz/reads").await.ok()
    })
    .await;
    let _ = probed.problem(503, "not_ready");
}

#[tokio::test]
#[ignore = "campaign"]
async fn a_killed_leader_is_replaced_without_an_election_timeout() {
    let raft = RaftTuning {
        election_min_ms: 600_000,
        election_max_ms: 700_000,
        ..Options::default().raft
    };
    let cluster = Cluster::start(Options { raft, takes_payments: false, ..Options::default() })
        .expect("the cluster starts");
    let event = shop::put_on_sale(&cluster.client(1, Role::Coordinator), &Terms::free(4)).await;
    let leader = cluster.leader(cluster.group_of_event(&event)).await.expect("a leader");
    cluster.kill(leader);
    shop::buy(&cluster.client(leader % 3 + 1, Role::Customer), &event, 0).await;
}
