//! `boxoffice-bench bundle`: how long the buyer of a season ticket waits for the tickets of all its
//! dates. Guests buy as in `purchase`.

use std::path::Path;

use boxoffice_api::client::Client;
use boxoffice_ledger::command::Role;
use clap::{Args, value_parser};
use futures::{StreamExt, TryStreamExt, stream};
use serde_json::{Value, json};

use crate::provider::Sandbox;
use crate::purchase::visit::{Browser, poll};
use crate::purchase::{PRICE, Sale};
use crate::setup::{self, Cluster};
use crate::{Output, figures, local};

#[derive(Args, Debug)]
pub(crate) struct BundleArgs {
    /// Dates of the bundle.
    #[arg(long, default_value_t = 17, value_parser = value_parser!(u32).range(2..=40))]
    dates: u32,
    /// Buyers, of two seats each.
    #[arg(long, default_value_t = 100, value_parser = value_parser!(u32).range(1..=5_000))]
    orders: u32,
    /// Buyers at a time.
    #[arg(long, default_value_t = 1, value_parser = value_parser!(u32).range(1..))]
    clients: u32,
    /// How to print the result.
    #[arg(short, long, value_enum, default_value_t = Output::Table)]
    output: Output,
}

/// Prints the result. Fails if a purchase does, or a ticket does not arrive within a minute.
pub(crate) fn run(args: &BundleArgs) -> anyhow::Result<()> {
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build()?;
    let report = local::in_temp_dir(|dir| {
        let own = local::for_benchmark(dir, 1, |_| {})?;
        runtime.block_on(measure(args, &own.config(1)))
    })?;
    figures::print(&report, args.output);
    Ok(())
}

async fn measure(args: &BundleArgs, config: &Path) -> anyhow::Result<Value> {
    let cluster = Cluster::open(config, &[])?;
    let staff = cluster.client(Role::Coordinator)?;
    let seats = 2 * args.orders;
    let venue = setup::build_venue(&staff, seats).await?;
    let (event, dates) = put_on_sale(&staff, &venue, seats, args.dates).await?;

    let sandbox = Sandbox::of(&cluster.config.payment)?;
    let sale = Sale { nodes: cluster.endpoints.clone(), event, sandbox };
    let buy = async |buyer| {
        let mut browser = Browser::new(&sale, buyer);
        let (pressed_at, sold_at) = browser.buy(buyer + 1, false).await?;
        browser.wait_for_tickets(&dates).await?;
        anyhow::Ok((sold_at - pressed_at, pressed_at.elapsed()))
    };
    let purchases = stream::iter(0..args.orders).map(buy).buffer_unordered(args.clients as usize);
    let (payments, tickets): (Vec<_>, Vec<_>) = purchases.try_collect().await?;
    Ok(json!({
        "dates": args.dates,
        "orders": tickets.len(),
        "payment_ms": figures::percentiles_ms(payments),
        "all_tickets_ms": figures::percentiles_ms(tickets),
    }))
}

/// Puts new dates and a bundle of all their seats on sale. Returns the ids of both.
pub(crate) async fn put_on_sale(
    staff: &Client,
    venue: &str,
    seats: u32,
    date_count: u32,
) -> anyhow::Result<(String, Vec<String>)> {
    let until = setup::in_a_year();
    let mut dates = Vec::new();
    for _ in 0..date_count {
        dates.push(setup::create_event(staff, venue, seats, PRICE, Value::Null).await?);
    }
    let body = json!({
        "name": "Bench season",
        "prices": [PRICE],
        "bundle": {"dates": dates, "seats": Vec::from_iter(0..seats), "until": until},
    });
    let event = setup::publish(staff, &body).await?;
    poll("the loans of all dates", async || {
        // On a slow machine, its sale may not exist yet.
        let overview = staff.get(&format!("/event/{event}/bundle")).await;
        Ok(overview.is_ok_and(|overview| overview["phase"] == "selling"))
    })
    .await?;
    Ok((event, dates))
}
