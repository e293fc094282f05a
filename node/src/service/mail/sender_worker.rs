//! Sends all e-mails of this node: those for the notices of the user groups that it leads, and the
//! links that people asked it for.
//!
//! A notice leaves its queue shortly after the mail server has accepted its e-mail. So a crash
//! loses none, but may send some twice. An e-mail that the server refuses is tried again later, and
//! delays no other.

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::sync::Arc;
use std::time::Duration;

use boxoffice_cluster_config::ids::GroupId;
use boxoffice_ledger::accounts::{AccountLedger, Mail};
use boxoffice_ledger::command::AccountCommand;
use futures::future::BoxFuture;
use futures::stream::FuturesUnordered;
use futures::{FutureExt, StreamExt};
use tokio::time::{Instant, sleep_until};

use crate::mail::{Retries, SendError};
use crate::service::Service;
use crate::service::workers::{context, leads, write};

/// How often the queues are read, and sent notices are removed with one entry for each group.
const ROUND: Duration = Duration::from_millis(250);
/// The most notices of one group and kind that a round sends.
const ROUND_MAX: usize = 512;
/// After this many tries in a row that found the mail server unavailable, the sender pauses.
/// Servers block clients that keep failing.
const OUTAGE: (u32, Duration) = (3, Duration::from_secs(3));

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Key {
    Link(u64),
    Notice(GroupId, u64),
}

/// The e-mails to send next, by their [`Mail`], oldest first.
#[derive(Default)]
struct Lines {
    waiting: [VecDeque<Key>; 3],
    turn: u8,
}

impl Lines {
    /// The most urgent one. But so that no kind starves, three turns of sixteen belong to orders,
    /// and one to announcements.
    fn pop(&mut self) -> Option<Key> {
        let first = match self.turn % 16 {
            15 => Mail::Bulk,
            3 | 7 | 11 => Mail::Transactional,
            _ => Mail::Urgent,
        };
        let key = [first]
            .into_iter()
            .chain(Mail::ALL)
            .find_map(|mail| self.waiting[mail as usize].pop_front())?;
        self.turn = self.turn.wrapping_add(1);
        Some(key)
    }
}

struct Sender<'a> {
    service: &'a Service,
    lines: Lines,
    tries: Retries<Key>,
    sending: FuturesUnordered<BoxFuture<'a, (Key, Result<bool, SendError>)>>,
    /// The e-mails that are being sent, and the notices that are done (`true`) but still in their
    /// queue.
    taken: BTreeMap<Key, bool>,
    /// No e-mail starts before this time, because of the rate limit or an outage.
    next_at: Instant,
    failures_in_a_row: u32,
}

pub async fn run(service: Arc<Service>) {
    let service = &*service;
    let (lines, tries, sending, taken) = Default::default();
    let mut sender = Sender {
        service,
        lines,
        tries,
        sending,
        taken,
        next_at: Instant::now(),
        failures_in_a_row: 0,
    };
    let mut round_at = Instant::now();
    let mut removals = FuturesUnordered::new();
    let mut removing = BTreeSet::new();
    loop {
        let is_paused = sender.start_due();
        tokio::select! {
            biased;
            () = sleep_until(round_at) => {
                round_at = Instant::now() + ROUND;
                service.mail.mailer.close_idle();
                let done = sender.done().into_iter();
                for (group, numbers) in done.filter(|(group, _)| removing.insert(*group)) {
                    // After a failure, the next round tries again.
                    let command = AccountCommand::Mailed { numbers };
                    removals.push(async move {
                        write::<AccountLedger>(service, group, &command).map(|_| group).await
                    });
                }
                Mail::ALL.into_iter().for_each(|mail| sender.read(mail));
            }
            Some(group) = removals.next() => drop(removing.remove(&group)),
            () = service.mail.link_added.notified(),
                if sender.lines.waiting[Mail::Urgent as usize].is_empty() =>
            {
                sender.read(Mail::Urgent);
            }
            Some((key, sent)) = sender.sending.next() => sender.record(key, &sent),
            () = sleep_until(sender.next_at), if is_paused => {}
        }
    }
}

