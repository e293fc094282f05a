//! Tells apart the events of a file, and chooses the rows of one.
//!
//! An event is named by its value in one column. Two plays can begin at the same time, and one play
//! has many dates. So if rows with one value differ in another column that names events, that
//! column's text is added to their name: "2031-05-01 19:30 / hamlet".

use std::collections::{BTreeMap, BTreeSet};

use super::table::Table;
use super::{Choices, Field};
use crate::message::{Message, Reason};
use crate::sheet::Row;
use crate::text::one_line;

const START_NAMES: &str = "startdate beginn start startsat eventdate veranstaltungsdatum";
/// In pretix, the name of a date in a series. Without a start, it may be the day of the order.
const DATE_NAMES: &str = "termin date datum";
const SLUG_NAMES: &str = "eventslug kurznamederveranstaltung";
const TITLE_NAMES: &str = "eventname veranstaltungstitel veranstaltungsname";
const EVENT_NAMES: &str = "event veranstaltung performance vorstellung";

/// The most events that a message names.
const EXAMPLES_MAX: usize = 3;
/// The most characters of an event's name that a message quotes.
const EXAMPLE_CHARS_MAX: usize = 200;

#[derive(Debug, Default)]
pub struct Events {
    /// `None` = all rows are of one event.
    pub column: Option<usize>,
    /// Each event's name and number of rows, in the order of the file.
    pub counts: Vec<(String, usize)>,
    /// For each row, its index in `counts`; `None` if it names no event.
    of_rows: Vec<Option<usize>>,
}

impl Events {
    /// # Errors
    /// If the file lacks the chosen column.
    pub fn new(table: &Table<Field>, choices: &Choices) -> Result<Self, Message> {
        let [start, date, slug, title, event] =
            [START_NAMES, DATE_NAMES, SLUG_NAMES, TITLE_NAMES, EVENT_NAMES]
                .map(|names| table.find(names));
        let column = match choices.event_column {
            Some(column) => column.map(|column| table.check_column(column)).transpose()?,
            None => {
                let columns =
                    Vec::from_iter([start, date, slug, title, event].into_iter().flatten());
                propose(&table.rows, &columns, choices.event_value.as_deref())
            }
        };
        let Some(column) = column else { return Ok(Self::default()) };

        let others = [start, start.and(date), slug.or(title).or(event)];
        let others = Vec::from_iter(others.into_iter().flatten().filter(|other| *other != column));
        let mut events = Self { column: Some(column), ..Self::default() };
        let mut indexes = BTreeMap::new();
        for name in names(&table.rows, column, &others) {
            let index = (!name.is_empty()).then(|| {
                *indexes.entry(name).or_insert_with_key(|name| {
                    events.counts.push((name.clone(), 0));
                    events.counts.len() - 1
                })
            });
            if let Some(index) = index {
                events.counts[index].1 += 1;
            }
            events.of_rows.push(index);
        }
        Ok(events)
    }

    /// The rows of the chosen event. Among several events, a row that names none may be of this
    /// one, so it is returned with its mistake.
    ///
    /// # Errors
    /// If the file has several events and none is chosen, or if it lacks the chosen one.
    pub fn rows<'a>(
        &self,
        table: &'a Table<Field>,
        choices: &Choices,
    ) -> Result<Vec<(&'a Row, Option<Message>)>, Message> {
        let value = choices.event_value.as_deref().filter(|_| choices.event_column != Some(None));
        let chosen = value.map(|value| self.index_of(value)).transpose()?;
        let Some(column) = self.column.filter(|_| self.counts.len() > 1) else {
            return Ok(table.rows.iter().map(|row| (row, None)).collect());
        };
        let Some(chosen) = chosen else {
            let error = Message::new(Reason::SeveralEvents).value(table.header.cell(column));
            return Err(error.other(self.examples()));
        };

        let rows = table.rows.iter().zip(&self.of_rows).filter_map(|(row, event)| match event {
            Some(event) => (*event == chosen).then_some((row, None)),
            None => Some((row, Some(table.message_at(row, self.column, Reason::Empty)))),
        });
        Ok(rows.collect())
    }

    fn index_of(&self, value: &str) -> Result<usize, Message> {
        let value = one_line(value);
        self.counts.iter().position(|(name, _)| *name == value).ok_or_else(|| {
            let reason =
                if self.counts.is_empty() { Reason::NoEventColumn } else { Reason::NoSuchEvent };
            Message::new(reason).value(&value).other(self.examples())
        })
    }

    fn examples(&self) -> String {
        let quoted = |(name, _): &(String, usize)| format!("\"{name:.EXAMPLE_CHARS_MAX$}\"");
        Vec::from_iter(self.counts.iter().take(EXAMPLES_MAX).map(quoted)).join(", ")
    }
}

/// The first column that has the chosen value, or else the first that has several values.
fn propose(rows: &[Row], columns: &[usize], value: Option<&str>) -> Option<usize> {
    let cells = |column: usize| {
        rows.iter().map(move |row| row.cell(column)).filter(|cell| !cell.is_empty())
    };
    let has_value = |column: &usize| cells(*column).any(|cell| Some(cell) == value);
    let has_several = |column: &usize| {
        let first = cells(*column).next();
        cells(*column).any(|cell| Some(cell) != first)
    };
    let columns = || columns.iter().copied();
    let found = columns().find(has_value).or_else(|| columns().find(has_several));
    // A value that no row has is refused with the file's own event as the example.
    found.or_else(|| value.and(columns().next()))
}

/// The name of each row's event.
fn names(rows: &[Row], column: usize, others: &[usize]) -> Vec<String> {
    let mut firsts = BTreeMap::new();
    let mut differing = BTreeSet::new();
    for row in rows {
        let value = row.cell(column);
        let first: &Row = firsts.entry(value).or_insert(row);
        let differs = |other: &&usize| value.is_empty() || first.cell(**other) != row.cell(**other);
        differing.extend(others.iter().filter(differs).map(|other| (value, *other)));
    }

    let name = |row: &Row| {
        let added = others.iter().filter(|other| differing.contains(&(row.cell(column), **other)));
        let parts = [&column].into_iter().chain(added).map(|column| row.cell(*column));
        one_line(&Vec::from_iter(parts.filter(|part| !part.is_empty())).join(" / "))
    };
    rows.iter().map(name).collect()
}
