//! How a bundle gets its seats. It starts with those that it asks for, and each date's answer
//! removes what that date lacks.

use alloc::sync::Arc;
use alloc::vec::Vec;

use super::state::DateProgress;
use crate::command::BlockAction;
use crate::ids::EventId;
use crate::model::bundles::Places;
use crate::model::plan::{AreaIndex, SeatIndex};
use crate::outcome::Rejection;
use crate::seats::event::EventSale;
use crate::seats::transaction::Transaction;

impl EventSale {
    /// Whether the event is a bundle that has not asked for this seat, or did not get it.
    pub(crate) fn is_outside_bundle(&self, seat: SeatIndex) -> bool {
        self.bundle_book.as_ref().is_some_and(|book| !book.head.places.has_seat(seat))
    }

    /// The number of those seats.
    pub(crate) fn seats_outside_bundle(&self) -> u32 {
        self.bundle_book.as_ref().map_or(0, |book| {
            self.seating.seat_count().saturating_sub(book.head.places.seats.len() as u32)
        })
    }
}

impl Transaction<'_> {
    /// Only a date's first answer counts.
    pub(super) fn record_loan(&mut self, date: EventId, lent: &Places) -> Result<(), Rejection> {
        let (book, known) = self.sale.progress(date)?;
        if known.has_answered() || book.head.is_stopped {
            return Ok(());
        }

        let common = book.head.places.intersection(lent);
        if common != *book.head.places {
            self.change_bundle_head(|head| head.places = Arc::new(common));
            self.remove_places_outside_bundle()?;
        }
        self.set_progress(DateProgress {
            offered: Some(lent.count()),
            lent: lent.count(),
            ..known
        });
        Ok(())
    }

    pub(super) fn record_reduction(&mut self, date: EventId, count: u32) -> Result<(), Rejection> {
        let (_, known) = self.sale.progress(date)?;
        self.set_progress(DateProgress { lent: known.lent.min(count), ..known });
        Ok(())
    }

    /// The bundle goes on with its other dates, and returns each ticket's part of this one.
    pub(super) fn record_cancelled_date(&mut self, date: EventId) -> Result<(), Rejection> {
        let (_, known) = self.sale.progress(date)?;
        if !known.is_cancelled {
            self.set_progress(DateProgress { is_cancelled: true, ..known });
            self.lift_date_blocks(date);
            self.fill_backlog();
        }
        Ok(())
    }

    /// Kills the seats that a bundle does not have, and resizes its areas. Nothing is in the way,
    /// because it refuses holds, allocations and new capacities while it borrows.
    pub(crate) fn remove_places_outside_bundle(&mut self) -> Result<(), Rejection> {
        let Some(book) = &self.sale.bundle_book else { return Ok(()) };
        let places = book.head.places.clone();
        let seats = (0..self.sale.seating.seat_count()).map(SeatIndex);
        let outside: Vec<_> = seats.filter(|&seat| !places.has_seat(seat)).collect();
        self.block(&outside, BlockAction::Kill)?;

        for area in (0..self.sale.seating.area_count()).map(AreaIndex) {
            self.set_capacity(area, places.in_area(area))?;
        }
        Ok(())
    }
}
