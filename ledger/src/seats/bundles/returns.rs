//! Who returns which parts of a bundle's order. The amounts are in `model/orders/returns.rs`.
//!
//! The bundle does not know which dates are played: a command names the dates. After a
//! cancellation, the orders with open parts wait in the same backlog as those of a cancelled event.
//! So do later sales.

use alloc::boxed::Box;

use crate::ids::{EventId, OrderId};
use crate::model::bundles::{BundleTerms, DateSet};
use crate::model::orders::{
    Actor, DateRefunds, Debt, EarnedShare, Order, Refund, ShareTotals, push_exact,
};
use crate::money::{Currency, Money};
use crate::outcome::{Rejection, StateReason};
use crate::seats::booking::lifecycle::not_found;
use crate::seats::event::EventSale;
use crate::seats::payments::refund_quote::{RefundQuote, RefundRequest, check_step, ordinals};
use crate::seats::transaction::Transaction;
use crate::states::RefundState;
use crate::time::Timestamp;

impl RefundRequest<'_> {
    /// The result of this request as a return in the order of a bundle.
    ///
    /// # Errors
    /// If it would end no part, or its amount is too high or cannot be paid.
    pub fn quote_return(
        &self,
        order: &Order,
        terms: &BundleTerms,
        currency: Currency,
    ) -> Result<RefundQuote, Rejection> {
        let named = ordinals(order, &RefundRequest { amount: None, ..*self })?;
        let dates = terms.date_set(self.dates.unwrap_or_default());
        let wanted =
            |ordinal| if named.contains(&(ordinal as u16)) { dates } else { DateSet::NONE };
        let returned = order.return_open_parts(terms, self.step, wanted);
        if returned.dates().is_empty() {
            return Err(StateReason::NothingToReturn.refusal(
                "the dates are played or returned already: name others in `dates`, or refund an \
                 `amount`",
            ));
        }

        let due = order.amount_of(&returned);
        let amount = self.amount.unwrap_or(due);
        check_step(amount, returned.step, currency)?;
        if amount > due {
            let due = Money { amount: due, currency };
            return Err(StateReason::AmountTooHigh
                .refusal(&alloc::format!("these dates are worth only {due}")));
        }
        self.check_undisputed(order, amount)?;
        let tickets = order.tickets_ended_by(terms, &returned);
        if self.block && tickets.is_empty() {
            return Err(StateReason::BundleTicket
                .refusal("the tickets keep their seats for other dates: refund without `block`"));
        }
        Ok(RefundQuote { tickets, amount, returned: Some(Box::new(returned)) })
    }
}

impl EventSale {
    /// What this bundle would return if the date were cancelled at `clock`, and what the date has
    /// earned. `step` is that of the provider. Reads all orders.
    pub fn quote_shares(&self, date: EventId, step: u64, clock: Timestamp) -> ShareTotals {
        let mut totals = ShareTotals::default();
        let Some(terms) = self.bundle() else { return totals };
        let position = terms.dates.iter().position(|known| *known == date);
        let date = terms.date_set(&[date]);
        let mut earned = EarnedShare::default();
        for order in self.orders() {
            let sum = match order.in_person {
                Some(_) => &mut totals.in_person,
                None if order.obstacle_to_refund(clock).is_some() => &mut totals.by_hand,
                None => &mut totals.online,
            };
            let returned = order.return_open_parts(terms, step, |_| date);
            *sum = sum.saturating_add(order.amount_of(&returned));
            if let Some(position) = position {
                earned += order.earned_shares(terms)[position];
            }
        }
        ShareTotals { earned: Some(earned), ..totals }
    }

