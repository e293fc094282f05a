//! The content of an archive file: the snapshot records of one event, with a header and a footer.
//! Each frame follows its length in four bytes.
//!
//! Files are never rewritten, so they must not contain a buyer's name, address or words. They leave
//! out the addresses of expired ticket offers, the reasons that buyers gave for refunds, the names
//! and notes of reservations, and ended holds.

use alloc::format;
use alloc::string::String;
use alloc::sync::Arc;
use alloc::vec::Vec;

use super::super::event::EventSale;
use super::super::invariants::check_event;
use super::super::{Reservation, SeatLedger};
use super::{EVENT, finish_event, read_event, read_part, write_event};
use crate::codec::{CodecError, read_record};
use crate::cow::CowMap;
use crate::digest::Digest;
use crate::model::orders::Refund;
use crate::snapshot::{FrameReader, FrameWriter, Header};
use crate::time::Now;

const MACHINE: &str = "archived event";

/// Encodes and decodes the events of a group, without keeping the group locked. It has the group's
/// plans, which files do not contain.
pub struct ArchiveCodec(SeatLedger);

/// An event as the content of its file.
pub struct EncodedEvent {
    /// The same for the same event at any time, so that a second attempt writes the same file.
    pub content: Vec<u8>,
    /// The digest of the event in memory.
    pub digest: Digest,
    /// The digest of the event without what the file leaves out.
    pub file_digest: Digest,
}

impl ArchiveCodec {
    /// Encodes a settled event. Checks that it can be decoded, and that the result meets all
    /// invariants.
    ///
    /// # Errors
    /// A description of what is wrong with the result.
    pub fn encode(&self, sale: &EventSale) -> Result<EncodedEvent, String> {
        let kept = without_personal_data(sale);
        let mut content = Vec::new();
        let file_digest = kept.recount_digest().digest();
        let mut sink = |frame: &[u8]| {
            content.extend_from_slice(&(frame.len() as u32).to_be_bytes());
            content.extend_from_slice(frame);
        };
        let mut writer = FrameWriter::new(
            &mut sink,
            &Header {
                machine: MACHINE,
                now: Now::default(),
                request_limit: 0,
                level: self.0.feature_level,
            },
        );
        write_event(&kept, None, &mut writer);
        writer.finish(file_digest);
        check_event(
            &self.decode(&content, file_digest).map_err(|error| format!("{error}"))?,
            &self.0,
        )?;
        Ok(EncodedEvent { content, digest: sale.recount_digest().digest(), file_digest })
    }

    /// # Errors
    /// When the content is damaged, or the event does not have this digest.
    pub fn decode(&self, content: &[u8], digest: Digest) -> Result<EventSale, CodecError> {
        self.0.decode_event(content, digest)
    }
}

impl SeatLedger {
    pub fn archive_codec(&self) -> ArchiveCodec {
        ArchiveCodec(Self {
            now: self.now,
            feature_level: self.feature_level,
            blobs: self.blobs.clone(),
            ..Self::default()
        })
    }

    pub(in super::super) fn decode_event(
        &self,
        mut content: &[u8],
        digest: Digest,
    ) -> Result<EventSale, CodecError> {
        // After a truncated frame, the reader misses the footer.
        let mut frames = core::iter::from_fn(|| {
            let (length, rest) = content.split_first_chunk::<4>()?;
            let frame;
            (frame, content) = rest.split_at_checked(u32::from_be_bytes(*length) as usize)?;
            Some(frame.to_vec())
        });
        let (mut reader, _) = FrameReader::new(&mut frames, MACHINE)?;
        let mut open = None;
        while let Some((kind, bytes)) = reader.next_record()? {
            match kind {
                EVENT if open.is_none() => open = Some(read_event(self, read_record(bytes)?)?),
                _ => read_part(open.as_mut(), kind, bytes)?,
            }
        }
        let written = reader.finish()?;
        let sale =
            finish_event(open.ok_or_else(|| CodecError::broken("a file without an event"))?)?;
        if written == digest && sale.recount_digest().digest() == digest {
            Ok(sale)
        } else {
            Err(CodecError::broken("the digest of the event does not match"))
        }
    }
}

/// The records of a settled event that its file contains. What is derived from them is outdated.
fn without_personal_data(sale: &EventSale) -> EventSale {
    let mut kept = EventSale { holds: CowMap::new(), ..sale.clone() };
    let offered =
        sale.book.holders.sorted().into_iter().filter(|(_, holder)| holder.offer.is_some());
    for (ticket, _) in offered {
        kept.book.holders.get_mut(ticket).into_iter().for_each(|holder| holder.offer = None);
    }

    for order in sale.orders().filter(|order| order.refunds.iter().any(Refund::has_reason_of_buyer))
    {
        let refunds =
            kept.orders.get_mut(&order.id).into_iter().flat_map(|order| &mut order.refunds);
        refunds
            .filter(|refund| refund.has_reason_of_buyer())
            .for_each(|refund| refund.reason = Arc::default());
    }

    for reservation in sale.reservations() {
        kept.reservations.insert(
            reservation.id,
            Reservation { name: String::new(), note: String::new(), ..reservation.clone() },
        );
    }
    kept
}
