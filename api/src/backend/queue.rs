//! Queues: waiting rooms of events with more interest than seats (`docs/queue.md`).

use std::net::IpAddr;
use std::pin::Pin;
use std::task::{self, Poll};

use boxoffice_ledger::ids::{EventId, PersonId, UserId};
use boxoffice_ledger::model::language::Language;
use boxoffice_ledger::model::merkle::Hash;
use boxoffice_ledger::model::pricing::{Policy, PriceRange};
use boxoffice_ledger::model::queue::drand::Signature;
use boxoffice_ledger::model::queue::{
    AdmissionLimit, CloseTime, Identity, QueueAction, QueueSession, QueueTerms,
};
use boxoffice_ledger::money::Currency;
use boxoffice_ledger::seats::{Closing, Draw, Inside, PriceView, QueueEntry, QueueState};
use boxoffice_ledger::time::Timestamp;
use boxoffice_macros::async_trait;
use bytes::Bytes;
use futures::future::{BoxFuture, FutureExt};
use schemars::JsonSchema;
use serde::Serialize;
use tokio::sync::oneshot;

use super::{
    BackendResult, Caller, Context, Failure, MailClaim, Page, Read, SaleRound, SaleStage,
    WriteContext, Written,
};
use crate::wire::{Text, object};

/// What everyone may know about a queue at this moment.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct QueueView {
    pub state: QueueState,
    pub sale: SaleStage,
    /// When early joining ends.
    pub closes_at: Timestamp,
    /// The length of the join list.
    pub count: u64,
    /// People who joined early, so far.
    pub early: u64,
    /// Different people in the draw; 0 before it.
    pub distinct: u64,
    /// People with a lower position may enter.
    pub threshold: u64,
    /// Whether the draw waits for a value of its beacon that should be published.
    pub beacon_late: bool,
    /// People whose turn came within the last minute.
    pub per_minute: u64,
    /// Seats and places that can be held.
    pub free: u32,
    /// The lowest and the highest price, in minor units.
    pub prices: PriceRange,
    /// `None` if no price can move.
    pub price_bounds: Option<PriceBounds>,
    pub currency: Currency,
    /// The sale round for new holds; `None` until all nodes support sale rounds.
    pub round: Option<SaleRound>,
    /// The incarnation of the cluster in which people join now.
    pub incarnation: u64,
    /// The joins that the last restore kept. People with later numbers of earlier incarnations must
    /// join again.
    pub kept: u64,
    /// The root of the tree over the join list.
    pub root: Hash,
    pub as_of: Timestamp,
}

/// The lowest and the highest price that the policies of all levels allow, in minor units.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, JsonSchema)]
pub struct PriceBounds {
    pub min: u64,
    pub max: u64,
    /// Whether prices change only by tiers.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub tiers: bool,
}

impl PriceBounds {
    /// `None` if no level's price can move.
    pub fn of(levels: &[PriceView]) -> Option<Self> {
        let mut moving = levels
            .iter()
            .filter(|level| level.policy != Policy::Fixed && level.bounds.min < level.bounds.max)
            .peekable();
        moving.peek()?;
        Some(Self {
            min: levels.iter().map(|level| level.bounds.min).min()?,
            max: levels.iter().map(|level| level.bounds.max).max()?,
            tiers: moving.all(|level| matches!(level.policy, Policy::Tiers(_))),
        })
    }
}

/// The fixed part of a queue, and its draw: everything from which positions follow, apart from the
/// join list.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DrawView {
    pub terms: QueueTerms,
    /// The hash of the secret, which is published before the secret.
    pub commitment: Hash,
    /// Every announcement of when early joining ends, oldest first.
    pub closes: Vec<CloseTime>,
    pub closing: Option<Closing>,
    pub draw: Option<Draw>,
    pub seed: Option<Hash>,
    pub is_removed: bool,
}

/// The place of a person in a queue.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct QueuePlace {
    /// Their number in the join list.
    pub number: u64,
    /// Whether they take part in the draw.
    pub early: bool,
    /// The incarnation of the cluster in which the number was given.
    pub incarnation: u64,
    /// Their position, once it is known.
    pub position: Option<u64>,
}

/// A join in progress. It is a future of the person's place.
pub enum Joining<'a> {
    /// The person waits for their batch, as nearly everyone does. A boxed future would cost each
    /// join an allocation and a cache miss.
    InBatch(oneshot::Receiver<BackendResult<QueuePlace>>),
    /// All other cases.
    Other(BoxFuture<'a, BackendResult<QueuePlace>>),
}

impl Future for Joining<'_> {
    type Output = BackendResult<QueuePlace>;

    fn poll(self: Pin<&mut Self>, cx: &mut task::Context<'_>) -> Poll<Self::Output> {
        match self.get_mut() {
            // A batch that was dropped may have reached the log.
            Self::InBatch(place) => {
                place.poll_unpin(cx).map(|place| place.unwrap_or(Err(Failure::Unknown)))
            }
            Self::Other(place) => place.poll_unpin(cx),
        }
    }
}

