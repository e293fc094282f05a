//! A list of events in a CSV file, as spreadsheets save it: a header line, then one event in each
//! line. Times are local to the venue.
//!
//! The separator is the one that gives the most known column names. Every error names its line and
//! column.

use std::cmp::Ordering;
use std::collections::BTreeMap;

use boxoffice_ledger::money::Currency;
use csv::StringRecord;
use jiff::civil::{Date, Time};
use jiff::tz::TimeZone;

use super::cells;
use super::{
    Listing, ListingError, ListingVenue, Listings, Options, Skip, SkipCode, one_line, places, slug,
};
use crate::written::Clock;
use crate::zones;

/// The end of an event for which only the last day is known.
const END_OF_DAY: Time = Time::constant(23, 59, 0, 0);
/// Most events in a file. It bounds the memory for the errors of a hostile one.
const EVENTS_MAX: usize = 50_000;

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Column {
    Key,
    Name,
    Description,
    Category,
    Performers,
    Date,
    Start,
    Time,
    EndDate,
    End,
    EndTime,
    Venue,
    City,
    Country,
    TimeZone,
    Capacity,
    Price,
    Currency,
}

/// The names of each column, as slugs without dashes. If a file has several of them, the first in
/// this list is used.
const NAMES: [(Column, &str); 18] = [
    (Column::Key, "key id"),
    (Column::Name, "name title event eventname titel veranstaltung nom titre nombre título"),
    (Column::Description, "description beschreibung descripción"),
    (Column::Category, "category kategorie catégorie categoría"),
    (Column::Performers, "performers performer artists artist künstler artistes artistas"),
    (Column::Date, "date startdate datum fecha"),
    (Column::Start, "start starts startsat startslocal beginn début inicio"),
    (Column::Time, "time starttime uhrzeit zeit heure hora"),
    (Column::EndDate, "enddate enddatum"),
    (Column::End, "end ends endsat endslocal ende fin"),
    (Column::EndTime, "endtime endzeit"),
    (Column::Venue, "venue venuename location spielstätte veranstaltungsort lieu salle lugar"),
    (Column::City, "city stadt ort ville ciudad"),
    (Column::Country, "country land pays país"),
    (Column::TimeZone, "timezone zeitzone"),
    (Column::Capacity, "capacity kapazität plätze capacité aforo"),
    (Column::Price, "price preis prix precio"),
    (Column::Currency, "currency währung devise moneda"),
];

/// The columns that can have the date or the time of the start, and those of the end.
const START: [Column; 3] = [Column::Date, Column::Start, Column::Time];
const END: [Column; 3] = [Column::EndDate, Column::End, Column::EndTime];

struct Header {
    names: StringRecord,
    /// The index of each known column.
    columns: BTreeMap<Column, usize>,
}

/// A line while it is read. A method that returns `None` has added an error.
struct Line<'a> {
    header: &'a Header,
    options: &'a Options,
    number: u64,
    cells: &'a StringRecord,
    errors: Vec<Skip>,
}

pub fn read(text: &str, options: &Options) -> Result<Listings, ListingError> {
    // Excel's line "sep=;" names the separator. An empty line takes its place, so that the numbers
    // of the others stay right.
    let (separators, text) = match text.as_bytes() {
        [b's' | b'S', b'e' | b'E', b'p' | b'P', b'=', separator, b'\n', ..] => {
            (vec![*separator], &text[5..])
        }
        _ => (b"\t;,".to_vec(), text),
    };
    let known = |separator: u8| {
        records(text, separator)
            .next()
            .map_or(0, |(_, names)| names.iter().filter_map(column).count())
    };
    let separator = separators
        .into_iter()
        .max_by_key(|&separator| known(separator))
        .filter(|&separator| known(separator) >= 2);
    let mut records = records(text, separator.ok_or(ListingError::UnknownFormat)?).peekable();
    let (line, names) = records.next().ok_or(ListingError::UnknownFormat)?;
    let mut found = Listings::default();
    let mut seen = BTreeMap::new();
    let header = Header::new(names, options, &mut found.warnings)
        .map_err(|detail| ListingError::Table { line, detail })?;
    while let Some((number, cells)) = records.next() {
        let refuse = |detail: String| Err(ListingError::Table { line: number, detail });
        if records.peek().is_none() && has_open_quote(text, &cells) {
            return refuse("a quotation mark is never closed".to_owned());
        }
        found.total += 1;
        if found.total > EVENTS_MAX {
            return refuse(format!("a file can have at most {EVENTS_MAX} events"));
        }
        let mut line = Line { header: &header, options, number, cells: &cells, errors: Vec::new() };
        match line.listing().filter(|_| line.errors.is_empty()) {
            Some(listing) => found.add_unique(&mut seen, format!("line {number}"), listing),
            None => found.skipped.append(&mut line.errors),
        }
    }
    Ok(found)
}

