//! `boxoffice backup`: creates, lists, verifies and restores backups.

mod activate;
mod create;
mod list;
mod restore;
mod schedule;
mod verify;

use std::path::{Path, PathBuf};
use std::process::ExitCode;

use anyhow::{Context, bail, ensure};
use boxoffice_cluster_config::backup::Backup;
use boxoffice_cluster_config::ids::ClusterId;
use boxoffice_ledger::ids::BackupId;
use boxoffice_node::process::settings;
use clap::{Args, Subcommand};

use super::convert::steps::quote_path;
use super::terminal::output::Output;
use boxoffice_node::backup::location::{Location, default_dir};
use boxoffice_node::backup::reading::{self, Listed, Stored};
use boxoffice_node::backup::target::Target;

/// Works with backups.
#[derive(Subcommand)]
pub enum BackupCommand {
    /// Create a full backup now, from a running cluster or from the data of a stopped node.
    #[command(after_help = "Examples:\n  boxoffice backup create --token \"$TOKEN\"\n  \
                            boxoffice backup create --offline --config n2.toml --to /mnt/rescue")]
    Create(create::CreateArgs),
    /// List the backups of all clusters at a location.
    #[command(
        after_help = "Examples:\n  boxoffice backup list --from /mnt/backups\n  boxoffice backup \
                      list --config n1.toml -o json"
    )]
    List(list::ListArgs),
    /// Verify a backup: checksums, a replay of every entry, and all invariants.
    #[command(after_help = "Examples:\n  boxoffice backup verify --from /mnt/backups\n  \
                            boxoffice backup verify --config n1.toml --backup \
                            bck_01k8zq3v7e0000000000000000")]
    Verify(verify::VerifyArgs),
    /// Restore a backup into the data directories of a new cluster. Never overwrites a file.
    #[command(after_help = "Examples:\n  boxoffice backup restore --from /mnt/backups --into \
                            n1.toml,n2.toml,n3.toml --dry-run\n  \
                            boxoffice backup restore --from /mnt/backups --until \
                            2026-11-26T10:00:00Z \\\n    \
                            --into n1.toml,n2.toml,n3.toml --out restored")]
    Restore(restore::RestoreArgs),
    /// Put a restored cluster into service: list the payments whose orders are lost, refund them,
    /// and open sales.
    #[command(
        after_help = "Examples:\n  boxoffice backup activate --dry-run\n  boxoffice backup activate"
    )]
    Activate(activate::ActivateArgs),
    /// Show the backup schedule: target, interval, last successful and next backup.
    #[command(after_help = "Example:\n  boxoffice backup schedule --token \"$TOKEN\"")]
    Schedule(schedule::ScheduleArgs),
}

/// The location of backups.
#[derive(Args)]
pub struct LocationArgs {
    /// The directory with the backups.
    #[arg(long, value_name = "DIR", conflicts_with = "config")]
    from: Option<PathBuf>,
    /// A file with their encryption key.
    #[arg(long, value_name = "FILE", requires = "from", conflicts_with = "config")]
    key_file: Option<PathBuf>,
    /// A node's configuration. Its backup section has the location and the key. Default, without
    /// --from: BOXOFFICE_CONFIG.
    #[arg(long, value_name = "FILE")]
    config: Option<PathBuf>,
    /// The cluster whose backups to use, as `backup list` shows it. Required if the location has
    /// backups of several clusters.
    #[arg(long, value_name = "ID")]
    cluster_id: Option<ClusterId>,
}

/// The backups of one cluster, oldest first. There is at least one.
struct ClusterBackups {
    target: Target,
    backups: Vec<Listed>,
}

impl LocationArgs {
    /// The location as settings that name a directory or a bucket.
    pub fn settings(&self) -> anyhow::Result<Backup> {
        match (&self.from, &self.config.clone().or_else(crate::connection::default_config)) {
            (Some(dir), _) => Ok(Backup {
                dir: Some(dir.clone()),
                key_file: self.key_file.clone(),
                ..Backup::default()
            }),
            (None, Some(path)) => {
                // With a file for all nodes, BOXOFFICE_NODE selects the data directory, which has
                // the backups by default.
                let mut config =
                    settings::read(path).or_else(|_| crate::serve::read_config_anywhere(path))?;
                config.find_files_beside(path);
                if config.backup.s3.is_none() {
                    config.backup.dir.get_or_insert_with(|| default_dir(&config.data_dir));
                }
                Ok(config.backup)
            }
            (None, None) => bail!("no backup location: use --from or --config"),
        }
    }

