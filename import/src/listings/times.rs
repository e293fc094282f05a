//! Reads the start and the end of a line. They are local to the venue, and may be spread over
//! several columns. An hour that people may have meant otherwise is not guessed.

use jiff::SignedDuration;
use jiff::civil::{Date, Time};
use jiff::tz::TimeZone;
use strum::{EnumString, VariantNames};

use super::columns::{Column, Header};
use super::line::Line;
use super::{cells, one_line};
use crate::message::Reason;
use crate::sheet::Row;
use crate::written::{self, Clock, DateOrder};

/// The end of an event for which only the last day is known.
const END_OF_DAY: Time = Time::constant(23, 59, 0, 0);
const HALF_DAY: SignedDuration = SignedDuration::from_hours(12);
/// The first hour at which events commonly start in the morning.
const MORNING_HOUR: i8 = 9;

/// The columns that can have the date or the time of the start, and those of the end.
const START: [Column; 3] = [Column::Date, Column::Start, Column::Time];
const END: [Column; 3] = [Column::EndDate, Column::End, Column::EndTime];

/// What a start such as 7:30 means.
#[derive(Clone, Copy, Debug, PartialEq, Eq, EnumString, VariantNames)]
#[strum(serialize_all = "snake_case")]
pub enum HalfOfDay {
    /// It is meant as it is written.
    Am,
    /// It is twelve hours later.
    Pm,
}

/// What the columns of the start or the end say between them.
struct When {
    /// The column with the time, or else with the date.
    column: Column,
    day: Option<Date>,
    clock: Option<Clock>,
}

/// Whether a row has a time that only a clock of 24 hours shows.
pub fn has_24_hours(header: &Header, row: &Row, order: Option<DateOrder>) -> bool {
    let mut texts = START.into_iter().chain(END).map(|column| header.cell(row, column));
    texts.any(|text| match cells::date_and_time(&one_line(text), order) {
        Ok((_, Some((time, _)))) => time.hour() > 12 && !has_am_or_pm(text),
        _ => false,
    })
}

/// Whether a row starts at an hour such as 7:30, without am or pm.
pub fn has_early_start(header: &Header, row: &Row, order: Option<DateOrder>) -> bool {
    let mut texts = START.into_iter().map(|column| header.cell(row, column));
    texts.any(|text| match cells::date_and_time(&one_line(text), order) {
        Ok((_, Some((time, None)))) => {
            (1..MORNING_HOUR).contains(&time.hour()) && !has_am_or_pm(text)
        }
        _ => false,
    })
}

fn has_am_or_pm(text: &str) -> bool {
    let letters = text.to_lowercase().replace(|letter: char| !letter.is_alphanumeric(), "");
    ["am", "pm", "noon"].iter().any(|end| letters.ends_with(end))
}

impl Line<'_> {
    /// The start and the end. An end without a date is the next time that clocks show it, and one
    /// without a time is the end of its day.
    pub fn times(&mut self, zone: &TimeZone) -> Option<(u64, Option<u64>)> {
        let start = self.when(START);
        let end = self.when(END);
        let start = start?;
        let end = end?;
        let is_empty = self.cell(start.column).is_empty();
        let lacking = if is_empty { Reason::Empty } else { Reason::IncompleteStart };
        let (day, clock) = self.check(start.column, start.day.zip(start.clock).ok_or(lacking))?;
        let clock = self.check(start.column, self.meant_start(start.column, clock))?;
        let starts_at_us = self.check(start.column, cells::moment(day, clock, zone))?;
        if end.day.is_none() && end.clock.is_none() {
            return Some((starts_at_us, None));
        }

        let (mut time, offset) = end.clock.unwrap_or((END_OF_DAY, None));
        let is_on_dial = !self.has_24_hours
            && end.day.is_none_or(|last| last == day)
            && (1..=12).contains(&time.hour())
            && offset.is_none()
            && !has_am_or_pm(self.cell(end.column));
        // On a dial of 12 hours, "7:30 pm" to "10:00" ends on the same evening.
        if is_on_dial && time.wrapping_sub(clock.0.duration_since(Time::midnight())).hour() >= 12 {
            time = time.wrapping_add(HALF_DAY);
        }
        let next_day = day.tomorrow().unwrap_or(day);
        let last_day = end.day.unwrap_or(if time < clock.0 { next_day } else { day });
        let ends_at_us = cells::moment(last_day, (time, offset), zone)
            .and_then(|at| if at > starts_at_us { Ok(at) } else { Err(Reason::EndBeforeStart) });
        Some((starts_at_us, Some(self.check(end.column, ends_at_us)?)))
    }

    /// The time of a start. Without am or pm, an hour before noon must be confirmed, unless it is a
    /// usual one and the file counts 24 hours. Spreadsheets add a zero to "7:30" by themselves.
    fn meant_start(&self, column: Column, (time, offset): Clock) -> Result<Clock, Reason> {
        let text = self.cell(column).to_lowercase();
        let counts_24_hours = self.has_24_hours || text.contains("09:") || text.ends_with("uhr");
        let has_date = written::clock(&text).is_none();
        let doubt = match time.hour() {
            _ if offset.is_some() || has_am_or_pm(&text) => None,
            0 if time == Time::midnight() && has_date => Some(Reason::Midnight),
            MORNING_HOUR..12 if counts_24_hours => None,
            1..12 => Some(Reason::AmbiguousHour),
            _ => None,
        };
        match (doubt, self.options.half_of_day) {
            (None, _) | (_, Some(HalfOfDay::Am)) => Ok((time, offset)),
            // The answer "pm" is about the file's 7:30. Its 11:00 may well be a matinee.
            (Some(Reason::AmbiguousHour), Some(HalfOfDay::Pm))
                if self.has_early_start && time.hour() >= MORNING_HOUR =>
            {
                Err(Reason::Matinee)
            }
            (Some(Reason::AmbiguousHour), Some(HalfOfDay::Pm)) => {
                Ok((time.wrapping_add(HALF_DAY), offset))
            }
            (Some(reason), _) => Err(reason),
        }
    }

    fn when(&mut self, columns: [Column; 3]) -> Option<When> {
        let first = columns.into_iter().find(|column| self.header.columns.contains_key(column));
        let mut found = When { column: first.unwrap_or(columns[0]), day: None, clock: None };
        // The last column is that of the time, so it is known before a date's midnight is met.
        for column in columns.into_iter().rev() {
            let text = one_line(self.cell(column));
            if text.is_empty() {
                continue;
            }
            let read = cells::date_and_time(&text, self.options.date_order);
            let (day, clock) = self.check(column, read)?;
            // Spreadsheets add midnight to a date.
            let is_padding = day.is_some()
                && clock.is_some_and(|(time, _)| time == Time::midnight())
                && (found.clock.is_some() || column == Column::EndDate);
            let clock = clock.filter(|_| !is_padding);
            if day.zip(found.day).is_some_and(|(one, other)| one != other)
                || clock.zip(found.clock).is_some_and(|(one, other)| one != other)
            {
                return self.check(column, Err(Reason::Contradiction));
            }
            found = When {
                column: if found.clock.is_some() { found.column } else { column },
                day: found.day.or(day),
                clock: found.clock.or(clock),
            };
        }
        Some(found)
    }
}
