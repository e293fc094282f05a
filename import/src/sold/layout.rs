//! Which column has what: by the headings of the file's system, and as staff have said.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use strum::{EnumString, IntoStaticStr, VariantNames};

use super::questions::{self, Topic};
use super::table::Table;
use super::{Choices, FILE_BYTES_MAX, buyers, seats};
use crate::message::{Message, Reason};
use crate::sheet::{File, Source};
use crate::text::one_line;

/// The meanings of a column that are no fields.
pub const EVENT: &str = "event";
pub const IGNORE: &str = "ignore";

/// The headings of each field: ours, pretix's in English and German, and common others. See
/// [`Table::find`].
const NAMES: [(Field, &str); 22] = [
    (
        Field::Order,
        "# order ordercode bestellnummer ordernumber orderno orderid orderreference bestellnr \
         bestellung bestellcode auftragsnummer bookingnumber bookingreference buchungsnummer",
    ),
    (Field::Position, "# positionid position positionsnummer pos"),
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
    (Field::FirstName, buyers::FIRST_NAME_NAMES),
    (Field::Product, "# product produkt productname item artikel"),
    (Field::Variation, "variation variante variant"),
    (Field::TicketType, "tickettype ticketart tickettyp"),
    (Field::Price, "pricelessrefunds price preis ticketprice ticketpreis pricepaid"),
    (Field::Currency, "currency währung"),
    (Field::Code, "# ticketsecret ticketcode barcode qrcode strichcode code secret"),
    (Field::OldCodeHash, "oldcodehash"),
    (Field::Section, seats::SECTION_NAMES),
    (Field::Row, seats::ROW_NAMES),
    (Field::Seat, seats::SEAT_NAMES),
    (Field::AddOn, "# addontopositionid zusatzproduktzuposition addon"),
    (Field::Blocked, "blocked gesperrt"),
    (Field::Language, buyers::LANGUAGE_NAMES),
    (Field::Quantity, seats::QUANTITY_NAMES),
];

/// pretix's own headings. Its other columns may be the organiser's questions to buyers.
const PRETIX_NAMES: [(Field, &str); 16] = [
    (Field::Order, "ordercode bestellnummer"),
    (Field::Position, "positionid positionsnummer position"),
    (Field::Status, "status"),
    (Field::Email, "email"),
    (Field::Buyer, "invoiceaddressname rechnungsadressename"),
    (Field::Name, "attendeename nameteilnehmerin namedesteilnehmers teilnehmername"),
    (Field::Product, "product produkt"),
    (Field::Variation, "variation variante"),
    (Field::Price, "price preis"),
    (Field::Code, "ticketsecret ticketcode"),
    (Field::Section, "seatzone sitzbereich"),
    (Field::Row, "seatrow sitzreihe"),
    (Field::Seat, "seatnumber sitzplatznummer"),
    (Field::AddOn, "addontopositionid zusatzproduktzuposition"),
    (Field::Blocked, "blocked gesperrt"),
    (Field::Language, "orderlocale bestellsprache"),
];

pub const SLUG_NAMES: &str = "eventslug kurznamederveranstaltung";
const LAST_NAME_NAMES: &str = "lastname surname familyname nachname familienname";
/// The whole name of a seat in one cell.
const LABEL_NAMES: &str = "# seatname sitzbezeichnung seatlabel seatid sitzplatzid";
const CHECK_IN_NAMES: &str = "checkinlists checkinlisten";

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
    /// The name on the ticket, or the last name if another column has the first.
    Name,
    FirstName,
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

/// The system that has written a file.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum System {
    Boxoffice,
    Pretix,
    /// Any of its columns may matter.
    Unknown,
}

#[derive(Debug)]
pub struct Layout {
    pub table: Table<Field>,
    pub system: System,
    /// The column that each field has by its heading.
    pub found: BTreeMap<Field, usize>,
    /// The fields of [`Choices::columns`] that an earlier import has assigned.
    pub recalled: Vec<Field>,
    /// The fields that their heading or [`Choices::columns`] has settled, also as having no column.
    pub settled: BTreeSet<Field>,
    /// The columns of those fields, and those that staff have taken from them.
    pub known: BTreeSet<usize>,
    /// What staff have said about other columns: a field, [`EVENT`] or [`IGNORE`].
    pub answered: BTreeMap<usize, String>,
    pub label_column: Option<usize>,
    pub check_in_column: Option<usize>,
    /// Each heading, or "column 7" if it is empty or repeated.
    pub keys: Vec<String>,
}

