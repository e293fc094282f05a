//! Lists in workbooks.

use std::io::{Cursor, Write};

use rust_xlsxwriter::{ExcelDateTime, Format, Workbook};
use zip::write::{SimpleFileOptions, ZipWriter};

use super::*;
use crate::listings::{self, Options};

/// A workbook with these sheets, whose cells are the texts between semicolons.
fn workbook(sheets: &[(&str, &str)]) -> Vec<u8> {
    let mut book = Workbook::new();
    for (name, rows) in sheets {
        let sheet = book.add_worksheet().set_name(name.trim_start_matches('_')).unwrap();
        sheet.set_hidden(name.starts_with('_'));
        for (row, cells) in (0..).zip(rows.split('\n')) {
            sheet.write_row(row, 0, cells.split(';')).unwrap();
        }
    }
    book.save_to_buffer().unwrap()
}

fn lines(file: File<'_>) -> Result<Vec<(u64, String)>, Message> {
    let rows = read(file, ROWS_MAX, known)?.rows;
    Ok(rows.iter().map(|row| (row.line, Vec::from_iter(row.cells()).join(";"))).collect())
}

#[test]
fn a_sheet_gives_the_rows_of_its_csv_file() {
    let list = "Friends\n\n;Name;;Town\n; Hélène ;;Tromsø\n;;;\n;Name;;Town\n;;007\nLee, Ann";
    let book = workbook(&[("Friends", list), ("Empty", ""), ("_Hidden", "Name;Town\nBo;Ulm")]);
    let expected = [(4, ";Hélène;;Tromsø"), (7, ";;007"), (8, "Lee, Ann")];
    let expected = Vec::from(expected.map(|(line, text)| (line, text.to_owned())));
    assert_eq!(lines(book[..].into()), Ok(expected.clone()));
    assert_eq!(lines(list.as_bytes().into()), Ok(expected));
    assert_eq!(read(book[..].into(), ROWS_MAX, known).unwrap().warnings, []);
}

#[test]
fn a_number_keeps_what_its_format_means() {
    let may_day = ExcelDateTime::from_ymd(2031, 5, 1).unwrap().to_excel();
    let cases = [
        (7001.0, "General", "7001"),
        (20.5, "General", "20.5"),
        (0.1 + 0.2, "General", "0.3"),
        (1234.5, "#,##0.00", "1234.50"),
        (20.5, "0", "20.5"),
        (12.3449, "0.00", "12.34"),
        (1.125, "General", "1.1250"),
        (4_417_290_031.0, "000000000000", "004417290031"),
        (700_290_020_017_002.0, "General", "700290020017002"),
        (7.002_900_200_17e19, "0", "7.00290020017E+19"),
        (0.07, "0%", "7%"),
        (0.077, "0.0%", "7.7%"),
        (25.0, "#,##0.00\\ [$€-407];[Red]-#,##0.00", "25 €"),
        (25.5, "[$CHF] 0.00", "25.50 CHF"),
        (25.5, "\"£\"#,##0.00", "25.50 £"),
        (may_day, "dd/mm/yy", "2031-05-01"),
        (may_day, "m/d/yy h:mm", "2031-05-01 00:00"),
        (may_day + 19.5 / 24.0, "d. mmmm yyyy", "2031-05-01 19:30"),
        (may_day + 19.5 / 24.0 - 1e-6, "m/d/yy h:mm AM/PM", "2031-05-01 19:30"),
        (may_day - 1e-6, "m/d/yy h:mm", "2031-05-01 00:00"),
        (19.5 / 24.0, "h:mm AM/PM", "19:30"),
    ];
    let mut book = Workbook::new();
    let sheet = book.add_worksheet();
    for (row, (value, format, _)) in (0..).zip(cases) {
        sheet.write_with_format(row, 0, value, &Format::new().set_num_format(format)).unwrap();
    }
    let rows = lines(book.save_to_buffer().unwrap()[..].into()).unwrap();
    let texts = Vec::from_iter(rows.iter().map(|(_, text)| text.as_str()));
    assert_eq!(texts, cases.map(|(.., text)| text));
}

