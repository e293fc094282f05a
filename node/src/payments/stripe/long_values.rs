//! Metadata that is longer than Stripe allows. It continues under the keys `name2`, `name3`, and so
//! on.

use serde_json::Value;

/// The fields of a form for an ASCII text; none if it is empty.
pub fn write(name: &str, text: &str) -> Vec<(String, String)> {
    let field = |(nth, piece)| {
        (format!("metadata[{}]", key(name, nth)), String::from_utf8_lossy(piece).into_owned())
    };
    (1..).zip(text.as_bytes().chunks(super::METADATA_MAX)).map(field).collect()
}

pub fn read(metadata: &Value, name: &str) -> String {
    (1..).map_while(|nth| metadata[key(name, nth)].as_str()).collect()
}

fn key(name: &str, nth: u32) -> String {
    if nth == 1 { name.to_owned() } else { format!("{name}{nth}") }
}
