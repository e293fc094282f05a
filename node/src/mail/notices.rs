//! E-mails about orders, refunds, tickets and events, with the event, its date, the seats and the amount.

use boxoffice_api::backend::{EventView, SaleStage, TicketView};
use boxoffice_api::pages::palette::{self, Colors};
use boxoffice_ledger::accounts::{AccountLedger, Notice, NoticeKind};
use boxoffice_ledger::command::{EventStatus, OrderRecord, Role};
use boxoffice_ledger::ids::OrderId;
use boxoffice_ledger::model::backup::LostOrder;
use boxoffice_ledger::model::plan::Plan;
use boxoffice_ledger::model::tickets::TicketRecord;
use boxoffice_ledger::money::Money;
use boxoffice_ledger::outcome::HoldInfo;
use boxoffice_ledger::time::Timestamp;

use super::{Email, MailedTicket, templates};
use crate::tickets::{NO_DATE, Printed, Symbol, pdf, png, type_name, with_tax};

/// How the money of a refund reaches the buyer.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RefundedBy {
    Provider,
    BoxOffice,
}

/// The e-mail about what an account holds; `None` when there is no recipient, or another e-mail has the same news. `tickets` is the link to
/// their tickets.
pub fn render(notice: &Notice, ledger: &AccountLedger, event: &EventView, tickets: &str, by: RefundedBy) -> Option<Email> {
    let account = ledger.user(notice.user)?;
    let (name, is_cancelled) = (&event.event.name, is_cancelled(event));
    let order = |order: OrderId| ledger.order(notice.user, order);
    let ticket =
        |id| format!("{}{}\n", facts(event), ledger.ticket(notice.user, id).map(|ticket| place(event, &ticket)).unwrap_or_default());
    let (subject, text) = match notice.news {
        NoticeKind::Ordered(id) => {
            (format!("Your tickets for {name}"), format!("Thank you for your order.\n\n{}", ordered(ledger, event, &order(id)?)))
        }
        NoticeKind::Refunded { order: id, amount } => {
            let subject = if is_cancelled { format!("Cancelled: {name}") } else { format!("Your refund for {name}") };
            let why = if is_cancelled { format!("{name} is cancelled. ") } else { String::new() };
            let text = refunded(event, &order(id)?, &ledger.tickets_in(notice.user, id), amount, by);
            (subject, format!("{why}{text}\n\n{}", facts(event)))
        }
        NoticeKind::RefundFailed { order: id, amount } => {
            let money = Money { amount, currency: order(id)?.currency };
            let text =
                format!("We could not refund {money} to your payment method. The organiser has been told, and still owes you this money.");
            (format!("Your refund for {name} failed"), format!("{text}\n\n{}", facts(event)))
        }
        NoticeKind::PaymentFailed(id) => {
            let subject = format!("Your order for {name} is cancelled");
            let why = "Your payment failed, so your order is cancelled and its tickets are not valid. You were not charged.";
            (subject, format!("{why}\n\n{}", ordered(ledger, event, &order(id)?)))
        }
        NoticeKind::ChargedBack(id) => {
            let why = "Your bank has reversed the payment for this order, so its tickets are no longer valid.";
            (format!("Your tickets for {name} are no longer valid"), format!("{why}\n\n{}", ordered(ledger, event, &order(id)?)))
        }
        NoticeKind::Received(id) => (format!("Your ticket for {name}"), format!("The ticket is now yours.\n\n{}", ticket(id))),
        NoticeKind::Given(id) => {
            let text = "The ticket that you offered was accepted. Your QR code for it is no longer valid.";
            (format!("Your ticket for {name} was transferred"), format!("{text}\n\n{}", ticket(id)))
        }
        NoticeKind::OfferDeclined(id) => {
            let text = "The ticket that you offered will not be accepted, so it stays yours. It has a new QR code.";
            (format!("Your offer of a ticket for {name} has ended"), format!("{text}\n\n{}", ticket(id)))
        }
        NoticeKind::Lost(id) => {
            let (subject, text) = if is_cancelled {
                (format!("Cancelled: {name}"), format!("{name} is cancelled. The buyer of your ticket gets the refund."))
            } else {
                let text = "The buyer of your ticket returned it for a refund. It is no longer valid.";
                (format!("Your ticket for {name} is no longer valid"), text.to_owned())
            };
            (subject, format!("{text}\n\n{}", ticket(id)))
        }
        // The event changed again since, and a later notice covers it; or it is cancelled, which has its own notice.
        NoticeKind::Changed { starts_at, .. } if is_cancelled || starts_at != event.event.starts_at => return None,
        NoticeKind::Changed { known_start, .. } => changed(event, known_start),
        // The other e-mails are in `templates`.
        _ => return None,
    };
    let about_link = if account.role == Role::Guest { templates::ABOUT_GUEST_LINK } else { "" };
    let text = format!("{text}\nView your tickets:\n\n{tickets}\n\n{about_link}");
    Some(Email::new(account.email.to_string(), subject, text).with_button("View your tickets", tickets))
}

