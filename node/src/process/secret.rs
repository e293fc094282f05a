//! Secrets in files. The cluster's is 32 bytes as 64 hexadecimal digits, readable by the file's
//! owner only; others are plain text.

use std::io::Write;
use std::path::Path;

use anyhow::{Context, bail};
use boxoffice_ledger::ids::{Hex, hex_bytes};

/// Reads the cluster's secret.
///
/// # Errors
/// When the file is missing or has another content. The error says how to create one.
pub fn read(path: &Path) -> anyhow::Result<[u8; 32]> {
    let text = std::fs::read_to_string(path).with_context(|| {
        format!(
            "cannot read the secret from {}; create one with: boxoffice secret > FILE",
            path.display()
        )
    })?;
    parse(text.trim()).with_context(|| {
        format!(
            "{} does not contain 64 hexadecimal digits; create a secret with: boxoffice \
             secret > FILE",
            path.display()
        )
    })
}

/// Identifies the cluster's secret without revealing it.
pub fn fingerprint(secret: &[u8; 32]) -> [u8; 32] {
    blake3::derive_key("boxoffice 2026 fingerprint of the secret in a backup", secret)
}

/// Creates a secret file unless it exists.
pub fn create(path: &Path) -> anyhow::Result<()> {
    use std::os::unix::fs::OpenOptionsExt;
    let file = std::fs::OpenOptions::new().write(true).create_new(true).mode(0o600).open(path);
    match file {
        Ok(mut file) => file
            .write_all(fresh()?.as_bytes())
            .and_then(|()| file.sync_all())
            .with_context(|| format!("cannot write {}", path.display())),
        Err(error) if error.kind() == std::io::ErrorKind::AlreadyExists => Ok(()),
        Err(error) => Err(error).with_context(|| format!("cannot create {}", path.display())),
    }
}

/// Reads a secret from another party, such as a payment provider's key: the file's text without the
/// white space around it.
///
/// # Errors
/// When the file is missing or empty, or has more than one line.
pub fn read_text(path: &Path) -> anyhow::Result<String> {
    let text = std::fs::read_to_string(path)
        .with_context(|| format!("cannot read the secret from {}", path.display()))?;
    match text.trim() {
        secret if !secret.is_empty() && secret.bytes().all(|byte| byte.is_ascii_graphic()) => {
            Ok(secret.to_owned())
        }
        _ => bail!("{} does not contain a single line of printable characters", path.display()),
    }
}

/// A new secret as text.
///
/// # Errors
/// When the operating system has no random source.
pub fn fresh() -> anyhow::Result<String> {
    let mut bytes = [0; 32];
    if getrandom::fill(&mut bytes).is_err() {
        bail!("cannot get random bytes from the operating system");
    }
    Ok(format!("{}\n", Hex(&bytes)))
}

fn parse(text: &str) -> Option<[u8; 32]> {
    hex_bytes(&text.to_ascii_lowercase()).ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_new_secret_can_be_read_and_is_not_replaced() {
        let dir =
            std::env::temp_dir().join(format!("boxoffice-secret-{}", crate::new_id::entropy()));
        std::fs::create_dir_all(&dir).unwrap();
        let path = dir.join("secret");
        create(&path).unwrap();
        let first = read(&path).unwrap();
        create(&path).unwrap();
        assert_eq!(read(&path).unwrap(), first);
        std::fs::remove_dir_all(&dir).unwrap();
    }

    #[test]
    fn other_texts_are_refused() {
        for bad in ["", "00", &"g".repeat(64), &"0".repeat(63), &"é".repeat(32)] {
            assert_eq!(parse(bad), None, "{bad}");
        }
    }
}
