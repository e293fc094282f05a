//! What the status of a row means. Staff say that for each value that is unknown, and can overrule
//! a known one. Of several columns with a status, the one that admits least counts.

use std::collections::{BTreeSet, HashMap};

use boxoffice_ledger::model::tickets::Direction;
use jiff::tz::TimeZone;
use strum::{EnumString, IntoStaticStr, VariantNames};

use super::dates;
use super::layout::{Field, Layout};
use super::questions::{self, Answers, Question, Topic};
use super::starts::has_stem;
use super::table;
use crate::listings::cells;
use crate::message::{Message, Reason, quoted};
use crate::sheet::{self, Row};
use crate::text::one_line;

/// Stands for any date or amount, as in a column "Refunded on".
pub const ANY: &str = "*";

/// The words for each meaning, in lower case and without spaces.
const WORDS: [(Meaning, &str); 6] = [
    (Meaning::Paid, "paid bezahlt issued valid gültig offered"),
    (Meaning::CheckedIn, "checkedin"),
    (Meaning::CheckedOut, "checkedout"),
    (Meaning::PaysLater, "pendingconfirmed ausstehendbestätigt"),
    (
        Meaning::Pending,
        "pending ausstehend approvalpending freigabeausstehend unpaid unbezahlt reserved \
         reserviert",
    ),
    (
        Meaning::Cancelled,
        "expired abgelaufen canceled cancelled storniert canceledpaidfee cancelledpaidfee \
         storniertbezahltegebühr refunded erstattet void",
    ),
];

/// The texts that mean "no" in a column of marks.
const NEGATIONS: [&str; 9] = ["", "-", "0", "no", "nein", "non", "nee", "false", "falsch"];

/// Stems in the heading of a column whose marks end a ticket. See [`has_stem`].
const ENDING_STEMS: &str = "cancel refund void delet revok checkin checked scan redeem storn \
    erstatt eingecheckt entwert annul geannul anul rembours reembols rimbors";

/// A later one admits less.
#[derive(
    Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, EnumString, IntoStaticStr, VariantNames,
)]
#[strum(serialize_all = "snake_case")]
pub enum Meaning {
    Paid,
    /// Paid, and used in the old system.
    CheckedIn,
    CheckedOut,
    /// It admits, although it is not paid yet.
    PaysLater,
    /// It admits nobody, and keeps its place.
    Pending,
    /// Also expired or refunded.
    Cancelled,
}

/// What all columns say about a row.
#[derive(Clone, Copy)]
pub struct Status {
    pub meaning: Meaning,
    /// Its last scan in the old system.
    pub scan: Option<Direction>,
}

#[derive(Default)]
pub struct Statuses {
    /// Each column, with the meaning of each of its texts.
    columns: Vec<(usize, HashMap<String, Meaning>)>,
    /// The lines that a credit has cancelled, whatever their status is.
    pub credited: BTreeSet<u64>,
    pub questions: Vec<Question>,
}

impl Statuses {
    /// A value whose question is open counts as paid. A check-in is listed among the questions if
    /// `are_doors_open`, because it then keeps its ticket out.
    ///
    /// # Errors
    /// If an answer is no meaning.
    pub fn new(
        layout: &Layout,
        rows: &[&Row],
        answers: &Answers,
        are_doors_open: bool,
    ) -> Result<Self, Message> {
        let is_wrong = |answer: &&str| !Meaning::VARIANTS.contains(answer);
        if let Some(wrong) = answers.of(Topic::Statuses).find(is_wrong) {
            return Err(questions::not_a_choice(wrong, Meaning::VARIANTS));
        }

        let choices = questions::choices(Meaning::VARIANTS.iter().copied());
        let mut found = Self::default();
        for column in layout.all(Field::Status).into_iter().chain(layout.check_in_column) {
            let heading = &layout.keys[column];
            let is_check_in = Some(column) == layout.check_in_column;
            let mut meanings = HashMap::new();
            for Value { value, texts, first, rows } in values(rows, column, is_check_in) {
                let key = format!("{heading}: {value}").trim_end().to_owned();
                let said =
                    [&key, &value].into_iter().find_map(|it| answers.said(Topic::Statuses, it));
                let said = said.or_else(|| answers.memory.answer(Topic::Statuses, &key));
                let plain = if !is_marked(&value) && (is_check_in || ends_tickets(heading)) {
                    Some(Meaning::Paid)
                } else if is_check_in {
                    Some(Meaning::CheckedIn)
                } else {
                    known(&value)
                };
                let meaning = said.and_then(|said| said.parse().ok()).or(plain);
                let assumed = meaning.unwrap_or(Meaning::Paid);
                meanings.extend(texts.into_iter().map(|text| (text.to_owned(), assumed)));

                let has_entered = are_doors_open && assumed.scan().is_some();
                if said.is_some() || plain.is_none() || has_entered {
                    let message = layout.table.message_at(first, Some(column), Reason::NotStatus);
                    found.questions.push(Question {
                        key,
                        answer: meaning.map(|meaning| <&str>::from(meaning).to_owned()),
                        ..Question::new(Topic::Statuses, rows, choices.clone(), message)
                    });
                }
            }
            found.columns.push((column, meanings));
        }
        Ok(found)
    }

