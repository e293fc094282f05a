//! Prepares a run: a venue, its seating plan, and events on sale, all through the product's own
//! calls.

use std::sync::Arc;
use std::time::Duration;

use boxoffice_api::backend::{
    Backend, BackendResult, Caller, EventInput, Freshness, VenueInput, WriteContext,
};
use boxoffice_cluster_config::groups::CATALOG;
use boxoffice_cluster_config::ids::GroupId;
use boxoffice_ledger::command::{Event, EventStatus, RefundPolicy, RefundWho, Role, SaleTerms};
use boxoffice_ledger::ids::{EventId, PlanHash, Slot, UserId, VenueId};
use boxoffice_ledger::machine::Machine;
use boxoffice_ledger::model::merkle::Hash;
use boxoffice_ledger::model::plan::{Level, LevelIndex, Plan, Point, Row, Seat, SeatKind, Section};
use boxoffice_ledger::model::queue::{Identity, QueueTerms};
use boxoffice_ledger::model::tickets::EntryTerms;
use boxoffice_ledger::money::Currency;
use boxoffice_ledger::time::{Millis, Timestamp};
use boxoffice_node::testing::sim::Node;
use tokio::time::sleep;

use super::client::{context, fresh_request, perform};
use super::clock::BEGIN_US;
use super::history::{Done, Intent, TTL_US};
use super::rng::Rng;
use super::world::World;

/// The coordinator of the events.
pub fn coordinator() -> Caller {
    Caller { user: UserId::new(BEGIN_US / 1000, Slot::new(1), 1), role: Role::Coordinator }
}

/// Repeats a call on one node after the other until it succeeds.
pub async fn retry_on_any<T, F>(world: &World, call: impl Fn(Arc<dyn Backend>) -> F) -> T
where
    T: Send + 'static,
    F: Future<Output = BackendResult<T>> + Send + 'static,
{
    retry_on_replica(world, CATALOG, call).await
}

/// Repeats a call on one replica of a group after the other until it succeeds.
pub async fn retry_on_replica<T, F>(
    world: &World,
    group: GroupId,
    call: impl Fn(Arc<dyn Backend>) -> F,
) -> T
where
    T: Send + 'static,
    F: Future<Output = BackendResult<T>> + Send + 'static,
{
    loop {
        for node in world.data_nodes(group) {
            match world.ask(node, &call).await {
                Some(Ok(done)) => return done,
                Some(Err(failure)) => world.trace.log(|| format!("not yet: {failure:?}")),
                None => {}
            }
            sleep(Duration::from_millis(200)).await;
        }
    }
}

/// Waits until the nodes of a new cluster have raised every replica to the newest feature level.
pub async fn wait_for_features(world: &World) {
    let is_behind = |live: &Node| {
        let of = |group| {
            live.seats(group, Machine::feature_level)
                .or(live.accounts(group, Machine::feature_level))
        };
        let mut levels =
            world.groups().filter_map(of).chain([live.catalog(Machine::feature_level)]);
        levels.any(|level| level < boxoffice_ledger::feature_level::FeatureLevel::newest())
    };
    while world.up().into_iter().any(|node| world.inspect(node, is_behind) == Some(true)) {
        sleep(Duration::from_millis(50)).await;
    }
}

/// Puts the events of a run on sale. Each `purpose` gets different ones.
pub async fn set(world: &World, purpose: &str) -> Vec<EventId> {
    put_on_sale(world, purpose, world.options.events, world.options.seats, world.options.price)
        .await
}

/// Puts `count` events on sale, each with this number of seats at this price in cents.
pub async fn put_on_sale(
    world: &World,
    purpose: &str,
    count: u64,
    seats: u32,
    price: u64,
) -> Vec<EventId> {
    put_on_sale_with(world, purpose, count, seats, price, |_| ()).await
}

/// Puts an event with one seat on sale. `None` if that takes more than two minutes.
pub async fn try_one_seat(world: &World, purpose: &str, price: u64) -> Option<EventId> {
    let staged = put_on_sale(world, purpose, 1, 1, price);
    tokio::time::timeout(Duration::from_secs(120), staged).await.ok()?.pop()
}

/// Sends a buyer's request once, outside the history. `None` if the node is down.
pub async fn send(
    world: &World,
    rng: &Rng,
    node: u64,
    intent: &Intent,
) -> Option<BackendResult<Done>> {
    let cx = context(rng, Freshness::Local);
    let intent = intent.clone();
    world
        .ask(node, |backend| async move {
            perform(backend.as_ref(), cx, intent).await.map(|(done, _)| done)
        })
        .await
}

