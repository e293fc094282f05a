//! Snapshot records of promo codes and allocations. They come before holds and orders, from which
//! the uses of codes are recomputed.

use alloc::sync::Arc;
use alloc::vec::Vec;

use crate::codec::{CodecError, read_record};
use crate::model::plan::SeatIndex;
use crate::model::promos::AllocationIndex;
use crate::seats::booking::promos::{Promo, PromoBook};
use crate::seats::event::EventSale;
use crate::seats::records::Cell;
use crate::snapshot::FrameWriter;

/// The first kind of these records.
pub(super) const ALLOCATIONS: u8 = 50;
const MEMBERS: u8 = 51;
/// The last kind of these records.
pub(super) const CODES: u8 = 52;

/// Most seats in one record.
const MEMBERS_CHUNK: usize = 8192;

pub(super) fn write(book: &PromoBook, writer: &mut FrameWriter<'_>) {
    book.allocations.iter().for_each(|allocation| writer.record(ALLOCATIONS, allocation));
    let members = book.members.sorted();
    for number in 0..book.allocations.len() as u16 {
        let own =
            members.iter().filter(|(_, allocation)| allocation.0 == number).map(|(seat, _)| **seat);
        let own: Vec<u32> = own.collect();
        for seats in own.chunks(MEMBERS_CHUNK) {
            writer.record(MEMBERS, &(AllocationIndex(number), seats));
        }
    }
    book.codes.iter().for_each(|promo| writer.record(CODES, promo));
}

pub(super) fn read(sale: &mut EventSale, kind: u8, bytes: &[u8]) -> Result<(), CodecError> {
    let book = &mut sale.promos;
    match kind {
        ALLOCATIONS => {
            Arc::make_mut(&mut book.allocations).push(read_record(bytes)?);
            Ok(())
        }
        MEMBERS => read_members(sale, read_record(bytes)?),
        CODES => {
            let mut promo: Promo = read_record(bytes)?;
            promo.allocation = match promo.terms.allocation.as_deref() {
                None => None,
                Some(name) => Some(
                    book.allocation(name)
                        .ok_or_else(|| CodecError::broken("a code of an unknown allocation"))?,
                ),
            };
            book.push(promo);
            Ok(())
        }
        _ => Err(CodecError::unknown("a kind of snapshot record")),
    }
}

fn read_members(
    sale: &mut EventSale,
    (allocation, seats): (AllocationIndex, Vec<u32>),
) -> Result<(), CodecError> {
    for seat in seats {
        if !sale.seating.has_seat(SeatIndex(seat))
            || sale.promos.members.insert(seat, allocation).is_some()
        {
            return Err(CodecError::broken("a seat in two allocations, or not in the plan"));
        }
    }
    Ok(())
}

/// Takes the free seats of allocations off sale. Called after all records of the event have been
/// read.
pub(super) fn keep(sale: &mut EventSale) {
    let free: Vec<SeatIndex> = {
        let members = sale.promos.members.sorted().into_iter().map(|(&seat, _)| SeatIndex(seat));
        members.filter(|seat| sale.cells.get(seat.0 as usize) == Some(Cell::FREE)).collect()
    };
    for seat in free {
        sale.cells.set(seat.0 as usize, sale.free_cell(seat));
    }
}
