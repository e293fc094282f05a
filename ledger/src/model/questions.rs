//! Questions that an event asks at the checkout, and the answers of buyers. The catalog has the
//! questions. Answers are personal data, so only the buyer's user group stores them.

mod form;

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use minicbor::{CborLen, Decode, Encode};
use strum::{EnumString, IntoStaticStr, VariantNames};

use super::invalid_field::InvalidField;
use crate::ids::{EventId, HoldId, OrderId, UserId};
pub use form::{Entry, EntryValue, Form, FormError, Submission, answer_pointer};

/// The most questions of an event, including those that are switched off.
pub const QUESTIONS_MAX: usize = 10;

/// The longest label of a question, in characters.
pub const QUESTION_CHARS_MAX: usize = 120;

/// The most choices of a question.
pub const CHOICES_MAX: usize = 20;

/// The longest choice, in characters.
pub const CHOICE_CHARS_MAX: usize = 80;

/// The longest answer, in characters.
pub const ANSWER_CHARS_MAX: usize = 200;

/// The most bytes of text in all answers for one hold or order.
pub const ANSWERS_BYTES_MAX: usize = 16_000;

/// A field of an event's checkout.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct Question {
    /// Unique within the event.
    #[n(0)]
    pub label: String,
    #[n(1)]
    pub kind: QuestionKind,
    #[n(2)]
    pub per: Per,
    /// Empty unless the kind is `Choice`.
    #[n(3)]
    pub choices: Vec<String>,
    #[n(4)]
    pub is_required: bool,
    /// Whether it is asked. Answers to a question that is switched off are kept.
    #[n(5)]
    pub is_active: bool,
}

/// What a question accepts as an answer.
#[derive(
    Clone,
    Copy,
    Debug,
    PartialEq,
    Eq,
    Encode,
    Decode,
    CborLen,
    EnumString,
    IntoStaticStr,
    VariantNames,
)]
#[cbor(index_only)]
#[strum(serialize_all = "snake_case")]
pub enum QuestionKind {
    /// A text that the ticket and the gates show.
    #[n(0)]
    Name,
    #[n(1)]
    Text,
    #[n(2)]
    Choice,
    #[n(3)]
    Checkbox,
}

/// How often a question is asked.
#[derive(
    Clone,
    Copy,
    Debug,
    PartialEq,
    Eq,
    Encode,
    Decode,
    CborLen,
    EnumString,
    IntoStaticStr,
    VariantNames,
)]
#[cbor(index_only)]
#[strum(serialize_all = "snake_case")]
pub enum Per {
    #[n(0)]
    Order,
    #[n(1)]
    Ticket,
}

/// One question, for the order or for one of its tickets.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Encode, Decode, CborLen)]
pub struct Field {
    /// The ticket's position in its hold and its order, from 0; `None` = the order itself.
    #[n(0)]
    pub ticket: Option<u16>,
    /// The question's position in its event, from 0.
    #[n(1)]
    pub question: u8,
}

/// The value of a field.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct Answer {
    #[n(0)]
    pub field: Field,
    /// `yes` for a ticked checkbox. Empty only in a command, where it deletes the answer.
    #[n(1)]
    pub text: String,
}

/// Identifies the answers of one checkout.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Encode, Decode, CborLen)]
pub struct AnswersKey {
    /// The buyer.
    #[n(0)]
    pub user: UserId,
    #[n(1)]
    pub event: EventId,
    #[n(2)]
    pub hold: HoldId,
}

/// The answers of one checkout.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct AnswerSet {
    #[n(0)]
    pub key: AnswersKey,
    /// The order that the hold became; `None` until a correction or a review records it.
    #[n(1)]
    pub order: Option<OrderId>,
    #[n(2)]
    pub answers: Vec<Answer>,
}

impl Field {
    /// Its text among these answers; `None` if it has none.
    pub fn text_in(self, answers: &[Answer]) -> Option<&str> {
        answers.iter().find(|answer| answer.field == self).map(|answer| answer.text.as_str())
    }
}

impl Question {
    /// Whether both are versions of one question. The label identifies it, except that an event has
    /// only one question for the name.
    pub fn is_same_as(&self, other: &Self) -> bool {
        self.label == other.label || [self.kind, other.kind] == [QuestionKind::Name; 2]
    }

    fn has_valid_choices(&self) -> bool {
        let is_valid = |(at, choice): (usize, &String)| {
            (1..=CHOICE_CHARS_MAX).contains(&choice.chars().count())
                && !self.choices[..at].contains(choice)
        };
        (2..=CHOICES_MAX).contains(&self.choices.len())
            && self.choices.iter().enumerate().all(is_valid)
    }
}

/// The first invalid field of a list of questions, with a pointer that starts with `/questions`.
pub fn invalid_questions_field(questions: &[Question]) -> Option<InvalidField> {
    if questions.len() > QUESTIONS_MAX {
        let detail = format!("at most {QUESTIONS_MAX} questions, including those switched off");
        return Some(InvalidField::new("/questions", detail));
    }
    questions.iter().enumerate().find_map(|(at, one)| {
        let earlier = &questions[..at];
        let (field, detail) = match one.kind {
            _ if !(1..=QUESTION_CHARS_MAX).contains(&one.label.chars().count()) => {
                ("label", "must have 1 to 120 characters")
            }
            _ if earlier.iter().any(|other| other.label == one.label) => {
                ("label", "another question has this label")
            }
            QuestionKind::Name if earlier.iter().any(|other| other.kind == one.kind) => {
                ("kind", "only one question can ask for the name on the ticket")
            }
            QuestionKind::Name if one.per != Per::Ticket => ("per", "must be ticket for a name"),
            QuestionKind::Choice if !one.has_valid_choices() => {
                ("choices", "must have 2 to 20 different choices of 1 to 80 characters")
            }
            kind if kind != QuestionKind::Choice && !one.choices.is_empty() => {
                ("choices", "is allowed only with the kind choice")
            }
            _ => return None,
        };
        Some(InvalidField::new(format!("/questions/{at}/{field}"), detail))
    })
}

/// Whether answers to the `old` questions mean the same with the `new` ones.
pub(crate) fn keeps_questions(old: &[Question], new: &[Question]) -> bool {
    let is_kept = |(old, new): (&Question, &Question)| {
        old.is_same_as(new) && old.kind == new.kind && old.per == new.per
    };
    old.len() <= new.len() && old.iter().zip(new).all(is_kept)
}

#[cfg(test)]
mod tests;
