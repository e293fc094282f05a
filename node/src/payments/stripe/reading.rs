//! Interprets the provider's objects.

use boxoffice_api::backend::{Funds, PaymentResult};
use boxoffice_api::wire::{CurrencyCode, Text};
use boxoffice_ledger::ids::{AttemptId, EventId, OrderId, RefundId};
use boxoffice_ledger::limits::{PAYMENT_CODE_BYTES_MAX, PAYMENT_URL_BYTES_MAX};
use boxoffice_ledger::model::orders::{
    DisputeState, INSUFFICIENT_FUNDS, RefundReport, Tender, failure,
};
use boxoffice_ledger::money::Money;
use boxoffice_ledger::states::RefundState;
use serde_json::Value;

use super::amounts;
use crate::payments::{
    DisputeReport, NoResponse, Origin, ProviderAttempt, ProviderPayment, ProviderStatus,
};

/// Errors that are the buyer's although their type is not `card_error`.
const BUYERS_ERRORS: [&str; 5] = [
    "payment_intent_authentication_failure",
    "payment_intent_payment_attempt_expired",
    "payment_intent_payment_attempt_failed",
    "payment_method_customer_decline",
    "payment_method_provider_decline",
];

/// Errors that are ours even if their type is `card_error`.
const OUR_ERRORS: [&str; 3] = ["account_invalid", "test_mode_live_card", "testmode_charges_only"];

/// Errors about the token that the client sent.
const METHOD_ERRORS: [&str; 5] = [
    "payment_intent_incompatible_payment_method",
    "payment_method_invalid_parameter",
    "payment_method_unexpected_state",
    "payment_method_unsupported_type",
    "resource_missing",
];

/// Longest id of the provider, in bytes.
const REFERENCE_MAX: usize = 255;

/// Whether a text can be an id of the provider. Such a text is safe as part of a URL path.
pub fn is_reference(text: &str) -> bool {
    (1..=REFERENCE_MAX).contains(&text.len())
        && text.bytes().all(|byte| byte.is_ascii_alphanumeric() || byte == b'_')
}

/// The id of an object.
///
/// # Errors
/// When it has none, which means that the response is not the provider's.
pub fn id(object: &Value) -> Result<&str, NoResponse> {
    object["id"].as_str().filter(|id| is_reference(id)).ok_or(NoResponse)
}

/// The state of a payment intent; `None` for a status that this version does not know.
pub fn payment_status(intent: &Value) -> Option<ProviderStatus> {
    let amount = |value: &Value| amounts::read(intent, value).ok();
    let details = &intent["latest_charge"]["payment_method_details"];
    let tender = (details["type"] == "paypal").then_some(Tender::Paypal);
    Some(match intent["status"].as_str()? {
        "requires_action" => match intent["next_action"]["redirect_to_url"]["url"]
            .as_str()
            .filter(|url| is_page(url))
        {
            Some(url) => ProviderStatus::RequiresAction { url: url.to_owned() },
            None => {
                tracing::error!(
                    payment = %intent["id"],
                    action = %intent["next_action"]["type"],
                    "cannot show the bank's action"
                );
                ProviderStatus::Declined { code: failure::PROVIDER_ERROR.into() }
            }
        },
        "processing" | "requires_confirmation" => ProviderStatus::Processing,
        "requires_capture" => {
            let card = details["card"]["fingerprint"]
                .as_str()
                .or(details["paypal"]["payer_id"].as_str())
                .map(str::to_owned);
            ProviderStatus::Authorized {
                amount: amount(&intent["amount_capturable"])?,
                card,
                tender,
            }
        }
        "succeeded" => {
            let refunded = amount(&intent["latest_charge"]["amount_refunded"]).unwrap_or_default();
            ProviderStatus::Captured {
                amount: amount(&intent["amount_received"])?,
                refunded,
                tender,
            }
        }
        "canceled" => ProviderStatus::Cancelled,
        "requires_payment_method" => {
            ProviderStatus::Declined { code: failure_code(&intent["last_payment_error"]) }
        }
        _ => return None,
    })
}

