//! Takes the body of an event from a request. Its plan stays text, for the reader of plans.

use axum::extract::FromRequestParts;
use axum::http::request::Parts;
use bytes::Bytes;

use super::EventBody;
use crate::endpoint::extract::{Json, RawBody};
use crate::endpoint::response::HttpResult;
use crate::endpoint::{Describe, Route};
use crate::http::error::HttpProblem;
use crate::http::json::{self, WithPlan};
use crate::state::App;

impl Describe for EventBody {
    fn describe(route: &mut Route) {
        Json::<Self>::describe(route);
        if let Some(body) = &mut route.operation.body {
            body.parses = |body| parse(&Bytes::copy_from_slice(body)).is_ok();
        }
    }
}

impl FromRequestParts<App> for EventBody {
    type Rejection = HttpProblem;

    async fn from_request_parts(parts: &mut Parts, app: &App) -> HttpResult<Self> {
        parse(&RawBody::from_request_parts(parts, app).await?.0)
    }
}

fn parse(body: &Bytes) -> HttpResult<EventBody> {
    let Some(WithPlan { rest, plan }) = WithPlan::split(body) else { return json::parse(body) };
    Ok(EventBody { plan_text: Some(body.slice(plan)), ..json::parse(&rest)? })
}
