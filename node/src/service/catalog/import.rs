//! Imports many events at once: venues and performers first, then the events. Each step writes many
//! commands concurrently, so that they share log entries. Ids are derived from names and keys, so a
//! repeated import finds the existing objects on any node at any time. Changes that were made to
//! them since are kept.

mod conflicts;
pub(super) mod names;
mod plans;
mod prices;
mod season;

use std::collections::{BTreeMap, BTreeSet};

use boxoffice_api::backend::{
    BackendResult, Caller, Context, Freshness, ImportItem, ImportMessage, ImportMode,
    ImportOutcome, ImportPerformer, ImportPlace, ImportReport, ImportTally, Imports, Problem,
    Revision, Written,
};
use boxoffice_api::zones;
use boxoffice_cluster_config::groups::CATALOG;
use boxoffice_ledger::catalog::CatalogLedger;
use boxoffice_ledger::command::{
    CatalogCommand, Event, EventStatus, Performer, Role, SaleTerms, Venue,
};
use boxoffice_ledger::ids::{EventId, PerformerId, PlanHash, Request, RequestId, Slot, VenueId};
use boxoffice_ledger::model::plan::{Area, Level, LevelIndex, Plan, Point, encode_plan};
use boxoffice_ledger::money::Currency;
use boxoffice_ledger::outcome::{CatalogOutcome, Rejection};
use boxoffice_macros::async_trait;
use futures::{StreamExt, TryStreamExt, stream};

use super::venues::{chunks, zone_problem};
use crate::service::Service;
use crate::service::base::access::check_role;
use crate::service::base::writes::{audited, refused};
use crate::texts::Texts;
pub use names::Names;
use plans::{Choice, Known, VenuePlans};
use season::Season;

/// Concurrent commands.
const CONCURRENCY: usize = 256;

/// The venues of an import, by [`names::of_place`].
type Places = BTreeMap<String, (VenueId, VenuePlans)>;

/// The result of storing an object.
enum Put {
    Created,
    Existing,
    Refused(Rejection),
}

/// The state of an import: its caller, and the latest revision that it has written.
struct Import<'a> {
    service: &'a Service,
    cx: Context,
    caller: Caller,
    revision: Revision,
}

#[async_trait]
impl Imports for Service {
    async fn import_events(
        &self,
        cx: Context,
        caller: Caller,
        items: Vec<ImportItem>,
        mode: ImportMode,
    ) -> BackendResult<Written<ImportReport>> {
        check_role(caller, Role::Coordinator)?;
        // This node must know what other nodes have imported, or it would create it again.
        let (revision, _) = self.barrier(cx, CATALOG).await?;
        let mut import = Import { service: self, cx, caller, revision };
        let mut report = ImportReport::default();
        let places = import.venues(&items, &mut report.venues).await?;
        let performers = import.performers(&items, &mut report.performers).await?;
        let venues = places.values().map(|(id, _)| *id).collect();
        let season = Season::of(&self.replicas.catalog.read(), venues, self.clock());
        let mut listed = BTreeSet::from_iter(items.iter().map(|item| event_id(&item.key)));
        let joining = Vec::from_iter(items.iter().map(|item| item.joins_series));
        let mut events =
            Vec::from_iter(items.into_iter().map(|item| {
                import.event(item, &places, &performers, &season, &mut report.warnings)
            }));

        let entries = events.iter_mut().zip(joining).filter(|(_, joins)| *joins);
        let joined = season.join(entries.flat_map(|(event, _)| event));
        let entries = Vec::from_iter(events.iter().flatten());
        listed.extend(entries.iter().map(|event| event.id));
        let missing = season.missing(&entries, &listed);
        let replacing = season::replacing(&self.replicas.catalog.read(), &entries, &missing);
        report.missing = season::described(&self.replicas.catalog.read(), &missing);
        report.outcomes =
            import.store_events(events, joined, replacing, mode, &mut report.warnings).await?;
        Ok(Written { value: report, revision: import.revision, replayed: false })
    }
}

