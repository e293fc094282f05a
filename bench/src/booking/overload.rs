//! `boxoffice-bench overload`: what buyers get when there are twice as many as the cluster can
//! serve. Each round sells four free events, as `book` does:
//!
//! 1. in a closed loop, which gives the best rate;
//! 2. in an open loop at twice that rate. Buyers whose hold gets 503 give up;
//! 3. in a closed loop again. The speed of a shared machine drifts, so the second sale is compared
//!    with the mean of both;
//! 4. in an open loop at half of the best rate.
//!
//! In the open loops ([`schedule`](super::schedule)), latency counts from the scheduled time. The
//! first seconds of each sale do not count, because nodes take a short overload for a burst, and
//! refuse nothing. The time of refusals comes from the nodes' metrics.

use std::collections::BTreeMap;
use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use anyhow::ensure;
use boxoffice_api::client::Client;
use boxoffice_ledger::command::Role;
use boxoffice_node::new_id;
use clap::Args;
use serde::Serialize;
use tokio::runtime::Runtime;

use super::load::{self, Arrivals, Progress, Workload};
use super::verify;
use crate::Output;
use crate::figures::median;
use crate::seating_plan::SEATS_MAX;
use crate::setup::{self, Cluster};

/// The lines of the nodes' histogram of refusals begin with this.
const BUCKET: &str = "boxoffice_http_unavailable_seconds_bucket{le=\"";

/// Arguments.
#[derive(Args, Debug)]
pub struct OverloadArgs {
    /// A node's configuration, for the cluster's name, secret and addresses.
    #[arg(long, env = "BOXOFFICE_CONFIG")]
    config: PathBuf,
    /// Seats of each event. They must last for the whole sale.
    #[arg(
        long,
        default_value_t = SEATS_MAX,
        value_parser = clap::value_parser!(u32).range(1..=i64::from(SEATS_MAX))
    )]
    seats: u32,
    /// Concurrent clients in the closed loop. The open loops have eight times as many.
    #[arg(long, default_value_t = 256, value_parser = clap::value_parser!(u16).range(1..=5_000))]
    clients: u16,
    /// Seconds at the start of each sale that do not count.
    #[arg(long, default_value_t = 6)]
    warm_up: u16,
    /// Seconds of each sale that count.
    #[arg(long, default_value_t = 8, value_parser = clap::value_parser!(u16).range(1..))]
    seconds: u16,
    /// Number of rounds.
    #[arg(long, default_value_t = 5)]
    rounds: u32,
    /// Threads that generate load.
    // On a machine that it shares with the nodes, a single one gets too little CPU time for twice
    // the rate.
    #[arg(long, default_value_t = 3)]
    threads: usize,
    /// How to print the result.
    #[arg(short, long, value_enum, default_value_t = Output::Table)]
    output: Output,
}

#[derive(Serialize)]
struct Round {
    best: Measured,
    twice: Measured,
    best_again: Measured,
    half: Measured,
    /// Half of the refusals at twice the rate took at most this long in a node; `None` = there were
    /// none.
    refusal_p50_ms: Option<f64>,
}

/// The figures of one sale, after its warm-up.
#[derive(Serialize)]
struct Measured {
    accepted_per_second: f64,
    refused_per_second: f64,
    /// The latency of accepted holds.
    p50_ms: f64,
    p99_ms: f64,
}

struct Bench<'a> {
    args: &'a OverloadArgs,
    cluster: Cluster,
    runtime: Runtime,
    nodes: Vec<Client>,
}

/// Runs the benchmark and prints each round.
///
/// # Errors
/// When the cluster cannot be reached, or its state differs from the acknowledged sales.
pub fn run(args: &OverloadArgs) -> anyhow::Result<()> {
    boxoffice_node::process::files::raise_limit();
    // Otherwise each response would interrupt a node on this machine.
    boxoffice_node::process::scheduling::favour_throughput();
    let cluster = Cluster::open(&args.config, &[])?;
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build()?;
    let bench = Bench { args, nodes: cluster.clients(Role::Operator)?, cluster, runtime };
    let mut rounds = Vec::new();
    for _ in 0..args.rounds {
        let round = bench.round()?;
        match args.output {
            Output::Table => println!("{}", round.table()),
            Output::Json => println!("{}", serde_json::to_string(&round)?),
        }
        rounds.push(round);
    }
    if let Output::Table = args.output {
        let median_of = |figure: fn(&Round) -> f64| median(rounds.iter().map(figure).collect());
        println!(
            "medians: {:.0} % accepted, p99 {:.1} times",
            median_of(Round::accepted_percent),
            median_of(Round::p99_ratio)
        );
    }
    Ok(())
}

