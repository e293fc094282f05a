//! Reads listings of events from CSV files. Events that cannot be used are listed with the reason.
//!
//! Each listing has a key that is the same in every edition of its source, so that an import can be
//! repeated. No I/O and no clock.

pub(crate) mod cells;
pub(crate) mod columns;
mod levels;
mod line;
mod places;
mod series;
mod shift;
mod times;

use std::collections::btree_map::Entry;
use std::collections::{BTreeMap, BTreeSet};

use boxoffice_ledger::limits::{DESCRIPTION_CHARS_MAX, NAME_CHARS_MAX, PERFORMERS_MAX};
use serde_json::{Value, json};

use crate::message::{Message, Reason};
use crate::sheet::{self, File, Sheet};
use crate::text::one_line;
use crate::written::DateOrder;
use columns::{Column, Header};
use line::Line;
pub use shift::Shift;
pub use times::HalfOfDay;

/// What a file leaves open. A value fills the empty cells of its column, or replaces the column.
#[derive(Clone, Debug, Default)]
pub struct Options {
    /// Price of every place, in minor units.
    pub price: Option<u64>,
    /// ISO 4217 code.
    pub currency: Option<String>,
    /// The tax that prices include, in parts per million.
    pub tax_ppm: Option<u32>,
    /// The name of a series.
    pub series: Option<String>,
    /// The name of the venue.
    pub venue: Option<String>,
    pub city: Option<String>,
    /// IANA name.
    pub time_zone: Option<String>,
    /// Without it, a date such as 01/05/2027 is refused.
    pub date_order: Option<DateOrder>,
    /// Without it, a start such as 7:30 is refused.
    pub half_of_day: Option<HalfOfDay>,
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
    /// Number of people; `None` leaves it to the venue's plan.
    pub capacity: Option<u32>,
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
    /// The key of its series.
    pub series: Option<String>,
    /// Whether the file names no series, so that it joins the events of its name at its venue.
    pub joins_series: bool,
    pub place: ListingVenue,
    /// The names of the performers, without duplicates.
    pub artists: Vec<String>,
    /// Start of the event, in microseconds since the Unix epoch.
    pub starts_at_us: u64,
    /// Its end, if the source has one.
    pub ends_at_us: Option<u64>,
    /// Price of every place whose level has none, in minor units.
    pub price: Option<u64>,
    /// Each with the name of its level, as the file has it.
    pub level_prices: Vec<(String, u64)>,
    /// ISO 4217 code.
    pub currency: String,
    /// The tax that the price includes, in parts per million.
    pub tax_ppm: Option<u32>,
    /// The line of its file, from 1.
    pub line: u64,
}

/// The content of a file.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Listings {
    /// In the order of the file.
    pub listings: Vec<Listing>,
    /// The listings that were left out. A line of a CSV file has an entry for each of its errors.
    pub skipped: Vec<Message>,
    /// Number of events in the file, usable or not.
    pub total: usize,
    /// What else was left out, such as unknown columns.
    pub warnings: Vec<Message>,
}

/// Reads a CSV file.
///
/// # Errors
/// If the file as a whole cannot be read. Errors of single events are in [`Listings::skipped`].
pub fn read(file: File<'_>, options: &Options) -> Result<Listings, Message> {
    read_at_most(file, options, sheet::ROWS_MAX)
}

