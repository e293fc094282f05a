//! The rows of one sheet of an `.xlsx` file.

use std::io::{Cursor, Read};

use calamine::{Reader, SheetType, SheetVisible, Xlsx};
use zip::ZipArchive;

use super::shown::push_shown;
use super::{CELLS_MAX, File, ROW_BYTES_MAX, Row, SAMPLE_ROWS, TEXT_BYTES_MAX};
use crate::message::{Message, Reason, quoted};

const MIB: usize = 1024 * 1024;
/// Most bytes of all unpacked parts. 100,000 rows of 60 cells have about 300 MB.
const UNPACKED_BYTES_MAX: usize = 400 * MIB;
/// Most memory for the parts that are read whole: the texts that cells share, and the styles.
const WHOLE_PARTS_BYTES_MAX: usize = 128 * MIB;
/// The ends of the names of those parts, each with the memory that one of its tags can take.
const WHOLE_PARTS: [(&str, usize); 4] =
    [("sharedstrings.xml", 16), ("styles.xml", 512), ("workbook.xml", 128), (".rels", 128)];
const SHEETS_MAX: usize = 200;
/// The last line that a sheet can have.
const LINE_MAX: u32 = 1 << 20;
/// Ends each cell of [`Workbook::text`].
const CELL_END: char = '\u{1f}';

type Book<'a> = Xlsx<Cursor<&'a [u8]>>;

#[derive(Debug, Default)]
pub struct Workbook {
    text: String,
    /// The line of each row that is not empty, and where it begins in `text`.
    starts: Vec<(u32, u32)>,
}

impl Workbook {
    /// Whether a file is a ZIP archive (.xlsx, .ods, .numbers), or an .xls or encrypted file.
    pub fn is_one(bytes: &[u8]) -> bool {
        bytes.starts_with(b"PK\x03\x04") || bytes.starts_with(b"\xD0\xCF\x11\xE0")
    }

    pub fn open(
        file: File<'_>,
        headings: &impl Fn(&Row) -> usize,
        warnings: &mut Vec<Message>,
    ) -> Result<Self, Message> {
        check_unpacked(file.bytes)?;
        let mut book = Xlsx::new(Cursor::new(file.bytes)).map_err(unreadable)?;
        let shown = book.sheets_metadata().iter().filter(|sheet| {
            sheet.typ == SheetType::WorkSheet && sheet.visible == SheetVisible::Visible
        });
        let names = Vec::from_iter(shown.map(|sheet| sheet.name.clone()));
        if names.len() > SHEETS_MAX {
            return Err(Message::new(Reason::TooLarge));
        }

        let name = match (file.sheet, &names[..]) {
            (Some(wanted), _) => {
                let is_it =
                    |name: &&String| name.trim().to_lowercase() == wanted.trim().to_lowercase();
                let missing = || about_sheets(Reason::NoSuchSheet, &names).value(wanted);
                names.iter().find(is_it).ok_or_else(missing)?
            }
            (None, [only]) => only,
            (None, _) => best_sheet(&mut book, &names, headings, warnings)?,
        };
        Self::read(&mut book, name, usize::MAX)
    }

    /// Reads the first `rows_max` rows of a sheet.
    fn read(book: &mut Book<'_>, name: &str, rows_max: usize) -> Result<Self, Message> {
        let mut cells = book.worksheet_cells_reader(name).map_err(unreadable)?;
        let mut sheet = Self::default();
        let mut shown = String::new();
        let mut next_column = 0;
        while let Some((cell, style)) = cells.next_cell_with_style_id().map_err(unreadable)? {
            let format = cells.styles().get(style).and_then(|style| style.number_format.as_ref());
            shown.clear();
            push_shown(&mut shown, cell.get_value(), format);
            if shown.trim().is_empty() {
                continue;
            }

            let (row, column) = cell.get_position();
            let line = row.saturating_add(1);
            let (last_line, mut start) = sheet.starts.last().copied().unwrap_or_default();
            if (line, column) < (last_line, next_column) || line > LINE_MAX {
                return Err(unreadable(()));
            }
            if line > last_line {
                if sheet.starts.len() == rows_max {
                    break;
                }
                (start, next_column) = (sheet.text.len() as u32, 0);
                sheet.starts.push((line, start));
            }

            let bytes = sheet.text.len() + shown.len();
            if column as usize >= CELLS_MAX {
                return Err(Message::new(Reason::TooManyCells).at(line.into()).other(CELLS_MAX));
            } else if bytes - start as usize > ROW_BYTES_MAX {
                return Err(Message::new(Reason::LongLine).at(line.into()).other(ROW_BYTES_MAX));
            } else if bytes > TEXT_BYTES_MAX {
                return Err(Message::new(Reason::TooLarge));
            }
            sheet.text.extend(std::iter::repeat_n(CELL_END, (column - next_column) as usize));
            if shown.contains([CELL_END, '\0', '\r']) {
                shown = shown.replace("\r\n", "\n").replace('\r', "\n");
                shown = shown.replace([CELL_END, '\0'], " ");
            }
            sheet.text.push_str(&shown);
            sheet.text.push(CELL_END);
            next_column = column + 1;
        }
        Ok(sheet)
    }

