//! Limits by network address. A guest needs only an e-mail address, which may not even exist, and one mailbox can confirm a hundred
//! addresses. So the limit of one buyer does not stop a person who poses as fifty. All guests with the same network address share a limit
//! on unpaid seats, and all accounts with a confirmed e-mail address share a higher one. Both limits grow with the size of the event,
//! because thousands of phones share the network address of their carrier.

use super::event::EventSale;
use super::records::UserCount;
use super::transaction::Transaction;
use crate::command::HoldBounds;
use crate::cow::CowMap;
use crate::outcome::Rejection;

/// Unpaid seats that the guests with one network address may hold: at least this number, or this percentage of all seats if that is more.
const OF_GUESTS: (u32, u64) = (24, 5);

/// The same for accounts with a confirmed e-mail address.
const OF_CONFIRMED: (u32, u64) = (96, 25);

/// Unpaid seats that one buyer may hold if the event has no limit.
const UNPAID_MAX: u32 = 100;

impl EventSale {
    /// Unpaid seats that the buyers with one network address may hold together.
    pub(crate) fn origin_limit(&self, is_confirmed: bool) -> u32 {
        let (least, percent) = if is_confirmed { OF_CONFIRMED } else { OF_GUESTS };
        let part = u64::from(self.totals.total()) * percent / 100;
        least.max(u32::try_from(part).unwrap_or(u32::MAX))
    }

    /// Adds a live hold to the count of its origin; zero = no origin.
    pub(crate) fn count_origin(&mut self, origin: u64, count: u32) {
        if origin != 0 {
            let held = self.origins.get_or_insert_with(origin, || 0);
            *held = held.saturating_add(count);
        }
    }

    /// Removes a hold from the count of its origin, because it ended or was paid.
    pub(crate) fn uncount_origin(&mut self, origin: u64, count: u32) {
        if origin == 0 {
            return;
        }
        // Others with this address may use seats that they could not use before.
        self.waitlist.is_outdated = true;
        let Some(held) = self.origins.get_mut(&origin) else { return };
        *held = held.saturating_sub(count);
        if *held == 0 {
            self.origins.remove(&origin);
        }
    }
}

impl Transaction<'_> {
    /// Refuses a hold if the buyer, or all buyers with the same network address, would have too many unpaid seats.
    pub(crate) fn check_origin_limit(&self, bounds: &HoldBounds, has: UserCount, count: u32, is_offer: bool) -> Result<(), Rejection> {
        let Some(origin) = bounds.origin else { return Ok(()) };
        if self.sale.terms.per_user_limit == 0 && has.held.saturating_add(count) > UNPAID_MAX {
            return Err(Rejection::LimitReached { limit: UNPAID_MAX, have: has.held });
        }
        // Everyone who comes from a queue has proved to be one person, and thousands of them can share an address. Buyers on the waiting
        // list do not have to come from it.
        if self.sale.queue.is_some() && !is_offer {
            return Ok(());
        }
        // Free orders still count. Otherwise one address could take all tickets of a free event.
        let count_of = |counts: &CowMap<u64, u32>| counts.get(&origin).copied().unwrap_or(0);
        let held = count_of(&self.sale.origins).saturating_add(count_of(&self.sale.cards));
        let limit = self.sale.origin_limit(bounds.is_confirmed);
        if held.saturating_add(count) > limit { Err(Rejection::AddressLimit { limit }) } else { Ok(()) }
    }
}