fn is_page(url: &str) -> bool {
    url.len() <= PAYMENT_URL_BYTES_MAX
        && (url.starts_with("https://") || url.starts_with("http://"))
}

/// The state and the reference of a payment intent.
pub fn attempt(intent: &Value) -> Result<ProviderAttempt, NoResponse> {
    Ok((payment_status(intent).ok_or(NoResponse)?, id(intent)?.to_owned()))
}

/// The code of an error object: the decline code, if it has one.
pub fn code(error: &Value) -> String {
    short(error["decline_code"].as_str().or(error["code"].as_str()).unwrap_or("invalid_request"))
}

/// The code of a refused refund; `None` if the provider refuses the whole account.
pub fn refusal_of_refund(error: &Value) -> Option<String> {
    match code(error) {
        code if OUR_ERRORS.contains(&code.as_str()) => None,
        code if code == "balance_insufficient" => Some(INSUFFICIENT_FUNDS.into()),
        code => Some(code),
    }
}

fn short(code: &str) -> String {
    code[..code.floor_char_boundary(PAYMENT_CODE_BYTES_MAX)].to_owned()
}

/// Decline codes that would tell a card tester what the bank knows. Stripe asks to present them as
/// a generic decline. Its dashboard still has them.
const UNDISCLOSED: [&str; 5] =
    ["stolen_card", "lost_card", "fraudulent", "merchant_blacklist", "pickup_card"];

/// Why a payment failed. An error counts as the buyer's only if it is known to be; see
/// [`ProviderStatus::Declined`].
pub fn failure_code(error: &Value) -> String {
    let code = code(error);
    let general = error["code"].as_str().unwrap_or_default();
    if OUR_ERRORS.contains(&code.as_str()) {
        failure::PROVIDER_ERROR.into()
    } else if UNDISCLOSED.contains(&code.as_str()) {
        "generic_decline".into()
    } else if code == "generic_decline"
        && PaymentResult::of_failure(general) == PaymentResult::Failed
    {
        // That decline code would hide that the buyer turned back.
        short(general)
    } else if error["type"] == "card_error"
        || error["decline_code"].is_string()
        || BUYERS_ERRORS.contains(&general)
    {
        code
    } else if is_about_method(error) {
        failure::UNKNOWN_METHOD.into()
    } else {
        failure::PROVIDER_ERROR.into()
    }
}

/// Anyone can cause such an error, so it must not count as one of our account. For a token that is
/// spent or does not fit the intent, Stripe may send neither a code nor a parameter.
fn is_about_method(error: &Value) -> bool {
    let text = |name: &str| error[name].as_str().unwrap_or_default();
    matches!(text("param"), "payment_method" | "confirmation_token")
        || METHOD_ERRORS.contains(&text("code"))
        || ["PaymentMethod", "ConfirmationToken", "Stripe Elements"]
            .into_iter()
            .any(|name| text("message").contains(name))
}

/// An intent as a payment; `None` if it is not from this cluster. An unknown status counts as in
/// progress.
pub fn payment(intent: &Value, cluster: &str) -> Option<Result<ProviderPayment, NoResponse>> {
    let origin = origin(intent, cluster)?;
    let read = || {
        let total = Money {
            amount: amounts::read(intent, &intent["amount"])?,
            currency: amounts::currency(intent)?,
        };
        let status = payment_status(intent).unwrap_or(ProviderStatus::Processing);
        Ok(ProviderPayment {
            origin,
            reference: id(intent)?.to_owned(),
            status,
            total,
            is_disputed: intent["latest_charge"]["disputed"] == true,
            replaces: intent["metadata"]["replaces"].as_str().and_then(|id| id.parse().ok()),
            email: intent["metadata"]["email"].as_str().map(str::to_owned),
        })
    };
    Some(read())
}

