//! The responses that clients received, and the checks that are possible immediately.

use std::collections::{BTreeMap, BTreeSet};

use boxoffice_api::backend::SaleRound;
use boxoffice_ledger::ids::{EventId, HoldId, OrderId, RefundId, Request, RequestId, Slot, UserId};
use boxoffice_ledger::model::orders::Confirmation;
use boxoffice_ledger::model::plan::SeatIndex;
use boxoffice_ledger::outcome::HoldInfo;
use parking_lot::Mutex;

use super::series::Successes;
use super::trace::Trace;

/// The TTL of a hold, in microseconds: the shortest that is allowed.
pub const TTL_US: u64 = 120_000_000;
/// The time that a hold is certainly valid, regardless of clocks. The ledger counts elapsed time.
const TTL_SURE_US: u64 = TTL_US - 100_000;

/// A write that a client requests.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Op {
    /// Names the sale round that the client saw.
    Hold(EventId, Vec<SeatIndex>, Option<SaleRound>),
    Extend(EventId, HoldId),
    Release(EventId, HoldId),
    Pay(EventId, HoldId),
    /// Refunds the order that a hold became.
    Refund(HoldId, OrderId, Refund),
}

impl Op {
    /// The slot of the event that it concerns.
    pub fn slot(&self) -> Slot {
        match self {
            Self::Hold(event, ..)
            | Self::Extend(event, _)
            | Self::Release(event, _)
            | Self::Pay(event, _) => event.slot(),
            Self::Refund(_, order, _) => order.slot(),
        }
    }
}

/// Who refunds what.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Refund {
    AllByBuyer,
    AllByStaff,
    /// Staff refund this many cents, and the tickets stay valid.
    Goodwill(u64),
}

/// The result of a write.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Done {
    /// The hold after the write.
    Hold(HoldInfo),
    Paid(Confirmation),
    /// The payment is in progress.
    Pending,
    Refunded(RefundId),
}

/// A write with its key.
#[derive(Clone, Debug)]
pub struct Intent {
    pub user: UserId,
    pub request: Request,
    pub op: Op,
    /// When it was first requested, in microseconds since the start.
    pub invoked_us: u64,
}

/// An acknowledged hold.
#[derive(Clone, Debug)]
pub struct Held {
    /// As in the response.
    pub info: HoldInfo,
    pub event: EventId,
    /// When it was first requested, in microseconds since the start.
    pub invoked_us: u64,
    /// When it was acknowledged.
    pub acknowledged_us: u64,
    /// When its release was first requested, if it was.
    pub release_us: Option<u64>,
    /// Whether its release was acknowledged.
    pub is_released: bool,
    /// When its payment was first requested, if it was.
    pub pay_us: Option<u64>,
    /// The confirmation of the payment, and when it was acknowledged.
    pub bought: Option<(Confirmation, u64)>,
    /// Whether a refund of its tickets was requested.
    pub may_be_returned: bool,
    /// Whether one was acknowledged.
    pub is_returned: bool,
    /// The acknowledged refunds of its order.
    pub refunds: BTreeSet<RefundId>,
}

impl Held {
    /// Whether the seats were certainly held during the whole period.
    fn surely_held(&self, from_us: u64, to_us: u64) -> bool {
        let untouched = |asked: Option<u64>| asked.is_none_or(|asked| asked > to_us);
        let is_live = to_us < self.invoked_us + TTL_SURE_US;
        self.acknowledged_us < from_us
            && is_live
            && untouched(self.release_us)
            && untouched(self.pay_us)
    }

    /// Whether the seats were certainly sold from `from_us` until now.
    fn surely_bought(&self, from_us: u64) -> bool {
        !self.may_be_returned && self.bought.as_ref().is_some_and(|(_, at_us)| *at_us < from_us)
    }
}

pub struct History {
    pub successes: Mutex<Successes>,
    trace: Trace,
    inner: Mutex<Inner>,
}

