//! The questions in the body of an event.

use boxoffice_ledger::command::{Event, EventStatus};
use boxoffice_ledger::model::questions::{
    CHOICE_CHARS_MAX, CHOICES_MAX, Per, QUESTION_CHARS_MAX, QUESTIONS_MAX, Question, QuestionKind,
    invalid_questions_field,
};
use schemars::JsonSchema;
use serde::Deserialize;

use crate::http::check::{Check, Variant};
use crate::http::json::LINE;

/// A question at the checkout.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct QuestionBody {
    #[schemars(length(max = QUESTION_CHARS_MAX), pattern(LINE))]
    label: String,
    /// One question can be the `name`, which the ticket and the gates show.
    kind: Variant<QuestionKind>,
    /// By default `order`. A name is always asked per `ticket`.
    per: Option<Variant<Per>>,
    /// For the kind `choice`: different texts of at most 80 characters.
    #[schemars(length(min = 2, max = CHOICES_MAX))]
    choices: Option<Vec<String>>,
    /// Whether online buyers must answer it, or tick its checkbox; by default, they need not.
    required: Option<bool>,
    /// Whether it is asked; by default, it is.
    active: Option<bool>,
}

/// Sets the questions of a draft. Those of a published event keep their positions, to which answers
/// refer, and are switched off if the body leaves them out.
pub fn apply(bodies: &[QuestionBody], check: &mut Check, event: &mut Event) {
    let bodies = bodies.iter().take(QUESTIONS_MAX + 1).enumerate();
    let sent: Vec<Question> = bodies.map(|(at, body)| body.question(check, at)).collect();
    if let Some(invalid) = invalid_questions_field(&sent) {
        if !check.has_problem(&invalid.pointer) {
            check.add_problem(invalid.pointer, "invalid", invalid.detail);
        }
        return;
    }

    let kept = if event.status == EventStatus::Draft { &[][..] } else { event.questions() };
    let mut all: Vec<Question> =
        kept.iter().map(|old| Question { is_active: false, ..old.clone() }).collect();
    for (at, new) in sent.into_iter().enumerate() {
        match all.iter_mut().find(|old| old.is_same_as(&new)) {
            Some(old) if old.kind == new.kind && old.per == new.per => *old = new,
            Some(old) => check.add_problem(
                format!("/questions/{at}/{}", if old.kind == new.kind { "per" } else { "kind" }),
                "frozen",
                "cannot change after publishing: add a question with another label",
            ),
            None => all.push(new),
        }
    }
    if let Some(invalid) = invalid_questions_field(&all) {
        check.add_problem("/questions", "invalid", invalid.detail);
    }
    event.questions = (!all.is_empty()).then_some(all);
}

impl QuestionBody {
    fn question(&self, check: &mut Check, at: usize) -> Question {
        let field = |name: &str| format!("/questions/{at}/{name}");
        let kind = check.variant(&field("kind"), Some(self.kind)).unwrap_or(QuestionKind::Text);
        let usual = if kind == QuestionKind::Name { Per::Ticket } else { Per::Order };
        let choices = self.choices.iter().flatten().take(CHOICES_MAX + 1);
        Question {
            label: check.line(&field("label"), &self.label, QUESTION_CHARS_MAX),
            kind,
            per: check.variant(&field("per"), self.per).unwrap_or(usual),
            choices: choices
                .map(|choice| check.line(&field("choices"), choice, CHOICE_CHARS_MAX))
                .collect(),
            is_required: self.required.unwrap_or(false),
            is_active: self.active.unwrap_or(true),
        }
    }
}
