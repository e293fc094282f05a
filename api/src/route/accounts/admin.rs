//! The first admin, the keys that sign access tokens, and the audit trail.

use axum::extract::State;
use axum::http::StatusCode;
use boxoffice_ledger::audit::Trail;
use boxoffice_ledger::audit::{AuditAction, AuditEntry};
use boxoffice_ledger::ids::{Hex, UserId};
use boxoffice_ledger::limits::PERSON_NAME_CHARS_MAX;
use boxoffice_ledger::time::Millis;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use super::users::{AccountOut, new_account};
use crate::auth::password;
use crate::backend::{AuditPage, Context, WriteContext};
use crate::endpoint::extract::{AnonymousWrite, Json, Linearizable, Number, Paging, Query, number};
use crate::endpoint::response::{JsonResponse, JsonResult};
use crate::endpoint::{ADMIN, Charge, NO_SCOPE, OPERATE, OPERATOR, PUBLIC, Routes};
use crate::http::error::Code::{
    EmailTaken, LinkExpired, NotFound, QuotaExceeded, TooSoon, WrongState,
};
use crate::http::json;
use crate::http::json::{LINE, ListOut, Named, Rfc3339, Text};
use crate::pages::page_cache::Key;
use crate::pages::page_response::{PageReader, Source};
use crate::state::App;

/// How long a replaced signing key stays valid after its last token has expired, in milliseconds.
/// Clocks differ.
const OVERLAP_MORE_MS: u64 = 60_000;

pub fn routes(routes: &mut Routes) {
    routes
        .get("/admin/claim", PUBLIC, NO_SCOPE, claim_status)
        .summary("getClaim", "Check whether the first admin exists")
        .local()
        .response(200, "Whether the first admin has been created.");
    routes
        .post("/admin/claim", PUBLIC, NO_SCOPE, claim)
        .charges(&[Charge::Hashing])
        .summary("claimCluster", "Create the first admin")
        .description("Requires the token from the link that `boxoffice user admin-link` prints.")
        .request(json!({
            "token": "from-the-link",
            "email": "ada@example.com",
            "name": "Ada",
            "password": "correct horse battery",
        }))
        .response(201, "The account.")
        .written()
        .problems(&[LinkExpired, EmailTaken, WrongState]);
    routes
        .post("/admin/key/rotate", ADMIN, NO_SCOPE, rotate_key)
        .summary("rotateSigningKey", "Rotate the signing key for access tokens")
        .description(
            "All tokens from `boxoffice token` end, also the one that sends this request. Access \
             tokens of sessions stay valid until they expire.",
        )
        .response(200, "The new key.")
        .written()
        .problems(&[WrongState, TooSoon, QuotaExceeded]);
    routes
        .get("/admin/audit", OPERATOR, OPERATE, audit)
        .summary("getAudit", "Read the audit trail of a group")
        .response(200, "A page of the trail; each entry's hash covers the one before.")
        .read()
        .paged()
        .problems(&[NotFound]);
    routes
        .get("/.well-known/jwks.json", PUBLIC, NO_SCOPE, public_keys)
        .summary("getJwks", "Retrieve the public keys for access tokens and queues")
        .local()
        .response(200, "A JWK set.");
}

async fn claim_status(State(app): State<App>, cx: Context) -> JsonResult<ClaimOut> {
    Ok(JsonResponse::new(ClaimOut::new(app.backend.claimed(cx).await?)))
}

async fn claim(
    State(app): State<App>,
    write: AnonymousWrite,
    Json(body): Json<ClaimBody>,
) -> JsonResult<AccountOut<'static>> {
    let account = new_account(body.email, body.name, body.password)?;
    let done =
        app.backend.claim(write.cx, write.request(&account.email), &body.token, account).await?;
    Ok(JsonResponse::written(&done, AccountOut::new(&done.value, Some(done.revision)))
        .status(StatusCode::CREATED))
}

async fn rotate_key(State(app): State<App>, write: WriteContext) -> JsonResult<SigningKeyOut> {
    let overlap = Millis(
        u64::try_from(app.config.token_ttl.as_millis())
            .unwrap_or(u64::MAX)
            .saturating_add(OVERLAP_MORE_MS),
    );
    let done = app.backend.rotate_signing_key(write, overlap).await?;
    app.follow_keys();
    Ok(JsonResponse::written(&done, SigningKeyOut::new(done.value)))
}

