//! Error responses in the document: a schema for each code in the table of problems, and the
//! responses by status.

use std::collections::{BTreeMap, BTreeSet};

use schemars::JsonSchema;
use serde_json::{Map, Value, json};

use super::responses::header;
use crate::backend::SaleStage;
use crate::endpoint::schemas::{self, Schemas};
use crate::http::error::Code;
use crate::http::error::seats::{Alternative, AreaConflict, ProblemSeat, SeatConflict};
use crate::http::json::{MoneyOut, Named, Rfc3339};
use crate::limits::SHARED_ADDRESS;
use crate::route::booking::hold::HoldOut;
use boxoffice_ledger::model::promos::PromoReason;
use boxoffice_ledger::model::queue::QueueReason;
use boxoffice_ledger::model::ticket_types::TypeReason;
use boxoffice_ledger::model::tickets::ScanReason;
use boxoffice_ledger::outcome::{Obstacle, StateReason};
use boxoffice_ledger::states::{HoldState, SaleState};

/// The responses for these problems, by status. Routes with the same problems share them.
pub fn responses(
    schemas: &mut Schemas,
    shared: &mut BTreeMap<String, Value>,
    codes: &BTreeSet<Code>,
) -> Vec<(u16, Value)> {
    let mut by_status: BTreeMap<u16, Vec<Code>> = BTreeMap::new();
    for &code in codes {
        by_status.entry(code.entry().status).or_default().push(code);
    }
    let mut found = Vec::new();
    for (status, codes) in by_status {
        let names: Vec<&str> = codes.iter().map(|code| code.entry().name).collect();
        let name = names.join(".");
        if !shared.contains_key(&name) {
            let response = response(schemas, status, &codes);
            shared.insert(name.clone(), response);
        }
        found.push((status, json!({"$ref": format!("#/components/responses/{name}")})));
    }
    found
}

fn response(schemas: &mut Schemas, status: u16, codes: &[Code]) -> Value {
    let lines: Vec<String> = codes
        .iter()
        .map(|code| format!("* `{}`: {}.", code.entry().name, code.entry().title))
        .collect();
    let mut choices: Vec<Value> = codes.iter().map(|&code| schema(schemas, code)).collect();
    choices.push(schemas.put("Problem", |_| any_problem(&[])));
    let schema = json!({"anyOf": choices});
    let mut headers = Map::new();
    let mut put = |name: &str, always| headers.insert(name.to_owned(), header(name, always));
    put("X-Request-Id", true);
    put("Boxoffice-Revision", false);
    match status {
        401 => drop(put("WWW-Authenticate", codes.iter().all(|&code| code != Code::BadSignature))),
        429 => {
            put("Retry-After", true);
            put("RateLimit", false);
            put("RateLimit-Policy", false);
        }
        503 | 504 => {
            drop(put("Retry-After", codes.iter().all(|&code| code != Code::PaymentsUnavailable)))
        }
        409 => drop(put("Retry-After", false)),
        _ => {}
    }
    json!({
        "description": lines.join("\n"),
        "headers": headers,
        "content": {"application/problem+json": {"schema": schema}},
    })
}

/// A reference to the schema `problem.<code>`.
fn schema(schemas: &mut Schemas, code: Code) -> Value {
    schemas.put(&format!("problem.{}", code.entry().name), |schemas| whole(schemas, code))
}

fn whole(schemas: &mut Schemas, code: Code) -> Value {
    let mut schema = any_problem(&more(schemas, code));
    schema["description"] = code.entry().help.into();
    schema["properties"]["code"] = json!({"type": "string", "const": code.entry().name});
    schema
}

/// The schema of a problem with any code, and with these members from [`more`].
fn any_problem(more: &[Member]) -> Value {
    let text = json!({"type": "string"});
    let mut members = json!({
        "type": text,
        "title": text,
        "status": {"type": "integer"},
        "detail": text,
        "instance": text,
        "code": text,
        "request_id": text,
        "retryable": {"type": "boolean"},
        "revision": {
            "type": "string",
            "description": "The state in which the request was refused.",
        },
    });
    let mut required =
        vec!["type", "title", "status", "detail", "instance", "code", "request_id", "retryable"];
    for Member { name, is_required, schema } in more {
        members[name] = schema.clone();
        required.extend(is_required.then_some(name));
    }
    json!({
        "type": "object",
        "description": "Any problem. Handle an unknown `code` by `status` and `retryable`.",
        "properties": members,
        "required": required,
    })
}

/// A field of a problem's JSON object.
struct Member {
    name: &'static str,
    is_required: bool,
    schema: Value,
}

