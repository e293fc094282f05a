//! Snapshot records of an event's queue. The record of the queue comes before those of its entries.

use alloc::sync::Arc;

use super::super::event::EventSale;
use super::super::queue::Queue;
use crate::codec::{CodecError, read_record};
use crate::snapshot::FrameWriter;

/// The first kind of these records.
pub(super) const QUEUE: u8 = 70;
const ENTRIES: u8 = 71;
/// The last kind of these records.
pub(super) const BYPASSES: u8 = 72;

pub(super) fn write(queue: &Queue, writer: &mut FrameWriter<'_>) {
    writer.record(QUEUE, queue);
    queue.entries(0).for_each(|entry| writer.record(ENTRIES, entry));
    queue.bypasses.iter().for_each(|person| writer.record(BYPASSES, &person));
}

pub(super) fn read(sale: &mut EventSale, kind: u8, bytes: &[u8]) -> Result<(), CodecError> {
    if kind == QUEUE {
        return match sale.queue.replace(Arc::new(read_record(bytes)?)) {
            None => Ok(()),
            Some(_) => Err(CodecError::broken("a duplicate queue")),
        };
    }

    let queue = sale
        .queue
        .as_mut()
        .map(Arc::make_mut)
        .ok_or_else(|| CodecError::broken("an entry without its queue"))?;
    if kind == ENTRIES {
        queue.push(read_record(bytes)?);
    } else {
        queue.bypasses.insert(read_record(bytes)?);
    }
    Ok(())
}
