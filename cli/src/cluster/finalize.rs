//! `boxoffice cluster finalize`: ends the time in which an upgrade can be undone.

use std::process::ExitCode;

use boxoffice_api::client::{Client, ClientError};
use clap::Args;
use serde_json::{Value, json};

use crate::connection::Connection;
use crate::terminal::output::Output;
use crate::terminal::write::Consent;

/// Arguments.
#[derive(Args)]
pub struct FinalizeArgs {
    #[command(flatten)]
    connection: Connection,
    #[command(flatten)]
    consent: Consent,
    /// How to print the result.
    #[arg(short, long, value_enum, default_value_t = Output::Table)]
    output: Output,
}

/// Raises the feature level to the newest that any node supports.
///
/// # Errors
/// When a node is down or runs an older version. The command can be repeated.
pub async fn run(args: &FinalizeArgs) -> anyhow::Result<ExitCode> {
    let client = args.connection.client()?;
    let upgrade = finalize(&client, true).await?;
    let (now, level) = (&upgrade["previous_level"], &upgrade["level"]);
    if level != now {
        let what = format!(
            "raise the feature level from {now} to {level}; you cannot downgrade after that"
        );
        if !args.consent.confirm(&what)? {
            return Ok(ExitCode::SUCCESS);
        }
        finalize(&client, false).await?;
    }
    match args.output {
        Output::Table => println!("the cluster is at feature level {level}, the newest it knows"),
        output => output.print_json(&upgrade),
    }
    Ok(ExitCode::SUCCESS)
}

async fn finalize(client: &Client, dry_run: bool) -> Result<Value, ClientError> {
    client.post("/cluster/finalize", &json!({"dry_run": dry_run}), "finalize").await
}
