//! The sale of an event, for its coordinator: its state, changes of its state, blocked seats and
//! capacity.

use axum::extract::State;
use boxoffice_ledger::command::{BlockAction, SaleAction};
use boxoffice_ledger::ids::{EventId, HoldId};
use boxoffice_ledger::limits::{ANNOUNCEMENT_CHARS_MAX, BLOCK_SEATS_MAX, REASON_CHARS_MAX};
use boxoffice_ledger::model::plan::{AREA_CAPACITY_MAX, AreaIndex};
use boxoffice_ledger::states::SaleState;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::json;

use super::resolve::{resolve_area, resolve_seats};
use crate::backend::{Caller, Context, Revision, SaleStatus, WriteContext};
use crate::endpoint::extract::{Json, Path};
use crate::endpoint::response::{HttpResult, JsonResponse, JsonResult, NoContent};
use crate::endpoint::step_up::StepUp;
use crate::endpoint::{COORDINATOR, EVENTS, LIST_BYTES_MAX, Routes};
use crate::http::check::{Check, Variant};
use crate::http::error::Code::{InvalidSaleTransition, SeatUnavailable, WrongState};
use crate::http::error::HttpProblem;
use crate::http::json::{AreaRef, LINE, Named, SeatRef, Text};
use crate::http::refusal::from_failure;
use crate::state::App;

pub fn routes(routes: &mut Routes) {
    let transitions = [
        (
            "/event/{id}/open",
            SaleAction::Open,
            "openSale",
            "Open the sale",
            "Also opens a closed sale again.",
        ),
        (
            "/event/{id}/pause",
            SaleAction::Pause,
            "pauseSale",
            "Pause the sale",
            "Stops new holds. Existing holds can still be paid.",
        ),
        ("/event/{id}/resume", SaleAction::Resume, "resumeSale", "Resume a paused sale", ""),
        ("/event/{id}/close", SaleAction::Close, "closeSale", "Close the sale", ""),
    ];
    for (path, action, id, summary, description) in transitions {
        routes
            .post(path, COORDINATOR, EVENTS, move |app, write, event| {
                change_state(app, write, event, action)
            })
            .summary(id, summary)
            .description(description)
            .response(200, "The new state of the sale.")
            .written()
            .problems(&[InvalidSaleTransition, WrongState]);
    }
    routes
        .post("/event/{id}/cancel", COORDINATOR, EVENTS, cancel)
        .step_up(StepUp::Always)
        .summary("cancelEvent", "Cancel the event")
        .description(
            "Cannot be undone. Every paid order is refunded. GET /event/{id}/sale shows \
             the progress. Bundles refund this date's share: see GET /event/{id}/shares.",
        )
        .request(json!({"reason": "The singer is ill."}))
        .response(200, "The new state of the sale.")
        .written()
        .problems(&[InvalidSaleTransition, WrongState]);
    routes
        .get("/event/{id}/sale", COORDINATOR, EVENTS, status)
        .also_for_read_keys()
        .summary("getSale", "Retrieve the state of the sale")
        .response(200, "The numbers of seats, the takings, and the orders that need attention.")
        .read();
    routes
        .post("/event/{id}/block", COORDINATOR, EVENTS, block)
        .body_max(LIST_BYTES_MAX)
        .summary("blockSeats", "Block or unblock seats")
        .description(
            "`block` takes seats off sale, and `unblock` puts them back on sale. `kill` removes \
             seats permanently and revokes their holds.",
        )
        .request(json!({"seats": ["A-1-2"], "action": "block", "reason": "Reserved for a camera."}))
        .response(200, "The action, with the holds that it revoked.")
        .written()
        .problems(&[SeatUnavailable, WrongState]);
    routes
        .patch("/event/{id}/capacity", COORDINATOR, EVENTS, set_capacity)
        .summary("setCapacity", "Change the capacity of a standing area")
        .description(
            "For published events. Only free places can be removed. Added places go to the waiting \
             list first. Numbered seats cannot be added: put them in the plan, block them, and \
             unblock them later.",
        )
        .request(json!({"area": 0, "capacity": 550}))
        .response(204, "The area has this capacity.")
        .header("Boxoffice-Revision", true)
        .problems(&[InvalidSaleTransition, WrongState]);
}

async fn change_state(
    State(app): State<App>,
    write: WriteContext,
    Path(event): Path<EventId>,
    action: SaleAction,
) -> JsonResult<SaleStateChangedOut> {
    let done = app.backend.move_sale(write, event, action).await?;
    Ok(JsonResponse::written(&done, SaleStateChangedOut::new(event, done.value, done.revision)))
}