async fn public_keys(State(app): State<App>, pages: PageReader) -> JsonResult<KeySetOut> {
    let render = async {
        app.follow_keys();
        Ok(JsonResponse::new(KeySetOut::new(app.tokens.public_keys())))
    };
    pages.json(Source::Catalog, Key::file("token keys"), render).await
}

#[derive(Deserialize, JsonSchema)]
struct AuditQuery {
    /// The group. The default is the first one with an audit trail.
    group: Option<Number<u32>>,
    /// `done` (the default): decisions about roles, events, refunds and nodes. `staff`: their
    /// log-ins, own accounts and routine work. `customers`: their own accounts. `denied`: requests
    /// that got 403.
    trail: Option<Named<Trail>>,
}

async fn audit(
    State(app): State<App>,
    Linearizable(cx): Linearizable,
    Query(query): Query<AuditQuery>,
    paging: Paging,
) -> JsonResult<AuditOut<'static>> {
    let trail = query.trail.map_or(Trail::Done, |trail| trail.0);
    let found = app
        .backend
        .audit(cx, query.group.map(|group| group.0), trail, paging.position(number)?, paging.limit)
        .await?;
    let page = AuditOut::new(&found.value);
    let next = page.next_cursor().map(str::to_owned);
    Ok(JsonResponse::read(&found, page).next_page(&paging, next.as_deref()))
}

/// Body of `POST /admin/claim`.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct ClaimBody {
    token: String,
    #[schemars(email, length(max = 254))]
    email: String,
    #[schemars(length(max = PERSON_NAME_CHARS_MAX), pattern(LINE))]
    name: String,
    #[schemars(length(min = *password::CHARS.start(), max = *password::CHARS.end()))]
    password: String,
}

/// A page of an audit trail.
#[derive(Serialize, JsonSchema)]
struct AuditOut<'a> {
    #[serde(flatten)]
    list: ListOut<AuditEntryOut<'a>>,
    group: u32,
    groups: &'a [u32],
    first: u64,
    root: String,
}

#[derive(Serialize, JsonSchema)]
pub struct AuditEntryOut<'a> {
    #[schemars(extend("const" = "audit_entry"))]
    object: &'static str,
    number: u64,
    at: Rfc3339,
    actor: Option<Text<UserId>>,
    action: Named<AuditAction>,
    target: &'a str,
    /// The client's address, if it is known.
    address: Option<&'a str>,
    detail: &'a str,
    hash: String,
}

impl<'a> AuditOut<'a> {
    fn new(page: &'a AuditPage) -> Self {
        let next = if page.more {
            page.entries.last().map(|entry| entry.number.to_string())
        } else {
            None
        };
        let list = json::list(page.entries.iter().map(AuditEntryOut::new).collect(), next);
        Self {
            list,
            group: page.group,
            groups: &page.groups,
            first: page.first,
            root: Hex(&page.root).to_string(),
        }
    }

    /// The cursor of the next page.
    fn next_cursor(&self) -> Option<&str> {
        self.list.next_cursor()
    }
}

impl<'a> AuditEntryOut<'a> {
    pub fn new(entry: &'a AuditEntry) -> Self {
        Self {
            object: "audit_entry",
            number: entry.number,
            at: Rfc3339(entry.at),
            actor: entry.actor.map(Text),
            action: Named(entry.action),
            target: &entry.object,
            address: Some(entry.address.as_str()).filter(|address| !address.is_empty()),
            detail: &entry.detail,
            hash: Hex(&entry.hash).to_string(),
        }
    }
}

/// Whether the first admin of the cluster has been created.
#[derive(Serialize, JsonSchema)]
struct ClaimOut {
    #[schemars(extend("const" = "claim"))]
    object: &'static str,
    claimed: bool,
}

impl ClaimOut {
    fn new(claimed: bool) -> Self {
        Self { object: "claim", claimed }
    }
}

/// A new signing key.
#[derive(Serialize, JsonSchema)]
struct SigningKeyOut {
    #[schemars(extend("const" = "signing_key"))]
    object: &'static str,
    epoch: u32,
}

impl SigningKeyOut {
    fn new(epoch: u32) -> Self {
        Self { object: "signing_key", epoch }
    }
}

/// The public keys that verify access tokens: a JWK set (RFC 8037).
#[derive(Serialize, JsonSchema)]
struct KeySetOut {
    #[schemars(with = "Vec<crate::route::tickets::my_tickets::JwkOut>")]
    keys: Vec<Value>,
}

impl KeySetOut {
    fn new(keys: Vec<Value>) -> Self {
        Self { keys }
    }
}
