//! Cluster time with wrong, missing and corrected clocks.

use std::sync::atomic::{AtomicU64, Ordering};

use super::*;

struct SetClock(AtomicU64);

impl WallClock for SetClock {
    fn now_us(&self) -> u64 {
        self.0.load(Ordering::Relaxed)
    }
}

const DAY_US: u64 = 86_400_000_000;

#[tokio::test(start_paused = true)]
async fn one_wrong_clock_in_three_is_outvoted() {
    let own = Arc::new(SetClock(AtomicU64::new(10 * DAY_US)));
    let time = ClusterTime::new(own, 3);
    time.report(2, 5 * DAY_US, 0, Duration::ZERO);
    time.report(3, 5 * DAY_US + 10, 0, Duration::ZERO);
    time.correct();
    assert_eq!(time.now_us(), 5 * DAY_US + 10);
}

#[tokio::test(start_paused = true)]
async fn late_reports_do_not_move_the_time() {
    let time = ClusterTime::new(Arc::new(SetClock(AtomicU64::new(DAY_US))), 3);
    [2, 3].into_iter().for_each(|node| time.report(node, DAY_US, DAY_US, Duration::ZERO));
    time.correct();
    // The requests were slow, and the responses quick.
    [2, 3].into_iter().for_each(|node| time.report(node, DAY_US, DAY_US, Duration::from_secs(3)));
    time.correct();
    tokio::time::advance(Duration::from_secs(1)).await;
    assert_eq!(time.now_us(), DAY_US + 1_000_000);
}

#[tokio::test(start_paused = true)]
async fn two_wrong_clocks_in_five_are_outvoted_even_when_only_three_are_heard() {
    let time = ClusterTime::new(Arc::new(SetClock(AtomicU64::new(9 * DAY_US))), 5);
    tokio::time::advance(STARTUP_WAIT).await;
    time.report(2, 9 * DAY_US, 0, Duration::ZERO);
    time.correct();
    assert!(!time.is_agreed(), "two of five are no quorum");
    time.report(3, 5 * DAY_US, 0, Duration::ZERO);
    time.correct();
    assert_eq!((time.is_agreed(), time.now_us()), (true, 5 * DAY_US));
}

#[tokio::test(start_paused = true)]
async fn an_own_clock_that_is_behind_does_not_count_because_another_one_was_heard_first() {
    let start = || ClusterTime::new(Arc::new(SetClock(AtomicU64::new(4 * DAY_US))), 3);
    let time = start();
    time.report(2, 5 * DAY_US, 0, Duration::ZERO);
    time.correct();
    assert!(!time.is_agreed(), "which one of two is wrong cannot be known");
    time.report(3, 5 * DAY_US, 0, Duration::ZERO);
    time.correct();
    assert_eq!((time.is_agreed(), time.now_us()), (true, 5 * DAY_US));
    // If the third one does not respond, two are enough.
    let time = start();
    tokio::time::advance(STARTUP_WAIT).await;
    time.report(2, 5 * DAY_US + STARTUP_WAIT.as_micros() as u64, 0, Duration::ZERO);
    time.correct();
    assert_eq!((time.is_agreed(), time.now_us()), (true, 4 * DAY_US));
}

#[tokio::test(start_paused = true)]
async fn a_leader_begins_with_the_earliest_clock_of_its_quorum_if_most_members_stay_away() {
    let time = ClusterTime::new(Arc::new(SetClock(AtomicU64::new(9 * DAY_US))), 9);
    time.report(2, 5 * DAY_US, 0, Duration::ZERO);
    assert!(!time.agree_among_voters(3), "the others may still come");
    tokio::time::advance(QUORUM_WAIT).await;
    time.report(2, 5 * DAY_US, 0, Duration::ZERO);
    time.correct();
    assert!(
        !time.is_agreed() && !time.agree_among_voters(5),
        "two are no quorum of nine or of five"
    );
    assert_eq!((time.agree_among_voters(3), time.now_us()), (true, 5 * DAY_US));
}

