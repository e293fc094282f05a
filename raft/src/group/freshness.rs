//! How stale this node's state of a group is, and when a quorum was last known to follow the
//! group's leader.

use parking_lot::Mutex;
use tokio::time::Instant;

/// What a leader knew at one moment.
#[derive(Clone, Copy, Debug)]
pub struct Report {
    /// A quorum followed the leader at this moment, so no other node had committed anything.
    pub confirmed: Instant,
    /// The last entry committed by then. A new leader does not know it until it has committed an
    /// entry itself.
    pub committed: Option<u64>,
}

#[derive(Default)]
pub struct Freshness(Mutex<State>);

#[derive(Default)]
struct State {
    confirmed: Option<Instant>,
    /// All entries that were committed at this moment are applied here.
    current_at: Option<Instant>,
    /// A later moment, and the last entry committed by then, which is not applied here yet.
    awaited: Option<(Instant, u64)>,
}

impl Freshness {
    /// Records a leader's report. `applied` is the last entry that this node has applied.
    pub fn record_report(&self, report: Report, applied: u64) {
        let mut state = self.0.lock();
        state.confirmed = state.confirmed.max(Some(report.confirmed));
        state.reach(applied);
        match report.committed {
            Some(committed) if committed <= applied => {
                state.current_at = state.current_at.max(Some(report.confirmed))
            }
            // Keep the entry that is already awaited: it is applied first.
            Some(committed) if state.awaited.is_none() => {
                state.awaited = Some((report.confirmed, committed))
            }
            _ => {}
        }
    }

    /// When a quorum was last known to follow the leader.
    pub fn confirmed(&self) -> Option<Instant> {
        self.0.lock().confirmed
    }

    /// The latest moment whose committed entries are all applied here. `None` if that is not known
    /// since the start.
    pub fn current_at(&self, applied: u64) -> Option<Instant> {
        let mut state = self.0.lock();
        state.reach(applied);
        state.current_at
    }
}

impl State {
    fn reach(&mut self, applied: u64) {
        if let Some((at, _)) = self.awaited.take_if(|(_, committed)| *committed <= applied) {
            self.current_at = self.current_at.max(Some(at));
        }
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use super::*;

    #[test]
    fn state_ages_from_the_moment_whose_commits_are_all_applied() {
        let start = Instant::now();
        let at = |second| start + Duration::from_secs(second);
        let report = |second, committed| Report { confirmed: at(second), committed };
        let freshness = Freshness::default();
        freshness.record_report(report(1, None), 5);
        assert_eq!(
            (freshness.confirmed(), freshness.current_at(5)),
            (Some(at(1)), None),
            "a new leader does not know what is committed"
        );
        freshness.record_report(report(2, Some(5)), 5);
        assert_eq!(freshness.current_at(5), Some(at(2)));

        for second in 3..9 {
            freshness.record_report(report(second, Some(second * 10)), 5);
        }
        assert_eq!(
            (freshness.confirmed(), freshness.current_at(5)),
            (Some(at(8)), Some(at(2))),
            "contact alone makes nothing fresh"
        );
        assert_eq!(freshness.current_at(30), Some(at(3)), "the entry of second 3 was applied");
        freshness.record_report(report(9, Some(90)), 90);
        assert_eq!(freshness.current_at(90), Some(at(9)));
    }
}
