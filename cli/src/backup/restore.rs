//! `boxoffice backup restore`: creates the data directories of a new cluster.

use std::path::{Path, PathBuf};
use std::process::ExitCode;
use std::time::Instant;

use anyhow::ensure;
use boxoffice_cluster_config::file::Config;
use boxoffice_cluster_config::ids::GroupId;
use boxoffice_ledger::ids::BackupId;
use clap::Args;
use serde_json::{Value, json};

use super::{LocationArgs, Output, print_progress, select_backup};
use crate::convert::steps::{Call, Restore, check_backup};
use crate::serve::secret_files;
use crate::terminal::output::table;
use boxoffice_ledger::feature_level::FeatureLevel;
use boxoffice_ledger::machine::Machine;
use boxoffice_node::backup::archive;
use boxoffice_node::backup::location::remember_source;
use boxoffice_node::backup::reading::Stored;
use boxoffice_node::backup::replay::{Replayed, Summary};
use boxoffice_node::backup::restore::{Plan, format_time};
use boxoffice_node::process::secret;
use boxoffice_node::process::settings;

/// Arguments.
#[derive(Args)]
pub struct RestoreArgs {
    #[command(flatten)]
    place: LocationArgs,
    /// The backup's id. Default: the newest that covers --until.
    #[arg(long, value_name = "ID")]
    backup: Option<BackupId>,
    /// Restore the state at this time (RFC 3339). Default: the latest in the backup.
    #[arg(long, value_name = "TIME", value_parser = super::parse_time)]
    until: Option<u64>,
    /// The configurations of all nodes of the new cluster, comma separated, or one file that they
    /// share. Their number and their shards can differ from the old cluster's.
    #[arg(long, value_name = "FILE", value_delimiter = ',', required = true)]
    into: Vec<PathBuf>,
    /// Write the data directories to DIR/n1, DIR/n2 and so on, instead of each `data_dir`. Copy
    /// them to the nodes afterwards.
    #[arg(long, value_name = "DIR")]
    out: Option<PathBuf>,
    /// Accept a secret that is not the old cluster's. All ticket codes, sessions, API keys and
    /// webhook secrets become invalid.
    #[arg(long)]
    new_secret: bool,
    /// Restore even if the backup lacks the files of archived events. Their orders cannot be read
    /// until the files are found.
    #[arg(long)]
    without_archive: bool,
    /// Restore even if the state breaks an invariant. Lists what is broken, and pauses the affected
    /// sales. Damaged files are still refused.
    #[arg(long)]
    accept_broken_invariants: bool,
    /// Replay and check everything and print what would be restored, but write nothing.
    #[arg(long)]
    dry_run: bool,
    /// How to print the result.
    #[arg(short, long, value_enum, default_value_t = Output::Table)]
    output: Output,
}

/// Restores a backup.
///
/// # Errors
/// When the backup is damaged, the configurations or their secret do not fit, or a directory is not
/// empty. Nothing is written in these cases.
pub async fn run(args: RestoreArgs) -> anyhow::Result<ExitCode> {
    let target = args.place.choose(args.backup).await?;
    let stored = select_backup(&target, args.backup, args.until).await?;
    let mut configs = Vec::new();
    for path in &args.into {
        for config in settings::sources(path)?.configs()? {
            configs.push(adapt(&args, path, config, &stored)?);
        }
    }

    let restore = Restore {
        into: &args.into,
        out: args.out.as_deref(),
        dirs: configs.iter().map(|config| config.data_dir.as_path()).collect(),
        until_us: args.until,
        flags: [("--new-secret", args.new_secret), ("--without-archive", args.without_archive)],
    };
    let settings = args.place.settings()?;
    let call = Call { place: args.place.options(), settings, restore: Some(restore) };
    check_backup(&target, &stored, call).await?;

    let plan = Plan::new(&stored, configs, args.until)?;
    let begun = Instant::now();
    let mut state = Replayed::build(
        &target,
        &stored,
        plan.cut_us,
        args.accept_broken_invariants,
        &mut print_progress,
    )
    .await?;
    plan.founders(state.catalog.machine.members())?;
    if !args.without_archive {
        let checked = archive::check(&target, &state.archive_files, &mut print_progress).await;
        checked.map_err(|error| {
            anyhow::anyhow!("{error:#}; to restore everything else, add --without-archive")
        })?;
    }

    let speed = Speed::of(&state, &stored, begun);
    let groups = value_of_groups(&state);
    if args.output == Output::Table {
        print_groups(&state);
        speed.print();
    }
    if !args.dry_run {
        plan.execute(&target, &stored, &mut state, &mut print_progress).await?;
        let source = args.place.settings()?;
        plan.configs.iter().try_for_each(|config| remember_source(&config.data_dir, &source))?;
        print_progress(format!("restored in {:.1} s", begun.elapsed().as_secs_f64()));
    }

    let nodes: Vec<u64> = plan.configs.iter().map(|config| config.node.0).collect();
    match args.output {
        Output::Table => {
            let what = if args.dry_run { "would be restored" } else { "restored" };
            println!(
                "{} of cluster {} {what} as of {} for nodes {nodes:?}",
                stored.backup,
                stored.cluster_id,
                format_time(plan.cut_us)
            );
            if !args.dry_run {
                println!("The new cluster has the id {}. It needs no bootstrap.", plan.cluster_id);
                if let Some(out) = &args.out {
                    println!(
                        "Copy the files of each folder in {} to the data_dir of its node.",
                        out.display()
                    );
                }
                let level = state.catalog.machine.feature_level();
                if level < FeatureLevel::OLDEST_SERVED {
                    println!(
                        "The data is at feature level {}: `serve` needs --raise-feature-level.",
                        level.0
                    );
                }
                println!(
                    "Start the nodes. They stay on standby, without any effect on buyers. Unless \
                     this is a drill, then run:"
                );
                println!("  boxoffice backup activate --config FILE");
            }
        }
        output @ (Output::Json | Output::Jsonl) => output.print_json(&json!({
            "object": "restore",
            "backup": stored.backup.to_string(),
            "cut_at": format_time(plan.cut_us),
            "incarnation": plan.incarnation,
            "from_cluster_id": stored.cluster_id.to_string(),
            "cluster_id": (!args.dry_run).then(|| plan.cluster_id.to_string()),
            "dry_run": args.dry_run,
            "nodes": nodes,
            "groups": groups,
            "commands": speed.commands,
            "bytes": speed.bytes,
            "seconds": speed.seconds,
        })),
    }
    Ok(ExitCode::SUCCESS)
}

