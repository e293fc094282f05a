//! Some systems list a refund as a further row with a negative amount. Such a credit cancels the
//! row that has its amount, and its code or else its seat and person. Any other negative row may be
//! a discount or a part of a price, so it stays, and is refused for its price.

use std::collections::{BTreeSet, HashMap};

use boxoffice_ledger::money::Currency;

use super::Note;
use super::layout::{Field, Layout};
use super::questions::folded;
use crate::listings::cells;
use crate::message::{Message, Reason};
use crate::sheet::Row;

/// The signs of a negative amount, as in "-38" and "(38.00)".
const NEGATIVE: [char; 4] = ['-', '−', '(', ')'];

#[derive(Default)]
pub struct Credits {
    /// The lines of the rows that a credit has cancelled.
    pub cancelled: BTreeSet<u64>,
    pub notes: Vec<Note>,
}

/// Removes the credits that have cancelled a row.
pub fn take(layout: &Layout, rows: &mut Vec<Row>, currency: Currency) -> Credits {
    let table = &layout.table;
    let is_credit = |row: &Row| {
        [Field::Price, Field::Quantity].into_iter().any(|field| {
            let before_digits =
                table.cell(row, field).split(|one: char| one.is_ascii_digit()).next();
            before_digits.is_some_and(|text| text.contains(NEGATIVE))
        })
    };
    let key = |row: &Row| {
        let unsigned = |field| table.cell(row, field).replace(NEGATIVE, "");
        let price = cells::price(unsigned(Field::Price).trim(), currency).ok()?;
        let place = [Field::Section, Field::Row, Field::Seat, Field::Email, Field::Name];
        let ticket = match [Field::Code, Field::Seat].map(|field| table.cell(row, field)) {
            ["", ""] => return None,
            ["", _] => folded(&place.map(|field| table.cell(row, field)).join("|")),
            [code, _] => code.to_owned(),
        };
        Some((ticket, price, unsigned(Field::Quantity)))
    };

    let mut credits = HashMap::<_, Vec<&Row>>::new();
    for row in rows.iter().rev().filter(|row| is_credit(row)) {
        let Some(key) = key(row) else { continue };
        credits.entry(key).or_default().push(row);
    }
    let mut found = Credits::default();
    if credits.is_empty() {
        return found;
    }
    for row in rows.iter().filter(|row| !is_credit(row)) {
        let Some(credit) = key(row).and_then(|key| credits.get_mut(&key)?.pop()) else { continue };
        found.cancelled.insert(row.line);
        let message = Message::new(Reason::Credit).at(credit.line).other(row.line);
        found.notes.push(Note { order: String::new(), message });
    }
    let used = BTreeSet::from_iter(found.notes.iter().filter_map(|note| note.message.line));
    rows.retain(|row| !used.contains(&row.line));
    found
}
