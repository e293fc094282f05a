//! Operations on refunds.

use serde_json::Value;

use super::amounts;
use super::api_error::ApiError;
use super::draft::Draft;
use super::form::Form;
use super::methods::Quirk;
use super::record::{Refund, RefundStatus, Status};

/// How long `pending` takes, in milliseconds.
const PENDING_MS: u64 = 2_000;

/// `POST /v1/refunds`.
pub fn create(draft: &mut Draft<'_>, form: &Form) -> Result<Value, ApiError> {
    form.check_names(&["payment_intent", "amount", "reason"])?;
    let id = form.required("payment_intent")?;
    let intent = draft.books.intent(id).ok_or_else(|| ApiError::missing("payment_intent", id))?;
    if intent.status != Status::Succeeded {
        return Err(ApiError::invalid(
            "payment_intent_unexpected_state",
            "This PaymentIntent does not have a successful charge to refund.",
        ));
    }
    let (done, pending) = draft.books.refunded(id);
    let left = intent.captured - (done + pending).min(intent.captured);
    let amount = form.amount("amount")?.unwrap_or(left);
    if left == 0 {
        return Err(ApiError::invalid("charge_already_refunded", "The charge has already been refunded."));
    }
    if amount > left {
        return Err(
            ApiError::invalid("amount_too_large", "The refund is greater than the remaining amount of the charge.").with_param("amount")
        );
    }
    amounts::check_decimals(&intent.currency, amount).map_err(|error| error.with_param("amount"))?;
    let has = |quirk: Quirk| intent.quirks.contains(&quirk);
    let (status, settles_ms, kind) = if has(Quirk::RefundFails) {
        (RefundStatus::Failed, None, "refund.failed")
    } else if has(Quirk::RefundPending) {
        (RefundStatus::Pending, Some(draft.now_ms + PENDING_MS), "refund.created")
    } else {
        (RefundStatus::Succeeded, None, "refund.created")
    };
    let seq = draft.seq();
    let refund = Refund {
        id: Draft::id("re"),
        seq,
        created_ms: draft.now_ms,
        intent: intent.id.clone(),
        amount,
        currency: intent.currency.clone(),
        metadata: form.metadata(),
        status,
        settles_ms,
    };
    Ok(draft.put_refund(&refund, &intent.quirks, kind))
}

/// Completes a refund that is `pending`.
pub fn finish_pending(draft: &mut Draft<'_>, id: &str) {
    if let Some(mut refund) = draft.books.refund(id).filter(|refund| refund.status == RefundStatus::Pending).cloned() {
        refund.status = RefundStatus::Succeeded;
        refund.settles_ms = None;
        let quirks = draft.books.intent(&refund.intent).map(|intent| intent.quirks.clone()).unwrap_or_default();
        draft.put_refund(&refund, &quirks, "refund.updated");
    }
}