/// Checks the secret in the configuration of a new node, and applies `--out`.
fn adapt(
    args: &RestoreArgs,
    path: &Path,
    mut config: Config,
    stored: &Stored,
) -> anyhow::Result<Config> {
    if !args.new_secret {
        for file in secret_files(path, &config) {
            ensure!(
                file.exists(),
                "cannot find {}: put the old cluster's secret there, or beside {}",
                file.display(),
                path.display()
            );
            ensure!(
                secret::fingerprint(&secret::read(&file)?)[..] == stored.manifest.secret,
                "{} is not the secret of the cluster that made {}, so all sold ticket codes would \
                 be invalid: replace it with the old secret, or use --new-secret if that is lost",
                file.display(),
                stored.backup
            );
        }
    }
    config.find_files_beside(path);
    if let Some(out) = &args.out {
        config.data_dir = out.join(format!("n{}", config.node.0));
        if let Some(dir) = config.media.dir.take() {
            print_progress(format!(
                "node {}: its images go to the folder media; move them to {} on the node",
                config.node.0,
                dir.display()
            ));
        }
    }
    Ok(config)
}

/// How fast a backup was read, replayed and checked.
pub struct Speed {
    /// Commands replayed.
    pub commands: u64,
    /// Size of the backup.
    pub bytes: u64,
    pub seconds: f64,
}

impl Speed {
    /// Measures from `begun` until now.
    pub fn of(state: &Replayed<'_>, stored: &Stored, begun: Instant) -> Self {
        let commands = state.groups.values().map(|summary| summary.progress.commands).sum();
        Self { commands, bytes: stored.head.bytes, seconds: begun.elapsed().as_secs_f64() }
    }

    /// Prints it to stderr.
    pub fn print(&self) {
        let Self { commands, bytes, seconds } = self;
        eprintln!(
            "{bytes} bytes read, {commands} commands replayed, all invariants checked in \
             {seconds:.1} s"
        );
    }
}

/// The state of each group at the cut, as JSON.
pub fn value_of_groups(state: &Replayed<'_>) -> Value {
    let line = |(group, Summary { progress: at, digest }): (&GroupId, &Summary)| {
        json!({
            "group": group.0,
            "index": at.index,
            "at": format_time(at.stamp.at_us),
            "entries": at.entries,
            "commands": at.commands,
            "digest": format!("{digest:032x}"),
        })
    };
    state.groups.iter().map(line).collect::<Vec<_>>().into()
}

/// Prints the state of each group at the cut as a table.
pub fn print_groups(state: &Replayed<'_>) {
    let line = |(group, Summary { progress: at, digest }): (&GroupId, &Summary)| {
        vec![
            group.0.to_string(),
            at.index.to_string(),
            format_time(at.stamp.at_us),
            at.entries.to_string(),
            format!("{digest:032x}"),
        ]
    };
    let rows: Vec<Vec<String>> = state.groups.iter().map(line).collect();
    print!("{}", table(&["group", "index", "time", "entries", "digest"], &rows));
}
