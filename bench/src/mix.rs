//! `boxoffice-bench mix`: a hundred reads for each booking.
//!
//! Three parts, each with its own event:
//! 1. bookings alone, closed loop: the throughput without readers;
//! 2. the mix, open loop: bookings at `--rate` and `--reads` times as many reads, with the
//!    percentiles of each kind, counted from the scheduled time;
//! 3. bookings in a closed loop beside the same reads: the ratio to the first part is the cost of
//!    the reads for buyers.
//!
//! Of the reads, half are event pages and lists, 30 % are seat maps and 20 % are searches, over all
//! nodes. The generator's address must be in `limits.exempt`, and `user_per_minute` must allow the
//! bookings.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::fmt::Write;
use std::path::PathBuf;
use std::process::ExitCode;
use std::rc::Rc;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::thread::JoinHandle;
use std::time::{Duration, Instant};

use boxoffice_ledger::command::Role;
use clap::Args;
use hdrhistogram::Histogram;
use serde_json::{Value, json};
use strum::IntoStaticStr;
use tokio::task::LocalSet;

use super::booking::load::{self, Arrivals, Progress, Tally, Workload};
use super::http::connection::Connection;
use super::setup::{self, Cluster};
use super::{Output, exit_code};
use boxoffice_node::new_id;

/// The timeout of a response.
const TIMEOUT: Duration = Duration::from_secs(10);

/// The repeating order of reads. Of ten, four are event pages, one is a list, three are seat maps
/// and two are searches.
const ORDER: [Kind; 10] = [
    Kind::Page,
    Kind::Map,
    Kind::Page,
    Kind::Search,
    Kind::Page,
    Kind::Map,
    Kind::List,
    Kind::Search,
    Kind::Page,
    Kind::Map,
];

/// Search terms. Some find the event, some find nothing, some contain a typing error.
const WORDS: [&str; 6] = ["bench", "bench%20hall", "testville", "benhc", "midnight%20radio", "ben"];

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, IntoStaticStr)]
#[strum(serialize_all = "snake_case", const_into_str)]
enum Kind {
    Page,
    List,
    Map,
    Search,
}

impl Kind {
    fn path(self, event: &str, number: u64) -> String {
        match self {
            Self::Page => format!("/event/{event}"),
            Self::List => "/event?limit=24&expand=venue,performers".into(),
            Self::Map => format!("/event/{event}/seat"),
            Self::Search => {
                format!("/event/search/{}", WORDS[(number / 10) as usize % WORDS.len()])
            }
        }
    }
}

/// Arguments.
#[derive(Args, Debug)]
pub struct MixArgs {
    /// A node's configuration, for the cluster's name, secret and addresses.
    #[arg(long, env = "BOXOFFICE_CONFIG")]
    config: PathBuf,
    /// Nodes to call instead of the configuration's members.
    #[arg(long, value_delimiter = ',', env = "BOXOFFICE_ENDPOINT")]
    endpoint: Vec<String>,
    /// Bookings per second.
    #[arg(long, default_value_t = 20.0)]
    rate: f64,
    /// Reads for each booking of the mix.
    #[arg(long, default_value_t = 100.0)]
    reads: f64,
    /// Duration of each part, in seconds.
    #[arg(long, default_value_t = 20, value_parser = clap::value_parser!(u64).range(1..))]
    seconds: u64,
    /// Number of seats of each part's event. It must be more than a part can sell.
    #[arg(
        long,
        default_value_t = 100_000,
        value_parser = clap::value_parser!(u32).range(
            1..=i64::from(crate::seating_plan::SEATS_MAX),
        )
    )]
    seats: u32,
    /// Concurrent buyers.
    #[arg(long, default_value_t = 64)]
    clients: usize,
    /// Concurrent readers.
    #[arg(long, default_value_t = 64)]
    readers: usize,
    /// How to print the result.
    #[arg(short, long, value_enum, default_value_t = Output::Table)]
    output: Output,
}

/// The reads of a part.
struct Reads {
    /// Latency by kind, in microseconds since the scheduled time.
    times: BTreeMap<Kind, Histogram<u64>>,
    /// Failed reads, by reason: another status than 200, or no response.
    failed: BTreeMap<String, u64>,
}

/// Reads that continue until they are stopped.
struct Reading {
    stop: Arc<AtomicBool>,
    thread: JoinHandle<anyhow::Result<Reads>>,
}

/// The result of all parts.
struct Run {
    rate: f64,
    reads_per_second: f64,
    alone: Tally,
    mix: (Tally, Reads),
    beside: (Tally, Reads),
}

