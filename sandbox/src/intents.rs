//! Operations on payment intents: create, confirm, authenticate, capture, cancel.

use serde_json::Value;

use super::amounts;
use super::api_error::ApiError;
use super::disputes;
use super::draft::{Draft, ResponseMode};
use super::form::Form;
use super::methods::{self, ConfirmResult, Quirk};
use super::objects;
use super::record::{CaseType, DisputeStatus, Intent, Status};
use super::tokens;

/// The delay of the response for `pm_test_slow`, in milliseconds.
const SLOW_MS: u64 = 30_000;

/// How long `processing` takes, in milliseconds.
const PROCESSING_MS: u64 = 2_000;

/// Stripe's limits, in characters.
const DESCRIPTION_CHARS_MAX: usize = 1_000;
const STATEMENT_CHARS_MAX: usize = 22;

const THREE_D_SECURE: &str = "payment_method_options[card][request_three_d_secure]";

const CREATE_PARAMETERS: [&str; 12] = [
    THREE_D_SECURE,
    "amount",
    "currency",
    "payment_method",
    "confirmation_token",
    "payment_method_types[]",
    "confirm",
    "capture_method",
    "return_url",
    "use_stripe_sdk",
    "description",
    "statement_descriptor_suffix",
];

/// `POST /v1/payment_intents`. `key` is the key for drawing faults.
pub fn create(draft: &mut Draft<'_>, form: &Form, key: &str) -> Result<Value, ApiError> {
    form.check_names(&CREATE_PARAMETERS)?;
    if let Some(code) = &draft.books.faults().account_error {
        return Err(ApiError::invalid(code, "Your account cannot currently make charges."));
    }
    form.required("amount")?;
    let amount = form.amount("amount")?.unwrap_or_default();
    let currency = form.required("currency")?.to_ascii_lowercase();
    let allows_paypal = form.all("payment_method_types[]").any(|kind| kind == "paypal");
    if allows_paypal && draft.books.faults().paypal_inactive {
        let message = "The payment method type \"paypal\" is invalid. Please ensure the provided \
                       type is activated in your dashboard.";
        return Err(ApiError::invalid("payment_intent_invalid_parameter", message)
            .with_param("payment_method_types"));
    }
    amounts::check_total(&currency, amount, allows_paypal)?;
    check_descriptions(form)?;
    let manual = match form.get("capture_method") {
        None | Some("automatic" | "automatic_async") => false,
        Some("manual") => true,
        Some(_) => {
            return Err(ApiError::invalid("parameter_unknown", "Invalid capture_method.")
                .with_param("capture_method"));
        }
    };
    let needs_authentication = match form.get(THREE_D_SECURE) {
        None | Some("automatic") => false,
        Some("any" | "challenge") => true,
        Some(_) => {
            return Err(ApiError::invalid("parameter_unknown", "Invalid request_three_d_secure.")
                .with_param(THREE_D_SECURE));
        }
    };
    let token = form.get("confirmation_token");
    let of_token = token.map(|token| tokens::method(draft.books, token)).transpose()?;
    let method = of_token.or(form.get("payment_method")).map(known_method).transpose()?;
    if let Some(token) = token {
        tokens::check_types(token, form.all("payment_method_types[]"))?;
    }
    check_type(method, allows_paypal)?;
    let mut quirks = draft.books.faults().quirks(key);
    quirks.extend(method.and_then(|method| method.quirk));
    let seq = draft.seq();
    let mut intent = Intent {
        id: Draft::id("pi"),
        seq,
        created_ms: draft.now_ms,
        amount,
        currency,
        manual,
        method: method.map(|method| method.token.to_owned()),
        token: token.map(ToOwned::to_owned),
        fingerprint: token
            .and_then(tokens::fingerprint)
            .or_else(|| methods::fingerprint(form.get("payment_method")?).map(Into::into)),
        uses_sdk: form.get("use_stripe_sdk").map_or(token.is_some(), |value| value == "true"),
        metadata: form.metadata(),
        description: form.get("description").map(ToOwned::to_owned),
        statement_descriptor_suffix: form.get("statement_descriptor_suffix").map(ToOwned::to_owned),
        return_url: form.get("return_url").map(ToOwned::to_owned),
        status: if method.is_some() {
            Status::RequiresConfirmation
        } else {
            Status::RequiresPaymentMethod
        },
        authorized: 0,
        captured: 0,
        refusal: None,
        cancellation: None,
        quirks,
        settles_ms: None,
    };
    if !form.is_on("confirm") {
        return Ok(draft.put_intent(&intent, Status::RequiresConfirmation.event()));
    }

    let Some(method) = method else {
        return Err(ApiError::invalid(
            "parameter_missing",
            "You cannot confirm this PaymentIntent without a payment method.",
        ));
    };
    draft.after = match method.quirk {
        Some(Quirk::SlowAnswer) => ResponseMode::Slow(SLOW_MS),
        Some(Quirk::LostAnswer) => ResponseMode::Lost,
        _ => ResponseMode::Respond,
    };
    let fate = match method.fate {
        _ if needs_authentication => ConfirmResult::Action,
        ConfirmResult::Pays if draft.books.faults().affects("decline", key, 0) => {
            ConfirmResult::Declined("generic_decline")
        }
        fate => fate,
    };
    apply_confirm_result(draft, &mut intent, fate)
}

