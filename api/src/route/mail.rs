//! E-mails that were given up.

use axum::extract::State;

use crate::backend::{Context, GivenUpEmails, RepeatedEmails, WriteContext};
use crate::endpoint::response::{JsonResponse, JsonResult};
use crate::endpoint::{COORDINATOR, EVENTS, Routes};
use crate::state::App;

pub fn routes(routes: &mut Routes) {
    routes
        .get("/email/given-up", COORDINATOR, EVENTS, given_up)
        .summary("getGivenUpEmails", "Count the e-mails that were given up")
        .description("The numbers are 0 until the upgrade to version 0.3.0 is finalized.")
        .response(200, "The numbers.")
        .local();
    routes
        .post("/email/repeat", COORDINATOR, EVENTS, repeat)
        .summary("repeatEmails", "Send all e-mails again that were given up")
        .description(
            "Each is written from the present state, and has a new `Message-ID`. E-mails that \
             wait for a retry after an unknown outcome are tried at once. Links that people asked \
             for are not repeated.",
        )
        .response(200, "The e-mails are queued.")
        .written();
}

async fn given_up(State(app): State<App>, cx: Context) -> JsonResult<GivenUpEmails> {
    Ok(JsonResponse::new(app.backend.given_up_emails(cx).await?))
}

async fn repeat(State(app): State<App>, write: WriteContext) -> JsonResult<RepeatedEmails> {
    Ok(JsonResponse::from(app.backend.repeat_emails(write).await?))
}