    /// The options that name the location, for a shell.
    fn options(&self) -> String {
        let config = self.config.clone().or_else(crate::connection::default_config);
        let config = config.filter(|_| self.from.is_none());
        let all = [("--from", &self.from), ("--key-file", &self.key_file), ("--config", &config)];
        let given = all.iter().filter_map(|(name, path)| Some((name, quote_path(path.as_ref()?))));
        Vec::from_iter(given.map(|(name, path)| format!("{name} {path}"))).join(" ")
    }

    /// The backups of each cluster, or of the chosen one. It is an error if there are none: an
    /// unmounted disk looks the same.
    async fn list(&self) -> anyhow::Result<Vec<ClusterBackups>> {
        let location = Location::of_config(&self.settings()?, Path::new(""))?;
        let mut found = Vec::new();
        for cluster_id in location
            .clusters()
            .await?
            .into_iter()
            .filter(|id| self.cluster_id.is_none_or(|chosen| chosen == *id))
        {
            let target = location.open(cluster_id)?;
            let backups = reading::list(&target).await?;
            if !backups.is_empty() {
                found.push(ClusterBackups { target, backups });
            }
        }
        if let Some(chosen) = self.cluster_id {
            ensure!(
                !found.is_empty(),
                "{} has no backup of cluster {chosen}: see `boxoffice backup list`",
                location.name()
            );
        }
        ensure!(
            !found.is_empty(),
            "{} has no backups: check the location, and that its disk is mounted",
            location.name()
        );
        Ok(found)
    }

    /// The folder of the only cluster that fits the options. It is never guessed: the newest backup
    /// may be that of a drill.
    pub async fn choose(&self, backup: Option<BackupId>) -> anyhow::Result<Target> {
        let mut found = self.list().await?;
        if let Some(backup) = backup {
            found.retain(|cluster| cluster.backups.iter().any(|listed| listed.backup == backup));
            ensure!(!found.is_empty(), "there is no backup {backup}: see `boxoffice backup list`");
        }
        ensure!(
            found.len() == 1,
            "there are backups of {} clusters: choose one with --cluster-id\n{}",
            found.len(),
            list::table_of(&found)
        );
        Ok(found.swap_remove(0).target)
    }
}

/// The backup with this id, or the newest that covers the time.
async fn select_backup(
    target: &Target,
    backup: Option<BackupId>,
    until_us: Option<u64>,
) -> anyhow::Result<Stored> {
    match backup {
        Some(backup) => Stored::open(target, backup).await,
        None => Stored::newest(target, until_us).await,
    }
}

/// Parses an RFC 3339 time into microseconds since the Unix epoch.
fn parse_time(text: &str) -> Result<u64, String> {
    let at: jiff::Timestamp = text
        .parse()
        .map_err(|error| format!("expected a time such as 2026-11-26T10:00:00Z: {error}"))?;
    u64::try_from(at.as_microsecond())
        .map_err(|_out_of_range| "the time must be after 1970".to_owned())
}

/// What a restored cluster waits for before it sells, from the response to `GET /backup`.
pub fn waits_for(status: &serde_json::Value) -> Option<&'static str> {
    match status["recovery"]["state"].as_str()? {
        "standby" => Some(
            "on standby after a restore: no sales, payments, e-mails, webhooks or backups until \
             `boxoffice backup activate`",
        ),
        "reconciling" => Some(
            "activated after a restore: no sales until the payment provider has returned the \
             lost payments",
        ),
        _ => None,
    }
}

/// Reports progress.
pub fn print_progress(line: String) {
    eprintln!("{line}");
}

/// Runs a command.
pub fn run(command: BackupCommand) -> anyhow::Result<ExitCode> {
    // One thread reads and replays, the other writes to the target.
    let runtime = super::runtime(2).context("cannot start a runtime")?;
    match command {
        BackupCommand::Create(args) => runtime.block_on(create::run(args)),
        BackupCommand::List(args) => runtime.block_on(list::run(args)),
        BackupCommand::Verify(args) => runtime.block_on(verify::run(args)),
        BackupCommand::Restore(args) => runtime.block_on(restore::run(args)),
        BackupCommand::Activate(args) => runtime.block_on(activate::run(args)),
        BackupCommand::Schedule(args) => runtime.block_on(schedule::run(args)),
    }
}
