//! The parameter `all_dates` of transfers and new codes, and what it adds to their responses.

use axum::response::{IntoResponse, Response};
use boxoffice_ledger::ids::TicketId;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::backend::{AllDatesView, Changed, TicketTarget, Written};
use crate::endpoint::response::{JsonResponse, NoContent};

/// The description of the response that takes the place of 204.
pub const RESULT: &str = "With `all_dates`: the tickets that changed, and those that were skipped.";

#[derive(Deserialize, JsonSchema)]
pub struct AllDatesQuery {
    /// `true`: do it for that seat on all coming dates of its bundle, where it has the same holder.
    /// Dates that refuse are skipped. After 503, some may have changed: repeat the request with the
    /// same Idempotency-Key.
    all_dates: Option<bool>,
}

impl AllDatesQuery {
    pub fn target(&self, ticket: TicketId) -> TicketTarget {
        TicketTarget { ticket, all_dates: self.all_dates == Some(true) }
    }
}

/// The usual response, about the first ticket that changed.
#[derive(Serialize, JsonSchema)]
#[schemars(inline)]
pub struct WithDates<T> {
    #[serde(flatten)]
    pub first: T,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub all_dates: Option<AllDatesView>,
}

/// What a request for all dates did.
#[derive(Serialize, JsonSchema)]
#[schemars(rename = "AllDatesResult")]
pub struct AllDatesOut {
    all_dates: AllDatesView,
}

/// 204, or for all dates 200.
pub fn no_content_or_dates(done: &Written<Changed<()>>) -> Response {
    match done.value.all_dates.clone() {
        Some(all_dates) => JsonResponse::written(done, AllDatesOut { all_dates }).into_response(),
        None => NoContent::written(done).into_response(),
    }
}
