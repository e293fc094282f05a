//! Lists of the API as tables or JSON.

use boxoffice_api::client::{Client, ClientError};
use clap::Args;
use serde_json::Value;

use super::output::{Output, cell, print_fields, table};

/// The page of a list.
#[derive(Args, Clone, Debug)]
pub struct Page {
    /// Rows per page, 1 to 100.
    #[arg(long, default_value_t = 25)]
    limit: u32,
    /// The cursor of the next page, as printed with the previous one.
    #[arg(long)]
    cursor: Option<String>,
}

impl Page {
    /// The page as query parameters.
    pub fn query(&self) -> Vec<(&'static str, String)> {
        let cursor = self.cursor.iter().map(|cursor| ("cursor", cursor.clone()));
        std::iter::once(("limit", self.limit.to_string())).chain(cursor).collect()
    }
}

/// The columns of a table: the header and the JSON pointer of each.
pub type Columns = &'static [(&'static str, &'static str)];

/// Prints a list. The cursor of the next page goes to stderr.
pub fn print_list(output: Output, value: &Value, columns: Columns) {
    if output == Output::Table {
        let head: Vec<&str> = columns.iter().map(|(head, _)| *head).collect();
        let row = |item: &Value| {
            columns
                .iter()
                .map(|(_, pointer)| item.pointer(pointer).map_or_else(|| "-".to_owned(), cell))
                .collect()
        };
        let rows: Vec<Vec<String>> = without_unknown_dates(value)["data"]
            .as_array()
            .into_iter()
            .flatten()
            .map(row)
            .collect();
        print!("{}", table(&head, &rows));
    } else {
        output.print_json(value);
    }
    if let Some(next) = value["next_cursor"].as_str() {
        eprintln!("next page: --cursor {next}");
    }
}

pub fn print_object(output: Output, value: &Value) {
    match output {
        Output::Table => print_fields(&without_unknown_dates(value)),
        Output::Json | Output::Jsonl => output.print_json(value),
    }
}

/// An event that is postponed without a date has its old start, which would mislead people.
fn without_unknown_dates(value: &Value) -> Value {
    let mut shown = value.clone();
    replace_unknown_dates(&mut shown, "", false);
    shown
}

fn replace_unknown_dates(value: &mut Value, name: &str, is_undated: bool) {
    let is_undated = is_undated || value.get("date_unknown") == Some(&Value::Bool(true));
    match value {
        Value::Object(members) => members
            .iter_mut()
            .for_each(|(name, member)| replace_unknown_dates(member, name, is_undated)),
        Value::Array(items) => {
            items.iter_mut().for_each(|item| replace_unknown_dates(item, name, is_undated))
        }
        Value::String(text) => {
            let is_unknown = matches!(name, "starts_at" | "starts_local" | "ends_at");
            if is_undated && is_unknown {
                *text = "to be announced".to_owned();
            }
        }
        _ => {}
    }
}

/// Gets a path with a query string.
pub async fn read(
    client: &Client,
    path: &str,
    query: &[(&str, String)],
) -> Result<Value, ClientError> {
    let query: Vec<String> =
        query.iter().map(|(name, value)| format!("{name}={}", percent(value))).collect();
    client.get(&format!("{path}?{}", query.join("&"))).await
}

/// Percent-encodes a part of a URL.
pub fn percent(text: &str) -> String {
    let plain = |byte: u8| byte.is_ascii_alphanumeric() || b"-._~".contains(&byte);
    text.bytes()
        .map(|byte| if plain(byte) { char::from(byte).to_string() } else { format!("%{byte:02X}") })
        .collect()
}
