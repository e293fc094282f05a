//! Tells apart the events of a file, and chooses the rows of one.
//!
//! An event is named by its value in one column. Two plays can begin at the same time, and one play
//! has many dates. So if rows with one value differ in another column that names events, that
//! column's text is added to their name: "2031-05-01 19:30 / hamlet".
//!
//! A season's file can have millions of rows, so each step reads them again, and keeps none.

use std::collections::{HashMap, HashSet};
use std::hash::{DefaultHasher, Hash, Hasher};

use super::layout::{EVENT, Field, Layout, SLUG_NAMES, System};
use super::questions::{self, Choice, Question, Topic};
use super::starts::{self, Calendar, StartColumns};
use super::table::Table;
use super::{Choices, dates};
use crate::message::{Message, Reason, quoted};
use crate::sheet::{ROWS_MAX, Row, Source};
use crate::text::one_line;

/// In pretix, the name of a date in a series. Elsewhere, it may be the day of the order.
const DATE_NAMES: &str = "termin date datum";
const TITLE_NAMES: &str = "eventname veranstaltungstitel veranstaltungsname";
const EVENT_NAMES: &str = "# event veranstaltung performance vorstellung";

/// The most events that a message names.
const EXAMPLES_MAX: usize = 3;
/// The most characters of an event's name that a message quotes.
const EXAMPLE_CHARS_MAX: usize = 200;

/// The most events that are listed with their numbers of rows.
const LISTED_MAX: usize = 1_000;

/// The name of the event that takes the orders, or empty, and those of the house's others.
#[derive(Default)]
pub struct Names<'a> {
    own: &'a str,
    others: HashSet<String>,
}

/// What the rows have in the columns that may name events.
pub struct Survey<'a> {
    layout: &'a Layout,
    choices: &'a Choices,
    names: &'a Names<'a>,
    starts: starts::Survey<'a>,
    /// One for each column.
    texts: Vec<Texts>,
}

#[derive(Clone, Default)]
struct Texts {
    /// The hash of the first.
    first: Option<u64>,
    has_several: bool,
    has_chosen: bool,
    /// Whether one is the name of the event that takes the orders.
    has_name: bool,
    /// Whether the first is the name of another event.
    has_other_name: bool,
}

#[derive(Debug, Default)]
pub struct Events {
    /// `None` = all rows are of one event.
    pub column: Option<usize>,
    /// The name and the number of rows of the first events, in the order of the file.
    pub counts: Vec<(String, usize)>,
    /// Whether some row is of the event that staff have chosen.
    has_chosen: bool,
    start: StartColumns,
    /// The column with the event's name.
    title: Option<usize>,
    /// The columns that can tell apart events with one value.
    others: Vec<usize>,
    /// By the hash of a value in `column`, for each of `others`: the hash of the text that all rows
    /// with this value have there, or `None` if they differ.
    common: HashMap<u64, Vec<Option<u64>>>,
}

impl<'a> Names<'a> {
    pub fn new(own: &'a str, others: &[String]) -> Self {
        let mut others = HashSet::from_iter(others.iter().map(|name| questions::folded(name)));
        others.remove(&questions::folded(own));
        Self { own, others }
    }

    pub fn is_other(&self, cell: &str) -> bool {
        self.others.contains(&questions::folded(cell))
    }
}

impl<'a> Survey<'a> {
    pub fn new(
        layout: &'a Layout,
        choices: &'a Choices,
        calendar: &'a Calendar,
        names: &'a Names<'a>,
    ) -> Self {
        let texts = vec![Texts::default(); layout.table.header.width()];
        Self { layout, choices, names, starts: starts::Survey::new(layout, calendar), texts }
    }

    pub fn add(&mut self, row: &Row) {
        self.starts.add(row);
        let chosen = self.choices.answers.get(Topic::EventValue, "");
        for (texts, cell) in self.texts.iter_mut().zip(row.cells()).filter(|one| !one.1.is_empty())
        {
            texts.has_chosen |= chosen == Some(cell);
            texts.has_name |= cell.eq_ignore_ascii_case(self.names.own);
            if texts.first.is_none() {
                texts.has_other_name = self.names.is_other(cell);
                texts.has_chosen |= chosen == Some(&one_line(cell));
            }
            if !texts.has_several {
                texts.has_several = *texts.first.get_or_insert(hash(cell)) != hash(cell);
            }
        }
    }

