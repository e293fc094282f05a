//! Reads the tickets that another system has sold, from a list with a row for one or more tickets.
//!
//! ```text
//!  table, layout  find the columns by their headings, or as staff have assigned them
//!  questions      what staff are asked, and what they have answered
//!  dates, starts  find the columns with the start, by their content
//!  events         chooses the rows of one event
//!  unread         asks about the other columns, if they may change who gets in
//!  credits        finds the rows that a negative one cancels
//!  statuses       decides whether a row admits
//!  quantities     counts the tickets of a row, and divides its price
//!  seats          finds a seat by its section, row and number
//!  products       finds the area for a row without a seat
//!  buyers         reads names and addresses
//!  rows           reads what one row says
//!  orders         joins rows into orders, each with all its places or none
//!  memory         keeps the answers for the event's next import
//!  matching       finds each row's ticket among those of earlier imports
//! ```
//! It knows nothing of free seats: the ledger compares the result with the sale.

pub(crate) mod buyers;
mod credits;
mod dates;
mod events;
mod layout;
mod matching;
mod memory;
mod orders;
mod products;
mod quantities;
mod questions;
mod rows;
pub(crate) mod seats;
mod starts;
mod statuses;
pub(crate) mod table;
mod unread;

#[cfg(test)]
pub(crate) mod tests;

use std::collections::BTreeMap;

use boxoffice_ledger::model::language::Language;
use boxoffice_ledger::model::orders::{CodeHash, ImportChoice, OldKey, TicketPlace};
use boxoffice_ledger::model::plan::Plan;
use boxoffice_ledger::model::ticket_types::{TicketType, TypeNumber};
use boxoffice_ledger::model::tickets::Direction;
use boxoffice_ledger::money::Currency;
use boxoffice_ledger::time::Timestamp;
use jiff::tz::TimeZone;

use crate::message::{Message, Reason};
use crate::sheet::{File, ROWS_MAX, Source};
use crate::zones;
use events::{Events, Names, Survey};
pub use layout::Field;
use layout::Layout;
pub use matching::Marks;
pub use memory::Memory;
pub use questions::{Answers, Choice, Question, Topic};
use rows::Reader;
use seats::Seats;
use starts::Calendar;
use table::Table;

/// The largest file, in bytes. An export of pretix has about 60 columns.
pub const FILE_BYTES_MAX: usize = 48 * 1024 * 1024;

/// The most characters of a heading or an example in a [`Preview`].
const PREVIEW_CHARS_MAX: usize = 100;

/// What staff have decided about a file.
#[derive(Clone, Debug, Default)]
pub struct Choices {
    /// From 0; `None` = no column. Other fields keep the column of their heading.
    pub columns: BTreeMap<Field, Option<usize>>,
    /// From 0; `Some(None)` = all rows are of one event.
    pub event_column: Option<Option<usize>>,
    pub answers: Answers,
}

/// A file whose columns are assigned.
#[derive(Debug)]
pub struct OrderList {
    layout: Layout,
    source: Source,
    choices: Choices,
}

/// How a file is read. Columns count from 0.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Preview {
    /// Of all events.
    pub rows: usize,
    /// Each heading, with the first text below it.
    pub headings: Vec<(String, String)>,
    pub columns: BTreeMap<Field, usize>,
    pub event_column: Option<usize>,
    /// The first events in the order of the file, each with the number of its rows.
    pub events: Vec<(String, usize)>,
    pub warnings: Vec<Message>,
}

/// The event that takes the orders.
#[derive(Clone, Copy)]
pub struct Target<'a> {
    pub plan: &'a Plan,
    pub ticket_types: &'a [TicketType],
    pub currency: Currency,
    pub name: &'a str,
    /// The names of the house's events, whose files staff may choose by mistake.
    pub other_names: &'a [String],
    pub starts_at: Timestamp,
    /// The IANA name of the venue's zone.
    pub time_zone: &'a str,
    pub are_doors_open: bool,
}

