//! The sale that every cluster gets: one event in each event group, buyers with sessions, and requests that go to all nodes in turn.

use std::cell::Cell;
use std::collections::{BTreeMap, BTreeSet};
use std::time::{Duration, Instant};

use anyhow::{Context, bail, ensure};
use boxoffice_ledger::command::Role;
use boxoffice_ledger::ids::EventId;
use futures::future::try_join_all;
use serde_json::{Value, json};
use tokio::time::sleep;

use super::work::{Sample, Work};
use crate::http::client::Client;
use crate::setup::{self, Cluster};

const TICKETS_PER_ORDER: u32 = 4;
const BUYERS: usize = 240;
/// The group of a new event is random. This many events reach every group.
const EVENTS_MAX: usize = 300;
/// The pause after the preparation, the time in which the idle CPU share is measured, and the pause in which followers catch up.
const REST: Duration = Duration::from_secs(3);
const IDLE: Duration = Duration::from_secs(5);
const CATCH_UP: Duration = Duration::from_secs(1);
/// How often a condition is checked, and for how long.
const POLL_INTERVAL: Duration = Duration::from_millis(250);
const TIMEOUT: Duration = Duration::from_secs(180);

/// A sale that is ready to begin.
pub struct Sale {
    orders: u32,
    events: Vec<String>,
    /// The access token of each buyer.
    buyers: Vec<String>,
    /// Each of the concurrent clients has a connection to every node.
    clients: Vec<Vec<Client>>,
    operators: Vec<Client>,
}

impl Sale {
    /// Creates the events and the buyers' accounts.
    pub async fn prepare(cluster: &Cluster, orders: u32, clients: usize) -> anyhow::Result<Self> {
        let mut operators = cluster.clients(Role::Operator)?;
        wait("all nodes to be active", async || is_settled(&mut operators).await).await?;
        let events = create_events(cluster, orders).await?;
        let mut clients = (0..clients).map(|_| cluster.clients(Role::Customer)).collect::<anyhow::Result<Vec<_>>>()?;
        let open_account = async |nodes: &mut [Client], number: usize| {
            let body = json!({"email": format!("buyer{number}@example.com")});
            let session = at(nodes, number, "").post("/user/guest", &body).await?;
            Ok(session["access_token"].as_str().context("a guest has no token")?.to_owned())
        };
        let buyers = share_out(&mut clients, BUYERS, open_account).await?;
        Ok(Self { orders, events, buyers, clients, operators })
    }

    /// Books all orders, waits for their delivery and their e-mails, and checks that the buyers have all tickets.
    pub async fn run(self) -> anyhow::Result<Work> {
        let Self { orders, events, buyers, mut clients, mut operators } = self;
        sleep(REST).await;
        let idle = Sample::take(&mut operators).await?;
        sleep(IDLE).await;
        let before = Sample::take(&mut operators).await?;
        let book = async |nodes: &mut [Client], number: usize| {
            let (turn, best) = (number / events.len(), json!({"best": {"quantity": TICKETS_PER_ORDER}}));
            let (path, buyer) = (format!("/event/{}/hold", events[number % events.len()]), &buyers[turn % BUYERS]);
            let hold = at(nodes, turn, buyer).post(&path, &best).await?;
            let path = format!("{path}/{}/pay", hold["id"].as_str().context("a hold has no id")?);
            at(nodes, turn + 1, buyer).post(&path, &json!({})).await.map(drop)
        };
        let begun = Instant::now();
        share_out(&mut clients, orders as usize, book).await?;
        wait("all tickets to be delivered", async || Ok(Sample::take(&mut operators).await?.is_delivered())).await?;
        let took = begun.elapsed();
        wait_for_emails(&mut operators).await?;
        sleep(CATCH_UP).await;
        let after = Sample::take(&mut operators).await?;
        let count = async |nodes: &mut [Client], number: usize| count_tickets(at(nodes, number, &buyers[number])).await;
        let (found, tickets) = (share_out(&mut clients, BUYERS, count).await?.iter().sum::<usize>(), orders * TICKETS_PER_ORDER);
        ensure!(found == tickets as usize, "the buyers have {found} tickets instead of {tickets}");
        Work::between(&idle, &before, &after, tickets, took)
    }
}