/// Otherwise the two remaining nodes of three would refuse each other's timestamps for good.
#[tokio::test(start_paused = true)]
async fn a_restarted_node_uses_the_others_time_despite_a_wrong_clock_and_a_missing_node() {
    for own_us in [4 * DAY_US, 6 * DAY_US] {
        let time = ClusterTime::new(Arc::new(SetClock(AtomicU64::new(own_us))), 3);
        tokio::time::advance(STARTUP_WAIT).await;
        time.report(2, 5 * DAY_US, 5 * DAY_US + 10, Duration::ZERO);
        time.correct();
        let expected_us = if own_us < 5 * DAY_US { 5 * DAY_US } else { 5 * DAY_US + 10 };
        assert!(time.is_agreed() && time.now_us().abs_diff(expected_us) <= 10, "{}", time.now_us());
    }
}

/// All clocks of a paused machine stand still, and it may take hours until they are corrected. The
/// third node is away.
#[tokio::test(start_paused = true)]
async fn of_two_nodes_the_one_that_was_paused_catches_up_with_the_other() {
    const PAUSE_US: i64 = 600_000_000;
    for (other_is_ahead_us, expected_ms) in [(PAUSE_US, PAUSE_US / 1000), (-PAUSE_US, 0)] {
        let node = Members::new(3);
        node.pings(3, &[0, 0, 0]).await;
        for _ in 0..20 {
            tokio::time::advance(Duration::from_secs(1)).await;
            node.own.0.store(node.real_us() as u64, Ordering::Relaxed);
            let other_us = (node.real_us() + other_is_ahead_us) as u64;
            node.time.report(2, other_us, other_us, Duration::ZERO);
            node.time.correct();
        }
        assert_eq!(node.ahead_ms(), expected_ms);
    }
}

#[tokio::test(start_paused = true)]
async fn a_peer_cannot_set_a_time_that_the_clocks_rule_out() {
    let time = ClusterTime::new(Arc::new(SetClock(AtomicU64::new(5 * DAY_US))), 3);
    time.report(2, 5 * DAY_US, 9 * DAY_US, Duration::ZERO);
    time.report(3, 5 * DAY_US, 9 * DAY_US, Duration::ZERO);
    time.correct();
    assert_eq!(time.now_us(), 5 * DAY_US);
}

#[tokio::test(start_paused = true)]
async fn without_a_quorum_time_follows_the_monotonic_clock() {
    let own = Arc::new(SetClock(AtomicU64::new(DAY_US)));
    let time = ClusterTime::new(own.clone(), 3);
    time.report(2, DAY_US, 0, Duration::ZERO);
    time.correct();
    own.0.store(9 * DAY_US, Ordering::Relaxed);
    tokio::time::advance(Duration::from_secs(10)).await;
    time.correct();
    assert_eq!(time.now_us(), DAY_US + 10_000_000);
}

const HOUR_US: u64 = 3_600_000_000;

/// A node and the clocks of its peers.
struct Members {
    own: Arc<SetClock>,
    time: ClusterTime,
    begun: Instant,
}

impl Members {
    fn new(members: usize) -> Self {
        let own = Arc::new(SetClock(AtomicU64::new(0)));
        Self { time: ClusterTime::new(own.clone(), members), own, begun: Instant::now() }
    }

    fn real_us(&self) -> i64 {
        (10 * DAY_US) as i64 + self.begun.elapsed().as_micros() as i64
    }

    /// Runs one round of pings per second. `clocks` are the offsets of the members' clocks from the
    /// real time, in microseconds.
    async fn pings(&self, seconds: u64, clocks: &[i64]) {
        for _ in 0..seconds {
            tokio::time::advance(Duration::from_secs(1)).await;
            self.own.0.store((self.real_us() + clocks[0]) as u64, Ordering::Relaxed);
            for (peer, offset_us) in (2..).zip(&clocks[1..]) {
                self.time.report(peer, (self.real_us() + offset_us) as u64, 0, Duration::ZERO);
            }
            self.time.correct();
        }
    }

    /// How far cluster time is ahead, in milliseconds.
    fn ahead_ms(&self) -> i64 {
        (self.time.now_us() as i64 - self.real_us()) / 1000
    }
}

