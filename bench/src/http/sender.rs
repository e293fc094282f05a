//! Sends requests until their outcome is definite. A request without a definite response is sent
//! again, with the same bytes and so with the same idempotency key, to the next node.

use std::time::{Duration, Instant};

use tokio::time::sleep;

use super::connection::{Connection, Lost, Reply, text_field};

/// The timeout of one attempt.
const TRY_TIMEOUT: Duration = Duration::from_secs(8);
/// The pause before the first retry.
const BACK_OFF: Duration = Duration::from_millis(25);

/// Connections to all nodes. They are opened when they are needed.
pub struct Sender {
    connections: Vec<Connection>,
    current: usize,
    back_off_max: Duration,
    /// Whether a 503 to the first try is returned instead of retried. After other tries, the
    /// request may still have taken effect.
    pub gives_up: bool,
    /// Whether a 202 is retried. The same request returns the result of a payment in progress.
    pub repeats_pending: bool,
    /// How often a request was sent again.
    pub retries: u64,
}

impl Sender {
    /// Connections to these nodes (`host:port`). `number` decides which is the first. Each pause
    /// before a retry is twice as long as the one before, up to `back_off_max`.
    pub fn new(endpoints: &[String], number: usize, back_off_max: Duration) -> Self {
        let connections: Vec<_> = endpoints.iter().cloned().map(Connection::new).collect();
        Self {
            current: number % connections.len().max(1),
            connections,
            back_off_max,
            gives_up: false,
            repeats_pending: false,
            retries: 0,
        }
    }

    /// The `Retry-After` of the last response.
    pub fn retry_after(&self) -> Option<Duration> {
        let headers = self.connections[self.current].headers();
        let seconds =
            |line: &String| line.to_lowercase().strip_prefix("retry-after: ")?.parse().ok();
        headers.iter().find_map(seconds).map(Duration::from_secs)
    }

    /// Sends a request. Returns what `read` makes of the definite response; `None` if there is none
    /// in time.
    pub async fn send<T>(
        &mut self,
        request: &[u8],
        timeout: Duration,
        read: impl FnOnce(Reply<'_>) -> T,
    ) -> Option<T> {
        let since = Instant::now();
        let mut back_off = BACK_OFF;
        let mut gives_up = self.gives_up;
        loop {
            let is_unavailable =
                match self.connections[self.current].exchange(request, TRY_TIMEOUT).await {
                    Ok(reply) if reply.status == 202 && self.repeats_pending => false,
                    Ok(reply)
                        if !is_retryable(reply.status, reply.body)
                            || (gives_up && reply.status == 503) =>
                    {
                        return Some(read(reply));
                    }
                    Ok(reply) => reply.status == 503,
                    Err(Lost::NotSent | Lost::NoResponse) => true,
                };
            if since.elapsed() > timeout {
                return None;
            }
            if is_unavailable {
                self.current = (self.current + 1) % self.connections.len();
            }
            gives_up = false;
            self.retries += 1;
            sleep(back_off).await;
            back_off = (back_off * 2).min(self.back_off_max);
        }
    }
}

/// Whether the same request with the same key should be sent again: its outcome is not definite, or
/// the refusal is temporary.
fn is_retryable(status: u16, body: &[u8]) -> bool {
    match status {
        429 | 502 | 504 => true,
        // This payment has failed for good. Another one needs a new key.
        503 => text_field(body, "code") != Some("payments_unavailable"),
        409 => text_field(body, "code") == Some("idempotency_in_flight"),
        _ => false,
    }
}
