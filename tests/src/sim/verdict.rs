//! Checks after a run, when all faults are over: the cluster works, replicas are equal, and every
//! acknowledged write took effect.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use boxoffice_cluster_config::ids::GroupId;
use boxoffice_ledger::ids::{EventId, OrderId, RefundId, Slot, UserId};
use boxoffice_ledger::model::orders::Order;
use boxoffice_ledger::model::plan::SeatIndex;
use boxoffice_ledger::model::tickets::TicketRecord;
use boxoffice_ledger::seats::{EventSale, SeatLedger};
use boxoffice_ledger::states::{HoldState, OrderState, SeatState};
use boxoffice_ledger::time::Now;
use boxoffice_node::testing::sim::Node;
use boxoffice_raft::group::status::GroupStatus;
use tokio::time::{Instant, sleep, timeout};

use super::client::{fresh_request, settle};
use super::history::{Held, History, Intent, Op};
use super::options::Layout;
use super::provider::{Payment, State};
use super::queue::Queue;
use super::rng::Rng;
use super::scenario::past::Past;
use super::scenario::{cuts, races, skew};
use super::series::{Series, bundle};
use super::world::World;
use super::{archive_files, stage};

/// The timeout of each step.
const TIMEOUT: Duration = Duration::from_secs(180);
/// How long a message may arrive after its sender gave up, including clients' late copies.
const LATE: Duration = Duration::from_secs(11);
/// The fewest replicas and voters that a group may have in the end.
const COPIES_MIN: usize = 3;

/// Resolves unknown outcomes, waits until no work is left, and checks all invariants.
pub async fn check(
    world: &World,
    history: &History,
    events: &[EventId],
    queue: Option<&Queue>,
    past: Option<&Past>,
    series: Option<&Series>,
    away: &[u64],
) {
    sleep(LATE).await;
    reset_time(world).await;
    settle_all(world, history).await;
    if let Some(series) = series
        && timeout(TIMEOUT, series.finish()).await.is_err()
    {
        world.trace.violation("stuck", "the outcome of a fan's write is still unknown".to_owned());
    }
    check_liveness(world, history).await;
    if let Some(queue) = queue {
        queue.check(world).await;
    }

    // Nothing can be archived while a node is missing.
    if let Some(past) = past.filter(|_| away.is_empty() && !world.trace.is_broken())
        && timeout(TIMEOUT, races::run(past)).await.is_err()
    {
        world.trace.violation(
            "stuck",
            "the past event is not archived or not refunded, although there are no faults"
                .to_owned(),
        );
    }
    if world.options.layout != Layout::Whole
        && away.is_empty()
        && !world.trace.is_broken()
        && timeout(TIMEOUT, skew::run(world, history)).await.is_err()
    {
        world.trace.violation(
            "stuck",
            "no ticket is sold while the shards disagree about the time".to_owned(),
        );
    }
    if world.trace.is_broken() || !wait_until_quiet(world, history, events, away).await {
        return;
    }
    if past.is_some() {
        archive_files::check_repair(world).await;
    }

    for node in world.up() {
        for broken in world.inspect(node, |live| live.broken_invariants()).unwrap_or_default() {
            world.trace.violation("ledger_invariant", format!("node {node}: {broken}"));
        }
    }

    let mut sales = Vec::new();
    let mut orders_of_series = BTreeMap::new();
    for event in events {
        let Some(node) = world.up_with(world.event_group(*event)).first().copied() else {
            continue;
        };
        let found = |ledger: &SeatLedger| {
            archive_files::sale(world, node, ledger, *event).map(|sale| (sale, ledger.now()))
        };
        let Some((sale, now)) = world
            .inspect(node, |live| live.seats(world.event_group(*event), found))
            .flatten()
            .flatten()
        else {
            world.trace.violation(
                "lost_ack",
                format!("{event:?} was on sale, but is neither in memory nor in a file"),
            );
            continue;
        };
        if series.is_some_and(|series| series.events().any(|own| own == *event)) {
            orders_of_series.extend(sale.orders().map(|order| (order.id, (*event, order.clone()))));
        } else {
            check_seats(world, history, &sale, now);
        }
        check_money(world, &sale);
        check_tickets(world, &sale);
        sales.push(sale);
    }
    bundle::check(world, &sales.iter().map(|sale| &**sale).collect::<Vec<_>>());
    if let Some(series) = series {
        *history.successes.lock() = series.check(&orders_of_series);
    }
    cuts::check(world).await;
}

