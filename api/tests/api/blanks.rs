//! Sends `null`, `[]` and an empty query value wherever the OpenAPI document has a place for them.
//! Each is refused, unless a list here says what else it means.

use boxoffice_api::openapi::document;
use boxoffice_ledger::command::Role;
use serde_json::{Value, json};

use super::harness::TestApp;

/// The fields whose stored value `null` removes, by operations.
const CLEARED: [(&str, &str); 3] = [
    (
        "createEvent changeEvent",
        "/announcement /series /ends_at /tax_ppm /offer_ttl_s /on_sale_at /sales_end_at /organiser \
         /min_age /entry/doors_after_s /entry/transfer_until /refunds/until \
         /refunds/until_hours_before /exchange /exchange/until /exchange/until_hours_before \
         /booking_fee /booking_fee/tax_ppm",
    ),
    ("changeBrand", "/name /color /logo"),
    ("changePromo", "/uses_max /tickets_max /per_user_max /budget /from /until"),
];

/// The lists that mean "none" when they are empty, by operations.
const NONE: [(&str, &str); 5] = [
    (
        "createEvent changeEvent",
        "/images /performers /pricing /ticket_types /questions /bundle/seats /bundle/areas",
    ),
    ("setHoldAnswers setOrderAnswers", "/tickets"),
    ("importEvents", "/events/0/performers"),
    ("createHold changeSeats allocate releaseReservation", "/seats /areas"),
    ("setGate setSeriesGate", "/users"),
];

/// For each field of a schema: its pointer, and a value in which only that field is `blank`.
fn bodies(document: &Value, schema: &Value, blank: &Value) -> Vec<(String, Value)> {
    let target = schema["$ref"].as_str();
    let schema = target.map_or(schema, |target| document.pointer(&target[1..]).unwrap());
    let below = |schema| bodies(document, schema, blank).into_iter();
    let mut found: Vec<_> =
        schema["anyOf"].as_array().into_iter().flatten().flat_map(below).collect();
    if let Some(items) = schema.get("items") {
        found.extend(blank.is_array().then(|| (String::new(), json!([]))));
        found.extend(below(items).map(|(rest, item)| (format!("/0{rest}"), json!([item]))));
    }
    for (name, field) in schema["properties"].as_object().into_iter().flatten() {
        let values = below(field).chain(blank.is_null().then(Default::default));
        found.extend(values.map(|(rest, value)| (format!("/{name}{rest}"), json!({name: value}))));
    }
    found
}

/// The requests for an operation: pointer, body, and whether it must be refused.
fn cases(document: &Value, operation: &Value) -> Vec<(String, String, bool)> {
    let id = operation["operationId"].as_str().unwrap();
    let schema = &operation["requestBody"]["content"]["application/json"]["schema"];
    let has = |words: &str, word: &str| words.split(' ').any(|known| known == word);
    let mut cases = Vec::new();
    for (blank, allowed) in [(json!(null), &CLEARED[..]), (json!([]), &NONE[..])] {
        for (pointer, body) in bodies(document, schema, &blank) {
            let is_allowed =
                allowed.iter().any(|(ids, fields)| has(ids, id) && has(fields, &pointer));
            cases.push((pointer, body.to_string(), !is_allowed));
        }
    }
    for parameter in operation["parameters"].as_array().unwrap() {
        if parameter["in"] == "query" {
            cases.push((format!("?{}", parameter["name"].as_str().unwrap()), String::new(), true));
        }
    }
    cases
}

#[tokio::test]
async fn no_blank_value_passes_for_a_missing_one() {
    let app = TestApp::new();
    let document = document();
    let mut count = 0;
    for (path, methods) in document["paths"].as_object().unwrap() {
        // Blanks are refused before the ids in the path are parsed.
        let path = path.replace(['{', '}'], "");
        for (method, operation) in methods.as_object().unwrap() {
            for (pointer, body, must_refuse) in cases(&document, operation) {
                let target =
                    if body.is_empty() { format!("{path}{pointer}=") } else { path.clone() };
                let reply = app.as_role(Role::Admin, &method.to_uppercase(), &target, &body).await;
                let is_refused =
                    reply.status == 422 && reply.json["errors"][0]["pointer"] == pointer;
                assert_eq!(is_refused, must_refuse, "{method} {target} {body}: {}", reply.text);
                count += 1;
            }
        }
    }
    assert!(count > 400, "{count} requests");
}
