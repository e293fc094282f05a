//! Bundles and the loans of their dates.

use boxoffice_ledger::ids::EventId;
use boxoffice_ledger::model::bundles::Places;
use boxoffice_ledger::seats::BundlePhase;
use boxoffice_macros::async_trait;
use schemars::JsonSchema;
use serde::Serialize;
use strum::{IntoStaticStr, VariantArray, VariantNames};

use super::{BackendResult, Caller, Context, FreeInArea, Problem, Read, WriteContext, Written};
use crate::wire::{Named, Rfc3339, Text, object};

/// A bundle's progress with its dates. Numbers of seats include places in areas.
#[derive(Clone, Debug, Serialize, JsonSchema)]
#[serde(tag = "object", rename = "bundle")]
#[schemars(rename = "BundleOverview", transform = object("bundle"))]
pub struct BundleOverview {
    pub event: Text<EventId>,
    /// Holds are possible only while it is `selling`. It is `stopped` while its last holds can
    /// still be paid, and then returns its unsold seats.
    pub phase: Named<BundlePhase>,
    /// The number of seats that it has asked each date for.
    pub requested: u32,
    /// How many of them were free on all dates, less those that staff gave back.
    pub capacity: u32,
    /// Ordered by start.
    pub dates: Vec<DateOverview>,
}

/// A date of a bundle.
#[derive(Clone, Debug, Serialize, JsonSchema)]
pub struct DateOverview {
    pub event: Text<EventId>,
    pub name: String,
    pub starts_at: Rfc3339,
    /// The IANA time zone of its venue.
    pub time_zone: String,
    /// Whether the bundle has learnt of its cancellation, and so returns its parts.
    pub cancelled: bool,
    /// How many of the requested seats were free on this date. Absent until it has lent them.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub offered: Option<u32>,
    /// Whether it has got its unsold seats back.
    pub returned: bool,
    /// The number of sales and refunds that it has not acknowledged yet.
    pub pending: u64,
    /// Absent if the date has not lent, is archived, or does not respond within two seconds.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub loan: Option<LoanView>,
}

/// What a date has lent to a bundle. Numbers of seats include places in areas.
#[derive(Clone, Debug, Serialize, JsonSchema)]
#[serde(tag = "object", rename = "loan")]
#[schemars(rename = "Loan", transform = object("loan"))]
pub struct LoanView {
    pub bundle: Text<EventId>,
    /// The bundle's name.
    pub name: String,
    /// Whether the unsold seats have come back.
    pub ended: bool,
    /// The number of seats, sold or not. It stays when the loan ends.
    pub lent: u32,
    /// The number of valid tickets from the bundle.
    pub issued: u32,
    /// The number of seats that the date keeps free for the bundle now.
    pub unsold: u32,
}

/// The free seats and places that a date keeps for one bundle.
#[derive(Clone, Debug, Serialize, JsonSchema)]
pub struct LentPlaces {
    pub bundle: Text<EventId>,
    /// The bundle's name.
    pub name: String,
    /// When those that it has not sold go on sale.
    pub until: Rfc3339,
    /// Indexes of seats, ascending.
    pub seats: Vec<u32>,
    pub areas: Vec<FreeInArea>,
}

/// A term of a date that its bundle's buyers escape.
#[derive(Clone, Debug, Serialize, JsonSchema)]
pub struct Difference {
    pub bundle: Text<EventId>,
    pub bundle_name: String,
    pub date: Text<EventId>,
    pub date_name: String,
    pub starts_at: Rfc3339,
    /// The IANA time zone of the date's venue.
    pub time_zone: String,
    pub field: Named<Term>,
}

/// What is compared between a bundle and its dates.
#[derive(Clone, Copy, Debug, PartialEq, Eq, IntoStaticStr, VariantNames, VariantArray)]
#[strum(serialize_all = "snake_case")]
pub enum Term {
    TaxPpm,
    MinAge,
    Questions,
    Transfer,
    PerUserLimit,
    Queue,
}

impl Term {
    /// Its JSON pointer in an event, and how a date differs from its bundle in it.
    fn describe(self) -> (&'static str, &'static str) {
        match self {
            Self::TaxPpm => ("/tax_ppm", "has another tax rate"),
            Self::MinAge => ("/min_age", "has a higher minimum age"),
            Self::Questions => ("/questions", "requires an answer that the bundle does not"),
            Self::Transfer => ("/entry/transfer", "forbids transfers, also of bundles' tickets"),
            Self::PerUserLimit => ("/per_user_limit", "has a lower limit per buyer"),
            Self::Queue => ("/queue", "has a queue, which the bundle's buyers skip"),
        }
    }
}

impl Difference {
    pub fn warning(&self) -> Problem {
        let (pointer, how) = self.field.0.describe();
        let Self { bundle: Text(bundle), bundle_name, date: Text(date), date_name, .. } = self;
        let detail = format!(
            "the date \"{date_name}\" ({date}) of the bundle \"{bundle_name}\" ({bundle}) {how}"
        );
        Problem { pointer: pointer.into(), code: "differs_from_date", detail }
    }
}

#[async_trait]
pub trait Bundles: Send + Sync + 'static {
    /// Fails with `NotFound` unless the event is a published bundle.
    async fn bundle_overview(
        &self,
        cx: Context,
        caller: Caller,
        bundle: EventId,
    ) -> BackendResult<Read<BundleOverview>>;
    /// Includes those that have ended.
    async fn loans(
        &self,
        cx: Context,
        caller: Caller,
        date: EventId,
    ) -> BackendResult<Read<Vec<LoanView>>>;
    /// One for each loan that has free places.
    async fn lent_places(&self, cx: Context, date: EventId)
    -> BackendResult<Read<Vec<LentPlaces>>>;
    /// Gives these places of a bundle back to its dates, as far as they are free.
    async fn give_back(
        &self,
        write: WriteContext,
        bundle: EventId,
        places: Places,
    ) -> BackendResult<Written<()>>;
    /// Those between a bundle and its dates, or between a date and its bundles.
    async fn differences(
        &self,
        cx: Context,
        caller: Caller,
        event: EventId,
    ) -> BackendResult<Read<Vec<Difference>>>;
}
