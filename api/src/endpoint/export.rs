//! Exports: workbooks for people, and CSV for programs (RFC 4180, in UTF-8 with a byte order mark).
//! Orders and tickets are streamed, so that no node holds a whole file.

mod xlsx;

use std::fmt::Display;
use std::io;
use std::sync::Arc;
use std::time::{Duration, Instant};

use axum::body::Body;
use axum::extract::FromRequestParts;
use axum::http::request::Parts;
use axum::http::{HeaderValue, header};
use axum::response::Response;
use boxoffice_import::formulas;
use boxoffice_ledger::ids::{OrderId, UserId};
use boxoffice_ledger::model::questions::{Per, Question};
use boxoffice_ledger::money::{Decimal, Money};
use boxoffice_ledger::seats::EventSale;
use boxoffice_ledger::time::Timestamp;
use bytes::Bytes;
use futures::stream::BoxStream;
use futures::{Stream, StreamExt, stream};
use jiff::civil::DateTime;
use schemars::JsonSchema;
use serde::Deserialize;
use serde_json::{Value, json};
use strum::{EnumString, VariantNames};

use super::extract::Query;
use super::response::{HttpResult, with_media_type};
use super::schemas::Schemas;
use super::{Describe, Route};
use crate::backend::{
    BackendResult, Context, EventView, Failure, Found, Freshness, People, SaleAnswers,
};
use crate::bugs;
use crate::http::check::Variant;
use crate::http::error::{Code, HttpProblem};
use crate::http::headers::preferred_type;
use crate::state::App;
use crate::zones;
pub use xlsx::MEDIA_TYPE as XLSX;

/// Rows per piece of the response. Writing them occupies a thread that serves requests, for about a
/// millisecond.
pub const ROWS: usize = 200;

/// After each piece, an export rests this many times as long as it took, so that it leaves the
/// processor to the sale.
const PAUSE_FACTOR: u32 = 15;
const PAUSE_MAX: Duration = Duration::from_millis(50);

/// How long the names of one piece may take to load.
pub const PIECE_TIME: Duration = Duration::from_secs(10);

/// The columns with which a workbook names its event, before all others. CSV lacks them, so that
/// its columns stay where programs expect them.
const EVENT_TITLES: [&str; 2] = ["event", "start"];

/// The file that a request asks for; `None` if it asks for JSON.
pub struct Export(pub Option<Format>);

/// The file of a route that has no JSON: CSV, unless the request asks for a workbook.
pub struct FileFormat(pub Format);

#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Format {
    Csv(Dialect),
    Xlsx,
}

impl Format {
    pub fn name(self) -> &'static str {
        if self == Self::Xlsx { "XLSX" } else { "CSV" }
    }

    /// # Errors
    /// 406 if a file in this format cannot have so many rows below its titles.
    pub fn for_rows(self, rows: usize) -> Result<Fitting, HttpProblem> {
        if self == Self::Xlsx && rows >= xlsx::ROWS_MAX {
            return Err(too_large_for_workbook());
        }
        Ok(Fitting(self))
    }
}

/// A format that has room for all rows of a file. A response cannot be refused once it has begun.
#[derive(Clone, Copy)]
pub struct Fitting(Format);

fn too_large_for_workbook() -> HttpProblem {
    HttpProblem::new(
        Code::WorkbookTooLarge,
        "A workbook has at most 1,048,576 rows, and 32,767 characters in a cell. Ask for CSV, \
         with Accept: text/csv.",
    )
}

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
        let dialect = dialect_of(parts, app).await?;
        let wanted = preferred_type(&parts.headers).unwrap_or_default();
        let formats = [("text/csv", Format::Csv(dialect)), (XLSX, Format::Xlsx)];
        let found = formats.into_iter().find(|(kind, _)| kind.eq_ignore_ascii_case(wanted));
        Ok(Self(found.map(|(_, format)| format)))
    }
}

impl Describe for FileFormat {
    fn describe(route: &mut Route) {
        Export::describe(route);
    }
}

impl FromRequestParts<App> for FileFormat {
    type Rejection = HttpProblem;

    async fn from_request_parts(parts: &mut Parts, app: &App) -> Result<Self, HttpProblem> {
        let Export(format) = Export::from_request_parts(parts, app).await?;
        let dialect = dialect_of(parts, app).await?;
        Ok(Self(format.unwrap_or(Format::Csv(dialect))))
    }
}

