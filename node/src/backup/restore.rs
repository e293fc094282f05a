//! Creates a new cluster from a backup: writes the same snapshot of each group into the data
//! directories of its replicas.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::{Duration, SystemTime, UNIX_EPOCH};

use anyhow::{Context, bail, ensure};
use boxoffice_cluster_config::file::Config;
use boxoffice_cluster_config::groups::Shard;
use boxoffice_cluster_config::ids::{ClusterId, NodeId};
use boxoffice_ledger::command::CatalogCommand;
use boxoffice_ledger::ids::EventId;
use boxoffice_ledger::machine::Machine;
use boxoffice_ledger::model::backup::{BackupCommand, Recovery, RecoveryState};
use boxoffice_ledger::model::members::{FRONT, Founder, MemberCommand, MemberState, Members};
use boxoffice_ledger::seats::ListedFile;
use boxoffice_ledger::time::Timestamp;
use boxoffice_raft::disk::{Disk, RealDisk};
use boxoffice_raft::peers::address_book::AddressBook;
use boxoffice_raft::peers::bootstrap::prepare;
use boxoffice_raft::storage::history::{NewIncarnation, Seed, seed};
use boxoffice_raft::storage::last_run::LastRun;

use super::reach::Reach;
use super::reading::Stored;
use super::replay::Replayed;
use super::target::Target;
use super::{archive, lists, media};
use crate::archive::files::Files;
use crate::new_id;
use crate::queue::join_list::JoinLists;

/// This file marks a data directory that a restore has not completed. No node starts from it.
pub const INCOMPLETE: &str = "restore-incomplete";

/// The parameters of a restore.
pub struct Plan {
    /// The configuration of every node in the new cluster.
    pub configs: Vec<Config>,
    /// The cut in microseconds since the Unix epoch: entries with a later stamp are left out.
    pub cut_us: u64,
    /// The new incarnation of the cluster.
    pub incarnation: u64,
    /// The id of the new cluster.
    pub cluster_id: ClusterId,
}

impl Plan {
    /// Checks that the configurations belong to one cluster, that each has its own empty data
    /// directory, and that the backup covers the requested time.
    ///
    /// # Errors
    /// What is wrong, for people.
    pub fn new(
        stored: &Stored,
        configs: Vec<Config>,
        until_us: Option<u64>,
    ) -> anyhow::Result<Self> {
        let Some(first) = configs.first() else {
            bail!("the configuration of every node of the new cluster is needed")
        };
        let nodes: BTreeSet<NodeId> = configs.iter().map(|config| config.node).collect();
        ensure!(nodes.len() == configs.len(), "two of the configurations belong to the same node");
        for config in &configs {
            // Of the members, compare numbers and shards only: nodes may reach each other at
            // different addresses.
            let same = config.cluster == first.cluster
                && config.shards() == first.shards()
                && config.groups == first.groups;
            ensure!(
                same,
                "the configurations of node {} and node {} differ in cluster, [[members]] \
                 or [groups]",
                first.node.0,
                config.node.0
            );
        }
        check_separate(&configs)?;
        configs.iter().try_for_each(|config| check_empty(&config.data_dir))?;
        let counts = stored.counts();
        ensure!(
            first.groups == counts,
            "the backup has groups.events = {} and groups.users = {}: set the same values in the \
             configurations",
            counts.events,
            counts.users
        );
        let cut_us = until_us.unwrap_or(stored.head.until_us);
        ensure!(
            cut_us <= stored.head.until_us,
            "{} ends at {}: choose an earlier time",
            stored.backup,
            format_time(stored.head.until_us)
        );
        ensure!(
            stored.begins_us() <= cut_us,
            "{} starts at {}: use an older backup",
            stored.backup,
            format_time(stored.begins_us())
        );

        // In seconds since the Unix epoch, so that each restore has a new incarnation, even of the
        // same backup.
        let now_s = since_epoch().as_secs();
        let cluster_id = ClusterId::from_random(new_id::entropy() as u64);
        Ok(Self {
            configs,
            cut_us,
            incarnation: now_s.max(stored.manifest.incarnation + 1),
            cluster_id,
        })
    }

