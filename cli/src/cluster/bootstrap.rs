//! `boxoffice cluster bootstrap`: tells empty nodes that they are a new cluster. It only talks
//! HTTP, so it runs on any machine.

use std::process::ExitCode;
use std::time::{Duration, Instant};

use anyhow::Context;
use boxoffice_api::backend::Bootstrapped;
use boxoffice_api::client::{Client, ClientError};
use clap::Args;

use crate::connection::Connection;
use crate::terminal::output::Output;

/// The longest wait for nodes, in seconds.
const WAIT_MAX_S: u64 = 24 * 3600;
/// How long one round of tries may take. A machine that is still starting may not respond at all.
const ROUND_MAX: Duration = Duration::from_secs(15);
/// Pause between two checks of a node's readiness.
const PAUSE: Duration = Duration::from_millis(50);

/// Arguments.
#[derive(Args)]
pub struct BootstrapArgs {
    #[command(flatten)]
    connection: Connection,
    /// How long to wait for nodes that are still starting, in seconds.
    #[arg(
        long,
        value_name = "SECONDS",
        default_value_t = 120,
        value_parser = clap::value_parser!(u64).range(..=WAIT_MAX_S)
    )]
    wait: u64,
    /// How to print the result.
    #[arg(short, long, value_enum, default_value_t = Output::Table)]
    output: Output,
}

/// Creates the cluster, and waits until its nodes are ready and have raised its feature level.
///
/// # Errors
/// When a node already belongs to a cluster, refuses the token, or does not respond in time.
pub async fn run(args: &BootstrapArgs) -> anyhow::Result<ExitCode> {
    let wait = Duration::from_secs(args.wait);
    let target = args.connection.target()?;
    let client = Client::new(target.endpoints.clone(), target.token)?;
    let begun = Instant::now();
    let mut last_printed = String::new();
    let created = loop {
        match try_bootstrap(&client).await {
            Ok(created) => break created,
            Err(error) if is_temporary(&error) && begun.elapsed() < wait => {
                let why = if let ClientError::Refused { detail, .. } = error {
                    detail
                } else {
                    error.to_string()
                };
                if why != last_printed {
                    eprintln!("waiting: {why}");
                    last_printed = why;
                }
            }
            Err(error) => return Err(error).context("cannot bootstrap the cluster"),
        }
    };
    match args.output {
        Output::Table => {
            println!("created cluster {} with the id {}", created.cluster, created.cluster_id)
        }
        output => output.print_json(&serde_json::to_value(&created)?),
    }

    // The cluster exists now, so a node that stays behind is no reason to fail, and to be run
    // again.
    let begun = Instant::now();
    while !has_all_features(&client).await {
        if begun.elapsed() >= ROUND_MAX {
            eprintln!("warning: the cluster sells nothing yet: run `boxoffice doctor`");
            break;
        }
        tokio::time::sleep(PAUSE).await;
    }
    let begun = Instant::now();
    for url in target.endpoints {
        let node = Client::new(vec![url.clone()], None)?;
        while let Err(why) = node.readiness().await {
            if begun.elapsed() >= wait.min(ROUND_MAX) {
                eprintln!("warning: {url} is not ready yet: {why}");
                break;
            }
            tokio::time::sleep(PAUSE).await;
        }
    }
    Ok(ExitCode::SUCCESS)
}

async fn has_all_features(client: &Client) -> bool {
    client.status().await.is_ok_and(|status| status.feature_level >= status.feature_level_supported)
}

/// Tries for a few seconds to create the cluster.
async fn try_bootstrap(client: &Client) -> Result<Bootstrapped, ClientError> {
    tokio::time::timeout(ROUND_MAX, client.bootstrap()).await.unwrap_or(Err(ClientError::Unknown))
}

/// Whether another try may succeed, because nodes may still be starting.
fn is_temporary(error: &ClientError) -> bool {
    matches!(
        error,
        ClientError::Unavailable(_)
            | ClientError::Unknown
            | ClientError::Refused { status: 429 | 503, .. }
    )
}
