//! Schemas of the types in requests and responses.

use std::collections::BTreeSet;

use schemars::generate::SchemaSettings;
use schemars::{JsonSchema, SchemaGenerator};
use serde_json::{Map, Value, json};

use crate::http::json::CLEARABLE;

const PLACE: &str = "#/components/schemas/";

/// Creates a schema while the document is generated.
pub type SchemaOf = fn(&mut Schemas) -> Value;

/// The schemas that the document refers to.
pub struct Schemas {
    requests: SchemaGenerator,
    responses: SchemaGenerator,
    more: Map<String, Value>,
}

impl Default for Schemas {
    fn default() -> Self {
        let settings = || {
            SchemaSettings::draft2020_12().with(|settings| {
                settings.definitions_path = "/components/schemas".into();
                settings.meta_schema = None;
            })
        };
        Self {
            requests: settings().for_deserialize().into_generator(),
            responses: settings().for_serialize().into_generator(),
            more: Map::new(),
        }
    }
}

/// The schema of a request body that is parsed as `T`.
pub fn request<T: JsonSchema>(schemas: &mut Schemas) -> Value {
    tidy(schemas.requests.subschema_for::<T>().to_value())
}

/// The schema of a response that is serialized from a `T`.
pub fn response<T: JsonSchema>(schemas: &mut Schemas) -> Value {
    open(tidy(schemas.responses.subschema_for::<T>().to_value()))
}

/// The schema of a type in requests, without references.
pub fn inlined<T: JsonSchema>() -> Value {
    let generator = SchemaSettings::draft2020_12()
        .with(|settings| settings.inline_subschemas = true)
        .into_generator();
    generator.into_root_schema_for::<T>().to_value()
}

/// The schemas of a struct's fields by name, without references and without `null`.
pub fn fields<T: JsonSchema>() -> Value {
    let mut fields = tidy(inlined::<T>())["properties"].take();
    fields.as_object_mut().into_iter().flat_map(Map::values_mut).for_each(never_null);
    fields
}

impl Schemas {
    /// Stores the schema of a response under a name, and returns a reference to it.
    pub fn put(&mut self, name: &str, make: impl FnOnce(&mut Self) -> Value) -> Value {
        if !self.more.contains_key(name) {
            let schema = open(make(self));
            self.more.insert(name.to_owned(), schema);
        }
        json!({"$ref": format!("{PLACE}{name}")})
    }

    /// Whether a body of this schema has required members.
    pub fn requires_something(&self, schema: &Value) -> bool {
        let name = schema["$ref"].as_str().and_then(|target| target.strip_prefix(PLACE));
        let whole = name.and_then(|name| self.requests.definitions().get(name)).unwrap_or(schema);
        whole["required"].as_array().is_some_and(|names| !names.is_empty())
    }

    /// All schemas by name.
    pub fn finish(self) -> Map<String, Value> {
        let Self { mut requests, mut responses, mut more } = self;
        for (name, schema) in requests.take_definitions(true) {
            more.insert(short(&name), without_absent_nulls(tidy(schema)));
        }
        let mut names = BTreeSet::new();
        for (name, schema) in responses.take_definitions(true) {
            debug_assert!(names.insert(short(&name)), "two schemas would have the name of {name}");
            more.insert(short(&name), open(without_absent_nulls(tidy(schema))));
        }
        more
    }
}

/// The name of a type without `Out`, which marks response types in the code.
fn short(name: &str) -> String {
    name.replace("Out", "")
}

/// Shortens the names of types, joins the lines of doc comments, and gives integers the maximum of
/// their type instead of its name.
fn tidy(mut schema: Value) -> Value {
    each(&mut schema, &|object| {
        if let Some(Value::String(target)) = object.get_mut("$ref") {
            *target = short(target);
        }
        if let Some(Value::String(text)) = object.get_mut("description") {
            let paragraphs: Vec<_> =
                text.split("\n\n").map(|lines| lines.replace('\n', " ")).collect();
            *text = paragraphs.join("\n\n");
        }
        let most: u64 = match object.get("format").and_then(Value::as_str) {
            Some("uint8") => u8::MAX.into(),
            Some("uint16") => u16::MAX.into(),
            Some("uint32") => u32::MAX.into(),
            Some("uint64" | "uint") => u64::MAX,
            _ => return,
        };
        object.remove("format");
        object.entry("maximum").or_insert(most.into());
    });
    schema
}

/// Lets a response get new fields and new values of enums. Generated clients fail on a value that
/// `enum` lacks, but take `x-extensible-enum` as a comment.
fn open(mut schema: Value) -> Value {
    each(&mut schema, &|object| {
        object.retain(|keyword, value| keyword != "additionalProperties" || *value != false);
        if let Some(known) = object.remove("enum") {
            object.insert("x-extensible-enum".into(), known);
        }
    });
    schema
}

/// Removes `null` from optional members: they are absent when they have no value. It stays in
/// those that it clears.
fn without_absent_nulls(mut schema: Value) -> Value {
    each(&mut schema, &|object| {
        let required = object.get("required").cloned().unwrap_or_default();
        let is_required = |name: &str| {
            required.as_array().is_some_and(|names| names.iter().any(|known| known == name))
        };
        let Some(Value::Object(members)) = object.get_mut("properties") else { return };
        for (name, member) in members {
            if !is_required(name) && member[CLEARABLE] != true {
                never_null(member);
            }
        }
    });
    schema
}

fn never_null(member: &mut Value) {
    if let Some(Value::Array(kinds)) = member.get_mut("type") {
        kinds.retain(|kind| kind != "null");
        if let [only] = kinds.as_slice() {
            member["type"] = only.clone();
        }
    }
    if let Some(Value::Array(names)) = member.get_mut("enum") {
        names.retain(|name| !name.is_null());
    }
    if let Some(Value::Array(choices)) = member.get_mut("anyOf") {
        choices.retain(|choice| choice["type"] != "null");
        if let [only] = choices.as_slice() {
            let mut only = only.clone();
            if let Some(text) = member.get("description") {
                only["description"] = text.clone();
            }
            *member = only;
        }
    }
}

/// Visits every object of a schema.
fn each(schema: &mut Value, visit: &impl Fn(&mut Map<String, Value>)) {
    match schema {
        Value::Object(object) => {
            visit(object);
            object.values_mut().for_each(|value| each(value, visit));
        }
        Value::Array(values) => values.iter_mut().for_each(|value| each(value, visit)),
        _ => {}
    }
}
