//! Compares a node with a bare handler on the same HTTP stack that sends the same bytes. The same
//! generator measures both in turns, with the same number of open connections, each in a closed
//! loop. The medians of the rounds are compared, so that other load on the machine affects both
//! alike. The bare handler runs in this process, with as many threads as the node has for HTTP. The
//! generator's address must be in `limits.exempt`.

use std::path::PathBuf;
use std::time::{Duration, Instant};

use anyhow::Context;
use boxoffice_api::client::Client;
use boxoffice_api::server::bare_handler::{self, FixedResponse};
use boxoffice_ledger::command::Role;
use bytes::Bytes;
use clap::Args;
use hdrhistogram::Histogram;
use serde_json::{Value, json};
use tokio::net::TcpListener;
use tokio::runtime::{Builder, Runtime};
use tokio::task::LocalSet;

use super::Output;
use super::booking::report::{Cost, cpu_us_of_threads};
use super::http::connection::Connection;
use super::setup::Cluster;

/// The timeout of a response.
const TIMEOUT: Duration = Duration::from_secs(10);
/// The name of the bare handler's threads.
const BARE: &str = "bare-handler";

/// Arguments of a comparison.
#[derive(Args, Debug)]
pub struct CompareArgs {
    /// A node's configuration, for the cluster's name, secret and addresses, and its number of HTTP
    /// threads.
    #[arg(long, env = "BOXOFFICE_CONFIG")]
    config: PathBuf,
    /// The node to measure, instead of the configuration's first member.
    #[arg(long, env = "BOXOFFICE_ENDPOINT")]
    endpoint: Option<String>,
    /// Concurrent connections.
    #[arg(long, default_value_t = 32, value_parser = clap::value_parser!(u64).range(1..=10_000))]
    clients: u64,
    /// Number of rounds. Each measures both handlers.
    #[arg(long, default_value_t = 5, value_parser = clap::value_parser!(u32).range(1..=1000))]
    rounds: u32,
    /// Duration of each measurement in a round, in milliseconds.
    #[arg(
        long,
        default_value_t = 2_000,
        value_parser = clap::value_parser!(u64).range(10..=600_000)
    )]
    duration_ms: u64,
    /// How to print the result.
    #[arg(short, long, value_enum, default_value_t = Output::Table)]
    output: Output,
}

/// A node and the means to measure it.
pub struct Bench {
    pub cluster: Cluster,
    /// `host:port` of the node.
    node: String,
    pub generator: Runtime,
    bare_runtime: Runtime,
    /// Reads the CPU time of the node.
    operator: Client,
    clients: u64,
    length: Duration,
    rounds: u32,
    output: Output,
}

/// The result of a comparison.
struct Compared {
    name: &'static str,
    bytes: usize,
    node: Side,
    bare: Side,
}

/// The measurements of one handler.
#[derive(Default)]
struct Side {
    rates: Vec<f64>,
    times: Option<Histogram<u64>>,
    /// CPU time per request in each round, in microseconds.
    cpu_us: Vec<f64>,
}

impl Bench {
    /// Connects to the node.
    ///
    /// # Errors
    /// When the configuration cannot be read.
    pub fn open(args: &CompareArgs) -> anyhow::Result<Self> {
        boxoffice_node::process::files::raise_limit();
        let endpoints: Vec<String> = args.endpoint.iter().cloned().collect();
        let cluster = Cluster::open(&args.config, &endpoints)?;
        let threads =
            cluster.config.threads.for_cores(boxoffice_node::process::scheduling::cores()).http;
        let node = cluster.endpoints.first().context("the configuration has no member")?.clone();
        Ok(Self {
            operator: cluster.client(Role::Operator)?,
            clients: args.clients,
            generator: Builder::new_current_thread().enable_all().build()?,
            bare_runtime: Builder::new_multi_thread()
                .worker_threads(threads)
                .thread_name(BARE)
                .enable_all()
                .build()?,
            length: Duration::from_millis(args.duration_ms),
            rounds: args.rounds,
            output: args.output,
            cluster,
            node,
        })
    }

    /// Measures both handlers with the response to `GET path`, and prints the result.
    pub fn compare(&self, name: &'static str, path: &str) -> anyhow::Result<()> {
        let compared = self.measure(name, path)?;
        match self.output {
            Output::Table => println!("{}", compared.table()),
            Output::Json => println!("{}", compared.json()),
        }
        Ok(())
    }

    fn measure(&self, name: &'static str, path: &str) -> anyhow::Result<Compared> {
        let [request, bare_request] =
            [path, "/"].map(|path| format!("GET {path} HTTP/1.1\r\nHost: {}\r\n\r\n", self.node));
        let response = self.generator.block_on(fetch(&self.node, &request))?;
        let bytes = response.body.len();
        let listener = self.generator.block_on(TcpListener::bind("127.0.0.1:0"))?.into_std()?;
        let address = listener.local_addr()?.to_string();
        let serving = self.bare_runtime.spawn(async move {
            bare_handler::serve(TcpListener::from_std(listener)?, response).await
        });
        let mut node = Side::default();
        let mut bare = Side::default();
        let operator = std::slice::from_ref(&self.operator);
        for round in 0..self.rounds {
            for is_node in [round % 2 == 0, round % 2 != 0] {
                if is_node {
                    let mut callers =
                        self.generator.block_on(connect(&self.node, &request, self.clients))?;
                    let before = self.generator.block_on(Cost::read(operator))?;
                    let count = self.generator.block_on(node.measure(&mut callers, self.length))?;
                    node.cpu_us.push(
                        self.generator.block_on(Cost::read(operator))?.since(before).cpu_us as f64
                            / count,
                    );
                } else {
                    let mut callers =
                        self.generator.block_on(connect(&address, &bare_request, self.clients))?;
                    let before = cpu_us_of_threads(BARE)?;
                    let count = self.generator.block_on(bare.measure(&mut callers, self.length))?;
                    bare.cpu_us
                        .push(cpu_us_of_threads(BARE)?.saturating_sub(before) as f64 / count);
                }
            }
        }
        serving.abort();
        Ok(Compared { name, bytes, node, bare })
    }
}