impl Sender<'_> {
    /// Lines up the oldest e-mails of a kind.
    fn read(&mut self, mail: Mail) {
        let service = self.service;
        let mut found = Vec::new();
        let is_due =
            |(_, key): &(u64, Key)| !self.taken.contains_key(key) && self.tries.is_due(key);
        for (&group, replica) in
            service.replicas.users.iter().filter(|(group, _)| leads(service, **group))
        {
            let now = service.steady(group);
            let accounts = replica.read();
            let waiting = accounts
                .notices()
                .waiting(mail)
                .map(|queued| (now.since(queued.queued_at).0, Key::Notice(group, queued.number)));
            found.extend(waiting.filter(is_due).take(ROUND_MAX));
        }
        if mail == Mail::Urgent {
            found.extend(
                service
                    .mail
                    .links
                    .lock()
                    .ages_ms()
                    .map(|(number, age_ms)| (age_ms, Key::Link(number)))
                    .filter(is_due),
            );
        }
        found.sort_by_key(|(age_ms, _)| std::cmp::Reverse(*age_ms));
        self.lines.waiting[mail as usize] = found.into_iter().map(|(_, key)| key).collect();
    }

    /// Starts e-mails while there are connections for them. Returns whether the next one must wait
    /// for `next_at`.
    fn start_due(&mut self) -> bool {
        let service = self.service;
        let connections = self.service.mail.mailer.connections();
        // A few more are written while the others are on the wire.
        while self.sending.len() <= connections + connections / 4 && !service.mail.standby.is_on() {
            let now = Instant::now();
            if self.next_at > now {
                return true;
            }
            let Some(key) = self.lines.pop() else { break };
            let sent = match key {
                Key::Link(number) => service.mail_link(context(), number).boxed(),
                Key::Notice(group, number) if leads(service, group) => {
                    service.mail_notice(group, number).boxed()
                }
                Key::Notice(..) => continue,
            };
            // Timers are late, so the rate may catch up a little.
            self.next_at = self.next_at.max(now - ROUND / 25) + service.mail.interval;
            self.taken.insert(key, false);
            self.sending.push(sent.map(move |sent| (key, sent)).boxed());
        }
        false
    }

    fn record(&mut self, key: Key, sent: &Result<bool, SendError>) {
        let mail = &self.service.mail;
        let is_over = self.tries.record_try(key, sent);
        mail.stats.count(sent, is_over);
        match sent {
            // There was nothing to send, which does not count towards the rate.
            Ok(false) => self.next_at -= mail.interval,
            Err(SendError::Unavailable(_)) if self.failures_in_a_row >= OUTAGE.0 => {
                self.next_at = self.next_at.max(Instant::now() + OUTAGE.1)
            }
            Err(SendError::Unavailable(_)) => self.failures_in_a_row += 1,
            _ => self.failures_in_a_row = 0,
        }
        if let Err(error) = sent {
            tracing::warn!(%error, ?key, given_up = is_over, "failed to send an e-mail");
        }
        self.taken.remove(&key);
        match key {
            Key::Link(number) => mail.links.lock().record_try(number, is_over),
            Key::Notice(..) => self.taken.extend(is_over.then_some((key, true))),
        }
    }

    /// Forgets the e-mails that have left their queues. Returns the notices that are done, and have
    /// not left yet.
    fn done(&mut self) -> BTreeMap<GroupId, Vec<u64>> {
        let service = self.service;
        let exists = |key: &Key| match *key {
            Key::Link(number) => service.mail.links.lock().get(number).is_some(),
            Key::Notice(group, number) => service
                .account_ledger(group)
                .is_ok_and(|accounts| accounts.read().notices().get(number).is_some()),
        };
        self.tries.retain_due(exists);
        self.taken.retain(|key, _| exists(key));
        let mut done = BTreeMap::<GroupId, Vec<u64>>::new();
        for (key, is_done) in &self.taken {
            if let (Key::Notice(group, number), true) = (key, is_done) {
                done.entry(*group).or_default().push(*number);
            }
        }
        done.values_mut().for_each(|numbers| numbers.truncate(4 * ROUND_MAX));
        done
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn urgent_e_mails_go_first_and_no_kind_starves() {
        let mut lines = Lines {
            waiting: [(0, 14), (1, 5_000), (2, 5_000)]
                .map(|(kind, count)| vec![Key::Link(kind); count].into()),
            turn: 0,
        };
        let sent: Vec<Key> = std::iter::from_fn(|| lines.pop()).take(32).collect();
        assert_eq!(
            sent,
            b"00010001000100020011111111111112".map(|kind| Key::Link((kind - b'0').into()))
        );
    }
}
