//! Two dates of a series, in different groups if there are two. Fans compete for their seats,
//! change seats, and exchange tickets, also in two tabs and while they return the old ones.
//! A fan repeats each request until its outcome is definite, so they know what their orders must
//! look like.

pub mod bundle;
mod fan;

use std::collections::{BTreeMap, BTreeSet};
use std::ops::AddAssign;
use std::sync::Arc;
use std::sync::atomic::AtomicBool;

use boxoffice_ledger::command::Event;
use boxoffice_ledger::ids::{EventId, OrderId, RefundId, TicketId};
use boxoffice_ledger::model::orders::{
    EXCHANGES_MAX, ExchangeState, ExchangeTerms, Order, Refund, TicketPlace,
};
use boxoffice_ledger::model::plan::SeatIndex;
use parking_lot::Mutex;
use tokio::task::JoinSet;

use super::stage;
use super::world::World;
use fan::Fan;

const FANS: u64 = 2;
/// Seats per date.
const SEATS: u32 = 12;
/// The price of a seat on each date, in cents.
const PRICES: [u64; 2] = [4_000, 2_500];
/// The fee for each exchanged ticket, in cents.
const FEE: u64 = 200;

pub struct Series {
    pub dates: Vec<EventId>,
    pub bundle: Option<EventId>,
    world: Arc<World>,
    purchases: Mutex<BTreeMap<OrderId, Purchase>>,
    fans: Mutex<JoinSet<()>>,
}

/// What took effect, according to the final checks.
#[derive(Clone, Copy, Debug, Default)]
pub struct Successes {
    pub seat_changes: u64,
    pub exchanges: u64,
    /// A part of `exchanges`.
    pub exchanges_between_groups: u64,
    /// Orders of the bundle.
    pub bundles: u64,
}

impl AddAssign for Successes {
    fn add_assign(&mut self, other: Self) {
        self.seat_changes += other.seat_changes;
        self.exchanges += other.exchanges;
        self.exchanges_between_groups += other.exchanges_between_groups;
        self.bundles += other.bundles;
    }
}

/// An order, as it was acknowledged to its fan.
#[derive(Clone, Debug)]
struct Purchase {
    event: EventId,
    tickets: Vec<TicketId>,
    /// In the order of the tickets.
    seats: Vec<SeatIndex>,
    seat_changes: u8,
    /// Without that of an exchange.
    refunds: BTreeSet<RefundId>,
    /// Since when it certainly has these seats, in microseconds; `None` = a request may have freed
    /// them.
    seated_us: Option<u64>,
}

impl Series {
    /// Puts the dates on sale.
    pub async fn open(world: &Arc<World>) -> Arc<Self> {
        let as_date = |event: &mut Event| {
            event.series = Some("run".to_owned());
            event.terms.exchange =
                Some(ExchangeTerms { keep_fixed: FEE, ..ExchangeTerms::default() });
        };
        let mut dates: Vec<EventId> = Vec::new();
        for number in 0_u32.. {
            let Some(&price) = PRICES.get(dates.len()) else { break };
            let purpose = format!("date {number}");
            let date = stage::put_on_sale_with(world, &purpose, 1, SEATS, price, as_date).await[0];
            let group = world.event_group(date);
            let is_apart = dates.iter().all(|other| world.event_group(*other) != group);
            dates.extend((is_apart || world.options.event_groups == 1).then_some(date));
        }
        let bundle = if world.options.has_bundle() {
            Some(bundle::put_on_sale(world, &dates).await)
        } else {
            None
        };
        let world = Arc::clone(world);
        Arc::new(Self { dates, bundle, world, purchases: Mutex::default(), fans: Mutex::default() })
    }

    /// The dates and the bundle.
    pub fn events(&self) -> impl Iterator<Item = EventId> {
        self.dates.iter().copied().chain(self.bundle)
    }

    /// Starts the fans. Each has tickets when this returns, so that a short run exchanges some.
    pub async fn start(self: &Arc<Self>, stop: &Arc<AtomicBool>) {
        for number in 0..FANS {
            let mut fan = Fan::new(Arc::clone(self), number);
            fan.get_tickets().await;
            self.fans.lock().spawn(fan.run(Arc::clone(stop)));
        }
    }

    /// Waits until the stopped fans know the outcomes of their last requests.
    pub async fn finish(&self) {
        let fans = std::mem::take(&mut *self.fans.lock());
        fans.join_all().await;
    }

