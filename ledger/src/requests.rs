//! Remembered replies, for idempotency: a retry gets the first reply. The same request id with
//! other content is refused.
//!
//! There are three tables, so that one kind of request cannot displace another:
//!
//! ```text
//!  table       effect of a repeat          kept for     when full
//!  refusals    none, nothing changed       15 minutes   deletes the oldest
//!  creations   would create another one    24 hours     deletes replies older than 10 minutes;
//!                                                       refuses new ones if there are none
//!  changes     none, already in effect     24 hours     deletes the oldest
//! ```
//! Holds are creations. Paying, extending, releasing, refunding and scanning are changes, so they
//! are never refused because a table is full.
//!
//! One index maps a request's id to its table and position, so remembering costs one small map
//! entry and a copy of the reply. If two ids have the same 64-bit hash, only the first is
//! remembered: the second is refused as if the id had been reused.

mod table;

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use crate::codec::{self, CodecError};
use crate::cow::{CowIndex, CowKey};
use crate::digest::{Accumulator, RecordHasher};
use crate::ids::{Request, Slot};
use crate::outcome::{Rejection, Reply};
use crate::snapshot::{FrameWriter, REMEMBERED};
use crate::time::{Millis, Steady};
use minicbor::{CborLen, Decode, Encode};
use table::{Record, Table};

/// How long replies of creations and changes are remembered.
pub const REMEMBERED_FOR: Millis = Millis::from_mins(24 * 60);

/// How long refusals are remembered. Much longer than a duplicate of a request can be in transit.
pub const REFUSED_FOR: Millis = Millis::from_mins(15);

/// How long a creation is remembered even if the table is full.
pub const CREATED_FOR: Millis = Millis::from_mins(10);

/// The default limit for creations, and also for changes. The limit for refusals is a quarter of
/// it.
pub const LIMIT_DEFAULT: u64 = 8_000_000;

/// The average size of a refusal for which the table has room. If refusals are larger, fewer are
/// remembered.
const REFUSAL_BYTES: u64 = 64;

/// The most expired replies of a table that one command deletes. It is more than a command can add,
/// so expired replies do not accumulate.
const FORGET_STEPS: usize = 32;

/// An index entry holds the number of the table above this many bits of the position.
const POSITION_BITS: u32 = 30;

const POSITION_MASK: u32 = (1 << POSITION_BITS) - 1;

const TAG: u32 = 1;

/// The table that remembers a reply.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Kind {
    /// The request was refused, and nothing changed.
    Refusal = 0,
    /// The request created an object. A repeat would create another one.
    Creation = 1,
    /// The request changed an existing object. A repeat has no second effect.
    Change = 2,
}

impl Kind {
    /// All tables, in the order of their numbers.
    pub const ALL: [Self; 3] = [Self::Refusal, Self::Creation, Self::Change];

    /// The name of the table.
    pub const fn table(self) -> &'static str {
        match self {
            Self::Refusal => "refusals",
            Self::Creation => "creations",
            Self::Change => "changes",
        }
    }

    const fn remembered_for(self) -> Millis {
        match self {
            Self::Refusal => REFUSED_FOR,
            Self::Creation | Self::Change => REMEMBERED_FOR,
        }
    }
}

/// A request that must run only once.
#[derive(Clone, Copy, Debug)]
pub struct Write {
    request: Request,
    slot: Slot,
    kind: Kind,
}

impl Request {
    /// Marks a request that creates a new object each time it runs.
    pub const fn creates(self, slot: Slot) -> Write {
        Write { request: self, slot, kind: Kind::Creation }
    }

    /// Marks a request that changes an existing object, so that a repeat has no second effect.
    pub const fn changes(self, slot: Slot) -> Write {
        Write { request: self, slot, kind: Kind::Change }
    }
}

/// A reply in a snapshot.
#[derive(Encode, Decode, CborLen)]
struct Remembered {
    #[n(0)]
    request: Request,
    #[n(1)]
    at: Steady,
    #[n(2)]
    slot: u16,
    #[n(3)]
    table: u8,
    #[cbor(n(4), with = "minicbor::bytes")]
    reply: Vec<u8>,
}

/// The result of a lookup.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Lookup<'a> {
    /// The request is new.
    New,
    /// The request is a repeat. Contains the encoded first reply.
    Replay(&'a [u8]),
    /// The id was used before with another fingerprint.
    Reused,
}

#[derive(Clone, Debug)]
pub struct Requests {
    /// Maps the hash of a request's id to its table and the low bits of its position.
    places: CowIndex,
    tables: [Table; 3],
    limit: u64,
    digest: Accumulator,
    /// The number of replies that each table deleted early because it was full, since this node
    /// built or loaded the state. Not part of the state.
    forgotten_early: [u64; 3],
}

impl Default for Requests {
    fn default() -> Self {
        Self::with_limit(LIMIT_DEFAULT)
    }
}

