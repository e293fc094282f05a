//! The English and German names of months and weekdays, with their short forms, in lower case.

use jiff::civil::Date;

const MONTHS: [&str; 12] = [
    "january jan januar jänner jaenner jän",
    "february feb februar febr",
    "march mar märz maerz marz mär mrz",
    "april apr",
    "may mai",
    "june jun juni",
    "july jul juli",
    "august aug",
    "september sep sept",
    "october oct oktober okt",
    "november nov",
    "december dec dezember dez",
];
const WEEKDAYS: [&str; 7] = [
    "monday mon montag mo",
    "tuesday tue tues dienstag di",
    "wednesday wed weds mittwoch mi",
    "thursday thu thur thurs donnerstag do",
    "friday fri freitag fr",
    "saturday sat samstag sonnabend sa",
    "sunday sun sonntag so",
];

/// All names of a date's month and weekday.
pub fn of(date: Date) -> impl Iterator<Item = &'static str> {
    let month = MONTHS[usize::from(date.month().unsigned_abs()) - 1];
    let weekday = WEEKDAYS[usize::from(date.weekday().to_monday_zero_offset().unsigned_abs())];
    month.split(' ').chain(weekday.split(' '))
}

/// 1 to 12.
pub(crate) fn month(word: &str) -> Option<i8> {
    number(&MONTHS, word)
}

/// 1 (Monday) to 7.
pub(super) fn weekday(word: &str) -> Option<i8> {
    number(&WEEKDAYS, word)
}

fn number(table: &[&str], word: &str) -> Option<i8> {
    let index = table.iter().position(|names| names.split(' ').any(|name| name == word))?;
    i8::try_from(index + 1).ok()
}
