//! Simulated clients. They hold, extend, release, buy and refund contested seats through any node,
//! read seat maps and orders, and repeat requests with the same key. Some holds are sent through
//! several nodes, and some of these copies are late. There is no HTTP that could forward a request,
//! so a client picks among the replicas of its group.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

use boxoffice_api::backend::{
    Backend, BackendResult, Caller, Context, Failure, Freshness, HoldInput, Payment, RefundInput,
    Revision, SaleRound, TicketFilter, WriteContext,
};
use boxoffice_cluster_config::request_tag::RequestTag;
use boxoffice_ledger::command::{Choice, Role};
use boxoffice_ledger::ids::{EventId, HoldId, OrderId, Request, RequestId, Slot, UserId};
use boxoffice_ledger::model::plan::SeatIndex;
use boxoffice_ledger::outcome::Rejection;
use tokio::time::sleep;

use super::clock::BEGIN_US;
use super::history::{Done, History, Intent, Op, Refund};
use super::options::Layout;
use super::queue::{People, Queue};
use super::rng::Rng;
use super::scenario::guest;
use super::stage::coordinator;
use super::world::World;

/// Attempts of a client before the outcome of a write stays open.
const TRIES: u32 = 6;
/// The maximum number of seats per hold.
const SEATS_MAX: u64 = 3;
/// The maximum number of concurrent holds per client.
const HOLDS_MAX: usize = 3;
/// The maximum number of further copies of a hold.
const COPIES_MAX: u64 = 3;
/// More tickets than a client buys in a run.
const TICKETS_MAX: usize = 1_000;

pub struct Client {
    world: Arc<World>,
    history: Arc<History>,
    rng: Rng,
    caller: Caller,
    events: Vec<EventId>,
    /// The sale rounds that it has seen.
    rounds: BTreeMap<EventId, SaleRound>,
    acknowledged: Vec<(Intent, Done)>,
    /// Its holds that have failed since it last released seats.
    failed: Vec<Intent>,
    /// People who want to enter from a queue, if an event has one.
    people: Option<People>,
    stop: Arc<AtomicBool>,
}

/// The context of a call.
pub fn context(rng: &Rng, freshness: Freshness) -> Context {
    Context {
        deadline: Instant::now() + Duration::from_millis(rng.range(800, 5000)),
        freshness,
        from: None,
        request: RequestTag::NONE,
        grant: None,
        language: None,
    }
}

/// A request with a new key.
pub fn fresh_request(rng: &Rng) -> Request {
    Request { id: RequestId(u128::from(rng.next()) << 64 | u128::from(rng.next())), fingerprint: 1 }
}

impl Client {
    /// Creates the client with this number.
    pub fn new(
        world: Arc<World>,
        history: Arc<History>,
        events: Vec<EventId>,
        queue: Option<Arc<Queue>>,
        number: u64,
        stop: Arc<AtomicBool>,
    ) -> Self {
        let rng = Rng::new(world.options.seed, &format!("client {number}"));
        let slot = Slot::new(rng.next() as u16);
        let user = UserId::new(BEGIN_US / 1000, slot, u128::from(rng.next()));
        let caller = Caller { user, role: Role::Customer };
        let rounds = BTreeMap::new();
        let people = queue.map(|queue| People::new(queue, user));
        Self {
            world,
            history,
            rng,
            caller,
            events,
            rounds,
            acknowledged: Vec::new(),
            failed: Vec::new(),
            people,
            stop,
        }
    }

    /// Runs until the client is stopped.
    pub async fn run(mut self) {
        self.read().await;
        while !self.stop.load(Ordering::Relaxed) {
            sleep(Duration::from_millis(self.rng.range(1, self.world.options.think_ms))).await;
            if let Some(people) = &mut self.people
                && self.rng.per_mille(400)
            {
                people.act(&self.world, &self.rng).await;
                continue;
            }
            if self.world.options.layout != Layout::Whole && self.rng.per_mille(150) {
                self.read_tickets().await;
                guest::visit(&self.world, &self.rng).await;
                continue;
            }
            match self.rng.below(100) {
                0..40 => self.hold().await,
                40..60 => self.finish().await,
                60..80 => self.read().await,
                80..87 => self.refund().await,
                _ => self.repeat().await,
            }
        }
    }

    fn event(&self) -> Option<EventId> {
        self.rng.pick(&self.events)
    }

