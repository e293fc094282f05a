//! What an import of sold tickets asks about its file, and the parameters with the answers.

use std::collections::BTreeMap;

use boxoffice_import::sold::{Choices, Question, RecalledColumn, Topic};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::json;

use crate::endpoint::extract::Number;
use crate::endpoint::list_file::{self, FileMessageOut, LISTED_MAX};
use crate::endpoint::response::HttpResult;
use crate::http::error::HttpProblem;
use crate::http::json::Named;

/// The most open questions that a refusal names.
const REFUSED_MAX: usize = 20;

#[derive(Deserialize, JsonSchema)]
pub(super) struct FileQuery {
    /// Assigns fields to columns, from 1, as in `order:1,price:7,name:0`. 0 is no column. Other
    /// fields keep the column of their heading. The fields are order, position, status, email,
    /// buyer, holder, name, first_name, product, variation, ticket_type, price, currency, code,
    /// old_code_hash, section, row, seat, add_on, blocked, language and quantity.
    columns: Option<String>,
    /// A JSON object that gives unknown headings their meaning: a field, `event` or `ignore`, as in
    /// `{"Attendee Status": "status", "Newsletter": "ignore"}`.
    headings: Option<String>,
    /// The column that tells events apart, from 1; 0 if all rows are of this event, whatever their
    /// dates are.
    event_column: Option<Number<u32>>,
    /// The text in that column of the rows to import. It is required if the file has several.
    event_value: Option<String>,
}

#[derive(Default, Deserialize, JsonSchema)]
pub(super) struct AnswerQuery {
    /// The dry run's `file_start`, if the rows are for this event although it starts at another
    /// time.
    confirm_start: Option<String>,
    /// A JSON object that gives statuses their meaning: `paid`, `pays_later`, `checked_in`,
    /// `checked_out`, `pending` or `cancelled`, as in `{"Attending": "paid", "Refunded: Yes":
    /// "cancelled"}`. A key is a value, or a heading with one of its values.
    statuses: Option<String>,
    /// A JSON object that gives products without seats their area, or null or "" if they admit
    /// nobody, as in `{"Early bird": "Floor", "Parking": null}`.
    products: Option<String>,
    /// `row` if each row is as many tickets as its quantity, or `order` if each is one ticket and
    /// repeats the quantity of its order.
    quantity_for: Option<String>,
    /// What each ticket without a price has cost, as a decimal such as `12.50`.
    price: Option<String>,
    /// `each` if the price beside a quantity is that of one ticket, or `all`.
    price_for: Option<String>,
}

impl FileQuery {
    pub(super) fn choices(self, query: AnswerQuery) -> HttpResult<Choices> {
        let mut choices = Choices {
            columns: list_file::columns(self.columns.as_deref())?,
            event_column: self.event_column.map(|column| (column.0 as usize).checked_sub(1)),
            ..Choices::default()
        };
        for (topic, text) in [
            (Topic::EventValue, self.event_value),
            (Topic::ConfirmStart, query.confirm_start),
            (Topic::QuantityFor, query.quantity_for),
            (Topic::Price, query.price),
            (Topic::PriceFor, query.price_for),
        ] {
            if let Some(answer) = text {
                choices.answers.insert(topic, "", &answer);
            }
        }
        for (topic, text) in [
            (Topic::Headings, self.headings),
            (Topic::Statuses, query.statuses),
            (Topic::Products, query.products),
        ] {
            let all = serde_json::from_str(text.as_deref().unwrap_or("{}"));
            let all: BTreeMap<String, Option<String>> = all.map_err(|_invalid| {
                let detail = "must be a JSON object whose values are texts";
                HttpProblem::field(pointer(topic), "invalid", detail)
            })?;
            for (key, answer) in all {
                choices.answers.insert(topic, &key, &answer.unwrap_or_default());
            }
        }
        Ok(choices)
    }
}

/// Refuses an import whose questions are not all answered.
pub(super) fn check_answered(questions: &[Question]) -> HttpResult<()> {
    let open = questions.iter().filter(|question| question.is_open());
    let Some(first) = open.clone().next() else { return Ok(()) };
    let entry = |Question { topic, message, .. }: &Question| {
        json!({
            "pointer": pointer(*topic),
            "code": "missing",
            "detail": message.detail(),
            "message": FileMessageOut::new(message),
        })
    };
    let errors = open.take(REFUSED_MAX).map(entry).collect();
    let problem = HttpProblem::field(pointer(first.topic), "missing", first.message.detail());
    Err(problem.instead("errors", errors))
}

fn pointer(topic: Topic) -> String {
    format!("?{}", <&str>::from(topic))
}

/// Something about a file of sold tickets that staff decide.
#[derive(Serialize, JsonSchema)]
pub(super) struct ImportQuestionOut {
    /// The query parameter that takes the answer.
    parameter: Named<Topic>,
    /// For `headings`, `statuses` and `products`: the key in that parameter's object. Empty for the
    /// others.
    key: String,
    /// The number of rows that depend on the answer.
    rows: usize,
    /// The likely answers. None for `price`.
    choices: Vec<ImportChoiceOut>,
    /// The one that was sent, or that an earlier import had, or that the file makes plain. Absent
    /// while the question is open.
    #[serde(skip_serializing_if = "Option::is_none")]
    answer: Option<String>,
    /// Whether an earlier import had this answer.
    remembered: bool,
    /// What is unclear without an answer.
    detail: String,
    message: FileMessageOut,
}

/// A possible answer.
#[derive(Serialize, JsonSchema)]
struct ImportChoiceOut {
    value: String,
    /// The number of rows, if it is one of the file's events.
    #[serde(skip_serializing_if = "Option::is_none")]
    rows: Option<usize>,
}

/// A field whose column an earlier import has assigned.
#[derive(Serialize, JsonSchema)]
pub(super) struct RememberedColumnOut {
    field: &'static str,
    /// From 1; 0 if the field has no column.
    column: usize,
    /// Empty if the field has no column.
    heading: String,
}

impl RememberedColumnOut {
    pub(super) fn new(RecalledColumn { field, column }: RecalledColumn) -> Self {
        let (column, heading) = column.map(|(at, heading)| (at + 1, heading)).unwrap_or_default();
        Self { field: field.into(), column, heading }
    }
}

impl ImportQuestionOut {
    /// Of too many, only open ones are listed.
    pub(super) fn first_of(questions: &[Question]) -> Vec<Self> {
        let are_many = questions.len() > LISTED_MAX;
        let listed = questions.iter().filter(|question| question.is_open() || !are_many);
        listed.take(LISTED_MAX).map(Self::new).collect()
    }

    fn new(question: &Question) -> Self {
        let Question { topic, key, rows, choices, answer, is_remembered, message } =
            question.clone();
        let choices = choices.iter().cloned();
        Self {
            parameter: Named(topic),
            key,
            rows,
            choices: choices
                .map(|one| ImportChoiceOut { value: one.value, rows: one.rows })
                .collect(),
            answer,
            remembered: is_remembered,
            detail: message.detail(),
            message: FileMessageOut::new(&message),
        }
    }
}
