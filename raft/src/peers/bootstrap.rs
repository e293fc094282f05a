//! How nodes become a cluster. A node with an empty data directory cannot know whether its cluster
//! is new or has lost its data, so it waits until an operator says that it is new.
//!
//! ```text
//! operator -> any founder -> the first founder: do all founders respond, agree on the shards,
//!                                               and belong to no cluster?
//!                                               draws the cluster id, stores it with the ids
//!                                               of the founders' data directories and the
//!                                               feature level that they all support
//! each waiting founder: asks its peers until one has an id,
//!                       and adopts it if its own directory is listed
//! ```
//! Only the founder with the lowest number draws an id, and it does so with one atomic write. So
//! repeated, concurrent and interrupted bootstraps create at most one cluster. A directory keeps
//! its id for good, and nodes refuse all other calls unless their ids are equal. A directory that
//! was created later is not listed, so a founder that lost its disk can neither return nor found
//! the groups a second time.
//!
//! Nodes that join later or are restored get the id with their data directory, see [`prepare`].

use std::collections::BTreeMap;
use std::io;
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use boxoffice_cluster_config::groups::Shard;
use boxoffice_cluster_config::ids::{ClusterId, ClusterName, NodeId};
use futures::future::join_all;
use parking_lot::Mutex;

use super::address_book::{self, AddressBook};
use super::{CallError, PeerClient, refusal};
use crate::disk::Disk;
use crate::env::{Lane, Random, SystemRandom};
use crate::proto::{self, refused::Reason, reply, request};
use crate::storage::identity::{Founding, Identity};
use crate::testing::founding;

/// Pause between two rounds in which a waiting node asks its peers.
const ASK_PAUSE: Duration = Duration::from_millis(100);
/// How long a peer may take to say which cluster it belongs to.
pub(super) const DISCOVER_MAX: Duration = Duration::from_secs(1);
/// How long the first founder may take to create the cluster.
const FORWARD_MAX: Duration = Duration::from_secs(3);

/// Why a bootstrap did not create a cluster. The texts are for operators.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum BootstrapError {
    /// A node already belongs to a cluster, or has other members in its configuration. Nothing was
    /// changed.
    #[error("{0}")]
    Refused(String),
    /// A founder does not respond, or cannot write. It is safe to try again.
    #[error("{0}")]
    Unavailable(String),
}

/// Prepares an unused data directory for a node of an existing cluster: one that joins, or is
/// restored. Durable when this returns.
///
/// # Errors
/// `AlreadyExists` if the directory already belongs to a node, or any I/O error.
pub fn prepare(
    disk: &Arc<dyn Disk>,
    dir: &Path,
    cluster: &ClusterName,
    cluster_id: ClusterId,
    node: NodeId,
    book: &AddressBook,
) -> io::Result<()> {
    address_book::prepare(disk.as_ref(), dir, cluster, book)?;
    let identity = Identity::claim(disk, dir, cluster, node, book.shard_of(node), &SystemRandom)
        .map_err(io::Error::other)?;
    identity.enter(Founding::inherited(cluster_id)).map(drop)
}

/// Whether a data directory belongs to this node, and the node to a cluster of this name.
pub fn is_of_member(disk: &dyn Disk, dir: &Path, cluster: &ClusterName, node: NodeId) -> bool {
    crate::storage::identity::owner(disk, dir).is_ok_and(|owner| {
        owner.cluster == *cluster && owner.node == node && owner.cluster_id.is_some()
    })
}

/// The shard of the node that a data directory belongs to; `None` if it belongs to none, or cannot
/// be read.
pub fn shard_of(disk: &dyn Disk, dir: &Path) -> Option<Shard> {
    crate::storage::identity::owner(disk, dir).ok().map(|owner| owner.shard)
}

/// The feature level that the founders of a data directory's cluster supported; 0 if it does not
/// know that.
pub fn founding_level_of(disk: &dyn Disk, dir: &Path) -> u32 {
    crate::storage::identity::owner(disk, dir).map_or(0, |owner| owner.founding_level)
}

