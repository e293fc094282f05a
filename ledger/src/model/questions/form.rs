//! The rules for answering: which fields a caller can set, and which they must. The node applies
//! them before it writes, because no group has the questions, the tickets and the answers.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::{Answer, Field, Per, Question, QuestionKind};

/// The text of a ticked checkbox.
const TICKED: &str = "yes";

/// The questions for one hold or order, as one caller sees them.
#[derive(Clone, Debug)]
pub struct Form {
    pub questions: Vec<Question>,
    /// The number of tickets.
    pub tickets: u16,
    /// The positions of tickets whose answers cannot change.
    pub locked_tickets: Vec<u16>,
    /// What is stored so far.
    pub answers: Vec<Answer>,
    pub may_change_names: bool,
    /// Whether required questions may stay unanswered, as for staff.
    pub may_skip: bool,
}

/// A complete set of answers, as a client sent it.
#[derive(Clone, Debug)]
pub struct Submission {
    /// The number of tickets that it lists; 0 if it answers only for the order.
    pub tickets: usize,
    pub entries: Vec<Entry>,
}

/// One answer of a submission.
#[derive(Clone, Debug)]
pub struct Entry {
    /// As in [`Field`].
    pub ticket: Option<u16>,
    pub label: String,
    pub value: EntryValue,
}

/// An empty text and a checkbox without a tick are no answer.
#[derive(Clone, Debug)]
pub enum EntryValue {
    Text(String),
    Checkbox(bool),
}

/// What is wrong with one field. It never contains an answer.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FormError {
    /// See [`answer_pointer`].
    pub pointer: String,
    /// `missing`, `invalid`, `unknown`, `frozen` or `wrong_length`.
    pub code: &'static str,
    pub detail: String,
}

/// The JSON pointer of an answer, such as `/order/Phone` or `/tickets/1/Name`.
pub fn answer_pointer(ticket: Option<u16>, label: &str) -> String {
    let label = label.replace('~', "~0").replace('/', "~1");
    match ticket {
        Some(ticket) => format!("/tickets/{ticket}/{label}"),
        None => format!("/order/{label}"),
    }
}

impl Form {
    /// One error for each required field that has no stored answer.
    pub fn missing(&self) -> Vec<FormError> {
        self.open_fields()
            .filter(|(field, asked)| asked.is_required && field.text_in(&self.answers).is_none())
            .map(|(field, asked)| unanswered(field, asked))
            .collect()
    }

    /// The new text of every field that the caller can set. Other fields are left out, so that
    /// writing the result cannot undo a concurrent correction of a name by staff.
    ///
    /// # Errors
    /// Everything that is wrong with the submission.
    pub fn submit(&self, sent: &Submission) -> Result<Vec<Answer>, Vec<FormError>> {
        if sent.tickets != 0 && sent.tickets != usize::from(self.tickets) {
            return Err(alloc::vec![FormError {
                pointer: "/tickets".into(),
                code: "wrong_length",
                detail: format!("must have one object for each ticket: {}", self.tickets),
            }]);
        }

        let mut errors: Vec<_> =
            sent.entries.iter().filter_map(|one| self.misplaced(one)).collect();
        let mut answers = Vec::new();
        for (field, asked) in self.open_fields() {
            let is_it = |entry: &&Entry| entry.ticket == field.ticket && entry.label == asked.label;
            let value = sent.entries.iter().find(is_it).map(|entry| &entry.value);
            match self.new_text(field, asked, value) {
                Ok(text) => answers.extend(text.map(|text| Answer { field, text })),
                Err(error) => errors.push(error),
            }
        }
        if errors.is_empty() { Ok(answers) } else { Err(errors) }
    }

    /// The fields of active questions, for the order and each ticket that is not locked.
    fn open_fields(&self) -> impl Iterator<Item = (Field, &Question)> {
        let tickets = (0..self.tickets).filter(|ticket| !self.locked_tickets.contains(ticket));
        [None].into_iter().chain(tickets.map(Some)).flat_map(move |ticket| {
            (0_u8..)
                .zip(&self.questions)
                .filter(move |(_, asked)| asked.is_active && asked.per == per(ticket))
                .map(move |(question, asked)| (Field { ticket, question }, asked))
        })
    }

