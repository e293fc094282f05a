//! Questions that an event asks at the checkout, and their answers. The catalog has the questions.
//! Answers are personal data, so only the user group of a ticket's holder stores them.

mod form;

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use minicbor::{CborLen, Decode, Encode};
use strum::{EnumString, IntoStaticStr, VariantNames};

use super::invalid_field::InvalidField;
use super::orders::{Order, order_of};
use crate::ids::{EventId, HoldId, OrderId, TicketId, UserId};
pub use form::{Entry, EntryValue, Form, FormError, Submission, answer_pointer};

/// The most questions of an event, including those that are switched off.
pub const QUESTIONS_MAX: usize = 10;

/// The longest label of a question, in characters.
pub const QUESTION_CHARS_MAX: usize = 500;

/// The most choices of a question.
pub const CHOICES_MAX: usize = 20;

/// The longest choice, in characters.
pub const CHOICE_CHARS_MAX: usize = 80;

/// The longest answer, in characters.
pub const ANSWER_CHARS_MAX: usize = 200;

/// The most bytes of text in one [`AnswerSet`].
pub const ANSWERS_BYTES_MAX: usize = 16_000;

/// Identifies a question within its event, whatever its wording and its place. Below
/// [`QUESTIONS_MAX`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Encode, Decode, CborLen)]
#[cbor(transparent)]
pub struct QuestionId(#[n(0)] pub u8);

/// A field of an event's checkout.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct Question {
    #[n(6)]
    pub id: QuestionId,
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
    /// The label before its first rewording, which identifies it among the copies of its event.
    /// From feature level 3 on.
    #[n(7)]
    pub first_label: Option<String>,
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
    #[n(1)]
    pub question: QuestionId,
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

/// Identifies an [`AnswerSet`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Encode, Decode, CborLen)]
pub struct AnswersKey {
    /// The buyer or the recipient.
    #[n(0)]
    pub user: UserId,
    /// The event that asks. For a ticket from a bundle, that is the bundle.
    #[n(1)]
    pub event: EventId,
    #[n(2)]
    pub occasion: Occasion,
}

/// When a set of answers began.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Encode, Decode, CborLen)]
#[cbor(flat)]
pub enum Occasion {
    /// The set covers the hold's order, and those of its tickets that were never transferred.
    #[n(0)]
    Checkout(#[n(0)] HoldId),
    /// The set covers only this ticket. It starts again whenever its user accepts the ticket.
    #[n(1)]
    Transfer(#[n(0)] TicketId),
}

/// The answers of one person, for one checkout or one ticket that they received.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct AnswerSet {
    #[n(0)]
    pub key: AnswersKey,
    /// The order of its tickets. That of a checkout is `None` until a correction or a review
    /// records it.
    #[n(1)]
    pub order: Option<OrderId>,
    /// An empty set is stored too, so that older answers do not take its place.
    #[n(2)]
    pub answers: Vec<Answer>,
    /// The names that the last import brought. An answer that differs from them was changed here.
    /// Only the ledger sets it, from feature level 3 on.
    #[n(3)]
    pub imported: Option<Vec<Answer>>,
}

impl AnswersKey {
    /// The buyer's answers for an order of `event`. A date's order from a bundle has the bundle's.
    pub fn of_order(event: EventId, order: &Order) -> Self {
        let event = order.bundle.as_ref().map_or(event, |origin| origin.event);
        Self { user: order.user, event, occasion: Occasion::Checkout(order.hold) }
    }

    /// The sets that can have a ticket's answers. The first of them that is stored has them. If
    /// none is, new answers go to the last.
    pub fn of_ticket(
        event: EventId,
        order: &Order,
        ticket: TicketId,
        holder: UserId,
    ) -> impl Iterator<Item = Self> + use<> {
        let checkout = Self::of_order(event, order);
        let transfer = Self { user: holder, occasion: Occasion::Transfer(ticket), ..checkout };
        // A transfer raises the epoch, so most tickets need no look-up of their own.
        let issued = order.tickets.get(usize::from(order_of(ticket).1));
        let may_be_transferred = holder != order.user || issued.is_some_and(|one| one.epoch > 1);
        let transfer = may_be_transferred.then_some(transfer);
        transfer.into_iter().chain((holder == order.user).then_some(checkout))
    }
}

impl AnswerSet {
    /// What the recipient of a ticket starts with: their name, and no other answer. `event` asks
    /// these `questions`. `None` if it asks nothing for tickets.
    pub fn for_recipient(
        user: UserId,
        name: &str,
        event: EventId,
        questions: &[Question],
        ticket: TicketId,
    ) -> Option<Self> {
        let (order, ordinal) = order_of(ticket);
        let start = |asked: &Question| Answer {
            field: Field { ticket: Some(ordinal), question: asked.id },
            text: if asked.kind == QuestionKind::Name && asked.is_active { name } else { "" }
                .into(),
        };
        let per_ticket = questions.iter().filter(|asked| asked.per == Per::Ticket);
        let answers = Vec::from_iter(per_ticket.map(start));
        let key = AnswersKey { user, event, occasion: Occasion::Transfer(ticket) };
        (!answers.is_empty()).then_some(Self { key, order: Some(order), answers, imported: None })
    }

    /// The stored set after an import of these names. A name that was changed here stays. An
    /// empty text deletes a name.
    pub fn imported_over(&self, stored: Option<&Self>) -> Self {
        let mut answers = stored.map(|set| set.answers.clone()).unwrap_or_default();
        let mut imported = stored.and_then(|set| set.imported.clone()).unwrap_or_default();
        let put = |list: &mut Vec<Answer>, new: &Answer| match list
            .binary_search_by_key(&new.field, |one| one.field)
        {
            Ok(at) => list[at] = new.clone(),
            Err(at) => list.insert(at, new.clone()),
        };
        for new in &self.answers {
            if new.field.text_in(&answers) == new.field.text_in(&imported) {
                put(&mut answers, new);
            }
            put(&mut imported, new);
        }
        answers.retain(|answer| !answer.text.is_empty());
        imported.retain(|answer| !answer.text.is_empty());
        Self { key: self.key, order: self.order, answers, imported: Some(imported) }
    }
}

impl Field {
    /// Its text among these answers; `None` if it has none.
    pub fn text_in(self, answers: &[Answer]) -> Option<&str> {
        answers.iter().find(|answer| answer.field == self).map(|answer| answer.text.as_str())
    }
}

impl Question {
    /// Whether a question of another event asks the same: it reads the same, or did at first.
    pub fn asks_same_as(&self, other: &Self) -> bool {
        self.reads_same_as(other)
            || (self.kind, self.per, self.origin()) == (other.kind, other.per, other.origin())
    }

    /// Makes this a later wording of another question.
    pub fn take_origin(&mut self, old: &Self) {
        let is_same_field = (self.kind, self.per) == (old.kind, old.per);
        self.first_label =
            (is_same_field && self.label != old.origin()).then(|| old.origin().into());
    }

    fn origin(&self) -> &str {
        self.first_label.as_deref().unwrap_or(&self.label)
    }

    /// Compares the labels, except that an event has only one question for the name.
    pub fn reads_same_as(&self, other: &Self) -> bool {
        (self.kind, self.per) == (other.kind, other.per)
            && (self.kind == QuestionKind::Name || self.label == other.label)
    }

    /// The question that asks the same among those of an event, which may be its own. Of several,
    /// this is the question itself, or else one that is active, or else the one with its id.
    pub fn counterpart_in<'a>(&self, questions: &'a [Self]) -> Option<&'a Self> {
        let same = questions.iter().filter(|other| self.asks_same_as(other));
        same.min_by_key(|other| (*other != self, !other.is_active, other.id != self.id))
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
        let looks_the_same = |other: &Question| {
            other.is_active && (&other.label, other.per) == (&one.label, one.per)
        };
        let (field, detail) = match one.kind {
            _ if usize::from(one.id.0) >= QUESTIONS_MAX => ("id", "must be from 0 to 9"),
            _ if earlier.iter().any(|other| other.id == one.id) => {
                ("id", "another question has this id")
            }
            _ if !(1..=QUESTION_CHARS_MAX).contains(&one.label.chars().count()) => {
                ("label", "must have 1 to 500 characters")
            }
            _ if one.is_active && earlier.iter().any(looks_the_same) => {
                ("label", "buyers cannot tell it from another question with this label")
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

/// Whether every answer to the `old` questions still has its field among the `new` ones.
pub(crate) fn keeps_questions(old: &[Question], new: &[Question]) -> bool {
    let fixed = |asked: &Question| (asked.id, asked.kind, asked.per);
    old.iter().all(|old| new.iter().any(|new| fixed(new) == fixed(old)))
}

#[cfg(test)]
mod tests;