    /// The nodes of the new cluster with their addresses and shards, in ascending order.
    /// `[[members]]` lists only the founders, so the members of the old cluster at the cut say
    /// which of them were replaced, where later nodes are, and which shards those hold.
    ///
    /// # Errors
    /// When the configuration of a node is missing, the address of one is not known, or a group
    /// would have no replica.
    pub fn founders(&self, old: &Members) -> anyhow::Result<Vec<Founder>> {
        let nodes: BTreeSet<u64> = self.configs.iter().map(|config| config.node.0).collect();
        let listed = self.configs.first().map(|first| first.members.as_slice()).unwrap_or_default();
        let advice =
            "list exactly the nodes of the new cluster in [[members]] of every configuration";
        for node in listed.iter().map(|member| member.node.0).filter(|node| !nodes.contains(node)) {
            // Without a higher number, the next node that joins would get this one.
            let is_replaced = old.get(node).is_some_and(|old| old.state == MemberState::Removed)
                && nodes.last() > Some(&node);
            ensure!(
                is_replaced,
                "the configuration of node {node} is missing: add it to --into, or {advice}"
            );
        }

        let founder = |node: u64| {
            let configured = listed
                .iter()
                .find(|member| member.node.0 == node)
                .map(|member| (&member.peer, &member.http, member.shard.into()));
            let found =
                configured.or_else(|| old.get(node).map(|old| (&old.peer, &old.http, old.shard)));
            let (peer, http, shard) = found.with_context(|| {
                format!("node {node} is neither in [[members]] nor in the backup: {advice}")
            })?;
            ensure!(shard != FRONT, "node {node} is a front node: leave it out, and add it later");
            Ok(Founder { node, peer: peer.clone(), http: http.clone(), shard })
        };
        let founders = nodes.iter().copied().map(founder).collect::<anyhow::Result<Vec<_>>>()?;
        let book = book_of(&founders);
        if let Some(group) = self
            .configs
            .iter()
            .flat_map(|config| config.groups.all())
            .find(|group| book.data_nodes(*group).is_empty())
        {
            bail!(
                "none of the nodes would hold group {group}: add the nodes of its shard to --into, \
                 or {advice}"
            );
        }
        Ok(founders)
    }

    /// Writes the data directories, one group at a time. No node starts from one before it is
    /// complete.
    ///
    /// # Errors
    /// When something cannot be written. All directories must be emptied then.
    pub async fn execute(
        &self,
        target: &Target,
        stored: &Stored,
        state: &mut Replayed<'_>,
        report: &mut dyn FnMut(String),
    ) -> anyhow::Result<()> {
        let founders = self.founders(state.catalog.machine.members())?;
        let book =
            AddressBook { level: state.catalog.machine.feature_level().0, ..book_of(&founders) };
        // This machine's clock may be behind.
        let restored_at = Timestamp((since_epoch().as_micros() as u64).max(self.cut_us));
        let recovery = Recovery {
            backup: stored.backup,
            incarnation: self.incarnation,
            cut_at: Timestamp(self.cut_us),
            lost_until: restored_at,
            state: RecoveryState::Standby,
            asked: 0,
            returned: 0,
        };
        state.catalog.execute(&CatalogCommand::BackupStatus(BackupCommand::Restored(recovery)));
        state.catalog.execute(&CatalogCommand::Member(MemberCommand::Found(founders)));
        ensure!(
            !state.catalog.machine.members().is_empty(),
            "the numbers or addresses in [[members]] are not valid"
        );
        self.configs.iter().try_for_each(|config| self.begin(config, &book))?;
        for group in stored.counts().all() {
            let (summary, mut frozen) = state.freeze(group, restored_at).await?;
            let members = book.data_nodes(group);
            for Config { cluster, data_dir, .. } in
                self.configs.iter().filter(|config| members.contains(&config.node))
            {
                let restored = NewIncarnation {
                    cluster: cluster.clone(),
                    incarnation: self.incarnation,
                    members: members.clone(),
                };
                let written = Seed {
                    group,
                    stamp: summary.progress.stamp,
                    digest: summary.digest,
                    state: frozen.as_mut(),
                };
                seed(data_dir, &restored, written).with_context(|| {
                    format!("cannot write group {group} to {}", data_dir.display())
                })?;
            }
            report(format!("group {group}: written for {} nodes", members.len()));
        }

        for config in &self.configs {
            let dir = &config.data_dir;
            let shard = book.shard_of(config.node);
            self.write_files(target, stored, state, (config, shard), report).await?;
            Reach::of_state(stored, state).save(dir)?;
            // The first start then knows that these snapshots are checked, and of no early layout.
            LastRun::default().write(&RealDisk, dir).context("cannot complete the restore")?;
            std::fs::remove_file(dir.join(INCOMPLETE)).context("cannot complete the restore")?;
            std::fs::File::open(dir)
                .and_then(|dir| dir.sync_all())
                .with_context(|| format!("cannot sync {}", dir.display()))?;
            report(format!(
                "node {}: {} is ready, with shard {shard}",
                config.node.0,
                dir.display()
            ));
        }
        Ok(())
    }

