//! `boxoffice replay`: rebuilds the state of a group's ledger at a point in time, from the files of
//! a stopped node.

use std::path::PathBuf;
use std::process::ExitCode;

use anyhow::ensure;
use boxoffice_api::client::Client;
use boxoffice_cluster_config::groups::GroupKind;
use boxoffice_cluster_config::ids::GroupId;
use boxoffice_ledger::accounts::AccountLedger;
use boxoffice_ledger::catalog::CatalogLedger;
use boxoffice_ledger::machine::Machine;
use boxoffice_ledger::seats::SeatLedger;
use boxoffice_ledger::time::Timestamp;
use boxoffice_raft::storage::data_dir::{DataDir, Until};
use clap::Args;
use serde_json::{Value, json};

use crate::connection::{Connection, Target};
use crate::terminal::exit;
use crate::terminal::output::{Output, format_time, print_fields};
use boxoffice_node::cluster::inspect::machines::{LedgerAt, kind_of, replay};

/// Arguments.
#[derive(Args)]
#[command(after_help = "Examples:\n  boxoffice replay --data-dir /var/lib/boxoffice --group 3\n  \
                        boxoffice replay --data-dir copy --group 3 --until \
                        2026-11-26T09:59:00Z -o json\n  \
                        boxoffice replay --data-dir copy --group 3 --until 81250 --compare \
                        --endpoint http://10.0.0.2:7480")]
pub struct ReplayArgs {
    /// The data directory of a stopped node. Read-only. Needs --config if the numbers of groups are
    /// not the defaults.
    #[arg(long, value_name = "DIR")]
    data_dir: PathBuf,
    #[command(flatten)]
    connection: Connection,
    /// The group's number.
    #[arg(long)]
    group: u32,
    /// Stop after this entry, or at this time (RFC 3339). Default: the newest entry known to be
    /// committed.
    #[arg(long, value_name = "INDEX|TIME", value_parser = until)]
    until: Option<Until>,
    /// Compare with the state of a running node at that entry. Exit code 8 if they differ.
    #[arg(long)]
    compare: bool,
    /// How to print the result.
    #[arg(short, long, value_enum, default_value_t = Output::Table)]
    output: Output,
}

fn until(text: &str) -> Result<Until, String> {
    if let Ok(index) = text.parse() {
        return Ok(Until::Index(index));
    }
    let at: jiff::Timestamp = text.parse().map_err(|_invalid| {
        "expected an index, or a time such as 2026-11-26T09:59:00Z".to_owned()
    })?;
    u64::try_from(at.as_microsecond())
        .map(Until::Time)
        .map_err(|_invalid| "the time must be after 1970".to_owned())
}

/// Replays a group.
///
/// # Errors
/// When files cannot be read or do not reach back that far, or the node to compare with does not
/// respond.
pub fn run(args: &ReplayArgs) -> anyhow::Result<ExitCode> {
    let config = args.connection.config()?;
    let dir = DataDir::open(&args.data_dir)?;
    let group = GroupId(args.group);
    let counts = config.map(|config| config.groups);
    let kind = kind_of(&dir, counts, group)?;
    boxoffice_node::convert::check_replayable(&args.data_dir, counts.unwrap_or_default())?;
    let until = args.until.unwrap_or(Until::Committed);
    let mut result = match kind {
        GroupKind::Catalog => summarize(
            kind,
            group,
            &replay::<CatalogLedger>(&dir, group, until)?,
            CatalogLedger::at,
            of_catalog,
        ),
        GroupKind::Events => summarize(
            kind,
            group,
            &replay::<SeatLedger>(&dir, group, until)?,
            SeatLedger::at,
            of_seats,
        ),
        GroupKind::Users => summarize(
            kind,
            group,
            &replay::<AccountLedger>(&dir, group, until)?,
            AccountLedger::at,
            of_accounts,
        ),
    };
    if let Until::Index(index) = until {
        let reached = result["index"].as_u64().unwrap_or(0);
        ensure!(reached == index, "the data directory has committed entries only up to {reached}");
    }

    let same = !args.compare
        || crate::runtime(1)?.block_on(compare(args.connection.target()?, &mut result))?;
    match args.output {
        Output::Table => print_fields(&result),
        output @ (Output::Json | Output::Jsonl) => output.print_json(&result),
    }
    Ok(if same { ExitCode::SUCCESS } else { ExitCode::from(exit::VIOLATION) })
}

fn summarize<M: Machine>(
    kind: GroupKind,
    group: GroupId,
    stood: &LedgerAt<M>,
    at: impl Fn(&M) -> Timestamp,
    holds: impl Fn(&M) -> Value,
) -> Value {
    json!({
        "object": "replay",
        "group": group.0,
        "kind": kind.into_str(),
        "index": stood.index,
        "at": format_time(at(&stood.machine)),
        "digest": format!("{:032x}", stood.machine.digest().0),
        "entries_applied": stood.applied,
        "holds": holds(&stood.machine),
    })
}

fn of_catalog(catalog: &CatalogLedger) -> Value {
    json!({
        "events": catalog.events().count(),
        "venues": catalog.venues().count(),
        "performers": catalog.performers().count(),
    })
}

fn of_seats(seats: &SeatLedger) -> Value {
    let mut available = 0_u64;
    let mut held = 0_u64;
    let mut sold = 0_u64;
    for sale in seats.events() {
        let totals = sale.totals();
        available += u64::from(totals.available);
        held += u64::from(totals.held);
        sold += u64::from(totals.sold);
    }

    let archived = seats.stubs().all().filter(|stub| stub.is_archived).count();
    json!({
        "events": seats.events().count(),
        "archived": archived,
        "available": available,
        "held": held,
        "sold": sold,
        "outbox": seats.outbox().waiting(),
    })
}

fn of_accounts(accounts: &AccountLedger) -> Value {
    json!({
        "users": accounts.user_count(),
        "tickets": accounts.tickets().count(),
        "orders": accounts.orders().count(),
    })
}

/// Adds the digest that a running node has at the same index. Returns whether the digests are
/// equal.
async fn compare(target: Target, result: &mut Value) -> anyhow::Result<bool> {
    let url = target.endpoints.join(",");
    let client = Client::new(target.endpoints, target.token)?;
    let group = result["group"].as_u64().and_then(|group| u32::try_from(group).ok()).unwrap_or(0);
    let found = client.digest(group, result["index"].as_u64()).await?;
    let same = result["digest"] == found.digest;
    result["compared"] = json!({"endpoint": url, "digest": found.digest, "same": same});
    Ok(same)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_end_is_an_index_or_a_time() {
        assert_eq!(until("812"), Ok(Until::Index(812)));
        assert_eq!(until("1970-01-01T00:00:01Z"), Ok(Until::Time(1_000_000)));
        assert!(until("yesterday").is_err() && until("1960-01-01T00:00:00Z").is_err());
    }
}
