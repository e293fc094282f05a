//! Compares what the demo's buyers were told with each node and with the provider. The operator's
//! own checks follow, which also cover the purchases of people.

use std::collections::{BTreeMap, BTreeSet};
use std::time::{Duration, Instant};

use anyhow::{Context, ensure};
use boxoffice_api::client::{Client, ClientError, SeatMap};
use boxoffice_node::process::secret;
use futures::future::join_all;
use serde::Serialize;

use super::Tour;
use crate::dev::demo::Sale;
use crate::terminal::exit;

/// A state of [`SeatMap::unpack`].
const SOLD: u8 = 2;

/// One line of the result.
#[derive(Serialize)]
pub struct Finding {
    claim: String,
    /// `clean`, `violated`, or `unknown` if it could not be checked.
    verdict: &'static str,
    details: Vec<String>,
}

/// What contradicts a claim.
type Violations = anyhow::Result<Vec<String>>;

fn finding(claim: &str, violations: Violations) -> Finding {
    let (verdict, details) = match violations {
        Ok(found) => (if found.is_empty() { "clean" } else { "violated" }, found),
        Err(error) => ("unknown", vec![error.to_string()]),
    };
    Finding { claim: claim.into(), verdict, details }
}

impl Tour {
    /// Works during a rush too, because it copies the sales before it reads anything else.
    pub(super) async fn check(&self) -> anyhow::Result<Vec<Finding>> {
        self.wait_for_nodes().await;
        let down = self.statuses().await?.iter().filter(|status| status.is_none()).count();
        let sales = self.crowd.sales.lock().clone();
        let seats: usize = sales.iter().map(|sale| sale.hold.seats.len()).sum();
        let nodes = self.nodes.iter().map(|node| self.not_sold(node, &sales, down));
        let (twice, nodes, charges, ledger, payments) = tokio::join!(
            self.sold_twice(&sales),
            join_all(nodes),
            self.wrong_charges(&sales),
            self.command("ledger", down),
            self.command("payments", down)
        );
        let claim = format!("No seat was sold twice in {} purchases", sales.len());
        let mut findings = vec![finding(&claim, twice)];
        for (node, lost) in (1..).zip(nodes) {
            findings.push(finding(
                &format!("Node {node} has a record of all {seats} seats that were sold"),
                lost,
            ));
        }
        findings.extend([
            finding("Every buyer was charged once, and for the right amount", charges),
            finding("All nodes agree on seats, tickets and money", ledger),
            finding("Our books match those of the payment provider", payments),
        ]);
        Ok(findings)
    }

    /// Gives nodes that were just started some time to catch up, unless another one is down.
    async fn wait_for_nodes(&self) {
        let end = Instant::now() + Duration::from_secs(30);
        let all_run = (1..=self.cluster.size()).all(|node| self.cluster.pid(node).is_some());
        for node in &self.nodes {
            while all_run && Instant::now() < end && !node.is_ready().await {
                tokio::time::sleep(Duration::from_millis(200)).await;
            }
        }
    }

    async fn sold_twice(&self, sales: &[Sale]) -> Violations {
        let mut owners = BTreeMap::new();
        let mut found = Vec::new();
        for sale in sales {
            for seat in &sale.hold.seats {
                if let Some(earlier) = owners.insert((&sale.event, seat.index), sale)
                    && !self.is_refunded(earlier).await?
                {
                    let seat = seat.seat.as_deref().unwrap_or_default();
                    let orders = format!("{} and {}", earlier.order, sale.order);
                    found.push(format!("Seat {seat} was sold twice, in orders {orders}."));
                }
            }
        }
        Ok(found)
    }

    async fn not_sold(&self, node: &Client, sales: &[Sale], down: usize) -> Violations {
        let absent = "This node is down, still catching up, or cannot reach a majority.";
        ensure!(down < 2 && node.is_ready().await, absent);
        let mut found = Vec::new();
        for event in BTreeSet::from_iter(sales.iter().map(|sale| &sale.event)) {
            let path = format!("/event/{event}/seat?consistency=linearizable");
            let map: SeatMap = serde_json::from_value(node.get(&path).await.context(absent)?)?;
            // All its orders are being refunded.
            if map.sale == "cancelled" {
                continue;
            }
            let states = map.unpack().context("The seat map is damaged.")?;
            for sale in sales.iter().filter(|sale| sale.event == *event) {
                let is_sold = sale
                    .hold
                    .seats
                    .iter()
                    .all(|seat| states.get(seat.index as usize) == Some(&SOLD));
                if !is_sold && !self.is_refunded(sale).await? {
                    found.push(format!("A seat of order {} is not marked as sold.", sale.order));
                }
            }
        }
        Ok(found)
    }

    /// The visitor can refund tickets in the console, which frees their seats.
    async fn is_refunded(&self, sale: &Sale) -> anyhow::Result<bool> {
        let staff = self.staff()?.with_retries(Duration::ZERO, Duration::ZERO);
        match staff.get(&format!("/order/{}", sale.order)).await {
            Err(ClientError::Refused { status: 404, .. }) => Ok(false),
            order => Ok(order?["refunds"].as_array().is_some_and(|refunds| !refunds.is_empty())),
        }
    }

    /// Asks the provider itself, and not through the cluster.
    async fn wrong_charges(&self, sales: &[Sale]) -> Violations {
        let provider = &self.cluster.provider;
        let key = secret::read_text(&provider.key_file())?;
        let books = Client::new(vec![provider.url()], Some(key))?.get("/sandbox/ledger").await?;
        let mut charged = BTreeMap::new();
        for line in books.as_array().context("The provider's books are not a list.")? {
            // The money of a recent sale is only reserved.
            let amounts = ["captured", "reserved"].iter().filter_map(|name| line[name].as_u64());
            *charged.entry(line["order"].as_str()).or_default() += amounts.sum::<u64>();
        }
        let mut found = Vec::new();
        for sale in sales {
            let total = sale.hold.total.amount;
            let amount: u64 = charged.remove(&Some(sale.order.as_str())).unwrap_or(0);
            if amount > total || (amount < total && !self.is_refunded(sale).await?) {
                let order = &sale.order;
                found.push(format!("Order {order} cost {total} cents, but {amount} were charged."));
            }
        }
        Ok(found)
    }

    /// Runs `boxoffice check PART`.
    async fn command(&self, part: &str, down: usize) -> Violations {
        ensure!(down == 0, "All nodes must be running for this check.");
        let urls: Vec<String> =
            (1..=self.cluster.size()).map(|node| self.cluster.url(node)).collect();
        let mut command = self.cluster.program.command();
        command
            .args(["check", part, "--endpoint", &urls.join(",")])
            .env("BOXOFFICE_TOKEN", self.token()?);
        let output = tokio::task::spawn_blocking(move || command.output()).await??;
        let text = String::from_utf8_lossy(&[output.stderr, output.stdout].concat()).into_owned();
        let verdict = text.lines().last().unwrap_or_default().to_owned();
        match output.status.code().map(|code| code as u8) {
            Some(0) => Ok(Vec::new()),
            Some(exit::VIOLATION) => Ok(vec![verdict]),
            _ => anyhow::bail!(verdict),
        }
    }
}
