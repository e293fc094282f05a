//! Reads what one row says. It does not look at the other rows of its order.

use std::collections::BTreeSet;

use boxoffice_ledger::model::orders::{
    CodeHash, OLD_CODES_MAX, OLD_NUMBER_CHARS_MAX, OldKey, TicketPlace,
};
use boxoffice_ledger::model::ticket_types::TypeNumber;
use boxoffice_ledger::money::Currency;

use super::layout::{Field, Layout, System};
use super::products::{Item, Products};
use super::quantities::Quantities;
use super::questions::{Answers, Question, folded};
use super::seats::{self, SeatName, Seats};
use super::statuses::{Meaning, Status, Statuses, is_marked};
use super::table::{self, Table};
use super::{Buyer, Marks, Note, SoldTicket, Target, buyers};
use crate::listings::cells;
use crate::message::{Message, Reason};
use crate::sheet::{self, Row};

const KEY_NAMES: &str = "codekeys";

/// The fields by which a later import can know a row.
pub const IDENTITY: [Field; 8] = [
    Field::Order,
    Field::Code,
    Field::Seat,
    Field::Email,
    Field::Buyer,
    Field::Holder,
    Field::Name,
    Field::FirstName,
];

/// The further tickets of a row have its position, plus this for each.
pub const POSITION_STEP: u32 = 1_000_000;

/// The cells with which a row of sums begins, in lower case and without spaces.
const TOTAL_WORDS: &str = "total totals subtotal grandtotal sum summe gesamt gesamtsumme \
    zwischensumme totale totaal";

/// What a row without a mistake says.
pub enum Content {
    /// With the warnings that apply if it is imported.
    Paid(Vec<SoldTicket>, Vec<Message>),
    Pending(Vec<TicketPlace>),
    Cancelled,
    /// With the name of its product, and what was paid for it.
    AdmitsNobody(String, u64),
}

pub struct Reader<'a> {
    layout: &'a Layout,
    table: &'a Table<Field>,
    event: Target<'a>,
    pub statuses: Statuses,
    quantities: Quantities<'a>,
    products: Products<'a>,
    pub seats: Seats<'a>,
    pub keys: Vec<OldKey>,
}

