//! Queues as JSON. Numbers of 64 bits are texts of 16 hexadecimal digits, so that comparing the texts compares the numbers.

use std::fmt;

use boxoffice_ledger::ids::{EventId, PersonId};
use boxoffice_ledger::limits::{QUEUE_BEACON_BYTES_MAX, QUEUE_SESSION_RANGE, QUEUE_SPREAD_MAX, REASON_BYTES_MAX};
use boxoffice_ledger::merkle::Hash;
use boxoffice_ledger::queue::{Identity, QueueTerms, drand};
use boxoffice_ledger::seats::{Closing, QueueEntry, QueueState};
use boxoffice_ledger::time::Timestamp;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::request::LINE;
use super::{Named, Rfc3339, Text};
use crate::backend::{DrawView, QueuePlace, QueueStatus, QueueView, SaleRound, SaleStage};
use crate::wire::{Code, TextForm, decimals};

/// The longest name that a partner can use for a person, in bytes.
pub const PARTNER_NAME_BYTES_MAX: usize = 200;

/// Body of `POST /event/{id}/queue/create`.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct QueueBody {
    /// When early joining ends. Later joiners follow the draw.
    #[schemars(with = "Rfc3339")]
    pub closes_at: String,
    /// The accepted proofs of identity. The default is `account` and `mail`.
    #[schemars(with = "Option<Vec<Named<Identity>>>")]
    pub identities: Option<Vec<String>>,
    /// Accounts that were opened or changed their e-mail address later cannot join with `account`.
    #[schemars(with = "Option<Rfc3339>")]
    pub opened_before: Option<String>,
    /// How many people may choose or hold seats at a time.
    #[schemars(range(min = 1))]
    pub active_max: u32,
    /// The most people whose turn comes within one second.
    #[schemars(range(min = 1))]
    pub rate_max: u32,
    /// How long a person can hold seats after entering. The default is 10 minutes.
    #[schemars(range(min = QUEUE_SESSION_RANGE.0.0 / 1000, max = QUEUE_SESSION_RANGE.1.0 / 1000))]
    pub session_s: Option<u64>,
    /// The time after the opening within which all pages ask for their turn once. The default is 30 seconds.
    #[schemars(range(max = QUEUE_SPREAD_MAX.0 / 1000))]
    pub spread_s: Option<u64>,
    /// The public random value that goes into the draw. The nodes fetch that of `drand quicknet`, and staff enter others.
    #[schemars(length(min = 1, max = QUEUE_BEACON_BYTES_MAX))]
    pub beacon: Option<String>,
}

/// Body of the requests that pause, resume or drain a queue.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct QueueReasonBody {
    #[schemars(length(max = REASON_BYTES_MAX), pattern(LINE))]
    pub reason: String,
}

/// Body of `POST /event/{id}/queue/bypass`.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct BypassBody {
    #[schemars(email, length(max = 254))]
    pub email: String,
    #[schemars(length(max = REASON_BYTES_MAX), pattern(LINE))]
    pub reason: String,
}

/// Body of `POST /event/{id}/queue/beacon`.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct BeaconBody {
    #[schemars(length(max = QUEUE_BEACON_BYTES_MAX), pattern(LINE))]
    pub value: String,
}

/// Body of `POST /event/{id}/queue/pass`. Set one proof. Without any, the caller's account is the proof.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct QueuePassBody {
    #[schemars(email, length(max = 254))]
    pub email: Option<String>,
    /// The code that was mailed to `email`. Without it, the code is mailed.
    pub code: Option<String>,
    pub work: Option<WorkBody>,
    pub partner: Option<PartnerBody>,
}

/// A proof of work.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "QueueWorkBody")]
pub struct WorkBody {
    /// Hours since the Unix epoch.
    pub hour: u64,
    pub nonce: u64,
}

/// A person whom a partner has identified.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "QueuePartnerBody")]
pub struct PartnerBody {
    #[schemars(length(max = PARTNER_NAME_BYTES_MAX), pattern(LINE))]
    pub name: String,
    /// HMAC-SHA-256 of the name with the partner's key.
    #[schemars(with = "Text<Hash>")]
    pub signature: String,
}

/// A position in a queue, or its threshold.
pub struct Position(pub u64);

impl TextForm for Position {
    fn pattern() -> String {
        "^[0-9a-f]{16}$".into()
    }
}

impl fmt::Display for Position {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:016x}", self.0)
    }
}

