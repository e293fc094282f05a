//! Reservations, which staff make and sell, and which buyers pay with their links.

use super::{BUYERS, Turn, buyers, staff};
use crate::render::{hold_name, seat_name};

/// Makes a reservation if the event has none.
pub(super) fn next(turn: &mut Turn<'_>) -> Option<()> {
    let all: Vec<_> = turn.sale().reservations().collect();
    let Some(reservation) = turn.rng.choice(all) else { return reserve(turn) };
    let name = hold_name(reservation.id);
    let count = turn.pick([1, reservation.places.len()]);
    let seats = reservation.seats().take(count);
    let mut places: Vec<_> = seats.map(|seat| seat_name(turn.sale(), seat)).collect();
    places.extend((places.len() < count).then(|| format!("Floor*{}", count - places.len())));
    let places = places.join(" ");

    match turn.rng.u8(..8) {
        0 => turn.request(format!("unreserve {name} {places}")),
        1 => staff::sell_to(turn, 1, &format!("{places} reservation={name}"), count),
        2 => turn.request("expire"),
        7 => {
            let expires = turn.theatre.seconds() + turn.pick([20, 900, 1_800]);
            turn.request(format!("prolong {name} expires={expires}s"));
        }
        kind => {
            let user = turn.pick(BUYERS);
            let hold = format!("h{}", turn.number);
            let is_closed = turn.one_in(6);
            if is_closed {
                turn.request("close");
            }
            turn.request(format!("hold {places} user={user} id={hold} reservation={name}"));
            if is_closed {
                turn.request("resume");
            }
            if kind > 4 {
                buyers::pay(turn, &hold, user);
            }
        }
    }
    Some(())
}

fn reserve(turn: &mut Turn<'_>) -> Option<()> {
    let count = turn.pick([2, 3]);
    let places = turn.places(count)?;
    let expires = format!("expires={}s", turn.theatre.seconds() + turn.pick([40, 900]));
    let expires = if turn.one_in(3) { "" } else { &expires };
    turn.request(format!("hold {places} user=9 id=h{} office=yes", turn.number));
    turn.request(format!("reserve h{} user=9 name=Ada {expires}", turn.number));
    Some(())
}