/// The e-mail about an order that a restore has lost. `event` is `None` if that is lost too.
pub fn order_lost(to: String, order: &LostOrder, event: Option<&EventView>, shop: &str) -> Email {
    let link = event.map_or_else(|| shop.to_owned(), |event| format!("{shop}/e/{}", event.event.id));
    let text = format!(
        "We lost your order in a technical failure, and are sorry. Its tickets are no longer valid, and will be refused at the door.\n\n\
         {}Order number: {}\n\n\
         You get back what has not been refunded yet of your payment of {}. If it has not reached you in ten days, please contact us.\n\n\
         You can buy new tickets here: {link}\n",
        event.map(facts).unwrap_or_default(),
        order.id,
        Money { amount: order.total, currency: order.currency }
    );
    let name = event.map(|event| format!(" for {}", event.event.name)).unwrap_or_default();
    Email::new(to, format!("Your tickets{name} are no longer valid"), text).with_button("Buy new tickets", &link)
}

/// The e-mail about seats that are held for a buyer on the waiting list.
pub fn seats_held(to: String, event: &EventView, hold: &HoldInfo, link: &str) -> Email {
    let places: u64 = hold.areas.iter().map(|(_, count)| u64::from(*count)).sum();
    let seats = match hold.seats.len() as u64 + places {
        1 => "One seat is".to_owned(),
        count => format!("{count} seats are"),
    };
    let total = Money { amount: hold.total, currency: hold.currency };
    let text = format!(
        "{seats} held for you, because you are on the waiting list.\n\n{}Total: {total}\n\n\
         Buy until {}. After that, the next person on the list gets the offer:\n\n{link}\n",
        facts(event),
        date(event, hold.expires_at)
    );
    Email::new(to, format!("Seats for {} are held for you", event.event.name), text).with_button("Buy the seats", link)
}

/// The e-mail to a person on a waiting list whose offer was revoked.
pub fn seats_revoked(to: String, event: &EventView) -> Email {
    let why = if is_cancelled(event) { "The event is cancelled." } else { "The organiser took them off sale." };
    let text = format!("The seats that were held for you are no longer available.\n{why}\n\n{}", facts(event));
    Email::new(to, format!("Seats for {} are no longer held for you", event.event.name), text)
}

/// The e-mail to a person on the waiting list of an event that was cancelled.
pub fn waitlist_ended(to: String, event: &EventView) -> Email {
    let text =
        format!("The event is cancelled, so you are no longer on its waiting list. You have paid nothing for it.\n\n{}", facts(event));
    Email::new(to, format!("Cancelled: {}", event.event.name), text)
}

/// The sale is cancelled first. If the node crashes then, the catalog shows the event as cancelled only after another request.
fn is_cancelled(event: &EventView) -> bool {
    event.event.status == EventStatus::Cancelled || event.sale.as_ref().is_some_and(|sale| sale.stage == SaleStage::Cancelled)
}

/// The subject and text about a change of an event. `known_start` is the start that ticket holders knew.
fn changed(event: &EventView, known_start: Timestamp) -> (String, String) {
    let (name, before) = (&event.event.name, date(event, known_start));
    let (subject, text) = if event.event.is_undated {
        let next = "Your tickets stay valid. You will get another e-mail when the new date is known.";
        ("Postponed", format!("{name} is postponed, and does not take place on {before}. {next}"))
    } else if known_start != event.event.starts_at {
        ("New date", format!("{name} has a new date. It was previously {before}. Your tickets stay valid."))
    } else {
        let text = "The organiser changed an event that you have tickets for. Your tickets stay valid. These are the current details:";
        ("Changed", text.to_owned())
    };
    let with: Vec<&str> = event.performers.iter().map(|performer| performer.name.as_str()).collect();
    let with = if with.is_empty() { String::new() } else { format!("With {}\n", with.join(", ")) };
    (format!("{subject}: {name}"), format!("{text}\n\n{}{with}", facts(event)))
}

/// What happens to the buyer's money, and which of the order's tickets are still valid.
fn refunded(event: &EventView, order: &OrderRecord, tickets: &[TicketRecord], amount: u64, by: RefundedBy) -> String {
    let money = Money { amount, currency: order.currency };
    let back = match amount {
        0 if order.total == 0 => "The tickets were free, so there is nothing to refund.".to_owned(),
        0 => "The tickets are not refundable under the terms of sale.".to_owned(),
        _ if by == RefundedBy::BoxOffice => format!("The box office hands {money} back to you, if it has not done so already."),
        _ => format!("We are refunding {money} to your payment method."),
    };
    let (void, moved) = (tickets.iter().filter(|ticket| ticket.void).count(), tickets.iter().any(|ticket| ticket.moved));
    match void {
        0 if !moved => return format!("{back} Your tickets stay valid."),
        void if void == tickets.len() => return format!("Your tickets were returned and are no longer valid. {back}"),
        _ => {}
    }
    let line = |ticket: &TicketRecord| {
        let stands = match (ticket.void, ticket.moved) {
            (true, _) => "returned, no longer valid",
            (false, true) => "transferred to someone else",
            (false, false) => "stays valid",
        };
        format!("{}: {stands}\n", place(event, ticket))
    };
    format!("{back} Your tickets:\n\n{}", tickets.iter().map(line).collect::<String>())
}