/// The members that only problems with this code have.
fn more(schemas: &mut Schemas, code: Code) -> Vec<Member> {
    let required = |name, schema| Member { name, is_required: true, schema };
    let optional = |name, schema| Member { name, is_required: false, schema };
    let text = || json!({"type": "string"});
    let count = || json!({"type": "integer", "minimum": 0});
    match code {
        Code::ValidationFailed => {
            vec![
                required("errors", list::<ErrorSchema>(schemas)),
                optional("errors_total", count()),
                optional("fix", text()),
            ]
        }
        Code::SeatUnavailable => vec![
            required("conflicts", list::<SeatConflict>(schemas)),
            optional("areas", list::<AreaConflict>(schemas)),
            required("alternatives", list::<Alternative>(schemas)),
        ],
        Code::OrphanSeats => vec![required("seats", list::<ProblemSeat>(schemas))],
        Code::AddressLimit | Code::CardLimit => vec![required("limit", count())],
        Code::RateLimited | Code::TooManyDeclines => {
            vec![optional("reason", json!({"type": "string", "const": SHARED_ADDRESS}))]
        }
        Code::LimitReached => vec![required("limit", count()), required("current", count())],
        Code::PriceChanged => vec![required("total", schemas::response::<MoneyOut>(schemas))],
        Code::SaleNotOpen => {
            let opens_at = schemas::response::<Rfc3339>(schemas);
            vec![
                required("state", schemas::response::<Named<SaleStage>>(schemas)),
                optional("opens_at", opens_at),
            ]
        }
        Code::NotYourTurn | Code::NotInQueue => {
            vec![required("reason", schemas::response::<Named<QueueReason>>(schemas))]
        }
        Code::WrongState => {
            vec![optional("reason", schemas::response::<Named<StateReason>>(schemas))]
        }
        Code::ErasureRefused => {
            vec![required("reason", schemas::response::<Named<Obstacle>>(schemas))]
        }
        Code::InvalidSaleTransition => {
            vec![required("state", schemas::response::<Named<SaleState>>(schemas))]
        }
        Code::HoldExpired | Code::HoldEnded => {
            vec![required("state", schemas::response::<Named<HoldState>>(schemas))]
        }
        Code::VersionMismatch => vec![optional("current", count())],
        Code::FieldFrozen => vec![required("pointer", text())],
        Code::VenueOccupied => vec![
            required("event", text()),
            required("name", text()),
            required("starts_at", schemas::response::<Rfc3339>(schemas)),
            required("time_zone", text()),
        ],
        Code::AmountMismatch => vec![required("expected", count())],
        Code::TooSoon => vec![required("retry_at", schemas::response::<Rfc3339>(schemas))],
        Code::PaymentDeclined => vec![
            required("decline_code", text()),
            optional("hold", schemas::response::<HoldOut>(schemas)),
        ],
        Code::TicketTypeRefused => vec![
            required("reason", schemas::response::<Named<TypeReason>>(schemas)),
            required("ticket_type", text()),
        ],
        Code::PromoRefused => {
            let reason = schemas::response::<Named<PromoReason>>(schemas);
            vec![
                required("reason", reason),
                optional("from", schemas::response::<Rfc3339>(schemas)),
                required("errors", list::<ErrorSchema>(schemas)),
            ]
        }
        Code::TicketRefused => {
            let reason = schemas::response::<Named<ScanReason>>(schemas);
            vec![
                required("reason", reason),
                optional("used_at", schemas::response::<Rfc3339>(schemas)),
                optional("used_gate", text()),
                optional("section", text()),
                optional("gates", json!({"type": "array", "items": text()})),
                optional("ticket_event", text()),
                optional("ticket_starts_at", schemas::response::<Rfc3339>(schemas)),
            ]
        }
        _ => Vec::new(),
    }
}

fn list<T: JsonSchema>(schemas: &mut Schemas) -> Value {
    json!({"type": "array", "items": schemas::response::<T>(schemas)})
}

/// An invalid field.
#[derive(JsonSchema)]
#[schemars(rename = "FieldError")]
#[allow(dead_code)] // Only its schema is used: `HttpProblem::invalid` writes it.
struct ErrorSchema {
    /// JSON pointer into the body, or `?name` for a query parameter.
    pointer: String,
    /// Error code, for programs.
    code: String,
    /// What is valid here, in words.
    detail: String,
    /// Only for a problem in a list that was sent as a file.
    #[serde(skip_serializing_if = "Option::is_none")]
    message: Option<crate::endpoint::list_file::FileMessageOut>,
}
