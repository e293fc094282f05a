//! Operations on disputes. A payment has at most one. Unless it is given an amount, it covers the
//! whole payment, even if a part was refunded.

use serde_json::Value;

use super::api_error::ApiError;
use super::draft::Draft;
use super::objects;
use super::record::{
    CaseType, Dispute, DisputeStatus, Intent, Record, RefundCause, RefundStatus, Status,
};
use super::refunds;

/// Opens the dispute of a captured intent. If that withdraws the money, pending refunds fail.
pub fn open(
    draft: &mut Draft<'_>,
    intent: &Intent,
    status: DisputeStatus,
    case_type: CaseType,
    amount: Option<u64>,
) -> Dispute {
    let dispute = Dispute {
        id: Draft::id("dp"),
        seq: draft.seq(),
        created_ms: draft.now_ms,
        intent: intent.id.clone(),
        amount: amount.unwrap_or(intent.captured),
        currency: intent.currency.clone(),
        status,
        case_type,
    };
    // Their events come first, because a shop must not rely on the order.
    for refund in draft.books.refunds().of(&intent.id).filter(|_| dispute.is_withdrawn()) {
        if refund.status == RefundStatus::Pending {
            let cause = RefundCause::ChargeForPendingRefundDisputed;
            refunds::update(draft, refund, RefundStatus::Failed, Some(cause));
        }
    }
    put(draft, intent, &dispute, "charge.dispute.created");
    dispute
}

/// Opens the dispute of an intent if it has none, and moves it to a status.
pub fn set_status(
    draft: &mut Draft<'_>,
    id: &str,
    status: DisputeStatus,
    case_type: CaseType,
    amount: Option<u64>,
) -> Result<Value, ApiError> {
    let books = draft.books;
    let intent = books.intents().get(id).ok_or_else(|| ApiError::missing("payment_intent", id))?;
    if intent.status != Status::Succeeded {
        return Err(ApiError::invalid(
            "payment_intent_unexpected_state",
            "Only a captured payment can be disputed.",
        ));
    }

    let is_prevented = status == DisputeStatus::Prevented;
    if is_prevented == (case_type == CaseType::Chargeback) {
        let rule = "A prevented dispute, and no other, has the case_type resolution or block.";
        return Err(ApiError::invalid("parameter_invalid", rule));
    }

    let first = if is_prevented { status } else { DisputeStatus::NeedsResponse };
    let known = books.dispute_of(id).cloned();
    let mut dispute = known.unwrap_or_else(|| open(draft, intent, first, case_type, amount));
    if dispute.status != status {
        (dispute.status, dispute.case_type) = (status, case_type);
        let kind = if status == DisputeStatus::NeedsResponse {
            "charge.dispute.updated"
        } else {
            "charge.dispute.closed"
        };
        put(draft, intent, &dispute, kind);
    }
    Ok(objects::dispute(&dispute))
}

fn put(draft: &mut Draft<'_>, intent: &Intent, dispute: &Dispute, kind: &str) {
    draft.records.push(Record::Dispute(dispute.clone()));
    draft.record_event(kind, &intent.quirks, &objects::dispute_in_event(dispute));
}
