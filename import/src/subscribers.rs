//! Reads a list of subscribers with their seats, from which a first season's renewals are made.
//!
//! It does not know the bundle: the caller checks that each place is free and for sale.

#[cfg(test)]
mod tests;

use std::collections::BTreeMap;

use boxoffice_ledger::model::orders::TicketPlace;
use boxoffice_ledger::model::plan::{AreaIndex, Plan, SEATS_MAX};
use strum::{EnumString, IntoStaticStr, VariantNames};

use crate::listings::cells;
use crate::message::{Message, Reason};
use crate::sheet::{File, ROWS_MAX, Row};
use crate::sold::seats::{self, ROW_PLACES_MAX, Seats};
use crate::sold::table::{self, Table};
use crate::sold::{Buyer, FILE_BYTES_MAX, buyers};

/// The headings of each field. See [`Table::find`].
const NAMES: [(Field, &str); 7] = [
    (
        Field::Name,
        "name fullname subscriber subscribername abonnent abonnentin customername customer kunde \
         lastname surname familyname nachname familienname",
    ),
    (Field::Email, buyers::EMAIL_NAMES),
    (Field::Section, seats::SECTION_NAMES),
    (Field::Row, seats::ROW_NAMES),
    (Field::Seat, seats::SEAT_NAMES),
    (Field::Quantity, seats::QUANTITY_NAMES),
    (Field::Language, buyers::LANGUAGE_NAMES),
];

/// What a column can mean.
#[derive(
    Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, EnumString, IntoStaticStr, VariantNames,
)]
#[strum(serialize_all = "snake_case")]
pub enum Field {
    /// The whole name, or the last name if another column has the first.
    Name,
    Email,
    /// Or the name of an area.
    Section,
    Row,
    /// One or several: "5, 6", "5+6" or "5-8".
    Seat,
    /// The number of places in an area.
    Quantity,
    Language,
}

/// A file whose columns are assigned.
#[derive(Debug)]
pub struct SubscriberList {
    table: Table<Field>,
    rows: Vec<Row>,
    first_name_column: Option<usize>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Subscribers {
    pub rows: usize,
    /// In the order of the file. No seat is listed twice.
    pub places: Vec<ListedPlace>,
    pub skipped: Vec<Message>,
    pub warnings: Vec<Message>,
}

/// One seat of a subscriber, or one place in an area.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ListedPlace {
    pub line: u64,
    /// It has a name or an address.
    pub buyer: Buyer,
    pub place: TicketPlace,
    /// The label of the seat, or the name of the area.
    pub label: String,
}

/// Reads a file. `columns` assigns columns by hand, from 0; `None` = no column.
///
/// # Errors
/// If it is no list, or has no column for people or none for places.
pub fn read(
    file: File<'_>,
    columns: BTreeMap<Field, Option<usize>>,
) -> Result<SubscriberList, Message> {
    let (table, source) = Table::open(file, FILE_BYTES_MAX, &NAMES, &columns)?;
    let rows = source.keep(source.rows(Some(&table.header)), ROWS_MAX)?;
    let alternatives: [&[Field]; 2] =
        [&[Field::Name, Field::Email], &[Field::Seat, Field::Section, Field::Quantity]];
    let missing = alternatives.iter().filter(|any| !any.iter().any(|field| table.has(*field)));
    let missing: Vec<&str> = missing.map(|any| any[0].into()).collect();
    if !missing.is_empty() {
        let error = Message::new(Reason::MissingColumns).at(table.header.line);
        return Err(error.other(missing.join(", ")));
    }

    let ignores_names = columns.get(&Field::Name) == Some(&None);
    let first_name_column = table.find(buyers::FIRST_NAME_NAMES).filter(|_| !ignores_names);
    Ok(SubscriberList { table, rows, first_name_column })
}

