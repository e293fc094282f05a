//! Venues, performers, seating plans and seat maps.

use std::sync::Arc;

use boxoffice_ledger::command::{Performer, Venue};
use boxoffice_ledger::ids::{EventId, PerformerId, PlanHash, VenueId};
use boxoffice_ledger::limits::{LABEL_CHARS_MAX, NAME_CHARS_MAX, STREET_ADDRESS_CHARS_MAX};
use boxoffice_ledger::model::plan::{Plan, PlanIndex};
use boxoffice_macros::async_trait;
use schemars::JsonSchema;
use serde::Deserialize;

use crate::backend::{BackendResult, Context, Page, Read, SeatMap, WriteContext, Written};
use crate::wire::LINE;

/// Body of `POST /venue` and `PATCH /venue/{id}`.
#[derive(Clone, Debug, Default, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "VenueBody")]
pub struct VenueInput {
    #[schemars(length(max = NAME_CHARS_MAX), pattern(LINE))]
    pub name: Option<String>,
    #[schemars(length(max = LABEL_CHARS_MAX), pattern(LINE))]
    pub city: Option<String>,
    #[schemars(extend("pattern" = "^([A-Z]{2})?$"))]
    pub country: Option<String>,
    pub time_zone: Option<String>,
    /// The postal address in one line. An empty text removes it.
    #[schemars(length(max = STREET_ADDRESS_CHARS_MAX))]
    pub address: Option<String>,
}

/// Body of `POST /performer` and `PATCH /performer/{id}`.
#[derive(Clone, Debug, Default, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "PerformerBody")]
pub struct PerformerInput {
    #[schemars(length(max = NAME_CHARS_MAX), pattern(LINE))]
    pub name: Option<String>,
    #[schemars(length(max = LABEL_CHARS_MAX))]
    pub genre: Option<String>,
}

#[async_trait]
pub trait Catalog: Send + Sync + 'static {
    /// The seats of an event.
    async fn seat_map(&self, cx: Context, event: EventId) -> BackendResult<Read<SeatMap>>;
    /// A seating plan by its hash.
    async fn layout(&self, cx: Context, hash: PlanHash) -> BackendResult<Arc<PlanIndex>>;
    /// Venues, ordered by id.
    async fn venues(
        &self,
        cx: Context,
        limit: usize,
        cursor: Option<&str>,
    ) -> BackendResult<Read<Page<Arc<Venue>>>>;
    async fn venue(&self, cx: Context, venue: VenueId) -> BackendResult<Read<Arc<Venue>>>;
    /// The venue with this name in this city and time zone, however they are spelled.
    async fn find_venue(
        &self,
        cx: Context,
        name: &str,
        city: &str,
        time_zone: &str,
    ) -> BackendResult<Option<Arc<Venue>>>;
    /// Stores a seating plan that events can then name by its hash.
    async fn store_plan(&self, cx: Context, plan: &Plan) -> BackendResult<PlanHash>;
    /// Creates a venue (`target` is `None`), or changes the one that is at the given version.
    async fn put_venue(
        &self,
        write: WriteContext,
        target: Option<(VenueId, u64)>,
        input: VenueInput,
    ) -> BackendResult<Written<Arc<Venue>>>;
    /// Sets the seating plan of a venue.
    async fn put_plan(
        &self,
        write: WriteContext,
        venue: VenueId,
        plan: Plan,
    ) -> BackendResult<Written<Arc<Venue>>>;
    /// Performers, ordered by id.
    async fn performers(
        &self,
        cx: Context,
        limit: usize,
        cursor: Option<&str>,
    ) -> BackendResult<Read<Page<Arc<Performer>>>>;
    async fn performer(
        &self,
        cx: Context,
        performer: PerformerId,
    ) -> BackendResult<Read<Arc<Performer>>>;
    /// Creates or changes a performer, like [`Catalog::put_venue`].
    async fn put_performer(
        &self,
        write: WriteContext,
        target: Option<(PerformerId, u64)>,
        input: PerformerInput,
    ) -> BackendResult<Written<Arc<Performer>>>;
}
