//! Requests for backups, and their status. A worker on the leader of the catalog makes the backups.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use boxoffice_api::backend::{
    BackendResult, BackupStatus, BackupView, Backups, Context, Failure, Metric, Read, RecoveryView,
    Sample, WriteContext, Written,
};
use boxoffice_api::bugs;
use boxoffice_api::wire::{Rfc3339, Text};
use boxoffice_cluster_config::groups::CATALOG;
use boxoffice_ledger::catalog::CatalogLedger;
use boxoffice_ledger::command::{CatalogCommand, Role};
use boxoffice_ledger::ids::BackupId;
use boxoffice_ledger::model::backup::BackupCommand;
use boxoffice_ledger::outcome::CatalogOutcome;
use boxoffice_ledger::time::Timestamp;
use boxoffice_macros::async_trait;
use boxoffice_raft::peers::fitness::Duty;

use super::remote_history::RemoteHistory;
use crate::backup::chain::{Chain, ClusterInfo, Cut, GroupHistory, Source};
use crate::backup::location::{default_dir, open_own};
use crate::backup::status::Running;
use crate::backup::target::{Target, fresh_id, is_named_by};
use crate::problems::{Kind, Problem};
use crate::process::blocking::task_error;
use crate::service::Service;
use crate::service::base::access::check_role;
use crate::service::base::context::{context_of_system, linearizable};
use crate::service::base::writes::audited;

/// After this long without a leader of the catalog, backups count as stopped.
const LEADERLESS_MS: u64 = 5 * 60 * 1000;

impl super::State {
    fn target(&self) -> String {
        match (&self.config.s3, &self.config.dir) {
            (Some(bucket), _) => format!("bucket {}", bucket.bucket),
            (None, Some(dir)) => dir.display().to_string(),
            (None, None) => default_dir(&self.data_dir).display().to_string(),
        }
    }

    /// Time between two rounds: half of what is configured, so that the configured time holds even
    /// if a round is slow or the leader changes.
    pub(super) fn ship_after(&self) -> Duration {
        Duration::from_secs(self.config.ship_interval_s.into()) / 2
    }

    /// Shows how far the backup is on this node.
    pub(super) fn show_progress(&self, chain: Option<&Chain>) {
        self.status.change(|now| {
            now.chain = chain.map(|chain| chain.backup);
            (now.until_us, now.bytes) =
                chain.map_or((0, 0), |chain| (chain.until_us(), chain.bytes()));
        });
    }

    pub(super) fn is_local_disk(&self) -> bool {
        self.config.s3.is_none() && self.config.dir.is_none()
    }
}

#[async_trait]
impl Backups for Service {
    async fn request_backup(&self, write: WriteContext) -> BackendResult<Written<BackupId>> {
        let WriteContext { cx, caller, request } = write;
        check_role(caller, Role::Operator)?;
        if self.replicas.catalog.read().backup_status().is_standby() {
            return Err(Failure::Restoring);
        }

        let command = CatalogCommand::BackupStatus(BackupCommand::Ask {
            request,
            backup: self.next_backup_id(),
        });
        let command = CatalogCommand::Audited(audited(cx, caller, command));
        let applied = self.write::<CatalogLedger>(cx, CATALOG, &command).await?;
        match applied.outcome {
            CatalogOutcome::Stored { id, .. } => {
                tracing::info!(user = %caller.user, backup = %BackupId(id), "backup requested");
                Ok(applied.written(BackupId(id)))
            }
            _ => Err(applied.failure()),
        }
    }

