//! `boxoffice-bench live`: many readers watch the seat map of one event at one node while its seats
//! are sold. Each must end with the state of the ledger.
//!
//! - Every reader is a WebSocket with its own copy of the map, which it updates from messages as
//!   the web page does. At the end, each copy is compared with the node's linearizable seat map. A
//!   difference or a lost reader is a violation.
//! - The sale is an open loop at seats / seconds over all nodes. Free seats are held and confirmed.
//! - The delay of a delta is measured for each reader and each delta with sold seats: from the
//!   acknowledgement of the oldest of these sales to the arrival of the delta, both at the
//!   generator. A message that arrives before the acknowledgement counts as 0.
//! - Memory is the resident memory of the node's process, before the sockets are opened and after
//!   all have received a snapshot.

pub mod watch;

use std::cell::RefCell;
use std::collections::{BTreeMap, HashMap};
use std::fmt::Write;
use std::path::PathBuf;
use std::rc::Rc;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::{Duration, Instant};

use anyhow::{Context, bail};
use boxoffice_api::client::Client;
use boxoffice_ledger::command::Role;
use clap::Args;
use hdrhistogram::Histogram;
use parking_lot::Mutex;
use serde_json::{Value, json};
use tokio::sync::watch as signal;
use tokio::task::LocalSet;

use super::Output;
use super::booking::load::{self, Arrivals, Progress, Tally, Workload};
use super::booking::verify;
use super::http::socket::Socket;
use super::setup::{self, Cluster};
use boxoffice_node::new_id;
use watch::Watched;

/// The timeout until all sockets are open.
const OPEN_TIMEOUT: Duration = Duration::from_secs(180);
/// The timeout after the last sale until a reader's map equals the ledger's.
const END_TIMEOUT: Duration = Duration::from_secs(30);
/// The maximum number of sockets that a thread opens concurrently.
const OPENING_MAX: usize = 64;
/// Concurrent buyers.
const BUYERS: usize = 64;
/// The maximum number of lost readers whose reason is reported.
const REPORTED_MAX: usize = 5;

/// Arguments.
#[derive(Args, Debug)]
pub struct LiveArgs {
    /// A node's configuration, for the cluster's name, secret and addresses.
    #[arg(long, env = "BOXOFFICE_CONFIG")]
    config: PathBuf,
    /// Nodes to sell on, instead of the configuration's members. The readers connect to the first.
    #[arg(long, value_delimiter = ',', env = "BOXOFFICE_ENDPOINT")]
    endpoint: Vec<String>,
    /// Concurrent readers.
    #[arg(
        long,
        default_value_t = 10_000,
        value_parser = clap::value_parser!(u32).range(1..=60_000)
    )]
    sockets: u32,
    /// Number of seats to sell.
    #[arg(
        long,
        default_value_t = 20_000,
        value_parser = clap::value_parser!(u32).range(
            1..=i64::from(crate::seating_plan::SEATS_MAX),
        )
    )]
    seats: u32,
    /// Duration of the sale, in seconds.
    #[arg(long, default_value_t = 60, value_parser = clap::value_parser!(u64).range(1..))]
    seconds: u64,
    /// Number of reading threads.
    #[arg(long, default_value_t = 1)]
    threads: usize,
    /// How to print the result.
    #[arg(short, long, value_enum, default_value_t = Output::Table)]
    output: Output,
}

/// The state that all readers share.
struct Readers {
    address: String,
    path: String,
    began: Instant,
    /// The number of readers that have a snapshot.
    ready: AtomicUsize,
    /// The number of lost readers, and the reasons of the first ones.
    lost: AtomicUsize,
    reasons: Mutex<Vec<String>>,
    /// The final state of the ledger, one byte per seat.
    end: signal::Receiver<Option<Arc<Vec<u8>>>>,
}

/// A delta, as the readers of a thread received it.
#[derive(Default)]
struct ReceivedDelta {
    sold: Vec<u32>,
    /// Arrival times, in milliseconds since the readers started; one per reader.
    arrivals: Vec<u32>,
}

/// The result of one thread of readers.
#[derive(Default)]
struct Part {
    deltas: BTreeMap<u64, ReceivedDelta>,
    resyncs: u64,
    /// The number of readers whose map differs from the ledger.
    differing: usize,
}

/// The result of a run.
struct Run {
    sockets: u32,
    tally: Tally,
    parts: Vec<Part>,
    delays: Histogram<u64>,
    memory_per_socket: u64,
    lost: usize,
    violations: Vec<String>,
}

/// Runs the benchmark and prints the result. Returns whether every reader ended with the state of
/// the ledger.
///
/// # Errors
/// When the cluster cannot be reached or prepared, or not all sockets can be opened.
pub fn run(args: &LiveArgs) -> anyhow::Result<bool> {
    boxoffice_node::process::files::raise_limit();
    let cluster = Cluster::open(&args.config, &args.endpoint)?;
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build()?;
    let run = measure(&cluster, &runtime, args)?;
    match args.output {
        Output::Table => println!("{}", run.table()),
        Output::Json => println!("{}", run.json()),
    }
    Ok(run.violations.is_empty())
}

