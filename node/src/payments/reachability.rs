//! Whether this node reaches the payment provider.
//!
//! A call that fails or hangs only raises a doubt, because the cause may be one payment or the rate
//! limit. Probes then decide. Idle nodes have no evidence, so all nodes probe while one of them
//! does not reach the provider. That tells a fault of one node from an outage that all share.

#[cfg(test)]
mod tests;

use std::time::Duration;

use futures::StreamExt;
use futures::stream::FuturesUnordered;
use parking_lot::Mutex;
use tokio::time::{Instant, sleep, sleep_until, timeout};

use super::NoResponse;
use super::pacer::Pacer;

const POLL_INTERVAL: Duration = Duration::from_millis(250);
/// After this time without a response, a call raises a doubt, and a probe has failed.
const RESPONSE_TIME: Duration = Duration::from_secs(2);
/// The provider is unreachable after this many failed probes, with no response in between.
const FAILED_PROBES_MAX: usize = 3;
/// The time between probes during a doubt, and otherwise.
const DOUBT_INTERVAL: Duration = Duration::from_millis(500);
const PROBE_INTERVAL: Duration = Duration::from_secs(2);
/// How long a response counts as evidence. It must stay well below the 10 s after which a leader
/// yields, or a shared outage would move leaders.
const EVIDENCE_TIME: Duration = Duration::from_secs(6);
/// The longest wait for the probes of this node and its peers.
const VERDICT_TIME: Duration = Duration::from_secs(8);

/// What the other nodes report about the provider.
#[derive(Clone, Debug, Default)]
pub struct Peers {
    /// The reports of those that could make this node's calls. `None` = unknown.
    pub replicas: Vec<Option<bool>>,
    /// Whether any node of the cluster does not reach it.
    pub has_failure: bool,
}

/// What the result of a call says about the connection.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Evidence {
    Response,
    Doubt,
    /// The call may have sent no request.
    Nothing,
}

#[derive(Default)]
pub struct Reachability(Mutex<State>);

#[derive(Default)]
struct State {
    responded_at: Option<Instant>,
    /// The last response within [`RESPONSE_TIME`]. Only such a one makes this node fitter than
    /// another, so that a provider that is slow for all nodes moves nothing.
    reached_at: Option<Instant>,
    probed_at: Option<Instant>,
    is_in_doubt: bool,
    failed_probes: usize,
    /// `None` while probes are off.
    peers: Option<Peers>,
    isolated_since: Option<Instant>,
}

impl Reachability {
    /// Whether this node does not reach the provider, while one that could make its calls does.
    pub fn is_isolated(&self) -> bool {
        self.0.lock().is_isolated()
    }

    /// Zero if this node is not isolated.
    pub fn isolated_for(&self) -> Duration {
        self.0.lock().isolated_since.map_or(Duration::ZERO, |since| since.elapsed())
    }

    /// Waits until it is known whether a doubt is this node's own fault.
    pub async fn await_verdict(&self) {
        let began = Instant::now();
        while began.elapsed() < VERDICT_TIME && self.is_undecided() {
            sleep(POLL_INTERVAL).await;
        }
    }

    /// Runs a call, and records the evidence that `judge` finds in its result.
    ///
    /// # Errors
    /// Also if the call hangs while this node is isolated, so that another node can repeat it.
    pub async fn observe<T>(
        &self,
        call: impl Future<Output = Result<T, NoResponse>>,
        judge: fn(&T) -> Evidence,
    ) -> Result<T, NoResponse> {
        let began = Instant::now();
        let result = tokio::select! {
            biased;
            result = call => result,
            () = self.doubt_until_isolated() => Err(NoResponse),
        };
        match result.as_ref().map_or(Evidence::Doubt, judge) {
            Evidence::Response => self.0.lock().record_response(began),
            Evidence::Doubt => self.0.lock().is_in_doubt = true,
            Evidence::Nothing => {}
        }
        result
    }