    async fn backups(&self, cx: Context) -> BackendResult<Read<BackupStatus>> {
        let Read { value: backup_status, revision, age_ms } = self
            .read(cx, &self.replicas.catalog, |catalog| catalog.backup_status().clone())
            .await?;
        let config = &self.backup.config;
        let now = self.backup.status.now();
        let every_us = u64::from(config.interval_hours) * 3_600_000_000;
        let last_at = backup_status.last.as_ref().map(|last| last.started_at);
        // Backups go on at another node. This one still lists its own fault as a problem.
        let is_replaced = self.stand_in_for(Duty::Backups).is_some();
        let value = BackupStatus {
            enabled: config.enabled,
            target: self.backup.target(),
            on_local_disk: self.backup.is_local_disk() || now.is_dir_on_local_disk,
            encrypted: config.key_file.is_some(),
            interval_hours: config.interval_hours,
            ship_interval_s: config.ship_interval_s,
            keep: config.keep,
            next_at: last_at
                .filter(|_| config.enabled)
                .map(|at| Rfc3339(Timestamp(at.0.saturating_add(every_us)))),
            requested: backup_status.asked.map(Text),
            running: now.running.map(run_of),
            last: backup_status.last.map(BackupView::ended),
            failed: backup_status.failed.map(BackupView::ended),
            shipped_until: now.chain.map(|_| Rfc3339(Timestamp(now.until_us))),
            failure: now.dir_failure.or(now.failure).filter(|_| !is_replaced),
            recovery: backup_status.recovery.map(RecoveryView::new),
        };
        Ok(Read { value, revision, age_ms })
    }

    async fn backup(&self, cx: Context, backup: BackupId) -> BackendResult<Read<BackupView>> {
        let Read { value: backup_status, revision, age_ms } = self
            .read(cx, &self.replicas.catalog, |catalog| catalog.backup_status().clone())
            .await?;
        let running = self.backup.status.now().running;
        let running = running.filter(|running| is_named_by(running.backup, backup)).map(run_of);
        let ended = || {
            backup_status
                .last
                .into_iter()
                .chain(backup_status.failed)
                .find(|note| is_named_by(note.backup, backup))
                .map(BackupView::ended)
        };
        let was_asked =
            || backup_status.asked.filter(|id| *id == backup).map(BackupView::requested);
        let value = running.or_else(was_asked).or_else(ended).ok_or(Failure::NotFound("backup"))?;
        Ok(Read { value, revision, age_ms })
    }
}

fn run_of(running: Running) -> BackupView {
    BackupView::running(running.backup, running.groups_done, running.groups, running.bytes)
}

impl Service {
    /// The cluster whose backups this node makes, as far as its groups know.
    ///
    /// # Errors
    /// When this node belongs to no cluster.
    pub(super) fn about_backups(&self) -> anyhow::Result<ClusterInfo> {
        let cluster_id = self.check_bootstrapped().map_err(anyhow::Error::msg)?;
        let secret = self.backup.secret.to_vec();
        let incarnation =
            self.groups.get(&CATALOG).map_or(0, boxoffice_raft::group::Group::incarnation);
        Ok(ClusterInfo {
            is_offline: false,
            cluster: self.cluster_name.clone(),
            cluster_id,
            secret,
            incarnation,
            counts: self.counts,
        })
    }

    /// Opens this cluster's folder in the configured directory or bucket.
    pub(super) async fn open_backups(&self) -> anyhow::Result<Target> {
        let config = self.backup.config.clone();
        let data_dir = self.backup.data_dir.clone();
        let cluster_id = self.about_backups()?.cluster_id;
        let open = move || open_own(&config, &data_dir, cluster_id);
        bugs::joined(tokio::task::spawn_blocking(open)).await.map_err(task_error)?
    }

    /// The last successful one that the catalog has recorded.
    pub(super) fn last_backup(&self) -> Option<BackupId> {
        self.replicas.catalog.read().backup_status().last.as_ref().map(|last| last.backup)
    }

    /// The id of the next backup. It sorts after the last one and after the pending request, even
    /// if clocks were ahead at their time.
    pub(super) fn next_backup_id(&self) -> BackupId {
        let asked = self.replicas.catalog.read().backup_status().asked;
        let last = self.last_backup().max(asked).max(self.damaged_backup());
        let last_ms = last.map_or(0, |last| last.made_at_ms());
        fresh_id(self.clock().as_millis().max(last_ms + 1))
    }

