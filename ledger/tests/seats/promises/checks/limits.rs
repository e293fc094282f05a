//! Promise 5: no sequence of a buyer's own actions exceeds a limit. Staff can lower a limit, so a
//! count is judged when it rises. Staff also chose the seats of a reservation, so those may exceed
//! a limit, but they count towards it afterwards.

use boxoffice_ledger::command::SeatCommand;
use boxoffice_ledger::model::orders::Order;
use boxoffice_ledger::model::plan::SeatKind;
use boxoffice_ledger::outcome::{HoldInfo, SeatOutcome};
use boxoffice_ledger::seats::EventSale;
use boxoffice_ledger::states::HoldState;

use super::{Checked, Step, Theatre, require};
use crate::promises::generator::BUYERS;
use crate::script::user_id;

pub fn check_step(theatre: &Theatre, step: &Step<'_>) -> Checked {
    let quotes = theatre.books.quotes.values().filter(|quote| quote.date == step.date);
    let holds: Vec<_> = quotes.map(|quote| &quote.hold).collect();
    for new in holds.iter().filter(|hold| BUYERS.map(user_id).contains(&hold.user)) {
        let is_new = step.before.hold(new.hold, step.now).is_none() && held(step, new) > 0;
        if is_new && !theatre.books.by_link.contains(&new.hold) {
            check_new_hold(theatre, step, &holds, new)?;
        }
    }
    match (step.command, step.outcome) {
        (SeatCommand::Confirm { .. }, Some(SeatOutcome::Confirmed(sold)))
            if !theatre.books.by_link.contains(&sold.hold) =>
        {
            let count: u32 = online(step.after).filter(|order| order.total > 0).map(valid).sum();
            let limit = step.after.card_limit();
            require!(
                limit == 0 || count <= limit,
                "a card stays within its limit",
                "{count} of {limit}"
            );
        }
        (
            SeatCommand::Hold { .. } | SeatCommand::SetTypes { .. },
            Some(SeatOutcome::Hold(hold)),
        ) if BUYERS.map(user_id).contains(&hold.user) => check_types(step.after, hold)?,
        (SeatCommand::SetCapacity { capacity, .. }, _) if !step.is_refused() => {
            let places = step.after.area_counts()[0].total();
            require!(places == *capacity, "an area has the capacity that staff set", "{places}");
        }
        _ => (),
    }
    Ok(())
}

fn check_new_hold(
    theatre: &Theatre,
    step: &Step<'_>,
    holds: &[&HoldInfo],
    new: &HoldInfo,
) -> Checked {
    let places = |hold: &HoldInfo| {
        held(step, hold) + online(step.after).find(|order| order.hold == hold.hold).map_or(0, valid)
    };
    let own = holds.iter().filter(|hold| hold.user == new.user);
    let count: u32 = own.map(|hold| places(hold)).sum();
    let limit = step.after.terms().per_user_limit;
    require!(limit == 0 || count <= limit, "a buyer stays within the limit", "{count} of {limit}");

    let Some((promo, _)) =
        step.after.promos().find(|(promo, _)| Some(&*promo.code) == new.promo.as_deref())
    else {
        return Ok(());
    };
    let uses = holds.iter().filter(|hold| hold.promo == new.promo && places(hold) > 0);
    if promo.terms.is_personal() || (promo.terms.is_presale() && step.after.queue().is_some()) {
        // Links and passes name their persons apart.
        let person_of = |hold: &HoldInfo| {
            let (code, _) = step.after.promo(hold.promo.as_deref()?)?;
            let is_same_kind = code.terms.is_personal() == promo.terms.is_personal();
            theatre.books.persons.get(&hold.hold).filter(|_| is_same_kind)
        };
        let person = person_of(new);
        require!(person.is_some(), "the code needs a link or a pass", "{}", promo.code);
        let own = holds.iter().filter(|hold| person_of(hold) == person);
        let count: u32 = own.map(|hold| places(hold)).sum();
        let used = uses.clone().filter(|hold| person_of(hold) == person).count() as u32;
        require!(
            (limit == 0 || count <= limit)
                && promo.terms.per_user_max.is_none_or(|most| used <= most),
            "a person stays within the limits",
            "{count} tickets, {used} uses"
        );
    }
    for (count, limit) in [
        (uses.clone().count() as u32, promo.terms.uses_max),
        (
            uses.clone().filter(|hold| hold.user == new.user).count() as u32,
            promo.terms.per_user_max,
        ),
        (uses.map(|hold| places(hold)).sum(), promo.terms.tickets_max),
    ] {
        require!(
            limit.is_none_or(|limit| count <= limit),
            "a code stays within its limits",
            "{count} of {limit:?}"
        );
    }
    Ok(())
}

fn check_types(sale: &EventSale, hold: &HoldInfo) -> Checked {
    for (at, ticket) in hold.tickets.iter().flatten().enumerate() {
        let chosen = ticket.ticket_type.and_then(|number| sale.terms().ticket_type(number));
        let seats =
            sale.plan().sections.iter().flat_map(|one| &one.rows).flat_map(|row| &row.seats);
        let seat = hold.seats.get(at).and_then(|seat| seats.clone().nth(seat.0 as usize));
        require!(
            chosen.is_none_or(|one| one.is_for_companion_seats.is_none())
                || seat.is_some_and(|seat| seat.kind == SeatKind::Companion),
            "a companion's type is on a companion seat",
            "{hold:?}"
        );
    }
    let types = hold.tickets.iter().flatten().filter_map(|ticket| ticket.ticket_type);
    for number in types.clone() {
        let count = types.clone().filter(|other| *other == number).count() as u64;
        let limit = sale.terms().ticket_type(number).unwrap().per_order_max;
        require!(
            limit.is_none_or(|limit| count <= limit.into()),
            "a type stays within its limit",
            "{count} of {limit:?}"
        );
    }
    Ok(())
}

fn held(step: &Step<'_>, hold: &HoldInfo) -> u32 {
    match step.after.hold(hold.hold, step.now).map(|hold| hold.state) {
        Some(HoldState::Active | HoldState::Paying) => {
            hold.seats.len() as u32 + hold.areas.iter().map(|(_, count)| count).sum::<u32>()
        }
        _ => 0,
    }
}

fn online(sale: &EventSale) -> impl Iterator<Item = &Order> {
    sale.orders().filter(|order| order.in_person.is_none() && order.bundle.is_none())
}

fn valid(order: &Order) -> u32 {
    order.tickets.iter().filter(|ticket| !ticket.void).count() as u32
}
