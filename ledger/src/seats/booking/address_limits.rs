//! Limits by network address. A guest needs only an e-mail address, which may not even exist, and
//! one domain has any number of mailboxes. So the limit of one buyer does not stop a person who
//! poses as fifty. All buyers with the same address share a limit on unpaid and free seats, and
//! those of a network share a higher one. The limits grow with the size of the event, because
//! thousands of phones share the addresses of their carrier.

use crate::command::HoldBounds;
use crate::cow::{CowKey, CowMap};
use crate::ids::UserId;
use crate::model::origin::{Origin, Standing};
use crate::model::promos::Proof;
use crate::outcome::Rejection;
use crate::seats::event::EventSale;
use crate::seats::records::UserCount;
use crate::seats::transaction::Transaction;

/// Unpaid seats that one buyer may hold if the event has no limit.
const UNPAID_MAX: u32 = 100;

/// In a small hall, an address and its network get at most these percentages of the seats, but
/// never fewer than [`LIMIT_MIN`].
const PERCENT_MAX: [u64; 2] = [50, 60];
const LIMIT_MIN: u32 = 24;

/// The limits of an address and of its network. Each is at least the first number, or this
/// percentage of all seats if that is more.
const fn limits(standing: Standing) -> Option<[(u32, u64); 2]> {
    match standing {
        Standing::Guest => Some([(24, 5), (60, 15)]),
        Standing::Confirmed => Some([(96, 25), (120, 35)]),
        Standing::Queued => Some([(120, 30), (160, 40)]),
        Standing::Proven => None,
    }
}

/// Adds to a count, or subtracts from it. A map has no counts of zero.
pub(crate) fn tally<K: CowKey + Clone + Ord>(counts: &mut CowMap<K, u32>, key: K, change: i64) {
    let count = counts.get_or_insert_with(key.clone(), || 0);
    *count = u32::try_from((i64::from(*count) + change).max(0)).unwrap_or(u32::MAX);
    if *count == 0 {
        counts.remove(&key);
    }
}

/// An address or network that is at its limit.
pub(crate) struct FullOrigin {
    pub key: u64,
    /// In seats.
    pub limit: u32,
}

impl EventSale {
    /// The origin under which a buyer's new hold counts.
    pub(crate) fn origin_of(
        &self,
        user: UserId,
        bounds: &HoldBounds,
        is_offer: bool,
    ) -> Option<Origin> {
        // Buyers on the waiting list do not have to come from the queue.
        let queue = self.queue().filter(|_| !is_offer);
        let is_proven = match bounds.proof {
            Some(Proof::Link(_)) => Some(true),
            Some(Proof::Pass(_, identity)) => queue.map(|queue| queue.terms().is_strong(identity)),
            None => queue.and_then(|queue| queue.entry_of(user)).map(|(_, entry)| entry.is_proven),
        };
        let standing = match is_proven {
            Some(true) => Standing::Proven,
            Some(false) => Standing::Queued,
            None if bounds.is_confirmed => Standing::Confirmed,
            None => Standing::Guest,
        };
        Some(bounds.origin?.with(standing))
    }

    /// The address or network that has no room for `count` more seats.
    pub(crate) fn full_origin(&self, origin: Origin, count: u32) -> Option<FullOrigin> {
        let share = |percent: u64| {
            u32::try_from(u64::from(self.totals().total()) * percent / 100).unwrap_or(u32::MAX)
        };
        origin.keys().into_iter().zip(limits(origin.standing())?).zip(PERCENT_MAX).find_map(
            |((key, (least, percent)), most)| {
                let limit = least.min(share(most)).max(share(percent)).max(LIMIT_MIN);
                // Free orders still count. Otherwise one address could take all tickets of a free
                // event.
                let taken =
                    [&self.origins, &self.cards].into_iter().filter_map(|counts| counts.get(&key));
                (taken.fold(count, |sum, taken| sum.saturating_add(*taken)) > limit)
                    .then_some(FullOrigin { key, limit })
            },
        )
    }

    /// Adds the seats of a live hold to the counts of its origin, or removes them because it ended
    /// or was paid.
    pub(crate) fn count_origin(&mut self, origin: Option<Origin>, change: i64) {
        let Some(origin) = origin else { return };
        origin.keys().into_iter().for_each(|key| tally(&mut self.origins, key, change));
        // Others with this address may use seats that they could not use before.
        self.waitlist.is_outdated |= change < 0;
    }
}

impl Transaction<'_> {
    /// Refuses a hold with which a buyer would have too many unpaid seats of an event without a
    /// limit.
    pub(crate) fn check_unpaid_limit(
        &self,
        bounds: &HoldBounds,
        has: UserCount,
        count: u32,
    ) -> Result<(), Rejection> {
        let is_over = bounds.origin.is_some()
            && self.sale.terms.per_user_limit == 0
            && has.held.saturating_add(count) > UNPAID_MAX;
        if is_over {
            Err(Rejection::LimitReached { limit: UNPAID_MAX, have: has.held })
        } else {
            Ok(())
        }
    }
}
