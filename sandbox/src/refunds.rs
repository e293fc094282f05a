//! Operations on refunds.

use serde_json::Value;

use super::amounts;
use super::api_error::ApiError;
use super::balance;
use super::draft::Draft;
use super::form::Form;
use super::methods::Quirk;
use super::objects;
use super::record::{Dispute, Record, Refund, RefundCause, RefundStatus, Status};

/// `POST /v1/refunds`.
pub fn create(draft: &mut Draft<'_>, form: &Form) -> Result<Value, ApiError> {
    form.check_names(&["payment_intent", "amount", "reason"])?;
    let id = form.required("payment_intent")?;
    let books = draft.books;
    let intent = books.intents().get(id).ok_or_else(|| ApiError::missing("payment_intent", id))?;
    if intent.status != Status::Succeeded {
        return Err(ApiError::invalid(
            "payment_intent_unexpected_state",
            "This PaymentIntent does not have a successful charge to refund.",
        ));
    }
    if books.dispute_of(id).is_some_and(Dispute::is_withdrawn) {
        return Err(ApiError::invalid(
            "charge_disputed",
            "The charge has been charged back; cannot issue a refund.",
        ));
    }

    if intent.is_paypal()
        && draft.now_ms.saturating_sub(intent.created_ms) >= books.faults().paypal_refund_ms
    {
        return Err(ApiError::invalid("charge_not_refundable", "The period for refunds is over."));
    }
    let done = books.refund_total(id, RefundStatus::Succeeded);
    let pending = books.refund_total(id, RefundStatus::Pending);
    let left = intent.captured - (done + pending).min(intent.captured);
    let amount = form.amount("amount")?.unwrap_or(left);
    if left == 0 {
        return Err(ApiError::invalid(
            "charge_already_refunded",
            "The charge has already been refunded.",
        ));
    }
    if amount > left {
        return Err(ApiError::invalid(
            "amount_too_large",
            "The refund is greater than the remaining amount of the charge.",
        )
        .with_param("amount"));
    }
    amounts::check_decimals(&intent.currency, amount)
        .map_err(|error| error.with_param("amount"))?;
    let has = |quirk: Quirk| intent.quirks.contains(&quirk);
    let is_unfunded =
        !has(Quirk::RefundFails) && !balance::withdraw(draft, &intent.currency, amount);
    if is_unfunded && intent.is_paypal() && !books.faults().creates_unfunded_refunds {
        let message = "Insufficient funds in your Stripe balance to refund this amount.";
        return Err(ApiError::invalid("balance_insufficient", message));
    }
    let status = if has(Quirk::RefundFails) || (is_unfunded && intent.is_paypal()) {
        RefundStatus::Failed
    } else if has(Quirk::RefundPending) || is_unfunded {
        RefundStatus::Pending
    } else {
        RefundStatus::Succeeded
    };
    let mut refund = Refund {
        id: Draft::id("re"),
        seq: draft.seq(),
        created_ms: draft.now_ms,
        intent: intent.id.clone(),
        amount,
        currency: intent.currency.clone(),
        metadata: form.metadata(),
        status,
        cause: is_unfunded.then_some(RefundCause::InsufficientFunds),
        fails_later: has(Quirk::RefundFailsLater) && books.refunds().of(id).next().is_none(),
        settles_ms: None,
        failed_ms: None,
    };
    let object = put(draft, &mut refund, "refund.created");
    if status != RefundStatus::Failed {
        draft.record_event(
            "charge.refunded",
            &intent.quirks,
            &objects::charge(books, intent, amount),
        );
    }
    Ok(object)
}

/// Ends a pending refund, or fails one that has succeeded.
pub fn set_status(
    draft: &mut Draft<'_>,
    id: &str,
    status: RefundStatus,
) -> Result<Value, ApiError> {
    let refund = draft.books.refunds().get(id).ok_or_else(|| ApiError::missing("refund", id))?;
    if refund.status == status {
        return Ok(objects::refund(refund));
    }
    if refund.status == RefundStatus::Failed || status == RefundStatus::Pending {
        return Err(ApiError::invalid(
            "parameter_invalid",
            "A refund cannot become pending again, and a failed one stays failed.",
        ));
    }
    Ok(update(draft, refund, status, None))
}

/// Changes a refund that is due: a pending one succeeds. One that is held, or has succeeded, fails.
pub fn settle(draft: &mut Draft<'_>, id: &str) {
    if let Some(refund) = draft.books.refunds().get(id) {
        let succeeds = refund.status == RefundStatus::Pending && !refund.is_held();
        let status = if succeeds { RefundStatus::Succeeded } else { RefundStatus::Failed };
        update(draft, refund, status, refund.cause);
    }
}

/// Moves a refund to another status. Returns its JSON.
pub fn update(
    draft: &mut Draft<'_>,
    refund: &Refund,
    status: RefundStatus,
    cause: Option<RefundCause>,
) -> Value {
    put(draft, &mut Refund { status, cause, ..refund.clone() }, "refund.updated")
}

/// Records a refund that has reached a status, its events, and when it changes next. Returns its
/// JSON.
fn put(draft: &mut Draft<'_>, refund: &mut Refund, kind: &str) -> Value {
    let books = draft.books;
    let lasts_ms = match refund.status {
        RefundStatus::Pending if refund.is_held() => Some(books.faults().refund_held_ms),
        RefundStatus::Pending => Some(books.faults().refund_pending_ms),
        RefundStatus::Succeeded if refund.fails_later => Some(books.faults().refund_fails_after_ms),
        RefundStatus::Succeeded | RefundStatus::Failed => None,
    };
    refund.settles_ms = lasts_ms.map(|lasts_ms| draft.now_ms.saturating_add(lasts_ms));
    refund.failed_ms = (refund.status == RefundStatus::Failed).then_some(draft.now_ms);
    draft.records.push(Record::Refund(refund.clone()));
    let object = objects::refund(refund);
    let quirks = books
        .intents()
        .get(&refund.intent)
        .map(|intent| intent.quirks.as_slice())
        .unwrap_or_default();
    draft.record_event(kind, quirks, &object);
    if refund.status == RefundStatus::Failed {
        draft.record_event("refund.failed", quirks, &object);
    }
    object
}