    async fn hold(&mut self) {
        let Some(event) = self.event() else { return };
        if self.history.open_holds(self.caller.user).len() >= HOLDS_MAX {
            return self.finish().await;
        }
        let seats = u64::from(self.world.options.seats);
        let hot = if self.rng.per_mille(600) { seats.min(5) } else { seats };
        let mut chosen: Vec<_> = (0..self.rng.range(1, SEATS_MAX))
            .map(|_| SeatIndex(self.rng.below(hot) as u32))
            .collect();
        chosen.sort_unstable();
        chosen.dedup();
        let round = self.rounds.get(&event).copied();
        self.write(Op::Hold(event, chosen, round)).await;
    }

    /// Sends further copies of a hold. Most arrive soon, and a few much later.
    fn copy(&self, intent: &Intent) {
        for _ in 0..self.rng.below(COPIES_MAX + 1) {
            let most_ms = if self.rng.per_mille(300) { 2_500 } else { 100 };
            let delay = Duration::from_millis(self.rng.below(most_ms));
            let rng = self.rng.clone();
            let world = Arc::clone(&self.world);
            let history = Arc::clone(&self.history);
            let intent = intent.clone();
            tokio::spawn(async move {
                sleep(delay).await;
                settle(&world, &history, &rng, &intent, 1).await;
            });
        }
    }

    /// Releases, extends or pays one of the holds.
    async fn finish(&mut self) {
        let open = self.history.open_holds(self.caller.user);
        let Some(held) = open.get(self.rng.below(open.len() as u64) as usize) else { return };
        let event = held.event;
        let hold = held.info.hold;
        let op = match self.rng.below(10) {
            0..4 => Op::Release(event, hold),
            4 => Op::Extend(event, hold),
            _ => Op::Pay(event, hold),
        };
        let is_release = matches!(op, Op::Release(..));
        let is_payment = matches!(op, Op::Pay(..));
        self.write(op).await;
        if is_payment && self.world.options.layout != Layout::Whole {
            // Its tickets are probably still on their way.
            self.read_tickets().await;
        }
        if is_release {
            // Seats are back, but a hold that was refused must stay refused.
            std::mem::take(&mut self.failed).iter().for_each(|intent| self.copy(intent));
        }
    }

    /// Refunds one of the orders, or has staff refund it, and reads it. It may have been refunded
    /// already.
    async fn refund(&mut self) {
        let Some((hold, order)) = self.rng.pick(&self.history.purchases(self.caller.user)) else {
            return;
        };
        let Some(what) =
            self.rng.pick(&[Refund::AllByBuyer, Refund::AllByStaff, Refund::Goodwill(100)])
        else {
            return;
        };
        self.write(Op::Refund(hold, order, what)).await;
        read_order(&self.world, &self.history, &self.rng, hold, order).await;
    }

    async fn write(&mut self, op: Op) {
        let intent = Intent {
            user: self.caller.user,
            request: fresh_request(&self.rng),
            op,
            invoked_us: self.world.trace.now_us(),
        };
        self.history.record_invoked(&intent);
        if matches!(intent.op, Op::Hold(..)) {
            self.copy(&intent);
        }
        match settle(&self.world, &self.history, &self.rng, &intent, TRIES).await {
            Some(done) => self.acknowledged.push((intent, done)),
            None if matches!(intent.op, Op::Hold(..)) => self.failed.push(intent),
            None => {}
        }
    }

    /// Reads a seat map. It must include every write that was acknowledged before.
    async fn read(&mut self) {
        let Some(event) = self.event() else { return };
        let Some(node) = any_replica(&self.world, &self.rng, event.slot()) else { return };
        let asked_us = self.world.trace.now_us();
        let group = self.world.event_group(event).0;
        let known = self.history.acknowledged(group);
        let cx = context(&self.rng, Freshness::Linearizable);
        let read =
            self.world.read(node, |backend| async move { backend.seat_map(cx, event).await }).await;
        let Some(Ok(read)) = read else { return };
        self.world.trace.note(&[11, node, read.revision.index]);
        if read.revision.index < known {
            let detail = format!(
                "node {node} shows {}, although entry {known} was acknowledged before",
                read.revision
            );
            self.world.trace.violation("stale_read", detail);
        }
        self.history.read(event, &read.value.states, asked_us);
        self.rounds.extend(read.value.round.map(|round| (event, round)));
    }

