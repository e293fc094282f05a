//! Reads what the checks need after a simulated on-sale: the join list, the people who entered,
//! tickets, seat maps, the payment provider's ledger, and digests.

use std::collections::{BTreeMap, BTreeSet};
use std::time::{Duration, Instant};

use anyhow::{Context, ensure};
use boxoffice_api::client::Client;
use boxoffice_cluster_config::groups::GroupCounts;
use boxoffice_cluster_config::ids::GroupId;
use boxoffice_cluster_config::payment::Payment;
use boxoffice_ledger::ids::{EventId, OrderId, TicketId, UserId};
use boxoffice_ledger::model::merkle::TILE;
use boxoffice_ledger::model::queue::unpack;
use boxoffice_node::process::secret;
use serde::Deserialize;
use serde_json::Value;
use tokio::time::sleep;

use super::check::queue::{Entry, JoinList};
use super::check::sale::{Digests, Ticket};
use super::observer::hexadecimal;
use crate::booking::verify;
use crate::setup;

/// How long the nodes may take to reach a common index, and the payment provider to settle.
const TIMEOUT: Duration = Duration::from_secs(60);
const POLL_INTERVAL: Duration = Duration::from_millis(200);

/// Passes the ids of the join list on, in order. Each part is read from another node.
///
/// # Errors
/// When a part cannot be read.
pub async fn read_list(
    nodes: &[Client],
    event: EventId,
    count: u64,
    list: &mut JoinList<'_>,
) -> anyhow::Result<()> {
    for tile in 0..count.div_ceil(TILE) {
        let place = tile as usize % nodes.len();
        let bytes = nodes[place]
            .get_bytes(&format!("/event/{event}/queue/tile/{tile}?consistency=linearizable"))
            .await?;
        list.take(
            &unpack(&bytes).with_context(|| format!("part {tile} of the join list is damaged"))?,
        );
    }
    Ok(())
}

/// All items of a list.
async fn pages(
    client: &Client,
    path: &str,
    mut each: impl FnMut(&Value) -> anyhow::Result<()>,
) -> anyhow::Result<()> {
    let mut cursor = String::new();
    loop {
        let page =
            client.get(&format!("{path}?consistency=linearizable&limit=100{cursor}")).await?;
        for item in
            page["data"].as_array().with_context(|| format!("{path} did not return a list"))?
        {
            each(item).with_context(|| format!("cannot read {item}"))?;
        }
        match page["next_cursor"].as_str() {
            Some(next) => cursor = format!("&cursor={next}"),
            None => return Ok(()),
        }
    }
}

/// Everyone who entered, in order.
pub async fn entries(staff: &Client, event: EventId) -> anyhow::Result<Vec<Entry>> {
    let mut entries = Vec::new();
    let read = |item: &Value| {
        entries.push(Entry {
            person: item["person"].as_str().context("no person")?.parse()?,
            number: item["number"].as_u64().context("no number")?,
            threshold: hexadecimal(&item["threshold"]).context("no threshold")?,
            is_bypass: item["bypass"].as_bool().context("no bypass")?,
            is_moved: item["moved"].as_bool().context("no moved")?,
        });
        anyhow::Ok(())
    };
    pages(staff, &format!("/event/{event}/queue/entry"), read).await?;
    Ok(entries)
}

/// All valid tickets.
pub async fn tickets(staff: &Client, event: EventId) -> anyhow::Result<Vec<Ticket>> {
    let mut tickets = Vec::new();
    let read = |item: &Value| {
        let id: TicketId = item["id"].as_str().context("no id")?.parse()?;
        let seat = item["seat"]["index"].as_u64().context("no seat")?;
        let owner: UserId = item["holder"]["id"].as_str().context("no holder")?.parse()?;
        if item["state"] != "void" {
            // The low 16 bits are the ticket's number in its order.
            tickets.push(Ticket {
                order: OrderId(id.0 & !0xffff),
                seat: u32::try_from(seat)?,
                owner,
                price: item["price"]["amount"].as_u64().context("no price")?,
            });
        }
        anyhow::Ok(())
    };
    pages(staff, &format!("/event/{event}/ticket"), read).await?;
    Ok(tickets)
}

/// The sold seats that each node shows.
pub async fn maps(
    nodes: &[Client],
    event: EventId,
    seats: u32,
) -> anyhow::Result<Vec<(String, BTreeSet<u32>)>> {
    let mut maps = Vec::new();
    for (number, node) in nodes.iter().enumerate() {
        let map = node.get(&format!("/event/{event}/seat?consistency=linearizable")).await?;
        let states = verify::states(&map, seats as usize)?;
        let sold =
            (0..).zip(states).filter(|(_, state)| *state == 2).map(|(seat, _)| seat).collect();
        maps.push((format!("node {}", number + 1), sold));
    }
    Ok(maps)
}

