//! How long calls wait for their replies. A late reply still counts, and a lost call is noticed
//! soon. No single timeout does both, so a call that waits is followed by others.

use std::pin::pin;
use std::time::Duration;

use futures::StreamExt;
use futures::stream::FuturesUnordered;
use tokio::time::{sleep, timeout};

use super::{CallError, PeerClient};
use crate::env::Lane;
use crate::proto::{self, reply, request};

/// Timeout of a small call: a heartbeat, a vote or a ping.
pub const REPLY_MAX: Duration = Duration::from_secs(5);
/// Timeout of a call with bulk data. A megabyte needs that long at 14 kbit/s.
const TRANSFER_MAX: Duration = Duration::from_secs(600);
/// The interval between the probes that follow a call with bulk data.
const PROBE_INTERVAL: Duration = Duration::from_secs(1);
/// How long a peer may still work on such a call when a later probe has come back.
const HANDLING_MAX: Duration = Duration::from_secs(1);

/// Starts another attempt after each `interval`, without giving up the earlier ones. Returns the
/// result of the first that ends. Attempts are numbered from 0.
///
/// Source: hedged requests, in Dean and Barroso, "The Tail at Scale" (2013).
pub async fn hedged<F: Future>(interval: Duration, attempt: impl Fn(u32) -> F) -> F::Output {
    let mut first = pin!(attempt(0));
    if let Ok(result) = timeout(interval, &mut first).await {
        return result;
    }

    let mut later = FuturesUnordered::new();
    loop {
        later.push(attempt(later.len() as u32 + 1));
        tokio::select! {
            biased;
            result = &mut first => return result,
            Some(result) = later.next() => return result,
            () = sleep(interval) => {}
        }
    }
}

impl PeerClient {
    /// Calls a peer with a request or a reply that may be large. How long that takes depends on
    /// the bandwidth, and on all that is queued before it. A repetition would only queue behind the
    /// first copy. So the call is `Lost` only if a later probe on its lane has overtaken it.
    ///
    /// Source: TCP detects losses in the same way, see RFC 8985.
    pub(crate) async fn call_bulk(
        &self,
        to: u64,
        group: u32,
        lane: Lane,
        body: request::Body,
    ) -> Result<reply::Body, CallError> {
        let overtaken = async {
            sleep(PROBE_INTERVAL).await;
            self.record_slow(to);
            // A probe that fails shows that the connection is broken.
            let _ = Box::pin(hedged(PROBE_INTERVAL, |_| self.probe(to, lane))).await;
            sleep(HANDLING_MAX).await;
        };
        tokio::select! {
            biased;
            response = self.call(to, group, lane, body, TRANSFER_MAX) => response,
            () = overtaken => Err(CallError::Lost("a later call has ended first".to_owned())),
        }
    }

    /// The smallest call, which a peer of any version answers at once.
    pub(crate) async fn probe(&self, to: u64, lane: Lane) -> Result<(), CallError> {
        let body = request::Body::Discover(proto::Discover {});
        self.call(to, 0, lane, body, TRANSFER_MAX).await.map(drop)
    }
}

#[cfg(test)]
mod tests {
    use tokio::time::Instant;

    use super::*;

    #[tokio::test(start_paused = true)]
    async fn a_late_attempt_counts_and_a_lost_one_costs_one_interval() {
        // How long each attempt takes, the one that wins, and when; in milliseconds.
        for (times, winner, after) in [
            ([30, 30, 30], 0, 30),
            ([250, 250, 250], 0, 250),
            ([9_000, 30, 30], 1, 130),
            ([9_000, 9_000, 30], 2, 230),
        ] {
            let begun = Instant::now();
            let attempt = async |number: u32| {
                sleep(Duration::from_millis(times[number as usize])).await;
                number
            };
            assert_eq!(hedged(Duration::from_millis(100), attempt).await, winner);
            assert_eq!(begun.elapsed(), Duration::from_millis(after));
        }
    }
}