    /// The memory that the sheet takes.
    pub fn bytes(&self) -> usize {
        self.text.len() + size_of_val(&*self.starts)
    }

    /// The rows that are not empty.
    pub fn rows(&self) -> impl Iterator<Item = Row> {
        let ends = self.starts.iter().skip(1).map(|(_, start)| *start as usize);
        self.starts.iter().zip(ends.chain([self.text.len()])).map(|(&(line, start), end)| {
            Row::new(line.into(), self.text[start as usize..end].split(CELL_END))
        })
    }
}

/// The only sheet with rows, or the one that has clearly more known headings than any other. Two
/// sheets that differ by a column may be two evenings, so staff must choose between those.
fn best_sheet<'a>(
    book: &mut Book<'_>,
    names: &'a [String],
    headings: &impl Fn(&Row) -> usize,
    warnings: &mut Vec<Message>,
) -> Result<&'a String, Message> {
    let mut filled = Vec::new();
    for name in names {
        // A sheet that is no list, such as a wide chart's data, must not refuse the others.
        let start = Workbook::read(book, name, SAMPLE_ROWS);
        let count = start.map_or(Some(0), |start| start.rows().map(|row| headings(&row)).max());
        filled.extend(count.map(|count| (count, name)));
    }
    let about = |reason| about_sheets(reason, filled.iter().map(|(_, name)| *name));
    let mut ranked = filled.clone();
    ranked.sort();
    match ranked[..] {
        [] => Err(Message::new(Reason::NoRows)),
        [(_, only)] => Ok(only),
        [.., (second, _), (most, name)] if 3 * second < 2 * most => {
            warnings.push(about(Reason::SheetUsed).value(name));
            Ok(name)
        }
        _ => Err(about(Reason::SeveralSheets)),
    }
}

/// No name of a sheet has a slash, so the console can split the list again.
fn about_sheets<'a>(reason: Reason, names: impl IntoIterator<Item = &'a String>) -> Message {
    let names = Vec::from_iter(names.into_iter().map(|name| quoted(name)));
    Message { other: names.join(" / "), ..Message::new(reason) }
}

/// Refuses a file that would take too much time or memory. The sizes that an archive states may be
/// false, so each part is unpacked once.
fn check_unpacked(bytes: &[u8]) -> Result<(), Message> {
    let mut archive = ZipArchive::new(Cursor::new(bytes)).map_err(unreadable)?;
    let mut piece = vec![0; 64 * 1024];
    let mut unpacked = 0;
    let mut whole_parts = 0;
    for index in 0..archive.len() {
        let mut part = archive.by_index(index).map_err(unreadable)?;
        let name = String::from_utf8_lossy(part.name_raw()).to_lowercase();
        let whole = WHOLE_PARTS.iter().find(|(end, _)| name.ends_with(end));
        let mut without_tag = 0;
        while let count @ 1.. = part.read(&mut piece).map_err(unreadable)? {
            let piece = &piece[..count];
            unpacked += count;
            without_tag = if piece.contains(&b'<') { 0 } else { without_tag + count };
            if let Some((_, tag_bytes)) = whole {
                whole_parts += count + tag_bytes * piece.iter().filter(|&&at| at == b'<').count();
            }
            let has_long_text = without_tag > 2 * ROW_BYTES_MAX && name.ends_with(".xml");
            if unpacked > UNPACKED_BYTES_MAX || whole_parts > WHOLE_PARTS_BYTES_MAX || has_long_text
            {
                return Err(Message::new(Reason::TooLarge));
            }
        }
    }
    Ok(())
}

fn unreadable<E>(_cause: E) -> Message {
    Message::new(Reason::Workbook)
}
