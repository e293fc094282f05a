//! Finds the day and the time in a cell of another system, to compare them with an event's start.
//!
//! Unlike [`written::read`], it skips what it does not know, takes other languages, and keeps both
//! readings of "01/05/2031". Nothing that it finds is stored.

use jiff::civil::{Date, DateTime, Time, date};
use jiff::tz::{Offset, TimeZone};
use jiff::{SignedDuration, Timestamp};

use crate::written::{self, Clock, WrittenDay, names};

/// The months in French, Spanish, Italian, Dutch, Portuguese, Swedish, Danish and Polish. Three of
/// their first letters are enough.
const MONTHS: [&str; 12] = [
    "janvier enero gennaio januari janeiro stycznia",
    "février fevrier febrero febbraio februari fevereiro lutego",
    "mars marzo maart março marts marca mrt",
    "avril abril aprile kwietnia",
    "mayo maggio mei maio maja",
    "juin junio giugno junho czerwca",
    "juillet julio luglio julho lipca",
    "août aout agosto augustus augusti sierpnia",
    "septembre septiembre settembre setembro września",
    "octobre octubre ottobre outubro października",
    "novembre noviembre novembro listopada",
    "décembre decembre diciembre dicembre dezembro grudnia",
];
/// Words between the parts of a date.
const FILLERS: [&str; 10] = ["st", "nd", "rd", "th", "er", "º", "of", "the", "de", "del"];
/// The month of a day whose word for it is unknown.
const SOME_MONTH: i8 = 0;
/// A longer text is a comment.
const TEXT_BYTES_MAX: usize = 160;
/// From here on, Unicode has the scripts that put a sign for "year" or "month" between numbers.
const EAST_ASIAN: char = '\u{2e80}';

/// The day, the time, or both, that a text has.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Mention {
    /// Each reading.
    pub days: Vec<WrittenDay>,
    pub time: Option<Time>,
    /// Whether the time may as well be twelve hours later.
    pub is_on_dial: bool,
    /// Whether the text may as well be a number, such as "47969" or "20.00".
    pub may_be_number: bool,
}

/// A run of digits or of letters.
#[derive(Clone, Copy, Default)]
struct Token<'a> {
    /// What is between the previous token and this one.
    gap: &'a str,
    text: &'a str,
    start: usize,
}

/// The readings of a day, and the number of its tokens.
type Found = Option<(Vec<WrittenDay>, usize)>;

