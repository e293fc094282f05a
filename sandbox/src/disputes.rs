//! Operations on disputes. A payment has at most one, and it covers the whole amount, even if a
//! part was refunded.

use serde_json::Value;

use super::api_error::ApiError;
use super::draft::Draft;
use super::objects;
use super::record::{Dispute, DisputeStatus, Intent, Record, Status};

/// Opens the dispute of a captured intent.
pub fn open(draft: &mut Draft<'_>, intent: &Intent) -> Dispute {
    let dispute = Dispute {
        id: Draft::id("dp"),
        seq: draft.seq(),
        created_ms: draft.now_ms,
        intent: intent.id.clone(),
        amount: intent.captured,
        currency: intent.currency.clone(),
        status: DisputeStatus::NeedsResponse,
    };
    put(draft, intent, &dispute, "charge.dispute.created");
    dispute
}

/// Opens the dispute of an intent if it has none, and moves it to a status.
pub fn set_status(
    draft: &mut Draft<'_>,
    id: &str,
    status: DisputeStatus,
) -> Result<Value, ApiError> {
    let books = draft.books;
    let intent = books.intents().get(id).ok_or_else(|| ApiError::missing("payment_intent", id))?;
    if intent.status != Status::Succeeded {
        return Err(ApiError::invalid(
            "payment_intent_unexpected_state",
            "Only a captured payment can be disputed.",
        ));
    }

    let mut dispute = books.dispute_of(id).cloned().unwrap_or_else(|| open(draft, intent));
    if dispute.status != status {
        dispute.status = status;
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
    draft.record_event(kind, &intent.quirks, &objects::dispute(dispute));
}
