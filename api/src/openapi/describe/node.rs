//! Endpoints of a node for operators, load balancers and browsers.

use serde_json::json;

use crate::backend::{Digest, GroupCheck, LogPage, NodeView};
use crate::error::Code::{EmailTaken, Forbidden, LinkOver, NotFound, NotReady, TooOften, TooSoon, Unauthenticated, WrongState};
use crate::json::{AccountOut, AuditOut, ClaimBody, ClaimOut, HealthOut, KeySetOut, ReadyOut, SigningKeyOut};
use crate::openapi::operation::{Operation, get, post};
use crate::openapi::schemas::{SchemaOf, answer, body};

pub fn operations() -> Vec<Operation> {
    let mut all = cluster();
    all.extend(nodes());
    all.extend(pages());
    all
}

fn cluster() -> Vec<Operation> {
    vec![
        get("/admin/claim", "getClaim", "Check whether the first admin exists").local().gives(
            200,
            "Whether the first admin has been created.",
            answer::<ClaimOut>,
        ),
        post("/admin/claim", "claimCluster", "Create the first admin")
            .says("Requires the token from the link that the nodes print.")
            .takes(
                body::<ClaimBody>,
                json!({"token": "from-the-link", "email": "ada@example.com", "name": "Ada", "password": "correct horse battery"}),
            )
            .gives(201, "The account.", answer::<AccountOut>)
            .written()
            .refused(&[LinkOver, EmailTaken, WrongState]),
        post("/admin/key/rotate", "rotateSigningKey", "Rotate the signing key for access tokens")
            .says("Tokens signed with the previous key stay valid until they expire.")
            .gives(200, "The new key.", answer::<SigningKeyOut>)
            .written()
            .refused(&[WrongState, TooSoon, TooOften]),
        get("/admin/audit", "getAudit", "Read the audit trail of a group")
            .gives(200, "A page of the trail; each entry's hash covers the one before.", answer::<AuditOut>)
            .read()
            .paged()
            .refused(&[NotFound]),
        get("/.well-known/jwks.json", "getJwks", "Retrieve the public keys for access tokens").local().gives(
            200,
            "A JWK set.",
            answer::<KeySetOut>,
        ),
    ]
}

fn nodes() -> Vec<Operation> {
    vec![
        get("/digest/{group}", "getDigest", "Retrieve the digest of a group's state")
            .says("All replicas have the same digest at the same index.")
            .local()
            .gives(200, "The digest.", answer::<Digest>),
        get("/check/{group}", "checkGroup", "Check this node's replica of a group")
            .says("Checks all invariants on a frozen copy of the replica. Booking continues meanwhile.")
            .local()
            .gives(200, "One finding for each invariant.", answer::<GroupCheck>),
        get("/log/{group}", "getLog", "Read entries of a group's log")
            .says("Lists commands by name, with the ids of the objects that they concern. Secrets and personal data are left out.")
            .local()
            .gives(200, "A page of entries, oldest first.", answer::<LogPage>),
        get("/status", "getStatus", "Retrieve the status of this node").local().gives(200, "The node.", answer::<NodeView>),
        get("/healthz", "getHealth", "Check whether the process is running").local().gives(
            200,
            "The process is running.",
            answer::<HealthOut>,
        ),
        get("/metrics", "getMetrics", "Retrieve the metrics of this node")
            .says("OpenMetrics text for Prometheus. Requires the role operator, except for callers from a network in `metrics_readers`.")
            .local()
            .answers(200, "The metrics.")
            .media("application/openmetrics-text", |_| json!({"type": "string"}))
            .refused(&[Unauthenticated, Forbidden]),
        get("/readyz", "getReadiness", "Check whether this node is ready for traffic")
            .local()
            .gives(200, "The node is ready.", answer::<ReadyOut>)
            .refused(&[NotReady]),
    ]
}

fn pages() -> Vec<Operation> {
    let html: SchemaOf = |_| json!({"type": "string", "contentMediaType": "text/html"});
    let document: SchemaOf = |_| json!({"type": "object", "required": ["openapi", "info", "paths"]});
    vec![
        get("/", "getPage", "Open the web page").local().answers(200, "The web page.").media("text/html", html).tagged(),
        get("/docs", "getDocs", "Open the API documentation")
            .says("Works offline: the page loads nothing from other sites.")
            .local()
            .answers(200, "The web page.")
            .media("text/html", html)
            .tagged(),
        get("/openapi.json", "getOpenApi", "Retrieve this OpenAPI document").local().gives(200, "The document.", document).tagged(),
        get("/problem/{code}", "getProblem", "Open the help page of an error code")
            .local()
            .answers(200, "The help page.")
            .media("text/html", html),
    ]
}