    /// Creates a data directory that is marked as incomplete, with the node's identity.
    fn begin(&self, config: &Config, book: &AddressBook) -> anyhow::Result<()> {
        let dir = &config.data_dir;
        let disk: Arc<dyn Disk> = Arc::new(RealDisk);
        std::fs::create_dir_all(dir).with_context(|| format!("cannot create {}", dir.display()))?;
        std::fs::write(
            dir.join(INCOMPLETE),
            "The restore into this directory was interrupted. Empty the directory and \
             restore again.\n",
        )
        .context("cannot start the restore")?;
        prepare(&disk, dir, &config.cluster, self.cluster_id, config.node, book).with_context(
            || format!("cannot write the identity of node {} to {}", config.node.0, dir.display()),
        )
    }

    /// Writes all images for a node, and the archive files and join lists of its shard. The caller
    /// has checked that those archive files are there which the operator cannot do without.
    async fn write_files(
        &self,
        target: &Target,
        stored: &Stored,
        state: &Replayed<'_>,
        (config, shard): (&Config, Shard),
        report: &mut dyn FnMut(String),
    ) -> anyhow::Result<()> {
        let dir = &config.data_dir;
        for image in state.images() {
            match media::read(target, image).await {
                Ok(Some(bytes)) => crate::media::restore(&config.media, dir, image, bytes).await?,
                Ok(None) => report(format!("image {image} is not in the backup")),
                // All backups share this copy, so no other one would restore either.
                Err(error) => report(format!("image {image} is left out: {error:#}")),
            }
        }

        let files = Files::of(dir);
        let holds =
            |event: EventId| shard.holds(config.groups.of_event_slot(event.slot().number()));
        for ListedFile { event, id, .. } in
            state.archive_files.iter().copied().filter(|listed| holds(listed.event))
        {
            match archive::read(target, id).await {
                Ok(Some(file)) => files
                    .write(id, &file)
                    .with_context(|| format!("cannot write {id} to {}", dir.display()))?,
                Ok(None) => report(format!("{id} of {event} is not in the backup")),
                Err(error) => report(format!("{id} of {event} is lost: {error:#}")),
            }
        }

        for queue in state.queues(Timestamp(self.cut_us)).iter().filter(|queue| holds(queue.event))
        {
            match lists::read(target, stored.backup, queue).await {
                Ok(Some(bytes)) => JoinLists::new(dir)
                    .restore(queue.event, &bytes)
                    .context("cannot write a join list")?,
                Ok(None) => {
                    report(format!("the join list of {} is not in the backup", queue.event))
                }
                // Everything else is more important than the order of a queue.
                Err(error) => {
                    report(format!("the join list of {} is lost: {error:#}", queue.event))
                }
            }
        }
        Ok(())
    }
}

fn since_epoch() -> Duration {
    SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default()
}

fn book_of(founders: &[Founder]) -> AddressBook {
    AddressBook {
        members: founders
            .iter()
            .map(|founder| (NodeId(founder.node), founder.peer.clone()))
            .collect(),
        shards: founders
            .iter()
            .map(|founder| (NodeId(founder.node), Shard::from_pair(founder.shard)))
            .collect(),
        ..AddressBook::default()
    }
}

