//! Sells a large event on a running cluster and archives it. Then reads its orders, and refunds one.

use std::sync::Arc;
use std::time::{Duration, Instant};

use anyhow::{Context, ensure};
use boxoffice_ledger::command::Role;
use boxoffice_ledger::ids::TicketId;
use boxoffice_ledger::model::orders::order_of;
use boxoffice_node::new_id;
use jiff::{SignedDuration, Timestamp};
use serde_json::json;

use super::Figures;
use crate::booking::load::{self, Arrivals, Workload};
use crate::http::client::Client;
use crate::setup::{self, Cluster};

const RECEIPTS: usize = 1_000;
const BUYERS: usize = 256;
/// How long the event may take to end and to be settled.
const SETTLE_MAX: Duration = Duration::from_secs(120);
const PAUSE: Duration = Duration::from_secs(1);

pub fn measure(cluster: &Cluster, orders: u32) -> anyhow::Result<Figures> {
    eprintln!("selling {orders} orders on the cluster ...");
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build()?;
    let mut operator = cluster.clients(Role::Operator)?.remove(0);
    let event = runtime.block_on(setup::put_on_sale_with(&mut operator, orders, 0, json!({"entry": {"doors_after_s": 0}})))?;
    let workload = Workload {
        endpoints: cluster.endpoints.clone(),
        event: event.clone(),
        seats: orders,
        buyers: Arc::new((0..BUYERS).map(|_| cluster.buyer(Role::Customer)).collect::<anyhow::Result<_>>()?),
        payment_method: "pm_test_ok".into(),
        refused_percent: 0,
        arrivals: Arrivals::Closed,
        at_most: None,
        threads: 1,
        run: new_id::entropy() as u64,
    };
    let tally = load::run(&workload, &Arc::default())?;
    ensure!(tally.sales.len() == orders as usize, "only {} of {orders} orders were sold", tally.sales.len());
    runtime.block_on(async {
        let (_, mut operator) = cluster.holder_of(&event).await?;
        let paths = order_paths(&mut operator, &event).await?;
        archive(&mut operator, &event).await?;
        read_and_refund(&mut operator, &paths).await
    })
}

async fn order_paths(operator: &mut Client, event: &str) -> anyhow::Result<Vec<String>> {
    let (mut paths, mut cursor) = (Vec::new(), String::new());
    while paths.len() < RECEIPTS {
        let page = operator.get(&format!("/event/{event}/ticket?limit=100{cursor}")).await?;
        let tickets = page["data"].as_array().into_iter().flatten().filter_map(|ticket| TicketId::parse(ticket["id"].as_str()?).ok());
        paths.extend(tickets.map(|ticket| format!("/order/{}", order_of(ticket).0)));
        let Some(next) = page["next_cursor"].as_str() else { break };
        cursor = format!("&cursor={next}");
    }
    Ok(paths)
}

async fn archive(operator: &mut Client, event: &str) -> anyhow::Result<()> {
    let soon = Timestamp::now() + SignedDuration::from_secs(5);
    operator.patch(&format!("/event/{event}"), &json!({"starts_at": format!("{soon:.0}")})).await?;
    let begun = Instant::now();
    loop {
        tokio::time::sleep(PAUSE).await;
        let archived = operator.post(&format!("/event/{event}/archive"), &json!({})).await;
        if archived.is_ok() || begun.elapsed() > SETTLE_MAX {
            return archived.map(drop);
        }
    }
}

async fn read_and_refund(operator: &mut Client, paths: &[String]) -> anyhow::Result<Figures> {
    let first = paths.first().context("the event has no orders")?;
    let (loads, begun) = (metric(operator, "loads_total").await?, Instant::now());
    operator.get(first).await?;
    let first_ms = milliseconds(begun);
    // The cache is filled in the background.
    let mut size = None;
    loop {
        tokio::time::sleep(PAUSE).await;
        let now = metric(operator, "cache_bytes").await?;
        if size.replace(now) == Some(now) {
            break;
        }
    }
    let mut times = Vec::new();
    for path in paths.iter().cycle().take(RECEIPTS) {
        let begun = Instant::now();
        operator.get(path).await?;
        times.push(milliseconds(begun));
    }
    times.sort_by(f64::total_cmp);
    let (loads, begun) = (metric(operator, "loads_total").await? - loads, Instant::now());
    operator.post(&format!("{first}/refund"), &json!({})).await?;
    Ok(vec![
        ("first_receipt_ms", first_ms),
        ("receipt_p99_ms", times[RECEIPTS * 99 / 100]),
        ("file_loads", loads),
        ("late_refund_ms", milliseconds(begun)),
    ])
}

async fn metric(operator: &mut Client, name: &str) -> anyhow::Result<f64> {
    let (text, name) = (String::from_utf8(operator.bytes("/metrics").await?)?, format!("boxoffice_archive_{name} "));
    text.lines().find_map(|line| line.strip_prefix(&name)?.parse().ok()).with_context(|| format!("the node has no metric {name}"))
}

fn milliseconds(since: Instant) -> f64 {
    since.elapsed().as_secs_f64() * 1e3
}