    /// Checks all orders of both dates, when no work is left. The caller compares their amounts
    /// with the provider's.
    pub fn check(&self, orders: &BTreeMap<OrderId, (EventId, Order)>) -> Successes {
        let world = &self.world;
        let mut successes = Successes::default();
        for (id, purchase) in self.purchases.lock().iter() {
            let order = orders.get(id).map(|(_, order)| order);
            if let Some(name) = order.map_or(Some("lost_order"), |order| purchase.compare(order)) {
                let detail = format!("{purchase:?} was acknowledged, but the order is {order:?}");
                world.trace.violation(name, detail);
            }
            successes.seat_changes += u64::from(purchase.seat_changes);
            successes.bundles += u64::from(Some(purchase.event) == self.bundle);
        }

        let replaced = |new: &Order| orders.get(&new.replaces.as_ref()?.order()?);
        let is_done = |new: &Order| new.exchange_state() == Some(ExchangeState::Done);
        for (event, new) in orders.values() {
            for by in new.refunds.iter().filter_map(|refund| refund.replaced_by) {
                let old = orders.get(&by).and_then(|(_, by)| replaced(by));
                if old.is_none_or(|(_, old)| old.id != new.id) {
                    world.trace.violation("exchanged_without_payment", format!("{new:?}"));
                }
            }
            let Some((old_event, old)) = replaced(new) else { continue };
            let price = PRICES[usize::from(*event != self.dates[0])];
            if let Some(name) = exchange_violation(old, new, price) {
                world.trace.violation(name, format!("{new:?} replaces {old:?}"));
            }
            let earlier = std::iter::successors(Some(new), |new| Some(&replaced(new)?.1));
            if earlier.take_while(|order| is_done(order)).count() > usize::from(EXCHANGES_MAX) {
                world.trace.violation("exchanged_too_often", format!("{new:?}"));
            }
            let is_between = world.event_group(*event) != world.event_group(*old_event);
            successes.exchanges += u64::from(is_done(new));
            successes.exchanges_between_groups += u64::from(is_done(new) && is_between);
        }
        successes
    }

    /// Checks seats that a request has just got. No order may have had one since `invoked_us`.
    fn check_exclusive(&self, event: EventId, seats: &[SeatIndex], invoked_us: u64) {
        for other in self.purchases.lock().values().filter(|other| other.event == event) {
            if other.seated_us.is_some_and(|since_us| since_us < invoked_us)
                && other.seats.iter().any(|seat| seats.contains(seat))
            {
                let detail = format!("{seats:?} were given away after {other:?}");
                self.world.trace.violation("double_sale", detail);
            }
        }
    }
}

impl Purchase {
    /// The name of the violation, unless the order has exactly the acknowledged changes.
    fn compare(&self, order: &Order) -> Option<&'static str> {
        let places = self.seats.iter().map(|&seat| TicketPlace::Seat(seat));
        let asked = order.refunds.iter().filter(|refund| refund.replaced_by.is_none());
        let refunds: BTreeSet<RefundId> = asked.map(|refund| refund.id).collect();
        let returns = order.refunds.iter().filter(|refund| !refund.tickets.is_empty()).count();
        let seat_changes = order.seat_changes.unwrap_or(0);
        if !order.is_confirmed() {
            Some("lost_ack")
        } else if seat_changes > self.seat_changes || !refunds.is_subset(&self.refunds) {
            Some("refused_but_done")
        } else if seat_changes < self.seat_changes
            || !places.eq(order.tickets.iter().map(|ticket| ticket.place))
        {
            Some("lost_seat_change")
        } else if refunds != self.refunds {
            Some("lost_refund")
        } else if returns > 1 {
            Some("refunded_twice")
        } else if order.tickets.iter().any(|ticket| ticket.void != (returns == 1)) {
            Some("tickets_are_not_the_refunds")
        } else {
            None
        }
    }
}

/// The name of the promise that an exchange of a whole order breaks. `price` is that of one new
/// seat, in cents.
fn exchange_violation(old: &Order, new: &Order, price: u64) -> Option<&'static str> {
    let exchange = new.replaces.as_ref()?;
    let is_for_new = |refund: &&Refund| refund.replaced_by == Some(new.id);
    let refunds: Vec<&Refund> = old.refunds.iter().filter(is_for_new).collect();
    if new.captured().is_none() {
        return (!refunds.is_empty()).then_some("exchanged_without_payment");
    }
    let refund = match (exchange.state, refunds.as_slice()) {
        (ExchangeState::Done, [refund]) => refund.amount,
        // The other tab or a refund came first.
        (ExchangeState::Refused, []) if old.tickets.iter().all(|one| one.void) => return None,
        (_, []) => return Some("paid_but_not_exchanged"),
        (_, [_]) => return Some("exchange_not_recorded"),
        _ => return Some("refunded_twice"),
    };

    let count = old.tickets.len() as u64;
    let earlier = old.refunds.iter().take_while(|refund| !is_for_new(refund));
    let worth = old.total.saturating_sub(earlier.map(|refund| refund.amount).sum());
    if refund != worth.saturating_sub(FEE * count) || refund != exchange.refunded {
        return Some("wrong_exchange_refund");
    }
    (new.total < worth || new.total != exchange.worth.max(price * count))
        .then_some("wrong_exchange_total")
}
