//! The options that answer the questions of an import, and how the command shows those questions.

use boxoffice_cluster_config::shell::quote;
use clap::Args;
use serde_json::{Map, Value};

use super::{NONE, Query, count, headings, items};
use crate::terminal::output::{cell, table};

const REMEMBERED: &str = ", as in the last import";

/// The answers. The command names those that a file needs.
#[derive(Args)]
pub struct AnswerArgs {
    /// What the column of the event has in the rows of this event.
    #[arg(long, value_name = "TEXT")]
    event_value: Option<String>,
    /// The start that the rows have, if they are for this event although it starts at another time.
    #[arg(long, value_name = "TEXT")]
    confirm_start: Option<String>,
    /// What an unknown heading means: a field, "event" or "ignore". Can be given several times.
    #[arg(long, value_name = "HEADING=MEANING", value_parser = last_equals)]
    heading: Vec<(String, String)>,
    /// What a status means: paid, pays_later, checked_in, checked_out, pending or cancelled. Can be
    /// given several times. "HEADING: VALUE" limits it to one column.
    #[arg(long, value_name = "VALUE=MEANING", value_parser = last_equals)]
    status: Vec<(String, String)>,
    /// The area for a product whose rows have no seat, or "none" if it admits nobody. Can be given
    /// several times.
    #[arg(long, value_name = "PRODUCT=AREA", value_parser = last_equals)]
    product: Vec<(String, String)>,
    /// Whether each row is as many tickets as its quantity, or repeats that of its order.
    #[arg(long, value_name = "WHAT", value_parser = ["row", "order"])]
    quantity_for: Option<String>,
    /// What each ticket without a price has cost, such as 12.50.
    #[arg(long, value_name = "AMOUNT")]
    price: Option<String>,
    /// Whether the price beside a quantity is that of each ticket, or of all.
    #[arg(long, value_name = "WHAT", value_parser = ["each", "all"])]
    price_for: Option<String>,
}

impl AnswerArgs {
    pub fn query(&self) -> Query {
        let object = |pairs: &[(String, String)]| {
            let entry = |(key, answer): &(String, String)| {
                (key.clone(), Value::from(Some(answer.as_str()).filter(|answer| *answer != NONE)))
            };
            let all = Value::Object(Map::from_iter(pairs.iter().map(entry)));
            (!pairs.is_empty()).then(|| all.to_string())
        };
        let all = [
            ("event_value", self.event_value.clone()),
            ("confirm_start", self.confirm_start.clone()),
            ("headings", object(&self.heading)),
            ("statuses", object(&self.status)),
            ("products", object(&self.product)),
            ("quantity_for", self.quantity_for.clone()),
            ("price", self.price.clone()),
            ("price_for", self.price_for.clone()),
        ];
        all.into_iter().filter_map(|(name, answer)| Some((name, answer?))).collect()
    }
}

/// Refuses a report with open questions, and names the option for each. `list` has the file's
/// headings.
pub fn check_answered(report: &Value, list: &Value) -> anyhow::Result<()> {
    let mut text = String::new();
    for question in items(&report["questions"]).iter().filter(|one| one["answer"].is_null()) {
        let choices = items(&question["choices"]);
        let options = match question["parameter"].as_str() {
            Some("event_value") => {
                let row = |event: &Value| vec![cell(&event["rows"]), cell(&event["value"])];
                let events = table(&["rows", "event"], &Vec::from_iter(choices.iter().map(row)));
                format!("--event-value EVENT, or --event-column {NONE}\n{}", events.trim_end())
            }
            Some("price") => {
                format!("--price AMOUNT, or --column price=COLUMN\n{}", headings(list))
            }
            _ => {
                let options = choices.iter().map(|choice| option(question, &choice["value"]));
                Vec::from_iter(options).join("\n   or ")
            }
        };
        text.push_str(&format!("\n\n{}\n  add {options}", cell(&question["detail"])));
    }
    anyhow::ensure!(count(report, "open_questions") == 0, "the file needs answers{text}");
    Ok(())
}

/// The file's event, and the answers by which it is read, one in each line.
pub fn answered(report: &Value) -> String {
    let mut text = String::new();
    for (label, name) in [("event in the file", "file_event"), ("start in the file", "file_start")]
    {
        if !report[name].is_null() {
            text.push_str(&format!("{label}: {}\n", cell(&report[name])));
        }
    }
    for one in items(&report["remembered_columns"]) {
        let heading = one["heading"].as_str().filter(|heading| !heading.is_empty());
        let column = quote(format!("{}={}", cell(&one["field"]), heading.unwrap_or(NONE)));
        text.push_str(&format!("read with --column {column}{REMEMBERED}\n"));
    }
    // A file without products has one without a name, which is worth no line while it admits.
    let is_plain =
        |one: &&Value| one["parameter"] == "products" && one["key"] == "" && one["answer"] != "";
    for question in items(&report["questions"]).iter().filter(|one| !is_plain(one)) {
        let source = if question["remembered"] == true { REMEMBERED } else { "" };
        text.push_str(&format!("read with {}{source}\n", option(question, &question["answer"])));
    }
    text
}

/// An answer as it is typed.
fn option(question: &Value, answer: &Value) -> String {
    let answer = answer.as_str().filter(|answer| !answer.is_empty()).unwrap_or(NONE);
    let key = question["key"].as_str().unwrap_or_default();
    let name = match question["parameter"].as_str().unwrap_or_default() {
        "headings" => "heading",
        "statuses" => "status",
        "products" => "product",
        name => return format!("--{} {}", name.replace('_', "-"), quote(answer)),
    };
    // Only after an equals sign can a value begin with a dash.
    let gap = if key.starts_with('-') { '=' } else { ' ' };
    format!("--{name}{gap}{}", quote(format!("{key}={answer}")))
}

/// A heading, a status or a product may contain an equals sign.
fn last_equals(text: &str) -> Result<(String, String), String> {
    let (key, answer) = text.rsplit_once('=').ok_or("must be like Standing=Floor")?;
    Ok((key.to_owned(), answer.to_owned()))
}
