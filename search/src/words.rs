//! The words of an event for the index: each once, with the grade of the best field that has it.

use std::collections::{BTreeMap, BTreeSet};

use crate::text;
use crate::weights::Grade;

/// Collects the words of an event's texts.
#[derive(Default)]
pub(crate) struct Words {
    graded: BTreeMap<String, Grade>,
    pairs: BTreeSet<String>,
}

impl Words {
    /// Adds a text after [`text::clean`].
    pub fn add_text(&mut self, text: &str, grade: Grade) {
        let mut before: Option<String> = None;
        for word in text::cut(text) {
            let best = self.graded.entry(word.clone()).or_insert(grade);
            *best = grade.max(*best);
            // A description has many pairs, which say little. Stop words are skipped because queries ignore them too.
            if grade == Grade::Description || text::is_filler(&word) {
                continue;
            }
            if let Some(before) = before.replace(word.clone()) {
                self.pairs.insert(text::pair(&before, &word));
            }
        }
    }

    /// Each word, repeated as often as its grade, with spaces between them.
    pub fn graded(&self) -> String {
        let mut text = String::new();
        for (word, grade) in &self.graded {
            for _ in 0..*grade as usize {
                text.push_str(word);
                text.push(' ');
            }
        }
        text
    }

    /// The pairs of consecutive words, with spaces between them.
    pub fn pairs(&self) -> String {
        self.pairs.iter().map(String::as_str).collect::<Vec<_>>().join(" ")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_word_has_the_grade_of_its_best_field() {
        let mut words = Words::default();
        words.add_text("Mozart in Berlin", Grade::Description);
        words.add_text("Day of Mozart", Grade::Kind);
        assert_eq!(words.graded(), "berlin day day in mozart mozart of of ");
        assert_eq!(words.pairs(), "day+mozart");
    }
}
