//! `boxoffice cluster remove`: removes a node permanently.

use std::collections::BTreeSet;
use std::process::ExitCode;
use std::time::Duration;

use boxoffice_api::backend::MemberView;
use boxoffice_api::client::Client;
use boxoffice_ledger::model::members::MemberState;
use clap::Args;
use serde_json::json;

use super::{member, wait_for_member, warn_about_replicas};
use crate::connection::{Connection, Target};
use crate::terminal::output::Output;
use crate::terminal::write::{Attempt, Consent, definite_result};

/// How long the groups get to go on without a node, unless an option says otherwise.
pub const WAIT_S: u64 = 600;

/// Arguments.
#[derive(Args)]
pub struct RemoveArgs {
    #[command(flatten)]
    connection: Connection,
    /// The node's number.
    #[arg(value_parser = clap::value_parser!(u64).range(1..))]
    node: u64,
    /// Remove it even if it has the last copy of images, join lists, archive files, or changes that
    /// a webhook waits for.
    #[arg(long)]
    force: bool,
    /// How long to wait until it is removed from all groups, in seconds.
    #[arg(long, value_name = "SECONDS", default_value_t = WAIT_S)]
    wait: u64,
    #[command(flatten)]
    consent: Consent,
    #[command(flatten)]
    attempt: Attempt,
    /// How to print the result.
    #[arg(short, long, value_enum, default_value_t = Output::Table)]
    output: Output,
}

/// Removes a node, and waits until it is gone: every one of its groups has confirmed that it goes
/// on without the node.
///
/// # Errors
/// When the cluster refuses or cannot be reached, or it takes too long.
pub async fn run(args: &RemoveArgs) -> anyhow::Result<ExitCode> {
    let client = args.connection.client()?;
    let node = args.node;
    let now = member(&client, node).await?;
    if now.state.0 != MemberState::Removed {
        warn_about_replicas(&client, &now).await?;
        let health = if now.reachable { "reachable" } else { "unreachable" };
        let unless = if args.force { "" } else { ", unless it has the last copy of some data" };
        let what = format!(
            "permanently remove n{node} ({}, {health}){unless}; its number and its data cannot \
             be used again",
            now.peer
        );
        if !args.consent.confirm(&what)? {
            return Ok(ExitCode::SUCCESS);
        }
        let key = args.attempt.key();
        definite_result(&key, client.remove_member(node, args.force, &key).await)?;
    }

    // The removed node no longer learns about changes of its groups, so the others are asked.
    let others = target_without(args.connection.target()?, &client.members().await?, &now);
    let client = Client::new(others.endpoints, others.token)?;
    wait_for_member(&client, node, Duration::from_secs(args.wait), |member| member.gone).await?;
    match args.output {
        Output::Table => println!("n{node} is removed"),
        output => output.print_json(&json!({"object": "member", "node": node, "state": "removed"})),
    }
    Ok(ExitCode::SUCCESS)
}

/// The endpoints of `target`, and then those of the other members. The URL of `gone` is left out,
/// unless a successor serves there.
pub fn target_without(target: Target, members: &[MemberView], gone: &MemberView) -> Target {
    let mut endpoints = target.endpoints;
    endpoints.retain(|url| url.trim_end_matches('/') != gone.http.trim_end_matches('/'));
    let others = members.iter().filter(|member| member.node != gone.node && member.is_serving());
    endpoints.extend(others.map(|member| member.http.clone()));
    let mut known = BTreeSet::new();
    endpoints.retain(|url| known.insert(url.clone()));
    Target { endpoints, token: target.token }
}