/// The present state of a queue. It is the same for everyone.
#[derive(Serialize, JsonSchema)]
pub struct QueueOut {
    #[schemars(extend("const" = "queue"))]
    object: &'static str,
    state: Named<QueueState>,
    sale: Named<SaleStage>,
    /// People in the join list, including those who joined twice.
    count: u64,
    /// Those who joined early.
    early: u64,
    /// Different people in the draw; 0 before it.
    distinct: u64,
    /// People with a lower position may enter.
    threshold: Text<Position>,
    /// Whether the draw waits for its public random value, which is late.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    beacon_late: bool,
    /// People whose turn came within the last minute.
    per_minute: u64,
    /// Seats and places that can be held.
    free: u32,
    price: RangeOut,
    /// Send it with each hold.
    #[serde(skip_serializing_if = "Option::is_none")]
    sale_round: Option<Text<SaleRound>>,
    /// Rises when the cluster is restored from a backup. Then, join again: a place that was kept stays the same.
    incarnation: u64,
    /// Joins that the last restore kept.
    kept: u64,
    as_of: Rfc3339,
    /// Root of the Merkle tree over the join list.
    root: Text<Hash>,
    /// `<kid>.<signature>`: signs the text of the response up to the comma before this member, with a key of `/.well-known/jwks.json`.
    #[serde(skip_serializing_if = "Option::is_none")]
    signature: Option<String>,
}

/// A range of prices in minor units.
#[derive(Serialize, JsonSchema)]
#[schemars(rename = "PriceRangeOut")]
struct RangeOut {
    min: u64,
    max: u64,
    currency: Text<Code>,
    /// Decimal places of the currency.
    decimals: u32,
}

impl QueueOut {
    pub fn new(queue: &QueueView) -> Self {
        let (min, max) = queue.prices;
        Self {
            object: "queue",
            state: Named(queue.state),
            sale: Named(queue.sale),
            count: queue.count,
            early: queue.early,
            distinct: queue.distinct,
            threshold: Text(Position(queue.threshold)),
            beacon_late: queue.beacon_late,
            per_minute: queue.per_minute,
            free: queue.free,
            price: RangeOut { min, max, currency: Text(Code(queue.currency)), decimals: decimals(queue.currency) },
            sale_round: queue.round.map(Text),
            incarnation: queue.incarnation,
            kept: queue.kept,
            as_of: Rfc3339(queue.as_of),
            root: Text(queue.root),
            signature: None,
        }
    }
}

/// The terms of a queue and its draw. With the join list, everyone can recompute all positions from it.
#[derive(Serialize, JsonSchema)]
pub struct QueueDrawOut<'a> {
    #[schemars(extend("const" = "queue_draw"))]
    object: &'static str,
    event: Text<EventId>,
    closes_at: Rfc3339,
    identities: Vec<Named<Identity>>,
    #[serde(skip_serializing_if = "Option::is_none")]
    opened_before: Option<Rfc3339>,
    active_max: u32,
    rate_max: u32,
    session_s: u64,
    spread_s: u64,
    /// The name of the public beacon, if the draw has one.
    #[serde(skip_serializing_if = "Option::is_none")]
    beacon: Option<&'a str>,
    /// SHA-256 hash of the secret.
    commitment: Text<Hash>,
    /// Present once early joining has ended.
    #[serde(skip_serializing_if = "Option::is_none")]
    closing: Option<ClosingOut>,
    /// Present once the draw has taken place. If nobody joined early, there is none.
    #[serde(skip_serializing_if = "Option::is_none")]
    draw: Option<ResultOut<'a>>,
}

/// The list of people who joined early.
#[derive(Serialize, JsonSchema)]
#[schemars(rename = "QueueClosingOut")]
struct ClosingOut {
    at: Rfc3339,
    early: u64,
    root: Text<Hash>,
    /// The round whose value goes into the draw, if the beacon is `drand quicknet`.
    #[serde(skip_serializing_if = "Option::is_none")]
    beacon_round: Option<u64>,
    /// Where drand publishes this value: its `randomness`.
    #[serde(skip_serializing_if = "Option::is_none")]
    beacon_url: Option<String>,
}

impl ClosingOut {
    fn new(closing: Closing, beacon: Option<&str>) -> Self {
        let Closing { at, early, root } = closing;
        let round = beacon.and_then(|beacon| drand::round(beacon, at));
        Self { at: Rfc3339(at), early, root: Text(root), beacon_round: round, beacon_url: round.map(drand::url) }
    }
}

/// The result of a draw.
#[derive(Serialize, JsonSchema)]
#[schemars(rename = "QueueDrawResultOut")]
struct ResultOut<'a> {
    secret: Text<Hash>,
    #[serde(skip_serializing_if = "Option::is_none")]
    beacon_value: Option<&'a str>,
    distinct: u64,
    #[serde(skip_serializing_if = "Option::is_none")]
    seed: Option<Text<Hash>>,
}

