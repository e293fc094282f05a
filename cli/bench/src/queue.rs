//! `boxoffice bench queue`: what it costs the nodes when people join a queue, and when they ask for its state, see
//! [`compare`](super::compare). Every join is a new person. It is replicated, so the CPU time of all nodes counts. People who join at the
//! same time share an entry of the log, so there are more connections than in other comparisons.

use std::rc::Rc;
use std::time::Duration;

use anyhow::Context;
use boxoffice_api::pass::{self, Pass};
use boxoffice_ledger::command::Role;
use boxoffice_ledger::ids::EventId;
use clap::Args;
use serde_json::json;

use super::client::Client;
use super::compare::{Bench, CompareArgs, Subject, Varied};
use super::setup;
use boxoffice_node::new_id;

/// Until then, people join early. The benchmark is over before.
const EARLY: Duration = Duration::from_secs(24 * 3600);

/// Arguments.
#[derive(Args, Debug)]
#[command(mut_arg("clients", |clients| clients.default_value("1000")))]
#[command(mut_arg("rounds", |rounds| rounds.default_value("15")), mut_arg("millis", |millis| millis.default_value("1000")))]
pub struct QueueArgs {
    #[command(flatten)]
    compare: CompareArgs,
}

/// Runs the benchmark and prints the result.
///
/// # Errors
/// When a node cannot be reached, or a response is unexpected.
pub fn run(args: &QueueArgs) -> anyhow::Result<()> {
    let mut bench = Bench::open(&args.compare)?;
    let mut staff = Client::new(bench.node.clone(), bench.cluster.buyer(Role::Coordinator)?.token, new_id::entropy() as u64);
    let event = bench.generator.block_on(open(&mut staff))?;
    let passes = bench.cluster.passes();
    let new_pass = move |number: u64| {
        let person = passes.person(event, pass::Subject::Partner(&number.to_string()));
        passes.issue(event, Pass::Other(person))
    };
    let mark = "#".repeat(new_pass(0).len());
    let joins =
        format!("POST /event/{event}/queue HTTP/1.1\r\nHost: {}\r\nBoxoffice-Pass: {mark}\r\nContent-Length: 0\r\n\r\n", bench.node);
    let polls = format!("GET /event/{event}/queue HTTP/1.1\r\nHost: {}\r\n\r\n", bench.node);
    let varied = Some(Varied { mark, text: Rc::new(new_pass) });
    let nodes = bench.cluster.endpoints.len();
    for (name, request, varied, nodes) in [("join", joins, varied, nodes), ("poll", polls, None, 1)] {
        let requests = vec![request; args.compare.clients as usize];
        bench.compare(&Subject { name, status: 200, requests, varied, nodes })?;
    }
    Ok(())
}

/// Creates an event with a queue.
async fn open(staff: &mut Client) -> anyhow::Result<EventId> {
    let event = setup::put_on_sale(staff, 1, 0).await?;
    // Queues need the same feature level.
    setup::sale_round(staff, &event).await?;
    let closes_at = (jiff::Timestamp::now() + EARLY).to_string();
    let terms = json!({"closes_at": closes_at, "identities": ["partner"], "active_max": 1, "rate_max": 1});
    staff.post(&format!("/event/{event}/queue/create"), &terms).await?;
    event.parse().context("the event's id is not valid")
}
