//! Reads what one row says. It does not look at the other rows of its order.

use std::collections::BTreeSet;

use boxoffice_ledger::limits::PRICE_MAX;
use boxoffice_ledger::model::orders::{CodeHash, OLD_CODES_MAX, OldKey, TicketPlace};
use boxoffice_ledger::model::ticket_types::TypeNumber;
use boxoffice_ledger::money::Currency;

use super::products::{Item, Products};
use super::seats::{self, SeatName, Seats};
use super::table::{self, Table};
use super::{Choices, Field, SoldTicket, Target, buyers};
use crate::listings::{cells, columns};
use crate::message::{Message, Reason};
use crate::sheet::{self, Row};

/// The whole name of a seat in one cell.
const LABEL_NAMES: &str = "seatname sitzbezeichnung seatlabel seatid sitzplatzid";
const CHECK_IN_NAMES: &str = "checkinlists checkinlisten";
const KEY_NAMES: &str = "codekeys";

/// The words for each status, in lower case and without spaces.
const STATUSES: [(Status, &str); 5] = [
    (Status::Paid, "paid bezahlt issued valid gültig"),
    (Status::Offered, "offered"),
    (Status::CheckedIn, "checkedin checkedout"),
    (
        Status::Pending,
        "pending ausstehend approvalpending freigabeausstehend pendingconfirmed \
         ausstehendbestätigt unpaid unbezahlt reserved reserviert",
    ),
    (
        Status::Cancelled,
        "expired abgelaufen canceled cancelled storniert canceledpaidfee cancelledpaidfee \
         storniertbezahltegebühr refunded erstattet void",
    ),
];

/// The texts that mean "no" in a column of marks.
const NEGATIONS: [&str; 7] = ["", "-", "0", "no", "nein", "false", "falsch"];

#[derive(Clone, Copy, PartialEq, Eq)]
enum Status {
    Paid,
    /// Paid, and on its way to a friend. Neither of them has its code.
    Offered,
    /// Paid, and used in the old system.
    CheckedIn,
    Pending,
    /// Also expired or refunded.
    Cancelled,
}

/// What a row without a mistake says.
pub enum Content {
    /// With the warnings that apply if it is imported.
    Paid(SoldTicket, Vec<Message>),
    Pending(TicketPlace),
    Cancelled,
    /// With the name of its product.
    AdmitsNobody(String),
}

pub struct Reader<'a> {
    table: &'a Table<Field>,
    event: Target<'a>,
    label_column: Option<usize>,
    check_in_column: Option<usize>,
    /// The currency in the heading of the prices.
    price_unit: Option<Currency>,
    pub seats: Seats<'a>,
    pub keys: Vec<OldKey>,
    pub products: Products<'a>,
}

