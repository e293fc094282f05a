//! A node that was down returns over a narrow link, and lacks much of the log.

use std::collections::BTreeMap;
use std::time::Duration;

use anyhow::Context;
use futures::{StreamExt as _, TryStreamExt as _};
use serde_json::json;
use tokio::time::{Instant, sleep};

use super::sized::SizedFault;
use super::{Effect, Nemesis};
use crate::check::liveness::catch_up::{CAUGHT_UP, CatchUp};
use crate::workload::setup;

/// The backlog is this many drafts of events, each with the longest description.
const DRAFTS: usize = 282;
const DESCRIPTION_CHARS: usize = 8000;
/// The first of 256 pictographs. Each has four bytes, and gives the search index no work.
const PICTOGRAPHS: u32 = 0x1f400;
const BACKLOG_BYTES: u64 = (DRAFTS * DESCRIPTION_CHARS * 4) as u64;
const WRITES_IN_FLIGHT: usize = 4;
const POLL_INTERVAL: Duration = Duration::from_millis(200);

impl Nemesis<'_> {
    /// Kills a node, and writes the backlog to the catalog, which every node holds.
    pub(super) async fn leave_behind(&mut self, victim: u64) -> anyhow::Result<()> {
        let (cluster, http) = (self.cluster, &self.shared.http);
        let staff = cluster.token("coordinator", None)?;
        let name = format!("Backlog {}", self.turn);
        let venue = setup::venue(cluster, http, &staff, &name, 1).await?;
        let mut draft = setup::event_body(&name, &venue, 0);
        draft["draft"] = true.into();

        self.recorder.fault("start backlog", json!({"node": victim}));
        cluster.kill(victim);
        let writes = (0..DRAFTS).map(|number| {
            let letter = |_| char::from_u32(PICTOGRAPHS + self.draw.below(256) as u32);
            let mut body = draft.clone();
            body["description"] =
                (0..DESCRIPTION_CHARS).filter_map(letter).collect::<String>().into();
            let key = format!("{name} {number}");
            let by = Some(staff.as_str());
            async move {
                setup::post_until_definite(cluster, http, by, "/event", &key, &body).await.map(drop)
            }
        });
        futures::stream::iter(writes)
            .buffer_unordered(WRITES_IN_FLIGHT)
            .try_collect::<()>()
            .await?;
        self.recorder.fault("stop backlog", json!({"node": victim}));
        Ok(())
    }

    /// Starts the node again. Its link stays narrow for the time of a fault, and until it has
    /// applied what the others have now, or its time for that is over.
    pub(super) async fn catch_up(&self, sized: &SizedFault) -> anyhow::Result<Effect> {
        let node = sized.nodes[0];
        let mut goal = BTreeMap::new();
        for other in self.surviving_members().into_iter().filter(|other| *other != node) {
            let applied = self.applied(other).await.context("a node does not list its groups")?;
            for (group, index) in applied {
                goal.entry(group).and_modify(|most| *most = index.max(*most)).or_insert(index);
            }
        }

        let before = self.cluster.network.received_bytes(node);
        let mut result = CatchUp {
            node,
            lacked_bytes: BACKLOG_BYTES,
            bits_per_s: sized.size.amount,
            received_bytes: 0,
            took: None,
        };
        let watch = async {
            let since = Instant::now();
            self.cluster.spawn(node)?;
            while result.took.is_none() && since.elapsed() < result.time_max() {
                sleep(POLL_INTERVAL).await;
                let applied = self.applied(node).await.unwrap_or_default();
                let has_all = applied.iter().all(|(group, index)| Some(index) >= goal.get(group));
                result.took = (has_all && !applied.is_empty()).then(|| since.elapsed());
                result.received_bytes = self.cluster.network.received_bytes(node) - before;
            }
            sleep(self.lasts.saturating_sub(since.elapsed())).await;
            Ok(())
        };
        let is_real = sized.with_shape(self.cluster, watch).await? > 0;
        self.recorder.fault(CAUGHT_UP, json!(result));
        Ok(Effect { is_real, note: sized.describe() })
    }

    /// The index that a node has applied, by group.
    async fn applied(&self, node: u64) -> Option<BTreeMap<u64, u64>> {
        let status = self.cluster.get_as_operator(node, "/status").await?;
        let groups = status["groups"].as_array()?.iter();
        groups.map(|line| Some((line["group"].as_u64()?, line["applied"].as_u64()?))).collect()
    }
}
