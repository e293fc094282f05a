//! Random values for schemas, reproducible by seed, and invalid variants of values.

use std::collections::BTreeMap;

use boxoffice_tests::dates::dated;
use boxoffice_tests::people::new_email;
use fastrand::Rng;
use serde_json::{Map, Value, json};

use super::rules::resolve;

/// A random element of a list that is not empty.
fn pick<'a, T>(rng: &mut Rng, list: &'a [T]) -> &'a T {
    &list[rng.usize(..list.len())]
}

/// Creates values for schemas. Ids of existing objects come from a pool.
pub struct Generator<'a> {
    /// The document that contains referenced schemas.
    pub document: &'a Value,
    pub rng: Rng,
    /// Ids of existing objects, by prefix.
    pub pool: BTreeMap<String, Vec<String>>,
}

impl Generator<'_> {
    /// A value for a schema. It satisfies most but not all constraints, so the caller must validate
    /// it.
    pub fn value(&mut self, name: &str, schema: &Value) -> Value {
        let schema = resolve(self.document, schema);
        if let Some(only) = schema.get("const") {
            return only.clone();
        }
        if let Some(choices) = schema["enum"].as_array() {
            return pick(&mut self.rng, choices).clone();
        }
        if let Some(choices) = schema["anyOf"].as_array() {
            let choice = pick(&mut self.rng, choices).clone();
            return self.value(name, &choice);
        }

        let kind = match &schema["type"] {
            Value::Array(kinds) => pick(&mut self.rng, kinds).clone(),
            kind => kind.clone(),
        };
        match kind.as_str() {
            Some("object") => self.object(schema),
            Some("array") => {
                let least = size(schema, "minItems", 0);
                let most = size(schema, "maxItems", 3).min(3);
                (0..least.max(self.rng.usize(..=most)))
                    .map(|_| self.value(name, &schema["items"]))
                    .collect()
            }
            Some("integer") => self.number(schema).into(),
            Some("boolean") => self.rng.bool().into(),
            Some("string") => self.text(name, schema).into(),
            _ => Value::Null,
        }
    }

    /// The text of a parameter, as its schema allows.
    pub fn parameter(&mut self, parameter: &Value) -> String {
        match self.value(parameter["name"].as_str().unwrap_or_default(), &parameter["schema"]) {
            Value::String(text) => text,
            other => other.to_string(),
        }
    }

    /// An example of the document, with ids of existing objects.
    pub fn example(&mut self, example: &Value) -> Value {
        match example {
            Value::String(text) if text.get(4..).is_some_and(|rest| rest == "0".repeat(26)) => {
                self.id(&text[..4]).into()
            }
            Value::Object(members) => members
                .iter()
                .map(|(name, member)| (name.clone(), self.example(member)))
                .collect::<Map<_, _>>()
                .into(),
            other => other.clone(),
        }
    }

    fn object(&mut self, schema: &Value) -> Value {
        let required: Vec<&str> =
            schema["required"].as_array().into_iter().flatten().filter_map(Value::as_str).collect();
        let mut members = Map::new();
        for (name, member) in schema["properties"].as_object().into_iter().flatten() {
            if required.contains(&name.as_str()) || self.rng.bool() {
                members.insert(name.clone(), self.value(name, member));
            }
        }
        if schema["additionalProperties"].is_object() && self.rng.bool() {
            members.insert("Standard".into(), self.value("", &schema["additionalProperties"]));
        }
        members.into()
    }

    fn number(&mut self, schema: &Value) -> u64 {
        let least = schema["minimum"].as_u64().unwrap_or(0);
        let most = schema["maximum"].as_u64().unwrap_or(u64::MAX);
        match self.rng.u8(..8) {
            0 => least,
            1 => most,
            _ => (least + self.rng.u64(..9)).min(most),
        }
    }

    fn text(&mut self, name: &str, schema: &Value) -> String {
        let least = size(schema, "minLength", 0);
        let most = size(schema, "maxLength", 80);
        let known: &[&str] = match (schema["format"].as_str(), name) {
            (Some("email"), _) | (_, "email") => return new_email("contract"),
            (Some("date-time"), _) => &[
                dated("YYYY-05-01T19:30:00Z"),
                dated("YYYY-01-31T23:59:59.999+14:00"),
                "1999-01-01T00:00:00-05:00",
            ],
            (Some("date"), _) => &[dated("YYYY-05-01"), "2000-02-29"],
            (_, "time_zone") => &["Europe/Oslo", "America/New_York", "Nowhere/Land"],
            (_, "payment_method") => &["pm_test_ok", "pm_test_declined", ""],
            (_, "password" | "old_password") => {
                &["correct horse battery", "a better one than that"]
            }
            (_, "section" | "area") => &["A", "B", "Nowhere"],
            (_, "Boxoffice-Min-Revision") => &["0:1", "1:1", "2:1", "9:1", "1:1:1"],
            (_, "If-Match" | "If-None-Match") => {
                &["\"1\"", "W/\"2\"", "*", "\"1\", \"2\"", "nonsense"]
            }
            (_, "expand") => &["venue", "performers", "event", "venue,performers,event"],
            (_, "Idempotency-Key") => &["one key", "~"],
            (_, "color") => &["#c8102e", "#FFFFFF"],
            (_, "currency") => &["EUR", "USD", "XXX"],
            (_, "key") => &["club", "other"],
            (_, "country") => &["DE", ""],
            (_, "seats") => &["A-1-1", "A-1-2", "Z-9-9"],
            _ => {
                let pattern = schema["pattern"].as_str().unwrap_or_default();
                if let Some(prefix) = pattern
                    .strip_prefix('^')
                    .and_then(|rest| rest.get(..4))
                    .filter(|rest| rest.ends_with('_'))
                {
                    return self.id(prefix);
                }
                &[
                    "Zo\u{eb} & S\u{f8}n <b>",
                    "x",
                    "\u{1f3ad} quartet",
                    "An Evening of Tests",
                    "0",
                    "' OR 1=1 --",
                    " padded ",
                    "null",
                ]
            }
        };
        let mut text = (*pick(&mut self.rng, known)).to_owned();
        if self.rng.u8(..12) == 0 {
            text = "m".repeat(most);
        }

        while text.chars().count() < least {
            text.push('x');
        }
        text
    }

    /// The id of an existing object, or sometimes a random one.
    fn id(&mut self, prefix: &str) -> String {
        let is_there = self.rng.u8(..8) > 0;
        match self.pool.get(prefix).filter(|ids| is_there && !ids.is_empty()) {
            Some(ids) => pick(&mut self.rng, ids).clone(),
            None if prefix == "lay_" || prefix == "img_" => {
                format!("{prefix}{:064x}", self.rng.u64(..))
            }
            None => format!("{prefix}{:026}", self.rng.u64(..)),
        }
    }
}

