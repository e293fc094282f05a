//! Checks of input that several areas share, and the error for a bad field.

use boxoffice_api::backend::{BackendResult, Failure, Problem, WriteContext};
use boxoffice_ledger::ids::{EventId, HoldId, Request};

use crate::new_id;

/// The error for one invalid field.
pub fn invalid(pointer: &str, code: &'static str, detail: &str) -> Failure {
    Failure::Invalid(vec![Problem { pointer: pointer.to_owned(), code, detail: detail.to_owned() }])
}

/// Refuses a hold of another event without a log entry, if its slot differs from the event's.
pub fn check_same_slot(event: EventId, hold: HoldId) -> BackendResult<()> {
    if hold.slot() == event.slot() {
        Ok(())
    } else {
        Err(invalid("/hold", "wrong_event", "the hold belongs to another event"))
    }
}

/// The context of a step of a request. The step has its own request id, which is the same in every
/// retry.
pub fn part_of(write: WriteContext, step: &str) -> WriteContext {
    let id = new_id::request(b"step", write.request.id.0, step.as_bytes()).id;
    WriteContext { request: Request { id, ..write.request }, ..write }
}