/// Runs the benchmark and prints the result. Exit code 8 when a response was wrong.
///
/// # Errors
/// When the cluster cannot be reached or prepared.
pub fn run(args: &MixArgs) -> anyhow::Result<ExitCode> {
    let cluster = Cluster::open(&args.config, &args.endpoint)?;
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build()?;
    let part = |name: &str,
                rate: Option<f64>,
                reads: bool|
     -> anyhow::Result<(Tally, Option<Reads>)> {
        eprintln!("{name} ...");
        let (workload, event) = prepare(&cluster, &runtime, args, rate)?;
        let reading = reads.then(|| {
            Reading::start(&cluster.endpoints, &event, args.rate * args.reads, args.readers.max(1))
        });
        let tally = load::run(&workload, &Arc::new(Progress::default()))?;
        Ok((tally, reading.map(Reading::stop).transpose()?))
    };
    let (alone, _) = part("bookings alone", None, false)?;
    let both = |(tally, reads): (Tally, Option<Reads>)| (tally, reads.unwrap_or_else(Reads::none));
    let mix = both(part("the mix", Some(args.rate), true)?);
    let beside = both(part("bookings during reads", None, true)?);
    let run = Run { rate: args.rate, reads_per_second: args.rate * args.reads, alone, mix, beside };
    match args.output {
        Output::Table => println!("{}", run.table()),
        Output::Json => println!("{}", run.json()),
    }
    Ok(exit_code(run.unexpected().is_empty()))
}

/// Creates the event and the workload of one part.
fn prepare(
    cluster: &Cluster,
    runtime: &tokio::runtime::Runtime,
    args: &MixArgs,
    rate: Option<f64>,
) -> anyhow::Result<(Workload, String)> {
    let run = new_id::entropy() as u64;
    let staff = cluster.client(Role::Coordinator)?;
    let event = runtime.block_on(setup::put_on_sale(&staff, args.seats, 0))?;
    let workload = Workload {
        endpoints: cluster.endpoints.clone(),
        event: event.clone(),
        seats: args.seats,
        buyers: Arc::new(
            (0..args.clients.max(1))
                .map(|_| cluster.buyer(Role::Customer))
                .collect::<anyhow::Result<_>>()?,
        ),
        payment_method: "any".into(),
        refused_percent: 0,
        arrivals: rate.map_or(Arrivals::Closed, Arrivals::Open),
        at_most: Some(Duration::from_secs(args.seconds)),
        threads: 1,
        run,
    };
    Ok((workload, event))
}

impl Reading {
    /// Starts reads at this rate per second over this number of connections, on a separate thread.
    fn start(endpoints: &[String], event: &str, rate: f64, connections: usize) -> Self {
        let stop = Arc::new(AtomicBool::new(false));
        let stopped = Arc::clone(&stop);
        let endpoints = endpoints.to_vec();
        let event = event.to_owned();
        let thread =
            std::thread::spawn(move || read_all(&endpoints, &event, rate, connections, &stopped));
        Self { stop, thread }
    }

    fn stop(self) -> anyhow::Result<Reads> {
        self.stop.store(true, Ordering::Relaxed);
        self.thread.join().map_err(|_panic| anyhow::anyhow!("the reading thread panicked"))?
    }
}

impl Reads {
    fn none() -> Self {
        Self { times: BTreeMap::new(), failed: BTreeMap::new() }
    }

    fn note(&mut self, kind: Kind, outcome: Result<Duration, String>) {
        match outcome {
            Ok(time) => {
                let times = self
                    .times
                    .entry(kind)
                    .or_insert_with(|| Histogram::new(3).expect("three digits are legal"));
                times.saturating_record(u64::try_from(time.as_micros()).unwrap_or(u64::MAX));
            }
            Err(what) => {
                *self.failed.entry(format!("{}: {what}", kind.into_str())).or_default() += 1
            }
        }
    }

    fn count(&self) -> u64 {
        self.times.values().map(Histogram::len).sum()
    }
}

