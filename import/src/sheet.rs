//! Reads any list that staff bring, as people and spreadsheets save it: as a workbook, in any
//! encoding, with any separator, with empty rows, and with a title above its header. Callers only
//! know their columns.
//!
//! A `Source` gives the rows one by one, as often as a caller needs. Only `Source::keep` holds
//! many of them, and it counts them while it reads.

mod delimited;
mod shown;
#[cfg(test)]
mod tests;
mod workbook;

use std::sync::Arc;

use unicode_normalization::{UnicodeNormalization, is_nfc};

use crate::UPLOAD_BYTES_MAX;
use crate::message::{Message, Reason, quoted};
use crate::text::{Encoding, one_line};
use delimited::Delimited;
use workbook::Workbook;

/// Most rows that a caller uses, without the header.
pub(crate) const ROWS_MAX: usize = 100_000;
/// Most cells of a row, without the empty ones at its end.
const CELLS_MAX: usize = 500;
/// Most bytes of a row.
const ROW_BYTES_MAX: usize = 1024 * 1024;
/// Most bytes of a file's text. In UTF-8, Cyrillic takes twice the bytes of Windows-1251.
const TEXT_BYTES_MAX: usize = 2 * crate::sold::FILE_BYTES_MAX;
/// Most memory for the text of a file and the rows that are kept, in bytes. It is enough for the
/// largest file with 150 cells in each of [`ROWS_MAX`] rows.
const MEMORY_MAX: usize = 160 * 1024 * 1024;
/// The rows that decide the separator, and among which the header is.
pub(crate) const SAMPLE_ROWS: usize = 50;

/// A file as it was sent.
#[derive(Clone, Copy)]
pub struct File<'a> {
    pub bytes: &'a [u8],
    /// The encoding that its sender has stated.
    pub charset: Option<&'static Encoding>,
    /// The name of the sheet to read, if the file is a workbook.
    pub sheet: Option<&'a str>,
}

