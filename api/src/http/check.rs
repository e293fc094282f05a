//! Checks of fields that need no backend. They collect all problems of a request, not only the
//! first.

use std::borrow::Cow;
use std::fmt::Display;
use std::marker::PhantomData;
use std::str::FromStr;

use boxoffice_ledger::catalog::series_problem;
use boxoffice_ledger::money::Currency;
use boxoffice_ledger::time::Timestamp;
use jiff::tz::TimeZone;
use schemars::{JsonSchema, Schema, SchemaGenerator};
use serde::{Deserialize, Deserializer};
use strum::{EnumString, VariantNames};

use super::error::{FIELDS_LISTED_MAX, HttpProblem};
use crate::backend::{Bound, Problem};
use crate::wire::{Named, Rfc3339};

/// The pattern of the key of a series, for the OpenAPI document.
pub const SERIES: &str = "^[A-Za-z0-9_-]{1,64}$";

/// A field of a request that names a variant of `T`. `Allowed` can limit it to some of them.
/// Unlike [`Named`], it reads any string, so that [`Check::variant`] reports an unknown name
/// together with the request's other problems.
#[derive(Clone, Copy, Debug, Hash)]
pub struct Variant<T, Allowed = T>(Option<T>, PhantomData<Allowed>);

impl<T: FromStr, Allowed: VariantNames> Variant<T, Allowed> {
    pub fn new(name: &str) -> Self {
        Self(name.parse().ok().filter(|_| Allowed::VARIANTS.contains(&name)), PhantomData)
    }

    /// # Errors
    /// 422 with the allowed names.
    pub fn checked(self, pointer: &str) -> Result<T, HttpProblem> {
        self.0.ok_or_else(|| HttpProblem::field(pointer, "invalid", must_be(Allowed::VARIANTS)))
    }
}

impl<'de, T: FromStr, Allowed: VariantNames> Deserialize<'de> for Variant<T, Allowed> {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        Ok(Self::new(&String::deserialize(deserializer)?))
    }
}

impl<T, Allowed: VariantNames> JsonSchema for Variant<T, Allowed> {
    fn inline_schema() -> bool {
        true
    }

    fn schema_name() -> Cow<'static, str> {
        "Variant".into()
    }

    fn json_schema(generator: &mut SchemaGenerator) -> Schema {
        Named::<Allowed>::json_schema(generator)
    }
}

fn must_be(names: &[&str]) -> String {
    match names {
        [others @ .., last] if !others.is_empty() => {
            format!("must be {} or {last}", others.join(", "))
        }
        only => format!("must be {} if present", only.concat()),
    }
}

/// The value of a query parameter that is `true` or absent.
#[derive(Clone, Copy, Debug, EnumString, VariantNames)]
#[strum(serialize_all = "snake_case")]
pub enum Flag {
    True,
}

/// Problems found so far.
#[derive(Default)]
pub struct Check {
    problems: Vec<Problem>,
}

impl Check {
    /// Adds a problem.
    pub fn add_problem(
        &mut self,
        pointer: impl Into<String>,
        code: &'static str,
        detail: impl Into<String>,
    ) {
        // A detail can be long, and only the first are shown.
        let is_listed = self.problems.len() < FIELDS_LISTED_MAX;
        let detail = if is_listed { detail.into() } else { String::new() };
        self.problems.push(Problem { pointer: pointer.into(), code, detail });
    }

    /// Completes the check.
    ///
    /// # Errors
    /// 422 with every problem that was found.
    pub fn done(self) -> Result<(), HttpProblem> {
        if self.problems.is_empty() { Ok(()) } else { Err(HttpProblem::invalid(&self.problems)) }
    }

    /// Completes the check of a part of the request.
    ///
    /// # Errors
    /// Every problem that was found.
    pub fn found(self) -> Result<(), Vec<Problem>> {
        if self.problems.is_empty() { Ok(()) } else { Err(self.problems) }
    }

    /// The problems that were found, for a check that someone else completes.
    pub fn into_problems(self) -> Vec<Problem> {
        self.problems
    }

    /// Whether a problem with this field was found. Checks that depend on the field are then left
    /// out.
    pub fn has_problem(&self, pointer: &str) -> bool {
        self.problems.iter().any(|problem| problem.pointer == pointer)
    }

    /// Checks one line of text for display: not empty, no control characters, no overrides of the
    /// text direction. Returns it trimmed.
    pub fn line(&mut self, pointer: &str, text: &str, chars_max: usize) -> String {
        if text.trim().is_empty() {
            self.add_problem(pointer, "empty", "must not be empty");
        }
        self.optional_line(pointer, text, chars_max)
    }

    /// Like [`Check::line`], but the text may be empty.
    pub fn optional_line(&mut self, pointer: &str, text: &str, chars_max: usize) -> String {
        self.characters(pointer, text, false);
        self.length(pointer, text.trim(), chars_max)
    }

    /// Like [`Check::optional_line`], but with line breaks and tabs.
    pub fn lines(&mut self, pointer: &str, text: &str, chars_max: usize) -> String {
        self.characters(pointer, text, true);
        self.length(pointer, text.trim(), chars_max)
    }

