//! `boxoffice backup activate`: shows what a restore has lost, and ends the standby of the restored
//! cluster.

use std::collections::BTreeMap;
use std::process::ExitCode;

use anyhow::Context;
use boxoffice_api::client::Client;
use clap::Args;
use serde_json::{Value, json};

use crate::connection::Connection;
use crate::terminal::output::{Output, cell, money, table};
use crate::terminal::write::Consent;

#[derive(Args)]
pub struct ActivateArgs {
    #[command(flatten)]
    connection: Connection,
    #[command(flatten)]
    consent: Consent,
    /// Activate even if a backup of the original cluster has more than was restored, as after
    /// --until, or if its backups cannot be read. Those sales are refunded.
    #[arg(long)]
    accept_lost_sales: bool,
    /// The same, and even if the original cluster has sold or backed up since the restore, or if
    /// that is not known. If it still runs, both sell the same seats.
    #[arg(long)]
    force: bool,
    /// How to print the lost payments.
    #[arg(short, long, value_enum, default_value_t = Output::Table)]
    output: Output,
}

/// Prints the lost payments. If the cluster is on standby, activates it after a confirmation.
///
/// # Errors
/// When the cluster was not restored, it or its payment provider does not respond, the original
/// may still run, or its backups reach further.
pub async fn run(args: ActivateArgs) -> anyhow::Result<ExitCode> {
    let client = args.connection.client()?;
    let recovery = client.get("/backup?consistency=linearizable").await?["recovery"].take();
    let incarnation = recovery["incarnation"]
        .as_u64()
        .context("this cluster was not restored from a backup: check --endpoint")?;
    let lost = lost_payments(&client)
        .await
        .context("the lost payments cannot be listed, so nothing was activated")?;
    match args.output {
        Output::Table if lost.is_empty() => println!("No payment was lost."),
        Output::Table => {
            let head =
                ["ordered_at", "order", "event", "email", "total", "outstanding", "replaces"];
            print!(
                "{}",
                table(
                    &head,
                    &lost
                        .iter()
                        .map(|payment| head.map(|name| cell(&payment[name])).into())
                        .collect::<Vec<_>>()
                )
            );
        }
        output => output.print_json(&lost.as_slice().into()),
    }
    if recovery["state"] != "standby" {
        eprintln!("this cluster is active already");
        return Ok(ExitCode::SUCCESS);
    }

    let body = json!({
        "incarnation": incarnation,
        "force": args.force,
        "accept_lost_sales": args.accept_lost_sales,
    });
    // An objection, such as a newer backup, must come before the question about refunds.
    let mut rehearsal = body.clone();
    rehearsal["dry_run"] = true.into();
    client.post("/restore/activate", &rehearsal, &format!("rehearse-{incarnation}")).await?;
    if args.consent.confirm(&format!(
        "activate the cluster as of {}, and {}",
        cell(&recovery["cut_at"]),
        refunds(&lost)
    ))? {
        client.post("/restore/activate", &body, &format!("activate-{incarnation}")).await?;
        eprintln!(
            "activated. The cluster will {}, and then open its sales: see `boxoffice \
             backup schedule`",
            refunds(&lost)
        );
    }
    Ok(ExitCode::SUCCESS)
}

async fn lost_payments(client: &Client) -> anyhow::Result<Vec<Value>> {
    let mut all = Vec::new();
    let mut query = String::new();
    loop {
        let page = client.get(&format!("/restore/payment{query}")).await?;
        all.extend(page["data"].as_array().into_iter().flatten().cloned());
        let Some(cursor) = page["next_cursor"].as_str() else { return Ok(all) };
        query = format!("?cursor={cursor}");
    }
}

/// The number of refunds, and their sum in each currency.
fn refunds(lost: &[Value]) -> String {
    let mut count = 0;
    let mut sums = BTreeMap::<&str, u64>::new();
    for due in lost.iter().map(|payment| &payment["outstanding"]).filter(|due| due["amount"] != 0) {
        count += 1;
        *sums.entry(due["currency"].as_str().unwrap_or_default()).or_default() +=
            due["amount"].as_u64().unwrap_or(0);
    }
    let sums =
        sums.iter().map(|(currency, sum)| money(*sum, currency)).collect::<Vec<_>>().join(" and ");
    match count {
        0 => "refund nothing".into(),
        1 => format!("refund 1 payment of {sums}"),
        _ => format!("refund {count} payments of {sums} in all"),
    }
}
