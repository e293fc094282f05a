//! Imported orders: sales of another ticket system. Their money never moved here, so reports keep
//! it apart. The rules are in `seats/moving_in/`.

use alloc::string::String;
use alloc::sync::Arc;
use alloc::vec::Vec;
use core::fmt;

use minicbor::{CborLen, Decode, Encode};
use ring::digest::{SHA256, digest};

use super::{Movement, Order, Takings, Ticket, TicketPlace, order_of};
use crate::digest::RecordHasher;
use crate::feature_level::FeatureLevel;
use crate::ids::{EventId, Hex, HoldId, OrderId, TicketId, UserId, hex_bytes};
use crate::model::ticket_types::TypeNumber;
use crate::model::tickets::Direction;
use crate::time::Timestamp;

/// The longest number of an order in another system, in characters.
pub const OLD_NUMBER_CHARS_MAX: usize = 64;

/// The most old codes of a ticket. It gains one with each move to another system.
pub const OLD_CODES_MAX: usize = 4;

/// The most keys of earlier clusters for one event.
pub const OLD_KEYS_MAX: usize = 256;

/// The most tickets in one command.
pub const IMPORT_TICKETS_MAX: usize = 3_000;

/// The most choices that an event remembers for its next import.
pub const IMPORT_CHOICES_MAX: usize = 500;

/// The most bytes of the three texts of a choice together.
pub const IMPORT_CHOICE_BYTES_MAX: usize = 1_024;

const IMPORT: u32 = 154;
const IMPORT_CHOICE: u32 = 156;

/// The SHA-256 of a code that another system has issued. It has no salt, so that it can move on to
/// a further system.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Encode, Decode, CborLen)]
#[cbor(transparent)]
pub struct CodeHash(#[cbor(n(0), with = "minicbor::bytes")] pub [u8; 32]);

/// A public key (Ed25519) with which another boxoffice has signed its codes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Encode, Decode, CborLen)]
#[cbor(transparent)]
pub struct OldKey(#[cbor(n(0), with = "minicbor::bytes")] pub [u8; 32]);

/// How an import has read something in its file, such as a product. The ledger only stores it.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Encode, Decode, CborLen)]
pub struct ImportChoice {
    #[n(0)]
    pub topic: String,
    /// A heading or a value of the file.
    #[n(1)]
    pub key: String,
    #[n(2)]
    pub answer: String,
}

/// What an imported order keeps of the other system.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct Import {
    /// Its number there. Several orders share it if they have different buyers, or came in
    /// different imports.
    #[cbor(n(0), with = "crate::codec::shared")]
    pub number: Arc<str>,
    /// One for each ticket of the order.
    #[n(1)]
    pub tickets: Vec<OldTicket>,
}

/// A ticket as it was last imported.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct OldTicket {
    /// In the old order.
    #[n(0)]
    pub position: u32,
    #[n(1)]
    pub place: TicketPlace,
    /// Ascending.
    #[n(2)]
    pub codes: Vec<CodeHash>,
    /// The epoch for which the codes stand. The ticket has a higher one once it is changed here.
    #[n(3)]
    pub epoch: u32,
    /// Whether an import has voided it. Its row can then be imported again, as a new ticket.
    #[n(4)]
    pub is_dropped: bool,
    /// See [`ListedTicket::shared_code`].
    #[n(5)]
    pub shared_code: Option<CodeHash>,
    /// `Some(true)` while its price is 0 because its row is not paid yet.
    #[n(6)]
    pub is_unpaid: Option<bool>,
    /// `Some(true)` once an import has recorded its entry. No later import does that again.
    #[n(7)]
    pub has_entered: Option<bool>,
}

/// The rows of a file that have one order number.
#[derive(Clone, Debug, Default, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct ListedOrder {
    #[n(0)]
    pub number: String,
    /// No position is listed twice.
    #[n(1)]
    pub paid: Vec<ListedTicket>,
    /// The positions that are not paid, or no longer.
    #[n(2)]
    pub unpaid: Vec<u32>,
    /// The places that wait for a payment, ascending.
    #[n(3)]
    pub pending: Vec<TicketPlace>,
}

