//! Who may refund what, and for how much. It changes nothing, so that pages can ask for the result
//! before the user decides.

use alloc::boxed::Box;
use alloc::format;
use alloc::vec::Vec;

use super::pay::wrong;
use crate::command::{RefundPolicy, RefundWho};
use crate::feature_level::FeatureLevel;
use crate::ids::{EventId, OrderId, RefundId, TicketId, UserId};
use crate::model::orders::{
    Actor, ExchangeState, Order, REFUNDS_MAX, RefundFees, Return, order_of, round_to_step,
};
use crate::money::{Currency, Money};
use crate::outcome::{Rejection, StateReason};
use crate::seats::booking::lifecycle::not_found;
use crate::seats::booking::typed_prices::{TypedPrice, unaccompanied};
use crate::seats::event::EventSale;
use crate::seats::first_level;
use crate::seats::validate::bundles::check_dates;
use crate::time::{Now, Timestamp};

/// A refund to open. Its tickets belong to the order, and none is listed twice.
pub struct RefundRequest<'a> {
    pub order: OrderId,
    pub refund: RefundId,
    /// Empty without an amount: all tickets that are not void.
    pub tickets: &'a [TicketId],
    pub amount: Option<u64>,
    pub actor: Actor,
    pub reason: &'a str,
    pub block: bool,
    /// The end of the time in which buyers can refund, if it is earlier than that of the terms.
    pub until: Option<Timestamp>,
    /// The provider refunds multiples of this amount, in minor units; 0 = any amount.
    pub step: u64,
    /// The dates that a refund of a bundle returns; `None` with only an amount = goodwill.
    pub dates: Option<&'a [EventId]>,
}

/// What a refund would do.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RefundQuote {
    /// The ordinals of the tickets that it voids, ascending.
    pub tickets: Vec<u16>,
    /// In minor units.
    pub amount: u64,
    pub returned: Option<Box<Return>>,
}

impl<'a> RefundRequest<'a> {
    /// A buyer's request for these tickets, without an id.
    pub fn of_buyer(
        buyer: UserId,
        tickets: &'a [TicketId],
        until: Option<Timestamp>,
        step: u64,
    ) -> Self {
        Self {
            order: tickets.first().map_or(OrderId(0), |ticket| order_of(*ticket).0),
            refund: RefundId(0),
            tickets,
            amount: None,
            actor: Actor::User(buyer),
            reason: "",
            block: false,
            until,
            step,
            dates: None,
        }
    }

    /// Refuses to send money that the buyer's bank has withdrawn. The ledger's own refunds are owed
    /// instead.
    pub(crate) fn check_undisputed(&self, order: &Order, amount: u64) -> Result<(), Rejection> {
        if amount > 0 && order.is_disputed() && self.actor != Actor::System {
            let detail = "the payment is disputed, and the buyer's bank has withdrawn the money: \
                          refund it only if the dispute is won";
            return Err(StateReason::Disputed.refusal(detail));
        }
        Ok(())
    }

    fn is_goodwill(&self) -> bool {
        self.amount.is_some() && self.tickets.is_empty() && self.dates.is_none()
    }

    /// The amount of failed refunds that this request repeats, in minor units.
    pub(super) fn owed(&self, order: &Order) -> u64 {
        let is_whole = self.tickets.is_empty() && self.amount.is_none();
        if is_whole && !matches!(self.actor, Actor::User(_)) { order.owed() } else { 0 }
    }
}

impl EventSale {
    /// # Errors
    /// Those of the refund.
    pub fn quote_refund(
        &self,
        wanted: &RefundRequest<'_>,
        feature_level: FeatureLevel,
        now: Now,
    ) -> Result<RefundQuote, Rejection> {
        wanted.dates.map_or(Ok(()), |dates| check_dates(dates, Some(self)))?;
        let order = self.order_to_refund(wanted)?;
        if order.refund(wanted.refund).is_some() {
            return Err(wrong("a refund with this id exists"));
        }

        let ordinals = ordinals(order, wanted)?;
        if wanted.actor != Actor::System {
            order.check_not_from_bundle()?;
        }
        if wanted.block && self.is_bundle_stopped() {
            return Err(StateReason::BundleTicket.refusal(
                "the bundle has stopped, so its seats go to the dates: refund without `block`, \
                 and block them there",
            ));
        }
        if matches!(wanted.actor, Actor::User(_)) {
            self.check_with_buyer(order, &ordinals, now)?;
            self.check_policy(order, wanted, now)?;
            self.check_company(order, &ordinals)?;
        }
        if let Some(terms) = self.bundle().filter(|_| !wanted.is_goodwill()) {
            return wanted.quote_return(order, terms, self.terms.currency);
        }
        let amount = self.refund_amount(order, &ordinals, wanted, feature_level)?;
        if matches!(wanted.actor, Actor::User(_)) {
            check_refund_period(order, amount, now)?;
        }
        wanted.check_undisputed(order, amount)?;

        let amounts = order.refunds.iter().filter(|refund| refund.is_free_amount()).count();
        if ordinals.is_empty() && amounts >= REFUNDS_MAX && amount < order.left_to_refund() {
            return Err(StateReason::TooManyRefunds.refusal(
                "the order has the maximum number of partial refunds: refund the whole \
                 remaining amount",
            ));
        }
        Ok(RefundQuote { tickets: ordinals, amount, returned: None })
    }