impl<'a> QueueDrawOut<'a> {
    pub fn new(event: EventId, view: &'a DrawView) -> Self {
        let QueueTerms { closes_at, identities, opened_before, active_max, rate_max, session, spread, beacon } = &view.terms;
        let result = view.draw.as_ref().map(|draw| ResultOut {
            secret: Text(draw.secret),
            beacon_value: draw.beacon.as_deref(),
            distinct: draw.distinct,
            seed: view.seed.map(Text),
        });
        Self {
            object: "queue_draw",
            event: Text(event),
            closes_at: Rfc3339(*closes_at),
            identities: identities.iter().copied().map(Named).collect(),
            opened_before: opened_before.map(Rfc3339),
            active_max: *active_max,
            rate_max: *rate_max,
            session_s: session.0 / 1000,
            spread_s: spread.0 / 1000,
            beacon: beacon.as_deref(),
            commitment: Text(view.commitment),
            closing: view.closing.map(|closing| ClosingOut::new(closing, beacon.as_deref())),
            draw: result,
        }
    }
}

/// An identity pass.
#[derive(Serialize, JsonSchema)]
pub struct QueuePassOut {
    #[schemars(extend("const" = "queue_pass"))]
    object: &'static str,
    /// Send it in the header `Boxoffice-Pass`.
    pass: String,
    /// The id of its holder in the join list.
    person: Text<PersonId>,
}

impl QueuePassOut {
    pub fn new(pass: String, person: PersonId) -> Self {
        Self { object: "queue_pass", pass, person: Text(person) }
    }
}

/// A code is mailed to the given address.
#[derive(Serialize, JsonSchema)]
pub struct QueueCodeOut {
    #[schemars(extend("const" = "queue_code"))]
    object: &'static str,
}

impl Default for QueueCodeOut {
    fn default() -> Self {
        Self { object: "queue_code" }
    }
}

/// The place of a person in a queue.
#[derive(Serialize, JsonSchema)]
pub struct QueuePlaceOut {
    #[schemars(extend("const" = "queue_place"))]
    object: &'static str,
    person: Text<PersonId>,
    /// The person's number in the join list.
    number: u64,
    /// Whether they take part in the draw.
    early: bool,
    /// The `incarnation` of the queue in which the number was given.
    incarnation: u64,
    /// Present once it is known. Everyone can compute it from the draw. Anyone who may bypass the queue has 0.
    #[serde(skip_serializing_if = "Option::is_none")]
    position: Option<Text<Position>>,
}

impl QueuePlaceOut {
    pub fn new(person: PersonId, place: &QueuePlace) -> Self {
        let QueuePlace { number, early, incarnation, position } = *place;
        let position = position.map(|position| Text(Position(position)));
        Self { object: "queue_place", person: Text(person), number, early, incarnation, position }
    }
}

/// The time in which the caller can hold seats.
#[derive(Serialize, JsonSchema)]
pub struct QueueSessionOut {
    #[schemars(extend("const" = "queue_session"))]
    object: &'static str,
    /// Send it in the header `Boxoffice-Pass` with each hold.
    pass: String,
    /// The earliest time at which the session can end. A purchase ends it at once.
    until: Rfc3339,
}

impl QueueSessionOut {
    pub fn new(pass: String, until: Timestamp) -> Self {
        Self { object: "queue_session", pass, until: Rfc3339(until) }
    }
}

/// A person who entered.
#[derive(Serialize, JsonSchema)]
pub struct QueueEntryOut {
    #[schemars(extend("const" = "queue_entry"))]
    object: &'static str,
    person: Text<PersonId>,
    number: u64,
    /// The length of the join list at that time.
    joined: u64,
    /// The threshold at that time.
    threshold: Text<Position>,
    /// Whether staff let them bypass the queue.
    bypass: bool,
}

impl QueueEntryOut {
    pub fn new(entry: &QueueEntry) -> Self {
        let QueueEntry { person, number, joined, threshold, is_bypass, .. } = *entry;
        Self { object: "queue_entry", person: Text(person), number, joined, threshold: Text(Position(threshold)), bypass: is_bypass }
    }
}

/// A queue as staff see it.
#[derive(Serialize, JsonSchema)]
pub struct QueueStatusOut {
    #[schemars(extend("const" = "queue_status"))]
    object: &'static str,
    event: Text<EventId>,
    /// How often people entered.
    entered: u32,
    /// People who hold seats.
    holding: u32,
    /// People who may bypass the queue, and have not entered yet.
    bypasses: usize,
    /// The key with which a partner signs names. Keep it secret.
    partner_key: Text<Hash>,
}

impl QueueStatusOut {
    pub fn new(event: EventId, status: &QueueStatus, partner_key: Hash) -> Self {
        let QueueStatus { entered, holding, bypasses } = *status;
        Self { object: "queue_status", event: Text(event), entered, holding, bypasses, partner_key: Text(partner_key) }
    }
}
