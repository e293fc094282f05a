//! Successful responses in the document, and the headers of all responses.

use serde_json::{Map, Value, json};

use crate::endpoint::schemas::Schemas;
use crate::endpoint::{ResponseHeader, Success};

/// The description of a successful response.
pub fn success(schemas: &mut Schemas, response: &Success) -> Value {
    let headers =
        response.headers.iter().chain(&[ResponseHeader { name: "X-Request-Id", always: true }]);
    let headers = headers.map(|&ResponseHeader { name, always }| (name, header(name, always)));
    let mut described =
        json!({"description": response.description, "headers": Value::from_iter(headers)});
    if !response.content.is_empty() {
        described["content"] = response
            .content
            .iter()
            .map(|&(kind, schema)| (kind, json!({"schema": schema(schemas)})))
            .collect();
    }
    described
}

/// A reference to the description of a header. Headers that can be absent have the suffix
/// `-optional`.
pub fn header(name: &str, always: bool) -> Value {
    json!({"$ref": format!("#/components/headers/{name}{}", if always { "" } else { "-optional" })})
}

/// Response headers, as (name, type, description).
const HEADERS: &[(&str, &str, &str)] = &[
    (
        "Boxoffice-Revision",
        "string",
        "The state that the response reflects, as `<group>:<index>`. Two, separated by a comma, if \
         it reflects two groups.",
    ),
    ("Boxoffice-Age-Ms", "integer", "Highest possible age of the data, in milliseconds."),
    (
        "Idempotent-Replayed",
        "string",
        "`true` if this is the stored result of an earlier request with the same key.",
    ),
    ("Location", "string", "URL of the new object."),
    ("Link", "string", "URL of the next page, with `rel=\"next\"`, if there is one."),
    ("ETag", "string", "The version of the object, for If-None-Match and If-Match."),
    ("Vary", "string", "The request headers that the response depends on."),
    ("Content-Encoding", "string", "`gzip` or `zstd`, if the client accepts it."),
    ("Set-Cookie", "string", "The cookies of the web page."),
    ("Content-Disposition", "string", "A file name."),
    (
        "X-Request-Id",
        "string",
        "Id of the request: the one that the client sent, or a generated one.",
    ),
    ("Retry-After", "integer", "Seconds to wait before a retry."),
    ("RateLimit-Policy", "string", "The rate limit."),
    ("RateLimit", "string", "The remaining requests."),
    ("WWW-Authenticate", "string", "The accepted authentication scheme."),
];

/// The descriptions of all response headers, each as required and as optional.
pub fn headers() -> Value {
    let both = HEADERS.iter().flat_map(|&(name, kind, text)| {
        let line = |always: bool| {
            json!({
                "description": text,
                "required": always,
                "schema": {"type": kind},
            })
        };
        [(name.to_owned(), line(true)), (format!("{name}-optional"), line(false))]
    });
    both.collect::<Map<String, Value>>().into()
}
