//! Reads any list that staff bring, as people and spreadsheets save it: in any encoding, with any
//! separator, with empty rows, and with a title above its header. Callers only know their columns.

#[cfg(test)]
mod tests;

use std::collections::BTreeMap;

use csv::StringRecord;
use unicode_normalization::UnicodeNormalization;

use crate::UPLOAD_BYTES_MAX;
use crate::message::{Message, Reason};
use crate::text::{self, Encoding};

/// Most rows of a file. It bounds the memory for a hostile one.
const ROWS_MAX: usize = 100_000;
/// Most cells of a row, without the empty ones at its end.
const CELLS_MAX: usize = 500;
/// The rows that decide the separator, and among which the header is.
const SAMPLE_ROWS: usize = 50;
/// Of equally good separators, the last is used.
const SEPARATORS: [u8; 4] = *b"|,;\t";
/// The separator of a list with one column. No text contains it.
const NO_SEPARATOR: u8 = 0;
/// The first bytes of ZIP archives (.xlsx, .ods, .numbers), and of .xls files.
const WORKBOOKS: [&[u8]; 2] = [b"PK\x03\x04", b"\xD0\xCF\x11\xE0"];

/// A file as it was sent.
#[derive(Clone, Copy)]
pub struct File<'a> {
    pub bytes: &'a [u8],
    /// The encoding that its sender has stated.
    pub charset: Option<&'static Encoding>,
}

impl<'a> From<&'a [u8]> for File<'a> {
    fn from(bytes: &'a [u8]) -> Self {
        Self { bytes, charset: None }
    }
}

/// The content of a list.
#[derive(Debug)]
pub struct Sheet {
    pub header: Option<Row>,
    /// The rows below the header, without empty ones and repetitions of the header.
    pub rows: Vec<Row>,
    pub warnings: Vec<Message>,
}

/// A row that has some text. Its cells are trimmed, and line breaks in them are `\n`.
#[derive(Clone, Debug)]
pub struct Row {
    /// The line of the file on which it begins, from 1.
    pub line: u64,
    cells: StringRecord,
}

impl Row {
    pub fn new<'a>(line: u64, cells: impl IntoIterator<Item = &'a str>) -> Self {
        let mut cells = Vec::from_iter(cells.into_iter().map(unpadded));
        cells.truncate(cells.iter().rposition(|cell| !cell.is_empty()).map_or(0, |last| last + 1));
        Self { line, cells: cells.into() }
    }

    /// Empty if the row is shorter.
    pub fn cell(&self, index: usize) -> &str {
        self.cells.get(index).unwrap_or_default()
    }

    /// The cells up to the last that is not empty.
    pub fn cells(&self) -> impl Iterator<Item = &str> {
        self.cells.iter()
    }

    /// The number of [`Row::cells`].
    pub fn width(&self) -> usize {
        self.cells.len()
    }

    /// The number of cells that are not empty.
    pub fn filled(&self) -> usize {
        self.cells().filter(|cell| !cell.is_empty()).count()
    }
}

/// Reads a list. `headings` counts the cells of a row that name a column which the caller knows.
/// The header is the first row with the most of them. There is none if no row has any.
///
/// # Errors
/// If the file is no text, is too large, or has a quotation mark that is never closed.
pub fn read(file: File<'_>, headings: impl Fn(&Row) -> usize) -> Result<Sheet, Message> {
    read_up_to(file, UPLOAD_BYTES_MAX, headings)
}

/// Like [`read`], for a list that has its own limit of size.
pub(crate) fn read_up_to(
    file: File<'_>,
    bytes_max: usize,
    headings: impl Fn(&Row) -> usize,
) -> Result<Sheet, Message> {
    if file.bytes.len() > bytes_max {
        return Err(Message::new(Reason::TooLarge));
    }
    let mut warnings = Vec::new();
    let text = text_of(file, &mut warnings)?;
    // Excel's line "sep=;" names the separator. An empty line takes its place, so that the numbers
    // of the others stay right.
    let (separator, text) = match text.as_bytes() {
        [b's' | b'S', b'e' | b'E', b'p' | b'P', b'=', separator, b'\n', ..] => {
            (*separator, &text[5..])
        }
        _ => (separator_of(&text, &headings), text.as_str()),
    };

    let mut rows = Vec::new();
    for (row, _) in records(text, separator) {
        if rows.len() == ROWS_MAX {
            return Err(Message::new(Reason::TooManyRows).other(ROWS_MAX));
        }
        if row.width() > CELLS_MAX {
            return Err(Message::new(Reason::TooManyCells).at(row.line).other(CELLS_MAX));
        }
        rows.push(row);
    }
    if let Some((last, _)) = records(text, separator).last().filter(has_open_quote) {
        return Err(Message::new(Reason::OpenQuote).at(last.line));
    }

    let header = header_in(&rows, &headings);
    let mut sheet = Sheet { header: None, rows, warnings };
    if let Some(index) = header {
        sheet.take_header(index);
    }
    Ok(sheet)
}

