//! What staff are asked about a file, and what they have answered.
//!
//! A question is known by its topic and its key. The key is made of the file's headings and values,
//! and never of a line or a column's number. So an answer also fits a later file of that system.

use std::collections::BTreeMap;
use std::sync::Arc;

use strum::{IntoStaticStr, VariantNames};

use super::memory::Memory;
use crate::message::{Message, Reason};
use crate::text::one_line;

/// What a question is about. Its name is that of the parameter with the answer.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, IntoStaticStr, VariantNames)]
#[strum(serialize_all = "snake_case")]
pub enum Topic {
    /// Which of the file's events is this one?
    EventValue,
    /// Are the rows for this event, although they have another start?
    ConfirmStart,
    /// What does an unread column mean? The key is its heading.
    Headings,
    /// What does a status mean? The key is "heading: value".
    Statuses,
    /// Where does a product admit? The key is its name, and an empty answer is "nowhere".
    Products,
    /// Is a quantity that of its row, or of the whole order?
    QuantityFor,
    /// What did a ticket cost, if its row does not say?
    Price,
    /// Is a price for each ticket of a quantity, or for all?
    PriceFor,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Question {
    pub topic: Topic,
    /// Empty if the topic has only one question.
    pub key: String,
    /// The number of rows that depend on the answer.
    pub rows: usize,
    /// Empty if the answer is an amount.
    pub choices: Arc<[Choice]>,
    /// What staff have said, now or in an earlier import, or else what the file makes plain.
    /// `None` = the question is open.
    pub answer: Option<String>,
    /// Whether an earlier import had this answer.
    pub is_remembered: bool,
    /// What is unclear without an answer.
    pub message: Message,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Choice {
    pub value: String,
    /// The number of rows that it chooses, if it is an event.
    pub rows: Option<usize>,
}

/// What staff have said. An answer that no question needs has no effect.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Answers {
    said: BTreeMap<(Topic, String), String>,
    /// It answers what staff have not.
    pub memory: Memory,
}

impl Question {
    /// An open question without a key.
    pub(super) fn new(topic: Topic, rows: usize, choices: Arc<[Choice]>, message: Message) -> Self {
        Self {
            topic,
            key: String::new(),
            rows,
            choices,
            answer: None,
            is_remembered: false,
            message,
        }
    }

    /// What its answer is remembered by: its key, or else the heading that it is about.
    pub(super) fn subject(&self) -> &str {
        if self.key.is_empty() { &self.message.heading } else { &self.key }
    }

    /// Takes the answer of staff, if they have given one.
    ///
    /// # Errors
    /// If that answer is none of the choices.
    pub(super) fn answered(self, answers: &Answers) -> Result<Self, Message> {
        let Some(answer) = answers.to(&self) else { return Ok(self) };
        let values = Vec::from_iter(self.choices.iter().map(|choice| choice.value.as_str()));
        if values.contains(&answer) {
            Ok(Self { answer: Some(answer.to_owned()), ..self })
        } else {
            Err(not_a_choice(answer, &values))
        }
    }

    pub fn is_open(&self) -> bool {
        self.answer.is_none()
    }
}

impl Answers {
    pub fn insert(&mut self, topic: Topic, key: &str, answer: &str) {
        self.said.insert((topic, folded(key)), one_line(answer));
    }

    pub(super) fn get(&self, topic: Topic, key: &str) -> Option<&str> {
        self.said(topic, key).or_else(|| self.memory.answer(topic, key))
    }

    pub(super) fn to(&self, question: &Question) -> Option<&str> {
        let said = self.said(question.topic, &question.key);
        said.or_else(|| self.memory.answer(question.topic, question.subject()))
    }

    /// Without those of earlier imports.
    pub(super) fn said(&self, topic: Topic, key: &str) -> Option<&str> {
        self.said.get(&(topic, folded(key))).map(String::as_str)
    }

    /// All that staff have said about a topic.
    pub(super) fn of(&self, topic: Topic) -> impl Iterator<Item = &str> {
        let own = self.said.iter().filter(move |((own, _), _)| *own == topic);
        own.map(|(_, answer)| answer.as_str())
    }
}

pub(super) fn choices<'a>(values: impl IntoIterator<Item = &'a str>) -> Arc<[Choice]> {
    values.into_iter().map(|value| Choice { value: value.to_owned(), rows: None }).collect()
}

pub(super) fn not_a_choice(answer: &str, choices: &[&str]) -> Message {
    Message::new(Reason::NotChoice).value(answer).other(choices.join(", "))
}

/// A key as it is compared.
pub(super) fn folded(key: &str) -> String {
    one_line(key).to_lowercase()
}
