//! A list whose columns are assigned to fields, by their headings or by hand.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use crate::listings::columns::{is_number, name_of};
use crate::message::{Message, Reason};
use crate::sheet::{File, Row, Sheet, Source};

#[derive(Debug)]
pub struct Table<F> {
    pub header: Row,
    /// The index of each field's column.
    pub columns: BTreeMap<F, usize>,
    pub warnings: Vec<Message>,
    /// The headings as they are compared.
    names: Vec<String>,
    /// The headings for messages.
    headings: Vec<Arc<str>>,
}

impl<F: Copy + Ord> Table<F> {
    /// Reads the header, and returns the source of the rows below it. `known` has the headings of
    /// each field. `chosen` outranks it.
    ///
    /// # Errors
    /// Those of [`Source::open`], and if the file is empty or lacks a chosen column.
    pub(crate) fn open(
        file: File<'_>,
        bytes_max: usize,
        known: &[(F, &str)],
        chosen: &BTreeMap<F, Option<usize>>,
    ) -> Result<(Self, Source), Message> {
        let all = BTreeSet::from_iter(known.iter().flat_map(|(_, names)| names.split(' ')));
        let headings = |row: &Row| {
            let count = row.cells().filter(|cell| all.contains(name_of(cell).as_str())).count();
            if count < 2 { 0 } else { count }
        };
        let (source, mut sheet) = Source::open(file, bytes_max, headings)?;
        if let (None, Some(index)) = (&sheet.header, sheet.fullest_row()) {
            sheet.warnings.push(Message::new(Reason::HeaderAssumed).at(sheet.rows[index].line));
            sheet.take_header(index);
        }

        let Sheet { header, warnings, .. } = sheet;
        let header = header.ok_or_else(|| Message::new(Reason::NoRows))?;
        let names = header.cells().map(name_of).collect();
        let headings = header.headings();
        let mut table = Self { header, columns: BTreeMap::new(), warnings, names, headings };
        for &(field, names) in known {
            let column = match chosen.get(&field) {
                Some(column) => column.map(|column| table.check_column(column)).transpose()?,
                None => table.find(names).inspect(|&column| table.warn_if_repeated(column)),
            };
            table.columns.extend(column.map(|column| (field, column)));
        }
        Ok((table, source))
    }

    /// The column with one of these headings, which are in the form of [`name_of`] and separated by
    /// spaces. An earlier one outranks a later one. A heading such as "Attendee #" fits only if the
    /// names begin with `#`.
    pub fn find(&self, names: &str) -> Option<usize> {
        let may_fit = |at: usize| names.starts_with('#') || !is_number(self.header.cell(at));
        let find = |name| (0..self.names.len()).find(|&at| self.names[at] == name && may_fit(at));
        names.split(' ').find_map(find)
    }

    /// Checks a column that staff have chosen.
    pub fn check_column(&self, column: usize) -> Result<usize, Message> {
        if column < self.header.width() {
            Ok(column)
        } else {
            Err(Message::new(Reason::NoSuchColumn).other(column.saturating_add(1)))
        }
    }

    /// Refuses a row whose cells may have shifted into the wrong columns.
    pub fn check_width(&self, row: &Row) -> Result<(), Message> {
        if row.width() > self.header.width() {
            return Err(Message::new(Reason::ExtraCells).at(row.line));
        }
        Ok(())
    }

    pub fn has(&self, field: F) -> bool {
        self.columns.contains_key(&field)
    }

    /// See [`text`].
    pub fn cell<'a>(&self, row: &'a Row, field: F) -> &'a str {
        text(row, self.columns.get(&field).copied())
    }

    /// A message about a cell, which it quotes.
    pub fn message(&self, row: &Row, field: F, reason: Reason) -> Message {
        self.message_at(row, self.columns.get(&field).copied(), reason)
    }

    /// Like [`Table::message`], for a column that no field has.
    pub fn message_at(&self, row: &Row, column: Option<usize>, reason: Reason) -> Message {
        Message {
            column: column.map(|column| column + 1),
            heading: column.map(|column| self.headings[column].clone()).unwrap_or_default(),
            ..Message::new(reason).at(row.line).value(text(row, column))
        }
    }

    /// A message about a cell that is empty, or else unreadable for this reason.
    pub fn unreadable(&self, row: &Row, field: F, reason: Reason) -> Message {
        let is_empty = self.cell(row, field).is_empty();
        self.message(row, field, if is_empty { Reason::Empty } else { reason })
    }

    fn warn_if_repeated(&mut self, column: usize) {
        if self.names[column + 1..].contains(&self.names[column]) {
            let warning = Message::new(Reason::FirstColumnUsed).at(self.header.line);
            self.warnings.push(warning.value(self.header.cell(column)));
        }
    }
}

/// The text of a cell; empty if there is no such column.
pub fn text(row: &Row, column: Option<usize>) -> &str {
    column.map_or("", |column| row.cell(column))
}

/// A name or number without the ".0" that tools for data add to the whole numbers of a column.
pub fn whole(cell: &str) -> &str {
    let is_number = |digits: &&str| digits.bytes().all(|byte| byte.is_ascii_digit());
    cell.strip_suffix(".0").filter(is_number).unwrap_or(cell)
}