/// E-mails lag behind the sale. Without them, a cluster that sells faster would seem to need less CPU time. Only a standstill times out.
async fn wait_for_emails(operators: &mut [Client]) -> anyhow::Result<()> {
    loop {
        let unsent = Sample::take(operators).await?.unsent_emails();
        if unsent == 0.0 {
            return Ok(());
        }
        sleep(POLL_INTERVAL).await;
        wait("the next e-mail", async || Ok(Sample::take(operators).await?.unsent_emails() < unsent)).await?;
    }
}

/// Whether all nodes are active members, at the newest feature level.
async fn is_settled(operators: &mut [Client]) -> anyhow::Result<bool> {
    let nodes = operators.len();
    for operator in operators {
        let (status, members) = (operator.get("/status").await?, operator.get("/cluster/member").await?);
        let active = members["data"].as_array().into_iter().flatten().filter(|member| member["state"] == "active").count();
        if active != nodes || status["feature_level"] != status["feature_level_supported"] {
            return Ok(false);
        }
    }
    Ok(true)
}

/// One event in each event group. Further events in the same group stay unsold.
async fn create_events(cluster: &Cluster, orders: u32) -> anyhow::Result<Vec<String>> {
    let (mut coordinator, counts) = (cluster.clients(Role::Coordinator)?.remove(0), cluster.config.groups);
    // Some seats at the ends of rows stay free.
    let seats = orders * TICKETS_PER_ORDER / counts.events * 5 / 4 + 100;
    let (venue, mut events) = (setup::build_venue(&mut coordinator, seats).await?, BTreeMap::new());
    for _ in 0..EVENTS_MAX {
        let event = setup::create_event(&mut coordinator, &venue, seats, 0, Value::Null).await?;
        events.entry(counts.of_event_slot(EventId::parse(&event)?.slot().number())).or_insert(event);
        if events.len() == counts.events as usize {
            return Ok(events.into_values().collect());
        }
    }
    bail!("events were created in only {} groups", events.len())
}

async fn count_tickets(buyer: &mut Client) -> anyhow::Result<usize> {
    let (mut found, mut path) = (BTreeSet::new(), "/user/ticket?limit=100".to_owned());
    loop {
        let page = buyer.get(&path).await?;
        found.extend(page["data"].as_array().into_iter().flatten().map(|ticket| ticket["id"].to_string()));
        let Some(cursor) = page["next_cursor"].as_str() else { return Ok(found.len()) };
        path = format!("/user/ticket?limit=100&cursor={cursor}");
    }
}

/// The connection to the node whose turn it is, with this token.
fn at<'a>(nodes: &'a mut [Client], turn: usize, token: &str) -> &'a mut Client {
    let node = &mut nodes[turn % nodes.len()];
    node.set_token(token);
    node
}

/// Runs the jobs `0..count`. Each client takes the next one when it is free. The results are in no particular order.
async fn share_out<T>(
    clients: &mut [Vec<Client>],
    count: usize,
    job: impl AsyncFn(&mut [Client], usize) -> anyhow::Result<T>,
) -> anyhow::Result<Vec<T>> {
    let (next, job) = (&Cell::new(0), &job);
    let work = clients.iter_mut().map(|nodes| async move {
        let mut results = Vec::new();
        while next.get() < count {
            results.push(job(nodes, next.replace(next.get() + 1)).await?);
        }
        anyhow::Ok(results)
    });
    Ok(try_join_all(work).await?.into_iter().flatten().collect())
}

async fn wait(what: &str, mut is_done: impl AsyncFnMut() -> anyhow::Result<bool>) -> anyhow::Result<()> {
    let since = Instant::now();
    while !is_done().await? {
        ensure!(since.elapsed() < TIMEOUT, "timed out waiting for {what}");
        sleep(POLL_INTERVAL).await;
    }
    Ok(())
}