async fn dialect_of(parts: &mut Parts, app: &App) -> Result<Dialect, HttpProblem> {
    let Query(query) = Query::<ExportQuery>::from_request_parts(parts, app).await?;
    query.separator.map_or(Ok(Dialect::Comma), |name| name.checked("?separator"))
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
pub type Row = Vec<Cell>;

/// The rows of a file, some at a time.
pub type Pieces = BoxStream<'static, BackendResult<Vec<Row>>>;

#[derive(Clone)]
pub enum Cell {
    Text(String),
    /// A code or a hash, which must keep every character. It is not escaped, so it must never be
    /// text that a user has chosen.
    Verbatim(String),
    /// With a decimal point, such as `3`, `-25.00` or `8.875%`.
    Number(String),
    /// A time at the venue.
    Time(DateTime),
    /// The start of an event, which has no seconds.
    Start(DateTime),
}

impl<T: Into<String>> From<T> for Cell {
    fn from(text: T) -> Self {
        Self::Text(text.into())
    }
}

impl Default for Cell {
    fn default() -> Self {
        Self::Text(String::new())
    }
}

impl Cell {
    /// A count, or a tax rate.
    pub fn number(number: impl Display) -> Self {
        Self::Number(number.to_string())
    }

    /// Buyers choose their names, so no text may become a formula.
    fn into_csv(self, dialect: Dialect, separator: u8) -> String {
        let text = match self {
            Self::Verbatim(text) => return text,
            Self::Number(digits) if dialect == Dialect::Semicolon => digits.replace('.', ","),
            Self::Text(text) | Self::Number(text) => text,
            Self::Time(at) => at.strftime("%Y-%m-%d %H:%M:%S").to_string(),
            Self::Start(at) => at.strftime("%Y-%m-%d %H:%M").to_string(),
        };
        formulas::escape(&text, separator.into()).into_owned()
    }
}

/// Makes the cells for the amounts and times of an event.
pub struct Cells<'a> {
    pub view: &'a EventView,
}

impl Cells<'_> {
    pub fn amount(&self, amount: impl Into<i128>) -> Cell {
        let amount: i128 = amount.into();
        let digits = Decimal(Money {
            amount: amount.unsigned_abs() as u64,
            currency: self.view.event.terms.currency,
        });
        Cell::Number(format!("{}{digits}", if amount < 0 { "-" } else { "" }))
    }

    pub fn time(&self, at: Timestamp) -> Cell {
        let zone = self.view.event.past_zone_at(at).unwrap_or(&self.view.venue.time_zone);
        Cell::Time(zones::local(at, zone).datetime())
    }

    /// Empty if the event has no date.
    pub fn start(&self) -> Cell {
        start_of(self.view).map(Cell::Start).unwrap_or_default()
    }
}

fn start_of(view: &EventView) -> Option<DateTime> {
    let EventView { event, venue, .. } = view;
    (!event.is_undated).then(|| zones::local(event.starts_at, &venue.time_zone).datetime())
}

/// Describes a file in the OpenAPI document.
pub fn schema(_: &mut Schemas) -> Value {
    json!({
        "type": "string",
        "description": "Amounts are decimals, and times are those at the venue.",
    })
}

