//! Turns the bytes of a file into text.

use std::borrow::Cow;

use chardetng::{EncodingDetector, Iso2022JpDetection, Utf8Detection};
pub use encoding_rs::Encoding;

/// The detector takes the region of a file as a top-level domain. Without one, it reads short
/// Western files with "£25" or "Hélène" as Central European.
const REGION: &[u8] = b"de";

/// The text of a file without its byte order mark.
pub fn decode<'a>(bytes: &'a [u8], stated: Option<&'static Encoding>) -> Cow<'a, str> {
    encoding_of(bytes, stated).decode(bytes).0
}

/// The encoding of a file. A byte order mark outranks the `stated` one.
pub(crate) fn encoding_of(bytes: &[u8], stated: Option<&'static Encoding>) -> &'static Encoding {
    let marked = Encoding::for_bom(bytes).map(|(encoding, _)| encoding);
    let plain = || str::from_utf8(bytes).is_ok().then_some(encoding_rs::UTF_8);
    marked.or(stated).or_else(plain).unwrap_or_else(|| {
        let mut detector = EncodingDetector::new(Iso2022JpDetection::Deny);
        detector.feed(bytes, true);
        detector.guess(Some(REGION), Utf8Detection::Allow)
    })
}

/// Replaces each run of spaces, line breaks and control characters with one space.
pub(crate) fn one_line(text: &str) -> String {
    let clean: String =
        text.chars().map(|letter| if letter.is_control() { ' ' } else { letter }).collect();
    clean.split_whitespace().collect::<Vec<_>>().join(" ")
}