    /// Lists its tickets, which takes a query to each event group of another shard. A complete list
    /// has every acknowledged order.
    async fn read_tickets(&self) {
        let world = &self.world;
        let caller = self.caller;
        let Some(node) = self.rng.pick(&world.up_with(world.user_group(caller.user))) else {
            return;
        };
        let cx = context(&self.rng, Freshness::Linearizable);
        let asked_us = world.trace.now_us();
        let read = world.read(node, |backend| async move {
            backend.tickets(cx, caller, TicketFilter::default(), TICKETS_MAX, None).await
        });
        let Some(Ok(read)) = read.await else { return };
        let is_listed =
            |order: &OrderId| read.value.page.items.iter().any(|view| view.ticket.order == *order);
        let missing = self
            .history
            .valid_orders(caller.user, asked_us)
            .into_iter()
            .find(|order| !is_listed(order));
        if let Some(order) = missing.filter(|_| read.value.complete) {
            world.trace.violation(
                "ticket_not_listed",
                format!("{order} was acknowledged, but node {node} lists none of its tickets"),
            );
        }
    }

    /// Repeats an acknowledged request with the same key. The result must be the same, and another
    /// request with that key must fail.
    async fn repeat(&mut self) {
        let place = self.rng.below(self.acknowledged.len() as u64) as usize;
        let Some((mut intent, first)) = self.acknowledged.get(place).cloned() else { return };
        let is_other = self.rng.per_mille(200);
        intent.request.fingerprint += u64::from(is_other);
        let Some(node) = any_replica(&self.world, &self.rng, intent.op.slot()) else { return };
        let second = attempt(&self.world, &self.rng, &intent, node).await;
        let wrong = |what: String| {
            self.world
                .trace
                .violation("key_two_outcomes", format!("{intent:?} got {first:?}, then {what}"))
        };
        match second {
            Some(Ok((done, _))) if is_other || !agrees(&first, &done) => wrong(format!("{done:?}")),
            Some(Err(failure))
                if !is_other && matches!(failure.clone().first(), Failure::Rejected(..)) =>
            {
                wrong(format!("{failure:?}"))
            }
            _ => {}
        }
    }
}

/// One of the running nodes that hold the events of a slot.
pub fn any_replica(world: &World, rng: &Rng, slot: Slot) -> Option<u64> {
    rng.pick(&world.up_with(world.counts().of_event_slot(slot.number())))
}

/// Reads the order that a hold became, as staff. It must exist, and have every refund that was
/// acknowledged before. Returns whether a node responded with it.
pub async fn read_order(
    world: &World,
    history: &History,
    rng: &Rng,
    hold: HoldId,
    order: OrderId,
) -> bool {
    let Some(node) = any_replica(world, rng, order.slot()) else { return false };
    let cx = context(rng, Freshness::Linearizable);
    let acknowledged = history.refunds(hold);
    match world
        .read(node, |backend| async move { backend.order(cx, coordinator(), order).await })
        .await
    {
        Some(Ok(read)) => {
            if let Some(lost) =
                acknowledged.iter().find(|id| read.value.order.refund(**id).is_none())
            {
                world.trace.violation(
                    "lost_refund",
                    format!("{lost} was acknowledged, but node {node} shows {order} without it"),
                );
            }
            return true;
        }
        Some(Err(Failure::NotFound(_))) => {
            world.trace.violation("lost_order", format!("node {node} does not find {order}"))
        }
        Some(Err(_)) | None => {}
    }
    false
}

/// Whether two responses to the same request are consistent.
fn agrees(first: &Done, second: &Done) -> bool {
    match (first, second) {
        (Done::Hold(one), Done::Hold(other)) => one.hold == other.hold && one.seats == other.seats,
        (Done::Paid(one), Done::Paid(other)) => one == other,
        (Done::Refunded(one), Done::Refunded(other)) => one == other,
        (Done::Pending, _) => true,
        _ => false,
    }
}

/// Sends a request once. `None` when there is no response.
async fn attempt(
    world: &World,
    rng: &Rng,
    intent: &Intent,
    node: u64,
) -> Option<BackendResult<(Done, Revision)>> {
    let cx = context(rng, Freshness::Local);
    let intent = intent.clone();
    let response =
        world.ask(node, |backend| async move { perform(backend.as_ref(), cx, intent).await }).await;
    // "Not found" comes from a linearizable read, so it has the exception of `World::read`. Any
    // response may be lost.
    let may_be_stale =
        matches!(response, Some(Err(Failure::NotFound(_)))) && world.has_reverted_node();
    response.filter(|_| !rng.per_mille(20) && !may_be_stale)
}

