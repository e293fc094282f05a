//! Confirmation tokens, which a stand-in for Stripe.js creates in the browser from one of Stripe's
//! test card numbers.
//!
//! A token has the form `ctoken_<random>_<number>`, followed by `_<type>` for each type that its
//! form has listed. So nothing is stored until an intent uses it. Other numbers are refused: the
//! sandbox never keeps a real one.

use std::collections::BTreeSet;

use serde_json::{Value, json};

use super::PUBLISHABLE_KEY;
use super::api_error::ApiError;
use super::draft::Draft;
use super::form::Form;
use super::state::ProviderState;

const TYPE: &str = "payment_method_data[type]";
/// The `paymentMethodTypes` of the form.
const FORM_TYPES: &str = "client_context[payment_method_types][]";

/// Stripe's test card numbers, and the test methods that behave like them. For crowds, any 16
/// digits with one of the two short entries at their start are a card. No bank issues those.
const CARDS: [(&str, &str); 9] = [
    ("999900", "pm_test_ok"),
    ("999903", "pm_test_3ds"),
    ("4242424242424242", "pm_test_ok"),
    ("5555555555554444", "pm_test_ok"),
    ("4000056655665556", "pm_test_ok"),
    ("4000000000000002", "pm_test_declined"),
    ("4000000000009995", "pm_test_insufficient_funds"),
    ("4000000000000069", "pm_test_expired_card"),
    ("4000002760003184", "pm_test_3ds"),
];

/// `POST /v1/confirmation_tokens`. As in requests of Stripe.js, the parameter `key` has the
/// publishable key.
pub fn create(form: &Form) -> Result<Value, ApiError> {
    const NUMBER: &str = "payment_method_data[card][number]";
    if form.get("key") != Some(PUBLISHABLE_KEY) {
        return Err(ApiError::unauthorized());
    }
    form.check_names(&["key", TYPE, NUMBER, FORM_TYPES])?;
    let number = if form.get(TYPE) == Some("paypal") { "paypal" } else { form.required(NUMBER)? };
    let mut id = format!("{}_{}", Draft::id("ctoken"), number.replace(' ', ""));
    id.extend(form.all(FORM_TYPES).flat_map(|kind| ["_", kind]));
    retrieve(&id).map_err(|_not_found| ApiError::incorrect_number())
}

/// `POST /v1/test_helpers/confirmation_tokens`, from one of Stripe's test payment methods.
pub fn create_for_test(form: &Form) -> Result<Value, ApiError> {
    form.check_names(&["payment_method", TYPE])?;
    if form.get(TYPE) == Some("paypal") {
        return retrieve(&format!("{}_paypal", Draft::id("ctoken")));
    }
    let number = match form.required("payment_method")? {
        "pm_card_visa" => "4242424242424242",
        "pm_card_visa_chargeDeclinedInsufficientFunds" => "4000000000009995",
        "pm_card_authenticationRequired" => "4000002760003184",
        other => return Err(ApiError::missing("PaymentMethod", other).with_status(400)),
    };
    retrieve(&format!("{}_{number}", Draft::id("ctoken")))
}

/// `POST /v1/tokens`. The id ends with the publishable key, which counts as another account's
/// unless it ends with `_sandbox`.
pub fn create_pii(form: &Form, key: &str) -> Result<Value, ApiError> {
    form.required("pii[id_number]")?;
    Ok(json!({"id": format!("{}_{key}", Draft::id("pii")), "object": "token"}))
}

/// `GET /v1/confirmation_tokens/{id}`.
pub fn retrieve(id: &str) -> Result<Value, ApiError> {
    let (number, _) = card(id)?;
    let card = json!({"fingerprint": fingerprint(id), "last4": &number[number.len() - 4..]});
    let preview = if number == "paypal" {
        json!({"type": "paypal"})
    } else {
        json!({"type": "card", "card": card})
    };
    Ok(json!({
        "id": id,
        "object": "confirmation_token",
        "livemode": false,
        "payment_method_preview": preview,
    }))
}

/// The test method with which a token pays.
///
/// # Errors
/// When there is no such token, or an intent has used it.
pub fn method(books: &ProviderState, id: &str) -> Result<&'static str, ApiError> {
    let (_, method) =
        card(id).map_err(|error| error.with_param("confirmation_token").with_status(400))?;
    if books.intents().of(id).next().is_some() {
        let message = "This ConfirmationToken has already been used.";
        return Err(ApiError::invalid("confirmation_token_already_used", message)
            .with_param("confirmation_token"));
    }
    Ok(method)
}

/// Refuses an intent with other types than the form that has made the token. Users of Stripe report
/// this rule, and Stripe does not document it. A token that no form has made fits every intent.
pub fn check_types<'a>(id: &str, listed: impl Iterator<Item = &'a str>) -> Result<(), ApiError> {
    let expected = BTreeSet::from_iter(id.split('_').skip(3));
    let provided = BTreeSet::from_iter(listed);
    if expected.is_empty() || expected == provided {
        return Ok(());
    }
    let message = format!(
        "The provided payment_method_types ({provided:?}) do not match the expected \
         payment_method_types ({expected:?})."
    );
    Err(ApiError::invalid("payment_intent_invalid_parameter", &message)
        .with_param("payment_method_types"))
}

/// The same for all tokens of a card.
pub fn fingerprint(id: &str) -> Option<String> {
    Some(blake3::hash(card(id).ok()?.0.as_bytes()).to_hex()[..16].to_owned())
}

fn card(id: &str) -> Result<(&str, &'static str), ApiError> {
    let number = id.strip_prefix("ctoken_").and_then(|rest| rest.split('_').nth(1));
    if let Some(name @ "paypal") = number {
        return Ok((name, super::methods::PAYPAL));
    }
    let number = number
        .filter(|number| number.len() == 16 && number.bytes().all(|byte| byte.is_ascii_digit()))
        .unwrap_or_default();
    let known = CARDS.into_iter().find(|(known, _)| number.starts_with(known));
    known
        .map(|(_, method)| (number, method))
        .ok_or_else(|| ApiError::missing("confirmation_token", id))
}
