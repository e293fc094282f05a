//! Compares output with expected files, after masking values that differ between runs.

use boxoffice_tests::binary::source_tree;
use serde_json::Value;

/// Compares a text with the file of this name, or writes the file when `UPDATE_CLI` is set.
pub fn same(name: &str, text: &str) {
    let path = source_tree().join("tests/it/cli").join(format!("{name}.txt"));
    if std::env::var_os("UPDATE_CLI").is_some() {
        std::fs::write(&path, text).expect("the file can be written");
        return;
    }
    let expected = std::fs::read_to_string(&path).unwrap_or_default();
    if expected != text {
        let changed = expected.lines().zip(text.lines()).find(|(old, new)| old != new);
        panic!(
            "{name}.txt has changed; UPDATE_CLI=1 updates it if the change is intended. First \
             difference: {changed:?}\nnow:\n{text}"
        );
    }
}

/// A table with masked numbers, ids and times, and without padding, whose width depends on them.
pub fn table(text: &str) -> String {
    let line = |line: &str| {
        let words: Vec<String> = line.split_whitespace().map(word).collect();
        format!("{}\n", words.join(" "))
    };
    text.lines().map(line).collect()
}

/// Formatted JSON, with masked values that differ between runs.
pub fn json(value: &Value) -> String {
    fn masked(value: &Value) -> Value {
        match value {
            Value::Object(members) => {
                members.iter().map(|(name, value)| (name.clone(), masked(value))).collect()
            }
            Value::Array(items) => items.iter().take(1).map(masked).collect(),
            Value::String(text) => text.split(' ').map(word).collect::<Vec<_>>().join(" ").into(),
            Value::Number(_) => 0.into(),
            other => other.clone(),
        }
    }
    format!("{:#}\n", masked(value))
}

/// Masks a word that is an id, a time or a hash, and the numbers in any other word.
fn word(text: &str) -> String {
    let is_id = text.len() >= 30
        && text.as_bytes()[3] == b'_'
        && text.bytes().all(|byte| byte.is_ascii_alphanumeric() || byte == b'_');
    if is_id {
        return format!("{}ID", &text[..4]);
    }
    if let Some((before, after)) = text.split_once(['=', '/']) {
        let sign = &text[before.len()..=before.len()];
        return format!("{}{sign}{}", word(before), word(after));
    }
    if text.len() >= 32 && text.bytes().all(|byte| byte.is_ascii_hexdigit()) {
        return "HASH".to_owned();
    }

    let is_time = text.len() >= 20
        && text.ends_with('Z')
        && text.as_bytes()[4] == b'-'
        && text.as_bytes()[10] == b'T';
    if is_time {
        return "TIME".to_owned();
    }

    let mut masked = String::new();
    for letter in text.chars() {
        match letter.is_ascii_digit() {
            true if masked.ends_with('0') => {}
            true => masked.push('0'),
            false => masked.push(letter),
        }
    }
    masked
}