impl<'a> Reader<'a> {
    /// # Errors
    /// If a chosen area is not in the plan.
    pub fn new(
        table: &'a Table<Field>,
        choices: &Choices,
        event: Target<'a>,
        rows: &[(&'a Row, Option<Message>)],
    ) -> Result<Self, Message> {
        let ignores_seats = choices.columns.get(&Field::Seat) == Some(&None);
        let label_column = table.find(LABEL_NAMES).filter(|_| !ignores_seats);
        let seated =
            rows.iter().filter(|(row, _)| !seat_name(table, row, label_column)[2].is_empty());
        let seated = seated.map(|&(row, _)| table.cell(row, Field::Product)).collect();

        let seats = Seats::new(event.plan);
        let products = Products::new(&choices.products, seated, &seats)?;
        let check_in_column = table.find(CHECK_IN_NAMES);
        let keys = keys(table, rows)?;
        let heading = table.columns.get(&Field::Price).map_or("", |&at| table.header.cell(at));
        let price_unit = columns::split_unit(heading).1;
        Ok(Self { table, event, label_column, check_in_column, price_unit, seats, products, keys })
    }

    /// # Errors
    /// The row's first mistake. Cells that its status makes irrelevant are not read.
    pub fn content(&mut self, row: &Row, position: u32) -> Result<Content, Message> {
        let table = self.table;
        table.check_width(row)?;
        let status = self.status(row)?;
        if status == Status::Cancelled {
            return Ok(Content::Cancelled);
        }
        let Some(place) = self.place(row)? else {
            return Ok(Content::AdmitsNobody(self.item(row).name()));
        };
        let quantity = table.cell(row, Field::Quantity);
        if !quantity.is_empty() && cells::amount(quantity, 0) != Ok(1) {
            return Err(table.message(row, Field::Quantity, Reason::NotOneTicket));
        }
        if status == Status::Pending || is_marked(table.cell(row, Field::Blocked)) {
            return Ok(Content::Pending(place));
        }

        let mut warnings = Vec::new();
        if status == Status::CheckedIn || !table::text(row, self.check_in_column).is_empty() {
            warnings.push(Message::new(Reason::CheckedIn).at(row.line));
        }
        if status == Status::Offered {
            warnings.push(Message::new(Reason::Offered).at(row.line));
        }
        let person = if table.has(Field::Holder) { Field::Holder } else { Field::Buyer };
        let fields = [Field::Email, Field::Language];
        let ticket = SoldTicket {
            line: row.line,
            position,
            buyer: buyers::read(table, row, table.cell(row, person), fields, &mut warnings),
            name: buyers::name(table.cell(row, Field::Name), row, &mut warnings),
            place,
            price: self.price(row)?,
            ticket_type: self.ticket_type(row, &mut warnings),
            codes: self.codes(row, &mut warnings)?,
        };
        Ok(Content::Paid(ticket, warnings))
    }

    fn status(&self, row: &Row) -> Result<Status, Message> {
        if !self.table.has(Field::Status) {
            return Ok(Status::Paid);
        }
        let word: String = sheet::words(self.table.cell(row, Field::Status)).collect();
        let found = STATUSES.iter().find(|(_, words)| words.split(' ').any(|known| known == word));
        let status = found.map(|(status, _)| *status);
        status.ok_or_else(|| self.table.unreadable(row, Field::Status, Reason::NotStatus))
    }

    /// `None` if the row admits nobody.
    fn place(&mut self, row: &Row) -> Result<Option<TicketPlace>, Message> {
        let name @ [section, row_name, number] = seat_name(self.table, row, self.label_column);
        // Some systems number the places of an area.
        if self.seats.area(section).is_none() {
            if !number.is_empty() {
                return Ok(Some(TicketPlace::Seat(self.seats.find(name, row.line)?)));
            }
            if !row_name.is_empty() {
                return Err(Message::new(Reason::NoSeat).at(row.line));
            }
        }
        if is_marked(self.table.cell(row, Field::AddOn)) {
            return Ok(None);
        }

        let item = Item { section, ..self.item(row) };
        match self.products.admit(item, &self.seats) {
            Ok(area) => Ok(area.map(TicketPlace::Area)),
            Err(reason) => Err(Message::new(reason).at(row.line).value(&item.name())),
        }
    }

    /// A variation that is a ticket type, such as "Reduced", says nothing about the place.
    fn item<'r>(&self, row: &'r Row) -> Item<'r> {
        let [product, variation, section] = [Field::Product, Field::Variation, Field::Section]
            .map(|field| self.table.cell(row, field));
        let is_type = self.type_named(variation).is_some() && self.seats.area(variation).is_none();
        Item { product, variation: if is_type { "" } else { variation }, section }
    }

    fn price(&self, row: &Row) -> Result<u64, Message> {
        let (table, currency) = (self.table, self.event.currency);
        let foreign =
            |field| table.message(row, field, Reason::NotEventCurrency).other(currency.code());
        let stated = table.cell(row, Field::Currency);
        if !stated.is_empty() && cells::currency(stated) != Some(currency) {
            return Err(foreign(Field::Currency));
        }
        if self.price_unit.is_some_and(|unit| unit != currency) {
            return Err(foreign(Field::Price));
        }

        match cells::price(table.cell(row, Field::Price), currency) {
            Ok(price) if price <= PRICE_MAX => Ok(price),
            Ok(_) => Err(table.message(row, Field::Price, Reason::NotPrice)),
            Err(Reason::OtherCurrency) => Err(foreign(Field::Price)),
            Err(reason) => Err(table.unreadable(row, Field::Price, reason)),
        }
    }

