//! The incarnation of the cluster that a node's data belongs to. A restore starts the next
//! incarnation. Unlike cluster ids, incarnations are ordered, so that positions from before a
//! restore can be recognized.

use std::sync::atomic::{AtomicU64, Ordering::Relaxed};

/// The incarnation of this node's data, once there is any. A snapshot contains it; a log without a
/// snapshot belongs to the first incarnation.
#[derive(Debug, Default)]
pub struct Incarnation {
    /// The incarnation plus one, as it is sent to peers. 0: there is no data yet.
    wire: AtomicU64,
}

impl Incarnation {
    /// Sets the incarnation, unless it is already known.
    pub fn set_once(&self, incarnation: u64) {
        let _ = self.wire.compare_exchange(0, incarnation.saturating_add(1), Relaxed, Relaxed);
    }

    /// Adopts the incarnation that a peer sent if it is that of a restored cluster, unless this
    /// node has data. So a node that joins knows it before its first snapshot.
    pub fn adopt(&self, wire: u64) {
        if wire > 1 {
            self.set_once(wire - 1);
        }
    }

    /// The number of the incarnation, as it is part of every position.
    pub fn number(&self) -> u64 {
        self.to_wire().saturating_sub(1)
    }

    /// The number that is sent to peers.
    pub fn to_wire(&self) -> u64 {
        self.wire.load(Relaxed)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_first_known_incarnation_stays() {
        let blank = Incarnation::default();
        let first = Incarnation::default();
        let second = Incarnation::default();
        first.set_once(0);
        second.set_once(1_700_000_000);
        second.set_once(5);
        assert_eq!([&blank, &first, &second].map(Incarnation::number), [0, 0, 1_700_000_000]);
        blank.adopt(second.to_wire());
        first.adopt(second.to_wire());
        assert_eq!([&blank, &first].map(Incarnation::number), [1_700_000_000, 0]);
    }
}
