//! Diagnostics of a group's replica, for operators: its digest, its invariants and its log.

use axum::extract::State;
use schemars::JsonSchema;
use serde::Deserialize;
use serde_json::{Value, json};

use crate::backend::{Context, Digest, GroupCheck, LogPage};
use crate::endpoint::{OPERATE, OPERATOR, Routes};
use crate::extract::{self, Number, Path, PathParam, Query, number};
use crate::response::{JsonResponse, JsonResult};
use crate::state::App;

/// Default number of entries per page.
const ENTRIES: usize = 100;
/// Most log entries in a page.
const ENTRIES_MAX: usize = 1_000;

pub fn routes(routes: &mut Routes) {
    routes
        .get("/digest/{group}", OPERATOR, OPERATE, digest)
        .summary("getDigest", "Retrieve the digest of a group's state")
        .description("All replicas have the same digest at the same index.")
        .local()
        .response(200, "The digest.");
    routes
        .get("/check/{group}", OPERATOR, OPERATE, check)
        .summary("checkGroup", "Check this node's replica of a group")
        .description("Checks all invariants on a frozen copy of the replica. Booking continues meanwhile.")
        .local()
        .response(200, "One finding for each invariant.");
    routes
        .get("/log/{group}", OPERATOR, OPERATE, log)
        .summary("getLog", "Read entries of a group's log")
        .description("Lists commands by name, with the ids of the objects that they concern. Secrets and personal data are left out.")
        .local()
        .response(200, "A page of entries, oldest first.");
}

/// The number of a group in a path.
pub struct Group(pub u32);

impl PathParam for Group {
    const OBJECT: &str = "group";

    fn parse(text: &str) -> Option<Self> {
        number(text).map(Self)
    }

    fn describe() -> (String, Value) {
        ("Number of the group.".into(), json!({"type": "integer", "minimum": 0, "maximum": u32::MAX}))
    }
}

#[derive(Deserialize, JsonSchema)]
struct DigestQuery {
    /// Log index. The default is the last applied one.
    index: Option<Number<u64>>,
}

async fn digest(State(app): State<App>, Path(Group(group)): Path<Group>, Query(query): Query<DigestQuery>) -> JsonResult<Digest> {
    Ok(JsonResponse::new(app.backend.digest(group, query.index.map(|index| index.0))?))
}

async fn check(State(app): State<App>, cx: Context, Path(Group(group)): Path<Group>) -> JsonResult<GroupCheck> {
    Ok(JsonResponse::new(app.backend.check_group(cx, group).await?))
}

#[derive(Deserialize, JsonSchema)]
struct LogQuery {
    /// Index of the first entry. The default is the oldest one that the node has.
    from: Option<Number<u64>>,
    /// Entries per page.
    #[schemars(with = "u64", range(min = 1, max = ENTRIES_MAX))]
    limit: Option<String>,
}

async fn log(State(app): State<App>, cx: Context, Path(Group(group)): Path<Group>, Query(query): Query<LogQuery>) -> JsonResult<LogPage> {
    let limit = extract::limit(query.limit.as_deref(), ENTRIES, ENTRIES_MAX)?;
    Ok(JsonResponse::new(app.backend.log_page(cx, group, query.from.map_or(0, |from| from.0), limit).await?))
}
