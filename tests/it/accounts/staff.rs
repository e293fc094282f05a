//! An admin gives a colleague access by e-mail address, colleagues share their events, and an
//! operator sees whether the cluster can sell.

use boxoffice_ledger::command::Role;
use boxoffice_tests::cluster::{Cluster, Options};
use boxoffice_tests::http::{Client, TIMEOUT};
use boxoffice_tests::people::{self, PASSWORD};
use boxoffice_tests::shop::{self, Terms};
use serde_json::{Value, json};

#[tokio::test]
#[ignore = "campaign"]
async fn a_house_builds_a_team_and_sees_an_outage() {
    let cluster = Cluster::start(Options::default()).expect("the cluster starts");
    let colleague = appoint(&cluster, "coordinator").await;
    assert_eq!(access_to_a_draft(&cluster, &colleague).await, [200, 200, 201]);

    let operator = appoint(&cluster, "operator").await;
    let admin = cluster.client(3, Role::Admin);
    let first = admin.get("/staff?limit=1").await.expect(200);
    let second = admin
        .get(&format!("/staff?cursor={}", first["next_cursor"].as_str().expect("a cursor")))
        .await
        .expect(200);
    assert_eq!(
        [&first["data"][0]["role"], &second["data"][0]["role"]],
        ["coordinator", "operator"]
    );
    assert_eq!(second["has_more"], false);
    let _ = admin
        .post("/staff", &json!({"email": first["data"][0]["email"], "role": "customer"}))
        .await
        .expect(200);
    assert_eq!(admin.get("/staff").await.expect(200)["data"], second["data"]);

    let is_healthy =
        |status: &Value| status["verdict"] == "operational" && reachable(status) == [true; 3];
    let healthy = status_when(&operator, is_healthy).await;
    assert_eq!(healthy["groups"][0]["replicas"].as_array().map(Vec::len), Some(3), "{healthy}");
    cluster.kill(2);
    cluster.kill(3);
    for client in [operator, cluster.client(1, Role::Operator)] {
        let status = status_when(&client, |status| status["verdict"] == "no_quorum").await;
        assert_eq!(reachable(&status), [true, false, false]);
        assert!(
            status["nodes"][1]["problem"].is_string() && status["groups"][0]["has_quorum"] == false,
            "{status}"
        );
    }
}

#[tokio::test]
#[ignore = "long campaign"]
async fn the_status_is_degraded_while_a_node_is_out_of_reach() {
    let cluster = Cluster::start(Default::default()).expect("the cluster starts");
    cluster.kill(3);
    let operator = cluster.client(1, Role::Operator);
    let status = status_when(&operator, |status| status["verdict"] == "degraded").await;
    assert!(status["nodes"][2]["problem"].is_string(), "{status}");
}

/// Gives a role to a new account, which works only once its address is confirmed. Returns its
/// session at node 1.
async fn appoint(cluster: &Cluster, role: &str) -> Client {
    let visitor = cluster.anonymous_client(1);
    let admin = cluster.client(2, Role::Admin);
    let email = people::register(&visitor, "olga").await.email;
    for (email, code) in [(&people::new_email("nobody"), "no_account"), (&email, "unconfirmed")] {
        let refused = admin
            .post("/staff", &json!({"email": email, "role": role}))
            .await
            .problem(422, "validation_failed");
        assert_eq!(refused["errors"][0]["code"], code);
    }

    let log_in = async || {
        people::as_person(&visitor, &people::log_in(&visitor, &email, PASSWORD).await.expect(201))
    };
    people::confirm(cluster, &log_in().await, &email).await;
    assert_eq!(
        admin
            .post("/staff", &json!({"email": email.to_uppercase(), "role": role}))
            .await
            .expect(200)["role"],
        role
    );
    log_in().await
}

/// The statuses that a coordinator gets for another one's draft, for its changes, and for a new
/// plan of its venue.
async fn access_to_a_draft(cluster: &Cluster, other: &Client) -> [u16; 3] {
    let owner = cluster.client(1, Role::Coordinator);
    let venue = shop::build_venue(&owner, 4).await;
    let terms = Terms { more: json!({"draft": true}), ..Terms::free(4) };
    let draft =
        shop::id(&owner.post("/event", &shop::event_body(&venue, &terms)).await.expect(201));
    [
        other.get(&format!("/event/{draft}")).await.status,
        other.get(&format!("/changes?event={draft}")).await.status,
        other
            .post(&format!("/venue/{venue}/plan"), &boxoffice_bench::seating_plan::plan(9))
            .await
            .status,
    ]
}

/// Waits for a status that fits. Every request must succeed meanwhile.
async fn status_when(client: &Client, fits: impl Fn(&Value) -> bool) -> Value {
    shop::eventually("the expected status", TIMEOUT, async || {
        Some(client.get("/cluster/status").await.expect(200)).filter(&fits)
    })
    .await
}

fn reachable(status: &Value) -> Vec<bool> {
    status["nodes"].as_array().into_iter().flatten().map(|node| node["reachable"] == true).collect()
}
