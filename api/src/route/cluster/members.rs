//! The members of the cluster: bootstrap, list, invite, join, drain and remove them, and move
//! leadership between them.

use axum::extract::State;
use axum::http::StatusCode;
use boxoffice_cluster_config::addresses::{check_node_url, check_peer_address};
use boxoffice_cluster_config::groups::Shard;
use boxoffice_ledger::feature_level::FeatureLevel;
use boxoffice_ledger::time::Millis;
use schemars::JsonSchema;
use serde::Deserialize;
use serde_json::{Value, json};

use super::inspection::Group;
use crate::backend::{
    Bootstrapped, Caller, ClusterStatus, Context, Invited, Joined, MemberView, NewLeader,
    TimeReset, Upgrade, WriteContext,
};
use crate::endpoint::extract::{AnonymousWrite, Json, Path, PathParam, Query, number};
use crate::endpoint::response::{HttpResult, JsonResponse, JsonResult, NoContent};
use crate::endpoint::step_up::StepUp;
use crate::endpoint::{ADMIN, NO_SCOPE, OPERATE, OPERATOR, PUBLIC, Routes};
use crate::http::check::Check;
use crate::http::error::Code::{LinkExpired, NotFound, NotReady, WrongState};
use crate::http::json::{self, ListOut};
use crate::state::App;

/// Default lifetime of an invitation, in seconds.
const TTL_DEFAULT_S: u64 = 24 * 3600;
/// Longest lifetime of an invitation, in seconds.
const TTL_MAX_S: u64 = 7 * 24 * 3600;
/// Longest address, in bytes.
pub const ADDRESS_BYTES_MAX: usize = boxoffice_ledger::model::members::ADDRESS_BYTES_MAX;

pub fn routes(routes: &mut Routes) {
    routes
        .get("/cluster/member", OPERATOR, OPERATE, list)
        .summary("listMembers", "List the nodes of the cluster")
        .description("Includes the state of each node as the answering node knows it.")
        .response(200, "All nodes, including removed ones.")
        .read()
        .problems(&[NotReady]);
    routes
        .post("/cluster/member", ADMIN, NO_SCOPE, invite)
        .step_up(StepUp::Always)
        .summary("inviteMember", "Invite a node")
        .description(
            "Assigns a node number, which is never reused, and creates a token that works once. \
             The new node joins with `boxoffice cluster join`.",
        )
        .request(json!({
            "peer": "box4.example.net:7580",
            "http": "http://box4.example.net:7480",
            "ttl_s": 3600,
        }))
        .response(
            201,
            "The node number and the token. The token is returned only in this response.",
        )
        .written()
        .problems(&[WrongState]);
    routes
        .post("/cluster/join", PUBLIC, NO_SCOPE, join)
        .charges(&[])
        .summary("joinCluster", "Join the cluster as a node")
        .description("Used by `boxoffice cluster join`. Requires the token of an invitation.")
        .request(json!({"node": 4, "level": 1, "token": "from-the-invitation"}))
        .response(200, "The configuration for the new node.")
        .written()
        .problems(&[LinkExpired, WrongState]);
    routes
        .post("/cluster/member/{id}/drain", OPERATOR, OPERATE, drain)
        .summary("drainMember", "Drain a node")
        .description(
            "Moves leadership and votes to other nodes, before maintenance or removal. The node \
             keeps its replicas and continues to serve reads.",
        )
        .response(200, "The node.")
        .written()
        .problems(&[NotFound, WrongState]);
    routes
        .post("/cluster/member/{id}/undrain", OPERATOR, OPERATE, undrain)
        .summary("undrainMember", "Return a drained node to service")
        .response(200, "The node.")
        .written()
        .problems(&[NotFound, WrongState]);
    routes
        .delete("/cluster/member/{id}", ADMIN, NO_SCOPE, remove)
        .summary("removeMember", "Remove a node")
        .description(
            "Cannot be undone. Also removes a node that is unreachable. Refused if a quorum or \
             data would be lost.",
        )
        .response(204, "The node is removed.")
        .header("Boxoffice-Revision", true)
        .problems(&[NotFound, WrongState]);
    status_route(routes);
    lifecycle_routes(routes);
    leader_routes(routes);
}

