//! Bundles and the loans of their dates, for staff.

use boxoffice_ledger::ids::EventId;
use boxoffice_ledger::seats::BundlePhase;
use boxoffice_macros::async_trait;
use schemars::JsonSchema;
use serde::Serialize;

use super::{BackendResult, Caller, Context, Read};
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
    /// How many of them are free on all dates. It can fall while the bundle is `borrowing`.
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
    /// Whether the bundle has learnt of its cancellation, and so refunds its share.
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
}