impl Import<'_> {
    /// The venue of each place, with its plans. Creates those that do not exist, if they can be.
    async fn venues(
        &mut self,
        items: &[ImportItem],
        tally: &mut ImportTally,
    ) -> BackendResult<Places> {
        let mut all = BTreeMap::<String, &ImportPlace>::new();
        for ImportItem { place, .. } in items {
            let known = all.entry(names::of_place(place)).or_insert(place);
            *known = if place.capacity.is_some() { place } else { *known };
        }
        let (found, missing) = {
            let mut names = self.service.catalog.names.lock();
            names.refresh(&self.service.replicas.catalog.read());
            split(all.into_iter().map(|(name, place)| (names.venue(&name), name, place)))
        };
        tally.reused = found.len();
        let capacity = |place: &ImportPlace| place.capacity.or(place.default_capacity);
        for capacity in BTreeSet::from_iter(items.iter().filter_map(|item| capacity(&item.place))) {
            self.plan(capacity).await?;
        }
        let missing = Vec::from_iter(missing.into_iter().filter_map(|(name, place)| {
            let is_valid = zone_problem("", &place.time_zone).is_none();
            Some((name, place, capacity(place).filter(|_| is_valid)?))
        }));

        let id = |name: &str| VenueId::new(0, Slot::new(0), hash("venue", &[name.as_bytes()]));
        let venue = |(name, place, capacity): &(String, &ImportPlace, u32)| {
            let id = id(name);
            CatalogCommand::PutVenue {
                request: request(id.0),
                venue: Venue {
                    id,
                    name: place.name.clone(),
                    city: place.city.clone(),
                    country: place.country.clone(),
                    time_zone: place.time_zone.clone(),
                    plan: Some(
                        hashed(&general_admission(self.service.languages.house(), *capacity)).0,
                    ),
                    capacity: *capacity,
                    address: None,
                    version: 0,
                },
            }
        };
        let puts = self.put_all(missing.iter().map(venue).collect()).await?;
        let mut places = found;
        for ((name, ..), put) in missing.into_iter().zip(puts) {
            tally.created += usize::from(matches!(put, Put::Created));
            if let Put::Refused(rejection) = put {
                return refused(rejection, self.revision, false);
            }
            let id = id(&name);
            places.insert(name, id);
        }
        let catalog = self.service.replicas.catalog.read();
        let with_plans =
            |(name, id)| Some((name, (id, VenuePlans::of(&catalog, catalog.venue(id)?))));
        Ok(places.into_iter().filter_map(with_plans).collect())
    }

    /// The performer with each name. Creates those that do not exist.
    async fn performers(
        &mut self,
        items: &[ImportItem],
        tally: &mut ImportTally,
    ) -> BackendResult<BTreeMap<String, PerformerId>> {
        let all: BTreeMap<String, &ImportPerformer> = items
            .iter()
            .flat_map(|item| &item.performers)
            .map(|performer| (names::of_person(&performer.name), performer))
            .collect();
        let (found, missing) = {
            let names = self.service.catalog.names.lock();
            split(
                all.into_iter().map(|(name, performer)| (names.performer(&name), name, performer)),
            )
        };
        tally.reused = found.len();
        let id = |name: &String| {
            PerformerId::new(0, Slot::new(0), hash("performer", &[name.as_bytes()]))
        };
        let performer = |(name, given): &(String, &ImportPerformer)| {
            let performer = Performer {
                id: id(name),
                name: given.name.clone(),
                genre: given.genre.clone().unwrap_or_default(),
                version: 0,
            };
            CatalogCommand::PutPerformer { request: request(performer.id.0), performer }
        };
        let puts = self.put_all(missing.iter().map(performer).collect()).await?;
        let mut performers = found;
        for ((name, _), put) in missing.into_iter().zip(puts) {
            tally.created += usize::from(matches!(put, Put::Created));
            if let Put::Refused(rejection) = put {
                return refused(rejection, self.revision, false);
            }
            let id = id(&name);
            performers.insert(name, id);
        }
        Ok(performers)
    }

    /// The existing event of an item, or a new draft with version 0.
    fn event(
        &self,
        item: ImportItem,
        places: &Places,
        performers: &BTreeMap<String, PerformerId>,
        season: &Season,
        warnings: &mut Vec<ImportMessage>,
    ) -> Result<Event, Vec<Problem>> {
        let catalog = self.service.replicas.catalog.read();
        let (venue, plans) = venue_of(&catalog, places, &item.place).map_err(|one| vec![one])?;
        let id = event_id(&item.key);
        let old = catalog.event(id);
        // The venue's plan may have changed since an event was published, or its draft edited.
        let kept = old
            .filter(|old| old.status != EventStatus::Draft || old.version > 1)
            .and_then(|old| Known::of(&catalog, old.plan))
            .filter(|plan| item.place.capacity.is_none_or(|stated| stated == plan.capacity));
        let choice = kept.map_or_else(|| plans.choose(&item.place), |plan| Ok(Choice::Known(plan)));
        let plan = match choice.map_err(|one| vec![one])? {
            Choice::Known(plan) => plan.hash,
            Choice::Standing(capacity) => {
                hashed(&general_admission(self.service.languages.house(), capacity)).0
            }
        };
        let levels = catalog.plan(plan).into_iter().flat_map(|plan| &plan.plan().levels);
        let levels = Vec::from_iter(levels.map(|level| level.name.as_str()));
        let prices = prices::of_levels(&item, &levels, warnings).map_err(|one| vec![one])?;
        self.check_payable(item.currency, &prices).map_err(|one| vec![one])?;
        let mut seen = BTreeSet::new();
        let performers = item
            .performers
            .iter()
            .filter_map(|performer| performers.get(&names::of_person(&performer.name)).copied());
        let performers = performers.filter(|performer| seen.insert(*performer)).collect();
        let is_joining = item.joins_series && old.is_none();
        let joined_tax = season.tax_of(venue.id, &item.name).filter(|_| is_joining);
        let terms = SaleTerms {
            per_user_limit: item.per_user_limit,
            tax: item.tax.or(joined_tax).unwrap_or_default(),
            booking_fee: item.fee,
            ..SaleTerms::new(item.currency, prices)
        };
        let blank = Event::new(id, self.caller.user, venue.id, plan, item.starts_at, terms);
        let ImportItem { name, description, category, series, duration, replaces_fee, .. } = item;
        let status = EventStatus::Draft;
        let mut event = Event { name, description, category, series, performers, status, ..blank };
        event.set_duration(duration);
        event.planned_local = Some(zones::clock_time(event.starts_at, &venue.time_zone));
        match old.or_else(|| season.postponed_to(&event)) {
            Some(old) => conflicts::reconcile(old, &event, replaces_fee, warnings),
            None => Ok(event),
        }
    }

    fn check_payable(&self, currency: Currency, prices: &[u64]) -> Result<(), Problem> {
        let is_free = prices.iter().all(|price| *price == 0);
        if let Some(detail) = self.service.currency_error(currency).filter(|_| !is_free) {
            return Err(problem("/currency", "not_payable", detail));
        }
        let detail = prices.iter().find_map(|price| self.service.price_error(currency, *price));
        detail.map_or(Ok(()), |detail| Err(problem("/price", "not_payable", detail)))
    }

    /// Stores the new and the completed events, and publishes the drafts that `mode` selects.
    /// `joined` are other events, which have got a series. `replacing` keeps drafts back, as an
    /// overlap does.
    async fn store_events(
        &mut self,
        events: Vec<Result<Event, Vec<Problem>>>,
        joined: Vec<Event>,
        mut replacing: BTreeMap<EventId, ImportMessage>,
        mode: ImportMode,
        warnings: &mut Vec<ImportMessage>,
    ) -> BackendResult<Vec<ImportOutcome>> {
        let ids: BTreeSet<EventId> = events.iter().flatten().map(|event| event.id).collect();
        let drafts: Vec<Event> = events
            .iter()
            .flatten()
            .filter(|event| event.status == EventStatus::Draft)
            .cloned()
            .collect();
        let overlaps = conflicts::overlaps(&self.service.replicas.catalog.read(), &drafts, &ids);
        let allow_overlap = mode == ImportMode::PublishAll;
        let published = events.iter().flatten().filter(|event| event.status != EventStatus::Draft);
        let mut all = Vec::from_iter(published.cloned().chain(joined));
        for (mut event, overlap) in drafts.into_iter().zip(overlaps) {
            let overlap = overlap.or(replacing.remove(&event.id)).filter(|_| !allow_overlap);
            if mode != ImportMode::Drafts && overlap.is_none() {
                event.status = EventStatus::Published;
            }
            warnings.extend(overlap);
            all.push(event);
        }

        let mut written = Vec::new();
        let mut commands = Vec::new();
        for event in all {
            let catalog = self.service.replicas.catalog.read();
            if catalog.event(event.id) != Some(&event) {
                written.push(event.id);
                // A new request each time, so that a deleted draft can be imported again. The
                // version stops a second creation.
                commands.push(CatalogCommand::PutEvent {
                    request: request(crate::new_id::entropy()),
                    event,
                    allow_overlap,
                });
            }
        }

        let puts: BTreeMap<EventId, Put> =
            written.into_iter().zip(self.put_all(commands).await?).collect();
        let outcome = |event: Event| match puts.get(&event.id) {
            Some(Put::Refused(Rejection::VenueOccupied { name, .. })) => {
                let detail = format!("{name:?} was just published for that time: check both");
                Err(problem("/starts_at", "venue_occupied", detail))
            }
            Some(Put::Refused(rejection)) => Err(problem("", "refused", format!("{rejection:?}"))),
            Some(Put::Created) if event.version == 0 => Ok(ImportOutcome::Created(event.id)),
            _ => Ok(ImportOutcome::Existing(event.id)),
        };
        Ok(events
            .into_iter()
            .map(|event| {
                let stored = event.and_then(|event| outcome(event).map_err(|one| vec![one]));
                stored.unwrap_or_else(ImportOutcome::Refused)
            })
            .collect())
    }

    /// Stores the seating plan of a venue without numbered seats, unless it exists.
    async fn plan(&mut self, capacity: u32) -> BackendResult<()> {
        let (hash, bytes) = hashed(&general_admission(self.service.languages.house(), capacity));
        if self.service.replicas.catalog.read().plan(hash).is_none() {
            for chunk in chunks(hash, &bytes) {
                let applied = self
                    .service
                    .write::<CatalogLedger>(self.cx, CATALOG, &CatalogCommand::PlanChunk(chunk))
                    .await?;
                applied.check()?;
            }
        }
        Ok(())
    }

    /// Writes commands concurrently, and waits until this node has applied them. After a failure
    /// the stored objects stay, and a repeated import finds them.
    async fn put_all(&mut self, commands: Vec<CatalogCommand>) -> BackendResult<Vec<Put>> {
        let service = self.service;
        let cx = self.cx;
        let caller = self.caller;
        let put = |command: CatalogCommand| async move {
            let command = CatalogCommand::Audited(audited(cx, caller, command));
            service.write::<CatalogLedger>(cx, CATALOG, &command).await
        };
        let applied: Vec<_> =
            stream::iter(commands).map(put).buffered(CONCURRENCY).try_collect().await?;
        let mut puts = Vec::with_capacity(applied.len());
        for applied in applied {
            if applied.revision.index > self.revision.index {
                self.revision = applied.revision;
            }
            puts.push(match applied.outcome {
                CatalogOutcome::Stored { .. } if applied.replayed => Put::Existing,
                CatalogOutcome::Stored { .. } | CatalogOutcome::Done => Put::Created,
                // The object has a version, so another request has created it in the meantime.
                CatalogOutcome::Rejected(Rejection::VersionMismatch { .. }) => Put::Existing,
                CatalogOutcome::Rejected(Rejection::RequestsFull) => {
                    return refused(Rejection::RequestsFull, self.revision, false);
                }
                CatalogOutcome::Rejected(rejection) => Put::Refused(rejection),
            });
        }
        service
            .fresh(Context { freshness: Freshness::AtLeast(self.revision), ..cx }, CATALOG)
            .await?;
        Ok(puts)
    }
}

