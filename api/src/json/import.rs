//! Bodies and answers of imports.

use boxoffice_ledger::ids::EventId;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::Text;
use crate::backend::{ImportOutcome, ImportTally, Problem};

/// Events to import. Existing events are not changed.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ImportBody {
    /// At most 500.
    #[schemars(length(min = 1, max = 500))]
    pub events: Vec<ImportEventBody>,
}

/// An event with its key at the source.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ImportEventBody {
    /// Id of the event at its source, at most 300 bytes. Together with the caller, it identifies the event permanently.
    pub key: String,
    /// The name that buyers see.
    pub name: String,
    /// The description that buyers see.
    pub description: Option<String>,
    /// Such as "concert".
    pub category: Option<String>,
    /// The venue is found by name and city, or created.
    pub venue: ImportVenueBody,
    /// Performers are found by name, or created; at most 32.
    pub performers: Option<Vec<ImportPerformerBody>>,
    /// RFC 3339 with an offset from UTC.
    pub starts_at: String,
    /// ISO 4217 code.
    pub currency: String,
    /// Price of every place, in minor units.
    pub price: u64,
    /// Most tickets per user; 0 = no limit.
    pub per_user_limit: Option<u32>,
}

/// A venue without numbered seats.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ImportVenueBody {
    /// The name that buyers see.
    pub name: String,
    /// City.
    pub city: String,
    /// ISO 3166 alpha-2 code.
    pub country: Option<String>,
    /// IANA name.
    pub time_zone: String,
    /// Number of places.
    pub capacity: u32,
}

/// A performer.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ImportPerformerBody {
    /// The name that buyers see.
    pub name: String,
    /// Such as "orchestra".
    pub genre: Option<String>,
}

/// The result of an import.
#[derive(Serialize, JsonSchema)]
pub struct ImportOut<'a> {
    #[schemars(extend("const" = "import"))]
    object: &'static str,
    created: usize,
    existing: usize,
    refused: usize,
    venues: ImportTally,
    performers: ImportTally,
    data: Vec<ImportEventOut<'a>>,
}

/// The result for one event.
#[derive(Serialize, JsonSchema)]
pub struct ImportEventOut<'a> {
    key: &'a str,
    #[schemars(extend("enum" = ["created", "existing", "refused"]))]
    status: &'static str,
    #[serde(skip_serializing_if = "Option::is_none")]
    id: Option<Text<EventId>>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    errors: Vec<ImportProblemOut<'a>>,
}

/// A problem with an event.
#[derive(Serialize, JsonSchema)]
pub struct ImportProblemOut<'a> {
    pointer: &'a str,
    code: &'a str,
    detail: &'a str,
}

impl<'a> ImportOut<'a> {
    /// The results for these keys.
    pub fn new(keys: &'a [String], outcomes: &'a [ImportOutcome], venues: ImportTally, performers: ImportTally) -> Self {
        let count = |test: fn(&ImportOutcome) -> bool| outcomes.iter().filter(|outcome| test(outcome)).count();
        Self {
            object: "import",
            created: count(|outcome| matches!(outcome, ImportOutcome::Created(_))),
            existing: count(|outcome| matches!(outcome, ImportOutcome::Existing(_))),
            refused: count(|outcome| matches!(outcome, ImportOutcome::Refused(_))),
            venues,
            performers,
            data: keys.iter().zip(outcomes).map(|(key, outcome)| event(key, outcome)).collect(),
        }
    }
}

fn event<'a>(key: &'a str, outcome: &'a ImportOutcome) -> ImportEventOut<'a> {
    let problem = |problem: &'a Problem| ImportProblemOut { pointer: &problem.pointer, code: problem.code, detail: &problem.detail };
    let (status, id, errors) = match outcome {
        ImportOutcome::Created(id) => ("created", Some(Text(*id)), Vec::new()),
        ImportOutcome::Existing(id) => ("existing", Some(Text(*id)), Vec::new()),
        ImportOutcome::Refused(problems) => ("refused", None, problems.iter().map(problem).collect()),
    };
    ImportEventOut { key, status, id, errors }
}
