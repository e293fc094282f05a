//! Joins rows into orders. A mistake in one row leaves out all paid rows of its order. Its
//! cancelled and pending rows still count, so that a mistake neither keeps a cancelled ticket valid
//! nor puts a reserved seat on sale.

use std::collections::{BTreeMap, BTreeSet, HashMap};

use boxoffice_ledger::limits::PRICE_MAX;
use boxoffice_ledger::model::orders::{
    CodeHash, IMPORT_TICKETS_MAX, OLD_NUMBER_CHARS_MAX, TicketPlace,
};

use super::layout::{Field, Layout, System};
use super::quantities::share;
use super::rows::{self, Content, POSITION_STEP, Reader};
use super::table::{Table, whole};
use super::{Note, SoldOrder, SoldTicket};
use crate::message::{Message, Reason};
use crate::sheet::Row;
use crate::text::one_line;

/// A row of the event, with the mistake that it is known to have.
type Chosen<'a> = (&'a Row, Option<Message>);

/// What only one paid ticket can have.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum Claim {
    Seat(TicketPlace),
    Code(CodeHash),
}

/// A row with its position. It has no content if it has a mistake, or if another row has the same
/// position.
type Positioned<'a> = (u32, &'a Row, Option<Content>);

/// See [`Orders`](super::Orders).
pub struct Joined {
    pub orders: Vec<SoldOrder>,
    pub skipped: Vec<Note>,
    pub warnings: Vec<Note>,
}

struct Joiner<'a, 'r> {
    table: &'a Table<Field>,
    system: System,
    reader: &'r mut Reader<'a>,
    /// The line of the ticket that has each.
    claims: BTreeMap<Claim, u64>,
    mistakes: Vec<Note>,
    /// The rows that rightly give no ticket.
    others: Vec<Note>,
    warnings: Vec<Note>,
}

pub fn join<'a>(layout: &'a Layout, reader: &mut Reader<'a>, rows: &[Chosen<'_>]) -> Joined {
    let (table, system, claims) = (&layout.table, layout.system, BTreeMap::new());
    let [mistakes, others, warnings] = Default::default();
    let mut joiner = Joiner { table, system, reader, claims, mistakes, others, warnings };
    let groups = joiner.group(rows);
    let orders =
        Vec::from_iter(groups.into_iter().map(|(number, rows)| joiner.order(number, &rows)));

    let Joiner { reader, mut mistakes, mut others, mut warnings, .. } = joiner;
    for notes in [&mut mistakes, &mut others, &mut warnings] {
        notes.sort_by_key(|note| note.message.line);
    }
    let tickets = orders.iter().flat_map(|order| &order.paid);
    let without_code =
        tickets.filter(|one| one.codes.is_empty() && one.shared_code.is_none()).count();
    let no_codes = (without_code > 0).then(|| Message::new(Reason::NoCodes).other(without_code));
    let no_names = layout.may_hide_names().then(|| Message::new(Reason::NoNames));
    let general = table.warnings.iter().cloned().chain(reader.seats.warnings());
    let general = general.chain(no_codes).chain(no_names);
    let warnings = notes("", general).chain(warnings).collect();
    Joined { orders, skipped: mistakes.into_iter().chain(others).collect(), warnings }
}