/// Like [`read`], but refuses a file as soon as it has more usable events than `listings_max`.
pub fn read_at_most(
    file: File<'_>,
    options: &Options,
    listings_max: usize,
) -> Result<Listings, Message> {
    let Sheet { header, rows, warnings } = sheet::read(file, sheet::ROWS_MAX, columns::count)?;
    // A line of JSON could pass for a header.
    let header = header.filter(|names| !names.cell(0).starts_with(['{', '[']));
    let mut found = Listings { total: rows.len(), warnings, ..Listings::default() };
    let header = header.ok_or_else(|| Message::new(Reason::NoHeader))?;
    let header = Header::new(header, &rows, options, &mut found.warnings)?;
    let has_24_hours = rows.iter().any(|row| times::has_24_hours(&header, row, options.date_order));
    let has_early_start =
        rows.iter().any(|row| times::has_early_start(&header, row, options.date_order));
    let mut seen = BTreeMap::new();
    for row in &rows {
        let mut line = Line {
            header: &header,
            options,
            has_24_hours,
            has_early_start,
            row,
            errors: Vec::new(),
        };
        match line.listing() {
            Some(listing) => found.add_unique(&mut seen, listing),
            None => found.skipped.append(&mut line.errors),
        }
        if found.listings.len() > listings_max {
            return Err(Message::new(Reason::TooManyRows).other(listings_max));
        }
    }

    if options.series.is_none() && !header.columns.contains_key(&Column::Series) {
        series::name_runs(&mut found.listings);
    }
    series::assign_keys(&mut found.listings);
    if let Some(zone) = &options.time_zone {
        let in_zone = found
            .listings
            .iter()
            .filter(|listing| listing.place.time_zone.eq_ignore_ascii_case(zone));
        if BTreeSet::from_iter(in_zone.map(|listing| &listing.place.city)).len() > 1 {
            found.warnings.push(Message::new(Reason::SharedTimeZone).other(zone));
        }
    }
    Ok(found)
}

/// The `code` with which the API and the command report an entry of [`Listings::skipped`].
pub fn skip_code(error: &Message) -> &'static str {
    if error.reason == Reason::RepeatedEvent { "duplicate" } else { "invalid" }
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
        let levels = self.level_prices.iter();
        let levels =
            Vec::from_iter(levels.map(|(name, price)| json!({"level": name, "price": price})));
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
            "level_prices": (!levels.is_empty()).then_some(levels),
            "tax_ppm": self.tax_ppm,
            "series": self.series,
            "joins_series": self.joins_series.then_some(true),
            "per_user_limit": per_user_limit,
        });
        for object in ["", "/venue"] {
            if let Some(Value::Object(fields)) = event.pointer_mut(object) {
                fields.retain(|_, value| !value.is_null());
            }
        }
        event
    }
}

impl Listings {
    /// Adds a listing, unless one with the same key is there, or one with the same name, place and
    /// time.
    fn add_unique(&mut self, seen: &mut BTreeMap<String, u64>, mut listing: Listing) {
        let line = listing.line;
        let ListingVenue { name, city, .. } = &listing.place;
        let same =
            format!("{}|{name}|{city}|{}", listing.name, listing.starts_at_us).to_lowercase();
        for known in [format!("key {}", listing.key), same] {
            match seen.entry(known) {
                Entry::Occupied(first) => {
                    let error = Message::new(Reason::RepeatedEvent).at(line).other(first.get());
                    return self.skipped.push(error);
                }
                Entry::Vacant(place) => {
                    place.insert(line);
                }
            }
        }

        let texts = [
            (Reason::NameCut, &mut listing.name, NAME_CHARS_MAX),
            (Reason::DescriptionCut, &mut listing.description, DESCRIPTION_CHARS_MAX),
        ];
        for (reason, text, chars_max) in texts {
            if let Some((end, _)) = text.char_indices().nth(chars_max) {
                text.truncate(end);
                self.warnings.push(Message::new(reason).at(line).other(chars_max));
            }
        }

        let mut names = BTreeSet::new();
        listing.artists.retain(|artist| names.insert(artist.clone()));
        if names.len() > PERFORMERS_MAX {
            listing.artists.truncate(PERFORMERS_MAX);
            self.warnings.push(Message::new(Reason::PerformersCut).at(line).other(PERFORMERS_MAX));
        }
        listing.artists.shrink_to_fit();
        self.listings.push(listing);
    }
}

/// A text as part of a key: letters and digits in lower case, with single dashes between words.
fn slug(text: &str) -> String {
    Vec::from_iter(sheet::words(text)).join("-")
}

#[cfg(test)]
mod tests;
