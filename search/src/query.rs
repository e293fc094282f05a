//! Parses the text of a search. Double quotes are the only syntax, and there are no syntax errors.

use tantivy::query::{
    BooleanQuery, ConstScoreQuery, EmptyQuery, FuzzyTermQuery, Occur, Query as IndexQuery,
    TermQuery,
};
use tantivy::schema::{Field, IndexRecordOption, Term};

use crate::text;
use crate::{QUERY_BYTES_MAX, QUERY_WORDS_MAX};

pub(crate) const QUOTES: [char; 4] = ['"', '\u{201C}', '\u{201D}', '\u{201E}'];

/// A word or a phrase.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Part {
    /// A word; the last one of a query may be unfinished.
    Word {
        /// In the form of [`text::words`].
        word: String,
        /// Whether it also matches longer words that start with it.
        unfinished: bool,
    },
    /// Consecutive words.
    Phrase(Vec<String>),
}

impl Part {
    fn is_filler(&self) -> bool {
        matches!(self, Part::Word { word, .. } if text::is_filler(word))
    }
}

/// The parts of a text, which must all match. `None` if no event can match the text; no parts if
/// the text is empty.
pub(crate) fn required_parts(text: &str) -> Option<Vec<Part>> {
    let mut parts = parts(text)?;
    if parts.is_empty() {
        return text.trim().is_empty().then_some(parts);
    }
    if let (Some(Part::Word { unfinished, .. }), Some(last)) =
        (parts.last_mut(), text.chars().next_back())
    {
        *unfinished = last.is_alphanumeric();
    }
    if !parts.iter().all(Part::is_filler) {
        parts.retain(|part| !part.is_filler());
    }
    Some(parts)
}

/// The term of the events whose name has these words and no others, apart from stop words.
pub(crate) fn whole_name(parts: &[Part]) -> String {
    let words = parts.iter().map(|part| match part {
        Part::Word { word, .. } => word.clone(),
        Part::Phrase(words) => {
            words.iter().filter(|word| !text::is_filler(word)).cloned().collect()
        }
    });
    format!("={}", words.collect::<String>())
}

/// Splits a text into at most [`QUERY_WORDS_MAX`] words. `None` if one of them is too long to be
/// indexed.
fn parts(text: &str) -> Option<Vec<Part>> {
    let pieces: Vec<&str> = text[..used_bytes(text)].split(QUOTES).collect();
    let mut parts = Vec::new();
    let mut room = QUERY_WORDS_MAX;
    for (position, piece) in pieces.iter().enumerate() {
        let mut words = text::words(piece)?;
        words.truncate(room);
        room -= words.len();
        // Pieces at odd positions are between two quotes, unless the closing one is missing.
        let quoted = position % 2 == 1 && position + 1 < pieces.len();
        if quoted && words.len() > 1 {
            parts.push(Part::Phrase(words));
        } else {
            parts.extend(words.into_iter().map(|word| Part::Word { word, unfinished: false }));
        }
    }
    Some(parts)
}

/// The words of a text, within the limits of a query. `None` if one of them is too long to be
/// indexed.
pub(crate) fn first_words(text: &str) -> Option<Vec<String>> {
    let mut words = text::words(&text[..used_bytes(text)])?;
    words.truncate(QUERY_WORDS_MAX);
    Some(words)
}

/// The length of the text that is used, in bytes.
pub(crate) fn used_bytes(text: &str) -> usize {
    let mut end = text.len().min(QUERY_BYTES_MAX);
    while !text.is_char_boundary(end) {
        end -= 1;
    }
    end
}

/// Finds events with all words in one field, for suggestions. The last word may be unfinished, and
/// with `typo` have one typing error.
pub(crate) fn prefix_query(field: Field, words: &[String], typo: bool) -> Box<dyn IndexQuery> {
    let Some((last, finished)) = words.split_last() else { return Box::new(EmptyQuery) };
    let term = |word: &String| Term::from_field_text(field, word);
    let mut clauses: Vec<(Occur, Box<dyn IndexQuery>)> = Vec::new();
    for word in finished {
        clauses.push((Occur::Must, unscored(TermQuery::new(term(word), IndexRecordOption::Basic))));
    }
    clauses.push((
        Occur::Must,
        unscored(FuzzyTermQuery::new_prefix(term(last), u8::from(typo), true)),
    ));
    Box::new(BooleanQuery::new(clauses))
}

fn unscored(query: impl IndexQuery) -> Box<dyn IndexQuery> {
    Box::new(ConstScoreQuery::new(Box::new(query), 0.0))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn word(text: &str) -> Part {
        Part::Word { word: text.to_owned(), unfinished: false }
    }

    #[test]
    fn texts_become_words_and_phrases() {
        assert_eq!(parts("Final east").unwrap(), [word("final"), word("east")]);
        let phrase = Part::Phrase(vec!["new".to_owned(), "york".to_owned()]);
        assert_eq!(parts("a \"New York\" b").unwrap(), [word("a"), phrase.clone(), word("b")]);
        assert_eq!(
            parts("\"one\" \"not closed").unwrap(),
            [word("one"), word("not"), word("closed")]
        );
        assert_eq!(parts("\"\"\"\" !?*").unwrap(), []);

        let unfinished = Part::Word { word: "b".to_owned(), unfinished: true };
        assert_eq!(required_parts("a \"New York\" b").unwrap(), [phrase, unfinished]);
        assert_eq!(
            required_parts("in the ").unwrap(),
            [word("in"), word("the")],
            "fillers count if there is nothing else"
        );
        assert_eq!((required_parts(" "), required_parts("?!")), (Some(Vec::new()), None));
    }

    #[test]
    fn texts_are_bounded() {
        assert_eq!(parts(&"w ".repeat(1_000)).unwrap().len(), QUERY_WORDS_MAX);
        assert_eq!(
            parts(&format!("{} tail", "\u{e9}a ".repeat(200))).unwrap().len(),
            QUERY_WORDS_MAX
        );
        assert_eq!(parts(&"x".repeat(1_000_000)), None);
        let quotes = parts(&"\"a b\" ".repeat(100)).unwrap();
        assert_eq!(quotes.len(), QUERY_WORDS_MAX / 2);
    }
}
