//! A storm of requests for a sold-out event: every node refuses holds by itself, and a refused hold
//! never succeeds later, whatever comes back and whichever node gets a copy.

use boxoffice_ledger::command::Role;
use boxoffice_tests::http::{TIMEOUT, new_key};
use boxoffice_tests::shop::{self, Terms};
use serde_json::{Value, json};

use crate::shared::{buyer, cluster, coordinator, own_cluster};

/// The body of a hold of the only seat.
fn only_seat(round: &Value) -> Value {
    json!({"seats": [0], "sale_round": round})
}

#[tokio::test]
async fn a_refused_hold_never_succeeds_later() {
    let event = shop::put_on_sale(&coordinator(), &Terms::free(1)).await;
    let path = format!("/event/{event}/hold");
    let first = shop::sale_round(&buyer(1), &event).await;
    let winner = buyer(1);
    let held = winner.post(&path, &only_seat(&first)).await.expect(201);
    let mut refused = Vec::new();
    for node in 1..=3 {
        let loser = buyer(node);
        let key = new_key();
        let _ = loser.post_with(&path, &key, &only_seat(&first)).await.problem(409, "sold_out");
        refused.push((loser, key));
    }
    assert_eq!(winner.delete(&format!("{path}/{}", shop::id(&held))).await.status, 204);

    let second = shop::sale_round(&buyer(1), &event).await;
    assert_ne!(first, second, "the seat is on sale again");
    for (loser, key) in &refused {
        for node in 1..=3 {
            let copy = loser
                .moved_to(&cluster().url(node))
                .post_with(&path, key, &only_seat(&first))
                .await;
            assert_eq!(copy.status, 409, "node {node}: {}", copy.text);
        }
    }

    let late = buyer(2);
    shop::eventually("node 2 to know the new round", TIMEOUT, async || {
        let refused = late.post(&path, &only_seat(&first)).await.expect(409);
        (refused["code"] == "sale_round_changed" && refused["sale_round"] == second).then_some(())
    })
    .await;
    let _ = late.post(&path, &only_seat(&second)).await.expect(201);
}

#[tokio::test]
#[ignore = "campaign"]
async fn a_node_without_a_quorum_refuses_what_is_sold_out() {
    let cluster = own_cluster();
    let event = shop::put_on_sale(&cluster.client(1, Role::Coordinator), &Terms::free(1)).await;
    let winner = cluster.client(1, Role::Customer);
    let loser = cluster.client(1, Role::Customer);
    let path = format!("/event/{event}/hold");
    let key = new_key();
    let round = shop::sale_round(&winner, &event).await;
    let held = winner.post_with(&path, &key, &only_seat(&round)).await.expect(201);
    let _ = loser.post(&path, &only_seat(&round)).await.problem(409, "sold_out");
    assert_eq!(
        shop::seat_states(&winner, &event, 1).await,
        [1],
        "node 1 knows the end of the round"
    );
    cluster.kill(2);
    cluster.kill(3);
    shop::eventually("node 1 to notice that it is alone", TIMEOUT, async || {
        let reply = shop::try_hold(&loser, &event, &[0]).await.expect("a response");
        (reply.status == 503).then_some(())
    })
    .await;
    let _ = loser.post(&path, &only_seat(&round)).await.problem(409, "sold_out");
    let again = winner.post_with(&path, &key, &only_seat(&round)).await;
    assert_eq!(again.header("idempotent-replayed"), Some("true"), "{}", again.text);
    assert_eq!(shop::id(&again.expect(201)), shop::id(&held));
}
