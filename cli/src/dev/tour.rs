//! The page `/tour` of `dev`, and what its buttons do. Its files are in `web/tour`. It reads seats,
//! prices and the queue from the public API, and everything else from here.

mod check;
mod http;
mod inbox;
mod outage;

use std::sync::Arc;
use std::time::Duration;

use anyhow::ensure;
use boxoffice_api::backend::NodeView;
use boxoffice_api::client::Client;
use boxoffice_ledger::command::Role;
use boxoffice_ledger::ids::EventId;
use boxoffice_node::new_id::now_ms;
use futures::future::join_all;
use parking_lot::Mutex;
use serde::Serialize;
use serde_json::{Value, json};

use super::demo::Crowd;
use super::demo::rush::Rush;
use crate::accounts::token;
use crate::launcher::LocalCluster;
use outage::Outage;

/// The page plots the sales of this time.
const PLOT_MS: u64 = 120_000;

pub struct Tour {
    cluster: Arc<LocalCluster>,
    crowd: Arc<Crowd>,
    /// A client of each node, which does not pause between its tries.
    nodes: Vec<Client>,
    story: Mutex<Story>,
    /// Held while nodes are killed or started.
    switching: tokio::sync::Mutex<()>,
}

/// What has happened on the tour.
#[derive(Default, Serialize)]
struct Story {
    /// The event that the page shows. "The leader" is that of its group.
    event: Option<String>,
    is_rushing: bool,
    /// The visitor's link to the event's queue, if it has one.
    invitation: Option<String>,
    /// Why the last rush did not end well.
    rush_error: Option<String>,
    outages: Vec<Outage>,
}

impl Tour {
    /// The routes below `/tour`. The page shows `event` until the first rush.
    pub fn routes(
        cluster: Arc<LocalCluster>,
        crowd: Arc<Crowd>,
        event: Option<String>,
    ) -> anyhow::Result<axum::Router> {
        let client = |node| {
            Ok(Client::new(vec![cluster.url(node)], None)?
                .with_retries(Duration::ZERO, Duration::ZERO))
        };
        let nodes = (1..=cluster.size()).map(client).collect::<anyhow::Result<_>>()?;
        let story = Mutex::new(Story { event, ..Story::default() });
        Ok(http::routes(Arc::new(Self { cluster, crowd, nodes, story, switching: ().into() })))
    }

    /// A new token each time, because `dev` can run for longer than one is valid.
    fn token(&self) -> anyhow::Result<String> {
        token::sign(self.cluster.settings(1), Role::Operator, None, boxoffice_api::auth::TTL_MAX)
    }

    fn staff(&self) -> anyhow::Result<Client> {
        Ok(self.crowd.client.with_token(&self.token()?))
    }

    /// The status of each node, if it responds.
    async fn statuses(&self) -> anyhow::Result<Vec<Option<NodeView>>> {
        let token = &self.token()?;
        let ask =
            self.nodes.iter().map(|node| async move { node.with_token(token).status().await.ok() });
        Ok(join_all(ask).await)
    }

    /// The group that has the seats of the shown event, or else the catalog.
    fn group(&self) -> u32 {
        let event = self.story.lock().event.as_deref().and_then(|event| EventId::parse(event).ok());
        event.map_or(0, |event| {
            self.cluster.settings(1).groups.of_event_slot(event.slot().number()).0
        })
    }

    /// What the page polls.
    async fn state(&self) -> anyhow::Result<Value> {
        let nodes = (1..).zip(self.statuses().await?).map(|(node, status)| {
            let groups = status.map(|status| status.groups);
            json!({"id": node, "pid": self.cluster.pid(node), "groups": groups})
        });
        let group = self.group();
        let now = now_ms();
        let story = self.story.lock();
        let sales = self.crowd.sales.lock();
        let shown = sales.iter().filter(|sale| Some(&sale.event) == story.event.as_ref());
        let recent = shown.map(|sale| sale.at_ms).filter(|at| at + PLOT_MS > now);
        Ok(json!({
            "now_ms": now,
            "nodes": nodes.collect::<Value>(),
            "group": group,
            "story": *story,
            "sales_at_ms": recent.collect::<Value>(),
        }))
    }

    fn start_rush(self: Arc<Self>) -> anyhow::Result<()> {
        let staff = self.staff()?;
        let was_rushing = std::mem::replace(&mut self.story.lock().is_rushing, true);
        ensure!(!was_rushing, "A rush is running. Wait until it is over.");
        tokio::spawn(async move {
            let result = self.rush(&staff).await;
            let mut story = self.story.lock();
            story.is_rushing = false;
            story.rush_error = result.err().map(|error| format!("{error:#}"));
        });
        Ok(())
    }

    async fn rush(&self, staff: &Client) -> anyhow::Result<()> {
        self.story.lock().invitation = None;
        let rush = Rush::open(staff).await?;
        self.story.lock().event = Some(rush.event.clone());
        self.story.lock().invitation = Some(rush.invitation());
        rush.run(&self.crowd).await
    }
}
