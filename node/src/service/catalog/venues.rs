//! Venues with their seating plans, and performers.

use std::sync::Arc;

use boxoffice_api::backend::{
    BackendResult, Catalog, Context, Failure, Page, PerformerInput, Problem, Read, SeatMap,
    VenueInput, WriteContext, Written,
};
use boxoffice_api::zones;
use boxoffice_cluster_config::groups::CATALOG;
use boxoffice_cluster_config::limits::{PLAN_BYTES_MAX, PLAN_CHUNK_BYTES};
use boxoffice_ledger::catalog::CatalogLedger;
use boxoffice_ledger::command::{BlobChunk, CatalogCommand, Performer, Role, Venue};
use boxoffice_ledger::ids::{EventId, PerformerId, PlanHash, Slot, VenueId};
use boxoffice_ledger::model::plan::{Plan, PlanIndex, encode_plan};
use boxoffice_macros::async_trait;
use parking_lot::MutexGuard;

use super::import::names::{Names, place};
use crate::new_id;
use crate::service::Service;
use crate::service::base::access::check_role;
use crate::service::base::input::invalid;
use crate::service::base::pages::{bad_cursor, page_of};
use crate::service::base::writes::audited;

/// The slot in the ids of venues and performers, which are all in the catalog.
const CATALOG_SLOT: Slot = Slot::new(0);

#[async_trait]
impl Catalog for Service {
    async fn seat_map(&self, cx: Context, id: EventId) -> BackendResult<Read<SeatMap>> {
        self.current_seat_map(cx, id).await
    }

    async fn layout(&self, cx: Context, hash: PlanHash) -> BackendResult<Arc<PlanIndex>> {
        self.find_layout(cx, hash).await
    }

    async fn venues(
        &self,
        cx: Context,
        limit: usize,
        cursor: Option<&str>,
    ) -> BackendResult<Read<Page<Arc<Venue>>>> {
        let after =
            cursor.map(|text| VenueId::parse(text).map_err(|_invalid| bad_cursor())).transpose()?;
        let rest = |catalog: &CatalogLedger| {
            catalog.venues_after(after.unwrap_or(VenueId(0))).take(limit + 1).collect::<Vec<_>>()
        };
        let venues = self.read(cx, &self.replicas.catalog, rest).await?;
        Ok(venues.map(|venues| page_of(venues, limit, |venue| venue.id.to_string())))
    }

    async fn venue(&self, cx: Context, id: VenueId) -> BackendResult<Read<Arc<Venue>>> {
        let found =
            self.find(cx, &self.replicas.catalog, |catalog| catalog.shared_venue(id)).await?;
        found.ok_or(Failure::NotFound("venue"))
    }

    async fn put_venue(
        &self,
        write: WriteContext,
        target: Option<(VenueId, u64)>,
        input: VenueInput,
    ) -> BackendResult<Written<Arc<Venue>>> {
        let WriteContext { cx, caller, .. } = write;
        check_role(caller, Role::Coordinator)?;
        let before = match target {
            Some((id, version)) => {
                Venue { version, ..Venue::clone(&self.venue(cx, id).await?.value) }
            }
            None => blank_venue(),
        };
        let zone = input.time_zone.as_ref().filter(|zone| **zone != before.time_zone);
        if let Some(problem) = zone.and_then(|zone| zone_problem("/time_zone", zone)) {
            return Err(Failure::Invalid(vec![problem]));
        }
        let venue = changed_venue(before, input);
        self.put_venue_entry(write, venue).await
    }

    /// Writes the chunks of the plan first, then the venue with the plan's hash.
    async fn put_plan(
        &self,
        write: WriteContext,
        id: VenueId,
        plan: Plan,
    ) -> BackendResult<Written<Arc<Venue>>> {
        let WriteContext { cx, caller, .. } = write;
        check_role(caller, Role::Coordinator)?;
        let venue = Venue::clone(&self.venue(cx, id).await?.value);
        let hash = self.store_plan(cx, &plan).await?;
        let venue = Venue { plan: Some(hash), capacity: plan.capacity(), ..venue };
        self.put_venue_entry(write.renewed(), venue).await
    }

    async fn store_plan(&self, cx: Context, plan: &Plan) -> BackendResult<PlanHash> {
        let bytes = encode_plan(plan);
        if bytes.len() > PLAN_BYTES_MAX {
            return Err(invalid(
                "",
                "plan_too_large",
                "the plan is larger than 16 MiB when encoded",
            ));
        }

        let hash = PlanHash(*blake3::hash(&bytes).as_bytes());
        if self.replicas.catalog.read().plan(hash).is_none() {
            // A retry continues where the last try ended.
            self.barrier(cx.renewed(), CATALOG).await?;
            let received = self.replicas.catalog.read().plan_bytes_received(hash);
            for chunk in chunks(hash, &bytes).skip(received / PLAN_CHUNK_BYTES) {
                let command = CatalogCommand::PlanChunk(chunk);
                let applied = self.write::<CatalogLedger>(cx.renewed(), CATALOG, &command).await?;
                applied.check()?;
            }
        }
        Ok(hash)
    }