fn status_route(routes: &mut Routes) {
    routes
        .get("/cluster/status", OPERATOR, OPERATE, status)
        .summary("getClusterStatus", "Check whether the cluster can sell")
        .description(
            "Asks every member for its status, and waits up to 1.5 s for it. Needs no quorum.",
        )
        .local()
        .response(200, "The verdict, the nodes, the groups and the backups.")
        .problems(&[NotReady]);
}

fn lifecycle_routes(routes: &mut Routes) {
    routes
        .post("/cluster/bootstrap", ADMIN, NO_SCOPE, bootstrap)
        .no_idempotency_key()
        .summary("bootstrapCluster", "Create the cluster")
        .description(
            "Used by `boxoffice cluster bootstrap`. Every configured member must respond, and none \
             may belong to a cluster. A repeated request is refused, and changes nothing. A node \
             with a live key refuses with 422 while its settings lack mail, `public_url` or \
             backups, unless `payment.live_without` waives them.",
        )
        .response(201, "The new cluster.")
        .problems(&[WrongState, NotReady]);
    routes
        .post("/cluster/finalize", ADMIN, NO_SCOPE, finalize)
        .no_idempotency_key()
        .summary("finalizeUpgrade", "Finalize an upgrade")
        .description(
            "Raises the feature level for good: older versions no longer start. Every node must \
             respond, and support the same level.",
        )
        .request(json!({"dry_run": false}))
        .response(200, "The level before and after.")
        .problems(&[WrongState]);
}

fn leader_routes(routes: &mut Routes) {
    routes
        .post("/cluster/group/{group}/leader", OPERATOR, OPERATE, move_leader)
        .no_idempotency_key()
        .summary("moveLeader", "Move the leadership of a group")
        .description(
            "The node stays leader for ten minutes. After that, leaders are distributed \
             evenly again.",
        )
        .request(json!({"node": 2}))
        .response(200, "The new leader.")
        .problems(&[NotFound, WrongState]);
    routes
        .post("/cluster/rebalance", OPERATOR, OPERATE, rebalance)
        .no_idempotency_key()
        .summary("rebalance", "Rebalance leaders")
        .response(200, "The groups whose leader moved.")
        .problems(&[WrongState]);
    routes
        .post("/cluster/reset-time", OPERATOR, OPERATE, reset_time)
        .no_idempotency_key()
        .summary("resetTime", "Reset the time of groups that are ahead")
        .description(
            "Use this after clocks were ahead and have been corrected. Groups with the correct \
             time do not change.",
        )
        .response(200, "The groups that were ahead.");
}

/// The number of a node in a path.
struct NodeNumber(u64);

impl PathParam for NodeNumber {
    const OBJECT: &str = "member";

    fn parse(text: &str) -> Option<Self> {
        number(text).map(Self)
    }

    fn describe() -> (String, Value) {
        (
            "Number of the node.".into(),
            json!({"type": "integer", "minimum": 1, "maximum": u64::MAX}),
        )
    }
}

async fn status(State(app): State<App>) -> JsonResult<ClusterStatus> {
    Ok(JsonResponse::new(app.backend.cluster_status().await?))
}

async fn bootstrap(State(app): State<App>, caller: Caller) -> JsonResult<Bootstrapped> {
    Ok(JsonResponse::new(app.backend.bootstrap(caller).await?).status(StatusCode::CREATED))
}

async fn finalize(
    State(app): State<App>,
    cx: Context,
    caller: Caller,
    Json(body): Json<FinalizeBody>,
) -> JsonResult<Upgrade> {
    Ok(JsonResponse::new(app.backend.finalize(cx, caller, body.dry_run).await?))
}

async fn list(State(app): State<App>, cx: Context) -> JsonResult<ListOut<MemberView>> {
    let found = app.backend.members(cx).await?;
    Ok(JsonResponse::list(&found, MemberView::clone))
}

