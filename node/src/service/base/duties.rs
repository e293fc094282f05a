//! Finds out whether this node can send e-mails, or write backups, and tells its peers. Their
//! groups then move to a node that can.
//!
//! Work that fails only raises a doubt, because the cause may be a quota or one recipient. Probes
//! decide. Idle nodes have no evidence, so all nodes probe while one of them fails. That tells a
//! fault of one node from an outage that all share.

use std::pin::pin;
use std::time::Duration;

use boxoffice_cluster_config::groups::CATALOG;
use boxoffice_cluster_config::ids::NodeId;
use boxoffice_raft::peers::fitness::Duty;
use tokio::time::{Instant, sleep, timeout};

use super::items::Failed;
use super::workers::Worker;
use crate::problems::Kind;
use crate::service::Service;

const POLL_INTERVAL: Duration = Duration::from_secs(1);
/// The pause between two probes. Mail servers block clients that fail more often.
const PROBE_INTERVAL: Duration = Duration::from_secs(10);
/// A probe counts as failed each time that this has passed without its result.
const RESPONSE_TIME: Duration = Duration::from_secs(20);
/// A node cannot do a duty once its probes have failed for this long. It can when none has failed
/// for this long, so the first node to notice the end of a shared outage attracts no groups.
const LASTING: Duration = Duration::from_secs(60);
/// How long a success counts. A shared outage must outlast it before any node reports a failure.
const EVIDENCE_TIME: Duration = Duration::from_secs(40);

#[derive(Default)]
struct Probes {
    succeeded_at: Option<Instant>,
    failed_at: Option<Instant>,
    /// The first failure since the last success.
    failing_since: Option<Instant>,
}

impl Probes {
    fn record(&mut self, has_succeeded: bool) {
        let now = Instant::now();
        if has_succeeded {
            self.succeeded_at = Some(now);
            self.failing_since = None;
        } else {
            self.failed_at = Some(now);
            self.failing_since.get_or_insert(now);
        }
    }

    fn may_repeat(&self) -> bool {
        !is_within(self.succeeded_at.max(self.failed_at), PROBE_INTERVAL)
    }

    fn can_do(&self) -> Option<bool> {
        if let Some((first, last)) = self.failing_since.zip(self.failed_at) {
            return (last - first >= LASTING).then_some(false);
        }
        let is_steady = !is_within(self.failed_at, LASTING);
        (is_steady && is_within(self.succeeded_at, EVIDENCE_TIME)).then_some(true)
    }
}

fn is_within(at: Option<Instant>, time: Duration) -> bool {
    at.is_some_and(|at| at.elapsed() < time)
}

impl Service {
    /// Probes for ever, while `has_doubt` returns true, or any node fails. A node without peers, or
    /// on standby, does not. Failures that last are a problem.
    pub async fn watch_duty<F: Future<Output = Result<(), String>>>(
        &self,
        duty: Duty,
        has_doubt: impl Fn() -> bool,
        probe: impl Fn() -> F,
    ) {
        let standby = self.replicas.standby();
        let mut probes = Probes::default();
        loop {
            sleep(POLL_INTERVAL).await;
            self.raft.set_can_do(duty, probes.can_do());
            let ranks = self.raft.fitness();
            let is_failing = probes.failing_since.is_some();
            let is_useful = ranks.len() > 1 && self.cluster_id().is_some() && !standby.is_on();
            let any_fails = ranks.values().any(|rank| rank.can_do(duty) == Some(false));
            if !probes.may_repeat() || !(is_failing || (is_useful && (any_fails || has_doubt()))) {
                continue;
            }

            // A call of a disk that hangs keeps its thread, so no second one may follow.
            let mut running = pin!(probe());
            let result = loop {
                match timeout(RESPONSE_TIME, &mut running).await {
                    Ok(result) => break result,
                    Err(_) => self.record_probe(duty, &mut probes, Err("no response".into())).await,
                }
            };
            self.record_probe(duty, &mut probes, result).await;
        }
    }

    /// Another node that can do a duty; `None` if there is none, or this one is not known to fail.
    pub fn stand_in_for(&self, duty: Duty) -> Option<NodeId> {
        let ranks = self.raft.fitness();
        let can_do = |node: &NodeId| ranks.get(node)?.can_do(duty);
        if can_do(&self.node) != Some(false) {
            return None;
        }
        self.settled_replicas(CATALOG).into_iter().find(|node| can_do(node) == Some(true))
    }

    /// Returns once [`Self::stand_in_for`] names a node.
    pub async fn wait_for_stand_in(&self, duty: Duty) -> NodeId {
        loop {
            sleep(POLL_INTERVAL).await;
            if let Some(node) = self.stand_in_for(duty) {
                return node;
            }
        }
    }

    async fn record_probe(&self, duty: Duty, probes: &mut Probes, result: Result<(), String>) {
        probes.record(result.is_ok());
        self.raft.set_can_do(duty, probes.can_do());
        let (worker, id, kind) = match duty {
            Duty::Mail => (Worker::Mail, "this node's test of the mail server", Kind::EmailFailing),
            Duty::Backups => {
                (Worker::Backups, "this node's test of the backups' location", Kind::BackupFailing)
            }
        };
        let result = result.map_err(|why| Failed::outage(why).reported_as(Some(kind)));
        let _ = self.run_item(worker, id, std::future::ready(result)).await;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Each letter is ten seconds: a probe that succeeds or fails, or none. Returns the reports.
    async fn reports(results: &str) -> String {
        let mut probes = Probes::default();
        let mut reports = String::new();
        for result in results.chars() {
            if result != '.' {
                probes.record(result == '+');
            }
            reports.push(probes.can_do().map_or('.', |can_do| if can_do { '+' } else { '-' }));
            tokio::time::advance(PROBE_INTERVAL).await;
        }
        reports
    }

    #[tokio::test(start_paused = true)]
    async fn only_a_minute_of_failures_or_a_recent_success_after_a_healthy_minute_counts() {
        for [results, expected] in [
            ["+......", "++++..."],
            ["--------+++++++", "......--.....++"],
            ["-----+-----+---", "..............."],
            ["+-........", "+........."],
        ] {
            assert_eq!(reports(results).await, expected, "{results}");
        }
    }
}
