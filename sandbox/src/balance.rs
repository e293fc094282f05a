//! The account's available balance, from which refunds are paid. A currency has enough for every
//! refund until its balance is set. After that, new payments do not raise it: at Stripe, they are
//! pending for days.
//!
//! Sources: <https://docs.stripe.com/refunds>,
//! <https://docs.stripe.com/api/balance/balance_object>.

use std::collections::BTreeMap;

use serde_json::{Value, json};

use super::api_error::ApiError;
use super::draft::Draft;
use super::record::{Record, RefundStatus};
use super::refunds;
use super::state::ProviderState;

/// What is available in a currency, in minor units.
#[derive(Clone, Copy, Debug, Default)]
pub struct Funds {
    pub payments: u64,
    /// Top-ups that only refunds and disputes can use.
    pub prefunding: u64,
}

impl Funds {
    pub fn records(self, currency: &str) -> [Record; 2] {
        [
            Record::Balance(currency.to_owned(), self.payments),
            Record::Prefunding(currency.to_owned(), self.prefunding),
        ]
    }

    /// What is left after a refund; `None` if the funds do not cover it.
    fn after(self, refund: u64) -> Option<Self> {
        let prefunding = self.prefunding.checked_sub(refund.saturating_sub(self.payments))?;
        Some(Self { payments: self.payments.saturating_sub(refund), prefunding })
    }
}

/// `GET /v1/balance`. A balance that was never set is what the account has taken and kept.
pub fn retrieve(books: &ProviderState) -> Result<Value, ApiError> {
    if books.faults().restricted_key {
        return Err(ApiError::forbidden("rak_balance_read"));
    }
    let mut all: BTreeMap<&str, Funds> = BTreeMap::new();
    for intent in books.intents().all() {
        let refunded = books.refund_total(&intent.id, RefundStatus::Succeeded);
        all.entry(&intent.currency).or_default().payments += intent.captured - refunded;
    }
    all.extend(books.balances().iter().map(|(currency, funds)| (&**currency, *funds)));

    let lines = |of: fn(&Funds) -> u64| {
        let line = |(currency, funds)| json!({"currency": currency, "amount": of(funds)});
        Vec::from_iter(all.iter().map(line))
    };
    Ok(json!({
        "object": "balance",
        "available": lines(|funds| funds.payments),
        "livemode": false,
        "refund_and_dispute_prefunding": {
            "available": lines(|funds| funds.prefunding),
            "pending": lines(|_| 0),
        },
    }))
}

/// Takes a refund from the balance. Returns false if that is too low.
pub fn withdraw(draft: &mut Draft<'_>, currency: &str, amount: u64) -> bool {
    let Some(funds) = draft.books.balances().get(currency) else { return true };
    let left = funds.after(amount);
    draft.records.extend(left.into_iter().flat_map(|left| left.records(currency)));
    left.is_some()
}

/// Sets a balance, as a payout or a top-up does, and pays the held refunds that it covers.
pub fn set(draft: &mut Draft<'_>, currency: &str, mut funds: Funds) -> Value {
    let held = draft.books.refunds().all().filter(|refund| refund.is_held());
    for refund in held.filter(|refund| refund.currency == currency) {
        if let Some(left) = funds.after(refund.amount) {
            funds = left;
            refunds::update(draft, refund, RefundStatus::Succeeded, None);
        }
    }
    draft.records.extend(funds.records(currency));
    json!({"currency": currency, "amount": funds.payments, "prefunding": funds.prefunding})
}
