//! Output formats: tables for people, JSON for programs. Data goes to stdout, everything else to
//! stderr.

use boxoffice_ledger::money::{Currency, Money};
use boxoffice_ledger::time::Timestamp;
use clap::ValueEnum;
use serde_json::Value;

/// How to print a result.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum Output {
    /// Human-readable columns.
    Table,
    /// One JSON value, with the field names of the API.
    Json,
    /// One JSON value per line.
    Jsonl,
}

impl Output {
    /// Prints a value as JSON. With `jsonl`, each item of a list (`{"object":"list","data":[..]}`
    /// or an array) is one line.
    pub fn print_json(self, value: &Value) {
        let rows = value
            .as_array()
            .or_else(|| value["data"].as_array().filter(|_| value["object"] == "list"));
        match (self, rows) {
            (Self::Jsonl, Some(rows)) => rows.iter().for_each(|row| println!("{row}")),
            _ => println!("{value}"),
        }
    }
}

/// Formats rows in columns, each as wide as its widest cell. The last column is not padded. A
/// column is right-aligned if all its cells start with a digit or are empty.
pub fn table(head: &[&str], rows: &[Vec<String>]) -> String {
    let cell = |row: &Vec<String>, column: usize| row.get(column).cloned().unwrap_or_default();
    let columns: Vec<(usize, bool)> = (0..head.len())
        .map(|column| {
            let cells = rows.iter().map(|row| cell(row, column));
            let width = cells
                .clone()
                .map(|text| text.chars().count())
                .max()
                .unwrap_or(0)
                .max(head[column].chars().count());
            let is_number = |text: String| {
                text.is_empty()
                    || text == "-"
                    || text.starts_with(|letter: char| letter.is_ascii_digit())
            };
            (width, !rows.is_empty() && cells.clone().all(is_number))
        })
        .collect();
    let line = |texts: &[String]| {
        let cells = texts.iter().zip(&columns).map(|(text, (width, right))| match right {
            true => format!("{text:>width$}"),
            false => format!("{text:<width$}"),
        });
        format!("{}\n", cells.collect::<Vec<_>>().join("  ").trim_end())
    };
    let head: Vec<String> = head.iter().map(|name| (*name).to_owned()).collect();
    let rows = rows
        .iter()
        .map(|row| line(&(0..columns.len()).map(|column| cell(row, column)).collect::<Vec<_>>()));
    std::iter::once(line(&head)).chain(rows).collect()
}

/// Like [`table`], but without the column that is named `hidden`.
pub fn table_without(hidden: Option<&str>, head: &[&str], rows: &[Vec<String>]) -> String {
    let shown: Vec<usize> =
        (0..head.len()).filter(|column| Some(head[*column]) != hidden).collect();
    let rows: Vec<Vec<String>> = rows
        .iter()
        .map(|row| shown.iter().filter_map(|column| row.get(*column).cloned()).collect())
        .collect();
    table(&shown.iter().map(|column| head[*column]).collect::<Vec<_>>(), &rows)
}

/// Prints an object, one field per line. Fields of nested objects are named by their path.
pub fn print_fields(value: &Value) {
    let mut fields = Vec::new();
    flatten("", value, &mut fields);
    fields.retain(|(name, _)| name != "object");
    let width = fields.iter().map(|(name, _)| name.chars().count()).max().unwrap_or(0);
    fields
        .iter()
        .for_each(|(name, text)| println!("{}", format!("{name:<width$}  {text}").trim_end()));
}

/// Collects the fields of a value that are not objects, with their paths. An amount with its
/// currency is one field.
pub fn flatten(path: &str, value: &Value, fields: &mut Vec<(String, String)>) {
    match value.as_object() {
        Some(_) if is_money(value) => fields.push((path.to_owned(), amount(value))),
        Some(members) => {
            for (name, member) in members {
                let path = if path.is_empty() { name.clone() } else { format!("{path}.{name}") };
                flatten(&path, member, fields);
            }
        }
        None => fields.push((path.to_owned(), cell(value))),
    }
}

/// Formats a value for one cell: text unchanged, amounts with their currency, lists separated by
/// spaces, null as a dash.
pub fn cell(value: &Value) -> String {
    match value {
        Value::Null => "-".to_owned(),
        Value::String(text) => text.clone(),
        Value::Array(items) => items.iter().map(cell).collect::<Vec<_>>().join(" "),
        Value::Object(_) if is_money(value) => amount(value),
        // An object in a list is shown as its seat, id or area.
        Value::Object(members) => members
            .get("seat")
            .or(members.get("id"))
            .or(members.get("area"))
            .map_or_else(|| value.to_string(), cell),
        other => other.to_string(),
    }
}

fn is_money(value: &Value) -> bool {
    value["amount"].is_u64() && value["currency"].is_string()
}

fn amount(value: &Value) -> String {
    money(
        value["amount"].as_u64().unwrap_or_default(),
        value["currency"].as_str().unwrap_or_default(),
    )
}

/// An amount in minor units with its currency, such as `48.00 EUR`. Empty if the currency is
/// unknown.
pub fn money(amount: u64, currency: &str) -> String {
    Currency::parse(currency)
        .map_or_else(String::new, |currency| Money { amount, currency }.to_string())
}

/// A time in the format of the API (RFC 3339).
pub fn format_time(at: Timestamp) -> String {
    let at = i64::try_from(at.0).ok().and_then(|us| jiff::Timestamp::from_microsecond(us).ok());
    at.map_or_else(|| "-".to_owned(), |at| at.to_string())
}

/// Formats a feature level: the cluster's, and the newest that the node supports if that is higher.
pub fn level(level: u64, supported: u64) -> String {
    if level == supported { level.to_string() } else { format!("{level} of {supported}") }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn numbers_are_right_aligned_and_words_left_aligned() {
        let rows = [
            vec!["1".to_owned(), "leader".to_owned()],
            vec!["12".to_owned(), "follower".to_owned()],
        ];
        assert_eq!(table(&["node", "role"], &rows), "node  role\n   1  leader\n  12  follower\n");
    }

    #[test]
    fn nested_fields_are_named_by_their_path() {
        let value = serde_json::json!({
            "id": "x",
            "at": {"day": 3},
            "total": {"amount": 5, "currency": "EUR"},
            "of": [{"id": "y"}, 2],
            "no": null,
        });
        let mut fields = Vec::new();
        flatten("", &value, &mut fields);
        fields.sort();
        let lines: Vec<String> =
            fields.iter().map(|(name, text)| format!("{name}={text}")).collect();
        assert_eq!(lines, ["at.day=3", "id=x", "no=-", "of=y 2", "total=0.05 EUR"]);
    }
}
