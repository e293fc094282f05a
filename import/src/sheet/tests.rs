//! One list, saved in many ways.

mod workbooks;

use super::*;

const LIST: &str = "Name;Town;Fee\nHélène;Tromsø;£25\n\"Lee; Ann\";\"Bonn, Beuel\";\n";

fn known(row: &Row) -> usize {
    row.cells().filter(|cell| ["Name", "Town"].contains(cell)).count()
}

fn cells(file: File<'_>) -> Vec<Vec<String>> {
    let sheet = read(file, ROWS_MAX, known).unwrap();
    let rows = sheet.header.iter().chain(&sheet.rows);
    rows.map(|row| row.cells().map(str::to_owned).collect()).collect()
}

#[test]
fn every_way_to_save_a_list_gives_the_same_rows() {
    let expected =
        [&["Name", "Town", "Fee"][..], &["Hélène", "Tromsø", "£25"], &["Lee; Ann", "Bonn, Beuel"]];
    let marked = format!("\u{feff}{LIST}");
    let with = |mark: &str| LIST.replace(';', mark).replace(&format!("Lee{mark}"), "Lee;");
    let files: [Vec<u8>; 15] = [
        LIST.into(),
        marked.encode_utf16().flat_map(u16::to_le_bytes).collect(),
        marked.encode_utf16().flat_map(u16::to_be_bytes).collect(),
        marked.into(),
        LIST.chars().map(|letter| letter as u8).collect(),
        LIST.nfd().collect::<String>().into(),
        LIST.replace('\n', "\r").into(),
        LIST.replace('\n', ";;\r\n;;;;\r\n\r\n").into(),
        with(",").into(),
        with("\t").into(),
        with("|").into(),
        format!("sep=:\r\n{}", with(":")).into(),
        format!("Friends, Romans, 2031;;\nName\n;;\n{LIST}").into(),
        LIST.replace("£25\n", "£25\nName;Town;Fee\n").into(),
        LIST.replace(";Tromsø;", " ; \"Tromsø\" ; ").into(),
    ];
    for (number, file) in files.iter().enumerate() {
        assert_eq!(cells(file[..].into()), expected, "file {number}");
    }
}

#[test]
fn a_stated_encoding_is_used_and_a_detected_one_is_reported() {
    let charset = Encoding::for_label(b"windows-1250");
    assert_eq!(cells(File { bytes: b"Dvo\xF8\xE1k", charset, sheet: None }), [["Dvořák"]]);

    let (russian, ..) = encoding_rs::WINDOWS_1251.encode("Name;Town\nЛебединое озеро;Москва");
    let sheet = read(russian[..].into(), ROWS_MAX, known).unwrap();
    assert_eq!(sheet.rows[0].cell(1), "Москва");
    assert_eq!(sheet.warnings, [Message::new(Reason::OtherEncoding).other("windows-1251")]);
}

#[test]
fn a_list_needs_no_header_and_no_separator() {
    assert_eq!(cells(b"Lee, Ann;17\nBo;18"[..].into()), [["Lee, Ann", "17"], ["Bo", "18"]]);
    assert_eq!(cells(b"Lee, Ann\nBo\nCy"[..].into()), [["Lee, Ann"], ["Bo"], ["Cy"]]);
}

#[test]
fn a_full_row_above_the_header_is_reported() {
    let sheet =
        read(b"Friends\nAda;Bonn\n\nName;Town\nBo;Ulm"[..].into(), ROWS_MAX, known).unwrap();
    assert_eq!(sheet.warnings, [Message::new(Reason::AboveHeader).at(2).value("Ada Bonn")]);
    assert_eq!(sheet.rows[0].line, 5);
}

#[test]
fn a_file_that_cannot_be_read_is_refused_with_the_cause() {
    let wide = "a;".repeat(CELLS_MAX + 1);
    let long = "a".repeat(2 << 20);
    let open = format!("Name;Town\n\"Ada;Bonn\n{long}");
    for (file, reason) in [
        (&b"PK\x03\x04\x14\0"[..], Reason::Workbook),
        (b"\xD0\xCF\x11\xE0\xA1\xB1", Reason::Workbook),
        (b"N\0a\0m\0e\0", Reason::NotText),
        (b"Name;Town\n\"Ada;Bonn\nBo;Ulm", Reason::OpenQuote),
        (wide.as_bytes(), Reason::TooManyCells),
        (long.as_bytes(), Reason::LongLine),
        (open.as_bytes(), Reason::OpenQuote),
    ] {
        assert_eq!(read(file.into(), ROWS_MAX, known).unwrap_err().reason, reason);
    }
}

#[test]
fn lines_are_counted_across_pieces_and_long_gaps() {
    // One of these puts the two bytes of a line break into different pieces.
    for start in ["Name", "Name "] {
        let file = format!("{start}{}Ada", "\r\n".repeat(1_100_000));
        let sheet = read(file.as_bytes().into(), ROWS_MAX, known).unwrap();
        assert_eq!((sheet.rows[0].line, sheet.rows[0].cell(0)), (1_100_001, "Ada"));
    }
}