/// What a text says, on the clocks of `zone`. `None` if it has neither a day nor a time.
pub fn find(text: &str, zone: &TimeZone) -> Option<Mention> {
    if text.len() > TEXT_BYTES_MAX || !text.bytes().any(|byte| byte.is_ascii_digit()) {
        return None;
    }
    if let Some(local) = counted(text, zone) {
        return Some(Mention { may_be_number: true, ..Mention::at(local) });
    }

    let text = text.to_lowercase();
    let tokens = tokens(&text);
    let patterns: [fn(&[Token<'_>]) -> Found; 6] =
        [year_first, numbers, day_first, month_first, unknown_month, without_year];
    let starts = || (0..tokens.len()).filter(|at| !is_minutes(&tokens, *at));
    let found = patterns.iter().find_map(|pattern| {
        starts().find_map(|at| pattern(&tokens[at..]).map(|found| (at, found)))
    });
    let (days, clock) = match found {
        Some((at, (days, count))) => {
            let after = tokens.get(at + count).map_or("", |token| &text[token.start..]);
            (days, clock_in(after).or_else(|| clock_in(&text[..tokens[at].start])))
        }
        None => (Vec::new(), Some(clock_in(&text)?)),
    };

    let whole = days.first().and_then(|day| day.date()).filter(|_| days.len() == 1);
    if let (Some(day), Some((time, Some(offset)))) = (whole, clock) {
        return Some(Mention::at(
            zone.to_datetime(offset.to_timestamp(day.to_datetime(time)).ok()?),
        ));
    }
    // Spreadsheets add midnight to a date, and their day zero to a time.
    let time = clock.map(|(time, _)| time).filter(|time| *time != Time::midnight());
    let days = Vec::from_iter(days.into_iter().filter(|day| day.year.is_none_or(|at| at > 1904)));
    let has_am = tokens.iter().any(|token| matches!(token.text, "am" | "a"));
    Some(Mention {
        is_on_dial: time.is_some_and(|time| time.hour() < 9) && !has_am,
        may_be_number: tokens.len() == 2 && matches!(tokens[1].gap, "." | "/"),
        days,
        time,
    })
}

impl Mention {
    fn at(local: DateTime) -> Self {
        let day = WrittenDay { year: Some(local.year()), month: local.month(), day: local.day() };
        let time = Some(local.time()).filter(|time| *time != Time::midnight());
        Self { days: vec![day], time, ..Self::default() }
    }

    /// Whether all that it says fits a start.
    pub fn fits(&self, start: DateTime) -> bool {
        (self.days.is_empty() || self.has_day(start.date()))
            && (self.time.is_none() || self.has_time(start.time()))
    }

    pub fn has_day(&self, date: Date) -> bool {
        self.days.iter().any(|day| {
            (day.month, day.day) == (date.month(), date.day())
                && day.year.is_none_or(|year| year % 100 == date.year() % 100)
        })
    }

    pub fn has_time(&self, own: Time) -> bool {
        self.time.is_some_and(|time| {
            let is_later = self.is_on_dial && time.hour() + 12 == own.hour();
            time.minute() == own.minute() && (time.hour() == own.hour() || is_later)
        })
    }

    /// The earliest reading; `None` if the year or the month is unknown.
    pub fn earliest(&self) -> Option<Date> {
        self.days.iter().map(|day| day.date()).min()?
    }
}

/// A moment as programs count it: 20310501, a spreadsheet's days, or Unix time.
fn counted(text: &str, zone: &TimeZone) -> Option<DateTime> {
    let whole = text.split(['.', ',']).next()?;
    let number: i64 = whole.parse().ok()?;
    let unix = |seconds| Some(zone.to_datetime(Timestamp::from_second(seconds).ok()?));
    match number {
        40_000..80_000 if whole.len() == 5 => {
            let days: f64 = text.replace(',', ".").parse().ok()?;
            let minutes = SignedDuration::from_mins((days * 24.0 * 60.0).round() as i64);
            date(1899, 12, 30).at(0, 0, 0, 0).checked_add(minutes).ok()
        }
        20_000_101..21_000_101 => Date::strptime("%Y%m%d", text).ok().map(DateTime::from),
        1_500_000_000..4_200_000_000 => unix(number),
        1_500_000_000_000..4_200_000_000_000 => unix(number / 1_000),
        _ => None,
    }
}

fn tokens(text: &str) -> Vec<Token<'_>> {
    let is_digit = |letter: char| letter.is_ascii_digit();
    let is_letter = |letter: char| letter.is_alphabetic() && letter < EAST_ASIAN;
    let mut tokens = Vec::new();
    let mut end = 0;
    while let Some(gap) = text[end..].find(|letter| is_digit(letter) || is_letter(letter)) {
        let start = end + gap;
        let rest = &text[start..];
        let is_number = rest.starts_with(is_digit);
        let after = rest.find(|one| if is_number { !is_digit(one) } else { !is_letter(one) });
        let length = after.unwrap_or(rest.len());
        tokens.push(Token { gap: &text[end..start], text: &rest[..length], start });
        end = start + length;
    }
    tokens.retain(|token| !FILLERS.contains(&token.text));
    // The last token has what follows the text's last word.
    if text.ends_with('.') {
        tokens.push(Token { gap: ".", text: "", start: text.len() });
    }
    tokens
}

fn is_minutes(tokens: &[Token<'_>], at: usize) -> bool {
    at > 0 && tokens[at].gap == ":" && tokens[at - 1].small().is_some()
}

impl Token<'_> {
    /// The number of a day or a month.
    fn small(self) -> Option<i8> {
        self.text.parse().ok().filter(|_| self.text.len() <= 2)
    }

    fn long_year(self) -> Option<i16> {
        self.text.parse().ok().filter(|year| (1899..2200).contains(year))
    }

    fn year(self) -> Option<i16> {
        let short = self.small().filter(|_| self.text.len() == 2).map(i16::from);
        self.long_year().or(short.map(|year| year + if year < 50 { 2000 } else { 1900 }))
    }

    fn month(self) -> Option<i8> {
        let is_short = |name: &str| self.text.len() >= 3 && name.starts_with(self.text);
        let other = || (1..).zip(MONTHS).find(|(_, names)| names.split(' ').any(is_short));
        names::month(self.text).or_else(|| other().map(|(month, _)| month))
    }

    fn has_mark(self) -> bool {
        let gap = self.gap.trim();
        matches!(gap, "." | "/" | "-") || gap.starts_with(|letter| letter >= EAST_ASIAN)
    }
}

/// The days that exist among these, each as its year, month and day.
fn days(readings: &[(Option<i16>, i8, i8)], count: usize) -> Found {
    let exists = |&&(year, month, day): &&(Option<i16>, i8, i8)| {
        Date::new(year.unwrap_or(2000), month, day).is_ok()
    };
    let written = |&(year, month, day): &_| WrittenDay { year, month, day };
    let mut days = Vec::from_iter(readings.iter().filter(exists).map(written));
    days.dedup();
    (!days.is_empty()).then_some((days, count))
}

/// "2031-05-01" and "2031-May-01".
fn year_first(tokens: &[Token<'_>]) -> Found {
    let &[year, month, day, ..] = tokens else { return None };
    let number = month.small().filter(|_| month.has_mark() && day.has_mark());
    days(&[(Some(year.long_year()?), number.or_else(|| month.month())?, day.small()?)], 3)
        .filter(|_| tokens.get(3).is_none_or(|next| next.gap != ":"))
}

/// "1.5.2031", "01/05/31" and "5-1-2031".
fn numbers(tokens: &[Token<'_>]) -> Found {
    let &[first, second, third, ..] = tokens else { return None };
    let is_hour = tokens.get(3).is_some_and(|next| next.gap == ":");
    if !second.has_mark() || second.gap.trim() != third.gap.trim() || is_hour {
        return None;
    }
    let (one, two, year) = (first.small()?, second.small()?, Some(third.year()?));
    if second.gap.trim() == "." && two <= 12 {
        return days(&[(year, two, one)], 3);
    }
    days(&[(year, two, one), (year, one, two)], 3)
}

/// "1 May 2031", "1er mai" and "01-May-31".
fn day_first(tokens: &[Token<'_>]) -> Found {
    let &[day, month, ref rest @ ..] = tokens else { return None };
    named_day(day.small()?, month.month()?, rest, month.gap)
}

/// "May 1st, 2031".
fn month_first(tokens: &[Token<'_>]) -> Found {
    let &[month, day, ref rest @ ..] = tokens else { return None };
    named_day(day.small()?, month.month()?, rest, day.gap)
}

/// A short year counts only after the mark that day and month have between them.
fn named_day(day: i8, month: i8, rest: &[Token<'_>], gap: &str) -> Found {
    let year = rest.first().and_then(|next| {
        if next.has_mark() && next.gap == gap && gap.len() == 1 {
            next.year()
        } else {
            next.long_year()
        }
    });
    days(&[(year, month, day)], 2 + usize::from(year.is_some()))
}

/// "1. toukokuuta 2031".
fn unknown_month(tokens: &[Token<'_>]) -> Found {
    let &[day, word, year, ..] = tokens else { return None };
    let day = day.small().filter(|day| (1..=31).contains(day))?;
    let is_word = word.text.len() >= 3 && word.text.starts_with(char::is_alphabetic);
    let found = WrittenDay { year: Some(year.long_year()?), month: SOME_MONTH, day };
    (is_word && year.gap.contains(' ')).then(|| (vec![found], 3))
}

/// "1.5." and "1/5".
fn without_year(tokens: &[Token<'_>]) -> Found {
    let &[first, second, ref rest @ ..] = tokens else { return None };
    let (one, two) = (first.small()?, second.small()?);
    match (second.gap, rest.first().map(|next| next.gap)) {
        (".", Some(gap)) if gap.starts_with('.') => days(&[(None, two, one)], 2),
        ("/", _) => days(&[(None, two, one), (None, one, two)], 2),
        _ => None,
    }
}

/// The time with which the numbers of a text in lower case begin.
fn clock_in(text: &str) -> Option<Clock> {
    let is_digit = |letter: char| letter.is_ascii_digit();
    let mut text = text[text.find(is_digit)?..].replace("gmt", "utc").replace("utc+", "+");
    text = text.replace("utc-", "-");
    // The fraction of a second, and an offset without minutes.
    if let Some(dot) = text.find('.').filter(|dot| text[..*dot].matches(':').count() == 2) {
        let digits = text[dot + 1..].find(|letter| !is_digit(letter));
        text.replace_range(dot..digits.map_or(text.len(), |digits| dot + 1 + digits), "");
    }
    let hours = text.rfind(['+', '-']).filter(|_| text.matches(':').count() == 2);
    let short = hours.and_then(|at| Offset::from_hours(text[at..].parse().ok()?).ok());

    let ends = text.match_indices([' ', '-', '+', '–', ',', '(', ')']).map(|(at, _)| at);
    let ends = Vec::from_iter(ends.take(5).chain([text.len()]));
    let (time, offset) = ends.into_iter().rev().find_map(|end| written::clock(&text[..end]))?;
    Some((time, offset.or(short)))
}
