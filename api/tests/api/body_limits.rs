//! The limit of each body leaves room for what its schema allows.

use boxoffice_api::openapi::document;
use serde_json::Value;

/// The size in bytes of a value with full lists and texts. A list without a limit has one item, and
/// such a text is as long as a long label of a seat.
fn largest(all: &Value, schema: &Value) -> u64 {
    if let Some(path) = schema["$ref"].as_str() {
        return largest(all, all.pointer(&path[1..]).unwrap());
    }
    let choices = ["anyOf", "oneOf", "allOf"].into_iter().filter_map(|key| schema[key].as_array());
    let fields = schema["properties"].as_object().into_iter().flatten();
    let object = fields.map(|(name, field)| name.len() as u64 + 4 + largest(all, field)).sum();
    let list = schema
        .get("items")
        .map_or(0, |items| schema["maxItems"].as_u64().unwrap_or(1) * (1 + largest(all, items)));
    let text = match schema["type"].to_string().contains("string") {
        true => schema["maxLength"].as_u64().map_or(60, |letters| 4 * letters),
        false => 20,
    };
    choices.flatten().map(|choice| largest(all, choice)).chain([object, list, text]).max().unwrap()
}

#[test]
fn every_body_that_its_schema_allows_fits_its_limit() {
    let all = document();
    let mut too_small = Vec::new();
    for methods in all["paths"].as_object().unwrap().values() {
        for operation in methods.as_object().unwrap().values() {
            let body = &operation["requestBody"];
            let Some(schema) = body.pointer("/content/application~1json/schema") else { continue };
            let limit = body["description"].as_str().unwrap().split(' ').nth(2).unwrap();
            let limit: u64 = limit.parse().unwrap();
            // The limit of a file is stated in bytes.
            if largest(&all, schema) > limit && limit < boxoffice_import::UPLOAD_BYTES_MAX as u64 {
                too_small.push(operation["operationId"].clone());
            }
        }
    }
    assert_eq!(too_small, [Value::Null; 0]);
}