async fn cancel(
    State(app): State<App>,
    write: WriteContext,
    Path(event): Path<EventId>,
    Json(body): Json<CancelEventBody>,
) -> JsonResult<SaleStateChangedOut> {
    let mut check = Check::default();
    let reason = check.lines("/reason", &body.reason.unwrap_or_default(), ANNOUNCEMENT_CHARS_MAX);
    check.done()?;
    let done = app.backend.cancel_event(write, event, reason).await?;
    Ok(JsonResponse::written(&done, SaleStateChangedOut::new(event, done.value, done.revision)))
}

async fn status(
    State(app): State<App>,
    cx: Context,
    caller: Caller,
    Path(event): Path<EventId>,
) -> JsonResult<SaleStatus> {
    Ok(JsonResponse::from(app.backend.sale_status(cx, caller, event).await?))
}

async fn block(
    State(app): State<App>,
    write: WriteContext,
    Path(event): Path<EventId>,
    Json(body): Json<BlockBody>,
) -> JsonResult<BlockOut> {
    let mut check = Check::default();
    let action = check.variant("/action", Some(body.action)).unwrap_or(BlockAction::Block);
    let reason = check.line("/reason", &body.reason, REASON_CHARS_MAX);
    if body.seats.is_empty() || body.seats.len() > BLOCK_SEATS_MAX {
        check.add_problem(
            "/seats",
            "out_of_range",
            format!("must contain 1 to {BLOCK_SEATS_MAX} seats"),
        );
    }
    check.done()?;
    let price_list = app.price_lists.of_event(&*app.backend, write.cx, event).await?;
    let mut check = Check::default();
    let seats = resolve_seats(&mut check, &price_list.layout, &body.seats);
    check.done()?;
    let done = app
        .backend
        .block_seats(write, event, seats, action, reason)
        .await
        .map_err(|failure| from_failure(failure, Some(&price_list)))?;
    Ok(JsonResponse::written(
        &done,
        BlockOut::new(event, action, body.seats.len(), &done.value, done.revision),
    ))
}

async fn set_capacity(
    State(app): State<App>,
    write: WriteContext,
    Path(event): Path<EventId>,
    Json(body): Json<CapacityBody>,
) -> HttpResult<NoContent> {
    let layout = &app.price_lists.of_event(&*app.backend, write.cx, event).await?.layout;
    let only = (layout.plan().areas.len() == 1).then_some(AreaIndex(0));
    let area = body.area.as_ref().map_or(only, |area| resolve_area(layout, area));
    let area = area.ok_or_else(|| {
        HttpProblem::field("/area", "no_such_area", "must name a standing area of the event")
    })?;
    Ok(NoContent::written(&app.backend.set_capacity(write, event, area, body.capacity).await?))
}

/// Body of `PATCH /event/{id}/capacity`.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct CapacityBody {
    /// Not needed if the event has only one.
    area: Option<AreaRef>,
    /// The number of places, including those that are sold.
    #[schemars(range(max = AREA_CAPACITY_MAX))]
    capacity: u32,
}

/// The new state of an event's sale.
#[derive(Serialize, JsonSchema)]
struct SaleStateChangedOut {
    #[schemars(extend("const" = "sale"))]
    object: &'static str,
    event: Text<EventId>,
    state: Named<SaleState>,
    revision: Text<Revision>,
}

impl SaleStateChangedOut {
    /// The state of an event's sale since this revision.
    fn new(event: EventId, state: SaleState, revision: Revision) -> Self {
        Self { object: "sale", event: Text(event), state: Named(state), revision: Text(revision) }
    }
}

/// Seats that were taken off sale or put back on sale.
#[derive(Serialize, JsonSchema)]
struct BlockOut {
    #[schemars(extend("const" = "block"))]
    object: &'static str,
    event: Text<EventId>,
    action: Named<BlockAction>,
    seats: usize,
    revoked_holds: Vec<Text<HoldId>>,
    revision: Text<Revision>,
}

impl BlockOut {
    /// The result of an action on a number of seats, with the holds that it ended.
    fn new(
        event: EventId,
        action: BlockAction,
        seats: usize,
        revoked: &[HoldId],
        revision: Revision,
    ) -> Self {
        let revoked_holds = revoked.iter().copied().map(Text).collect();
        Self {
            object: "block",
            event: Text(event),
            action: Named(action),
            seats,
            revoked_holds,
            revision: Text(revision),
        }
    }
}

/// Body of `POST /event/{id}/block`.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct BlockBody {
    /// The seats.
    #[schemars(length(min = 1, max = BLOCK_SEATS_MAX))]
    seats: Vec<SeatRef>,
    /// `block`, `unblock` or `kill`.
    action: Variant<BlockAction>,
    /// The reason, for the audit trail.
    #[schemars(length(max = REASON_CHARS_MAX), pattern(LINE))]
    reason: String,
}

/// Body of `POST /event/{id}/cancel`.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct CancelEventBody {
    /// The explanation in the e-mails. It becomes the event's `announcement`, which is otherwise
    /// removed.
    #[schemars(length(max = ANNOUNCEMENT_CHARS_MAX))]
    reason: Option<String>,
}
