//! The processing of a request: authentication, faults, idempotency, the change itself, and the
//! wait until it is durable.

use std::collections::HashMap;
use std::time::{Duration, Instant};

use base64::Engine;
use parking_lot::Mutex;
use serde::Serialize;
use tokio::sync::Notify;

use super::api_error::ApiError;
use super::call::{Call, Reply};
use super::draft::{Draft, ResponseMode};
use super::faults::Faults;
use super::journal::Journal;
use super::limits::{self, Limiter};
use super::methods::{self, Quirk};
use super::record::{Delivery, Event, Intent, Key, LateRequest, Record};
use super::state::{ProviderState, Settling};
use super::{intents, refunds, tokens};

pub struct Provider {
    inner: Mutex<Inner>,
    journal: Journal,
    key: String,
    site: String,
    /// Notified when something new is due.
    pub bell: Notify,
}

struct Inner {
    books: ProviderState,
    line: u64,
    /// The number of requests with each key, for drawing faults.
    tries: HashMap<String, u32>,
    down_until: Option<Instant>,
    counts: Counts,
    limiter: Limiter,
}

/// The numbers of requests since the start: all with the secret key, and those that met a fault
/// which leaves no trace in the ledger.
#[derive(Clone, Copy, Default, Serialize)]
pub struct Counts {
    requests: u64,
    /// Those of them that read the list of events.
    event_lists: u64,
    /// Those of them with which nodes test their connection, or whether PayPal is active.
    probes: u64,
    rate_limited: u64,
    error_before: u64,
    error_after: u64,
    error_late: u64,
    /// The response was a stored 500.
    error_replayed: u64,
    /// The request's key had expired.
    key_forgotten: u64,
}

impl Inner {
    /// Applies and queues changes. Returns the number of the journal line to wait for.
    fn write(&mut self, journal: &Journal, records: Vec<Record>) -> u64 {
        if !records.is_empty() {
            self.line += 1;
            journal.append(self.line, &serde_json::to_string(&records).unwrap_or_default());
            records.into_iter().for_each(|record| self.books.apply(record));
        }
        self.line
    }

    /// Makes the changes that are due. Every request does this first, so that a slow webhook cannot
    /// delay them.
    fn settle(&mut self, journal: &Journal, site: &str, now_ms: u64) {
        for what in self.books.due_settling(now_ms) {
            let mut draft = Draft::new(&self.books, site, now_ms);
            match what {
                Settling::Intent(id) => intents::finish_processing(&mut draft, &id),
                Settling::Refund(id) => refunds::settle(&mut draft, &id),
                Settling::Request(seq) => {
                    // Nobody gets the result: the key keeps its 500.
                    let _ = self
                        .books
                        .late_request(seq)
                        .map(|request| Call::late(request).run(&mut draft));
                    draft.records.push(Record::Executed(seq));
                }
            }
            let records = draft.records;
            self.write(journal, records);
        }
    }

    fn try_number(&mut self, key: &str) -> u32 {
        let tries = self.tries.entry(key.to_owned()).or_default();
        *tries += 1;
        *tries - 1
    }
}

impl Provider {
    /// A provider with this state. `site` is its URL, without a slash at the end.
    pub fn new(books: ProviderState, journal: Journal, key: String, site: String) -> Self {
        let inner = Inner {
            books,
            line: 0,
            tries: HashMap::new(),
            down_until: None,
            counts: Counts::default(),
            limiter: Limiter::default(),
        };
        Self { inner: Mutex::new(inner), journal, key, site, bell: Notify::new() }
    }

    /// Whether the caller has the key, as a Bearer token or as the user name of Basic
    /// authentication.
    pub fn is_authorized(&self, call: &Call) -> bool {
        let Some((scheme, rest)) =
            call.authorization.as_deref().and_then(|header| header.split_once(' '))
        else {
            return false;
        };
        if scheme.eq_ignore_ascii_case("bearer") {
            return rest == self.key;
        }
        let decoded = base64::engine::general_purpose::STANDARD.decode(rest).unwrap_or_default();
        scheme.eq_ignore_ascii_case("basic")
            && decoded.split(|&byte| byte == b':').next() == Some(self.key.as_bytes())
    }

    /// Whether an outage is simulated.
    pub fn is_down(&self) -> bool {
        self.inner.lock().down_until.is_some_and(|until| Instant::now() < until)
    }

    pub fn counts(&self) -> Counts {
        self.inner.lock().counts
    }

