//! Reads listings of events from archives and calendars. Events that cannot be used are listed with the reason.
//!
//! Each listing has a key that is the same in every edition of its source, so that an import can be repeated. No I/O and no clock.

mod conferences;
mod orchestra;
mod places;

use std::collections::BTreeMap;
use std::collections::btree_map::Entry;

use jiff::civil::{Date, Time};
use jiff::tz::TimeZone;
use serde_json::Value;
use strum::IntoStaticStr;

use super::{ImportError, UPLOAD_BYTES_MAX};
use boxoffice_ledger::limits::{DESCRIPTION_CHARS_MAX, NAME_CHARS_MAX, PERFORMERS_MAX};

/// The venue of an event.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ListingVenue {
    /// Such as "David Geffen Hall".
    pub name: String,
    /// Such as "New York".
    pub city: String,
    /// ISO 3166-1 alpha-2 code, in capitals.
    pub country: String,
    /// IANA name.
    pub time_zone: String,
    /// Number of people. An assumption if the source does not have it.
    pub capacity: u32,
}

/// A performer.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Artist {
    /// Such as "Gustavo Dudamel", with the first name first.
    pub name: String,
    /// Such as "conductor" or "violin".
    pub genre: String,
}

/// An event.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Listing {
    /// The same for this event in every edition of its source.
    pub key: String,
    pub name: String,
    pub description: String,
    /// Such as "concert".
    pub category: String,
    pub place: ListingVenue,
    /// The performers, without duplicates.
    pub artists: Vec<Artist>,
    /// Start of the event, in microseconds since the Unix epoch.
    pub starts_at_us: u64,
}

/// The reason for leaving out a listing.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, IntoStaticStr)]
#[strum(serialize_all = "snake_case", const_into_str)]
pub enum SkipCode {
    /// It has no name.
    NoName,
    /// It has no day, or no time of day.
    NoTime,
    /// It takes place only online.
    NoPlace,
    /// The time zone of its country or city is not known here.
    UnknownPlace,
    /// It is not open to the public.
    Private,
    /// The same event was already listed.
    Duplicate,
    /// It is in the past.
    Over,
}

/// A listing that was left out.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Skip {
    /// JSON pointer into the file.
    pub pointer: String,
    pub code: SkipCode,
    pub detail: String,
}

/// The content of a file.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Listings {
    /// In the order of the file.
    pub listings: Vec<Listing>,
    /// The listings that were left out.
    pub skipped: Vec<Skip>,
}

/// Reads a file: the archive of the New York Philharmonic (`{"programs": [...]}`) or a list of conferences (`[{"startDate": ...}]`).
///
/// # Errors
/// If the file is too large, is not JSON, or is neither of the two.
pub fn read(bytes: &[u8]) -> Result<Listings, ImportError> {
    if bytes.len() > UPLOAD_BYTES_MAX {
        return Err(ImportError::TooLarge);
    }
    let value: Value = serde_json::from_slice(bytes).map_err(|error| ImportError::Malformed(error.to_string()))?;
    let mut found = Listings::default();
    match &value {
        Value::Object(root) if root.get("programs").is_some_and(Value::is_array) => orchestra::read(&value, &mut found),
        Value::Array(_) => conferences::read(&value, &mut found),
        _ => return Err(ImportError::Malformed("expected an archive with \"programs\", or a list of conferences".into())),
    }
    Ok(found)
}

impl Listings {
    fn skip(&mut self, pointer: String, code: SkipCode, detail: impl Into<String>) {
        self.skipped.push(Skip { pointer, code, detail: detail.into() });
    }

    /// Adds a listing, unless one with the same key is there, or one with the same name, place and time.
    fn add_unique(&mut self, seen: &mut BTreeMap<String, String>, pointer: String, mut listing: Listing) {
        let ListingVenue { name, city, .. } = &listing.place;
        let same = format!("{}|{name}|{city}|{}", listing.name, listing.starts_at_us).to_lowercase();
        for known in [format!("key {}", listing.key), same] {
            match seen.entry(known) {
                Entry::Occupied(first) => {
                    let detail = format!("the same event as {}", first.get());
                    return self.skip(pointer, SkipCode::Duplicate, detail);
                }
                Entry::Vacant(place) => {
                    place.insert(pointer.clone());
                }
            }
        }
        truncate_text(&mut listing.name, NAME_CHARS_MAX);
        truncate_text(&mut listing.description, DESCRIPTION_CHARS_MAX);
        let mut artists: Vec<Artist> = Vec::new();
        for artist in listing.artists {
            if !artists.iter().any(|known| known.name == artist.name) && artists.len() < PERFORMERS_MAX {
                artists.push(artist);
            }
        }
        self.listings.push(Listing { artists, ..listing });
    }
}

/// Cuts a text to at most `bytes_max` bytes, at the end of a character.
fn truncate_text(text: &mut String, chars_max: usize) {
    if let Some((end, _)) = text.char_indices().nth(chars_max) {
        text.truncate(end);
    }
}

/// A text member on one line, trimmed. `None` if it is missing or empty.
fn text(object: &Value, name: &str) -> Option<String> {
    Some(one_line(object.get(name)?.as_str()?)).filter(|text| !text.is_empty())
}

/// Replaces each run of spaces, line breaks and control characters with one space.
fn one_line(text: &str) -> String {
    let clean: String = text.chars().map(|letter| if letter.is_control() { ' ' } else { letter }).collect();
    clean.split_whitespace().collect::<Vec<_>>().join(" ")
}

/// The time at which clocks in this time zone show this, in microseconds since the Unix epoch.
fn local_to_us(day: Date, time: Time, time_zone: &str) -> Option<u64> {
    let zone = TimeZone::get(time_zone).ok()?;
    let at = day.to_datetime(time).to_zoned(zone).ok()?;
    u64::try_from(at.timestamp().as_microsecond()).ok()
}

/// A text as part of a key: letters and digits in lower case, with single dashes between words.
fn slug(text: &str) -> String {
    let parts = text.split(|letter: char| !letter.is_alphanumeric()).filter(|part| !part.is_empty());
    parts.map(str::to_lowercase).collect::<Vec<_>>().join("-")
}

#[cfg(test)]
mod tests;
