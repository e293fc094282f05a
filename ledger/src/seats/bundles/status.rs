//! A bundle's progress, as staff see it.

use alloc::vec::Vec;

use strum::{IntoStaticStr, VariantNames};

use crate::ids::EventId;
use crate::seats::event::EventSale;

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct BundleStatus {
    pub phase: BundlePhase,
    /// The number of seats and places in its terms.
    pub asked: u32,
    /// How many of them every date has lent, less what staff gave back. It never rises.
    pub capacity: u32,
    /// In the order of the terms.
    pub dates: Vec<DateStatus>,
}

/// A bundle never returns to an earlier phase.
#[derive(Clone, Copy, Debug, PartialEq, Eq, IntoStaticStr, VariantNames)]
#[strum(serialize_all = "snake_case", const_into_str)]
pub enum BundlePhase {
    /// A date has not answered yet. Holds are refused.
    Borrowing,
    /// It has its seats. The sale opens, pauses and closes like any other.
    Selling,
    /// New holds are refused, but live ones may still be paid.
    Stopped,
    /// A date has not got its unsold seats back yet.
    Returning,
    Returned,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct DateStatus {
    pub date: EventId,
    /// The number of seats and places that it lent at first; `None` = it has not lent.
    pub offered: Option<u32>,
    pub is_cancelled: bool,
    /// Whether its loan has ended.
    pub is_returned: bool,
    /// The number of changes of orders that it has not acknowledged.
    pub pending: u64,
}

impl EventSale {
    /// `None` unless the event is a bundle.
    pub fn bundle_status(&self) -> Option<BundleStatus> {
        let book = self.bundle_book.as_deref()?;
        let phase = match () {
            () if self.is_borrowing() => BundlePhase::Borrowing,
            () if !book.head.is_stopped => BundlePhase::Selling,
            () if !self.has_made_last_sale() => BundlePhase::Stopped,
            () if book.dates.iter().all(|date| date.is_returned) => BundlePhase::Returned,
            () => BundlePhase::Returning,
        };
        let dates = book.dates.iter().map(|known| DateStatus {
            date: known.date,
            offered: known.offered,
            is_cancelled: known.is_cancelled,
            is_returned: known.is_returned,
            pending: book.pending(known),
        });
        Some(BundleStatus {
            phase,
            asked: self.bundle()?.places.count(),
            capacity: book.head.places.count(),
            dates: dates.collect(),
        })
    }
}