    /// Simulates an outage for this time.
    pub fn start_outage(&self, how_long: Duration) {
        self.inner.lock().down_until = Some(Instant::now() + how_long);
    }

    /// Replaces the faults. Keys and events that have expired do not return if the new settings
    /// keep them longer.
    pub async fn set_faults(&self, faults: Faults) {
        let line = {
            let mut inner = self.inner.lock();
            inner.tries.clear();
            inner.write(
                &self.journal,
                vec![Record::Expire(crate::now_ms()), Record::Faults(Box::new(faults))],
            )
        };
        self.journal.wait(line).await;
    }

    /// Handles a request to `/v1`. `None` closes the connection without a response.
    pub async fn handle(&self, call: &Call) -> Option<Reply> {
        if call.method == "POST" && call.path == "/v1/confirmation_tokens" {
            // Pages of any site call this, without the secret key.
            return Some(Reply {
                header: Some(("access-control-allow-origin", "*".into())),
                ..tokens::create(&call.form()).into()
            });
        }

        let publishable_key =
            call.authorization.as_deref().and_then(|header| header.strip_prefix("Bearer pk_"));
        if let Some(key) =
            publishable_key.filter(|_| call.method == "POST" && call.path == "/v1/tokens")
        {
            return Some(tokens::create_pii(&call.form(), key).into());
        }
        if !self.is_authorized(call) {
            return Some(ApiError::unauthorized().into());
        }

        let (faults, key, nth) = {
            let mut inner = self.inner.lock();
            let key = call.fault_key(&inner.books);
            let faults = inner.books.faults().clone();
            inner.counts.requests += 1;
            inner.counts.event_lists += u64::from(call.path == "/v1/events");
            inner.counts.probes += u64::from(is_probe(&inner.books, call));
            if faults.stripe_limits && !inner.limiter.admit(call) {
                inner.counts.rate_limited += 1;
                return Some(ApiError::too_many().into());
            }
            let nth = if faults == Faults::default() { 0 } else { inner.try_number(&key) };
            (faults, key, nth)
        };
        if faults.affects("lost_request", &key, nth) {
            return None;
        }
        if faults.affects("down", &key, nth) {
            return Some(ApiError::unavailable().into());
        }
        if faults.affects("too_many", &key, nth) {
            return Some(ApiError::too_many().into());
        }

        let (reply, after, line) = self.execute(call, nth);
        self.journal.wait(line).await;
        self.bell.notify_one();
        match after {
            ResponseMode::Lost => return None,
            ResponseMode::Slow(ms) => tokio::time::sleep(Duration::from_millis(ms)).await,
            ResponseMode::Respond if faults.stripe_limits => {
                tokio::time::sleep(limits::latency()).await
            }
            ResponseMode::Respond => {}
        }
        if faults.affects("lost_answer", &key, nth) {
            return None;
        }
        if faults.affects("slow", &key, nth) {
            tokio::time::sleep(Duration::from_millis(faults.slow_ms)).await;
        }
        Some(reply)
    }

    /// `nth` is the number of earlier requests with its key.
    fn execute(&self, call: &Call, nth: u32) -> (Reply, ResponseMode, u64) {
        let form = call.form();
        let fingerprint = form.fingerprint(&call.path);
        let key = call.key.as_ref().filter(|_| call.method == "POST");
        let mut inner = self.inner.lock();

        // Under the lock, so that the order of creation is also the order of time.
        let now_ms = crate::now_ms();
        inner.settle(&self.journal, &self.site, now_ms);
        if let Some(known) = key.and_then(|key| inner.books.key(key, now_ms)) {
            let reply = if known.fingerprint == fingerprint {
                let header = Some(("idempotent-replayed", "true".to_owned()));
                Reply {
                    status: known.status,
                    kind: "application/json",
                    header,
                    body: known.body.clone().into(),
                }
            } else {
                ApiError::key_reused().into()
            };
            inner.counts.error_replayed += u64::from(reply.status == 500);
            return (reply, ResponseMode::Respond, inner.line);
        }

        let is_forgotten = key.is_some_and(|key| inner.books.has_forgotten(key, now_ms));
        let mut draft = Draft::new(&inner.books, &self.site, now_ms);
        let of_method =
            form.get("payment_method").and_then(methods::find).and_then(|method| method.quirk);
        let error = key.and_then(|key| inner.books.faults().error(key, nth, of_method));
        let result = match error {
            Some(error) => Err(fail(&mut draft, call, error)),
            None => call.run(&mut draft),
        };
        let is_malformed = result.as_ref().is_err_and(ApiError::is_about_parameter);
        let reply = Reply::from(result);
        let after = draft.after;
        let mut records = draft.records;

        // A refusal is stored too, so a retry is refused although it could succeed by then. Only a
        // request that fails validation has not begun.
        if let Some(key) = key.filter(|_| !is_malformed) {
            let body = String::from_utf8_lossy(&reply.body).into_owned();
            records.push(Record::Key(Key {
                key: key.clone(),
                fingerprint,
                at_ms: now_ms,
                status: reply.status,
                body,
            }));
        }
        inner.counts.key_forgotten += u64::from(is_forgotten);
        inner.counts.error_before += u64::from(error == Some(Quirk::ErrorBefore));
        inner.counts.error_after += u64::from(error == Some(Quirk::ErrorAfter));
        inner.counts.error_late += u64::from(error == Some(Quirk::ErrorLate));
        let line = inner.write(&self.journal, records);
        (reply, after, line)
    }

