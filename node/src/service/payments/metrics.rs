//! Metrics about payments: the open work in this node's ledgers, and how the provider responds to
//! this node.

use std::collections::BTreeMap;
use std::sync::atomic::Ordering::Relaxed;
use std::time::Duration;

use boxoffice_api::backend::{Metric, Sample};
use boxoffice_ledger::ids::RefundId;
use boxoffice_ledger::money::{Currency, Money};
use boxoffice_ledger::states::AttemptState;
use boxoffice_ledger::time::Timestamp;
use strum::{IntoStaticStr, VariantArray};

use crate::payments::pacer::Limited;
use crate::problems::{Kind, Problem};
use crate::service::Service;

/// The most open items of one kind that are read in each group, so that a large backlog does not
/// delay bookings.
const OPEN_MAX: usize = 10_000;

/// For how long an error of the account counts as current.
const ACCOUNT_ERROR_TIME: Duration = Duration::from_secs(600);

/// A node that alone does not reach the provider is a problem after this time.
const ISOLATED_MAX: Duration = Duration::from_secs(300);

/// The kinds of open work, as label values.
#[derive(Clone, Copy, IntoStaticStr, VariantArray)]
#[strum(serialize_all = "snake_case", const_into_str)]
enum Work {
    Authorization,
    Capture,
    Cancellation,
    Refund,
    PendingRefund,
    Queued,
}

/// The open work of one kind.
#[derive(Clone, Copy, Default)]
struct Backlog {
    count: f64,
    age_seconds_max: f64,
}

impl Service {
    pub fn of_payments(&self) -> Vec<Metric> {
        let requests = self.payments.provider.requests();
        let events = &self.payments.event_stats;
        let Limited { refused, postponed: late } = self.payments.pacer.limited();
        let age = events.caught_up_at.lock().map_or(0.0, |at| at.elapsed().as_secs_f64());
        let webhooks = [
            ("ok", &events.webhooks_ok),
            ("bad_signature", &events.webhooks_bad_signature),
            ("failed", &events.webhooks_failed),
        ];
        let mut all = self.of_open_payments();
        all.extend([
            Metric::counters(
                "payment_requests",
                "Requests to the payment provider, by whether it responded",
                labelled(
                    "result",
                    [("responded", requests.responded), ("no_response", requests.no_response)],
                ),
            ),
            Metric::counters(
                "payment_requests_limited",
                "Requests that the provider refused because there were too many, or that this node \
                 delayed while buyers were waiting",
                labelled("limiter", [("provider", refused), ("node", late)]),
            ),
            Metric::counter(
                "payment_account_errors",
                "Requests refused because of our key or account",
                requests.account_errors,
            ),
            Metric::gauge(
                "payment_account_has_error",
                "1 if there was such an error in the last 10 minutes, and no payment has reached \
                 a bank since",
                f64::from(u8::from(self.has_account_error())),
            ),
            Metric::counters(
                "payment_webhooks",
                "Webhooks of the payment provider that this node received",
                labelled("result", webhooks.map(|(result, count)| (result, count.load(Relaxed)))),
            ),
            Metric::counter(
                "payment_events",
                "Events that were read from the provider's list",
                events.listed.load(Relaxed),
            ),
            Metric::gauge(
                "payment_events_age_seconds",
                "Time since that list was read to its end, on the catalog's leader; else 0",
                age,
            ),
        ]);
        all
    }

    fn has_account_error(&self) -> bool {
        let last = self.payments.provider.requests().account_error_at;
        last.is_some_and(|at| at.elapsed() < ACCOUNT_ERROR_TIME)
    }

