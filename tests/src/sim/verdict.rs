//! Checks after a run, when all faults are over: the cluster works, replicas are equal, and every acknowledged write took effect.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use boxoffice_cluster_config::ids::GroupId;
use boxoffice_ledger::ids::{EventId, OrderId, Slot, TicketId, UserId};
use boxoffice_ledger::plan::SeatIndex;
use boxoffice_ledger::seats::SeatLedger;
use boxoffice_ledger::states::{HoldState, OrderState, SeatState};
use tokio::time::{Instant, sleep, timeout};

use super::client::{fresh_request, settle};
use super::cuts;
use super::history::{History, Intent, Op};
use super::provider::{Payment, State};
use super::queue::Queue;
use super::rng::Rng;
use super::stage;
use super::world::World;

/// The timeout of each step.
const TIMEOUT: Duration = Duration::from_secs(180);
/// How long a message may arrive after its sender gave up, including clients' late copies.
const LATE: Duration = Duration::from_secs(11);

/// Resolves unknown outcomes, waits until no work is left, and checks all invariants.
pub async fn check(world: &World, history: &History, events: &[EventId], queue: Option<&Queue>, away: &[u64]) {
    sleep(LATE).await;
    reset_time(world).await;
    settle_all(world, history).await;
    check_liveness(world, history).await;
    if let Some(queue) = queue {
        queue.check(world).await;
    }
    if world.trace.is_broken() || !wait_until_quiet(world, history, events, away).await {
        return;
    }
    let Some(node) = world.up().first().copied() else { return };
    for node in world.up() {
        for broken in world.inspect(node, |live| live.broken_invariants()).unwrap_or_default() {
            world.trace.violation("ledger_invariant", format!("node {node}: {broken}"));
        }
    }
    for event in events {
        let group = world.event_group(*event);
        world.inspect(node, |live| live.seats(group, |ledger| check_seats(world, history, *event, ledger)));
        world.inspect(node, |live| live.seats(group, |ledger| check_money(world, *event, ledger)));
        check_tickets(world, node, *event);
    }
    cuts::check(world, node);
}

/// If clocks were ahead, resets the time of groups as an operator would. No group may be ahead afterwards.
async fn reset_time(world: &World) {
    let is_ahead = || {
        let of = |node: u64| world.inspect(node, |live| live.raft().status().groups.iter().any(|group| group.ahead_us > 0));
        world.up().into_iter().any(|node| of(node) == Some(true))
    };
    let until = Instant::now() + TIMEOUT;
    while is_ahead() {
        stage::reset_time(world).await;
        sleep(Duration::from_millis(200)).await;
        if Instant::now() > until {
            return world.trace.violation("stuck", "the time of a group is still ahead after its reset".to_owned());
        }
    }
}

/// Repeats every write with an unknown outcome, with the same key.
async fn settle_all(world: &World, history: &History) {
    let rng = Rng::new(world.options.seed, "settle");
    let until = Instant::now() + TIMEOUT;
    let mut rounds = 0_u64;
    loop {
        let open = history.take_open();
        if open.is_empty() {
            return;
        }
        if Instant::now() > until {
            return world
                .trace
                .violation("stuck", format!("the outcome of {} writes is still unknown, the first is {:?}", open.len(), open[0]));
        }
        for intent in open {
            settle(world, history, &rng, &intent, 4).await;
        }
        rounds += 1;
        sleep(Duration::from_millis(rounds.min(20) * 50)).await;
    }
}

/// Checks that new events can be put on sale and booked.
async fn check_liveness(world: &World, history: &History) {
    let Ok(events) = timeout(TIMEOUT, stage::set(world, "encore")).await else {
        return world.trace.violation("stuck", "no new event is on sale, although there are no faults".to_owned());
    };
    let rng = Rng::new(world.options.seed, "work");
    for event in events {
        let user = UserId::new(0, Slot::new(3), u128::from(rng.next()));
        let op = Op::Hold(event, vec![SeatIndex(0)], None);
        let intent = Intent { user, request: fresh_request(&rng), op, invoked_us: world.trace.now_us() };
        if settle(world, history, &rng, &intent, 50).await.is_none() {
            world.trace.violation("stuck", format!("a booking fails, although there are no faults: {intent:?}"));
        }
    }
}