async fn invite(
    State(app): State<App>,
    write: WriteContext,
    Json(body): Json<InviteBody>,
) -> JsonResult<Invited> {
    let mut check = Check::default();
    let peer = check.line("/peer", &body.peer, ADDRESS_BYTES_MAX);
    if let Err(why) = check_peer_address(&peer) {
        check.add_problem("/peer", "invalid", why);
    }
    let http = check.line("/http", &body.http, ADDRESS_BYTES_MAX);
    if let Err(why) = check_node_url(&http) {
        check.add_problem("/http", "invalid", why);
    }

    let ttl_s = body.ttl_s.unwrap_or(TTL_DEFAULT_S);
    if !(1..=TTL_MAX_S).contains(&ttl_s) {
        check.add_problem("/ttl_s", "out_of_range", format!("must be from 1 to {TTL_MAX_S}"));
    }
    let shard = body.shard.map_or(Ok(Shard::WHOLE), |text| text.parse()).unwrap_or_else(|why| {
        check.add_problem("/shard", "invalid", why);
        Shard::WHOLE
    });
    check.done()?;
    let done =
        app.backend.invite_member(write, peer, http, shard, Millis::from_secs(ttl_s)).await?;
    Ok(JsonResponse::from(done).status(StatusCode::CREATED))
}

async fn join(
    State(app): State<App>,
    write: AnonymousWrite,
    Json(body): Json<JoinBody>,
) -> JsonResult<Joined> {
    Ok(JsonResponse::from(
        app.backend
            .join_cluster(
                write.cx,
                write.request(&body.token),
                body.node,
                FeatureLevel(body.level),
                &body.token,
            )
            .await?,
    ))
}

async fn drain(
    State(app): State<App>,
    write: WriteContext,
    Path(node): Path<NodeNumber>,
) -> JsonResult<MemberView> {
    Ok(JsonResponse::from(app.backend.drain_member(write, node.0, true).await?))
}

async fn undrain(
    State(app): State<App>,
    write: WriteContext,
    Path(node): Path<NodeNumber>,
) -> JsonResult<MemberView> {
    Ok(JsonResponse::from(app.backend.drain_member(write, node.0, false).await?))
}

#[derive(Deserialize, JsonSchema)]
struct RemoveQuery {
    /// Removes the node even if it has the last copy of images, join lists, archive files, or
    /// changes that a webhook waits for.
    force: Option<bool>,
}

async fn remove(
    State(app): State<App>,
    write: WriteContext,
    Path(node): Path<NodeNumber>,
    Query(query): Query<RemoveQuery>,
) -> HttpResult<NoContent> {
    Ok(NoContent::written(
        &app.backend.remove_member(write, node.0, query.force.unwrap_or(false)).await?,
    ))
}

async fn move_leader(
    State(app): State<App>,
    cx: Context,
    caller: Caller,
    Path(Group(group)): Path<Group>,
    Json(body): Json<LeaderBody>,
) -> JsonResult<NewLeader> {
    app.backend.move_leader(cx, caller, group, body.node).await?;
    Ok(JsonResponse::new(NewLeader { group, node: body.node }))
}

async fn rebalance(
    State(app): State<App>,
    cx: Context,
    caller: Caller,
) -> JsonResult<ListOut<NewLeader>> {
    let moved = app.backend.rebalance(cx, caller).await?;
    Ok(JsonResponse::new(json::list(moved, None)))
}

async fn reset_time(
    State(app): State<App>,
    cx: Context,
    caller: Caller,
) -> JsonResult<ListOut<TimeReset>> {
    let reset = app.backend.reset_time(cx, caller).await?;
    Ok(JsonResponse::new(json::list(reset, None)))
}

/// Body of `POST /cluster/member`.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct InviteBody {
    #[schemars(length(min = 3, max = ADDRESS_BYTES_MAX))]
    peer: String,
    #[schemars(url, length(min = 8, max = ADDRESS_BYTES_MAX))]
    http: String,
    #[schemars(range(min = 1, max = TTL_MAX_S))]
    ttl_s: Option<u64>,
    /// The groups that the node holds for its whole life, as `i/n`. The default is `1/1`: all.
    /// `front` adds a front node, which has no events or accounts, and never votes.
    #[schemars(extend("examples" = ["1/2"]))]
    shard: Option<String>,
}

/// Body of `POST /cluster/finalize`.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct FinalizeBody {
    /// Only check the nodes.
    dry_run: bool,
}

/// Body of `POST /cluster/join`.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct JoinBody {
    #[schemars(range(min = 1))]
    node: u64,
    token: String,
    /// The newest feature level that the node's version supports.
    #[schemars(range(min = 1))]
    level: u32,
}

/// Body of `POST /cluster/group/{group}/leader`.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct LeaderBody {
    #[schemars(range(min = 1))]
    node: u64,
}