/// If clocks were ahead, resets the time of groups as an operator would. No group may be ahead
/// afterwards.
async fn reset_time(world: &World) {
    let is_ahead = || {
        let of = |node: u64| {
            world.inspect(node, |live| {
                live.raft().status().groups.iter().any(|group| group.ahead_us > 0)
            })
        };
        world.up().into_iter().any(|node| of(node) == Some(true))
    };
    let until = Instant::now() + TIMEOUT;
    while is_ahead() {
        stage::reset_time(world).await;
        sleep(Duration::from_millis(200)).await;
        if Instant::now() > until {
            return world.trace.violation(
                "stuck",
                "the time of a group is still ahead after its reset".to_owned(),
            );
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
            return world.trace.violation(
                "stuck",
                format!(
                    "the outcome of {} writes is still unknown, the first is {:?}",
                    open.len(),
                    open[0]
                ),
            );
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
        return world.trace.violation(
            "stuck",
            "no new event is on sale, although there are no faults".to_owned(),
        );
    };
    let rng = Rng::new(world.options.seed, "work");
    for event in events {
        let user = UserId::new(0, Slot::new(3), u128::from(rng.next()));
        let op = Op::Hold(event, vec![SeatIndex(0)], None);
        let intent =
            Intent { user, request: fresh_request(&rng), op, invoked_us: world.trace.now_us() };
        if settle(world, history, &rng, &intent, 50).await.is_none() {
            world.trace.violation(
                "stuck",
                format!("a booking fails, although there are no faults: {intent:?}"),
            );
        }
    }
}

/// Waits until all replicas have applied the same entries and no work is left. Returns false on
/// timeout.
async fn wait_until_quiet(
    world: &World,
    history: &History,
    events: &[EventId],
    away: &[u64],
) -> bool {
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
    if up.len() + away.len() < world.nodes().len() {
        return Some(format!("only {up:?} are up"));
    }

    for group in world.groups() {
        let of = |node: &u64| {
            world
                .inspect(*node, |live| live.raft().group(group).map(|group| group.status()))
                .flatten()
        };
        let all: Vec<_> = up.iter().filter_map(of).collect();
        if let Some(wrong) = misplaced(world, group, &all, away) {
            return Some(wrong);
        }
        let applied = all.iter().map(|status| status.applied_index).collect::<BTreeSet<_>>();
        let leaders = all.iter().map(|status| status.leader).collect::<BTreeSet<_>>();
        if applied.len() != 1 || leaders.len() != 1 || leaders.first() == Some(&None) {
            return Some(format!("{group}: applied {applied:?}, leaders {leaders:?}"));
        }
        if applied.first().is_some_and(|applied| *applied < history.acknowledged(group.0)) {
            world.trace.violation(
                "lost_ack",
                format!(
                    "{group}: entry {} was acknowledged, but the last one is {applied:?}",
                    history.acknowledged(group.0)
                ),
            );
        }
    }
    if let Some(missing) = archive_files::not_fetched(world) {
        return Some(missing);
    }

    let node = *up.first()?;
    let cursor =
        world.inspect(node, |live| live.catalog(|catalog| catalog.payment_cursor().to_owned()))?;
    if !world.provider.is_at_end(&cursor) {
        return Some(format!("the provider's events are handled up to {cursor:?}"));
    }

    let groups: BTreeSet<GroupId> = events.iter().map(|event| world.event_group(*event)).collect();
    groups.into_iter().find_map(|group| {
        world.inspect(*world.up_with(group).first()?, |live| {
            live.seats(group, |ledger| {
                if let Some(exchange) = ledger.open_exchanges(1).first() {
                    return Some(format!("{group}: {exchange:?}"));
                }
                if let Some(sale) = ledger.bundle_events().next() {
                    return Some(format!("{group}: {:?}", sale.bundle_status()));
                }
                let attempts = ledger.open_attempts(10, 10);
                let refunds = ledger.open_refunds(10);
                let outbox = ledger.outbox_targets();
                (!attempts.is_empty() || !refunds.is_empty() || !outbox.is_empty()).then(|| {
                    format!(
                        "{group}: attempts {attempts:?}, refunds {refunds:?}, outbox {outbox:?}"
                    )
                })
            })
        })??
    })
}

/// What is wrong with the places of a group, given its running replicas. It needs enough voters,
/// and replicas on exactly the nodes of its shard.
fn misplaced(
    world: &World,
    group: GroupId,
    replicas: &[GroupStatus],
    away: &[u64],
) -> Option<String> {
    let data_nodes = world.data_nodes(group);
    let expected = data_nodes.iter().filter(|node| !away.contains(node)).count();
    if replicas.len() != expected || data_nodes.len() < COPIES_MIN {
        return Some(format!(
            "{group} runs on {} nodes, and its data nodes are {data_nodes:?}",
            replicas.len()
        ));
    }
    replicas.iter().find_map(|GroupStatus { voters, learners, .. }| {
        let members: BTreeSet<u64> = voters.iter().chain(learners).map(|member| member.0).collect();
        let is_right = voters.len() >= COPIES_MIN && members.iter().eq(&data_nodes);
        (!is_right).then(|| {
            format!(
                "{group} has voters {voters:?} and learners {learners:?}, but its data nodes are \
                 {data_nodes:?}"
            )
        })
    })
}

/// Checks that every acknowledged write took effect, that no seat is sold twice, and that none is
/// taken without a hold.
fn check_seats(world: &World, history: &History, sale: &EventSale, now: Now) {
    let mut sold: BTreeMap<SeatIndex, OrderId> = BTreeMap::new();
    let mut explained: BTreeSet<SeatIndex> = BTreeSet::new();
    for held in history.holds().iter().filter(|held| held.event == sale.id()) {
        let state = sale.hold(held.info.hold, now).map(|info| info.state);
        if !(held.is_returned || (held.is_released && state == Some(HoldState::Released))) {
            explained.extend(&held.info.seats);
        }
        if held.is_released
            && matches!(state, Some(HoldState::Active | HoldState::Paying | HoldState::Converted))
        {
            world
                .trace
                .violation("lost_ack", format!("{:?} was released, but is {state:?}", held.info));
        }
        let Some((confirmation, _)) = &held.bought else { continue };
        match sale.order(confirmation.order).map(|view| view.order) {
            Some(order)
                if order.state == OrderState::Confirmed
                    || (order.is_confirmed() && !order.refunds.is_empty()) =>
            {
                check_refunds(world, held, &order);
            }
            order => world.trace.violation(
                "lost_ack",
                format!("{confirmation:?} was acknowledged, but the order is {order:?}"),
            ),
        }
        for seat in held.info.seats.iter().filter(|_| !held.is_returned) {
            if let Some(other) = sold.insert(*seat, confirmation.order) {
                world.trace.violation(
                    "double_sale",
                    format!("seat {} by {other:?} and {:?}", seat.0, confirmation.order),
                );
            }
            if sale.seat_state(*seat) != Some(SeatState::Sold) {
                world.trace.violation(
                    "lost_ack",
                    format!("seat {} was sold, but is {:?}", seat.0, sale.seat_state(*seat)),
                );
            }
        }
    }

    for (seat, state) in (0..).map(SeatIndex).map_while(|seat| Some((seat, sale.seat_state(seat)?)))
    {
        if state != SeatState::Available && !explained.contains(&seat) {
            world.trace.violation(
                "refused_but_done",
                format!("seat {} is {state:?}, although no hold was acknowledged", seat.0),
            );
        }
    }
}

/// Checks that an order has exactly the acknowledged refunds, and that its tickets are void if they
/// were returned.
fn check_refunds(world: &World, held: &Held, order: &Order) {
    let found: BTreeSet<RefundId> = order.refunds.iter().map(|refund| refund.id).collect();
    if found != held.refunds || order.tickets.iter().any(|ticket| ticket.void != held.is_returned) {
        let name =
            if found.is_superset(&held.refunds) { "refused_but_done" } else { "lost_refund" };
        world
            .trace
            .violation(name, format!("{held:?} was acknowledged, but the order is {order:?}"));
    }
}

/// Checks that the provider has kept exactly what was sold and not refunded, order by order.
fn check_money(world: &World, sale: &EventSale) {
    let mut books: BTreeMap<OrderId, Vec<Payment>> = BTreeMap::new();
    for payment in world
        .provider
        .books()
        .into_iter()
        .filter(|payment| payment.charge.origin.event == sale.id())
    {
        books.entry(payment.charge.origin.order).or_default().push(payment);
    }

    for (&id, payments) in &books {
        let order = sale.order(id).map(|view| view.order);
        let owed = order
            .as_ref()
            .filter(|order| order.is_confirmed())
            .map_or(0, |order| order.total - order.refunded);
        let captured = payments.iter().filter(|payment| payment.state == State::Captured);
        let taken: u64 =
            captured.map(|payment| payment.charge.total.amount - payment.refunded()).sum();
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

    for ticket in
        tickets_of(sale).filter(|ticket| ticket.price > 0 && !books.contains_key(&ticket.order))
    {
        world
            .trace
            .violation("ticket_without_payment", format!("{:?} of {:?}", ticket.id, ticket.order));
    }
}

fn tickets_of(sale: &EventSale) -> impl Iterator<Item = TicketRecord> {
    sale.orders().flat_map(|order| order.tickets()).filter_map(|(ticket, _)| sale.ticket(ticket))
}

/// Checks that every issued ticket is in its owner's account with its present seat, and that no
/// seat has two tickets.
fn check_tickets(world: &World, sale: &EventSale) {
    let mut seats = BTreeSet::new();
    for record in tickets_of(sale).filter(|record| !record.void) {
        if !seats.insert(record.seat) {
            world.trace.violation("double_sale", format!("two tickets for seat {:?}", record.seat));
        }
        let users = world.user_group(record.user);
        let has_it = |live: &Node| {
            live.accounts(users, |accounts| {
                accounts.ticket(record.user, record.id).is_some_and(|own| own.seat == record.seat)
            })
        };
        let there =
            world.up_with(users).first().and_then(|node| world.inspect(*node, has_it)).flatten();
        if there != Some(true) {
            world.trace.violation("ticket_not_delivered", format!("{record:?}"));
        }
    }
}