    fn ticket_type(&self, row: &Row, warnings: &mut Vec<Message>) -> Option<TypeNumber> {
        let names = [Field::TicketType, Field::Variation, Field::Product]
            .map(|field| self.table.cell(row, field));
        let found = names.into_iter().find_map(|name| self.type_named(name));
        if found.is_none() && !names[0].is_empty() {
            warnings.push(self.table.message(row, Field::TicketType, Reason::UnknownTicketType));
        }
        found
    }

    fn type_named(&self, name: &str) -> Option<TypeNumber> {
        let types = || self.event.ticket_types.iter().map(|one| one.name.as_str());
        let lower = |text: &str| text.to_lowercase();
        let exact = types().position(|known| known == name);
        TypeNumber::at(exact.or_else(|| types().position(|known| lower(known) == lower(name)))?)
    }

    /// Of too many codes, the row's own is kept, and then the first of the older ones.
    fn codes(&self, row: &Row, warnings: &mut Vec<Message>) -> Result<Vec<CodeHash>, Message> {
        let code = self.table.cell(row, Field::Code);
        if is_mangled(code) {
            return Err(self.table.message(row, Field::Code, Reason::Mangled));
        }
        let signed = CodeHash::of_signed(code).filter(|_| !self.keys.is_empty());
        let own = signed.or_else(|| (!code.is_empty()).then(|| CodeHash::of(code)));
        let mut codes = Vec::from_iter(own);
        let message = |reason| self.table.message(row, Field::OldCodeHash, reason);
        for text in self.table.cell(row, Field::OldCodeHash).split_whitespace() {
            let hash = CodeHash::parse(text).ok_or_else(|| message(Reason::NotCodeHash))?;
            if codes.contains(&hash) {
                continue;
            }
            if codes.len() == OLD_CODES_MAX {
                warnings.push(message(Reason::CodesCut).other(OLD_CODES_MAX));
                break;
            }
            codes.push(hash);
        }
        codes.sort_unstable();
        Ok(codes)
    }
}

/// The keys that any of the rows has, ascending.
fn keys(table: &Table<Field>, rows: &[(&Row, Option<Message>)]) -> Result<Vec<OldKey>, Message> {
    let column = table.find(KEY_NAMES);
    let mut keys = BTreeSet::new();
    for (row, _) in rows.iter().filter(|(_, mistake)| mistake.is_none()) {
        let cell = table::text(row, column);
        let mistake = || Message::new(Reason::NotCodeHash).at(row.line).value(cell);
        for text in cell.split_whitespace() {
            keys.insert(OldKey::parse(text).ok_or_else(mistake)?);
        }
    }
    Ok(Vec::from_iter(keys))
}

/// Whether a spreadsheet has taken a text for a long number, as in "1.23E+12", or for a formula.
pub fn is_mangled(text: &str) -> bool {
    let is_number = |part: &str| part.parse::<u64>().is_ok();
    let has_exponent = text.split_once("E+").or_else(|| text.split_once("e+")).is_some_and(
        |(digits, exponent)| digits.splitn(2, ['.', ',']).all(is_number) && is_number(exponent),
    );
    has_exponent || matches!(text, "#NAME?" | "#ERROR!")
}

fn is_marked(cell: &str) -> bool {
    !NEGATIONS.iter().any(|negation| negation.eq_ignore_ascii_case(cell))
}

/// The seat of a row, from its three columns, or else from one cell: "Stalls, Row 3, Seat 5" as in
/// pretix, or our label "Stalls-3-5".
fn seat_name<'a>(table: &Table<Field>, row: &'a Row, label_column: Option<usize>) -> SeatName<'a> {
    let name @ [section, row_name, number] =
        [Field::Section, Field::Row, Field::Seat].map(|field| seats::part(table.cell(row, field)));
    let label = match number {
        "" => seats::part(table::text(row, label_column)),
        _ if section.is_empty() && row_name.is_empty() => number,
        _ => "",
    };
    if label.is_empty() {
        return name;
    }

    let mut parts = label.rsplitn(3, if label.contains(',') { ',' } else { '-' }).map(str::trim);
    match [parts.next(), parts.next(), parts.next()] {
        // Only numbers, as in "5, 6", may be several seats.
        [Some(number), Some(row_name), zone] if label.contains(char::is_alphabetic) => {
            [zone.unwrap_or(section), row_name, number]
        }
        _ => [section, row_name, label],
    }
}
