//! Exports as CSV for spreadsheets: RFC 4180, in UTF-8 with a byte order mark. Orders and tickets
//! are streamed, so that no node holds a whole file.

use std::borrow::Cow;
use std::io;
use std::time::{Duration, Instant};

use axum::body::Body;
use axum::extract::FromRequestParts;
use axum::http::request::Parts;
use axum::http::{HeaderMap, HeaderValue, header};
use axum::response::Response;
use boxoffice_ledger::ids::{OrderId, UserId};
use boxoffice_ledger::model::orders::TaxRate;
use boxoffice_ledger::model::questions::{Per, Question};
use boxoffice_ledger::money::{Decimal, Money};
use boxoffice_ledger::time::Timestamp;
use bytes::Bytes;
use futures::{Stream, StreamExt, stream};
use schemars::JsonSchema;
use serde::Deserialize;
use serde_json::{Value, json};
use strum::{EnumString, VariantNames};

use super::extract::Query;
use super::response::with_media_type;
use super::schemas::Schemas;
use super::{Describe, Route};
use crate::backend::{Context, EventView, Failure, Found, Freshness, People, SaleAnswers};
use crate::http::check::Variant;
use crate::http::error::HttpProblem;
use crate::http::headers::preferred_type;
use crate::state::App;

/// Rows per piece of the response. Writing them occupies a thread that serves requests, for about a
/// millisecond.
const ROWS: usize = 200;

/// After each piece, an export rests this many times as long as it took, so that it leaves the
/// processor to the sale.
const PAUSE_FACTOR: u32 = 15;
const PAUSE_MAX: Duration = Duration::from_millis(50);

/// How long the names of one piece may take to load.
const PIECE_TIME: Duration = Duration::from_secs(10);

/// The first characters of a formula. Source: OWASP, "CSV Injection".
const FORMULA: [char; 10] =
    ['=', '+', '-', '@', '\t', '\r', '\u{ff1d}', '\u{ff0b}', '\u{ff0d}', '\u{ff20}'];

/// The dialect of CSV that a request asks for; `None` if it asks for JSON.
pub struct Export(pub Option<Dialect>);

#[derive(Clone, Copy, PartialEq, Eq, EnumString, VariantNames)]
#[strum(serialize_all = "snake_case")]
pub enum Dialect {
    Comma,
    /// With decimal commas.
    Semicolon,
}

#[derive(Deserialize, JsonSchema)]
struct ExportQuery {
    /// For CSV. With `semicolon`, numbers have decimal commas, as spreadsheets with German settings
    /// expect. Default: `comma`.
    separator: Option<Variant<Dialect>>,
}

impl Describe for Export {
    fn describe(route: &mut Route) {
        Query::<ExportQuery>::describe(route);
    }
}

impl FromRequestParts<App> for Export {
    type Rejection = HttpProblem;

    async fn from_request_parts(parts: &mut Parts, app: &App) -> Result<Self, HttpProblem> {
        let Query(query) = Query::<ExportQuery>::from_request_parts(parts, app).await?;
        let dialect =
            query.separator.map_or(Ok(Dialect::Comma), |name| name.checked("?separator"))?;
        Ok(Self(is_wanted(&parts.headers).then_some(dialect)))
    }
}

/// The columns of an export of records with the id `I`.
pub struct Table<I> {
    /// For the name of the file.
    pub name: &'static str,
    pub header: &'static [&'static str],
    /// The account whose name a record shows.
    pub user: fn(&Found<I>, I) -> Option<UserId>,
    pub row: fn(&Found<I>, I, &People, &Cells) -> Option<Row>,
    /// The questions of this kind add a column each, after those of `header`.
    pub per: Per,
    /// The order that has the answers for a record.
    pub order: fn(I) -> OrderId,
    pub answer: AnswerOf<I>,
}

/// Finds the answer for a record to a question.
type AnswerOf<I> = for<'a> fn(&'a SaleAnswers, I, &Question) -> Option<&'a str>;