impl Joiner<'_, '_> {
    /// The rows of each order number, in the order of the file. Rows without a usable number are
    /// left out.
    fn group<'r, 'c>(&mut self, rows: &'c [Chosen<'r>]) -> Vec<(String, Vec<&'c Chosen<'r>>)> {
        let mut groups = Vec::<(String, Vec<_>)>::new();
        let mut indexes = HashMap::new();
        for chosen @ (row, _) in rows {
            let has_numbers = self.table.has(Field::Order);
            let number = if has_numbers {
                one_line(self.table.cell(row, Field::Order))
            } else {
                self.reader.identity(row).unwrap_or_default()
            };
            let message = |reason| self.table.message(row, Field::Order, reason);
            let mistake = match number.chars().count() {
                0 if has_numbers => Some(message(Reason::Empty)),
                0 => Some(message(Reason::Unidentified)),
                count if count > OLD_NUMBER_CHARS_MAX => {
                    Some(message(Reason::LongOrderNumber).other(OLD_NUMBER_CHARS_MAX))
                }
                _ => rows::is_mangled(&number).then(|| message(Reason::Mangled)),
            };
            if let Some(message) = mistake {
                self.mistakes.push(Note { order: message.value.clone(), message });
                continue;
            }
            let index = *indexes.entry(number).or_insert_with_key(|number| {
                groups.push((number.clone(), Vec::new()));
                groups.len() - 1
            });
            groups[index].1.push(chosen);
        }
        // A seat that was sold again has a cancelled row too, in any line.
        if !self.table.has(Field::Order) {
            for (_, rows) in &mut groups {
                rows.sort_by_key(|(row, _)| self.reader.is_cancelled(row));
            }
        }
        groups
    }

    fn order(&mut self, number: String, rows: &[&Chosen<'_>]) -> SoldOrder {
        let (line, has_positions) = (rows[0].0.line, self.has_positions());
        let mut order = SoldOrder { number, line, has_positions, ..SoldOrder::default() };
        let [mut mistakes, mut others, mut warnings]: [Vec<Message>; 3] = Default::default();
        let mut paid_rows = Vec::new();
        let mut contents = self.contents(rows, &mut mistakes);
        self.add_extras(&mut contents);
        for (position, row, content) in contents {
            let note = |reason| Message::new(reason).at(row.line);
            match content {
                Some(Content::Paid(mut tickets, mut own)) => {
                    paid_rows.extend(tickets.iter().map(|_| row));
                    order.paid.append(&mut tickets);
                    warnings.append(&mut own);
                }
                Some(Content::Pending(mut places)) => {
                    order.unpaid.extend(self.reader.marks(row, position, &places));
                    others.push(note(Reason::Pending).value(&self.reader.seats.label(places[0])));
                    order.pending.append(&mut places);
                }
                Some(Content::Cancelled) => {
                    order.unpaid.extend(self.reader.marks(row, position, &[]));
                    others.push(note(Reason::Cancelled));
                }
                // If an earlier import has made a ticket of it, that counts as missing.
                Some(Content::AdmitsNobody(product, _)) => {
                    others.push(note(Reason::AdmitsNobody).value(&product));
                }
                None => order.left_out.extend(self.reader.positions(row, position)),
            }
        }
        if self.system == System::Boxoffice {
            share_repeated_codes(&mut order.paid);
        }
        order.pending.sort_unstable();
        order.pending.dedup_by(|left, right| left == right && matches!(left, TicketPlace::Seat(_)));

        // A command counts a pending row twice: as a position and as a place.
        if order.paid.len() + order.unpaid.len() + order.pending.len() > IMPORT_TICKETS_MAX {
            let most = IMPORT_TICKETS_MAX / if order.pending.is_empty() { 1 } else { 2 };
            mistakes.push(Message::new(Reason::LargeOrder).at(order.line).other(most));
            others.retain(|message| message.reason != Reason::Pending);
            order.pending.clear();
            let surplus = order.unpaid.drain(order.unpaid.len().min(IMPORT_TICKETS_MAX)..);
            order.left_out.extend(surplus.map(|row| row.position));
        }
        if mistakes.is_empty() {
            mistakes = self.claim(&order.paid);
        }
        if mistakes.is_empty() {
            self.complete_buyers(&mut order.paid, &paid_rows);
            // The rows of an order repeat its address.
            warnings.dedup_by(|left, right| {
                left.reason == Reason::NotEmail && left.value == right.value
            });
            self.warnings.extend(notes(&order.number, warnings));
        } else {
            order.left_out.extend(order.paid.drain(..).map(|ticket| ticket.position));
        }

        order.left_out.sort_unstable();
        order.paid.shrink_to_fit();
        self.mistakes.extend(notes(&order.number, mistakes));
        self.others.extend(notes(&order.number, others));
        order
    }

    /// Without an order number, a position would be the number of a line.
    fn has_positions(&self) -> bool {
        self.table.has(Field::Position) && self.table.has(Field::Order)
    }

    /// Each position of an order once, ascending.
    fn contents<'r>(
        &mut self,
        rows: &[&Chosen<'r>],
        mistakes: &mut Vec<Message>,
    ) -> Vec<Positioned<'r>> {
        let (table, has_positions) = (self.table, self.has_positions());
        let has_quantity = rows.iter().any(|(row, _)| self.reader.positions(row, 0).count() > 1);
        let mut contents = BTreeMap::<u32, (&Row, Option<Content>)>::new();
        for (nth, &&(row, ref mistake)) in (0..).zip(rows) {
            let written = whole(table.cell(row, Field::Position)).parse().ok();
            let written = written.filter(|position| !has_quantity || *position < POSITION_STEP);
            let Some(position) = (if has_positions { written } else { Some(nth + 1) }) else {
                mistakes.push(table.unreadable(row, Field::Position, Reason::NotPosition));
                continue;
            };
            if let Some((first, content)) = contents.get_mut(&position) {
                let repeated = table.message(row, Field::Position, Reason::RepeatedPosition);
                mistakes.push(repeated.other(first.line));
                *content = None;
                continue;
            }
            let content =
                mistake.clone().map_or_else(|| self.reader.content(row, position, nth), Err);
            contents.insert(position, (row, content.map_err(|error| mistakes.push(error)).ok()));
        }
        contents.into_iter().map(|(position, (row, content))| (position, row, content)).collect()
    }

    /// A product and its add-ons are paid for together. So the price of those that admit nobody
    /// goes to the product's tickets, or to the add-ons' if the product is a mere package.
    fn add_extras(&self, contents: &mut [Positioned<'_>]) {
        let mut families = BTreeMap::<u32, (u64, Vec<(u32, &mut SoldTicket)>)>::new();
        for (position, row, content) in contents {
            let parent =
                whole(self.table.cell(row, Field::AddOn)).parse().ok().filter(|at| *at > 0);
            let (extra, tickets) = families.entry(parent.unwrap_or(*position)).or_default();
            match content {
                Some(Content::AdmitsNobody(_, paid)) => *extra = extra.saturating_add(*paid),
                Some(Content::Paid(own, _)) => {
                    tickets.extend(own.iter_mut().map(|ticket| (*position, ticket)));
                }
                _ => (),
            }
        }
        for (parent, (extra, mut tickets)) in families {
            if tickets.iter().any(|(position, _)| *position == parent) {
                tickets.retain(|(position, _)| *position == parent);
            }
            let count = tickets.len() as u32;
            for (nth, (_, ticket)) in (0..).zip(tickets) {
                ticket.price = ticket.price.saturating_add(share(extra, count, nth)).min(PRICE_MAX);
            }
        }
    }

    /// Gives an order's tickets their seats and codes. If other tickets have any, they get none,
    /// and the mistakes are returned.
    fn claim(&mut self, tickets: &[SoldTicket]) -> Vec<Message> {
        let mut own = BTreeMap::new();
        let mut mistakes = Vec::new();
        for ticket in tickets {
            let seat = matches!(ticket.place, TicketPlace::Seat(_)).then_some(ticket.place);
            let codes = ticket.codes.iter().copied().map(Claim::Code);
            for claim in seat.map(Claim::Seat).into_iter().chain(codes) {
                if let Some(line) = self.claims.get(&claim).or_else(|| own.get(&claim)) {
                    let is_seat = matches!(claim, Claim::Seat(_));
                    let reason = if is_seat { Reason::RepeatedSeat } else { Reason::RepeatedCode };
                    let label = self.reader.seats.label(ticket.place);
                    mistakes.push(Message::new(reason).at(ticket.line).value(&label).other(line));
                    break;
                }
                own.insert(claim, ticket.line);
            }
        }
        if mistakes.is_empty() {
            self.claims.extend(own);
        }
        mistakes
    }

    /// Fills in what only some rows of an order say about a buyer. Holders do not inherit an
    /// address: the order's other tickets may be somebody else's.
    fn complete_buyers(&self, tickets: &mut [SoldTicket], rows: &[&Row]) {
        let mut addresses = tickets.iter().map(|ticket| &ticket.buyer.email);
        let inherited = addresses.find(|email| !email.is_empty()).cloned();
        if let Some(email) = inherited.filter(|_| !self.table.has(Field::Holder)) {
            for (ticket, row) in tickets.iter_mut().zip(rows) {
                if self.table.cell(row, Field::Email).is_empty() {
                    ticket.buyer.email.clone_from(&email);
                    ticket.is_address_inherited = true;
                }
            }
        }

        let mut names = BTreeMap::new();
        let mut languages = BTreeMap::new();
        let of_buyers = tickets.iter().map(|ticket| (ticket, &ticket.buyer.name));
        let on_tickets = tickets.iter().map(|ticket| (ticket, &ticket.name));
        for (SoldTicket { buyer, .. }, name) in of_buyers.chain(on_tickets) {
            if !name.is_empty() {
                names.entry(buyer.email.clone()).or_insert_with(|| name.clone());
            }
            if let Some(language) = buyer.language {
                languages.entry(buyer.email.clone()).or_insert(language);
            }
        }
        for SoldTicket { buyer, .. } in tickets {
            if buyer.name.is_empty() {
                buyer.name = names.get(&buyer.email).cloned().unwrap_or_default();
            }
            buyer.language = buyer.language.or_else(|| languages.get(&buyer.email).copied());
        }
    }
}

/// Our export has the hash of a shared code in the row of each ticket that it admits.
fn share_repeated_codes(tickets: &mut [SoldTicket]) {
    let mut seen = BTreeSet::new();
    for ticket in tickets {
        if let Some(at) = ticket.codes.iter().position(|code| seen.contains(code)) {
            ticket.shared_code = Some(ticket.codes.remove(at));
        }
        seen.extend(ticket.codes.iter().copied());
    }
}

fn notes(order: &str, messages: impl IntoIterator<Item = Message>) -> impl Iterator<Item = Note> {
    messages.into_iter().map(move |message| Note { order: order.to_owned(), message })
}
