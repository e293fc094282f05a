//! Queue sessions and places that have ended. The nodes are those of the simulator, in real time,
//! so that a test can overload or isolate one.

use std::ops::Range;
use std::sync::Arc;

use boxoffice_api::backend::{
    Backend, Caller, Failure, Freshness, HoldInput, NewAccount, Payment, WaitlistInput,
    WriteContext,
};
use boxoffice_ledger::command::{Choice, Role};
use boxoffice_ledger::ids::{EventId, PersonId, Slot, UserId};
use boxoffice_ledger::model::plan::SeatIndex;
use boxoffice_ledger::model::queue::{Identity, QueueAction};
use boxoffice_node::testing::sim::{Idle, Node};
use boxoffice_tests::budget::{Load, permit};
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
#[ignore = "campaign"]
fn only_an_open_queue_session_exempts_a_hold_from_shedding() {
    in_a_cluster(hold_during_an_overload);
}

#[test]
#[ignore = "campaign"]
fn a_node_that_is_behind_does_not_return_a_session_that_has_ended() {
    in_a_cluster(enter_at_an_isolated_node);
}

#[test]
#[ignore = "campaign"]
fn a_node_that_is_behind_does_not_return_a_place_that_is_used_up() {
    in_a_cluster(join_again_at_an_isolated_node);
}

#[test]
#[ignore = "campaign"]
fn a_node_that_is_behind_does_not_put_a_used_place_on_the_waiting_list() {
    in_a_cluster(join_the_waiting_list_at_a_node_with_a_full_disk);
}

#[test]
#[ignore = "campaign"]
fn a_node_that_is_behind_does_not_call_an_address_unconfirmed() {
    in_a_cluster(show_an_account_to_an_isolated_node);
}

fn in_a_cluster(test: impl AsyncFnOnce(&World) + Send + 'static) {
    let _permit = permit(Load::Light);
    let thread = std::thread::Builder::new().stack_size(STACK_BYTES).spawn(|| {
        let dir = tempfile::tempdir().expect("a folder");
        let idle = Arc::new(Idle::new(dir.path()).expect("the shared parts of the nodes"));
        let runtime =
            tokio::runtime::Builder::new_current_thread().enable_time().build().expect("a runtime");
        runtime.block_on(async {
            let world = World::new(
                options(),
                Trace::new(false),
                idle,
                dir.path(),
                tokio::sync::mpsc::unbounded_channel().0,
            );
            let world = world.expect("a cluster");
            tokio::time::timeout(2 * TIMEOUT, test(&world)).await.expect("the test ends in time");
        });
    });
    thread.expect("a thread").join().expect("the test passes");
}

/// A cluster without faults.
fn options() -> Options {
    let small = Options {
        nodes: 3,
        event_groups: 1,
        events: 1,
        seats: 4,
        price: 0,
        snapshot_every: 1000,
        ..Options::draw(1, 0)
    };
    Options {
        loss: 0,
        repeat: 0,
        delay_us: (50, 1_000),
        disk_us: 500,
        timers: (300, 1000, 2000),
        all_ahead_h: 0,
        ..small
    }
}

/// Starts the nodes, and returns an event that [`PERSON`] may enter.
async fn open_queue(world: &World) -> EventId {
    for node in 1..=world.options.nodes {
        world.start(node).await.expect("the node starts");
    }
    world.bootstrap().await;
    stage::wait_for_features(world).await;
    let event = stage::set(world, "sessions").await[0];
    stage::queue(world, event).await;
    let backend = world.inspect(1, Node::backend).expect("the node runs");
    let rng = Rng::new(1, "requests");
    let cx = || context(&rng, Freshness::Local);
    let request = fresh_request(&rng);
    eventually("a drained queue", TIMEOUT, async || {
        let write = WriteContext { cx: cx(), caller: stage::coordinator(), request };
        backend.control_queue(write, event, QueueAction::Drain, "Test.".to_owned()).await.ok()
    })
    .await;
    eventually("a place", TIMEOUT, async || backend.join_queue(cx(), event, PERSON).await.ok())
        .await;
    event
}

/// Lets [`PERSON`] enter with an account. Their session moves to it, which ends it for the previous
/// account.
async fn enter(world: &World, node: u64, event: EventId, user: UserId) {
    let backend = world.inspect(node, Node::backend).expect("the node runs");
    let rng = Rng::new(1, "entering");
    let enter = async || {
        backend
            .enter_queue(context(&rng, Freshness::Local), user, event, PERSON, Identity::Mail)
            .await
            .ok()
    };
    eventually("a session", TIMEOUT, async || enter().await.filter(|session| session.user == user))
        .await;
}

fn accounts() -> [UserId; 2] {
    [1, 2].map(|number| UserId::new(0, Slot::new(3), number))
}

fn customer(user: UserId) -> Caller {
    Caller { user, role: Role::Customer }
}

fn hold_of(seats: Range<u32>) -> HoldInput {
    let choice = Choice::Chosen { seats: seats.map(SeatIndex).collect(), areas: Vec::new() };
    HoldInput {
        choice,
        expect_total: None,
        promo: None,
        proof: None,
        sale_round: None,
        has_entered: true,
        is_in_person: false,
        reservation: None,
        reservation_link: None,
        replaces: Vec::new(),
    }
}