/// The records that are not blank, each with the number of its first line.
fn records(text: &str, separator: u8) -> impl Iterator<Item = (u64, StringRecord)> {
    let reader = csv::ReaderBuilder::new()
        .delimiter(separator)
        .has_headers(false)
        .flexible(true)
        .from_reader(text.as_bytes());
    // Reading cannot fail: the text is in memory and is UTF-8, and records may have any length.
    reader
        .into_records()
        .flatten()
        .filter(|cells| cells.iter().any(|cell| !cell.trim().is_empty()))
        .map(move |cells| {
            // The reader's position is before the empty lines that it has skipped.
            let skipped =
                from_record(text, &cells).iter().take_while(|&&byte| byte == b'\n').count();
            (cells.position().map_or(1, csv::Position::line) + skipped as u64, cells)
        })
}

/// The text from a record on.
fn from_record<'a>(text: &'a str, cells: &StringRecord) -> &'a [u8] {
    cells.position().and_then(|at| text.as_bytes().get(at.byte() as usize..)).unwrap_or_default()
}

/// Whether the last record has swallowed the lines after it.
fn has_open_quote(text: &str, last: &StringRecord) -> bool {
    last.iter().any(|cell| cell.trim_end().contains('\n'))
        && from_record(text, last).iter().filter(|&&byte| byte == b'"').count() % 2 == 1
}

/// The column with this name, and the position of the name in [`NAMES`].
fn column(name: &str) -> Option<(Column, usize)> {
    let name = slug(name).replace('-', "");
    NAMES.iter().find_map(|(column, names)| {
        Some((*column, names.split(' ').position(|known| known == name)?))
    })
}

impl Header {
    fn new(
        names: StringRecord,
        options: &Options,
        warnings: &mut Vec<String>,
    ) -> Result<Self, String> {
        let mut columns = BTreeMap::<Column, usize>::new();
        let mut unknown = Vec::new();
        for (index, name) in names.iter().enumerate().filter(|(_, name)| !name.trim().is_empty()) {
            let Some(found) = column(name) else {
                unknown.push(name);
                continue;
            };
            let Some(other) = columns.insert(found.0, index) else { continue };
            let (used, ignored) = match column(&names[other]).cmp(&Some(found)) {
                Ordering::Equal => {
                    return Err(format!("two columns are named {name:?}: remove one"));
                }
                Ordering::Less => (other, index),
                Ordering::Greater => (index, other),
            };
            columns.insert(found.0, used);
            warnings.push(format!(
                "the column {:?} was ignored, because {:?} is used",
                &names[ignored], &names[used]
            ));
        }
        if !unknown.is_empty() {
            warnings
                .push(format!("unknown columns were ignored: {}", one_line(&unknown.join(", "))));
        }

        let has = |column: Column| columns.contains_key(&column);
        let required = [
            ("name", has(Column::Name)),
            ("start", has(Column::Start) || has(Column::Date)),
            ("venue", has(Column::Venue)),
            ("city", has(Column::City)),
            ("time_zone", has(Column::TimeZone) || options.time_zone.is_some()),
            ("capacity", has(Column::Capacity) || options.capacity.is_some()),
            ("price", has(Column::Price) || options.price.is_some()),
        ];
        let missing: Vec<&str> =
            required.into_iter().filter(|(_, is_there)| !is_there).map(|(name, _)| name).collect();
        if missing.is_empty() {
            Ok(Self { names, columns })
        } else {
            Err(format!("these columns are missing: {}", missing.join(", ")))
        }
    }
}

