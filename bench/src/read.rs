//! `boxoffice-bench read`: how fast one node serves each page of the demo's stadium, when all
//! connections repeat the same request in a closed loop.
//!
//! The pages take turns, so that other load on the machine affects them alike, and the figures are
//! medians of the rounds. The last row is a bare handler on the same HTTP stack, which sends the
//! bytes of the event. It runs in this process, with as many threads as the node has for HTTP.

use std::time::{Duration, Instant};

use boxoffice_api::server::bare_handler::{self, FixedResponse};
use boxoffice_node::process::scheduling::cores;
use bytes::Bytes;
use clap::{Args, value_parser};
use futures::TryStreamExt;
use futures::stream::FuturesUnordered;
use serde_json::json;
use tokio::net::TcpListener;
use tokio::runtime::Builder;

use crate::Output;
use crate::booking::report::cpu_us_of_threads;
use crate::demo::{Demo, DemoArgs};
use crate::figures::median;
use crate::http::connection::Connection;

/// The page with which all others are compared.
const EVENT: &str = "/event/{event}";
const PAGES: [&str; 9] = [
    "/e/{event}",
    "/event/{event}/seat",
    "/event/{event}/price",
    "/event/{event}/poster.svg",
    "/event/{event}/poster.png",
    "/event",
    "/event/search?q=final",
    "/event/search?facets=category,city",
    "/event/suggest?q=fin",
];
/// The name of the bare handler's row, and of its threads.
const BARE: &str = "bare handler";
/// The timeout of a response.
const TIMEOUT: Duration = Duration::from_secs(60);

#[derive(Args, Debug)]
pub(crate) struct ReadArgs {
    #[command(flatten)]
    demo: DemoArgs,
    /// A page to compare with the event. Can be repeated. `{event}` is the stadium's event.
    #[arg(long, value_name = "PATH", default_values = PAGES)]
    page: Vec<String>,
    /// Concurrent connections.
    #[arg(long, default_value_t = 16, value_parser = value_parser!(u32).range(1..=10_000))]
    clients: u32,
    /// Number of rounds. Each measures all pages.
    #[arg(long, default_value_t = 3, value_parser = value_parser!(u32).range(1..=1000))]
    rounds: u32,
    /// Duration of each measurement in a round, in milliseconds.
    #[arg(long, default_value_t = 1_000, value_parser = value_parser!(u64).range(10..=600_000))]
    duration_ms: u64,
    /// How to print the result.
    #[arg(short, long, value_enum, default_value_t = Output::Table)]
    output: Output,
}

/// A page and its measurements.
struct Row {
    name: String,
    address: String,
    request: String,
    response: FixedResponse,
    rounds: Vec<Round>,
}

struct Round {
    per_second: f64,
    p99_ms: f64,
    /// The server's CPU time for each response.
    cpu_us: f64,
}

/// Runs the benchmark and prints the result.
pub(crate) fn run(args: &ReadArgs) -> anyhow::Result<()> {
    let rows = args.demo.run(async |demo: &Demo| measure(args, demo).await)?;
    if args.output == Output::Table {
        println!("  bytes  per second  p99 ms  CPU us  CPU ratio  page");
    }
    for row in &rows {
        row.print(&rows[0], args.output);
    }
    Ok(())
}

/// The first row is that of the event.
async fn measure(args: &ReadArgs, demo: &Demo) -> anyhow::Result<Vec<Row>> {
    let mut rows = Vec::new();
    for page in [EVENT].into_iter().chain(args.page.iter().map(String::as_str)) {
        rows.push(Row::fetch(page, &demo.node, &demo.fill(page)).await?);
    }
    let threads = demo.cluster.config.threads.for_cores(cores()).http;
    let address = start_bare_handler(rows[0].response.clone(), threads)?;
    let mut bare = Row::fetch(BARE, &address, "/").await?;

    for _ in 0..args.rounds {
        for row in &mut rows {
            row.add_round(args, async || demo.cpu_us().await).await?;
        }
        bare.add_round(args, async || cpu_us_of_threads(BARE)).await?;
    }
    rows.push(bare);
    Ok(rows)
}

