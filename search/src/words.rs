//! The words of an event for the index: each once, with the grade of the best field that has it.

use std::collections::{BTreeMap, BTreeSet};

use crate::text;
use crate::weights::Grade;

/// The shortest last part of a compound that is found by itself, and the shortest part before it,
/// in letters.
pub(crate) const ENDING_LETTERS_MIN: usize = 4;
pub(crate) const HEAD_LETTERS_MIN: usize = 3;

/// Collects the words of an event's texts.
#[derive(Default)]
pub(crate) struct Words {
    graded: BTreeMap<String, Grade>,
    pairs: BTreeSet<String>,
    /// Words that may be compounds, reversed.
    endings: BTreeSet<String>,
}

impl Words {
    /// Adds a text after [`text::clean`].
    pub fn add_text(&mut self, text: &str, grade: Grade) {
        let mut before: Option<String> = None;
        for word in text::cut(text) {
            self.add_word(word.clone(), grade);
            // A description has many pairs, which say little. Stop words are skipped because
            // queries ignore them too.
            if grade == Grade::Description || text::is_filler(&word) {
                continue;
            }
            if let Some(before) = before.replace(word.clone()) {
                self.pairs.insert(text::pair(&before, &word));
            }
            if word.chars().count() >= HEAD_LETTERS_MIN + ENDING_LETTERS_MIN {
                self.endings.insert(text::reversed(&word));
            }
        }
        text::other_spellings(text).into_iter().for_each(|word| self.add_word(word, grade));
    }

    /// Adds a word in the form of [`text::words`].
    pub fn add_word(&mut self, word: String, grade: Grade) {
        let best = self.graded.entry(word).or_insert(grade);
        *best = grade.max(*best);
    }

    /// The long words outside the description, each reversed, with spaces between them.
    pub fn endings(&self) -> String {
        self.endings.iter().map(String::as_str).collect::<Vec<_>>().join(" ")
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
