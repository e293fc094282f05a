//! Promises 8 and 10: a bundle's ticket has exactly one ticket for each date that was not returned.
//! Seats that the bundle cannot sell go back to the dates.

use boxoffice_ledger::command::{BundleAction, SeatCommand};
use boxoffice_ledger::ids::{EventId, TicketId};
use boxoffice_ledger::machine::Machine;
use boxoffice_ledger::model::bundles::BundleOrigin;
use boxoffice_ledger::model::orders::Order;
use boxoffice_ledger::model::plan::SeatIndex;
use boxoffice_ledger::seats::{EventSale, SeatLedger};
use boxoffice_ledger::states::SeatState;

use super::{Checked, Step, Theatre, require};
use crate::dates::{Date, Dates, Entry, event_of, number_of};
use crate::render::ticket_name;

pub fn check_step(step: &Step<'_>) -> Checked {
    if let SeatCommand::Bundle { action, .. } = step.command
        && !matches!(action, BundleAction::Renew { .. } | BundleAction::GiveBack { .. })
    {
        require!(!step.is_refused(), "a step of a bundle succeeds", "{action:?}");
    }

    check_blocks(step)?;

    let Some(terms) = step.before.bundle() else { return Ok(()) };
    let taken = |sale: &EventSale| sale.totals().held + sale.totals().sold;
    let until = terms.until.max(step.after.bundle().unwrap().until);
    require!(
        step.now.clock < until || taken(step.after) <= taken(step.before),
        "a bundle offers nothing after its end",
        "{} places are taken",
        taken(step.after)
    );
    Ok(())
}

/// A step that names blocked seats leaves none of them on sale, and no step lifts a block.
fn check_blocks(step: &Step<'_>) -> Checked {
    let SeatCommand::Bundle { action, .. } = step.command else { return Ok(()) };
    let blocked = |sale: &EventSale| {
        Vec::from_iter(sale.current_terms().blocked.into_iter().flat_map(|(seats, _)| seats))
    };
    let mut seats = blocked(step.before);
    if let BundleAction::EndLoan { bundle, blocked: Some(named) } = action
        && let Some(loan) = step.before.loan(*bundle).filter(|loan| !loan.is_ended)
    {
        seats.extend(named.iter().filter(|seat| loan.places.has_seat(**seat)).map(|seat| seat.0));
    }
    let after = blocked(step.after);
    require!(seats.iter().all(|seat| after.contains(seat)), "a block outlasts a loan", "{seats:?}");
    Ok(())
}

/// Compares the entry of a step with one that does nothing, because any entry also applies what is
/// due: it ends holds and tiers, and opens the sale. `before` is the entry's ledger.
pub fn check_side_effects(dates: &Dates, before: &SeatLedger, is_copy: bool) -> Checked {
    let Some(Entry { date, command, .. }) = dates.entries.last() else { return Ok(()) };
    let event = event_of(*date);
    let terms = dates.sale(*date).terms().clone();
    let nothing = SeatCommand::SetTerms { event, terms, start: dates.start(*date) };
    let mut idle = before.clone();
    idle.apply(dates.now(), &nothing, &mut Vec::new());
    // A shortage that was over when the first copy came can be back by the second.
    let is_report =
        matches!(command, SeatCommand::Bundle { action: BundleAction::ReportShortage { .. }, .. });
    require!(
        !is_copy || is_report || idle.digest() == dates.ledger(*date).digest(),
        "a copy of a step changes nothing",
        "{command:?}"
    );

    let [without, with] = [idle.event(event).unwrap(), dates.sale(*date)];
    let is_issue =
        matches!(command, SeatCommand::Bundle { action: BundleAction::Issue { .. }, .. });
    // After the loan, a void ticket puts its seat on sale.
    let open = |sale: &EventSale| sale.totals().available + sale.totals().held;
    require!(
        !is_issue || open(without) != open(with) || without.prices() == with.prices(),
        "tickets from a bundle move no price",
        "they are {:?}",
        with.prices()
    );
    Ok(())
}

pub fn check_settled(theatre: &Theatre, event: Date) -> Checked {
    let sale = theatre.dates.sale(event);
    let Some(terms) = sale.bundle() else { return check_date(theatre, event) };
    for order in sale.orders() {
        terms.dates.iter().try_for_each(|date| check_tickets(theatre, sale, order, *date))?;
    }
    Ok(())
}

/// Whether a ticket of a bundle's order has not returned this date.
pub fn is_open(theatre: &Theatre, origin: &BundleOrigin, ordinal: usize, date: Date) -> bool {
    let terms = theatre.dates.sale(number_of(origin.event)).bundle().unwrap();
    let open = theatre.order(origin.order).open_parts(terms, ordinal);
    terms.dates_in(open).any(|open| open == event_of(date))
}

