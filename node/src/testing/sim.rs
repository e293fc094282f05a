//! A node for simulations: the real Raft, ledgers, service and workers, in the caller's thread.
//!
//! Parts that have their own threads or files do not run: the HTTP server, the change journal, the
//! search indexer, images, e-mails, webhooks, backups and the cache of past orders. Simulations
//! must not log in either, because passwords are hashed on threads. Join lists are real files,
//! which survive every crash. Archive files are on the simulated disk.

use std::sync::Arc;
use std::time::{Duration, Instant};

use boxoffice_api::backend::Backend;
use boxoffice_api::live::Hub;
use boxoffice_cluster_config::file::Config;
use boxoffice_cluster_config::ids::GroupId;
use boxoffice_ledger::accounts::AccountLedger;
use boxoffice_ledger::catalog::CatalogLedger;
use boxoffice_ledger::machine::Machine;
use boxoffice_ledger::seats::SeatLedger;
use boxoffice_raft::env::Env;
use boxoffice_raft::node::RaftNode;
use boxoffice_raft::options::RaftOptions;
use tokio::task::JoinSet;

use crate::accounts::passwords::Passwords;
use crate::archive::files::Files;
use crate::archive::order_cache::OrderCache;
use crate::booking::overload::Arrival;
use crate::changes::journal::Journal;
use crate::changes::webhooks::WebhookSender;
use crate::cluster::certificates::Certificates;
use crate::feed::Feed;
use crate::payments::PaymentProvider;
use crate::queue::join_list::JoinLists;
use crate::replica::{Replica, Replicas};
use crate::service::Service;
use crate::service::workers;
use crate::start::{Dependencies, assemble};
use crate::tickets::keys::Keyring;

/// The cluster's secret. A simulation has no outside that could misuse it.
const SECRET: [u8; 32] = [7; 32];

/// Parts of the service that have their own threads. All nodes of a simulation share them, and none
/// uses them.
pub struct Idle {
    index: boxoffice_search::Index,
    passwords: Arc<Passwords>,
    webhook_sender: Arc<WebhookSender>,
}

impl Idle {
    /// Creates them, with an empty search index in `dir`.
    ///
    /// # Errors
    /// When one of them cannot be created.
    pub fn new(dir: &std::path::Path) -> anyhow::Result<Self> {
        let index = boxoffice_search::Index::open(&dir.join("search"))?;
        Ok(Self {
            index,
            passwords: Arc::new(Passwords::new()?),
            webhook_sender: Arc::new(WebhookSender::new(true)?),
        })
    }
}

/// A running node. Dropping it is a crash: nothing is handed over or closed.
pub struct Node {
    service: Arc<Service>,
    raft: Arc<RaftNode>,
    workers: JoinSet<()>,
}

impl Node {
    /// Starts a node in the environment `env`.
    ///
    /// # Errors
    /// As [`RaftNode::open`].
    pub async fn open(
        config: &Config,
        options: RaftOptions,
        env: Env,
        idle: &Idle,
        provider: Arc<dyn PaymentProvider>,
    ) -> anyhow::Result<Self> {
        crate::process::blocking::begin_simulation();
        let journal = Journal::open(&config.data_dir.join("changes"), std::iter::empty(), 0)?;
        let lists = Arc::new(JoinLists::new(&config.data_dir));
        let feed =
            Arc::new(Feed::new(Hub::new(), journal, lists, config.groups.of_shard(options.shard)));
        let replicas = Replicas::new(config.groups, options.shard);
        let machines = replicas.machines(&feed);
        let (machines, provider) = super::planted::plant(&replicas, machines, provider);
        let disk = boxoffice_raft::testing::planted::wrap_disk(Arc::clone(&env.disk));
        let archive_files = Files::new(disk, &options.data_dir);
        let raft = Arc::new(RaftNode::open(options, env, machines).await?);
        let outside = Dependencies {
            provider,
            pacer: Arc::default(),
            keyring: Keyring::new(&SECRET, &config.tickets)?,
            index: idle.index.clone(),
            passwords: Arc::clone(&idle.passwords),
            webhook_sender: Arc::clone(&idle.webhook_sender),
            certificates: Arc::new(Certificates { peers: None, clients: None, wallet: None }),
            archive_files,
            order_cache: OrderCache::new(&config.data_dir, 0),
        };
        let service = assemble(config, &SECRET, outside, replicas, feed, &raft)?;
        let workers = workers::of_ledgers(&service);
        Ok(Self { service, raft, workers })
    }

    /// The node's API.
    pub fn backend(&self) -> Arc<dyn Backend> {
        Arc::clone(&self.service) as Arc<dyn Backend>
    }

    pub fn raft(&self) -> &Arc<RaftNode> {
        &self.raft
    }

    /// Reads the seat ledger of a group.
    pub fn seats<T>(&self, group: GroupId, select: impl FnOnce(&SeatLedger) -> T) -> Option<T> {
        self.service.replicas.events.get(&group).map(|replica| select(&replica.read()))
    }

    /// Reads the account ledger of a group.
    pub fn accounts<T>(
        &self,
        group: GroupId,
        select: impl FnOnce(&AccountLedger) -> T,
    ) -> Option<T> {
        self.service.replicas.users.get(&group).map(|replica| select(&replica.read()))
    }

    /// Reads the catalog.
    pub fn catalog<T>(&self, select: impl FnOnce(&CatalogLedger) -> T) -> T {
        select(&self.service.replicas.catalog.read())
    }

    /// The first broken invariant of each ledger, as text.
    pub fn broken_invariants(&self) -> Vec<String> {
        let service = &self.service;
        let seats =
            service.replicas.events.iter().filter_map(|(group, replica)| broken(*group, replica));
        let users =
            service.replicas.users.iter().filter_map(|(group, replica)| broken(*group, replica));
        seats.chain(users).chain(broken(GroupId(0), &service.replicas.catalog)).collect()
    }

    /// How often a call or a worker has expected a group that this node does not have.
    pub fn misrouted(&self) -> u64 {
        self.service.misrouted_count()
    }

    /// Makes this node shed the holds of an event group for an hour. Its limiter sees a backlog
    /// that never ends.
    pub fn overload(&self, group: GroupId) {
        let Some(limiter) = self.service.booking.hold_limiter(group) else { return };
        let admit = || limiter.admit(Arrival::now());
        // One fast hold shows that the group itself is not slow.
        let _ = admit().and_then(|permit| permit.record_commit(Instant::now()));
        std::mem::forget((0..10_000).map_while(|_| admit()).collect::<Vec<_>>());
        // Further holds take an hour, until the limiter refuses one.
        let later = Instant::now() + Duration::from_secs(3600);
        for ms in 0..60_000 {
            let Some(permit) = admit() else { break };
            let _ = permit.record_commit(later + Duration::from_millis(ms));
        }
    }

    /// Stops all workers at once, as a crash does.
    pub fn end_workers(&mut self) {
        self.workers.abort_all();
    }
}

fn broken<M: Machine>(group: GroupId, replica: &Replica<M>) -> Option<String> {
    replica.read().check_invariants().err().map(|what| format!("group {group}: {what}"))
}
