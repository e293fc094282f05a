//! Reads the tickets that another system has sold, from a list with one row for each ticket.
//!
//! ```text
//!  table     finds the columns by their headings, or as staff have assigned them
//!  events    chooses the rows of one event
//!  seats     finds a seat by its section, row and number
//!  products  finds the area for a row without a seat
//!  buyers    reads names and addresses
//!  rows      reads what one row says
//!  orders    joins rows into orders, each with all its places or none
//! ```
//! It knows nothing of earlier imports or of free seats: the ledger compares the result with those.

pub(crate) mod buyers;
mod events;
mod orders;
mod products;
mod rows;
pub(crate) mod seats;
pub(crate) mod table;

#[cfg(test)]
pub(crate) mod tests;

use std::collections::BTreeMap;

use boxoffice_ledger::model::language::Language;
use boxoffice_ledger::model::orders::{CodeHash, OldKey, TicketPlace};
use boxoffice_ledger::model::plan::Plan;
use boxoffice_ledger::model::ticket_types::{TicketType, TypeNumber};
use boxoffice_ledger::money::Currency;
use strum::{EnumString, IntoStaticStr, VariantNames};

use crate::message::{Message, Reason};
use crate::sheet::{File, ROWS_MAX, Source};
use events::{Events, Survey};
use rows::Reader;
use table::Table;

/// The largest file, in bytes. An export of pretix has about 60 columns.
pub const FILE_BYTES_MAX: usize = 48 * 1024 * 1024;

/// The most characters of a heading or an example in a [`Preview`].
const PREVIEW_CHARS_MAX: usize = 100;

/// The headings of each field: ours, pretix's in English and German, and common others. See
/// [`Table::find`].
const NAMES: [(Field, &str); 21] = [
    (
        Field::Order,
        "order ordercode bestellnummer ordernumber orderno orderid orderreference bestellnr \
         bestellung bestellcode auftragsnummer bookingnumber bookingreference buchungsnummer",
    ),
    (Field::Position, "position positionid positionsnummer pos"),
    (Field::Status, "status ticketstatus orderstatus bestellstatus paymentstatus zahlungsstatus"),
    (Field::Email, buyers::EMAIL_NAMES),
    (
        Field::Buyer,
        "buyer buyername invoiceaddressname rechnungsadressename customername customer käufer \
         käuferin kundenname kunde besteller",
    ),
    (Field::Holder, "holder"),
    (
        Field::Name,
        "attendeename nameteilnehmerin namedesteilnehmers teilnehmername name attendee teilnehmer",
    ),
    (Field::Product, "product produkt productname item artikel"),
    (Field::Variation, "variation variante variant"),
    (Field::TicketType, "tickettype ticketart tickettyp"),
    (Field::Price, "pricelessrefunds price preis ticketprice ticketpreis pricepaid"),
    (Field::Currency, "currency währung"),
    (Field::Code, "ticketsecret ticketcode barcode qrcode strichcode code secret"),
    (Field::OldCodeHash, "oldcodehash"),
    (Field::Section, seats::SECTION_NAMES),
    (Field::Row, seats::ROW_NAMES),
    (Field::Seat, seats::SEAT_NAMES),
    (Field::AddOn, "addontopositionid zusatzproduktzuposition addon"),
    (Field::Blocked, "blocked gesperrt"),
    (Field::Language, buyers::LANGUAGE_NAMES),
    (Field::Quantity, seats::QUANTITY_NAMES),
];

/// What a column can mean.
#[derive(
    Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, EnumString, IntoStaticStr, VariantNames,
)]
#[strum(serialize_all = "snake_case")]
pub enum Field {
    Order,
    Position,
    Status,
    Email,
    /// The buyer's name.
    Buyer,
    /// The name of the ticket's present holder. With it, each row has its own person.
    Holder,
    /// The name on the ticket.
    Name,
    Product,
    Variation,
    TicketType,
    Price,
    Currency,
    Code,
    OldCodeHash,
    Section,
    Row,
    Seat,
    AddOn,
    Blocked,
    Language,
    Quantity,
}

/// What staff have decided about a file.
#[derive(Clone, Debug, Default)]
pub struct Choices {
    /// From 0; `None` = no column. Other fields keep the column of their heading.
    pub columns: BTreeMap<Field, Option<usize>>,
    /// From 0; `Some(None)` = all rows are of one event.
    pub event_column: Option<Option<usize>>,
    /// One of [`Preview::events`].
    pub event_value: Option<String>,
    /// The name of the area for each [`Product`]; `None` = it admits nobody.
    pub products: BTreeMap<String, Option<String>>,
}

/// A file whose columns are assigned.
#[derive(Debug)]
pub struct OrderList {
    table: Table<Field>,
    source: Source,
    /// The number of rows of all events.
    rows: usize,
    /// The first text of each column.
    examples: Vec<String>,
    events: Events,
    choices: Choices,
}

