//! Selects the denied requests to record in the audit trail. A client can send any number of them,
//! and every record is an entry of a replicated log. So the first request of a kind is recorded at
//! once, later ones are counted and reported with the next record, and the number of records per
//! minute is limited.

use std::collections::HashMap;
use std::time::{Duration, Instant};

use boxoffice_ledger::ids::UserId;
use parking_lot::Mutex;

/// Shortest time between two records of the same account and route.
const RECORD_INTERVAL: Duration = Duration::from_secs(600);

/// Most records of one node per minute.
const PER_MINUTE: u32 = 20;

/// Most kinds of denied requests that are tracked. Further kinds are not recorded until tracked
/// ones expire.
const KINDS_MAX: usize = 4096;

/// Method and path.
type Endpoint = (&'static str, &'static str);

type Kind = (UserId, Endpoint);

/// The denied requests that a node tracks.
#[derive(Default)]
pub struct Denials {
    inner: Mutex<Inner>,
}

#[derive(Default)]
struct Inner {
    kinds: HashMap<Kind, DenialCount>,
    minute: Option<(Instant, u32)>,
}

struct DenialCount {
    noted: Option<Instant>,
    /// Denied requests since then.
    times: u32,
}

impl Denials {
    /// Counts a denied request. If a record is due, returns the number of requests since the last
    /// one.
    pub fn add(&self, user: UserId, endpoint: Endpoint, now: Instant) -> Option<u32> {
        let mut inner = self.inner.lock();
        let kind = (user, endpoint);
        if inner.kinds.len() >= KINDS_MAX && !inner.kinds.contains_key(&kind) {
            inner.kinds.retain(|_, seen| {
                seen.noted.is_some_and(|noted| now.duration_since(noted) < RECORD_INTERVAL)
            });
            if inner.kinds.len() >= KINDS_MAX {
                return None;
            }
        }

        let seen = inner.kinds.entry(kind).or_insert(DenialCount { noted: None, times: 0 });
        seen.times = seen.times.saturating_add(1);
        let times = seen.times;
        let is_due = seen.noted.is_none_or(|noted| now.duration_since(noted) >= RECORD_INTERVAL);
        if !is_due || !inner.take_record(now) {
            return None;
        }
        inner.kinds.insert(kind, DenialCount { noted: Some(now), times: 0 });
        Some(times)
    }
}

impl Inner {
    /// Takes one of this minute's records. `false` if none is left.
    fn take_record(&mut self, now: Instant) -> bool {
        let (since, used) = self
            .minute
            .filter(|(since, _)| now.duration_since(*since) < Duration::from_secs(60))
            .unwrap_or((now, 0));
        self.minute = Some((since, used.saturating_add(1)));
        used < PER_MINUTE
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const ONE: Endpoint = ("POST", "/event");
    const OTHER: Endpoint = ("GET", "/status");

    #[test]
    fn the_first_is_recorded_and_the_next_are_counted() {
        let denials = Denials::default();
        let now = Instant::now();
        assert_eq!(denials.add(UserId(1), ONE, now), Some(1));
        assert!((0..50).all(|_| denials.add(UserId(1), ONE, now).is_none()));
        assert_eq!(denials.add(UserId(1), OTHER, now), Some(1), "another route");
        assert_eq!(denials.add(UserId(2), ONE, now), Some(1), "another account");
        assert_eq!(denials.add(UserId(1), ONE, now + RECORD_INTERVAL), Some(51));
    }

    #[test]
    fn a_flood_is_bounded() {
        let denials = Denials::default();
        let now = Instant::now();
        let noted = |at: Instant| {
            (0..10_000_u128).filter(|&user| denials.add(UserId(user), ONE, at).is_some()).count()
        };
        assert_eq!(noted(now), PER_MINUTE as usize);
        assert_eq!(noted(now + Duration::from_secs(59)), 0);
        assert_eq!(noted(now + Duration::from_secs(61)), PER_MINUTE as usize);
        assert!(denials.inner.lock().kinds.len() <= KINDS_MAX);
    }
}