/// `POST /v1/payment_intents/{id}/confirm`.
pub fn confirm(draft: &mut Draft<'_>, id: &str, form: &Form) -> Result<Value, ApiError> {
    form.check_names(&["payment_method", "return_url"])?;
    let mut intent = known(draft, id)?;
    if !matches!(intent.status, Status::RequiresConfirmation | Status::RequiresPaymentMethod) {
        return Err(unexpected(draft, &intent, "confirm"));
    }
    if let Some(token) = form.get("payment_method") {
        intent.method = Some(token.to_owned());
        intent.quirks.extend(known_method(token)?.quirk);
    }
    if let Some(url) = form.get("return_url") {
        intent.return_url = Some(url.to_owned());
    }

    let Some(token) = intent.method.clone() else {
        return Err(ApiError::invalid(
            "parameter_missing",
            "You cannot confirm this PaymentIntent without a payment method.",
        ));
    };
    intent.refusal = None;
    apply_confirm_result(draft, &mut intent, known_method(&token)?.fate)
}

/// The buyer's decision on the sandbox's page.
///
/// # Errors
/// When the intent does not wait for a decision.
pub fn decide(draft: &mut Draft<'_>, id: &str, accepts: bool) -> Result<Intent, ApiError> {
    let mut intent = known(draft, id)?;
    if intent.status != Status::RequiresAction {
        return Err(unexpected(draft, &intent, "complete"));
    }
    let fate = intent.method.as_deref().and_then(methods::find).map(|method| method.fate);
    if accepts && let Some(ConfirmResult::Declined(decline_code)) = fate {
        refuse(&mut intent, "card_declined", decline_code);
        draft.put_intent(&intent, intent.status.event());
    } else if accepts {
        authorize(draft, &mut intent);
    } else if intent.is_paypal() {
        refuse(&mut intent, "payment_method_customer_decline", "generic_decline");
        draft.put_intent(&intent, intent.status.event());
    } else {
        refuse(&mut intent, "payment_intent_authentication_failure", "authentication_required");
        draft.put_intent(&intent, intent.status.event());
    }
    Ok(intent)
}

/// `POST /v1/payment_intents/{id}/capture`.
pub fn capture(draft: &mut Draft<'_>, id: &str, form: &Form) -> Result<Value, ApiError> {
    form.check_names(&[])?;
    let mut intent = known(draft, id)?;
    if intent.status != Status::RequiresCapture {
        return Err(unexpected(draft, &intent, "capture"));
    }
    if intent.quirks.contains(&Quirk::CaptureFails) {
        intent.status = Status::Canceled;
        intent.cancellation = Some("automatic".into());
        let object = draft.put_intent(&intent, intent.status.event());
        let message = "The charge cannot be captured because it has expired.";
        return Err(
            ApiError::invalid("charge_expired_for_capture", message).with("payment_intent", object)
        );
    }
    Ok(take(draft, &mut intent))
}

/// `POST /v1/payment_intents/{id}/cancel`.
pub fn cancel(draft: &mut Draft<'_>, id: &str, form: &Form) -> Result<Value, ApiError> {
    form.check_names(&["cancellation_reason"])?;
    let mut intent = known(draft, id)?;
    if matches!(intent.status, Status::Processing | Status::Succeeded | Status::Canceled) {
        return Err(unexpected(draft, &intent, "cancel"));
    }
    intent.status = Status::Canceled;
    intent.cancellation =
        Some(form.get("cancellation_reason").unwrap_or("requested_by_customer").to_owned());
    Ok(draft.put_intent(&intent, intent.status.event()))
}

/// Authorizes an intent that is in `processing`.
pub fn finish_processing(draft: &mut Draft<'_>, id: &str) {
    if let Some(mut intent) =
        draft.books.intents().get(id).filter(|intent| intent.status == Status::Processing).cloned()
    {
        intent.settles_ms = None;
        authorize(draft, &mut intent);
    }
}

