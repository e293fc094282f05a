//! The simulated payment provider: one for all nodes, with its own ledger and list of events. A
//! node may lose it, a call may get no response with or without taking effect, and payments may be
//! declined or get a 429. It sends no webhooks, and it often forgets the idempotency key of a
//! payment at once. Refunds succeed immediately.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use boxoffice_ledger::model::orders::RefundReport;
use boxoffice_ledger::states::RefundState;
use boxoffice_macros::async_trait;
use boxoffice_node::payments::events::{Events, ProviderEvent, Subject};
use boxoffice_node::payments::signature::Refused;
use boxoffice_node::payments::{
    Charge, DisputeReport, NewRefund, NoResponse, PaymentProvider, Payments, ProviderAttempt,
    ProviderPayment, ProviderStatus, Refunding,
};
use parking_lot::Mutex;
use tokio::time::sleep;

use super::rng::Rng;

/// Events per page.
const PAGE: usize = 20;

/// How often a repeated creation makes a second payment, and how often a search misses a payment,
/// per thousand.
const FORGETS: u64 = 300;

/// How long the real client waits for a response.
const CLIENT_TIMEOUT: Duration = Duration::from_secs(20);

/// How the calls of a node fail while it cannot reach the provider.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Outage {
    Refused,
    Hanging,
}

/// The state of a payment.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum State {
    Authorized,
    Captured,
    Declined,
    /// Released before the capture.
    Cancelled,
}

/// A payment in the provider's ledger. Its position there is its reference, and the id of the event
/// about its creation.
#[derive(Clone, Debug)]
pub struct Payment {
    pub charge: Charge,
    pub state: State,
    pub refunds: Vec<RefundReport>,
}

impl Payment {
    /// The total of its refunds, in cents.
    pub fn refunded(&self) -> u64 {
        self.refunds.iter().map(|refund| refund.amount).sum()
    }

    fn status(&self) -> ProviderStatus {
        match self.state {
            State::Authorized => ProviderStatus::Authorized {
                amount: self.charge.total.amount,
                card: None,
                tender: None,
            },
            State::Captured => ProviderStatus::Captured {
                amount: self.charge.total.amount,
                refunded: self.refunded(),
                tender: None,
            },
            State::Declined => ProviderStatus::Declined { code: "card_declined".to_owned() },
            State::Cancelled => ProviderStatus::Cancelled,
        }
    }
}

/// Clones share its state.
#[derive(Clone)]
pub struct Provider {
    /// The node that calls; `None` = the simulator itself.
    node: Option<u64>,
    outages: Arc<Mutex<BTreeMap<u64, Outage>>>,
    rng: Rng,
    no_response: Arc<Mutex<u64>>,
    declined: Arc<Mutex<u64>>,
    books: Arc<Mutex<Vec<Payment>>>,
}

impl Provider {
    /// A provider without faults.
    pub fn new(rng: Rng) -> Self {
        Self {
            node: None,
            outages: Arc::default(),
            rng,
            no_response: Arc::default(),
            declined: Arc::default(),
            books: Arc::default(),
        }
    }

    /// The same provider, with the outages of one node.
    pub fn client_of(&self, node: u64) -> Self {
        Self { node: Some(node), ..self.clone() }
    }

    /// Fails all calls of a node, until [`Provider::end_outages`].
    pub fn begin_outage(&self, node: u64, outage: Outage) {
        self.outages.lock().insert(node, outage);
    }

    /// Calls that already hang still time out.
    pub fn end_outages(&self) {
        self.outages.lock().clear();
    }

    /// Sets these rates per thousand: calls without a response, and declined payments.
    pub fn set_faults(&self, no_response: u64, declined: u64) {
        *self.no_response.lock() = no_response;
        *self.declined.lock() = declined;
    }

    /// From now on, every call gets a response.
    pub fn heal(&self) {
        *self.no_response.lock() = 0;
    }

    pub fn books(&self) -> Vec<Payment> {
        self.books.lock().clone()
    }

    /// Whether a cursor is at the end of the list of events.
    pub fn is_at_end(&self, cursor: &str) -> bool {
        cursor.parse().unwrap_or(0) == self.books.lock().len()
    }

    async fn way(&self) -> Result<(), NoResponse> {
        sleep(Duration::from_millis(self.rng.range(1, 40))).await;
        let outage = self.node.and_then(|node| self.outages.lock().get(&node).copied());
        if let Some(outage) = outage {
            if outage == Outage::Hanging {
                sleep(CLIENT_TIMEOUT).await;
            }
            return Err(NoResponse);
        }

        let no_response = *self.no_response.lock();
        if !self.rng.per_mille(no_response) {
            return Ok(());
        }
        // Some delays are longer than the caller's timeout.
        sleep(Duration::from_secs(self.rng.below(8))).await;
        Err(NoResponse)
    }

