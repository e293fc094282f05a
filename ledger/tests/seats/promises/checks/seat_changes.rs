//! Promises 1 and 2 for a change of seats: the named tickets get the chosen places and new codes,
//! or nothing changes. No money moves.

use boxoffice_ledger::command::SeatCommand;
use boxoffice_ledger::model::orders::{Order, Ticket, TicketPlace, order_of};
use boxoffice_ledger::model::tickets::TicketAction;
use boxoffice_ledger::seats::EventSale;

use super::{Checked, Step, require};

pub fn check_step(step: &Step<'_>) -> Checked {
    let SeatCommand::Ticket { action: TicketAction::ChangeSeats(change), .. } = step.command else {
        return Ok(());
    };
    if step.is_refused() {
        require!(step.changed_orders().count() == 0, "all tickets move or none", "it was refused");
        return Ok(());
    }

    let [old, new] = [step.before, step.after]
        .map(|sale| sale.order_ref(order_of(change.tickets[0]).0).unwrap());
    let mut places = Vec::new();
    for ((id, was), is) in old.tickets().zip(new.tickets.iter()) {
        let is_named = change.tickets.contains(&id);
        let expected =
            if is_named { Ticket { place: is.place, epoch: was.epoch + 1, ..*was } } else { *was };
        require!(
            *is == expected && step.before.holder_of(old, id) == step.after.holder_of(new, id),
            "a change of seats changes only places and codes",
            "{was:?} became {is:?}"
        );
        places.extend(is_named.then_some(is.place));
    }

    let mut chosen: Vec<_> = change.seats.iter().copied().map(TicketPlace::Seat).collect();
    for &(area, count) in &change.areas {
        chosen.extend(vec![TicketPlace::Area(area); count as usize]);
    }
    chosen.sort();
    places.sort();
    require!(places == chosen, "tickets move to the chosen places", "they have {places:?}");

    let sales = |sale: &EventSale, order: &Order| (sale.totals().sold, order.takings());
    require!(
        sales(step.before, old) == sales(step.after, new),
        "a change of seats is no sale",
        "the takings are {:?}",
        new.takings()
    );
    Ok(())
}
