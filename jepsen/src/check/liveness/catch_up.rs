//! A node that returns over a narrow link catches up about as fast as the link allows, and is sent
//! little twice.

use std::time::Duration;

use serde::{Deserialize, Serialize};

use crate::check::{Anomaly, Verdict};

/// The record of a [`CatchUp`].
pub const CAUGHT_UP: &str = "catch-up";
/// The time for a node to start, and to apply what it has received.
const START: Duration = Duration::from_secs(15);

/// The return of a node.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct CatchUp {
    pub node: u64,
    pub lacked_bytes: u64,
    pub bits_per_s: u64,
    /// From its start until it had caught up, or its time was over.
    pub received_bytes: u64,
    /// `None` if it had not caught up after [`Self::time_max`].
    pub took: Option<Duration>,
}

impl CatchUp {
    pub fn time_max(&self) -> Duration {
        START + 2 * self.transfer_time()
    }

    pub(super) fn check(&self) -> Verdict {
        let is_late = self.took.is_none_or(|took| took > self.time_max());
        // The margin is for heartbeats, for new entries and for the framing.
        let is_wasteful = self.received_bytes > self.lacked_bytes * 3 / 2;
        let found = [("node_stays_behind", is_late), ("backlog_sent_again", is_wasteful)];
        let names = found.into_iter().filter(|(_, is_found)| *is_found);
        let anomalies = names.map(|(name, _)| Anomaly::new(name, self.figures(), Vec::new()));
        Verdict { anomalies: anomalies.collect(), ..Verdict::default() }
    }

    pub(super) fn figures(&self) -> String {
        let [lacked, received] =
            [self.lacked_bytes, self.received_bytes].map(|bytes| bytes as f64 / 1e6);
        let end = match self.took {
            Some(took) => format!("caught up in {:.1} s", took.as_secs_f64()),
            None => format!("was still behind after {:.1} s", self.time_max().as_secs_f64()),
        };
        format!(
            "node {} lacked {lacked:.1} MB, which take {:.1} s; it received {received:.1} MB, \
             and {end}",
            self.node,
            self.transfer_time().as_secs_f64()
        )
    }

    fn transfer_time(&self) -> Duration {
        Duration::from_millis(self.lacked_bytes * 8000 / self.bits_per_s.max(1))
    }
}
