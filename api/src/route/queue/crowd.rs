//! The people inside a queue's sale, for staff who look for bots and void their places.

use axum::extract::State;
use boxoffice_ledger::ids::{EventId, PersonId};
use boxoffice_ledger::limits::{QUEUE_VOIDS_MAX, REASON_CHARS_MAX};
use boxoffice_ledger::seats::Inside;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::json;

use crate::backend::{Caller, Context, PersonOut, WriteContext};
use crate::endpoint::extract::{Json, Path};
use crate::endpoint::response::{HttpResult, JsonResponse, JsonResult, NoContent};
use crate::endpoint::{COORDINATOR, EVENTS, Routes};
use crate::http::check::Check;
use crate::http::error::Code::WrongState;
use crate::http::json::{self, LINE, ListOut, Text};
use crate::state::App;

pub fn routes(routes: &mut Routes) {
    routes
        .get("/event/{id}/queue/inside", COORDINATOR, EVENTS, list)
        .summary("listQueueInside", "List the people who choose or hold seats")
        .description("At most 500, those of the most crowded networks first.")
        .response(200, "The people.")
        .read();
    routes
        .post("/event/{id}/queue/void", COORDINATOR, EVENTS, void)
        .summary("voidQueuePlaces", "Void the places of people")
        .description(
            "Ends their sessions and revokes their holds, except those that are being paid. \
             Tickets stay valid. The people can join again, at the end. GET \
             /event/{id}/queue/entry shows everyone whose places were voided, but not the reason.",
        )
        .request(json!({
            "people": [PersonId(1).to_string()],
            "reason": "Ten guests with one mail domain hold a seat each.",
        }))
        .response(204, "The places are void.")
        .written()
        .problems(&[WrongState]);
}

async fn list(
    State(app): State<App>,
    cx: Context,
    caller: Caller,
    Path(event): Path<EventId>,
) -> JsonResult<ListOut<InsideOut>> {
    let found = app.backend.queue_inside(cx, caller, event, QUEUE_VOIDS_MAX).await?;
    let people =
        app.backend.people(cx, found.value.iter().map(|one| one.entry.user).collect()).await?;
    let data = found.value.iter().map(|&Inside { entry, held, in_network }| InsideOut {
        object: "queue_visitor",
        person: Text(entry.person),
        account: PersonOut::new(entry.user, &people),
        held,
        network: (entry.network != 0).then(|| format!("{:08x}", entry.network)),
        in_network,
    });
    Ok(JsonResponse::read(&found, json::list(data.collect(), None)))
}

async fn void(
    State(app): State<App>,
    write: WriteContext,
    Path(event): Path<EventId>,
    Json(body): Json<VoidBody>,
) -> HttpResult<NoContent> {
    let mut check = Check::default();
    check.range("/people", body.people.len() as u64, 1, QUEUE_VOIDS_MAX as u64);
    let person = |(at, text): (usize, &String)| {
        let invalid = |_| {
            check.add_problem(
                format!("/people/{at}"),
                "invalid_id",
                "must be the id of a person in the join list",
            )
        };
        text.parse::<PersonId>().map_err(invalid).ok()
    };
    let people = body.people.iter().take(QUEUE_VOIDS_MAX).enumerate().filter_map(person).collect();
    let reason = check.line("/reason", &body.reason, REASON_CHARS_MAX);
    check.done()?;
    Ok(NoContent::written(&app.backend.void_places(write, event, people, reason).await?))
}

/// Body of `POST /event/{id}/queue/void`.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "QueueVoidBody")]
struct VoidBody {
    #[schemars(with = "Vec<Text<PersonId>>", length(min = 1, max = QUEUE_VOIDS_MAX))]
    people: Vec<String>,
    /// For the audit trail.
    #[schemars(length(max = REASON_CHARS_MAX), pattern(LINE))]
    reason: String,
}

/// A person who has a queue session or holds seats.
#[derive(Serialize, JsonSchema)]
#[schemars(rename = "QueueVisitorOut")]
struct InsideOut {
    #[schemars(extend("const" = "queue_visitor"))]
    object: &'static str,
    person: Text<PersonId>,
    account: PersonOut,
    /// Seats and places that they hold.
    held: u32,
    /// The same for all who entered from one /24 of IPv4 or /48 of IPv6. Absent for trusted
    /// addresses.
    #[serde(skip_serializing_if = "Option::is_none")]
    network: Option<String>,
    /// How many people inside are from this network.
    in_network: u32,
}
