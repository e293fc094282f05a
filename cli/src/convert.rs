//! `boxoffice convert`: the steps of this build in the conversion of data of 0.2.0-dev. `steps`
//! has all of them, as the refusals of such data print them.

pub mod steps;

use std::path::PathBuf;
use std::process::{Command, ExitCode};

use anyhow::{Context, ensure};
use boxoffice_ledger::ids::BackupId;
use boxoffice_node::backup::location::Location;
use boxoffice_node::convert::{convert, copy_last_backup};
use clap::{Args, Subcommand};

use crate::backup::{LocationArgs, print_progress};

#[derive(Subcommand)]
pub enum ConvertCommand {
    /// Convert data directories that 0.2.0-dev has just restored. It can be repeated.
    #[command(after_help = "Example:\n  boxoffice convert data restored/n1 restored/n2")]
    Data(DataArgs),
    /// Copy the last backup of 0.2.0-dev, as far as that version can restore it.
    #[command(after_help = "Example:\n  boxoffice convert last-backup --old ./boxoffice-dev \
                            --config n1.toml --to rescue")]
    LastBackup(LastBackupArgs),
}

#[derive(Args)]
pub struct DataArgs {
    /// The directories from `backup restore`, before any node has started on them.
    #[arg(value_name = "DIR", required = true)]
    dirs: Vec<PathBuf>,
}

#[derive(Args)]
pub struct LastBackupArgs {
    /// The binary of 0.2.0-dev that wrote the backup.
    #[arg(long, value_name = "FILE")]
    old: PathBuf,
    #[command(flatten)]
    place: LocationArgs,
    /// The directory for the copy, which has the key of the original.
    #[arg(long, value_name = "DIR")]
    to: PathBuf,
}

/// Runs a command.
pub fn run(command: ConvertCommand) -> anyhow::Result<ExitCode> {
    let runtime = super::runtime(1).context("cannot start a runtime")?;
    match command {
        ConvertCommand::Data(args) => runtime.block_on(data(&args))?,
        ConvertCommand::LastBackup(args) => runtime.block_on(last_backup(&args))?,
    }
    Ok(ExitCode::SUCCESS)
}

async fn data(args: &DataArgs) -> anyhow::Result<()> {
    for dir in &args.dirs {
        let converted = convert(dir, &mut print_progress).await;
        converted.with_context(|| format!("cannot convert {}", dir.display()))?;
    }
    Ok(())
}

async fn last_backup(args: &LastBackupArgs) -> anyhow::Result<()> {
    // Any other build refuses rounds that are sound, and their sales would be refunded.
    let version = Command::new(&args.old).arg("-V").output();
    let version = version.with_context(|| format!("cannot run {:?}", args.old))?;
    let version = String::from_utf8_lossy(&version.stdout);
    ensure!(version.contains("0.2.0-dev"), "--old is {:?}: name 0.2.0-dev", version.trim());

    let from = args.place.choose(None).await?;
    let settings = args.place.settings()?;
    // The copy gets another head, so it must not be the original.
    let is_original = |dir: &PathBuf| dir.canonicalize().ok() == args.to.canonicalize().ok();
    ensure!(!settings.dir.iter().any(is_original), "--to must name another directory");
    let to = Location::at(&args.to, settings.key_file.as_deref())?.create(from.cluster_id())?;

    let verify = |backup: BackupId| {
        let mut command = Command::new(&args.old);
        command.args(["backup", "verify", "--backup", &backup.to_string(), "--from"]).arg(&args.to);
        if let Some(key) = &settings.key_file {
            command.arg("--key-file").arg(key);
        }
        let output = command.output().with_context(|| format!("cannot run {:?}", args.old))?;
        let said = String::from_utf8_lossy(&output.stderr);
        ensure!(output.status.success(), "{}", said.lines().last().unwrap_or("it was killed"));
        Ok(())
    };
    copy_last_backup(&from, &to, &verify, &mut print_progress).await
}