/// One cell for each column.
pub type Row = Vec<String>;

/// Formats amounts and times for the cells of an event's export.
pub struct Cells<'a> {
    pub view: &'a EventView,
    pub dialect: Dialect,
}

impl Cells<'_> {
    /// Such as `25.00` or `-25.00`.
    pub fn amount(&self, amount: impl Into<i128>) -> String {
        let amount: i128 = amount.into();
        let digits = Decimal(Money {
            amount: amount.unsigned_abs() as u64,
            currency: self.view.event.terms.currency,
        });
        self.number(format!("{}{digits}", if amount < 0 { "-" } else { "" }))
    }

    /// Such as `8.875%`.
    pub fn rate(&self, rate: TaxRate) -> String {
        self.number(rate.to_string())
    }

    fn number(&self, text: String) -> String {
        if self.dialect == Dialect::Semicolon { text.replace('.', ",") } else { text }
    }

    /// The time at the venue, such as `2031-05-01 19:30:00`.
    pub fn time(&self, at: Timestamp) -> String {
        crate::zones::local(
            at,
            self.view.event.past_zone_at(at).unwrap_or(&self.view.venue.time_zone),
        )
        .strftime("%Y-%m-%d %H:%M:%S")
        .to_string()
    }
}

/// Describes a file in the OpenAPI document.
pub fn schema(_: &mut Schemas) -> Value {
    json!({
        "type": "string",
        "description": "Amounts are decimals, and times are those at the venue.",
    })
}

/// Whether the client asks for CSV.
fn is_wanted(headers: &HeaderMap) -> bool {
    preferred_type(headers).is_some_and(|first| first.eq_ignore_ascii_case("text/csv"))
}

/// Streams all records that were found. After a failure on the way, the response is aborted, so
/// that it is not taken as complete.
pub fn response<I: Copy + Send + Sync + 'static>(
    app: App,
    cx: Context,
    dialect: Dialect,
    found: Found<I>,
    table: &'static Table<I>,
) -> Response {
    let name = format!("{}-{}", table.name, found.event.event.id);
    let titles = titles_of(table.header, &found.questions(table.per));
    let header = Vec::from_iter(titles.iter().map(String::as_str));

    let rows = stream::try_unfold((app, found, 0), move |(app, found, from)| async move {
        let Some(ids) = found.ids.get(from..).and_then(|rest| rest.chunks(ROWS).next()) else {
            return Ok(None);
        };
        let users = ids.iter().filter_map(|&id| (table.user)(&found, id)).collect();
        // The first piece brings this node's accounts up to date.
        let freshness = if from == 0 { cx.freshness } else { Freshness::Local };
        let cx = Context { deadline: Instant::now() + PIECE_TIME, freshness, ..cx };
        let people = app.backend.people(cx, users).await.map_err(not_loaded)?;
        let orders = ids.iter().copied().map(table.order).collect();
        let answers = found.answers(&*app.backend, cx, orders).await.map_err(not_loaded)?;

        let begun = Instant::now();
        let cells = Cells { view: &found.event, dialect };
        let questions = found.questions(table.per);
        let row = |id: I| {
            let mut row = (table.row)(&found, id, &people, &cells)?;
            for question in &questions {
                row.push((table.answer)(&answers, id, question).unwrap_or("").into());
            }
            Some(row)
        };
        let bytes = write(dialect, ids.iter().copied().filter_map(row))?;
        tokio::time::sleep(begun.elapsed().saturating_mul(PAUSE_FACTOR).min(PAUSE_MAX)).await;
        Ok::<_, io::Error>(Some((bytes, (app, found, from + ROWS))))
    });
    file(&name, dialect, &header, rows)
}

