//! The status, metrics and health of the node that receives the request.

use axum::extract::State;
use boxoffice_ledger::command::Role;
use schemars::JsonSchema;
use serde::Serialize;
use serde_json::json;

use crate::backend::{Caller, Metric, NodeView};
use crate::bugs;
use crate::endpoint::extract::ClientAddress;
use crate::endpoint::response::{HttpResult, JsonResponse, JsonResult, with_media_type};
use crate::endpoint::{NO_SCOPE, OPERATE, OPERATOR, OPTIONAL, PUBLIC, Routes};
use crate::http::error::Code::{Forbidden, NotReady, Unauthenticated};
use crate::http::error::{Code, HttpProblem};
use crate::state::App;

pub fn routes(routes: &mut Routes) {
    routes
        .get("/status", OPERATOR, OPERATE, status)
        .summary("getStatus", "Retrieve the status of this node")
        .local()
        .response(200, "The node.");
    routes
        .get("/healthz", PUBLIC, NO_SCOPE, health)
        .probe()
        .summary("getHealth", "Check whether the process is running")
        .local()
        .response(200, "The process is running.");
    routes
        .get("/metrics", OPTIONAL, NO_SCOPE, metrics)
        .probe()
        .summary("getMetrics", "Retrieve the metrics of this node")
        .description(
            "OpenMetrics text for Prometheus. Requires the role operator, except for callers from \
             a network in `metrics_readers`.",
        )
        .local()
        .response(200, "The metrics.")
        .media("application/openmetrics-text", |_| json!({"type": "string"}))
        .problems(&[Unauthenticated, Forbidden]);
    routes
        .get("/readyz", PUBLIC, NO_SCOPE, readiness)
        .probe()
        .summary("getReadiness", "Check whether this node is ready for traffic")
        .local()
        .response(200, "The node is ready.")
        .problems(&[NotReady]);
    routes
        .get("/readyz/reads", PUBLIC, NO_SCOPE, read_readiness)
        .probe()
        .summary("getReadReadiness", "Check whether this node can serve reads")
        .description(
            "Unlike `/readyz`, this needs no quorum. A load balancer falls back to it when no node \
             is ready for bookings.",
        )
        .local()
        .response(200, "The node can serve reads. They may be old.")
        .problems(&[NotReady]);
}

async fn status(State(app): State<App>) -> JsonResponse<NodeView> {
    JsonResponse::new(NodeView {
        live_sockets: app.limits.sockets_open(),
        unlisted_proxies: app.limits.unlisted_proxies.addresses(),
        ..app.backend.status()
    })
}

async fn health() -> JsonResponse<HealthOut> {
    JsonResponse::new(HealthOut::default())
}

async fn metrics(
    State(app): State<App>,
    caller: Option<Caller>,
    ClientAddress(from): ClientAddress,
) -> HttpResult {
    let is_reader = app.config.metrics_readers.iter().any(|network| network.contains(from));
    if !is_reader && caller.ok_or_else(HttpProblem::unauthenticated)?.role < Role::Operator {
        return Err(HttpProblem::new(Code::Forbidden, "Metrics require the role operator."));
    }

    let mut node_metrics = app.backend.metrics();
    node_metrics.push(Metric::gauge(
        "live_sockets",
        "Open live sockets and streams",
        app.limits.sockets_open() as f64,
    ));
    node_metrics.extend(app.pages.metrics());
    node_metrics.extend(app.limits.declines.metrics());
    let text = app
        .metrics
        .text(node_metrics)
        .map_err(|error| bugs::internal(format_args!("cannot encode the metrics: {error}")))?;
    Ok(with_media_type(crate::metrics::CONTENT_TYPE, text))
}

async fn readiness(State(app): State<App>) -> JsonResult<ReadyOut> {
    app.backend.ready().map_err(|why| HttpProblem::new(Code::NotReady, why).after_ms(1_000))?;
    Ok(JsonResponse::new(ReadyOut::default()))
}

async fn read_readiness(State(app): State<App>) -> JsonResult<ReadyOut> {
    app.backend
        .ready_for_reads()
        .map_err(|why| HttpProblem::new(Code::NotReady, why).after_ms(1_000))?;
    Ok(JsonResponse::new(ReadyOut::default()))
}

/// The process is running.
#[derive(Serialize, JsonSchema)]
struct HealthOut {
    #[schemars(extend("const" = "health"))]
    object: &'static str,
    #[schemars(extend("const" = "up"))]
    status: &'static str,
}

impl Default for HealthOut {
    fn default() -> Self {
        Self { object: "health", status: "up" }
    }
}

/// The node is ready for traffic.
#[derive(Serialize, JsonSchema)]
struct ReadyOut {
    #[schemars(extend("const" = "readiness"))]
    object: &'static str,
    #[schemars(extend("const" = true))]
    ready: bool,
}

impl Default for ReadyOut {
    fn default() -> Self {
        Self { object: "readiness", ready: true }
    }
}