#[tokio::test(start_paused = true)]
async fn time_follows_corrected_clocks_within_a_minute_in_both_directions() {
    for wrong_us in
        [8 * HOUR_US as i64, -(8 * HOUR_US as i64), 40 * DAY_US as i64, 3_000_000, -900_000]
    {
        for members in [1, 2, 3, 5] {
            let cluster = Members::new(members);
            cluster.pings(3, &vec![wrong_us; members]).await;
            assert_eq!(cluster.ahead_ms(), wrong_us / 1000, "{members} members");
            cluster.pings(60, &vec![0; members]).await;
            assert_eq!(cluster.ahead_ms(), 0, "{members} members that were {wrong_us} us ahead");
        }
    }
}

#[tokio::test(start_paused = true)]
async fn one_wrong_clock_in_three_never_moves_the_time() {
    for wrong_us in [8 * HOUR_US as i64, -(8 * HOUR_US as i64)] {
        let cluster = Members::new(3);
        cluster.pings(3, &[0, 0, 0]).await;
        cluster.pings(60, &[wrong_us, 0, 0]).await;
        assert_eq!(cluster.ahead_ms(), 0, "its own");
        cluster.pings(60, &[0, wrong_us, 0]).await;
        assert_eq!(cluster.ahead_ms(), 0, "a peer's");
        // The third node has stopped. If two clocks disagree, neither is trusted.
        cluster.pings(60, &[0, wrong_us]).await;
        assert_eq!(cluster.ahead_ms(), 0, "a peer's, and the third one is away");
        cluster.pings(60, &[wrong_us, 0]).await;
        assert_eq!(cluster.ahead_ms(), 0, "its own, and the third one is away");
    }
}

#[tokio::test(start_paused = true)]
async fn a_small_or_short_difference_is_slewed() {
    let cluster = Members::new(1);
    cluster.pings(1, &[0]).await;
    cluster.pings(1, &[500_000]).await;
    cluster.pings(1, &[500_000]).await;
    assert_eq!(cluster.ahead_ms(), 50);
    cluster.pings(20, &[500_000]).await;
    assert_eq!(cluster.ahead_ms(), 500);
    cluster.pings(3, &[HOUR_US as i64]).await;
    assert!((500..700).contains(&cluster.ahead_ms()), "{}", cluster.ahead_ms());
}

#[tokio::test(start_paused = true)]
async fn a_stamp_far_ahead_is_refused_and_others_are_remembered() {
    let cluster = Members::new(3);
    cluster.pings(3, &[0, 0, 0]).await;
    let now_us = cluster.real_us() as u64;
    assert!(cluster.time.observe(now_us + 900_000) && cluster.time.observe(now_us + 5));
    assert_eq!(cluster.time.observed_us(), now_us + 900_000);
    assert!(!cluster.time.observe(now_us + 1_100_000));
    assert_eq!((cluster.time.observed_us(), cluster.time.refused()), (now_us + 900_000, 1));
    // After time was set back, earlier observations have no effect.
    cluster.pings(10, &[-(HOUR_US as i64); 3]).await;
    assert_eq!(cluster.time.observed_us(), 0);
    let now_us = cluster.real_us() as u64 - HOUR_US;
    assert!(cluster.time.observe(now_us));
    assert_eq!(cluster.time.observed_us(), now_us);
}

/// While clocks are corrected, the effect of an entry in another group waits until it can get a
/// later stamp.
#[tokio::test(start_paused = true)]
async fn a_node_catches_up_with_a_stamp_that_was_a_little_ahead() {
    let cluster = Members::new(1);
    cluster.pings(1, &[0]).await;
    for (ahead_us, is_seen) in [(3_000_000, true), (HOUR_US, false)] {
        let begun = Instant::now();
        let cause_us = cluster.time.now_us() + ahead_us;
        assert!(!cluster.time.observe(cause_us));
        cluster.time.catch_up().await;
        assert_eq!(
            (cluster.time.observed_us() == cause_us, begun.elapsed() > SLEW_MAX),
            (is_seen, is_seen)
        );
    }
}