/// The venue of a place with its plans, or why there is none.
fn venue_of<'a>(
    catalog: &'a CatalogLedger,
    places: &'a Places,
    place: &ImportPlace,
) -> Result<(&'a Venue, &'a VenuePlans), Problem> {
    let Some((id, plans)) = places.get(&names::of_place(place)) else {
        return Err(
            zone_problem("/venue/time_zone", &place.time_zone).unwrap_or_else(plans::no_capacity)
        );
    };
    let venue = catalog.venue(*id);
    let venue = venue.filter(|venue| venue.time_zone.eq_ignore_ascii_case(&place.time_zone));
    let detail = "the venue's time zone was corrected: correct it here too";
    Ok((venue.ok_or_else(|| problem("/venue/time_zone", "differs", detail.into()))?, plans))
}

/// Separates existing objects from missing ones.
fn split<I, T>(
    all: impl Iterator<Item = (Option<I>, String, T)>,
) -> (BTreeMap<String, I>, Vec<(String, T)>) {
    let mut found = BTreeMap::new();
    let mut missing = Vec::new();
    for (known, name, value) in all {
        match known {
            Some(id) => drop(found.insert(name, id)),
            None => missing.push((name, value)),
        }
    }
    (found, missing)
}

fn problem(pointer: &str, code: &'static str, detail: String) -> Problem {
    Problem { pointer: pointer.into(), code, detail }
}

