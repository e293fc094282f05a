//! `boxoffice cluster drain`: moves a node's leaders and votes to other nodes.

use std::process::ExitCode;
use std::time::Duration;

use boxoffice_ledger::model::members::MemberState;
use clap::Args;
use serde_json::json;

use super::{member, wait_for_member, warn_about_replicas};
use crate::connection::Connection;
use crate::terminal::output::Output;
use crate::terminal::write::{Attempt, Consent, definite_result};

/// Arguments.
#[derive(Args)]
pub struct DrainArgs {
    #[command(flatten)]
    connection: Connection,
    /// The node's number.
    #[arg(value_parser = clap::value_parser!(u64).range(1..))]
    node: u64,
    /// Let the node vote and lead again.
    #[arg(long)]
    undo: bool,
    /// How long to wait for completion, in seconds.
    #[arg(long, value_name = "SECONDS", default_value_t = 600)]
    wait: u64,
    #[command(flatten)]
    consent: Consent,
    #[command(flatten)]
    attempt: Attempt,
    /// How to print the result.
    #[arg(short, long, value_enum, default_value_t = Output::Table)]
    output: Output,
}

/// Drains a node and waits until it neither leads nor votes, or undoes that and waits until it
/// votes again.
///
/// # Errors
/// When the cluster refuses or cannot be reached, or draining takes too long.
pub async fn run(args: &DrainArgs) -> anyhow::Result<ExitCode> {
    let client = args.connection.client()?;
    let node = args.node;
    let now = member(&client, node).await?;
    let (wanted, verb) = if args.undo { ("active", "undrain") } else { ("draining", "drain") };
    let is_returning = args.undo && now.state.0 == MemberState::Joining;
    if now.state.0.into_str() != wanted && !is_returning {
        if !args.undo {
            warn_about_replicas(&client, &now).await?;
        }
        let what = format!(
            "{verb} n{node}, which leads {} groups and votes in {}",
            now.leader_groups, now.voter_groups
        );
        if !args.consent.confirm(&what)? {
            return Ok(ExitCode::SUCCESS);
        }
        let key = args.attempt.key();
        definite_result(
            &key,
            client.post(&format!("/cluster/member/{node}/{verb}"), &json!({}), &key).await,
        )?;
    }
    wait_for_member(&client, node, Duration::from_secs(args.wait), |member| match args.undo {
        true => member.state.0 == MemberState::Active,
        false => member.leader_groups == 0 && member.voter_groups == 0,
    })
    .await?;
    match args.output {
        Output::Table => println!("n{node} is {wanted}"),
        output => output.print_json(&json!({"object": "member", "node": node, "state": wanted})),
    }
    Ok(ExitCode::SUCCESS)
}
