//! The terms by which the days of an event are found, such as "june", "samstag" and "2026", and
//! words such as "tomorrow". All are in local time.

use std::collections::BTreeSet;
use std::ops::RangeInclusive;

use boxoffice_import::days::Days;
use boxoffice_import::written::{WrittenDay, names};

use crate::EventDoc;

const MINUTE_US: u64 = 60_000_000;
const DAY_US: u64 = 24 * 60 * MINUTE_US;
/// Shorter names of weekdays, such as "so" and "do", count only as a part of a written date.
const NAME_BYTES_MIN: usize = 3;

/// The terms of each day of an event and of the time of its start, separated by spaces.
pub(crate) fn terms(event: &EventDoc) -> String {
    let Some(days) = event.days else { return String::new() };
    let mut terms = vec![time_term(event.starts_local_us % DAY_US / MINUTE_US)];
    for date in days.all() {
        let day = date.day();
        let suffix = match day {
            1 | 21 | 31 => "st",
            2 | 22 => "nd",
            3 | 23 => "rd",
            _ => "th",
        };
        terms.push(format!("{day} {day}{suffix} {}", date.year()));
        terms.extend(names::of(date).filter(|name| name.len() >= NAME_BYTES_MIN).map(String::from));
        for year in [None, Some(date.year())] {
            terms.push(day_term(WrittenDay { year, month: date.month(), day }));
        }
    }
    terms.join(" ")
}

/// The term of the events on a day. Without a year, it is that day of any year.
pub(crate) fn day_term(WrittenDay { year, month, day }: WrittenDay) -> String {
    format!("day{:04}{month:02}{day:02}", year.unwrap_or(0))
}

/// The term of the events that start this many minutes after midnight.
pub(crate) fn time_term(minutes: u64) -> String {
    format!("minute{minutes:04}")
}

/// The months that have one of these days, counted from year 0.
pub(crate) fn month_numbers(days: Days) -> BTreeSet<u64> {
    let numbers = days.all().map(|day| i64::from(day.year()) * 12 + i64::from(day.month()) - 1);
    numbers.map(i64::unsigned_abs).collect()
}

/// Formats a month number, as in "2026-07".
pub(crate) fn month_text(number: u64) -> String {
    format!("{:04}-{:02}", number / 12, number % 12 + 1)
}

/// Days relative to today.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum RelativeDays {
    /// This many days after today.
    After(u64),
    /// What is left of Saturday and Sunday of this week.
    Weekend,
}

impl RelativeDays {
    /// The days that a word names.
    pub(crate) fn from_word(word: &str) -> Option<Self> {
        match word {
            "today" | "tonight" | "heute" => Some(Self::After(0)),
            "tomorrow" | "morgen" => Some(Self::After(1)),
            "ubermorgen" | "uebermorgen" => Some(Self::After(2)),
            "weekend" | "wochenende" => Some(Self::Weekend),
            _ => None,
        }
    }

    /// Whether an event has one of these days. `event_us` has a time on its first day and one on
    /// its last. All are local times of the same city, in microseconds.
    pub(crate) fn overlaps(self, event_us: RangeInclusive<u64>, now_us: u64) -> bool {
        let today = now_us / DAY_US;
        // 1 January 1970 was a Thursday.
        let sunday = today + 6 - (today + 3) % 7;
        let (first, last) = match self {
            Self::After(days) => (today + days, today + days),
            Self::Weekend => (today.max(sunday - 1), sunday),
        };
        event_us.start() / DAY_US <= last && first <= event_us.end() / DAY_US
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_weekend_is_that_of_this_week() {
        // Days since 1970: the 4th is a Monday, the 9th a Saturday, the 10th a Sunday.
        let weekend = |today: u64| {
            let fits = |day: &u64| {
                RelativeDays::Weekend.overlaps(day * DAY_US..=day * DAY_US, today * DAY_US + 2)
            };
            (4..18).filter(fits).collect::<Vec<_>>()
        };
        assert_eq!([4, 8, 9, 10].map(weekend), [vec![9, 10], vec![9, 10], vec![9, 10], vec![10]]);
    }
}
