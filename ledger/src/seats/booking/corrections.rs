//! Corrections of a sale after it was created: its terms, and the capacity of its areas. Those of
//! prices are in `reprice`.
//!
//! A correction applies to what happens next. Holds and tickets keep their prices and deadlines,
//! and stay valid above a lower limit.

use alloc::format;
use alloc::sync::Arc;

use super::lifecycle::not_found;
use crate::command::{NO_DATE, SaleTerms};
use crate::model::plan::AreaIndex;
use crate::outcome::{Rejection, SeatOutcome};
use crate::seats::event::EventSale;
use crate::seats::first_level;
use crate::seats::hashes;
use crate::seats::payments::pay::wrong;
use crate::seats::transaction::Transaction;
use crate::states::{SaleState, SeatState};
use crate::time::Timestamp;

impl EventSale {
    /// Whether buyers could hold seats at some time up to `clock`.
    pub fn has_opened(&self, clock: Timestamp) -> bool {
        self.head.state != SaleState::Published
            && self.terms.opens_at.is_none_or(|opens_at| opens_at <= clock)
    }

    /// Whether someone relies on the terms, because seats are held or sold. Imported tickets were
    /// bought under other terms.
    pub fn has_buyers(&self) -> bool {
        self.totals.held > 0 || self.sold_directly() > self.imports.valid
    }
}

fn waits_for_date(terms: &SaleTerms, start: Timestamp) -> bool {
    terms.moves.is_some() && start == NO_DATE
}

/// What buyers under the `old` terms can rely on. The group knows no time zones, so after a new
/// start it takes fixed deadlines from the `new` terms.
fn promised_terms(old: &SaleTerms, new: &SaleTerms, start: Timestamp) -> SaleTerms {
    let mut promised = old.clone();
    if new.moves != old.moves || waits_for_date(new, start) {
        promised.refunds.until = old.refunds.until.and(Some(new.refunds.deadline(start)));
        if let (Some(kept), Some(moved)) = (&mut promised.exchange, new.exchange)
            && kept.until.is_some()
        {
            kept.until = moved.until;
            kept.before_start = moved.before_start;
        }
    }
    promised
}

