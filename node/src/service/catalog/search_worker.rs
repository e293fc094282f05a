//! Updates this node's search index from its replica of the catalog. Runs on every node and needs
//! no quorum.
//!
//! ```text
//!  start:  compare the fingerprints in the index with the catalog -> index only the differences
//!  then:   changes of the catalog -> at once, at most ten commits per second
//!          sales figures          -> every five seconds
//!  empty, of an older version, or too different: build a new index while the old one serves
//! ```
//! Sales figures are only indexed when they change the result of searches, so a sale of thousands
//! of seats causes few commits.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::{Duration, Instant};

use boxoffice_api::backend::SaleStage;
use boxoffice_api::{bugs, days};
use boxoffice_cluster_config::groups::CATALOG;
use boxoffice_ledger::catalog::CatalogLedger;
use boxoffice_ledger::command::{Event, EventStatus};
use boxoffice_ledger::ids::EventId;
use boxoffice_search::{Availability, EventDoc, Fingerprints, SearchError};

use crate::catalog::event_lists::local_time;
use crate::feed::Unindexed;
use crate::process::blocking::task_error;
use crate::service::Service;
use crate::service::base::items::Failed;
use crate::service::base::workers::{Worker, wait_for_work};

/// Minimum time between two commits. It grows with the duration of the last commit, so that many
/// changes are written in few large commits, but an event can always be found within a second.
const COMMIT_INTERVAL: Duration = Duration::from_millis(100);
const COMMIT_INTERVAL_MAX: Duration = Duration::from_millis(300);
/// Minimum time between two commits that only have sales figures.
const FIGURES_INTERVAL: Duration = Duration::from_secs(5);
/// Maximum number of events per commit.
const COMMIT_EVENTS_MAX: usize = 5_000;
/// With more differences than this, the index is rebuilt.
const DIFFERENCES_MAX: usize = 20_000;
/// Events that are read under one lock of the catalog.
const EVENTS_PER_LOCK: usize = 1_000;
/// After this many failures in a row the index is rebuilt, because its files may be damaged.
const FAILURES_MAX: u32 = 10;
/// How long a restarted node waits for its catalog to reach the position of its index.
const CATCH_UP: Duration = Duration::from_secs(30);

/// The fingerprints of each event in the index.
type Indexed = BTreeMap<u128, Fingerprints>;

struct Indexer {
    service: Arc<Service>,
    indexed: Indexed,
    /// Events of which only sales figures changed.
    owed: BTreeSet<EventId>,
    figures_at: Instant,
    failures: u32,
}

pub async fn run(service: Arc<Service>) {
    let Some(group) = service.groups.get(&CATALOG).cloned() else { return };
    let waker = || wait_for_work(service.feed.wakers(CATALOG).map(|wakers| &wakers.indexer));
    let started = Instant::now();
    while group.applied() == 0
        || (service.catalog.search.index.position() > Some(group.applied())
            && started.elapsed() < CATCH_UP)
    {
        waker().await;
    }

    let mut indexer = Indexer {
        service: Arc::clone(&service),
        indexed: Indexed::new(),
        owed: BTreeSet::new(),
        figures_at: started,
        failures: 0,
    };
    let mut everything = true;
    loop {
        // Read the position before the catalog: the index may have newer changes than its position
        // says, but must not lack any.
        let position = group.applied();
        let looked = Instant::now();
        let work = async {
            let changed = service.feed.take_unindexed();
            // Unless this round succeeds, the next one compares everything.
            let done = if std::mem::replace(&mut everything, true) || changed.everything {
                indexer.compare(position).await
            } else {
                indexer.follow(position, changed).await
            };
            done.map_err(Failed::outage)
        };
        match service.run_item(Worker::Search, "the index", work).await {
            Ok(wrote) => {
                everything = false;
                indexer.failures = 0;
                service.catalog.search.mark_caught_up(position, looked);
                if wrote {
                    let took = looked.elapsed();
                    tokio::time::sleep((2 * took).clamp(COMMIT_INTERVAL, COMMIT_INTERVAL_MAX))
                        .await;
                }
            }
            Err(retry) => {
                indexer.failures += 1;
                tokio::time::sleep_until(retry.at).await;
            }
        }
        waker().await;
    }
}