/// The fixed titles, and one for each question. Programs find a column by its title, so all differ.
fn titles_of(fixed: &[&str], questions: &[&Question]) -> Vec<String> {
    let mut titles = Vec::from_iter(fixed.iter().copied().map(String::from));
    for Question { label, .. } in questions {
        let is_fixed = fixed.contains(&label.as_str());
        let first = if is_fixed { format!("{label} (answer)") } else { label.clone() };
        let mut choices = [first].into_iter().chain((2..).map(|nth| format!("{label} ({nth})")));
        titles.extend(choices.find(|title| !titles.contains(title)));
    }
    titles
}

fn not_loaded(failure: Failure) -> io::Error {
    io::Error::other(format!("failed to load names for an export: {failure:?}"))
}

/// A file of a few rows.
pub fn whole(
    name: &str,
    dialect: Dialect,
    columns: &[&str],
    rows: impl Iterator<Item = Row>,
) -> Response {
    file(name, dialect, columns, stream::iter([write(dialect, rows)]))
}

fn file(
    name: &str,
    dialect: Dialect,
    columns: &[&str],
    rows: impl Stream<Item = io::Result<Bytes>> + Send + 'static,
) -> Response {
    let file = format!("attachment; filename=\"{name}.csv\"");
    let columns = write(dialect, [columns.iter().map(ToString::to_string).collect()]);
    let first = stream::iter([Ok(Bytes::from_static("\u{feff}".as_bytes())), columns]);
    let mut response =
        with_media_type("text/csv; charset=utf-8", Body::from_stream(first.chain(rows)));
    response.headers_mut().extend(
        HeaderValue::from_str(&file).ok().map(|value| (header::CONTENT_DISPOSITION, value)),
    );
    response
}

fn write(dialect: Dialect, rows: impl IntoIterator<Item = Row>) -> io::Result<Bytes> {
    let (separator, other) = match dialect {
        Dialect::Comma => (b',', ";"),
        Dialect::Semicolon => (b';', ","),
    };
    let mut writer = csv::WriterBuilder::new()
        .delimiter(separator)
        .terminator(csv::Terminator::CRLF)
        .from_writer(Vec::new());
    for row in rows {
        writer.write_record(row.iter().map(|cell| escape_formula(cell, other).into_owned()))?;
    }
    writer.into_inner().map(Bytes::from).map_err(|error| error.into_error())
}

/// Puts an apostrophe before text that a spreadsheet would run as a formula: buyers choose their
/// names. A spreadsheet may split cells at either separator, so each part between them counts as a
/// cell. `other` is the one that the file does not use.
fn escape_formula<'a>(cell: &'a str, other: &str) -> Cow<'a, str> {
    let is_formula = |part: &str| part.trim_start_matches([' ', '"']).starts_with(FORMULA);
    let is_number = cell.strip_prefix('-').is_some_and(|rest| {
        rest.bytes().all(|byte| byte.is_ascii_digit() || b".,".contains(&byte))
    });
    if is_number || !cell.split(other).any(is_formula) {
        return cell.into();
    }
    let parts: Vec<String> = cell
        .split(other)
        .map(|part| if is_formula(part) { format!("'{part}") } else { part.to_owned() })
        .collect();
    parts.join(other).into()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn no_cell_becomes_a_formula() {
        for (cell, expected) in [
            ("=HYPERLINK(\"x\")", "'=HYPERLINK(\"x\")"),
            ("+49 170", "'+49 170"),
            ("-1+A1", "'-1+A1"),
            ("-25.00", "-25.00"),
            ("@home", "'@home"),
            ("\t=1", "'\t=1"),
            ("\u{ff1d}1", "'\u{ff1d}1"),
            ("Ada;=1+1; @x", "Ada;'=1+1;' @x"),
            ("Anne-Marie", "Anne-Marie"),
            ("ada@example.org", "ada@example.org"),
            ("25.00", "25.00"),
        ] {
            assert_eq!(escape_formula(cell, ";"), expected);
        }
        let row = ["-25,00", "Ada,=1", "a;b"].map(String::from).to_vec();
        assert_eq!(write(Dialect::Semicolon, [row]).unwrap(), "-25,00;Ada,'=1;\"a;b\"\r\n");
    }
}
