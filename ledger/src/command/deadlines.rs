//! The deadlines of an event: how they are read, set, and moved with its start.
//! `first_level` has the older rule for refunds.

use super::{Event, EventStatus, RefundPolicy, RefundWho};
use crate::model::orders::ExchangeTerms;
use crate::time::{Millis, Timestamp};

/// The time that a buyer has to complete an exchange before the doors open.
const EXCHANGE_MARGIN: Millis = Millis::from_mins(60);

/// What buyers can do only until some time.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Deadline {
    Sale,
    Transfers,
    Refunds,
    Exchanges,
}

/// A deadline as the organiser has set it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Due {
    Unset,
    /// A fixed time. It moves as far as the start does on the venue's clock.
    At(Timestamp),
    /// An exact distance from the start. Only refunds and exchanges can have one.
    Before(Millis),
}

impl Deadline {
    /// The JSON pointer of its time in an event.
    pub fn pointer(self) -> &'static str {
        match self {
            Self::Sale => "/sales_end_at",
            Self::Transfers => "/entry/transfer_until",
            Self::Refunds => "/refunds/until",
            Self::Exchanges => "/exchange/until",
        }
    }
}

impl Due {
    pub(super) fn new(at: Option<Timestamp>, before: Option<Millis>) -> Self {
        at.map(Self::At).or(before.map(Self::Before)).unwrap_or(Self::Unset)
    }

    pub(super) fn of_exchange(terms: ExchangeTerms) -> Self {
        Self::new(terms.until, (terms.before_start.0 > 0).then_some(terms.before_start))
    }

    /// The moment for an event with this start, whatever its doors allow.
    pub fn time(self, start: Timestamp) -> Timestamp {
        match self {
            Self::Unset => start,
            Self::At(time) => time,
            Self::Before(span) => Timestamp(start.0.saturating_sub(span.0.saturating_mul(1000))),
        }
    }
}

impl Event {
    /// The fixed times that follow the start. The terms of a cancelled event are final.
    fn moving_times(&mut self) -> impl Iterator<Item = &mut Timestamp> {
        let can_change = self.status != EventStatus::Cancelled;
        let is_draft = self.status == EventStatus::Draft;
        let moves_refunds = is_draft || self.terms.moves.is_some();
        let in_terms = [
            self.terms.entry.transfer_until.as_mut(),
            self.terms.refunds.until.as_mut().filter(|_| moves_refunds),
            self.terms.exchange.as_mut().and_then(|terms| terms.until.as_mut()),
        ];
        in_terms.into_iter().flatten().filter(move |_| can_change).chain(self.sales_end.as_mut())
    }

    pub fn due(&self, deadline: Deadline) -> Due {
        match deadline {
            Deadline::Sale => Due::new(self.sales_end, None),
            Deadline::Transfers => Due::new(self.terms.entry.transfer_until, None),
            Deadline::Refunds => self.refunds_due(&self.terms.refunds),
            Deadline::Exchanges => self.terms.exchange.map_or(Due::Unset, Due::of_exchange),
        }
    }

    /// Does nothing for exchanges while they are off.
    pub fn set_due(&mut self, deadline: Deadline, due: Due) {
        let (at, before) = match due {
            Due::Unset => (None, None),
            Due::At(time) => (Some(time), None),
            Due::Before(span) => (None, Some(span)),
        };
        match deadline {
            Deadline::Sale => self.sales_end = at,
            Deadline::Transfers => self.terms.entry.transfer_until = at,
            Deadline::Refunds => {
                let offset_us = self.first_level_offset_us();
                self.terms.refunds.until = at.map(|at| Timestamp(at.0.saturating_add(offset_us)));
                self.terms.refunds.before_start = before;
            }
            Deadline::Exchanges => {
                if let Some(terms) = &mut self.terms.exchange {
                    terms.until = at;
                    terms.before_start = before.unwrap_or_default();
                }
            }
        }
    }

    /// When it passes; `None` if the event has no such deadline.
    pub fn deadline(&self, deadline: Deadline) -> Option<Timestamp> {
        let due = self.due(deadline);
        (due != Due::Unset || self.has_default(deadline)).then(|| self.passes_at(deadline, due))
    }

    /// Whether the deadline applies even if it is not set.
    pub fn has_default(&self, deadline: Deadline) -> bool {
        deadline != Deadline::Transfers && self.offers(deadline)
    }

    fn offers(&self, deadline: Deadline) -> bool {
        match deadline {
            Deadline::Sale => true,
            Deadline::Transfers => self.terms.entry.transfer,
            Deadline::Refunds => self.terms.refunds.who == RefundWho::Buyer,
            Deadline::Exchanges => self.terms.exchange.is_some(),
        }
    }

