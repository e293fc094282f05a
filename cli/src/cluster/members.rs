//! `boxoffice cluster members`: lists the registry of nodes.

use std::process::ExitCode;

use boxoffice_api::backend::MemberView;
use boxoffice_ledger::model::members::MemberState;

use super::NodesArgs;
use super::coverage::has_shards;
use crate::terminal::output::{Output, table_without};

/// Lists the nodes.
pub async fn run(args: &NodesArgs) -> anyhow::Result<ExitCode> {
    let client = args.connection.client()?;
    if args.output != Output::Table {
        args.output.print_json(&client.get("/cluster/member").await?);
        return Ok(ExitCode::SUCCESS);
    }
    let members = client.members().await?;
    let hidden =
        (!has_shards(members.iter().map(|member| member.shard.as_str()))).then_some("shard");
    let rows: Vec<Vec<String>> = members.into_iter().map(row).collect();
    print!(
        "{}",
        table_without(hidden, &["node", "shard", "state", "peer", "http", "since"], &rows)
    );
    Ok(ExitCode::SUCCESS)
}

fn row(member: MemberView) -> Vec<String> {
    let since = member.expires_at.map_or(member.since.to_string(), |end| format!("until {end}"));
    let state = match member.state.0 {
        MemberState::Removed if !member.gone => "removed, not gone yet",
        state => state.into_str(),
    };
    vec![member.node.to_string(), member.shard, state.to_owned(), member.peer, member.http, since]
}
