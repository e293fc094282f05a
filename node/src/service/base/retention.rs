//! The time by which data is deleted for good. Wall time alone must not decide that: all clocks can
//! be a year ahead for a minute.
//!
//! Steady time cannot jump, but it falls behind whenever the cluster is down. So this is steady
//! time, plus as much of the lead of wall time as this node has seen for a whole day. A file
//! keeps what it has seen, because the lead of an old outage lasts for ever. A new node begins
//! with what its peers trust, and a restored one at the time of the cut.

use std::fs;
use std::sync::Arc;
use std::time::Duration;

use boxoffice_cluster_config::groups::CATALOG;
use boxoffice_ledger::time::{Steady, Timestamp};
use futures::future::join_all;
use tokio::time::Instant;

use super::context::linearizable;
use super::workers::{PAUSE, context};
use crate::process::blocking::blocking;
use crate::service::Service;

/// Nobody runs a shop for this long without noticing a wrong date.
const TRUSTED_AFTER: Duration = Duration::from_secs(24 * 60 * 60);
const SAVE_EVERY: Duration = Duration::from_mins(10);

/// Leads of wall time over steady time, in microseconds.
#[derive(Default)]
pub struct RetentionClock {
    trusted_us: i64,
    /// The smallest lead of the present day, and when that day began.
    today: Option<(i64, Instant)>,
    /// How much of the present day earlier runs of this node have seen.
    seen_before: Duration,
}

impl RetentionClock {
    fn now(&mut self, wall: Timestamp, steady: Steady) -> Timestamp {
        let lead_us = wall.0 as i64 - steady.0 as i64;
        let (least_us, since) = self.today.get_or_insert((lead_us, Instant::now()));
        *least_us = lead_us.min(*least_us);
        if self.seen_before + since.elapsed() >= TRUSTED_AFTER {
            self.trusted_us = *least_us;
            self.today = Some((lead_us, Instant::now()));
            self.seen_before = Duration::ZERO;
        }
        wall.min(Timestamp(steady.0.saturating_add_signed(self.trusted_us)))
    }

    /// The content of the file: the trusted lead, today's smallest lead, and the seconds of today.
    fn to_text(&self) -> Option<String> {
        let (least_us, since) = self.today?;
        let seen_s = (self.seen_before + since.elapsed()).as_secs();
        Some(format!("{} {least_us} {seen_s}\n", self.trusted_us))
    }

    fn from_text(text: &str) -> Option<Self> {
        let numbers = text.strip_suffix('\n')?.split(' ').map(|number| number.parse().ok());
        let [trusted_us, least_us, seen_s] = numbers.collect::<Option<Vec<i64>>>()?[..] else {
            return None;
        };
        let seen_before = Duration::from_secs(seen_s.try_into().ok()?);
        Some(Self { trusted_us, today: Some((least_us, Instant::now())), seen_before })
    }
}

/// Reads the clock on every node, so that a new leader has seen the lead too, and stores it.
/// Without the file, the clock is only late.
pub async fn keep(service: Arc<Service>) {
    let file = service.base.retention_file.clone();
    let stored = blocking(move || fs::read_to_string(file)).await;
    if let Some(clock) = stored.ok().as_deref().and_then(RetentionClock::from_text) {
        *service.base.retention.lock() = clock;
    }
    // Until then, the catalog may lack members, and its steady time may be old.
    while service.barrier(linearizable(context()), CATALOG).await.is_err() {
        tokio::time::sleep(PAUSE).await;
    }
    let mut ticks = tokio::time::interval(SAVE_EVERY);
    ticks.set_missed_tick_behavior(tokio::time::MissedTickBehavior::Delay);
    loop {
        ticks.tick().await;
        if service.trusted_lead_us() == 0 {
            let inherited_us = inherited_lead_us(&service).await;
            service.base.retention.lock().trusted_us = inherited_us;
        }
        service.retention_clock();
        let Some(text) = service.base.retention.lock().to_text() else { continue };
        let file = service.base.retention_file.clone();
        let new = file.with_extension("tmp");
        let saved = blocking(move || fs::write(&new, text).and_then(|()| fs::rename(new, file)));
        if let Err(error) = saved.await {
            tracing::warn!(%error, "failed to store the retention clock");
        }
    }
}

/// The largest lead that this node need not see for itself: one that a peer trusts, or the one that
/// reaches the cut of a restore. That time has passed, or the restore would have been refused.
async fn inherited_lead_us(service: &Service) -> i64 {
    let recovery = service.replicas.catalog.read().backup_status().recovery;
    let of_cut = recovery.map(|one| one.cut_at.0 as i64 - service.steady(CATALOG).0 as i64);
    let ask = |node| service.ask_node(context(), CATALOG, node).trusted_lead_us();
    let responses = join_all(service.settled_replicas(CATALOG).into_iter().map(ask)).await;
    responses.into_iter().flatten().map(|read| read.value).chain(of_cut).fold(0, i64::max)
}

impl Service {
    /// How far the retention clock may be ahead of steady time, in microseconds.
    pub fn trusted_lead_us(&self) -> i64 {
        self.base.retention.lock().trusted_us
    }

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
    async fn restarts_keep_the_trusted_lead_and_the_hours_that_were_seen() {
        let mut clock = RetentionClock::default();
        // One line for every twelve hours, and a restart after each.
        for (wall, expected) in [(130, 100), (130, 100), (130, 130), (9000, 130), (130, 130)] {
            assert_eq!(clock.now(Timestamp(wall), Steady(100)), Timestamp(expected), "at {wall}");
            tokio::time::advance(TRUSTED_AFTER / 2).await;
            let text = clock.to_text().unwrap();
            assert!((0..text.len()).all(|cut| RetentionClock::from_text(&text[..cut]).is_none()));
            clock = RetentionClock::from_text(&text).unwrap();
        }
    }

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
