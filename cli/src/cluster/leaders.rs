//! `boxoffice cluster transfer-leader` and `rebalance`: move the leaders of groups between nodes.

use std::process::ExitCode;

use anyhow::Context as _;
use clap::Args;
use serde_json::{Value, json};

use crate::connection::Connection;
use crate::terminal::output::{Output, table};
use boxoffice_node::new_id;

/// Arguments of `transfer-leader`.
#[derive(Args)]
pub struct TransferArgs {
    #[command(flatten)]
    connection: Connection,
    /// The group's number.
    #[arg(long)]
    group: u32,
    /// The new leader. It must be a voter of the group.
    #[arg(long, value_name = "NODE", value_parser = clap::value_parser!(u64).range(1..))]
    to: u64,
    /// Print what would be done, but do nothing.
    #[arg(long)]
    dry_run: bool,
    /// How to print the result.
    #[arg(short, long, value_enum, default_value_t = Output::Table)]
    output: Output,
}

/// Arguments of `rebalance`.
#[derive(Args)]
pub struct RebalanceArgs {
    #[command(flatten)]
    connection: Connection,
    /// Print how many groups each node leads, but change nothing.
    #[arg(long)]
    dry_run: bool,
    /// How to print the result.
    #[arg(short, long, value_enum, default_value_t = Output::Table)]
    output: Output,
}

/// Makes a node the leader of a group.
pub async fn transfer(args: &TransferArgs) -> anyhow::Result<ExitCode> {
    let client = args.connection.client()?;
    if args.dry_run {
        let status = client.get("/cluster/status").await?;
        let groups = status["groups"].as_array().context("the response has no groups")?;
        let group = groups
            .iter()
            .find(|group| group["group"] == args.group)
            .with_context(|| format!("there is no group {}", args.group))?;
        let leader = group["leader"]
            .as_u64()
            .with_context(|| format!("g{} has no leader now", args.group))?;
        eprintln!(
            "dry run: would make n{} the leader of g{}, which n{leader} leads now",
            args.to, args.group
        );
        return Ok(ExitCode::SUCCESS);
    }

    let path = format!("/cluster/group/{}/leader", args.group);
    let done =
        client.post(&path, &json!({"node": args.to}), &new_id::entropy().to_string()).await?;
    print(args.output, &Value::from(vec![done]));
    Ok(ExitCode::SUCCESS)
}

/// Balances the leaders across the nodes.
pub async fn rebalance(args: &RebalanceArgs) -> anyhow::Result<ExitCode> {
    let client = args.connection.client()?;
    if args.dry_run {
        for member in client.members().await?.iter().filter(|member| member.voter_groups > 0) {
            eprintln!(
                "n{} leads {} of the {} groups in which it votes",
                member.node, member.leader_groups, member.voter_groups
            );
        }
        eprintln!("dry run: no leader was moved");
        return Ok(ExitCode::SUCCESS);
    }

    let moved =
        client.post("/cluster/rebalance", &json!({}), &new_id::entropy().to_string()).await?;
    print(args.output, &moved["data"]);
    eprintln!("{} leaders moved", moved["data"].as_array().map_or(0, Vec::len));
    Ok(ExitCode::SUCCESS)
}

fn print(output: Output, leaders: &Value) {
    if output != Output::Table {
        return output.print_json(leaders);
    }
    let row = |leader: &Value| vec![leader["group"].to_string(), leader["node"].to_string()];
    let rows: Vec<Vec<String>> = leaders.as_array().into_iter().flatten().map(row).collect();
    print!("{}", table(&["group", "leader"], &rows));
}
