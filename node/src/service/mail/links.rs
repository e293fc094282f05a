//! E-mails with a link or a code that somebody asked for and is waiting for. They contain secrets,
//! and anyone can ask for them, so they stay out of the log. A node keeps them in memory until the
//! mail server accepts them. A crash loses them, and people can ask again.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Instant;

use boxoffice_api::backend::{BackendResult, Context, Failure};

use crate::mail::{Email, SendError};
use crate::service::Service;

/// The most requests that a node keeps.
const WAITING_MAX: usize = 1024;

/// A request for a link by e-mail.
#[derive(Clone, Debug)]
pub enum LinkRequest {
    /// A link to set the password of the account with this address.
    Password(String),
    /// Links to the tickets of the guests with this address.
    Tickets(String),
    /// A link that was already written.
    Written(Email),
}

/// The requests that are not done, by their number.
#[derive(Default)]
pub(super) struct Links {
    waiting: BTreeMap<u64, (LinkRequest, Instant)>,
    /// Those that have failed. They give way to new ones: anyone can ask for e-mails to addresses
    /// that the mail server refuses.
    failed: BTreeSet<u64>,
    last: u64,
}

impl Links {
    fn add(&mut self, link: LinkRequest) -> BackendResult<()> {
        if self.waiting.len() >= WAITING_MAX {
            self.waiting.remove(&self.failed.pop_first().ok_or(Failure::Overloaded(5000))?);
        }
        self.last += 1;
        self.waiting.insert(self.last, (link, Instant::now()));
        Ok(())
    }

    pub fn get(&self, number: u64) -> Option<&LinkRequest> {
        self.waiting.get(&number).map(|(link, _)| link)
    }

    /// Each number with the age of its request, oldest first.
    pub fn ages_ms(&self) -> impl Iterator<Item = (u64, u64)> {
        let now = Instant::now();
        self.waiting
            .iter()
            .map(move |(number, (_, since))| (*number, (now - *since).as_millis() as u64))
    }

    /// `is_over` says that the e-mail was sent or given up.
    pub fn record_try(&mut self, number: u64, is_over: bool) {
        if is_over {
            self.waiting.remove(&number);
            self.failed.remove(&number);
        } else if self.waiting.contains_key(&number) {
            self.failed.insert(number);
        }
    }

    pub fn is_half_empty(&self) -> bool {
        self.waiting.len() - self.failed.len() < WAITING_MAX / 2
    }
}

impl Service {
    /// Passes a request to this node's sender.
    ///
    /// # Errors
    /// [`Failure::Overloaded`] during a flood of requests.
    pub fn mail_soon(&self, link: LinkRequest) -> BackendResult<()> {
        self.mail.links.lock().add(link).map(|()| self.mail.link_added.notify_one())
    }

    /// Handles a request, and returns whether it has sent an e-mail. Runs in the sender, so that
    /// the client cannot time it.
    pub(super) async fn mail_link(&self, cx: Context, number: u64) -> Result<bool, SendError> {
        let link = self.mail.links.lock().get(number).cloned();
        let message = match link {
            Some(LinkRequest::Password(email)) => self.reset_email(cx, &email).await?,
            Some(LinkRequest::Tickets(email)) => {
                self.notify_guests_at(cx, &email).await.map(|()| None)?
            }
            Some(LinkRequest::Written(message)) => Some(message),
            None => None,
        };
        self.mail.send(message).await
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn refused_addresses_do_not_keep_out_others() {
        let mut links = Links::default();
        let link = || LinkRequest::Password("a@b".into());
        assert_eq!((0..=WAITING_MAX).filter(|_| links.add(link()).is_ok()).count(), WAITING_MAX);
        links.record_try(7, false);
        assert!(links.add(link()).is_ok() && links.get(7).is_none());
    }
}
