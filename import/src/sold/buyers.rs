//! Reads the people of a list. Their names and addresses get the form that the API gives them, so
//! that an imported buyer is found by the address that she types.

use boxoffice_ledger::limits::{EMAIL_BYTES_MAX, PERSON_NAME_CHARS_MAX};
use boxoffice_ledger::model::language::Language;

use super::Buyer;
use super::table::Table;
use crate::members::addresses;
use crate::message::{Message, Reason};
use crate::sheet::{self, Row};
use crate::text::one_line;

pub const EMAIL_NAMES: &str = "email emailaddress emailadresse mail mailadresse buyeremail \
    customeremail orderemail";
pub const FIRST_NAME_NAMES: &str = "firstname givenname forename vorname";
pub const LANGUAGE_NAMES: &str = "orderlocale bestellsprache language sprache locale";

/// The person in a row, whose name the caller has read. A bad address is dropped with a warning.
pub fn read<F: Copy + Ord>(
    table: &Table<F>,
    row: &Row,
    full_name: &str,
    [email_field, language_field]: [F; 2],
    warnings: &mut Vec<Message>,
) -> Buyer {
    let written = table.cell(row, email_field);
    let email = email(written).unwrap_or_default();
    if email.is_empty() && !written.is_empty() {
        warnings.push(table.message(row, email_field, Reason::NotEmail));
    }
    let language = Language::parse(&table.cell(row, language_field).replace('_', "-"));
    Buyer { email, name: name(full_name, row, warnings), language }
}

/// Beside a first name, "Name" may be the last name or the whole one.
pub fn full_name(first: &str, name: &str) -> String {
    let words = Vec::from_iter(sheet::words(name));
    let is_whole = words.len() > 1 && sheet::words(first).all(|word| words.contains(&word));
    if is_whole { name.to_owned() } else { format!("{first} {name}") }
}

/// A person's name in one line. A long one is cut, with a warning.
pub fn name(text: &str, row: &Row, warnings: &mut Vec<Message>) -> String {
    let name = plain(text);
    let Some((end, _)) = name.char_indices().nth(PERSON_NAME_CHARS_MAX) else { return name };
    warnings.push(Message::new(Reason::NameCut).at(row.line).other(PERSON_NAME_CHARS_MAX));
    name[..end].trim_end().to_owned()
}

/// The one address in a cell. That of `ann lee@example.org` is not guessed: a stranger would get
/// the tickets.
fn email(text: &str) -> Option<String> {
    let text = plain(text).to_lowercase();
    let bracketed = text.strip_suffix('>').and_then(|rest| rest.rsplit_once('<'));
    let email = bracketed.map_or(text.as_str(), |(_, email)| email).trim_start_matches("mailto:");
    let is_valid = addresses(email).eq([email])
        && text.matches('@').count() == 1
        && !email.ends_with('.')
        && !email.contains(['[', ']', '\\'])
        && email.len() <= EMAIL_BYTES_MAX;
    is_valid.then(|| email.to_owned())
}

/// One line, without the invisible characters that set the direction of text.
fn plain(text: &str) -> String {
    let is_direction = |letter: char| {
        matches!(
            letter,
            '\u{61c}' | '\u{200e}' | '\u{200f}' | '\u{202a}'..='\u{202e}' | '\u{2066}'..='\u{2069}'
        )
    };
    one_line(&text.replace(is_direction, ""))
}