    /// The order of a refund, if its actor may know it.
    pub(super) fn order_to_refund(&self, wanted: &RefundRequest<'_>) -> Result<&Order, Rejection> {
        let missing = || not_found(if wanted.tickets.is_empty() { "order" } else { "ticket" });
        let order = self.orders.get(&wanted.order).ok_or_else(missing)?;
        match wanted.actor {
            Actor::User(user) if user == order.user => (),
            Actor::User(user) if self.is_holder(user, order, wanted.tickets) => {
                return Err(StateReason::NotBuyer.refusal(
                    "another account bought the ticket, and a refund would go there: ask \
                     the organiser",
                ));
            }
            Actor::User(_) => return Err(missing()),
            _ => (),
        }
        Ok(order)
    }

    /// The event's policy. After an exchange, it is no better than that of the old tickets, until
    /// the house opens refunds.
    pub(super) fn refund_policy(&self, order: &Order) -> RefundPolicy {
        let own = self.terms.refunds;
        let opened_at = self.terms.refunds_opened_at;
        let exchange = order.completed_exchange().filter(|old| opened_at <= Some(old.quoted_at));
        match exchange.map(|old| old.refund_fees) {
            None => own,
            Some(None) => RefundPolicy { who: RefundWho::Staff, ..own },
            Some(Some(RefundFees { keep_bps, keep_fixed })) => {
                let price = order.total / order.tickets.len().max(1) as u64;
                let old = RefundPolicy { keep_bps, keep_fixed, ..own };
                core::cmp::min_by_key(own, old, |policy| policy.refund(price))
            }
        }
    }

    /// Whether a user has all of these tickets of an order, and there is at least one.
    pub fn is_holder(&self, user: UserId, order: &Order, tickets: &[TicketId]) -> bool {
        !tickets.is_empty() && tickets.iter().all(|ticket| self.holder_of(order, *ticket) == user)
    }

    /// Checks that the buyer still has these tickets, unused, from a completed online purchase.
    pub(super) fn check_with_buyer(
        &self,
        order: &Order,
        ordinals: &[u16],
        now: Now,
    ) -> Result<(), Rejection> {
        order.check_not_from_bundle()?;
        self.check_not_bundle("buyers cannot refund or exchange a bundle: ask the box office")?;
        for ticket in ordinals.iter().map(|&ordinal| TicketId::of_order(order.id, ordinal)) {
            self.check_unused(order, ticket, Some(order.user), now)?;
        }

        if order.import.is_some() {
            return Err(StateReason::Imported.refusal(
                "the tickets were bought in an earlier ticket system: ask the box office to \
                 refund them, and to sell new ones if you want others",
            ));
        }
        if order.in_person.is_some() {
            return Err(StateReason::InPerson.refusal(
                "the tickets were bought at the box office, and only the box office can \
                 refund them",
            ));
        }
        if order.exchange_state() == Some(ExchangeState::Pending) {
            return Err(StateReason::ExchangePending
                .refusal("the tickets that these replace are not refunded yet: try again later"));
        }
        Ok(())
    }

    /// Checks that a ticket is neither used nor offered, and that `holder` has it; `None` = anyone.
    pub(crate) fn check_unused(
        &self,
        order: &Order,
        ticket: TicketId,
        holder: Option<UserId>,
        now: Now,
    ) -> Result<(), Rejection> {
        if self.book.entries.contains(&ticket) {
            return Err(StateReason::Used.refusal("a ticket was used"));
        }
        if holder.is_some_and(|holder| holder != self.holder_of(order, ticket)) {
            return Err(StateReason::Transferred.refusal("a ticket was transferred"));
        }
        if self.live_offer(ticket, now.at).is_some() {
            return Err(StateReason::Offered.refusal("a ticket is offered to someone"));
        }
        Ok(())
    }

    fn check_policy(
        &self,
        order: &Order,
        wanted: &RefundRequest<'_>,
        now: Now,
    ) -> Result<(), Rejection> {
        let policy = self.refund_policy(order);
        if policy.who != RefundWho::Buyer {
            return Err(StateReason::Policy.refusal(
                if self.terms.refunds.who == RefundWho::Buyer {
                    "the tickets replace others that the buyer could not refund"
                } else {
                    "the event's refund policy does not let buyers refund tickets"
                },
            ));
        }
        if wanted.amount.is_some() {
            return Err(StateReason::Policy.refusal("only staff can choose the amount"));
        }
        if [policy.until, wanted.until].into_iter().flatten().any(|until| until <= now.clock) {
            return Err(StateReason::Policy
                .refusal("the period in which buyers can refund tickets has ended"));
        }

        Ok(())
    }

