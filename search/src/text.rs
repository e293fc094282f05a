//! Splits texts into words, in the same way for documents and queries.

use tantivy::tokenizer::{
    AsciiFoldingFilter, LowerCaser, RemoveLongFilter, SimpleTokenizer, TextAnalyzer,
};

/// The name of the analyzer in the schema.
pub(crate) const ANALYZER: &str = "event_text";

/// The name of the tokenizer for texts that are split into words already, with spaces between them.
pub(crate) const CUT: &str = "cut";

/// Words of this length or longer are neither indexed nor found, in bytes.
const WORD_BYTES_MAX: usize = 64;

/// Words are runs of letters and digits, without accents, in lower case.
pub(crate) fn analyzer() -> TextAnalyzer {
    TextAnalyzer::builder(SimpleTokenizer::default())
        .filter(RemoveLongFilter::limit(WORD_BYTES_MAX))
        .filter(AsciiFoldingFilter)
        .filter(LowerCaser)
        .build()
}

/// Stop words, with the German ones that stand before dates.
/// A query ignores them unless they are quoted or it has no other words.
const FILLERS: [&str; 16] = [
    "a", "am", "an", "and", "at", "by", "for", "from", "im", "in", "of", "on", "the", "this", "to",
    "with",
];

/// Whether this is a stop word.
pub(crate) fn is_filler(word: &str) -> bool {
    FILLERS.contains(&word)
}

/// Prepares a text for the analyzer. Removes characters that would split a word: accents, and the
/// apostrophe before an s. Text in a script without spaces becomes overlapping pairs of characters,
/// because finding its words would need a dictionary for each language.
pub(crate) fn clean(text: &str) -> String {
    let plain = crate::names::plain(text);
    let mut cleaned = String::with_capacity(text.len());
    let mut run = Vec::new();
    let mut letters = plain.chars().peekable();
    while let Some(letter) = letters.next() {
        if is_unspaced(letter) {
            // The others are tone marks and punctuation, which people often leave out.
            run.extend(Some(letter).filter(|letter| letter.is_alphanumeric()));
            continue;
        }
        push_pairs(&mut cleaned, &mut run);
        let apostrophe = matches!(letter, '\'' | '\u{2019}');
        if !(apostrophe && letters.peek() == Some(&'s')) {
            cleaned.push(letter);
        }
    }
    push_pairs(&mut cleaned, &mut run);
    cleaned
}

/// Removes the spaces within text of a script that needs none.
pub(crate) fn join_unspaced(text: &str) -> String {
    let mut joined = String::with_capacity(text.len());
    for letter in text.chars() {
        if is_unspaced(letter) && joined.trim_end().ends_with(is_unspaced) {
            joined.truncate(joined.trim_end().len());
        }
        joined.push(letter);
    }
    joined
}

/// Whether a character is of a script that does not separate words. Korean does, but attaches
/// particles and joins compounds.
fn is_unspaced(letter: char) -> bool {
    let is_thai_lao_tibetan_myanmar_or_khmer =
        matches!(letter, '\u{E00}'..='\u{109F}' | '\u{1780}'..='\u{17FF}');
    let is_kana_or_hangul = matches!(
        letter,
        '\u{3040}'..='\u{30FF}' | '\u{31F0}'..='\u{31FF}' | '\u{AC00}'..='\u{D7AF}'
    );
    is_thai_lao_tibetan_myanmar_or_khmer || is_kana_or_hangul || is_ideograph(letter)
}

fn is_ideograph(letter: char) -> bool {
    matches!(
        letter,
        '\u{3005}' | '\u{3400}'..='\u{9FFF}' | '\u{F900}'..='\u{FAFF}' | '\u{20000}'..='\u{3FFFF}'
    )
}

/// Moves a run of characters into the text, as pairs with spaces around them. A single character
/// stays single.
fn push_pairs(text: &mut String, run: &mut Vec<char>) {
    for pair in run.windows(run.len().clamp(1, 2)) {
        text.push(' ');
        text.extend(pair);
        text.push(' ');
    }
    run.clear();
}

/// Further words by which a text after [`clean`] is found: single ideographs, which are often whole
/// words, and names without their symbols, such as "rem" for "R.E.M." and "pink" for "P!nk".
pub(crate) fn other_spellings(text: &str) -> Vec<String> {
    let mut found: Vec<String> =
        text.chars().filter(|letter| is_ideograph(*letter)).map(String::from).collect();
    let is_symbol = |letter: char| !letter.is_alphanumeric();
    let names = text
        .split_whitespace()
        .map(|name| name.trim_matches(|letter| is_symbol(letter) && letter != '$'));
    for name in names.filter(|name| name.contains(is_symbol)) {
        let as_letters = name.replace('$', "s").replace('!', "i").replace('@', "a");
        found.extend(
            [name, &as_letters].into_iter().flat_map(|name| cut(&name.replace(is_symbol, ""))),
        );
    }
    found
}

/// A word from its end to its start.
pub(crate) fn reversed(word: &str) -> String {
    word.chars().rev().collect()
}

/// The words of a text, in order. `None` if a word is too long to be indexed, because no event can
/// match it.
pub(crate) fn words(text: &str) -> Option<Vec<String>> {
    let text = clean(text);
    let words = cut(&text);
    let too_long = text
        .split(|letter: char| !letter.is_alphanumeric())
        .any(|word| word.len() >= WORD_BYTES_MAX);
    (!too_long).then_some(words)
}

/// The words of a text after [`clean`], in order, without those that are too long.
pub(crate) fn cut(text: &str) -> Vec<String> {
    let mut words = Vec::new();
    let mut analyzer = analyzer();
    let mut stream = analyzer.token_stream(text);
    while stream.advance() {
        words.push(stream.token().text.clone());
    }
    words
}

/// The term for two consecutive words.
pub(crate) fn pair(first: &str, second: &str) -> String {
    format!("{first}+{second}")
}

#[cfg(test)]
mod tests {
    use super::words;

    #[test]
    fn accents_case_and_apostrophes_do_not_matter() {
        let cases = [
            ("Curaçao", "curacao"),
            ("Curac\u{327}ao", "curacao"),
            ("Levi's Stadium", "levis stadium"),
            ("Levi\u{2019}S", "levis"),
            ("L'Orchestre", "l orchestre"),
            ("STRASSE Straße", "strasse strasse"),
            ("Bosnia & Herzegovina", "bosnia herzegovina"),
            ("  \u{0} \u{202E}*:* (a OR b)~2 ", "a or b 2"),
            ("", ""),
        ];
        for (text, expected) in cases {
            assert_eq!(words(text).unwrap().join(" "), expected, "{text:?}");
        }
        assert_eq!(words(&format!("a {}", "x".repeat(64))), None);
        assert_eq!(words(&"x".repeat(63)).unwrap().len(), 1);
    }
}