/// Waits until all replicas have applied the same entries and no work is left. Returns false on timeout.
async fn wait_until_quiet(world: &World, history: &History, events: &[EventId], away: &[u64]) -> bool {
    let until = Instant::now() + TIMEOUT;
    loop {
        let Some(waits) = waiting(world, history, events, away) else { return true };
        if Instant::now() > until {
            world.trace.violation("stuck", waits);
            return false;
        }
        if world.trace.is_broken() {
            return false;
        }
        sleep(Duration::from_millis(300)).await;
    }
}

/// The reason to wait, if there is one.
fn waiting(world: &World, history: &History, events: &[EventId], away: &[u64]) -> Option<String> {
    let up = world.up();
    if up.len() + away.len() != world.options.nodes as usize {
        return Some(format!("only {up:?} are up"));
    }
    for group in world.groups() {
        let of = |node: &u64| world.inspect(*node, |live| live.raft().group(group).map(|group| group.status())).flatten();
        let all: Vec<_> = up.iter().filter_map(of).collect();
        let (applied, leaders) = (
            all.iter().map(|status| status.applied_index).collect::<BTreeSet<_>>(),
            all.iter().map(|status| status.leader).collect::<BTreeSet<_>>(),
        );
        if applied.len() != 1 || leaders.len() != 1 || leaders.first() == Some(&None) {
            return Some(format!("{group}: applied {applied:?}, leaders {leaders:?}"));
        }
        if applied.first().is_some_and(|applied| *applied < history.acknowledged(group.0)) {
            world.trace.violation(
                "lost_ack",
                format!("{group}: entry {} was acknowledged, but the last one is {applied:?}", history.acknowledged(group.0)),
            );
        }
    }
    let node = *up.first()?;
    let cursor = world.inspect(node, |live| live.catalog(|catalog| catalog.payment_cursor().to_owned()))?;
    if !world.provider.is_at_end(&cursor) {
        return Some(format!("the provider's events are handled up to {cursor:?}"));
    }
    let groups: BTreeSet<GroupId> = events.iter().map(|event| world.event_group(*event)).collect();
    groups.into_iter().find_map(|group| {
        world.inspect(node, |live| {
            live.seats(group, |ledger| {
                let (attempts, refunds) = (ledger.open_attempts(10, 10), ledger.open_refunds(10));
                let outbox = ledger.outbox_targets();
                (!attempts.is_empty() || !refunds.is_empty() || !outbox.is_empty())
                    .then(|| format!("{group}: attempts {attempts:?}, refunds {refunds:?}, outbox {outbox:?}"))
            })
        })??
    })
}

/// Checks that every acknowledged write took effect, that no seat is sold twice, and that none is taken without a hold.
fn check_seats(world: &World, history: &History, event: EventId, ledger: &SeatLedger) {
    let Some(sale) = ledger.event(event) else {
        return world.trace.violation("lost_ack", format!("{event:?} was on sale, but is missing"));
    };
    let mut sold: BTreeMap<SeatIndex, OrderId> = BTreeMap::new();
    let mut explained: BTreeSet<SeatIndex> = BTreeSet::new();
    for held in history.holds().iter().filter(|held| held.event == event) {
        let info = ledger.hold(event, held.info.hold);
        let state = info.as_ref().map(|info| info.state);
        if !held.is_released || state != Some(HoldState::Released) {
            explained.extend(&held.info.seats);
        }
        if held.is_released && matches!(state, Some(HoldState::Active | HoldState::Paying | HoldState::Converted)) {
            world.trace.violation("lost_ack", format!("{:?} was released, but is {state:?}", held.info));
        }
        let Some((confirmation, _)) = &held.bought else { continue };
        let order = ledger.order(event, confirmation.order).map(|view| view.order);
        if order.as_ref().is_none_or(|order| !matches!(order.state, OrderState::Confirmed)) {
            world.trace.violation("lost_ack", format!("{confirmation:?} was acknowledged, but the order is {order:?}"));
        }
        for seat in &held.info.seats {
            if let Some(other) = sold.insert(*seat, confirmation.order) {
                world.trace.violation("double_sale", format!("seat {} by {other:?} and {:?}", seat.0, confirmation.order));
            }
            if sale.seat_state(*seat) != Some(SeatState::Sold) {
                world.trace.violation("lost_ack", format!("seat {} was sold, but is {:?}", seat.0, sale.seat_state(*seat)));
            }
        }
    }
    for seat in (0..world.options.seats).map(SeatIndex) {
        let taken = !matches!(sale.seat_state(seat), Some(SeatState::Available));
        if taken && !explained.contains(&seat) {
            let state = sale.seat_state(seat);
            world.trace.violation("refused_but_done", format!("seat {} is {state:?}, although no hold was acknowledged", seat.0));
        }
    }
}

