//! E-mails about orders, refunds, tickets and events, with the event, its date, the seats and the amount.

use boxoffice_api::backend::{EventView, SaleStage, TicketView};
use boxoffice_api::palette::{self, Colors};
use boxoffice_ledger::accounts::{AccountLedger, News, Notice};
use boxoffice_ledger::command::{EventStatus, OrderRecord, Role};
use boxoffice_ledger::ids::OrderId;
use boxoffice_ledger::money::Money;
use boxoffice_ledger::outcome::HoldInfo;
use boxoffice_ledger::tickets::TicketRecord;
use boxoffice_ledger::time::Timestamp;

use super::{Email, MailedTicket};

/// The e-mail about what an account holds; `None` when there is no recipient, or another e-mail has the same news. `tickets` is the link to
/// their tickets.
pub fn render(notice: &Notice, ledger: &AccountLedger, event: &EventView, tickets: &str) -> Option<Email> {
    let account = ledger.user(notice.user)?;
    let (name, is_cancelled) = (&event.event.name, is_cancelled(event));
    let order = |order: OrderId| ledger.order(notice.user, order);
    let ticket = |id| format!("{}{}\n", facts(event), ledger.ticket(notice.user, id).as_ref().map(place).unwrap_or_default());
    let (subject, text) = match notice.news {
        // A guest gets the same content in the e-mail with the link to their tickets.
        News::Ordered(_) if account.role == Role::Guest => return None,
        News::Ordered(id) => {
            (format!("Your tickets for {name}"), format!("Thank you for your order.\n\n{}", ordered(ledger, event, &order(id)?)))
        }
        News::Refunded { order: id, amount } => {
            let subject = if is_cancelled { format!("Cancelled: {name}") } else { format!("Your refund for {name}") };
            let why = if is_cancelled { format!("{name} is cancelled. ") } else { String::new() };
            (subject, format!("{why}{}\n\n{}", refunded(ledger, &order(id)?, amount), facts(event)))
        }
        News::RefundFailed { order: id, amount } => {
            let money = Money { amount, currency: order(id)?.currency };
            let text =
                format!("We could not refund {money} to your payment method. The organiser has been told, and still owes you this money.");
            (format!("Your refund for {name} failed"), format!("{text}\n\n{}", facts(event)))
        }
        News::PaymentFailed(id) => {
            let subject = format!("Your order for {name} is cancelled");
            let why = "Your payment failed, so your order is cancelled and its tickets are not valid. You were not charged.";
            (subject, format!("{why}\n\n{}", ordered(ledger, event, &order(id)?)))
        }
        News::ChargedBack(id) => {
            let why = "Your bank has reversed the payment for this order, so its tickets are no longer valid.";
            (format!("Your tickets for {name} are no longer valid"), format!("{why}\n\n{}", ordered(ledger, event, &order(id)?)))
        }
        News::Received(id) => (format!("Your ticket for {name}"), format!("The ticket is now yours.\n\n{}", ticket(id))),
        News::Given(id) => {
            let text = "The ticket that you offered was accepted. Your QR code for it is no longer valid.";
            (format!("Your ticket for {name} was transferred"), format!("{text}\n\n{}", ticket(id)))
        }
        News::OfferDeclined(id) => {
            let text = "The ticket that you offered will not be accepted, so it stays yours. It has a new QR code.";
            (format!("Your offer of a ticket for {name} has ended"), format!("{text}\n\n{}", ticket(id)))
        }
        News::Lost(id) => {
            let (subject, text) = if is_cancelled {
                (format!("Cancelled: {name}"), format!("{name} is cancelled. The buyer of your ticket gets the refund."))
            } else {
                let text = "The buyer of your ticket returned it for a refund. It is no longer valid.";
                (format!("Your ticket for {name} is no longer valid"), text.to_owned())
            };
            (subject, format!("{text}\n\n{}", ticket(id)))
        }
        // The event changed again since, and a later notice covers it; or it is cancelled, which has its own notice.
        News::Changed { starts_at, .. } if is_cancelled || starts_at != event.event.starts_at => return None,
        News::Changed { known_start, starts_at } if known_start != starts_at => {
            let before = date(event, known_start);
            let text = format!("{name} has a new date. It was previously {before}. Your tickets stay valid.");
            (format!("New date: {name}"), format!("{text}\n\n{}", facts(event)))
        }
        News::Changed { .. } => {
            let with: Vec<&str> = event.performers.iter().map(|performer| performer.name.as_str()).collect();
            let with = if with.is_empty() { String::new() } else { format!("With {}\n", with.join(", ")) };
            let text = "The organiser changed an event that you have tickets for. Your tickets stay valid. These are the current details:";
            (format!("Changed: {name}"), format!("{text}\n\n{}{with}", facts(event)))
        }
        // The other e-mails are in `templates`.
        _ => return None,
    };
    let text = format!("{text}\nYour tickets: {tickets}\n");
    Some(Email::new(account.email.to_string(), subject, text).with_button("View your tickets", tickets))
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

/// The sale is cancelled first. If the node crashes then, the catalog shows the event as cancelled only after another request.
fn is_cancelled(event: &EventView) -> bool {
    event.event.status == EventStatus::Cancelled || event.sale.as_ref().is_some_and(|sale| sale.stage == SaleStage::Cancelled)
}

/// What happens to the buyer's money, and which of the order's tickets are still valid.
fn refunded(ledger: &AccountLedger, order: &OrderRecord, amount: u64) -> String {
    let money = Money { amount, currency: order.currency };
    let back = match amount {
        0 if order.total == 0 => "The tickets were free, so there is nothing to refund.".to_owned(),
        0 => "The tickets are not refundable under the terms of sale.".to_owned(),
        _ => format!("We are refunding {money} to your payment method."),
    };
    let tickets = ledger.tickets_in(order.user, order.id);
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
        format!("{}: {stands}\n", place(ticket))
    };
    format!("{back} Your tickets:\n\n{}", tickets.iter().map(line).collect::<String>())
}

