//! The staff: admins list their colleagues, and give or take access by e-mail address.

use axum::extract::State;
use boxoffice_ledger::command::Role;
use boxoffice_ledger::ids::UserId;
use futures::future::BoxFuture;
use schemars::JsonSchema;
use serde::Deserialize;
use serde_json::json;

use super::users::{AccountOut, AssignableRoles, demotes, email_field};
use crate::backend::{Caller, WriteContext};
use crate::endpoint::extract::{Json, Linearizable, Paging, Path, Query};
use crate::endpoint::response::{HttpResult, JsonResponse, JsonResult};
use crate::endpoint::step_up::{Inspected, StepUp};
use crate::endpoint::{ADMIN, NO_SCOPE, Routes};
use crate::http::check::{Check, Variant, email};
use crate::http::error::Code::WrongState;
use crate::http::json::{self, ListOut};
use crate::state::App;

pub fn routes(routes: &mut Routes) {
    routes
        .get("/staff", ADMIN, NO_SCOPE, list)
        .summary("listStaff", "List the staff")
        .response(200, "A page of the accounts with a role from `gate` up, oldest first.")
        .read()
        .paged();
    routes
        .post("/staff", ADMIN, NO_SCOPE, set_role)
        .step_up(StepUp::Unless(is_demotion))
        .summary("setStaffRole", "Change the role of an account by its e-mail address")
        .description(
            "The role `customer` takes access away. An account gets a higher role only if its \
             address is confirmed. Otherwise the error for `/email` has the code `no_account`, \
             `guest` or `unconfirmed`.",
        )
        .request(json!({"email": "ada@example.com", "role": "coordinator"}))
        .response(200, "The account.")
        .written()
        .problems(&[WrongState]);
    routes
        .post("/user/{id}/suspend", ADMIN, NO_SCOPE, suspend::<true>)
        .summary("suspendUser", "Suspend an account")
        .description(
            "Ends its sessions, API keys and gate links, pauses its webhooks, and refuses its \
             log-ins. Its tickets stay valid.",
        )
        .response(200, "The account.")
        .written()
        .problems(&[WrongState]);
    routes
        .post("/user/{id}/unsuspend", ADMIN, NO_SCOPE, suspend::<false>)
        .step_up(StepUp::Always)
        .summary("unsuspendUser", "Let a suspended account log in again")
        .response(200, "The account.")
        .written();
}

#[derive(Deserialize, JsonSchema)]
struct StaffQuery {
    /// Return only the account with this address, whatever its role.
    email: Option<String>,
}

async fn list(
    State(app): State<App>,
    Linearizable(cx): Linearizable,
    caller: Caller,
    Query(query): Query<StaffQuery>,
    paging: Paging,
) -> JsonResult<ListOut<AccountOut<'static>>> {
    let after = paging.position(|cursor| UserId::parse(cursor).ok())?;
    let found = match query.email {
        Some(text) => app.backend.find_account(cx, &email(&text).unwrap_or_default()).await?,
        None => app.backend.staff(cx, caller, after, paging.limit).await?,
    };
    let page = json::list(
        found.value.items.iter().map(|account| AccountOut::new(account, None)).collect(),
        found.value.next.clone(),
    );
    Ok(JsonResponse::read(&found, page).next_page(&paging, found.value.next.as_deref()))
}

async fn suspend<const IS_SUSPENDED: bool>(
    State(app): State<App>,
    write: WriteContext,
    Path(user): Path<UserId>,
) -> JsonResult<AccountOut<'static>> {
    let done = app.backend.suspend(write, user, IS_SUSPENDED).await?;
    Ok(JsonResponse::written(&done, AccountOut::new(&done.value, Some(done.revision))))
}

async fn set_role(
    State(app): State<App>,
    write: WriteContext,
    Json(body): Json<StaffBody>,
) -> JsonResult<AccountOut<'static>> {
    let mut check = Check::default();
    let email = email_field(&mut check, &body.email);
    check.done()?;
    let done = app.backend.set_staff_role(write, &email, body.role.checked("/role")?).await?;
    Ok(JsonResponse::written(&done, AccountOut::new(&done.value, Some(done.revision))))
}

fn is_demotion(request: Inspected<'_>) -> BoxFuture<'_, HttpResult<bool>> {
    Box::pin(async move {
        let body = json::parse::<StaffBody>(request.body)?;
        let role = body.role.checked("/role")?;
        let address = email(&body.email).unwrap_or_default();
        let found = request.app.backend.find_account(request.cx, &address).await?;
        Ok(found.value.items.first().is_some_and(|account| demotes(account, role)))
    })
}

/// Body of `POST /staff`.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct StaffBody {
    #[schemars(email, length(max = 254))]
    email: String,
    role: Variant<Role, AssignableRoles>,
}
