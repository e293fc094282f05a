//! Judges the columns that no field has by their content, and asks about those that may change who
//! gets in: an event, a status, a product, a quantity, a place or a code. `starts` finds the dates.

use std::collections::{HashMap, HashSet};

use jiff::tz::TimeZone;

use super::dates;
use super::events::Names;
use super::layout::{EVENT, Field, IGNORE, Layout, System};
use super::questions::{self, Question, Topic, folded};
use super::seats::{self, Seats};
use super::starts::has_stem;
use super::statuses::{self, ANY, Meaning};
use super::table;
use crate::listings::cells;
use crate::message::{Message, Reason};
use crate::sheet::Row;

/// The most values of a column that can be a status or a product.
const FEW: usize = 12;
/// The most characters of such a value.
const VALUE_CHARS_MAX: usize = 60;
/// The filled cells by which a column's kind is judged.
const SAMPLE_CELLS: usize = 500;
/// Most rows with several tickets have no more. A column without such a number has ages or ids.
const COMMON_QUANTITY_MAX: u64 = 20;
const EXAMPLES_MAX: usize = 4;

/// Stems in the heading of a status. See [`has_stem`].
const STATUS_STEMS: &str = "status statut état etat estado stato";
/// The same for a column that has "yes" for a ticket that admits.
const VALID_STEMS: &str = "paid bezahlt valid gültig activ aktiv";
/// The same for a quantity.
const QUANTITY_STEMS: &str = "quant qty anzahl menge cantidad aantal";
const AFFIRMATIONS: [&str; 7] = ["1", "x", "yes", "ja", "oui", "true", "wahr"];

struct Judge<'a> {
    layout: &'a Layout,
    rows: &'a [&'a Row],
    seats: &'a Seats<'a>,
    names: &'a Names<'a>,
    has_standing_rows: bool,
    /// Whether a column has a status in words that we know, or staff have said that none has one.
    /// In a file with other words, a second status would look like any other column.
    has_status: bool,
}

/// What a column has.
struct Content<'a> {
    column: usize,
    heading: &'a str,
    /// Filled cells from all over the file.
    sample: Vec<&'a str>,
    /// Its different values, as [`statuses::value`] gives them. Empty if there are many.
    values: Vec<String>,
}

/// A question for each column that staff have explained, or must explain. `used` are the columns
/// that tell events apart.
pub fn questions(
    layout: &Layout,
    rows: &[&Row],
    seats: &Seats<'_>,
    names: &Names<'_>,
    used: &[usize],
) -> Vec<Question> {
    let table = &layout.table;
    let is_unread = |column: &usize| {
        let is_free = !layout.known.contains(column) && !used.contains(column);
        layout.answered.contains_key(column) || (is_free && layout.system == System::Unknown)
    };
    let unread = Vec::from_iter((0..table.header.width()).filter(is_unread));
    let is_status = |column: &usize| {
        has_stem(&layout.keys[*column], STATUS_STEMS)
            && !statuses::ends_tickets(&layout.keys[*column])
            && layout.answered.get(column).is_none_or(|answer| answer != IGNORE)
    };
    let is_known = |column: usize| {
        let texts = HashSet::<_>::from_iter(rows.iter().map(|row| table::text(row, Some(column))));
        texts.into_iter().any(|text| statuses::known(text).is_some())
    };
    let own = table.columns.get(&Field::Status).filter(|own| layout.known.contains(own)).copied();
    let has_none = own.is_none() && layout.settled.contains(&Field::Status);
    let has_status =
        has_none || own.into_iter().chain(unread.iter().copied().filter(is_status)).any(is_known);
    let is_standing = |row: &&Row| {
        let cells = [table.cell(row, Field::Seat), table::text(row, layout.label_column)];
        cells.into_iter().all(|cell| seats::part(cell).is_empty())
            || seats.area(table.cell(row, Field::Section)).is_some()
    };
    let has_standing_rows = rows.iter().any(is_standing);
    let judge = Judge { layout, rows, seats, names, has_standing_rows, has_status };
    unread.into_iter().filter_map(|column| judge.question(column)).collect()
}