/// Streams all records that were found. After a failure on the way, the response is aborted, so
/// that it is not taken as complete.
pub fn response<I: Copy + Send + Sync + 'static>(
    app: App,
    cx: Context,
    Fitting(format): Fitting,
    found: Found<I>,
    table: &'static Table<I>,
) -> Response {
    let name = file_name(table.name, &found.event);
    let named = if format == Format::Xlsx { EVENT_TITLES.len() } else { 0 };
    let unused = unused_titles(&found.sale);
    let mut fixed = [&EVENT_TITLES[..named], table.header].concat();
    fixed.retain(|title| !unused.contains(title));
    let is_shown: Arc<[bool]> = table.header.iter().map(|title| !unused.contains(title)).collect();
    let titles = titles_of(&fixed, &found.questions(table.per));
    let (writer, first) = match Writer::start(format, &titles) {
        Ok((writer, first)) => (Some(writer), Ok(first)),
        Err(error) => (None, Err(error)),
    };

    let state = (app, found, is_shown, writer, 0);
    let rows = stream::try_unfold(state, move |(app, found, is_shown, writer, from)| async move {
        let Some(mut writer) = writer else { return Ok(None) };
        let Some(ids) = found.ids.get(from..).and_then(|rest| rest.chunks(ROWS).next()) else {
            return Ok(Some((writer.finish()?, (app, found, is_shown, None, from))));
        };
        let users = ids.iter().filter_map(|&id| (table.user)(&found, id)).collect();
        // The first piece brings this node's accounts up to date.
        let freshness = if from == 0 { cx.freshness } else { Freshness::Local };
        let cx = Context { deadline: Instant::now() + PIECE_TIME, freshness, ..cx };
        let people = app.backend.people(cx, users).await.map_err(not_loaded)?;
        let orders = ids.iter().copied().map(table.order).collect();
        let answers = found.answers(&*app.backend, cx, orders).await.map_err(not_loaded)?;

        let begun = Instant::now();
        let cells = Cells { view: &found.event };
        let event = [Cell::from(&found.event.event.name), cells.start()];
        let questions = found.questions(table.per);
        let row = |id: I| {
            let mut row = event[..named].to_vec();
            let own = (table.row)(&found, id, &people, &cells)?.into_iter().zip(&*is_shown);
            row.extend(own.filter_map(|(cell, is_shown)| is_shown.then_some(cell)));
            for question in &questions {
                row.push((table.answer)(&answers, id, question).unwrap_or("").into());
            }
            Some(row)
        };
        let bytes = writer.write(ids.iter().copied().filter_map(row))?;
        tokio::time::sleep(begun.elapsed().saturating_mul(PAUSE_FACTOR).min(PAUSE_MAX)).await;
        Ok::<_, io::Error>(Some((bytes, (app, found, is_shown, Some(writer), from + ROWS))))
    });
    file(&name, format, stream::iter([first]).chain(rows))
}

/// The columns of features that an event does not use. They are left out, so that the others stay
/// where programs expect them.
fn unused_titles(sale: &EventSale) -> Vec<&'static str> {
    let (mut has_import, mut has_fee) = (false, sale.terms().booking_fee.is_some());
    for order in sale.orders() {
        has_import |= order.import.is_some();
        has_fee |= order.fee.is_some();
    }
    let of_imports =
        ["old_order", "imported", "imported_refunded"].into_iter().filter(|_| !has_import);
    let of_fees = ["booking_fee", "booking_fee_tax", "booking_fee_tax_rate"];
    of_imports.chain(of_fees.into_iter().filter(|_| !has_fee)).collect()
}

/// Streams rows that are no [`Table`] of one sale, or need more than names. A failure aborts the
/// response.
pub fn streamed(name: &str, Fitting(format): Fitting, titles: &[&str], pieces: Pieces) -> Response {
    let (writer, first) = match Writer::start(format, &titles_of(titles, &[])) {
        Ok((writer, first)) => (Some(writer), Ok(first)),
        Err(error) => (None, Err(error)),
    };
    let rows = stream::try_unfold((writer, pieces), |(writer, mut pieces)| async move {
        let Some(mut writer) = writer else { return Ok(None) };
        let begun = Instant::now();
        let Some(rows) = pieces.next().await.transpose().map_err(not_loaded)? else {
            return Ok(Some((writer.finish()?, (None, pieces))));
        };
        let bytes = writer.write(rows.into_iter())?;
        tokio::time::sleep(begun.elapsed().saturating_mul(PAUSE_FACTOR).min(PAUSE_MAX)).await;
        Ok::<_, io::Error>(Some((bytes, (Some(writer), pieces))))
    });
    file(name, format, stream::iter([first]).chain(rows))
}

/// The name of an event's file, without its extension.
pub fn file_name(subject: &str, view: &EventView) -> String {
    let start = start_of(view).map(|at| at.strftime("%Y-%m-%d-%H%M-").to_string());
    format!("{subject}-{}{}", start.unwrap_or_default(), view.event.id)
}