fn size(schema: &Value, name: &str, default: usize) -> usize {
    schema[name].as_u64().and_then(|size| usize::try_from(size).ok()).unwrap_or(default)
}

/// All variants of a value with one changed, removed or added member. Some may still be valid; the
/// schema decides.
pub fn mutations(value: &Value) -> Vec<Value> {
    let mut all: Vec<Value> = replacements();
    // A list of an object's values is not that object.
    all.extend(value.as_object().map(|members| members.values().cloned().collect()));
    let mut places = Vec::new();
    collect(value, "", &mut places);
    for place in &places {
        for replacement in replacements() {
            let mut changed = value.clone();
            if let Some(spot) = changed.pointer_mut(place) {
                *spot = replacement;
            }
            all.push(changed);
        }
        let (parent, name) = place.rsplit_once('/').unwrap_or_default();
        let mut changed = value.clone();
        if let Some(Value::Object(members)) = changed.pointer_mut(parent)
            && members.remove(name).is_some()
        {
            all.push(changed);
        }
    }

    for place in places.iter().map(String::as_str).chain([""]) {
        let mut changed = value.clone();
        if let Some(Value::Object(members)) = changed.pointer_mut(place) {
            members.insert("surprise".into(), json!(1));
            all.push(changed);
        }
    }
    all
}

fn replacements() -> Vec<Value> {
    vec![
        Value::Null,
        json!(true),
        json!(0),
        json!(-1),
        json!(1.5),
        json!(u64::MAX),
        json!(1e30),
        json!(""),
        json!("\u{0}"),
        json!("\u{202e}\u{1f3ab}\u{fffd}"),
        json!("w".repeat(9000)),
        json!([]),
        json!({}),
        json!([[[[1]]]]),
        json!({"a": {"b": null}}),
    ]
}

/// Collects the JSON pointers of all places below the root. Of lists, only the first element is
/// included.
fn collect(value: &Value, at: &str, places: &mut Vec<String>) {
    let members: Vec<(String, &Value)> = match value {
        Value::Object(members) => {
            members.iter().map(|(name, member)| (name.clone(), member)).collect()
        }
        Value::Array(items) => {
            items.first().map(|item| ("0".to_owned(), item)).into_iter().collect()
        }
        _ => Vec::new(),
    };
    for (name, member) in members {
        let place = format!("{at}/{name}");
        collect(member, &place, places);
        places.push(place);
    }
}

#[test]
#[ignore = "long campaign"]
fn the_same_seed_makes_the_same_values() {
    let schema = json!({
        "type": "object",
        "required": ["a", "b"],
        "properties": {
            "a": {"type": "integer", "maximum": 9},
            "b": {"type": "array", "items": {"type": "string"}},
        },
    });
    let none = Value::Null;
    let make = |seed| {
        let mut generator =
            Generator { document: &none, rng: Rng::with_seed(seed), pool: BTreeMap::new() };
        (0..9).map(|_| generator.value("", &schema)).collect::<Vec<_>>()
    };
    assert_eq!(make(7), make(7));
    assert_ne!(make(7), make(8));
    assert!(
        make(7).iter().all(|value| value["a"].as_u64() <= Some(9) && value["b"].is_array()),
        "{:?}",
        make(7)
    );
}

#[test]
#[ignore = "long campaign"]
fn every_place_has_invalid_variants() {
    let all = mutations(&json!({"a": 1, "b": [{"c": "x"}, 2]}));
    for one in [
        json!({"b": [{"c": "x"}, 2]}),
        json!({"a": "", "b": [{"c": "x"}, 2]}),
        json!({"a": 1, "b": [{"c": "x", "surprise": 1}, 2]}),
    ] {
        assert!(all.contains(&one), "{one}");
    }
}