/// Executes a request at a node.
pub async fn perform(
    backend: &dyn Backend,
    cx: Context,
    intent: Intent,
) -> BackendResult<(Done, Revision)> {
    let caller = Caller { user: intent.user, role: Role::Customer };
    let request = intent.request;
    let written = match intent.op {
        Op::Hold(event, seats, sale_round) => {
            let input = hold_input(seats, sale_round);
            backend.hold(WriteContext { cx, caller, request }, event, input).await?
        }
        Op::Extend(event, hold) => {
            backend.extend_hold(WriteContext { cx, caller, request }, event, hold).await?
        }
        Op::Release(event, hold) => {
            backend.release_hold(WriteContext { cx, caller, request }, event, hold).await?
        }
        Op::Pay(event, hold) => {
            let written = backend
                .pay(WriteContext { cx, caller, request }, event, hold, "card".to_owned(), None)
                .await?;
            let done = match written.value {
                Payment::Confirmed(confirmation) => Done::Paid(confirmation),
                Payment::Pending(_) => Done::Pending,
            };
            return Ok((done, written.revision));
        }
        Op::Refund(_, order, what) => {
            let caller = if what == Refund::AllByBuyer { caller } else { coordinator() };
            let amount = if let Refund::Goodwill(cents) = what { Some(cents) } else { None };
            let input = RefundInput { amount, ..RefundInput::default() };
            let written =
                backend.refund(WriteContext { cx, caller, request }, order, input).await?;
            return Ok((Done::Refunded(written.value.id.0), written.revision));
        }
    };
    Ok((Done::Hold(written.value), written.revision))
}

/// An ordinary online hold of these seats.
pub fn hold_input(seats: Vec<SeatIndex>, sale_round: Option<SaleRound>) -> HoldInput {
    HoldInput {
        choice: Choice::Chosen { seats, areas: Vec::new() },
        expect_total: None,
        promo: None,
        proof: None,
        sale_round,
        // If the event has a queue, the ledger knows who has entered.
        has_entered: true,
        is_in_person: false,
        reservation: None,
        reservation_link: None,
        replaces: Vec::new(),
    }
}

/// Whether a client stops repeating its request. Takes the result of [`Failure::first`].
pub fn is_final(failure: &Failure) -> bool {
    matches!(
        failure,
        Failure::Rejected(..)
            | Failure::Declined { .. }
            | Failure::ProviderError
            | Failure::Invalid(_)
            | Failure::NotFound(_)
    )
}

/// Repeats a request until the outcome is definite, up to `tries` times. If it is unknown then, the
/// history keeps it for later.
pub async fn settle(
    world: &World,
    history: &History,
    rng: &Rng,
    intent: &Intent,
    tries: u32,
) -> Option<Done> {
    let mut is_unknown = false;
    for _ in 0..tries {
        let response = match any_replica(world, rng, intent.op.slot()) {
            Some(node) => attempt(world, rng, intent, node).await,
            None => Some(Err(Failure::NoQuorum(0))),
        };
        match response {
            Some(Ok((done, revision))) => {
                world.trace.note(&[7, revision.index]);
                history.record_acknowledged(intent, &done, revision.group, revision.index);
                return Some(done);
            }
            None | Some(Err(Failure::Unknown)) => is_unknown = true,
            Some(Err(failure)) => {
                let first = failure.first();
                match first {
                    Failure::Rejected(Rejection::RequestReused, _) => {
                        world.trace.violation(
                            "key_two_outcomes",
                            format!(
                                "{intent:?} was refused as a different request with the same key"
                            ),
                        );
                    }
                    Failure::NotFound(_)
                    | Failure::Rejected(Rejection::NotFound { .. } | Rejection::Archived, _)
                        if matches!(intent.op, Op::Refund(..)) =>
                    {
                        world.trace.violation("lost_order", format!("{intent:?} got {first:?}"));
                    }
                    Failure::Rejected(..) => history.record_refused(intent),
                    _ => {}
                }
                if is_final(&first) || (!is_unknown && rng.per_mille(300)) {
                    break;
                }
            }
        }
        sleep(Duration::from_millis(rng.range(5, 400))).await;
    }
    if is_unknown {
        // The request may still be executed.
        history.leave_open(intent.clone());
    }
    None
}
