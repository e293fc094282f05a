//! Imports of a small file that keeps changing, and what happens to imported tickets afterwards.

use boxoffice_ledger::states::SeatState;

use super::{BUYERS, OLD_CODES, Turn, buyers, staff};
use crate::render::{order_name, seat_name, ticket_name};

/// The names of imported orders begin here, above those of all turns.
const FIRST_ORDER: &str = "o1000";

pub(super) fn import(turn: &mut Turn<'_>) -> Option<()> {
    for _ in 0..turn.pick([1, 1, 2]) {
        let mut numbers = ["N1", "N2", "N3"];
        turn.rng.shuffle(&mut numbers);
        let mut rows = Vec::new();
        for number in &numbers[..turn.pick([1, 2, 3])] {
            for position in 1..=turn.pick([1, 2]) {
                rows.push(format!("{number}/{position}:{}", row(turn, number, position)));
            }
        }
        turn.request(format!("audited import {} id={FIRST_ORDER}", rows.join(" ")));
    }
    Some(())
}

/// Scans old codes, or replaces one.
pub(super) fn use_imported(turn: &mut Turn<'_>) -> Option<()> {
    let order = turn.order(|order| order.import.is_some() && order.has_valid_ticket())?;
    let (ticket, _) = order.tickets().find(|(_, ticket)| !ticket.void)?;
    let name = ticket_name(ticket);
    let holder = buyers::number_of(turn.sale().holder_of(order, ticket))?;
    match turn.rng.u8(..6) {
        0 => turn.request(format!("reissue {name} user={holder}")),
        1 => staff::refund_of(turn, order, &name),
        2 => {
            let seat = turn.seats(1, SeatState::Available)?;
            turn.request(format!("reseat {seat} tickets={name} staff=9"));
        }
        3 => pay_debts(turn),
        _ => (),
    }
    for _ in 0..2 {
        let code = turn.rng.u8(1..=OLD_CODES);
        turn.request(format!("scanold c{code}"));
    }
    Some(())
}

pub(super) fn pay_debts(turn: &mut Turn<'_>) {
    let imported = turn.sale().orders().filter(|order| order.import.is_some());
    let names = Vec::from_iter(imported.map(|order| order_name(order.id)));
    if !names.is_empty() {
        turn.request(format!("importpaid {}", names.join(" ")));
    }
}

/// A row without its number and position. A known ticket often keeps its place.
fn row(turn: &mut Turn<'_>, number: &str, position: u32) -> String {
    let sale = turn.sale();
    let known = sale.imported_ticket(number, position).and_then(|id| sale.ticket(id));
    let buyer = known.as_ref().and_then(|one| buyers::number_of(one.user));
    let other_buyer = turn.pick(BUYERS);
    let buyer = buyer.filter(|_| turn.rng.u8(..3) > 0).unwrap_or(other_buyer);
    let own = known.map(|one| one.seat.map_or("Floor".into(), |seat| seat_name(sale, seat)));
    let other = format!("A{}", turn.rng.u8(1..=8));
    let free = turn.seats(1, SeatState::Available).unwrap_or_else(|| other.clone());
    let place = turn.pick(["Floor", &other, &free]).to_string();
    let place = own.filter(|_| turn.rng.bool()).unwrap_or(place);

    let codes = [(); 2].map(|()| turn.rng.u8(1..=OLD_CODES));
    let news = ["", ":later", "", ":in", ":later", ""][usize::from(codes[1]) % 6];
    let codes = match turn.rng.u8(..5) {
        0 => String::new(),
        1 if codes[0] != codes[1] => format!(":c{}+c{}", codes[0], codes[1]),
        2 => format!(":&c{}", codes[0]),
        _ => format!(":c{}", codes[0]),
    };
    match turn.rng.u8(..6) {
        0 => "-".into(),
        1 => format!("?{place}"),
        _ => format!("{place}:{}:u{buyer}{codes}{news}", turn.pick([3900, 1999, 0])),
    }
}
