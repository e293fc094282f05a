//! Reads listings of events from CSV files. Events that cannot be used are listed with the reason.
//!
//! Each listing has a key that is the same in every edition of its source, so that an import can be
//! repeated. No I/O and no clock.

mod cells;
mod encoding;
mod places;
mod shift;
mod table;

use std::collections::btree_map::Entry;
use std::collections::{BTreeMap, BTreeSet};

use serde_json::{Value, json};
use strum::IntoStaticStr;

use super::UPLOAD_BYTES_MAX;
use crate::written::DateOrder;
use boxoffice_ledger::limits::{DESCRIPTION_CHARS_MAX, NAME_CHARS_MAX, PERFORMERS_MAX};
pub use shift::Shift;

/// What a file may leave open.
#[derive(Clone, Debug, Default)]
pub struct Options {
    /// Price of every place, in minor units, if the file has no prices.
    pub price: Option<u64>,
    /// ISO 4217 code, if the file has none.
    pub currency: Option<String>,
    /// Number of places of each event, if the file has none.
    pub capacity: Option<u32>,
    /// IANA name, if the file has none.
    pub time_zone: Option<String>,
    /// Without it, a date such as 01/05/2027 is refused.
    pub date_order: Option<DateOrder>,
}

/// The reason for refusing a whole file.
#[derive(Clone, Debug, thiserror::Error, PartialEq, Eq)]
pub enum ListingError {
    #[error("the file is larger than {UPLOAD_BYTES_MAX} bytes")]
    TooLarge,
    #[error(
        "the file is not CSV with a header line (name, start, venue, city, time_zone, capacity, \
         price, currency)"
    )]
    UnknownFormat,
    /// A CSV file whose header or quotes are wrong.
    #[error("line {line}: {detail}")]
    Table { line: u64, detail: String },
}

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
    /// Number of people.
    pub capacity: u32,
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
    /// The names of the performers, without duplicates.
    pub artists: Vec<String>,
    /// Start of the event, in microseconds since the Unix epoch.
    pub starts_at_us: u64,
    /// Its end, if the source has one.
    pub ends_at_us: Option<u64>,
    /// Price of every place in minor units.
    pub price: u64,
    /// ISO 4217 code.
    pub currency: String,
    /// Where it is in its file, such as "line 3".
    pub pointer: String,
}

/// The reason for leaving out a listing.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, IntoStaticStr)]
#[strum(serialize_all = "snake_case", const_into_str)]
pub enum SkipCode {
    /// The same event was already listed.
    Duplicate,
    /// A cell of a CSV file is empty, or cannot be read.
    Invalid,
    /// It is in the past.
    Over,
}

/// A listing that was left out.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Skip {
    /// Such as "line 3, column 2 (Date)".
    pub pointer: String,
    pub code: SkipCode,
    pub detail: String,
}

/// The content of a file.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Listings {
    /// In the order of the file.
    pub listings: Vec<Listing>,
    /// The listings that were left out. A line of a CSV file has an entry for each of its errors.
    pub skipped: Vec<Skip>,
    /// Number of events in the file, usable or not.
    pub total: usize,
    /// What else was left out, such as unknown columns.
    pub warnings: Vec<String>,
}

/// Reads a CSV file.
///
/// # Errors
/// If the file as a whole cannot be read. Errors of single events are in [`Listings::skipped`].
pub fn read(bytes: &[u8], options: &Options) -> Result<Listings, ListingError> {
    if bytes.len() > UPLOAD_BYTES_MAX {
        return Err(ListingError::TooLarge);
    }
    let mut warnings = Vec::new();
    let text = encoding::decode(bytes, &mut warnings);

    // The first line of a JSON file could pass for a header.
    if text.trim_start().starts_with(['{', '[']) {
        return Err(ListingError::UnknownFormat);
    }
    let mut found = table::read(&text, options)?;
    if let Some(zone) = &options.time_zone {
        let in_zone = found
            .listings
            .iter()
            .filter(|listing| listing.place.time_zone.eq_ignore_ascii_case(zone));
        let cities = in_zone.map(|listing| &listing.place.city).collect::<BTreeSet<_>>().len();
        warnings.extend((cities > 1).then(|| {
            format!("{cities} cities got the time zone {zone}: check that it is right for each")
        }));
    }
    found.warnings.append(&mut warnings);
    Ok(found)
}

