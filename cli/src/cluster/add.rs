//! `boxoffice cluster add`: invites a node. Prints its number, a join token and the next steps.

use std::process::ExitCode;

use boxoffice_api::backend::NodeView;
use boxoffice_api::client::{ClientError, without_nulls};
use boxoffice_cluster_config::addresses::check_reachable;
use boxoffice_cluster_config::groups::Shard;
use boxoffice_ledger::model::members::MemberState;
use clap::Args;
use serde_json::json;

use super::coverage;
use crate::connection::Connection;
use crate::terminal::output::Output;
use crate::terminal::write::{Attempt, definite_result};

/// Arguments.
#[derive(Args)]
pub struct AddArgs {
    #[command(flatten)]
    connection: Connection,
    /// The address where other nodes will reach it.
    #[arg(long, value_name = "HOST:PORT")]
    peer: String,
    /// The URL where clients will reach it.
    #[arg(long, value_name = "URL")]
    http: String,
    /// The part of the events and accounts that it will hold, such as 1/2: the first of two shards.
    /// It can never change.
    #[arg(long, value_name = "I/N", default_value_t = Shard::WHOLE)]
    shard: Shard,
    /// Add a front node: it serves pages, log-ins and queues, but holds no events or accounts, and
    /// has no vote. It can be switched off at any time.
    #[arg(long, conflicts_with = "shard")]
    front: bool,
    /// How long the token is valid, in hours.
    #[arg(long, default_value_t = 24, value_parser = clap::value_parser!(u64).range(1..=168))]
    hours: u64,
    /// Print what would be done, but do nothing.
    #[arg(long)]
    dry_run: bool,
    #[command(flatten)]
    attempt: Attempt,
    /// How to print the result.
    #[arg(short, long, value_enum, default_value_t = Output::Table)]
    output: Output,
}

/// Invites a node.
pub async fn run(args: &AddArgs) -> anyhow::Result<ExitCode> {
    let client = args.connection.client()?;
    let status: NodeView = serde_json::from_value(client.get("/status").await?)?;
    let shard = if args.front { Shard::FRONT } else { args.shard };
    super::check_shard_count(coverage::counts(&status), shard.count())?;
    if shard == Shard::WHOLE && status.shard.parse().is_ok_and(|own: Shard| own.count() > 1) {
        eprintln!(
            "warning: this cluster has shards, but the node will hold every group; to give it one \
             shard, invite it with --shard"
        );
    }
    if args.dry_run {
        let members = client.members().await?;
        members
            .iter()
            .filter(|member| !matches!(member.state.0, MemberState::Invited | MemberState::Removed))
            .try_for_each(|member| check_reachable(&args.peer, member.node, &member.peer))
            .map_err(anyhow::Error::msg)?;
        let next = members.iter().map(|member| member.node).max().unwrap_or(0) + 1;
        eprintln!(
            "dry run: would invite node {next} at {} and {}, with shard {}",
            args.peer, args.http, shard
        );
        return Ok(ExitCode::SUCCESS);
    }

    let cluster = status.cluster;
    let key = args.attempt.key();
    let body = without_nulls(json!({
        "peer": args.peer,
        "http": args.http,
        "shard": shard,
        "ttl_s": args.hours * 3600,
    }));
    let invited = definite_result(&key, client.post("/cluster/member", &body, &key).await)?;
    let number = invited["node"]
        .as_u64()
        .ok_or_else(|| ClientError::Response("it has no node number".into()))?;
    match args.output {
        Output::Table => {
            println!("node   {number}");
            println!("token  {}", invited["token"].as_str().unwrap_or_default());
            println!("until  {}", invited["expires_at"].as_str().unwrap_or_default());
        }
        output => output.print_json(&invited),
    }

    let host = args.peer.rsplit_once(':').map_or("", |(host, _)| host);
    eprintln!("\nnext, on the machine with the CA:");
    eprintln!(
        "  boxoffice cluster cert node --dir certificates --cluster {cluster} --node {number} \
         --host {host}"
    );
    eprintln!(
        "then copy the configuration of another node to the new machine. Set node = {number}, \
         check its addresses, and add its certificate;"
    );
    eprintln!("do not change members. Save the token in a file that only you can read, and run:");
    eprintln!("  boxoffice cluster join --config node.toml --token-file token");
    eprintln!("  boxoffice serve --config node.toml");
    Ok(ExitCode::SUCCESS)
}
