//! The account's available balance, from which refunds are paid. A currency has enough for every
//! refund until its balance is set. After that, new payments do not raise it: at Stripe, they are
//! pending for days.
//!
//! Source: <https://docs.stripe.com/refunds>.

use std::collections::BTreeMap;

use serde_json::{Value, json};

use super::api_error::ApiError;
use super::draft::Draft;
use super::record::{Record, RefundStatus};
use super::refunds;
use super::state::ProviderState;

/// `GET /v1/balance`. A balance that was never set is what the account has taken and kept.
pub fn retrieve(books: &ProviderState) -> Result<Value, ApiError> {
    if books.faults().restricted_key {
        return Err(ApiError::forbidden("rak_balance_read"));
    }
    let mut amounts: BTreeMap<&str, u64> = BTreeMap::new();
    for intent in books.intents().all() {
        let refunded = books.refund_total(&intent.id, RefundStatus::Succeeded);
        *amounts.entry(&intent.currency).or_default() += intent.captured - refunded;
    }
    amounts.extend(books.balances().iter().map(|(currency, amount)| (&**currency, *amount)));

    let line = |(currency, amount)| json!({"currency": currency, "amount": amount});
    let available = Vec::from_iter(amounts.into_iter().map(line));
    Ok(json!({"object": "balance", "available": available, "livemode": false}))
}

/// Takes a refund from the balance. Returns false if that is too low.
pub fn withdraw(draft: &mut Draft<'_>, currency: &str, amount: u64) -> bool {
    let Some(balance) = draft.books.balances().get(currency) else { return true };
    let left = balance.checked_sub(amount);
    draft.records.extend(left.map(|left| Record::Balance(currency.to_owned(), left)));
    left.is_some()
}

/// Sets a balance, as a payout or a top-up does, and pays the held refunds that it covers.
pub fn set(draft: &mut Draft<'_>, currency: &str, mut amount: u64) -> Value {
    let held = draft.books.refunds().all().filter(|refund| refund.is_held());
    for refund in held.filter(|refund| refund.currency == currency) {
        if let Some(left) = amount.checked_sub(refund.amount) {
            amount = left;
            refunds::update(draft, refund, RefundStatus::Succeeded, None);
        }
    }
    draft.records.push(Record::Balance(currency.to_owned(), amount));
    json!({"currency": currency, "amount": amount})
}
