//! Parses foreign JSON with bounded memory, and reads its values without panics.
//!
//! Charts have dozens of fields for each seat that a plan does not need. [`parse`] keeps only the
//! fields that an importer lists, and limits the number of values that it keeps. A hostile upload
//! cannot use many times its own size.

use std::cell::{Cell, RefCell};
use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

use boxoffice_ledger::model::plan::{NAME_BYTES_MAX, SEATS_MAX};
use serde::de::{DeserializeSeed, Deserializer, Error, IgnoredAny, MapAccess, SeqAccess, Visitor};
use serde_json::Number;

use super::problem::{Code, LISTED_MAX, Problems};

/// Most objects in an upload.
const OBJECTS_MAX: u32 = 400_000;
/// Most values of any type that are kept.
const VALUES_MAX: u32 = 3_000_000;
/// Longest text that is kept, in bytes. Importers copy labels into each part that inherits them.
const TEXT_BYTES_MAX: usize = 4_096;
/// Longest label, in bytes: the longest name in a plan, without the room for an appended number.
pub(super) const LABEL_BYTES_MAX: usize = NAME_BYTES_MAX - 20;
/// Largest absolute value of a coordinate, in the upload's own unit. A hundred times this fits an
/// `i32`.
pub(super) const COORDINATE_MAX: f64 = 20_000_000.0;

/// A JSON value. A small object takes an eighth of the memory of one in `serde_json`.
#[derive(Debug, PartialEq)]
pub(super) enum Value {
    Null,
    Bool(bool),
    Number(Number),
    String(Box<str>),
    Array(Box<[Value]>),
    /// Ordered by name.
    Object(Box<[(&'static str, Value)]>),
}

static NULL: Value = Value::Null;

impl Value {
    /// Null if the field is missing or this is not an object.
    pub fn field(&self, name: &str) -> &Self {
        let Self::Object(fields) = self else { return &NULL };
        fields.iter().find(|(known, _)| *known == name).map_or(&NULL, |(_, value)| value)
    }

    pub fn is_array(&self) -> bool {
        matches!(self, Self::Array(_))
    }

    pub fn is_object(&self) -> bool {
        matches!(self, Self::Object(_))
    }

    /// None unless this is an array.
    fn items(&self) -> &[Self] {
        if let Self::Array(items) = self { items } else { &[] }
    }

    fn number(&self) -> Option<&Number> {
        if let Self::Number(number) = self { Some(number) } else { None }
    }
}

/// Parses an upload and keeps only the fields in `fields`. Also returns the first names of fields
/// that it met, kept or not.
///
/// # Errors
/// If the upload is not JSON, is nested deeper than 128 levels, or has more values than the limits
/// above.
pub(super) fn parse(
    bytes: &[u8],
    fields: &[&'static str],
) -> Result<(Value, BTreeSet<String>), serde_json::Error> {
    let counts = Counts::default();
    let names = RefCell::default();
    let mut deserializer = serde_json::Deserializer::from_slice(bytes);
    let value = FieldFilter { fields, counts: &counts, names: &names, is_seats: false }
        .deserialize(&mut deserializer)?;
    deserializer.end()?;
    Ok((value, names.into_inner()))
}

#[derive(Default)]
struct Counts {
    objects: Cell<u32>,
    values: Cell<u32>,
    seats: Cell<u32>,
}

/// Builds a [`Value`] that has only the listed fields.
#[derive(Clone, Copy)]
struct FieldFilter<'a> {
    fields: &'a [&'static str],
    counts: &'a Counts,
    names: &'a RefCell<BTreeSet<String>>,
    /// Whether the value is a field `seats`, which all formats have.
    is_seats: bool,
}

impl FieldFilter<'_> {
    fn count<E: Error>(counter: &Cell<u32>, limit: u32, what: &str) -> Result<(), E> {
        counter.set(counter.get() + 1);
        if counter.get() > limit {
            Err(E::custom(format_args!("more than {limit} {what}")))
        } else {
            Ok(())
        }
    }
}

impl<'de> DeserializeSeed<'de> for FieldFilter<'_> {
    type Value = Value;

    fn deserialize<D: Deserializer<'de>>(self, deserializer: D) -> Result<Value, D::Error> {
        Self::count(&self.counts.values, VALUES_MAX, "values")?;
        deserializer.deserialize_any(self)
    }
}

