//! Reads dates and times as people write them, in English and German, for imports and searches.
//! A text with two meanings is refused.

mod clock;
pub mod names;
#[cfg(test)]
mod tests;

use jiff::civil::Date;
use strum::{EnumString, VariantNames};

use crate::message::Reason;
pub use clock::{Clock, clock};

/// What can stand between the parts of a date, and before its time.
const SEPARATORS: [char; 8] = [' ', '.', ',', '/', '-', '–', '|', '·'];
/// A year that has every day of the calendar.
const LEAP_YEAR: i16 = 2000;

/// The order of day and month in dates that end with the year.
#[derive(Clone, Copy, Debug, PartialEq, Eq, EnumString, VariantNames)]
#[strum(serialize_all = "snake_case")]
pub enum DateOrder {
    /// The day is first.
    Dmy,
    /// The month is first.
    Mdy,
}

/// A date, a time of day, or both.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Written {
    pub day: Option<WrittenDay>,
    pub clock: Option<Clock>,
}

/// A day of the calendar. Months and days count from 1.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct WrittenDay {
    pub year: Option<i16>,
    pub month: i8,
    pub day: i8,
}

impl WrittenDay {
    /// `None` if no year was written.
    pub fn date(self) -> Option<Date> {
        Date::new(self.year?, self.month, self.day).ok()
    }
}

/// Reads a whole text. "20.10" is a day: where a time is more likely, try [`clock()`] first.
///
/// # Errors
/// If the text has anything else, if the day does not exist or has another weekday than the one
/// written, or if day and month could be swapped and there is no `order`.
pub fn read(text: &str, order: Option<DateOrder>) -> Result<Written, Reason> {
    let text = text.split_whitespace().collect::<Vec<_>>().join(" ").to_lowercase();
    with_day(&text.replace("a\u{308}", "ä"), order).or_else(|error| {
        clock(&text).map(|clock| Written { day: None, clock: Some(clock) }).ok_or(error)
    })
}

fn with_day(text: &str, order: Option<DateOrder>) -> Result<Written, Reason> {
    let mut rest = Rest(text);
    let before = rest.weekday();
    rest.skip_word(&["the", "den", "der", "dem"]);
    let day = rest.day(order)?;
    rest.separator();
    let weekday = before.or_else(|| rest.weekday());

    let date = Date::new(day.year.unwrap_or(LEAP_YEAR), day.month, day.day)
        .map_err(|_invalid| Reason::NoSuchDay)?;
    if day.year.is_some() && weekday.is_some_and(|one| one != date.weekday().to_monday_one_offset())
    {
        return Err(Reason::WrongWeekday);
    }

    let clock = match rest.0 {
        "" => None,
        time => Some(clock(time.strip_prefix('t').unwrap_or(time)).ok_or(Reason::NotTime)?),
    };
    Ok(Written { day: Some(day), clock })
}

/// The unread part of a text in lower case. A method that finds nothing consumes nothing.
#[derive(Clone, Copy)]
struct Rest<'a>(&'a str);

impl<'a> Rest<'a> {
    /// A day that may not exist, such as 30 February.
    fn day(&mut self, order: Option<DateOrder>) -> Result<WrittenDay, Reason> {
        // "October 25th, 2031"
        if let Some(month) = self.word(names::month) {
            let separator = self.separator();
            self.skip_word(&["the"]);
            let day = small(self.ordinal())?;
            return Ok(WrittenDay { year: year(self.year(separator)), month, day });
        }

        let first = self.ordinal();
        let separator = self.separator();
        let mark = separator.trim_end();
        let has_mark = matches!(mark, "." | "/" | "-");
        // "2031-10-25" and "2031-Oct-25"
        if first.len() == 4 && has_mark {
            let month = self.word(names::month).map_or_else(|| small(self.digits()), Ok)?;
            if self.separator().trim_end() != mark {
                return Err(Reason::NotDate);
            }
            return Ok(WrittenDay { year: year(first), month, day: small(self.digits())? });
        }

        // "25th of October 2031"
        let one = small(first)?;
        self.skip_word(&["of"]);
        if let Some(month) = self.word(names::month) {
            return Ok(WrittenDay { year: year(self.year(separator)), month, day: one });
        }

        // "25.10.2031" and "10/25/2031". "2-1" is a range or a score.
        let two = small(self.digits())?;
        let third = self.year(separator);
        if !has_mark || (mark == "-" && third.is_empty()) {
            return Err(Reason::NotDate);
        }
        let (day, month) = match order {
            Some(DateOrder::Dmy) => (one, two),
            Some(DateOrder::Mdy) => (two, one),
            None if mark == "." => (one, two),
            // With a short year, even the place of the year is open.
            None if third.len() != 2 && (one > 12 || one == two) => (one, two),
            None if third.len() != 2 && two > 12 => (two, one),
            None => return Err(Reason::AmbiguousDate),
        };
        Ok(WrittenDay { year: year(third), month, day })
    }

    /// The digits of a year. Two digits count only after the separator that day and month have
    /// between them, and not if they begin a time, as in "25 Oct 20:00".
    fn year(&mut self, separator: &str) -> &'a str {
        let mut rest = *self;
        let may_be_short = rest.separator() == separator && clock(rest.0).is_none();
        let digits = rest.digits();
        if digits.len() == 4 || (digits.len() == 2 && may_be_short) {
            *self = rest;
            return digits;
        }
        ""
    }

    /// "Sat, " or "(Sa.) ", as 1 (Monday) to 7.
    fn weekday(&mut self) -> Option<i8> {
        let mut rest = Rest(self.0.trim_start_matches('('));
        let weekday = rest.word(names::weekday)?;
        rest.take(|letter| letter == ')' || SEPARATORS.contains(&letter));
        *self = rest;
        Some(weekday)
    }

    /// The digits of "25" or "25th".
    fn ordinal(&mut self) -> &'a str {
        let digits = self.digits();
        self.word(|word| ["st", "nd", "rd", "th"].contains(&word).then_some(()));
        digits
    }

    fn skip_word(&mut self, words: &[&str]) {
        if self.word(|word| words.contains(&word).then_some(())).is_some() {
            self.separator();
        }
    }

    /// The meaning of the next word, if it has one.
    fn word<T>(&mut self, meaning: impl Fn(&str) -> Option<T>) -> Option<T> {
        let mut rest = *self;
        let found = meaning(rest.take(char::is_alphabetic))?;
        *self = rest;
        Some(found)
    }

    fn separator(&mut self) -> &'a str {
        self.take(|letter| SEPARATORS.contains(&letter))
    }

    fn digits(&mut self) -> &'a str {
        self.take(|letter| letter.is_ascii_digit())
    }

    fn take(&mut self, fits: impl Fn(char) -> bool) -> &'a str {
        let end = self.0.find(|letter: char| !fits(letter)).unwrap_or(self.0.len());
        let (taken, rest) = self.0.split_at(end);
        self.0 = rest;
        taken
    }
}

/// The number of a day or a month.
fn small(digits: &str) -> Result<i8, Reason> {
    digits.parse().ok().filter(|_| digits.len() <= 2).ok_or(Reason::NotDate)
}

/// A year of two digits is in this century.
fn year(digits: &str) -> Option<i16> {
    let year: i16 = digits.parse().ok()?;
    Some(if digits.len() == 2 { 2000 + year } else { year })
}
