//! A list that staff send as a file, and the messages about it.

use std::collections::BTreeMap;
use std::str::FromStr;

use axum::extract::FromRequestParts;
use axum::http::header;
use axum::http::request::Parts;
use boxoffice_import::listings::skip_code;
use boxoffice_import::message::{Message, Reason};
use boxoffice_import::sheet::File;
use boxoffice_import::text::Encoding;
use bytes::Bytes;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::json;
use strum::VariantNames;

use super::export::XLSX;
use super::extract::{Query, RawBody};
use super::{Describe, Route};
use crate::bugs;
use crate::http::error::HttpProblem;
use crate::http::json::Named;
use crate::state::App;

/// The most messages of one kind in a response.
pub const LISTED_MAX: usize = 1_000;

/// The body of a request, with what its `Content-Type` says about it.
pub struct ListFile {
    bytes: Bytes,
    charset: Option<&'static Encoding>,
    sheet: Option<String>,
    /// Whether it was sent as a list, and not as JSON.
    pub is_list: bool,
}

#[derive(Deserialize, JsonSchema)]
struct SheetQuery {
    /// For a workbook: the name of the sheet with the list. It is required if several sheets fit.
    sheet: Option<String>,
}

/// Whether a media type without parameters is that of a list. The content decides how it is read.
pub fn is_list(kind: &str) -> bool {
    ["text/csv", "text/tab-separated-values", XLSX]
        .iter()
        .any(|list| kind.eq_ignore_ascii_case(list))
}

impl ListFile {
    pub fn file(&self) -> File<'_> {
        File { bytes: &self.bytes, charset: self.charset, sheet: self.sheet.as_deref() }
    }

    /// Parses on another thread: a large file would block one that serves other requests.
    pub async fn parse<T: Send + 'static>(
        self,
        read: impl FnOnce(File<'_>) -> Result<T, Message> + Send + 'static,
    ) -> Result<T, HttpProblem> {
        let parsed = bugs::joined(tokio::task::spawn_blocking(move || read(self.file()))).await?;
        parsed.map_err(|error| refused(&error))
    }
}

impl Describe for ListFile {
    fn describe(route: &mut Route) {
        Query::<SheetQuery>::describe(route);
    }
}

impl FromRequestParts<App> for ListFile {
    type Rejection = HttpProblem;

    async fn from_request_parts(parts: &mut Parts, app: &App) -> Result<Self, HttpProblem> {
        let RawBody(bytes) = RawBody::from_request_parts(parts, app).await?;
        let kind = parts.headers.get(header::CONTENT_TYPE).and_then(|kind| kind.to_str().ok());
        let kind = kind.unwrap_or_default().to_ascii_lowercase();
        let label = kind.split(';').find_map(|part| part.trim().strip_prefix("charset="));
        let charset = label.map(|label| {
            Encoding::for_label_no_replacement(label.trim_matches('"').as_bytes())
                .ok_or_else(|| refused(&Message::new(Reason::NotText)))
        });
        let Query(SheetQuery { sheet }) = Query::from_request_parts(parts, app).await?;
        let is_list = is_list(kind.split(';').next().unwrap_or_default().trim());
        Ok(Self { bytes, charset: charset.transpose()?, sheet, is_list })
    }
}

/// Reads the query parameter `columns`, such as `order:1,name:0`, into positions from 0.
pub fn columns<Field: FromStr + VariantNames + Ord>(
    text: Option<&str>,
) -> Result<BTreeMap<Field, Option<usize>>, HttpProblem> {
    let pair = |pair: &str| {
        let (field, column) = pair.split_once(':')?;
        Some((field.trim().parse().ok()?, column.trim().parse::<usize>().ok()?.checked_sub(1)))
    };
    let pairs = text.unwrap_or_default().split(',').filter(|pair| !pair.trim().is_empty());
    pairs.map(pair).collect::<Option<_>>().ok_or_else(|| {
        let fields = Field::VARIANTS.join(", ");
        let detail = format!("must have pairs such as name:3, with the fields {fields}");
        HttpProblem::field("?columns", "invalid", detail)
    })
}

/// The problem for a file that cannot be read as a whole.
pub fn refused(error: &Message) -> HttpProblem {
    let code = if error.line.is_some() { "invalid" } else { "unknown_format" };
    let entry = SkippedEntryOut { code, ..SkippedEntryOut::new(error) };
    HttpProblem::field(error.pointer(), code, error.detail()).instead("errors", json!([entry]))
}

/// An entry of a file that cannot be used.
#[derive(Serialize, JsonSchema)]
pub struct SkippedEntryOut {
    /// The place in the file, such as "line 3, column 2 (Date)".
    pointer: String,
    code: &'static str,
    detail: String,
    message: FileMessageOut,
}

impl SkippedEntryOut {
    pub fn new(error: &Message) -> Self {
        Self {
            pointer: error.pointer(),
            code: skip_code(error),
            detail: error.detail(),
            message: FileMessageOut::new(error),
        }
    }
}

/// The parts of a message about a file, for wording it in another language.
#[derive(Serialize, JsonSchema)]
pub struct FileMessageOut {
    reason: Named<Reason>,
    /// From 1. Absent if the message is about the whole file.
    #[serde(skip_serializing_if = "Option::is_none")]
    line: Option<u64>,
    /// The name of the column in the file, or empty.
    heading: String,
    /// The text that the message is about, or empty.
    value: String,
    /// A limit, or what the value was compared with, or empty.
    other: String,
}

impl FileMessageOut {
    pub fn new(message: &Message) -> Self {
        let Message { reason, line, heading, value, other, .. } = message.clone();
        Self { reason: Named(reason), line, heading: heading.to_string(), value, other }
    }
}