    /// The history of all groups up to now. It has everything that was acknowledged before the
    /// call.
    ///
    /// # Errors
    /// When a group has no quorum.
    pub(super) async fn cut_for_backup(self: &Arc<Self>) -> anyhow::Result<Cut> {
        let until_us = self.clock().0;
        let cx = linearizable(context_of_system());
        let mut groups = BTreeMap::new();
        for group in self.counts.all() {
            if boxoffice_raft::testing::planted::has("backup-without-group")
                && !self.has_group(group)
            {
                continue;
            }
            let ask = self.ask_history(cx, group);
            let end = ask
                .digest()
                .await
                .map_err(|failure| anyhow::anyhow!("{group} has no quorum ({failure:?})"))?;
            let own = self.groups.get(&group).filter(|_| ask.is_local());
            let history: Arc<dyn Source> = match own {
                Some(own) => Arc::new(own.clone()),
                None => Arc::new(RemoteHistory { service: Arc::clone(self), end: end.revision }),
            };
            groups.insert(
                group,
                GroupHistory {
                    history,
                    end: end.revision.index,
                    digest: end.value.map(u128::from_le_bytes),
                },
            );
        }
        Ok(Cut { until_us, read_us: self.clock().0, groups })
    }

    /// Only the catalog's leader knows of failed rounds. Every node checks the directory.
    pub(in crate::service) fn failing_backups(&self) -> Option<Problem> {
        let config = &self.backup.config;
        let status = self.replicas.catalog.read().backup_status().clone();
        if !config.enabled || status.is_standby() {
            return None;
        }
        let now = self.backup.status.now();
        let hiccup = Duration::from_secs(config.ship_interval_s.into()) * 5;
        let last_us = status.last.map_or(0, |last| last.until.0);
        let of_rounds = now.lasting_failure(last_us, self.clock().0);
        let is_lasting = now.dir_failed_at.is_some_and(|since| since.elapsed() > hiccup);
        let of_dir = now.dir_failure.filter(|_| is_lasting);
        // A halted catalog has a stand-in.
        let age_ms = if self.is_halted(CATALOG) { 0 } else { self.groups.get(&CATALOG)?.age_ms() };
        let of_catalog = (LEADERLESS_MS..u64::MAX)
            .contains(&age_ms)
            .then(|| "this node cannot reach a leader of the catalog, which makes them".to_owned());
        let cause = of_rounds.or(of_dir).or(of_catalog)?;
        Some(Kind::BackupFailing.because(format!("backups fail: {cause}")))
    }

    /// The metrics of backups.
    pub fn of_backups(&self) -> Vec<Metric> {
        let now = self.backup.status.now();
        let last = self.replicas.catalog.read().backup_status().last.clone();
        let since = |at_us: u64| self.clock().0.saturating_sub(at_us) as f64 / 1e6;
        // No sample while there is no value.
        let known = |name, help, value: Option<f64>| {
            Metric::gauges(
                name,
                help,
                value.map(|value| Sample { labels: Vec::new(), value }).into_iter().collect(),
            )
        };
        let added = now.chain.is_some();
        vec![
            Metric::counter(
                "backup_failures",
                "Full backups and rounds that failed on this node",
                now.failures,
            ),
            Metric::gauge(
                "backup_exists",
                "1 if a complete full backup exists",
                f64::from(u8::from(last.is_some())),
            ),
            Metric::gauge(
                "backup_duration_seconds",
                "Duration of this node's last full backup",
                now.took_ms as f64 / 1e3,
            ),
            known(
                "backup_age_seconds",
                "Age of the last complete full backup",
                last.map(|last| since(last.started_at.0)),
            ),
            known(
                "backup_size_bytes",
                "Size of the backup that this node writes to",
                added.then_some(now.bytes as f64),
            ),
            known(
                "backup_lag_seconds",
                "How much recent history the backup lacks, on the node that writes it",
                now.lacks_from_us().map(since),
            ),
        ]
    }
}
