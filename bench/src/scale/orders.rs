//! The sale that every cluster gets: one event in each event group, buyers with sessions, and
//! requests that go to all nodes in turn.

use std::collections::{BTreeMap, BTreeSet};
use std::time::{Duration, Instant};

use anyhow::{Context, bail, ensure};
use boxoffice_api::client::Client;
use boxoffice_ledger::command::Role;
use boxoffice_ledger::ids::EventId;
use futures::{StreamExt, TryStreamExt, stream};
use serde_json::{Value, json};
use tokio::time::sleep;

use super::work::{Sample, Work};
use crate::setup::{self, Cluster};

const TICKETS_PER_ORDER: u32 = 4;
const BUYERS: usize = 240;
/// The group of a new event is random. This many events reach every group.
const EVENTS_MAX: usize = 300;
/// The pause after the preparation, the time in which the idle CPU share is measured, and the pause
/// in which followers catch up.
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
    /// The number of concurrent requests.
    clients: usize,
    /// A client of each node, without a token.
    nodes: Vec<Client>,
    operators: Vec<Client>,
}

impl Sale {
    /// Creates the events and the buyers' accounts.
    pub async fn prepare(cluster: &Cluster, orders: u32, clients: usize) -> anyhow::Result<Self> {
        let operators = cluster.clients(Role::Operator)?;
        wait("all nodes to be active", async || is_settled(&operators).await).await?;
        let events = create_events(cluster, orders).await?;
        let nodes = cluster
            .endpoints
            .iter()
            .map(|node| setup::client(node, None))
            .collect::<anyhow::Result<Vec<_>>>()?;
        let open_account = async |number: usize| {
            let body = json!({"email": format!("buyer{number}@example.com")});
            let session =
                nodes[number % nodes.len()].post("/user/guest", &body, &setup::new_key()).await?;
            Ok(session["access_token"].as_str().context("a guest has no token")?.to_owned())
        };
        let buyers = share_out(clients, BUYERS, open_account).await?;
        Ok(Self { orders, events, buyers, clients, nodes, operators })
    }

    /// Books all orders, waits for their delivery and their e-mails, and checks that the buyers
    /// have all tickets.
    pub async fn run(self) -> anyhow::Result<Work> {
        let Self { orders, events, buyers, clients, nodes, operators } = self;
        let at = |turn: usize, token: &str| nodes[turn % nodes.len()].with_token(token);
        sleep(REST).await;
        let idle = Sample::take(&operators).await?;
        sleep(IDLE).await;
        let before = Sample::take(&operators).await?;
        let book = async |number: usize| {
            let turn = number / events.len();
            let best = json!({"best": {"quantity": TICKETS_PER_ORDER}});
            let path = format!("/event/{}/hold", events[number % events.len()]);
            let buyer = &buyers[turn % BUYERS];
            let hold = at(turn, buyer).post(&path, &best, &setup::new_key()).await?;
            let path = format!("{path}/{}/pay", hold["id"].as_str().context("a hold has no id")?);
            at(turn + 1, buyer).post(&path, &json!({}), &setup::new_key()).await?;
            Ok(())
        };
        let begun = Instant::now();
        share_out(clients, orders as usize, book).await?;
        wait("all tickets to be delivered", async || {
            Ok(Sample::take(&operators).await?.is_delivered())
        })
        .await?;
        let took = begun.elapsed();
        wait_for_emails(&operators).await?;
        sleep(CATCH_UP).await;
        let after = Sample::take(&operators).await?;
        let count = async |number: usize| count_tickets(&at(number, &buyers[number])).await;
        let found = share_out(clients, BUYERS, count).await?.iter().sum::<usize>();
        let tickets = orders * TICKETS_PER_ORDER;
        ensure!(found == tickets as usize, "the buyers have {found} tickets instead of {tickets}");
        Work::between(&idle, &before, &after, tickets, took)
    }
}

/// E-mails lag behind the sale. Without them, a cluster that sells faster would seem to need less
/// CPU time. Only a standstill times out.
async fn wait_for_emails(operators: &[Client]) -> anyhow::Result<()> {
    loop {
        let unsent = Sample::take(operators).await?.unsent_emails();
        if unsent == 0.0 {
            return Ok(());
        }
        sleep(POLL_INTERVAL).await;
        wait("the next e-mail", async || {
            Ok(Sample::take(operators).await?.unsent_emails() < unsent)
        })
        .await?;
    }
}

/// Whether all nodes are active members, at the newest feature level.
async fn is_settled(operators: &[Client]) -> anyhow::Result<bool> {
    let nodes = operators.len();
    for operator in operators {
        let status = operator.get("/status").await?;
        let members = operator.get("/cluster/member").await?;
        let active = members["data"]
            .as_array()
            .into_iter()
            .flatten()
            .filter(|member| member["state"] == "active")
            .count();
        if active != nodes || status["feature_level"] != status["feature_level_supported"] {
            return Ok(false);
        }
    }
    Ok(true)
}

/// One event in each event group. Further events in the same group stay unsold.
async fn create_events(cluster: &Cluster, orders: u32) -> anyhow::Result<Vec<String>> {
    let coordinator = cluster.client(Role::Coordinator)?;
    let counts = cluster.config.groups;
    // Some seats at the ends of rows stay free.
    let seats = orders * TICKETS_PER_ORDER / counts.events * 5 / 4 + 100;
    let venue = setup::build_venue(&coordinator, seats).await?;
    let mut events = BTreeMap::new();
    for _ in 0..EVENTS_MAX {
        let event = setup::create_event(&coordinator, &venue, seats, 0, Value::Null).await?;
        events
            .entry(counts.of_event_slot(EventId::parse(&event)?.slot().number()))
            .or_insert(event);
        if events.len() == counts.events as usize {
            return Ok(events.into_values().collect());
        }
    }
    bail!("events were created in only {} groups", events.len())
}

async fn count_tickets(buyer: &Client) -> anyhow::Result<usize> {
    let mut found = BTreeSet::new();
    let mut path = "/user/ticket?limit=100".to_owned();
    loop {
        let page = buyer.get(&path).await?;
        found.extend(
            page["data"].as_array().into_iter().flatten().map(|ticket| ticket["id"].to_string()),
        );
        let Some(cursor) = page["next_cursor"].as_str() else { return Ok(found.len()) };
        path = format!("/user/ticket?limit=100&cursor={cursor}");
    }
}

/// Runs the jobs `0..count`, `clients` of them at a time. The results are in no particular order.
async fn share_out<T>(
    clients: usize,
    count: usize,
    job: impl AsyncFn(usize) -> anyhow::Result<T>,
) -> anyhow::Result<Vec<T>> {
    stream::iter(0..count).map(|number| job(number)).buffer_unordered(clients).try_collect().await
}

async fn wait(
    what: &str,
    mut is_done: impl AsyncFnMut() -> anyhow::Result<bool>,
) -> anyhow::Result<()> {
    let since = Instant::now();
    while !is_done().await? {
        ensure!(since.elapsed() < TIMEOUT, "timed out waiting for {what}");
        sleep(POLL_INTERVAL).await;
    }
    Ok(())
}