    /// Whether buyers are offered something that ends by `from`, or before the sale opens.
    pub fn leaves_no_time(&self, deadline: Deadline, from: Timestamp) -> bool {
        let from = self.terms.opens_at.map_or(from, |opens_at| opens_at.max(from));
        self.offers(deadline) && self.deadline(deadline).is_some_and(|end| end <= from)
    }

    /// When a deadline with this setting would pass. None passes while the event has no date.
    /// Tickets cannot go back once the doors are open: an offline gate may have admitted them.
    pub fn passes_at(&self, deadline: Deadline, due: Due) -> Timestamp {
        let waits = self.is_undated && (deadline == Deadline::Sale || self.terms.moves.is_some());
        let due = if waits && matches!(due, Due::At(_)) { Due::Unset } else { due };
        let time = due.time(self.expected_start());
        match deadline {
            Deadline::Sale => match self.bundle() {
                Some(bundle) if due == Due::Unset => bundle.until,
                Some(bundle) => time.min(bundle.until),
                None => time,
            },
            Deadline::Transfers => time,
            Deadline::Refunds => time.min(self.doors().open),
            Deadline::Exchanges => time.min(Due::Before(EXCHANGE_MARGIN).time(self.doors().open)),
        }
    }

    /// A deadline as people may see it; `None` if there is none, or it waits for a new date.
    pub fn known_deadline(&self, deadline: Deadline) -> Option<Timestamp> {
        self.known_time(self.deadline(deadline)?)
    }

    pub fn sales_end(&self) -> Timestamp {
        self.passes_at(Deadline::Sale, self.due(Deadline::Sale))
    }

    /// The latest deadline of a reservation: when the box office stops selling.
    pub fn reservations_end(&self) -> Timestamp {
        self.bundle().map_or(self.doors().close, |bundle| bundle.until)
    }

    /// The deadline under the policy of the sale, which may have kept a better one than the
    /// catalog; `None` if it has no deadline and does not let buyers refund.
    pub fn refunds_until(&self, policy: &RefundPolicy) -> Option<Timestamp> {
        let due = self.refunds_due(policy);
        (policy.who == RefundWho::Buyer || due != Due::Unset)
            .then(|| self.passes_at(Deadline::Refunds, due))
    }

    /// When buyers can no longer begin an exchange under the terms of the sale.
    pub fn exchanges_until(&self, terms: ExchangeTerms) -> Timestamp {
        self.passes_at(Deadline::Exchanges, Due::of_exchange(terms))
    }

    fn refunds_due(&self, policy: &RefundPolicy) -> Due {
        let at =
            policy.until.map(|at| Timestamp(at.0.saturating_sub(self.first_level_offset_us())));
        Due::new(at, policy.before_start)
    }

    /// Removes all traces of earlier starts, for a copy. The deadlines keep their times.
    pub fn forget_moves(&mut self) {
        let due = self.due(Deadline::Refunds);
        self.previous_start = None;
        self.first_start = None;
        self.terms.moves = None;
        self.terms.entry.kept_at = None;
        self.set_due(Deadline::Refunds, due);
    }

    /// Changes the start. The end and the deadlines move with it, and the public sees the previous
    /// start.
    ///
    /// The ledger knows no time zones, so `by_clock` says where a time moves. If it has no answer,
    /// or one on the other side of the start, the time keeps its distance from the start.
    pub fn move_start(
        &mut self,
        starts_at: Timestamp,
        by_clock: impl Fn(Timestamp) -> Option<Timestamp>,
    ) {
        let before = self.starts_at;
        let moved = |time: Timestamp| {
            by_clock(time)
                .filter(|moved| moved.cmp(&starts_at) == time.cmp(&before))
                .unwrap_or(Timestamp(time.0.saturating_add(starts_at.0).saturating_sub(before.0)))
        };
        self.duration = self.ends_at().map(|end| moved(end).since(starts_at));
        for time in self.moving_times() {
            *time = moved(*time);
        }
        // After publishing, the event's group has the tiers: see `SeatCommand::SetDates`.
        if self.status == EventStatus::Draft {
            self.terms.pricing.iter_mut().for_each(|policy| policy.move_tier_ends(0, moved));
        }
        if self.status == EventStatus::Published {
            self.terms.moves = self.terms.moves.map(|count| count.wrapping_add(1));
            if starts_at != before {
                self.previous_start = Some(before);
            }
        }
        self.starts_at = starts_at;
        self.is_undated = false;
    }
}
