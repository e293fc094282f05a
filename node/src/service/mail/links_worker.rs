//! Mails links that people asked for. If the mail server does not accept one, the worker tries again.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Instant;

use futures::future::join_all;
use tokio::sync::mpsc::Receiver;

use super::links::LinkRequest;
use crate::mail::{Retries, SendError};
use crate::service::Service;
use crate::service::workers::{PAUSE, context};

/// Maximum number of requests in the queue, and of those that were taken from it and are not done.
pub const WAITING_MAX: usize = 1024;

/// Requests that are processed concurrently.
const CONCURRENCY: usize = 10;

/// Requests that were taken from the queue and are not done, by their number.
struct PendingLinks<T> {
    /// Each with the time when it was taken.
    links: BTreeMap<u64, (T, Instant)>,
    tries: Retries<u64>,
    last: u64,
}

impl<T: Clone> PendingLinks<T> {
    fn new() -> Self {
        Self { links: BTreeMap::new(), tries: Retries::default(), last: 0 }
    }

    /// Adds new requests. If there are too many, the oldest ones are given up: anyone can ask for e-mails to addresses that the mail server
    /// refuses, and these must not keep out those of others.
    fn add(&mut self, new: Vec<T>) {
        for link in new {
            self.last += 1;
            self.links.insert(self.last, (link, Instant::now()));
        }
        while self.links.len() > WAITING_MAX {
            if let Some((number, _)) = self.links.pop_first() {
                self.tries.forget(&number);
            }
        }
    }

    /// The next requests to process, with their numbers.
    fn due(&self) -> Vec<(u64, T)> {
        let due = self.links.iter().filter(|(number, _)| self.tries.is_due(number));
        due.take(CONCURRENCY).map(|(number, (link, _))| (*number, link.clone())).collect()
    }

    /// Records the result of a request. Returns whether it is done or given up.
    fn record_result(&mut self, number: u64, sent: &Result<bool, SendError>) -> bool {
        let is_over = self.tries.record_try(number, sent);
        if is_over {
            self.links.remove(&number);
        }
        is_over
    }
}

pub async fn run(service: Arc<Service>, mut asked: Receiver<LinkRequest>) {
    let mut waiting = PendingLinks::new();
    loop {
        let mut new = Vec::new();
        if tokio::time::timeout(PAUSE, asked.recv_many(&mut new, CONCURRENCY)).await.is_ok_and(|count| count == 0) {
            return;
        }
        waiting.add(new);
        let oldest = waiting.links.first_key_value().map(|(_, (_, since))| *since);
        *service.mail.stats.links.lock() = (waiting.links.len(), oldest);
        let due = waiting.due();
        let sent = join_all(due.iter().map(|(_, link)| service.mail_link(context(), link))).await;
        for ((number, _), sent) in due.iter().zip(&sent) {
            let is_over = waiting.record_result(*number, sent);
            service.mail.stats.count(sent, is_over);
            if let Err(error) = sent {
                // Log neither the address nor the link.
                tracing::warn!(%error, given_up = is_over, "failed to mail a link");
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn refused_addresses_do_not_keep_out_others() {
        let mut waiting = PendingLinks::new();
        waiting.add(vec!["refused"; WAITING_MAX]);
        for number in 1..=WAITING_MAX as u64 {
            assert!(!waiting.record_result(number, &Err(SendError::Unavailable(String::new()))));
        }
        waiting.add(vec!["new"]);
        assert_eq!((waiting.links.len(), waiting.due()), (WAITING_MAX, vec![(WAITING_MAX as u64 + 1, "new")]));
    }
}