/// Checks that the provider captured exactly what was sold, order by order.
fn check_money(world: &World, event: EventId, ledger: &SeatLedger) {
    let mut books: BTreeMap<OrderId, Vec<Payment>> = BTreeMap::new();
    for payment in world.provider.books().into_iter().filter(|payment| payment.charge.origin.event == event) {
        books.entry(payment.charge.origin.order).or_default().push(payment);
    }
    for (&id, payments) in &books {
        let order = ledger.order(event, id).map(|view| view.order);
        let owed = order.as_ref().filter(|order| order.state == OrderState::Confirmed).map_or(0, |order| order.total);
        let taken: u64 =
            payments.iter().filter(|payment| payment.state == State::Captured).map(|payment| payment.charge.total.amount).sum();
        let reserved = payments.iter().filter(|payment| payment.state == State::Authorized).count();
        let name = match (owed, taken) {
            _ if taken > owed && owed > 0 => "double_charge",
            _ if taken > owed => "paid_without_ticket",
            _ if taken < owed => "ticket_without_payment",
            _ if reserved > 0 => "money_left_reserved",
            _ => continue,
        };
        world.trace.violation(name, format!("{id}: {order:?}, but the provider has {payments:?}"));
    }
    for ticket in tickets_of(ledger, event) {
        let order = ledger.ticket(event, ticket).map(|record| (record.order, record.price));
        if let Some((order, price)) = order
            && price > 0
            && !books.contains_key(&order)
        {
            world.trace.violation("ticket_without_payment", format!("{ticket:?} of {order:?}"));
        }
    }
}

fn tickets_of(ledger: &SeatLedger, event: EventId) -> Vec<TicketId> {
    ledger.event(event).map(|sale| sale.tickets_after(None, usize::MAX, |_| true)).unwrap_or_default()
}

/// Checks that every issued ticket is in its owner's account, and that no seat has two tickets.
fn check_tickets(world: &World, node: u64, event: EventId) {
    let group = world.event_group(event);
    let issued = world.inspect(node, |live| {
        live.seats(group, |ledger| {
            let records = tickets_of(ledger, event).into_iter().filter_map(|ticket| ledger.ticket(event, ticket));
            records.filter(|record| !record.void).collect::<Vec<_>>()
        })
    });
    let mut seats = BTreeSet::new();
    for record in issued.flatten().unwrap_or_default() {
        if !seats.insert(record.seat) {
            world.trace.violation("double_sale", format!("two tickets for seat {:?}", record.seat));
        }
        let users = GroupId(world.options.event_groups + 1 + u32::from(record.user.slot().number()) % world.options.user_groups);
        let there =
            world.inspect(node, |live| live.accounts(users, |accounts| accounts.ticket(record.user, record.id).is_some())).flatten();
        if there != Some(true) {
            world.trace.violation("ticket_not_delivered", format!("{record:?}"));
        }
    }
}
