//! What an event group knows about its archived events: a stub for each, and the pieces of those
//! that are coming back.

use alloc::collections::BTreeMap;
use alloc::sync::Arc;
use alloc::vec::Vec;

use minicbor::bytes::{ByteSlice, ByteVec};
use minicbor::{CborLen, Decode, Encode};

use crate::codec::{CodecError, read_record};
use crate::command::ArchiveFile;
use crate::digest::{Accumulator, RecordHasher, hash_record};
use crate::ids::{ArchiveId, EventId, OrderId, Slot};
use crate::model::orders::MonthSum;
use crate::seats::records::Counts;
use crate::snapshot::FrameWriter;
use crate::states::SaleState;
use crate::time::Timestamp;

/// The first kind of these snapshot records.
pub(crate) const STUB: u8 = 80;
const PIECE: u8 = 81;
/// The last kind of these snapshot records.
pub(crate) const FENCES: u8 = 82;

/// What stays in memory of an archived event. It also stays when the event comes back, because
/// backups need its files.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct Stub {
    #[n(0)]
    pub event: EventId,
    /// False while the event is back in memory. The fields below are then outdated.
    #[n(1)]
    pub is_archived: bool,
    /// When the event last came back; zero = never.
    #[n(2)]
    pub recalled_at: Timestamp,
    /// The newest file.
    #[n(3)]
    pub file: ArchiveFile,
    /// The files from before the event came back and changed, oldest first.
    #[n(4)]
    pub earlier_files: Vec<ArchiveId>,
    #[n(5)]
    pub state: SaleState,
    #[n(6)]
    pub totals: Counts,
    /// The lowest price at which something was left, in minor units.
    #[n(7)]
    pub from_price: Option<u64>,
    #[n(8)]
    pub has_queue: bool,
    /// The lowest and the highest id of its orders; zeros if it has none.
    #[n(9)]
    pub(super) orders: (OrderId, OrderId),
    /// See [`EventSale::revenue`](crate::seats::EventSale::revenue).
    #[n(10)]
    pub revenue: i64,
    /// The months at the venue in which its orders have movements, such as 203105 for May 2031.
    /// `None` = unknown.
    #[n(11)]
    pub months: Option<Vec<u32>>,
    /// The takings of these months, so that a report needs no file. From feature level 3 on.
    #[n(12)]
    pub sums: Option<Vec<MonthSum>>,
}

/// A file that a stub names. Every replica keeps it, and so do backups.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode)]
pub struct ListedFile {
    #[n(0)]
    pub event: EventId,
    #[n(1)]
    pub id: ArchiveId,
    /// Whether the event's orders are only in this file now. Other files are only needed to restore
    /// an earlier time.
    #[n(2)]
    pub is_needed: bool,
}

impl Stub {
    pub fn has_orders(&self) -> bool {
        self.orders.1 != OrderId(0)
    }

    /// The figures of the sale when it was archived.
    pub fn summary(&self) -> crate::command::SaleSummary {
        crate::command::SaleSummary {
            event: self.event,
            available: self.totals.available,
            from_price: self.from_price,
            sold: self.totals.sold,
            held: self.totals.held,
            capacity: self.totals.total(),
            seats: 0,
            state: self.final_state(),
            opens_at: None,
            has_queue: self.has_queue,
            prices: Vec::new(),
            has_dynamic_pricing: false,
            presale: None,
            from_bundles: None,
            lent: None,
        }
    }

    /// All its files, the newest last.
    pub fn files(&self) -> impl Iterator<Item = ListedFile> + '_ {
        let earlier = self.earlier_files.iter().map(|&id| ListedFile {
            event: self.event,
            id,
            is_needed: false,
        });
        earlier.chain([self.newest_file()])
    }

    pub fn newest_file(&self) -> ListedFile {
        ListedFile { event: self.event, id: self.file.id, is_needed: self.is_archived }
    }
}

/// The stubs of a group. A clone shares them with the original.
#[derive(Clone, Debug, Default)]
pub struct Stubs {
    /// Each slot's stubs, ascending by event. An order's id has the slot of its event.
    by_slot: BTreeMap<Slot, Arc<Vec<Stub>>>,
    /// The pieces that have arrived of each event that is coming back.
    recalls: BTreeMap<EventId, Vec<Arc<[u8]>>>,
    fences: u64,
    digest: Accumulator,
}

impl Stubs {
    /// The stub of an event that is archived, or was once.
    pub fn get(&self, event: EventId) -> Option<&Stub> {
        let stubs = self.by_slot.get(&event.slot())?;
        stubs.binary_search_by_key(&event, |stub| stub.event).ok().map(|place| &stubs[place])
    }