impl Sheet {
    /// Makes a row the header, and leaves out what is above it. A row that is as full as the header
    /// may be no title, so it gets a warning.
    pub fn take_header(&mut self, index: usize) {
        let mut above = Vec::from_iter(self.rows.drain(..self.rows.len().min(index + 1)));
        let Some(header) = above.pop() else { return };
        for row in above.iter().filter(|row| row.filled() >= header.filled()).take(SAMPLE_ROWS) {
            let text = Vec::from_iter(row.cells()).join(" ");
            self.warnings.push(Message::new(Reason::AboveHeader).at(row.line).value(&text));
        }
        self.rows.retain(|row| row.cells != header.cells);
        self.header = Some(header);
    }

    /// The index of the fullest of the first rows. It is the likeliest header, if no heading is
    /// known.
    pub(crate) fn fullest_row(&self) -> Option<usize> {
        header_in(&self.rows, &Row::filled)
    }
}

/// The words of a heading, in lower case: "e", "mail" and "address" for "E-Mail address:".
pub fn words(heading: &str) -> impl Iterator<Item = String> {
    let parts = heading.split(|letter: char| !letter.is_alphanumeric());
    parts.filter(|part| !part.is_empty()).map(str::to_lowercase)
}

/// The text in one Unicode form, with `\n` for every line break.
fn text_of(file: File<'_>, warnings: &mut Vec<Message>) -> Result<String, Message> {
    if WORKBOOKS.iter().any(|start| file.bytes.starts_with(start)) {
        return Err(Message::new(Reason::Workbook));
    }
    let (text, encoding) = text::decode(file.bytes, file.charset);
    if text.contains('\0') {
        return Err(Message::new(Reason::NotText));
    }
    if file.charset.is_none() && !encoding.name().starts_with("UTF") {
        warnings.push(Message::new(Reason::OtherEncoding).other(encoding.name()));
    }
    if text.contains(char::REPLACEMENT_CHARACTER) {
        warnings.push(Message::new(Reason::LostCharacters));
    }
    // Joined files have a byte order mark each, and old programs end a file with Ctrl-Z.
    let text = text.replace(['\u{feff}', '\u{1a}'], "");
    Ok(text.replace("\r\n", "\n").replace('\r', "\n").nfc().collect())
}

/// The separator that gives the most headings, and then the most rows of equal length.
fn separator_of(text: &str, headings: &impl Fn(&Row) -> usize) -> u8 {
    let fit = |separator: u8| {
        let sample = records(text, separator).take(SAMPLE_ROWS);
        let rows = Vec::from_iter(sample.map(|(row, _)| row));
        let known = rows.iter().map(headings).max().filter(|&known| known > 1);
        let mut counts = BTreeMap::<usize, usize>::new();
        for row in rows.iter().filter(|row| row.width() > 1) {
            *counts.entry(row.width()).or_default() += 1;
        }
        let split: usize = counts.values().sum();
        // A mark that only a few rows have is part of their text.
        (known.is_some() || split * 2 >= rows.len()).then(|| (known, counts.into_values().max()))
    };
    let fits = SEPARATORS.into_iter().filter_map(|separator| Some((fit(separator)?, separator)));
    fits.max_by_key(|(fit, _)| *fit).map_or(NO_SEPARATOR, |(_, separator)| separator)
}

fn header_in(rows: &[Row], headings: &impl Fn(&Row) -> usize) -> Option<usize> {
    let counts = rows.iter().take(SAMPLE_ROWS).map(headings).enumerate();
    counts.rev().filter(|(_, count)| *count > 0).max_by_key(|(_, count)| *count).map(|(at, _)| at)
}

/// The rows that are not empty, each with the text from its beginning on.
fn records(text: &str, separator: u8) -> impl Iterator<Item = (Row, &str)> {
    let reader = csv::ReaderBuilder::new()
        .delimiter(separator)
        .has_headers(false)
        .flexible(true)
        .from_reader(text.as_bytes());
    // Reading cannot fail: the text is in memory and is UTF-8, and records may have any length.
    reader.into_records().flatten().filter_map(move |cells| {
        let position = cells.position()?;
        let rest = text.get(position.byte() as usize..)?;
        // The reader's position is before the empty lines that it has skipped.
        let skipped = rest.bytes().take_while(|&byte| byte == b'\n').count();
        let row = Row::new(position.line() + skipped as u64, &cells);
        (row.width() > 0).then_some((row, rest))
    })
}

/// Whether the last row has swallowed the lines after it.
fn has_open_quote((last, rest): &(Row, &str)) -> bool {
    last.cells().any(|cell| cell.contains('\n')) && rest.matches('"').count() % 2 == 1
}

/// A cell without the spaces around it. After a space, the CSV reader leaves quotation marks in.
fn unpadded(cell: &str) -> &str {
    let text = cell.trim();
    let quoted = text.strip_prefix('"').and_then(|rest| rest.strip_suffix('"'));
    quoted.filter(|inner| cell.starts_with(' ') && !inner.contains('"')).map_or(text, str::trim)
}