/// An order with its event, seats and total.
pub fn ordered(ledger: &AccountLedger, event: &EventView, order: &OrderRecord) -> String {
    let tickets = ledger.tickets_in(order.user, order.id);
    let places: String = tickets.iter().map(|ticket| format!("{}\n", place(ticket))).collect();
    let total = Money { amount: order.total, currency: order.currency };
    format!("{}{places}Total: {total}\nOrder number: {}\n", facts(event), order.id)
}

/// A ticket for an e-mail; `None` if it has no code.
pub fn mailed(view: TicketView) -> Option<MailedTicket> {
    let event = view.event?;
    Some(MailedTicket {
        event: event.event.name.clone(),
        when_and_where: format!("{}, {}", date(&event, event.event.starts_at), event.venue.name),
        place: place(&view.ticket),
        colors: Colors::of(palette::of(&event.event)),
        code: view.code?,
    })
}

/// Name, date and venue of an event.
pub fn facts(event: &EventView) -> String {
    let venue = &event.venue;
    let city = if venue.city.is_empty() { String::new() } else { format!(", {}", venue.city) };
    let address = venue.address.as_ref().map(|address| format!("{address}\n")).unwrap_or_default();
    format!("{}\n{}\n{}{city}\n{address}", event.event.name, date(event, event.event.starts_at), venue.name)
}

/// A moment in the local time of the event's venue.
fn date(event: &EventView, at: Timestamp) -> String {
    let zone = jiff::tz::TimeZone::get(&event.venue.time_zone).unwrap_or(jiff::tz::TimeZone::UTC);
    let at = i64::try_from(at.0).ok().and_then(|us| jiff::Timestamp::from_microsecond(us).ok());
    at.map_or_else(String::new, |at| at.to_zoned(zone).strftime("%A, %-d %B %Y, %H:%M").to_string())
}

fn place(ticket: &TicketRecord) -> String {
    let parts = [("", &ticket.section), (", row ", &ticket.row), (", seat ", &ticket.seat_name)];
    parts.into_iter().filter(|(_, part)| !part.is_empty()).map(|(before, part)| format!("{before}{part}")).collect()
}
