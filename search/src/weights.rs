//! The weight of a word in a hit. It depends on how the word matches, and on the best field that
//! has it.
//!
//! Each word of an event is indexed once. Its frequency in the index is the grade of the best field
//! that has it, so one posting list per word contains both the events and their weights.
//!
//! ```text
//!  bits 12..16: number of exact words     bits 0..12: sum of the weights of all words, in tenths
//! ```

/// The weight of a word, or the sum for all words of a hit.
pub(crate) type Weight = u16;

/// Added for each exact word, that is, one that matches without typing errors. It is larger than
/// all other weights together.
pub(crate) const EXACT: Weight = 1 << EXACT_SHIFT;
/// The lowest bit of the number of exact words.
pub(crate) const EXACT_SHIFT: u32 = 12;

/// The grade of the best field that has a word. It is stored as the word's frequency.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Grade {
    Description = 1,
    /// Country or category.
    Kind,
    /// Venue or city.
    Place,
    Performer,
    Name,
}

/// The weight of a word by its grade. No grade is 0.
pub(crate) type Weights = [Weight; 6];
/// The index into [`Weights`] that are the same for all grades.
pub(crate) const ANY_GRADE: usize = 0;

/// The word matches exactly.
pub(crate) const TYPED: Weights = [0, EXACT + 10, EXACT + 30, EXACT + 50, EXACT + 70, EXACT + 80];
/// The word is the start of a longer one.
pub(crate) const UNFINISHED: Weights = [0, EXACT + 9, EXACT + 9, EXACT + 9, EXACT + 9, EXACT + 40];
/// The word matches a day of the event.
pub(crate) const DATE: Weights = [EXACT + 40; 6];
/// The word is the last part of a longer one. That can be chance, as with "ring" in "engineering",
/// so it is not an exact word.
pub(crate) const ENDING: Weights = [20; 6];
/// The word matches with one typing error, or with two.
pub(crate) const ONE_TYPO: Weights = [10; 6];
pub(crate) const TWO_TYPOS: Weights = [5; 6];
/// Added if two consecutive words are also consecutive in the event.
pub(crate) const PAIR: Weights = [15; 6];
/// Added if the query is the event's whole name. It counts as one more exact word, so no popularity
/// makes up for it.
pub(crate) const WHOLE_NAME: Weights = [EXACT; 6];
/// Filters add no weight.
pub(crate) const FILTER: Weights = [0; 6];
/// The weight of each event if the query has no words.
pub(crate) const EMPTY_QUERY: Weight = 10;

#[cfg(test)]
mod tests {
    use super::*;
    use crate::QUERY_WORDS_MAX;

    #[test]
    fn weights_never_add_up_to_an_exact_word() {
        let words = QUERY_WORDS_MAX as Weight;
        // A written date and a time count as one word each.
        let mentions = 2 * TYPED[Grade::Name as usize];
        let best = words * TYPED[Grade::Name as usize] + words * PAIR[ANY_GRADE];
        assert_eq!(
            (best >> EXACT_SHIFT, usize::from(best >> EXACT_SHIFT)),
            (words, QUERY_WORDS_MAX)
        );
        assert!(
            best < Weight::MAX - WHOLE_NAME[ANY_GRADE] - mentions,
            "one is left to tell what counts nothing from what is not there"
        );
    }
}