impl Judge<'_> {
    fn question(&self, column: usize) -> Option<Question> {
        let content = Content::new(self.layout, self.rows, column);
        let answer = self.layout.answered.get(&column).map(String::as_str);
        let event = content.sample.iter().any(|cell| self.names.is_other(cell)).then_some(EVENT);
        let fields = self.suspicions(&content).into_iter().map(<&str>::from);
        let mut meanings = Vec::from_iter(event.into_iter().chain(fields));
        if meanings.is_empty() && answer.is_none_or(|answer| answer == IGNORE) {
            return None;
        }

        let others = [
            (Field::Name, content.has_words()),
            (Field::Order, content.most(|cell| !cell.contains('@') && has_digit(cell))),
            (
                Field::Price,
                content.most(|cell| cell.len() < 10 && cells::split_price(cell).is_ok()),
            ),
        ];
        let others = others.into_iter().filter(|&(field, fits)| fits && self.lacks(field, column));
        let event = content.has_words().then_some(EVENT);
        meanings.extend(others.map(|(field, _)| <&str>::from(field)).chain(event));
        meanings.extend(answer.filter(|answer| *answer != IGNORE).into_iter().chain([IGNORE]));
        let mut seen = HashSet::new();
        meanings.retain(|meaning| seen.insert(*meaning));

        let mut seen = HashSet::new();
        let examples = content.sample.iter().filter(|cell| seen.insert(**cell)).take(EXAMPLES_MAX);
        let examples = Vec::from_iter(examples.map(|cell| format!("{cell:.VALUE_CHARS_MAX$}")));
        let message = Message::new(Reason::UnreadColumn).value(content.heading);
        let message = message.other(crate::text::one_line(&examples.join(", ")));
        Some(Question {
            key: content.heading.to_owned(),
            answer: answer.map(str::to_owned),
            ..Question::new(Topic::Headings, self.rows.len(), questions::choices(meanings), message)
        })
    }

    /// The fields that a column may have, and without which other people would get in.
    fn suspicions(&self, content: &Content<'_>) -> Vec<Field> {
        let Self { layout, seats, .. } = self;
        let lacks = |field| self.lacks(field, content.column);
        let lacks_seats = !layout.settled.contains(&Field::Seat) && layout.label_column.is_none();
        let is_number = |cell: &str| is_amount(cell) || is_date(cell);
        let is_seat = |cell: &str| !is_number(cell) && seats.may_be_seat(cell);
        let is_place = |cell: &&str| seats.area(cell).is_some() || seats.has_section(cell);
        let has_places = seats.plan.areas.len() + seats.plan.sections.len() > 1;
        let is_id = |least| {
            content.most(|cell| {
                cell.len() >= least
                    && !cell.contains([' ', '@'])
                    && !cell.starts_with('+')
                    && !is_number(cell)
            }) && content.sample.iter().any(|cell| has_digit(cell))
        };
        let is_distinct =
            || 2 * HashSet::<_>::from_iter(&content.sample).len() > content.sample.len();

        let fits = |field| match field {
            Field::Status => self.may_be_status(content),
            Field::Quantity => !layout.settled.contains(&field) && self.may_be_quantity(content),
            _ if !lacks(field) => false,
            Field::Product => lacks(Field::TicketType) && self.may_be_product(content),
            Field::Section => has_places && content.sample.iter().any(is_place),
            Field::Row => lacks_seats && content.most(|cell| seats.has_row(cell)),
            Field::Seat => lacks_seats && content.most(is_seat),
            Field::Code => lacks(Field::OldCodeHash) && is_id(5) && is_distinct(),
            Field::Order => is_id(3),
            // A file whose headings are all unknown would lose its buyers.
            Field::Email => {
                !layout.settled.contains(&Field::Order) && content.most(|cell| cell.contains('@'))
            }
            _ => false,
        };
        let fields = [
            Field::Status,
            Field::Product,
            Field::Quantity,
            Field::Section,
            Field::Row,
            Field::Seat,
            Field::Code,
            Field::Order,
            Field::Email,
        ];
        fields.into_iter().filter(|field| !content.sample.is_empty() && fits(*field)).collect()
    }

    /// Whether no other column has a field, and staff have not said that it has none.
    fn lacks(&self, field: Field, column: usize) -> bool {
        !self.layout.settled.contains(&field)
            && self.layout.table.columns.get(&field).is_none_or(|own| *own == column)
    }

    fn may_be_status(&self, content: &Content<'_>) -> bool {
        let Content { heading, values, .. } = content;
        let any = |fits: &dyn Fn(&str) -> bool| values.iter().any(|value| fits(value));
        let has_any = any(&|value| value == ANY);
        let is_valid = |value: &str| {
            statuses::known(value) == Some(Meaning::Paid) || AFFIRMATIONS.contains(&&*folded(value))
        };
        let has_amounts =
            || content.most(|cell| cell.len() > 1 && !is_date(cell) && has_digit(cell));

        let ends = |value: &str| match statuses::known(value) {
            Some(meaning) => meaning != Meaning::Paid,
            None => values.len() > 1 && content.has_words() && statuses::ends_tickets(value),
        };

        if any(&ends) {
            true
        } else if statuses::ends_tickets(heading) {
            content.sample.iter().any(|cell| statuses::is_marked(&statuses::value(cell)))
        } else if has_stem(heading, STATUS_STEMS) {
            values.is_empty() || any(&|value| !is_valid(value))
        } else if has_stem(heading, VALID_STEMS) && !has_any && !has_amounts() {
            any(&|value| !is_valid(value))
        } else if self.has_status || values.len() < 2 {
            false
        } else if has_any {
            // A date that only some rows have, such as that of a refund.
            any(&str::is_empty) && content.most(is_date)
        } else {
            content.has_words() || values.iter().all(|value| value.len() <= 1) && !has_amounts()
        }
    }

    /// Products have their own prices. Means of payment and the like do not.
    fn may_be_product(&self, content: &Content<'_>) -> bool {
        let table = &self.layout.table;
        if !self.has_standing_rows || !content.has_words() || content.values.len() < 2 {
            return false;
        }
        let pair = |row| (table::text(row, Some(content.column)), table.cell(row, Field::Price));
        let pairs = HashSet::<_>::from_iter(self.rows.iter().copied().map(pair));
        let values = HashSet::<_>::from_iter(pairs.iter().map(|(value, _)| value)).len();
        let prices = HashSet::<_>::from_iter(pairs.iter().map(|(_, price)| price)).len();
        let has_own_prices = prices > 1 && (pairs.len() == values || pairs.len() == prices);
        has_own_prices || !table.has(Field::Price) || !self.layout.all(Field::Quantity).is_empty()
    }

    fn may_be_quantity(&self, content: &Content<'_>) -> bool {
        let is_named = has_stem(content.heading, QUANTITY_STEMS);
        let number = |cell: &str| {
            let is_plain = cell.len() <= 3 && cell.bytes().all(|byte| byte.is_ascii_digit());
            cells::amount(cell, 0).ok().filter(|_| is_named || is_plain)
        };
        let most = if is_named { u64::MAX } else { COMMON_QUANTITY_MAX };
        let mut all = self.rows.iter().map(|row| table::text(row, Some(content.column)));
        (self.has_standing_rows || is_named)
            && content.most(|cell| number(cell).is_some())
            && all.any(|cell| number(cell).is_some_and(|number| (2..=most).contains(&number)))
            && !content.counts_rows()
    }
}