/// What a file has for one event. While a question is open, it has no orders and no notes.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Orders {
    pub rows: usize,
    /// The event's name and start, as the file has them.
    pub event_name: Option<String>,
    pub event_start: Option<String>,
    /// Answers can lead to further questions.
    pub questions: Vec<Question>,
    /// The columns that an earlier import has assigned, and this one reads in the same way.
    pub recalled_columns: Vec<RecalledColumn>,
    /// What the event remembers once these orders are imported.
    pub choices: Vec<ImportChoice>,
    /// In the order of the file. Skipped orders are among them, without paid tickets.
    pub orders: Vec<SoldOrder>,
    /// They have signed the codes, if the file is the export of another boxoffice.
    pub keys: Vec<OldKey>,
    /// First the mistakes, then the rows that rightly give no ticket.
    pub skipped: Vec<Note>,
    pub warnings: Vec<Note>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RecalledColumn {
    pub field: Field,
    /// From 0, with its heading; `None` = the field has no column.
    pub column: Option<(usize, String)>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Note {
    /// The old number, or empty.
    pub order: String,
    pub message: Message,
}

/// The rows with one order number. No position is listed twice.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct SoldOrder {
    pub number: String,
    /// Of its first row.
    pub line: u64,
    /// Whether the file numbers its tickets. Otherwise their positions count its rows.
    pub has_positions: bool,
    pub paid: Vec<SoldTicket>,
    /// The tickets that are cancelled, expired or pending. A known one is voided.
    pub unpaid: Vec<Marks>,
    /// Ascending.
    pub pending: Vec<TicketPlace>,
    /// The positions that the file has, but that change nothing.
    pub left_out: Vec<u32>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SoldTicket {
    pub line: u64,
    pub position: u32,
    pub buyer: Buyer,
    /// Whether its own row has no address, so the buyer has that of another row.
    pub is_address_inherited: bool,
    /// The name on the ticket, or empty.
    pub name: String,
    pub place: TicketPlace,
    /// In minor units.
    pub price: u64,
    /// Whether it admits although its price is not paid yet.
    pub is_unpaid: bool,
    pub ticket_type: Option<TypeNumber>,
    /// Ascending.
    pub codes: Vec<CodeHash>,
    /// The code of an earlier ticket of its order, which admits this one too.
    pub shared_code: Option<CodeHash>,
    /// Its last scan in the old system, if this event's doors have opened.
    pub scan: Option<Direction>,
}

/// Address and name may be empty. Both pass the ledger's check of a guest.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Buyer {
    pub email: String,
    pub name: String,
    pub language: Option<Language>,
}

/// Reads a file, whatever columns it has.
///
/// # Errors
/// If it is no list, or lacks a column that staff have chosen.
pub fn read(file: File<'_>, mut choices: Choices) -> Result<OrderList, Message> {
    let (layout, source) = Layout::open(file, &mut choices)?;
    Ok(OrderList { layout, source, choices })
}

fn short(text: &str) -> String {
    text.chars().take(PREVIEW_CHARS_MAX).collect()
}

impl OrderList {
    /// # Errors
    /// If a row cannot be read, or the file lacks the chosen column for events.
    pub fn preview(self, now: Timestamp) -> Result<Preview, Message> {
        let Self { layout, source, choices } = self;
        let today = zones::local(now, "UTC").date();
        let calendar = Calendar { start: None, today, zone: TimeZone::UTC };
        let names = Names::default();
        let mut survey = Survey::new(&layout, &choices, &calendar, &names);
        let mut rows = 0;
        let mut examples = vec![String::new(); layout.table.header.width()];
        for row in source.rows(Some(&layout.table.header)) {
            let row = row?;
            rows += 1;
            for (example, cell) in examples.iter_mut().zip(row.cells()) {
                if example.is_empty() {
                    *example = short(cell);
                }
            }
            survey.add(&row);
        }

        let Events { column: event_column, counts: events, .. } =
            Events::new(&source, &survey, choices.event_column)?;
        let Table { header, columns, warnings, .. } = layout.table;
        let headings = header.cells().map(short).zip(examples).collect();
        Ok(Preview { rows, headings, columns, event_column, events, warnings })
    }