impl SubscriberList {
    /// The places of all subscribers. A row with a mistake gives none. Of a seat that is listed
    /// twice, the first row keeps it.
    pub fn subscribers(&self, plan: &Plan) -> Subscribers {
        let mut found = Subscribers { rows: self.rows.len(), ..Subscribers::default() };
        let mut seats = Seats::new(plan);
        let mut lines = BTreeMap::new();
        for row in &self.rows {
            if found.places.len().max(found.skipped.len()) >= SEATS_MAX as usize {
                found
                    .skipped
                    .push(Message::new(Reason::TooManyPlaces).at(row.line).other(SEATS_MAX));
                break;
            }
            let (buyer, places) = match self.subscriber(row, &mut seats, &mut found.warnings) {
                Ok(subscriber) => subscriber,
                Err(mistake) => {
                    found.skipped.push(mistake);
                    continue;
                }
            };

            for place in places {
                let label = seats.label(place);
                if let Some(line) = lines.get(&place) {
                    let repeated = Message::new(Reason::RepeatedSeat).at(row.line);
                    found.skipped.push(repeated.value(&label).other(line));
                    continue;
                }
                if matches!(place, TicketPlace::Seat(_)) {
                    lines.insert(place, row.line);
                }
                found.places.push(ListedPlace {
                    line: row.line,
                    buyer: buyer.clone(),
                    place,
                    label,
                });
            }
        }
        let general = self.table.warnings.iter().cloned().chain(seats.warnings());
        Subscribers { warnings: general.chain(found.warnings).collect(), ..found }
    }

    fn subscriber(
        &self,
        row: &Row,
        seats: &mut Seats<'_>,
        warnings: &mut Vec<Message>,
    ) -> Result<(Buyer, Vec<TicketPlace>), Message> {
        self.table.check_width(row)?;
        let fields = [Field::Email, Field::Language];
        let first = table::text(row, self.first_name_column);
        let name = buyers::full_name(first, self.table.cell(row, Field::Name));
        let buyer = buyers::read(&self.table, row, &name, fields, warnings);
        if buyer.name.is_empty() && buyer.email.is_empty() {
            return Err(Message::new(Reason::NoSubscriber).at(row.line));
        }
        Ok((buyer, self.places(row, seats)?))
    }

    fn places(&self, row: &Row, seats: &mut Seats<'_>) -> Result<Vec<TicketPlace>, Message> {
        let name @ [section, row_name, numbers] = [Field::Section, Field::Row, Field::Seat]
            .map(|field| seats::part(self.table.cell(row, field)));
        let quantity = self.quantity(row)?;
        let is_only_area = seats.plan.sections.is_empty() && seats.plan.areas.len() == 1;
        if let Some(area) = seats.area(section).or(is_only_area.then_some(AreaIndex(0))) {
            // In an area, "Seats: 2" may be a quantity or a place's number.
            if quantity.is_none() && !matches!(numbers, "" | "1") {
                return Err(self.table.message(row, Field::Seat, Reason::Contradiction));
            }
            return Ok(vec![TicketPlace::Area(area); quantity.unwrap_or(1)]);
        }
        if numbers.is_empty() {
            let is_unknown =
                row_name.is_empty() && !section.is_empty() && !seats.has_section(section);
            let reason = if is_unknown { Reason::NotInPlan } else { Reason::NoSeat };
            return Err(Message::new(reason).at(row.line).value(section));
        }

        let found = seats::listed(name, row.line, seats)?;
        if quantity.is_some_and(|quantity| quantity != found.len()) {
            return Err(self.table.message(row, Field::Quantity, Reason::Contradiction));
        }
        Ok(found.into_iter().map(TicketPlace::Seat).collect())
    }

    fn quantity(&self, row: &Row) -> Result<Option<usize>, Message> {
        match self.table.cell(row, Field::Quantity) {
            "" => Ok(None),
            text => match cells::amount(text, 0).map(usize::try_from) {
                Ok(Ok(quantity @ 1..=ROW_PLACES_MAX)) => Ok(Some(quantity)),
                _ => {
                    let error = self.table.message(row, Field::Quantity, Reason::NotQuantity);
                    Err(error.other(ROW_PLACES_MAX))
                }
            },
        }
    }
}
