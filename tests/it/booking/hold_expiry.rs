//! A hold that is neither paid nor released expires, and its seats are available again. A hold that
//! is being paid does not expire.

use std::time::{Duration, Instant};

use boxoffice_ledger::command::Role;
use boxoffice_tests::cluster::{Cluster, Options};
use boxoffice_tests::http::TIMEOUT;
use boxoffice_tests::shop::{self, Terms};
use serde_json::json;

use crate::shared::{buyer, cluster, coordinator};

/// The shortest TTL of a hold, by default.
const SHORTEST_TTL_S: u64 = 120;

#[tokio::test]
async fn a_hold_has_an_expiry_time() {
    let event =
        shop::put_on_sale(&coordinator(), &Terms { hold_ttl_s: SHORTEST_TTL_S, ..Terms::free(2) })
            .await;
    let somebody = buyer(1);
    let held = shop::hold(&somebody, &event, &[0]).await.expect(201);
    let expires = held["expires_at"].as_str().expect("a time").to_owned();
    let path = format!("/event/{event}/hold/{}", shop::id(&held));
    let again = somebody.moved_to(&cluster().url(3)).get(&path).await.expect(200);
    assert_eq!(again["expires_at"], expires.as_str(), "the same on another node");

    let too_short = Terms { hold_ttl_s: SHORTEST_TTL_S - 1, ..Terms::free(2) };
    let venue = shop::build_venue(&coordinator(), 2).await;
    let refused = coordinator()
        .post("/event", &shop::event_body(&venue, &too_short))
        .await
        .problem(422, "validation_failed");
    assert!(
        refused["errors"][0]["pointer"]
            .as_str()
            .is_some_and(|pointer| pointer.starts_with("/hold_ttl")),
        "{refused}"
    );
}

#[tokio::test]
async fn a_hold_can_be_extended_once_a_minute() {
    let event = shop::put_on_sale(&coordinator(), &Terms::free(2)).await;
    let somebody = buyer(1);
    let held = shop::hold(&somebody, &event, &[0]).await.expect(201);
    let path = format!("/event/{event}/hold/{}/extend", shop::id(&held));
    let extended = somebody.post(&path, &json!({})).await.expect(200);
    assert!(extended["expires_at"].as_str() > held["expires_at"].as_str(), "{extended}");
    let refused = somebody.post(&path, &json!({})).await;
    assert_eq!(refused.status, 429, "{}", refused.text);
}

#[tokio::test]
#[ignore = "campaign"]
async fn an_abandoned_hold_expires() {
    const TTL: Duration = Duration::from_secs(4);
    let mut options = Options::default();
    options.limits.hold_ttl_min_s = TTL.as_secs();
    let cluster = Cluster::start(options).expect("the cluster starts");
    let event = shop::put_on_sale(
        &cluster.client(1, Role::Coordinator),
        &Terms { hold_ttl_s: TTL.as_secs(), ..Terms::free(2) },
    )
    .await;
    let somebody = cluster.client(1, Role::Customer);
    let other = cluster.client(2, Role::Customer);
    let began = Instant::now();
    let held = shop::hold(&somebody, &event, &[0]).await.expect(201);

    // Nothing else happens to this event, so only time can free the seat.
    shop::eventually("the seat is free again", TIMEOUT, async || {
        (shop::seat_states(&other, &event, 2).await == [0, 0]).then_some(())
    })
    .await;
    assert!(began.elapsed() >= TTL - Duration::from_millis(500), "after {:?}", began.elapsed());

    let late = shop::pay(&somebody, &event, &shop::id(&held)).await;
    let _ = late.problem(410, "hold_expired");
    let _ = shop::hold(&other, &event, &[0]).await.expect(201);
}