fn check_tickets(theatre: &Theatre, bundle: &EventSale, order: &Order, date: EventId) -> Checked {
    let sale = theatre.dates.sale(number_of(date));
    let is_issued = |one: &&Order| {
        one.user == order.user && one.bundle.as_ref().is_some_and(|of| of.order == order.id)
    };
    let type_of = |sale: &EventSale, id: TicketId| {
        sale.ticket(id).unwrap().type_name(sale.terms()).map(str::to_owned)
    };
    let terms = bundle.bundle().unwrap();
    for (ordinal, (id, bought)) in order.tickets().enumerate() {
        if !terms.dates_in(order.open_parts(terms, ordinal)).any(|open| open == date) {
            continue;
        }
        let issued: Vec<_> = sale
            .orders()
            .filter(is_issued)
            .filter_map(|one| one.tickets().nth(ordinal))
            .filter(|(_, ticket)| !ticket.void)
            .map(|(id, ticket)| {
                let is_moved = theatre.books.moved.contains(&id);
                let place = if is_moved { bought.place } else { ticket.place };
                (place, type_of(sale, id), ticket.price)
            })
            .collect();
        require!(
            issued == [(bought.place, type_of(bundle, id), 0)],
            "a bundle has exactly one ticket for each date that was not returned",
            "{} has {issued:?} on date {}",
            ticket_name(id),
            number_of(date)
        );
    }
    Ok(())
}

fn check_date(theatre: &Theatre, date: Date) -> Checked {
    let sale = theatre.dates.sale(date);
    for order in sale.orders() {
        let Some(origin) = &order.bundle else { continue };
        for (ordinal, (id, ticket)) in order.tickets().enumerate() {
            require!(
                ticket.void || is_open(theatre, origin, ordinal, date),
                "nobody keeps a ticket for a date that was returned",
                "{} is valid",
                ticket_name(id)
            );
        }
    }

    for loan in sale.loans().filter(|loan| !loan.is_ended && !theatre.dates.is_cancelled(date)) {
        let bundle = theatre.dates.sale(number_of(loan.bundle));
        let blocked = sale.current_terms().blocked.into_iter().flat_map(|(seats, _)| seats);
        for seat in blocked.map(SeatIndex).filter(|seat| loan.places.has_seat(*seat)) {
            let is_on_sale = bundle.seat_state(seat) == Some(SeatState::Available);
            require!(!is_on_sale, "a bundle offers no seat that a date has blocked", "{seat:?}");
        }
    }

    let all = theatre.dates.created().into_iter().map(|event| theatre.dates.sale(event));
    let needed: u32 = all.map(|bundle| needed_from(theatre, bundle, sale)).sum();
    let lent = off_sale_without_staff(theatre, date);
    require!(
        lent <= needed || theatre.dates.is_cancelled(date),
        "no seat stays lent that no bundle can sell",
        "date {date} keeps {lent} for {needed}"
    );
    Ok(())
}

/// The number of places that an event may still need from a date: none unless it is its bundle.
fn needed_from(theatre: &Theatre, bundle: &EventSale, date: &EventSale) -> u32 {
    let Some(terms) = bundle.bundle().filter(|terms| terms.dates.contains(&date.id())) else {
        return 0;
    };
    let is_over =
        terms.until <= theatre.dates.now() || theatre.dates.is_cancelled(number_of(bundle.id()));
    if is_over && bundle.totals().held == 0 {
        return 0;
    }
    let issued =
        date.orders().filter(|one| one.bundle.as_ref().is_some_and(|of| of.event == bundle.id()));
    // The seat that a subscriber has left stays lent.
    let tickets = issued.flat_map(|order| order.tickets());
    let in_place = tickets.filter(|(id, one)| !one.void && !theatre.books.moved.contains(id));
    let has = bundle.totals().total();
    has - in_place.count() as u32
}

/// The number of seats and places that are off sale, although staff have not taken them off.
fn off_sale_without_staff(theatre: &Theatre, date: Date) -> u32 {
    let sale = theatre.dates.sale(date);
    let blocked = sale.current_terms().blocked;
    let reserved: Vec<_> = sale.reservations().flat_map(|one| one.seats()).collect();
    let seats = (0..sale.plan_index().seat_count())
        .filter(|seat| !blocked.iter().any(|(run, _)| run.contains(seat)))
        .map(SeatIndex)
        .filter(|seat| {
            sale.seat_state(*seat) == Some(SeatState::Blocked) && !reserved.contains(seat)
        });

    let aside: u32 = sale.allocations().iter().flat_map(|one| &one.areas).map(|area| area.1).sum();
    let kept: u32 = sale.reservations().flat_map(|one| one.areas()).map(|area| area.1).sum();
    let by_staff = aside + kept + theatre.books.blocked_places.get(&date).copied().unwrap_or(0);
    seats.count() as u32 + sale.area_counts()[0].blocked.saturating_sub(by_staff)
}