/// Opens the connections, and sends the request once on each. Otherwise the slower handler would
/// divide the cost of the connections by fewer requests.
async fn connect(address: &str, request: &str, count: u64) -> anyhow::Result<Vec<Caller>> {
    let mut callers = (0..count)
        .map(|_| Caller {
            connection: Connection::new(address.to_owned()),
            request: request.into(),
        })
        .collect();
    repeat_all(&mut callers, Instant::now()).await?;
    Ok(callers)
}

/// Lets all callers repeat their requests, each in a task of its own. Returns the latencies in
/// microseconds.
async fn repeat_all(callers: &mut Vec<Caller>, until: Instant) -> anyhow::Result<Histogram<u64>> {
    let local = LocalSet::new();
    let mut all = Histogram::new(3)?;
    let tasks: Vec<_> =
        callers.drain(..).map(|caller| local.spawn_local(caller.repeat(until))).collect();
    let finish = async {
        for task in tasks {
            let (caller, times) = task.await.context("a client panicked")??;
            callers.push(caller);
            all.add(times)?;
        }
        Ok(all)
    };
    local.run_until(finish).await
}

async fn fetch(address: &str, request: &str) -> anyhow::Result<FixedResponse> {
    let mut connection = Connection::new(address.to_owned());
    let body = connection.send(request.as_bytes(), 200, TIMEOUT, Bytes::copy_from_slice).await?;
    let mut headers = connection.headers();
    // The HTTP library writes these.
    headers.retain(|line| !line.starts_with("date:") && !line.starts_with("content-length:"));
    Ok(FixedResponse { headers, body })
}

/// A connection and the request that it repeats.
struct Caller {
    connection: Connection,
    request: Vec<u8>,
}

impl Caller {
    /// Sends the request at least once. Returns the latencies in microseconds.
    async fn repeat(mut self, until: Instant) -> anyhow::Result<(Self, Histogram<u64>)> {
        let mut times = Histogram::new(3)?;
        loop {
            let since = Instant::now();
            if since >= until && !times.is_empty() {
                return Ok((self, times));
            }
            self.connection.send(&self.request, 200, TIMEOUT, |_| ()).await?;
            times.record(u64::try_from(since.elapsed().as_micros())?)?;
        }
    }
}

/// The middle value; the higher one if their number is even, and 0 if there are none.
pub fn median(mut values: Vec<f64>) -> f64 {
    values.sort_by(f64::total_cmp);
    values.get(values.len() / 2).copied().unwrap_or(0.0)
}

impl Side {
    /// Measures the handler for this long. Returns the number of responses.
    async fn measure(
        &mut self,
        callers: &mut Vec<Caller>,
        length: Duration,
    ) -> anyhow::Result<f64> {
        let begun = Instant::now();
        let times = repeat_all(callers, begun + length).await?;
        let count = times.len() as f64;
        self.rates.push(count / begun.elapsed().as_secs_f64());
        match &mut self.times {
            Some(all) => all.add(times)?,
            none => *none = Some(times),
        }
        Ok(count)
    }

    fn count(&self) -> u64 {
        self.times.as_ref().map_or(0, Histogram::len)
    }

    /// Responses per second: the median of the rounds.
    fn rate(&self) -> f64 {
        median(self.rates.clone())
    }

    /// A quantile of the latencies, in milliseconds.
    fn at(&self, quantile: f64) -> f64 {
        self.times.as_ref().map_or(0.0, |times| times.value_at_quantile(quantile) as f64 / 1000.0)
    }

    /// CPU time per request, in microseconds: the median of the rounds.
    fn cpu_us(&self) -> f64 {
        median(self.cpu_us.clone())
    }
}

impl Compared {
    fn ratio(&self) -> f64 {
        self.node.rate() / self.bare.rate()
    }

    fn cpu_ratio(&self) -> f64 {
        median(
            self.node
                .cpu_us
                .iter()
                .zip(&self.bare.cpu_us)
                .map(|(node, bare)| node / bare)
                .collect(),
        )
    }

    fn table(&self) -> String {
        let line = |side: &Side| {
            format!(
                "{:.0}/s, p50 {:.2} ms, p99 {:.2} ms, {:.1} us of CPU each",
                side.rate(),
                side.at(0.5),
                side.at(0.99),
                side.cpu_us()
            )
        };
        format!(
            "{} of {} bytes: rate {:.2}, CPU {:.2} times that of a bare handler\n  node  \
             {}\n  bare  {}",
            self.name,
            self.bytes,
            self.ratio(),
            self.cpu_ratio(),
            line(&self.node),
            line(&self.bare)
        )
    }

    fn json(&self) -> Value {
        let side = |side: &Side| {
            let p50_ms = side.at(0.5);
            let p99_ms = side.at(0.99);
            let cpu_us = side.cpu_us();
            json!({
                "per_second": side.rate(),
                "rounds": side.rates,
                "p50_ms": p50_ms,
                "p99_ms": p99_ms,
                "done": side.count(),
                "cpu_us": cpu_us,
            })
        };
        let node = side(&self.node);
        let bare = side(&self.bare);
        let ratio = self.ratio();
        let cpu_ratio = self.cpu_ratio();
        json!({
            "page": self.name,
            "bytes": self.bytes,
            "ratio": ratio,
            "cpu_ratio": cpu_ratio,
            "node": node,
            "bare": bare,
        })
    }
}
