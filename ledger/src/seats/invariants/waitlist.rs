//! Everyone on a waiting list waits in line or has an offer that stands.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::format;

use super::Check;
use crate::seats::event::EventSale;
use crate::seats::records::Hold;
use crate::seats::waitlist::NO_PLACE;

pub(super) fn check(sale: &EventSale) -> Check {
    let (list, buyers) = (&sale.waitlist, sale.waitlist.buyers.sorted());
    let is_offer = |hold: &Hold| hold.is_offer && hold.is_live();
    for (&user, entry) in buyers.iter().copied() {
        must!(entry.waiting.user == user, "{user} is on the waiting list as {}", entry.waiting.user);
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
    must!(used == listed, "{used} buyers wait with a place in the queue, but {listed} places are listed");
    let (mut lines, mut waiting) = (BTreeMap::<_, BTreeSet<_>>::new(), 0);
    for (_, entry) in buyers.iter().filter(|(_, entry)| entry.offer.is_none()) {
        lines.entry(entry.waiting.wanted()).or_default().insert(entry.waiting);
        waiting += 1;
    }
    let offers = sale.holds.sorted().into_iter().filter(|(_, hold)| is_offer(hold)).count();
    must!(offers + waiting == buyers.len(), "{offers} offers and {waiting} people in line, but {} buyers", buyers.len());
    let known = list.lines.iter().map(|(&wanted, line)| (wanted, line.iter().collect::<BTreeSet<_>>()));
    must!(known.eq(lines), "the lines do not match the buyers on the waiting list");
    must!(!list.is_outdated, "seats came back, but were not offered to the waiting list");
    Ok(())
}
