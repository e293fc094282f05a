//! The folder of an export. Only its owner can read it, and no file is overwritten.

use std::fs::{self, DirBuilder, File, OpenOptions, Permissions};
use std::io::{ErrorKind, Write as _};
use std::os::unix::fs::{DirBuilderExt as _, OpenOptionsExt as _, PermissionsExt as _};
use std::path::{Path, PathBuf};

use anyhow::Context as _;
use boxoffice_api::client::Download;

const FOLDER_MODE: u32 = 0o700;
const FILE_MODE: u32 = 0o600;

/// The names that its methods take are relative to it.
pub struct Folder(PathBuf);

impl Folder {
    /// Refuses anything but an empty folder, or a path where nothing is.
    pub fn check_empty(path: &Path) -> anyhow::Result<()> {
        let is_empty = match fs::read_dir(path) {
            Ok(mut entries) => entries.next().is_none(),
            Err(error) if error.kind() == ErrorKind::NotFound => true,
            Err(error) => {
                return Err(error).with_context(|| format!("cannot use {}", path.display()));
            }
        };
        anyhow::ensure!(is_empty, "{} is not empty: name a new folder", path.display());
        Ok(())
    }

    pub fn create(path: &Path) -> anyhow::Result<Self> {
        let created = DirBuilder::new().recursive(true).mode(FOLDER_MODE).create(path);
        created
            .and_then(|()| fs::set_permissions(path, Permissions::from_mode(FOLDER_MODE)))
            .with_context(|| format!("cannot create {}", path.display()))?;
        Ok(Self(path.to_owned()))
    }

    pub fn path(&self) -> &Path {
        &self.0
    }

    pub fn add_folder(&self, name: &str) -> anyhow::Result<()> {
        let created = DirBuilder::new().mode(FOLDER_MODE).create(self.0.join(name));
        created.with_context(|| format!("cannot create {name}"))
    }

    pub fn read(&self, name: &str) -> anyhow::Result<Vec<u8>> {
        fs::read(self.0.join(name)).with_context(|| format!("cannot read {name}"))
    }

    pub fn write(&self, name: &str, bytes: &[u8]) -> anyhow::Result<()> {
        self.new_file(name)?.write_all(bytes).with_context(|| format!("cannot write {name}"))
    }

    /// The file gets its name only once it is complete.
    pub fn write_atomically(&self, name: &str, bytes: &[u8]) -> anyhow::Result<()> {
        let partial = format!("{name}.partial");
        self.write(&partial, bytes)?;
        fs::rename(self.0.join(partial), self.0.join(name))
            .with_context(|| format!("cannot write {name}"))
    }

    /// Writes a CSV file as it arrives. Returns the number of its rows, without the titles.
    pub async fn save_csv(&self, name: &str, mut download: Download) -> anyhow::Result<u64> {
        let mut file = self.new_file(name)?;
        let mut records = 0_u64;
        let mut is_quoted = false;
        while let Some(bytes) =
            download.next_bytes().await.with_context(|| format!("cannot receive {name}"))?
        {
            file.write_all(&bytes).with_context(|| format!("cannot write {name}"))?;
            for &byte in bytes.iter() {
                is_quoted ^= byte == b'"';
                records += u64::from(byte == b'\n' && !is_quoted);
            }
        }
        Ok(records.saturating_sub(1))
    }

    fn new_file(&self, name: &str) -> anyhow::Result<File> {
        let path = self.0.join(name);
        let file = OpenOptions::new().write(true).create_new(true).mode(FILE_MODE).open(path);
        file.with_context(|| format!("cannot create {name}"))
    }
}

/// The words of a text, joined by hyphens. No file system or shell gives the result a meaning.
pub fn safe_name(text: &str) -> String {
    let words = text.split(|letter: char| !letter.is_alphanumeric() && letter != '_');
    Vec::from_iter(words.filter(|word| !word.is_empty())).join("-")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn any_name_becomes_one_plain_file_name() {
        for (text, expected) in [
            ("2031-05-01 1930 AC/DC: Live! evt_1", "2031-05-01-1930-AC-DC-Live-evt_1"),
            ("../../etc\\passwd\0", "etc-passwd"),
            ("M\u{fc}ller & S\u{f6}hne", "M\u{fc}ller-S\u{f6}hne"),
            ("-$(*)\n", ""),
        ] {
            assert_eq!(safe_name(text), expected);
        }
    }
}
