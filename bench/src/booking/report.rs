//! The cost and the result of a run, from the nodes' own counters, as a table or as JSON.

use std::fmt::Write;
use std::time::{Duration, Instant};

use anyhow::{Context, ensure};
use boxoffice_api::client::Client;
use boxoffice_cluster_config::ids::GroupId;
use hdrhistogram::Histogram;
use serde_json::{Value, json};

use super::load::Tally;

/// How long the outboxes may take to deliver all tickets after a sale.
const DELIVERY_TIMEOUT: Duration = Duration::from_secs(120);
const POLL_INTERVAL: Duration = Duration::from_millis(100);

/// The sum of all nodes' counters.
#[derive(Clone, Copy, Debug, Default)]
pub struct Cost {
    /// CPU time of the nodes, in microseconds.
    pub cpu_us: u64,
    /// Number of fdatasync calls by the logs.
    pub fsyncs: u64,
    /// Bytes written to the logs.
    pub log_bytes: u64,
}

impl Cost {
    /// Reads the nodes' counters. The clients need an operator's token.
    pub async fn read(nodes: &[Client]) -> anyhow::Result<Self> {
        let mut cost = Self::default();
        for node in nodes {
            let status = node.get("/status").await?;
            let number = |name: &str| {
                status[name].as_u64().with_context(|| format!("/status has no {name}"))
            };
            cost.cpu_us += number("cpu_us")?;
            cost.fsyncs += number("log_fsyncs")?;
            cost.log_bytes += number("log_bytes")?;
        }
        Ok(cost)
    }

    /// The difference to an earlier reading.
    pub fn since(self, earlier: Self) -> Self {
        Self {
            cpu_us: self.cpu_us.saturating_sub(earlier.cpu_us),
            fsyncs: self.fsyncs.saturating_sub(earlier.fsyncs),
            log_bytes: self.log_bytes.saturating_sub(earlier.log_bytes),
        }
    }
}

/// Waits until the outbox of a group is empty. Deliveries belong to the cost of a sale, even if
/// they take place after it. `operator` is a client of a node that has the group.
pub async fn wait_for_deliveries(operator: &Client, group: GroupId) -> anyhow::Result<()> {
    let since = Instant::now();
    let metric = format!("boxoffice_outbox_waiting_records{{group=\"{}\"}}", group.0);
    let waits = |line: &str| line.starts_with(&metric) && !line.ends_with(" 0.0");
    while String::from_utf8_lossy(&operator.get_bytes("/metrics").await?).lines().any(waits) {
        ensure!(
            since.elapsed() < DELIVERY_TIMEOUT,
            "the outbox is not empty after {} s",
            DELIVERY_TIMEOUT.as_secs()
        );
        tokio::time::sleep(POLL_INTERVAL).await;
    }
    Ok(())
}

/// The CPU time of this process since its start, in microseconds. The resolution is a clock tick.
///
/// # Errors
/// When the operating system does not provide it.
pub fn own_cpu_us() -> anyhow::Result<u64> {
    cpu_us(&std::fs::read_to_string("/proc/self/stat").context("cannot read /proc/self/stat")?)
}

/// The same for this process's threads with this name, which can have 15 characters.
///
/// # Errors
/// When the operating system does not provide it.
pub fn cpu_us_of_threads(name: &str) -> anyhow::Result<u64> {
    let mut sum = 0;
    let name = format!("({name})");
    for thread in std::fs::read_dir("/proc/self/task").context("cannot read /proc/self/task")? {
        // A thread that has ended has no file any more.
        let stat = std::fs::read_to_string(thread?.path().join("stat")).unwrap_or_default();
        if stat.contains(&name) {
            sum += cpu_us(&stat)?;
        }
    }
    Ok(sum)
}

/// Reads a `stat` file of `/proc`.
fn cpu_us(text: &str) -> anyhow::Result<u64> {
    // The fields follow the command's closing parenthesis: user time is the 12th, system time the
    // 13th, in ticks of 10 ms.
    let fields: Vec<&str> =
        text.rsplit(')').next().unwrap_or_default().split_whitespace().collect();
    let ticks = |place: usize| {
        fields
            .get(place)
            .and_then(|field| field.parse::<u64>().ok())
            .context("cannot read /proc/self/stat")
    };
    Ok((ticks(11)? + ticks(12)?) * 10_000)
}

/// The result of a run.
pub struct Run {
    /// The event's id.
    pub event: String,
    /// The number of clients.
    pub clients: usize,
    /// Attempts per second in an open loop; `None` = closed loop.
    pub rate: Option<f64>,
    pub tally: Tally,
    pub cost: Cost,
    /// The CPU time of this process during the run, in microseconds.
    pub own_cpu_us: u64,
    /// Differences between the nodes' state and the acknowledged sales.
    pub violations: Vec<String>,
}