/// Refuses PayPal unless the request lists it.
fn check_type(method: Option<&methods::Method>, allows_paypal: bool) -> Result<(), ApiError> {
    if !allows_paypal && method.is_some_and(|method| method.token == methods::PAYPAL) {
        return Err(ApiError::invalid(
            "payment_intent_incompatible_payment_method",
            "PayPal is not allowed for this PaymentIntent.",
        ));
    }
    Ok(())
}

/// Refuses a description or a statement suffix that Stripe refuses. Only ASCII counts as Latin
/// here.
fn check_descriptions(form: &Form) -> Result<(), ApiError> {
    let invalid = |name: &str, rule: &str| {
        Err(ApiError::invalid("parameter_invalid_string", &format!("The {name} {rule}."))
            .with_param(name))
    };
    if form.get("description").is_some_and(|text| text.chars().count() > DESCRIPTION_CHARS_MAX) {
        return invalid("description", "must be at most 1000 characters");
    }

    let name = "statement_descriptor_suffix";
    let Some(suffix) = form.get(name) else { return Ok(()) };
    if !suffix.chars().all(|letter| matches!(letter, ' '..='~')) {
        invalid(name, "must contain only Latin characters")
    } else if suffix.contains(['<', '>', '\\', '\'', '"', '*']) {
        invalid(name, "cannot contain any of < > \\ ' \" *")
    } else if suffix.len() > STATEMENT_CHARS_MAX {
        invalid(name, "must be at most 22 characters")
    } else if !suffix.contains(|letter: char| letter.is_ascii_alphabetic()) {
        invalid(name, "must contain at least one letter")
    } else {
        Ok(())
    }
}

fn known(draft: &Draft<'_>, id: &str) -> Result<Intent, ApiError> {
    draft.books.intents().get(id).cloned().ok_or_else(|| ApiError::missing("payment_intent", id))
}

fn known_method(token: &str) -> Result<&'static methods::Method, ApiError> {
    methods::find(token).ok_or_else(|| {
        ApiError::missing("PaymentMethod", token).with_param("payment_method").with_status(400)
    })
}

fn unexpected(draft: &Draft<'_>, intent: &Intent, verb: &str) -> ApiError {
    let message = format!(
        "You cannot {verb} this PaymentIntent because it has a status of {}.",
        intent.status.into_str()
    );
    let object = objects::intent(draft.books, draft.site, intent, true);
    ApiError::invalid("payment_intent_unexpected_state", &message).with("payment_intent", object)
}

fn apply_confirm_result(
    draft: &mut Draft<'_>,
    intent: &mut Intent,
    fate: ConfirmResult,
) -> Result<Value, ApiError> {
    match fate {
        ConfirmResult::Pays if intent.quirks.contains(&Quirk::Processing) => {
            intent.status = Status::Processing;
            intent.settles_ms = Some(draft.now_ms + PROCESSING_MS);
            Ok(draft.put_intent(intent, intent.status.event()))
        }
        ConfirmResult::Pays => Ok(authorize(draft, intent)),
        ConfirmResult::Action => {
            intent.status = Status::RequiresAction;
            Ok(draft.put_intent(intent, intent.status.event()))
        }
        ConfirmResult::Declined(decline_code) => {
            let code =
                if decline_code == "expired_card" { "expired_card" } else { "card_declined" };
            refuse(intent, code, decline_code);
            let object = draft.put_intent(intent, intent.status.event());
            Err(ApiError::declined(code, decline_code).with("payment_intent", object))
        }
    }
}

fn refuse(intent: &mut Intent, code: &str, decline_code: &str) {
    intent.status = Status::RequiresPaymentMethod;
    intent.refusal = Some((code.to_owned(), decline_code.to_owned()));
}

fn authorize(draft: &mut Draft<'_>, intent: &mut Intent) -> Value {
    intent.authorized = intent.amount;
    if intent.manual {
        intent.status = Status::RequiresCapture;
        return draft.put_intent(intent, intent.status.event());
    }
    take(draft, intent)
}

fn take(draft: &mut Draft<'_>, intent: &mut Intent) -> Value {
    intent.captured = intent.amount;
    intent.status = Status::Succeeded;
    let object = draft.put_intent(intent, intent.status.event());
    if intent.quirks.contains(&Quirk::Dispute) {
        disputes::open(draft, intent, DisputeStatus::NeedsResponse, CaseType::Chargeback, None);
    }
    object
}
