//! What e-mails say about a bundle, and about the tickets of its dates. The bundle's order has the
//! receipt and the money. A date's order causes an e-mail only if the news is about that date.

use std::slice;

use boxoffice_api::backend::{BundleDate, EventView};
use boxoffice_ledger::accounts::{AccountLedger, NoticeKind};
use boxoffice_ledger::command::{Event, EventStatus, OrderRecord};
use boxoffice_ledger::ids::RefundId;
use boxoffice_ledger::model::orders::{Actor, Order, Refund, TicketPlace};
use boxoffice_ledger::model::plan::PlanIndex;
use boxoffice_ledger::model::tickets::TicketRecord;
use boxoffice_ledger::money::Money;
use boxoffice_ledger::seats::Reservation;
use boxoffice_ledger::time::Timestamp;
use fluent_bundle::FluentArgs;

use super::Email;
use super::notices::{self, Content, NewRefund, about_event, facts, seat_name};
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

/// The paragraphs with a return of a bundle's order, and with those before it; empty for other
/// refunds.
pub(super) fn returns(texts: &Texts, bundle: &EventView, refund: Option<NewRefund<'_>>) -> String {
    let Some(NewRefund { new, earlier }) = refund.filter(|one| one.new.returned.is_some()) else {
        return String::new();
    };
    list_returns(texts, bundle, "bundle-returns", slice::from_ref(new))
        + &list_returns(texts, bundle, "bundle-returns-earlier", earlier)
}

fn list_returns(texts: &Texts, bundle: &EventView, title: &str, refunds: &[Refund]) -> String {
    let lines = refunds.iter().filter_map(|refund| {
        let returned = refund.returned.as_deref()?;
        let ids = Vec::from_iter(bundle.event.bundle()?.dates_in(returned.dates()));
        let dates = bundle.dates.iter().filter(|date| ids.contains(&date.event.id));
        let dates = Vec::from_iter(dates.map(|date| name_and_start(texts, date))).join("; ");
        let count = returned.tickets.iter().filter(|parts| !parts.dates.is_empty()).count();
        let amount =
            texts.money(Money { amount: refund.amount, currency: bundle.event.terms.currency });
        Some(format!("- {}\n", texts.format("bundle-return", &args!(dates, count, amount))))
    });
    let lines: String = lines.collect();
    if lines.is_empty() { lines } else { format!("{}\n{lines}\n", texts.get(title)) }
}

/// Whether a refund only ends free parts of a cancelled date. That date's own e-mail has all the
/// news.
pub(super) fn is_free_cancellation(refund: &Refund) -> bool {
    refund.returned.is_some() && refund.by == Actor::System && refund.amount == 0
}

/// The e-mail to the buyer about a cancelled date; `None` if the bundle voided the tickets, whose
/// own e-mail covers all dates. `sold` is the date's order, as its group has it.
pub(super) fn date_cancelled(
    texts: &Texts,
    ledger: &AccountLedger,
    date: &EventView,
    bundle: &EventView,
    sold: &Order,
) -> Option<Content> {
    sold.refund(RefundId::of_cancellation(sold.id))?;
    let terms = bundle.event.bundle()?;
    let paid = ledger.order(sold.user, sold.bundle.as_ref()?.order);
    let part =
        |order: OrderRecord| terms.value_of_parts(order.total, terms.date_set(&[date.event.id]));
    let id = if paid.map(part) == Some(0) { "bundle-date-void" } else { "bundle-date-share" };
    let outcome = texts.format(id, &args!(bundle = &bundle.event.name));
    Some(("refunded-cancelled", args!(outcome), facts(texts, date)))
}

/// The e-mail to the house when all free places of a date are lent to this bundle.
pub fn shortage(
    texts: &Texts,
    to: String,
    date: &EventView,
    bundle: &Event,
    base_url: &str,
) -> Option<Email> {
    let until = texts.moment_with_zone(bundle.bundle()?.until, &date.venue.time_zone);
    let count = date.sale.as_ref()?.lent?.count;
    let link = format!("{base_url}/console/e/{}", date.event.id);
    Some(about_event(
        texts,
        to,
        date,
        "only-lent-left",
        args!(bundle = &bundle.name, count, until, link),
    ))
}

/// The e-mail with a subscriber's link. `plan` is the bundle's. `prices` has those of each level
/// until the deadline, each with its end.
pub fn renewal(
    texts: &Texts,
    to: String,
    bundle: &EventView,
    reservation: &Reservation,
    plan: &PlanIndex,
    prices: &[Vec<(u64, Timestamp)>],
    link: &str,
) -> Option<Email> {
    let moment = |at| texts.moment_with_zone(at, &bundle.venue.time_zone);
    let money = |amount| texts.money(Money { amount, currency: bundle.event.terms.currency });
    let line = |place: &TicketPlace| {
        let (name, level) = match *place {
            TicketPlace::Seat(seat) => {
                let at = plan.parts(seat)?;
                (seat_name(texts, &at.section.name, &at.row.name, &at.seat.name), at.seat.level)
            }
            TicketPlace::Area(area) => {
                let area = plan.plan().areas.get(usize::from(area.0))?;
                (seat_name(texts, &area.name, "", ""), area.level)
            }
        };
        Some(match prices.get(usize::from(level.0))?[..] {
            [(amount, _)] => format!("{name}: {}", money(amount)),
            ref timed => timed.iter().fold(format!("{name}:"), |lines, &(amount, end)| {
                let args = args!(price = money(amount), until = moment(end));
                format!("{lines}\n- {}", texts.format("renewal-price", &args))
            }),
        })
    };
    let places = Vec::from_iter(reservation.places.iter().filter_map(line)).join("\n");
    let until = moment(reservation.expires_at?);
    let args = args!(places, until, link, dates = dates(texts, bundle));
    Some(about_event(texts, to, bundle, "renewal", args))
}

/// The e-mail to a subscriber whose renewal ends before its deadline; `None` if the
/// bundle's end has moved again.
pub fn renewal_changed(
    texts: &Texts,
    to: String,
    bundle: &EventView,
    news: &NoticeKind,
    now: Timestamp,
    link: &str,
) -> Option<Email> {
    let &NoticeKind::RenewalChanged(_, until) = news else { return None };
    if notices::is_cancelled(bundle) {
        let mut email = about_event(texts, to, bundle, "renewal-cancelled", FluentArgs::new());
        email.text += &notices::organiser_message(texts, bundle, news);
        return Some(email);
    }
    let id = if until > now { "renewal-sooner" } else { "renewal-ended" };
    let args = args!(until = texts.moment_with_zone(until, &bundle.venue.time_zone), link);
    (bundle.event.bundle()?.until == until).then(|| about_event(texts, to, bundle, id, args))
}

/// The e-mail about one seat on all coming dates. `ticket` is one of them.
pub fn all_dates(
    texts: &Texts,
    to: String,
    bundle: &EventView,
    ticket: &TicketRecord,
    id: &str,
    mut args: FluentArgs<'_>,
) -> Email {
    args.set("place", seat_name(texts, &ticket.section, &ticket.row, &ticket.seat_name));
    about_event(texts, to, bundle, id, args)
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