impl Requests {
    /// An empty set of replies with this limit for creations, the same limit for changes, and a
    /// quarter of it for refusals. The limit must be the same on every replica, because it decides
    /// what is refused and deleted.
    pub fn with_limit(limit: u64) -> Self {
        let tables = [Table::new(24), Table::new(128), Table::new(128)];
        Self {
            places: CowIndex::default(),
            tables,
            limit,
            digest: Accumulator::default(),
            forgotten_early: [0; 3],
        }
    }

    /// The number of replies in a table.
    pub fn len(&self, kind: Kind) -> u64 {
        self.tables[kind as usize].len()
    }

    /// The number of replies that a table deleted early because it was full, counted on this node
    /// since it built or loaded the state.
    pub fn forgotten_early(&self, kind: Kind) -> u64 {
        self.forgotten_early[kind as usize]
    }

    pub fn limit(&self) -> u64 {
        self.limit
    }

    /// Changes the limit. Every replica must do this before it applies anything, with the same
    /// value.
    pub fn set_limit(&mut self, limit: u64) {
        self.limit = limit;
    }

    fn limit_of(&self, kind: Kind) -> u64 {
        let limit = self.limit.min(u64::from(POSITION_MASK));
        if kind == Kind::Refusal { limit.div_ceil(4) } else { limit }
    }

