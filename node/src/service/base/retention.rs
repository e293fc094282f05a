//! The time by which data is deleted for good. Wall time alone must not decide that: all clocks can
//! be a year ahead for a minute.
//!
//! Steady time cannot jump, but it falls behind whenever the cluster is down. So this is steady
//! time, plus as much of the lead of wall time as this node has seen for a whole day.

use std::time::Duration;

use boxoffice_cluster_config::groups::CATALOG;
use boxoffice_ledger::time::{Steady, Timestamp};
use tokio::time::Instant;

use crate::service::Service;

/// Nobody runs a shop for this long without noticing a wrong date.
const TRUSTED_AFTER: Duration = Duration::from_secs(24 * 60 * 60);

/// Leads of wall time over steady time, in microseconds.
#[derive(Default)]
pub struct RetentionClock {
    trusted_us: i64,
    /// The smallest lead of the present day, and when that day began.
    today: Option<(i64, Instant)>,
}

impl RetentionClock {
    fn now(&mut self, wall: Timestamp, steady: Steady) -> Timestamp {
        let lead_us = wall.0 as i64 - steady.0 as i64;
        let (least_us, since) = self.today.get_or_insert((lead_us, Instant::now()));
        *least_us = lead_us.min(*least_us);
        if since.elapsed() >= TRUSTED_AFTER {
            self.trusted_us = *least_us;
            self.today = Some((lead_us, Instant::now()));
        }
        wall.min(Timestamp(steady.0.saturating_add_signed(self.trusted_us)))
    }
}

impl Service {
    /// Use this instead of [`Service::clock`] to decide that something is old enough to be deleted,
    /// or ends for good. It is never later.
    pub fn retention_clock(&self) -> Timestamp {
        self.base.retention.lock().now(self.clock(), self.steady(CATALOG))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test(start_paused = true)]
    async fn a_lead_of_wall_time_counts_only_after_a_whole_day() {
        let mut clock = RetentionClock::default();
        // One line for every twelve hours.
        for (wall, expected) in
            [(9000, 100), (100, 100), (9000, 100), (130, 100), (130, 130), (9000, 130), (50, 50)]
        {
            assert_eq!(clock.now(Timestamp(wall), Steady(100)), Timestamp(expected), "at {wall}");
            tokio::time::advance(TRUSTED_AFTER / 2).await;
        }
    }
}
