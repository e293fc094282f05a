//! An event as an iCalendar entry (RFC 5545). Times are in UTC, which calendars convert to their
//! owner's time zone, so no VTIMEZONE is needed.

use boxoffice_ledger::command::{Event, EventStatus, Venue};
use boxoffice_ledger::time::Timestamp;

use super::texts::Texts;
use crate::backend::EventView;

/// Longest line in bytes, without its line break.
const LINE_BYTES_MAX: usize = 75;

/// The calendar of one event, or of the dates of a bundle.
pub fn entry(view: &EventView, texts: &Texts) -> String {
    let mut out = String::with_capacity(1024);
    for line in [
        "BEGIN:VCALENDAR",
        "VERSION:2.0",
        "PRODID:-//boxoffice//events//EN",
        "CALSCALE:GREGORIAN",
        "METHOD:PUBLISH",
    ] {
        fold(&mut out, line);
    }
    if view.dates.is_empty() {
        out += &component(&view.event, &view.venue, texts);
    }
    out.extend(view.dates.iter().map(|date| component(&date.event, &date.venue, texts)));
    fold(&mut out, "END:VCALENDAR");
    out
}

/// One `VEVENT`.
fn component(event: &Event, venue: &Venue, texts: &Texts) -> String {
    let mut out = String::new();
    let parts = [venue.name.as_str(), &venue.city, &venue.country];
    let place = parts.into_iter().filter(|part| !part.is_empty()).collect::<Vec<_>>().join(", ");

    // An entry needs a start, so one without a date keeps its old start. Many calendars do not show
    // the status.
    let (status, note) = match event.status {
        EventStatus::Cancelled => ("CANCELLED", String::new()),
        _ if event.is_undated => ("TENTATIVE", texts.get("page-postponed") + ": "),
        _ => ("CONFIRMED", String::new()),
    };
    fold(&mut out, "BEGIN:VEVENT");
    fold(&mut out, &format!("UID:{}", event.id));

    // The creation time, which is the same on every node. SEQUENCE rises when the event or its
    // venue changes, so that calendars update.
    fold(
        &mut out,
        &format!("DTSTAMP:{}", utc(Timestamp(event.id.made_at_ms().saturating_mul(1000)))),
    );
    fold(&mut out, &format!("SEQUENCE:{}", event.version.saturating_add(venue.version)));
    fold(&mut out, &format!("DTSTART:{}", utc(event.starts_at)));
    fold(&mut out, &format!("DTEND:{}", utc(event.period().end)));
    fold(&mut out, &format!("STATUS:{status}"));
    fold(&mut out, &format!("SUMMARY:{note}{}", escape(&event.name)));
    for (name, text) in
        [("DESCRIPTION", &event.description), ("LOCATION", &place), ("CATEGORIES", &event.category)]
    {
        if !text.is_empty() {
            fold(&mut out, &format!("{name}:{}", escape(text)));
        }
    }

    fold(&mut out, "END:VEVENT");
    out
}

/// A time in UTC: `20310501T193000Z`.
fn utc(at: Timestamp) -> String {
    let micros = i64::try_from(at.0).unwrap_or(i64::MAX);
    let at = jiff::Timestamp::from_microsecond(micros).unwrap_or(jiff::Timestamp::MAX);
    at.strftime("%Y%m%dT%H%M%SZ").to_string()
}

/// Escapes a text value. Control characters other than line breaks and tabs are dropped.
fn escape(text: &str) -> String {
    let mut out = String::with_capacity(text.len() + 8);
    for letter in text.replace("\r\n", "\n").chars() {
        match letter {
            '\\' | ';' | ',' => out.extend(['\\', letter]),
            '\n' | '\r' => out.push_str("\\n"),
            letter if letter.is_control() && letter != '\t' => {}
            letter => out.push(letter),
        }
    }
    out
}

/// Adds a line, folded at 75 bytes but never within a character. Continuation lines begin with a
/// space.
fn fold(out: &mut String, line: &str) {
    let mut width = 0;
    for letter in line.chars() {
        if width + letter.len_utf8() > LINE_BYTES_MAX {
            out.push_str("\r\n ");
            width = 1;
        }
        out.push(letter);
        width += letter.len_utf8();
    }
    out.push_str("\r\n");
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn text_is_escaped_and_long_lines_are_folded() {
        assert_eq!(escape("a;b,c\\d\r\ne\nf\u{7}"), "a\\;b\\,c\\\\d\\ne\\nf");
        let line = format!("SUMMARY:{}", "é".repeat(80));
        let mut out = String::new();
        fold(&mut out, &line);
        assert!(out.ends_with("\r\n"));
        assert!(out.split("\r\n").all(|line| line.len() <= 75), "{out}");
        assert_eq!(out.replace("\r\n ", "").trim_end(), line);
    }

    #[test]
    fn times_are_in_utc() {
        assert_eq!(utc(Timestamp(1_800_000_000_000_000)), "20270115T080000Z");
    }
}
