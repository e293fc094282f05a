//! Turns a list of members into links to a personal code. Neither of them is stored.

use axum::extract::State;
use boxoffice_ledger::ids::EventId;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::json;

use super::promos::PromoCode;
use crate::backend::{Caller, Context};
use crate::bugs;
use crate::endpoint::extract::{Json, Path};
use crate::endpoint::response::{HttpResult, JsonResponse, JsonResult};
use crate::endpoint::step_up::StepUp;
use crate::endpoint::{COORDINATOR, EVENTS, Routes};
use crate::http::check::Check;
use crate::http::error::Code::WrongState;
use crate::http::error::HttpProblem;
use crate::http::json::{LINE, ListOut, list};
use crate::state::App;

/// The most members in one request.
const MEMBERS_MAX: usize = 50_000;
/// Enough for any e-mail address.
const MEMBER_CHARS_MAX: usize = 254;

pub fn routes(routes: &mut Routes) {
    routes
        .post("/event/{id}/promo/{promo}/links", COORDINATOR, EVENTS, create)
        .step_up(StepUp::Always)
        .no_idempotency_key()
        .body_max(boxoffice_import::UPLOAD_BYTES_MAX)
        .summary("createMemberLinks", "Create links to a personal code")
        .description(
            "A member always gets the same link, so you can repeat the request, or send a list in \
             parts. The audit trail records only the number of links.",
        )
        .request(json!({"members": ["ada@example.com", "bob@example.com"]}))
        .response(200, "A link for each member, in the order of the request.")
        .problems(&[WrongState]);
}

async fn create(
    State(app): State<App>,
    cx: Context,
    caller: Caller,
    Path((event, PromoCode(code))): Path<(EventId, PromoCode)>,
    Json(body): Json<MemberLinksBody>,
) -> JsonResult<ListOut<MemberLinkOut>> {
    let members = checked(&body.members)?;
    if !app.backend.promo(cx, caller, event, &code).await?.value.terms.is_personal() {
        return Err(HttpProblem::new(WrongState, "Only a personal code has links for members."));
    }
    let what = format!("{} links to the code {code}", members.len());
    app.backend.record_export(cx, caller, event, &what).await?;

    let signed = tokio::task::spawn_blocking(move || {
        let encoded: String = form_urlencoded::byte_serialize(code.as_bytes()).collect();
        let page = format!("{}/e/{event}#code={encoded}", app.config.public_url);
        let links = members.into_iter().map(|member| {
            let link = format!("{page}&member={}", app.member_tokens.issue(event, &code, &member));
            MemberLinkOut { member, link }
        });
        JsonResponse::new(list(links.collect::<Vec<_>>(), None))
    });
    Ok(bugs::joined(signed).await?)
}

fn checked(members: &[String]) -> HttpResult<Vec<String>> {
    if !(1..=MEMBERS_MAX).contains(&members.len()) {
        let detail = format!("must contain 1 to {MEMBERS_MAX} members");
        return Err(HttpProblem::field("/members", "out_of_range", detail));
    }
    let mut check = Check::default();
    let members = members
        .iter()
        .enumerate()
        .map(|(at, member)| check.line(&format!("/members/{at}"), member, MEMBER_CHARS_MAX))
        .collect();
    check.done()?;
    Ok(members)
}

/// Body of `POST /event/{id}/promo/{promo}/links`.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct MemberLinksBody {
    /// What identifies each member, such as an e-mail address or a number. Case and extra spaces do
    /// not matter.
    #[schemars(length(min = 1, max = MEMBERS_MAX))]
    #[schemars(inner(length(max = MEMBER_CHARS_MAX), pattern(LINE)))]
    members: Vec<String>,
}

/// A member's link to a personal code.
#[derive(Serialize, JsonSchema)]
struct MemberLinkOut {
    member: String,
    /// The event's page, with `#code=...&member=...`. Whoever has it can buy as this member.
    link: String,
}