/// A seating plan with a single area.
fn general_admission(texts: &Texts, capacity: u32) -> Plan {
    Plan {
        name: texts.get("imported-plan"),
        levels: vec![Level { name: texts.get("imported-level"), color: 0x15_65C0 }],
        sections: Vec::new(),
        areas: vec![Area {
            name: texts.get("imported-area"),
            capacity,
            level: LevelIndex(0),
            at: Point::default(),
        }],
        focal: Point::default(),
    }
}

fn hashed(plan: &Plan) -> (PlanHash, Vec<u8>) {
    let bytes = encode_plan(plan);
    (PlanHash(*blake3::hash(&bytes).as_bytes()), bytes)
}

/// Derives the random part of an id from names. Each part is preceded by its length, so that
/// different lists of parts have different hashes.
fn hash(kind: &str, parts: &[&[u8]]) -> u128 {
    let mut hasher = blake3::Hasher::new_derive_key("boxoffice 2026 id of an imported object");
    for part in [kind.as_bytes()].iter().chain(parts) {
        hasher.update(&(part.len() as u64).to_le_bytes());
        hasher.update(part);
    }
    let mut id = [0; 16];
    id.copy_from_slice(&hasher.finalize().as_bytes()[..16]);
    u128::from_le_bytes(id)
}

