//! The rules for answering: which fields a caller can set, and which they must. The node applies
//! them before it writes, because no group has the questions, the tickets and the answers.

use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;

use super::{Answer, Field, Per, Question, QuestionId, QuestionKind};

/// The text of a ticked checkbox.
const TICKED: &str = "yes";

/// The questions for one hold or order, as one caller sees them.
#[derive(Clone, Debug)]
pub struct Form {
    /// Without those for the order, if the caller has no say in it.
    pub questions: Vec<Question>,
    /// The number of tickets.
    pub tickets: u16,
    /// The positions of tickets whose answers cannot change.
    pub locked_tickets: Vec<u16>,
    /// The positions of tickets whose names cannot change.
    pub locked_names: Vec<u16>,
    /// What is stored so far, and the caller may see.
    pub answers: Vec<Answer>,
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
    /// The id of its question, as it was written.
    pub question: String,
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

/// The JSON pointer of an answer, such as `/order/2` or `/tickets/1/0`.
pub fn answer_pointer(ticket: Option<u16>, question: &str) -> String {
    let question = question.replace('~', "~0").replace('/', "~1");
    match ticket {
        Some(ticket) => format!("/tickets/{ticket}/{question}"),
        None => format!("/order/{question}"),
    }
}

impl Field {
    fn pointer(self) -> String {
        answer_pointer(self.ticket, &self.question.0.to_string())
    }
}

impl Entry {
    fn is_for(&self, question: QuestionId) -> bool {
        self.question == question.0.to_string()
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

    /// The answers with which the hold of an exchange starts. `old` is the form of the order that
    /// it replaces, and `replaced` has the position there for each new ticket. A name that could
    /// not change stays locked.
    pub fn inherit(&mut self, old: &Self, replaced: &[u16]) -> Vec<Answer> {
        let mut inherited = Vec::new();
        let mut locked_names = Vec::new();
        for (field, asked) in self.open_fields() {
            let ticket = field.ticket.and_then(|new| replaced.get(usize::from(new)).copied());
            let text = asked
                .counterpart_in(&old.questions)
                .and_then(|same| Field { ticket, question: same.id }.text_in(&old.answers));
            let Some(text) = text.filter(|text| asked.offers(text)) else { continue };
            if asked.kind == QuestionKind::Name && old.has_locked_name(ticket) {
                locked_names.extend(field.ticket);
            }
            inherited.push(Answer { field, text: text.into() });
        }
        self.locked_names = locked_names;
        inherited
    }

    /// Whether a field is the name on a ticket, and cannot change.
    pub fn is_locked_name(&self, field: Field) -> bool {
        let is_name =
            |asked: &Question| asked.id == field.question && asked.kind == QuestionKind::Name;
        self.has_locked_name(field.ticket) && self.questions.iter().any(is_name)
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
            let is_it = |entry: &&Entry| entry.ticket == field.ticket && entry.is_for(asked.id);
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
            let active = self.questions.iter().filter(|asked| asked.is_active);
            active
                .filter(move |asked| asked.per == per(ticket))
                .map(move |asked| (Field { ticket, question: asked.id }, asked))
        })
    }

    fn has_locked_name(&self, ticket: Option<u16>) -> bool {
        ticket.is_some_and(|ticket| self.locked_names.contains(&ticket))
    }

    /// The error for an entry that has no field, or would change a locked one.
    fn misplaced(&self, entry: &Entry) -> Option<FormError> {
        let detail = match self.questions.iter().find(|asked| entry.is_for(asked.id)) {
            None => "is not the id of a question that you can answer",
            Some(asked) if asked.per == per(entry.ticket) => return self.locked(entry, asked.id),
            Some(asked) if asked.per == Per::Order => "is asked once: answer it in order",
            Some(_) => "is asked for each ticket: answer it in tickets",
        };
        let pointer = answer_pointer(entry.ticket, &entry.question);
        Some(FormError { pointer, code: "unknown", detail: detail.into() })
    }

    fn locked(&self, entry: &Entry, question: QuestionId) -> Option<FormError> {
        let text = match &entry.value {
            EntryValue::Text(text) if !text.is_empty() => text,
            EntryValue::Checkbox(true) => TICKED,
            _ => return None,
        };
        let field = Field { ticket: entry.ticket, question };
        let stored = field.text_in(&self.answers);
        (self.locked_tickets.contains(&entry.ticket?) && stored != Some(text)).then(|| FormError {
            pointer: field.pointer(),
            code: "frozen",
            detail: "you cannot change the answers of this ticket here: send {} for it".into(),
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
            Err(FormError { pointer: field.pointer(), code, detail: detail.into() })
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
            QuestionKind::Name if self.has_locked_name(field.ticket) && is_new => {
                refuse("frozen", "only the box office can change the name on this ticket")
            }
            QuestionKind::Name if self.has_locked_name(field.ticket) => Ok(None),
            QuestionKind::Name if is_new && !text.chars().any(is_visible_letter) => {
                refuse("invalid", "must contain a letter")
            }
            QuestionKind::Choice if is_new && !asked.offers(text) => {
                refuse("invalid", "must be one of the question's choices")
            }
            _ if text.is_empty() && asked.is_required && !self.may_skip => {
                Err(unanswered(field, asked))
            }
            _ => Ok(Some(text.into())),
        }
    }
}

impl Question {
    /// Whether a text is among its choices, if it has any.
    fn offers(&self, text: &str) -> bool {
        self.kind != QuestionKind::Choice || self.choices.iter().any(|one| one == text)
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
    FormError { pointer: field.pointer(), code: "missing", detail }
}