/// The row of a ticket that admits.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct ListedTicket {
    #[n(0)]
    pub position: u32,
    /// If a known ticket has another, it is replaced by one of this buyer, from feature level 4 on.
    #[n(1)]
    pub buyer: UserId,
    #[n(2)]
    pub place: TicketPlace,
    /// In minor units.
    #[n(3)]
    pub price: u64,
    #[n(4)]
    pub ticket_type: Option<TypeNumber>,
    /// Ascending. If it is empty, a known ticket keeps its codes.
    #[n(5)]
    pub codes: Vec<CodeHash>,
    /// The code of another ticket, which admits this one too. From feature level 4 on, like the
    /// following fields.
    #[n(6)]
    pub shared_code: Option<CodeHash>,
    /// `Some(true)` if its price is not paid yet. Nothing is owed for it until a row says that.
    #[n(7)]
    pub is_unpaid: Option<bool>,
    /// Present if the ticket has entered this event.
    #[n(8)]
    pub last_scan: Option<OldScan>,
}

/// A scan in another system.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct OldScan {
    #[n(0)]
    pub direction: Direction,
    #[n(1)]
    pub at: Timestamp,
}

/// Why an import leaves something as it is.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
#[cbor(index_only)]
pub enum ImportObstacle {
    /// A new ticket's place is not free, so none of its order is added.
    #[n(0)]
    PlaceTaken,
    /// Another ticket has a new ticket's code, so none of its order is added.
    #[n(1)]
    CodeTaken,
    /// A known ticket keeps its place, because the new one is not free.
    #[n(2)]
    NewPlaceTaken,
    /// A known ticket keeps its code, because another ticket has the new one.
    #[n(3)]
    NewCodeTaken,
    /// A known ticket was used, transferred, moved, refunded or given a new code here.
    #[n(4)]
    ChangedHere,
    /// A place of a pending order is not free. It has no position.
    #[n(5)]
    PendingTaken,
}

/// What one command has imported. All numbers but the first count tickets.
#[derive(Clone, Debug, Default, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct ImportResult {
    /// The listed orders that have new tickets.
    #[n(0)]
    pub orders: u32,
    #[n(1)]
    pub added: u32,
    #[n(2)]
    pub changed: u32,
    #[n(3)]
    pub voided: u32,
    #[n(4)]
    pub reserved: u32,
    #[n(5)]
    pub released: u32,
    /// Each with the index of its order in the command, and the position.
    #[n(6)]
    pub obstacles: Vec<(u32, u32, ImportObstacle)>,
}

/// The imported orders of an event. Amounts are in minor units.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct ImportedSums {
    /// Those that are valid.
    pub tickets: u64,
    /// The prices of the tickets, without those that an import has voided.
    pub paid: u64,
    /// What staff have paid back in the other system.
    pub refunded: u64,
}

impl CodeHash {
    /// Spaces around a code do not count, because files and scanners add and drop them.
    pub fn of(code: &str) -> Self {
        Self::of_bytes(code.trim().as_bytes())
    }

    /// The hash that all codes of one ticket of another boxoffice share. They differ in their
    /// doors' times and their key, so it covers only the characters with the ticket and its epoch.
    /// Those are no secret: check the signature with an [`OldKey`] too. The leading space keeps
    /// [`Self::of`] from giving this hash for any text.
    pub fn of_signed(code: &str) -> Option<Self> {
        // The code has 176 characters, of which the first may be a space.
        let code = code.trim();
        let lost = 176_usize.checked_sub(code.len()).filter(|lost| *lost <= 1)?;
        Some(Self::of_bytes(&[b" ", code.as_bytes().get(9 - lost..63 - lost)?].concat()))
    }

    fn of_bytes(bytes: &[u8]) -> Self {
        let mut hash = [0; 32];
        hash.copy_from_slice(digest(&SHA256, bytes).as_ref());
        Self(hash)
    }

    /// Reads 64 hexadecimal digits.
    pub fn parse(text: &str) -> Option<Self> {
        hex_bytes(&text.to_ascii_lowercase()).ok().map(Self)
    }

    /// The first half, which is as unique as an id.
    pub(crate) fn key(self) -> u128 {
        self.0.first_chunk().map_or(0, |half| u128::from_be_bytes(*half))
    }
}

impl fmt::Display for CodeHash {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        Hex(&self.0).fmt(f)
    }
}

impl OldKey {
    /// Reads 64 hexadecimal digits.
    pub fn parse(text: &str) -> Option<Self> {
        hex_bytes(&text.to_ascii_lowercase()).ok().map(Self)
    }
}

