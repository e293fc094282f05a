//! Faults of the archive: an operator archives past events during the whole run, and their files
//! are deleted or damaged.

use std::collections::BTreeMap;
use std::convert::Infallible;
use std::fs;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::{Duration, Instant};

use anyhow::Context;
use reqwest::Method;
use serde_json::{Value, json};

use super::{Effect, Fault, InjectedFault, Nemesis};
use crate::client::{CallResult, Http, Reply, Request};
use crate::cluster::Cluster;
use crate::draw::Draw;
use crate::run::Plan;
use crate::shard::Shard;
use crate::workload::buyer::{Buyer, Outcome, Shared, Write};

/// The pause between two requests to archive an event.
const PAUSE: Duration = Duration::from_millis(120);
/// How long such a request may take at first. It waits for all nodes, and some may be down.
pub const ARCHIVE_MAX: Duration = Duration::from_secs(2);
/// How long a fault waits for the first archive file.
const FILE_MAX: Duration = Duration::from_secs(5);
/// The timeout until a node has all files again.
const REPAIR_MAX: Duration = Duration::from_secs(30);

/// An operator who archives one past event after the other, on any node.
pub struct Archiver {
    operator: Buyer,
    events: Vec<String>,
    /// When it started, in nanoseconds since the run started.
    from: u64,
    /// The names of the files that were written.
    files: std::collections::BTreeSet<String>,
}

impl Archiver {
    pub fn new(shared: &Arc<Shared>, plan: &Plan, events: Vec<String>) -> Self {
        Self {
            operator: Buyer::new(shared, Draw::of(plan.seed, "archiver", 0)),
            events,
            from: 0,
            files: Default::default(),
        }
    }

    /// Archives until the future is dropped.
    pub async fn act(&mut self) -> Infallible {
        self.from = self.operator.shared.recorder.now();
        let mut timeout = ARCHIVE_MAX;
        for event in self.events.iter().cycle() {
            let since = Instant::now();
            let file = archive(&mut self.operator, event, timeout).await;
            // With a fixed timeout, a slow machine would never archive an event.
            timeout = (2 * since.elapsed()).clamp(ARCHIVE_MAX, 10 * ARCHIVE_MAX);
            if file.is_some_and(|file| self.files.insert(file)) {
                self.operator.shared.recorder.effect(Fault::ArchiveNow);
            }
            tokio::time::sleep(PAUSE).await;
        }
        std::future::pending().await
    }

    /// What it has done, as the fault `archive-now`.
    pub fn report(&self) -> InjectedFault {
        let to = self.operator.shared.recorder.now();
        let note = format!("{} files of {} events", self.files.len(), self.events.len());
        InjectedFault {
            fault: Fault::ArchiveNow,
            from: self.from,
            to,
            is_real: !self.files.is_empty(),
            note,
            without_writes: None,
        }
    }
}

/// Asks a random node once to archive an event. Returns the name of its file.
pub async fn archive(operator: &mut Buyer, event: &str, timeout: Duration) -> Option<String> {
    let cluster = Arc::clone(&operator.shared.cluster);
    let write = Write {
        f: "archive",
        asked: json!({"event": event}),
        method: Method::POST,
        path: format!("/event/{event}/archive"),
        key: String::new(),
        body: Value::Null,
        token: cluster.operator().to_owned(),
        if_match: None,
        pass: None,
    };
    let value = |_: &Write, reply: &Reply| match (reply.status, reply.code()) {
        (200, _) => Ok(json!({"file": reply.body["file"]})),
        (409, "wrong_state") => {
            Err(("wrong_state".to_owned(), json!({"detail": reply.body["detail"]})))
        }
        (status, code) => {
            Err((format!("unexpected response to archive: {status} {code}"), Value::Null))
        }
    };
    let node = *operator.draw.pick(&cluster.nodes());
    match operator.write_once(node, &write, Some(timeout), value).await {
        Outcome::Reply(reply) => reply.body["file"].as_str().map(str::to_owned),
        Outcome::Nothing | Outcome::Open => None,
    }
}