    /// The intent for the buyer's page.
    pub fn intent(&self, id: &str) -> Option<Intent> {
        self.inner.lock().books.intents().get(id).cloned()
    }

    /// The buyer's decision on the sandbox's page.
    ///
    /// # Errors
    /// When the intent does not wait for a decision.
    pub async fn decide(&self, id: &str, accepts: bool) -> Result<Intent, ApiError> {
        self.change(|draft| intents::decide(draft, id, accepts)).await
    }

    /// Makes a change that is no request to the API, and waits until it is durable.
    pub async fn change<T>(&self, change: impl FnOnce(&mut Draft<'_>) -> T) -> T {
        let (result, line) = {
            let mut inner = self.inner.lock();
            let now_ms = crate::now_ms();
            inner.settle(&self.journal, &self.site, now_ms);
            let mut draft = Draft::new(&inner.books, &self.site, now_ms);
            let result = change(&mut draft);
            let records = draft.records;
            (result, inner.write(&self.journal, records))
        };
        self.journal.wait(line).await;
        self.bell.notify_one();
        result
    }

    /// Reads the state, and waits until everything in it is durable.
    pub async fn read_durable<T>(&self, see: impl FnOnce(&ProviderState) -> T) -> T {
        self.change(|draft| see(draft.books)).await
    }

    /// Decides what is due. Returns the events to send, and when to call this again.
    pub async fn due(&self, most: usize) -> (Vec<Event>, Option<u64>) {
        let (events, next, line) = {
            let mut inner = self.inner.lock();
            let now_ms = crate::now_ms();
            inner.settle(&self.journal, &self.site, now_ms);
            (inner.books.due_events(now_ms, most), inner.books.next_due_ms(), inner.line)
        };
        self.journal.wait(line).await;
        (events, next)
    }

    /// Records the results of deliveries. They need not be durable: an event may be sent twice.
    pub fn record_deliveries(&self, deliveries: Vec<Delivery>) {
        let mut inner = self.inner.lock();
        inner.write(&self.journal, deliveries.into_iter().map(Record::Delivery).collect());
    }
}

/// Responds with 500. The kind of error decides whether the request is executed now, later or
/// never.
fn fail(draft: &mut Draft<'_>, call: &Call, error: Quirk) -> ApiError {
    if error == Quirk::ErrorAfter {
        let _ = call.run(draft);
    } else if error == Quirk::ErrorLate {
        let request = LateRequest {
            seq: draft.seq(),
            due_ms: draft.now_ms.saturating_add(draft.books.faults().late_ms),
            path: call.path.clone(),
            key: call.key.clone().unwrap_or_default(),
            body: String::from_utf8_lossy(&call.body).into_owned(),
        };
        draft.records.push(Record::Late(request));
    }
    ApiError::internal()
}

/// Whether a request lists a single intent, or creates or cancels one without a payment method.
fn is_probe(books: &ProviderState, call: &Call) -> bool {
    match call.path.strip_prefix("/v1/payment_intents") {
        Some("") if call.method == "POST" => !call.form().is_on("confirm"),
        Some("") => call.query == "limit=1",
        rest => rest
            .and_then(|rest| books.intents().get(rest.strip_suffix("/cancel")?.strip_prefix('/')?))
            .is_some_and(|intent| intent.method.is_none()),
    }
}
