//! E-mails that the nodes of a cluster store in its folder.

use std::fs;
use std::path::PathBuf;
use std::time::{Duration, Instant};

use anyhow::ensure;

use super::{Cluster, READY_TIMEOUT};

impl Cluster {
    /// Where the nodes store e-mails, each as a `.eml` file.
    pub fn mail_folder(&self) -> PathBuf {
        self.dir.join("mail")
    }

    /// The newest e-mail to an address. Waits until there is one.
    ///
    /// # Errors
    /// When none arrives in time.
    pub async fn email_to(&self, address: &str) -> anyhow::Result<String> {
        self.email_with(address, "").await
    }

    /// The newest e-mail to an address that contains these words. Waits until there is one.
    ///
    /// # Errors
    /// When none arrives in time.
    pub async fn email_with(&self, address: &str, words: &str) -> anyhow::Result<String> {
        let since = Instant::now();
        loop {
            if let Some(message) =
                self.emails_to(address).into_iter().find(|message| message.contains(words))
            {
                return Ok(message);
            }
            ensure!(since.elapsed() < READY_TIMEOUT, "no e-mail to {address} with {words:?}");
            tokio::time::sleep(Duration::from_millis(20)).await;
        }
    }

    /// All e-mails to an address, newest first.
    pub fn emails_to(&self, address: &str) -> Vec<String> {
        let line = format!("To: {address}\r\n");
        let mut names: Vec<PathBuf> = fs::read_dir(self.mail_folder())
            .into_iter()
            .flatten()
            .flatten()
            .map(|file| file.path())
            .collect();
        names.retain(|name| name.extension().is_some_and(|kind| kind == "eml"));
        names.sort();
        let messages = names.iter().rev().filter_map(|name| fs::read_to_string(name).ok());
        messages.filter(|message| message.contains(&line)).collect()
    }
}
