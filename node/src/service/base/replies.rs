//! The types in the queries of `queries.rs`. Nodes of different versions exchange them, so a field
//! keeps its number.

use boxoffice_api::backend::{BackendResult, QueuePlace};
use boxoffice_ledger::accounts::{Account, Pointer};
use boxoffice_ledger::command::{SaleSummary, SaleTerms};
use boxoffice_ledger::ids::{EventId, OrderId, PlanHash, RefundId, TicketId, UserId};
use boxoffice_ledger::model::change::ChangeId;
use boxoffice_ledger::model::gates::Gate;
use boxoffice_ledger::model::language::Language;
use boxoffice_ledger::model::orders::{CodeHash, Order, Takings, TaxRate, Tender};
use boxoffice_ledger::model::plan::LevelIndex;
use boxoffice_ledger::model::pricing::TierOutlook;
use boxoffice_ledger::model::questions::AnswersKey;
use boxoffice_ledger::model::queue::QueueTerms;
use boxoffice_ledger::model::ticket_types::TicketType;
use boxoffice_ledger::model::tickets::{Claim, TicketRecord};
use boxoffice_ledger::money::Currency;
use boxoffice_ledger::seats::{Counts, Loan, WaitlistView};
use boxoffice_ledger::states::SaleState;
use boxoffice_ledger::time::{Now, Steady, Timestamp};
use boxoffice_raft::log::EntryId;
use minicbor::bytes::ByteVec;
use minicbor::{Decode, Encode};

use super::wire::{Streamed, WireFailure};

pub type WireHeaders = Vec<(String, ByteVec)>;

pub type WireResponse = Streamed<ResponseHead>;

/// A forwarded response without its stream.
#[derive(Encode, Decode)]
pub struct ResponseHead {
    #[n(0)]
    pub status: u16,
    #[n(1)]
    pub headers: WireHeaders,
    #[n(2)]
    pub body: ByteVec,
}

/// Checkouts whose holds have ended. Those with a live hold are in neither list.
#[derive(Default, Encode, Decode)]
pub struct EndedHolds {
    #[n(0)]
    pub ordered: Vec<(AnswersKey, OrderId)>,
    /// Those that did not become an order of this buyer.
    #[n(1)]
    pub lapsed: Vec<AnswersKey>,
}

/// A loan without its list of seats.
#[derive(Clone, Copy, Encode, Decode)]
pub struct LoanCounts {
    #[n(0)]
    pub is_ended: bool,
    #[n(1)]
    pub lent: u32,
    #[n(2)]
    pub issued: u32,
    #[n(3)]
    pub unsold: u32,
}

impl From<&Loan> for LoanCounts {
    fn from(loan: &Loan) -> Self {
        Self {
            is_ended: loan.is_ended,
            lent: loan.places.count(),
            issued: loan.tickets(),
            unsold: loan.unsold(),
        }
    }
}

/// The members of a group.
#[derive(Clone, Debug, Encode, Decode)]
pub struct GroupMembers {
    /// The entry that has set them.
    #[n(0)]
    pub id: WireEntryId,
    #[n(1)]
    pub voters: Vec<u64>,
    #[n(2)]
    pub learners: Vec<u64>,
    /// Whether the voters are being changed.
    #[n(3)]
    pub is_joint: bool,
    #[n(4)]
    pub leader: Option<u64>,
    /// The voters that an unfinished change adds or removes.
    #[n(5)]
    pub pending_voters: Vec<u64>,
}

/// An [`EntryId`] in a query.
#[derive(Clone, Copy, Debug, Encode, Decode)]
pub struct WireEntryId {
    #[n(0)]
    pub term: u64,
    #[n(1)]
    pub node: u64,
    #[n(2)]
    pub index: u64,
}

impl From<EntryId> for WireEntryId {
    fn from(EntryId { term, node, index }: EntryId) -> Self {
        Self { term, node, index }
    }
}

/// An entry of the log in a query.
#[derive(Encode, Decode)]
pub struct WireEntry {
    #[n(0)]
    pub id: WireEntryId,
    #[n(1)]
    pub payload: ByteVec,
}

/// A snapshot without its frames.
#[derive(Encode, Decode)]
pub struct SnapshotHead {
    #[n(0)]
    pub index: u64,
    #[n(1)]
    pub incarnation: u64,
    #[n(2)]
    pub digest: [u8; 16],
    /// An encoded stamp.
    #[n(3)]
    pub stamp: ByteVec,
}

