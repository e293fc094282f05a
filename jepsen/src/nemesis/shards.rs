//! Faults of a whole shard. While it is down, the other nodes are asked for what they must still
//! serve.

use std::time::Duration;

use futures::future::join_all;
use serde_json::json;
use tokio::time::Instant;

use super::network::{CUT, between};
use super::{Effect, Fault, Nemesis};
use crate::check::read_availability::{OUTAGE_READ, Page};
use crate::client::{CallResult, Http, Request};
use crate::history::Kind;
use crate::recorder::Details;

/// How long a read is repeated until it has the promised status. Nodes need some time to notice
/// that the shard's nodes are gone.
const READ_MAX: Duration = Duration::from_secs(15);
const PAUSE: Duration = Duration::from_millis(100);

impl Nemesis<'_> {
    /// Kills all nodes of the victim's shard, or separates them from the other nodes.
    pub(super) async fn lose_shard(&mut self, fault: Fault, victim: u64) -> anyhow::Result<Effect> {
        let shard = self.cluster.shard(victim);
        let members = self.surviving_members();
        // Nothing is promised about a node that is still starting when half of the cluster goes
        // away.
        self.cluster.wait_ready(&members).await?;
        let (victims, others): (Vec<u64>, Vec<u64>) =
            members.into_iter().partition(|node| self.cluster.shard(*node) == shard);
        let before = self.cluster.network.affected_count();
        let http = Http::new()?;
        match fault {
            Fault::KillShard => victims.iter().for_each(|node| self.cluster.kill(*node)),
            _ => between(&victims, &others)
                .into_iter()
                .for_each(|(from, to)| self.cluster.network.set(from, to, CUT)),
        }

        let reads = others.iter().flat_map(|node| {
            Page::ALL.map(|page| self.read_in_outage(&http, *node, page, shard.holds(self.group)))
        });
        tokio::join!(join_all(reads), self.rest());
        let note = format!("shard {shard}, nodes {victims:?}");
        if fault == Fault::IsolateShard {
            self.cluster.network.heal();
            return Ok(Effect { is_real: self.cluster.network.affected_count() > before, note });
        }

        let is_real = victims.iter().all(|node| !self.cluster.is_running(*node));
        self.start_again(&victims)?;
        Ok(Effect { is_real, note })
    }

    /// Reads a page at a node until it has the promised status or the time is over, and records the
    /// last status.
    async fn read_in_outage(&self, http: &Http, node: u64, page: Page, is_event_down: bool) {
        let process = self.shared.next_process();
        let since = Instant::now();
        let base = self.cluster.url(node);
        let path = page.path(self.event);
        let asked =
            json!({"node": node, "path": path, "promised": page.promised_status(is_event_down)});
        self.recorder.note(process, Kind::Invoke, OUTAGE_READ, asked.clone(), Details::default());
        loop {
            let response = match http
                .send(&Request { base: &base, path: &path, ..Request::default() })
                .await
            {
                CallResult::Definite(reply) => format!("{} {}", reply.status, reply.code()),
                CallResult::Again(why) | CallResult::Unknown(why) => why,
            };
            let status = response.split(' ').next().and_then(|status| status.parse::<u16>().ok());
            if asked["promised"] == json!(status) || since.elapsed() > READ_MAX {
                let details = Details { node: Some(node), ..Details::default() };
                self.recorder.note(
                    process,
                    Kind::Ok,
                    OUTAGE_READ,
                    json!({"status": status, "response": response}),
                    details,
                );
                return;
            }
            tokio::time::sleep(PAUSE).await;
        }
    }
}
