//! The rows of a CSV file, in any encoding and with any separator.

use std::collections::BTreeMap;
use std::io::Read;

use csv::ByteRecord;

use super::{CELLS_MAX, File, ROW_BYTES_MAX, Row, SAMPLE_ROWS, TEXT_BYTES_MAX};
use crate::message::{Message, Reason};
use crate::{formulas, text};

/// The bytes that are decoded at a time.
const PIECE_BYTES: usize = 64 * 1024;
/// Of equally good separators, the last is used.
const SEPARATORS: [u8; 4] = *b"|,;\t";
/// The separator of a list with one column. No text contains it.
const NO_SEPARATOR: u8 = 0;

#[derive(Debug)]
pub struct Delimited {
    /// With `\n` for every line break.
    text: String,
    separator: u8,
}

impl Delimited {
    pub fn open(
        file: File<'_>,
        headings: &impl Fn(&Row) -> usize,
        warnings: &mut Vec<Message>,
    ) -> Result<Self, Message> {
        let mut text = text_of(file, warnings)?;
        // Excel's line "sep=;" names the separator. An empty line takes its place, so that the
        // numbers of the others stay right.
        let separator = match *text.as_bytes() {
            [b's' | b'S', b'e' | b'E', b'p' | b'P', b'=', separator, b'\n', ..] => {
                text.drain(..5);
                separator
            }
            _ => separator_of(&text, headings),
        };
        Ok(Self { text, separator })
    }

    /// The memory that the file takes.
    pub fn bytes(&self) -> usize {
        self.text.len()
    }

    /// The rows that are not empty. An error is the last item.
    pub fn rows(&self) -> impl Iterator<Item = Result<Row, Message>> {
        records(&self.text, self.separator).map(|(row, fault)| fault.map_or(Ok(row), Err))
    }
}

/// Decodes and cleans a file piece by piece, so that there is only one copy of it.
fn text_of(file: File<'_>, warnings: &mut Vec<Message>) -> Result<String, Message> {
    let encoding = text::encoding_of(file.bytes, file.charset);
    let mut decoder = encoding.new_decoder();
    let mut text = String::with_capacity(file.bytes.len());
    let mut piece = String::with_capacity(PIECE_BYTES);
    let mut rest = file.bytes;
    let mut is_after_return = false;
    loop {
        piece.clear();
        let (result, read, _) = decoder.decode_to_string(rest, &mut piece, true);
        rest = &rest[read..];
        // Joined files have a byte order mark each, and old programs end a file with Ctrl-Z.
        let clean = piece.replace(['\u{feff}', '\u{1a}'], "");
        let new = clean.strip_prefix('\n').filter(|_| is_after_return).unwrap_or(&clean);
        text.push_str(&new.replace("\r\n", "\n").replace('\r', "\n"));
        is_after_return = clean.ends_with('\r');
        if text.len() > TEXT_BYTES_MAX {
            return Err(Message::new(Reason::TooLarge));
        }
        if result == encoding_rs::CoderResult::InputEmpty {
            break;
        }
    }

    if text.contains('\0') {
        return Err(Message::new(Reason::NotText));
    }
    if file.charset.is_none() && !encoding.name().starts_with("UTF") {
        warnings.push(Message::new(Reason::OtherEncoding).other(encoding.name()));
    }
    if text.contains(char::REPLACEMENT_CHARACTER) {
        warnings.push(Message::new(Reason::LostCharacters));
    }
    Ok(text)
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

/// The rows that are not empty, up to the first that has a fault.
fn records(text: &str, separator: u8) -> impl Iterator<Item = (Row, Option<Message>)> {
    let mut reader = csv::ReaderBuilder::new()
        .delimiter(separator)
        .has_headers(false)
        .flexible(true)
        .from_reader(text.as_bytes().take(0));
    let mut cells = ByteRecord::new();
    let mut has_failed = false;
    let next = move || {
        // The reader's position is before the empty lines that it will skip.
        let rest = &text.as_bytes()[reader.position().byte() as usize..];
        let skipped = rest.iter().take_while(|&&byte| byte == b'\n').count();
        let line = reader.position().line() + skipped as u64;
        let start = reader.position().byte() as usize + skipped;
        // For the reader, the file ends where this row becomes too long.
        reader.get_mut().set_limit((skipped + ROW_BYTES_MAX + 1) as u64);
        // Reading cannot fail: the text is in memory, and records may have any length.
        if has_failed || !reader.read_byte_record(&mut cells).ok()? {
            return None;
        }

        let end = reader.position().byte() as usize;
        let written = &text.as_bytes()[start..end];
        let texts = cells.iter().map(|cell| unquoted(str::from_utf8(cell).unwrap_or_default()));
        let row = Row::new(line, texts.map(formulas::unescape));
        let is_long = written.len() > ROW_BYTES_MAX;
        let fault = match () {
            () if row.width() > CELLS_MAX => {
                Some(Message::new(Reason::TooManyCells).other(CELLS_MAX))
            }
            () if (is_long || end == text.len()) && has_open_quote(&cells, written) => {
                Some(Message::new(Reason::OpenQuote))
            }
            () => is_long.then(|| Message::new(Reason::LongLine).other(ROW_BYTES_MAX)),
        };
        has_failed = fault.is_some();
        Some((row, fault.map(|fault| fault.at(line))))
    };
    std::iter::from_fn(next).filter(|(row, fault)| row.width() > 0 || fault.is_some())
}

/// Whether a row has swallowed the lines after it.
fn has_open_quote(cells: &ByteRecord, written: &[u8]) -> bool {
    cells.iter().any(|cell| cell.trim_ascii().contains(&b'\n'))
        && written.iter().filter(|&&byte| byte == b'"').count() % 2 == 1
}

/// After a space, the CSV reader leaves the quotation marks of a cell in.
fn unquoted(cell: &str) -> &str {
    let quoted = || cell.trim().strip_prefix('"')?.strip_suffix('"');
    let inner = cell.starts_with(' ').then(quoted).flatten();
    inner.filter(|inner| !inner.contains('"')).unwrap_or(cell)
}