/// How a file is read. Columns count from 0.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Preview {
    /// Of all events.
    pub rows: usize,
    /// Each heading, with the first text below it.
    pub headings: Vec<(String, String)>,
    pub columns: BTreeMap<Field, usize>,
    pub event_column: Option<usize>,
    /// The first events in the order of the file, each with the number of its rows.
    pub events: Vec<(String, usize)>,
    pub warnings: Vec<Message>,
}

/// The event that takes the orders.
#[derive(Clone, Copy)]
pub struct Target<'a> {
    pub plan: &'a Plan,
    pub ticket_types: &'a [TicketType],
    pub currency: Currency,
}

/// What a file has for one event.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Orders {
    pub rows: usize,
    /// In the order of the file. Skipped orders are among them, without paid tickets.
    pub orders: Vec<SoldOrder>,
    /// They have signed the codes, if the file is the export of another boxoffice.
    pub keys: Vec<OldKey>,
    pub products: Vec<Product>,
    /// First the mistakes, then the rows that rightly give no ticket.
    pub skipped: Vec<Note>,
    pub warnings: Vec<Note>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Note {
    /// The old number, or empty.
    pub order: String,
    pub message: Message,
}

/// A product with rows that have no seat and are no add-ons. If it has no area and admits somebody,
/// staff must choose.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Product {
    /// With its variation and section, if it has them: "Day ticket / Balcony".
    pub name: String,
    pub rows: usize,
    pub area: Option<String>,
    pub admits_nobody: bool,
}

/// The rows with one order number. No position is listed twice.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct SoldOrder {
    pub number: String,
    /// Of its first row.
    pub line: u64,
    pub paid: Vec<SoldTicket>,
    /// The positions that are cancelled, expired or pending. A known ticket is voided.
    pub unpaid: Vec<u32>,
    /// Ascending.
    pub pending: Vec<TicketPlace>,
    /// The positions that the file has, but that change nothing.
    pub left_out: Vec<u32>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SoldTicket {
    pub line: u64,
    pub position: u32,
    pub buyer: Buyer,
    /// The name on the ticket, or empty.
    pub name: String,
    pub place: TicketPlace,
    /// In minor units.
    pub price: u64,
    pub ticket_type: Option<TypeNumber>,
    /// Ascending.
    pub codes: Vec<CodeHash>,
}

/// Address and name may be empty. Both pass the ledger's check of a guest.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Buyer {
    pub email: String,
    pub name: String,
    pub language: Option<Language>,
}

/// Reads a file, whatever columns it has.
///
/// # Errors
/// If it is no list, or lacks a column that staff have chosen.
pub fn read(file: File<'_>, choices: Choices) -> Result<OrderList, Message> {
    let (table, source) = Table::open(file, FILE_BYTES_MAX, &NAMES, &choices.columns)?;
    let mut rows = 0;
    let mut examples = vec![String::new(); table.header.width()];
    let mut survey = Survey::new(&table);
    for row in source.rows(Some(&table.header)) {
        let row = row?;
        rows += 1;
        for (example, cell) in examples.iter_mut().zip(row.cells()) {
            if example.is_empty() {
                *example = short(cell);
            }
        }
        survey.add(&row, choices.event_value.as_deref());
    }
    let events = Events::new(&table, &source, &survey, &choices)?;
    Ok(OrderList { table, source, rows, examples, events, choices })
}

fn short(text: &str) -> String {
    text.chars().take(PREVIEW_CHARS_MAX).collect()
}

impl OrderList {
    pub fn preview(self) -> Preview {
        let Table { header, columns, warnings, .. } = self.table;
        Preview {
            rows: self.rows,
            headings: header.cells().map(short).zip(self.examples).collect(),
            columns,
            event_column: self.events.column,
            events: self.events.counts,
            warnings,
        }
    }

    /// The orders of the chosen event.
    ///
    /// # Errors
    /// If the order number or the price has no column, if the file's event is not clear or has
    /// too many rows, or if a chosen area is not in the plan.
    pub fn orders(self, event: Target<'_>) -> Result<Orders, Message> {
        let Self { table, source, events, choices, .. } = self;
        let required = [Field::Order, Field::Price].into_iter();
        let missing: Vec<&str> =
            required.filter(|field| !table.has(*field)).map(Into::into).collect();
        if !missing.is_empty() {
            let error = Message::new(Reason::MissingColumns).at(table.header.line);
            return Err(error.other(missing.join(", ")));
        }

        let is_chosen = events.filter(&table, &choices)?;
        let all = source.rows(Some(&table.header));
        let kept =
            source.keep(all.filter(|row| row.as_ref().map_or(true, &is_chosen)), ROWS_MAX)?;
        drop(source);

        let rows = Vec::from_iter(kept.iter().map(|row| (row, events.mistake(&table, row))));
        let reader = Reader::new(&table, &choices, event, &rows)?;
        Ok(orders::join(&table, reader, &rows))
    }
}