    /// Sends the probes that are needed, for ever. `exchange` publishes whether this node reaches
    /// the provider, and returns the reports of the others, or `None` to turn probes off.
    pub async fn watch<F: Future<Output = Result<(), NoResponse>>>(
        &self,
        pacer: &Pacer,
        probe: impl Fn() -> F,
        exchange: impl Fn(Option<bool>) -> Option<Peers>,
    ) {
        let mut probes = FuturesUnordered::new();
        let mut next = Instant::now();
        loop {
            tokio::select! {
                biased;
                Some(()) = probes.next(), if !probes.is_empty() => {}
                () = sleep_until(next) => next = Instant::now() + POLL_INTERVAL,
            }
            let own = self.0.lock().report();
            let peers = exchange(own);

            let mut state = self.0.lock();
            state.record_peers(peers);
            if probes.len() < FAILED_PROBES_MAX && state.is_probe_due() {
                state.probed_at = Some(Instant::now());
                probes.push(self.send_probe(pacer, probe()));
            }
        }
    }

    async fn send_probe(&self, pacer: &Pacer, probe: impl Future<Output = Result<(), NoResponse>>) {
        pacer.acquire("probe", true).await;
        let began = Instant::now();
        let result = timeout(RESPONSE_TIME, probe).await;

        let mut state = self.0.lock();
        if matches!(result, Ok(Ok(()))) {
            state.record_response(began);
        } else if state.responded_at.is_none_or(|at| at < began) {
            state.is_in_doubt = true;
            state.failed_probes += 1;
        }
    }

    async fn doubt_until_isolated(&self) {
        sleep(RESPONSE_TIME).await;
        while !self.is_isolated() {
            self.0.lock().doubt_if_silent();
            sleep(POLL_INTERVAL).await;
        }
    }

    fn is_undecided(&self) -> bool {
        let state = self.0.lock();
        let may_reach = |peers: &Peers| peers.replicas.iter().any(|peer| *peer != Some(false));
        state.is_in_doubt && !state.is_isolated() && state.peers.as_ref().is_some_and(may_reach)
    }
}

impl State {
    fn report(&self) -> Option<bool> {
        if self.is_unreachable() {
            return Some(false);
        }
        is_within(self.reached_at, EVIDENCE_TIME).then_some(true)
    }

    fn is_unreachable(&self) -> bool {
        self.failed_probes >= FAILED_PROBES_MAX
    }

    fn is_isolated(&self) -> bool {
        self.is_unreachable()
            && self.peers.as_ref().is_some_and(|peers| peers.replicas.contains(&Some(true)))
    }

    fn is_probe_due(&self) -> bool {
        let Some(peers) = &self.peers else { return false };
        if self.is_in_doubt && !self.is_unreachable() {
            return !is_within(self.probed_at, DOUBT_INTERVAL);
        }
        (self.is_unreachable() || peers.has_failure)
            && !is_within(self.probed_at.max(self.reached_at), PROBE_INTERVAL)
    }

    fn doubt_if_silent(&mut self) {
        self.is_in_doubt |= !is_within(self.responded_at, RESPONSE_TIME);
    }

    fn record_response(&mut self, began: Instant) {
        self.responded_at = Some(Instant::now());
        if began.elapsed() <= RESPONSE_TIME {
            self.reached_at = self.responded_at;
        }
        self.is_in_doubt = false;
        self.failed_probes = 0;
    }

    fn record_peers(&mut self, peers: Option<Peers>) {
        self.peers = peers;
        match (self.isolated_since, self.is_isolated()) {
            (None, true) => {
                tracing::warn!("payment provider unreachable, leaving payments to other nodes");
                self.isolated_since = Some(Instant::now());
            }
            (Some(_), false) => {
                tracing::info!("no longer leaving payments to other nodes");
                self.isolated_since = None;
            }
            _ => {}
        }
    }
}

fn is_within(at: Option<Instant>, time: Duration) -> bool {
    at.is_some_and(|at| at.elapsed() < time)
}