    fn characters(&mut self, pointer: &str, text: &str, lines: bool) {
        let breaks = |letter: char| lines && (letter == '\n' || letter == '\r' || letter == '\t');
        if text.chars().any(|letter| letter.is_control() && !breaks(letter)) {
            self.add_problem(pointer, "control_character", "must not contain control characters");
        }
        if text.contains(['\u{202d}', '\u{202e}']) {
            self.add_problem(
                pointer,
                "direction_character",
                "must not contain U+202D or U+202E, which override the text direction",
            );
        }
    }

    fn length(&mut self, pointer: &str, text: &str, chars_max: usize) -> String {
        if text.chars().count() > chars_max {
            self.add_problem(
                pointer,
                "too_long",
                format!("must have at most {chars_max} characters"),
            );
        }
        text.into()
    }

    /// Parses an id. `None` if it is not valid.
    pub fn id<T: FromStr<Err: Display>>(&mut self, pointer: &str, text: &str) -> Option<T> {
        text.parse()
            .map_err(|error: T::Err| self.add_problem(pointer, "invalid_id", error.to_string()))
            .ok()
    }

    /// Checks that a number is within a range.
    pub fn range(&mut self, pointer: &str, number: u64, least: u64, most: u64) {
        if !(least..=most).contains(&number) {
            self.add_problem(pointer, "out_of_range", format!("must be from {least} to {most}"));
        }
    }

    /// `None` if the field is absent, or if its name is unknown. Only the latter is a problem.
    pub fn variant<T: VariantNames>(
        &mut self,
        pointer: &str,
        field: Option<Variant<T>>,
    ) -> Option<T> {
        let known = field?.0;
        if known.is_none() {
            self.add_problem(pointer, "invalid", must_be(T::VARIANTS));
        }
        known
    }

    /// Checks the key of a series, if there is one.
    pub fn series(&mut self, pointer: &str, key: Option<&str>) -> Option<String> {
        if let Some(detail) = key.and_then(series_problem) {
            self.add_problem(pointer, "invalid", detail);
            return None;
        }
        key.map(str::to_owned)
    }

    /// Parses an RFC 3339 time with its offset from UTC, from 1970 to 9999.
    pub fn timestamp(&mut self, pointer: &str, text: &str) -> Timestamp {
        match timestamp(text) {
            Some(at) => at,
            None => {
                self.add_problem(
                    pointer,
                    "invalid_time",
                    "must be an RFC 3339 time with an offset, such as 2026-07-19T15:00:00-04:00",
                );
                Timestamp(0)
            }
        }
    }

    /// Like [`Check::timestamp`], but the time must be in the future.
    pub fn future(&mut self, pointer: &str, text: &str, now: Timestamp) -> Timestamp {
        let found = self.problems.len();
        let at = self.timestamp(pointer, text);
        if at <= now && self.problems.len() == found {
            self.add_problem(pointer, "in_the_past", "must be in the future");
        }
        at
    }

    /// Parses a time without an offset, in a time zone. `None` if it is not valid, or if clocks
    /// skip or repeat it there.
    pub fn local_time(&mut self, pointer: &str, text: &str, zone: &TimeZone) -> Option<Timestamp> {
        if let Some(at) = timestamp(text) {
            return Some(at);
        }
        let Some(local) = text.parse::<jiff::civil::DateTime>().ok().filter(|_| text.contains(':'))
        else {
            self.add_problem(
                pointer,
                "invalid_time",
                "must be a date with a time, such as 2031-05-01T19:30",
            );
            return None;
        };
        let at = zone.to_ambiguous_timestamp(local).unambiguous().ok();
        if at.is_none() {
            self.add_problem(
                pointer,
                "ambiguous_time",
                "the clocks change at that time: add the offset from UTC, such as +02:00",
            );
        }
        Some(Timestamp(u64::try_from(at?.as_microsecond()).unwrap_or(0)))
    }

    /// Parses the ISO 4217 code of a currency that is in use. `None` if it is not one.
    pub fn currency(&mut self, pointer: &str, code: &str) -> Option<Currency> {
        let currency = Currency::parse(code).filter(|currency| currency.decimals().is_some());
        if currency.is_none() {
            self.add_problem(pointer, "unknown_currency", "must be an ISO 4217 code such as EUR");
        }
        currency
    }
}

/// Parses an RFC 3339 time with its offset from UTC.
pub fn timestamp(text: &str) -> Option<Timestamp> {
    Rfc3339::parse(text).map(|at| at.0)
}

/// Parses an RFC 3339 time, or a day such as `2026-07-19`.
pub fn timestamp_or_day(text: &str) -> Option<Bound> {
    if text.len() != "2026-07-19".len() {
        return timestamp(text).map(Bound::Moment);
    }
    timestamp(&format!("{}T00:00:00Z", text.parse::<jiff::civil::Date>().ok()?)).map(Bound::Day)
}

