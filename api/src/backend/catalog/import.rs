//! Imports of listings.

pub use boxoffice_import::message::{Message as ImportMessage, Reason as ImportReason};
use boxoffice_ledger::ids::EventId;
use boxoffice_ledger::model::orders::{BookingFee, TaxRate};
use boxoffice_ledger::money::Currency;
use boxoffice_ledger::time::{Millis, Timestamp};
use boxoffice_macros::async_trait;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use strum::{IntoStaticStr, VariantNames};

use crate::backend::{BackendResult, Caller, Context, Problem, Written};

/// The venue of an imported event. It is found by name, city and time zone, or created.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ImportPlace {
    pub name: String,
    pub city: String,
    /// ISO 3166 alpha-2 code, or empty.
    pub country: String,
    /// IANA name of an existing time zone.
    pub time_zone: String,
    /// Number of places. A new venue gets one area of places without numbers.
    pub capacity: Option<u32>,
    /// Number of places if there is neither `capacity` nor a plan with seats.
    pub default_capacity: Option<u32>,
}

/// A performer.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "ImportPerformerBody")]
pub struct ImportPerformer {
    /// The name that buyers see.
    pub name: String,
    /// Such as "orchestra".
    pub genre: Option<String>,
}

/// An event that is created unless it exists.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ImportItem {
    /// The key of the event at its source. It identifies the event for ever.
    pub key: String,
    pub name: String,
    pub description: String,
    /// Such as "concert".
    pub category: String,
    /// The key of its series.
    pub series: Option<String>,
    /// Whether it is one series with the events of its name at its venue. `series` counts if they
    /// have none.
    pub joins_series: bool,
    pub place: ImportPlace,
    /// Performers are found by name, or created.
    pub performers: Vec<ImportPerformer>,
    pub starts_at: Timestamp,
    /// `None` if the source has no end.
    pub duration: Option<Millis>,
    pub currency: Currency,
    /// Price of every place whose level has none, in minor units.
    pub price: Option<u64>,
    /// Each with the name or the number of its level.
    pub level_prices: Vec<(String, u64)>,
    /// `None` = that of the series that it joins, or else 0.
    pub tax: Option<TaxRate>,
    pub fee: Option<BookingFee>,
    /// Whether an existing draft gets `fee` too.
    pub replaces_fee: bool,
    /// Most tickets per user; 0 = no limit.
    pub per_user_limit: u32,
}

/// Which events an import publishes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ImportMode {
    Drafts,
    /// Those that overlap no other event at their venue.
    Publish,
    PublishAll,
}

/// The result for one event.
#[derive(Clone, Debug, PartialEq, Eq, IntoStaticStr, VariantNames)]
#[strum(serialize_all = "snake_case")]
pub enum ImportOutcome {
    /// The event was created.
    Created(EventId),
    /// The event existed. It agrees with the item, or is a draft that staff have edited.
    Existing(EventId),
    /// The event cannot be created.
    Refused(Vec<Problem>),
}

/// Number of created and of existing objects.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, JsonSchema)]
pub struct ImportTally {
    pub created: usize,
    pub reused: usize,
}

/// The result of importing a batch.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ImportReport {
    /// One outcome for each item, in order.
    pub outcomes: Vec<ImportOutcome>,
    pub venues: ImportTally,
    pub performers: ImportTally,
    /// One for each event that overlaps another at its venue, or was edited since its import.
    pub warnings: Vec<ImportMessage>,
    pub missing: Vec<MissingEvent>,
}

/// A coming event of an earlier import, which this one should have had too.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct MissingEvent {
    pub id: EventId,
    pub name: String,
    /// At its venue, as in `2031-05-01 19:30`.
    pub starts_local: String,
}

/// Imports of many events at once.
#[async_trait]
pub trait Imports: Send + Sync + 'static {
    /// Creates the events that do not exist, with their venues and performers. A repeated import
    /// creates nothing.
    async fn import_events(
        &self,
        cx: Context,
        caller: Caller,
        items: Vec<ImportItem>,
        mode: ImportMode,
    ) -> BackendResult<Written<ImportReport>>;
}