impl Indexer {
    /// Indexes the changes. Returns whether anything was written.
    async fn follow(&mut self, position: u64, changed: Unindexed) -> Result<bool, SearchError> {
        let mut events = changed.events;
        for venue in changed.venues {
            let catalog = self.service.replicas.catalog.read();
            events.extend(catalog.events_at(venue).map(|event| event.id));
        }
        if !changed.performers.is_empty() {
            let touches =
                |event: &&Event| event.performers.iter().any(|id| changed.performers.contains(id));
            let catalog = self.service.replicas.catalog.read();
            events.extend(catalog.events().filter(touches).map(|event| event.id));
        }

        let mut upserts = Vec::new();
        let mut deletes = Vec::new();
        for id in events {
            match (document(&self.service, id), self.indexed.get(&id.0)) {
                (None, None) => {}
                (None, Some(_)) => deletes.push(id.0),
                (Some(now), Some(then)) if now.fingerprints().content == then.content => {
                    if now.fingerprints() != *then {
                        self.owed.insert(id);
                    }
                }
                (Some(now), _) => upserts.push(now),
            }
        }

        let due = self.figures_at.elapsed() >= FIGURES_INTERVAL;
        if upserts.is_empty() && deletes.is_empty() && (self.owed.is_empty() || !due) {
            return Ok(false);
        }
        let figures: Vec<EventId> = self.owed.iter().copied().take(COMMIT_EVENTS_MAX).collect();
        upserts.extend(
            figures
                .iter()
                .filter_map(|id| document(&self.service, *id))
                .filter(|event| self.indexed.contains_key(&event.id)),
        );
        self.owed.retain(|id| figures.last().is_some_and(|last| id > last));
        self.figures_at = Instant::now();
        self.write(upserts, deletes, position).await?;
        Ok(true)
    }

    /// Makes the index match the catalog, whatever its state. Returns whether anything was written.
    async fn compare(&mut self, position: u64) -> Result<bool, SearchError> {
        self.owed.clear();
        let index = self.service.catalog.search.index.clone();
        let is_stuck = self.failures > 0 && self.failures.is_multiple_of(FAILURES_MAX);
        if index.needs_rebuild() || index.position() > Some(position) || is_stuck {
            return self.build(position).await;
        }

        let service = Arc::clone(&self.service);
        let compared = tokio::task::spawn_blocking(move || -> Result<_, SearchError> {
            let indexed: Indexed = index.fingerprints()?.into_iter().collect();
            let mut gone: BTreeSet<u128> = indexed.keys().copied().collect();
            let mut upserts = Vec::new();
            for event in documents(&service) {
                gone.remove(&event.id);
                if indexed.get(&event.id) != Some(&event.fingerprints()) {
                    upserts.push(event);
                }
                if upserts.len() > DIFFERENCES_MAX {
                    return Ok(None);
                }
            }
            Ok(Some((indexed, upserts, gone.into_iter().collect::<Vec<_>>())))
        });
        match joined(compared).await? {
            None => self.build(position).await,
            Some((indexed, upserts, deletes)) => {
                self.indexed = indexed;
                let wrote = !upserts.is_empty() || !deletes.is_empty();
                if wrote {
                    self.write(upserts, deletes, position).await?;
                }
                Ok(wrote)
            }
        }
    }

    /// Rebuilds the index. The old one serves until the new one is complete.
    async fn build(&mut self, position: u64) -> Result<bool, SearchError> {
        let service = Arc::clone(&self.service);
        let built = tokio::task::spawn_blocking(move || -> Result<Indexed, SearchError> {
            let mut indexed = Indexed::new();
            let events = documents(&service).inspect(|event| {
                indexed.insert(event.id, event.fingerprints());
            });
            service.catalog.search.index.replace(events, position)?;
            Ok(indexed)
        });
        self.indexed = joined(built).await?;
        Ok(true)
    }

