//! Keeps spreadsheets from running the text in a CSV file as a formula, and restores that text.
//!
//! A spreadsheet may split cells at a comma or a semicolon, whichever the file uses, so each part
//! between those counts as a cell. A part that looks escaped gets a further apostrophe, so that
//! [`unescape`] restores the original text.

use std::borrow::Cow;

/// The first characters of a formula. Source: OWASP, "CSV Injection".
const FORMULA: [char; 10] =
    ['=', '+', '-', '@', '\t', '\r', '\u{ff1d}', '\u{ff0b}', '\u{ff0d}', '\u{ff20}'];
const SEPARATORS: [char; 2] = [',', ';'];

/// Puts an apostrophe before each formula. `separator` is that of the file: the cell is quoted, so
/// no spreadsheet splits it there.
pub fn escape(cell: &str, separator: char) -> Cow<'_, str> {
    let is_number = cell.strip_prefix('-').is_some_and(|rest| {
        rest.bytes().all(|byte| byte.is_ascii_digit() || b".,".contains(&byte))
    });
    if is_number || !cell.split(SEPARATORS).any(is_formula) {
        return cell.into();
    }
    let mut escaped = String::new();
    for part in cell.split_inclusive(SEPARATORS) {
        if is_formula(part) && (part.starts_with('\'') || !escaped.ends_with(separator)) {
            escaped.push('\'');
        }
        escaped.push_str(part);
    }
    escaped.into()
}

/// Drops the apostrophe before each formula, also from codes: those in Base64 can begin with `=` or
/// `+`, but not with an apostrophe.
pub fn unescape(cell: &str) -> Cow<'_, str> {
    if !cell.contains('\'') {
        return cell.into();
    }
    let parts = cell.split_inclusive(SEPARATORS);
    parts
        .map(|part| part.strip_prefix('\'').filter(|rest| is_formula(rest)).unwrap_or(part))
        .collect()
}

fn is_formula(part: &str) -> bool {
    part.trim_start_matches([' ', '"', '\'']).starts_with(FORMULA)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::sheet;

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
            ("Ada, +49 170", "Ada, +49 170"),
            ("'=1", "''=1"),
            ("'t Hooft", "'t Hooft"),
            ("Anne-Marie", "Anne-Marie"),
            ("ada@example.org", "ada@example.org"),
        ] {
            assert_eq!(escape(cell, ','), expected);
        }
    }

    #[test]
    fn a_list_has_every_short_text_as_it_was_before_its_export() {
        let letters = ["", "x", "7", ";", ",", "'", "\"", " ", "=", "-", "\u{ff1d}"];
        let longer = |texts: Vec<String>| {
            texts.iter().flat_map(|text| letters.map(|letter| format!("{text}{letter}"))).collect()
        };
        let mut texts: Vec<String> = (0..4).fold(vec![String::new()], |texts, _| longer(texts));
        texts.retain(|text| text.trim() == text.as_str());
        for separator in SEPARATORS {
            let row = |text: &String| {
                format!("a{separator}\"{}\"\n", escape(text, separator).replace('"', "\"\""))
            };
            let file = format!("sep={separator}\n{}", String::from_iter(texts.iter().map(row)));
            let rows = sheet::read(file.as_bytes().into(), texts.len(), |_| 0).unwrap().rows;
            assert_eq!(rows.len(), texts.len());
            for (row, text) in rows.iter().zip(&texts) {
                assert_eq!(row.cell(1), text);
            }
        }
    }
}
