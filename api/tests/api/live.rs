//! Live maps with readers of different speeds, without sockets.

use std::time::Duration;

use boxoffice_api::live::{Frame, Subscription};
use boxoffice_ledger::ids::EventId;
use boxoffice_ledger::states::SeatState;
use serde_json::Value;

use crate::fake::{GROUP, event_id};
use crate::harness::TestApp;

async fn watching(app: &TestApp) -> Subscription {
    let mut subscription = app.fake.hub.get().unwrap().subscribe(event_id(), None).await.unwrap();
    assert_eq!(subscription.next().await.kind, "snapshot");
    subscription
}

fn said(frame: &Frame) -> Value {
    serde_json::from_str(frame.text.as_str()).unwrap()
}

#[tokio::test]
async fn slow_readers_share_one_message_with_all_missed_changes() {
    let app = TestApp::new();
    let mut quick = watching(&app).await;
    let mut slow = watching(&app).await;
    let mut slower = watching(&app).await;
    let mut rev = 0;
    for seat in 0..4 {
        rev = app.fake.move_seats(&[seat], SeatState::Held);
        let frame = quick.next().await;
        assert_eq!(
            (said(&frame)["rev"].as_u64(), said(&frame)["set"].to_string()),
            (Some(rev), format!("[[{seat},1]]"))
        );
    }

    let one = slow.next().await;
    let other = slower.next().await;
    assert_eq!(said(&one)["prev"], 100);
    assert_eq!((one.rev, said(&one)["set"].to_string()), (rev, "[[0,1],[1,1],[2,1],[3,1]]".into()));
    assert_eq!(one.text.as_str().as_ptr(), other.text.as_str().as_ptr(), "encoded once");

    // After that, all readers get the same deltas.
    app.fake.move_seats(&[0], SeatState::Sold);
    let one = quick.next().await;
    let other = slow.next().await;
    assert_eq!(one, other);
    assert_eq!(one.text.as_str().as_ptr(), other.text.as_str().as_ptr(), "encoded once");
}

/// A node of another shard only compares maps, and so does one that installs a snapshot.
#[tokio::test]
async fn a_reader_from_between_two_compared_maps_gets_a_snapshot() {
    let app = TestApp::new();
    let hub = app.fake.hub.get().unwrap();
    let mut first = watching(&app).await;
    {
        let mut inner = app.fake.inner.lock();
        inner.index = 200;
        inner.seats[3] = SeatState::Sold;
    }
    hub.reset(GROUP);
    assert_eq!(first.next().await.rev, 200);

    let rev = app.fake.move_seats(&[0], SeatState::Held);
    assert_eq!(first.next().await.rev, rev);
    // At 150, another node may have shown a hold that has ended since.
    for (since, kind) in [(100, "delta"), (150, "snapshot"), (200, "delta")] {
        let frame = hub.subscribe(event_id(), Some(since)).await.unwrap().next().await;
        assert_eq!((frame.kind, frame.rev), (kind, rev), "since {since}");
    }
}

/// Anyone can request the maps of invented events.
#[tokio::test(start_paused = true)]
async fn an_event_that_does_not_exist_is_read_once() {
    let app = TestApp::new();
    let hub = app.fake.hub.get().unwrap();
    assert!(hub.subscribe(EventId(1), None).await.is_err());
    tokio::time::sleep(Duration::from_secs(5)).await;
    assert_eq!(app.fake.inner.lock().calls, ["seat_map"]);
}
