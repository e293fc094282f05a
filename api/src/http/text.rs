//! Normalises text where it enters: in JSON bodies, paths, queries and forms. All other code can
//! compare texts byte by byte.
//!
//! Keyboards differ in whether they send an accented letter as one character or as two, so text is
//! composed (Unicode NFC). Invisible marks of the text direction come with pasted Hebrew and
//! Arabic, and are dropped. Overrides of the direction can disguise a text: they stay, and the
//! checks of the fields refuse them.

use std::borrow::Cow;

use unicode_normalization::UnicodeNormalization;

pub fn normalize(text: &str) -> Cow<'_, str> {
    if text.is_ascii() {
        text.into()
    } else {
        Cow::Owned(text.chars().filter(|letter| !is_mark(*letter)).nfc().collect())
    }
}

/// Whether a character is a mark, an embedding or an isolate of the text direction, or a byte order
/// mark.
fn is_mark(letter: char) -> bool {
    matches!(
        letter,
        '\u{61c}'
            | '\u{200e}'
            | '\u{200f}'
            | '\u{202a}'..='\u{202c}'
            | '\u{2066}'..='\u{2069}'
            | '\u{feff}'
    )
}

/// Normalises every string in a JSON document. Invalid JSON stays invalid.
pub fn normalize_json(json: &[u8]) -> Cow<'_, [u8]> {
    if is_plain(json) {
        return json.into();
    }
    let mut out = Vec::with_capacity(json.len());
    let mut rest = json;
    while let Some(start) = rest.iter().position(|byte| *byte == b'"') {
        let mut strings =
            serde_json::Deserializer::from_slice(&rest[start..]).into_iter::<String>();
        let Some(Ok(text)) = strings.next() else { break };
        out.extend_from_slice(&rest[..start]);
        out.extend(serde_json::to_vec(&normalize(&text)).unwrap_or_default());
        rest = &rest[start + strings.byte_offset()..];
    }
    out.extend_from_slice(rest);
    out.into()
}

/// Whether all strings in a JSON document are ASCII.
fn is_plain(json: &[u8]) -> bool {
    json.is_ascii() && !(json.contains(&b'\\') && json.windows(2).any(|pair| pair == b"\\u"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn text_has_one_form() {
        for (text, expected) in [
            ("Pa\u{308}sswo\u{308}rter", "P\u{e4}ssw\u{f6}rter"),
            ("\u{1112}\u{1161}\u{11ab}", "\u{d55c}"),
            ("\u{202b}\u{5e9}\u{200f}\u{202c}", "\u{5e9}"),
            ("\u{202e}abc", "\u{202e}abc"),
            ("\u{645}\u{6cc}\u{200c}\u{631}", "\u{645}\u{6cc}\u{200c}\u{631}"),
        ] {
            assert_eq!(normalize(text), expected);
        }
    }

    #[test]
    fn only_the_strings_of_json_change() {
        for (json, expected) in [
            (
                r#"{"a\u0308": ["\"u\u0308", 1.50], "b": 1, "b": 2}"#,
                "{\"\u{e4}\": [\"\\\"\u{fc}\", 1.50], \"b\": 1, \"b\": 2}",
            ),
            ("\"\\n\u{303}\"", "\"\\n\u{303}\""),
            ("[\"a\u{308}\", \"\\ud800\", \"open", "[\"\u{e4}\", \"\\ud800\", \"open"),
        ] {
            assert_eq!(String::from_utf8_lossy(&normalize_json(json.as_bytes())), expected);
        }
    }
}
