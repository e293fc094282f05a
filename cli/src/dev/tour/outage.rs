//! Kills nodes, and measures what that does to bookings and searches.

use std::convert::Infallible;
use std::sync::Arc;
use std::time::{Duration, Instant};

use anyhow::ensure;
use boxoffice_api::client::text_of;
use boxoffice_node::new_id::now_ms;
use serde::Serialize;
use serde_json::json;

use super::Tour;
use crate::dev::demo::rush;

/// The pause between two tries of the booking, and so the precision of the measurement.
const RETRY: Duration = Duration::from_millis(50);
const SEARCH_INTERVAL: Duration = Duration::from_millis(250);

/// Which nodes of the shown event's shard to kill. One always survives.
#[derive(PartialEq)]
pub enum Victims {
    Leader,
    /// The leader, and as many others as it takes to leave no quorum.
    Majority,
}

/// The time from a kill to the next booking.
#[derive(Default, Serialize)]
pub struct Outage {
    killed: Vec<u64>,
    has_quorum: bool,
    /// In milliseconds since the Unix epoch.
    at_ms: u64,
    /// `None` while the booking waits.
    pause_ms: Option<u128>,
    /// Why the booking was refused.
    error: Option<String>,
    searches: u64,
    failed_searches: u64,
    slowest_search_ms: u128,
}

impl Tour {
    /// Kills nodes with SIGKILL, and measures the outage in the background.
    pub(super) async fn kill(self: Arc<Self>, victims: Victims) -> anyhow::Result<()> {
        let event = self.event_on_sale().await?;
        let _switching = self.switching.lock().await;
        let group = self.group();
        let mut replicas = Vec::new();
        for status in self.statuses().await?.into_iter().flatten() {
            let replica = status.groups.iter().find(|replica| replica.group == group);
            replicas.extend(replica.map(|replica| (replica.role != "leader", status.node)));
        }
        replicas.sort();
        ensure!(replicas.len() > 1, "Only one node is left. Start the others again.");
        let count = if victims == Victims::Leader { 1 } else { replicas.len() - 1 };
        let (is_follower, _) = replicas[0];
        ensure!(victims != Victims::Leader || !is_follower, "There is no leader yet. Try again.");
        let killed: Vec<u64> = replicas[..count].iter().map(|(_, node)| *node).collect();
        ensure!(
            killed.iter().all(|node| self.cluster.pid(*node).is_some()),
            "You started a node by hand. Stop it, and start it again here."
        );

        let begun = Instant::now();
        let outage = Outage {
            killed,
            has_quorum: replicas.len() - count > 1,
            at_ms: now_ms(),
            ..Outage::default()
        };
        outage.killed.iter().for_each(|node| self.cluster.kill(*node));
        let index = self.story.lock().outages.len();
        self.story.lock().outages.push(outage);
        let tour = self.clone();
        tokio::spawn(async move {
            let booked = tokio::select! {
                booked = tour.book(&event, begun) => booked,
                never = tour.keep_searching(index) => match never {},
            };
            let outage = &mut tour.story.lock().outages[index];
            match booked {
                Ok(pause) => outage.pause_ms = Some(pause.as_millis()),
                Err(error) => outage.error = Some(format!("{error:#}")),
            }
        });
        Ok(())
    }

    /// The shown event. A new one takes its place if it cannot be booked.
    async fn event_on_sale(&self) -> anyhow::Result<String> {
        let staff = self.staff()?.with_retries(Duration::ZERO, Duration::from_millis(250));
        let shown = self.story.lock().event.clone();
        if let Some(event) = shown
            && staff.seats(&event).await?.sale == "on_sale"
        {
            return Ok(event);
        }
        let event = rush::create_event(&staff).await?;
        let mut story = self.story.lock();
        story.invitation = None;
        Ok(story.event.insert(event).clone())
    }

    /// Starts all nodes that do not run.
    pub(super) async fn restart(&self) -> anyhow::Result<()> {
        let _switching = self.switching.lock().await;
        let mut dead = (1..=self.cluster.size()).filter(|node| self.cluster.pid(*node).is_none());
        dead.try_for_each(|node| self.cluster.start_node(node))
    }

    /// Holds a seat at the counter, which has no queue, and releases it. Returns the time from
    /// `begun` until the hold was acknowledged.
    async fn book(&self, event: &str, begun: Instant) -> anyhow::Result<Duration> {
        let seller = self.staff()?.with_retries(Duration::MAX, RETRY);
        let body = json!({"best": {"quantity": 1}, "in_person": true});
        let key = format!("tour-{}", now_ms());
        let hold =
            text_of(&seller.post(&format!("/event/{event}/hold"), &body, &key).await?, "id")?;
        let pause = begun.elapsed();
        let event = event.to_owned();
        tokio::spawn(async move { seller.release(&event, &hold, &hold).await });
        Ok(pause)
    }

    async fn keep_searching(&self, outage: usize) -> Infallible {
        let fan = self.crowd.client.clone().with_retries(Duration::ZERO, Duration::ZERO);
        loop {
            let begun = Instant::now();
            let has_failed = fan.search("night").await.is_err();
            {
                let outage = &mut self.story.lock().outages[outage];
                outage.searches += 1;
                outage.failed_searches += u64::from(has_failed);
                outage.slowest_search_ms =
                    outage.slowest_search_ms.max(begun.elapsed().as_millis());
            }
            tokio::time::sleep(SEARCH_INTERVAL).await;
        }
    }
}