    pub fn payment_problems(&self) -> impl Iterator<Item = Problem> {
        let count = self.replicas.events.values().map(|seats| seats.read().owing_count()).sum();
        let owing = Kind::RefundFailed.because(format!("orders with a failed refund: {count}"));
        let refused = Kind::PaymentAccount.because("the payment provider refuses our requests");
        let owing = (count > 0).then_some(Problem { count, ..owing });
        let isolated = (self.payments.reachability.isolated_for() >= ISOLATED_MAX).then(|| {
            Kind::ProviderUnreachable.because("only other nodes reach the payment provider")
        });
        let paypal = self.payments.provider.paypal_refusals().into_iter().map(|total| {
            let currency = total.currency;
            let cause = format!("the payment provider refuses PayPal for {}", currency.code());
            Kind::PaypalInactive.because(cause)
        });
        let account = self.has_account_error().then_some(refused);
        [owing, self.waiting_refunds(), account, isolated].into_iter().flatten().chain(paypal)
    }

    fn waiting_refunds(&self) -> Option<Problem> {
        let mut sums = BTreeMap::<Currency, u64>::new();
        let mut count = 0;
        for refund in
            self.replicas.events.values().flat_map(|seats| seats.read().unfunded_amounts())
        {
            let sum = sums.entry(refund.currency).or_default();
            *sum = sum.saturating_add(refund.amount);
            count += 1;
        }
        let sums =
            sums.into_iter().map(|(currency, amount)| Money { amount, currency }.to_string());
        let sums = Vec::from_iter(sums).join(" and ");
        let cause = format!("the balance at the payment provider does not cover refunds of {sums}");
        (count > 0).then(|| Problem { count, ..Kind::RefundsWaiting.because(cause) })
    }

    fn of_open_payments(&self) -> Vec<Metric> {
        let now = self.clock();
        let mut open = [Backlog::default(); Work::VARIANTS.len()];
        let mut add = |kind: Work, since: Timestamp| {
            let backlog = &mut open[kind as usize];
            backlog.count += 1.0;
            backlog.age_seconds_max = backlog.age_seconds_max.max(now.since(since).0 as f64 / 1e3);
        };
        let mut owing = 0;
        let mut disputed = 0;
        for seats in self.replicas.events.values() {
            let ledger = seats.read();
            for attempt in ledger.open_attempts(OPEN_MAX, OPEN_MAX) {
                let kind = match attempt.attempt.state {
                    AttemptState::Queued => Work::Queued,
                    _ if attempt.attempt.is_live() => Work::Authorization,
                    _ if attempt.must_cancel => Work::Cancellation,
                    _ => Work::Capture,
                };
                add(kind, attempt.attempt.started_at.max(attempt.attempt.decided_at));
            }
            for open in ledger.open_refunds(OPEN_MAX) {
                add(Work::Refund, open.refund.requested_at);
            }
            for open in ledger.pending_refunds(RefundId(0), OPEN_MAX) {
                add(Work::PendingRefund, open.refund.requested_at);
            }
            owing += ledger.owing_count();
            disputed += ledger.disputed_count();
        }

        let by_kind = |value: fn(Backlog) -> f64| {
            labelled("kind", Work::VARIANTS.iter().map(|kind| kind.into_str()).zip(open.map(value)))
        };
        vec![
            Metric::gauges(
                "payments_open",
                "Steps that wait for the provider or a bank; at most 10,000 per group",
                by_kind(|open| open.count),
            ),
            Metric::gauges(
                "payments_open_age_seconds",
                "Age of the oldest of them",
                by_kind(|open| open.age_seconds_max),
            ),
            Metric::gauge(
                "refunds_failed",
                "Orders whose buyers lack money because a refund failed",
                owing as f64,
            ),
            Metric::gauge(
                "disputes_open",
                "Orders with a dispute that is not decided",
                disputed as f64,
            ),
        ]
    }
}

fn labelled<T>(
    label: &'static str,
    values: impl IntoIterator<Item = (&'static str, T)>,
) -> Vec<Sample<T>> {
    values
        .into_iter()
        .map(|(name, value)| Sample { labels: vec![(label, name.to_owned())], value })
        .collect()
}
