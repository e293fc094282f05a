//! Exports as CSV for spreadsheets: RFC 4180, in UTF-8 with a byte order mark. They are streamed,
//! so that no node holds a whole file.

use std::borrow::Cow;
use std::io;
use std::time::{Duration, Instant};

use axum::body::Body;
use axum::http::{HeaderMap, HeaderValue, header};
use axum::response::Response;
use boxoffice_ledger::ids::UserId;
use boxoffice_ledger::money::{Decimal, Money};
use boxoffice_ledger::time::Timestamp;
use bytes::Bytes;
use futures::{StreamExt, stream};

use super::response::with_media_type;
use crate::backend::{Context, EventView, Found, Freshness, People};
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

/// The columns of an export of records with the id `I`.
pub struct Table<I> {
    /// For the name of the file.
    pub name: &'static str,
    pub header: &'static [&'static str],
    /// The account whose name a record shows.
    pub user: fn(&Found<I>, I) -> Option<UserId>,
    pub row: fn(&Found<I>, I, &People, &Cells) -> Option<Row>,
}

/// One cell for each column.
pub type Row = Vec<String>;

/// Formats amounts and times for the cells of an event's export.
pub struct Cells(EventView);

impl Cells {
    /// Such as `25.00` or `-25.00`.
    pub fn amount(&self, amount: impl Into<i128>) -> String {
        let amount: i128 = amount.into();
        let digits = Decimal(Money {
            amount: amount.unsigned_abs() as u64,
            currency: self.0.event.terms.currency,
        });
        format!("{}{digits}", if amount < 0 { "-" } else { "" })
    }

    /// The time at the venue, such as `2031-05-01 19:30:00`.
    pub fn time(&self, at: Timestamp) -> String {
        crate::zones::local(at, self.0.event.past_zone_at(at).unwrap_or(&self.0.venue.time_zone))
            .strftime("%Y-%m-%d %H:%M:%S")
            .to_string()
    }
}

/// Whether the client asks for CSV.
pub fn is_wanted(headers: &HeaderMap) -> bool {
    let accepted =
        headers.get(header::ACCEPT).and_then(|value| value.to_str().ok()).unwrap_or_default();
    accepted
        .split([',', ';'])
        .next()
        .is_some_and(|first| first.trim().eq_ignore_ascii_case("text/csv"))
}

/// Streams all records that were found. After a failure on the way, the response is aborted, so
/// that it is not taken as complete.
pub fn response<I: Copy + Send + Sync + 'static>(
    app: App,
    cx: Context,
    found: Found<I>,
    table: &'static Table<I>,
) -> Response {
    let file = format!("attachment; filename=\"{}-{}.csv\"", table.name, found.event.event.id);
    let header = line(table.header.iter().copied());
    let first =
        stream::iter([Ok(Bytes::from_static("\u{feff}".as_bytes())), header.map(Bytes::from)]);
    let rows = stream::try_unfold((app, found, 0), move |(app, found, from)| async move {
        let Some(ids) = found.ids.get(from..).and_then(|rest| rest.chunks(ROWS).next()) else {
            return Ok(None);
        };
        let users = ids.iter().filter_map(|&id| (table.user)(&found, id)).collect();
        // The first piece brings this node's accounts up to date.
        let freshness = if from == 0 { cx.freshness } else { Freshness::Local };
        let people = app
            .backend
            .people(Context { deadline: Instant::now() + PIECE_TIME, freshness, ..cx }, users)
            .await;
        let people = people.map_err(|failure| {
            io::Error::other(format!("failed to load names for an export: {failure:?}"))
        })?;
        let begun = Instant::now();
        let bytes = piece(&found, ids, &people, table)?;
        tokio::time::sleep(begun.elapsed().saturating_mul(PAUSE_FACTOR).min(PAUSE_MAX)).await;
        Ok::<_, io::Error>(Some((bytes, (app, found, from + ROWS))))
    });
    let mut response =
        with_media_type("text/csv; charset=utf-8", Body::from_stream(first.chain(rows)));
    response.headers_mut().extend(
        HeaderValue::from_str(&file).ok().map(|value| (header::CONTENT_DISPOSITION, value)),
    );
    response
}

fn piece<I: Copy>(
    found: &Found<I>,
    ids: &[I],
    people: &People,
    table: &Table<I>,
) -> io::Result<Bytes> {
    let cells = Cells(found.event.clone());
    let mut writer = writer();
    for row in ids.iter().filter_map(|&id| (table.row)(found, id, people, &cells)) {
        writer.write_record(row.iter().map(|cell| escape_formula(cell).into_owned()))?;
    }
    writer.into_inner().map(Bytes::from).map_err(|error| error.into_error())
}

fn line<'a>(cells: impl Iterator<Item = &'a str>) -> io::Result<Vec<u8>> {
    let mut writer = writer();
    writer.write_record(cells)?;
    writer.into_inner().map_err(|error| error.into_error())
}

fn writer() -> csv::Writer<Vec<u8>> {
    csv::WriterBuilder::new().terminator(csv::Terminator::CRLF).from_writer(Vec::new())
}

/// Puts an apostrophe before text that a spreadsheet would run as a formula: buyers choose their
/// names. Spreadsheets in many countries split cells at semicolons, so each part between them
/// counts as a cell.
fn escape_formula(cell: &str) -> Cow<'_, str> {
    let is_formula = |part: &str| part.trim_start_matches([' ', '"']).starts_with(FORMULA);
    let is_number = cell
        .strip_prefix('-')
        .is_some_and(|rest| rest.bytes().all(|byte| byte.is_ascii_digit() || byte == b'.'));
    if is_number || !cell.split(';').any(is_formula) {
        return cell.into();
    }
    let parts: Vec<String> = cell
        .split(';')
        .map(|part| if is_formula(part) { format!("'{part}") } else { part.to_owned() })
        .collect();
    parts.join(";").into()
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
            assert_eq!(escape_formula(cell), expected);
        }
    }
}
