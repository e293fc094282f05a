//! Keeps the join lists of this node complete: writes what apply has added, compares the files with
//! the ledger after a start, and fetches wrong parts from other nodes. Runs on every node.

use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::sync::Arc;
use std::time::Duration;

use boxoffice_api::backend::BackendResult;
use boxoffice_cluster_config::ids::GroupId;
use boxoffice_ledger::ids::EventId;
use boxoffice_ledger::model::merkle::{TILE, Tree};
use boxoffice_ledger::seats::EventSale;
use futures::TryFutureExt;
use tokio::time::Instant;

use crate::process::blocking::blocking;
use crate::queue::join_list::{JoinList, is_kept, tile_name};
use crate::service::Service;
use crate::service::base::items::Failed;
use crate::service::base::workers::Worker;

const EVERY: Duration = Duration::from_secs(1);

/// Parts that no node has for this long are given up. By then, all nodes have read their logs.
const LOST_AFTER: Duration = Duration::from_secs(60);

pub async fn run(service: Arc<Service>) {
    tokio::join!(write(&service), complete_all(&service));
}

async fn write(service: &Service) {
    loop {
        tokio::time::sleep(EVERY).await;
        let lists = Arc::clone(service.lists());
        let work = blocking(move || {
            lists.write();
            Ok(())
        });
        let _ =
            service.run_item(Worker::JoinLists, "new joins", work.map_err(Failed::outage)).await;
    }
}

async fn complete_all(service: &Service) {
    // Queues of sales that are over, whose files are complete, or else deleted.
    let mut settled = BTreeSet::new();
    // Since when all other nodes say that they lack a part of a list.
    let mut missing_since = BTreeMap::<EventId, Option<Instant>>::new();
    loop {
        tokio::time::sleep(EVERY).await;
        let mut queues = queues(service);
        // After a start, people wait for the lists of queues that they can join.
        queues.sort_by_cached_key(|(_, event)| service.is_over(*event));
        for (group, event) in queues {
            let is_over = service.is_over(event);
            let is_kept = service.keeps_list(event);
            if !is_over {
                settled.remove(&(event, is_kept));
            } else if settled.contains(&(event, is_kept)) {
                continue;
            }
            let missing_since = missing_since.entry(event).or_default();
            let work = complete_list(service, group, event, is_over, is_kept, missing_since);
            if let Ok(true) = service.run_item(Worker::JoinLists, event, work).await {
                settled.insert((event, is_kept));
            }
        }
    }
}

impl Service {
    /// Whether the join list of an event is no longer kept, even if clocks are ahead.
    pub fn may_delete_list(&self, event: EventId) -> bool {
        self.replicas
            .catalog
            .read()
            .event(event)
            .is_some_and(|event| !is_kept(event, self.retention_clock()))
    }

    /// The events of a group whose join lists are kept, and not complete on this node.
    pub fn incomplete_lists(&self, group: GroupId) -> BackendResult<Vec<EventId>> {
        let counts = |sale: &EventSale| {
            Some((sale.id(), sale.queue()?.list().count())).filter(|(_, count)| *count > 0)
        };
        let queues: Vec<(EventId, u64)> =
            self.seat_ledger(group)?.read().watched_events().filter_map(counts).collect();
        let is_missing = |&(event, count): &(EventId, u64)| {
            self.keeps_list(event) && !self.lists().is_complete(event, count)
        };
        Ok(queues.into_iter().filter(is_missing).map(|(event, _)| event).collect())
    }
}

/// The events that have a queue, each with its group.
fn queues(service: &Service) -> Vec<(GroupId, EventId)> {
    let mut all = Vec::new();
    for (&group, replica) in &service.replicas.events {
        let ledger = replica.read();
        all.extend(
            ledger
                .watched_events()
                .filter(|sale| sale.queue().is_some())
                .map(|sale| (group, sale.id())),
        );
    }
    all
}

/// Completes a list. Once the sale is over, its memory is freed, and later the file is deleted.
/// Returns whether nothing is left to do.
async fn complete_list(
    service: &Service,
    group: GroupId,
    event: EventId,
    is_over: bool,
    is_kept: bool,
    missing_since: &mut Option<Instant>,
) -> Result<bool, Failed> {
    let lists = Arc::clone(service.lists());
    if !is_kept {
        if !service.may_delete_list(event) {
            return Ok(false);
        }
        blocking(move || lists.remove(event)).await.map_err(Failed::fault)?;
        return Ok(true);
    }

    let Some(tree) = service.tree_of(group, event).await else { return Ok(false) };
    let list = lists.open(group, event, tree.count());
    if !list.is_verified() {
        complete(service, event, &list, tree, missing_since).await?;
    }

    let is_settled = is_over && list.is_verified();
    if is_settled {
        blocking(move || lists.close(event)).await.map_err(Failed::fault)?;
    }
    Ok(is_settled)
}

async fn complete(
    service: &Service,
    event: EventId,
    list: &Arc<JoinList>,
    tree: Tree,
    missing_since: &mut Option<Instant>,
) -> Result<(), Failed> {
    let tree = Arc::new(tree);
    let here = Arc::clone(list);
    let wanted = Arc::clone(&tree);
    let tiles = 0..tree.count().div_ceil(TILE);
    let mut wrong: BTreeSet<u64> =
        blocking(move || Ok(tiles.filter(|&tile| !here.has_tile(tile, &wanted)).collect()))
            .await
            .map_err(Failed::fault)?;
    if !wrong.is_empty() && missing_since.is_none() {
        tracing::info!(
            %event,
            tiles = wrong.len(),
            "fetching parts of a join list from other nodes"
        );
    }

    let have_responded =
        fetch(service, event, list, &tree, &mut wrong).await.map_err(Failed::fault)?;
    *missing_since =
        (have_responded && !wrong.is_empty()).then(|| missing_since.unwrap_or_else(Instant::now));
    if !wrong.is_empty() {
        if missing_since.is_none_or(|since| since.elapsed() < LOST_AFTER) {
            // People wait for the list, so it is retried within seconds.
            let why = format!("no other node has sent {} missing tiles", wrong.len());
            return Err(Failed::outage(why));
        }
        tracing::error!(
            %event,
            tiles = wrong.len(),
            "parts of a join list are lost, the people in them must join again"
        );
    }
    let list = Arc::clone(list);
    blocking(move || list.complete(tree.count(), wrong)).await.map_err(Failed::fault)
}

/// Gets tiles from the other nodes, and removes them from `wrong`. Returns whether all nodes that
/// were asked have responded.
async fn fetch(
    service: &Service,
    event: EventId,
    list: &Arc<JoinList>,
    tree: &Arc<Tree>,
    wrong: &mut BTreeSet<u64>,
) -> io::Result<bool> {
    let peers = service.raft.blob_peers();
    let mut have_responded = true;
    for peer in service.other_replicas(service.event_group(event)) {
        for tile in wrong.clone() {
            let Ok(found) = peers.read(peer, tile_name(event, tile), 0).await else {
                // It would not respond for the other tiles either, and each takes as long.
                have_responded = false;
                break;
            };
            let Some(piece) = found else { continue };
            let list = Arc::clone(list);
            let tree = Arc::clone(tree);
            if blocking(move || list.put_tile(tile, &tree, &piece.data)).await? {
                wrong.remove(&tile);
            }
        }
    }
    Ok(have_responded)
}
