//! Offers: the holds that the waiting list gets when seats come back.

use alloc::collections::{BTreeMap, BTreeSet};

use super::lines::{Line, Obstacle};
use super::{NO_PLACE, Waiting, WaitlistEntry};
use crate::command::{Choice, Delivery};
use crate::digest::RecordHasher;
use crate::ids::{HoldId, UserId};
use crate::model::plan::LevelIndex;
use crate::outcome::Rejection;
use crate::seats::booking::hold::{Buyer, Picked};
use crate::seats::queue::Queue;
use crate::seats::transaction::Transaction;
use crate::states::HoldState;
use crate::time::Millis;

const OFFER: u32 = 182;

/// By default, an offer lasts for this part of the time that is left of the sale: two hours on the
/// day before its end.
const OFFER_PARTS: u64 = 12;
/// The range of that default. The longest one does not depend on the time of day.
const OFFER_TIMES: (Millis, Millis) = (Millis::from_mins(30), Millis::from_mins(24 * 60));

/// The result of a buyer's turn.
enum Turn {
    Offered,
    /// It is the turn of the next buyer in their line.
    Passed,
    /// Nobody in their line is within the limit of their address or network.
    LineIsFull,
    NoMatchingSeats,
}

impl Transaction<'_> {
    /// Offers free seats to all buyers on the list who can use them now, in the order of their
    /// turns.
    pub(crate) fn offer_seats(&mut self) {
        self.mark_sold_out();
        while core::mem::take(&mut self.sale.waitlist.is_outdated) && self.has_offers() {
            let levels = (0..self.sale.terms.prices.len() as u16).map(LevelIndex);
            let tiers = levels.flat_map(|level| self.sale.remaining_tiers(level));
            let prices = tiers.map(|tier| tier.price).collect();
            let limits = (self.sale.terms.per_user_limit, self.sale.terms.abandoned_holds_max);
            self.sale.waitlist.lines.update(prices, limits, self.now.steady);
            let mut turns: BTreeMap<Waiting, Line> = self.sale.waitlist.lines.firsts().collect();
            let mut unfit = BTreeSet::new();
            while let Some((next, line)) = turns.pop_first() {
                if unfit.contains(&(line.quantity, line.levels)) {
                    continue;
                }
                match self.take_turn(next, line) {
                    // The offer changed a price, so somebody who comes first may be able to use
                    // seats now.
                    Turn::Offered if self.sale.waitlist.is_outdated || !self.has_offers() => break,
                    Turn::Offered | Turn::Passed => turns
                        .extend(self.sale.waitlist.lines.next(line, next).map(|next| (next, line))),
                    Turn::LineIsFull => {}
                    Turn::NoMatchingSeats => _ = unfit.insert((line.quantity, line.levels)),
                }
            }
        }
    }

    /// Whether somebody waits, and there is something to offer.
    fn has_offers(&self) -> bool {
        let list = &self.sale.waitlist;
        let is_served =
            !list.lines.order().is_empty() && self.sale.queue().is_none_or(Queue::serves_waitlist);
        is_served
            && self.check_on_sale(list.sales_end).is_ok()
            && self.sale.has_ordinary_on_sale(self.now.clock)
    }

    /// Offers seats to a buyer. One who is over a limit is set aside, so that the next release does
    /// not look at them again.
    fn take_turn(&mut self, next: Waiting, line: Line) -> Turn {
        let Some(entry) = self.sale.waitlist.buyers.get(&next.user).copied() else {
            return Turn::Passed;
        };
        self.sale.waitlist.lines.checks += 1;
        if let Some(obstacle) = self.obstacle(&entry) {
            self.sale.waitlist.lines.rest(next, obstacle);
            return Turn::Passed;
        }

        let origin = self.sale.origin_of(next.user, &entry.bounds, true);
        if let Some((origin, full)) = origin
            .and_then(|origin| Some((origin, self.sale.full_origin(origin, next.quantity)?.key)))
        {
            if line.origin == Some(full) || line.origin == Some(origin.0) {
                return Turn::LineIsFull;
            }
            self.sale.waitlist.lines.line_up(next, Some(full));
            return Turn::Passed;
        }
        match self.seats_for(next.quantity, self.sale.waitlist.lines.highest_price(line)) {
            Ok(picked) => self.make_offer(entry, picked).map_or(Turn::Passed, |()| Turn::Offered),
            Err(_) => Turn::NoMatchingSeats,
        }
    }

    /// Why a buyer cannot hold seats now, whatever is free.
    fn obstacle(&self, entry: &WaitlistEntry) -> Option<Obstacle> {
        let Waiting { user, quantity, .. } = entry.waiting;
        let has = self.sale.user_count(user);
        if let Some(until) = has
            .lapses
            .waits_until(self.sale.terms.abandoned_holds_max)
            .filter(|until| *until > self.now.steady)
        {
            return Some(Obstacle::Lapses(until));
        }
        let within = self
            .check_user_limit(user, quantity)
            .and_then(|()| self.check_unpaid_limit(&entry.bounds, has, quantity));
        within.is_err().then(|| Obstacle::Limit(self.sale.counted_seats(user, None).person))
    }

    fn make_offer(&mut self, entry: WaitlistEntry, picked: Picked) -> Result<(), Rejection> {
        let event = self.sale.id;
        let user = entry.waiting.user;
        // The same on every replica. Offers to one buyer at the same time differ in the number of
        // holds.
        let hash = RecordHasher::new(OFFER)
            .u128(event.0)
            .u128(user.0)
            .u64(self.now.steady.0)
            .u64(self.sale.holds.len() as u64)
            .finish();
        let hold = HoldId::new(self.now.at.as_millis(), event.slot(), hash);
        self.create_hold(
            &Buyer {
                hold,
                user,
                expect_total: None,
                bounds: entry.bounds,
                is_offer: true,
                replaces: None,
            },
            picked,
            None,
        )?;
        self.set_waitlist_entry(user, Some(WaitlistEntry { offer: Some(hold), ..entry }));
        self.deliver(user, [Delivery::SeatsHeld { user, event, hold, is_revoked: false }]);
        Ok(())
    }

    /// How long a new offer lasts. It ends with the sale, but leaves as much time to pay as any
    /// other hold. Until most seats are paid for, it lasts no longer than a hold: otherwise anyone
    /// could hold all seats, and release them to their own entries for a day.
    pub(crate) fn offer_time(&self) -> Millis {
        let terms = &self.sale.terms;
        let left = self.sale.waitlist.sales_end.map(|end| end.since(self.now.clock));
        let usual =
            Millis(left.map_or(0, |left| left.0 / OFFER_PARTS)).clamp(OFFER_TIMES.0, OFFER_TIMES.1);
        let totals = &self.sale.totals;
        let is_mostly_sold =
            self.sale.sold_directly() > totals.held.saturating_add(totals.available);
        let longest = if is_mostly_sold {
            left.map_or(Millis(u64::MAX), |left| left.max(terms.hold_ttl))
        } else {
            terms.hold_ttl
        };
        terms.offer_ttl.unwrap_or(usual).min(longest)
    }

    /// The best free seats for a party, or places of an area if no seats fit.
    pub(crate) fn seats_for(&mut self, quantity: u32, max_price: u64) -> Result<Picked, Rejection> {
        let choice = Choice::Best {
            quantity,
            section: None,
            max_price: Some(max_price),
            split: false,
            accessible: false,
        };
        self.best(&choice, None, true)
    }

    /// Updates the list after a hold that was offered has changed its state.
    pub(crate) fn offer_changed(&mut self, user: UserId, state: HoldState) {
        let entry = self.sale.waitlist.buyers.get(&user).copied();
        match state {
            HoldState::Active | HoldState::Paying => {}
            HoldState::Revoked => {
                self.set_waitlist_entry(
                    user,
                    entry.map(|entry| WaitlistEntry { offer: None, ..entry }),
                );
                if let Some(hold) = entry.and_then(|entry| entry.offer) {
                    self.deliver(
                        user,
                        [Delivery::SeatsHeld { user, event: self.sale.id, hold, is_revoked: true }],
                    );
                }
            }
            HoldState::Converted | HoldState::Released | HoldState::Expired => {
                self.use_up_place(entry.map_or(NO_PLACE, |entry| entry.waiting.position));
                self.set_waitlist_entry(user, None);
            }
        }
    }
}