    async fn write(
        &mut self,
        mut upserts: Vec<EventDoc>,
        mut deletes: Vec<u128>,
        position: u64,
    ) -> Result<(), SearchError> {
        let index = self.service.catalog.search.index.clone();
        let prints: Vec<(u128, Fingerprints)> =
            upserts.iter().map(|event| (event.id, event.fingerprints())).collect();
        let gone = deletes.clone();
        let written = tokio::task::spawn_blocking(move || {
            // Until the last part is written, the index keeps its old position.
            let before = index.position().unwrap_or(0);
            while upserts.len() > COMMIT_EVENTS_MAX {
                let rest = upserts.split_off(COMMIT_EVENTS_MAX);
                index.apply(
                    std::mem::replace(&mut upserts, rest),
                    std::mem::take(&mut deletes),
                    before,
                )?;
            }
            index.apply(upserts, deletes, position)
        });
        joined(written).await?;
        self.indexed.extend(prints);
        for id in gone {
            self.indexed.remove(&id);
        }
        Ok(())
    }
}

async fn joined<T>(
    task: tokio::task::JoinHandle<Result<T, SearchError>>,
) -> Result<T, SearchError> {
    bugs::joined(task)
        .await
        .map_err(|failure| SearchError::Index(task_error(failure).to_string()))?
}

/// All events that searches can find, each in its state when the iterator reaches it. The catalog
/// is locked for a limited number at a time.
fn documents(service: &Service) -> impl Iterator<Item = EventDoc> + '_ {
    let mut last = None;
    std::iter::from_fn(move || {
        let ids: Vec<EventId> = {
            let catalog = service.replicas.catalog.read();
            match last {
                None => catalog.events().take(EVENTS_PER_LOCK).map(|event| event.id).collect(),
                Some(last) => {
                    catalog.events_after(last).take(EVENTS_PER_LOCK).map(|event| event.id).collect()
                }
            }
        };
        last = ids.last().copied();
        last.map(|_| ids.into_iter().filter_map(|id| document(service, id)).collect::<Vec<_>>())
    })
    .flatten()
}

/// The indexed form of an event; `None` if searches must not find it. An event that fails is not
/// found either, until a later round succeeds.
fn document(service: &Service, id: EventId) -> Option<EventDoc> {
    let document = service.compute_item(Worker::Search, id, || try_document(service, id));
    document.unwrap_or_else(|| {
        service.feed.index_again(id);
        None
    })
}

fn try_document(service: &Service, id: EventId) -> Option<EventDoc> {
    // The index is not updated when a sale opens by time, so it stores that time.
    let on_sale_from_us = service.sale_view(id).and_then(|sale| match sale.stage {
        SaleStage::OnSale => Some(0),
        SaleStage::Scheduled => sale.until.map(|at| at.0),
        _ => None,
    });
    let catalog = service.replicas.catalog.read();
    let event = catalog.event(id).filter(|event| event.status == EventStatus::Published)?;
    Some(EventDoc { on_sale_from_us, ..describe(&catalog, event) })
}

fn describe(catalog: &CatalogLedger, event: &Event) -> EventDoc {
    let venue = catalog.venue(event.venue);
    let summary = catalog.summary(event.id);
    let text = |of: fn(&boxoffice_ledger::command::Venue) -> &String| {
        venue.map(of).cloned().unwrap_or_default()
    };

    // An event without a date comes last, and is not found under its old one.
    let start = event.expected_start();
    let zone = venue.map_or("", |venue| &venue.time_zone);
    EventDoc {
        id: event.id.0,
        name: event.name.clone(),
        description: event.description.clone(),
        performers: event
            .performers
            .iter()
            .filter_map(|id| catalog.performer(*id))
            .map(|performer| performer.name.clone())
            .collect(),
        performer_ids: event.performers.iter().map(|id| id.0).collect(),
        venue: text(|venue| &venue.name),
        venue_id: event.venue.0,
        city: text(|venue| &venue.city),
        country: text(|venue| &venue.country),
        category: event.category.clone(),
        series: event.series.clone(),
        starts_at_us: start.0,
        starts_local_us: local_time(start, zone).0,
        over_at_us: days::listed_until(event, zone).0,
        days: days::listed(event, zone),
        runs_until_us: days::runs_until(event, zone).map(|end| end.0),
        currency: event.terms.currency.letters(),
        from_price: summary.and_then(|summary| summary.from_price),
        availability: summary.map_or(Availability::SoldOut, |summary| {
            let house = venue.filter(|_| event.bundle().is_none()).map(|venue| venue.capacity);
            Availability::of(summary.available, house.unwrap_or(summary.capacity))
        }),
        on_sale_from_us: None,
        sales_end_us: Some(event.sales_end().0),
        popularity: summary.map_or(0, |summary| u64::from(summary.sold)),
    }
}
