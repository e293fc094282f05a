//! Files as the body of an import. They become the same events that `boxoffice event import` sends
//! for them.

use axum::http::{HeaderMap, header};
use boxoffice_import::listings::{self, ListingError, Listings, Options};
use boxoffice_import::written::DateOrder;
use bytes::Bytes;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::ImportEventBody;
use crate::bugs;
use crate::endpoint::extract::Number;
use crate::endpoint::response::HttpResult;
use crate::http::check::Variant;
use crate::http::error::{Code, HttpProblem};
use crate::http::json;

/// Most entries that a response lists as skipped.
const SKIPPED_MAX: usize = 1_000;

#[derive(Deserialize, JsonSchema)]
pub struct FileQuery {
    /// Puts the events on sale, also the drafts of an earlier import. An event that overlaps
    /// another at its venue stays a draft.
    pub publish: Option<bool>,
    /// With `publish`: also publishes the events that overlap another.
    pub allow_overlap: Option<bool>,
    /// For a file without prices: the price of every place, in minor units.
    price: Option<Number<u64>>,
    /// For a file without a currency: its ISO 4217 code.
    currency: Option<String>,
    /// For a file without capacities: the number of places of each event.
    capacity: Option<Number<u32>>,
    /// For a file without time zones: the IANA name for all its venues.
    time_zone: Option<String>,
    /// For a CSV file: whether the day or the month is first in dates such as 01/05/2027. Without
    /// it, such dates are refused.
    date_order: Option<Variant<DateOrder>>,
}

/// The events of a request, and what was left out of its file.
#[derive(Default)]
pub struct Upload {
    pub(super) events: Vec<ImportEventBody>,
    /// Where each event is in the file. Empty if the request is no file.
    pub sources: Vec<String>,
    pub skipped: Vec<SkippedEntryOut>,
    pub warnings: Vec<String>,
}

/// An entry of a file that cannot be used.
#[derive(Serialize, JsonSchema)]
pub struct SkippedEntryOut {
    /// The place in the file, such as "line 3, column 2 (Date)".
    pointer: String,
    code: &'static str,
    detail: String,
}

impl FileQuery {
    pub fn options(self) -> HttpResult<Options> {
        Ok(Options {
            price: self.price.map(|price| price.0),
            currency: self.currency,
            capacity: self.capacity.map(|capacity| capacity.0),
            time_zone: self.time_zone,
            date_order: self.date_order.map(|name| name.checked("?date_order")).transpose()?,
        })
    }
}

/// Refuses a stated encoding that would be misread.
pub fn check_charset(headers: &HeaderMap) -> HttpResult<()> {
    let kind = headers
        .get(header::CONTENT_TYPE)
        .and_then(|kind| kind.to_str().ok())
        .unwrap_or_default()
        .to_ascii_lowercase();
    match kind
        .split(';')
        .find_map(|part| part.trim().strip_prefix("charset="))
        .map(|name| name.trim_matches('"'))
    {
        None
        | Some(
            "utf-8" | "utf8" | "utf-16" | "utf-16le" | "utf-16be" | "us-ascii" | "iso-8859-1"
            | "windows-1252",
        ) => Ok(()),
        Some(other) => Err(HttpProblem::field(
            "",
            "unknown_format",
            format!("the charset {other} cannot be read: save the file as UTF-8"),
        )),
    }
}

/// Reads a body that is not a list of events in our own JSON. If it was sent as JSON, `not_ours`
/// says what is wrong with it.
///
/// # Errors
/// 422 if the format is unknown, or if no event can be read.
pub async fn read(
    body: Bytes,
    options: Options,
    not_ours: Option<HttpProblem>,
) -> HttpResult<Upload> {
    let read = move || match (listings::read(&body, &options), not_ours) {
        (Ok(found), _) => upload(found),
        (Err(ListingError::UnknownFormat), Some(problem)) if !is_foreign_json(&body) => {
            Err(problem)
        }
        (Err(ListingError::Table { line, detail }), _) => {
            Err(HttpProblem::field(format!("line {line}"), "invalid", detail))
        }
        (Err(error), _) => Err(HttpProblem::field("", "unknown_format", error.to_string())),
    };
    // Parsing a large file would block a thread that serves other requests.
    bugs::joined(tokio::task::spawn_blocking(read)).await?
}

/// Whether the body is JSON with some content, but no attempt at our own format.
fn is_foreign_json(body: &[u8]) -> bool {
    match serde_json::from_slice(body) {
        Ok(serde_json::Value::Object(fields)) => {
            !fields.is_empty() && !fields.contains_key("events")
        }
        Ok(serde_json::Value::Array(items)) => !items.is_empty(),
        _ => false,
    }
}

fn upload(found: Listings) -> HttpResult<Upload> {
    let skipped = found.skipped.into_iter().take(SKIPPED_MAX);
    let skipped: Vec<SkippedEntryOut> = skipped
        .map(|skip| SkippedEntryOut {
            pointer: skip.pointer,
            code: skip.code.into_str(),
            detail: skip.detail,
        })
        .collect();
    if found.listings.is_empty() {
        let problem =
            HttpProblem::new(Code::ValidationFailed, "The file has no event that can be read.");
        return Err(problem.with("errors", serde_json::to_value(skipped).unwrap_or_default()));
    }

    let mut upload = Upload { skipped, warnings: found.warnings, ..Upload::default() };
    for listing in found.listings {
        let event = listing.to_json(None);
        upload.events.push(json::parse(event.to_string().as_bytes())?);
        upload.sources.push(listing.pointer);
    }
    Ok(upload)
}
