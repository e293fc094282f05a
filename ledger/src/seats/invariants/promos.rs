//! Promo codes are within their limits on uses and their budgets. Allocations keep exactly what
//! belongs to them.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::format;

use super::Check;
use crate::model::orders::Order;
use crate::model::promos::Applied;
use crate::seats::event::EventSale;
use crate::seats::records::{Cell, Hold};

pub(super) fn check(sale: &EventSale) -> Check {
    check_codes(sale)?;
    check_allocations(sale)?;
    let mut fresh = sale.clone();
    fresh.derive_promos();
    must!(
        fresh.promos.tallies == sale.promos.tallies,
        "uses of codes are {:?}, not {:?}",
        fresh.promos.tallies,
        sale.promos.tallies
    );
    must!(
        fresh.promos.users.sorted() == sale.promos.users.sorted(),
        "the uses of codes by an account do not match"
    );
    must!(
        fresh.promos.persons.sorted() == sale.promos.persons.sorted(),
        "the uses of codes by a person do not match"
    );
    Ok(())
}

fn check_codes(sale: &EventSale) -> Check {
    let book = &sale.promos;
    let codes: BTreeSet<&str> = book.codes.iter().map(|promo| &*promo.code).collect();
    must!(codes.len() == book.codes.len(), "a duplicate code");
    for (promo, tally) in sale.promos() {
        let terms = &promo.terms;
        must!(
            terms.tickets_max.is_none_or(|most| tally.tickets <= most),
            "code {} was used for {} tickets",
            promo.code,
            tally.tickets
        );
        must!(
            terms.uses_max.is_none_or(|most| tally.uses() <= most),
            "code {} was used {} times, more than its limit",
            promo.code,
            tally.uses()
        );
        must!(
            terms.budget.is_none_or(|budget| tally.discount() <= budget),
            "code {} gave a discount of {}, more than its budget",
            promo.code,
            tally.discount()
        );
        must!(
            promo.allocation.is_some() == terms.allocation.is_some(),
            "code {} does not match the allocation in its terms",
            promo.code
        );
    }

    for (&(number, user), &uses) in book.users.sorted() {
        let most = book.codes.get(usize::from(number)).and_then(|promo| promo.terms.per_user_max);
        must!(
            uses > 0 && most.is_none_or(|most| uses <= most),
            "user {user} used a code {uses} times"
        );
    }
    for (&(number, person), &uses) in book.persons.sorted() {
        let most = book.codes.get(usize::from(number)).and_then(|promo| promo.terms.per_user_max);
        must!(most.is_none_or(|most| uses <= most), "person {person} used a code {uses} times");
    }
    Ok(())
}

fn check_allocations(sale: &EventSale) -> Check {
    let book = &sale.promos;
    let names: BTreeSet<&str> =
        book.allocations.iter().map(|allocation| &*allocation.name).collect();
    must!(names.len() == book.allocations.len(), "a duplicate allocation");
    for (&seat, &allocation) in book.members.sorted() {
        must!(
            usize::from(allocation.0) < book.allocations.len(),
            "seat {seat} belongs to an unknown allocation"
        );
        must!(
            sale.cells.get(seat as usize).is_some_and(|cell| cell != Cell::FREE),
            "seat {seat} belongs to an allocation but is on sale"
        );
    }

    let mut kept = BTreeMap::new();
    for &(area, count) in book.allocations.iter().flat_map(|allocation| &allocation.areas) {
        must!(count > 0, "an allocation has an area without places");
        *kept.entry(area).or_insert(0_u64) += u64::from(count);
    }
    for loan in sale.loans.open() {
        for &(area, _) in &loan.places.areas {
            *kept.entry(area).or_insert(0) += u64::from(loan.unsold_in(area));
        }
    }

    for (area, kept) in kept {
        let blocked = sale.areas.get(usize::from(area.0)).map_or(0, |cell| cell.blocked);
        must!(
            kept <= u64::from(blocked),
            "allocations and loans have {kept} places of area {}, but only {blocked} are blocked",
            area.0
        );
    }
    Ok(())
}

/// A hold's promo code exists and opens the hold's allocation.
pub(super) fn check_hold(sale: &EventSale, hold: &Hold) -> Check {
    let Some(applied) = &hold.promo else { return Ok(()) };
    must!(applied.discount <= hold.items.total(), "its discount is more than its price");
    check_applied(sale, applied)
}

/// The same for an order.
pub(super) fn check_order(sale: &EventSale, order: &Order) -> Check {
    order.promo.as_ref().map_or(Ok(()), |applied| check_applied(sale, applied))
}

fn check_applied(sale: &EventSale, applied: &Applied) -> Check {
    let Some((promo, _)) = sale.promo(&applied.code) else {
        return Err(format!("its code {} does not exist", applied.code));
    };
    must!(promo.allocation == applied.allocation, "its code belongs to another allocation");
    Ok(())
}
