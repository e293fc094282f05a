//! Measures the time without bookings after the loss of a leader, over many rounds, and checks that
//! leaders do not change without a fault. Both work with any round trip between the nodes.

use std::io::Write as _;
use std::path::PathBuf;
use std::sync::Arc;
use std::time::{Duration, Instant};

use anyhow::{Context, ensure};
use clap::ValueEnum;
use serde_json::{Value, json};

use crate::cluster::{Cluster, Options};
use crate::links::Link;
use crate::load::{Activity, Load, PatientBuyer, Times, longest_gap, longest_wait, recovery_time};
use crate::net::Net;
use crate::shard::Groups;
use crate::workload::purchase::Checkout;

/// The timeout of the first booking after a fault.
const TIMEOUT: Duration = Duration::from_secs(60);
/// Gaps are measured until this long after the first successful booking.
const AFTER: Duration = Duration::from_secs(2);
/// The number of patient buyers at each node, when the leader is paused.
const BUYERS_PER_NODE: u64 = 4;
/// The number of purchases on the idle cluster, at each node.
const PURCHASES_PER_NODE: usize = 5;
/// How long the rate of bookings is measured, before the first round.
const FULL_LOAD: Duration = Duration::from_secs(10);
/// A node may get its groups only after a healthy minute, so a quiet run starts no earlier.
const BALANCED: Duration = Duration::from_secs(75);
/// How long leaders must stay unchanged before a quiet run starts.
const SETTLED: Duration = Duration::from_secs(10);
/// The interval at which a quiet run checks for new leaders.
const POLL_INTERVAL: Duration = Duration::from_secs(5);

/// How the leader is lost.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum LeaderLoss {
    /// Kill the process (kill -9).
    Kill,
    /// Cut all its links, and heal them later.
    Partition,
    /// Freeze the process (SIGSTOP), and resume it later. Also reports the slowest buyer.
    Pause,
}

/// The parameters of a cluster under full load.
#[derive(Clone, Debug)]
pub struct Setting {
    /// The `boxoffice` binary.
    pub binary: PathBuf,
    /// The folder for all files.
    pub folder: PathBuf,
    pub nodes: u64,
    /// The number of clients that book as fast as they can.
    pub clients: u64,
    /// The seed of the cluster's random choices.
    pub seed: u64,
    /// Additional lines of the `[raft]` section.
    pub raft: Vec<String>,
    /// Between all nodes. Clients and the payment provider are next to each of them.
    pub round_trip: Duration,
}

impl Setting {
    async fn start(&self) -> anyhow::Result<Arc<Cluster>> {
        // Removes the files of an earlier run, because its nodes have other ports.
        let folder = self.folder.join("cluster");
        let _ = std::fs::remove_dir_all(&folder);
        std::fs::create_dir_all(&folder)?;
        let cluster = Cluster::start(Options {
            binary: self.binary.clone(),
            folder: folder.canonicalize()?,
            nodes: self.nodes,
            shards: 1,
            groups: Groups::FEW,
            spares: 0,
            data: Vec::new(),
            seed: self.seed,
            environment: Vec::new(),
            faketime: None,
            crashes: false,
            net: Net::Links,
            has_provider_links: false,
            snapshot_entries: Options::SNAPSHOT_ENTRIES,
            raft: self.raft.clone(),
        });
        let cluster = Arc::new(cluster.await.context("cannot start the cluster")?);
        println!("timers: {}", cluster.timers().await?);
        for node in cluster.nodes() {
            cluster.network.reshape(node, |shape| shape.round_trip = self.round_trip)?;
        }
        Ok(cluster)
    }