fn measure(
    cluster: &Cluster,
    runtime: &tokio::runtime::Runtime,
    args: &LiveArgs,
) -> anyhow::Result<Run> {
    let run = new_id::entropy() as u64;
    let staff = cluster.client(Role::Coordinator)?;
    let nodes = cluster.clients(Role::Operator)?;
    let event = runtime.block_on(setup::put_on_sale(&staff, args.seats, 0))?;
    let workload = Workload {
        endpoints: cluster.endpoints.clone(),
        event: event.clone(),
        seats: args.seats,
        buyers: Arc::new(
            (0..BUYERS).map(|_| cluster.buyer(Role::Customer)).collect::<anyhow::Result<_>>()?,
        ),
        payment_method: "any".into(),
        refused_percent: 0,
        arrivals: Arrivals::Open(f64::from(args.seats) / args.seconds as f64),
        at_most: None,
        threads: 1,
        run,
    };
    let before = runtime.block_on(memory(&nodes[0]))?;
    let (ending, end) = signal::channel(None);
    let readers = Arc::new(Readers {
        address: cluster.endpoints[0].clone(),
        path: format!("/event/{event}/seat/live"),
        began: Instant::now(),
        ready: AtomicUsize::new(0),
        lost: AtomicUsize::new(0),
        reasons: Mutex::default(),
        end,
    });
    let threads = args.threads.clamp(1, args.sockets as usize);
    let shares = (0..threads).map(|number| (args.sockets as usize + number) / threads);
    let reading: Vec<_> = shares
        .map(|share| {
            let readers = Arc::clone(&readers);
            std::thread::spawn(move || read_all(&readers, share))
        })
        .collect();
    wait_ready(&readers, args.sockets as usize)?;
    let memory_per_socket =
        runtime.block_on(memory(&nodes[0]))?.saturating_sub(before) / u64::from(args.sockets);

    let progress = Arc::new(Progress::default());
    let sale_began = readers.began.elapsed().saturating_sub(progress.elapsed());
    let tally = load::run(&workload, &progress)?;
    let mut violations =
        runtime.block_on(verify::check(&nodes, &event, args.seats as usize, &tally))?;
    violations.extend(tally.wrong.iter().map(|(what, count)| format!("{what}: {count} times")));
    let map =
        runtime.block_on(nodes[0].get(&format!("/event/{event}/seat?consistency=linearizable")))?;
    ending.send_replace(Some(Arc::new(verify::states(&map, args.seats as usize)?)));
    let mut parts = Vec::new();
    for thread in reading {
        parts.push(thread.join().map_err(|_panic| anyhow::anyhow!("a reading thread panicked"))??);
    }
    let lost = readers.lost.load(Ordering::Relaxed);
    let differing: usize = parts.iter().map(|part| part.differing).sum();
    if differing > 0 {
        violations
            .push(format!("{differing} readers have a seat map that differs from the ledger"));
    }
    violations
        .extend(readers.reasons.lock().drain(..).map(|reason| format!("reader lost: {reason}")));
    let delays = delays(&parts, &tally, sale_began)?;
    Ok(Run { sockets: args.sockets, tally, parts, delays, memory_per_socket, lost, violations })
}

async fn memory(node: &Client) -> anyhow::Result<u64> {
    node.get("/status").await?["memory_bytes"].as_u64().context("/status has no memory_bytes")
}

fn wait_ready(readers: &Readers, sockets: usize) -> anyhow::Result<()> {
    while readers.ready.load(Ordering::Relaxed) < sockets {
        if readers.lost.load(Ordering::Relaxed) > 0 {
            bail!(
                "a socket could not be opened: {}",
                readers.reasons.lock().first().cloned().unwrap_or_default()
            );
        }
        if readers.began.elapsed() > OPEN_TIMEOUT {
            bail!(
                "only {} of {sockets} sockets were open in time",
                readers.ready.load(Ordering::Relaxed)
            );
        }
        std::thread::sleep(Duration::from_millis(20));
    }
    Ok(())
}

/// Runs the readers of one thread.
fn read_all(readers: &Arc<Readers>, share: usize) -> anyhow::Result<Part> {
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build()?;
    let part = Rc::new(RefCell::new(Part::default()));
    let opening = Rc::new(tokio::sync::Semaphore::new(OPENING_MAX));
    let tasks = LocalSet::new();
    for _ in 0..share {
        let readers = Arc::clone(readers);
        let part = Rc::clone(&part);
        let opening = Rc::clone(&opening);
        tasks.spawn_local(async move {
            if let Err(error) = watch(&readers, &part, &opening).await {
                readers.lost.fetch_add(1, Ordering::Relaxed);
                let mut reasons = readers.reasons.lock();
                if reasons.len() < REPORTED_MAX {
                    reasons.push(error.to_string());
                }
            }
        });
    }
    runtime.block_on(tasks);
    drop(runtime);
    Ok(Rc::into_inner(part).context("a reader is still running")?.into_inner())
}

