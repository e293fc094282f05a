//! Measures during a sale how soon buyers find their tickets. Some buyers pay at one node, and then read their lists at another.

use std::time::{Duration, Instant};

use anyhow::{Context, ensure};
use boxoffice_cluster_config::ids::GroupId;
use boxoffice_ledger::command::Role;
use serde_json::json;
use tokio::time::sleep;

use super::load::{Progress, Sale};
use crate::http::client::Client;
use crate::setup::Cluster;

/// The pause between two buyers, and between two reads of a list.
const BUYERS_APART: Duration = Duration::from_millis(100);
const READ_INTERVAL: Duration = Duration::from_millis(100);
/// The timeout of a delivery.
const TIMEOUT: Duration = Duration::from_secs(120);

/// The longest times from the response to a payment until another node shows the purchase.
#[derive(Clone, Copy, Debug, Default)]
pub struct Delays {
    /// In `GET /user/ticket`, which includes tickets that are still in the outbox.
    pub ticket: Duration,
    /// In `GET /user/order`, which has it once the outbox has delivered it.
    pub order: Duration,
    /// The number of purchases that were measured.
    pub samples: usize,
}

/// Buys one seat after the other, until none is left or the run is stopped.
///
/// # Errors
/// When a call fails, or a purchase does not appear.
pub async fn measure(cluster: &Cluster, event: &str, seats: u32, progress: &Progress) -> anyhow::Result<(Delays, Vec<Sale>)> {
    let (mut delays, mut sales) = (Delays::default(), Vec::new());
    while let Some(seat) = progress.take_seat(seats).filter(|_| !progress.is_stopped()) {
        let (mut nodes, begun) = (cluster.clients(Role::Customer)?, progress.elapsed());
        let (first, second) = (sales.len() % nodes.len(), (sales.len() + 1) % nodes.len());
        let hold = nodes[first].post(&format!("/event/{event}/hold"), &json!({"seats": [seat]})).await?;
        let (hold, held) = (hold["id"].as_str().context("the hold has no id")?, progress.elapsed());
        nodes[first].post(&format!("/event/{event}/hold/{hold}/pay"), &json!({"payment_method": "pm_test_ok"})).await?;
        sales.push(Sale { seat, begun, held, at: progress.elapsed() });
        let paid = Instant::now();
        delays.ticket = delays.ticket.max(wait_until_listed(&mut nodes[second], "/user/ticket", paid).await?);
        delays.order = delays.order.max(wait_until_listed(&mut nodes[second], "/user/order", paid).await?);
        sleep(BUYERS_APART).await;
    }
    Ok((Delays { samples: sales.len(), ..delays }, sales))
}

/// Waits until a list is not empty. Returns the time since the payment.
async fn wait_until_listed(client: &mut Client, path: &str, paid: Instant) -> anyhow::Result<Duration> {
    while client.get(path).await?["data"][0].is_null() {
        ensure!(paid.elapsed() < TIMEOUT, "a purchase does not appear in {path}");
        sleep(READ_INTERVAL).await;
    }
    Ok(paid.elapsed())
}

/// Waits until the outbox of a group is empty. Deliveries belong to the cost of a sale, even if they take place after it.
/// `operator` is a client of a holder of the group.
///
/// # Errors
/// When a call fails, or deliveries take too long.
pub async fn finish(operator: &mut Client, group: GroupId) -> anyhow::Result<()> {
    let (since, metric) = (Instant::now(), format!("boxoffice_outbox_waiting_records{{group=\"{}\"}}", group.0));
    let waits = |line: &str| line.starts_with(&metric) && !line.ends_with(" 0.0");
    while String::from_utf8_lossy(&operator.bytes("/metrics").await?).lines().any(waits) {
        ensure!(since.elapsed() < TIMEOUT, "the outbox is not empty after {} s", TIMEOUT.as_secs());
        sleep(BUYERS_APART).await;
    }
    Ok(())
}
