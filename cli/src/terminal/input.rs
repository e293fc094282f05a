//! Input of commands, from files or, for `-`, from standard input.

use std::io::Read as _;

use anyhow::Context as _;
use serde_json::Value;

/// Reads the text of a file.
pub fn text(file: &str) -> anyhow::Result<String> {
    String::from_utf8(bytes(file)?).with_context(|| format!("cannot read {file}"))
}

fn bytes(file: &str) -> anyhow::Result<Vec<u8>> {
    if file != "-" {
        return std::fs::read(file).with_context(|| format!("cannot read {file}"));
    }
    let mut bytes = Vec::new();
    std::io::stdin().read_to_end(&mut bytes).context("cannot read standard input")?;
    Ok(bytes)
}

/// Reads the JSON in a file, in any encoding.
///
/// # Errors
/// When it cannot be read or is not JSON.
pub fn json(file: &str) -> anyhow::Result<Value> {
    let bytes = bytes(file)?;
    let text = boxoffice_import::text::decode(&bytes, None);
    serde_json::from_str(&text).with_context(|| format!("cannot read JSON from {file}"))
}

/// Reads a secret: the only line of a file.
///
/// # Errors
/// When the file cannot be read, is empty or has more lines.
pub fn secret(file: &str) -> anyhow::Result<String> {
    let text = text(file)?;
    let mut lines = text.lines();
    let secret = lines.next().unwrap_or_default().to_owned();
    anyhow::ensure!(
        !secret.is_empty() && lines.next().is_none(),
        "{file} must contain exactly one line"
    );
    Ok(secret)
}