#[derive(Encode, Decode)]
pub struct JournalRange {
    /// The position before the oldest change.
    #[n(0)]
    pub oldest: ChangeId,
    /// The position after the newest change.
    #[n(1)]
    pub newest: ChangeId,
}

impl From<WireEntryId> for EntryId {
    fn from(WireEntryId { term, node, index }: WireEntryId) -> Self {
        Self { term, node, index }
    }
}

#[derive(Encode, Decode)]
pub struct AccountState {
    #[n(0)]
    pub account: Option<Account>,
    /// The times of the last entry of the account's group.
    #[n(1)]
    pub now: Now,
}

/// Who has an e-mail address.
#[derive(Encode, Decode)]
pub struct AddressOwner {
    /// The account that still has it as its first address.
    #[n(0)]
    pub account: Option<Account>,
    #[n(1)]
    pub pointer: Option<Pointer>,
}

/// An address that points to an account.
#[derive(Encode, Decode)]
pub struct AddressChange {
    #[n(0)]
    pub email: String,
    /// The number of the account's change to this address.
    #[n(1)]
    pub change: u32,
}

/// What a replica knows about an access token and its account.
#[derive(Encode, Decode)]
pub struct TokenState {
    /// `None` if the replica cannot tell.
    #[n(0)]
    pub is_valid: Option<bool>,
    /// `None` without an account.
    #[n(1)]
    pub email_confirmed: Option<bool>,
}

/// Who an account belongs to.
#[derive(Encode, Decode)]
pub struct Contact {
    #[n(0)]
    pub user: UserId,
    #[n(1)]
    pub name: String,
    #[n(2)]
    pub email: String,
    #[n(3)]
    pub language: Option<Language>,
    /// The account that a guest has joined.
    #[n(4)]
    pub joined: Option<UserId>,
}

/// What an export has of an account.
#[derive(Encode, Decode)]
pub struct CustomerEntry {
    #[n(0)]
    pub contact: Contact,
    #[n(1)]
    pub is_guest: bool,
    #[n(2)]
    pub is_confirmed: bool,
    #[n(3)]
    pub opened_at: Timestamp,
    /// The account that a guest has joined.
    #[n(4)]
    pub joined: Option<UserId>,
}

/// What the catalog's side needs to know of a sale.
#[derive(Encode, Decode)]
pub struct SaleFacts {
    #[n(0)]
    pub summary: SaleSummary,
    /// The number of the round for new holds; `None` if the event is archived.
    #[n(1)]
    pub round: Option<u64>,
    #[n(2)]
    pub is_archived: bool,
    /// The terms of its queue, while people can join it early.
    #[n(3)]
    pub joining: Option<QueueTerms>,
    #[n(4)]
    pub has_buyers: bool,
    #[n(5)]
    pub has_opened: bool,
    /// The number of tickets that have entered; `None` if the event is archived.
    #[n(6)]
    pub admitted: Option<u32>,
}

/// A seat map without its plan, which is in the catalog.
#[derive(Encode, Decode)]
pub struct MapState {
    #[n(0)]
    pub layout: PlanHash,
    #[n(1)]
    pub states: ByteVec,
    /// Sections in plan order, then areas.
    #[n(2)]
    pub counts: Vec<Counts>,
    #[n(3)]
    pub prices: Vec<u64>,
    #[n(4)]
    pub price_versions: Vec<u32>,
    #[n(5)]
    pub currency: Currency,
    #[n(6)]
    pub state: SaleState,
    #[n(7)]
    pub opens_at: Option<Timestamp>,
    #[n(8)]
    pub round: Option<u64>,
    #[n(9)]
    pub tiers: Vec<(LevelIndex, TierOutlook)>,
}

/// The numbers of a group's events and archive files.
#[derive(Encode, Decode)]
pub struct ArchiveCounts {
    #[n(0)]
    pub in_memory: usize,
    #[n(1)]
    pub archived: usize,
    #[n(2)]
    pub files: usize,
    /// The events that can be archived now.
    #[n(3)]
    pub due: Vec<EventId>,
    /// The events that are coming back.
    #[n(4)]
    pub recalling: Vec<EventId>,
}

