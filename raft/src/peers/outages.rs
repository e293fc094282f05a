//! Tracks unreachable peers, so that the start and the end of each outage are logged once.

use std::collections::BTreeMap;
use std::time::Duration;

use tokio::time::Instant;

/// A peer that has not responded for this long is unreachable.
const AWAY_AFTER: Duration = Duration::from_secs(3);

pub struct PeerLog {
    begun: Instant,
    peers: BTreeMap<u64, Peer>,
}

struct Peer {
    responded: Instant,
    is_away: bool,
}

/// A change that should be logged.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Change {
    /// The peer has stopped responding, or has never responded.
    Gone,
    /// The peer responds again, after this time.
    Back(Duration),
}

impl PeerLog {
    /// Peers have until `AWAY_AFTER` from now to give their first response.
    pub fn new() -> Self {
        Self { begun: Instant::now(), peers: BTreeMap::new() }
    }

    /// Records whether a peer responded to a ping, and returns the change, if there is one.
    pub fn record_ping(&mut self, peer: u64, responded: bool) -> Option<Change> {
        let peer = self.peers.entry(peer).or_insert(Peer { responded: self.begun, is_away: false });
        let silence = peer.responded.elapsed();
        if responded {
            peer.responded = Instant::now();
            return std::mem::take(&mut peer.is_away).then_some(Change::Back(silence));
        }
        let is_new = silence > AWAY_AFTER && !peer.is_away;
        peer.is_away |= is_new;
        is_new.then_some(Change::Gone)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test(start_paused = true)]
    async fn an_outage_of_a_peer_is_logged_twice() {
        let mut log = PeerLog::new();
        let mut said = Vec::new();
        for second in 0..120 {
            said.extend(log.record_ping(2, !(10..100).contains(&second)));
            assert_eq!(log.record_ping(3, true), None);
            tokio::time::advance(Duration::from_secs(1)).await;
        }
        assert_eq!(said, [Change::Gone, Change::Back(Duration::from_secs(91))]);
    }
}