    /// The error for an entry that has no field, or would change a locked one.
    fn misplaced(&self, entry: &Entry) -> Option<FormError> {
        let detail = match (0..).zip(&self.questions).find(|(_, asked)| asked.label == entry.label)
        {
            None => "the event has no question with this label",
            Some((question, asked)) if asked.per == per(entry.ticket) => {
                return self.locked(entry, question);
            }
            Some((_, asked)) if asked.per == Per::Order => "is asked once: answer it in order",
            Some(_) => "is asked for each ticket: answer it in tickets",
        };
        let pointer = answer_pointer(entry.ticket, &entry.label);
        Some(FormError { pointer, code: "unknown", detail: detail.into() })
    }

    fn locked(&self, entry: &Entry, question: u8) -> Option<FormError> {
        let text = match &entry.value {
            EntryValue::Text(text) if !text.is_empty() => text,
            EntryValue::Checkbox(true) => TICKED,
            _ => return None,
        };
        let stored = Field { ticket: entry.ticket, question }.text_in(&self.answers);
        (self.locked_tickets.contains(&entry.ticket?) && stored != Some(text)).then(|| FormError {
            pointer: answer_pointer(entry.ticket, &entry.label),
            code: "frozen",
            detail: "the ticket is void or was transferred: send {} for it".into(),
        })
    }

    /// `None` if the field stays as it is.
    fn new_text(
        &self,
        field: Field,
        asked: &Question,
        value: Option<&EntryValue>,
    ) -> Result<Option<String>, FormError> {
        let refuse = |code, detail: &str| {
            let pointer = answer_pointer(field.ticket, &asked.label);
            Err(FormError { pointer, code, detail: detail.into() })
        };
        let text = match (value, asked.kind) {
            (None, _) | (Some(EntryValue::Checkbox(false)), QuestionKind::Checkbox) => "",
            (Some(EntryValue::Text(text)), _) if text.is_empty() => "",
            (Some(EntryValue::Checkbox(true)), QuestionKind::Checkbox) => TICKED,
            (Some(_), QuestionKind::Checkbox) => return refuse("invalid", "must be true or false"),
            (Some(EntryValue::Checkbox(_)), _) => return refuse("invalid", "must be a string"),
            (Some(EntryValue::Text(text)), _) => text.as_str(),
        };

        // A stored choice stays valid when the event no longer offers it.
        let is_new = !text.is_empty() && Some(text) != field.text_in(&self.answers);
        match asked.kind {
            QuestionKind::Name if !self.may_change_names && is_new => {
                refuse("frozen", "only the box office can change the name on this ticket")
            }
            QuestionKind::Name if !self.may_change_names => Ok(None),
            QuestionKind::Name if is_new && !text.chars().any(is_visible_letter) => {
                refuse("invalid", "must contain a letter")
            }
            QuestionKind::Choice if is_new && !asked.choices.iter().any(|one| one == text) => {
                refuse("invalid", "must be one of the question's choices")
            }
            _ if text.is_empty() && asked.is_required && !self.may_skip => {
                Err(unanswered(field, asked))
            }
            _ => Ok(Some(text.into())),
        }
    }
}

/// Unicode counts the blank Hangul fillers as letters.
fn is_visible_letter(letter: char) -> bool {
    letter.is_alphabetic() && !matches!(letter, '\u{115f}' | '\u{1160}' | '\u{3164}' | '\u{ffa0}')
}

fn per(ticket: Option<u16>) -> Per {
    if ticket.is_some() { Per::Ticket } else { Per::Order }
}

fn unanswered(field: Field, asked: &Question) -> FormError {
    let label = &asked.label;
    let detail = match field.ticket {
        Some(ticket) => format!("ticket {} needs an answer to \"{label}\"", ticket + 1),
        None => format!("the order needs an answer to \"{label}\""),
    };
    FormError { pointer: answer_pointer(field.ticket, label), code: "missing", detail }
}
