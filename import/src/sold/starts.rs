//! Finds the columns with the start of each row's event, among all that have dates and times.
//!
//! Their content decides: nobody has bought a ticket in the future, purchases are scattered over
//! days and minutes, and events begin at a few round times. A heading settles what is left.

use std::collections::HashSet;

use jiff::civil::{Date, DateTime, Time};
use jiff::tz::TimeZone;

use super::dates::{self, Mention};
use super::layout::{Field, IGNORE, Layout, System};
use crate::sheet::{self, Row};

const START_NAMES: &str = "startdate beginn start startsat eventdate veranstaltungsdatum";

/// Beginnings or ends of words in a heading. An earlier hint outranks a later one.
const HINTS: [(Hint, &str); 3] = [
    (Hint::End, "end ende until expir ablauf due fällig deadline birth geburt"),
    (
        Hint::Purchase,
        "order purchas bought sold sale book creat regist paid payment updat modif check scan \
         refund cancel kauf bestell buch erstell zahl anmeld storn",
    ),
    (Hint::Event, "event start begin perform show veranstalt vorstell termin"),
];
const TIME_WORDS: &str = "time zeit heure hora ora tijd";

/// The cells after which a column is given up, if most have no date, or the time of a purchase.
const TRIAL_CELLS: usize = 50;
/// The most different texts of a column that are counted.
const TEXTS_MAX: usize = 200;

#[derive(Clone, Copy, PartialEq, Eq)]
enum Hint {
    /// No start, whatever it has.
    End,
    Purchase,
    Event,
}

/// What dates are compared with.
pub struct Calendar {
    /// The start of the event that takes the orders, if that is known.
    pub start: Option<DateTime>,
    pub today: Date,
    pub zone: TimeZone,
}

/// The columns with the start.
#[derive(Clone, Copy, Debug, Default)]
pub struct StartColumns {
    pub day: Option<usize>,
    /// Only if the days have no time.
    pub time: Option<usize>,
    /// Whether all rows have the event's own start, in any spelling.
    pub are_all_own: bool,
}

pub struct Survey<'a> {
    calendar: &'a Calendar,
    columns: Vec<Column>,
    /// The column whose heading says that it has the start.
    named: Option<usize>,
    order_column: Option<usize>,
    last_order: String,
    orders: usize,
}

/// What the filled cells of a column have. A cell that repeats the previous one is not read again.
#[derive(Default)]
struct Column {
    index: usize,
    hint: Option<Hint>,
    has_time_word: bool,
    /// Whether it names a product, in which a date may be that of an offer.
    is_product: bool,
    last: String,
    texts: HashSet<String>,
    cells: usize,
    days: usize,
    times: usize,
    /// Times such as 14:07:31.
    odd_times: usize,
    clocks: HashSet<Time>,
    /// Cells that may as well be numbers.
    numbers: usize,
    has_own_day: bool,
    has_own_time: bool,
    has_other: bool,
    /// After today, or in an unknown year.
    has_future: bool,
    /// After today, and after the event.
    has_later: bool,
}

impl<'a> Survey<'a> {
    pub fn new(layout: &Layout, calendar: &'a Calendar) -> Self {
        let table = &layout.table;
        let products = [Field::Product, Field::Variation, Field::TicketType];
        let products = products.map(|field| table.columns.get(&field).copied());
        let is_ignored = |at: &usize| layout.answered.get(at).is_some_and(|one| one == IGNORE);
        let named = table.find(START_NAMES).filter(|at| !is_ignored(at));
        let is_free = |at: usize| match layout.system {
            System::Unknown if products.contains(&Some(at)) => true,
            System::Unknown => !layout.known.contains(&at) && !is_ignored(&at),
            _ => named == Some(at),
        };
        let column = |(index, heading): (usize, &str)| Column {
            index,
            hint: HINTS.iter().find(|(_, stems)| has_stem(heading, stems)).map(|(hint, _)| *hint),
            has_time_word: has_stem(heading, TIME_WORDS),
            is_product: products.contains(&Some(index)),
            ..Column::default()
        };
        let headings = table.header.cells().enumerate().filter(|(at, _)| is_free(*at));
        Self {
            calendar,
            columns: headings.map(column).collect(),
            named,
            order_column: table.columns.get(&Field::Order).copied(),
            last_order: String::new(),
            orders: 0,
        }
    }

    pub fn add(&mut self, row: &Row) {
        let order = self.order_column.map(|column| row.cell(column));
        if order != Some(&self.last_order) {
            self.orders += 1;
            order.unwrap_or_default().clone_into(&mut self.last_order);
        }
        for column in &mut self.columns {
            column.add(row.cell(column.index), self.calendar);
        }
    }

    pub fn has_days(&self, index: usize) -> bool {
        self.columns.iter().any(|one| one.index == index && one.has_days())
    }