impl<'a> Line<'a> {
    fn listing(&mut self) -> Option<Listing> {
        if self.cells.iter().skip(self.header.names.len()).any(|cell| !cell.trim().is_empty()) {
            let pointer = format!("line {}, column {}", self.number, self.header.names.len() + 1);
            let detail =
                "the line has more cells than the header: put quotation marks around cells that \
                 contain the separator"
                    .to_owned();
            self.errors.push(Skip { pointer, code: SkipCode::Invalid, detail });
            return None;
        }

        let name = self.required(Column::Name);
        let place = self.place();
        // Without a time zone, the form of the times is still checked.
        let zone =
            place.as_ref().and_then(|place| zones::find(&place.time_zone)).unwrap_or(TimeZone::UTC);
        let times = self.times(&zone);
        let price = self.price();
        let name = name?;
        let place = place?;
        let (starts_at_us, ends_at_us) = times?;
        let (price, currency) = price?;
        let short = |text: &str| slug(text).chars().take(80).collect::<String>();
        let key = match self.cell(Column::Key) {
            "" => format!(
                "csv:{}:{}:{}:{}",
                short(&name),
                starts_at_us / 1_000_000,
                short(&place.name),
                short(&place.city)
            ),
            key => format!("csv:{key}"),
        };
        let performers = self
            .cell(Column::Performers)
            .split([';', '|', '\n'])
            .map(one_line)
            .filter(|name| !name.is_empty());
        Some(Listing {
            key,
            name,
            description: self.cell(Column::Description).to_owned(),
            category: one_line(self.cell(Column::Category)),
            place,
            artists: performers.collect(),
            starts_at_us,
            ends_at_us,
            price,
            currency: currency.code().to_owned(),
            pointer: String::new(),
        })
    }

    fn place(&mut self) -> Option<ListingVenue> {
        let name = self.required(Column::Venue);
        let city = self.required(Column::City);
        let capacity =
            match self.options.capacity.filter(|_| self.cell(Column::Capacity).is_empty()) {
                Some(capacity) => Some(capacity),
                None => {
                    let people = cells::amount(self.cell(Column::Capacity), 0)
                        .ok()
                        .and_then(|people| u32::try_from(people).ok());
                    self.check(
                        Column::Capacity,
                        people.filter(|&people| people > 0).ok_or("is not a number of places"),
                    )
                }
            };
        let country = match self.cell(Column::Country) {
            "" => "",
            written => self.check(
                Column::Country,
                places::find_country(written)
                    .ok_or("is not a known country: write its code, such as DE"),
            )?,
        };
        let stated = Some(self.cell(Column::TimeZone))
            .filter(|zone| !zone.is_empty())
            .or(self.options.time_zone.as_deref());
        let zone =
            stated.and_then(zones::find).and_then(|zone| zone.iana_name().map(str::to_owned));
        let zone = self
            .check(Column::TimeZone, zone.ok_or("is not an IANA time zone, such as Europe/Berlin"));
        Some(ListingVenue {
            name: name?,
            city: city?,
            country: country.to_owned(),
            time_zone: zone?,
            capacity: capacity?,
        })
    }

    /// The start and the end. An end without a date is the next time that clocks show it, and one
    /// without a time is the end of its day.
    fn times(&mut self, zone: &TimeZone) -> Option<(u64, Option<u64>)> {
        let start = self.date_and_time(START);
        let end = self.date_and_time(END);
        let (start_column, day, clock) = start?;
        let (end_column, last_day, end_clock) = end?;
        let (day, clock) = self.check(
            start_column,
            day.zip(clock).ok_or("is not enough: the start needs a date and a time of day"),
        )?;
        let starts_at_us = self.check(start_column, cells::moment(day, clock, zone))?;
        if last_day.is_none() && end_clock.is_none() {
            return Some((starts_at_us, None));
        }

        let end_clock = end_clock.unwrap_or((END_OF_DAY, None));
        let last_day = last_day.unwrap_or_else(|| {
            if end_clock.0 < clock.0 { day.tomorrow().unwrap_or(day) } else { day }
        });
        let end = cells::moment(last_day, end_clock, zone).and_then(|end| {
            if end > starts_at_us { Ok(end) } else { Err("is not after the start") }
        });
        Some((starts_at_us, Some(self.check(end_column, end)?)))
    }

