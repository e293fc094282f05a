//! Random faults for test campaigns. Each draw depends only on the seed, the request's key and the
//! number of earlier requests with that key. The same campaign therefore has the same faults, no
//! matter how its requests are interleaved.

use serde::{Deserialize, Serialize};

use super::methods::Quirk;

const DAY_MS: u64 = 24 * 3600 * 1000;

/// Rates between 0 and 1, which are 0 by default, and durations in milliseconds.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct Faults {
    /// The seed of the draws.
    pub seed: u64,
    /// Whether Stripe's rate limits and latencies apply; see `limits.rs`.
    pub stripe_limits: bool,
    /// The request is executed, but the connection is closed without a response.
    pub lost_answer: f64,
    /// The request is not executed, and the connection is closed without a response.
    pub lost_request: f64,
    /// The request is not executed. The response is 503.
    pub down: f64,
    /// The request is not executed. The response is 429, as if there were too many.
    pub too_many: f64,
    /// The request is executed, but the response comes after `slow_ms`.
    pub slow: f64,
    /// The delay of slow responses, in milliseconds.
    pub slow_ms: u64,
    /// See [`Quirk::ErrorBefore`]. This and the next two affect every POST with a key.
    pub error_before: f64,
    /// See [`Quirk::ErrorAfter`].
    pub error_after: f64,
    /// See [`Quirk::ErrorLate`].
    pub error_late: f64,
    /// How long after its failure a late request is executed.
    pub late_ms: u64,
    /// Every creation of an intent is refused with this code, such as `testmode_charges_only`.
    pub account_error: Option<String>,
    /// Whether every intent that lists PayPal is refused.
    pub paypal_inactive: bool,
    /// Whether the key may not read the balance.
    pub restricted_key: bool,
    /// Whether a PayPal refund that the balance does not cover is created as a failed one, instead
    /// of being refused. Stripe documents only that it fails.
    pub creates_unfunded_refunds: bool,
    /// How long a card's refund waits for the balance before it fails.
    pub refund_held_ms: u64,
    /// How long idempotency keys are kept. It also applies to those that are stored already.
    pub key_ttl_ms: u64,
    /// How long events are listed.
    pub event_ttl_ms: u64,
    /// How long a payment by PayPal can be refunded.
    pub paypal_refund_ms: u64,
    /// A payment that would succeed is declined.
    pub decline: f64,
    /// See [`Quirk::Processing`].
    pub processing: f64,
    /// See [`Quirk::CaptureFails`].
    pub capture_fails: f64,
    /// See [`Quirk::Dispute`].
    pub dispute: f64,
    /// See [`Quirk::RefundFails`].
    pub refund_fails: f64,
    /// See [`Quirk::RefundPending`].
    pub refund_pending: f64,
    /// How long a refund is pending.
    pub refund_pending_ms: u64,
    /// See [`Quirk::RefundFailsLater`].
    pub refund_fails_later: f64,
    /// How long after its success such a refund fails.
    pub refund_fails_after_ms: u64,
    /// See [`Quirk::DuplicateWebhook`].
    pub duplicate_webhook: f64,
    /// See [`Quirk::LateWebhook`].
    pub late_webhook: f64,
    /// See [`Quirk::OutOfOrderWebhook`].
    pub out_of_order_webhook: f64,
    /// See [`Quirk::LostWebhook`].
    pub lost_webhook: f64,
}

impl Default for Faults {
    fn default() -> Self {
        Self {
            seed: 0,
            stripe_limits: false,
            lost_answer: 0.0,
            lost_request: 0.0,
            down: 0.0,
            too_many: 0.0,
            slow: 0.0,
            slow_ms: 0,
            error_before: 0.0,
            error_after: 0.0,
            error_late: 0.0,
            late_ms: 2_000,
            account_error: None,
            paypal_inactive: false,
            restricted_key: false,
            creates_unfunded_refunds: false,
            refund_held_ms: 45 * DAY_MS,
            key_ttl_ms: DAY_MS,
            event_ttl_ms: 30 * DAY_MS,
            paypal_refund_ms: 180 * 86_400_000,
            decline: 0.0,
            processing: 0.0,
            capture_fails: 0.0,
            dispute: 0.0,
            refund_fails: 0.0,
            refund_pending: 0.0,
            refund_pending_ms: 2_000,
            refund_fails_later: 0.0,
            refund_fails_after_ms: 2_000,
            duplicate_webhook: 0.0,
            late_webhook: 0.0,
            out_of_order_webhook: 0.0,
            lost_webhook: 0.0,
        }
    }
}