    pub fn of(&self, row: &Row) -> Status {
        let meanings = self.columns.iter().filter_map(|(column, meanings)| {
            meanings.get(table::text(row, Some(*column))).copied()
        });
        let meanings =
            meanings.chain(self.credited.contains(&row.line).then_some(Meaning::Cancelled));
        Status {
            meaning: meanings.clone().max().unwrap_or(Meaning::Paid),
            scan: meanings.filter(|one| one.scan().is_some()).max().and_then(Meaning::scan),
        }
    }
}

impl Meaning {
    fn scan(self) -> Option<Direction> {
        match self {
            Self::CheckedIn => Some(Direction::In),
            Self::CheckedOut => Some(Direction::Out),
            _ => None,
        }
    }
}

/// The cells of a column that have one [`value`].
struct Value<'a> {
    value: String,
    texts: Vec<&'a str>,
    first: &'a Row,
    rows: usize,
}

/// In the order of the file. With `is_mark`, any text is [`ANY`].
fn values<'a>(rows: &[&'a Row], column: usize, is_mark: bool) -> Vec<Value<'a>> {
    let mut values = Vec::<Value<'_>>::new();
    let mut by_text = HashMap::new();
    let mut by_value = HashMap::new();
    for &row in rows {
        let text = table::text(row, Some(column));
        let index = *by_text.entry(text).or_insert_with(|| {
            let value = if is_mark && !text.is_empty() { ANY.to_owned() } else { value(text) };
            let index = *by_value.entry(questions::folded(&value)).or_insert_with(|| {
                values.push(Value { value, texts: Vec::new(), first: row, rows: 0 });
                values.len() - 1
            });
            values[index].texts.push(text);
            index
        });
        values[index].rows += 1;
    }
    values
}

/// A cell as staff are asked about it. Of a date or an amount, it only counts that there is one. A
/// short whole number may be the code of a status.
pub fn value(text: &str) -> String {
    let is_code = text.len() <= 3 && text.bytes().all(|byte| byte.is_ascii_digit());
    let unsigned = text.trim_start_matches('-');
    let number = cells::split_price(unsigned).ok().map(|(number, _)| number);
    let is_date = || {
        text.starts_with(|letter: char| letter.is_ascii_digit())
            && dates::find(text, &TimeZone::UTC).is_some_and(|found| !found.days.is_empty())
    };
    match number.filter(|_| !is_code && text.contains(|letter: char| letter.is_ascii_digit())) {
        Some(number) if cells::amount(number, 3) == Ok(0) => String::new(),
        Some(_) => ANY.to_owned(),
        None if is_date() => ANY.to_owned(),
        None => one_line(quoted(text)),
    }
}

/// The meaning of a word that all systems use alike.
pub fn known(value: &str) -> Option<Meaning> {
    let word: String = sheet::words(value).collect();
    let found = WORDS.iter().find(|(_, words)| words.split(' ').any(|known| known == word));
    found.map(|(meaning, _)| *meaning)
}

pub fn is_marked(cell: &str) -> bool {
    !NEGATIONS.iter().any(|negation| negation.eq_ignore_ascii_case(cell))
}

/// Whether a heading such as "Refunded" says that a mark in its column ends a ticket.
pub fn ends_tickets(heading: &str) -> bool {
    let joined: String = sheet::words(heading).collect();
    has_stem(heading, ENDING_STEMS) || has_stem(&joined, ENDING_STEMS)
}
