//! An account for which PayPal is not active. Stripe then refuses every intent that lists PayPal,
//! also that of a buyer with a card. So the client remembers the refusal, and PayPal is not offered
//! until a check succeeds.
//!
//! Users of Stripe report that an intent must list the same types as the form that has made its
//! confirmation token. Stripe does not document that, and a token does not tell its list. There are
//! only two, so a payment tries the likelier list, and then the other. Each has its own idempotency
//! key, so nodes that try them in another order find the same intent.

use std::collections::BTreeMap;

use boxoffice_cluster_config::payment::PaymentMethod::{self, Card, Paypal};
use boxoffice_ledger::model::orders::failure;
use boxoffice_ledger::money::{Currency, Money};
use parking_lot::Mutex;
use serde_json::Value;

use super::wire::ApiResponse;
use super::{INTENTS, StripeProvider, amounts, reading};
use crate::payments::{Charge, NoResponse};

const METHOD_TYPES: &str = "payment_method_types[]";

/// Source: <https://docs.stripe.com/payments/paypal>.
pub fn takes(currency: Currency) -> bool {
    "AUD CAD CHF CZK DKK EUR GBP HKD NOK NZD PLN SEK SGD USD".contains(currency.code())
}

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

    /// Takes the response to an intent that lists PayPal.
    fn record(&self, total: Money, response: &ApiResponse) {
        if let ApiResponse::Refused(error) = response
            && misfit_of(error) == Some(Misfit::PaypalInactive)
            && self.0.lock().insert(total.currency, total.amount).is_none()
        {
            let reason = error["message"].as_str();
            tracing::warn!(reason, "the payment provider refuses PayPal, offering only cards");
        }
    }
}

/// A refusal after which the other list may succeed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Misfit {
    PaypalInactive,
    /// The token is from a form with other types.
    OtherList,
    /// Any other error about a method that exists. The other key may have used it up.
    Method,
}

/// Stripe documents no code for the first two errors, and both may name the same parameter.
pub(super) fn misfit_of(error: &Value) -> Option<Misfit> {
    let text = |name: &str| error[name].as_str().unwrap_or_default().to_ascii_lowercase();
    let message = text("message").replace('_', " ");
    let says = |words: &str| message.contains(words);
    let is_about_list = text("param").starts_with("payment_method_types");
    if (is_about_list || says("payment method types"))
        && ["match", "elements", "token"].into_iter().any(says)
    {
        Some(Misfit::OtherList)
    } else if is_about_list || ["payment method type", "paypal", "activated"].into_iter().all(says)
    {
        Some(Misfit::PaypalInactive)
    } else {
        let exists = error["code"] != "resource_missing";
        (exists && reading::failure_code(error) == failure::UNKNOWN_METHOD)
            .then_some(Misfit::Method)
    }
}

fn misfit(response: &ApiResponse) -> Option<Misfit> {
    if let ApiResponse::Refused(error) = response { misfit_of(error) } else { None }
}

impl StripeProvider {
    /// Sends the creation of an intent. `None` if the buyer's form fits no list that is possible.
    pub(super) async fn create(
        &self,
        charge: &Charge,
        form: &[(&str, &str)],
    ) -> Result<Option<ApiResponse>, NoResponse> {
        let post = async |suffix: &str, methods: &[PaymentMethod]| {
            let types = methods.iter().map(|kind| (METHOD_TYPES, kind.into_str()));
            let form = Vec::from_iter(form.iter().copied().chain(types));
            let key = format!("{}{suffix}", charge.origin.attempt);
            let response = self.wire.post(INTENTS, Some(&key), &form).await?;
            if methods.contains(&Paypal) {
                self.paypal.record(charge.total, &response);
            }
            Ok(response)
        };
        if !(charge.methods.contains(&Paypal) && takes(charge.total.currency)) {
            let response = post("", &[Card]).await?;
            return Ok(Some(response).filter(|only| misfit(only) != Some(Misfit::OtherList)));
        }

        let mut lists: [(&str, &[PaymentMethod]); 2] = [("", &[Card, Paypal]), ("-card", &[Card])];
        if self.paypal.has(charge.total.currency) {
            lists.reverse();
        }
        let first = post(lists[0].0, lists[0].1).await?;
        let Some(first_misfit) = misfit(&first) else { return Ok(Some(first)) };
        let second = post(lists[1].0, lists[1].1).await?;
        Ok(match (first_misfit, misfit(&second)) {
            (_, None) | (Misfit::OtherList | Misfit::Method, Some(Misfit::Method)) => Some(second),
            (Misfit::Method, Some(Misfit::OtherList)) => Some(first),
            (Misfit::PaypalInactive, _) | (_, Some(Misfit::PaypalInactive | Misfit::OtherList)) => {
                None
            }
        })
    }

    /// Creates an intent that lists PayPal and has no buyer, and cancels it.
    pub(super) async fn try_paypal(&self, total: Money) -> Result<(), NoResponse> {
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
        match self.wire.post(INTENTS, None, &form).await? {
            ApiResponse::Object { object, .. } => {
                self.paypal.0.lock().remove(&total.currency);
                // If this fails, the intent stays incomplete. It reserves no money.
                let _ = self.step(reading::id(&object).unwrap_or_default(), "cancel").await;
            }
            ApiResponse::RateLimited => return Err(NoResponse),
            refusal => self.paypal.record(total, &refusal),
        }
        Ok(())
    }
}
