//! An account for which PayPal is not active. Stripe then refuses every intent that lists PayPal,
//! also that of a buyer with a card. So the client remembers the refusal, and leaves PayPal out
//! until a check succeeds.

use std::collections::BTreeMap;

use boxoffice_ledger::money::{Currency, Money};
use parking_lot::Mutex;
use serde_json::Value;

use super::wire::ApiResponse;
use super::{INTENTS, METHOD_TYPES, StripeProvider, amounts, reading};

/// The amount of a refused intent, by its currency. An account can lack PayPal for only some.
#[derive(Default)]
pub struct Refusals(Mutex<BTreeMap<Currency, u64>>);

impl Refusals {
    pub fn has(&self, currency: Currency) -> bool {
        self.0.lock().contains_key(&currency)
    }

    pub fn totals(&self) -> Vec<Money> {
        self.0.lock().iter().map(|(&currency, &amount)| Money { amount, currency }).collect()
    }

    /// Takes the response to an intent that lists PayPal. Returns whether that was refused.
    pub fn record(&self, total: Money, response: &ApiResponse) -> bool {
        let ApiResponse::Refused(error) = response else { return false };
        let is_refused = is_about_paypal(error);
        if is_refused && self.0.lock().insert(total.currency, total.amount).is_none() {
            let reason = error["message"].as_str();
            tracing::warn!(reason, "the payment provider refuses PayPal, offering only cards");
        }
        is_refused
    }
}

/// Stripe documents no code for this error.
fn is_about_paypal(error: &Value) -> bool {
    let text = |name: &str| error[name].as_str().unwrap_or_default().to_ascii_lowercase();
    text("param").starts_with("payment_method_types")
        || ["payment method type", "paypal", "activated"]
            .into_iter()
            .all(|words| text("message").contains(words))
}

impl StripeProvider {
    /// Creates an intent that lists PayPal and has no buyer, and cancels it.
    pub(super) async fn try_paypal(&self, total: Money) {
        let amount = amounts::write(total);
        let currency = total.currency.code().to_ascii_lowercase();
        let form = [
            ("amount", amount.as_str()),
            ("currency", &currency),
            ("capture_method", "manual"),
            ("description", "boxoffice checks whether PayPal is active"),
            (METHOD_TYPES, "card"),
            (METHOD_TYPES, "paypal"),
        ];
        let Ok(response) = self.wire.post(INTENTS, None, &form).await else { return };
        self.paypal.record(total, &response);
        if let ApiResponse::Object { object, .. } = response {
            self.paypal.0.lock().remove(&total.currency);
            // If this fails, the intent stays incomplete. It reserves no money.
            let _ = self.step(reading::id(&object).unwrap_or_default(), "cancel").await;
        }
    }
}