/// Lets [`PERSON`] enter with an account, and waits until node 3 knows it.
async fn enter_at_node_3(world: &World, event: EventId, user: UserId) -> Arc<dyn Backend> {
    enter(world, 3, event, user).await;
    let backend = world.inspect(3, Node::backend).expect("the node runs");
    let rng = Rng::new(1, "catching up");
    eventually("the session on node 3", TIMEOUT, async || {
        backend.queue(context(&rng, Freshness::Linearizable), event).await.ok()
    })
    .await;
    backend
}

fn isolate_node_3(world: &World) {
    for other in [1, 2] {
        world.net.cut(3, other);
        world.net.cut(other, 3);
    }
}

/// Buys all seats through node 1. That ends the session of the account, and uses up the place.
async fn buy_all(world: &World, event: EventId, user: UserId) {
    let backend = world.inspect(1, Node::backend).expect("the node runs");
    let rng = Rng::new(1, "buying");
    let write = |request| WriteContext {
        cx: context(&rng, Freshness::Local),
        caller: customer(user),
        request,
    };
    let [holding, paying] = [(); 2].map(|()| fresh_request(&rng));
    let hold =
        async || backend.hold(write(holding), event, hold_of(0..world.options.seats)).await.ok();
    let hold = eventually("a hold", TIMEOUT, hold).await.value.hold;
    let pay = async || backend.pay(write(paying), event, hold, "card".to_owned(), None).await.ok();
    eventually("a purchase", TIMEOUT, async || {
        pay().await.filter(|paid| matches!(paid.value, Payment::Confirmed(_)))
    })
    .await;
}

async fn enter_at_an_isolated_node(world: &World) {
    let event = open_queue(world).await;
    let [ended, open] = accounts();
    let behind = enter_at_node_3(world, event, ended).await;
    isolate_node_3(world);
    enter(world, 1, event, open).await;
    let response = behind
        .enter_queue(
            context(&Rng::new(1, "isolated"), Freshness::Local),
            ended,
            event,
            PERSON,
            Identity::Mail,
        )
        .await;
    assert!(response.is_err(), "{response:?}");
}

/// The node cannot know whether the address has been confirmed since.
async fn show_an_account_to_an_isolated_node(world: &World) {
    open_queue(world).await;
    let behind = world.inspect(3, Node::backend).expect("the node runs");
    let rng = Rng::new(1, "account");
    let cx = || context(&rng, Freshness::Local);
    let request = fresh_request(&rng);
    let account = eventually("an account", TIMEOUT, async || {
        let [email, name, password] = ["ada@example.com", "Ada", "secret"].map(str::to_owned);
        behind.register(cx(), request, NewAccount { email, name, password }).await.ok()
    })
    .await;
    let email = async || behind.queue_email(cx(), customer(account.value.user), None).await;
    eventually("a refusal", TIMEOUT, async || {
        (email().await == Err(Failure::EmailUnconfirmed)).then_some(())
    })
    .await;

    isolate_node_3(world);
    let response = email().await;
    assert!(matches!(response, Err(Failure::NoQuorum(_))), "{response:?}");
}

async fn join_again_at_an_isolated_node(world: &World) {
    let event = open_queue(world).await;
    let [user, _] = accounts();
    let behind = enter_at_node_3(world, event, user).await;
    isolate_node_3(world);
    buy_all(world, event, user).await;
    let response =
        behind.join_queue(context(&Rng::new(1, "isolated"), Freshness::Local), event, PERSON).await;
    assert!(response.is_err(), "{response:?}");
}

/// Such a node receives no entries, but still forwards commands.
async fn join_the_waiting_list_at_a_node_with_a_full_disk(world: &World) {
    let event = open_queue(world).await;
    let [buyer, second] = accounts();
    let behind = enter_at_node_3(world, event, buyer).await;
    world.disks[&3].set_capacity(Some(world.disks[&3].used()));
    eventually("a full disk", TIMEOUT, async || {
        world.inspect(3, |node| node.raft().status().writable).filter(|has_room| !has_room)
    })
    .await;
    buy_all(world, event, buyer).await;
    let rng = Rng::new(1, "waiting list");
    let input = WaitlistInput { quantity: 1, max_price: None, person: Some(PERSON), mailbox: None };
    let write = WriteContext {
        cx: context(&rng, Freshness::Local),
        caller: customer(second),
        request: fresh_request(&rng),
    };
    let response = behind.join_waitlist(write, event, input).await;
    let current = world.inspect(1, Node::backend).expect("the node runs");
    let entries = async || {
        current.waitlists(context(&rng, Freshness::Linearizable), customer(second)).await.ok()
    };
    assert_eq!(
        eventually("the entries of the second account", TIMEOUT, entries).await,
        [],
        "{response:?}"
    );
}

async fn hold_during_an_overload(world: &World) {
    let event = open_queue(world).await;
    let [ended, open] = accounts();
    enter(world, 1, event, ended).await;
    enter(world, 1, event, open).await;
    let backend = world.inspect(1, Node::backend).expect("the node runs");
    let rng = Rng::new(1, "holds");
    let write = |user, request| WriteContext {
        cx: context(&rng, Freshness::Local),
        caller: customer(user),
        request,
    };
    world.inspect(1, |node| node.overload(world.event_group(event))).expect("the node runs");
    let shed = backend.check_hold_capacity(event).expect_err("the node is overloaded");

    // Both accounts have a pass.
    let hold = async |user, request, seat| {
        backend.hold(write(user, request), event, hold_of(seat..seat + 1)).await
    };
    let request = fresh_request(&rng);
    eventually("a hold in the open session", TIMEOUT, async || hold(open, request, 0).await.ok())
        .await;
    assert_eq!(hold(ended, fresh_request(&rng), 1).await.err(), Some(shed));
}