/// Has a node fetch its missing and damaged archive files. Returns their number.
///
/// # Errors
/// When it does not have all files in time.
pub async fn repair(cluster: &Cluster, node: u64) -> anyhow::Result<u64> {
    let http = Http::new()?;
    let base = cluster.url(node);
    let since = Instant::now();
    let mut path = "/archive/repair".to_owned();
    let mut repaired = 0;
    loop {
        let request = Request {
            method: Method::POST,
            base: &base,
            path: &path,
            token: Some(cluster.operator()),
            ..Request::default()
        };
        match http.send(&request).await {
            CallResult::Definite(reply)
                if reply.status == 200 && reply.body["missing"] == json!([]) =>
            {
                repaired += reply.body["repaired"].as_u64().unwrap_or(0);
                let Some(cursor) = reply.body["next_cursor"].as_str() else { return Ok(repaired) };
                path = format!("/archive/repair?cursor={cursor}");
            }
            other => {
                anyhow::ensure!(
                    since.elapsed() < REPAIR_MAX,
                    "node {node} cannot repair its archive files: {other:?}"
                );
                tokio::time::sleep(Duration::from_millis(200)).await;
            }
        }
    }
}

impl Nemesis<'_> {
    /// Deletes or damages the archive files of all running nodes but one of each shard. Afterwards
    /// the operator repairs what the nodes have not fetched by themselves, because the next fault
    /// may hit a spared node.
    pub(super) async fn damage_archive(
        &mut self,
        fault: Fault,
        spared: u64,
    ) -> anyhow::Result<Effect> {
        let folder = |node: u64| self.cluster.data(node).join("archive");
        let members = self.surviving_members();
        let by_shard: BTreeMap<Shard, u64> = members
            .iter()
            .chain([&spared])
            .map(|node| (self.cluster.shard(*node), *node))
            .collect();
        let (spared, victims): (Vec<u64>, Vec<u64>) =
            members.into_iter().partition(|node| by_shard.values().any(|spared| spared == node));
        let since = Instant::now();
        let mut count = 0;
        while count == 0 && since.elapsed() < FILE_MAX {
            tokio::time::sleep(PAUSE).await;
            for (name, mut bytes) in spared.iter().flat_map(|node| files(&folder(*node))) {
                // Equal copies are intact, so the last intact one is never taken.
                let is_copy = |path: &PathBuf| fs::read(path).is_ok_and(|copy| copy == bytes);
                let copies: Vec<PathBuf> =
                    victims.iter().map(|node| folder(*node).join(&name)).filter(is_copy).collect();
                let place = self.draw.below(bytes.len() as u64) as usize;
                bytes[place] ^= 1 << self.draw.below(8);
                for path in copies {
                    let done = if fault == Fault::LoseArchive {
                        fs::remove_file(&path)
                    } else {
                        fs::write(&path, &bytes)
                    };
                    done.with_context(|| format!("cannot damage {}", path.display()))?;
                    count += 1;
                }
            }
        }
        self.rest().await;
        let mut repaired = 0;
        for node in &victims {
            repaired += repair(self.cluster, *node).await?;
        }
        Ok(Effect {
            is_real: count > 0,
            note: format!("{count} files on nodes {victims:?}; the operator repaired {repaired}"),
        })
    }
}

/// Whether a node has an archive file in its data directory.
pub fn has_file(cluster: &Cluster, node: u64, name: &str) -> bool {
    files(&cluster.data(node).join("archive")).iter().any(|(path, _)| path.ends_with(name))
}

/// The complete files in a node's archive, by their paths inside it.
fn files(archive: &Path) -> Vec<(PathBuf, Vec<u8>)> {
    let inside = |folder: &Path| {
        fs::read_dir(folder)
            .into_iter()
            .flatten()
            .flatten()
            .map(|entry| entry.path())
            .collect::<Vec<_>>()
    };
    let paths = inside(archive)
        .into_iter()
        .flat_map(|slot| inside(&slot))
        .filter(|path| !path.ends_with("incomplete"));
    let read =
        |path: PathBuf| Some((path.strip_prefix(archive).ok()?.to_owned(), fs::read(&path).ok()?));
    paths.filter_map(read).filter(|(_, bytes)| !bytes.is_empty()).collect()
}
