//! The OpenAPI document: every route is described, every reference resolves, and the copy in the
//! repository is current.

use std::collections::BTreeSet;

use boxoffice_api::openapi::document;
use boxoffice_api::routes;
use serde_json::Value;

#[test]
fn every_route_is_described() {
    let mut ids = BTreeSet::new();
    for route in &routes().all {
        let operation = &route.operation;
        let name = format!("{} {}", route.method.name(), route.path);
        assert!(
            !operation.summary.is_empty() && !operation.responses.is_empty(),
            "{name}: add .summary() and .response()"
        );
        assert!(ids.insert(operation.id), "{name}: another route has the id {}", operation.id);
        assert_eq!(
            operation.body.is_some(),
            !operation.example.is_null(),
            "{name}: a JSON body needs an example in .request()"
        );
        assert_eq!(
            operation.path.len(),
            route.path.matches('{').count(),
            "{name}: take each parameter with Path"
        );
        for parameter in operation.query.iter().flat_map(|parameters| parameters()) {
            assert!(
                !parameter.description.is_empty(),
                "{name}: give the field `{}` a doc comment",
                parameter.name
            );
        }
    }
}

#[test]
fn every_reference_resolves() {
    let document = document();
    let mut references = BTreeSet::new();
    collect(&document, &mut references);
    assert!(references.len() > 50);
    for reference in references {
        let pointer = reference.strip_prefix('#').expect("references stay in the document");
        assert!(document.pointer(pointer).is_some(), "{reference}");
    }
}

#[test]
fn no_response_has_a_closed_enum() {
    let document = document();
    let paths = document["paths"].as_object().unwrap().values();
    let operations = paths.flat_map(|methods| methods.as_object().unwrap().values());
    let mut parts: Vec<&Value> = operations.map(|operation| &operation["responses"]).collect();
    let mut seen = BTreeSet::new();
    while let Some(part) = parts.pop() {
        let text = part.to_string();
        assert!(!text.contains(r#""enum":"#) && !text.contains(r#""oneOf":"#), "{text}");
        let mut references = BTreeSet::new();
        collect(part, &mut references);
        references.retain(|target| seen.insert(target.clone()));
        parts.extend(references.iter().filter_map(|target| document.pointer(&target[1..])));
    }
}

fn collect(value: &Value, references: &mut BTreeSet<String>) {
    match value {
        Value::Object(object) => {
            references.extend(object.get("$ref").and_then(Value::as_str).map(String::from));
            object.values().for_each(|value| collect(value, references));
        }
        Value::Array(values) => values.iter().for_each(|value| collect(value, references)),
        _ => {}
    }
}

#[test]
fn the_copy_in_the_repository_is_current() {
    let path = concat!(env!("CARGO_MANIFEST_DIR"), "/../docs/openapi.json");
    let now = format!("{}\n", serde_json::to_string_pretty(&document()).unwrap());
    if std::env::var_os("UPDATE_OPENAPI").is_some() {
        std::fs::write(path, &now).unwrap();
    }
    let copy = std::fs::read_to_string(path).unwrap_or_default();
    let changed = || now.lines().zip(copy.lines()).find(|(now, copy)| now != copy);
    assert!(
        now == copy,
        "run UPDATE_OPENAPI=1 cargo test --workspace --test api openapi; first change: {:?}",
        changed()
    );
}
