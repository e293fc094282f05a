//! Writes e-mails as `.eml` files into a directory. Each file appears complete, under a name that
//! sorts by time. The program that sends it must delete it.

use std::fs::{self, File};
use std::io::{self, Write};
use std::path::{Path, PathBuf};

use boxoffice_api::bugs;
use boxoffice_macros::async_trait;

use super::message::{Sender, recipient};
use super::{Email, IsCurrent, Mailer, RenderedEmail, SendError};
use crate::new_id;
use crate::process::blocking::task_error;

pub struct FileMailer {
    dir: PathBuf,
    sender: Sender,
}

impl FileMailer {
    /// Writes into this directory, which is created with the first e-mail.
    pub fn new(dir: PathBuf, sender: Sender) -> Self {
        Self { dir, sender }
    }

    async fn store(&self, message: Vec<u8>) -> Result<(), SendError> {
        let dir = self.dir.clone();
        let written = tokio::task::spawn_blocking(move || write(&dir, &message));
        let written =
            bugs::joined(written).await.unwrap_or_else(|failure| Err(task_error(failure)));
        written.map_err(|error| {
            SendError::Unavailable(format!("cannot write to {}: {error}", self.dir.display()))
        })
    }
}

#[async_trait]
impl Mailer for FileMailer {
    async fn send(&self, email: Email) -> Result<(), SendError> {
        self.store(self.sender.message(&recipient(&email)?, &email, true)?).await
    }

    fn render(&self, email: &Email) -> Result<RenderedEmail, SendError> {
        self.sender.render(email)
    }

    async fn send_rendered(
        &self,
        email: RenderedEmail,
        _: IsCurrent<'_>,
    ) -> Result<bool, SendError> {
        self.store(email.message.into()).await.map(|()| true)
    }

    async fn probe(&self) -> Result<String, SendError> {
        Ok(format!("no mail server, e-mails are written to {}", self.dir.display()))
    }
}

fn write(dir: &Path, message: &[u8]) -> io::Result<()> {
    use std::os::unix::fs::OpenOptionsExt;
    fs::create_dir_all(dir)?;
    let name = format!("{:013}-{:016x}", new_id::now_ms(), new_id::entropy() as u64);
    let hidden = dir.join(format!(".{name}.tmp"));
    // Links in the e-mail give access: only the file's owner may read it.
    let mut file = fs::OpenOptions::new().write(true).create_new(true).mode(0o600).open(&hidden)?;
    file.write_all(message)?;
    file.sync_all()?;
    fs::rename(&hidden, dir.join(format!("{name}.eml")))?;
    File::open(dir)?.sync_all()
}

#[cfg(test)]
mod tests {
    use boxoffice_cluster_config::mail::Mail;

    use super::*;
    use crate::mail::Compose;
    use crate::texts::args;
    use crate::texts::tests::english;

    #[tokio::test]
    async fn an_email_becomes_a_complete_file() {
        let dir = std::env::temp_dir().join(format!("boxoffice-mail-{}", new_id::entropy()));
        let mailer = FileMailer::new(
            dir.clone(),
            Sender::new(
                &Mail { from: Some("tickets@example.org".into()), ..Mail::default() },
                &Default::default(),
            )
            .unwrap(),
        );
        mailer
            .send(english().email(
                "ada@example.org".into(),
                "reset",
                &args!(link = "https://x/#/reset/abc"),
            ))
            .await
            .unwrap();
        mailer.send(Email::new("bob@example.org".into(), "x", String::new())).await.unwrap();
        let names: Vec<PathBuf> =
            fs::read_dir(&dir).unwrap().map(|entry| entry.unwrap().path()).collect();
        assert!(
            names.len() == 2
                && names.iter().all(|name| name.extension().is_some_and(|kind| kind == "eml")),
            "{names:?}"
        );

        let mut texts = names.iter().map(|name| fs::read_to_string(name).unwrap());
        let text = texts.find(|text| text.contains("To: ada@example.org\r\n")).unwrap();
        let (head, body) = text.split_once("\r\n\r\n").unwrap();
        assert!(head.contains("From: tickets@example.org\r\n"), "{head}");
        assert!(body.contains("\r\nhttps://x/#/reset/abc\r\n"), "{body}");
        fs::remove_dir_all(&dir).unwrap();
    }
}
