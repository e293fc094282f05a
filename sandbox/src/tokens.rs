//! Confirmation tokens, which a stand-in for Stripe.js creates in the browser from one of Stripe's test card numbers.
//!
//! A token has the form `ctoken_<random>_<number>`, so nothing is stored until an intent uses it. Other numbers are refused: the sandbox
//! never keeps a real one.

use serde_json::{Value, json};

use super::PUBLISHABLE_KEY;
use super::api_error::ApiError;
use super::draft::Draft;
use super::form::Form;
use super::state::ProviderState;

/// Stripe's test card numbers, and the test methods that behave like them.
const CARDS: [(&str, &str); 7] = [
    ("4242424242424242", "pm_test_ok"),
    ("5555555555554444", "pm_test_ok"),
    ("4000056655665556", "pm_test_ok"),
    ("4000000000000002", "pm_test_declined"),
    ("4000000000009995", "pm_test_insufficient_funds"),
    ("4000000000000069", "pm_test_expired_card"),
    ("4000002760003184", "pm_test_3ds"),
];

/// `POST /v1/confirmation_tokens`. As in requests of Stripe.js, the parameter `key` has the publishable key.
pub fn create(form: &Form) -> Result<Value, ApiError> {
    const NUMBER: &str = "payment_method_data[card][number]";
    if form.get("key") != Some(PUBLISHABLE_KEY) {
        return Err(ApiError::unauthorized());
    }
    form.check_names(&["key", "payment_method_data[type]", NUMBER])?;
    let id = format!("{}_{}", Draft::id("ctoken"), form.required(NUMBER)?.replace(' ', ""));
    retrieve(&id).map_err(|_| ApiError::incorrect_number())
}

/// `GET /v1/confirmation_tokens/{id}`.
pub fn retrieve(id: &str) -> Result<Value, ApiError> {
    let (number, _) = card(id)?;
    let card = json!({"fingerprint": &blake3::hash(number.as_bytes()).to_hex()[..16], "last4": &number[number.len() - 4..]});
    Ok(json!({"id": id, "object": "confirmation_token", "livemode": false, "payment_method_preview": {"type": "card", "card": card}}))
}

/// The test method with which a token pays.
///
/// # Errors
/// When there is no such token, or an intent has used it.
pub fn method(books: &ProviderState, id: &str) -> Result<&'static str, ApiError> {
    let (_, method) = card(id).map_err(|error| error.with_param("confirmation_token").with_status(400))?;
    if books.intents().of(id).next().is_some() {
        let message = "This ConfirmationToken has already been used.";
        return Err(ApiError::invalid("confirmation_token_already_used", message).with_param("confirmation_token"));
    }
    Ok(method)
}

fn card(id: &str) -> Result<(&'static str, &'static str), ApiError> {
    let number = id.strip_prefix("ctoken_").and_then(|rest| rest.split_once('_')).map(|(_, number)| number);
    CARDS.into_iter().find(|(known, _)| Some(*known) == number).ok_or_else(|| ApiError::missing("confirmation_token", id))
}
