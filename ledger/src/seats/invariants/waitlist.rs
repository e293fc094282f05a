//! Everyone on a waiting list waits in line or has an offer that stands.

use alloc::collections::BTreeSet;
use alloc::format;

use super::Check;
use crate::seats::booking::waitlist::NO_PLACE;
use crate::seats::event::EventSale;
use crate::seats::records::Hold;

pub(super) fn check(sale: &EventSale) -> Check {
    let list = &sale.waitlist;
    let buyers = sale.waitlist.buyers.sorted();
    let is_offer = |hold: &Hold| hold.is_offer && hold.is_live();
    for (&user, entry) in buyers.iter().copied() {
        must!(
            entry.waiting.user == user,
            "{user} is on the waiting list as {}",
            entry.waiting.user
        );
        let Some(hold) = entry.offer else { continue };
        let stands = sale.holds.get(&hold).is_some_and(|hold| is_offer(hold) && hold.user == user);
        must!(stands, "{user} is offered {hold}, which is over or belongs to another buyer");
    }

    for (&position, place) in list.places.sorted() {
        must!(place.position == position, "the place {position} is listed as {}", place.position);
        let Some(user) = place.user else { continue };
        let waits = list.buyers.get(&user).is_some_and(|entry| entry.waiting.position == position);
        must!(waits, "{user} has the place {position}, but does not wait with it");
    }

    let used = buyers.iter().filter(|(_, entry)| entry.waiting.position != NO_PLACE).count();
    let listed = list.places.sorted().into_iter().filter(|(_, place)| place.user.is_some()).count();
    must!(
        used == listed,
        "{used} buyers wait with a place in the queue, but {listed} places are listed"
    );
    let in_line: BTreeSet<_> = buyers
        .iter()
        .filter(|(_, entry)| entry.offer.is_none())
        .map(|(_, entry)| entry.waiting)
        .collect();
    let waiting = in_line.len();
    let offers = sale.holds.sorted().into_iter().filter(|(_, hold)| is_offer(hold)).count();
    must!(
        offers + waiting == buyers.len(),
        "{offers} offers and {waiting} people in line, but {} buyers",
        buyers.len()
    );
    must!(
        list.lines.order().iter().eq(in_line) && list.lines.is_consistent(),
        "the lines do not match the buyers on the waiting list"
    );
    let mut people = BTreeSet::new();
    must!(
        buyers.iter().filter_map(|(_, entry)| entry.mailbox).all(|person| people.insert(person)),
        "a person is on the list twice"
    );
    must!(!list.is_outdated, "seats came back, but were not offered to the waiting list");
    Ok(())
}
