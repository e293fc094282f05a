//! "Secure transactions for purchases": a retry with the same Idempotency-Key after a timeout, a
//! crash or a failover returns the first outcome, on any node. With another body it is refused.

use boxoffice_ledger::command::Role;
use boxoffice_tests::http::{TIMEOUT, new_key};
use boxoffice_tests::shop::{self, Terms};
use serde_json::json;

use crate::shared::{buyer, cluster, coordinator, own_cluster};

#[tokio::test]
async fn the_same_key_returns_the_first_outcome_on_any_node() {
    let event = shop::put_on_sale(&coordinator(), &Terms::free(3)).await;
    let somebody = buyer(1);
    let key = new_key();
    let path = format!("/event/{event}/hold");
    let first = somebody.post_with(&path, &key, &json!({"seats": [0]})).await.expect(201);
    for node in 1..=3 {
        let again = somebody
            .moved_to(&cluster().url(node))
            .post_with(&path, &key, &json!({"seats": [0]}))
            .await;
        assert_eq!(again.header("idempotent-replayed"), Some("true"), "node {node}");
        let again = again.expect(201);
        assert_eq!(
            (&again["id"], &again["expires_at"]),
            (&first["id"], &first["expires_at"]),
            "node {node}"
        );
    }

    let other = somebody.post_with(&path, &key, &json!({"seats": [1]})).await;
    let _ = other.problem(422, "idempotency_key_reused");
    // Keys of different users are independent.
    let stranger = buyer(2).post_with(&path, &key, &json!({"seats": [1]})).await;
    assert_eq!(stranger.status, 201, "{}", stranger.text);
}