    /// The columns that name events, the likeliest first, and what is known without the rows.
    fn candidates(&self) -> (Vec<usize>, Events) {
        let Self { layout, texts, .. } = self;
        let start = self.starts.columns();
        let is_free = |at: &usize| layout.answered.get(at).is_none_or(|answer| answer == EVENT);
        let [date, slug, title, event] = [DATE_NAMES, SLUG_NAMES, TITLE_NAMES, EVENT_NAMES]
            .map(|names| layout.table.find(names).filter(is_free));
        let is_known = layout.system != System::Unknown;
        let is_date = |at: &usize| match layout.system {
            System::Pretix => start.day.is_some(),
            _ => (texts[*at].has_chosen && start.day.is_none()) || !self.starts.has_days(*at),
        };
        let date = date.filter(|at| is_date(at) && Some(*at) != start.day);
        let event = event.filter(|_| layout.system != System::Pretix);
        let unread = || (0..texts.len()).filter(|at| is_free(at) && !layout.known.contains(at));
        // Among several texts, another event's name may be a product. `unread` asks about that.
        let other = unread().find(|at| texts[*at].has_other_name && !texts[*at].has_several);
        let named = unread().find(|at| texts[*at].has_name).or(other).filter(|_| !is_known);

        // Two spellings of this event's start are not two events.
        let starts = [start.day, start.time].map(|column| {
            column
                .filter(|at| !start.are_all_own || !texts[*at].has_several || texts[*at].has_chosen)
        });
        let answered = || layout.answered_as(EVENT);
        let all = starts.into_iter().chain([date, slug, title, event, named]).flatten();
        let others = [start.day.and(date), slug.or(title).or(event).or(named)];
        let mut others =
            Vec::from_iter(starts.into_iter().chain(others).flatten().chain(answered()));
        let mut seen = HashSet::new();
        others.retain(|column| seen.insert(*column));
        let title = title.or(named).or(event).or(slug).or(answered().next());
        (all.chain(answered()).collect(), Events { start, title, others, ..Events::default() })
    }

    /// The first column that has the chosen value, or else the first that has several values.
    fn propose(&self, candidates: &[usize]) -> Option<usize> {
        let find = |fits: fn(&Texts) -> bool| candidates.iter().find(|at| fits(&self.texts[**at]));
        let found = find(|one| one.has_chosen).or_else(|| find(|one| one.has_several));
        // A value that no row has is refused with the file's own event as the example.
        let chosen = self.choices.answers.get(Topic::EventValue, "");
        found.or_else(|| chosen.and(candidates.first())).copied()
    }
}

impl Events {
    /// `column` is as in [`Choices::event_column`].
    ///
    /// # Errors
    /// If the file lacks that column.
    pub fn new(
        source: &Source,
        survey: &Survey<'_>,
        column: Option<Option<usize>>,
    ) -> Result<Self, Message> {
        let (table, choices) = (&survey.layout.table, survey.choices);
        let (candidates, mut events) = survey.candidates();
        let column = match column {
            Some(column) => column.map(|column| table.check_column(column)).transpose()?,
            None => survey.propose(&candidates),
        };
        let Some(column) = column else { return Ok(events) };

        events.column = Some(column);
        events.others.retain(|other| *other != column);
        if !events.others.is_empty() {
            for row in source.rows(Some(&table.header)) {
                events.compare(&row?, column);
            }
        }

        let chosen = choices.answers.get(Topic::EventValue, "");
        let mut indexes = HashMap::<u64, usize>::new();
        for row in source.rows(Some(&table.header)) {
            let Some(name) = events.name(&row?) else { continue };
            events.has_chosen |= chosen == Some(&name);
            if let Some(&index) = indexes.get(&hash(&name)) {
                events.counts[index].1 += 1;
            } else if events.counts.len() < LISTED_MAX {
                indexes.insert(hash(&name), events.counts.len());
                events.counts.push((name, 1));
            }
        }
        Ok(events)
    }

