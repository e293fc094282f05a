//! E-mails to the house about a refund, a failed exchange or a dispute.

use boxoffice_api::backend::EventView;
use boxoffice_ledger::command::{Incident, IncidentKind};
use boxoffice_ledger::model::orders::DisputeState;
use boxoffice_ledger::money::Money;

use super::Email;
use super::notices::about_event;
use crate::texts::{Texts, args};

/// `is_disputed` is about the order as it is now.
pub fn render(
    texts: &Texts,
    to: String,
    event: &EventView,
    incident: Incident,
    is_disputed: bool,
    base_url: &str,
) -> Email {
    let id = match incident.kind {
        IncidentKind::RefundFailed if is_disputed => "incident-refund-disputed",
        IncidentKind::RefundFailed => "incident-refund",
        IncidentKind::RefundSettled => "incident-refund-settled",
        IncidentKind::RefundDoubled => "incident-refund-doubled",
        IncidentKind::ExchangeRefused => "incident-exchange",
        IncidentKind::Dispute(DisputeState::Inquiry) => "incident-inquiry",
        IncidentKind::Dispute(DisputeState::Closed) => "incident-closed",
        IncidentKind::Dispute(DisputeState::Open) => "incident-disputed",
        IncidentKind::Dispute(DisputeState::Lost) => "incident-lost",
        IncidentKind::Dispute(DisputeState::Won) => "incident-won",
    };
    let amount =
        texts.money(Money { amount: incident.amount, currency: event.event.terms.currency });
    let subject = texts.get(&format!("{id}.subject"));
    let text = texts.format(id, &args!(amount));
    let link = format!("{base_url}/console/e/{}/orders/{}", event.event.id, incident.order);
    about_event(
        texts,
        to,
        event,
        "incident",
        args!(subject, text, link, order = incident.order.to_string()),
    )
}
