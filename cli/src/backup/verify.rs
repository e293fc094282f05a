//! `boxoffice backup verify`: everything that a restore does, except writing.

use std::process::ExitCode;
use std::time::Instant;

use boxoffice_ledger::ids::BackupId;
use boxoffice_ledger::time::Timestamp;
use clap::Args;
use serde_json::json;

use super::restore::{Speed, print_groups, value_of_groups};
use super::{LocationArgs, Output, print_progress, select_backup};
use crate::convert::steps::{Call, check_backup};
use crate::terminal::exit::VIOLATION;
use boxoffice_node::backup::reading::Stored;
use boxoffice_node::backup::replay::Replayed;
use boxoffice_node::backup::restore::format_time;
use boxoffice_node::backup::target::Target;
use boxoffice_node::backup::{lists, media};

/// Arguments.
#[derive(Args)]
pub struct VerifyArgs {
    #[command(flatten)]
    place: LocationArgs,
    /// The backup's id. Default: the newest.
    #[arg(long, value_name = "ID")]
    backup: Option<BackupId>,
    /// How to print the result.
    #[arg(short, long, value_enum, default_value_t = Output::Table)]
    output: Output,
}

/// Verifies a backup. Exits with 8 when something is wrong with it.
///
/// # Errors
/// When the location cannot be opened, has no backups, or has those of several clusters.
pub async fn run(args: VerifyArgs) -> anyhow::Result<ExitCode> {
    let target = args.place.choose(args.backup).await?;
    let stored = match select_backup(&target, args.backup, None).await {
        Ok(stored) => stored,
        Err(error) => return Ok(violation(&error)),
    };
    let call =
        Call { place: args.place.options(), settings: args.place.settings()?, restore: None };
    if let Err(error) = check_backup(&target, &stored, call).await {
        return Ok(violation(&error));
    }
    let begun = Instant::now();
    let state = match check(&target, &stored).await {
        Ok(state) => state,
        Err(error) => {
            let code = violation(&error);
            if args.backup.is_none() {
                eprintln!("If the cluster still runs, run `boxoffice backup create` now.");
            }
            return Ok(code);
        }
    };
    let speed = Speed::of(&state, &stored, begun);
    match args.output {
        Output::Table => {
            speed.print();
            print_groups(&state);
            println!(
                "{} is valid and complete up to {}",
                stored.backup,
                format_time(stored.head.until_us)
            );
        }
        output @ (Output::Json | Output::Jsonl) => output.print_json(&json!({
            "object": "verified_backup",
            "id": stored.backup.to_string(),
            "cluster_id": stored.cluster_id.to_string(),
            "until": format_time(stored.head.until_us),
            "groups": value_of_groups(&state),
            "commands": speed.commands,
            "bytes": speed.bytes,
            "seconds": speed.seconds,
        })),
    }
    Ok(ExitCode::SUCCESS)
}

async fn check<'a>(target: &'a Target, stored: &'a Stored) -> anyhow::Result<Replayed<'a>> {
    let state =
        Replayed::build(target, stored, stored.head.until_us, false, &mut print_progress).await?;
    boxoffice_node::backup::archive::check(target, &state.archive_files, &mut print_progress)
        .await?;
    for image in state.images() {
        if media::read(target, image).await?.is_none() {
            print_progress(format!("image {image} is not in the backup"));
        }
    }
    for queue in state.queues(Timestamp(stored.head.until_us)) {
        if lists::read(target, stored.backup, &queue).await?.is_none() {
            print_progress(format!("the join list of {} is not in the backup", queue.event));
        }
    }
    Ok(state)
}

fn violation(error: &anyhow::Error) -> ExitCode {
    eprintln!("error: {error:#}");
    ExitCode::from(VIOLATION)
}