impl Transaction<'_> {
    /// Takes newer terms. It never refuses them, because the catalog has stored them already. The
    /// node that wrote them has checked them against this sale, but the sale may have opened or
    /// found a buyer since. Then the opening and better terms of refund and exchange stay.
    pub(crate) fn correct_terms(&mut self, new: &SaleTerms, start: Timestamp) -> SeatOutcome {
        let old = self.sale.terms.clone();
        if new.version <= old.version {
            return SeatOutcome::Done;
        }

        let mut terms = SaleTerms {
            currency: old.currency,
            prices: old.prices.clone(),
            pricing: old.pricing.clone(),
            refunds_opened_at: old.refunds_opened_at,
            progress: old.progress,
            dates: old.dates.clone(),
            bundle: self.sale.corrected_bundle(new),
            ..new.clone()
        };
        terms.ticket_types.extend(old.ticket_types.iter().skip(new.ticket_types.len()).cloned());
        let promised = promised_terms(&old, new, start);
        if self.sale.has_buyers() && !new.refunds.is_as_good_as(&promised.refunds, start) {
            terms.refunds = promised.refunds;
        }
        if self.sale.has_buyers() && !new.keeps_exchange_of(&promised, start) {
            terms.exchange = promised.exchange;
        }
        let undoes_scans = terms.entry.scans_from != old.entry.scans_from;
        let is_postponed = undoes_scans || terms.entry.kept_at != old.entry.kept_at;
        let is_improved = !promised.refunds.is_as_good_as(&terms.refunds, start);
        if (is_postponed || is_improved) && !first_level::records_no_times(self.feature_level) {
            terms.refunds_opened_at = Some(self.now.at);
        }
        // The terms that come with the new date have these deadlines again.
        if waits_for_date(new, start) {
            terms.refunds.until = terms.refunds.until.and(Some(NO_DATE));
            terms.entry.transfer_until = None;
        }
        if self.sale.has_opened(self.now.clock) {
            terms.opens_at = old.opens_at;
            terms.opens_by_hand = old.opens_by_hand;
        }

        let has_moved = (terms.opens_at, terms.opens_by_hand) != (old.opens_at, old.opens_by_hand);
        let state = self.sale.head.state;
        let next = match state {
            SaleState::Published if has_moved && !terms.opens_by_hand => SaleState::OnSale,
            SaleState::OnSale if has_moved && terms.opens_by_hand => SaleState::Published,
            _ => state,
        };
        if undoes_scans {
            self.undo_all_scans();
        }
        if let Some(bundle) = terms.bundle.as_ref().filter(|_| state != SaleState::Cancelled) {
            self.report_end_of_renewals(old.bundle.as_ref().map(|old| old.until), bundle.until);
        }
        self.set_terms(terms);

        // Only a scheduled sale announces a new opening. Any other state would be reported as if it
        // had just begun.
        if has_moved && (next != state || next == SaleState::OnSale) {
            self.set_sale(next);
        }
        if has_moved {
            self.record_opening();
            self.start_prices();
        }
        self.sale.waitlist.is_outdated = true;
        SeatOutcome::Done
    }

    pub(crate) fn set_terms(&mut self, terms: SaleTerms) {
        self.digest.remove(self.sale.head_hash());
        self.sale.head.terms_hash = hashes::terms(self.sale.id, self.sale.plan_hash, &terms);
        self.sale.terms = Arc::new(terms);
        self.digest.add(self.sale.head_hash());
    }

    /// Adds places to an area, or removes free ones. Those of a bundle go back to its dates.
    pub(crate) fn set_capacity(
        &mut self,
        area: AreaIndex,
        capacity: u32,
    ) -> Result<SeatOutcome, Rejection> {
        if self.sale.head.state == SaleState::Cancelled {
            return Err(Rejection::InvalidSaleTransition { state: SaleState::Cancelled });
        }
        let cell = *self.sale.areas.get(usize::from(area.0)).ok_or_else(|| not_found("area"))?;
        self.sale.check_within_loans(area, capacity)?;
        let taken = cell.capacity.saturating_sub(cell.available);
        if capacity < taken {
            return Err(wrong(&format!(
                "{taken} places of the area are sold, held or set aside: the capacity \
                 cannot be lower"
            )));
        }

        // Places enter and leave the sale as blocked ones, so that all counters follow.
        if capacity > cell.capacity {
            let added = capacity - cell.capacity;
            self.sale
                .totals
                .total()
                .checked_add(added)
                .ok_or_else(|| wrong("the event would have too many places"))?;
            self.resize_area(area, capacity, |blocked| blocked.saturating_add(added));
            self.release_wave(|tx| {
                tx.move_places(area, SeatState::Blocked, SeatState::Available, added)
            });
        } else if capacity < cell.capacity {
            let removed = cell.capacity - capacity;
            self.move_places(area, SeatState::Available, SeatState::Blocked, removed);
            self.resize_area(area, capacity, |blocked| blocked.saturating_sub(removed));
            self.shrink_bundle_to(area, capacity);
        }
        Ok(SeatOutcome::Done)
    }

    fn resize_area(&mut self, area: AreaIndex, capacity: u32, blocked: impl Fn(u32) -> u32) {
        let event = self.sale.id;
        let Some(cell) = self.sale.areas.get_mut(usize::from(area.0)) else { return };
        self.digest.remove(hashes::area(event, area, cell));
        cell.capacity = capacity;
        cell.blocked = blocked(cell.blocked);
        self.digest.add(hashes::area(event, area, cell));
        self.sale.totals.blocked = blocked(self.sale.totals.blocked);
        let level = &mut self.sale.levels[usize::from(self.sale.seating.area_level(area).0)];
        level.blocked = blocked(level.blocked);
    }
}