#[derive(Default)]
struct Inner {
    holds: BTreeMap<HoldId, Held>,
    acknowledged: BTreeMap<u32, u64>,
    /// Whether a copy of a hold succeeded (`true`) or was refused.
    copies: BTreeMap<RequestId, bool>,
    open: Vec<Intent>,
    count: u64,
}

impl History {
    pub fn new(trace: Trace) -> Self {
        Self { successes: Mutex::default(), trace, inner: Mutex::default() }
    }

    /// The number of acknowledged writes.
    pub fn count(&self) -> u64 {
        self.inner.lock().count
    }

    /// All acknowledged holds.
    pub fn holds(&self) -> Vec<Held> {
        self.inner.lock().holds.values().cloned().collect()
    }

    /// The holds of a user that are neither released nor paid.
    pub fn open_holds(&self, user: UserId) -> Vec<Held> {
        let inner = self.inner.lock();
        let open = |held: &&Held| {
            held.info.user == user && held.release_us.is_none() && held.bought.is_none()
        };
        inner.holds.values().filter(open).cloned().collect()
    }

    /// The acknowledged orders of a user, with their holds.
    pub fn purchases(&self, user: UserId) -> Vec<(HoldId, OrderId)> {
        let inner = self.inner.lock();
        let own = inner.holds.values().filter(|held| held.info.user == user);
        own.filter_map(|held| Some((held.info.hold, held.bought.as_ref()?.0.order))).collect()
    }

    /// The orders of a user whose tickets were certainly valid from `from_us` until now.
    pub fn valid_orders(&self, user: UserId, from_us: u64) -> Vec<OrderId> {
        let inner = self.inner.lock();
        let own = inner
            .holds
            .values()
            .filter(|held| held.info.user == user && held.surely_bought(from_us));
        own.filter_map(|held| Some(held.bought.as_ref()?.0.order)).collect()
    }

    /// The refunds of a hold's order that were acknowledged so far.
    pub fn refunds(&self, hold: HoldId) -> BTreeSet<RefundId> {
        self.inner.lock().holds.get(&hold).map(|held| held.refunds.clone()).unwrap_or_default()
    }

    /// The highest acknowledged index of a group.
    pub fn acknowledged(&self, group: u32) -> u64 {
        self.inner.lock().acknowledged.get(&group).copied().unwrap_or(0)
    }

    /// Records that a write is about to be requested.
    pub fn record_invoked(&self, intent: &Intent) {
        let now = self.trace.now_us();
        let mut inner = self.inner.lock();
        match &intent.op {
            Op::Release(_, hold) => {
                if let Some(held) = inner.holds.get_mut(hold) {
                    held.release_us.get_or_insert(now);
                }
            }
            Op::Pay(_, hold) => {
                if let Some(held) = inner.holds.get_mut(hold) {
                    held.pay_us.get_or_insert(now);
                }
            }
            Op::Hold(..) | Op::Extend(..) | Op::Refund(.., Refund::Goodwill(_)) => {}
            Op::Refund(hold, ..) => {
                if let Some(held) = inner.holds.get_mut(hold) {
                    held.may_be_returned = true;
                }
            }
        }
    }

    /// Records a write with an unknown outcome.
    pub fn leave_open(&self, intent: Intent) {
        self.inner.lock().open.push(intent);
    }

    /// Takes the writes with an unknown outcome. The caller must resolve them.
    pub fn take_open(&self) -> Vec<Intent> {
        std::mem::take(&mut self.inner.lock().open)
    }

    /// Records that a copy of a request was refused. No copy may succeed, neither before nor later.
    pub fn record_refused(&self, intent: &Intent) {
        if matches!(intent.op, Op::Hold(..)) {
            self.compare(&mut self.inner.lock(), intent, false);
        }
    }

    fn compare(&self, inner: &mut Inner, intent: &Intent, has_succeeded: bool) {
        if *inner.copies.entry(intent.request.id).or_insert(has_succeeded) != has_succeeded {
            self.trace.violation(
                "refused_hold_succeeded",
                format!("a copy was refused, and another one succeeded: {intent:?}"),
            );
        }
    }