    /// Measures the loss of the leader until `rounds` rounds are complete, including those of
    /// earlier runs in this folder. Before that, it measures purchases and the rate of bookings.
    /// Returns the summary.
    ///
    /// # Errors
    /// When the cluster does not recover, which counts as its failure.
    pub async fn failover(
        &self,
        rounds: usize,
        by: LeaderLoss,
        pause: Duration,
    ) -> anyhow::Result<String> {
        std::fs::create_dir_all(&self.folder)?;
        let path = self.folder.join(format!("{by:?}.jsonl").to_lowercase());
        let text = std::fs::read_to_string(&path).unwrap_or_default();
        let mut lines: Vec<Value> = text
            .lines()
            .map(serde_json::from_str)
            .collect::<Result<_, _>>()
            .context("cannot read earlier rounds")?;
        let mut file = std::fs::File::options().create(true).append(true).open(&path)?;
        let cluster = self.start().await?;
        let purchase = median_purchase(&cluster).await?;
        let mut load = Load::begin(&cluster, self.clients).await?;
        let done = load.done();
        tokio::time::sleep(FULL_LOAD).await;
        let rate = (load.done() - done) as f64 / FULL_LOAD.as_secs_f64();

        let mut watches = Vec::new();
        for doing in [Activity::Book, Activity::Event, Activity::Search, Activity::Map] {
            watches.push(load.watch(doing).await?);
        }
        let each = if by == LeaderLoss::Pause { BUYERS_PER_NODE } else { 0 };
        let buyers = load.patient_buyers(each).await?;

        while lines.len() < rounds {
            tokio::time::sleep(pause).await;
            let line = round(&cluster, load.group(), &watches, &buyers, by)
                .await
                .with_context(|| format!("round {}", lines.len() + 1))?;
            println!("{:>4}/{rounds} {line}", lines.len() + 1);
            writeln!(file, "{line}")?;
            lines.push(line);
        }
        println!("{} bookings in total", load.done());
        load.end().await;
        Ok(format!(
            "round trip: {} ms\nmedian purchase on the idle cluster: {} ms\n\
             seats held and released by {} clients: {rate:.0} a second\n{}",
            self.round_trip.as_secs_f64() * 1000.0,
            purchase.as_millis(),
            self.clients,
            summary(&lines)
        ))
    }

    /// Runs full load without faults. Returns the number of leader changes.
    ///
    /// # Errors
    /// When the nodes do not respond.
    pub async fn run_without_faults(&self, time: Duration) -> anyhow::Result<u64> {
        std::fs::create_dir_all(&self.folder)?;
        let cluster = self.start().await?;
        let load = Load::begin(&cluster, self.clients).await?;
        tokio::time::sleep(BALANCED).await;
        let mut before = changes(&cluster).await?;
        let mut since = Instant::now();

        // Leaders are balanced after a start. These changes do not count.
        while since.elapsed() < SETTLED {
            tokio::time::sleep(POLL_INTERVAL).await;
            let now = changes(&cluster).await?;
            if now != before {
                before = now;
                since = Instant::now();
            }
        }

        let begun = Instant::now();
        let done = load.done();
        let mut now = before;
        while begun.elapsed() < time {
            tokio::time::sleep(POLL_INTERVAL.min(time)).await;
            now = changes(&cluster).await?;
            let seconds = begun.elapsed().as_secs_f64();
            let bookings = load.done() - done;
            println!(
                "{seconds:>6.0} s  {:>8.0} bookings/s  leader changes {}  terms {}",
                bookings as f64 / seconds,
                now.0 - before.0,
                now.1 - before.1
            );
        }
        load.end().await;
        Ok((now.0 - before.0).max(now.1 - before.1))
    }
}

/// The median time until a new guest has an order. The nodes take turns, so most purchases are not
/// at the leader.
async fn median_purchase(cluster: &Cluster) -> anyhow::Result<Duration> {
    let checkout = Checkout::open(cluster).await?;
    let mut times = Vec::new();
    for (turn, node) in (0..).zip(cluster.nodes().repeat(PURCHASES_PER_NODE)) {
        let bought = checkout.buy(&cluster.url(node), turn).await;
        times.push(bought.map_err(anyhow::Error::msg).context("a purchase failed")?);
    }
    times.sort();
    Ok(times[times.len() / 2])
}