#[tokio::test]
async fn a_refund_with_reordered_fields_is_a_retry() {
    let staff = coordinator();
    let event = shop::put_on_sale(&staff, &Terms::free(3).priced(5000)).await;
    let path = format!("/order/{}/refund", shop::id(&shop::buy(&buyer(1), &event, 0).await));
    let key = new_key();
    let refund = async |body: &'static str| {
        let request = staff
            .request("POST", &path)
            .header("Idempotency-Key", &key)
            .header("Content-Type", "application/json");
        staff.send(request.body(body)).await.expect("a response")
    };
    for body in [
        r#"{"tickets":[]}"#,
        r#"{"amount":null}"#,
        r#"{"write_off":false}"#,
        r#"{"amount":{"amount":500,"currency":"USD"}}"#,
    ] {
        let _ = refund(body).await.problem(422, "validation_failed");
    }

    let first = refund(r#"{"amount":{"amount":500,"currency":"EUR"},"reason":"x"}"#).await;
    let again = refund(r#"{"reason": "x", "amount": {"currency": "EUR", "amount": 500}}"#).await;
    assert_eq!(again.header("idempotent-replayed"), Some("true"));
    assert_eq!(again.expect(201)["id"], first.expect(201)["id"]);
    let other = refund(r#"{"amount":600}"#).await.problem(422, "idempotency_key_reused");
    assert!(other["detail"].to_string().contains("may have taken effect"), "{other}");
}

#[tokio::test]
async fn refusals_and_empty_responses_say_that_they_are_replays() {
    let event = shop::put_on_sale(&coordinator(), &Terms::free(3)).await;
    let somebody = buyer(1);
    let stranger = buyer(2);
    let path = format!("/event/{event}/hold");
    let held = somebody.post(&path, &json!({"seats": [0]})).await.expect(201);
    let key = new_key();
    let body = json!({"seats": [0]});
    let first = stranger.post_with(&path, &key, &body).await;
    assert_eq!(first.header("idempotent-replayed"), None, "{}", first.text);

    let again = stranger.post_with(&path, &key, &body).await;
    assert_eq!(again.header("idempotent-replayed"), Some("true"), "{}", again.text);
    let _ = again.problem(409, "seat_unavailable");
    let key = new_key();
    let path = format!("{path}/{}", shop::id(&held));
    let release = || somebody.request("DELETE", &path).header("Idempotency-Key", &key);
    let first = somebody.send(release()).await.expect("a response");
    let again = somebody.send(release()).await.expect("a response");
    assert_eq!((first.status, again.status), (204, 204), "{} {}", first.text, again.text);
    assert_eq!(again.header("idempotent-replayed"), Some("true"));
}

#[tokio::test]
async fn holding_and_paying_need_a_key() {
    let event = shop::put_on_sale(&coordinator(), &Terms::free(1)).await;
    let somebody = buyer(1);
    let request =
        somebody.request("POST", &format!("/event/{event}/hold")).json(&json!({"seats": [0]}));
    let _ =
        somebody.send(request).await.expect("a response").problem(400, "idempotency_key_required");
}

#[tokio::test]
async fn a_double_click_pays_once() {
    let event = shop::put_on_sale(&coordinator(), &Terms::free(1).priced(500)).await;
    let somebody = buyer(1);
    let held = shop::hold(&somebody, &event, &[0]).await.expect(201);
    let key = new_key();
    let path = format!("/event/{event}/hold/{}/pay", shop::id(&held));
    let body = json!({"payment_method": shop::CARD_THAT_PAYS});
    let elsewhere = somebody.moved_to(&cluster().url(2));
    let (one, two) =
        tokio::join!(somebody.try_post(&path, &key, &body), elsewhere.try_post(&path, &key, &body));
    let mut orders = std::collections::BTreeSet::new();
    for reply in [one, two] {
        let mut reply = reply.expect("a response");
        // These responses ask for a retry with the same key.
        if reply.is_undecided() || reply.status == 202 {
            reply = shop::post_until_done(&somebody, &path, &key, &body).await;
        }
        assert!(matches!(reply.status, 200 | 201), "{}", reply.text);
        orders.insert(shop::id(&reply.body));
    }
    assert_eq!(orders.len(), 1, "{orders:?}");
}

#[tokio::test]
async fn the_first_outcome_survives_failover_and_restart() {
    let cluster = own_cluster();
    let event = shop::put_on_sale(&cluster.client(1, Role::Coordinator), &Terms::free(8)).await;
    let urls: Vec<String> = (1..=3).map(|node| cluster.url(node)).collect();
    let somebody = cluster.client(1, Role::Customer);
    let path = format!("/event/{event}/hold");
    let key = new_key();
    let body = json!({"seats": [0]});
    let first = somebody.post_with(&path, &key, &body).await.expect(201);

    // The leader crashes during a request. All retries must agree with its effect.
    let leader = cluster.leader(cluster.group_of_event(&event)).await.expect("a leader");
    let lost_key = new_key();
    let lost = {
        let client = somebody.moved_to(&cluster.url(leader));
        let path = path.clone();
        let lost_key = lost_key.clone();
        tokio::spawn(async move { client.try_post(&path, &lost_key, &json!({"seats": [1]})).await })
    };
    cluster.kill(leader);
    let responded = lost.await.expect("the task ends").ok();
    let alive: Vec<String> =
        urls.iter().filter(|url| **url != cluster.url(leader)).cloned().collect();
    let mut outcomes = Vec::new();
    for url in &alive {
        let client = somebody.moved_to(url);
        let reply = shop::eventually("a definite response", TIMEOUT, async || {
            client
                .try_post(&path, &lost_key, &json!({"seats": [1]}))
                .await
                .ok()
                .filter(|reply| !reply.is_retryable())
        })
        .await;
        outcomes.push(reply.expect(201)["id"].clone());
        let again = shop::eventually("the first outcome", TIMEOUT, async || {
            client.try_post(&path, &key, &body).await.ok().filter(|reply| !reply.is_retryable())
        })
        .await;
        assert_eq!(again.expect(201)["id"], first["id"], "after failover, at {url}");
    }
    assert_eq!(outcomes[0], outcomes[1]);
    if let Some(reply) = responded.filter(|reply| reply.status == 201) {
        assert_eq!(reply.body["id"], outcomes[0], "what was acknowledged is what is kept");
    }

    for node in (1..=3).filter(|&node| node != leader) {
        cluster.kill(node);
    }
    for node in 1..=3 {
        cluster.spawn(node).expect("the node starts again");
    }
    cluster.wait_ready().expect("the cluster is ready again");
    let client = somebody.moved_to(&cluster.url(leader));
    let again = shop::eventually("the first outcome", TIMEOUT, async || {
        client.try_post(&path, &key, &body).await.ok().filter(|reply| !reply.is_retryable())
    })
    .await;
    assert_eq!(again.header("idempotent-replayed"), Some("true"));
    assert_eq!(again.expect(201)["id"], first["id"], "after a restart of all nodes");
    let reused = client.post_with(&path, &key, &json!({"seats": [2]})).await;
    let _ = reused.problem(422, "idempotency_key_reused");
}