/// An order with its event, tickets, total and numbers, and the organiser's contact.
pub fn ordered(ledger: &AccountLedger, event: &EventView, order: &OrderRecord) -> String {
    let tickets = ledger.tickets_in(order.user, order.id);
    let places: String = tickets.iter().map(|ticket| format!("{}\n", place(event, ticket))).collect();
    let total = with_tax(Money { amount: order.total, currency: order.currency }, &event.event);
    let receipt = if order.receipt == 0 { String::new() } else { format!("Receipt number: {}\n", order.receipt) };
    let contact = event.event.organiser.as_ref().map(|organiser| format!("Organiser: {}, {}\n", organiser.name, organiser.email));
    format!("{}{places}Total: {total}\nOrder number: {}\n{receipt}{}", facts(event), order.id, contact.unwrap_or_default())
}

/// A ticket for an e-mail; `None` if it has no code. Drawing takes a while, so call this in the background.
pub fn mailed(view: TicketView, plan: Option<&Plan>) -> Option<MailedTicket> {
    let (event, symbol) = (view.event?, &Symbol::of(&view.code?)?);
    let page = plan.and_then(|plan| pdf::draw(&Printed { ticket: &view.ticket, event: &event.event, venue: &event.venue, plan, symbol }));
    Some(MailedTicket {
        event: event.event.name.clone(),
        when_and_where: format!("{}, {}", start(&event), event.venue.name),
        place: place(&event, &view.ticket),
        colors: Colors::of(palette::of(&event.event)),
        png: png::draw(symbol)?,
        pdf: page,
    })
}

/// Name, date and venue of an event.
pub fn facts(event: &EventView) -> String {
    let venue = &event.venue;
    let city = if venue.city.is_empty() { String::new() } else { format!(", {}", venue.city) };
    let address = venue.address.as_ref().map(|address| format!("{address}\n")).unwrap_or_default();
    format!("{}\n{}\n{}{city}\n{address}", event.event.name, start(event), venue.name)
}

/// When an event starts. A cancelled one gets no new date, so people recognise it by its old one.
fn start(event: &EventView) -> String {
    if event.event.is_undated && !is_cancelled(event) { NO_DATE.to_owned() } else { date(event, event.event.starts_at) }
}

/// A moment in the local time of the event's venue.
fn date(event: &EventView, at: Timestamp) -> String {
    let zone = jiff::tz::TimeZone::get(&event.venue.time_zone).unwrap_or(jiff::tz::TimeZone::UTC);
    let at = i64::try_from(at.0).ok().and_then(|us| jiff::Timestamp::from_microsecond(us).ok());
    at.map_or_else(String::new, |at| at.to_zoned(zone).strftime("%A, %-d %B %Y, %H:%M").to_string())
}

/// Section, row and seat of a ticket, and its type.
fn place(event: &EventView, ticket: &TicketRecord) -> String {
    let parts = [("", &ticket.section), (", row ", &ticket.row), (", seat ", &ticket.seat_name)];
    let parts = parts.into_iter().filter(|(_, part)| !part.is_empty()).map(|(before, part)| format!("{before}{part}"));
    parts.chain(type_name(ticket, &event.event).map(|name| format!(" ({name})"))).collect()
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use boxoffice_ledger::command::Event;

    use super::*;
    use crate::tickets::tests::{child_ticket, venue};

    fn view(event: Event) -> EventView {
        EventView { event: Arc::new(event), venue: Arc::new(venue()), performers: Vec::new(), sale: None, media_base: "".into() }
    }

    #[test]
    fn a_ticket_is_named_with_its_type() {
        let (ticket, event) = child_ticket();
        let event = view(event);
        assert_eq!(place(&event, &ticket), "Stalls, row 12, seat 7 (Child)");
        assert_eq!(place(&event, &TicketRecord { ticket_type: None, ..ticket }), "Stalls, row 12, seat 7");
    }

    #[test]
    fn an_event_without_a_date_is_postponed_and_later_has_a_new_date() {
        let (_, mut event) = child_ticket();
        let known_start = event.starts_at;
        event.is_undated = true;
        let undated = view(event.clone());
        let (subject, text) = changed(&undated, known_start);
        assert_eq!(subject, "Postponed: Tosca");
        assert!(text.contains("does not take place on Thursday, 1 July 2027, 21:30"), "{text}");
        assert!(facts(&undated).contains(NO_DATE) && !facts(&undated).contains("2027"));

        event.move_start(Timestamp(known_start.0 + 86_400_000_000));
        let (subject, text) = changed(&view(event), known_start);
        assert_eq!(subject, "New date: Tosca");
        assert!(text.contains("Friday, 2 July 2027, 21:30") && !text.contains(NO_DATE), "{text}");
    }
}
