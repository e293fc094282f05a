//! The caller's personal data: a new name, a copy of everything, and erasure.

use axum::extract::State;
use boxoffice_ledger::ids::EventId;
use boxoffice_ledger::limits::PERSON_NAME_CHARS_MAX;
use boxoffice_ledger::seats::WaitlistView;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::json;

use super::admin::AuditEntryOut;
use super::sessions::clear_cookies;
use super::users::AccountOut;
use crate::backend::{
    Caller, Context, Export, ExportedAnswer, ExportedGuest, KeyView, RefundView, SessionView,
    WriteContext,
};
use crate::endpoint::extract::{ClientAddress, Json, Linearizable};
use crate::endpoint::response::{HttpResult, JsonResponse, JsonResult, NoContent};
use crate::endpoint::{GUEST, NO_SCOPE, Routes, USER};
use crate::http::check::Check;
use crate::http::error::Code::{BadCredentials, ErasureRefused, NotFound, VersionMismatch};
use crate::http::json::{LINE, Rfc3339};
use crate::route::booking::waitlist::WaitlistEntryOut;
use crate::route::payments::orders::OrderOut;
use crate::route::tickets::my_tickets::TicketOut;
use crate::state::App;

pub fn routes(routes: &mut Routes) {
    routes
        .patch("/user", GUEST, NO_SCOPE, rename)
        .summary("updateUser", "Change the caller's name")
        .request(json!({"name": "Ada Lovelace"}))
        .response(200, "The account.")
        .written()
        .problems(&[NotFound]);
    routes
        .get("/user/export", GUEST, NO_SCOPE, export)
        .summary("exportUser", "Export the caller's data")
        .description(
            "Everything in one response, without pages. It gets 503 while any shard is down, \
             since each may have some of the data. An account can request only a few exports in a \
             row.",
        )
        .response(200, "The data.")
        .read()
        .problems(&[NotFound]);
    routes
        .delete("/user", USER, NO_SCOPE, erase)
        .login_limits()
        .summary("eraseUser", "Erase the caller's account")
        .description(
            "Erases the name, the e-mail address, sessions, API keys and webhooks. Orders stay \
             with their events, without them. Refused with `erasure_refused` while the account has \
             tickets for a coming event, held seats, an open refund, a change of address that can \
             be undone, coming events of its own, or the role `admin`. After a 504, the cluster \
             continues by itself, and a retry gets 401. If the account has more than 20 guests, \
             the response comes once the erasure is final, and the cluster completes it.",
        )
        .request(json!({"password": "correct horse battery"}))
        .response(204, "The account is erased.")
        .header("Boxoffice-Revision", true)
        .header("Set-Cookie", true)
        .problems(&[BadCredentials, NotFound, VersionMismatch, ErasureRefused]);
}

async fn rename(
    State(app): State<App>,
    write: WriteContext,
    Json(body): Json<NameBody>,
) -> JsonResult<AccountOut<'static>> {
    let mut check = Check::default();
    let name = check.line("/name", &body.name, PERSON_NAME_CHARS_MAX);
    check.done()?;
    let done = app.backend.rename(write, name).await?;
    Ok(JsonResponse::written(&done, AccountOut::new(&done.value, Some(done.revision))))
}

async fn export(
    State(app): State<App>,
    Linearizable(cx): Linearizable,
    caller: Caller,
) -> JsonResult<ExportOut<'static>> {
    // As few as e-mails, because the size of an export has no limit.
    let counted = app.limits.mail(&format!("export {}", caller.user))?;
    let found = counted.settle(app.backend.export(cx, caller).await)?;
    let waitlists = app.backend.waitlists(cx, caller).await?;
    Ok(JsonResponse::read(&found, ExportOut::new(&app, &found.value, &waitlists)))
}

async fn erase(
    State(app): State<App>,
    cx: Context,
    caller: Caller,
    ClientAddress(from): ClientAddress,
    Json(body): Json<EraseBody>,
) -> HttpResult<NoContent> {
    app.limits.login_account(&caller.user.to_string(), None, from)?;
    let mut response =
        NoContent::written(&app.backend.erase_account(cx, caller, body.password).await?);
    clear_cookies(&app, &mut response.0);
    Ok(response)
}

/// Body of `PATCH /user`.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct NameBody {
    #[schemars(length(max = PERSON_NAME_CHARS_MAX), pattern(LINE))]
    name: String,
}

/// Body of `DELETE /user`.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct EraseBody {
    password: String,
}

/// The data of an account.
#[derive(Serialize, JsonSchema)]
struct ExportOut<'a> {
    #[schemars(extend("const" = "export"))]
    object: &'static str,
    user: AccountOut<'a>,
    created_at: Rfc3339,
    email_confirmed: bool,
    /// Addresses that the account has left, and the one that it is about to get.
    other_emails: &'a [String],
    /// The guests who have joined the account. The other lists include what they have.
    guests: &'a [ExportedGuest],
    sessions: &'a [SessionView],
    keys: &'a [KeyView],
    orders: Vec<OrderOut>,
    refunds: &'a [RefundView],
    tickets: Vec<TicketOut<'a>>,
    answers: &'a [ExportedAnswer],
    waitlists: Vec<WaitlistEntryOut<'a>>,
    /// Changes of the password, the address and keys, and denied requests, as long as the audit
    /// trail keeps them.
    audit: Vec<AuditEntryOut<'a>>,
}

impl<'a> ExportOut<'a> {
    fn new(app: &App, export: &'a Export, waitlists: &[(EventId, WaitlistView)]) -> Self {
        Self {
            object: "export",
            user: AccountOut::new(&export.account, None),
            created_at: Rfc3339(export.created_at),
            email_confirmed: export.email_confirmed,
            other_emails: &export.other_emails,
            guests: &export.guests,
            sessions: &export.sessions,
            keys: &export.keys,
            orders: export.orders.iter().map(OrderOut::new).collect(),
            refunds: &export.refunds,
            tickets: export.tickets.iter().map(|ticket| TicketOut::new(ticket, false)).collect(),
            answers: &export.answers,
            waitlists: waitlists
                .iter()
                .map(|(event, entry)| WaitlistEntryOut::new(app, *event, entry, None))
                .collect(),
            audit: export.audit.iter().map(AuditEntryOut::new).collect(),
        }
    }
}