/// A CSV file of texts in the form of all exports, for clients that add a file to them.
pub fn csv_file(titles: &[&str], rows: Vec<Vec<String>>) -> io::Result<Vec<u8>> {
    let (mut writer, first) = Writer::start(Format::Csv(Dialect::Comma), &titles_of(titles, &[]))?;
    let rows = rows.into_iter().map(|row| Row::from_iter(row.into_iter().map(Cell::Text)));
    Ok([first, writer.write(rows)?].concat())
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

/// A file that is small enough for memory.
///
/// # Errors
/// 406 if it does not fit into a workbook.
pub fn whole(
    name: &str,
    format: Format,
    titles: &[String],
    rows: impl ExactSizeIterator<Item = Row>,
) -> HttpResult {
    format.for_rows(rows.len())?;
    let pieces = Writer::start(format, titles)
        .and_then(|(mut writer, first)| Ok([first, writer.write(rows)?, writer.finish()?]));
    let pieces = pieces.map_err(|error| match xlsx::is_long_text(&error) {
        true => too_large_for_workbook(),
        false => bugs::internal(format_args!("failed to write an export: {error}")).into(),
    })?;
    Ok(file(name, format, stream::iter(pieces.map(Ok))))
}

fn file(
    name: &str,
    format: Format,
    pieces: impl Stream<Item = io::Result<Bytes>> + Send + 'static,
) -> Response {
    let file = format!("attachment; filename=\"{name}.{}\"", format.name().to_lowercase());
    let kind = if format == Format::Xlsx { XLSX } else { "text/csv; charset=utf-8" };
    let mut response = with_media_type(kind, Body::from_stream(pieces));
    response.headers_mut().extend(
        HeaderValue::from_str(&file).ok().map(|value| (header::CONTENT_DISPOSITION, value)),
    );
    response
}

/// Turns rows into the pieces of a file.
enum Writer {
    Csv(Dialect),
    Xlsx(Box<xlsx::Writer>),
}

impl Writer {
    /// Also returns the first piece.
    fn start(format: Format, titles: &[String]) -> io::Result<(Self, Bytes)> {
        let Format::Csv(dialect) = format else {
            let writer = xlsx::Writer::new(titles).map_err(io::Error::other)?;
            return Ok((Self::Xlsx(Box::new(writer)), Bytes::new()));
        };
        let titles = write_csv(dialect, [titles.iter().map(Cell::from).collect()])?;
        Ok((Self::Csv(dialect), ["\u{feff}".as_bytes(), &titles].concat().into()))
    }

    fn write(&mut self, rows: impl Iterator<Item = Row>) -> io::Result<Bytes> {
        match self {
            Self::Csv(dialect) => write_csv(*dialect, rows),
            Self::Xlsx(writer) => writer.write(rows).map_err(io::Error::other),
        }
    }

    fn finish(self) -> io::Result<Bytes> {
        match self {
            Self::Csv(_) => Ok(Bytes::new()),
            Self::Xlsx(mut writer) => writer.finish().map_err(io::Error::other),
        }
    }
}

fn write_csv(dialect: Dialect, rows: impl IntoIterator<Item = Row>) -> io::Result<Bytes> {
    let separator = match dialect {
        Dialect::Comma => b',',
        Dialect::Semicolon => b';',
    };
    let mut writer = csv::WriterBuilder::new()
        .delimiter(separator)
        .terminator(csv::Terminator::CRLF)
        .from_writer(Vec::new());
    for row in rows {
        writer.write_record(row.into_iter().map(|cell| cell.into_csv(dialect, separator)))?;
    }
    writer.into_inner().map(Bytes::from).map_err(|error| error.into_error())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn no_cell_becomes_a_formula() {
        let row = ["-25,00", "Ada,=1", "a;b"].map(Cell::from).to_vec();
        assert_eq!(write_csv(Dialect::Semicolon, [row]).unwrap(), "-25,00;Ada,'=1;\"a;b\"\r\n");
    }

    #[test]
    fn a_file_that_no_workbook_holds_is_refused() {
        let titles = ["a".to_owned()];
        for (rows, text) in [(xlsx::ROWS_MAX, String::new()), (1, "a".repeat(32_768))] {
            let rows = std::iter::repeat_n(vec![Cell::from(text)], rows);
            let problem = whole("file", Format::Xlsx, &titles, rows).unwrap_err();
            assert_eq!(problem.code, Code::WorkbookTooLarge);
        }
    }

    #[test]
    fn a_code_keeps_every_character() {
        let row = vec![Cell::Verbatim("+A B ".into()), Cell::from("+A B ")];
        assert_eq!(write_csv(Dialect::Comma, [row]).unwrap(), "+A B ,'+A B \r\n");
    }
}