/// Identifies a ticket of another system within an event.
pub(crate) fn position_key(number: &str, position: u32) -> u128 {
    RecordHasher::new(IMPORT).bytes(number.as_bytes()).u32(position).finish()
}

impl HoldId {
    /// The id of the reservation for a pending order of another system.
    pub fn of_pending(event: EventId, number: &str) -> Self {
        let hash = RecordHasher::new(IMPORT).u128(event.0).bytes(number.as_bytes()).finish();
        Self::new(event.made_at_ms(), event.slot(), hash)
    }
}

impl ImportChoice {
    pub fn is_too_long(&self) -> bool {
        self.topic.len() + self.key.len() + self.answer.len() > IMPORT_CHOICE_BYTES_MAX
    }

    pub(crate) fn hash(&self, event: EventId) -> u128 {
        RecordHasher::new(IMPORT_CHOICE).u128(event.0).bytes(&crate::codec::encode(self)).finish()
    }
}

impl OldTicket {
    /// Its own codes, and the one that it shares.
    pub fn all_codes(&self) -> impl Iterator<Item = &CodeHash> {
        self.codes.iter().chain(&self.shared_code)
    }
}

impl ListedTicket {
    /// What was paid for it, in minor units.
    pub fn paid(&self) -> u64 {
        if self.is_unpaid == Some(true) { 0 } else { self.price }
    }
}

impl ListedOrder {
    /// The lowest feature level that can import it.
    pub fn feature_level(&self) -> FeatureLevel {
        let is_new = |row: &ListedTicket| {
            row.shared_code.is_some() || row.is_unpaid.is_some() || row.last_scan.is_some()
        };
        if self.paid.iter().any(is_new) { FeatureLevel::FOURTH } else { FeatureLevel::THIRD }
    }

    /// The number of its rows.
    pub fn size(&self) -> usize {
        self.paid.len() + self.unpaid.len() + self.pending.len()
    }
}

impl ImportResult {
    pub fn has_effect(&self) -> bool {
        [self.added, self.changed, self.voided, self.reserved, self.released] != [0; 5]
    }
}

impl ImportedSums {
    pub fn add(&mut self, order: &Order) {
        let Some(import) = &order.import else { return };
        for (ticket, old) in order.tickets.iter().zip(&import.tickets) {
            self.tickets += u64::from(!ticket.void);
            self.paid = self.paid.saturating_add(if old.is_dropped { 0 } else { ticket.price });
        }
        self.refunded = self.refunded.saturating_add(order.refunded + order.paid_elsewhere());
    }
}

impl Order {
    /// One of its tickets as it was last imported.
    pub fn old_ticket(&self, ticket: TicketId) -> Option<&OldTicket> {
        self.import.as_ref()?.tickets.get(usize::from(order_of(ticket).1))
    }

    /// Its tickets, each as it is and as it was last imported. None unless it is imported.
    pub fn old_tickets(&self) -> impl Iterator<Item = (TicketId, &Ticket, &OldTicket)> {
        let old = self.import.iter().flat_map(|import| &import.tickets);
        self.tickets().zip(old).map(|((id, ticket), old)| (id, ticket, old))
    }

    /// The prices of its tickets that an import has voided. The other system has settled those.
    pub fn dropped(&self) -> u64 {
        let dropped = self.old_tickets().filter(|(_, _, old)| old.is_dropped);
        dropped.map(|(_, ticket, _)| ticket.price).sum()
    }

    /// The movements that reports add up. Those of an imported order have tickets, but no money.
    pub fn booked_movements(&self) -> impl Iterator<Item = Movement> {
        self.movements().map(|one| Movement { takings: self.booked(one.takings), ..one })
    }

    /// What reports count of these takings of the order.
    pub(super) fn booked(&self, takings: Takings) -> Takings {
        if self.import.is_none() {
            return takings;
        }
        let Takings { tickets, refunded_tickets, .. } = takings;
        Takings { tickets, refunded_tickets, ..Takings::default() }
    }
}

impl OrderId {
    /// The id of an order that a command of an import adds. `seed` is that of the command, and
    /// `nth` counts its orders, so that they sort as in the file.
    pub(crate) fn of_import(seed: Self, nth: u32) -> Self {
        Self::for_tickets(
            seed.made_at_ms(),
            seed.slot(),
            seed.0.wrapping_add(u128::from(nth) << 16),
        )
    }
}