async fn round(
    cluster: &Cluster,
    group: u64,
    watches: &[Times],
    buyers: &[PatientBuyer],
    by: LeaderLoss,
) -> anyhow::Result<Value> {
    watches
        .iter()
        .chain(buyers.iter().map(|buyer| &buyer.times))
        .for_each(|times| times.lock().unwrap_or_else(std::sync::PoisonError::into_inner).clear());

    let [bookings, events, searches, maps] = watches else {
        anyhow::bail!("expected four watches")
    };
    wait_until_back(bookings, Instant::now()).await?;
    let leader = cluster.wait_for_leader(group).await?;
    let from = Instant::now();
    match by {
        LeaderLoss::Kill => cluster.kill(leader),
        LeaderLoss::Partition => cut(cluster, leader, true),
        LeaderLoss::Pause => cluster.signal(leader, libc::SIGSTOP),
    }

    let took = wait_until_back(bookings, from).await?;
    tokio::time::sleep(AFTER).await;
    // The leader stays away until every buyer at another node has had a response.
    let mut slowest = None;
    for buyer in buyers.iter().filter(|buyer| buyer.node != leader) {
        wait_until_back(&buyer.times, from + took).await?;
        slowest = slowest.max(longest_wait(&buyer.times, from));
    }
    let to = Instant::now();
    let [bookings_gap, events_gap, searches_gap, maps_gap] =
        [bookings, events, searches, maps].map(|times| longest_gap(times, from, to).as_secs_f64());
    let healed = Instant::now();
    match by {
        LeaderLoss::Kill => cluster.spawn(leader)?,
        LeaderLoss::Partition => cut(cluster, leader, false),
        LeaderLoss::Pause => cluster.signal(leader, libc::SIGCONT),
    }
    cluster.wait_ready(&cluster.nodes()).await?;
    tokio::time::sleep(AFTER).await;
    let after = longest_gap(bookings, healed, Instant::now()).as_secs_f64();
    Ok(json!({
        "leader": leader,
        "again_s": took.as_secs_f64(),
        "slowest_buyer_s": slowest.map(|wait| wait.as_secs_f64()),
        "booking_gap_s": bookings_gap,
        "event_gap_s": events_gap,
        "search_gap_s": searches_gap,
        "map_gap_s": maps_gap,
        "gap_after_return_s": after,
    }))
}

async fn wait_until_back(times: &Times, from: Instant) -> anyhow::Result<Duration> {
    loop {
        if let Some(took) = recovery_time(times, from) {
            return Ok(took);
        }
        ensure!(from.elapsed() < TIMEOUT, "no booking succeeded for {TIMEOUT:?}");
        tokio::time::sleep(Duration::from_millis(5)).await;
    }
}

/// Cuts all links of a node, or heals them.
fn cut(cluster: &Cluster, node: u64, is_cut: bool) {
    for other in (1..=cluster.size()).filter(|other| *other != node) {
        cluster.network.set(node, other, Link { is_cut, ..Link::default() });
        cluster.network.set(other, node, Link { is_cut, ..Link::default() });
    }
}

/// The number of leader changes on all nodes, and the sum of the groups' newest terms.
async fn changes(cluster: &Cluster) -> anyhow::Result<(u64, u64)> {
    let client = crate::client::builder().build()?;
    let mut seen = 0;
    let mut terms = std::collections::BTreeMap::new();
    for node in cluster.nodes() {
        let text =
            client.get(format!("{}/metrics", cluster.url(node))).send().await?.text().await?;
        let lines = text.lines().filter_map(|line| line.rsplit_once(' '));
        for (name, value) in lines {
            let value: f64 = value.parse().unwrap_or(0.0);
            if name.starts_with("boxoffice_group_leader_changes") {
                seen += value as u64;
            } else if name.starts_with("boxoffice_group_term") {
                let newest = terms.entry(name.to_owned()).or_insert(0);
                *newest = (value as u64).max(*newest);
            }
        }
    }
    ensure!(!terms.is_empty(), "no node reports its terms at /metrics");
    Ok((seen, terms.values().sum()))
}

/// Median, 99th percentile and maximum of each measurement, as a Markdown table.
fn summary(lines: &[Value]) -> String {
    let mut text = format!("| {} times | p50 | p99 | max |\n|---|---|---|---|\n", lines.len());
    let rows = [
        ("until a client can book again", "again_s"),
        ("slowest buyer who retries at a healthy node", "slowest_buyer_s"),
        ("longest while without a booking", "booking_gap_s"),
        ("without an event page", "event_gap_s"),
        ("without a search", "search_gap_s"),
        ("without a map", "map_gap_s"),
        ("without a booking after its return", "gap_after_return_s"),
    ];
    for (name, field) in rows {
        let mut values: Vec<f64> = lines.iter().filter_map(|line| line[field].as_f64()).collect();
        values.sort_by(f64::total_cmp);
        // The value that this percentage of the values does not exceed.
        let at = |percent: usize| {
            values
                .get((values.len() * percent).div_ceil(100).max(1) - 1)
                .map_or("-".into(), |s| format!("{s:.2} s"))
        };
        text.push_str(&format!("| {name} | {} | {} | {} |\n", at(50), at(99), at(100)));
    }
    text
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_summary_has_percentiles() {
        let lines: Vec<Value> =
            (1..=200).map(|value| json!({"again_s": f64::from(value)})).collect();
        assert!(
            summary(&lines)
                .contains("| until a client can book again | 100.00 s | 198.00 s | 200.00 s |"),
            "{}",
            summary(&lines)
        );
        assert!(summary(&[]).contains("| - | - | - |"));
    }
}
