//! Creates a new cluster from a backup: writes the same snapshots into the data directory of every node.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::time::{SystemTime, UNIX_EPOCH};

use anyhow::{Context, bail, ensure};
use boxoffice_cluster_config::file::Config;
use boxoffice_cluster_config::ids::NodeId;
use boxoffice_ledger::backups::{BackupCommand, Recovery};
use boxoffice_ledger::command::CatalogCommand;
use boxoffice_ledger::time::Timestamp;
use boxoffice_raft::history::{NewIncarnation, Seed, seed};

use super::reading::Stored;
use super::replay::Replayed;
use super::target::Target;
use super::{lists, media};
use crate::join_list::JoinLists;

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
}

impl Plan {
    /// Checks that the configurations are those of one complete cluster with empty data directories, and that the backup covers the
    /// requested time.
    ///
    /// # Errors
    /// What is wrong, for people.
    pub fn new(stored: &Stored, configs: Vec<Config>, until_us: Option<u64>) -> anyhow::Result<Self> {
        let Some(first) = configs.first() else { bail!("the configuration of every node of the new cluster is needed") };
        let nodes: BTreeSet<NodeId> = configs.iter().map(|config| config.node).collect();
        // Compare node numbers only: nodes may reach each other at different addresses.
        let members_of = |config: &Config| config.members.iter().map(|member| member.node).collect::<BTreeSet<NodeId>>();
        let members = members_of(first);
        ensure!(nodes.len() == configs.len(), "two of the configurations belong to the same node");
        ensure!(nodes == members, "the configuration of every member is needed: got {} of {}", nodes.len(), members.len());
        for config in &configs {
            let same = config.cluster == first.cluster && members_of(config) == members && config.groups == first.groups;
            ensure!(same, "the configurations of node {} and node {} belong to different clusters", first.node.0, config.node.0);
            check_empty(&config.data_dir)?;
        }
        let counts = stored.counts();
        ensure!(
            first.groups == counts,
            "the backup has groups.events = {} and groups.users = {}: set the same values in the configurations",
            counts.events,
            counts.users
        );
        let cut_us = until_us.unwrap_or(stored.head.until_us);
        ensure!(cut_us <= stored.head.until_us, "{} ends at {}: choose an earlier time", stored.backup, format_time(stored.head.until_us));
        ensure!(stored.begins_us() <= cut_us, "{} starts at {}: use an older backup", stored.backup, format_time(stored.begins_us()));
        // In seconds since the Unix epoch, so that each restore has a new incarnation, even of the same backup.
        let now_s = SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default().as_secs();
        Ok(Self { configs, cut_us, incarnation: now_s.max(stored.manifest.incarnation + 1) })
    }

    /// Writes the data directories. No node starts from one before it is complete.
    ///
    /// # Errors
    /// When something cannot be written. The incomplete directories must be removed then.
    pub async fn execute(
        &self,
        target: &Target,
        stored: &Stored,
        state: &mut Replayed,
        told: &mut dyn FnMut(String),
    ) -> anyhow::Result<()> {
        let recovery = Recovery {
            backup: stored.backup,
            incarnation: self.incarnation,
            cut_at: Timestamp(self.cut_us),
            is_open: false,
            asked: 0,
            returned: 0,
        };
        state.catalog.execute(&CatalogCommand::BackupStatus(BackupCommand::Restored(recovery)));
        let images = state.images();
        for config in &self.configs {
            let dir = &config.data_dir;
            let members = config.members.iter().map(|member| member.node).collect();
            let restored = NewIncarnation { cluster: config.cluster.clone(), incarnation: self.incarnation, members };
            std::fs::create_dir_all(dir).with_context(|| format!("cannot create {}", dir.display()))?;
            std::fs::write(
                dir.join(INCOMPLETE),
                "The restore into this directory was interrupted. Remove the directory and restore again.\n",
            )
            .context("cannot start the restore")?;
            for (group, replay) in state.groups() {
                let (stamp, digest, mut frozen) = (replay.progress().stamp, replay.digest(), replay.freeze());
                let written = seed(dir, &restored, Seed { group, stamp, digest, state: frozen.as_mut() });
                written.with_context(|| format!("cannot write group {group} to {}", dir.display()))?;
            }
            for image in &images {
                match media::read(target, *image).await? {
                    Some(bytes) => crate::media::restore(&config.media, dir, *image, bytes).await?,
                    None => told(format!("image {image} is not in the backup")),
                }
            }
            for queue in state.queues(Timestamp(self.cut_us)) {
                match lists::read(target, stored.backup, &queue).await {
                    Ok(Some(bytes)) => JoinLists::new(dir).restore(queue.event, &bytes).context("cannot write a join list")?,
                    Ok(None) => told(format!("the join list of {} is not in the backup", queue.event)),
                    // Everything else is more important than the order of a queue.
                    Err(error) => told(format!("the join list of {} is lost: {error:#}", queue.event)),
                }
            }
            std::fs::remove_file(dir.join(INCOMPLETE)).context("cannot complete the restore")?;
            std::fs::File::open(dir).and_then(|dir| dir.sync_all()).with_context(|| format!("cannot sync {}", dir.display()))?;
            told(format!("node {}: {} is ready", config.node.0, dir.display()));
        }
        Ok(())
    }
}

/// Fails for a data directory that a restore has not completed.
///
/// # Errors
/// When the directory is incomplete, and must be removed.
pub fn check_complete(data_dir: &Path) -> anyhow::Result<()> {
    let is_incomplete = data_dir.join(INCOMPLETE).exists();
    ensure!(!is_incomplete, "the restore into {} was interrupted: remove the directory and restore again", data_dir.display());
    Ok(())
}

fn check_empty(dir: &PathBuf) -> anyhow::Result<()> {
    match std::fs::read_dir(dir) {
        Ok(mut entries) => {
            ensure!(entries.next().is_none(), "{} is not empty: restore into an empty directory", dir.display());
            Ok(())
        }
        Err(error) if error.kind() == std::io::ErrorKind::NotFound => Ok(()),
        Err(error) => Err(error).with_context(|| format!("cannot read {}", dir.display())),
    }
}

/// A time in microseconds since the Unix epoch, for people.
pub fn format_time(at_us: u64) -> String {
    let at = i64::try_from(at_us).ok().and_then(|at_us| jiff::Timestamp::from_microsecond(at_us).ok());
    at.map_or_else(|| at_us.to_string(), |at| at.to_string())
}