/// Like [`put_on_sale`], with a change to each event before it is saved.
pub async fn put_on_sale_with(
    world: &World,
    purpose: &str,
    count: u64,
    seats: u32,
    price: u64,
    change: impl Fn(&mut Event) + Copy,
) -> Vec<EventId> {
    let rng = Rng::new(world.options.seed, purpose);
    let request = fresh_request(&rng);
    let place = || VenueInput {
        name: Some("Hall".to_owned()),
        city: Some("Testville".to_owned()),
        country: Some("DE".to_owned()),
        time_zone: Some("Europe/Berlin".to_owned()),
        address: None,
    };
    let shared = rng.clone();
    let venue = retry_on_any(world, move |backend| {
        let cx = context(&shared, Freshness::Local);
        let place = place();
        async move {
            backend
                .put_venue(WriteContext { cx, caller: coordinator(), request }, None, place)
                .await
        }
    })
    .await;
    let venue = venue.value.id;
    let request = fresh_request(&rng);
    let shared = rng.clone();
    let plan = plan(seats);
    let planned = retry_on_any(world, move |backend| {
        let cx = context(&shared, Freshness::Local);
        let plan = plan.clone();
        async move {
            backend.put_plan(WriteContext { cx, caller: coordinator(), request }, venue, plan).await
        }
    })
    .await;
    let plan = planned.value.plan.unwrap_or_else(|| unreachable!("it was just set"));
    let mut events = Vec::new();
    for _ in 0..count {
        let request = fresh_request(&rng);
        let shared = rng.clone();
        let created = retry_on_any(world, move |backend| {
            let cx = context(&shared, Freshness::Local);
            let mut event = event(venue, plan, price);
            change(&mut event);
            async move {
                backend
                    .save_event(WriteContext { cx, caller: coordinator(), request }, input(event))
                    .await
            }
        })
        .await;
        events.push(created.value.view.event.id);
    }

    for event in events.clone() {
        let shared = rng.clone();
        retry_on_replica(world, world.event_group(event), move |backend| {
            let cx = context(&shared, Freshness::Linearizable);
            async move { backend.seat_map(cx, event).await }
        })
        .await;
    }
    world.trace.log(|| format!("{} events are on sale", events.len()));
    events
}

/// Gives an event a queue. Early joining ends within seconds, or is already over. Returns the
/// commitment for the draw.
pub async fn queue(world: &World, event: EventId) -> Hash {
    let rng = Rng::new(world.options.seed, "terms of the queue");
    let soon = Timestamp(BEGIN_US + world.trace.now_us() + rng.range(1_000_000, 5_000_000));
    create_queue(world, event, terms(if rng.per_mille(400) { Timestamp(0) } else { soon })).await
}

/// Returns the commitment for the draw.
pub async fn create_queue(world: &World, event: EventId, terms: QueueTerms) -> Hash {
    let rng = Rng::new(world.options.seed, "creation of the queue");
    let request = fresh_request(&rng);
    let created = retry_on_replica(world, world.event_group(event), move |backend| {
        let cx = context(&rng, Freshness::Local);
        let terms = terms.clone();
        async move {
            backend
                .create_queue(WriteContext { cx, caller: coordinator(), request }, event, terms)
                .await
        }
    });
    created.await.value.commitment
}

/// A queue for partners, whose early joining ends at this time.
pub fn terms(closes_at: Timestamp) -> QueueTerms {
    QueueTerms {
        closes_at,
        identities: vec![Identity::Partner],
        opened_before: None,
        active_max: 50,
        rate_max: 50,
        session: Millis::from_secs(60),
        spread: Millis(0),
        beacon: None,
    }
}

/// Resets the time of groups that are ahead.
pub async fn reset_time(world: &World) {
    let rng = Rng::new(world.options.seed, "reset time");
    let operator = Caller { role: Role::Operator, ..coordinator() };
    retry_on_any(world, move |backend| {
        let cx = context(&rng, Freshness::Local);
        async move { backend.reset_time(cx, operator).await }
    })
    .await;
}

fn plan(seats: u32) -> Plan {
    let seat = |number: u32| Seat {
        name: number.to_string(),
        level: LevelIndex(0),
        at: Point { x: number as i32 * 100, y: 0 },
        kind: SeatKind::Standard,
    };
    let row = Row { name: "A".to_owned(), seats: (1..=seats).map(seat).collect() };
    Plan {
        name: "Hall".to_owned(),
        levels: vec![Level { name: "All".to_owned(), color: 0x33_6699 }],
        sections: vec![Section { name: "Stalls".to_owned(), rows: vec![row] }],
        areas: Vec::new(),
        focal: Point::default(),
    }
}

/// Stores an event as it is.
pub fn input(event: Event) -> EventInput {
    EventInput {
        event,
        moved_terms: None,
        venue: None,
        plan: None,
        performers: None,
        allow_overlap: true,
        entries: Some(boxoffice_api::backend::Entries::Undo),
        problems: Vec::new(),
    }
}

fn event(venue: VenueId, plan: PlanHash, price: u64) -> Event {
    let terms = SaleTerms {
        per_user_limit: 0,
        abandoned_holds_max: 0,
        hold_ttl: Millis(TTL_US / 1000),
        refunds: RefundPolicy { who: RefundWho::Buyer, ..RefundPolicy::default() },
        // An event is over as soon as it starts.
        entry: EntryTerms { doors_after: Some(Millis(0)), ..EntryTerms::default() },
        ..SaleTerms::new(
            Currency::parse("EUR").unwrap_or_else(|| unreachable!("it is one")),
            vec![price],
        )
    };
    let blank = Event::new(
        EventId(0),
        coordinator().user,
        venue,
        plan,
        Timestamp(BEGIN_US + 86_400_000_000 * 300),
        terms,
    );
    Event {
        name: "An evening".to_owned(),
        category: "test".to_owned(),
        status: EventStatus::Published,
        ..blank
    }
}
