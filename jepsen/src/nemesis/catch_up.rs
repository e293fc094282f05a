//! A node that was down returns over a narrow link, and lacks much of the log.

use std::collections::BTreeMap;
use std::time::Duration;

use anyhow::Context;
use futures::{StreamExt as _, TryStreamExt as _};
use serde_json::{Value, json};
use tokio::time::{Instant, sleep};

use super::sized::SizedFault;
use super::{Effect, Nemesis};
use crate::check::liveness::catch_up::{CAUGHT_UP, CatchUp};
use crate::draw::Draw;
use crate::workload::setup;

/// The backlog is this many drafts of events. Each has almost 48 KiB, the limit of a command, so
/// that one append takes seconds on a narrow link.
const DRAFTS: usize = 191;
const DESCRIPTION_CHARS: usize = 8000;
const QUESTIONS: usize = 3;
const CHOICES: usize = 16;
const CHOICE_CHARS: usize = 80;
/// The first of 256 pictographs. Each has four bytes, and gives the search index no work.
const PICTOGRAPHS: u32 = 0x1f400;
const BACKLOG_BYTES: u64 =
    (DRAFTS * (DESCRIPTION_CHARS + QUESTIONS * CHOICES * CHOICE_CHARS) * 4) as u64;
const WRITES_IN_FLIGHT: usize = 8;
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
            let body = with_long_texts(draft.clone(), &mut self.draw);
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

/// The texts are random, so that compression would not make the backlog small.
fn with_long_texts(mut event: Value, draw: &mut Draw) -> Value {
    let mut text = |chars: usize| -> String {
        (0..chars).filter_map(|_| char::from_u32(PICTOGRAPHS + draw.below(256) as u32)).collect()
    };
    event["description"] = text(DESCRIPTION_CHARS).into();
    let questions = (0..QUESTIONS).map(|number| {
        let choices: Vec<String> = (0..CHOICES).map(|_| text(CHOICE_CHARS)).collect();
        json!({"label": format!("Question {number}"), "kind": "choice", "choices": choices})
    });
    event["questions"] = questions.collect();
    event
}
