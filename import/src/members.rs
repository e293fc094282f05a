//! Reads a list of members, and says what identifies the member in each row.
//!
//! Only an e-mail address is known to mean the same person in every list. A number may count the
//! rows, and two people can have one name. So no other column is ever proposed.

#[cfg(test)]
mod tests;

use std::collections::BTreeSet;

use strum::{EnumString, VariantNames};

use crate::message::Message;
use crate::sheet::{self, File, ROWS_MAX, Row, SAMPLE_ROWS, Sheet};

/// The words of which headings consist, in lower case.
const HEADING_WORDS: &str = "e mail email emails address addresses adresse mailadresse \
    emailadresse courriel correo name names surname firstname lastname first last full vorname \
    nachname nom prénom nombre member members membership mitglied mitglieder mitglieds \
    mitgliedsnummer mitgliedsnr kundennummer customer number nummer no nr id phone telefon town \
    city ort";

/// What the first row of a list is.
#[derive(Clone, Copy, Debug, PartialEq, Eq, EnumString, VariantNames)]
#[strum(serialize_all = "snake_case")]
pub enum FirstRow {
    Header,
    Member,
}

/// What identifies a member.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Identity {
    /// The column with this index.
    Column(usize),
    WholeRow,
}

/// A list of members.
#[derive(Debug)]
pub struct MemberList {
    pub sheet: Sheet,
    /// The number of columns.
    pub width: usize,
}

/// Reads a list. Without `first_row`, its content decides whether it has a header.
///
/// # Errors
/// If the file is no list, or has too many rows.
pub fn read(file: File<'_>, first_row: Option<FirstRow>) -> Result<MemberList, Message> {
    // The header and a title may still be among the rows.
    let mut sheet = sheet::read(file, ROWS_MAX + SAMPLE_ROWS, headings)?;
    if let Some(index) = above_addresses(&sheet) {
        sheet.take_header(index);
    }
    match first_row {
        Some(FirstRow::Header) if sheet.header.is_none() => {
            sheet.take_header(sheet.rows.iter().position(|row| row.filled() > 1).unwrap_or(0));
        }
        Some(FirstRow::Member) => drop(sheet.rows.splice(..0, sheet.header.take())),
        _ => {}
    }
    if is_line_of_recipients(&sheet) {
        let split = |row: &Row| {
            Vec::from_iter(row.cells().flat_map(addresses).map(|one| Row::new(row.line, [one])))
        };
        sheet.rows = sheet.rows.iter().flat_map(split).take(ROWS_MAX + 1).collect();
    }
    if sheet.rows.len() > ROWS_MAX {
        return Err(sheet::too_many_rows());
    }
    let width = sheet.header.iter().chain(&sheet.rows).map(Row::width).max().unwrap_or(0);
    Ok(MemberList { sheet, width })
}

impl MemberList {
    /// The only column, or the only one of e-mail addresses. Otherwise the organiser must choose.
    pub fn proposal(&self) -> Option<Identity> {
        let mut columns =
            (0..self.width).filter(|&at| self.width == 1 || has_addresses(&self.sheet.rows, at));
        columns.next().filter(|_| columns.next().is_none()).map(Identity::Column)
    }

    /// The member of each row, in lower case; empty if it has none. Among e-mail addresses, a cell
    /// such as "unknown" is nobody, unless the row has nothing else. Where only a few cells have an
    /// address, one with a digit is a member's number.
    pub fn members(&self, identity: Identity) -> Vec<String> {
        let rows = &self.sheet.rows;
        let is_addresses = matches!(identity, Identity::Column(at) if has_addresses(rows, at));
        let has_address = |row: &Row, at| addresses(row.cell(at)).next().is_some();
        let is_mixed =
            matches!(identity, Identity::Column(at) if rows.iter().any(|row| has_address(row, at)));
        let is_remark = |cell: &str| is_addresses || (is_mixed && !cell.contains(char::is_numeric));
        let member = |row: &Row| match identity {
            Identity::WholeRow => Vec::from_iter(row.cells()).join(" "),
            Identity::Column(at) => match addresses(row.cell(at)).next() {
                Some(address) => address.to_owned(),
                None if is_remark(row.cell(at)) && self.width > 1 => String::new(),
                _ if row.cell(at).contains(char::is_alphanumeric) => row.cell(at).to_owned(),
                _ => String::new(),
            },
        };
        let plain = |text: String| Vec::from_iter(text.split_whitespace()).join(" ").to_lowercase();
        rows.iter().map(member).map(plain).collect()
    }
}

/// The number of different people among [`MemberList::members`].
pub fn count(members: &[String]) -> usize {
    BTreeSet::from_iter(members.iter().filter(|member| !member.is_empty())).len()
}

/// The number of headings in a row. One with an address or a number is a member's.
fn headings(row: &Row) -> usize {
    let is_heading = |cell: &&str| {
        let is_known = |word: String| HEADING_WORDS.split(' ').any(|known| known == word);
        sheet::words(cell).next().is_some() && sheet::words(cell).all(is_known)
    };
    let is_data = |cell: &str| cell.contains('@') || cell.parse::<u64>().is_ok();
    if row.cells().any(is_data) { 0 } else { row.cells().filter(is_heading).count() }
}

/// The row above the first address, if it is a header with unknown words, or a title.
fn above_addresses(sheet: &Sheet) -> Option<usize> {
    let address_in = |row: &Row| row.cells().position(|cell| addresses(cell).next().is_some());
    let mut rows = sheet.rows.iter().enumerate();
    let (first, column) = rows.find_map(|(index, row)| Some((index, address_in(row)?)))?;
    let above = first.checked_sub(1)?;
    let is_header = if sheet.rows.iter().all(|row| row.width() == 1) {
        // A single column may mix addresses with numbers and names.
        sheet.rows[first..].iter().all(|row| address_in(row).is_some())
            && (sheet.header.is_none() || headings(&sheet.rows[above]) > 0)
    } else {
        sheet.header.is_none() && !sheet.rows[above].cell(column).is_empty()
    };
    is_header.then_some(above)
}

/// Whether the list was copied from the recipients of an e-mail, with many addresses in a line.
fn is_line_of_recipients(sheet: &Sheet) -> bool {
    let count = |row: &Row| row.cells().flat_map(addresses).count();
    let is_table = sheet.header.is_some()
        || (sheet.rows.len() > 1 && sheet.rows.iter().all(|row| row.width() > 1));
    !is_table
        && sheet.rows.iter().all(|row| count(row) >= row.filled())
        && sheet.rows.iter().any(|row| count(row) > 1)
}

/// Whether at least half of the texts in a column have an e-mail address.
fn has_addresses(rows: &[Row], column: usize) -> bool {
    let cells = || rows.iter().map(|row| row.cell(column)).filter(|cell| !cell.is_empty());
    let found = cells().filter(|cell| addresses(cell).next().is_some()).count();
    found > 0 && found * 2 >= cells().count()
}

/// The e-mail addresses in a text such as `Ada <ada@example.org>`.
pub(crate) fn addresses(text: &str) -> impl Iterator<Item = &str> {
    let parts = text.split(|letter: char| letter.is_whitespace() || "<>(),;:\"".contains(letter));
    parts.filter(|part| {
        part.split_once('@').is_some_and(|(name, host)| !name.is_empty() && host.contains('.'))
    })
}