/// Normalises an e-mail address: trimmed, in lower case. `None` if it cannot be an address.
pub fn email(text: &str) -> Option<String> {
    let email = text.trim().to_lowercase();
    let (local, domain) = email.rsplit_once('@')?;
    let odd = |letter: char| {
        letter.is_whitespace() || letter.is_control() || "<>()[],;:\\\"".contains(letter)
    };
    let fits = !local.is_empty()
        && !local.contains('@')
        && !domain.is_empty()
        && !domain.ends_with('.')
        && email.len() <= 254
        && !email.chars().any(odd);
    fits.then_some(email)
}

/// The mailbox behind a normalised e-mail address, as far as that is known: the text after a plus
/// sign is a label that its owner chooses, Gmail ignores dots, and all spellings of an
/// internationalised domain have one ASCII form. Other texts stay as they are.
pub fn mailbox(email: &str) -> String {
    let Some((local, domain)) = email.rsplit_once('@') else { return email.to_owned() };
    // Phone numbers begin with a plus sign.
    let name = local
        .split_once('+')
        .map(|(name, _)| name)
        .filter(|name| !name.is_empty())
        .unwrap_or(local);
    let domain = idna::domain_to_ascii(domain).unwrap_or_else(|_| domain.to_owned());
    match domain.trim_end_matches('.') {
        "gmail.com" | "googlemail.com" => format!("{}@gmail.com", name.replace('.', "")),
        domain => format!("{name}@{domain}"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::backend::Sort;

    #[test]
    fn emails_have_one_form() {
        assert_eq!(email(" Ada@Example.ORG "), Some("ada@example.org".into()));
        for bad in [
            "",
            "@",
            "a@",
            "@b",
            "a b@c",
            "a@b@c",
            "a@b.c.",
            "a\0@b",
            "x",
            &format!("{}@b", "a".repeat(253)),
        ] {
            assert_eq!(email(bad), None, "{bad:?}");
        }
    }

    #[test]
    fn labels_of_an_address_lead_to_the_same_mailbox() {
        for (email, expected) in [
            ("ada@example.org", "ada@example.org"),
            ("ada+queue+2@example.org", "ada@example.org"),
            ("a.da@example.org", "a.da@example.org"),
            ("a.d.a+7@googlemail.com", "ada@gmail.com"),
            ("+491701234567@sms.example", "+491701234567@sms.example"),
            ("ada@b\u{fc}cher.example", "ada@xn--bcher-kva.example"),
            ("ada@bu\u{308}cher.example", "ada@xn--bcher-kva.example"),
            ("ada@xn--bcher-kva.example", "ada@xn--bcher-kva.example"),
            ("a.da@\u{ff47}mail\u{3002}com\u{3002}", "ada@gmail.com"),
            ("ven_1", "ven_1"),
        ] {
            assert_eq!(mailbox(email), expected);
        }
    }

    #[test]
    fn times_need_an_offset() {
        assert_eq!(timestamp("1970-01-01T00:00:01Z"), Some(Timestamp(1_000_000)));
        assert_eq!(timestamp("1970-01-01T02:00:00+02:00"), Some(Timestamp(0)));
        assert_eq!(timestamp_or_day("1970-01-02"), Some(Bound::Day(Timestamp(86_400_000_000))));
        for bad in [
            "",
            "2026-07-19",
            "2026-07-19T15:00:00",
            "1969-01-01T00:00:00Z",
            "yesterday",
            "2026-13-01T00:00:00Z",
        ] {
            assert_eq!(timestamp(bad), None, "{bad}");
        }
        assert_eq!(
            timestamp_or_day("2026-07-19T15:00:00"),
            None,
            "a time without an offset is no day"
        );
    }

    #[test]
    fn an_unknown_variant_is_a_problem_that_lists_the_names() {
        let mut check = Check::default();
        assert_eq!(check.variant::<Sort>("?a", None), None);
        assert_eq!(check.variant("?b", Some(Variant::new("name"))), Some(Sort::Name));
        assert_eq!(check.variant::<Sort>("?c", Some(Variant::new("Name"))), None);
        check.variant::<Flag>("?d", Some(Variant::new("false")));
        let found = check.problems.iter().map(|one| (&*one.pointer, one.code, &*one.detail));
        assert_eq!(
            found.collect::<Vec<_>>(),
            [
                ("?c", "invalid", "must be popular, start, start_desc or name"),
                ("?d", "invalid", "must be true if present")
            ]
        );
    }

    #[test]
    fn every_problem_is_listed() {
        let mut check = Check::default();
        check.line("/a", " ", 5);
        check.line("/b", "x\0y", 5);
        check.line("/c", "too long", 5);
        check.lines("/d", "two\nlines", 20);
        check.line("/e", "\u{202e}abc", 20);
        check.range("/f", 0, 1, 2);
        assert_eq!(check.line("/g", " fine \u{1f3ad} ", 20), "fine \u{1f3ad}");
        let pointers: Vec<String> =
            check.problems.iter().map(|problem| problem.pointer.clone()).collect();
        assert_eq!(pointers, ["/a", "/b", "/c", "/e", "/f"]);
        assert!(check.done().is_err());
    }
}
