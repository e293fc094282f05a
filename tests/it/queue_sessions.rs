//! Queue sessions that have ended. The nodes are those of the simulator, in real time, so that a test can overload or isolate one.

use std::sync::Arc;

use boxoffice_api::backend::{Caller, Freshness, HoldInput};
use boxoffice_ledger::command::{Choice, Role};
use boxoffice_ledger::ids::{EventId, PersonId, Slot, UserId};
use boxoffice_ledger::plan::SeatIndex;
use boxoffice_ledger::queue::QueueAction;
use boxoffice_node::sim::{Idle, Node};
use boxoffice_tests::budget::permit;
use boxoffice_tests::http::TIMEOUT;
use boxoffice_tests::shop::eventually;
use boxoffice_tests::sim::client::{context, fresh_request};
use boxoffice_tests::sim::options::Options;
use boxoffice_tests::sim::rng::Rng;
use boxoffice_tests::sim::stage;
use boxoffice_tests::sim::trace::Trace;
use boxoffice_tests::sim::world::World;

/// Unoptimised futures are large.
const STACK_BYTES: usize = 64 << 20;

/// Somebody whose turn has come.
const PERSON: PersonId = PersonId(1);

#[test]
fn only_an_open_queue_session_exempts_a_hold_from_shedding() {
    in_a_cluster(hold_during_an_overload);
}

#[test]
fn a_node_that_is_behind_does_not_return_a_session_that_has_ended() {
    in_a_cluster(enter_at_an_isolated_node);
}

fn in_a_cluster(test: impl AsyncFnOnce(&World) + Send + 'static) {
    let _permit = permit();
    let thread = std::thread::Builder::new().stack_size(STACK_BYTES).spawn(|| {
        let dir = tempfile::tempdir().expect("a folder");
        let idle = Arc::new(Idle::new(dir.path()).expect("the shared parts of the nodes"));
        let runtime = tokio::runtime::Builder::new_current_thread().enable_time().build().expect("a runtime");
        runtime.block_on(async {
            let world = World::new(options(), Trace::new(false), idle, dir.path(), tokio::sync::mpsc::unbounded_channel().0);
            let world = world.expect("a cluster");
            tokio::time::timeout(2 * TIMEOUT, test(&world)).await.expect("the test ends in time");
        });
    });
    thread.expect("a thread").join().expect("the test passes");
}

/// A cluster without faults.
fn options() -> Options {
    let small = Options { nodes: 3, event_groups: 1, events: 1, seats: 4, snapshot_every: 1000, ..Options::draw(1, 0) };
    Options { loss: 0, repeat: 0, delay_us: (50, 1_000), disk_us: 500, timers: (300, 1000, 2000), all_ahead_h: 0, ..small }
}

/// Starts the nodes, and returns an event that [`PERSON`] may enter.
async fn open_queue(world: &World) -> EventId {
    for node in 1..=world.options.nodes {
        world.start(node).await.expect("the node starts");
    }
    let event = stage::set(world, "sessions").await[0];
    stage::queue(world, event).await;
    let (backend, rng) = (world.look(1, Node::backend).expect("the node runs"), Rng::new(1, "requests"));
    let cx = || context(&rng, Freshness::Local);
    let request = fresh_request(&rng);
    eventually("a drained queue", TIMEOUT, async || {
        backend.control_queue(cx(), stage::coordinator(), request, event, QueueAction::Drain, "Test.".to_owned()).await.ok()
    })
    .await;
    eventually("a place", TIMEOUT, async || backend.join_queue(cx(), event, PERSON).await.ok()).await;
    event
}

/// Lets [`PERSON`] enter with an account. Their session moves to it, which ends it for the previous account.
async fn enter(world: &World, node: u64, event: EventId, user: UserId) {
    let (backend, rng) = (world.look(node, Node::backend).expect("the node runs"), Rng::new(1, "entering"));
    let enter = async || backend.enter_queue(context(&rng, Freshness::Local), user, event, PERSON).await.ok();
    eventually("a session", TIMEOUT, async || enter().await.filter(|session| session.user == user)).await;
}

fn accounts() -> [UserId; 2] {
    [1, 2].map(|number| UserId::new(0, Slot::new(3), number))
}

async fn enter_at_an_isolated_node(world: &World) {
    let (event, [ended, open]) = (open_queue(world).await, accounts());
    enter(world, 3, event, ended).await;
    let (backend, rng) = (world.look(3, Node::backend).expect("the node runs"), Rng::new(1, "isolated"));
    eventually("the session on node 3", TIMEOUT, async || backend.queue(context(&rng, Freshness::Linearizable), event).await.ok()).await;
    for other in [1, 2] {
        world.net.cut(3, other);
        world.net.cut(other, 3);
    }
    enter(world, 1, event, open).await;
    let answer = backend.enter_queue(context(&rng, Freshness::Local), ended, event, PERSON).await;
    assert!(answer.is_err(), "{answer:?}");
}

async fn hold_during_an_overload(world: &World) {
    let (event, [ended, open]) = (open_queue(world).await, accounts());
    enter(world, 1, event, ended).await;
    enter(world, 1, event, open).await;
    let (backend, rng) = (world.look(1, Node::backend).expect("the node runs"), Rng::new(1, "holds"));
    let cx = || context(&rng, Freshness::Local);
    world.look(1, |node| node.overload(world.event_group(event))).expect("the node runs");
    let shed = backend.can_take_hold(event).expect_err("the node is overloaded");
    // Both accounts have a pass.
    let hold = async |user, request, seat| {
        let choice = Choice::Chosen { seats: vec![SeatIndex(seat)], areas: Vec::new() };
        let input = HoldInput { choice, expect_total: None, promo: None, sale_round: None, has_entered: true };
        backend.hold(cx(), Caller { user, role: Role::Customer }, request, event, input).await
    };
    let request = fresh_request(&rng);
    eventually("a hold in the open session", TIMEOUT, async || hold(open, request, 0).await.ok()).await;
    assert_eq!(hold(ended, fresh_request(&rng), 1).await.err(), Some(shed));
}
