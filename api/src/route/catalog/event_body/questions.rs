//! The questions in the body of an event.

use boxoffice_ledger::command::{Event, EventStatus};
use boxoffice_ledger::model::questions::{
    CHOICE_CHARS_MAX, CHOICES_MAX, Per, QUESTION_CHARS_MAX, QUESTIONS_MAX, Question, QuestionId,
    QuestionKind, invalid_questions_field,
};
use schemars::JsonSchema;
use serde::Deserialize;

use crate::http::check::{Check, Variant};
use crate::http::json::LINE;

/// A question at the checkout.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct QuestionBody {
    /// Send it back to reword or move a question. Without it, the question is new, unless the event
    /// has one with the same `label`, `kind` and `per`.
    #[schemars(range(max = QUESTIONS_MAX - 1))]
    id: Option<u8>,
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
    /// Ignored, so that a question can be sent back as it was read.
    #[serde(rename = "first_label")]
    _first_label: Option<String>,
}

/// Sets an event's questions. Those of a published event have answers, so they keep their ids, and
/// are switched off if the body leaves them out.
pub fn apply(bodies: &[QuestionBody], check: &mut Check, event: &mut Event) {
    let published = if event.status == EventStatus::Draft { &[][..] } else { event.questions() };
    let bodies = &bodies[..bodies.len().min(QUESTIONS_MAX + 1)];
    let mut all =
        Vec::from_iter(bodies.iter().enumerate().map(|(at, body)| body.question(check, at)));
    give_ids(&mut all, bodies, published);
    for (new, body) in all.iter_mut().zip(bodies) {
        let is_known = body.id.is_some() || !published.is_empty();
        let is_same =
            |old: &&Question| if is_known { old.id == new.id } else { old.reads_same_as(new) };
        if let Some(old) = event.questions().iter().find(is_same) {
            new.take_origin(old);
        }
    }

    for (at, new) in all.iter().enumerate() {
        let Some(old) = published.iter().find(|old| old.id == new.id) else { continue };
        if (old.kind, old.per) != (new.kind, new.per) {
            check.add_problem(
                format!("/questions/{at}/{}", if old.kind == new.kind { "per" } else { "kind" }),
                "frozen",
                "cannot change after publishing: send a new question, without an id",
            );
        }
    }

    let left_out = published.iter().filter(|old| all.iter().all(|new| new.id != old.id));
    all.extend(Vec::from_iter(left_out.map(|old| Question { is_active: false, ..old.clone() })));
    let problem = invalid_questions_field(&all);
    if let Some(invalid) = problem.filter(|invalid| !check.has_problem(&invalid.pointer)) {
        check.add_problem(invalid.pointer, "invalid", invalid.detail);
    }
    event.questions = (!all.is_empty()).then_some(all);
}

/// Gives each question that was sent without an id that of the same published question, so that a
/// body can be sent twice. Otherwise it gets the lowest free one.
fn give_ids(sent: &mut [Question], bodies: &[QuestionBody], published: &[Question]) {
    let mut taken = Vec::from_iter(bodies.iter().filter_map(|body| body.id.map(QuestionId)));
    for (new, _) in sent.iter_mut().zip(bodies).filter(|(_, body)| body.id.is_none()) {
        let same =
            published.iter().filter(|old| old.reads_same_as(new) && !taken.contains(&old.id));
        let is_free =
            |id: &QuestionId| !taken.contains(id) && published.iter().all(|old| old.id != *id);
        let free = (0..=u8::MAX).map(QuestionId).find(is_free);
        new.id = same.min_by_key(|old| !old.is_active).map(|old| old.id).or(free).unwrap_or(new.id);
        taken.push(new.id);
    }
}

impl QuestionBody {
    fn question(&self, check: &mut Check, at: usize) -> Question {
        let field = |name: &str| format!("/questions/{at}/{name}");
        let kind = check.variant(&field("kind"), Some(self.kind)).unwrap_or(QuestionKind::Text);
        let usual = if kind == QuestionKind::Name { Per::Ticket } else { Per::Order };
        let choices = self.choices.iter().flatten().take(CHOICES_MAX + 1);
        Question {
            id: QuestionId(self.id.unwrap_or_default()),
            label: check.line(&field("label"), &self.label, QUESTION_CHARS_MAX),
            kind,
            per: check.variant(&field("per"), self.per).unwrap_or(usual),
            choices: choices
                .map(|choice| check.line(&field("choices"), choice, CHOICE_CHARS_MAX))
                .collect(),
            is_required: self.required.unwrap_or(false),
            is_active: self.active.unwrap_or(true),
            first_label: None,
        }
    }
}