impl Faults {
    /// The rates by name.
    fn rates(&self) -> [(&'static str, f64); 19] {
        [
            ("lost_answer", self.lost_answer),
            ("lost_request", self.lost_request),
            ("down", self.down),
            ("too_many", self.too_many),
            ("slow", self.slow),
            ("error_before", self.error_before),
            ("error_after", self.error_after),
            ("error_late", self.error_late),
            ("decline", self.decline),
            ("processing", self.processing),
            ("capture_fails", self.capture_fails),
            ("dispute", self.dispute),
            ("refund_fails", self.refund_fails),
            ("refund_pending", self.refund_pending),
            ("refund_fails_later", self.refund_fails_later),
            ("duplicate_webhook", self.duplicate_webhook),
            ("late_webhook", self.late_webhook),
            ("out_of_order_webhook", self.out_of_order_webhook),
            ("lost_webhook", self.lost_webhook),
        ]
    }

    /// The name of the first rate that is not valid.
    pub fn invalid_rate(&self) -> Option<&'static str> {
        self.rates().into_iter().find(|(_, rate)| !(0.0..=1.0).contains(rate)).map(|(name, _)| name)
    }

    /// Whether the fault `name` affects the `nth` request with this key.
    pub fn affects(&self, name: &str, key: &str, nth: u32) -> bool {
        let Some((_, rate)) =
            self.rates().into_iter().find(|(known, rate)| *known == name && *rate > 0.0)
        else {
            return false;
        };
        let mut hasher = blake3::Hasher::new();
        hasher.update(&self.seed.to_le_bytes()).update(&nth.to_le_bytes());
        hasher.update(name.as_bytes()).update(b"\0").update(key.as_bytes());
        let mut draw = [0; 4];
        hasher.finalize_xof().fill(&mut draw);
        f64::from(u32::from_le_bytes(draw)) < rate * 4_294_967_296.0
    }

    /// How the `nth` request with this key fails with 500, if it does. `of_method` is the fault of
    /// its payment method.
    pub fn error(&self, key: &str, nth: u32, of_method: Option<Quirk>) -> Option<Quirk> {
        let all = [
            ("error_before", Quirk::ErrorBefore),
            ("error_after", Quirk::ErrorAfter),
            ("error_late", Quirk::ErrorLate),
        ];
        all.into_iter()
            .find(|(name, quirk)| of_method == Some(*quirk) || self.affects(name, key, nth))
            .map(|(_, quirk)| quirk)
    }

    /// The faults of a payment that is created with this key.
    pub fn quirks(&self, key: &str) -> Vec<Quirk> {
        let all = [
            ("processing", Quirk::Processing),
            ("capture_fails", Quirk::CaptureFails),
            ("dispute", Quirk::Dispute),
            ("refund_fails", Quirk::RefundFails),
            ("refund_pending", Quirk::RefundPending),
            ("refund_fails_later", Quirk::RefundFailsLater),
            ("duplicate_webhook", Quirk::DuplicateWebhook),
            ("late_webhook", Quirk::LateWebhook),
            ("out_of_order_webhook", Quirk::OutOfOrderWebhook),
            ("lost_webhook", Quirk::LostWebhook),
        ];
        all.into_iter()
            .filter(|(name, _)| self.affects(name, key, 0))
            .map(|(_, quirk)| quirk)
            .collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn struck(seed: u64, rate: f64) -> Vec<usize> {
        let faults = Faults { seed, lost_answer: rate, ..Faults::default() };
        (0..10_000)
            .filter(|number| faults.affects("lost_answer", &format!("key {number}"), 0))
            .collect()
    }

    #[test]
    fn faults_match_their_rate_and_repeat_with_the_seed() {
        let first = struck(7, 0.1);
        assert!((800..1200).contains(&first.len()), "{}", first.len());
        assert_eq!(first, struck(7, 0.1));
        assert_ne!(first, struck(8, 0.1));
        assert!(struck(7, 0.0).is_empty());
        assert_eq!(struck(7, 1.0).len(), 10_000);
    }

    #[test]
    fn a_repeated_request_gets_a_new_draw() {
        let faults = Faults { lost_answer: 0.5, ..Faults::default() };
        let draws: Vec<bool> =
            (0..64).map(|nth| faults.affects("lost_answer", "key", nth)).collect();
        assert!(draws.contains(&true) && draws.contains(&false));
    }

    #[test]
    fn an_invalid_rate_is_named() {
        assert_eq!(Faults { down: 1.5, ..Faults::default() }.invalid_rate(), Some("down"));
        assert_eq!(Faults { slow: f64::NAN, ..Faults::default() }.invalid_rate(), Some("slow"));
        assert_eq!(Faults::default().invalid_rate(), None);
    }
}
