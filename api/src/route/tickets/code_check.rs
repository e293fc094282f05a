//! Tells a device without a session whether the codes that it keeps still admit.

use axum::extract::State;
use boxoffice_ledger::ids::TicketId;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::json;

use crate::backend::Context;
use crate::endpoint::extract::Json;
use crate::endpoint::response::{JsonResponse, JsonResult};
use crate::endpoint::{NO_SCOPE, PUBLIC, Routes};
use crate::http::error::HttpProblem;
use crate::http::json::Text;
use crate::state::App;

const CODES_MAX: usize = 50;

pub fn routes(routes: &mut Routes) {
    routes
        .post("/ticket/check", PUBLIC, NO_SCOPE, check)
        .no_idempotency_key()
        .charges(&[])
        .summary("checkCodes", "Ask which codes of tickets no longer admit")
        .description(
            "For a device that keeps tickets without their session. It is no scan: it says \
             nothing about a code that is unknown or used.",
        )
        .request(json!({"codes": ["from-a-ticket"]}))
        .response(200, "The tickets that have a newer code than the given one, or are void.");
}

#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct CodesBody {
    #[schemars(length(min = 1, max = CODES_MAX))]
    codes: Vec<String>,
}

#[derive(Serialize, JsonSchema)]
struct CodeCheckOut {
    #[schemars(extend("const" = "code_check"))]
    object: &'static str,
    outdated: Vec<Text<TicketId>>,
}

async fn check(
    State(app): State<App>,
    cx: Context,
    Json(CodesBody { codes }): Json<CodesBody>,
) -> JsonResult<CodeCheckOut> {
    if codes.is_empty() {
        return Err(HttpProblem::field("/codes", "empty", "must contain at least one code"));
    }
    if codes.len() > CODES_MAX {
        let detail = format!("must contain at most {CODES_MAX} codes");
        return Err(HttpProblem::field("/codes", "too_many", detail));
    }
    let outdated = app.backend.outdated_codes(cx, &codes).await?.into_iter().map(Text).collect();
    Ok(JsonResponse::new(CodeCheckOut { object: "code_check", outdated }))
}