/// A part of the join list.
#[derive(Clone, Debug)]
pub struct QueueTile {
    /// 16 bytes for each person.
    pub ids: Bytes,
    /// Whether the tile is full, so that it never changes again.
    pub is_complete: bool,
}

/// The proof that a person has a number in the join list.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
#[serde(tag = "object", rename = "queue_proof")]
#[schemars(rename = "QueueProof", transform = object("queue_proof"))]
pub struct QueueProof {
    pub person: Text<PersonId>,
    pub number: u64,
    /// The number of people in the list.
    pub count: u64,
    /// Hashes from the bottom to the root, as in RFC 9162.
    pub path: Vec<Text<Hash>>,
}

/// What staff see of a queue.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct QueueStatus {
    /// How often people entered.
    pub entered: u32,
    /// People who hold seats.
    pub holding: u32,
    /// People who may bypass the queue, and have not entered yet.
    pub bypasses: usize,
    /// How often staff voided the places of a person.
    pub voided: u32,
    pub limited_by: Option<AdmissionLimit>,
}

/// Queues. Joining and entering can be repeated without a further effect.
#[async_trait]
pub trait Queues: Send + Sync + 'static {
    /// Gives an event a queue.
    async fn create_queue(
        &self,
        write: WriteContext,
        event: EventId,
        terms: QueueTerms,
    ) -> BackendResult<Written<DrawView>>;
    /// Changes, pauses, resumes, drains or removes a queue, or lets a person bypass it.
    async fn control_queue(
        &self,
        write: WriteContext,
        event: EventId,
        action: QueueAction,
        reason: String,
    ) -> BackendResult<Written<()>>;
    /// Performs the draw, if this is the beacon's signature of the round that the close selects.
    async fn draw_with_beacon(
        &self,
        cx: Context,
        caller: Caller,
        event: EventId,
        signature: Signature,
    ) -> BackendResult<Written<()>>;
    async fn queue_status(
        &self,
        cx: Context,
        caller: Caller,
        event: EventId,
    ) -> BackendResult<Read<QueueStatus>>;
    /// The first `limit` people who have a session or hold seats, those of the most crowded
    /// networks first.
    async fn queue_inside(
        &self,
        cx: Context,
        caller: Caller,
        event: EventId,
        limit: usize,
    ) -> BackendResult<Read<Vec<Inside>>>;
    /// Voids the places of people who are in the join list.
    async fn void_places(
        &self,
        write: WriteContext,
        event: EventId,
        people: Vec<PersonId>,
        reason: String,
    ) -> BackendResult<Written<()>>;

    /// The present state of a queue.
    async fn queue(&self, cx: Context, event: EventId) -> BackendResult<Read<QueueView>>;
    async fn queue_draw(&self, cx: Context, event: EventId) -> BackendResult<Read<DrawView>>;
    /// The terms of a queue. A node that does not hold the event keeps them for a second, and
    /// longer while no replica responds.
    async fn queue_terms(&self, cx: Context, event: EventId) -> BackendResult<QueueTerms>;
    /// A tile of the join list.
    async fn queue_tile(&self, cx: Context, event: EventId, tile: u64) -> BackendResult<QueueTile>;
    /// The proof for a number in the join list. Once the list of people who joined early is closed,
    /// their proofs are about that one.
    async fn queue_proof(
        &self,
        cx: Context,
        event: EventId,
        number: u64,
    ) -> BackendResult<QueueProof>;
    /// Everyone who entered, in order.
    async fn queue_entries(
        &self,
        cx: Context,
        event: EventId,
        limit: usize,
        cursor: Option<&str>,
    ) -> BackendResult<Read<Page<QueueEntry>>>;

    /// The e-mail address of the caller's account, if the account proves that they are one person:
    /// its address is confirmed, and it has had this address since before this time.
    async fn queue_email(
        &self,
        cx: Context,
        caller: Caller,
        opened_before: Option<Timestamp>,
    ) -> BackendResult<String>;
    /// Fails with [`Failure::Overloaded`] while too many e-mails are
    /// waiting to be sent, in all or for the client at this address.
    fn check_mail_capacity(&self, from: Option<IpAddr>) -> BackendResult<()>;
    /// Mails the code that proves access to a mailbox. Returns before it is sent. Staff need no
    /// claim. Without a `language`, the e-mail has the house's.
    fn mail_queue_code(
        &self,
        event: EventId,
        email: String,
        code: String,
        language: Option<Language>,
        claim: Option<MailClaim>,
    ) -> BackendResult<()>;
    /// Adds a person to the join list, unless they have a place that is not used up. Either
    /// response needs a quorum.
    fn join_queue(&self, cx: Context, event: EventId, person: PersonId) -> Joining<'_>;
    /// Lets a person in whose turn has come. The session may belong to another account of theirs,
    /// if that one holds seats.
    async fn enter_queue(
        &self,
        cx: Context,
        user: UserId,
        event: EventId,
        person: PersonId,
        proof: Identity,
    ) -> BackendResult<QueueSession>;
}
