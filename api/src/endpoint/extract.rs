//! The extractors that handlers take. They work like axum's, but refuse with an [`HttpProblem`],
//! and describe themselves in the OpenAPI document. The middleware has authenticated the request
//! and read its body before they run.
//!
//! - [`Path`], [`Query`], [`Json`], [`RawBody`]: the parts of the request
//! - [`Paging`], [`IfMatch`]: `limit` and `cursor`; the version that a write changes
//! - [`Context`], [`Linearizable`]: the context of a backend call, whose reads are local or
//!   linearizable by default
//! - [`WriteContext`], [`AnonymousWrite`]: the context of a write with an Idempotency-Key, with or
//!   without a caller
//! - [`Caller`], `Option<Caller>`, [`ClientAddress`], [`Payer`]: who sent the request

mod path;
mod query;

use std::net::IpAddr;
use std::sync::LazyLock;

use axum::extract::{FromRequestParts, OptionalFromRequestParts};
use axum::http::request::Parts;
use axum::http::{Uri, header};
use boxoffice_ledger::command::Role;
use boxoffice_ledger::ids::Request;
use bytes::Bytes;
use schemars::JsonSchema;
use serde::de::DeserializeOwned;

use super::payer::Payer;
use super::{Describe, JsonBody, Route, schemas};
use crate::backend::{Caller, Context, Freshness, WriteContext};
use crate::http::error::{Code, HttpProblem};
use crate::http::{idempotency, json};
use crate::state::App;
pub use path::{Path, PathParam};
pub use query::{
    Consistency, Number, Paging, Query, check_query, limit, number, requested_freshness,
};

/// What the middleware found out about a request. It is passed on as an extension.
#[derive(Clone)]
pub struct Checked {
    /// Its freshness is local.
    pub cx: Context,
    /// The freshness that the client requested.
    pub freshness: Option<Freshness>,
    /// `None` for visitors.
    pub caller: Option<Caller>,
    pub only_reads: bool,
    pub payer: Payer,
    /// Id and fingerprint of the write, on routes that take an Idempotency-Key.
    pub request: Option<Request>,
    pub body: Bytes,
}

impl Checked {
    pub fn of(parts: &Parts) -> Result<&Self, HttpProblem> {
        extension(parts)
    }

    fn context(&self) -> Context {
        Context { freshness: self.freshness.unwrap_or(Freshness::Local), ..self.cx }
    }
}

fn extension<T: Send + Sync + 'static>(parts: &Parts) -> Result<&T, HttpProblem> {
    parts
        .extensions
        .get()
        .ok_or_else(|| HttpProblem::new(Code::Internal, "The request did not pass the middleware."))
}

impl Describe for Context {}

impl FromRequestParts<App> for Context {
    type Rejection = HttpProblem;

    async fn from_request_parts(parts: &mut Parts, _: &App) -> Result<Self, HttpProblem> {
        Ok(Checked::of(parts)?.context())
    }
}

/// A context whose reads are linearizable, unless the client sent `?consistency=local`. Staff also
/// read locally while most disks are full: nothing changes then, and no leader can be elected.
pub struct Linearizable(pub Context);

impl Describe for Linearizable {}

impl FromRequestParts<App> for Linearizable {
    type Rejection = HttpProblem;

    async fn from_request_parts(parts: &mut Parts, app: &App) -> Result<Self, HttpProblem> {
        let checked = Checked::of(parts)?;
        let mut cx = checked.context();
        let is_staff = checked.caller.is_some_and(|caller| caller.role > Role::Customer);
        let is_local =
            query::has_consistency(&parts.uri) || (is_staff && app.backend.is_out_of_room());
        if !is_local {
            cx.freshness = cx.freshness.and_linearizable();
        }
        Ok(Self(cx))
    }
}

impl Describe for Option<Freshness> {}

/// The freshness that the client requested.
impl OptionalFromRequestParts<App> for Freshness {
    type Rejection = HttpProblem;

    async fn from_request_parts(parts: &mut Parts, _: &App) -> Result<Option<Self>, HttpProblem> {
        Ok(Checked::of(parts)?.freshness)
    }
}

impl Describe for Caller {}
impl Describe for Option<Caller> {}

impl FromRequestParts<App> for Caller {
    type Rejection = HttpProblem;

    async fn from_request_parts(parts: &mut Parts, _: &App) -> Result<Self, HttpProblem> {
        Checked::of(parts)?.caller.ok_or_else(HttpProblem::unauthenticated)
    }
}

impl OptionalFromRequestParts<App> for Caller {
    type Rejection = HttpProblem;

    async fn from_request_parts(parts: &mut Parts, _: &App) -> Result<Option<Self>, HttpProblem> {
        Ok(Checked::of(parts)?.caller)
    }
}

/// Whether the caller is a key that only reads. It must get no code and no link.
#[derive(Clone, Copy)]
pub struct OnlyReads(pub bool);

impl Describe for OnlyReads {}

impl FromRequestParts<App> for OnlyReads {
    type Rejection = HttpProblem;