impl Layout {
    /// # Errors
    /// Those of [`Table::open`], and if staff have given a column an unknown meaning.
    pub fn open(file: File<'_>, choices: &mut Choices) -> Result<(Self, Source), Message> {
        let (mut table, source) = Table::open(file, FILE_BYTES_MAX, &NAMES, &BTreeMap::new())?;
        let system = system_of(&table);
        if system == System::Pretix {
            table.columns.clear();
            table.warnings.retain(|warning| warning.reason != Reason::FirstColumnUsed);
            for (field, names) in PRETIX_NAMES {
                let found = table.find(names);
                table.columns.extend(found.map(|column| (field, column)));
            }
        }
        let (keys, found) = (keys(&table), table.columns.clone());
        let recalled = choices.recall_columns(&keys, &found);
        assign_names(&mut table, choices);

        let mut known = BTreeSet::from_iter(table.columns.values().copied());
        for (&field, &column) in &choices.columns {
            table.columns.remove(&field);
            if let Some(column) = column {
                known.insert(table.check_column(column)?);
                table.columns.insert(field, column);
            }
        }
        let is_read = |field| choices.columns.get(&field) != Some(&None);
        let [label_column, check_in_column] =
            [LABEL_NAMES, CHECK_IN_NAMES].map(|names| table.find(names));
        known.extend(label_column.into_iter().chain(check_in_column));

        let mut layout = Self {
            system,
            found,
            recalled,
            settled: table.columns.keys().chain(choices.columns.keys()).copied().collect(),
            known,
            answered: BTreeMap::new(),
            label_column: label_column.filter(|_| is_read(Field::Seat)),
            check_in_column,
            keys,
            table,
        };
        layout.take_answers(choices)?;
        Ok((layout, source))
    }

    /// All columns of a field. A row can have several statuses, and several quantities.
    pub fn all(&self, field: Field) -> Vec<usize> {
        let first = self.table.columns.get(&field).copied();
        let others = self.answered_as(field.into()).filter(|column| Some(*column) != first);
        first.into_iter().chain(others).collect()
    }

    /// Whether no column has names, while some column is unread that nobody has asked about.
    pub fn may_hide_names(&self) -> bool {
        let is_unread = |at: usize| !self.known.contains(&at) && !self.answered.contains_key(&at);
        let names = [Field::Name, Field::FirstName, Field::Buyer, Field::Holder];
        self.system == System::Unknown
            && !names.iter().any(|field| self.table.has(*field) || self.settled.contains(field))
            && (0..self.keys.len()).any(is_unread)
    }

    pub fn answered_as(&self, meaning: &str) -> impl Iterator<Item = usize> {
        self.answered.iter().filter(move |(_, own)| *own == meaning).map(|(column, _)| *column)
    }

    /// For a room without seats, where a column "Seats" may count its places. It becomes unread.
    ///
    /// # Errors
    /// Those of [`Self::open`].
    pub fn doubt_seats(&mut self, choices: &Choices) -> Result<(), Message> {
        let Some(column) = self.table.find("# seats plätze sitzplätze") else { return Ok(()) };
        let is_chosen =
            |(field, own): (&Field, &Option<usize>)| *field == Field::Seat || *own == Some(column);
        let is_seat = self.table.columns.get(&Field::Seat) == Some(&column);
        if is_seat && !choices.columns.iter().any(is_chosen) {
            self.table.columns.remove(&Field::Seat);
            self.known.remove(&column);
        }
        self.take_answers(choices)
    }

    fn take_answers(&mut self, choices: &Choices) -> Result<(), Message> {
        let meanings = [Field::VARIANTS, &[EVENT, IGNORE]].concat();
        if let Some(wrong) = choices.answers.of(Topic::Headings).find(|one| !meanings.contains(one))
        {
            return Err(questions::not_a_choice(wrong, &meanings));
        }
        for (column, key) in self.keys.iter().enumerate() {
            let answer = choices.answers.get(Topic::Headings, key);
            let Some(answer) = answer.filter(|_| !self.known.contains(&column)) else { continue };
            self.answered.insert(column, answer.to_owned());
            if let Ok(field) = answer.parse() {
                self.table.columns.entry(field).or_insert(column);
            }
        }
        Ok(())
    }
}

fn system_of(table: &Table<Field>) -> System {
    let has_all = |all: &[&str]| all.iter().all(|names| table.find(names).is_some());
    let [order, position, status, ..] = PRETIX_NAMES.map(|(_, names)| names);
    if has_all(&["ticket", "pricelessrefunds", "oldcodehash"]) {
        System::Boxoffice
    } else if has_all(&[SLUG_NAMES, order, position, status]) {
        System::Pretix
    } else {
        System::Unknown
    }
}

/// A first name goes with a last name. Beside "Attendee name", it may be the buyer's.
fn assign_names(table: &mut Table<Field>, choices: &Choices) {
    let name = table.columns.get(&Field::Name).copied();
    if name.is_none() && table.has(Field::FirstName) {
        let last = table.find(LAST_NAME_NAMES);
        table.columns.extend(last.map(|column| (Field::Name, column)));
    } else if name != table.find("name") {
        table.columns.remove(&Field::FirstName);
    }
    let found = table.columns.get(&Field::Name).copied();
    if choices.columns.get(&Field::Name).is_some_and(|chosen| found.is_some() && *chosen != found) {
        table.columns.remove(&Field::FirstName);
    }
}

fn keys(table: &Table<Field>) -> Vec<String> {
    let mut seen = BTreeSet::new();
    let key = |(column, heading): (usize, &Arc<str>)| {
        let is_own = !heading.is_empty() && seen.insert(questions::folded(heading));
        if is_own { one_line(heading) } else { format!("column {}", column + 1) }
    };
    table.header.headings().iter().enumerate().map(key).collect()
}