    /// Asks for the event, if the file has several.
    ///
    /// # Errors
    /// If the file lacks the chosen one.
    pub fn question(
        &self,
        table: &Table<Field>,
        choices: &Choices,
    ) -> Result<Option<Question>, Message> {
        let chosen = choices.answers.get(Topic::EventValue, "");
        let is_said = choices.answers.said(Topic::EventValue, "").is_some();
        let chosen = chosen.filter(|_| choices.event_column != Some(None));
        let chosen = chosen.filter(|_| is_said || self.has_chosen);
        let message = |reason, value| Message::new(reason).value(value).other(self.examples());
        match (chosen, self.column) {
            (Some(chosen), _) if self.counts.is_empty() => {
                Err(message(Reason::NoEventColumn, chosen))
            }
            (Some(chosen), _) if !self.has_chosen => Err(message(Reason::NoSuchEvent, chosen)),
            (_, Some(column)) if self.has_several() => {
                let choice = |(value, rows): &(String, usize)| Choice {
                    value: value.clone(),
                    rows: Some(*rows),
                };
                let events = self.counts.iter().map(choice).collect();
                let rows = self.counts.iter().map(|(_, rows)| rows).sum();
                let message = message(Reason::SeveralEvents, table.header.cell(column));
                let question = Question::new(Topic::EventValue, rows, events, message);
                Ok(Some(Question { answer: chosen.map(str::to_owned), ..question }))
            }
            _ => Ok(None),
        }
    }

    /// Whether a row is of the chosen event. A row that names no event may be.
    pub fn is_chosen(&self, row: &Row, chosen: Option<&str>) -> bool {
        !self.has_several() || self.name(row).is_none_or(|name| Some(&*name) == chosen)
    }

    /// The columns that are read to know a row's event.
    pub fn columns(&self) -> Vec<usize> {
        let single = [self.column, self.start.day, self.start.time, self.title];
        single.into_iter().flatten().chain(self.others.iter().copied()).collect()
    }

    /// The name of the rows' event, as the file has it.
    pub fn title(&self, rows: &[&Row]) -> Option<String> {
        let mut titles = rows.iter().filter_map(|row| Some(row.cell(self.title?)));
        titles.find(|title| !title.is_empty()).map(|title| one_line(quoted(title)))
    }

    /// The start of a row's event, as the file has it.
    pub fn start(&self, row: &Row) -> Option<String> {
        let cells = [self.start.day, self.start.time].into_iter().flatten().map(|at| row.cell(at));
        Some(one_line(quoted(&Vec::from_iter(cells).join(" ")))).filter(|text| !text.is_empty())
    }

    /// Asks for the file's only event, if it has the name of another one in the house.
    pub fn other_event(
        &self,
        rows: &[&Row],
        names: &Names<'_>,
        choices: &Choices,
    ) -> Option<Question> {
        let column = self.title.filter(|_| !self.has_several())?;
        let title = rows.iter().map(|row| row.cell(column)).find(|title| !title.is_empty())?;
        if !names.is_other(title) || choices.event_column == Some(None) {
            return None;
        }
        let value = one_line(title);
        let is_chosen = choices.answers.get(Topic::EventValue, "") == Some(&value);
        let message = Message::new(Reason::OtherEvent).value(&value);
        let offered = [Choice { value: value.clone(), rows: Some(rows.len()) }].into();
        let question = Question::new(Topic::EventValue, rows.len(), offered, message);
        Some(Question { answer: is_chosen.then_some(value), ..question })
    }

    /// Asks for a confirmation if the rows start at another time than the event, or at one that
    /// cannot be read. Staff give it with that start, so it holds for no other file.
    pub fn other_start(
        &self,
        rows: &[&Row],
        calendar: &Calendar,
        choices: &Choices,
    ) -> Option<Question> {
        let own = calendar.start.filter(|_| choices.event_column != Some(None))?;
        let mut seen = HashSet::new();
        let is_other = |cell: &str| {
            !cell.is_empty() && !dates::find(cell, &calendar.zone).is_some_and(|one| one.fits(own))
        };
        let columns = [self.start.day, self.start.time];
        let row = rows.iter().find(|row| {
            let mut cells = columns.into_iter().flatten().map(|at| row.cell(at));
            cells.any(|cell| seen.insert(cell) && is_other(cell))
        })?;

        let start = self.start(row)?;
        let message = Message::new(Reason::OtherStart).value(&start);
        let message = message.other(own.strftime("%Y-%m-%d %H:%M"));
        let offered = questions::choices([start.as_str()]);
        let question = Question::new(Topic::ConfirmStart, rows.len(), offered, message);
        let is_confirmed = choices.answers.get(Topic::ConfirmStart, "") == Some(&start);
        Some(Question { answer: is_confirmed.then_some(start), ..question })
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
