//! Snapshot records of gates, ticket holders, entries, conflicts and scans.

use super::super::tickets::{Conflict, Entry, Holder, TicketBook};
use crate::codec::{CodecError, read_record};
use crate::ids::TicketId;
use crate::model::gates::Gate;
use crate::model::tickets::ScanReason;
use crate::snapshot::FrameWriter;

/// The first kind of these records.
pub(super) const GATES: u8 = 40;
const HOLDERS: u8 = 41;
const ENTRIES: u8 = 42;
const CONFLICTS: u8 = 43;
/// The last kind of these records.
pub(super) const SCANS: u8 = 44;

pub(super) fn write(book: &TicketBook, writer: &mut FrameWriter<'_>) {
    book.gates.iter().for_each(|gate| writer.record(GATES, gate));
    book.holders.sorted().into_iter().for_each(|holder| writer.record(HOLDERS, &holder));
    book.entries.sorted().into_iter().for_each(|entry| writer.record(ENTRIES, &entry));
    book.conflicts
        .sorted()
        .into_iter()
        .for_each(|(_, conflict)| writer.record(CONFLICTS, conflict));
    book.scans.sorted().into_iter().for_each(|scan| writer.record(SCANS, &scan));
}

pub(super) fn read(book: &mut TicketBook, kind: u8, bytes: &[u8]) -> Result<(), CodecError> {
    let twice = match kind {
        GATES => {
            let gate: Gate = read_record(bytes)?;
            let twice = book.gate(&gate.name).is_some();
            book.gates.push(gate);
            twice
        }
        HOLDERS => {
            let (ticket, holder): (TicketId, Holder) = read_record(bytes)?;
            book.holders.insert(ticket, holder).is_some()
        }
        ENTRIES => {
            let (ticket, entry): (TicketId, Entry) = read_record(bytes)?;
            book.entries.insert(ticket, entry).is_some()
        }
        CONFLICTS => {
            let conflict: Conflict = read_record(bytes)?;
            book.conflicts.insert(book.conflicts.len() as u32, conflict).is_some()
        }
        SCANS => {
            let (key, conflict): (u64, Option<ScanReason>) = read_record(bytes)?;
            book.scans.insert(key, conflict).is_some()
        }
        _ => return Err(CodecError::unknown("a kind of snapshot record")),
    };
    if twice { Err(CodecError::broken("a duplicate record of a ticket")) } else { Ok(()) }
}