    /// The date and the time that these columns have between them, and the last column that has
    /// one.
    fn date_and_time(
        &mut self,
        columns: [Column; 3],
    ) -> Option<(Column, Option<Date>, Option<Clock>)> {
        let first = columns.into_iter().find(|column| self.header.columns.contains_key(column));
        let mut found = (first.unwrap_or(columns[0]), None, None);
        for column in columns {
            if self.cell(column).is_empty() {
                continue;
            }
            let (day, clock) = self.check(
                column,
                cells::date_and_time(&one_line(self.cell(column)), self.options.date_order),
            )?;
            if day.zip(found.1).is_some_and(|(one, other)| one != other)
                || clock.zip(found.2).is_some_and(|(one, other)| one != other)
            {
                return self.check(column, Err("contradicts another column"));
            }
            found = (column, day.or(found.1), clock.or(found.2));
        }
        Some(found)
    }

    /// The price in minor units, and its currency.
    fn price(&mut self) -> Option<(u64, Currency)> {
        let stated = match self.cell(Column::Currency) {
            "" => None,
            text => Some(self.check(
                Column::Currency,
                cells::currency(text).ok_or("is not a currency code, such as EUR"),
            )?),
        };
        let has_price = self.header.columns.contains_key(&Column::Price);
        let (number, signed) = if has_price {
            self.check(Column::Price, cells::split_price(self.cell(Column::Price)))?
        } else {
            ("", None)
        };
        let currency =
            stated.or(signed).or_else(|| cells::currency(self.options.currency.as_deref()?));
        let currency = self.check(
            Column::Price,
            currency.ok_or("has no currency: state it in the column currency"),
        )?;
        if signed.is_some_and(|signed| signed != currency)
            || cells::has_foreign_sign(self.cell(Column::Price), currency)
        {
            return self.check(Column::Price, Err("is not in the currency of its line"));
        }
        if !has_price {
            // The header was refused unless there is a default.
            return Some((self.options.price?, currency));
        }
        Some((
            self.check(Column::Price, cells::amount(number, currency.decimals().unwrap_or(2)))?,
            currency,
        ))
    }

    fn required(&mut self, column: Column) -> Option<String> {
        self.check(
            column,
            Some(one_line(self.cell(column)))
                .filter(|text| !text.is_empty())
                .ok_or("must have a text"),
        )
    }

    /// The trimmed text of a cell. Empty if the file has no such column.
    fn cell(&self, column: Column) -> &'a str {
        self.header
            .columns
            .get(&column)
            .and_then(|&index| self.cells.get(index))
            .unwrap_or_default()
            .trim()
    }

    /// The value, or `None` after adding the error for this column.
    fn check<T>(&mut self, column: Column, result: Result<T, &str>) -> Option<T> {
        let error = match result {
            Ok(value) => return Some(value),
            Err(error) => error,
        };
        let pointer = match self.header.columns.get(&column) {
            Some(&index) => format!(
                "line {}, column {} ({})",
                self.number,
                index + 1,
                one_line(&self.header.names[index])
            ),
            None => format!("line {}", self.number),
        };
        let detail = match self.cell(column) {
            "" if self.header.columns.contains_key(&column) => "the cell is empty".to_owned(),
            "" => format!("the default {error}"),
            text => format!("{:?} {error}", text.chars().take(60).collect::<String>()),
        };
        self.errors.push(Skip { pointer, code: SkipCode::Invalid, detail });
        None
    }
}