impl<'a> Reader<'a> {
    /// # Errors
    /// If an answer is not valid, or the rows are too many tickets.
    pub fn new(
        layout: &'a Layout,
        answers: &'a Answers,
        event: Target<'a>,
        seats: Seats<'a>,
        rows: &[&'a Row],
    ) -> Result<Self, Message> {
        let (mut seated, mut standing) = (BTreeSet::new(), BTreeSet::new());
        for &row in rows {
            let item = item(layout, event, &seats, row);
            if seat_name(layout, row)[2].is_empty() || seats.area(item.section).is_some() {
                standing.insert(item);
            } else {
                seated.insert(item.product);
            }
        }
        Ok(Self {
            layout,
            table: &layout.table,
            event,
            statuses: Statuses::new(layout, rows, answers, event.are_doors_open)?,
            quantities: Quantities::new(layout, rows, answers, event.currency)?,
            products: Products::new(answers, seated, &standing, &seats)?,
            seats,
            keys: keys(&layout.table, rows)?,
        })
    }

    /// Those about products are complete once all rows are read.
    pub fn questions(self) -> impl Iterator<Item = Question> {
        let products = self.products.questions.into_values();
        self.statuses.questions.into_iter().chain(products).chain(self.quantities.questions)
    }

    pub fn is_cancelled(&self, row: &Row) -> bool {
        self.statuses.of(row).meaning == Meaning::Cancelled
    }

    /// The positions of a row's tickets, which begin with its own.
    pub fn positions(&self, row: &Row, position: u32) -> impl Iterator<Item = u32> + use<> {
        let count = self.quantities.count(row).unwrap_or(1).max(1);
        (0..count).map(move |nth| position.wrapping_add(nth * POSITION_STEP))
    }

    /// What the tickets of an unpaid row are known by, as far as that can be read. `places` are
    /// those of a pending row.
    pub fn marks(&mut self, row: &Row, position: u32, places: &[TicketPlace]) -> Vec<Marks> {
        let positions = Vec::from_iter(self.positions(row, position));
        let codes = self.codes(row, positions.len(), &mut Vec::new()).unwrap_or_default();
        let mut places = places.to_vec();
        let name = seat_name(self.layout, row);
        if places.is_empty() && !name[2].is_empty() && self.seats.area(name[0]).is_none() {
            let found = seats::listed(name, row.line, &mut self.seats).unwrap_or_default();
            places.extend(found.into_iter().map(TicketPlace::Seat));
        }
        let (buyer, name) = self.person(row, &mut Vec::new());
        let marks = |(nth, position)| Marks {
            position,
            code: codes.get(nth).or(codes.first()).and_then(|own: &Vec<_>| own.first()).copied(),
            is_code_shared: nth >= codes.len(),
            place: places.get(nth).copied(),
            email: buyer.email.clone(),
            name: name.clone(),
            buyer_name: buyer.name.clone(),
            price: None,
        };
        positions.into_iter().enumerate().map(marks).collect()
    }

    /// What stands for the order number in a file that has none: the row's code, or else its seat,
    /// or else its person. Staff see it, and it is stored, so only a seat is readable in it.
    pub fn identity(&mut self, row: &Row) -> Option<String> {
        let hashed = |text: &str| format!("#{:.16}", CodeHash::of(text).to_string());
        let code = self.table.cell(row, Field::Code);
        if !code.is_empty() {
            return Some(hashed(code));
        }
        let name = seat_name(self.layout, row);
        if !name[2].is_empty() && self.seats.area(name[0]).is_none() {
            let seat = self.seats.find(name, row.line).map(TicketPlace::Seat);
            let label = seat.map_or_else(|_| seats::written(name), |seat| self.seats.label(seat));
            let is_short = label.chars().count() <= OLD_NUMBER_CHARS_MAX;
            return Some(if is_short { label } else { hashed(&label) });
        }
        let person = [Field::Email, Field::Buyer, Field::Holder, Field::FirstName, Field::Name];
        let person = folded(&person.map(|field| self.table.cell(row, field)).join(" "));
        (!person.is_empty()).then(|| hashed(&person))
    }

    /// `nth` counts the rows of the order, from 0.
    ///
    /// # Errors
    /// The row's first mistake. Cells that its status makes irrelevant are not read.
    pub fn content(&mut self, row: &Row, position: u32, nth: u32) -> Result<Content, Message> {
        let table = self.table;
        let status @ Status { meaning, .. } = self.statuses.of(row);
        if meaning == Meaning::Cancelled || self.quantities.count(row)? == 0 {
            return Ok(Content::Cancelled);
        }
        let places = self.places(row, self.quantities.count(row)? as usize)?;
        if places.is_empty() {
            let prices = self.quantities.prices(row, nth).unwrap_or_default();
            let paid = if meaning == Meaning::Pending { 0 } else { prices.iter().sum() };
            let item = item(self.layout, self.event, &self.seats, row);
            return Ok(Content::AdmitsNobody(self.products.name(item), paid));
        }
        if meaning == Meaning::Pending || is_marked(table.cell(row, Field::Blocked)) {
            return Ok(Content::Pending(places));
        }

        let mut warnings = Vec::new();
        let first = self.ticket(row, status, places[0], &mut warnings);
        let prices = self.quantities.prices(row, nth)?;
        let mut codes = self.codes(row, places.len(), &mut warnings)?.into_iter();
        let mut tickets = Vec::<SoldTicket>::new();
        for ((position, place), price) in self.positions(row, position).zip(places).zip(prices) {
            let own = codes.next();
            let shared =
                tickets.first().filter(|_| own.is_none()).and_then(|one| one.codes.first());
            let (codes, shared_code) = (own.unwrap_or_default(), shared.copied());
            tickets.push(SoldTicket {
                position,
                place,
                price,
                codes,
                shared_code,
                ..first.clone()
            });
        }
        Ok(Content::Paid(tickets, warnings))
    }

    /// What all tickets of a row have in common.
    fn ticket(
        &self,
        row: &Row,
        status: Status,
        place: TicketPlace,
        warnings: &mut Vec<Message>,
    ) -> SoldTicket {
        let table = self.table;
        // The scan of a season card may be that of an earlier date.
        if status.scan.is_some() && !self.event.are_doors_open {
            warnings.push(Message::new(Reason::CheckedIn).at(row.line));
        }
        if table.cell(row, Field::Status).eq_ignore_ascii_case("offered") {
            warnings.push(Message::new(Reason::Offered).at(row.line));
        }
        let (buyer, name) = self.person(row, warnings);
        SoldTicket {
            line: row.line,
            position: 0,
            buyer,
            is_address_inherited: false,
            name,
            place,
            price: 0,
            is_unpaid: status.meaning == Meaning::PaysLater,
            ticket_type: self.ticket_type(row, warnings),
            codes: Vec::new(),
            shared_code: None,
            scan: status.scan.filter(|_| self.event.are_doors_open),
        }
    }

    /// The buyer, and the name on the ticket.
    fn person(&self, row: &Row, warnings: &mut Vec<Message>) -> (Buyer, String) {
        let table = self.table;
        let person = if table.has(Field::Holder) { Field::Holder } else { Field::Buyer };
        let fields = [Field::Email, Field::Language];
        let [first, name] = [Field::FirstName, Field::Name].map(|field| table.cell(row, field));
        let buyer = buyers::read(table, row, table.cell(row, person), fields, warnings);
        (buyer, buyers::name(&buyers::full_name(first, name), row, warnings))
    }

    /// One for each of the row's `count` tickets; none if it admits nobody.
    fn places(&mut self, row: &Row, count: usize) -> Result<Vec<TicketPlace>, Message> {
        let name @ [section, row_name, number] = seat_name(self.layout, row);
        // Some systems number the places of an area.
        if self.seats.area(section).is_none() {
            if !number.is_empty() && count == 1 {
                return Ok(vec![TicketPlace::Seat(self.seats.find(name, row.line)?)]);
            }
            if !number.is_empty() {
                let found = seats::listed(name, row.line, &mut self.seats)?;
                if found.len() != count {
                    return Err(self.table.message(row, Field::Quantity, Reason::NotOneTicket));
                }
                return Ok(found.into_iter().map(TicketPlace::Seat).collect());
            }
            if !row_name.is_empty() {
                return Err(Message::new(Reason::NoSeat).at(row.line));
            }
        }

        let item = item(self.layout, self.event, &self.seats, row);
        let area = self.products.admit(item, row.line, &self.seats)?;
        Ok(area.map_or_else(Vec::new, |area| vec![TicketPlace::Area(area); count]))
    }

    fn ticket_type(&self, row: &Row, warnings: &mut Vec<Message>) -> Option<TypeNumber> {
        let names = [Field::TicketType, Field::Variation, Field::Product]
            .map(|field| self.table.cell(row, field));
        let found = names.into_iter().find_map(|name| type_named(self.event, name));
        if found.is_none() && !names[0].is_empty() {
            warnings.push(self.table.message(row, Field::TicketType, Reason::UnknownTicketType));
        }
        found
    }

    /// The codes of the first ticket, or of each if the cell lists one for each of `count`.
    fn codes(
        &self,
        row: &Row,
        count: usize,
        warnings: &mut Vec<Message>,
    ) -> Result<Vec<Vec<CodeHash>>, Message> {
        let cell = self.table.cell(row, Field::Code);
        let parts = cell.split([',', ';', '|', ' ', '\n']).filter(|part| !part.is_empty());
        if count > 1 && !is_mangled(cell) && parts.clone().count() == count {
            return Ok(parts.map(|code| vec![CodeHash::of(code)]).collect());
        }
        Ok(vec![self.codes_of_ticket(row, warnings)?])
    }

    /// Of too many codes, the row's own is kept, and then the first of the older ones.
    fn codes_of_ticket(
        &self,
        row: &Row,
        warnings: &mut Vec<Message>,
    ) -> Result<Vec<CodeHash>, Message> {
        let code = table::whole(self.table.cell(row, Field::Code));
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

/// A variation that is a ticket type, such as "Reduced", says nothing about the place. Where a
/// system has no products, its ticket types are those, and one may be a T-shirt.
fn item<'r>(layout: &Layout, event: Target<'_>, seats: &Seats<'_>, row: &'r Row) -> Item<'r> {
    let cell = |field| layout.table.cell(row, field);
    let is_type = |name| type_named(event, name).is_some() && seats.area(name).is_none();
    let unless_type = |name| if is_type(name) { "" } else { name };
    let has_products = layout.table.has(Field::Product) || layout.system != System::Unknown;
    let product = if has_products { Field::Product } else { Field::TicketType };
    Item {
        product: cell(product),
        variation: unless_type(cell(Field::Variation)),
        section: seat_name(layout, row)[0],
        is_add_on: is_marked(cell(Field::AddOn)),
        is_ticket_type: is_type(cell(product)),
    }
}

fn type_named(event: Target<'_>, name: &str) -> Option<TypeNumber> {
    let types = || event.ticket_types.iter().map(|one| one.name.as_str());
    let lower = |text: &str| text.to_lowercase();
    let exact = types().position(|known| known == name);
    TypeNumber::at(exact.or_else(|| types().position(|known| lower(known) == lower(name)))?)
}

/// Removes the rows that only add up others: they say so, or are the last and have the sum of the
/// prices.
pub fn take_totals(layout: &Layout, rows: &mut Vec<Row>, currency: Currency) -> Vec<Note> {
    let table = &layout.table;
    let price = |row: &Row| cells::price(table.cell(row, Field::Price), currency).ok();
    let sum_line = rows.split_last().and_then(|(last, others)| {
        let sum = others.iter().filter_map(price).fold(0, u64::saturating_add);
        let has_number = table.cell(last, Field::Order).contains(|one: char| one.is_ascii_digit());
        let is_sparse = others.len() > 1 && others.iter().all(|row| row.filled() > last.filled());
        (is_sparse && !has_number && sum > 0 && price(last) == Some(sum)).then_some(last.line)
    });
    let is_total = |row: &mut Row| {
        let says_total = || {
            let first = row.cells().find(|cell| !cell.is_empty()).unwrap_or_default();
            let word: String = sheet::words(first).collect();
            TOTAL_WORDS.split(' ').any(|known| known == word)
        };
        let is_empty = |field| table.cell(row, field).is_empty();
        let is_anonymous = [Field::Code, Field::Seat, Field::Email].into_iter().all(|field| {
            let is_first = table.columns.get(&field) == Some(&0);
            is_empty(field) || (is_first && says_total())
        });
        is_anonymous && (Some(row.line) == sum_line || says_total())
    };
    let note =
        |row: Row| Note { order: String::new(), message: Message::new(Reason::Total).at(row.line) };
    rows.extract_if(.., is_total).map(note).collect()
}

/// The keys that any of the rows has, ascending.
fn keys(table: &Table<Field>, rows: &[&Row]) -> Result<Vec<OldKey>, Message> {
    let column = table.find(KEY_NAMES);
    let mut keys = BTreeSet::new();
    for row in rows {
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

/// The seat of a row, from its three columns, or else from one cell: "Stalls, Row 3, Seat 5" as in
/// pretix, or our label "Stalls-3-5".
fn seat_name<'a>(Layout { table, label_column, .. }: &Layout, row: &'a Row) -> SeatName<'a> {
    let name @ [section, row_name, number] =
        [Field::Section, Field::Row, Field::Seat].map(|field| seats::part(table.cell(row, field)));
    let label = match number {
        "" => seats::part(table::text(row, *label_column)),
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
