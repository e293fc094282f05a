//! Formats an e-mail as RFC 5322 requires.

use std::io;

use base64::Engine;
use base64::engine::general_purpose::STANDARD as BASE64;

use super::Email;
use crate::new_id;

/// Bytes of text in one encoded word, which has at most 75 characters with its delimiters (RFC 2047).
const WORD_BYTES_MAX: usize = 45;

/// The complete message. Control characters in headers are refused, because line breaks could forge further headers.
///
/// # Errors
/// [`io::ErrorKind::InvalidInput`] for a control character in a header.
pub fn message(from: &str, email: &Email) -> io::Result<String> {
    if [from, &email.to, &email.subject].iter().any(|line| line.chars().any(char::is_control)) {
        return Err(io::Error::new(io::ErrorKind::InvalidInput, "control character in an e-mail header"));
    }
    let date = jiff::Timestamp::now().strftime("%a, %d %b %Y %H:%M:%S +0000");
    let host = from.rsplit_once('@').map_or("localhost", |(_, host)| host);
    let body = email.text.replace('\n', "\r\n");
    Ok(format!(
        "From: {from}\r\nTo: {}\r\nSubject: {}\r\nDate: {date}\r\nMessage-ID: <{:032x}@{host}>\r\nMIME-Version: 1.0\r\n\
         Content-Type: text/plain; charset=utf-8\r\nContent-Transfer-Encoding: 8bit\r\nAuto-Submitted: auto-generated\r\n\r\n{body}",
        email.to,
        words(&email.subject),
        new_id::entropy(),
    ))
}

/// The text of a header: unchanged if it is ASCII, otherwise as encoded words.
fn words(text: &str) -> String {
    if text.is_ascii() {
        return text.to_owned();
    }
    let mut words: Vec<String> = Vec::new();
    for letter in text.chars() {
        match words.last_mut() {
            Some(word) if word.len() + letter.len_utf8() <= WORD_BYTES_MAX => word.push(letter),
            _ => words.push(letter.into()),
        }
    }
    words.iter().map(|word| format!("=?UTF-8?B?{}?=", BASE64.encode(word))).collect::<Vec<_>>().join("\r\n ")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn headers_cannot_be_forged() {
        let email = Email { to: "a@b\r\nBcc: all@b".into(), subject: "x".into(), text: String::new() };
        assert!(message("c@d", &email).is_err());
    }

    #[test]
    fn subjects_may_have_any_characters() {
        assert_eq!(words("Your tickets"), "Your tickets");
        assert_eq!(words("M\u{fc}nchen"), "=?UTF-8?B?TcO8bmNoZW4=?=");
        assert!(words(&"\u{4e16}".repeat(60)).lines().all(|line| line.trim().len() <= 75));
    }
}