/// This node's part in the bootstrap.
pub(crate) struct Bootstrap {
    peers: Arc<PeerClient>,
    /// Ascending. Empty on a node that joined later.
    founders: Vec<u64>,
    /// See [`crate::options::RaftOptions::layout`].
    layout: String,
    random: Arc<dyn Random>,
    /// Peers whose cluster does not list this node's directory, as they last responded.
    excluded_by: Mutex<BTreeMap<u64, ClusterId>>,
}

impl Bootstrap {
    pub fn new(
        peers: Arc<PeerClient>,
        founders: Vec<u64>,
        layout: String,
        random: Arc<dyn Random>,
    ) -> Self {
        Self { peers, founders, layout, random, excluded_by: Mutex::default() }
    }

    /// Creates the cluster, or lets the first founder do so. The other founders follow by
    /// themselves.
    pub async fn run(&self) -> Result<ClusterId, BootstrapError> {
        let founders = self.check_founders().await?;
        let Some(&first) = self.founders.first().filter(|first| **first != self.node()) else {
            return self.create(&founders);
        };
        match self.ask(first, request::Body::Bootstrap(proto::Bootstrap {}), FORWARD_MAX).await {
            Ok(found) => ClusterId::from_wire(found.cluster_id)
                .ok_or_else(|| unavailable(first, &"it has created no cluster")),
            Err(CallError::Refused(Reason::Failed, detail)) => Err(BootstrapError::Refused(detail)),
            Err(error) => Err(unavailable(first, &error)),
        }
    }

    /// Handles a bootstrap that another founder has passed on.
    pub async fn handle(&self) -> Result<reply::Body, proto::Refused> {
        if self.founders.first() != Some(&self.node()) {
            return Err(refusal(
                Reason::Failed,
                "the nodes have different lists of members: correct [[members]] in their \
                 configurations",
            ));
        }
        match self.run().await {
            Ok(_) => Ok(reply::Body::Discovered(self.describe())),
            Err(BootstrapError::Refused(detail)) => Err(refusal(Reason::Failed, &detail)),
            Err(BootstrapError::Unavailable(detail)) => Err(refusal(Reason::NotReady, &detail)),
        }
    }

    /// Which cluster this node belongs to, for its peers.
    pub fn describe(&self) -> proto::Discovered {
        let identity = self.peers.identity();
        let founding = identity.founding();
        proto::Discovered {
            directory: identity.directory,
            cluster_id: founding.map_or(0, |own| own.cluster_id.to_wire()),
            founders: founding.map(|own| own.directories.clone()).unwrap_or_default(),
            layout: self.layout.clone(),
            founding_level: founding
                .map_or(founding::limit(self.peers.builds.own), |own| own.feature_level),
        }
    }

    /// Returns when this node belongs to a cluster.
    pub async fn wait(&self) {
        if self.peers.cluster_id().is_some() {
            return;
        }
        tracing::warn!(
            "this node belongs to no cluster: it waits for `boxoffice cluster bootstrap`, or needs \
             a restore if data was lost"
        );
        loop {
            for (peer, found) in self.discover().await {
                found.into_iter().for_each(|found| self.follow(peer, found));
            }
            if let Some(cluster_id) = self.peers.cluster_id() {
                return tracing::info!(%cluster_id, "cluster bootstrapped");
            }
            tokio::time::sleep(ASK_PAUSE).await;
        }
    }

    /// Why this node cannot become part of the cluster that its peers belong to, if that is so.
    pub fn exclusion(&self) -> Option<String> {
        let (peer, cluster_id) =
            self.excluded_by.lock().first_key_value().map(|(peer, id)| (*peer, *id))?;
        self.peers.cluster_id().is_none().then(|| {
            format!(
                "n{peer} belongs to cluster {cluster_id}, but this node's data directory is new: \
                 start the node on its own data, or, if a majority is left, replace it with \
                 `boxoffice cluster replace {}`",
                self.node()
            )
        })
    }

