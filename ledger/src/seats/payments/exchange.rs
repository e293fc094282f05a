//! Exchanges: the buyer pays for new tickets, and that purchase refunds the old ones. The two
//! events can be in different groups, so nothing is locked and no money moves between orders.
//! The old order refunds the whole worth of its tickets, less the fee, and the new ones cost at
//! least that worth. So all of the buyer's money is with the tickets that they have.
//!
//! 1. The old event quotes the refund, and the hold carries that quote.
//! 2. Once the new order is captured, a worker sends `RefundReplaced` to the old event.
//! 3. It records the reply with `EndExchange`. After a refusal, the buyer has both orders.

use alloc::sync::Arc;
use alloc::vec::Vec;

use super::pay::Decision;
use super::refund_quote::{RefundQuote, RefundRequest, check_refund_period, ordinals, sum_of};
use crate::command::{Delivery, Incident, IncidentKind, PaymentCommand, RefundPolicy};
use crate::feature_level::FeatureLevel;
use crate::ids::{EventId, OrderId, RefundId, Request, RequestId, TicketId, UserId};
use crate::model::orders::{
    EXCHANGES_MAX, Exchange, ExchangeState, ExchangeTerms, Order, RefundFees, order_of,
};
use crate::outcome::{Rejection, Reply, SeatOutcome, StateReason};
use crate::seats::booking::lifecycle::not_found;
use crate::seats::event::EventSale;
use crate::seats::transaction::Transaction;
use crate::states::SaleState;
use crate::time::{Now, Timestamp};

/// The id of the refund that a new order causes. It ends with an ordinal that no ticket has.
const fn refund_of_exchange(new: OrderId) -> RefundId {
    RefundId(new.0 | 0xfffe)
}

/// A paid order whose old tickets wait for their refund.
#[derive(Clone, Debug)]
pub struct OpenExchange {
    pub event: EventId,
    pub order: OrderId,
    pub old: Arc<Exchange>,
    /// Who bought the old tickets. By default, the buyer of the new ones.
    pub buyer: UserId,
    has_new_tickets: bool,
}

impl OpenExchange {
    /// The command for the old event, whose doors open at `until`. Every copy is the same request,
    /// so a late one cannot succeed after a refusal.
    pub fn refund(&self, until: Timestamp) -> PaymentCommand {
        PaymentCommand::RefundReplaced {
            request: Request { id: RequestId(refund_of_exchange(self.order).0), fingerprint: 0 },
            event: self.old.event,
            tickets: self.old.tickets.clone(),
            buyer: self.buyer,
            by: self.order,
            has_new_tickets: self.has_new_tickets,
            until,
            step: self.old.step,
        }
    }

    /// The command that records its outcome; `None` if that decides nothing.
    pub fn end(&self, outcome: &SeatOutcome) -> Option<PaymentCommand> {
        use Rejection::{NotFound, StateRefused};
        let (state, refund) = match outcome {
            SeatOutcome::Voided { refund, .. } => (ExchangeState::Done, *refund),
            SeatOutcome::Rejected(StateRefused { reason: StateReason::EventCancelled, .. }) => {
                (ExchangeState::Cancelled, 0)
            }
            SeatOutcome::Rejected(StateRefused { .. } | NotFound { .. }) => {
                (ExchangeState::Refused, 0)
            }
            _ => return None,
        };
        Some(PaymentCommand::EndExchange { event: self.event, order: self.order, state, refund })
    }
}

impl Exchange {
    /// Checks before the payment that a `fresh` quote still refunds what the buyer was told.
    ///
    /// # Errors
    /// If money has gone back to the old order meanwhile.
    pub fn check_against(&self, fresh: &Self) -> Result<(), Rejection> {
        if fresh.quoted_refund() < self.quoted_refund() {
            return Err(StateReason::WorthChanged.refusal(
                "the old order has had a refund since: release the hold, and choose again",
            ));
        }
        Ok(())
    }
}

impl EventSale {
    /// What an exchange of a buyer's tickets would refund. `wanted` is their ordinary refund, and
    /// `until` the deadline for the exchange.
    ///
    /// # Errors
    /// Those of that refund, with the terms of exchange in place of the refund policy.
    pub fn quote_exchange(
        &self,
        wanted: &RefundRequest<'_>,
        until: Timestamp,
        now: Now,
    ) -> Result<Exchange, Rejection> {
        let quote = self.exchange_of(wanted, until, now)?;
        // Only a new exchange is refused. One that is paid goes on, at worst to a debt.
        check_refund_period(self.order_to_refund(wanted)?, quote.quoted_refund(), now)?;
        Ok(quote)
    }

    /// The terms on which buyers exchange tickets and change seats, if they still can.
    pub(crate) fn exchange_terms(
        &self,
        until: Timestamp,
        now: Now,
    ) -> Result<ExchangeTerms, Rejection> {
        self.terms.exchange.filter(|_| now.clock < until).ok_or_else(|| {
            StateReason::ExchangesClosed.refusal("the tickets cannot be exchanged, or no longer")
        })
    }

    pub(crate) fn check_not_cancelled(&self) -> Result<(), Rejection> {
        if self.head.state == SaleState::Cancelled {
            return Err(
                StateReason::EventCancelled.refusal("the event of the tickets is cancelled")
            );
        }
        Ok(())
    }