    /// Looks up a request.
    pub fn check(&self, request: Request) -> Lookup<'_> {
        match self.find(request.id.hash64()) {
            None => Lookup::New,
            Some((record, reply)) if record.request() == request => Lookup::Replay(reply),
            _ => Lookup::Reused,
        }
    }

    /// The first reply to a request, marked as replayed; `None` if the request is new.
    ///
    /// # Errors
    /// `RequestReused` if the id was used before with another fingerprint; `WrongState` if this
    /// build cannot decode the first reply.
    pub fn first_reply<O>(
        &self,
        request: Request,
        decode: impl FnOnce(&[u8]) -> Result<Reply<O>, CodecError>,
    ) -> Result<Option<Reply<O>>, Rejection> {
        match self.check(request) {
            Lookup::New => Ok(None),
            Lookup::Reused => Err(Rejection::RequestReused),
            Lookup::Replay(bytes) => match decode(bytes) {
                Ok(first) => Ok(Some(Reply::repeat(first.outcome))),
                Err(error) => Err(Rejection::WrongState {
                    detail: format!("the first reply cannot be decoded: {error}"),
                }),
            },
        }
    }

    /// Decides whether to run a request: `None` = it is new, run it. Otherwise returns the first
    /// reply, marked as replayed.
    ///
    /// # Errors
    /// Like [`Requests::first_reply`], and `RequestsFull` for a creation if its table is full.
    pub fn admit<O>(
        &self,
        write: Write,
        at: Steady,
        decode: impl FnOnce(&[u8]) -> Result<Reply<O>, CodecError>,
    ) -> Result<Option<Reply<O>>, Rejection> {
        match self.first_reply(write.request, decode) {
            Ok(None) if write.kind == Kind::Creation && !self.has_room_for_creation(at) => {
                Err(Rejection::RequestsFull)
            }
            other => other,
        }
    }

    fn has_room_for_creation(&self, at: Steady) -> bool {
        let table = &self.tables[Kind::Creation as usize];
        table.len() < self.limit_of(Kind::Creation)
            || table.oldest().is_some_and(|(record, _)| record.at.plus(CREATED_FOR) <= at)
    }

    /// Remembers the reply to a request that [`Requests::admit`] accepted. `write_reply` appends
    /// the encoded reply. `at` must not go back.
    pub fn remember(
        &mut self,
        write: Write,
        at: Steady,
        was_refused: bool,
        write_reply: impl FnOnce(&mut Vec<u8>),
    ) {
        let kind = if was_refused { Kind::Refusal } else { write.kind };
        let hash64 = write.request.id.hash64();
        if self.find(hash64).is_some() {
            return;
        }
        let table = &mut self.tables[kind as usize];
        self.places.insert(hash64, index_entry(kind, table.positions().end));
        let (record, reply) = table.push(write.request, write.slot, at, write_reply);
        self.digest.add(hash(kind, record, reply));
        while self.is_over_limit(kind) {
            self.forget_oldest(kind);
            self.forgotten_early[kind as usize] += 1;
        }
    }

    fn is_over_limit(&self, kind: Kind) -> bool {
        let table = &self.tables[kind as usize];
        let limit = self.limit_of(kind);
        table.len() > limit
            || (kind == Kind::Refusal && table.len() > 1 && table.bytes() > limit * REFUSAL_BYTES)
    }

    fn forget_oldest(&mut self, kind: Kind) {
        let table = &mut self.tables[kind as usize];
        let Some((record, reply)) = table.oldest() else { return };
        self.digest.remove(hash(kind, record, reply));
        self.places
            .remove(record.request().id.hash64(), index_entry(kind, table.positions().start));
        table.pop();
    }

    /// Deletes expired replies, oldest first, a limited number per call.
    pub fn prune(&mut self, at: Steady) {
        for kind in Kind::ALL {
            for _ in 0..FORGET_STEPS {
                let oldest = self.tables[kind as usize].oldest();
                if oldest.is_none_or(|(record, _)| record.at.plus(kind.remembered_for()) > at) {
                    break;
                }
                self.forget_oldest(kind);
            }
        }
    }

    /// The contribution to the state's digest.
    pub fn accumulator(&self) -> Accumulator {
        self.digest
    }

    /// All replies, table by table, oldest first.
    fn all(&self) -> impl Iterator<Item = (Kind, u64, &Record, &[u8])> {
        let of_table = |kind: Kind| {
            let table = &self.tables[kind as usize];
            table.positions().filter_map(move |position| {
                table.get(position).map(|(record, reply)| (kind, position, record, reply))
            })
        };
        Kind::ALL.into_iter().flat_map(of_table)
    }

    /// Checks all replies and recomputes the digest.
    ///
    /// # Errors
    /// A description of the first broken invariant.
    pub fn check_invariants(&self) -> Result<(), String> {
        let mut digest = Accumulator::default();
        let mut last = (Kind::Refusal, Steady::default());
        let mut count = 0;
        for (kind, position, record, reply) in self.all() {
            let id = record.request().id;
            if self.places.find(id.hash64(), |found| found == index_entry(kind, position)).is_none()
            {
                return Err(format!(
                    "request {:x} is not found at position {position} of {}",
                    id.0,
                    kind.table()
                ));
            }
            if last.0 == kind && record.at < last.1 {
                return Err(format!(
                    "the reply at position {position} of {} is older than the previous one",
                    kind.table()
                ));
            }
            last = (kind, record.at);
            count += 1;
            digest.add(hash(kind, record, reply));
        }

        let expected: u64 = self.tables.iter().map(Table::len).sum();
        if count != expected || self.places.len() as u64 != expected {
            return Err(format!(
                "{} request ids and {count} replies, expected {expected}",
                self.places.len()
            ));
        }
        if digest == self.digest {
            Ok(())
        } else {
            Err(String::from("the digest of the remembered requests does not match"))
        }
    }

    pub(crate) fn write_snapshot(&self, writer: &mut FrameWriter<'_>) {
        for (kind, _, record, reply) in self.all() {
            let request = record.request();
            let reply = reply.to_vec();
            writer.record(
                REMEMBERED,
                &Remembered {
                    request,
                    at: record.at,
                    slot: record.slot.number(),
                    table: kind as u8,
                    reply,
                },
            );
        }
    }

    /// Restores one record of [`Requests::write_snapshot`].
    ///
    /// # Errors
    /// When the record does not decode or is a duplicate.
    pub(crate) fn read_record(&mut self, bytes: &[u8]) -> Result<(), CodecError> {
        let Remembered { request, at, slot: number, table, reply } = codec::read_record(bytes)?;
        let kind = Kind::ALL
            .get(usize::from(table))
            .copied()
            .ok_or_else(|| CodecError::unknown("a table of requests"))?;
        if self.find(request.id.hash64()).is_some() {
            return Err(CodecError::broken("a duplicate remembered request"));
        }
        let slot = Slot::new(number);
        if slot.number() != number {
            return Err(CodecError::broken("an invalid slot"));
        }
        let write = Write { request, slot, kind };
        self.remember(write, at, false, |bytes| bytes.extend_from_slice(&reply));
        Ok(())
    }

    /// The reply to the request whose id has this hash. There is at most one.
    fn find(&self, hash: u64) -> Option<(&Record, &[u8])> {
        let at = |place: u32| {
            let table = self.tables.get((place >> POSITION_BITS) as usize)?;
            // All remembered positions are within 2^30 of each other.
            let first = table.positions().start;
            table.get(first + u64::from(place.wrapping_sub(first as u32) & POSITION_MASK))
        };
        let place = self.places.find(hash, |place| {
            at(place).is_some_and(|(record, _)| record.request().id.hash64() == hash)
        })?;
        at(place)
    }
}

/// Builds an index entry.
const fn index_entry(kind: Kind, position: u64) -> u32 {
    (kind as u32) << POSITION_BITS | position as u32 & POSITION_MASK
}

/// The texts of refusals do not count: builds that differ only in wording must agree on the digest.
fn hash(kind: Kind, record: &Record, reply: &[u8]) -> u128 {
    let request = record.request();
    let place = u32::from(record.slot.number()) << 2 | kind as u32;
    let hasher = RecordHasher::new(TAG)
        .u128(request.id.0)
        .u64(request.fingerprint)
        .u64(record.at.0)
        .u32(place);
    match kind {
        Kind::Refusal => hasher.bytes(&codec::without_texts(reply)).finish(),
        _ => hasher.bytes(reply).finish(),
    }
}

#[cfg(test)]
mod tests;
