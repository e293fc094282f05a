//! What an event remembers of its imports, so that a repeat reads its file in the same way.
//!
//! Everything is remembered by the file's headings and values, and never by a column's number. So a
//! choice has no effect on a file that lacks what it was about. What staff say outranks it.

use std::collections::{BTreeMap, BTreeSet};

use boxoffice_ledger::model::orders::{IMPORT_CHOICES_MAX, ImportChoice};

use super::Choices;
use super::layout::{Field, Layout};
use super::questions::{Question, Topic, folded};

/// The topics that are no questions. The key of the first two is a field, and their answer is the
/// heading that staff have given it, or taken from it.
const COLUMN: &str = "column";
const NO_COLUMN: &str = "no_column";
const EVENT_COLUMN: &str = "event_column";
/// The key is one of several events in a file whose rows are all for this event.
const OWN_EVENT: &str = "own_event";

/// The answer to each topic and key.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Memory(BTreeMap<(String, String), String>);

impl FromIterator<ImportChoice> for Memory {
    fn from_iter<I: IntoIterator<Item = ImportChoice>>(choices: I) -> Self {
        Self(choices.into_iter().map(|one| ((one.topic, one.key), one.answer)).collect())
    }
}

impl Memory {
    pub(super) fn answer(&self, topic: Topic, key: &str) -> Option<&str> {
        self.get(topic.into(), key)
    }

    pub(super) fn has(&self, topic: Topic) -> bool {
        self.0.keys().any(|(own, _)| own == <&str>::from(topic))
    }

    /// Whether a file has several events, which were all imported into this one before.
    pub(super) fn are_own(&self, events: &[(String, usize)]) -> bool {
        events.len() > 1 && events.iter().all(|(name, _)| self.get(OWN_EVENT, name).is_some())
    }

    /// What the next import starts with. `own_events` are those of a file whose rows are all for
    /// this event. Of too many choices, the earlier imports' are dropped first.
    pub(super) fn updated(
        &self,
        layout: &Layout,
        choices: &Choices,
        questions: &[Question],
        own_events: &[(String, usize)],
    ) -> Vec<ImportChoice> {
        let heading = |column: usize| layout.table.header.cell(column);
        let mut new = Vec::new();
        for (field, column) in &choices.columns {
            let taken = layout.found.get(field).filter(|_| column.is_none());
            let is_unique = |at: &usize| folded(&layout.keys[*at]) == folded(heading(*at));
            let given = column.filter(is_unique).map_or("", heading);
            new.push((COLUMN, field.into(), given));
            new.push((NO_COLUMN, field.into(), taken.copied().map_or("", heading)));
        }
        new.extend(choices.event_column.map(|at| (EVENT_COLUMN, "", at.map_or("", heading))));
        new.extend(own_events.iter().map(|(name, _)| (OWN_EVENT, name.as_str(), "")));
        let headings = BTreeSet::from_iter(layout.table.header.cells().map(folded));
        for question @ Question { topic, key, answer, .. } in questions {
            // The key of a column without its own heading is its number.
            if *topic != Topic::Headings || headings.contains(&folded(key)) {
                new.extend(answer.as_deref().map(|it| (topic.into(), question.subject(), it)));
            }
        }

        let is_one_chosen =
            own_events.is_empty() && choices.answers.said(Topic::EventValue, "").is_some();
        let old = self.0.iter().map(|((topic, key), answer)| (&**topic, &**key, &**answer));
        let old = old.filter(|(topic, ..)| *topic != OWN_EVENT || !is_one_chosen);
        let choice = |(topic, key, answer): (&str, &str, &str)| ImportChoice {
            topic: topic.into(),
            key: folded(key),
            answer: answer.into(),
        };
        let mut seen = BTreeSet::new();
        let all = new.into_iter().chain(old).map(choice);
        let all = all.filter(|one| seen.insert((one.topic.clone(), one.key.clone())));
        all.filter(|one| !one.is_too_long()).take(IMPORT_CHOICES_MAX).collect()
    }

    fn get(&self, topic: &str, key: &str) -> Option<&str> {
        self.0.get(&(topic.to_owned(), folded(key))).map(String::as_str)
    }
}

impl Choices {
    /// Adds the columns that an earlier import has assigned, and returns their fields. `keys` are
    /// the file's headings, and `found` has the column that each field has by its heading.
    pub(super) fn recall_columns(
        &mut self,
        keys: &[String],
        found: &BTreeMap<Field, usize>,
    ) -> Vec<Field> {
        let memory = &self.answers.memory;
        let column = |topic, key| {
            let heading = folded(memory.get(topic, key)?);
            let at = keys.iter().position(|own| folded(own) == heading)?;
            let is_free = !self.columns.values().any(|chosen| *chosen == Some(at))
                && self.answers.said(Topic::Headings, &keys[at]).is_none();
            is_free.then_some(at)
        };
        let names = memory.0.keys().filter(|(topic, _)| topic == COLUMN).map(|(_, name)| name);
        let recalled = BTreeMap::from_iter(names.filter_map(|name| {
            let field = name.parse().ok().filter(|field| !self.columns.contains_key(field))?;
            let taken = column(NO_COLUMN, name).filter(|at| found.get(&field) == Some(at));
            Some((field, column(COLUMN, name).map(Some).or(taken.map(|_| None))?))
        }));
        self.event_column = self.event_column.or(column(EVENT_COLUMN, "").map(Some));
        self.columns.extend(&recalled);
        recalled.into_keys().collect()
    }
}