    async fn from_request_parts(parts: &mut Parts, _: &App) -> Result<Self, HttpProblem> {
        Ok(Self(Checked::of(parts)?.only_reads))
    }
}

impl Describe for Payer {}

impl FromRequestParts<App> for Payer {
    type Rejection = HttpProblem;

    async fn from_request_parts(parts: &mut Parts, _: &App) -> Result<Self, HttpProblem> {
        Ok(Checked::of(parts)?.payer)
    }
}

impl Describe for WriteContext {}

impl FromRequestParts<App> for WriteContext {
    type Rejection = HttpProblem;

    async fn from_request_parts(parts: &mut Parts, _: &App) -> Result<Self, HttpProblem> {
        let checked = Checked::of(parts)?;
        let caller = checked.caller.ok_or_else(HttpProblem::unauthenticated)?;
        let request = checked.request.ok_or_else(idempotency::key_required)?;
        Ok(Self { cx: checked.context(), caller, request })
    }
}

/// A POST with an Idempotency-Key whose caller is not logged in.
pub struct AnonymousWrite {
    pub cx: Context,
    app: App,
    uri: Uri,
    key: Option<String>,
    body: Bytes,
}

impl AnonymousWrite {
    /// Id and fingerprint of the write. `sender` takes the place of the caller, so that the keys of
    /// different clients never collide: it is an e-mail address, or the token of a link.
    pub fn request(&self, sender: &str) -> Request {
        self.app.requests.derive(
            sender.as_bytes(),
            &axum::http::Method::POST,
            self.uri.path(),
            self.key.as_deref(),
            &self.body,
        )
    }
}

impl Describe for AnonymousWrite {}

impl FromRequestParts<App> for AnonymousWrite {
    type Rejection = HttpProblem;

    async fn from_request_parts(parts: &mut Parts, app: &App) -> Result<Self, HttpProblem> {
        let checked = Checked::of(parts)?;
        let key = idempotency::key_of(&parts.headers)?.map(str::to_owned);
        Ok(Self {
            cx: checked.context(),
            app: app.clone(),
            uri: parts.uri.clone(),
            key,
            body: checked.body.clone(),
        })
    }
}

/// The address of the client, behind any trusted proxies.
#[derive(Clone, Copy)]
pub struct ClientAddress(pub IpAddr);

impl Describe for ClientAddress {}

impl<S: Sync> FromRequestParts<S> for ClientAddress {
    type Rejection = HttpProblem;

    async fn from_request_parts(parts: &mut Parts, _: &S) -> Result<Self, HttpProblem> {
        extension(parts).copied()
    }
}

/// A JSON body. An empty body counts as `{}`. Refuses with 400 if it is not JSON, and with 422 if
/// it is not a `T`.
pub struct Json<T>(pub T);

impl<T: DeserializeOwned + JsonSchema> Describe for Json<T> {
    fn describe(route: &mut Route) {
        route.body_schema = Some(LazyLock::new(schemas::inlined::<T>));
        route.operation.body = Some(JsonBody {
            schema: schemas::request::<T>,
            parses: |body| json::parse::<T>(body).is_ok(),
        });
    }
}

impl<T: DeserializeOwned> FromRequestParts<App> for Json<T> {
    type Rejection = HttpProblem;

    async fn from_request_parts(parts: &mut Parts, _: &App) -> Result<Self, HttpProblem> {
        json::parse(&Checked::of(parts)?.body).map(Self)
    }
}

/// The body as it was sent.
pub struct RawBody(pub Bytes);

impl Describe for RawBody {}

impl FromRequestParts<App> for RawBody {
    type Rejection = HttpProblem;

    async fn from_request_parts(parts: &mut Parts, _: &App) -> Result<Self, HttpProblem> {
        Ok(Self(Checked::of(parts)?.body.clone()))
    }
}

/// The version in `If-Match`. Refuses with 428 without the header, and with 412 if it is not an
/// ETag of ours.
pub struct IfMatch(pub u64);

impl Describe for IfMatch {
    fn describe(route: &mut Route) {
        route.request_header("If-Match", true, "The ETag of the version that you read.");
    }
}

impl FromRequestParts<App> for IfMatch {
    type Rejection = HttpProblem;

    async fn from_request_parts(parts: &mut Parts, _: &App) -> Result<Self, HttpProblem> {
        let Some(value) = parts.headers.get(header::IF_MATCH) else {
            return Err(HttpProblem::new(
                Code::PreconditionRequired,
                "Send the object's ETag in If-Match.",
            ));
        };
        let tag = value.to_str().unwrap_or_default().trim().trim_start_matches("W/");
        let tag = tag.strip_prefix('"').and_then(|tag| tag.strip_suffix('"')).unwrap_or_default();
        let version = tag.split('-').next().and_then(|version| version.parse().ok());
        version.map(Self).ok_or_else(|| {
            HttpProblem::new(Code::VersionMismatch, "If-Match is not an ETag of this object.")
        })
    }
}
