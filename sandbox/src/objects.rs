//! Intents, refunds, disputes and events in Stripe's JSON format.

use serde_json::{Value, json};

use super::record::{Dispute, Event, Intent, Refund, RefundStatus, Status};
use super::state::ProviderState;

/// The version of Stripe's API that the sandbox implements.
pub const API_VERSION: &str = "2024-06-20";

/// `site` is the sandbox's URL.
pub fn intent(books: &ProviderState, site: &str, intent: &Intent, expand_charge: bool) -> Value {
    let reserved = if intent.status == Status::RequiresCapture { intent.amount } else { 0 };
    let next_action = (intent.status == Status::RequiresAction).then(|| {
        if intent.uses_sdk {
            return json!({"type": "use_stripe_sdk", "use_stripe_sdk": {}});
        }
        let url = format!("{site}/sandbox/action/{}", intent.id);
        json!({
            "type": "redirect_to_url",
            "redirect_to_url": {"url": url, "return_url": intent.return_url},
        })
    });
    let latest_charge = match intent.authorized {
        0 => Value::Null,
        _ if expand_charge => charge(books, intent, 0),
        _ => charge_id(&intent.id).into(),
    };
    json!({
        "id": intent.id,
        "object": "payment_intent",
        "amount": intent.amount,
        "amount_capturable": reserved,
        "amount_received": intent.captured,
        "cancellation_reason": intent.cancellation,
        "capture_method": if intent.manual { "manual" } else { "automatic" },
        "confirmation_method": "automatic",
        "created": intent.created_ms / 1000,
        "currency": intent.currency,
        "description": intent.description,
        "last_payment_error": refusal(intent),
        "latest_charge": latest_charge,
        "livemode": false,
        "metadata": intent.metadata,
        "next_action": next_action,
        "payment_method": intent.method,
        "statement_descriptor_suffix": intent.statement_descriptor_suffix,
        "status": intent.status.into_str(),
    })
}

/// The charge of an intent. `refunding` is the amount of a refund that is not in the books yet.
pub fn charge(books: &ProviderState, intent: &Intent, refunding: u64) -> Value {
    let done = books.refund_total(&intent.id, RefundStatus::Succeeded);
    let pending = books.refund_total(&intent.id, RefundStatus::Pending);
    let refunded = done + pending + refunding;
    let details = if intent.is_paypal() {
        json!({"type": "paypal", "paypal": {"payer_id": intent.fingerprint}})
    } else {
        json!({"type": "card", "card": {"fingerprint": intent.fingerprint}})
    };
    json!({
        "id": charge_id(&intent.id),
        "object": "charge",
        "amount": intent.amount,
        "amount_captured": intent.captured,
        "amount_refunded": refunded,
        "captured": intent.captured > 0,
        "currency": intent.currency,
        "created": intent.created_ms / 1000,
        "disputed": books.dispute_of(&intent.id).is_some(),
        "metadata": intent.metadata,
        "payment_intent": intent.id,
        "payment_method_details": details,
        "refunded": intent.captured > 0 && refunded == intent.captured,
    })
}

fn charge_id(intent: &str) -> String {
    format!("ch_{}", intent.trim_start_matches("pi_"))
}

fn refusal(intent: &Intent) -> Value {
    match &intent.refusal {
        Some((code, decline_code)) => {
            json!({
                "type": "card_error",
                "code": code,
                "decline_code": decline_code,
                "message": "Your card was declined.",
            })
        }
        None => Value::Null,
    }
}

pub fn refund(refund: &Refund) -> Value {
    let cause = |usual: &str| refund.cause.map_or(json!(usual), |cause| json!(cause));
    let failure =
        (refund.status == RefundStatus::Failed).then(|| cause("expired_or_canceled_card"));
    let pending = (refund.status == RefundStatus::Pending).then(|| cause("processing"));
    json!({
        "id": refund.id,
        "object": "refund",
        "amount": refund.amount,
        "charge": charge_id(&refund.intent),
        "created": refund.created_ms / 1000,
        "currency": refund.currency,
        "failure_reason": failure,
        "metadata": refund.metadata,
        "payment_intent": refund.intent,
        "pending_reason": pending,
        "status": refund.status,
    })
}

pub fn dispute(dispute: &Dispute) -> Value {
    let withdrawal = json!({"amount": -(dispute.amount as i64), "currency": dispute.currency});
    let mut object = dispute_in_event(dispute);
    object["balance_transactions"] =
        dispute.is_withdrawn().then_some(withdrawal).into_iter().collect();
    object["payment_method_details"] =
        json!({"type": "card", "card": {"case_type": dispute.case_type}});
    object
}

/// Events have the API version of the account, which can be older than the case types.
pub fn dispute_in_event(dispute: &Dispute) -> Value {
    json!({
        "id": dispute.id,
        "object": "dispute",
        "amount": dispute.amount,
        "charge": charge_id(&dispute.intent),
        "created": dispute.created_ms / 1000,
        "currency": dispute.currency,
        "metadata": {},
        "payment_intent": dispute.intent,
        "reason": "fraudulent",
        "status": dispute.status,
    })
}

pub fn event(event: &Event) -> Value {
    json!({
        "id": event.id,
        "object": "event",
        "api_version": API_VERSION,
        "created": event.created_ms / 1000,
        "data": {"object": serde_json::from_str::<Value>(&event.object).unwrap_or_default()},
        "livemode": false,
        "pending_webhooks": event.delivery.copies,
        "type": event.kind,
    })
}