    /// How far this bundle has refunded a cancelled date. Reads all orders.
    pub fn date_refunds(&self, date: EventId) -> DateRefunds {
        let mut found = DateRefunds::default();
        let Some(terms) = self.bundle() else { return found };
        let date = terms.date_set(&[date]);
        let has_date = |dates: DateSet| !(dates & date).is_empty();
        for order in self.orders().filter(|order| order.is_confirmed()) {
            let is_for_date =
                |refund: &&Refund| refund.returned.as_ref().is_some_and(|it| has_date(it.dates()));
            let refunds = || order.refunds.iter().filter(is_for_date);
            // A repeat of a failed refund names no date, and takes over its debt.
            let has_failed =
                |refund: &Refund| is_for_date(&refund) && refund.state == RefundState::Failed;
            let later = order.refunds.iter().skip_while(|refund| !has_failed(refund));
            let tries = later.filter(|refund| has_failed(refund) || refund.is_free_amount());
            let failed = refunds().filter(|refund| has_failed(refund));
            let unpaid = sum(tries.clone().map(|refund| refund.owed))
                .min(sum(failed.map(|refund| refund.amount)));
            let amount = unpaid.min(order.due());
            if amount > 0 {
                found.debts.push(Debt { order: order.id, receipt: order.receipt, amount });
            } else if has_date(order.open_dates(terms))
                || refunds().chain(tries).any(|refund| refund.state == RefundState::Requested)
                || unpaid.min(order.withheld()) > 0
            {
                found.pending += 1;
            }
        }
        found.debts.sort_by_key(|debt| debt.receipt.serial);
        found
    }

    /// The dates of the next return that a cancellation causes in an order, with its reason. Each
    /// cancelled date has its own.
    pub(crate) fn next_return(&self, order: &Order) -> Option<(DateSet, &'static str)> {
        let (terms, book) = self.bundle().zip(self.bundle_book.as_deref())?;
        let cancelled = book.cancelled_dates();
        if (cancelled | book.head.called_off).is_empty() {
            return None;
        }

        let open = order.open_dates(terms);
        let first = (0..terms.dates.len()).find(|&position| (open & cancelled).has(position));
        let (dates, reason) = match first {
            Some(position) => (DateSet::at([position]), "a date is cancelled"),
            None => (open & book.head.called_off, "the bundle is cancelled"),
        };
        (!dates.is_empty()).then_some((dates, reason))
    }
}

fn sum(amounts: impl Iterator<Item = u64>) -> u64 {
    amounts.fold(0, u64::saturating_add)
}

impl Transaction<'_> {
    /// Opens the [`EventSale::next_return`] of an order.
    pub(crate) fn return_cancelled(&mut self, id: OrderId, step: u64) -> Result<(), Rejection> {
        let order = self.sale.orders.get(&id).ok_or_else(|| not_found("order"))?;
        let Some((terms, (dates, reason))) = self.sale.bundle().zip(self.sale.next_return(order))
        else {
            return Ok(());
        };
        let at = self.now.at;
        let returned = order.return_open_parts(terms, step, |_| dates);
        let amount = order.amount_of(&returned);
        let refund = Refund {
            tickets: order.tickets_ended_by(terms, &returned),
            returned: Some(Box::new(returned)),
            ..Refund::new(order.next_refund_id(at), amount, Actor::System, reason, at)
        };
        self.add_refund(id, refund, 0, false).map(drop)
    }

    /// Notes which dates a bundle's cancellation returns.
    pub(crate) fn call_off(&mut self, coming: &[EventId]) {
        if let Some(dates) = self.sale.bundle().map(|terms| terms.date_set(coming)) {
            self.change_bundle_head(|head| head.called_off = dates);
        }
    }
}

impl Order {
    /// Lists the coming parts that a lost dispute ends, in a return of nothing. The caller voids
    /// the tickets, which ends their played parts too.
    pub(crate) fn return_to_bank(
        &mut self,
        terms: &BundleTerms,
        coming: &[EventId],
        at: Timestamp,
    ) {
        let returned = self.return_open_parts(terms, 1, |_| terms.date_set(coming));
        if !returned.dates().is_empty() {
            let refund =
                Refund::new(self.next_refund_id(at), 0, Actor::Provider, "a dispute is lost", at);
            push_exact(&mut self.refunds, Refund { returned: Some(Box::new(returned)), ..refund });
        }
    }

    /// The value of those parts, less what the house was found to owe for them, in minor units.
    pub(crate) fn returned_to_bank(&self) -> u64 {
        let own = |refund: &&Refund| refund.is_from_dispute();
        self.refunds.iter().filter(own).fold(0, |sum: u64, refund| match &refund.returned {
            Some(returned) => sum.saturating_add(returned.value()),
            None => sum.saturating_sub(refund.amount),
        })
    }
}
