//! `boxoffice import`: imports a seating plan, or the export of a house, into a running cluster.

mod house;

use std::path::PathBuf;
use std::process::ExitCode;

use anyhow::Context;
use clap::{Args, Subcommand};

use crate::connection::Connection;

/// What can be imported.
#[derive(Subcommand)]
pub enum ImportCommand {
    /// Import a seating plan (layout, pretix plan or seats.io chart) for a venue.
    #[command(
        after_help = "Example:\n  boxoffice import plan --venue ven_... --fix renumber stadium.json"
    )]
    Plan(PlanArgs),
    /// Import the venues, coming events and tickets that `boxoffice export` has written.
    #[command(after_help = "Examples:\n  boxoffice import house --dry-run house\n  \
                            boxoffice import house --yes house")]
    House(house::HouseArgs),
}

/// Arguments of `import plan`.
#[derive(Args)]
pub struct PlanArgs {
    #[command(flatten)]
    connection: Connection,
    /// The venue that gets the plan.
    #[arg(long)]
    venue: String,
    /// A correction to allow, such as "renumber" for duplicate labels.
    #[arg(long)]
    fix: Option<String>,
    /// The file with the plan.
    file: PathBuf,
}

/// Runs an import.
///
/// # Errors
/// When a file cannot be read or the cluster refuses.
pub fn run(command: ImportCommand) -> anyhow::Result<ExitCode> {
    let runtime = crate::runtime(1)?;
    match command {
        ImportCommand::Plan(args) => runtime.block_on(plan(args)),
        ImportCommand::House(args) => runtime.block_on(house::import(&args)),
    }
}

async fn plan(args: PlanArgs) -> anyhow::Result<ExitCode> {
    let client = args.connection.client()?;
    let bytes = std::fs::read(&args.file)
        .with_context(|| format!("cannot read {}", args.file.display()))?;
    let key = format!("import-plan-{}-{}", args.venue, blake3::hash(&bytes).to_hex());
    let plan = client.upload_plan(&args.venue, bytes, args.fix.as_deref(), &key).await?;
    plan.warnings.iter().for_each(|warning| eprintln!("warning: {warning}"));
    println!("{}\t{} places\t{} price levels", args.venue, plan.capacity, plan.levels);
    Ok(ExitCode::SUCCESS)
}
