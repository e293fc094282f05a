//! What the two e-mails of an exchange say: that of the new order, and that of the old one.

use boxoffice_api::backend::EventView;
use boxoffice_ledger::command::OrderRecord;
use boxoffice_ledger::model::orders::{Exchange, ExchangeState, Order, Refund, order_of};
use boxoffice_ledger::model::tickets::TicketRecord;
use boxoffice_ledger::money::Money;
use boxoffice_ledger::states::RefundState;

use super::amounts::Included;
use super::notices::{failure, place, start};
use crate::texts::{Texts, args};

/// The tickets that an order replaces; `None` if it is, or has become, an ordinary purchase.
pub fn replaced(order: &Order) -> Option<&Exchange> {
    let old = order.replaces.as_deref()?;
    matches!(old.state, ExchangeState::Pending | ExchangeState::Done).then_some(old)
}

/// The newest refund of this amount in minor units, if an exchange caused it.
pub fn refund(order: &Order, amount: u64) -> Option<&Refund> {
    order.refunds.iter().rfind(|one| one.amount == amount).filter(|one| one.replaced_by.is_some())
}

/// A paragraph with both starts; empty within one event, or if one is unknown.
pub(super) fn dates(texts: &Texts, old: Option<&EventView>, new: Option<&EventView>) -> String {
    let both = old.zip(new).filter(|(old, new)| old.event.id != new.event.id);
    let Some((old, new)) = both else { return String::new() };
    let args = args!(before = start(texts, old), after = start(texts, new));
    texts.format("exchange-dates", &args) + "\n\n"
}

/// The paragraph of the new order about the money for the old tickets; empty if they were free.
pub(super) fn amounts(texts: &Texts, event: &EventView, old: &Exchange) -> String {
    if old.worth == 0 {
        return String::new();
    }
    let money = |amount| texts.money(Money { amount, currency: event.event.terms.currency });
    let id = if old.fee > 0 { "exchange-back-less-fee" } else { "exchange-back" };
    texts.format(id, &args!(amount = money(old.refund()), fee = money(old.fee))) + "\n\n"
}

/// The tickets that the old order gave up, and what it pays back.
pub(super) fn outcome(
    texts: &Texts,
    event: &EventView,
    order: &OrderRecord,
    tickets: &[TicketRecord],
    refund: &Refund,
    included: &Included,
    sold: Option<&Order>,
) -> String {
    let old = tickets.iter().filter(|ticket| refund.tickets.contains(&order_of(ticket.id).1));
    let places = Vec::from_iter(old.map(|ticket| place(texts, event, ticket))).join("\n");
    if refund.amount == 0 {
        return places;
    }
    let amount = included.after(texts, Money { amount: refund.amount, currency: order.currency });
    let back = match refund.state {
        RefundState::Failed => failure(texts, amount, sold),
        _ => texts.format("exchange-back", &args!(amount)),
    };
    format!("{places}\n\n{back}")
}
