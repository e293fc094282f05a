//! Waiting lists: join, show and leave them.

use axum::extract::State;
use boxoffice_ledger::ids::{EventId, UserId};
use boxoffice_ledger::model::queue::Identity;
use boxoffice_ledger::seats::WaitlistView;
use boxoffice_ledger::time::Timestamp;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::json;

use super::hold::{HoldOut, buyer_context};
use crate::auth::pass::Subject;
use crate::backend::{Caller, Context, Failure, WaitlistInput, WriteContext};
use crate::endpoint::extract::{Json, Linearizable, Path};
use crate::endpoint::response::{HttpResult, JsonResponse, JsonResult, NoContent};
use crate::endpoint::{BOOK, COORDINATOR, EVENTS, Routes, USER};
use crate::http::check::Check;
use crate::http::error::Code::{
    AdmissionRequired, EmailUnconfirmed, Forbidden, LimitReached, PaymentInProgress, Restoring,
    SaleNotOpen, WrongState,
};
use crate::http::error::HttpProblem;
use crate::http::json::{self, AmountBody, ListOut, Text};
use crate::layout::PriceList;
use crate::route::queue::pass::PassHeader;
use crate::state::App;

pub fn routes(routes: &mut Routes) {
    routes
        .post("/event/{id}/waitlist", USER, BOOK, join)
        .summary("joinWaitlist", "Join the waiting list of an event")
        .description(
            "For buyers who find nothing on sale, with one confirmed account per mailbox. Seats \
             that come back are held for the first person on the list who can use them. They get \
             an e-mail, and can pay this hold like any other. If the event has a queue, its \
             positions are the order, and people without one follow. Anyone who is on the list can \
             join again to change their terms. With fewer seats or a higher price, they count as \
             joining now.",
        )
        .request_header(
            "Boxoffice-Pass",
            false,
            "The pass from POST /event/{id}/queue/pass. Required if the queue takes \
             no accounts.",
        )
        .request(json!({"quantity": 2, "max_price": 5000}))
        .response(200, "The caller's entry in the list.")
        .written()
        .problems(&[
            AdmissionRequired,
            EmailUnconfirmed,
            Forbidden,
            LimitReached,
            SaleNotOpen,
            Restoring,
            WrongState,
        ]);
    routes
        .get("/event/{id}/waitlist", USER, BOOK, show)
        .summary("getWaitlistEntry", "Retrieve the caller's entry in a waiting list")
        .response(200, "The entry, with the seats that are held for the caller.")
        .read();
    routes
        .delete("/event/{id}/waitlist", USER, BOOK, leave)
        .summary("leaveWaitlist", "Leave a waiting list")
        .description("Releases the seats that are held for the caller.")
        .response(204, "The caller is not on the list any more.")
        .header("Boxoffice-Revision", true)
        .problems(&[PaymentInProgress, WrongState]);
    routes
        .delete("/event/{id}/waitlist/entry/{user}", COORDINATOR, EVENTS, remove)
        .summary("removeWaitingBuyer", "Remove a buyer from the waiting list")
        .response(204, "The entry is removed, and the seats that were held for it are released.")
        .header("Boxoffice-Revision", true)
        .problems(&[WrongState]);
    routes
        .get("/user/waitlist", USER, BOOK, list)
        .summary("listWaitlists", "List the caller's waiting lists")
        .description(
            "Events whose sale is over are left out, unless seats are held for the caller.",
        )
        .response(200, "The caller's entries.");
}

async fn join(
    State(app): State<App>,
    write: WriteContext,
    Path(event): Path<EventId>,
    pass: PassHeader,
    Json(WaitlistBody { quantity, max_price }): Json<WaitlistBody>,
) -> JsonResult<WaitlistEntryOut<'static>> {
    let mut check = Check::default();
    check.range("/quantity", quantity.into(), 1, app.config.seats_per_hold_max as u64);
    let names = app.price_lists.of_event(&*app.backend, write.cx, event).await?;
    let max_price = max_price.map(|price| price.checked(&mut check, "/max_price", names.currency));
    check.done()?;
    let WriteContext { cx, caller, .. } = write;
    let person =
        if pass.0.is_some() { Some(pass.identity(&app, cx, caller, event).await?.0) } else { None };
    let opened_before =
        if person.is_some() { None } else { terms_for_accounts(&app, cx, event).await? };
    let mailbox = match app.backend.queue_email(cx, caller, opened_before).await {
        Ok(email) => Some(app.passes.person(event, Subject::Email(&email))),
        // Only operators can issue a token without an account.
        Err(Failure::NotFound(_)) => None,
        Err(failure) => return Err(failure.into()),
    };
    let input = WaitlistInput { quantity, max_price, person, mailbox };
    let done = app
        .backend
        .join_waitlist(WriteContext { cx: buyer_context(&app, cx), ..write }, event, input)
        .await?;
    Ok(JsonResponse::written(&done, WaitlistEntryOut::new(&app, event, &done.value, Some(&names))))
}

