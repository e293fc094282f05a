//! How many tickets a row is, and what each of them has cost.

use std::collections::HashSet;

use boxoffice_ledger::limits::PRICE_MAX;
use boxoffice_ledger::model::orders::IMPORT_TICKETS_MAX;
use boxoffice_ledger::money::Currency;

use super::layout::{Field, Layout};
use super::questions::{self, Answers, Question, Topic};
use super::table::{self, Table};
use crate::listings::{cells, columns};
use crate::message::{Message, Reason};
use crate::sheet::{ROWS_MAX, Row};

/// The answers to [`Topic::QuantityFor`].
const ROW: &str = "row";
const ORDER: &str = "order";
/// The answers to [`Topic::PriceFor`].
const EACH: &str = "each";
const ALL: &str = "all";

pub struct Quantities<'a> {
    table: &'a Table<Field>,
    /// Their numbers add up, as those of "Adults" and "Children" do.
    columns: Vec<usize>,
    currency: Currency,
    /// The currency in the heading of the prices.
    price_unit: Option<Currency>,
    /// Whether each row is one ticket, and repeats the quantity of its order.
    is_for_order: bool,
    /// Whether a row's price is that of its whole quantity.
    is_for_all: bool,
    /// For a ticket whose row has no price.
    entered_price: Option<u64>,
    pub questions: Vec<Question>,
}

impl<'a> Quantities<'a> {
    /// # Errors
    /// If an answer is not valid, or the rows are too many tickets.
    pub fn new(
        layout: &'a Layout,
        rows: &[&Row],
        answers: &Answers,
        currency: Currency,
    ) -> Result<Self, Message> {
        let table = &layout.table;
        let heading = table.columns.get(&Field::Price).map_or("", |&at| table.header.cell(at));
        let mut found = Self {
            table,
            columns: layout.all(Field::Quantity),
            currency,
            price_unit: columns::split_unit(heading).1,
            is_for_order: false,
            is_for_all: false,
            entered_price: None,
            questions: Vec::new(),
        };
        found.ask_for_price(rows, answers)?;

        let quantity = |row: &'_ &Row| found.written(row).ok().filter(|quantity| *quantity > 1);
        let several = Vec::from_iter(rows.iter().filter_map(|row| Some((*row, quantity(row)?))));
        let group = if table.has(Field::Order) { Field::Order } else { Field::Email };
        let mut seen = HashSet::new();
        let repeated = several.iter().find(|(row, quantity)| {
            let order = table.cell(row, group);
            !order.is_empty() && !seen.insert((order, *quantity))
        });
        let priced =
            several.iter().find(|(row, _)| found.written_price(row).is_ok_and(|at| at > 0));

        let mut ask = |topic, (row, _): &(&Row, u32), field, reason, choices: [&str; 2]| {
            let message = table.message(row, field, reason);
            let question =
                Question::new(topic, several.len(), questions::choices(choices), message);
            let question = question.answered(answers)?;
            let is_second = question.answer.as_deref() == Some(choices[1]);
            found.questions.push(question);
            Ok::<_, Message>(is_second)
        };
        if let Some(row) = repeated {
            let reason = Reason::RepeatedQuantity;
            found.is_for_order =
                ask(Topic::QuantityFor, row, Field::Quantity, reason, [ROW, ORDER])?;
        }
        if let Some(row) = priced {
            let reason = Reason::PriceOfSeveral;
            found.is_for_all = ask(Topic::PriceFor, row, Field::Price, reason, [EACH, ALL])?;
        }

        let is_open = |one: &Question| one.topic == Topic::QuantityFor && one.is_open();
        found.is_for_order |= found.questions.iter().any(is_open);
        let tickets: usize = rows.iter().map(|row| found.count(row).unwrap_or(1) as usize).sum();
        if tickets > ROWS_MAX {
            return Err(Message::new(Reason::TooManyPlaces).other(ROWS_MAX));
        }
        Ok(found)
    }

    /// The number of a row's tickets.
    pub fn count(&self, row: &Row) -> Result<u32, Message> {
        let quantity = self.written(row)?;
        Ok(if self.is_for_order { quantity.min(1) } else { quantity })
    }

    /// The price of each of a row's tickets, in minor units. `nth` counts the rows of its order,
    /// from 0.
    pub fn prices(&self, row: &Row, nth: u32) -> Result<Vec<u64>, Message> {
        let (count, quantity) = (self.count(row)?, self.written(row)?);
        let is_empty = self.table.cell(row, Field::Price).is_empty();
        if let Some(price) = self.entered_price.filter(|_| is_empty) {
            return Ok(vec![price; count as usize]);
        }
        let price = self.written_price(row)?;
        let first = if self.is_for_order { nth } else { 0 };
        let own = |nth: u32| if self.is_for_all { share(price, quantity, nth) } else { price };
        Ok((first..first + count).map(own).collect())
    }

    /// A file with prices is not asked, but an answer fills its empty cells.
    fn ask_for_price(&mut self, rows: &[&Row], answers: &Answers) -> Result<(), Message> {
        let table = self.table;
        let has_prices = table.has(Field::Price);
        let mut empty = rows.iter().filter(|row| table.cell(row, Field::Price).is_empty());
        let count = empty.clone().count();
        let message = match empty.next() {
            Some(row) if has_prices => table.message(row, Field::Price, Reason::Empty),
            _ => Message::new(Reason::NoPrices),
        };
        let question = Question::new(Topic::Price, count, questions::choices([]), message);
        let answer = answers.to(&question);
        if let Some(text) = answer {
            let price = cells::price(text, self.currency).ok().filter(|price| *price <= PRICE_MAX);
            let mistake = || Message::new(Reason::NotPrice).value(text);
            self.entered_price = Some(price.ok_or_else(mistake)?);
        }
        if !has_prices || (count > 0 && answer.is_some()) {
            self.questions.push(Question { answer: answer.map(str::to_owned), ..question });
        }
        Ok(())
    }

    /// 1 if the row has no quantity.
    fn written(&self, row: &Row) -> Result<u32, Message> {
        let mut sum = None;
        for &column in &self.columns {
            let text = table::text(row, Some(column));
            if text.is_empty() {
                continue;
            }
            let number = cells::amount(text.trim_end_matches(['x', '×', ' ']), 0).ok();
            let total = number.map(|number| number.saturating_add(sum.unwrap_or(0)));
            let mistake = || {
                let message = self.table.message_at(row, Some(column), Reason::NotQuantity);
                message.other(IMPORT_TICKETS_MAX)
            };
            sum = Some(total.filter(|all| *all <= IMPORT_TICKETS_MAX as u64).ok_or_else(mistake)?);
        }
        Ok(sum.unwrap_or(1) as u32)
    }

    fn written_price(&self, row: &Row) -> Result<u64, Message> {
        let (table, currency) = (self.table, self.currency);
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
}

/// One of `count` shares that add up to `total`.
pub fn share(total: u64, count: u32, nth: u32) -> u64 {
    let count = u64::from(count.max(1));
    total / count + u64::from(u64::from(nth) % count < total % count)
}