impl<'de> Visitor<'de> for FieldFilter<'_> {
    type Value = Value;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("JSON")
    }

    fn visit_unit<E: Error>(self) -> Result<Value, E> {
        Ok(Value::Null)
    }

    fn visit_bool<E: Error>(self, value: bool) -> Result<Value, E> {
        Ok(Value::Bool(value))
    }

    fn visit_u64<E: Error>(self, value: u64) -> Result<Value, E> {
        Ok(Value::Number(value.into()))
    }

    fn visit_i64<E: Error>(self, value: i64) -> Result<Value, E> {
        Ok(Value::Number(value.into()))
    }

    fn visit_f64<E: Error>(self, value: f64) -> Result<Value, E> {
        Ok(Number::from_f64(value).map_or(Value::Null, Value::Number))
    }

    fn visit_str<E: Error>(self, value: &str) -> Result<Value, E> {
        if value.len() > TEXT_BYTES_MAX {
            return Err(E::custom(format_args!("a text has more than {TEXT_BYTES_MAX} bytes")));
        }
        Ok(Value::String(value.into()))
    }

    fn visit_seq<A: SeqAccess<'de>>(self, mut seq: A) -> Result<Value, A::Error> {
        let mut items = Vec::new();
        while let Some(item) = seq.next_element_seed(Self { is_seats: false, ..self })? {
            if self.is_seats {
                Self::count(&self.counts.seats, SEATS_MAX, "seats")?;
            }
            if items.len() == SEATS_MAX as usize {
                return Err(Error::custom(format_args!("a list has more than {SEATS_MAX} items")));
            }
            items.push(item);
        }
        Ok(Value::Array(exact(items)))
    }

    fn visit_map<A: MapAccess<'de>>(self, mut map: A) -> Result<Value, A::Error> {
        Self::count(&self.counts.objects, OBJECTS_MAX, "objects")?;
        let mut fields = BTreeMap::new();
        while let Some(name) = map.next_key::<String>()? {
            if self.names.borrow().len() < LISTED_MAX && !self.names.borrow().contains(&name) {
                self.names.borrow_mut().insert(name.chars().take(LABEL_BYTES_MAX).collect());
            }
            if let Some(&name) = self.fields.iter().find(|known| **known == name) {
                let value = map.next_value_seed(Self { is_seats: name == "seats", ..self })?;
                fields.insert(name, value);
            } else {
                map.next_value::<IgnoredAny>()?;
            }
        }
        Ok(Value::Object(exact(fields.into_iter().collect())))
    }
}

/// Moves items into a block of their size. An allocator may keep the whole of a block that shrinks.
fn exact<T>(mut items: Vec<T>) -> Box<[T]> {
    let mut block = Vec::with_capacity(items.len());
    block.append(&mut items);
    block.into()
}

/// A value with its path. Missing fields read as null.
#[derive(Clone, Copy)]
pub(super) struct Located<'a> {
    value: &'a Value,
    step: Step<'a>,
    parent: Option<&'a Located<'a>>,
}

#[derive(Clone, Copy)]
enum Step<'a> {
    Root,
    Field(&'a str),
    Item(usize),
}

impl<'a> Located<'a> {
    /// The whole upload.
    pub fn root(value: &'a Value) -> Self {
        Located { value, step: Step::Root, parent: None }
    }

