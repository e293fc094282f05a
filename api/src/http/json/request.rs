//! The parser of request bodies, and the parts that several bodies have. Handlers check what serde
//! cannot express.

use std::borrow::Cow;
use std::fmt;

use boxoffice_ledger::model::plan::SeatIndex;
use schemars::{JsonSchema, Schema, SchemaGenerator, json_schema};
use serde::de::{DeserializeOwned, IgnoredAny, Visitor};
use serde::{Deserialize, Deserializer};
use serde_json::error::Category;

use crate::http::error::{Code, HttpProblem};
use crate::http::text;

type PathError = serde_path_to_error::Error<serde_json::Error>;

/// Parses a JSON body, and normalises its strings. An empty body counts as `{}`.
///
/// # Errors
/// 400 if it is not JSON or is nested too deeply. 422 with a pointer if a field is unknown, missing
/// or of the wrong type, and those of [`super::check_size`].
pub fn parse<T: DeserializeOwned>(body: &[u8]) -> Result<T, HttpProblem> {
    super::check_size(body)?;
    let body = &*text::normalize_json(if body.is_empty() { b"{}" } else { body });
    // Serde would accept an array with the values of the fields in order.
    if body.trim_ascii_start().first() != Some(&b'{') {
        return Err(no_object(body));
    }
    match serde_json::from_slice(body) {
        Ok(value) => Ok(value),
        Err(error) if error.classify() == Category::Data => {
            Err(wrong_field(body, find_error::<T>(body)))
        }
        Err(error) => Err(HttpProblem::new(
            Code::MalformedRequest,
            format!("The body is not valid JSON: {error}."),
        )),
    }
}

#[cold]
fn no_object(body: &[u8]) -> HttpProblem {
    // serde does not check the UTF-8 of text that it skips.
    let Ok(text) = std::str::from_utf8(body) else {
        return HttpProblem::new(
            Code::MalformedRequest,
            "The body is not valid JSON: it is not UTF-8.",
        );
    };
    match serde_json::from_str::<IgnoredAny>(text) {
        Ok(_) => HttpProblem::field("", "wrong_type", "must be an object"),
        Err(error) => HttpProblem::new(
            Code::MalformedRequest,
            format!("The body is not valid JSON: {error}."),
        ),
    }
}

/// Parses the body again, with a slower parser that reports which field is wrong. It is compiled
/// for each type of body, so it does no more.
#[cold]
fn find_error<T: DeserializeOwned>(body: &[u8]) -> Option<PathError> {
    serde_path_to_error::deserialize::<_, T>(&mut serde_json::Deserializer::from_slice(body)).err()
}

/// Describes the result of [`find_error`].
#[cold]
fn wrong_field(body: &[u8], error: Option<PathError>) -> HttpProblem {
    if let Err(error) = serde_json::from_slice::<IgnoredAny>(body) {
        return HttpProblem::new(
            Code::MalformedRequest,
            format!("The body is not valid JSON: {error}."),
        );
    }

    let Some(error) = error else {
        return HttpProblem::new(
            Code::MalformedRequest,
            "The body contains data after the JSON object.",
        );
    };
    let mut pointer = String::new();
    for segment in error.path() {
        match segment {
            serde_path_to_error::Segment::Seq { index } => pointer.push_str(&format!("/{index}")),
            serde_path_to_error::Segment::Map { key } => {
                pointer.push_str(&format!("/{}", key.replace('~', "~0").replace('/', "~1")))
            }
            serde_path_to_error::Segment::Enum { .. } | serde_path_to_error::Segment::Unknown => {}
        }
    }

    let text = error.into_inner().to_string();
    let detail = text.rsplit_once(" at line ").map_or(text.as_str(), |(detail, _)| detail);
    let code = if detail.starts_with("unknown field") {
        "unknown_field"
    } else if detail.starts_with("missing field") || detail.starts_with("duplicate field") {
        // These are detected at the end of the object, so only the message contains the field's
        // name.
        if let Some(name) = detail.split('`').nth(1) {
            pointer.push_str(&format!("/{name}"));
        }
        if detail.starts_with("missing") { "missing" } else { "duplicate" }
    } else {
        "wrong_type"
    };
    HttpProblem::field(pointer, code, detail)
}

/// A seat by index or by label `SECTION-ROW-SEAT`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum SeatRef {
    /// Index in the layout.
    Index(SeatIndex),
    Label(String),
}

/// An area, section or price level by index or by name.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum AreaRef {
    /// Index in the layout.
    Index(u32),
    Name(String),
}

/// Parses an index below 2^32 or a text.
struct IndexOrText(&'static str);

impl Visitor<'_> for IndexOrText {
    type Value = AreaRef;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.0)
    }

    fn visit_u64<E: serde::de::Error>(self, value: u64) -> Result<AreaRef, E> {
        u32::try_from(value).map(AreaRef::Index).map_err(|_out_of_range| {
            E::invalid_value(serde::de::Unexpected::Unsigned(value), &self)
        })
    }

    fn visit_str<E: serde::de::Error>(self, value: &str) -> Result<AreaRef, E> {
        Ok(AreaRef::Name(value.into()))
    }
}

impl<'de> Deserialize<'de> for SeatRef {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        Ok(
            match deserializer.deserialize_any(IndexOrText(
                "the index of a seat in the layout, or its label SECTION-ROW-SEAT",
            ))? {
                AreaRef::Index(index) => Self::Index(SeatIndex(index)),
                AreaRef::Name(label) => Self::Label(label),
            },
        )
    }
}

impl<'de> Deserialize<'de> for AreaRef {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_any(IndexOrText("an index in the layout, or a name"))
    }
}

/// The schema for an index below 2^32 or a text.
fn index_or_text(what: &str) -> Schema {
    json_schema!({
        "description": what,
        "anyOf": [{"type": "integer", "minimum": 0, "maximum": u32::MAX}, {"type": "string"}],
    })
}

impl JsonSchema for SeatRef {
    fn schema_name() -> Cow<'static, str> {
        "SeatRef".into()
    }

    fn json_schema(_: &mut SchemaGenerator) -> Schema {
        index_or_text("A seat: its index in the layout, or its label `SECTION-ROW-SEAT`.")
    }
}

impl JsonSchema for AreaRef {
    fn schema_name() -> Cow<'static, str> {
        "AreaRef".into()
    }

    fn json_schema(_: &mut SchemaGenerator) -> Schema {
        index_or_text("A section, area or price level: its index in the layout, or its name.")
    }
}

/// Places in an area.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct PlacesBody {
    /// The area.
    pub area: AreaRef,
    /// Number of places.
    #[schemars(range(min = 1))]
    pub quantity: u32,
}

/// For a field that `null` clears. With `#[serde(default)]`, a missing field is `None`, and `null`
/// is `Some(None)`. Its schema must be [`super::clearable`].
pub fn nullable<'de, D: Deserializer<'de>, T: Deserialize<'de>>(
    deserializer: D,
) -> Result<Option<Option<T>>, D::Error> {
    Option::deserialize(deserializer).map(Some)
}
