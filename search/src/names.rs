//! How names are compared, in the search for events and in the search for people. Gates work
//! offline, so `web/src/gate/names.js` has the same rules. `tests/names.txt` tests both.

use std::borrow::Cow;

use unicode_normalization::UnicodeNormalization;
use unicode_normalization::char::is_combining_mark;

/// A search for a person. Each of its words must be a part of a name, in which spaces and
/// punctuation do not count.
pub struct NameQuery {
    /// The spellings of each word.
    words: Vec<Vec<String>>,
}

impl NameQuery {
    pub fn new(text: &str) -> Self {
        let words = text.split_whitespace().filter(|word| !letters(word).is_empty());
        Self {
            words: words.map(|word| spellings(word).map(|word| letters(&word)).collect()).collect(),
        }
    }

    /// Whether each word is in one of these names. A query without words matches nobody.
    pub fn matches(&self, names: &[&str]) -> bool {
        let names: Vec<String> =
            names.iter().flat_map(|name| spellings(name)).map(|name| letters(&name)).collect();
        !self.words.is_empty()
            && self
                .words
                .iter()
                .all(|word| word.iter().any(|word| names.iter().any(|name| name.contains(word))))
    }
}

/// The letters and digits of a text, without case and accents.
pub fn letters(text: &str) -> String {
    let mut letters = plain(text);
    letters.retain(char::is_alphanumeric);
    letters
}

/// A text, and its other spelling if it has one: "Mueller" for "Müller", and no spaces in scripts
/// that need none.
pub(crate) fn spellings(text: &str) -> impl Iterator<Item = Cow<'_, str>> {
    let other = (!text.is_ascii()).then(|| text.to_lowercase().nfc().collect::<String>()).and_then(
        |lower| {
            let spelled_out = lower
                .replace('ä', "ae")
                .replace(['ö', 'ø'], "oe")
                .replace('ü', "ue")
                .replace('å', "aa");
            Some(crate::text::join_unspaced(&spelled_out)).filter(|other| *other != lower)
        },
    );
    std::iter::once(text.into()).chain(other.map(Cow::Owned))
}

/// A text in lower case, without accents, and with one form of each letter.
pub(crate) fn plain(text: &str) -> String {
    if text.is_ascii() {
        return text.to_ascii_lowercase();
    }
    // Symbols must not become letters, or a trade mark sign would add "tm" to its word.
    let text = text.replace(['™', '℠', '№'], " ");
    let mut plain = String::with_capacity(text.len());
    for letter in text.nfkd().flat_map(char::to_lowercase).filter(|letter| !is_optional(*letter)) {
        match SAME.iter().find(|(forms, _)| !letter.is_ascii() && forms.contains(letter)) {
            Some((_, usual)) => plain.push_str(usual),
            None => plain.push(letter),
        }
    }
    plain.nfc().collect()
}

/// Letters that Unicode does not split into a base and an accent, and what people type for them.
/// The last four are Arabic and Persian.
#[rustfmt::skip]
const SAME: [(&str, &str); 15] = [
    ("ß", "ss"), ("æ", "ae"), ("œ", "oe"), ("þ", "th"), ("ø", "o"), ("ł", "l"), ("đð", "d"),
    ("ħ", "h"), ("ı", "i"), ("ς", "σ"), ("ʻʼ", "'"), ("\u{671}", "\u{627}"),
    ("\u{649}\u{6CC}", "\u{64A}"), ("\u{6A9}", "\u{643}"), ("\u{629}", "\u{647}"),
];

/// Whether people leave a character out: accents, the vowels of Arabic and Hebrew, and characters
/// that only affect the layout.
fn is_optional(letter: char) -> bool {
    // In Japanese and in the scripts of South and Southeast Asia, marks belong to the spelling.
    let is_accent = is_combining_mark(letter)
        && !matches!(letter, '\u{900}'..='\u{1AAF}' | '\u{3099}' | '\u{309A}');
    is_accent || matches!(letter, '\u{AD}' | '\u{640}' | '\u{200C}'..='\u{200F}' | '\u{2060}')
}
