//! Writes e-mails as `.eml` files into a directory. Each file appears complete, under a name that sorts by time. The program that sends it
//! must delete it.

use std::fs::{self, File};
use std::io::{self, Write};
use std::path::{Path, PathBuf};

use async_trait::async_trait;

use super::message::message;
use super::{Email, Mailer};
use crate::new_id;

pub struct FileMailer {
    dir: PathBuf,
    from: String,
}

impl FileMailer {
    /// Writes into this directory, which is created with the first e-mail.
    pub fn new(dir: PathBuf, from: String) -> Self {
        Self { dir, from }
    }
}

#[async_trait]
impl Mailer for FileMailer {
    async fn send(&self, email: Email) -> io::Result<()> {
        let (dir, text) = (self.dir.clone(), message(&self.from, &email)?);
        tokio::task::spawn_blocking(move || write(&dir, &text)).await.map_err(io::Error::other)?
    }
}

fn write(dir: &Path, text: &str) -> io::Result<()> {
    use std::os::unix::fs::OpenOptionsExt;
    fs::create_dir_all(dir)?;
    let name = format!("{:013}-{:016x}", new_id::now_ms(), new_id::entropy() as u64);
    let hidden = dir.join(format!(".{name}.tmp"));
    // Links in the e-mail give access: only the file's owner may read it.
    let mut file = fs::OpenOptions::new().write(true).create_new(true).mode(0o600).open(&hidden)?;
    file.write_all(text.as_bytes())?;
    file.sync_all()?;
    fs::rename(&hidden, dir.join(format!("{name}.eml")))?;
    File::open(dir)?.sync_all()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::mail::templates;

    #[tokio::test]
    async fn an_email_becomes_a_complete_file() {
        let dir = std::env::temp_dir().join(format!("boxoffice-mail-{}", new_id::entropy()));
        let mailer = FileMailer::new(dir.clone(), "tickets@example.org".into());
        mailer.send(templates::reset("ada@example.org".into(), "https://x/#/reset/abc")).await.unwrap();
        mailer.send(templates::access_ended("bob@example.org".into(), templates::PASSWORD_CHANGED, &[], &[])).await.unwrap();
        let names: Vec<PathBuf> = fs::read_dir(&dir).unwrap().map(|entry| entry.unwrap().path()).collect();
        assert!(names.len() == 2 && names.iter().all(|name| name.extension().is_some_and(|kind| kind == "eml")), "{names:?}");
        let mut texts = names.iter().map(|name| fs::read_to_string(name).unwrap());
        let text = texts.find(|text| text.contains("To: ada@example.org\r\n")).unwrap();
        let (head, body) = text.split_once("\r\n\r\n").unwrap();
        assert!(head.contains("From: tickets@example.org\r\n"), "{head}");
        assert!(body.contains("\r\nhttps://x/#/reset/abc\r\n"), "{body}");
        fs::remove_dir_all(&dir).unwrap();
    }
}