#[derive(Encode, Decode)]
pub struct CurrentTerms {
    #[n(0)]
    pub terms: SaleTerms,
    #[n(1)]
    pub area_capacities: Vec<u32>,
    /// The active presale codes that let nobody buy early.
    #[n(2)]
    pub codes_without_presale: Vec<String>,
    /// The latest expiry of an open reservation.
    #[n(3)]
    pub reserved_until: Option<Timestamp>,
}

#[derive(Encode, Decode)]
pub struct TypedTicket {
    #[n(0)]
    pub ticket: TicketRecord,
    #[n(1)]
    pub ticket_type: Option<TicketType>,
}

/// A ticket as an account knows it.
#[derive(Clone, Encode, Decode)]
pub struct TicketEpoch {
    #[n(0)]
    pub event: EventId,
    #[n(1)]
    pub ticket: TicketId,
    #[n(2)]
    pub epoch: u32,
}

/// The access to an event that staff have given out.
#[derive(Default, Encode, Decode)]
pub struct Grants {
    #[n(0)]
    pub promo_codes: Vec<String>,
    #[n(1)]
    pub gates: Vec<Gate>,
}

#[derive(Encode, Decode)]
pub struct FoundOrder {
    #[n(0)]
    pub currency: Currency,
    #[n(1)]
    pub order: Order,
    /// The time of the order's group.
    #[n(2)]
    pub now: Steady,
}

#[derive(Encode, Decode)]
pub struct OrderBatch {
    #[n(0)]
    pub currency: Currency,
    #[n(1)]
    pub orders: Vec<Order>,
}

#[derive(Encode, Decode)]
pub struct WaitlistEntry {
    #[n(0)]
    pub event: EventId,
    #[n(1)]
    pub view: WaitlistView,
    #[n(2)]
    pub is_sale_over: bool,
}

#[derive(Encode, Decode)]
pub struct PendingRefund {
    #[n(0)]
    pub refund: RefundId,
    #[n(1)]
    pub event: EventId,
    #[n(2)]
    pub order: OrderId,
    /// The provider's id of the payment.
    #[n(3)]
    pub reference: String,
}

/// A group's part of the takings of a month.
#[derive(Encode, Decode)]
pub struct GroupTakings {
    /// No earlier month has takings; `None` = none has.
    #[n(0)]
    pub first_month: Option<u32>,
    #[n(1)]
    pub lines: Vec<(EventId, Option<Tender>, TaxRate, Takings)>,
}

/// A join list that is still stored.
#[derive(Encode, Decode)]
pub struct KeptList {
    #[n(0)]
    pub event: EventId,
    /// Whether people can still use it.
    #[n(1)]
    pub is_needed: bool,
}

/// The figures of an event in the list of its staff.
#[derive(Encode, Decode)]
pub struct Figures {
    #[n(0)]
    pub summary: Option<SaleSummary>,
    /// In minor units.
    #[n(1)]
    pub revenue: i64,
    #[n(2)]
    pub failed_refunds: usize,
    #[n(3)]
    pub open_disputes: usize,
}

/// What an account has in progress in an event group.
#[derive(Encode, Decode)]
pub struct Activity {
    #[n(0)]
    pub holds_seats: bool,
    /// Whether tickets or orders for it wait in the outbox.
    #[n(1)]
    pub has_undelivered: bool,
}

/// The outcome of one person's join: the fields of a [`QueuePlace`], or a failure.
#[derive(Encode, Decode)]
#[cbor(transparent)]
pub struct WirePlace(pub Result<(u64, bool, u64, Option<u64>), WireFailure>);

impl From<WirePlace> for BackendResult<QueuePlace> {
    fn from(place: WirePlace) -> Self {
        let (number, early, incarnation, position) = place.0?;
        Ok(QueuePlace { number, early, incarnation, position })
    }
}

/// The result of one step of a payment attempt.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode)]
#[cbor(index_only)]
pub enum StepOutcome {
    /// The ledger changed: read it again.
    #[n(0)]
    Moved,
    /// The provider or the buyer needs more time.
    #[n(1)]
    Waits,
    #[n(2)]
    NoResponse,
}

/// A ticket that has a code of another system.
#[derive(Clone, Copy, Debug, Encode, Decode)]
pub struct OldClaim {
    #[n(0)]
    pub claim: Claim,
    /// Whether all tickets of the code have admitted.
    #[n(1)]
    pub is_used: bool,
    /// The code's hash, if it admits further tickets of the event.
    #[n(2)]
    pub shared_code: Option<CodeHash>,
}
