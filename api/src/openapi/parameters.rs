//! Parameters of paths, queries and headers.

use serde_json::{Map, Value, json};
use strum::VariantNames;

use crate::endpoint::extract::Consistency;
use crate::endpoint::{Key, Parameter, RequestHeader, Route};

/// The parameters of a route in path, query and headers.
pub fn of(route: &Route) -> Vec<Value> {
    let operation = &route.operation;
    let mut found = Vec::new();
    for (name, describe) in path_names(route.path).zip(&operation.path) {
        let (description, schema) = describe();
        found.push(json!({
            "name": name,
            "in": "path",
            "required": true,
            "description": description,
            "schema": schema,
        }));
    }

    for Parameter { name, description, schema } in
        operation.query.iter().flat_map(|parameters| parameters())
    {
        found.push(
            json!({"name": name, "in": "query", "description": description, "schema": schema}),
        );
    }

    let mut refer =
        |name: &str| found.push(json!({"$ref": format!("#/components/parameters/{name}")}));
    match route.key {
        Key::None => {}
        Key::Optional => refer("idempotency-key-optional"),
        Key::Required => refer("idempotency-key"),
    }
    if route.has_freshness() {
        refer("consistency");
        refer("min-revision");
    }
    if operation.responses.iter().any(|response| response.status == 304) {
        refer("if-none-match");
    }

    for RequestHeader { name, required, description: text } in &operation.headers {
        found.push(json!({
            "name": name,
            "in": "header",
            "required": required,
            "description": text,
            "schema": {"type": "string"},
        }));
    }
    found
}

/// The parameters that many routes share, by name.
pub fn shared() -> Value {
    let key = |required: bool| {
        json!({
            "name": "Idempotency-Key",
            "in": "header",
            "required": required,
            "description": "Identifies this attempt. A retry with the same key and body gets the \
                            result of the first request and never executes twice. Keys are stored \
                            for 24 hours, those of refused requests for some minutes. After that, \
                            a retry is a new request.",
            "schema": {"type": "string", "minLength": 1, "maxLength": 255, "pattern": "^[ -~]+$"},
        })
    };
    let revision = "^[0-9]+:[0-9]+(:[0-9]+)?(,[0-9]+:[0-9]+(:[0-9]+)?)?$";
    let mut all = Map::new();
    all.insert("idempotency-key".into(), key(true));
    all.insert("idempotency-key-optional".into(), key(false));
    all.insert(
        "consistency".into(),
        json!({
            "name": "consistency",
            "in": "query",
            "schema": {"type": "string", "enum": Consistency::VARIANTS},
            "description": "How fresh the data must be: `local` is what this node knows, \
                            `linearizable` is confirmed by a majority.",
        }),
    );
    all.insert(
        "min-revision".into(),
        json!({
            "name": "Boxoffice-Min-Revision",
            "in": "header",
            "schema": {"type": "string", "pattern": revision},
            "description": "The Boxoffice-Revision of an earlier response. The new response \
                            reflects this state or a later one. The query parameter `min_index` \
                            has the same effect.",
        }),
    );
    all.insert(
        "if-none-match".into(),
        json!({
            "name": "If-None-Match",
            "in": "header",
            "schema": {"type": "string"},
            "description": "The ETag of the version that the client has. The response is 304 if \
                            that is current.",
        }),
    );
    all.into()
}

/// The names of a path's parameters.
pub fn path_names(path: &str) -> impl Iterator<Item = &str> {
    path.split('/').filter_map(|part| part.strip_prefix('{')?.strip_suffix('}'))
}