    pub fn columns(&self) -> StartColumns {
        let rank = |one: &&Column| {
            let is_sure = one.hint == Some(Hint::Event) || one.has_future || one.times > 0;
            let is_named = one.hint == Some(Hint::Event);
            let has_several = one.texts.len() > 1;
            (is_sure, one.has_own_day, !one.is_product, has_several, is_named, one.has_own_time)
        };
        let all = || self.columns.iter().rev();
        let unreadable =
            |one: &&Column| Some(one.index) == self.named && one.cells > 0 && !one.has_times_only();
        let has_clock = all().any(|one| one.has_times_only() && one.has_few_times(self.orders));
        let day = all().filter(|one| one.has_starts(self.orders, has_clock)).max_by_key(rank);
        let day = day.or_else(|| all().find(unreadable));

        let is_time = |one: &&Column| {
            let is_next = day.is_some_and(|day| day.index + 1 == one.index);
            let is_placed = one.hint == Some(Hint::Event) || is_next || one.has_own_time;
            let is_time = one.numbers == 0 || one.has_time_word || Some(one.index) == self.named;
            one.has_times_only() && is_placed && is_time
        };
        let time = all().filter(is_time).max_by_key(|one| (one.has_own_time, one.hint.is_some()));
        let time = time.filter(|_| day.is_none_or(|day| day.times == 0));
        StartColumns {
            day: day.map(|one| one.index),
            time: time.map(|one| one.index),
            are_all_own: day.into_iter().chain(time).all(|one| !one.has_other),
        }
    }
}

impl Column {
    fn add(&mut self, cell: &str, calendar: &Calendar) {
        let is_hopeless = self.cells >= TRIAL_CELLS
            && self.hint != Some(Hint::Event)
            && (2 * self.days.max(self.times) < self.cells || self.has_stamps());
        if is_hopeless || cell.is_empty() || cell == self.last || self.texts.contains(cell) {
            return;
        }
        cell.clone_into(&mut self.last);
        self.cells += 1;
        let Some(mention) = dates::find(cell, &calendar.zone) else {
            self.has_other = true;
            return;
        };
        if self.texts.len() < TEXTS_MAX {
            self.texts.insert(cell.to_owned());
            self.clocks.extend(mention.time);
        }
        self.count(&mention, calendar);
    }

    fn count(&mut self, mention: &Mention, &Calendar { start, today, .. }: &Calendar) {
        let is_own_time = start.is_some_and(|start| mention.has_time(start.time()));
        self.numbers += usize::from(mention.may_be_number);
        self.has_own_time |= is_own_time;
        self.has_other |= !start.is_some_and(|start| mention.fits(start));
        if let Some(time) = mention.time {
            self.times += 1;
            let is_round = time.second() == 0 && (time.minute() % 5 == 0 || is_own_time);
            self.odd_times += usize::from(!is_round);
        }
        if !mention.days.is_empty() {
            let (day, own) = (mention.earliest(), start.map(DateTime::date));
            self.days += 1;
            self.has_own_day |= own.is_some_and(|own| mention.has_day(own));
            self.has_future |= day.is_none_or(|day| day > today);
            self.has_later |= day.zip(own).is_some_and(|(day, own)| day > own.max(today));
        }
    }

    fn has_days(&self) -> bool {
        self.days > 0 && 2 * self.days >= self.cells
    }

    fn has_stamps(&self) -> bool {
        2 * self.odd_times > self.times
    }

    fn has_times_only(&self) -> bool {
        let may_be_start = matches!(self.hint, None | Some(Hint::Event)) && !self.is_product;
        self.days == 0 && 2 * self.times > self.cells && may_be_start && !self.has_stamps()
    }

    fn has_few_times(&self, orders: usize) -> bool {
        self.times > 0
            && self.numbers == 0
            && orders > 1
            && !is_scattered(self.clocks.len(), orders)
    }

    /// `has_clock` says that another column has only the times at which events start.
    fn has_starts(&self, orders: usize, has_clock: bool) -> bool {
        let has_few_days = !is_scattered(self.texts.len(), orders);
        match self.hint {
            _ if !self.has_days() => false,
            Some(Hint::End) => false,
            _ if self.is_product => self.has_own_day && self.days == self.cells,
            _ if self.numbers > 0 => self.has_own_day && self.texts.len() < TEXTS_MAX,
            Some(Hint::Event) => true,
            _ if self.has_stamps() => false,
            _ if self.has_later => true,
            Some(Hint::Purchase) => self.has_own_day && self.has_future && has_few_days,
            None => {
                self.has_own_day
                    || self.has_few_times(orders)
                    || ((self.has_future || has_clock) && has_few_days)
            }
        }
    }
}

/// Whether most orders have their own of `count` values.
fn is_scattered(count: usize, orders: usize) -> bool {
    count > 1 && 2 * count > orders.min(TEXTS_MAX)
}

/// Whether a word of a heading begins with one of the stems, or ends with a long one, as German
/// compounds do.
pub fn has_stem(heading: &str, stems: &str) -> bool {
    sheet::words(heading).any(|word| {
        let mut stems = stems.split(' ');
        stems.any(|stem| word.starts_with(stem) || (stem.len() > 3 && word.ends_with(stem)))
    })
}