    /// Records an acknowledged write with the index of its entry.
    pub fn record_acknowledged(&self, intent: &Intent, done: &Done, group: u32, index: u64) {
        let now = self.trace.now_us();
        let mut inner = self.inner.lock();
        inner.count += 1;
        let newest = inner.acknowledged.entry(group).or_default();
        *newest = index.max(*newest);
        match (&intent.op, done) {
            (Op::Hold(event, seats, _), Done::Hold(info)) => {
                self.compare(&mut inner, intent, true);
                if info.seats != *seats || info.user != intent.user {
                    self.trace
                        .violation("wrong_answer", format!("asked for {seats:?}, got {info:?}"));
                }
                let held = Held {
                    info: info.clone(),
                    event: *event,
                    invoked_us: intent.invoked_us,
                    acknowledged_us: now,
                    release_us: None,
                    is_released: false,
                    pay_us: None,
                    bought: None,
                    may_be_returned: false,
                    is_returned: false,
                    refunds: BTreeSet::new(),
                };
                self.check_exclusive(&inner, &held);
                inner.holds.entry(info.hold).or_insert(held);
            }
            (Op::Release(_, hold), Done::Hold(_)) => {
                if let Some(held) = inner.holds.get_mut(hold) {
                    held.is_released = true;
                }
            }
            (Op::Pay(_, hold), Done::Paid(confirmation)) => {
                if let Some(held) = inner.holds.get_mut(hold) {
                    held.bought.get_or_insert((confirmation.clone(), now));
                }
            }
            (Op::Refund(hold, _, what), Done::Refunded(refund)) => {
                if let Some(held) = inner.holds.get_mut(hold) {
                    held.refunds.insert(*refund);
                    held.is_returned |= !matches!(what, Refund::Goodwill(_));
                }
            }
            _ => {}
        }
    }

    /// Checks that the seats of a new hold were not held or sold.
    fn check_exclusive(&self, inner: &Inner, new: &Held) {
        for old in inner
            .holds
            .values()
            .filter(|old| old.event == new.event && old.info.hold != new.info.hold)
        {
            let Some(seat) = old.info.seats.iter().find(|seat| new.info.seats.contains(seat))
            else {
                continue;
            };
            if old.surely_bought(new.invoked_us) {
                self.trace.violation(
                    "double_sale",
                    format!(
                        "seat {} was sold to {:?}, then held by {:?}",
                        seat.0, old.info, new.info
                    ),
                );
            } else if old.surely_held(new.invoked_us, new.acknowledged_us) {
                let detail =
                    format!("seat {} was held by {:?}, then by {:?}", seat.0, old.info, new.info);
                // The old hold expired too early, or the ledger lost it.
                let name = if new.info.expires_at.0 >= old.info.expires_at.0 + TTL_US {
                    "early_expiry"
                } else {
                    "double_hold"
                };
                self.trace.violation(name, detail);
            }
        }
    }

    /// Checks a seat map with two bits per seat. It must include every write that was acknowledged
    /// before `asked_us`.
    pub fn read(&self, event: EventId, states: &[u8], asked_us: u64) {
        let now = self.trace.now_us();
        let state = |seat: SeatIndex| {
            states.get(seat.0 as usize / 4).map_or(3, |byte| byte >> (seat.0 % 4 * 2) & 3)
        };
        let inner = self.inner.lock();
        for held in inner.holds.values().filter(|held| held.event == event) {
            let least = if held.surely_bought(asked_us) {
                2
            } else if held.surely_held(asked_us, now) {
                1
            } else {
                continue;
            };
            if let Some(seat) = held.info.seats.iter().find(|seat| state(**seat) < least) {
                let detail = format!(
                    "seat {} is {} in a linearizable map, after {held:?}",
                    seat.0,
                    state(*seat)
                );
                self.trace.violation("stale_read", detail);
            }
        }
    }
}