impl Run {
    fn per_sold(&self, amount: u64) -> f64 {
        amount as f64 / self.tally.sales.len().max(1) as f64
    }

    fn per_second(&self, count: u64) -> f64 {
        count as f64 / self.tally.took.as_secs_f64().max(1e-9)
    }

    fn mode(&self) -> String {
        self.rate.map_or_else(|| "closed".to_owned(), |rate| format!("open {rate}/s"))
    }

    pub fn json(&self) -> Value {
        let sold = self.tally.sales.len() as u64;
        json!({
            "object": "bench_run",
            "event": self.event,
            "clients": self.clients,
            "mode": if self.rate.is_some() { "open" } else { "closed" },
            "rate": self.rate,
            "seconds": self.tally.took.as_secs_f64(),
            "sold": sold,
            "sold_per_second": self.per_second(sold),
            "refused": self.tally.refused,
            "refused_per_second": self.per_second(self.tally.refused),
            "retries": self.tally.retries,
            "unknown": self.tally.unknown.len(),
            "wrong": self.tally.wrong,
            "latency_us": {
                "hold": percentiles(&self.tally.hold),
                "pay": percentiles(&self.tally.pay),
                "refuse": percentiles(&self.tally.refuse),
                "sale": percentiles(&self.tally.sale),
            },
            "server_cpu_seconds_per_10000_sold": self.per_sold(self.cost.cpu_us) / 100.0,
            "generator_cpu_seconds_per_10000_sold": self.per_sold(self.own_cpu_us) / 100.0,
            "log_bytes_per_sold": self.per_sold(self.cost.log_bytes),
            "fsyncs_per_sold": self.per_sold(self.cost.fsyncs),
            "violations": self.violations,
        })
    }

    pub fn table(&self) -> String {
        let sold = self.tally.sales.len() as u64;
        let mut text = String::new();
        let mut line = |name: &str, value: String| {
            let _ = writeln!(text, "  {name:<34}{value}");
        };
        line("clients, loop", format!("{}, {}", self.clients, self.mode()));
        line(
            "sold",
            format!(
                "{sold} seats in {:.2} s = {:.0}/s",
                self.tally.took.as_secs_f64(),
                self.per_second(sold)
            ),
        );
        line(
            "refused (seat taken)",
            format!("{} = {:.0}/s", self.tally.refused, self.per_second(self.tally.refused)),
        );
        for (name, histogram) in [
            ("hold", &self.tally.hold),
            ("pay", &self.tally.pay),
            ("refusal", &self.tally.refuse),
            ("hold + pay", &self.tally.sale),
        ] {
            let at = |quantile: f64| histogram.value_at_quantile(quantile) as f64 / 1000.0;
            line(
                &format!("{name} p50 / p99 / p99.9"),
                format!("{:.2} / {:.2} / {:.2} ms", at(0.5), at(0.99), at(0.999)),
            );
        }
        line(
            "server CPU per 10,000 sold",
            format!("{:.2} s over all nodes", self.per_sold(self.cost.cpu_us) / 100.0),
        );
        line(
            "generator CPU per 10,000 sold",
            format!("{:.2} s", self.per_sold(self.own_cpu_us) / 100.0),
        );
        line(
            "log bytes per sold seat",
            format!("{:.0} over all nodes", self.per_sold(self.cost.log_bytes)),
        );
        line(
            "fdatasync per sold seat",
            format!("{:.3} over all nodes", self.per_sold(self.cost.fsyncs)),
        );
        line(
            "retries, unknown outcomes",
            format!("{}, {}", self.tally.retries, self.tally.unknown.len()),
        );
        for (what, count) in &self.tally.wrong {
            line("UNEXPECTED", format!("{what}: {count} times"));
        }
        line(
            "seats checked",
            if self.violations.is_empty() {
                "every node agrees with the acknowledged sales".into()
            } else {
                "NO".into()
            },
        );
        for violation in &self.violations {
            line("VIOLATION", violation.clone());
        }
        text
    }
}

fn percentiles(histogram: &Histogram<u64>) -> Value {
    let at = |quantile: f64| histogram.value_at_quantile(quantile);
    json!({"p50": at(0.5), "p99": at(0.99), "p999": at(0.999), "max": histogram.max()})
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    #[cfg_attr(not(target_os = "linux"), ignore = "the benchmarks need /proc")]
    fn own_cpu_time_is_read() {
        let before = own_cpu_us().unwrap();
        let start = Instant::now();
        let mut sum = 0_u64;
        while start.elapsed().as_millis() < 60 {
            sum = sum.wrapping_mul(31).wrapping_add(1);
        }
        assert!(own_cpu_us().unwrap() >= before, "{sum}");
    }
}
