//! Promo codes: creating and changing them, their effect on a hold, and counting their uses.

use alloc::format;
use alloc::string::String;
use alloc::sync::Arc;
use alloc::vec::Vec;
use core::slice;

use super::code_access::Usable;
use super::lifecycle::not_found;
use super::promos::{Promo, Stage, hash_promo};
use crate::command::HoldBounds;
use crate::ids::{OrderId, UserId};
use crate::model::change::Change;
use crate::model::promos::{Applied, PromoAction, PromoReason, PromoTerms, Proof};
use crate::outcome::{Rejection, SeatOutcome};
use crate::seats::payments::pay::wrong;
use crate::seats::records::{Hold, Items};
use crate::seats::second_level;
use crate::seats::transaction::Transaction;

pub(crate) fn refused(reason: PromoReason) -> Rejection {
    Rejection::PromoRefused { reason }
}

impl Transaction<'_> {
    /// Runs a command about promo codes and allocations.
    pub(crate) fn promo_action(&mut self, action: &PromoAction) -> Result<SeatOutcome, Rejection> {
        match action {
            PromoAction::Create { code, terms, .. } => {
                self.create_promos(slice::from_ref(code), terms)
            }
            PromoAction::Duplicate { code, codes } => {
                let (original, _) = self.sale.promo(code).ok_or_else(|| not_found("code"))?;
                self.create_promos(codes, &original.terms.clone())
            }
            PromoAction::Change { code, active, terms } => {
                self.change_promo(code, *active, terms.as_ref())
            }
            PromoAction::Allocate { name, put_back: false, seats, areas } => {
                self.set_aside(name, seats, areas)
            }
            PromoAction::Allocate { name, put_back: true, seats, areas } => {
                self.put_back(name, seats, areas)
            }
        }
    }

    /// Creates all codes or none.
    fn create_promos(
        &mut self,
        codes: &[String],
        terms: &PromoTerms,
    ) -> Result<SeatOutcome, Rejection> {
        self.check_can_be_active(terms)?;
        let book = &mut self.sale.promos;
        match (codes, codes.iter().find(|code| book.number(code).is_some())) {
            (_, None) => (),
            ([_], _) => return Err(wrong("the event already has this code")),
            (_, Some(code)) => {
                return Err(wrong(&format!("the event already has the code {code}")));
            }
        }
        if book.codes.len() + codes.len() > second_level::codes_max(self.feature_level) {
            return Err(wrong("the event has the maximum number of codes"));
        }

        let named = terms.allocation.as_deref();
        let allocation = named
            .map(|name| book.allocation(name).ok_or_else(|| not_found("allocation")))
            .transpose()?;
        for code in codes {
            let promo = Promo {
                code: code.as_str().into(),
                terms: terms.clone(),
                active: true,
                created_at: self.now.at,
                allocation,
            };
            self.digest.add(hash_promo(self.sale.id, &promo));
            book.push(promo);
        }
        self.changes.extend(terms.is_presale().then_some(Change::Presale { event: self.sale.id }));
        Ok(SeatOutcome::Done)
    }

    fn change_promo(
        &mut self,
        code: &str,
        active: Option<bool>,
        terms: Option<&PromoTerms>,
    ) -> Result<SeatOutcome, Rejection> {
        let event = self.sale.id;
        let number = self.sale.promos.number(code).ok_or_else(|| not_found("code"))?;
        terms.map_or(Ok(()), |terms| self.check_new_terms(number, terms))?;
        if let Some(promo) = self.sale.promos.codes.get(number)
            && active.unwrap_or(promo.active)
        {
            self.check_can_be_active(terms.unwrap_or(&promo.terms))?;
        }
        let codes: &mut Vec<Promo> = Arc::make_mut(&mut self.sale.promos.codes);
        if let Some(promo) = codes.get_mut(number) {
            self.digest.remove(hash_promo(event, promo));
            promo.active = active.unwrap_or(promo.active);
            promo.terms = terms.unwrap_or(&promo.terms).clone();
            self.digest.add(hash_promo(event, promo));
            self.changes.extend(promo.terms.is_presale().then_some(Change::Presale { event }));
        }
        Ok(SeatOutcome::Done)
    }

    fn check_can_be_active(&self, terms: &PromoTerms) -> Result<(), Rejection> {
        self.sale
            .active_queue()
            .map_or(Ok(()), |_| self.sale.check_fits_queue(terms, self.now.clock))
    }

    fn check_new_terms(&self, number: usize, new: &PromoTerms) -> Result<(), Rejection> {
        let book = &self.sale.promos;
        let (promo, tally) = book
            .codes
            .get(number)
            .zip(book.tallies.get(number))
            .ok_or_else(|| not_found("code"))?;
        if (promo.terms.discount, &promo.terms.allocation) != (new.discount, &new.allocation)
            || (promo.terms.presale, promo.terms.personal) != (new.presale, new.personal)
        {
            return Err(wrong(
                "the discount and the allocation of a code cannot change: create another code",
            ));
        }

        let limits = [
            ("uses_max", new.uses_max.map(u64::from), u64::from(tally.uses())),
            ("tickets_max", new.tickets_max.map(u64::from), u64::from(tally.tickets)),
            ("per_user_max", new.per_user_max.map(u64::from), u64::from(book.most_uses(number))),
            ("budget", new.budget, tally.discount()),
        ];
        match limits.into_iter().find(|(_, most, used)| most.is_some_and(|most| most < *used)) {
            Some((name, _, used)) => {
                Err(wrong(&format!("{name} cannot be lower than what is used already: {used}")))
            }
            None => Ok(()),
        }
    }

    /// The effect of a code on a hold with these lines. Refuses the code if its budget or its limit
    /// of tickets is too small for them. The discount leaves at least `total_min` to pay.
    pub(crate) fn promo_effect(
        &self,
        usable: Usable,
        items: &Items,
        total_min: u64,
        bounds: &HoldBounds,
    ) -> Result<Arc<Applied>, Rejection> {
        let book = &self.sale.promos;
        let price = items.total();
        let tickets = items.count();
        let promo = book.codes.get(usable.number).ok_or_else(|| refused(PromoReason::Unknown))?;
        let discount_of = |price| match promo.terms.discount.of(price) {
            0 => 0,
            discount => price.saturating_sub(bounds.rounded(price.saturating_sub(discount))),
        };
        let used = book.tallies.get(usable.number).copied().unwrap_or_default();
        let budget_left = used.budget_left(&promo.terms).unwrap_or(u64::MAX);
        let tickets_left = used.tickets_left(&promo.terms).unwrap_or(u32::MAX);
        let discount = discount_of(price).min(price.saturating_sub(total_min));
        let opens_seats =
            usable.is_presale || usable.allocation.is_some() || usable.proof.is_some();
        if discount == 0 && total_min > 0 && !opens_seats {
            return Err(refused(PromoReason::NoDiscount));
        }
        if discount > budget_left || tickets > tickets_left {
            return Err(refused(match (budget_left, tickets_left) {
                (0, _) | (_, 0) => PromoReason::UsedUp,
                _ if items.as_slice().iter().any(|item| discount_of(item.price) <= budget_left) => {
                    PromoReason::TooManyTickets
                }
                _ => PromoReason::OverBudget,
            }));
        }
        Ok(Arc::new(Applied {
            code: promo.code.clone(),
            discount,
            allocation: usable.allocation,
            tickets,
            person: usable.proof.map(Proof::person),
        }))
    }

    /// Counts the use of a code by a hold when the hold begins, and removes it when the hold ends.
    pub(crate) fn count_hold(&mut self, user: UserId, promo: Option<&Arc<Applied>>, begins: bool) {
        if let Some(applied) = promo {
            self.sale.promos.count(user, applied, Stage::Held, begins);
        }
    }

    /// Refuses to sell another account's hold to a buyer who has used its code as often as one
    /// account may.
    pub(crate) fn check_code_for(&self, hold: &Hold, buyer: UserId) -> Result<(), Rejection> {
        let book = &self.sale.promos;
        let Some(number) = hold.promo.as_ref().and_then(|applied| book.number(&applied.code))
        else {
            return Ok(());
        };
        let own = book.users.get(&(number as u16, buyer)).copied().unwrap_or(0);
        let is_used_up = book
            .codes
            .get(number)
            .and_then(|promo| promo.terms.per_user_max)
            .is_some_and(|most| own >= most);
        if is_used_up && buyer != hold.user {
            Err(refused(PromoReason::AlreadyUsed))
        } else {
            Ok(())
        }
    }

    /// Counts the use of a code by an order instead of by its hold.
    pub(crate) fn count_sale(&mut self, hold: &Hold, buyer: UserId) {
        if let Some(applied) = &hold.promo {
            self.sale.promos.count(hold.user, applied, Stage::Held, false);
            self.sale.promos.count(buyer, applied, Stage::Used, true);
        }
    }

    /// Removes the use of a code by an order whose money could not be captured.
    pub(crate) fn uncount_sale(&mut self, order: OrderId) {
        let Some(order) = self.sale.orders.get(&order) else { return };
        if let Some(applied) = &order.promo {
            self.sale.promos.count(order.user, applied, Stage::Used, false);
        }
    }
}