impl Bench<'_> {
    fn round(&self) -> anyhow::Result<Round> {
        let clients = self.args.clients;
        let best = self.sell(clients, Arrivals::Closed)?;
        let rate = best.accepted_per_second.max(1.0);
        let before = self.refusals()?;
        let twice = self.sell(8 * clients, Arrivals::OpenWithoutRetry(rate * 2.0))?;
        let refusal_p50_ms = median_ms(&before, &self.refusals()?);
        let best_again = self.sell(clients, Arrivals::Closed)?;
        let half = self.sell(8 * clients, Arrivals::OpenWithoutRetry(rate / 2.0))?;
        Ok(Round { best, twice, best_again, half, refusal_p50_ms })
    }

    fn sell(&self, clients: u16, arrivals: Arrivals) -> anyhow::Result<Measured> {
        let Self { args, cluster, runtime, nodes } = self;
        let warm_up = Duration::from_secs(args.warm_up.into());
        let length = Duration::from_secs(args.seconds.into());
        let workload = Workload {
            endpoints: cluster.endpoints.clone(),
            event: runtime.block_on(setup::put_on_sale(&nodes[0], args.seats, 0))?,
            seats: args.seats,
            buyers: Arc::new(
                (0..clients)
                    .map(|_| cluster.buyer(Role::Customer))
                    .collect::<anyhow::Result<_>>()?,
            ),
            payment_method: "pm_test_ok".into(),
            refused_percent: 0,
            arrivals,
            at_most: Some(warm_up + length),
            threads: args.threads,
            run: new_id::entropy() as u64,
        };
        let tally = load::run(&workload, &Arc::new(Progress::default()))?;
        ensure!(tally.wrong.is_empty(), "unexpected responses: {:?}", tally.wrong);
        ensure!(
            tally.took >= warm_up + length,
            "all seats were sold too early: use more --seats or fewer --seconds"
        );
        let violations =
            runtime.block_on(verify::check(nodes, &workload.event, args.seats as usize, &tally))?;
        ensure!(violations.is_empty(), "{}", violations.join("; "));
        let counted = warm_up..warm_up + length;
        let sales = tally.sales.iter().filter(|sale| counted.contains(&sale.held));
        let mut times: Vec<Duration> =
            sales.map(|sale| sale.held.saturating_sub(sale.begun)).collect();
        times.sort_unstable();
        let at = |percent: usize| {
            times
                .get(times.len() * percent / 100)
                .map_or(f64::NAN, |time| time.as_secs_f64() * 1000.0)
        };
        Ok(Measured {
            accepted_per_second: times.len() as f64 / length.as_secs_f64(),
            refused_per_second: tally.gave_up.iter().filter(|at| counted.contains(*at)).count()
                as f64
                / length.as_secs_f64(),
            p50_ms: at(50),
            p99_ms: at(99),
        })
    }

    /// The sum of all nodes' histograms of refusals.
    fn refusals(&self) -> anyhow::Result<Buckets> {
        let mut text = Vec::new();
        for node in &self.nodes {
            text.extend(self.runtime.block_on(node.get_bytes("/metrics"))?);
        }
        Ok(buckets(&String::from_utf8_lossy(&text)))
    }
}

/// Cumulative counts of refusals, by upper bound in microseconds.
type Buckets = BTreeMap<u64, u64>;

fn buckets(metrics: &str) -> Buckets {
    let mut buckets = Buckets::new();
    for (bound, count) in
        metrics.lines().filter_map(|line| line.strip_prefix(BUCKET)?.split_once("\"} "))
    {
        if let (Ok(bound), Ok(count)) = (bound.parse::<f64>(), count.parse::<u64>()) {
            *buckets.entry((bound * 1e6).round() as u64).or_default() += count;
        }
    }
    buckets
}

/// The upper bound of the bucket with the median of what was added.
fn median_ms(before: &Buckets, after: &Buckets) -> Option<f64> {
    let mut added = after.iter().map(|(bound, count)| {
        (*bound, count.saturating_sub(before.get(bound).copied().unwrap_or(0)))
    });
    let all = added.clone().map(|(_, count)| count).max().filter(|all| *all > 0)?;
    added.find(|(_, count)| count * 2 >= all).map(|(bound, _)| bound as f64 / 1000.0)
}

impl Round {
    /// What is accepted at twice the rate, compared with the best rates before and after.
    fn accepted_percent(&self) -> f64 {
        100.0 * self.twice.accepted_per_second
            / self.best.accepted_per_second.midpoint(self.best_again.accepted_per_second)
    }

    fn p99_ratio(&self) -> f64 {
        self.twice.p99_ms / self.half.p99_ms
    }

    fn table(&self) -> String {
        let line =
            |Measured { accepted_per_second, refused_per_second, p50_ms, p99_ms }: &Measured| {
                format!(
                    "{accepted_per_second:.0} accepted/s, {refused_per_second:.0} refused/s, p50 \
                     {p50_ms:.1} ms, p99 {p99_ms:.1} ms"
                )
            };
        format!(
            "at {:.2} times the rate, after the warm-up: {:.0} % of the best rate accepted, p99 \
             {:.1} times that at half the rate, {}\n  \
             best   {}\n  twice  {}\n  best   {}\n  half   {}",
            (self.twice.accepted_per_second + self.twice.refused_per_second)
                / self.best.accepted_per_second,
            self.accepted_percent(),
            self.p99_ratio(),
            self.refusal_p50_ms
                .map_or("no refusals".into(), |ms| format!("median refusal within {ms} ms")),
            line(&self.best),
            line(&self.twice),
            line(&self.best_again),
            line(&self.half),
        )
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_median_is_that_of_the_new_refusals_of_all_nodes() {
        let node = |fast, slow| {
            format!("{BUCKET}0.001\"}} {fast}\n{BUCKET}0.02\"}} {slow}\n{BUCKET}+Inf\"}} {slow}\n")
        };
        let before = buckets(&node(100, 100));
        assert_eq!(median_ms(&before, &before), None);
        assert_eq!(median_ms(&before, &buckets(&node(101, 110))), Some(20.0));
        assert_eq!(median_ms(&before, &buckets(&(node(101, 110) + &node(9, 9)))), Some(1.0));
    }
}