    /// Checks that no ticket which stays needs one of these.
    pub(super) fn check_company(&self, order: &Order, ordinals: &[u16]) -> Result<(), Rejection> {
        let kept = (0..)
            .zip(order.tickets.iter())
            .filter(|(ordinal, ticket)| !ticket.void && !ordinals.contains(ordinal));
        let tickets = kept.map(|(_, ticket)| TypedPrice {
            ticket_type: ticket.ticket_type,
            price: ticket.price,
            full_price: self.price(ticket.level),
        });
        let Some(alone) = unaccompanied(&self.terms, tickets) else { return Ok(()) };
        Err(StateReason::Accompanies.refusal(&format!(
            "the ticket of the type \"{}\" needs a regular ticket: refund it first",
            alone.name
        )))
    }

    fn refund_amount(
        &self,
        order: &Order,
        ordinals: &[u16],
        wanted: &RefundRequest<'_>,
        feature_level: FeatureLevel,
    ) -> Result<u64, Rejection> {
        let prices: Vec<u64> = order.tickets.iter().map(|ticket| ticket.price).collect();
        let worths = first_level::worths(feature_level, order).unwrap_or_else(|| order.worths());
        let price = sum_of(&prices, ordinals);
        let worth = sum_of(&worths, ordinals);
        let step = order.refund_step(wanted.step);
        check_step(wanted.amount.unwrap_or(0), step, self.terms.currency)?;
        match (wanted.amount, wanted.actor) {
            (Some(amount), _) if amount > order.left_to_refund() => Err(StateReason::AmountTooHigh
                .refusal("the amount is more than what is left to refund")),
            (Some(amount), _) if !ordinals.is_empty() && amount > price => {
                Err(StateReason::AmountTooHigh
                    .refusal("the amount is more than the price of the tickets"))
            }
            (Some(amount), _) if !ordinals.is_empty() && amount > worth => {
                let worth = Money { amount: worth, currency: self.terms.currency };
                Err(StateReason::AmountTooHigh
                    .refusal(&format!("earlier refunds have left only {worth} of the tickets")))
            }
            (Some(amount), _) => Ok(amount),
            (None, actor) => {
                let is_buyer = matches!(actor, Actor::User(_));
                let amount = if is_buyer {
                    let policy = self.refund_policy(order);
                    let refunds: Vec<u64> =
                        worths.iter().map(|worth| policy.refund(*worth)).collect();
                    sum_of(&refunds, ordinals)
                } else {
                    worth
                };
                let amount = amount.saturating_add(wanted.owed(order)).min(order.left_to_refund());
                Ok(first_level::rounded_refund(feature_level, amount, step)
                    .unwrap_or(round_to_step(amount, step, order.refundable())))
            }
        }
    }
}

/// Refuses an amount that is no multiple of the provider's step.
pub(crate) fn check_step(amount: u64, step: u64, currency: Currency) -> Result<(), Rejection> {
    if amount.is_multiple_of(step) {
        return Ok(());
    }
    let step = Money { amount: step, currency };
    Err(StateReason::AmountUnpayable
        .refusal(&format!("the payment provider refunds only multiples of {step}")))
}

/// Refuses to promise a buyer an amount that their payment can no longer return.
pub(super) fn check_refund_period(order: &Order, amount: u64, now: Now) -> Result<(), Rejection> {
    if amount > 0 && order.is_past_refund_period(now.clock) {
        return Err(StateReason::PaymentTooOld
            .refusal("the payment is too old to be refunded online: ask the box office"));
    }
    Ok(())
}

/// Takes an amount for each ticket of an order, and adds up those of these tickets.
pub(super) fn sum_of(amounts: &[u64], ordinals: &[u16]) -> u64 {
    let named = ordinals.iter().filter_map(|&ordinal| amounts.get(usize::from(ordinal)));
    named.copied().fold(0, u64::saturating_add)
}

/// The ordinals of the tickets that a refund voids, ascending.
pub(crate) fn ordinals(order: &Order, wanted: &RefundRequest<'_>) -> Result<Vec<u16>, Rejection> {
    let mut ordinals: Vec<u16> = match (wanted.tickets, wanted.amount) {
        ([], Some(_)) => Vec::new(),
        ([], None) => order.valid_ordinals(),
        (named, _) => named.iter().map(|&ticket| order_of(ticket).1).collect(),
    };
    ordinals.sort_unstable();
    for &ordinal in &ordinals {
        let ticket = order.tickets.get(usize::from(ordinal)).ok_or_else(|| not_found("ticket"))?;
        if ticket.void {
            return Err(StateReason::Void.refusal("a ticket is already void"));
        }
    }
    if !order.is_confirmed()
        || (ordinals.is_empty() && wanted.amount.is_none() && wanted.owed(order) == 0)
    {
        return Err(StateReason::Void.refusal("the order has no tickets to refund"));
    }
    Ok(ordinals)
}
