//! Exchanges between dates, in the steps of `node/src/service/payments/exchange.rs`:
//! `hold ... replaces=o1/0+o1/1`, `replace o2` and `replaced o2`. `on` names the new date.

use std::collections::BTreeMap;

use boxoffice_ledger::command::{PaymentCommand, SeatCommand};
use boxoffice_ledger::ids::{HoldId, OrderId, TicketId, UserId};
use boxoffice_ledger::model::orders::{Exchange, order_of};
use boxoffice_ledger::outcome::{HoldInfo, Rejection};
use boxoffice_ledger::seats::{OpenExchange, RefundRequest};

use super::{Date, Dates, event_of, missing};
use crate::script::{Words, order_id, ticket_id};

/// The commands that the worker has sent or will send, by new order. Late copies repeat them.
#[derive(Default)]
pub struct Worker {
    begun: BTreeMap<OrderId, OpenExchange>,
    ends: BTreeMap<OrderId, PaymentCommand>,
}

/// What the checkout says about an exchange. Amounts are in minor units.
pub struct Offer {
    pub tickets: Vec<TicketId>,
    pub fee: u64,
    pub refund: u64,
}

pub fn offer_of(hold: &HoldInfo) -> Option<Offer> {
    let old = hold.replaces.as_ref()?;
    Some(Offer { tickets: old.tickets.clone(), fee: old.fee, refund: old.refund() })
}

/// The new order, if the command refunds the tickets that it replaces.
pub fn new_order_of(command: &SeatCommand) -> Option<OrderId> {
    match command {
        SeatCommand::Payment(PaymentCommand::RefundReplaced { by, .. }) => Some(*by),
        _ => None,
    }
}

impl Dates {
    pub fn date_of(&self, order: OrderId) -> Option<Date> {
        self.created().into_iter().find(|date| self.sale(*date).order_ref(order).is_some())
    }

    pub fn open_exchange(&self, date: Date, order: OrderId) -> Option<OpenExchange> {
        self.ledger(date).open_exchanges(usize::MAX).into_iter().find(|open| open.order == order)
    }

    pub(super) fn hold(
        &mut self,
        date: Date,
        line: &str,
        mut words: Words<'_>,
    ) -> Result<SeatCommand, Rejection> {
        let names = words.get("replaces");
        words.named.retain(|(name, _)| *name != "replaces");
        let mut command = self.script(date).parse(line, &words);
        if let (SeatCommand::Hold { user, replaces, .. }, Some(names)) = (&mut command, names) {
            let tickets: Vec<_> = names.split('+').map(ticket_id).collect();
            *replaces = Some(self.quote(*user, &tickets)?.into());
        }
        Ok(command)
    }

    /// Asks the old date again before a hold is paid.
    pub(super) fn check_replaced(&self, date: Date, hold: HoldId) -> Result<(), Rejection> {
        let Some(hold) = self.ledger(date).hold(event_of(date), hold) else { return Ok(()) };
        hold.replaces.map_or(Ok(()), |old| old.check_against(&self.quote(hold.user, &old.tickets)?))
    }

    pub(super) fn refund_replaced(
        &mut self,
        date: Date,
        line: &str,
        words: &Words<'_>,
    ) -> Result<(), Rejection> {
        let order = order_id(words.plain[1]);
        self.exchanges.begun.extend(self.open_exchange(date, order).map(|open| (order, open)));
        let open = self.exchanges.begun.get(&order).ok_or_else(|| missing("exchange"))?.clone();
        let old = self.date_of(order_of(open.old.tickets[0]).0).unwrap();
        let outcome = self.apply(old, line, SeatCommand::Payment(open.refund(self.start(old))));
        self.exchanges.ends.insert(order, open.end(&outcome).unwrap());
        Ok(())
    }

    pub(super) fn end_exchange(&self, words: &Words<'_>) -> Result<SeatCommand, Rejection> {
        let end = self.exchanges.ends.get(&order_id(words.plain[1]));
        end.cloned().map(SeatCommand::Payment).ok_or_else(|| missing("exchange"))
    }

    fn quote(&self, buyer: UserId, tickets: &[TicketId]) -> Result<Exchange, Rejection> {
        let date = self.date_of(order_of(tickets[0]).0).ok_or_else(|| missing("ticket"))?;
        let wanted = RefundRequest::of_buyer(buyer, tickets, Some(self.start(date)), 0);
        self.sale(date).quote_exchange(&wanted, self.start(date), self.ledger(date).now())
    }
}
