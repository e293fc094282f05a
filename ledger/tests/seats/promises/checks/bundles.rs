//! Promises 8 to 10: each valid bundle gets exactly one ticket for each of its dates that takes
//! place, and its share of every other date. Seats that it cannot sell go back to the dates.

use boxoffice_ledger::command::{BundleAction, SeatCommand};
use boxoffice_ledger::ids::EventId;
use boxoffice_ledger::machine::Machine;
use boxoffice_ledger::model::orders::{Order, Refund, Ticket};
use boxoffice_ledger::model::plan::SeatIndex;
use boxoffice_ledger::seats::{EventSale, SeatLedger};
use boxoffice_ledger::states::{SaleState, SeatState};

use super::{Checked, Step, Theatre, accounted_for, require};
use crate::dates::{Date, Dates, Entry, event_of, number_of};
use crate::render::{order_name, ticket_name};

pub fn check_step(theatre: &Theatre, step: &Step<'_>) -> Checked {
    if let SeatCommand::Bundle { action, .. } = step.command
        && !matches!(action, BundleAction::Renew { .. })
    {
        require!(!step.is_refused(), "a step of a bundle succeeds", "{action:?}");
    }

    let Some(terms) = step.before.bundle() else { return Ok(()) };
    let taken = |sale: &EventSale| sale.totals().held + sale.totals().sold;
    let until = terms.until.max(step.after.bundle().unwrap().until);
    require!(
        step.now.clock < until || taken(step.after) <= taken(step.before),
        "a bundle offers nothing after its end",
        "{} places are taken",
        taken(step.after)
    );
    step.new_refunds()
        .try_for_each(|(order, refund)| check_share(theatre, &terms.dates, order, refund))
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
    require!(
        !is_copy || idle.digest() == dates.ledger(*date).digest(),
        "a copy of a step changes nothing",
        "{command:?}"
    );

    let [without, with] = [idle.event(event).unwrap(), dates.sale(*date)];
    let is_issue =
        matches!(command, SeatCommand::Bundle { action: BundleAction::Issue { .. }, .. });
    // After the return, a void ticket puts its seat on sale.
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
    let (cancelled, others): (Vec<_>, Vec<_>) =
        terms.dates.iter().partition(|date| is_cancelled(theatre, **date));

    for order in sale.orders().filter(|order| order.has_valid_ticket()) {
        others.iter().try_for_each(|date| check_tickets(theatre, sale, order, *date))?;

        let due = valid_prices(order).map(|price| price / terms.dates.len() as u64).sum::<u64>();
        let back = accounted_for(theatre, order);
        let has_each = cancelled.iter().all(|date| has_share(order, *date));
        require!(
            due == 0 || (has_each && back >= due * cancelled.len() as u64),
            "a cancelled date's share comes back",
            "{} got {back} for {} dates",
            order_name(order.id),
            cancelled.len()
        );
    }
    Ok(())
}

/// `order` is as it was before the refund.
fn check_share(theatre: &Theatre, dates: &[EventId], order: &Order, refund: &Refund) -> Checked {
    let Some(share) = &refund.share else { return Ok(()) };
    require!(
        is_cancelled(theatre, share.date) && !has_share(order, share.date),
        "only a cancelled date's share comes back, and once",
        "{} for date {}",
        order_name(order.id),
        number_of(share.date)
    );

    // A share may make up for an earlier one that was short.
    let earlier = order.refunds.iter().filter_map(|refund| refund.share.as_deref());
    let shares: Vec<_> = earlier.chain([&**share]).collect();
    for (ordinal, (id, ticket)) in order.tickets().enumerate() {
        let got: u64 = shares.iter().map(|share| share.parts[ordinal]).sum();
        let most = ticket.price.div_ceil(dates.len() as u64) * shares.len() as u64;
        require!(
            got <= most
                && !(ticket.void && share.parts[ordinal] > 0)
                && refund.amount == share.amount(),
            "the dates have equal shares of a valid ticket",
            "{} got {got}",
            ticket_name(id)
        );
    }
    Ok(())
}

fn check_tickets(theatre: &Theatre, bundle: &EventSale, order: &Order, date: EventId) -> Checked {
    let sale = theatre.dates.sale(number_of(date));
    let is_issued = |one: &&Order| {
        one.user == order.user && one.bundle.as_ref().is_some_and(|of| of.order == order.id)
    };
    let face = |sale: &EventSale, ticket: &Ticket| {
        let known = ticket.ticket_type.and_then(|number| sale.terms().ticket_type(number));
        (ticket.place, known.map(|known| known.name.clone()))
    };
    for (ordinal, (id, bought)) in order.tickets().enumerate().filter(|(_, (_, one))| !one.void) {
        let issued: Vec<_> = sale
            .orders()
            .filter(is_issued)
            .filter_map(|one| one.tickets().nth(ordinal))
            .filter(|(id, ticket)| !ticket.void || theatre.books.taken_back.contains(id))
            .map(|(_, ticket)| (face(sale, ticket), ticket.price))
            .collect();
        require!(
            issued == [(face(bundle, bought), 0)],
            "each valid bundle gets exactly one ticket for each of its dates that takes place",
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
        let bought = &theatre.order(origin.order).tickets;
        for (ordinal, (id, ticket)) in order.tickets().enumerate() {
            require!(
                ticket.void || !(bought[ordinal].void || is_cancelled(theatre, sale.id())),
                "nobody keeps a ticket of a void bundle, or of a cancelled date",
                "{} is valid",
                ticket_name(id)
            );
        }
    }

    let all = theatre.dates.created().into_iter().map(|event| theatre.dates.sale(event));
    let needed: u32 = all.map(|bundle| needed_from(theatre, bundle, sale)).sum();
    let lent = off_sale_without_staff(theatre, date);
    require!(
        lent <= needed || is_cancelled(theatre, sale.id()),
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
    let is_over = terms.until <= theatre.dates.now() || is_cancelled(theatre, bundle.id());
    if is_over && bundle.totals().held == 0 {
        return 0;
    }
    let issued =
        date.orders().filter(|one| one.bundle.as_ref().is_some_and(|of| of.event == bundle.id()));
    bundle.bundle_status().unwrap().capacity - issued.flat_map(valid_prices).count() as u32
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
    let by_staff = aside + theatre.books.blocked_places.get(&date).copied().unwrap_or(0);
    seats.count() as u32 + sale.area_counts()[0].blocked.saturating_sub(by_staff)
}

fn is_cancelled(theatre: &Theatre, event: EventId) -> bool {
    theatre.dates.sale(number_of(event)).state() == SaleState::Cancelled
}

fn has_share(order: &Order, date: EventId) -> bool {
    order.refunds.iter().any(|refund| refund.share.as_ref().is_some_and(|share| share.date == date))
}

fn valid_prices(order: &Order) -> impl Iterator<Item = u64> {
    order.tickets.iter().filter(|ticket| !ticket.void).map(|ticket| ticket.price)
}