    /// The orders of the chosen event, or else the questions that are open.
    ///
    /// # Errors
    /// If a row cannot be read, if the event has too many, if an answer does not fit the file or
    /// the plan, or if no column tells the tickets apart.
    pub fn orders(self, event: Target<'_>, now: Timestamp) -> Result<Orders, Message> {
        let Self { mut layout, source, mut choices } = self;
        if event.plan.sections.is_empty() {
            layout.doubt_seats(&choices)?;
        }
        let calendar = Calendar {
            start: Some(zones::local(event.starts_at, event.time_zone).datetime()),
            today: zones::local(now, event.time_zone).date(),
            zone: zones::find(event.time_zone).unwrap_or(TimeZone::UTC),
        };
        let names = Names::new(event.name, event.other_names);
        let mut survey = Survey::new(&layout, &choices, &calendar, &names);
        for row in source.rows(Some(&layout.table.header)) {
            survey.add(&row?);
        }
        let mut events = Events::new(&source, &survey, choices.event_column.flatten().map(Some))?;
        let mut own_events = Vec::new();
        let are_own = choices.answers.said(Topic::EventValue, "").is_none()
            && choices.answers.memory.are_own(&events.counts);
        if choices.event_column.map_or(are_own, |column| column.is_none()) {
            own_events = events.counts;
            events = Events::new(&source, &survey, Some(None))?;
            choices.event_column = Some(None);
        }

        let mut found = Orders::of(&layout, source, &choices, event, &calendar, &names, &events)?;
        let memory = &choices.answers.memory;
        for question in &mut found.questions {
            let earlier = memory.answer(question.topic, question.subject());
            question.is_remembered = earlier.is_some() && earlier == question.answer.as_deref();
        }
        found.choices = memory.updated(&layout, &choices, &found.questions, &own_events);
        found.recalled_columns = Vec::from_iter(layout.recalled.iter().map(|&field| {
            let column = choices.columns[&field].map(|at| (at, short(&layout.keys[at])));
            RecalledColumn { field, column }
        }));
        Ok(found)
    }
}

impl Orders {
    pub fn has_open_question(&self) -> bool {
        self.questions.iter().any(Question::is_open)
    }

    fn of(
        layout: &Layout,
        source: Source,
        choices: &Choices,
        event: Target<'_>,
        calendar: &Calendar,
        names: &Names<'_>,
        events: &Events,
    ) -> Result<Self, Message> {
        let table = &layout.table;
        let mut found = Self::default();
        found.questions.extend(events.question(table, choices)?);
        if found.has_open_question() {
            return Ok(found);
        }

        let chosen = choices.answers.get(Topic::EventValue, "");
        let all = source.rows(Some(&table.header));
        let all = all.filter(|row| row.as_ref().map_or(true, |row| events.is_chosen(row, chosen)));
        let mut kept = source.keep(all, ROWS_MAX)?;
        drop(source);
        found.rows = kept.len();
        let totals = rows::take_totals(layout, &mut kept, event.currency);
        let credits = credits::take(layout, &mut kept, event.currency);
        let mistake = |row| events.mistake(table, row).or_else(|| table.check_width(row).err());
        let rows = Vec::from_iter(kept.iter().map(|row| (row, mistake(row))));
        let sound = Vec::from_iter(rows.iter().filter(|one| one.1.is_none()).map(|one| one.0));

        let seats = Seats::new(event.plan);
        found.event_name = events.title(&sound);
        found.event_start = sound.iter().find_map(|row| events.start(row));
        found.questions.extend(events.other_event(&sound, names, choices));
        found.questions.extend(events.other_start(&sound, calendar, choices));
        found.questions.extend(unread::questions(layout, &sound, &seats, names, &events.columns()));
        if found.has_open_question() {
            return Ok(found);
        }
        if !rows::IDENTITY.iter().any(|field| table.has(*field)) && layout.label_column.is_none() {
            return Err(Message::new(Reason::MissingColumns).at(table.header.line).other("order"));
        }

        let mut reader = Reader::new(layout, &choices.answers, event, seats, &sound)?;
        reader.statuses.credited = credits.cancelled;
        let joined = orders::join(layout, &mut reader, &rows);
        found.keys = std::mem::take(&mut reader.keys);
        found.questions.extend(reader.questions());
        if !found.has_open_question() {
            (found.orders, found.warnings) = (joined.orders, joined.warnings);
            found.skipped = joined.skipped.into_iter().chain(credits.notes).chain(totals).collect();
        }
        Ok(found)
    }
}
