//! The columns with the price of one level, such as "Price Stalls" or "PK 2". Only the node knows
//! the levels of an event's plan, so a level keeps the name that its heading gives it.

use super::columns::split_unit;
use super::{cells, one_line};
use crate::sheet::Row;

/// The words that make a heading that of a price. A longer one comes before its beginning.
const PRICE_WORDS: &str = "price_level price_category price_zone preiskategorie preisgruppe \
    preisklasse preisstufe price preis prix precio pk";

/// The name of the level whose prices a column has. `None` if its heading names none, or if it has
/// no price, as a column "Price includes" has not.
pub fn level_of(heading: &str, column: usize, rows: &[Row]) -> Option<String> {
    let heading = one_line(split_unit(heading).0);
    let lower = heading.to_ascii_lowercase().replace(' ', "_");
    let is_apart = |letter: Option<char>| letter.is_some_and(|one| !one.is_alphabetic());
    let name = PRICE_WORDS.split(' ').find_map(|word| {
        let after = lower.strip_prefix(word).filter(|rest| is_apart(rest.chars().next()));
        let before = lower.strip_suffix(word).filter(|rest| is_apart(rest.chars().next_back()));
        after.map(|_| &heading[word.len()..]).or(before.map(|rest| &heading[..rest.len()]))
    })?;
    let name = name.trim_matches(|letter: char| !letter.is_alphanumeric());
    let is_price = |row: &Row| {
        cells::split_price(row.cell(column)).is_ok_and(|(text, _)| cells::amount(text, 3).is_ok())
    };
    (!name.is_empty() && rows.iter().any(is_price)).then(|| name.to_owned())
}
