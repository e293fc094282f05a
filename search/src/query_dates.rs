//! Finds a written date and a time of day among the words of a query, as in "hamlet 31.12. 8pm".

use std::ops::Range;

use boxoffice_import::written::{self, DateOrder, WrittenDay};

use crate::dates::{day_term, time_term};
use crate::query::{Part, QUOTES, required_parts, used_bytes};
use crate::text;

/// Most words of a date: "Saturday the 25th of October 2031".
const DATE_WORDS_MAX: usize = 6;
/// An earlier year is taken for a name, such as "1984".
const YEAR_MIN: i16 = 2000;

/// Whether some event has these two words next to each other.
type IsPair<'a> = &'a dyn Fn(&str, &str) -> bool;

/// The text of a query, split into its date, its time and the rest.
pub(crate) struct DatedText {
    pub rest: String,
    pub day: Option<Mention>,
    pub time: Option<Mention>,
    /// Whether the day has a year. Such a query also finds past events.
    pub has_year: bool,
}

/// A date or a time in a query.
pub(crate) struct Mention {
    /// A term of the field `dates` for each meaning. "1/5" has two.
    pub terms: Vec<String>,
    /// Its words, which may also be a name, such as "4th of July".
    pub words: Vec<String>,
}

impl DatedText {
    /// Words in quotes are never a date. Neither is a word that forms a known name with its
    /// neighbour, as in "Maroon 5 June".
    pub fn new(text: &str, is_pair: IsPair<'_>) -> Self {
        let mut found = Self { rest: text.to_owned(), day: None, time: None, has_year: false };
        let mut words: Vec<&str> = text[..used_bytes(text)].split_whitespace().collect();

        // The time is first, or "25 Oct 20 Uhr" would be in 2020.
        if let Some((range, minutes)) = longest(&words, is_pair, minutes) {
            found.time = Some(Mention::take(&mut words[range], vec![time_term(minutes)]));
        }
        if let Some((range, days)) = longest(&words, is_pair, days) {
            found.has_year = days.iter().any(|day| day.year.is_some());
            let terms = days.into_iter().map(day_term).collect();
            found.day = Some(Mention::take(&mut words[range], terms));
        }
        if found.has_mention() {
            found.rest = words.join(" ");
        }
        found
    }

    pub fn has_mention(&self) -> bool {
        self.day.is_some() || self.time.is_some()
    }

    /// The [`required_parts`] of the rest. Beside a date, stop words and punctuation never count.
    pub fn parts(&self) -> Option<Vec<Part>> {
        if self.has_mention() && text::words(&self.rest)?.iter().all(|word| text::is_filler(word)) {
            return Some(Vec::new());
        }
        required_parts(&self.rest)
    }
}

impl Mention {
    /// Leaves empty words in its place.
    fn take(written: &mut [&str], terms: Vec<String>) -> Self {
        let words = text::words(&written.join(" ")).unwrap_or_default();
        written.fill("");
        Self { terms, words }
    }
}

/// The longest run of words that has a meaning. Of equal ones it is the last, because people
/// usually write the name first.
fn longest<T>(
    words: &[&str],
    is_pair: IsPair<'_>,
    meaning: fn(&str) -> Option<T>,
) -> Option<(Range<usize>, T)> {
    let is_plain = |word: &str| !word.is_empty() && word.chars().all(char::is_alphanumeric);
    let splits_name = |at: usize| match (words[..at].last(), words.get(at)) {
        (Some(one), Some(next)) if is_plain(one) && is_plain(next) => {
            is_pair(&crate::fold(one), &crate::fold(next))
        }
        _ => false,
    };
    let is_quoted = |at: usize| words[..at].concat().matches(QUOTES).count() % 2 == 1;

    for length in (1..=DATE_WORDS_MAX).rev() {
        for (start, run) in words.windows(length).enumerate().rev() {
            let end = start + length;
            if !run.contains(&"")
                && run.iter().any(|word| word.bytes().any(|byte| byte.is_ascii_digit()))
                && let Some(found) = meaning(run.join(" ").trim_matches(['(', ')', ',', '?', '!']))
                && !(is_quoted(start) || splits_name(start) || splits_name(end))
            {
                return Some((start..end, found));
            }
        }
    }
    None
}

/// A time without a date, in minutes after midnight.
fn minutes(text: &str) -> Option<u64> {
    let (time, _) = written::read(text, None).ok().filter(|found| found.day.is_none())?.clock?;
    u64::try_from(i64::from(time.hour()) * 60 + i64::from(time.minute())).ok()
}

/// The days that a text can mean.
fn days(text: &str) -> Option<Vec<WrittenDay>> {
    let read = |order: Option<DateOrder>| written::read(text, order).ok()?.day;
    let mut days: Vec<WrittenDay> = match read(None) {
        Some(day) => vec![day],
        None => [Some(DateOrder::Dmy), Some(DateOrder::Mdy)].into_iter().filter_map(read).collect(),
    };
    days.retain(|day| day.year.is_none_or(|year| year >= YEAR_MIN));
    (!days.is_empty()).then_some(days)
}
