//! Turns the bytes of a file into text.

use chardetng::{EncodingDetector, Iso2022JpDetection, Utf8Detection};
pub use encoding_rs::Encoding;

/// The detector takes the region of a file as a top-level domain. Without one, it reads short
/// Western files with "£25" or "Hélène" as Central European.
const REGION: &[u8] = b"de";

/// The text of a file without its byte order mark, and the encoding that it had. A byte order mark
/// outranks the `stated` encoding.
pub fn decode(bytes: &[u8], stated: Option<&'static Encoding>) -> (String, &'static Encoding) {
    let encoding = stated.unwrap_or_else(|| {
        let mut detector = EncodingDetector::new(Iso2022JpDetection::Deny);
        detector.feed(bytes, true);
        detector.guess(Some(REGION), Utf8Detection::Allow)
    });
    let (text, used, _) = encoding.decode(bytes);
    (text.into_owned(), used)
}

/// Replaces each run of spaces, line breaks and control characters with one space.
pub(crate) fn one_line(text: &str) -> String {
    let clean: String =
        text.chars().map(|letter| if letter.is_control() { ' ' } else { letter }).collect();
    clean.split_whitespace().collect::<Vec<_>>().join(" ")
}