    /// A request and its response, either of which may be lost.
    async fn call<T>(
        &self,
        execute: impl FnOnce(&mut Vec<Payment>) -> Option<T>,
    ) -> Result<T, NoResponse> {
        self.way().await?;
        let done = execute(&mut self.books.lock());
        self.way().await?;
        done.ok_or(NoResponse)
    }

    /// Captures or cancels an authorized payment.
    async fn end(&self, reference: &str, state: State) -> Result<ProviderStatus, NoResponse> {
        self.call(|books| {
            let payment = books.get_mut(reference.parse::<usize>().ok()?)?;
            if payment.state == State::Authorized {
                payment.state = state;
            }
            Some(payment.status())
        })
        .await
    }

    fn remembered(&self, books: &[Payment], charge: &Charge) -> Option<ProviderAttempt> {
        let place = books
            .iter()
            .rposition(|payment| payment.charge.origin == charge.origin)
            .filter(|_| !self.rng.per_mille(FORGETS))?;
        Some((books[place].status(), place.to_string()))
    }
}

#[async_trait]
impl PaymentProvider for Provider {
    async fn authorize(&self, charge: &Charge) -> Result<ProviderAttempt, NoResponse> {
        self.call(|books| {
            if self.rng.per_mille(*self.no_response.lock()) {
                return Some((ProviderStatus::RateLimited, String::new()));
            }
            self.remembered(books, charge).or_else(|| {
                let state = if self.rng.per_mille(*self.declined.lock()) {
                    State::Declined
                } else {
                    State::Authorized
                };
                books.push(Payment { charge: charge.clone(), state, refunds: Vec::new() });
                Some((books.last()?.status(), (books.len() - 1).to_string()))
            })
        })
        .await
    }

    async fn find(&self, charge: &Charge) -> Result<Option<ProviderAttempt>, NoResponse> {
        self.call(|books| Some(self.remembered(books, charge))).await
    }

    async fn payment(&self, reference: &str) -> Result<Option<ProviderPayment>, NoResponse> {
        let found = self.call(|books| books.get(reference.parse::<usize>().ok()?).cloned()).await?;
        let Charge { origin, total, .. } = found.charge;
        Ok(Some(ProviderPayment {
            origin,
            reference: reference.to_owned(),
            status: found.status(),
            total,
            is_disputed: false,
            email: None,
            replaces: None,
        }))
    }

    async fn cancel(&self, reference: &str) -> Result<ProviderStatus, NoResponse> {
        self.end(reference, State::Cancelled).await
    }

    async fn capture(&self, reference: &str) -> Result<ProviderStatus, NoResponse> {
        self.end(reference, State::Captured).await
    }

    async fn refund(&self, new: &NewRefund<'_>) -> Result<Refunding, NoResponse> {
        self.call(|books| {
            let payment = books.get_mut(new.reference.parse::<usize>().ok()?)?;
            if let Some(known) = payment.refunds.iter().find(|known| known.refund == Some(new.id)) {
                return Some(Refunding::Created(known.clone()));
            }
            if payment.state != State::Captured
                || payment.refunded() + new.amount.amount > payment.charge.total.amount
            {
                return Some(Refunding::Refused("amount_too_large".to_owned()));
            }
            payment.refunds.push(RefundReport {
                reference: format!("{}-{}", new.reference, payment.refunds.len()),
                refund: Some(new.id),
                try_number: Some(new.try_number),
                tickets: new.tickets.to_vec(),
                parts: new.parts.clone(),
                amount: new.amount.amount,
                state: RefundState::Done,
                code: String::new(),
            });
            payment.refunds.last().cloned().map(Refunding::Created)
        })
        .await
    }

    async fn refunds(&self, reference: &str) -> Result<Vec<RefundReport>, NoResponse> {
        self.call(|books| Some(books.get(reference.parse::<usize>().ok()?)?.refunds.clone())).await
    }

    async fn disputes(&self, _reference: &str) -> Result<Vec<DisputeReport>, NoResponse> {
        self.call(|_| Some(Vec::new())).await
    }

    async fn list(&self, _since_s: u64, _after: Option<&str>) -> Result<Payments, NoResponse> {
        self.call(|_| Some(Payments::default())).await
    }

    async fn events(&self, cursor: &str, _: u64, _: u64) -> Result<Events, NoResponse> {
        let event = |(place, payment): (usize, &Payment)| ProviderEvent {
            id: place.to_string(),
            reference: place.to_string(),
            origin: Some(payment.charge.origin),
            about: Subject::Attempt(payment.status()),
        };
        self.call(|books| {
            let from = cursor.parse().unwrap_or(0);
            let events: Vec<_> =
                books.iter().enumerate().skip(from).take(PAGE).map(event).collect();
            let end = from + events.len();
            Some(Events { events, next: end.to_string(), has_more: end < books.len() })
        })
        .await
    }

    fn receive(
        &self,
        _body: &[u8],
        _signature: &str,
        _now_s: u64,
    ) -> Result<Option<ProviderEvent>, Refused> {
        Err(Refused::Forged)
    }
}