/// Fails for a data directory that a restore has not completed.
///
/// # Errors
/// When the directory is incomplete, and must be emptied.
pub fn check_complete(data_dir: &Path) -> anyhow::Result<()> {
    let is_incomplete = data_dir.join(INCOMPLETE).exists();
    ensure!(
        !is_incomplete,
        "the restore into {} was interrupted: empty the directory and restore again",
        data_dir.display()
    );
    Ok(())
}

/// Checks that no data directory is the same as another, or inside it.
fn check_separate(configs: &[Config]) -> anyhow::Result<()> {
    let dirs: Vec<(u64, PathBuf)> =
        configs.iter().map(|config| (config.node.0, resolve(&config.data_dir))).collect();
    for (node, dir) in &dirs {
        if let Some((other, _)) =
            dirs.iter().find(|(other, inner)| other != node && inner.starts_with(dir))
        {
            bail!(
                "nodes {node} and {other} would share {}: use --out DIR, and copy each node's \
                 folder to its machine",
                dir.display()
            );
        }
    }
    Ok(())
}

/// The absolute path without links, as far as it exists.
fn resolve(path: &Path) -> PathBuf {
    let path = std::path::absolute(path).unwrap_or_else(|_| path.to_owned());
    let resolved = path
        .ancestors()
        .find_map(|above| Some(above.canonicalize().ok()?.join(path.strip_prefix(above).ok()?)));
    resolved.unwrap_or(path)
}

fn check_empty(dir: &Path) -> anyhow::Result<()> {
    let is_empty = crate::process::files::is_empty_dir(dir)
        .with_context(|| format!("cannot read {}", dir.display()))?;
    ensure!(
        is_empty,
        "{} is not empty: stop its node, and move its files away or restore into another directory",
        dir.display()
    );
    Ok(())
}

/// A time in microseconds since the Unix epoch, for people.
pub fn format_time(at_us: u64) -> String {
    let at =
        i64::try_from(at_us).ok().and_then(|at_us| jiff::Timestamp::from_microsecond(at_us).ok());
    at.map_or_else(|| at_us.to_string(), |at| at.to_string())
}

#[cfg(test)]
mod tests {
    use boxoffice_ledger::catalog::CatalogLedger;
    use boxoffice_ledger::ids::{Request, RequestId};

    use super::*;
    use crate::backup::replay::Group;

    const CONFIG: &str = r#"
        cluster = "grown"
        node = 1
        data_dir = "data"
        http = "127.0.0.1:7480"
        peer = "127.0.0.1:7580"
        secret_file = "secret"
        members = [{ node = 1, peer = "127.0.0.1:7580", http = "http://127.0.0.1:7480" }]
    "#;

    #[test]
    fn nodes_that_replaced_the_founder_keep_their_shards_and_must_cover_all_groups() {
        let member = |(node, shard)| Founder {
            node,
            peer: format!("n{node}:7580"),
            http: format!("http://n{node}:7480"),
            shard,
        };
        let members = [(1, (1, 1)), (2, (1, 2)), (3, (2, 2))].map(member);
        let mut old = Group::<CatalogLedger>::default();
        old.execute(&CatalogCommand::Member(MemberCommand::Found(members.to_vec())));
        old.execute(&CatalogCommand::Member(MemberCommand::Remove {
            request: Request { id: RequestId(1), fingerprint: 1 },
            node: 1,
            groups: 12,
        }));
        let founders = |nodes: &[u64]| {
            let configs = nodes
                .iter()
                .map(|node| Config { node: NodeId(*node), ..Config::parse(CONFIG).unwrap() })
                .collect();
            Plan { configs, cut_us: 0, incarnation: 1, cluster_id: ClusterId::from_random(7) }
                .founders(old.machine.members())
        };
        assert_eq!(founders(&[2, 3]).unwrap(), members[1..]);
        let refusal = founders(&[2]).unwrap_err().to_string();
        assert!(refusal.starts_with("none of the nodes would hold group g2"), "{refusal}");
    }
}