/// Serves a response until the process ends. Returns `host:port`.
fn start_bare_handler(response: FixedResponse, threads: usize) -> anyhow::Result<String> {
    let listener = std::net::TcpListener::bind("127.0.0.1:0")?;
    listener.set_nonblocking(true)?;
    let address = listener.local_addr()?.to_string();
    let serve = async { bare_handler::serve(TcpListener::from_std(listener)?, response).await };
    let mut runtime = Builder::new_multi_thread();
    runtime.worker_threads(threads).thread_name(BARE).enable_all();
    std::thread::spawn(move || runtime.build()?.block_on(serve));
    Ok(address)
}

impl Row {
    async fn fetch(name: &str, address: &str, path: &str) -> anyhow::Result<Self> {
        let request = format!(
            "GET {path} HTTP/1.1\r\nHost: {address}\r\n\
             Accept-Encoding: gzip, deflate, br, zstd\r\n\r\n"
        );
        let mut connection = Connection::new(address.to_owned());
        let body =
            connection.send(request.as_bytes(), 200, TIMEOUT, Bytes::copy_from_slice).await?;
        let mut headers = connection.headers();
        // The HTTP library writes these.
        headers.retain(|line| !line.starts_with("date:") && !line.starts_with("content-length:"));
        Ok(Self {
            name: name.to_owned(),
            address: address.to_owned(),
            request,
            response: FixedResponse { headers, body },
            rounds: Vec::new(),
        })
    }

    /// `cpu_us` reads the server's CPU time since its start.
    async fn add_round(
        &mut self,
        args: &ReadArgs,
        cpu_us: impl AsyncFn() -> anyhow::Result<u64>,
    ) -> anyhow::Result<()> {
        let mut connections: Vec<Connection> =
            (0..args.clients).map(|_| Connection::new(self.address.clone())).collect();
        // Connect first, or slow pages would divide that cost by fewer responses.
        self.repeat(&mut connections, Instant::now()).await?;

        let cpu_before = cpu_us().await?;
        let begun = Instant::now();
        let end = begun + Duration::from_millis(args.duration_ms);
        let mut times = self.repeat(&mut connections, end).await?;
        let took = begun.elapsed();
        let cpu = cpu_us().await?.saturating_sub(cpu_before);

        times.sort_unstable();
        self.rounds.push(Round {
            per_second: times.len() as f64 / took.as_secs_f64(),
            p99_ms: times[times.len() * 99 / 100].as_secs_f64() * 1e3,
            cpu_us: cpu as f64 / times.len() as f64,
        });
        Ok(())
    }

    /// Sends the request at least once on each connection. Returns the latencies.
    async fn repeat(
        &self,
        connections: &mut [Connection],
        end: Instant,
    ) -> anyhow::Result<Vec<Duration>> {
        let clients = connections.iter_mut().map(|connection| async move {
            let mut times = Vec::new();
            while times.is_empty() || Instant::now() < end {
                let sent = Instant::now();
                connection.send(self.request.as_bytes(), 200, TIMEOUT, |_| ()).await?;
                times.push(sent.elapsed());
            }
            anyhow::Ok(times)
        });
        clients.collect::<FuturesUnordered<_>>().try_concat().await
    }

    fn median(&self, figure: fn(&Round) -> f64) -> f64 {
        median(self.rounds.iter().map(figure).collect())
    }

    fn print(&self, event: &Self, output: Output) {
        let page = &self.name;
        let bytes = self.response.body.len();
        let per_second = self.median(|round| round.per_second);
        let p99_ms = self.median(|round| round.p99_ms);
        let cpu_us = self.median(|round| round.cpu_us);
        let cpu_ratio = cpu_us / event.median(|round| round.cpu_us);
        let line = match output {
            Output::Table => format!(
                "{bytes:7}{per_second:12.0}{p99_ms:8.1}{cpu_us:8.0}{cpu_ratio:11.2}  {page}"
            ),
            Output::Json => json!({
                "page": page,
                "bytes": bytes,
                "per_second": per_second,
                "p99_ms": p99_ms,
                "cpu_us": cpu_us,
                "cpu_ratio": cpu_ratio,
            })
            .to_string(),
        };
        println!("{line}");
    }
}
