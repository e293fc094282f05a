//! Warnings about the fields of an upload that a plan does not keep.

use std::collections::BTreeSet;

use super::draft::add_notice;
use super::json::Value;
use super::{Format, Problems, layout};

/// The fields of pretix and seats.io that change what buyers are told, and what happens instead.
/// Decoration needs no warning.
pub(super) const FOREIGN: [(&str, &str); 6] = [
    ("row_label", "Row labels are not supported. Tickets say \"row\" and the row's number."),
    ("seat_label", "Seat labels are not supported. Tickets say \"seat\" and the seat's number."),
    ("displayLabel", "Displayed labels are not supported. Tickets show the label itself."),
    (
        "sectionDisplayedLabel",
        "Displayed labels of sections are not supported. Tickets show the label itself.",
    ),
    ("entrance", "Entrances are not supported, and are not on tickets."),
    ("tables", "Tickets name a table as a row."),
];

/// `names` are those of the fields in the upload, at any depth.
pub(super) fn warn(
    format: Format,
    upload: &Value,
    names: &BTreeSet<String>,
    warnings: &mut Problems,
) {
    let known = match format {
        Format::Layout => [layout::FIELDS, &["id", "aisles"]].concat(),
        Format::Order(shape) => vec![shape, "name", "capacity"],
        Format::Pretix | Format::Seatsio => {
            let used = FOREIGN
                .into_iter()
                .filter_map(|(name, detail)| Some((first_use(upload, name)?, detail)));
            return used.for_each(|(pointer, detail)| add_notice(warnings, pointer, detail));
        }
    };
    for name in names.iter().filter(|name| !known.contains(&name.as_str())) {
        add_notice(
            warnings,
            "",
            format!("The field {name:?} is not part of this format, and was ignored."),
        );
    }
}

/// The pointer to the first field with this name that is not empty.
fn first_use(value: &Value, name: &str) -> Option<String> {
    match value.field(name) {
        Value::String(text) if !text.is_empty() => return Some(format!("/{name}")),
        Value::Array(items) if !items.is_empty() => return Some(format!("/{name}")),
        _ => {}
    }
    match value {
        Value::Object(fields) => fields
            .iter()
            .find_map(|(key, inner)| Some(format!("/{key}{}", first_use(inner, name)?))),
        Value::Array(items) => items
            .iter()
            .enumerate()
            .find_map(|(index, inner)| Some(format!("/{index}{}", first_use(inner, name)?))),
        _ => None,
    }
}
