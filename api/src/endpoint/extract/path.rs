//! The parameters of a path.

use axum::extract::{FromRequestParts, RawPathParams};
use axum::http::request::Parts;
use boxoffice_ledger::ids::{
    BackupId, EventId, HoldId, KeyId, MediaHash, OrderId, PerformerId, SessionId, TicketId, UserId,
    VenueId, WebhookId,
};
use serde_json::{Value, json};

use crate::endpoint::{Describe, Route};
use crate::http::error::{Code, HttpProblem};
use crate::http::text;
use crate::state::App;
use crate::wire::TextForm;

/// The parameter of a path, or a pair of them. Refuses with 404 if one cannot be parsed, because no
/// object can have such an id.
pub struct Path<T>(pub T);

/// A value that one segment of a path holds.
pub trait PathParam: Sized {
    /// The kind of object that it identifies, such as "event".
    const OBJECT: &str;

    /// Parses the segment after percent-decoding.
    fn parse(text: &str) -> Option<Self>;

    /// Its description and schema in the OpenAPI document.
    fn describe() -> (String, Value);
}

macro_rules! ids {
    ($($id:ty: $object:literal),*) => {$(
        impl PathParam for $id {
            const OBJECT: &str = $object;

            fn parse(text: &str) -> Option<Self> {
                text.parse().ok()
            }

            fn describe() -> (String, Value) {
                (concat!("Id of the ", $object, ".").into(), json!({
                    "type": "string",
                    "pattern": Self::pattern(),
                }))
            }
        }
    )*};
}

ids!(
    BackupId: "backup", EventId: "event", HoldId: "hold", KeyId: "key", MediaHash: "image",
    OrderId: "order", PerformerId: "performer", SessionId: "session", TicketId: "ticket",
    UserId: "user", VenueId: "venue", WebhookId: "webhook"
);

impl<T: PathParam> Describe for Path<T> {
    fn describe(route: &mut Route) {
        route.operation.path = vec![T::describe];
    }
}

impl<A: PathParam, B: PathParam> Describe for Path<(A, B)> {
    fn describe(route: &mut Route) {
        route.operation.path = vec![A::describe, B::describe];
    }
}

impl<T: PathParam> FromRequestParts<App> for Path<T> {
    type Rejection = HttpProblem;

    async fn from_request_parts(parts: &mut Parts, _: &App) -> Result<Self, HttpProblem> {
        parse(&raw_params(parts).await?, 0).map(Self)
    }
}

impl<A: PathParam, B: PathParam> FromRequestParts<App> for Path<(A, B)> {
    type Rejection = HttpProblem;

    async fn from_request_parts(parts: &mut Parts, _: &App) -> Result<Self, HttpProblem> {
        let params = raw_params(parts).await?;
        Ok(Self((parse(&params, 0)?, parse(&params, 1)?)))
    }
}

/// The percent-decoded parameters. 400 if one is not UTF-8, or has control characters.
async fn raw_params(parts: &mut Parts) -> Result<RawPathParams, HttpProblem> {
    let params = RawPathParams::from_request_parts(parts, &()).await.ok();
    let params =
        params.filter(|params| params.iter().all(|(_, value)| !value.contains(char::is_control)));
    params.ok_or_else(|| HttpProblem::new(Code::MalformedRequest, "The path is malformed."))
}

fn parse<T: PathParam>(params: &RawPathParams, index: usize) -> Result<T, HttpProblem> {
    params
        .iter()
        .nth(index)
        .and_then(|(_, value)| T::parse(&text::normalize(value)))
        .ok_or_else(|| HttpProblem::not_found(T::OBJECT))
}
