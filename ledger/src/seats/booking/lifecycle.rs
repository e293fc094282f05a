//! What can happen to a hold apart from payment: it is extended, released, expired or forgotten.

use crate::ids::{HoldId, UserId};
use crate::model::orders::{Actor, Attempt, Order, failure};
use crate::outcome::{Rejection, SeatOutcome, StateReason};
use crate::seats::transaction::Transaction;
use crate::states::{HoldEnd, HoldState, OrderState};
use crate::time::{Millis, Steady};

/// Minimum time between two extensions of a hold.
pub(crate) const EXTEND_INTERVAL: Millis = Millis::from_mins(1);

/// How long an ended hold is kept, so that its owner can still see how it ended.
pub(crate) const ENDED_HOLD_KEPT: Millis = Millis::from_mins(24 * 60);

pub(crate) fn not_found(what: &str) -> Rejection {
    Rejection::NotFound { what: what.into() }
}

/// Whether the actor may act for this owner.
pub(crate) fn may_act(actor: Actor, owner: UserId) -> bool {
    match actor {
        Actor::User(user) => user == owner,
        Actor::Staff(_) | Actor::System | Actor::Provider => true,
    }
}

impl Transaction<'_> {
    /// Extends a hold to one TTL from now, but not beyond its hard limit.
    pub(crate) fn extend(&mut self, id: HoldId, actor: Actor) -> Result<SeatOutcome, Rejection> {
        let ttl = self.sale.terms.hold_ttl;
        let hold = self.active_hold(id, actor)?;
        // Buyers without a confirmed e-mail address must start a payment first. Otherwise they
        // could keep seats from others at no cost.
        if hold.origin.is_some() && hold.order.is_none() && !hold.extends_unpaid {
            let detail = "pay first or confirm your e-mail address: then the hold can be extended";
            return Err(StateReason::EmailUnconfirmed.refusal(detail));
        }

        let extended_at = hold.extended_at;
        let expires_at = hold.expires_at;
        let limit = hold.hard_limit(ttl);
        let until = self.now.steady.plus(ttl).min(limit);
        if expires_at >= limit {
            return Err(Rejection::TooSoon { retry_at: None });
        }

        let next = extended_at.plus(EXTEND_INTERVAL);
        if extended_at.0 != 0 && self.now.steady < next {
            return Err(Rejection::TooSoon { retry_at: Some(self.now.moment(next)) });
        }
        let now = self.now.steady;
        self.change_hold(id, |hold| {
            hold.extended_at = now;
            hold.expires_at = until.max(hold.expires_at);
        });
        self.hold_outcome(id)
    }

    /// Ends a hold and frees its seats.
    pub(crate) fn release(&mut self, id: HoldId, actor: Actor) -> Result<SeatOutcome, Rejection> {
        self.active_hold(id, actor)?;
        self.end_hold(id, HoldEnd::Released);
        self.hold_outcome(id)
    }

    /// Ends a hold whose deadline has passed.
    pub(crate) fn expire(&mut self, id: HoldId) {
        self.end_hold(id, HoldEnd::Expired);
    }

    /// Removes the record of an ended hold, and its order if the provider has nothing of it.
    pub(crate) fn forget(&mut self, id: HoldId) {
        if let Some(hold) = self.sale.holds.get(&id).filter(|hold| !hold.is_live()) {
            self.digest.remove(crate::seats::hashes::hold(self.sale.id, hold));
            let lapsed = hold.is_lapsed().then_some(hold.user);
            let order = hold.order.and_then(|order| self.sale.orders.get(&order));
            if let Some(order) = order.filter(|order| is_unknown_to_provider(order)) {
                self.digest.remove(crate::seats::hashes::order(self.sale.id, order));
                let order = order.id;
                self.sale.orders.remove(&order);
            }
            self.sale.holds.remove(&id);
            if let Some(user) = lapsed {
                self.count_user(user, |has| has.lapses.forget());
            }
        }
    }

    pub(crate) fn hold_outcome(&self, id: HoldId) -> Result<SeatOutcome, Rejection> {
        self.sale.hold(id, self.now).map(SeatOutcome::Hold).ok_or_else(|| not_found("hold"))
    }

    /// The hold, if the actor may act on it and it is Active.
    pub(crate) fn active_hold(
        &self,
        id: HoldId,
        actor: Actor,
    ) -> Result<&crate::seats::records::Hold, Rejection> {
        let hold = self
            .sale
            .holds
            .get(&id)
            .filter(|hold| may_act(actor, hold.user))
            .ok_or_else(|| not_found("hold"))?;
        match hold.state {
            HoldState::Active => Ok(hold),
            HoldState::Paying => Err(Rejection::AttemptLive),
            state => Err(Rejection::HoldEnded { state }),
        }
    }
}

/// Whether the provider has refused to create each payment of a failed order. A missing reference
/// alone does not prove that: the response may have been lost.
fn is_unknown_to_provider(order: &Order) -> bool {
    let is_refused = |one: &Attempt| {
        one.reference.is_empty()
            && matches!(&*one.code, failure::UNKNOWN_METHOD | failure::METHODS_CHANGED)
    };
    order.state == OrderState::Failed && order.attempts.iter().all(is_refused)
}

/// Holds that ended at or before this time are forgotten; `None` = no hold can be that old yet.
pub(crate) fn forget_before(now: Steady) -> Option<Steady> {
    now.0.checked_sub(ENDED_HOLD_KEPT.0.saturating_mul(1000)).map(Steady)
}