/// A refund. An unknown status counts as pending.
pub fn refund(refund: &Value) -> Result<RefundReport, NoResponse> {
    let (state, code) = match refund["status"].as_str() {
        Some("succeeded") => (RefundState::Done, ""),
        Some(status @ ("failed" | "canceled")) => {
            (RefundState::Failed, refund["failure_reason"].as_str().unwrap_or(status))
        }
        _ if refund["pending_reason"] == INSUFFICIENT_FUNDS => {
            (RefundState::Requested, INSUFFICIENT_FUNDS)
        }
        _ => (RefundState::Requested, ""),
    };
    let metadata = |name: &str| refund["metadata"][name].as_str().unwrap_or_default();
    let list = |name| super::long_values::read(&refund["metadata"], name);
    let ours = RefundId::parse(metadata("refund")).ok();
    Ok(RefundReport {
        reference: id(refund)?.to_owned(),
        refund: ours,
        try_number: ours.map(|_| metadata("try").parse().unwrap_or(0)),
        tickets: list("tickets").split(',').filter_map(|ordinal| ordinal.parse().ok()).collect(),
        amount: amounts::read(refund, &refund["amount"])?,
        state,
        code: short(code),
        parts: super::parts::read(&list("parts")),
    })
}

/// A dispute. An unknown status counts as open.
pub fn dispute(dispute: &Value) -> Result<DisputeReport, NoResponse> {
    let state = match dispute["status"].as_str() {
        Some("warning_needs_response" | "warning_under_review") => DisputeState::Inquiry,
        Some("prevented") if has_repaid_buyer(dispute) => DisputeState::Lost,
        Some("warning_closed" | "prevented") => DisputeState::Closed,
        Some("lost") => DisputeState::Lost,
        Some("won") => DisputeState::Won,
        _ => DisputeState::Open,
    };
    Ok(DisputeReport {
        id: id(dispute)?.to_owned(),
        state,
        amount: amounts::read(dispute, &dispute["amount"]).unwrap_or_default(),
    })
}

/// Whether a prevented dispute has taken the buyer's amount back. A resolution does, unless its
/// transactions say otherwise. A block takes at most a fee.
///
/// Source: <https://docs.stripe.com/disputes/prevention-preview>.
fn has_repaid_buyer(dispute: &Value) -> bool {
    let transactions = dispute["balance_transactions"].as_array().into_iter().flatten();
    let moved = transactions.filter_map(|one| one["amount"].as_i64()).reduce(i64::saturating_add);
    match dispute["payment_method_details"]["card"]["case_type"].as_str() {
        Some("block") => false,
        Some("resolution") => moved.is_none_or(|moved| moved < 0),
        _ => moved.is_some_and(|moved| moved < 0),
    }
}

/// What a balance has available for refunds in each currency. In most countries, top-ups are kept
/// apart from the money of payments.
///
/// Source: <https://docs.stripe.com/api/balance/balance_object>.
pub fn funds(balance: &Value) -> Option<Vec<Funds>> {
    let read = |line: &Value| {
        let theirs = line["amount"].as_i64()?;
        let size = amounts::read(line, &theirs.unsigned_abs().into()).ok()?;
        Some(Funds {
            currency: Text(CurrencyCode(amounts::currency(line).ok()?)),
            amount: i64::try_from(size).ok()? * theirs.signum(),
        })
    };
    let top_ups = balance["refund_and_dispute_prefunding"]["available"].as_array();
    let lines = balance["available"].as_array()?.iter().chain(top_ups.into_iter().flatten());
    let mut sums = Vec::<Funds>::new();
    for funds in lines.filter_map(read) {
        match sums.iter_mut().find(|sum| sum.currency == funds.currency) {
            Some(sum) => sum.amount = sum.amount.saturating_add(funds.amount),
            None => sums.push(funds),
        }
    }
    Some(sums)
}

/// Reads the metadata of an intent, a charge or a refund; `None` when this cluster did not create
/// it.
pub fn origin(object: &Value, cluster: &str) -> Option<Origin> {
    let text = |name: &str| object["metadata"][name].as_str();
    text("cluster").filter(|name| *name == cluster)?;
    Some(Origin {
        attempt: AttemptId::parse(text("attempt")?).ok()?,
        order: OrderId::parse(text("order")?).ok()?,
        event: EventId::parse(text("event")?).ok()?,
    })
}