#[test]
fn a_season_with_typed_cells_is_the_season_of_its_csv_file() {
    let header = "Name;Date;Time;Venue;City;Time zone;Price;Tax";
    let file = format!("{header}\nJazz;2031-05-01;19:30;Hall;Bonn;Europe/Berlin;25,50 €;7%");
    let mut book = Workbook::new();
    let sheet = book.add_worksheet();
    sheet.write_row(0, 0, header.split(';')).unwrap();
    sheet.write_row(1, 0, ["Jazz", "", "", "Hall", "Bonn", "Europe/Berlin"]).unwrap();
    let day = ExcelDateTime::from_ymd(2031, 5, 1).unwrap().to_excel();
    for (column, value, format) in
        [(1, day, "mm/dd/yy"), (2, 0.8125, "h:mm"), (6, 25.5, "0.00 \"€\""), (7, 0.07, "0%")]
    {
        sheet.write_with_format(1, column, value, &Format::new().set_num_format(format)).unwrap();
    }
    let season = |bytes: &[u8]| listings::read(bytes.into(), &Options::default()).unwrap();
    let found = season(&book.save_to_buffer().unwrap());
    assert_eq!((found.listings.len(), &found), (1, &season(file.as_bytes())));
}

#[test]
fn the_sheet_that_fits_is_used_and_staff_choose_between_equal_ones() {
    let [friday, saturday] = [("Friday", "Name;Town\nAda;Bonn"), ("Sat 2", "Name;Town\nBo;Ulm")];
    let sums = ("Sums", "Name;Sum\nAll;2");
    let book = workbook(&[sums, friday]);
    let sheet = read(book[..].into(), ROWS_MAX, known).unwrap();
    let used = Message::new(Reason::SheetUsed).value("Friday").other("Sums / Friday");
    assert_eq!((sheet.rows[0].cell(0), &sheet.warnings[..]), ("Ada", &[used][..]));

    let book = workbook(&[sums, friday, saturday]);
    let with = |sheet| lines(File { sheet, ..book[..].into() });
    let refusal = |reason| Message::new(reason).other("Sums / Friday / Sat 2");
    assert_eq!(with(None), Err(refusal(Reason::SeveralSheets)));
    assert_eq!(with(Some("sat 2")), Ok(vec![(2, "Bo;Ulm".into())]));
    assert_eq!(with(Some("Sunday")), Err(refusal(Reason::NoSuchSheet).value("Sunday")));
}

#[test]
fn a_workbook_that_cannot_be_read_is_refused_with_the_cause() {
    let archive = |name: &str, piece: &[u8], count| {
        let mut archive = ZipWriter::new(Cursor::new(Vec::new()));
        let plain = SimpleFileOptions::default().compression_method(zip::CompressionMethod::Stored);
        archive.start_file(name, plain).unwrap();
        archive.write_all(&piece.repeat(count)).unwrap();
        archive.finish().unwrap().into_inner()
    };
    let whole = workbook(&[("List", "Name;Town\nAda;Bonn")]);
    let wide = format!("Name;Town\n{}x", ";".repeat(CELLS_MAX));
    let long = format!("Name;Town\n{}", format!("{};", "x".repeat(30_000)).repeat(40));
    for (file, reason) in [
        (whole[..whole.len() / 2].to_vec(), Reason::Workbook),
        (archive("content.xml", b"<office:document-content/>", 1), Reason::Workbook),
        (archive("xl/styles.xml", b"<xf/>", 300_000), Reason::TooLarge),
        (archive("xl/worksheets/sheet1.xml", b"x", 3 << 20), Reason::TooLarge),
        (workbook(&[("List", &wide)]), Reason::TooManyCells),
        (workbook(&[("List", &long)]), Reason::LongLine),
        (workbook(&[("One", ""), ("Two", "")]), Reason::NoRows),
    ] {
        assert_eq!(lines(file[..].into()).map_err(|error| error.reason), Err(reason));
    }
}
