//! Snapshot records of prices that change. The record of a level comes before its changes. The
//! numbers of taken places are recomputed.

use crate::codec::{CodecError, read_record};
use crate::model::plan::LevelIndex;
use crate::model::pricing::PriceChange;
use crate::seats::booking::prices::PriceBook;
use crate::seats::event::EventSale;
use crate::snapshot::FrameWriter;

/// The first kind of these records.
pub(super) const LEVELS: u8 = 55;
/// The last kind of these records.
pub(super) const CHANGES: u8 = 56;

pub(super) fn write(book: &PriceBook, writer: &mut FrameWriter<'_>) {
    for (number, level) in (0_u16..).zip(&book.levels) {
        writer.record(LEVELS, level);
        level
            .changes
            .iter()
            .for_each(|change| writer.record(CHANGES, &(LevelIndex(number), change)));
    }
}

pub(super) fn read(sale: &mut EventSale, kind: u8, bytes: &[u8]) -> Result<(), CodecError> {
    let levels = &mut sale.prices.levels;
    match kind {
        LEVELS => {
            levels.push(read_record(bytes)?);
            Ok(())
        }
        _ => {
            let (number, change): (LevelIndex, PriceChange) = read_record(bytes)?;
            let own = usize::from(number.0) + 1 == levels.len();
            let level = levels
                .last_mut()
                .filter(|_| own)
                .ok_or_else(|| CodecError::broken("a price change without its price level"))?;
            level.changes.push(change);
            Ok(())
        }
    }
}

/// Called after all records of an event have been read. Either all levels have a price record, or
/// none needs one.
pub(super) fn check(sale: &EventSale) -> Result<(), CodecError> {
    let fits = match sale.prices.levels.len() {
        0 => PriceBook::new(&sale.terms).is_fixed(),
        count => count == sale.terms.prices.len(),
    };
    if fits { Ok(()) } else { Err(CodecError::broken("prices that do not match their event")) }
}