/// The `opened_before` that a caller without a pass must meet. The list must take nobody whom the
/// event's queue would not take.
///
/// # Errors
/// 422 if a mailbox is no proof for that queue.
async fn terms_for_accounts(
    app: &App,
    cx: Context,
    event: EventId,
) -> HttpResult<Option<Timestamp>> {
    let terms = match app.backend.queue_draw(cx, event).await {
        Err(Failure::NotFound(_)) => return Ok(None),
        Ok(found) if found.value.is_removed => return Ok(None),
        found => found?.value.terms,
    };
    if terms.identities.iter().any(|proof| matches!(proof, Identity::Account | Identity::Mail)) {
        return Ok(terms.opened_before);
    }
    Err(HttpProblem::field(
        "Boxoffice-Pass",
        "missing",
        "is required: join the event's queue first, on its waiting page",
    ))
}

async fn show(
    State(app): State<App>,
    Linearizable(cx): Linearizable,
    caller: Caller,
    Path(event): Path<EventId>,
) -> JsonResult<WaitlistEntryOut<'static>> {
    let read = app.backend.waitlist_entry(cx, caller, event).await?;
    let names = app.price_lists.of_event(&*app.backend, cx, event).await?;
    Ok(JsonResponse::read(&read, WaitlistEntryOut::new(&app, event, &read.value, Some(&names))))
}

async fn leave(
    State(app): State<App>,
    write: WriteContext,
    Path(event): Path<EventId>,
) -> HttpResult<NoContent> {
    Ok(NoContent::written(&app.backend.leave_waitlist(write, event, write.caller.user).await?))
}

async fn remove(
    State(app): State<App>,
    write: WriteContext,
    Path((event, user)): Path<(EventId, UserId)>,
) -> HttpResult<NoContent> {
    Ok(NoContent::written(&app.backend.leave_waitlist(write, event, user).await?))
}

async fn list(
    State(app): State<App>,
    cx: Context,
    caller: Caller,
) -> JsonResult<ListOut<WaitlistEntryOut<'static>>> {
    let found = app.backend.waitlists(cx, caller).await?;
    let mut names = Vec::with_capacity(found.len());
    for (event, _) in &found {
        names.push(app.price_lists.of_event(&*app.backend, cx, *event).await?);
    }
    let entries = found
        .iter()
        .zip(&names)
        .map(|((event, entry), names)| WaitlistEntryOut::new(&app, *event, entry, Some(names)));
    Ok(JsonResponse::new(json::list(entries.collect(), None)))
}

/// Body of `POST /event/{id}/waitlist`.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct WaitlistBody {
    /// Number of seats.
    #[schemars(range(min = 1))]
    quantity: u32,
    /// Highest price of a seat, in minor units.
    max_price: Option<AmountBody>,
}

/// An entry in the waiting list of an event.
#[derive(Serialize, JsonSchema)]
pub struct WaitlistEntryOut<'a> {
    #[schemars(extend("const" = "waitlist_entry"))]
    object: &'static str,
    event: Text<EventId>,
    quantity: u32,
    #[serde(skip_serializing_if = "Option::is_none")]
    max_price: Option<u64>,
    /// The caller's place in the list, from 1. Absent while seats are held for them.
    #[serde(skip_serializing_if = "Option::is_none")]
    position: Option<usize>,
    /// The seats that are held for the caller.
    #[serde(skip_serializing_if = "Option::is_none")]
    offer: Option<HoldOut<'a>>,
}

impl<'a> WaitlistEntryOut<'a> {
    /// An entry with the names of the seats that are held.
    pub fn new(
        app: &App,
        event: EventId,
        entry: &WaitlistView,
        names: Option<&'a PriceList>,
    ) -> Self {
        let WaitlistView { quantity, max_price, position, offer } = entry;
        let offer = offer.as_ref().map(|hold| HoldOut::new(app, hold, names, Some(event)));
        Self {
            object: "waitlist_entry",
            event: Text(event),
            quantity: *quantity,
            max_price: *max_price,
            position: *position,
            offer,
        }
    }
}
