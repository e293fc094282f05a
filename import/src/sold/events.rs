//! Tells apart the events of a file, and chooses the rows of one.
//!
//! An event is named by its value in one column. Two plays can begin at the same time, and one play
//! has many dates. So if rows with one value differ in another column that names events, that
//! column's text is added to their name: "2031-05-01 19:30 / hamlet".
//!
//! A season's file can have millions of rows, so each step reads them again, and keeps none.

use std::collections::HashMap;
use std::hash::{DefaultHasher, Hash, Hasher};

use super::table::Table;
use super::{Choices, Field};
use crate::message::{Message, Reason};
use crate::sheet::{ROWS_MAX, Row, Source};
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

/// The most events that are listed with their numbers of rows.
const LISTED_MAX: usize = 1_000;

/// What the rows have in the columns that may name events.
pub struct Survey {
    /// The likeliest first.
    candidates: Vec<Candidate>,
    /// The columns that can tell apart events with one value.
    others: Vec<usize>,
}

#[derive(Default)]
struct Candidate {
    column: usize,
    first: Option<String>,
    has_several: bool,
    has_chosen: bool,
}

#[derive(Debug, Default)]
pub struct Events {
    /// `None` = all rows are of one event.
    pub column: Option<usize>,
    /// The name and the number of rows of the first events, in the order of the file.
    pub counts: Vec<(String, usize)>,
    /// Whether some row is of the event that staff have chosen.
    has_chosen: bool,
    others: Vec<usize>,
    /// By the hash of a value in `column`, for each of `others`: the hash of the text that all rows
    /// with this value have there, or `None` if they differ.
    common: HashMap<u64, Vec<Option<u64>>>,
}

impl Survey {
    pub fn new(table: &Table<Field>) -> Self {
        let all @ [start, date, slug, title, event] =
            [START_NAMES, DATE_NAMES, SLUG_NAMES, TITLE_NAMES, EVENT_NAMES]
                .map(|names| table.find(names));
        let candidate = |column| Candidate { column, ..Candidate::default() };
        let others = [start, start.and(date), slug.or(title).or(event)];
        Self {
            candidates: all.into_iter().flatten().map(candidate).collect(),
            others: others.into_iter().flatten().collect(),
        }
    }

    pub fn add(&mut self, row: &Row, chosen: Option<&str>) {
        for candidate in &mut self.candidates {
            let cell = row.cell(candidate.column);
            if !cell.is_empty() {
                candidate.has_chosen |= chosen == Some(cell);
                candidate.has_several |= candidate.first.get_or_insert_with(|| cell.into()) != cell;
            }
        }
    }

    /// The first column that has the chosen value, or else the first that has several values.
    fn propose(&self, chosen: Option<&str>) -> Option<usize> {
        let all = || self.candidates.iter();
        let found = all().find(|one| one.has_chosen).or_else(|| all().find(|one| one.has_several));
        // A value that no row has is refused with the file's own event as the example.
        found.or_else(|| chosen.and(all().next())).map(|found| found.column)
    }
}

impl Events {
    /// # Errors
    /// If the file lacks the chosen column.
    pub fn new(
        table: &Table<Field>,
        source: &Source,
        survey: &Survey,
        choices: &Choices,
    ) -> Result<Self, Message> {
        let column = match choices.event_column {
            Some(column) => column.map(|column| table.check_column(column)).transpose()?,
            None => survey.propose(choices.event_value.as_deref()),
        };
        let Some(column) = column else { return Ok(Self::default()) };

        let others = Vec::from_iter(survey.others.iter().copied().filter(|other| *other != column));
        let mut events = Self { column: Some(column), others, ..Self::default() };
        if !events.others.is_empty() {
            for row in source.rows(Some(&table.header)) {
                events.compare(&row?, column);
            }
        }

        let chosen = choices.event_value.as_deref().map(one_line);
        let mut indexes = HashMap::<u64, usize>::new();
        for row in source.rows(Some(&table.header)) {
            let Some(name) = events.name(&row?) else { continue };
            events.has_chosen |= chosen.as_ref() == Some(&name);
            if let Some(&index) = indexes.get(&hash(&name)) {
                events.counts[index].1 += 1;
            } else if events.counts.len() < LISTED_MAX {
                indexes.insert(hash(&name), events.counts.len());
                events.counts.push((name, 1));
            }
        }
        Ok(events)
    }

    /// A function that says whether a row is of the chosen event. A row that names no event may be.
    ///
    /// # Errors
    /// If the file has several events and none is chosen, or if it lacks the chosen one.
    pub fn filter(
        &self,
        table: &Table<Field>,
        choices: &Choices,
    ) -> Result<impl Fn(&Row) -> bool, Message> {
        let value = choices.event_value.as_deref().filter(|_| choices.event_column != Some(None));
        let chosen = value.map(one_line);
        let error = match (&chosen, self.column) {
            (Some(chosen), _) if self.counts.is_empty() => {
                Message::new(Reason::NoEventColumn).value(chosen)
            }
            (Some(chosen), _) if !self.has_chosen => {
                Message::new(Reason::NoSuchEvent).value(chosen)
            }
            (None, Some(column)) if self.has_several() => {
                Message::new(Reason::SeveralEvents).value(table.header.cell(column))
            }
            _ => {
                return Ok(move |row: &Row| {
                    !self.has_several() || self.name(row).is_none_or(|name| Some(name) == chosen)
                });
            }
        };
        Err(error.other(self.examples()))
    }

    /// Among several events, it is a mistake to name none.
    pub fn mistake(&self, table: &Table<Field>, row: &Row) -> Option<Message> {
        let is_unnamed = self.has_several() && self.name(row).is_none();
        is_unnamed.then(|| table.message_at(row, self.column, Reason::Empty))
    }

    fn has_several(&self) -> bool {
        self.counts.len() > 1
    }

    /// Notes in which other columns a row differs from earlier ones with its value. Beyond
    /// [`ROWS_MAX`] values, they are taken to differ in all, which never joins two events.
    fn compare(&mut self, row: &Row, column: usize) {
        let value = row.cell(column);
        let texts = self.others.iter().map(|other| Some(hash(row.cell(*other))));
        if let Some(common) = self.common.get_mut(&hash(value)) {
            for (common, text) in common.iter_mut().zip(texts) {
                common.take_if(|common| Some(*common) != text);
            }
        } else if !value.is_empty() && self.common.len() < ROWS_MAX {
            self.common.insert(hash(value), texts.collect());
        }
    }

    /// The name of a row's event; `None` if it names none.
    fn name(&self, row: &Row) -> Option<String> {
        let value = row.cell(self.column?);
        let common = self.common.get(&hash(value));
        let differs = |nth: &usize| common.is_none_or(|common| common[*nth].is_none());
        let added = (0..self.others.len()).filter(differs).map(|nth| row.cell(self.others[nth]));
        let parts = [value].into_iter().chain(added).filter(|part| !part.is_empty());
        Some(one_line(&Vec::from_iter(parts).join(" / "))).filter(|name| !name.is_empty())
    }

    fn examples(&self) -> String {
        let quoted = |(name, _): &(String, usize)| format!("\"{name:.EXAMPLE_CHARS_MAX$}\"");
        Vec::from_iter(self.counts.iter().take(EXAMPLES_MAX).map(quoted)).join(", ")
    }
}

/// Stands for a text of any length.
fn hash(text: &str) -> u64 {
    let mut hasher = DefaultHasher::new();
    text.hash(&mut hasher);
    hasher.finish()
}