impl Listing {
    /// The event in the form of `POST /event/import`.
    pub fn to_json(&self, per_user_limit: Option<u32>) -> Value {
        let time = |us: u64| {
            i64::try_from(us)
                .ok()
                .and_then(|us| jiff::Timestamp::from_microsecond(us).ok())
                .map(|at| at.to_string())
        };
        let ListingVenue { name, city, country, time_zone, capacity } = &self.place;
        let performers: Vec<Value> =
            self.artists.iter().map(|name| json!({"name": name})).collect();
        let mut event = json!({
            "key": self.key,
            "name": self.name,
            "description": self.description,
            "category": self.category,
            "venue": {
                "name": name,
                "city": city,
                "country": country,
                "time_zone": time_zone,
                "capacity": capacity,
            },
            "performers": performers,
            "starts_at": time(self.starts_at_us),
            "ends_at": self.ends_at_us.and_then(time),
            "currency": self.currency,
            "price": self.price,
            "per_user_limit": per_user_limit,
        });
        if let Value::Object(fields) = &mut event {
            fields.retain(|_, value| !value.is_null());
        }
        event
    }
}

impl Listings {
    /// Adds a listing, unless one with the same key is there, or one with the same name, place and
    /// time.
    fn add_unique(
        &mut self,
        seen: &mut BTreeMap<String, String>,
        pointer: String,
        mut listing: Listing,
    ) {
        let ListingVenue { name, city, .. } = &listing.place;
        let same =
            format!("{}|{name}|{city}|{}", listing.name, listing.starts_at_us).to_lowercase();
        for known in [format!("key {}", listing.key), same] {
            match seen.entry(known) {
                Entry::Occupied(first) => {
                    let detail = format!("the same event as {}", first.get());
                    self.skipped.push(Skip { pointer, code: SkipCode::Duplicate, detail });
                    return;
                }
                Entry::Vacant(place) => {
                    place.insert(pointer.clone());
                }
            }
        }

        let texts = [
            ("name", &mut listing.name, NAME_CHARS_MAX),
            ("description", &mut listing.description, DESCRIPTION_CHARS_MAX),
        ];
        for (field, text, chars_max) in texts {
            if let Some((end, _)) = text.char_indices().nth(chars_max) {
                text.truncate(end);
                self.warnings
                    .push(format!("{pointer}: the {field} was cut to {chars_max} characters"));
            }
        }

        let mut names = BTreeSet::new();
        listing.artists.retain(|artist| names.insert(artist.clone()));
        if names.len() > PERFORMERS_MAX {
            listing.artists.truncate(PERFORMERS_MAX);
            self.warnings
                .push(format!("{pointer}: only the first {PERFORMERS_MAX} performers were kept"));
        }
        self.listings.push(Listing { pointer, ..listing });
    }
}

/// Replaces each run of spaces, line breaks and control characters with one space.
fn one_line(text: &str) -> String {
    let clean: String =
        text.chars().map(|letter| if letter.is_control() { ' ' } else { letter }).collect();
    clean.split_whitespace().collect::<Vec<_>>().join(" ")
}

/// A text as part of a key: letters and digits in lower case, with single dashes between words.
fn slug(text: &str) -> String {
    let parts =
        text.split(|letter: char| !letter.is_alphanumeric()).filter(|part| !part.is_empty());
    parts.map(str::to_lowercase).collect::<Vec<_>>().join("-")
}

#[cfg(test)]
mod tests;