    async fn find_venue(
        &self,
        cx: Context,
        name: &str,
        city: &str,
        time_zone: &str,
    ) -> BackendResult<Option<Arc<Venue>>> {
        self.fresh(cx, CATALOG).await?;
        let wanted = place(name, city, time_zone);
        let id = self.current_names().venue(&wanted);
        // The index keeps former names.
        let venue = id.and_then(|id| self.replicas.catalog.read().venue(id).cloned());
        Ok(venue
            .filter(|venue| place(&venue.name, &venue.city, &venue.time_zone) == wanted)
            .map(Arc::new))
    }

    async fn performers(
        &self,
        cx: Context,
        limit: usize,
        cursor: Option<&str>,
    ) -> BackendResult<Read<Page<Arc<Performer>>>> {
        let after = cursor
            .map(|text| PerformerId::parse(text).map_err(|_invalid| bad_cursor()))
            .transpose()?;
        let rest = |catalog: &CatalogLedger| {
            let rest = catalog.performers_after(after.unwrap_or(PerformerId(0)));
            rest.take(limit + 1).collect::<Vec<_>>()
        };
        let performers = self.read(cx, &self.replicas.catalog, rest).await?;
        Ok(performers
            .map(|performers| page_of(performers, limit, |performer| performer.id.to_string())))
    }

    async fn performer(&self, cx: Context, id: PerformerId) -> BackendResult<Read<Arc<Performer>>> {
        let found =
            self.find(cx, &self.replicas.catalog, |catalog| catalog.shared_performer(id)).await?;
        found.ok_or(Failure::NotFound("performer"))
    }

    async fn put_performer(
        &self,
        write: WriteContext,
        target: Option<(PerformerId, u64)>,
        input: PerformerInput,
    ) -> BackendResult<Written<Arc<Performer>>> {
        let WriteContext { cx, caller, request } = write;
        check_role(caller, Role::Coordinator)?;
        let mut performer = match target {
            Some((id, version)) => {
                Performer { version, ..Performer::clone(&self.performer(cx, id).await?.value) }
            }
            None => Performer {
                id: PerformerId::new(new_id::now_ms(), CATALOG_SLOT, new_id::entropy()),
                name: String::new(),
                genre: String::new(),
                version: 0,
            },
        };
        performer.name = input.name.unwrap_or(performer.name);
        performer.genre = input.genre.unwrap_or(performer.genre);
        let command = CatalogCommand::Audited(audited(
            cx,
            caller,
            CatalogCommand::PutPerformer { request, performer },
        ));
        let applied = self.write::<CatalogLedger>(cx, CATALOG, &command).await?;
        let id = PerformerId(self.wait_for_stored(cx, &applied).await?);
        let performer =
            self.replicas.catalog.read().shared_performer(id).ok_or(Failure::Unknown)?;
        Ok(applied.written(performer))
    }
}

impl Service {
    /// The names of all venues and performers that this node knows.
    pub(super) fn current_names(&self) -> MutexGuard<'_, Names> {
        let mut names = self.catalog.names.lock();
        names.refresh(&self.replicas.catalog.read());
        names
    }

    pub(super) async fn put_venue_entry(
        &self,
        write: WriteContext,
        venue: Venue,
    ) -> BackendResult<Written<Arc<Venue>>> {
        let WriteContext { cx, caller, request } = write;
        let command = CatalogCommand::Audited(audited(
            cx,
            caller,
            CatalogCommand::PutVenue { request, venue },
        ));
        let applied = self.write::<CatalogLedger>(cx, CATALOG, &command).await?;
        let id = VenueId(self.wait_for_stored(cx, &applied).await?);
        let venue = self.replicas.catalog.read().shared_venue(id).ok_or(Failure::Unknown)?;
        Ok(applied.written(venue))
    }
}

/// Why a venue cannot be given a time zone. One that it already has is not checked again.
pub(super) fn zone_problem(pointer: &str, zone: &str) -> Option<Problem> {
    let proposal = zones::instead_of(zone)?;
    let detail = format!("{zone} has no summer time: use the zone of the city, such as {proposal}");
    Some(Problem { pointer: pointer.into(), code: "no_summer_time", detail })
}

pub(super) fn blank_venue() -> Venue {
    Venue {
        id: VenueId::new(new_id::now_ms(), CATALOG_SLOT, new_id::entropy()),
        name: String::new(),
        city: String::new(),
        country: String::new(),
        time_zone: String::new(),
        plan: None,
        capacity: 0,
        address: None,
        version: 0,
    }
}

pub(super) fn changed_venue(mut venue: Venue, input: VenueInput) -> Venue {
    venue.name = input.name.unwrap_or(venue.name);
    venue.city = input.city.unwrap_or(venue.city);
    venue.country = input.country.unwrap_or(venue.country);
    venue.time_zone = input.time_zone.unwrap_or(venue.time_zone);
    venue.address = input.address.or(venue.address).filter(|address| !address.is_empty());
    venue
}

/// Splits an encoded plan into chunks, one per command.
pub fn chunks(hash: PlanHash, bytes: &[u8]) -> impl Iterator<Item = BlobChunk> {
    let total = u32::try_from(bytes.len()).unwrap_or(u32::MAX);
    bytes.chunks(PLAN_CHUNK_BYTES).enumerate().map(move |(number, piece)| BlobChunk {
        hash,
        total,
        offset: u32::try_from(number * PLAN_CHUNK_BYTES).unwrap_or(u32::MAX),
        bytes: piece.to_vec(),
    })
}
