//! Validation of catalog commands: the checks that need no state.

use alloc::collections::BTreeSet;
use alloc::format;

use crate::command::{Event, EventStatus, EventViews, Performer, SaleSummary, Venue};
use crate::limits::{
    ANNOUNCEMENT_CHARS_MAX, DESCRIPTION_CHARS_MAX, EMAIL_BYTES_MAX, EVENT_DURATION_MAX, IMAGES_MAX,
    LABEL_CHARS_MAX, MIN_AGE_MAX, NAME_CHARS_MAX, PERFORMERS_MAX, SERIES_CHARS_MAX,
    STREET_ADDRESS_CHARS_MAX, TIME_ZONE_BYTES_MAX,
};
use crate::model::questions::invalid_questions_field;
use crate::model::visitors::MARKS_MAX;
use crate::outcome::Rejection;
use crate::time::Millis;

/// The most sales summaries in one command.
pub const SUMMARIES_MAX: usize = 10_000;

/// The most events in one command that reports views.
pub const VIEWED_MAX: usize = 1_000;

type Check = Result<(), Rejection>;

pub fn malformed(pointer: &str, detail: &str) -> Rejection {
    Rejection::Malformed { pointer: pointer.into(), detail: detail.into() }
}

pub fn venue(venue: &Venue) -> Check {
    name(&venue.name)?;
    at_most("/city", &venue.city, LABEL_CHARS_MAX)?;
    at_most("/address", venue.address.as_deref().unwrap_or_default(), STREET_ADDRESS_CHARS_MAX)?;
    let code = venue.country.as_bytes();
    if !(code.is_empty() || (code.len() == 2 && code.iter().all(u8::is_ascii_uppercase))) {
        return Err(malformed(
            "/country",
            "an ISO 3166 alpha-2 code with two capital letters, or empty",
        ));
    }

    let zone = venue.time_zone.as_bytes();
    let letter = |byte: &u8| byte.is_ascii_alphanumeric() || b"/_+-".contains(byte);
    if zone.is_empty() || zone.len() > TIME_ZONE_BYTES_MAX || !zone.iter().all(letter) {
        return Err(malformed(
            "/time_zone",
            "the name of an IANA time zone, such as Europe/Berlin",
        ));
    }
    Ok(())
}

pub fn performer(performer: &Performer) -> Check {
    name(&performer.name)?;
    at_most("/genre", &performer.genre, LABEL_CHARS_MAX)
}

pub fn event(event: &Event) -> Check {
    name(&event.name)?;
    at_most("/description", &event.description, DESCRIPTION_CHARS_MAX)?;
    at_most("/announcement", &event.announcement, ANNOUNCEMENT_CHARS_MAX)?;
    at_most("/reason", &event.cancel_reason, ANNOUNCEMENT_CHARS_MAX)?;
    at_most("/category", &event.category, LABEL_CHARS_MAX)?;
    if let Some(detail) = event.series.as_deref().and_then(series_problem) {
        return Err(malformed("/series", detail));
    }
    if let Some(organiser) = &event.organiser {
        at_most("/organiser/name", &organiser.name, NAME_CHARS_MAX)?;
        if organiser.email.len() > EMAIL_BYTES_MAX {
            return Err(malformed("/organiser/email", "an e-mail address of at most 254 bytes"));
        }
    }
    if event.min_age.is_some_and(|age| !(1..=MIN_AGE_MAX).contains(&age)) {
        return Err(malformed("/min_age", &format!("1 to {MIN_AGE_MAX} years")));
    }
    if event.performers.len() > PERFORMERS_MAX {
        return Err(malformed("/performers", "at most 32 performers"));
    }

    let mut seen = BTreeSet::new();
    if let Some(place) = event.performers.iter().position(|performer| !seen.insert(*performer)) {
        return Err(malformed(&format!("/performers/{place}"), "the performer is listed twice"));
    }
    if event.version == 0 && event.previous_start.is_some() {
        return Err(malformed("/previous_start", "a new event cannot have a previous start"));
    }
    if event.images.len() > IMAGES_MAX {
        return Err(malformed("/images", "at most 8 images"));
    }

    let mut seen = BTreeSet::new();
    if let Some(place) = event.images.iter().position(|image| !seen.insert(*image)) {
        return Err(malformed(&format!("/images/{place}"), "the image is listed twice"));
    }
    let is_too_long = event.duration > Some(EVENT_DURATION_MAX) && event.bundle().is_none();
    if event.duration == Some(Millis(0)) || is_too_long {
        return Err(malformed("/duration", "at most 366 days, and not zero"));
    }
    if event.version == 0 && event.status == EventStatus::Cancelled {
        return Err(malformed("/status", "a new event must be draft or published"));
    }
    if event.is_undated && event.status == EventStatus::Draft {
        return Err(malformed("/starts_at", "a draft must have a start"));
    }
    if let Some(invalid) = invalid_questions_field(event.questions()) {
        return Err(malformed(&invalid.pointer, &invalid.detail));
    }
    event.terms.check()
}

/// Why a text cannot be the key of a series; `None` if it can.
pub fn series_problem(key: &str) -> Option<&'static str> {
    let is_valid = (1..=SERIES_CHARS_MAX).contains(&key.len())
        && key.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"_-".contains(&byte));
    (!is_valid).then_some("must have 1 to 64 of the characters A-Z, a-z, 0-9, _ and -")
}

pub fn summaries(summaries: &[SaleSummary]) -> Check {
    if summaries.len() > SUMMARIES_MAX {
        Err(malformed("/summaries", "at most 10,000 lines"))
    } else {
        Ok(())
    }
}

pub fn views(lines: &[EventViews]) -> Check {
    if lines.len() > VIEWED_MAX {
        return Err(malformed("/views", "at most 1,000 events"));
    }
    match lines.iter().position(|line| line.visitors.len() > MARKS_MAX) {
        Some(place) => Err(malformed(&format!("/views/{place}"), "at most 256 visitors")),
        None => Ok(()),
    }
}

fn name(name: &str) -> Check {
    name_within(name, NAME_CHARS_MAX)
}

pub fn name_within(name: &str, most: usize) -> Check {
    if name.is_empty() {
        return Err(malformed("/name", "must not be empty"));
    }
    at_most("/name", name, most)
}

fn at_most(pointer: &str, text: &str, most: usize) -> Check {
    if text.chars().count() <= most {
        Ok(())
    } else {
        Err(malformed(pointer, &format!("at most {most} characters")))
    }
}
