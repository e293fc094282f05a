//! Blocks on lent seats. Each side keeps its own, and tells the other.
//!
//! A date records a block on a lent seat, which stays lent and comes back blocked. The bundle does
//! not sell that seat meanwhile. The bundle's own blocks reach all its dates with the end of the
//! loans: until then, no date can sell those seats.

use alloc::collections::BTreeSet;
use alloc::vec::Vec;

use minicbor::{CborLen, Decode, Encode};

use super::loans::Loan;
use crate::command::BundleAction;
use crate::feature_level::FeatureLevel;
use crate::ids::EventId;
use crate::model::bundles::Places;
use crate::model::plan::SeatIndex;
use crate::outcome::Rejection;
use crate::seats::event::EventSale;
use crate::seats::second_level;
use crate::seats::transaction::Transaction;
use crate::states::SaleState;

/// The lent seats that a date has blocked, as its bundle knows them.
#[derive(Clone, Debug, Encode, Decode, CborLen)]
pub(crate) struct DateBlocks {
    #[n(0)]
    date: EventId,
    #[n(1)]
    version: u32,
    /// Ascending.
    #[n(2)]
    pub(crate) seats: Vec<SeatIndex>,
}

/// The date's side.
impl EventSale {
    /// What a bundle can still sell of a loan. Reads all of its seats.
    pub fn kept_places(&self, loan: &Loan) -> Places {
        let mut places = self.unsold_places(loan);
        places.seats.retain(|&seat| !self.blocked.contains(seat));
        places
    }

    /// The loans whose bundles do not know the present blocks. Those of a cancelled date bind none.
    pub(super) fn unreported_blocks(&self) -> impl Iterator<Item = &Loan> {
        let is_cancelled = self.head.state == SaleState::Cancelled;
        self.loans
            .open()
            .filter(move |loan| loan.blocks_version > loan.reported_version && !is_cancelled)
    }

    /// The action that tells a loan's bundle.
    pub(super) fn blocks_of(&self, loan: &Loan) -> BundleAction {
        BundleAction::DateBlocked {
            date: self.id,
            version: loan.blocks_version.unwrap_or(0),
            seats: self.blocked.iter().filter(|&seat| loan.places.has_seat(seat)).collect(),
        }
    }
}

/// The bundle's side.
impl EventSale {
    /// Whether the event is a bundle, and one of its dates has blocked this seat.
    pub(crate) fn is_blocked_at_date(&self, seat: SeatIndex) -> bool {
        self.date_blocks().iter().any(|date| date.seats.binary_search(&seat).is_ok())
    }

    /// The blocks that the end of a loan takes to its date; `None` if there are none.
    pub(super) fn blocks_for_dates(&self, feature_level: FeatureLevel) -> Option<Vec<SeatIndex>> {
        let seats = Vec::from_iter(self.blocked.iter());
        (!seats.is_empty() && !second_level::keeps_blocks_out_of_loans(feature_level))
            .then_some(seats)
    }

    /// Those of these seats that nobody has, and that are not killed.
    pub(crate) fn unowned(&self, seats: impl Iterator<Item = SeatIndex>) -> Vec<SeatIndex> {
        seats
            .filter(|&seat| self.cells.get(seat.0 as usize) == Some(self.free_cell(seat)))
            .collect()
    }

    fn date_blocks(&self) -> &[DateBlocks] {
        self.bundle_book.as_ref().and_then(|book| book.head.date_blocks.as_deref()).unwrap_or(&[])
    }
}

impl Transaction<'_> {
    /// Notes that blocks were set or lifted, in each loan that has one of these seats.
    pub(crate) fn note_blocks_in_loans(&mut self, seats: &[SeatIndex]) {
        let loans = seats.iter().filter_map(|&seat| self.sale.loans.of_seat(seat));
        for bundle in BTreeSet::from_iter(loans.map(|loan| loan.bundle)) {
            self.change_loan(bundle, |loan| {
                loan.blocks_version = Some(loan.blocks_version.unwrap_or(0).saturating_add(1));
            });
        }
    }

    pub(super) fn mark_blocks_reported(&mut self, bundle: EventId, version: u32) {
        if self.sale.loan(bundle).is_some() {
            self.change_loan(bundle, |loan| {
                loan.reported_version =
                    loan.reported_version.max(loan.blocks_version.min(Some(version)));
            });
        }
    }

    /// Takes a date's newer blocks. As with any block, holds of these seats end. A seat that is
    /// sold, reserved or being paid is blocked when it comes back.
    pub(super) fn record_date_blocks(
        &mut self,
        date: EventId,
        version: u32,
        seats: &[SeatIndex],
    ) -> Result<(), Rejection> {
        let (_, progress) = self.sale.progress(date)?;
        let mut known = self.sale.date_blocks().iter();
        if !progress.is_cancelled && !known.any(|one| one.date == date && one.version >= version) {
            self.set_date_blocks(DateBlocks { date, version, seats: seats.to_vec() });
        }
        Ok(())
    }

    pub(super) fn lift_date_blocks(&mut self, date: EventId) {
        if self.sale.date_blocks().iter().any(|known| known.date == date) {
            self.set_date_blocks(DateBlocks { date, version: u32::MAX, seats: Vec::new() });
        }
    }

    fn set_date_blocks(&mut self, new: DateBlocks) {
        let is_new = |seat: &SeatIndex| {
            !self.sale.is_blocked_at_date(*seat)
                && !self.sale.blocked.contains(*seat)
                && !self.sale.is_reserved(*seat)
        };
        let added: Vec<_> = new.seats.iter().copied().filter(is_new).collect();
        self.revoke_holds_of(&added);

        let old = self.sale.date_blocks().iter().filter(|known| known.date == new.date);
        let mut seats = self.sale.unowned(old.chain([&new]).flat_map(|one| &one.seats).copied());
        seats.sort_unstable();
        seats.dedup();
        self.change_bundle_head(|head| {
            let all = head.date_blocks.get_or_insert_default();
            all.retain(|known| known.date != new.date);
            all.push(new);
        });
        let unchanged = self.sale.unowned(seats.iter().copied());
        seats.retain(|seat| unchanged.binary_search(seat).is_err());
        self.release_wave(|tx| tx.free_seats(seats));
    }
}
