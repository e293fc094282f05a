//! The round trips to the peers, measured with pings. They are only compared with each other, so
//! a distance that all nodes share makes none of them slow.

use std::collections::{BTreeMap, VecDeque};
use std::time::Duration;

use boxoffice_cluster_config::groups::CATALOG;
use boxoffice_cluster_config::ids::NodeId;
use parking_lot::Mutex;
use tokio::time::Instant;

use super::PeerClient;

/// A round trip is the median of this many pings, so that retransmissions and pauses do not count.
const SAMPLES: usize = 7;
/// A peer that has not responded for this long has no round trip.
const SAMPLES_TTL: Duration = Duration::from_secs(10);
/// A round trip that exceeds another by less is never much longer. The zones of a region and the
/// delays of a busy node stay below it.
const MARGIN: Duration = Duration::from_millis(100);

/// The way to one peer.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct RoundTrip {
    /// The median of the last pings.
    pub time: Duration,
    /// Whether that is much longer than this node needs to reach a majority.
    pub is_slow: bool,
}

/// Whether `time` is more than twice as long as `usual`, and longer by more than 100 ms.
pub(crate) fn is_much_longer(time: Duration, usual: Duration) -> bool {
    time > usual + usual.max(MARGIN)
}

/// The last pings of each peer, oldest first: when they came back, and how long they took.
#[derive(Default)]
pub(super) struct Samples(Mutex<BTreeMap<u64, VecDeque<(Instant, Duration)>>>);

impl Samples {
    fn record(&self, node: u64, time: Duration) {
        let mut all = self.0.lock();
        let samples = all.entry(node).or_default();
        samples.push_back((Instant::now(), time));
        samples.retain(|(at, _)| at.elapsed() <= SAMPLES_TTL);
        if samples.len() > SAMPLES {
            samples.pop_front();
        }
    }

    fn median(&self, node: u64) -> Option<Duration> {
        let all = self.0.lock();
        let recent = all.get(&node)?.iter().filter(|(at, _)| at.elapsed() <= SAMPLES_TTL);
        let mut times: Vec<Duration> = recent.map(|(_, time)| *time).collect();
        times.sort_unstable();
        times.get(times.len().saturating_sub(1) / 2).copied()
    }
}

impl PeerClient {
    /// Records that a peer has responded to a ping after this time, however late.
    pub(crate) fn record_round_trip(&self, node: u64, time: Duration) {
        self.round_trips.record(node, time);
        if self.is_late(time) {
            self.record_slow(node);
        }
    }

    /// Zero for a peer that has not responded recently.
    pub(crate) fn round_trip(&self, node: u64) -> Duration {
        self.round_trips.median(node).unwrap_or_default()
    }

    /// The time until a majority of the data nodes has responded to this node. `None` if too few
    /// of them respond.
    pub(crate) fn majority_round_trip(&self) -> Option<Duration> {
        let nodes = self.book.current().data_nodes(CATALOG);
        let time_to = |node: &NodeId| match node.0 == self.node {
            true => Some(Duration::ZERO),
            false => self.round_trips.median(node.0),
        };
        let mut times: Vec<Duration> = nodes.iter().filter_map(time_to).collect();
        times.sort_unstable();
        times.get(nodes.len() / 2).copied()
    }

    /// The peers that have responded in the last ten seconds, however late.
    pub(crate) fn round_trips(&self) -> BTreeMap<NodeId, RoundTrip> {
        let of_peer = |node| {
            let time = self.round_trips.median(node)?;
            Some((NodeId(node), RoundTrip { time, is_slow: self.is_late(time) }))
        };
        self.others().filter_map(of_peer).collect()
    }

    fn is_late(&self, time: Duration) -> bool {
        self.majority_round_trip().is_some_and(|usual| is_much_longer(time, usual))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test(start_paused = true)]
    async fn the_median_follows_a_lasting_change_and_ignores_single_late_pings() {
        let samples = Samples::default();
        let mut medians = Vec::new();
        for ms in [2, 900, 2, 2, 400, 2, 2, 2, 150, 150, 150, 150] {
            tokio::time::advance(Duration::from_secs(1)).await;
            samples.record(2, Duration::from_millis(ms));
            medians.push(samples.median(2).unwrap().as_millis());
        }
        assert_eq!(medians, [2, 2, 2, 2, 2, 2, 2, 2, 2, 2, 150, 150]);

        tokio::time::advance(SAMPLES_TTL * 2).await;
        assert_eq!(samples.median(2), None);
    }

    #[test]
    fn zones_and_shared_distances_are_not_much_longer() {
        for (ms, usual_ms, expected) in
            [(30, 1, false), (80, 2, false), (150, 30, true), (350, 200, false), (450, 200, true)]
        {
            let [time, usual] = [ms, usual_ms].map(Duration::from_millis);
            assert_eq!(is_much_longer(time, usual), expected, "{ms} ms against {usual_ms} ms");
        }
    }
}
