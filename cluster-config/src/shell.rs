//! Text in the commands that messages tell people to run.

use std::fmt::Display;

/// The text as one word of a POSIX shell. It gets quotes only if it needs them.
pub fn quote(text: impl Display) -> String {
    let text = text.to_string();
    let is_plain = |letter: char| letter.is_ascii_alphanumeric() || "-_./,:@+".contains(letter);
    if !text.is_empty() && text.chars().all(is_plain) {
        text
    } else {
        format!("'{}'", text.replace('\'', r"'\''"))
    }
}