impl<'a> Content<'a> {
    fn new(layout: &'a Layout, rows: &[&'a Row], column: usize) -> Self {
        let cells = || rows.iter().map(|&row| table::text(row, Some(column)));
        let filled = || cells().filter(|cell| !cell.is_empty());
        let step = filled().count().div_ceil(SAMPLE_CELLS).max(1);

        let mut texts = HashSet::new();
        let mut values = HashMap::new();
        for cell in cells().filter(|cell| texts.insert(*cell)) {
            let value = statuses::value(cell);
            values.entry(folded(&value)).or_insert(value);
            if values.len() > FEW {
                values.clear();
                break;
            }
        }
        Self {
            column,
            heading: &layout.keys[column],
            sample: filled().step_by(step).collect(),
            values: values.into_values().collect(),
        }
    }

    fn most(&self, fits: impl Fn(&str) -> bool) -> bool {
        2 * self.sample.iter().filter(|cell| fits(cell)).count() > self.sample.len()
    }

    /// Whether it has a few short texts, which are no addresses or ids.
    fn has_words(&self) -> bool {
        let is_repeated = 2 * self.values.len() <= self.sample.len();
        let is_word = |value: &&String| {
            let is_label =
                (is_repeated || value.contains(' ')) && value.contains(char::is_alphabetic);
            (is_label || !has_digit(value))
                && *value != ANY
                && !value.contains('@')
                && value.chars().count() <= VALUE_CHARS_MAX
        };
        let filled = || self.values.iter().filter(|value| !value.is_empty());
        let words = filled().filter(is_word).count();
        words > 0 && 2 * words >= filled().count()
    }

    /// Whether its numbers only rise, as those of lines do.
    fn counts_rows(&self) -> bool {
        let numbers = self.sample.iter().map(|cell| cell.parse::<u64>().ok());
        self.sample.len() > FEW && numbers.is_sorted_by(|left, right| left < right)
    }
}

fn has_digit(cell: &str) -> bool {
    cell.bytes().any(|byte| byte.is_ascii_digit())
}

fn is_date(cell: &str) -> bool {
    dates::find(cell, &TimeZone::UTC).is_some_and(|found| !found.may_be_number)
}

/// Whether a cell has a price that is more than digits.
fn is_amount(cell: &str) -> bool {
    let has_mark = cell.contains(|letter: char| !letter.is_ascii_alphanumeric());
    let number = cells::split_price(cell).ok().filter(|_| has_mark);
    number.is_some_and(|(number, _)| cells::amount(number, 3).is_ok())
}