fn read_all(
    endpoints: &[String],
    event: &str,
    rate: f64,
    connections: usize,
    stop: &Arc<AtomicBool>,
) -> anyhow::Result<Reads> {
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build()?;
    let reads = Rc::new(RefCell::new(Reads::none()));
    let next = Rc::new(AtomicU64::new(0));
    let began = Instant::now();
    let tasks = LocalSet::new();
    for number in 0..connections {
        let address = endpoints[number % endpoints.len()].clone();
        let event = event.to_owned();
        let reads = Rc::clone(&reads);
        let next = Rc::clone(&next);
        let stop = Arc::clone(stop);
        tasks.spawn_local(async move {
            let mut connection = Connection::new(address);
            loop {
                let arrival = next.fetch_add(1, Ordering::Relaxed);
                let due = began + Duration::from_secs_f64(arrival as f64 / rate);
                tokio::time::sleep_until(due.into()).await;
                if stop.load(Ordering::Relaxed) {
                    return;
                }
                let kind = ORDER[(arrival % ORDER.len() as u64) as usize];
                let request = format!(
                    "GET {} HTTP/1.1\r\nHost: boxoffice\r\n\r\n",
                    kind.path(&event, arrival)
                );
                let outcome = match connection.exchange(request.as_bytes(), TIMEOUT).await {
                    Ok(reply) if reply.status == 200 => Ok(due.elapsed()),
                    Ok(reply) => Err(reply.status.to_string()),
                    Err(lost) => Err(format!("{lost:?}")),
                };
                reads.borrow_mut().note(kind, outcome);
            }
        });
    }
    runtime.block_on(tasks);
    drop(runtime);
    Ok(Rc::into_inner(reads).expect("every reader has ended").into_inner())
}

fn sold_per_second(tally: &Tally) -> f64 {
    tally.sales.len() as f64 / tally.took.as_secs_f64().max(1e-9)
}

fn percentiles(times: &Histogram<u64>) -> Value {
    let at = |quantile: f64| times.value_at_quantile(quantile);
    json!({
        "count": times.len(),
        "p50": at(0.5),
        "p99": at(0.99),
        "p999": at(0.999),
        "max": times.max(),
    })
}

impl Run {
    /// The throughput of bookings beside reads, relative to bookings alone.
    fn ratio(&self) -> f64 {
        sold_per_second(&self.beside.0) / sold_per_second(&self.alone).max(1e-9)
    }

    /// All unexpected responses.
    fn unexpected(&self) -> Vec<String> {
        let bookings =
            [&self.alone, &self.mix.0, &self.beside.0].into_iter().flat_map(|tally| &tally.wrong);
        let reads = [&self.mix.1, &self.beside.1].into_iter().flat_map(|reads| &reads.failed);
        bookings.chain(reads).map(|(what, count)| format!("{what}: {count} times")).collect()
    }

    /// The latencies of the mix by kind.
    fn kinds(&self) -> Vec<(&'static str, &Histogram<u64>)> {
        let (tally, reads) = &self.mix;
        let bookings = [("hold", &tally.hold), ("pay", &tally.pay)];
        bookings
            .into_iter()
            .chain(reads.times.iter().map(|(kind, times)| (kind.into_str(), times)))
            .collect()
    }

    fn json(&self) -> Value {
        let kinds =
            self.kinds().into_iter().map(|(name, times)| (name.to_owned(), percentiles(times)));
        json!({
            "object": "bench_mix",
            "rate": self.rate,
            "reads_per_second": self.reads_per_second,
            "mix": {
                "sold": self.mix.0.sales.len(),
                "reads": self.mix.1.count(),
                "latency_us": kinds.collect::<serde_json::Map<_, _>>(),
            },
            "sold_per_second_alone": sold_per_second(&self.alone),
            "sold_per_second_beside_reads": sold_per_second(&self.beside.0),
            "reads_beside": self.beside.1.count(),
            "ratio": self.ratio(),
            "wrong": self.unexpected(),
        })
    }

    fn table(&self) -> String {
        let mut text = String::new();
        let mut line = |name: &str, value: String| {
            let _ = writeln!(text, "  {name:<34}{value}");
        };
        line(
            "the mix",
            format!(
                "{} bookings and {} reads a second, open loop",
                self.rate, self.reads_per_second
            ),
        );
        for (name, times) in self.kinds() {
            let at = |quantile: f64| times.value_at_quantile(quantile) as f64 / 1000.0;
            line(
                &format!("{name} p50 / p99 / p99.9"),
                format!(
                    "{:.2} / {:.2} / {:.2} ms ({} done)",
                    at(0.5),
                    at(0.99),
                    at(0.999),
                    times.len()
                ),
            );
        }

        let alone = sold_per_second(&self.alone);
        let beside = sold_per_second(&self.beside.0);
        line(
            "bookings alone, during reads",
            format!("{alone:.0}/s, {beside:.0}/s: ratio {:.2}", self.ratio()),
        );
        for wrong in self.unexpected() {
            line("UNEXPECTED", wrong);
        }
        text
    }
}
