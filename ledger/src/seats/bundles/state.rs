//! The records that a bundle has besides those of any sale.

use alloc::sync::Arc;
use alloc::vec::Vec;

use minicbor::{CborLen, Decode, Encode};

use super::blocks::DateBlocks;
use crate::cow::CowQueue;
use crate::digest::{Accumulator, RecordHasher};
use crate::ids::{EventId, OrderId};
use crate::model::bundles::{BundleTerms, DateSet, Places};
use crate::outcome::Rejection;
use crate::seats::booking::lifecycle::not_found;
use crate::seats::event::EventSale;
use crate::seats::transaction::Transaction;

const HEAD: u32 = 150;
const DATE: u32 = 151;
const LOG_ENTRY: u32 = 152;

#[derive(Clone, Debug)]
pub(crate) struct BundleBook {
    pub(crate) head: BundleHead,
    /// In the order of the terms.
    pub(crate) dates: Vec<DateProgress>,
    /// The orders whose parts were issued or ended, from the first entry that a date lacks.
    pub(crate) log: CowQueue<OrderId>,
}

#[derive(Clone, Debug, Encode, Decode, CborLen)]
pub(crate) struct BundleHead {
    /// What it asked for and every date has lent so far, less what staff gave back. All other seats
    /// are killed.
    #[cbor(n(0), with = "crate::codec::shared")]
    pub(crate) places: Arc<Places>,
    /// Final.
    #[n(1)]
    pub(crate) is_stopped: bool,
    /// The dates that were not played when the bundle was cancelled.
    #[n(2)]
    pub(crate) called_off: DateSet,
    /// One for each date that has ever blocked a lent seat.
    #[n(3)]
    pub(crate) date_blocks: Option<Vec<DateBlocks>>,
}

/// What a bundle knows about one of its dates.
#[derive(Clone, Copy, Debug, Encode, Decode, CborLen)]
pub(crate) struct DateProgress {
    #[n(0)]
    pub(crate) date: EventId,
    /// The number of seats and places that it lent at first; `None` = it has not lent.
    #[n(1)]
    pub(crate) offered: Option<u32>,
    /// The number that it still lends, as far as it has confirmed that.
    #[n(2)]
    pub(crate) lent: u32,
    /// The number of the last log entry that it has acknowledged.
    #[n(3)]
    pub(crate) cursor: u64,
    #[n(4)]
    pub(crate) is_cancelled: bool,
    /// Whether its loan has ended.
    #[n(5)]
    pub(crate) is_returned: bool,
}

impl BundleBook {
    pub(crate) fn new(terms: &BundleTerms) -> Self {
        let dates = terms.dates.iter().map(|&date| DateProgress {
            date,
            offered: None,
            lent: 0,
            cursor: 0,
            is_cancelled: false,
            is_returned: false,
        });
        let head = BundleHead {
            places: Arc::new(terms.places.clone()),
            is_stopped: false,
            called_off: DateSet::NONE,
            date_blocks: None,
        };
        Self::with_empty_log(head, dates.collect())
    }

    pub(crate) fn with_empty_log(head: BundleHead, dates: Vec<DateProgress>) -> Self {
        let log = CowQueue::starting_at(lowest_cursor(&dates).saturating_add(1));
        Self { head, dates, log }
    }

    pub(crate) fn has_borrowed(&self) -> bool {
        self.dates.iter().all(DateProgress::has_answered)
    }

    pub(crate) fn cancelled_dates(&self) -> DateSet {
        DateSet::at((0..self.dates.len()).filter(|&at| self.dates[at].is_cancelled))
    }

    /// The number of log entries that a date has not acknowledged.
    pub(crate) fn pending(&self, date: &DateProgress) -> u64 {
        self.log.next_number().saturating_sub(1).saturating_sub(date.cursor)
    }

    /// The first date that has an open loan, or lacks an order.
    pub(crate) fn unsettled_date(&self) -> Option<&DateProgress> {
        self.dates.iter().find(|date| !date.is_returned || self.pending(date) > 0)
    }

    /// Adds every record to a digest.
    pub(crate) fn add_hashes(&self, event: EventId, digest: &mut Accumulator) {
        digest.add(hash_head(event, &self.head));
        self.dates.iter().for_each(|date| digest.add(hash_date(event, date)));
        for (&order, number) in self.log.iter().zip(self.log.first_number()..=u64::MAX) {
            digest.add(hash_log_entry(event, number, order));
        }
    }
}

impl DateProgress {
    /// A cancelled date lends nothing, and the bundle does not wait for it.
    pub(crate) fn has_answered(&self) -> bool {
        self.offered.is_some() || self.is_cancelled
    }
}

impl EventSale {
    /// `None` unless the event is a bundle.
    pub fn bundle(&self) -> Option<&BundleTerms> {
        self.terms.bundle.as_deref()
    }

    /// Fails unless the event is a bundle with this date.
    pub(super) fn progress(&self, date: EventId) -> Result<(&BundleBook, DateProgress), Rejection> {
        let book = self.bundle_book.as_deref().ok_or_else(|| not_found("bundle"))?;
        let known = book.dates.iter().find(|known| known.date == date);
        Ok((book, *known.ok_or_else(|| not_found("date"))?))
    }
}

impl Transaction<'_> {
    pub(super) fn change_bundle_head(&mut self, change: impl FnOnce(&mut BundleHead)) {
        let Some(book) = &mut self.sale.bundle_book else { return };
        self.digest.remove(hash_head(self.sale.id, &book.head));
        change(&mut book.head);
        self.digest.add(hash_head(self.sale.id, &book.head));
    }

    pub(super) fn set_progress(&mut self, new: DateProgress) {
        let mut dates = self.sale.bundle_book.iter_mut().flat_map(|book| &mut book.dates);
        let Some(known) = dates.find(|known| known.date == new.date) else { return };
        self.digest.remove(hash_date(self.sale.id, known));
        *known = new;
        self.digest.add(hash_date(self.sale.id, known));
    }
}

/// The number of the last log entry that every date has.
pub(crate) fn lowest_cursor(dates: &[DateProgress]) -> u64 {
    dates.iter().map(|date| date.cursor).min().unwrap_or(0)
}

pub(super) fn hash_log_entry(event: EventId, number: u64, order: OrderId) -> u128 {
    RecordHasher::new(LOG_ENTRY).u128(event.0).u64(number).u128(order.0).finish()
}

fn hash_head(event: EventId, head: &BundleHead) -> u128 {
    RecordHasher::new(HEAD).u128(event.0).record(head).finish()
}

fn hash_date(event: EventId, date: &DateProgress) -> u128 {
    RecordHasher::new(DATE).u128(event.0).record(date).finish()
}
