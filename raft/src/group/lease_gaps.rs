//! The gaps in a leader's lease, as a follower sees them.
//!
//! openraft renews the lease once for each round trip, from the time at which it asked. So a leader
//! that is more than half a lease away from its quorum refuses writes for a part of each one.

use std::time::Duration;

use tokio::time::Instant;

#[derive(Default)]
pub struct LeaseGaps {
    is_in_gap: bool,
    /// When the last two gaps began, the later one last.
    began: [Option<Instant>; 2],
}

impl LeaseGaps {
    /// Records whether the leader had its lease when it sent a message.
    pub fn record(&mut self, has_lease: bool) {
        if !has_lease && !self.is_in_gap {
            self.began = [self.began[1], Some(Instant::now())];
        }
        self.is_in_gap = !has_lease;
    }

    pub fn has_two_within(&self, time: Duration) -> bool {
        self.began[0].is_some_and(|at| at.elapsed() < time)
    }
}
