//! What e-mails say about a bundle, and about the tickets of its dates. The bundle's order has the
//! receipt and the money. A date's order causes an e-mail only if the news is about that date.

use boxoffice_api::backend::{BundleDate, EventView};
use boxoffice_ledger::accounts::AccountLedger;
use boxoffice_ledger::command::{EventStatus, OrderRecord};
use boxoffice_ledger::ids::RefundId;
use boxoffice_ledger::model::orders::{Actor, Order};
use boxoffice_ledger::money::Money;
use fluent_bundle::FluentArgs;

use super::notices::{Content, facts, returned};
use crate::texts::{Texts, args};

/// A line for each date of a bundle.
pub(super) fn dates(texts: &Texts, bundle: &EventView) -> String {
    let line = |date: &BundleDate| {
        let line = name_and_start(texts, date);
        if is_cancelled(date) {
            format!("- {}", texts.format("bundle-date-cancelled", &args!(date = line)))
        } else if date.venue.id == bundle.venue.id {
            format!("- {line}")
        } else {
            format!("- {line}, {}", date.venue.name)
        }
    };
    let title = texts.format("bundle-date-list", &args!(count = bundle.dates.len()));
    format!("{title}\n{}", Vec::from_iter(bundle.dates.iter().map(line)).join("\n"))
}

/// The id of the sentence about a refund that voids no ticket.
pub(super) fn returned_none(event: &EventView) -> &'static str {
    match event.dates.iter().filter(|date| is_cancelled(date)).count() {
        0 => "returned-none",
        count if count < event.dates.len() => "returned-some-dates",
        _ => "returned-all-dates",
    }
}

/// A paragraph with all shares that an order has got for cancelled dates; empty if there are none.
pub(super) fn shares(texts: &Texts, bundle: &EventView, order: &Order) -> String {
    let lines = order.refunds.iter().filter(|refund| refund.amount > 0).filter_map(|refund| {
        let share = refund.share.as_ref()?;
        let date = bundle.dates.iter().find(|date| date.event.id == share.date)?;
        let amount = Money { amount: refund.amount, currency: bundle.event.terms.currency };
        Some(format!("- {}: {}\n", name_and_start(texts, date), texts.money(amount)))
    });
    let lines: String = lines.collect();
    if lines.is_empty() { lines } else { format!("{}\n{lines}\n", texts.get("bundle-shares")) }
}

/// The e-mail to the buyer about void tickets of one date; `None` if the bundle voided them, whose
/// own e-mail covers all dates. `sold` is the date's order, as its group has it.
pub(super) fn date_refunded(
    texts: &Texts,
    ledger: &AccountLedger,
    date: &EventView,
    bundle: &EventView,
    sold: &Order,
) -> Option<Content> {
    let last = sold.refunds.last()?;
    let name = args!(bundle = &bundle.event.name);
    let (id, outcome) = if last.id == RefundId::of_cancellation(sold.id) {
        let paid = ledger.order(sold.user, sold.bundle.as_ref()?.order);
        let is_free = paid.is_some_and(|OrderRecord { total, .. }| total == 0);
        let id = if is_free { "bundle-date-void" } else { "bundle-date-share" };
        ("refunded-cancelled", texts.format(id, &name))
    } else if matches!(last.by, Actor::Staff(_)) {
        let back = texts.format("bundle-date-only", &name);
        let tickets = ledger.tickets_in(sold.user, sold.id);
        ("bundle-date-returned", returned(texts, date, &tickets, back))
    } else {
        return None;
    };
    Some((id, args!(outcome), facts(texts, date)))
}

/// The e-mail with the tickets of one date, which staff can ask for. It has no receipt.
pub(super) fn date_tickets(texts: &Texts, date: &EventView) -> Content {
    ("bundle-date-tickets", FluentArgs::new(), facts(texts, date))
}

fn name_and_start(texts: &Texts, date: &BundleDate) -> String {
    let start = if date.event.is_undated && !is_cancelled(date) {
        texts.get("no-date")
    } else {
        texts.span(&date.event, &date.venue.time_zone)
    };
    format!("{}, {start}", date.event.name)
}

fn is_cancelled(date: &BundleDate) -> bool {
    date.event.status == EventStatus::Cancelled
}