    /// A field. Null if the field is missing or this is not an object.
    pub fn field(&'a self, name: &'a str) -> Located<'a> {
        Located { value: self.value.field(name), step: Step::Field(name), parent: Some(self) }
    }

    /// An item. Null if the item is missing or this is not an array.
    pub fn item(&'a self, index: usize) -> Located<'a> {
        Located {
            value: self.value.items().get(index).unwrap_or(&NULL),
            step: Step::Item(index),
            parent: Some(self),
        }
    }

    /// The items of an array. Null has none, and any other type is a problem.
    pub fn items(&'a self, problems: &mut Problems) -> impl Iterator<Item = Located<'a>> + use<'a> {
        if !self.value.is_array() && !self.is_null() {
            self.add_wrong_type(problems, "an array");
        }
        self.value.items().iter().enumerate().map(|(index, value)| Located {
            value,
            step: Step::Item(index),
            parent: Some(self),
        })
    }

    /// Its JSON pointer.
    pub fn pointer(&self) -> String {
        let mut pointer = self.parent.map_or_else(String::new, Located::pointer);
        match self.step {
            Step::Root => {}
            Step::Field(name) => {
                pointer.push('/');
                pointer.push_str(&name.replace('~', "~0").replace('/', "~1"));
            }
            Step::Item(index) => {
                pointer.push('/');
                pointer.push_str(&index.to_string());
            }
        }
        pointer
    }

    /// Whether the value is missing or null.
    pub fn is_null(&self) -> bool {
        matches!(self.value, Value::Null)
    }

    /// Whether the value is an array with items.
    pub fn has_items(&self) -> bool {
        !self.value.items().is_empty()
    }

    /// Whether the value is an object. If not, adds a problem.
    pub fn expect_object(&self, problems: &mut Problems) -> bool {
        if !self.value.is_object() {
            self.add_wrong_type(problems, "an object");
        }
        self.value.is_object()
    }

    /// A text. Null and "" count as missing, and any other type is a problem.
    pub fn text(&self, problems: &mut Problems) -> Option<&'a str> {
        match self.value {
            Value::String(text) => Some(text.trim()).filter(|text| !text.is_empty()),
            Value::Null => None,
            _ => {
                self.add_wrong_type(problems, "a string");
                None
            }
        }
    }

    /// A label: a text or a whole number, trimmed. "?" counts as missing.
    pub fn label(&self, problems: &mut Problems) -> Option<String> {
        self.label_within(LABEL_BYTES_MAX, problems)
    }

    /// A label with another limit than [`LABEL_BYTES_MAX`].
    pub fn label_within(&self, bytes_max: usize, problems: &mut Problems) -> Option<String> {
        let label = match self.value {
            Value::Number(number) if number.is_u64() => number.to_string(),
            _ => self.text(problems)?.to_owned(),
        };
        if label.len() > bytes_max || label.chars().any(char::is_control) {
            let detail = || {
                format!("A label must have at most {bytes_max} bytes and no control characters.")
            };
            problems.add(Code::BadLabel, || (self.pointer(), detail()));
        }
        // One byte too many is enough to keep the label wrong.
        let label = &label[..label.ceil_char_boundary(bytes_max + 1)];
        (label != "?").then(|| label.to_owned())
    }

    /// A flag. A missing one is false.
    pub fn flag(&self, problems: &mut Problems) -> bool {
        match self.value {
            Value::Bool(flag) => *flag,
            Value::Null => false,
            _ => {
                self.add_wrong_type(problems, "true or false");
                false
            }
        }
    }

    /// A coordinate. A missing or invalid one is a problem and reads as 0.
    pub fn coordinate(&self, problems: &mut Problems) -> f64 {
        match self.number() {
            Some(number) if number.abs() <= COORDINATE_MAX => number,
            _ => {
                let detail = || {
                    (
                        self.pointer(),
                        format!(
                            "A coordinate must be a number from -{COORDINATE_MAX} to \
                             {COORDINATE_MAX}."
                        ),
                    )
                };
                problems.add(Code::BadCoordinate, detail);
                0.0
            }
        }
    }

    /// The value as a finite number, if it is one.
    pub fn number(&self) -> Option<f64> {
        self.value.number()?.as_f64().filter(|number| number.is_finite())
    }

    /// The value as a whole number from 0, if it is one.
    pub fn whole_number(&self) -> Option<u64> {
        self.value.number()?.as_u64()
    }

    /// The key of a category: a whole number or a text.
    pub fn key(&self, problems: &mut Problems) -> Option<String> {
        match self.value {
            Value::Number(number) if number.is_i64() || number.is_u64() => Some(number.to_string()),
            _ => self.text(problems).map(str::to_owned),
        }
    }

    fn add_wrong_type(&self, problems: &mut Problems, wanted: &str) {
        problems.add(Code::WrongType, || (self.pointer(), format!("This must be {wanted}.")));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_listed_fields_are_kept() {
        let value = parse(br#"{"a":[1,{"b":2,"c":3}],"junk":{"a":1}}"#, &["a", "b"]).unwrap().0;
        assert_eq!(value, parse(br#"{"a":[1,{"b":2}]}"#, &["a", "b", "c"]).unwrap().0);
    }

    #[test]
    fn counts_are_bounded() {
        let lists = |item: &str, count: u32| {
            let list = format!("[{}{item}],", format!("{item},").repeat(99_999));
            format!("[{}{item}]", list.repeat(count as usize / 100_000))
        };
        let error = |text: String| parse(text.as_bytes(), &[]).unwrap_err().to_string();
        assert!(error(lists("{}", OBJECTS_MAX)).contains("objects"));
        assert!(error(lists("0", VALUES_MAX)).contains("values"));
        assert!(error(format!("[{}0]", "0,".repeat(SEATS_MAX as usize))).contains("items"));
        assert!(error(format!("{:?}", "a".repeat(TEXT_BYTES_MAX + 1))).contains("bytes"));
        let seats = format!(r#"{{"seats":[{} and no JSON"#, "0,".repeat(SEATS_MAX as usize + 1));
        assert!(parse(seats.as_bytes(), &["seats"]).unwrap_err().to_string().contains("seats"));
        let deep = format!("{}{}", "[".repeat(100_000), "]".repeat(100_000));
        assert!(parse(deep.as_bytes(), &[]).is_err());
    }

    #[test]
    fn pointers_are_escaped_and_resolve() {
        let value = serde_json::json!({"a/b~": [{"x": 1}]});
        let parsed = parse(value.to_string().as_bytes(), &["a/b~", "x"]).unwrap().0;
        let root = Located::root(&parsed);
        let list = root.field("a/b~");
        let item = list.items(&mut Problems::default()).next().unwrap();
        let pointer = item.field("x").pointer();
        assert_eq!(pointer, "/a~1b~0/0/x");
        assert_eq!(value.pointer(&pointer), Some(&serde_json::json!(1)));
    }
}
