//! The columns of a list of events, and the names that people give them.

use std::cmp::Ordering;
use std::collections::BTreeMap;
use std::sync::Arc;

use boxoffice_ledger::money::Currency;

use super::{Options, cells, levels, one_line};
use crate::message::{Message, Reason};
use crate::sheet::{self, Row};

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Column {
    Key,
    Name,
    Description,
    Category,
    Performers,
    Series,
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
    Tax,
    /// The price of one of [`Header::levels`].
    Level(usize),
}

/// The names of each column, in lower case and without spaces. If a file has several of them, the
/// first in this list is used.
const NAMES: [(Column, &str); 20] = [
    (Column::Key, "key id shortform kurzform formecourte formacorta"),
    (
        Column::Name,
        "name title event eventname titel veranstaltung nom titre nombre título \
         veranstaltungstitel nomdelévénement nombredelevento",
    ),
    (Column::Description, "description beschreibung descripción"),
    (Column::Category, "category kategorie catégorie categoría"),
    (Column::Performers, "performers performer artists artist künstler artistes artistas"),
    (Column::Series, "series serie série"),
    (Column::Date, "date startdate datum fecha"),
    (
        Column::Start,
        "start starts startsat startslocal beginn début inicio eventstarttime eventstart \
         veranstaltungsbeginn heurededébutdévénement horadeiniciodelevento",
    ),
    (Column::Time, "time starttime uhrzeit zeit heure hora"),
    (Column::EndDate, "enddate enddatum"),
    (
        Column::End,
        "end ends endsat endslocal ende fin eventendtime eventend veranstaltungsende \
         heuredefindelévénement horadefinalizacióndelevento",
    ),
    (Column::EndTime, "endtime endzeit"),
    (
        Column::Venue,
        "venue venuename location spielstätte veranstaltungsort lieu salle lugar emplacement \
         ubicación",
    ),
    (Column::City, "city stadt ort ville ciudad town"),
    (Column::Country, "country land pays país"),
    (Column::TimeZone, "timezone zeitzone fuseauhoraire zonahoraria"),
    (Column::Capacity, "capacity kapazität plätze capacité aforo places seats"),
    (Column::Price, "price preis prix precio ticketprice"),
    (
        Column::Currency,
        "currency währung devise moneda eventcurrency veranstaltungswährung devisedelévénement \
         monedadelevento",
    ),
    (Column::Tax, "taxrate vatrate steuersatz mwstsatz tax vat mwst ust steuer tva iva"),
];

/// The first two names of the key are ours, and the others those of pretix's export of events.
const OWN_KEY_NAMES: usize = 2;

pub struct Header {
    pub names: Row,
    /// The names for messages.
    pub headings: Vec<Arc<str>>,
    /// The index of each known column.
    pub columns: BTreeMap<Column, usize>,
    /// The currency in a heading such as "Price (EUR)".
    pub currency: Option<Currency>,
    /// The names of the price levels that have a column.
    pub levels: Vec<String>,
    /// Whether the venue's cell has its name, and then its address after a comma or in more lines.
    pub has_addresses: bool,
}

/// The number of known names in a row, if it has enough for a header.
pub fn count(row: &Row) -> usize {
    Some(row.cells().filter_map(column).count()).filter(|&count| count >= 2).unwrap_or(0)
}

/// The column with this name, and the position of the name in [`NAMES`].
fn column(heading: &str) -> Option<(Column, usize)> {
    let name = name_of(heading);
    let is_name = |column| matches!(column, Column::Name | Column::Venue | Column::Performers);
    let mut all = NAMES.iter().filter(|(column, _)| !(is_name(*column) && is_number(heading)));
    all.find_map(|(column, names)| {
        Some((*column, names.split(' ').position(|known| known == name)?))
    })
}

/// Whether a heading such as "Event #" says that its column has numbers, and so no names.
pub fn is_number(heading: &str) -> bool {
    heading.contains(['#', '№'])
}

/// A heading in lower case, without its spaces, its punctuation and its currency.
pub fn name_of(heading: &str) -> String {
    sheet::words(split_unit(heading).0).collect()
}

/// Separates a name from the currency in "Price (EUR)", "Preis in €" and "Price £".
pub fn split_unit(heading: &str) -> (&str, Option<Currency>) {
    let split = heading.trim_end_matches([')', ']']).rsplit_once([' ', '(', '[']);
    match split.and_then(|(name, unit)| Some((name.trim_end(), cells::currency(unit)?))) {
        Some((name, currency)) => (name.strip_suffix(" in").unwrap_or(name), Some(currency)),
        None => (heading, None),
    }
}

impl Header {
    pub fn new(
        names: Row,
        rows: &[Row],
        options: &Options,
        warnings: &mut Vec<Message>,
    ) -> Result<Self, Message> {
        let mut columns = BTreeMap::<Column, usize>::new();
        let (mut unknown, mut levels) = (Vec::new(), Vec::<String>::new());
        for (index, name) in names.cells().enumerate().filter(|(_, name)| !name.is_empty()) {
            let Some(found) = column(name) else {
                match levels::level_of(name, index, rows) {
                    Some(level) if levels.iter().any(|one| name_of(one) == name_of(&level)) => {
                        return Err(Message::new(Reason::RepeatedColumn)
                            .at(names.line)
                            .value(name));
                    }
                    Some(level) => {
                        columns.insert(Column::Level(levels.len()), index);
                        levels.push(level);
                    }
                    None => unknown.push(name),
                }
                continue;
            };
            let Some(other) = columns.insert(found.0, index) else { continue };
            let (used, ignored) = match column(names.cell(other)).cmp(&Some(found)) {
                Ordering::Equal => {
                    return Err(Message::new(Reason::RepeatedColumn).at(names.line).value(name));
                }
                Ordering::Less => (other, index),
                Ordering::Greater => (index, other),
            };
            columns.insert(found.0, used);
            let warning = Message::new(Reason::IgnoredColumn).value(names.cell(ignored));
            warnings.push(warning.other(names.cell(used)));
        }
        if !unknown.is_empty() {
            let all = one_line(&unknown.join(", "));
            warnings.push(Message::new(Reason::UnknownColumns).other(all));
        }

        let has = |column: Column| columns.contains_key(&column);
        let required = [
            ("name", has(Column::Name)),
            ("start", has(Column::Start) || has(Column::Date)),
            ("venue", has(Column::Venue) || options.venue.is_some()),
            ("city", has(Column::City) || options.city.is_some()),
            ("time_zone", has(Column::TimeZone) || options.time_zone.is_some()),
            ("price", has(Column::Price) || options.price.is_some() || !levels.is_empty()),
        ];
        let missing: Vec<&str> =
            required.into_iter().filter(|(_, is_there)| !is_there).map(|(name, _)| name).collect();
        if !missing.is_empty() {
            return Err(Message::new(Reason::MissingColumns)
                .at(names.line)
                .other(missing.join(", ")));
        }
        let heading = |column| columns.get(&column).map(|&at| names.cell(at));
        let prices = heading(Column::Price).or(heading(Column::Level(0)));
        let currency = prices.and_then(|heading| split_unit(heading).1);
        let key = heading(Column::Key).and_then(column);
        let has_addresses = key.is_some_and(|(_, nth)| nth >= OWN_KEY_NAMES);
        Ok(Self { headings: names.headings(), names, columns, currency, levels, has_addresses })
    }

    /// The text of a row in a column. Empty if the file has no such column.
    pub fn cell<'a>(&self, row: &'a Row, column: Column) -> &'a str {
        self.columns.get(&column).map_or("", |&index| row.cell(index))
    }
}