impl<'a> From<&'a [u8]> for File<'a> {
    fn from(bytes: &'a [u8]) -> Self {
        Self { bytes, charset: None, sheet: None }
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

/// A row that has some text. Its cells are trimmed and in one Unicode form, and line breaks in them
/// are `\n`.
#[derive(Clone, Debug)]
pub struct Row {
    /// The line of the file on which it begins, from 1.
    pub line: u64,
    /// All cells, without separators.
    text: Box<str>,
    /// Where each cell ends in `text`.
    ends: Box<[u32]>,
}

impl Row {
    pub fn new(line: u64, cells: impl IntoIterator<Item = impl AsRef<str>>) -> Self {
        let mut text = String::new();
        let mut ends = Vec::new();
        let mut width = 0;
        for cell in cells {
            let cell = cell.as_ref().trim();
            if cell.is_ascii() || is_nfc(cell) {
                text.push_str(cell);
            } else {
                text.extend(cell.nfc());
            }
            ends.push(text.len() as u32);
            if !cell.is_empty() {
                width = ends.len();
            }
        }
        Self { line, text: text.as_str().into(), ends: ends[..width].into() }
    }

    /// Empty if the row is shorter.
    pub fn cell(&self, index: usize) -> &str {
        let Some(&end) = self.ends.get(index) else { return "" };
        let start = index.checked_sub(1).map_or(0, |before| self.ends[before]);
        &self.text[start as usize..end as usize]
    }

    /// The cells up to the last that is not empty.
    pub fn cells(&self) -> impl Iterator<Item = &str> {
        (0..self.width()).map(|index| self.cell(index))
    }

    /// The number of [`Row::cells`].
    pub fn width(&self) -> usize {
        self.ends.len()
    }

    /// The number of cells that are not empty.
    pub fn filled(&self) -> usize {
        self.cells().filter(|cell| !cell.is_empty()).count()
    }

    /// The cells as the headings in messages.
    pub(crate) fn headings(&self) -> Vec<Arc<str>> {
        self.cells().map(|cell| one_line(quoted(cell)).into()).collect()
    }

    fn has_cells_of(&self, other: &Self) -> bool {
        self.text == other.text && self.ends == other.ends
    }
}

/// A file whose rows can be read.
#[derive(Debug)]
pub(crate) enum Source {
    Delimited(Delimited),
    Workbook(Workbook),
}

impl Source {
    /// Also returns the beginning of the list: its header, and the first rows below it. `headings`
    /// counts the cells of a row that name a column which the caller knows. The header is the first
    /// row with the most of them. There is none if no row has any.
    ///
    /// # Errors
    /// If the file is no list, is too large, or has several sheets that fit. Those of
    /// [`Source::rows`] for its first rows.
    pub fn open(
        file: File<'_>,
        bytes_max: usize,
        headings: impl Fn(&Row) -> usize,
    ) -> Result<(Self, Sheet), Message> {
        if file.bytes.len() > bytes_max {
            return Err(Message::new(Reason::TooLarge));
        }
        let mut warnings = Vec::new();
        let source = if Workbook::is_one(file.bytes) {
            Self::Workbook(Workbook::open(file, &headings, &mut warnings)?)
        } else {
            Self::Delimited(Delimited::open(file, &headings, &mut warnings)?)
        };
        let rows = source.keep(source.rows(None).take(SAMPLE_ROWS), SAMPLE_ROWS)?;
        let header = header_in(&rows, &headings);
        let mut start = Sheet { header: None, rows, warnings };
        if let Some(index) = header {
            start.take_header(index);
        }
        Ok((source, start))
    }

    /// The rows below a header, without empty ones and repetitions of the header.
    ///
    /// # Errors
    /// In place of a row that is too long, or has a quotation mark that is never closed.
    pub fn rows(&self, header: Option<&Row>) -> impl Iterator<Item = Result<Row, Message>> {
        let is_below = move |row: &Row| {
            header.is_none_or(|header| row.line > header.line && !row.has_cells_of(header))
        };
        let all: Box<dyn Iterator<Item = _>> = match self {
            Self::Delimited(file) => Box::new(file.rows()),
            Self::Workbook(sheet) => Box::new(sheet.rows().map(Ok)),
        };
        all.filter(move |row| row.as_ref().map_or(true, is_below))
    }

    /// Collects rows.
    ///
    /// # Errors
    /// The first among them. If there are more than `rows_max`, or they take too much memory.
    pub fn keep(
        &self,
        rows: impl Iterator<Item = Result<Row, Message>>,
        rows_max: usize,
    ) -> Result<Vec<Row>, Message> {
        let mut kept = Vec::new();
        let mut bytes = match self {
            Self::Delimited(file) => file.bytes(),
            Self::Workbook(sheet) => sheet.bytes(),
        };
        for row in rows {
            let row = row?;
            bytes += row.text.len() + size_of_val(&*row.ends);
            if kept.len() == rows_max {
                return Err(too_many_rows());
            }
            if bytes > MEMORY_MAX {
                return Err(Message::new(Reason::TooLarge));
            }
            kept.push(row);
        }
        Ok(kept)
    }
}

pub(crate) fn too_many_rows() -> Message {
    Message::new(Reason::TooManyRows).other(ROWS_MAX)
}

/// Reads a whole list with at most `rows_max` rows below its header.
///
/// # Errors
/// Those of [`Source`].
pub(crate) fn read(
    file: File<'_>,
    rows_max: usize,
    headings: impl Fn(&Row) -> usize,
) -> Result<Sheet, Message> {
    let (source, start) = Source::open(file, UPLOAD_BYTES_MAX, headings)?;
    let rows = source.keep(source.rows(start.header.as_ref()), rows_max)?;
    Ok(Sheet { rows, ..start })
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
        self.rows.retain(|row| !row.has_cells_of(&header));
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

fn header_in(rows: &[Row], headings: &impl Fn(&Row) -> usize) -> Option<usize> {
    let counts = rows.iter().take(SAMPLE_ROWS).map(headings).enumerate();
    counts.rev().filter(|(_, count)| *count > 0).max_by_key(|(_, count)| *count).map(|(at, _)| at)
}