    /// The stub of an event that is archived now.
    pub fn archived(&self, event: EventId) -> Option<&Stub> {
        self.get(event).filter(|stub| stub.is_archived)
    }

    /// All stubs, ascending by slot and then by event.
    pub fn all(&self) -> impl Iterator<Item = &Stub> {
        self.by_slot.values().flat_map(|stubs| stubs.iter())
    }

    /// All files that the group lists.
    pub fn files(&self) -> impl Iterator<Item = ListedFile> + '_ {
        self.all().flat_map(Stub::files)
    }

    /// The archived events that may have this order.
    pub fn covering(&self, order: OrderId) -> impl Iterator<Item = &Stub> {
        let stubs = self.by_slot.get(&order.slot()).into_iter().flat_map(|stubs| stubs.iter());
        stubs.filter(move |stub| {
            stub.is_archived
                && stub.has_orders()
                && (stub.orders.0..=stub.orders.1).contains(&order)
        })
    }

    /// The events of which some pieces have come back.
    pub fn recalls(&self) -> impl Iterator<Item = EventId> + '_ {
        self.recalls.keys().copied()
    }

    /// The offset of the next piece of an event.
    pub fn recalled_bytes(&self, event: EventId) -> usize {
        self.recalls.get(&event).map_or(0, |pieces| pieces.iter().map(|piece| piece.len()).sum())
    }

    /// How often a new replica was announced.
    pub fn fences(&self) -> u64 {
        self.fences
    }

    pub(super) fn fence(&mut self) {
        self.fences = self.fences.saturating_add(1);
    }

    /// Stores a stub in place of the event's previous one.
    pub(super) fn put(&mut self, stub: Stub) {
        self.digest.add(hash_record(STUB, &stub));
        let stubs = Arc::make_mut(self.by_slot.entry(stub.event.slot()).or_default());
        match stubs.binary_search_by_key(&stub.event, |known| known.event) {
            Ok(place) => {
                self.digest.remove(hash_record(STUB, &core::mem::replace(&mut stubs[place], stub)))
            }
            Err(place) => {
                // Stubs are kept for ever, so spare room would be, too.
                stubs.reserve_exact(1);
                stubs.insert(place, stub);
            }
        }
    }

    pub(super) fn add_piece(&mut self, event: EventId, bytes: &[u8]) {
        let pieces = self.recalls.entry(event).or_default();
        self.digest.add(hash_piece(event, pieces.len(), bytes));
        pieces.push(bytes.into());
    }

    /// Removes the pieces of an event, and returns them joined.
    pub(super) fn take_pieces(&mut self, event: EventId) -> Vec<u8> {
        let pieces = self.recalls.remove(&event).unwrap_or_default();
        pieces
            .iter()
            .enumerate()
            .for_each(|(number, piece)| self.digest.remove(hash_piece(event, number, piece)));
        pieces.concat()
    }

    pub(crate) fn accumulator(&self) -> Accumulator {
        let mut digest = self.digest;
        digest.add(if self.fences == 0 { 0 } else { hash_record(FENCES, &self.fences) });
        digest
    }

    /// Whether the digest matches the records, and all pieces are the start of an archived event.
    pub(crate) fn is_consistent(&self) -> bool {
        let mut digest = Accumulator::default();
        self.all().for_each(|stub| digest.add(hash_record(STUB, stub)));
        for (&event, pieces) in &self.recalls {
            pieces
                .iter()
                .enumerate()
                .for_each(|(number, piece)| digest.add(hash_piece(event, number, piece)));
        }
        let is_unfinished = |event| {
            self.archived(event)
                .is_some_and(|stub| self.recalled_bytes(event) < stub.file.bytes as usize)
        };
        digest == self.digest && self.recalls().all(is_unfinished)
    }

    pub(crate) fn write_snapshot(&self, writer: &mut FrameWriter<'_>) {
        self.all().for_each(|stub| writer.record(STUB, stub));
        for (event, pieces) in &self.recalls {
            pieces
                .iter()
                .for_each(|piece| writer.record(PIECE, &(event, <&ByteSlice>::from(&piece[..]))));
        }
        if self.fences > 0 {
            writer.record(FENCES, &self.fences);
        }
    }

    pub(crate) fn read_record(&mut self, kind: u8, bytes: &[u8]) -> Result<(), CodecError> {
        match kind {
            STUB => self.put(read_record(bytes)?),
            PIECE => {
                let (event, piece): (EventId, ByteVec) = read_record(bytes)?;
                self.add_piece(event, &piece);
            }
            _ => self.fences = read_record(bytes)?,
        }
        Ok(())
    }
}

fn hash_piece(event: EventId, number: usize, bytes: &[u8]) -> u128 {
    RecordHasher::new(PIECE.into()).u128(event.0).u64(number as u64).bytes(bytes).finish()
}