    fn exchange_of(
        &self,
        wanted: &RefundRequest<'_>,
        until: Timestamp,
        now: Now,
    ) -> Result<Exchange, Rejection> {
        let order = self.order_to_refund(wanted)?;
        self.check_not_cancelled()?;
        let ordinals = ordinals(order, wanted)?;
        self.check_with_buyer(order, &ordinals, now)?;
        let terms = self.exchange_terms(until, now)?;
        self.check_company(order, &ordinals)?;
        if order.is_disputed() {
            return Err(StateReason::Disputed.refusal("the payment of the tickets is disputed"));
        }
        let earlier_exchanges =
            order.completed_exchange().map_or(0, |old| old.earlier_exchanges.saturating_add(1));
        if earlier_exchanges >= EXCHANGES_MAX {
            return Err(StateReason::TooManyExchanges
                .refusal("the tickets were exchanged too often: ask the box office"));
        }

        let payable = |amount: u64| amount - amount % wanted.step.max(1);
        let worths = order.worths();
        let fees: Vec<u64> = worths.iter().map(|worth| terms.keep_fixed.min(*worth)).collect();
        let worth = payable(sum_of(&worths, &ordinals).min(order.refundable()));
        let fee = payable(sum_of(&fees, &ordinals)).min(worth);
        let type_name = |&ordinal: &u16| {
            let number = order.tickets.get(usize::from(ordinal))?.ticket_type?;
            Some(self.terms.ticket_type(number)?.name.clone())
        };
        let RefundPolicy { keep_bps, keep_fixed, .. } = self.refund_policy(order);
        let is_refundable = self.quote_refund(wanted, FeatureLevel::SECOND, now).is_ok();
        Ok(Exchange {
            event: self.id,
            tickets: ordinals
                .iter()
                .map(|&ordinal| TicketId::of_order(order.id, ordinal))
                .collect(),
            types: ordinals.iter().map(type_name).collect(),
            worth,
            fee,
            step: wanted.step,
            refund_fees: is_refundable.then_some(RefundFees { keep_bps, keep_fixed }),
            quoted_at: now.at,
            earlier_exchanges,
            state: ExchangeState::Pending,
            refunded: 0,
        })
    }

    pub(crate) fn open_exchange(&self, id: OrderId) -> Option<OpenExchange> {
        let order = self.orders.get(&id)?;
        let is_whole = self.admits_with(order) && order.tickets.iter().all(|ticket| !ticket.void);
        Some(OpenExchange {
            event: self.id,
            order: id,
            old: order.replaces.clone()?,
            buyer: order.user,
            has_new_tickets: is_whole,
        })
    }

    fn admits_with(&self, order: &Order) -> bool {
        self.head.state != SaleState::Cancelled && order.has_valid_ticket()
    }
}

impl Transaction<'_> {
    /// Runs [`PaymentCommand::RefundReplaced`].
    pub(crate) fn refund_replaced(
        &mut self,
        wanted: RefundRequest<'_>,
        by: OrderId,
        has_new_tickets: bool,
    ) -> Decision {
        let wanted = RefundRequest { refund: refund_of_exchange(by), ..wanted };
        if let Some(first) = self.sale.order_to_refund(&wanted)?.refund(wanted.refund) {
            let currency = self.sale.terms.currency;
            return Ok(Reply::repeat(SeatOutcome::Voided {
                order: wanted.order,
                refund: first.amount,
                currency,
            }));
        }
        let quote = self.sale.exchange_of(&wanted, wanted.until.unwrap_or_default(), self.now)?;
        if !has_new_tickets {
            return Err(StateReason::Void.refusal("a new ticket is void"));
        }
        let tickets = quote.tickets.iter().map(|ticket| order_of(*ticket).1).collect();
        let quote = RefundQuote { tickets, amount: quote.quoted_refund(), returned: None };
        Ok(Reply::first(self.open_refund(&wanted, quote, Some(by))?))
    }

    /// Runs [`PaymentCommand::EndExchange`]. A refusal is mailed to the buyer and to staff.
    pub(crate) fn end_exchange(
        &mut self,
        id: OrderId,
        mut state: ExchangeState,
        refund: u64,
    ) -> Decision {
        let order = self.sale.orders.get(&id).ok_or_else(|| not_found("order"))?;
        let Some(old) = order.replaces.clone().filter(|_| order.is_exchange_due()) else {
            return Ok(Reply::repeat(SeatOutcome::Done));
        };
        if state == ExchangeState::Refused && !self.sale.admits_with(order) {
            state = ExchangeState::Cancelled;
        }
        let user = order.user;
        let amount = old.quoted_refund();
        self.change_order(id, |order| order.end_exchange(state, refund));
        if state == ExchangeState::Refused {
            self.deliver(
                user,
                [Delivery::ExchangeRefused { user, event: self.sale.id, order: id }],
            );
            self.notify(Incident {
                order: id,
                kind: IncidentKind::ExchangeRefused,
                amount,
                number: 0,
            });
        }
        Ok(Reply::first(SeatOutcome::Done))
    }
}