/// The id of the event with this key, so that a second import finds it.
fn event_id(key: &str) -> EventId {
    let entropy = hash("event", &[key.as_bytes()]);
    EventId::new(0, Slot::new((entropy >> 112) as u16), entropy)
}

/// Whether an event was imported. The id of an imported event has no creation time.
pub fn is_imported(id: EventId) -> bool {
    id.0 >> 80 == 0
}

/// The request that creates an object. It is always the same, so that concurrent imports create the
/// object once.
fn request(id: u128) -> Request {
    Request { id: RequestId(hash("request", &[&id.to_le_bytes()])), fingerprint: 0 }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn ids_follow_from_names_alone() {
        assert_eq!(hash("a", &[b"bc"]), hash("a", &[b"bc"]));
        assert_ne!(hash("a", &[b"bc"]), hash("ab", &[b"c"]));
        assert_ne!(hash("a", &[b"b", b"c"]), hash("a", &[b"bc"]));
        assert_ne!(request(1).id, request(2).id);
    }

    #[test]
    fn venues_of_the_same_capacity_share_a_plan() {
        let texts = Texts::of("en").unwrap();
        assert_eq!(
            hashed(&general_admission(&texts, 450)).0,
            hashed(&general_admission(&texts, 450)).0
        );
        assert_eq!(general_admission(&texts, 450).capacity(), 450);
    }
}
