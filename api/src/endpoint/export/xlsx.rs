//! Writes an export as a workbook, piece by piece. Its cells have types, so a spreadsheet keeps the
//! zeros of `00742`, and runs no text as a formula.

use std::collections::BTreeMap;
use std::io;
use std::sync::Arc;

use bytes::Bytes;
use jiff::civil::DateTime;
use parking_lot::Mutex;
use rust_xlsxwriter::{ExcelDateTime, Format, Workbook, XlsxError};

use super::{Cell, Row};

pub const MEDIA_TYPE: &str = "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet";

/// The rows of a worksheet.
pub const ROWS_MAX: usize = 1_048_576;

/// In characters. A narrower column would show `###` for a time.
const COLUMN_WIDTH: u8 = 20;

/// The bytes that the library has written, until they are sent.
#[derive(Clone, Default)]
struct Pending(Arc<Mutex<Vec<u8>>>);

impl io::Write for Pending {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        self.0.lock().write(bytes)
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

impl Pending {
    fn take(&self) -> Bytes {
        std::mem::take(&mut *self.0.lock()).into()
    }
}

pub struct Writer {
    book: Workbook,
    pending: Pending,
    /// The number of rows so far.
    rows: u32,
    /// The formats of numbers and times, by their patterns.
    formats: BTreeMap<String, Format>,
}

impl Writer {
    pub fn new(titles: &[String]) -> Result<Self, XlsxError> {
        let pending = Pending::default();
        let mut book = Workbook::new();
        book.save_to_writer_start(pending.clone())?;
        let sheet = book.add_worksheet_with_streaming()?;
        for (column, _) in (0..).zip(titles) {
            sheet.set_column_width(column, COLUMN_WIDTH)?;
        }
        sheet.set_freeze_panes(1, 0)?;
        sheet.write_row_with_format(0, 0, titles, &Format::new().set_bold())?;
        Ok(Self { book, pending, rows: 1, formats: BTreeMap::new() })
    }

    /// Returns what can be sent by now, which may be nothing.
    pub fn write(&mut self, rows: impl Iterator<Item = Row>) -> Result<Bytes, XlsxError> {
        let sheet = self.book.worksheet_from_index(0)?;
        for row in rows {
            for (column, cell) in (0..).zip(row) {
                let (number, pattern) = match cell {
                    Cell::Text(text) | Cell::Verbatim(text) => {
                        sheet.write_string(self.rows, column, text)?;
                        continue;
                    }
                    Cell::Number(digits) => number(&digits),
                    Cell::Time(at) => (serial(at)?, "yyyy-mm-dd hh:mm:ss".to_owned()),
                    Cell::Start(at) => (serial(at)?, "yyyy-mm-dd hh:mm".to_owned()),
                };
                let format = self.formats.entry(pattern);
                let format = format.or_insert_with_key(|key| Format::new().set_num_format(key));
                sheet.write_number_with_format(self.rows, column, number, format)?;
            }
            self.rows += 1;
        }
        Ok(self.pending.take())
    }

    /// Returns the rest of the file.
    pub fn finish(&mut self) -> Result<Bytes, XlsxError> {
        self.book.save_to_writer_finish()?;
        Ok(self.pending.take())
    }
}

/// Whether the writer has failed because a text is too long for a cell.
pub fn is_long_text(error: &io::Error) -> bool {
    let cause = error.get_ref().and_then(|cause| cause.downcast_ref::<XlsxError>());
    matches!(cause, Some(XlsxError::MaxStringLengthExceeded))
}

/// The value of a [`Cell::Number`], and the pattern that shows it with the same digits.
fn number(text: &str) -> (f64, String) {
    let (digits, exponent, sign) = match text.strip_suffix('%') {
        Some(digits) => (digits, -2, "%"),
        None => (text, 0, ""),
    };
    let decimals = digits.split_once('.').map(|(_, part)| format!(".{}", "0".repeat(part.len())));
    let value = format!("{digits}e{exponent}").parse().unwrap_or(f64::NAN);
    (value, format!("0{}{sign}", decimals.unwrap_or_default()))
}

/// A time as spreadsheets count it.
fn serial(at: DateTime) -> Result<f64, XlsxError> {
    let [month, day, hour, minute, second] =
        [at.month(), at.day(), at.hour(), at.minute(), at.second()].map(i8::unsigned_abs);
    let date = ExcelDateTime::from_ymd(at.year().unsigned_abs(), month, day)?;
    Ok(date.and_hms(hour.into(), minute, second)?.to_excel())
}

#[cfg(test)]
mod tests {
    use std::io::Read;

    use super::*;

    /// The XML of the only worksheet. In a ZIP archive, the data of a file follows its name.
    fn worksheet(file: &[u8]) -> String {
        let name = b"xl/worksheets/sheet1.xml";
        let at = file.windows(name.len()).position(|part| part == name).unwrap();
        let extra = usize::from(u16::from_le_bytes([file[at - 2], file[at - 1]]));
        let mut xml = String::new();
        let data = &file[at + name.len() + extra..];
        flate2::read::DeflateDecoder::new(data).read_to_string(&mut xml).unwrap();
        xml
    }

    #[test]
    fn texts_numbers_and_times_keep_their_types() {
        let mut writer = Writer::new(&["a".to_owned()]).unwrap();
        let texts = ["00742", "+49 171", "=1+1", "<r>x</r>"].map(Cell::from).to_vec();
        let others = vec![
            Cell::Number("-25.50".into()),
            Cell::Number("7%".into()),
            Cell::Start(jiff::civil::datetime(2031, 5, 1, 18, 0, 0, 0)),
        ];
        let pieces = [
            writer.write([texts].into_iter()),
            writer.write([others].into_iter()),
            writer.finish(),
        ];
        let xml = worksheet(&pieces.map(Result::unwrap).concat());
        for part in [
            "<t>00742</t>",
            "<t>+49 171</t>",
            "<t>=1+1</t>",
            "<t>&lt;r&gt;x&lt;/r&gt;</t>",
            "<v>-25.5</v>",
            "<v>0.07</v>",
            "<v>47969.75</v>",
        ] {
            assert!(xml.contains(part), "{part}: {xml}");
        }
        assert_eq!([number("-25.50").1, number("8.875%").1], ["0.00", "0.000%"]);
    }
}
