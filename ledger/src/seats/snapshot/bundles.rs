//! Snapshot records of a bundle: its places and dates, and then the entries of its log.

use alloc::boxed::Box;

use crate::codec::{CodecError, read_record};
use crate::seats::bundles::state::{BundleBook, BundleHead};
use crate::seats::event::EventSale;
use crate::seats::records::Cell;
use crate::snapshot::FrameWriter;

/// The first kind of these records.
pub(super) const BOOK: u8 = 90;
/// The last kind of these records.
pub(super) const LOG_ENTRY: u8 = 91;

pub(super) fn write(book: &BundleBook, writer: &mut FrameWriter<'_>) {
    writer.record(BOOK, &(&book.head, &book.dates));
    book.log.iter().for_each(|order| writer.record(LOG_ENTRY, order));
}

pub(super) fn read(sale: &mut EventSale, kind: u8, bytes: &[u8]) -> Result<(), CodecError> {
    let book = sale.bundle_book.as_deref_mut();
    let book = book.ok_or_else(|| CodecError::broken("a bundle's record in another event"))?;
    if kind != BOOK {
        book.log.push(read_record(bytes)?);
        return Ok(());
    }

    // Holds, orders and reservations have taken their seats already.
    let (head, dates): (BundleHead, _) = read_record(bytes)?;
    let blocked = head.date_blocks.iter().flatten().flat_map(|date| &date.seats);
    for seat in sale.unowned(blocked.copied()) {
        sale.cells.set(seat.0 as usize, Cell::BLOCKED);
    }
    sale.bundle_book = Some(Box::new(BundleBook::with_empty_log(head, dates)));
    Ok(())
}