    /// Adopts the cluster of a peer, if it was bootstrapped with this node's directory.
    fn follow(&self, peer: u64, found: proto::Discovered) {
        let Some(cluster_id) = ClusterId::from_wire(found.cluster_id) else {
            self.excluded_by.lock().remove(&peer);
            return;
        };
        let identity = self.peers.identity();
        if found.founders.contains(&identity.directory) {
            let founding = Founding {
                cluster_id,
                directories: found.founders,
                feature_level: found.founding_level,
            };
            if let Err(error) = identity.enter(founding) {
                tracing::warn!(%error, "failed to store the cluster id, retrying");
            }
            return;
        }

        let is_new = self.excluded_by.lock().insert(peer, cluster_id).is_none();
        if is_new && let Some(reason) = self.exclusion() {
            tracing::error!(reason, "this node no longer participates in the cluster");
        }
    }

    /// Checks that all founders respond now, have the same layout, and that none belongs to a
    /// cluster. Returns their responses, this node's included.
    async fn check_founders(&self) -> Result<Vec<proto::Discovered>, BootstrapError> {
        if let Some(cluster_id) = self.peers.cluster_id() {
            return Err(exists(self.node(), cluster_id));
        }
        if self.founders.is_empty() {
            return Err(BootstrapError::Refused(format!(
                "n{} is not listed in [[members]], so it cannot found a cluster",
                self.node()
            )));
        }

        let mut founders = vec![self.describe()];
        let mut missing = None;
        for (peer, found) in self.discover().await {
            match found {
                Ok(found) => match ClusterId::from_wire(found.cluster_id) {
                    Some(cluster_id) => return Err(exists(peer, cluster_id)),
                    None if found.layout != self.layout => {
                        return Err(self.disagreement(peer, &found.layout));
                    }
                    None => founders.push(found),
                },
                Err(error) => missing = missing.or_else(|| Some(unavailable(peer, &error))),
            }
        }
        missing.map_or(Ok(founders), Err)
    }

    fn disagreement(&self, peer: u64, theirs: &str) -> BootstrapError {
        BootstrapError::Refused(format!(
            "n{} has the members [{}], but n{peer} has [{theirs}]: make [[members]] the same on \
             all nodes and restart them, with an empty data directory where a node's own \
             shard changes",
            self.node(),
            self.layout
        ))
    }

    fn create(&self, founders: &[proto::Discovered]) -> Result<ClusterId, BootstrapError> {
        let cluster_id = ClusterId::from_random(self.random.next_u64());
        let founding = Founding {
            cluster_id,
            directories: founders.iter().map(|founder| founder.directory).collect(),
            feature_level: founders.iter().map(|founder| founder.founding_level).min().unwrap_or(0),
        };
        match self.peers.identity().enter(founding) {
            Ok(true) => Ok(cluster_id),
            Ok(false) => Err(exists(self.node(), self.peers.cluster_id().unwrap_or(cluster_id))),
            Err(error) => {
                Err(unavailable(self.node(), &format!("cannot write its identity file: {error}")))
            }
        }
    }

    /// Asks all peers which cluster they belong to.
    async fn discover(&self) -> Vec<(u64, Result<proto::Discovered, CallError>)> {
        let ask = |peer| async move {
            (peer, self.ask(peer, request::Body::Discover(proto::Discover {}), DISCOVER_MAX).await)
        };
        join_all(self.peers.others().map(ask)).await
    }

    async fn ask(
        &self,
        peer: u64,
        body: request::Body,
        time_limit: Duration,
    ) -> Result<proto::Discovered, CallError> {
        match self.peers.call(peer, 0, Lane::Heartbeat, body, time_limit).await? {
            reply::Body::Discovered(found) => Ok(found),
            _ => Err(CallError::Lost("unexpected kind of response".to_owned())),
        }
    }

    fn node(&self) -> u64 {
        self.peers.identity().node.0
    }
}

fn exists(node: u64, cluster_id: ClusterId) -> BootstrapError {
    BootstrapError::Refused(format!(
        "n{node} already belongs to cluster {cluster_id}; nothing was changed"
    ))
}

fn unavailable(node: u64, why: &dyn std::fmt::Display) -> BootstrapError {
    BootstrapError::Unavailable(format!(
        "a bootstrap needs every node in [[members]], but n{node} is not available: {why}"
    ))
}
