//! `boxoffice bench scan`: the number of tickets per second that a cluster admits. Sells a free event whose doors are open, reads every
//! ticket's code as its owner, then scans each code once at many concurrent gates. The gates are spread over the nodes. The generator's
//! address must be in `trusted_networks`, and `user_per_minute` must allow the load, because all gates share one account.

use std::path::PathBuf;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::{Duration, Instant};

use anyhow::Context;
use boxoffice_ledger::command::Role;
use clap::Args;
use hdrhistogram::Histogram;
use serde_json::{Value, json};

use super::client::Client;
use super::connection::Connection;
use super::load::Buyer;
use super::setup::{self, Cluster};
use boxoffice_node::new_id;

/// The timeout of a response.
const TIMEOUT: Duration = Duration::from_secs(30);

/// Tickets per order.
const PARTY: u32 = 8;

/// Arguments.
#[derive(Args, Debug)]
pub struct ScanArgs {
    /// A node's configuration, for the cluster's name, secret and addresses.
    #[arg(long, env = "BOXOFFICE_CONFIG")]
    config: PathBuf,
    /// Nodes to call instead of the configuration's members.
    #[arg(long, value_delimiter = ',', env = "BOXOFFICE_ENDPOINT")]
    endpoint: Vec<String>,
    /// Number of tickets to scan.
    #[arg(long, default_value_t = 4_000, value_parser = clap::value_parser!(u32).range(1..=100_000))]
    tickets: u32,
    /// Concurrent gates.
    #[arg(long, default_value_t = 64)]
    gates: usize,
}

/// Runs the benchmark and prints the result.
///
/// # Errors
/// When the cluster cannot be reached, or a response is unexpected.
pub fn run(args: &ScanArgs) -> anyhow::Result<()> {
    let cluster = Cluster::open(&args.config, &args.endpoint)?;
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build()?;
    runtime.block_on(async {
        let run = new_id::entropy() as u64;
        let mut staff = Client::new(cluster.endpoints[0].clone(), cluster.buyer(Role::Coordinator)?.token, run);
        let seats = args.tickets.next_multiple_of(PARTY);
        let starts_at = jiff::Timestamp::now() + Duration::from_secs(3600);
        let event = setup::put_on_sale_at(&mut staff, seats, 0, &starts_at.to_string()).await?;
        eprintln!("selling {seats} tickets ...");
        let codes = Arc::new(sell(&cluster, &event, seats, run).await?);
        let next = Arc::new(AtomicUsize::new(0));
        let Buyer { user, token } = cluster.buyer(Role::Gate)?;
        for number in 0..args.gates.max(1) {
            let gate = json!({"name": format!("Gate {number}"), "users": [user]});
            staff.post(&format!("/event/{event}/gate"), &gate).await?;
        }
        let begun = Instant::now();
        let gates: Vec<_> = (0..args.gates.max(1))
            .map(|number| {
                let address = cluster.endpoints[number % cluster.endpoints.len()].clone();
                let gate = Gate { address, token: token.clone(), event: event.clone(), number };
                tokio::spawn(gate.scan_all(Arc::clone(&codes), Arc::clone(&next)))
            })
            .collect();
        let mut times = Histogram::<u64>::new(3)?;
        for gate in gates {
            times.add(gate.await.context("a gate panicked")??)?;
        }
        let at = |quantile: f64| times.value_at_quantile(quantile) as f64 / 1000.0;
        let rate = times.len() as f64 / begun.elapsed().as_secs_f64();
        println!(
            "{} scans by {} gates on {} nodes: {rate:.0} scans/s, p50 {:.2} ms, p99 {:.2} ms, max {:.2} ms",
            times.len(),
            args.gates,
            cluster.endpoints.len(),
            at(0.5),
            at(0.99),
            at(1.0)
        );
        Ok(())
    })
}

/// Sells all seats. Returns the codes of the tickets.
async fn sell(cluster: &Cluster, event: &str, seats: u32, run: u64) -> anyhow::Result<Vec<String>> {
    let mut codes = Vec::with_capacity(seats as usize);
    let mut buyer = Client::new(cluster.endpoints[0].clone(), cluster.buyer(Role::Customer)?.token, run);
    for first in (0..seats).step_by(PARTY as usize) {
        let chosen: Vec<u32> = (first..first + PARTY).collect();
        let hold = buyer.post(&format!("/event/{event}/hold"), &json!({"seats": chosen})).await?;
        let hold = hold["id"].as_str().context("the hold has no id")?;
        let order = buyer.post(&format!("/event/{event}/hold/{hold}/pay"), &json!({"payment_method": "pm_test_ok"})).await?;
        for ticket in order["tickets"].as_array().into_iter().flatten().filter_map(Value::as_str) {
            let shown = buyer.get(&format!("/user/ticket/{ticket}")).await?;
            codes.push(shown["code"].as_str().context("the ticket has no code")?.to_owned());
        }
    }
    Ok(codes)
}

struct Gate {
    address: String,
    token: String,
    event: String,
    number: usize,
}

impl Gate {
    /// Scans the next code until none is left. Returns latencies in microseconds.
    async fn scan_all(self, codes: Arc<Vec<String>>, next: Arc<AtomicUsize>) -> anyhow::Result<Histogram<u64>> {
        let mut times = Histogram::new(3)?;
        let mut connection = Connection::new(self.address.clone());
        while let Some(code) = codes.get(next.fetch_add(1, Ordering::Relaxed)) {
            let (gate, nonce) = (format!("Gate {}", self.number), format!("{:032x}", new_id::entropy()));
            let body = json!({"code": code, "gate": gate, "nonce": nonce, "event": self.event}).to_string();
            let (address, token, length) = (&self.address, &self.token, body.len());
            let request = format!(
                "POST /scan HTTP/1.1\r\nHost: {address}\r\nAuthorization: Bearer {token}\r\nContent-Type: application/json\r\n\
                 Content-Length: {length}\r\n\r\n{body}"
            );
            let since = Instant::now();
            connection.send(request.as_bytes(), 200, TIMEOUT, |_| ()).await.context("POST /scan failed")?;
            times.record(u64::try_from(since.elapsed().as_micros())?)?;
        }
        Ok(times)
    }
}
