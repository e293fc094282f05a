//! Stripe's rate limits and latencies. The limits hold for every period of one second, without room
//! for bursts. Source: <https://docs.stripe.com/rate-limits>.

use std::collections::VecDeque;
use std::time::{Duration, Instant};

use super::call::Call;

const ACCOUNT_MAX: usize = 100;
const ENDPOINT_MAX: usize = 25;

/// The endpoints of the requests that were accepted in the last second.
#[derive(Default)]
pub struct Limiter(VecDeque<(Instant, String)>);

impl Limiter {
    /// Counts a request, unless it is beyond a limit.
    pub fn admit(&mut self, call: &Call) -> bool {
        self.0.retain(|(at, _)| at.elapsed() < Duration::from_secs(1));
        // A path is `/v1/RESOURCE/ID/ACTION`. All objects of a resource share an endpoint.
        let mut parts: Vec<&str> = call.path.split('/').collect();
        if let Some(id) = parts.get_mut(3) {
            *id = "ID";
        }
        let name = format!("{} {}", call.method, parts.join("/"));
        let same = self.0.iter().filter(|(_, other)| *other == name).count();
        let has_room = self.0.len() < ACCOUNT_MAX && same < ENDPOINT_MAX;
        self.0.extend(has_room.then(|| (Instant::now(), name)));
        has_room
    }
}

/// A random time from 300 to 1,500 ms.
pub fn latency() -> Duration {
    Duration::from_millis(300 + crate::entropy() as u64 % 1_201)
}
