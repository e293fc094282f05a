//! The OpenAPI 3.1 document of this build. It is generated from the routes, the types that their
//! handlers take and return, and the table of problems.

mod parameters;
mod problems;
mod responses;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::OnceLock;

use serde_json::{Map, Value, json};

use crate::endpoint::export::XLSX;
use crate::endpoint::schemas::Schemas;
use crate::endpoint::step_up::StepUp;
use crate::endpoint::{Access, BodyKind, Key, Route, Verb};
use crate::http::error::Code;
use crate::route::routes;

const ABOUT: &str = "Events, seats, holds, orders and tickets of a boxoffice cluster. Send \
                     requests to any node.\n\n\
                     * Most writes take an `Idempotency-Key`. A retry with the same key never \
                     executes twice.\n\
                     * Errors are `application/problem+json` (RFC 9457). Programs should check \
                     `code`. `type` is the URL of a help page.\n\
                     * Responses carry `Boxoffice-Revision`. Send it as `Boxoffice-Min-Revision` \
                     to read your own writes from any node.\n\
                     * Amounts are in minor units, and times are RFC 3339. Responses may get new \
                     fields, error codes and values of enums: `x-extensible-enum` lists the known \
                     ones.\n\
                     * Requests with unknown fields are refused. So is `null`, except in fields \
                     that it clears (`x-clearable`).\n\
                     * If a path does not support a method, the response is 405, and `Allow` lists \
                     the supported methods.";

/// The document as JSON in one line.
pub fn text() -> &'static str {
    static TEXT: OnceLock<String> = OnceLock::new();
    TEXT.get_or_init(|| document().to_string())
}

pub fn document() -> Value {
    let mut schemas = Schemas::default();
    let mut shared = BTreeMap::new();
    let mut paths: BTreeMap<&str, Map<String, Value>> = BTreeMap::new();
    for route in &routes().all {
        let described = describe(&mut schemas, &mut shared, route);
        paths.entry(route.path).or_default().insert(route.method.name().to_lowercase(), described);
    }
    json!({
        "openapi": "3.1.0",
        "jsonSchemaDialect": "https://json-schema.org/draft/2020-12/schema",
        "info": {
            "title": "boxoffice",
            "version": env!("CARGO_PKG_VERSION"),
            "description": ABOUT,
            "license": {"name": "Apache-2.0", "identifier": "Apache-2.0"},
        },
        "servers": [{"url": "/", "description": "The node that served this document."}],
        "tags": routes().tags.iter().map(
            |(name, text)| json!({"name": name, "description": text}),
        ).collect::<Vec<_>>(),
        "paths": paths,
        "components": {
            "schemas": schemas.finish(),
            "responses": shared,
            "parameters": parameters::shared(),
            "headers": responses::headers(),
            "securitySchemes": security_schemes(),
        },
    })
}

fn describe(schemas: &mut Schemas, shared: &mut BTreeMap<String, Value>, route: &Route) -> Value {
    let operation = &route.operation;
    let mut responses = Map::new();
    for response in &operation.responses {
        responses.insert(response.status.to_string(), responses::success(schemas, response));
    }

    let codes: BTreeSet<Code> =
        common_problems(route).into_iter().chain(operation.problems.iter().copied()).collect();
    for (status, response) in problems::responses(schemas, shared, &codes) {
        responses.insert(status.to_string(), response);
    }

    let mut described = json!({
        "operationId": operation.id,
        "tags": [operation.tag],
        "summary": operation.summary,
        "parameters": parameters::of(route),
        "responses": responses,
        "security": security(route),
    });
    if !operation.description.is_empty() {
        described["description"] = operation.description.into();
    }
    if let Some(body) = request_body(schemas, route) {
        described["requestBody"] = body;
    }
    described
}