/// A line of the sandbox provider's ledger. Amounts are in minor units.
#[derive(Deserialize)]
struct Intent {
    event: Option<String>,
    order: Option<String>,
    reserved: u64,
    captured: u64,
    refunded: u64,
}

/// The ledger of the sandbox provider.
pub struct Books(Client);

impl Books {
    /// `None` if the cluster uses another provider.
    ///
    /// # Errors
    /// When the provider's key cannot be read.
    pub fn open(payment: &Payment) -> anyhow::Result<Option<Self>> {
        let (Some(url), Some(key_file)) = (&payment.base_url, &payment.key_file) else {
            return Ok(None);
        };
        // Only the sandbox provider runs without TLS.
        let Ok(address) = setup::host_and_port(url) else { return Ok(None) };
        Ok(Some(Self(setup::client(&address, Some(secret::read_text(key_file)?))?)))
    }

    /// The money that was taken for the orders of an event, including what is reserved.
    ///
    /// # Errors
    /// When the provider does not respond as documented.
    pub async fn paid(&self, event: EventId) -> anyhow::Result<BTreeMap<OrderId, u64>> {
        let lines = self.0.get_bytes("/sandbox/ledger").await?;
        let event = event.to_string();
        let mut paid = BTreeMap::<OrderId, u64>::new();
        for line in lines.split(|byte| *byte == b'\n').filter(|line| !line.is_empty()) {
            let intent: Intent =
                serde_json::from_slice(line).context("cannot read the provider's ledger")?;
            let amount = (intent.captured + intent.reserved).saturating_sub(intent.refunded);
            if intent.event.as_ref() == Some(&event) && amount > 0 {
                let order = intent.order.context("a payment has no order")?.parse::<OrderId>()?;
                *paid.entry(order).or_default() += amount;
            }
        }
        Ok(paid)
    }
}

/// The digests of all configured groups, and what could not be compared, with the reasons.
pub async fn digests(nodes: &[Client], counts: GroupCounts) -> (Vec<Digests>, Vec<String>) {
    let mut all = Vec::new();
    let mut missing = Vec::new();
    let mut replicas = BTreeMap::<u32, Vec<&Client>>::new();
    for node in nodes {
        match node.status().await {
            Ok(status) => status
                .groups
                .iter()
                .for_each(|group| replicas.entry(group.group).or_default().push(node)),
            Err(error) => missing.push(error.to_string()),
        }
    }

    for GroupId(group) in counts.all() {
        match common_digest(&replicas.remove(&group).unwrap_or_default(), group).await {
            Ok(digests) => all.push(digests),
            Err(error) => missing.push(format!("group {group}: {error}")),
        }
    }
    (all, missing)
}

/// The digests of a group at the newest index that all its replicas have. It includes everything
/// that any of them had applied before.
async fn common_digest(nodes: &[&Client], group: u32) -> anyhow::Result<Digests> {
    ensure!(!nodes.is_empty(), "no replica responds");
    let since = Instant::now();
    let mut least = None;
    loop {
        let mut newest = Vec::new();
        for node in nodes {
            newest.push(node.digest(group, None).await.map_or(0, |digest| digest.index));
        }
        let least = *least.get_or_insert(newest.iter().copied().max().unwrap_or(0));
        let index = newest.into_iter().min().unwrap_or(0);
        let mut by_node = Vec::new();
        for node in nodes {
            // A node keeps only the newest digests.
            by_node.extend(node.digest(group, Some(index)).await.ok().map(|digest| digest.digest));
        }
        if index >= least && by_node.len() == nodes.len() {
            return Ok(Digests { group, index, by_node });
        }
        ensure!(since.elapsed() < TIMEOUT, "the nodes did not reach a common index");
        sleep(POLL_INTERVAL).await;
    }
}

/// Repeats a comparison until it succeeds or the time is over: the payment provider settles some
/// payments later.
///
/// # Errors
/// Those of `compare`.
pub async fn retry_until_equal<T>(
    mut compare: impl AsyncFnMut() -> anyhow::Result<T>,
    is_right: impl Fn(&T) -> bool,
) -> anyhow::Result<T> {
    let since = Instant::now();
    loop {
        let found = compare().await?;
        if is_right(&found) || since.elapsed() > TIMEOUT {
            return Ok(found);
        }
        sleep(POLL_INTERVAL * 5).await;
    }
}