/// One reader, from the handshake until its map equals the final state of the ledger or
/// `END_TIMEOUT` is over.
async fn watch(
    readers: &Readers,
    part: &RefCell<Part>,
    opening: &tokio::sync::Semaphore,
) -> anyhow::Result<()> {
    let mut end = readers.end.clone();
    let mut map = Watched::default();
    let mut socket = {
        let _place = opening.acquire().await?;
        let mut socket = Socket::open(&readers.address, &readers.path).await?;
        socket.send(r#"{"type":"subscribe"}"#).await?;
        while map.rev == 0 {
            take(&mut map, socket.next().await?, readers, part)?;
        }
        socket
    };
    readers.ready.fetch_add(1, Ordering::Relaxed);
    let states = loop {
        tokio::select! {
            text = socket.next() => take(&mut map, text?, readers, part)?,
            ended = end.wait_for(Option::is_some) => {
                break ended.ok().and_then(|states| states.clone()).unwrap_or_default();
            }
        }
    };
    let until = tokio::time::Instant::now() + END_TIMEOUT;
    while map.differences(&states) > 0 {
        match tokio::time::timeout_at(until, socket.next()).await {
            Ok(text) => take(&mut map, text?, readers, part)?,
            Err(_) => break,
        }
    }

    let mut part = part.borrow_mut();
    part.differing += usize::from(map.differences(&states) > 0);
    part.resyncs += map.resyncs;
    Ok(())
}

fn take(
    map: &mut Watched,
    text: Option<&[u8]>,
    readers: &Readers,
    part: &RefCell<Part>,
) -> anyhow::Result<()> {
    let text = text.context("the node closed the socket")?;
    let delta = map.take(text).map_err(|_invalid| {
        anyhow::anyhow!("a gap after revision {}: {}", map.rev, String::from_utf8_lossy(text))
    })?;
    if let Some(delta) = delta {
        let mut part = part.borrow_mut();
        let seen = part
            .deltas
            .entry(delta.rev)
            .or_insert_with(|| ReceivedDelta { sold: delta.sold, arrivals: Vec::new() });
        seen.arrivals.push(u32::try_from(readers.began.elapsed().as_millis()).unwrap_or(u32::MAX));
    }
    Ok(())
}

/// The delays of all deltas, in milliseconds. `sale_began` counts from the start of the readers.
fn delays(parts: &[Part], tally: &Tally, sale_began: Duration) -> anyhow::Result<Histogram<u64>> {
    let acknowledged: HashMap<u32, Duration> =
        tally.sales.iter().map(|sale| (sale.seat, sale_began + sale.at)).collect();
    let mut delays = Histogram::new(3)?;
    for seen in parts.iter().flat_map(|part| part.deltas.values()) {
        let Some(oldest) = seen.sold.iter().filter_map(|seat| acknowledged.get(seat)).min() else {
            continue;
        };
        for arrival in &seen.arrivals {
            let delay = Duration::from_millis(u64::from(*arrival)).saturating_sub(*oldest);
            delays.saturating_record(u64::try_from(delay.as_millis()).unwrap_or(u64::MAX));
        }
    }
    Ok(delays)
}

impl Run {
    fn deltas(&self) -> usize {
        self.parts
            .iter()
            .flat_map(|part| part.deltas.values())
            .map(|seen| seen.arrivals.len())
            .sum()
    }

    fn resyncs(&self) -> u64 {
        self.parts.iter().map(|part| part.resyncs).sum()
    }

    fn json(&self) -> Value {
        let at = |quantile: f64| self.delays.value_at_quantile(quantile);
        json!({
            "object": "bench_live",
            "sockets": self.sockets,
            "sold": self.tally.sales.len(),
            "seconds": self.tally.took.as_secs_f64(),
            "deltas_received": self.deltas(),
            "delay_ms": {
                "p50": at(0.5),
                "p99": at(0.99),
                "p999": at(0.999),
                "max": self.delays.max(),
            },
            "resyncs": self.resyncs(),
            "lost": self.lost,
            "memory_bytes_per_socket": self.memory_per_socket,
            "violations": self.violations,
        })
    }

    fn table(&self) -> String {
        let mut text = String::new();
        let mut line = |name: &str, value: String| {
            let _ = writeln!(text, "  {name:<34}{value}");
        };
        let at = |quantile: f64| self.delays.value_at_quantile(quantile);
        line(
            "readers",
            format!("{}, {} lost, {} resyncs", self.sockets, self.lost, self.resyncs()),
        );
        line(
            "sold",
            format!("{} seats in {:.1} s", self.tally.sales.len(), self.tally.took.as_secs_f64()),
        );
        line("deltas received", self.deltas().to_string());
        line(
            "delay p50 / p99 / p99.9 / max",
            format!("{} / {} / {} / {} ms", at(0.5), at(0.99), at(0.999), self.delays.max()),
        );
        line("node memory per socket", format!("{} bytes", self.memory_per_socket));
        line(
            "maps checked",
            if self.violations.is_empty() {
                "every reader agrees with the ledger".into()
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