/// `None` if the route takes no body.
fn request_body(schemas: &mut Schemas, route: &Route) -> Option<Value> {
    let (required, content) = match route.body_kind {
        BodyKind::Json | BodyKind::JsonOrCsv => {
            let schema = (route.operation.body.as_ref()?.schema)(schemas);
            let mut content =
                json!({"application/json": {"schema": schema, "example": route.operation.example}});
            if route.body_kind == BodyKind::JsonOrCsv {
                content["text/csv"] = json!({});
                content[XLSX] = json!({});
            }
            (schemas.requires_something(&schema), content)
        }
        BodyKind::Csv => (true, json!({"text/csv": {}, XLSX: {}})),
        BodyKind::Form => (true, json!({"application/x-www-form-urlencoded": {}})),
        BodyKind::Image => (true, json!({"image/jpeg": {}, "image/png": {}, "image/webp": {}})),
    };
    let description = format!("At most {} bytes.", route.body_max);
    Some(json!({"required": required, "description": description, "content": content}))
}

/// The problems that follow from a route's method, access and path.
fn common_problems(route: &Route) -> Vec<Code> {
    use Code::*;
    let mut codes = vec![
        MalformedRequest,
        Unauthenticated,
        UriTooLong,
        ValidationFailed,
        RateLimited,
        Internal,
        NoQuorum,
        Overloaded,
        OutcomeUnknown,
    ];
    if matches!(route.access, Access::Role(_)) {
        codes.push(Forbidden);
    }
    if !matches!(route.step_up, StepUp::Never) {
        codes.push(StepUpRequired);
    }
    if route.method != Verb::Get {
        codes.extend([CrossSite, RequestTimeout, PayloadTooLarge, UnsupportedMediaType, Upgrading]);
    }
    if route.key != Key::None {
        codes.extend([IdempotencyKeyRequired, IdempotencyKeyReused]);
    }
    if route.path.contains('{') {
        codes.push(NotFound);
    }
    if ["/event/{id}", "/order/{id}", "/ticket/{id}", "/user", "/scan", "/check/payment/ledger"]
        .iter()
        .any(|about| route.path.starts_with(about))
    {
        codes.extend([EventArchived, ArchiveUnavailable]);
    }
    let mut content = route.operation.responses.iter().flat_map(|response| &response.content);
    if content.any(|(kind, _)| *kind == crate::endpoint::export::XLSX) {
        codes.push(WorkbookTooLarge);
    }
    if route.has_freshness() {
        codes.push(RevisionGone);
    }
    codes
}

/// The ways to authenticate. Each is sufficient by itself.
fn security(route: &Route) -> Value {
    let mut ways = Vec::new();
    match route.access {
        Access::Public | Access::Optional => {
            ways.push(json!({}));
            ways.extend(route.operation.cookie.map(|cookie| json!({cookie: []})));
        }
        Access::Role(role) => {
            let role = role.into_str();
            ways.push(json!({"bearer": [role]}));
            ways.push(json!({"session": [role]}));
            ways.extend(route.scope.map(|scope| json!({"key": [role, scope.into_str()]})));
            ways.extend(route.is_for_read_keys.then(|| json!({"key": [role, "read"]})));
        }
    }
    ways.into()
}

fn security_schemes() -> Value {
    json!({
        "bearer": {
            "type": "http",
            "scheme": "bearer",
            "bearerFormat": "JWT",
            "description": "An access token from POST /session. Each operation lists the minimum \
                            role: guest (from POST /user/guest), customer, gate, seller, \
                            coordinator, operator or admin. Each role includes the rights of the \
                            ones before it.",
        },
        "key": {
            "type": "http",
            "scheme": "bearer",
            "bearerFormat": "boxoffice API key",
            "description": "An API key from POST /key. Each operation lists the minimum role of \
                            the key's owner, and the scope of the key.",
        },
        "session": {
            "type": "apiKey",
            "in": "cookie",
            "name": crate::endpoint::authenticate::SESSION_COOKIE,
            "description": "The access token of the web page. Changes are accepted only from the \
                            site's own pages.",
        },
        "refresh": {
            "type": "apiKey",
            "in": "cookie",
            "name": crate::endpoint::authenticate::REFRESH_COOKIE,
            "description": "The refresh token of the web page. It works once, is sent only to \
                            /session, and is not readable by scripts.",
        },
    })
}
