//! Exchanges: the buyer pays for new tickets, and that purchase refunds the old ones. The two
//! events can be in different groups, so nothing is locked and no money moves between orders.
//!
//! 1. The old event quotes the refund, and the hold carries that quote.
//! 2. Once the new order is captured, a worker sends `RefundReplaced` to the old event.
//! 3. It records the reply with `EndExchange`. After a refusal, the buyer has both orders.

use alloc::sync::Arc;
use alloc::vec::Vec;

use super::pay::Decision;
use super::refund_quote::{RefundRequest, ordinals};
use crate::command::{Delivery, Incident, IncidentKind, PaymentCommand};
use crate::ids::{EventId, OrderId, RefundId, Request, RequestId, UserId};
use crate::model::orders::{Exchange, ExchangeState, Order, order_of};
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
    buyer: UserId,
    paid: Option<u64>,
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
            paid: self.paid,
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
        let order = self.order_to_refund(wanted)?;
        if self.head.state == SaleState::Cancelled {
            return Err(
                StateReason::EventCancelled.refusal("the event of the tickets is cancelled")
            );
        }
        let ordinals = ordinals(order, wanted)?;
        self.check_with_buyer(order, &ordinals, now)?;
        let terms = self.terms.exchange.filter(|_| now.clock < until).ok_or_else(|| {
            StateReason::ExchangesClosed.refusal("the tickets cannot be exchanged, or no longer")
        })?;
        self.check_company(order, &ordinals)?;
        if order.is_disputed() {
            return Err(StateReason::Disputed.refusal("the payment of the tickets is disputed"));
        }

        let tickets =
            ordinals.iter().filter_map(|&ordinal| order.tickets.get(usize::from(ordinal)));
        let value = tickets.map(|ticket| ticket.price).fold(0, u64::saturating_add);
        let fee = terms.keep_fixed.saturating_mul(ordinals.len() as u64);
        let policy = self.refund_policy(order);
        Ok(Exchange {
            event: self.id,
            tickets: wanted.tickets.to_vec(),
            fee,
            refund_max: value.saturating_sub(fee).min(order.refundable()),
            step: wanted.step,
            refund_fees: self
                .quote_refund(wanted, now)
                .ok()
                .map(|_| (policy.keep_bps, policy.keep_fixed)),
            state: ExchangeState::Pending,
        })
    }

    /// How many of a hold's tickets count against a limit. An exchange within the event adds none.
    /// It may take the buyer beyond the limit, which then refuses a second one.
    pub(crate) fn added_by(&self, count: u32, replaces: Option<&Exchange>) -> u32 {
        if replaces.is_some_and(|old| old.event == self.id) { 0 } else { count }
    }

    pub(crate) fn open_exchange(&self, id: OrderId) -> Option<OpenExchange> {
        let order = self.orders.get(&id)?;
        let is_whole = self.admits_with(order) && order.tickets.iter().all(|ticket| !ticket.void);
        Some(OpenExchange {
            event: self.id,
            order: id,
            old: order.replaces.clone()?,
            buyer: order.user,
            paid: is_whole.then_some(order.total),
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
        paid: Option<u64>,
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
        let quote =
            self.sale.quote_exchange(&wanted, wanted.until.unwrap_or_default(), self.now)?;
        let paid = paid.ok_or_else(|| StateReason::Void.refusal("a new ticket is void"))?;
        let mut ordinals: Vec<u16> =
            quote.tickets.iter().map(|ticket| order_of(*ticket).1).collect();
        ordinals.sort_unstable();
        Ok(Reply::first(self.open_refund(&wanted, &ordinals, quote.refund(paid), Some(by))?))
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
        let amount = old.refund(order.total);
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
