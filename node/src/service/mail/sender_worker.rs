//! Sends all e-mails of this node: those for the notices of the user groups that it leads, and the
//! links that people asked it for.
//!
//! A notice leaves its queue shortly after the mail server has accepted its e-mail. So a crash
//! loses none, but may send some twice. An e-mail that the server refuses is tried again later,
//! behind new ones.
//!
//! Unknown outcomes and giving up are written to the ledger, so that a restart or a new leader
//! sends no more copies. Below feature level 4, a lost notice waits in its queue until it can be.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::fmt;
use std::pin::pin;
use std::sync::Arc;
use std::time::Duration;

use boxoffice_cluster_config::ids::GroupId;
use boxoffice_ledger::accounts::{AccountLedger, Mail};
use boxoffice_ledger::command::{AccountCommand, MailFailure, Unconfirmed};
use futures::future::BoxFuture;
use futures::stream::FuturesUnordered;
use futures::{FutureExt, StreamExt};
use tokio::time::{Instant, sleep_until};

use super::given_up::{Unrecorded, subject_of};
use crate::mail::{Refusal, Refusals, SendError, unconfirmed};
use crate::problems::Kind;
use crate::service::Service;
use crate::service::base::items::Failed;
use crate::service::base::workers::{Worker, context, leads, write};

/// How often the queues are read, and sent notices are removed with one entry for each group.
const ROUND: Duration = Duration::from_millis(250);
/// The most notices of one group and kind that a round sends.
const ROUND_MAX: usize = 512;
/// The most notices in one command.
const COMMAND_MAX: usize = 4 * ROUND_MAX;
/// After this many tries in a row that found the mail server unavailable, the sender pauses.
/// Servers block clients that keep failing.
const OUTAGE: (u32, Duration) = (3, Duration::from_secs(3));
/// Fewer recipients that the server refuses without a reason are taken for mistyped addresses.
const UNEXPLAINED_MIN: usize = 3;

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Key {
    Link(u64),
    Notice(GroupId, u64),
}

impl fmt::Display for Key {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Link(number) => write!(out, "link {number}"),
            Self::Notice(group, number) => write!(out, "notice {number} of {group}"),
        }
    }
}

/// The turn of an e-mail, and its age in milliseconds.
type Rank = (usize, Reverse<u64>);

/// A try of an e-mail.
struct Tried {
    key: Key,
    kind: Mail,
    /// Whether there was something to send. `None` after a panic.
    sent: Option<Result<bool, SendError>>,
    refusals: Refusals,
    next: Next,
}

/// What follows a try.
#[derive(Clone, Copy)]
enum Next {
    /// The e-mail is sent, or not needed.
    Done,
    RetryAt(Instant),
    Failed(MailFailure),
}

/// The e-mails to send next, by their [`Mail`] and [`Rank`].
#[derive(Default)]
struct Lines {
    waiting: [VecDeque<Key>; 3],
    turn: u8,
}

impl Lines {
    /// The most urgent one. But so that no kind starves, three turns of sixteen belong to orders,
    /// and one to announcements.
    fn pop(&mut self) -> Option<(Key, Mail)> {
        let first = match self.turn % 16 {
            15 => Mail::Bulk,
            3 | 7 | 11 => Mail::Transactional,
            _ => Mail::Urgent,
        };
        let next = [first].into_iter().chain(Mail::ALL).find_map(|mail| self.pop_of(mail))?;
        self.turn = self.turn.wrapping_add(1);
        Some(next)
    }

    fn pop_of(&mut self, mail: Mail) -> Option<(Key, Mail)> {
        Some((self.waiting[mail as usize].pop_front()?, mail))
    }
}

struct Sender<'a> {
    service: &'a Service,
    lines: Lines,
    /// The e-mails that wait for another try, and when that is due.
    failed: BTreeMap<Key, (Instant, Refusals)>,
    /// The failures that no ledger has: those of links, and those of notices until they are
    /// written.
    unrecorded: BTreeMap<Key, MailFailure>,
    /// Whether the server refuses too many recipients for mistyped addresses.
    refuses_many: bool,
    sending: FuturesUnordered<BoxFuture<'a, Tried>>,
    /// How many of those are urgent.
    sending_urgent: usize,
    /// The e-mails that are being sent, and the notices that are done (`true`) but still in their
    /// queue.
    taken: BTreeMap<Key, bool>,
    /// No e-mail starts before this time, because of the rate limit or an outage.
    next_at: Instant,
    failures_in_a_row: u32,
}

pub async fn run(service: Arc<Service>) {
    let service = &*service;
    let (lines, failed, unrecorded, sending, taken) = Default::default();
    let mut sender = Sender {
        service,
        lines,
        failed,
        unrecorded,
        refuses_many: false,
        sending,
        sending_urgent: 0,
        taken,
        next_at: Instant::now(),
        failures_in_a_row: 0,
    };
    let mut round = pin!(sleep_until(Instant::now()));
    let mut reports = FuturesUnordered::new();
    let mut reporting = BTreeSet::new();
    loop {
        let is_paused = sender.start_due();
        tokio::select! {
            biased;
            () = &mut round => {
                round.as_mut().reset(Instant::now() + ROUND);
                service.mail.mailer.close_idle();
                sender.review_failed();
                sender.forget_finished();
                sender.count_unrecorded();
                for &group in service.replicas.users.keys() {
                    let commands = sender.report(group);
                    if !commands.is_empty() && reporting.insert(group) {
                        reports.push(write_report(service, group, commands));
                    }
                }
                Mail::ALL.into_iter().for_each(|mail| sender.read(mail));
            }
            Some(group) = reports.next() => drop(reporting.remove(&group)),
            () = service.links.ready.notified(),
                if sender.lines.waiting[Mail::Urgent as usize].is_empty() =>
            {
                sender.read(Mail::Urgent);
            }
            Some(tried) = sender.sending.next() => sender.record(tried),
            () = sleep_until(sender.next_at), if is_paused => {}
        }
    }
}

impl Sender<'_> {
    /// Lines up the next e-mails of a kind, and behind them those that are due for a retry.
    fn read(&mut self, mail: Mail) {
        let service = self.service;
        let mut found = Vec::new();
        let clock = service.clock();
        // `None` unless the e-mail is due. Otherwise, whether it is a retry.
        let is_retry = |key: &Key, recorded: Option<Unconfirmed>| {
            let unconfirmed = match self.unrecorded.get(key) {
                Some(MailFailure::Lost | MailFailure::Bounced) => return None,
                Some(MailFailure::Unconfirmed(tries)) => recorded.max(Some(*tries)),
                None => recorded,
            };
            let retry_at = self.failed.get(key).map(|(at, _)| *at);
            let is_due = !self.taken.contains_key(key)
                && retry_at.is_none_or(|at| at <= Instant::now())
                && unconfirmed.is_none_or(|tries| unconfirmed::is_due(tries, clock));
            is_due.then_some(retry_at.is_some() || unconfirmed.is_some())
        };
        for (&group, replica) in
            service.replicas.users.iter().filter(|(group, _)| leads(service, **group))
        {
            let now = service.steady(group);
            let accounts = replica.read();
            let notices = accounts.notices();
            let due = notices.in_turns(mail).filter_map(|(turn, queued)| {
                let key = Key::Notice(group, queued.number);
                let rank = (turn, Reverse(now.since(queued.queued_at).0));
                Some((is_retry(&key, notices.unconfirmed(queued.number))?, rank, key))
            });
            let mut retries = Vec::new();
            let sort_out = |one: &(bool, Rank, Key)| {
                let &(is_retry, ..) = one;
                if is_retry && retries.len() < ROUND_MAX {
                    retries.push(*one);
                }
                !is_retry
            };
            found.extend(due.filter(sort_out).take(ROUND_MAX));
            found.append(&mut retries);
        }
        if mail == Mail::Urgent {
            found.extend(service.links.requests.lock().ready().filter_map(|(number, age_ms)| {
                let key = Key::Link(number);
                Some((is_retry(&key, None)?, (0, Reverse(age_ms)), key))
            }));
        }
        found.sort_by_key(|&(is_retry, rank, _)| (is_retry, rank));
        self.lines.waiting[mail as usize] = found.into_iter().map(|(.., key)| key).collect();
    }

    /// Starts e-mails while there are connections for them. Returns whether the next one must wait
    /// for `next_at`.
    fn start_due(&mut self) -> bool {
        let service = self.service;
        let connections = self.service.mail.mailer.connections();
        // A few more are written while the others are on the wire.
        let sending_max = connections + connections / 4;
        while !service.mail.standby.is_on() {
            // One urgent e-mail is always on its way, even if all others hang.
            let is_full = self.sending.len() > sending_max;
            if is_full && self.sending_urgent > 0 {
                break;
            }
            let now = Instant::now();
            if self.next_at > now {
                return true;
            }
            let next = if is_full { self.lines.pop_of(Mail::Urgent) } else { self.lines.pop() };
            let Some((key, kind)) = next else { break };
            if matches!(key, Key::Notice(group, _) if !leads(service, group)) {
                continue;
            }
            // Timers are late, so the rate may catch up a little.
            self.next_at = self.next_at.max(now - ROUND / 25) + service.mail.interval;
            self.taken.insert(key, false);
            let refusals = self.failed.remove(&key).map(|failed| failed.1).unwrap_or_default();
            self.sending_urgent += usize::from(kind == Mail::Urgent);
            let before = self.unconfirmed(key);
            self.sending
                .push(send(service, key, kind, refusals, before, self.refuses_many).boxed());
        }
        false
    }

    /// The earlier tries of an e-mail with an unknown outcome, on any node.
    fn unconfirmed(&self, key: Key) -> Option<Unconfirmed> {
        let own = match self.unrecorded.get(&key) {
            Some(MailFailure::Unconfirmed(tries)) => Some(*tries),
            _ => None,
        };
        own.max(self.service.recorded_tries(key))
    }

    fn record(&mut self, Tried { key, kind, sent, refusals, next }: Tried) {
        self.sending_urgent -= usize::from(kind == Mail::Urgent);
        let mail = &self.service.mail;
        let is_over = !matches!(next, Next::RetryAt(_) | Next::Failed(MailFailure::Unconfirmed(_)));
        match &sent {
            // There was nothing to send, which does not count towards the rate.
            Some(Ok(false)) => self.next_at -= mail.interval,
            Some(Err(SendError::Unavailable(_))) if self.failures_in_a_row >= OUTAGE.0 => {
                self.next_at = self.next_at.max(Instant::now() + OUTAGE.1)
            }
            Some(Err(SendError::Unavailable(_))) => self.failures_in_a_row += 1,
            _ => self.failures_in_a_row = 0,
        }
        sent.inspect(|sent| mail.stats.count(sent, is_over));
        if let Key::Link(number) = key {
            self.service.links.requests.lock().record_try(number, is_over);
        }

        self.taken.remove(&key);
        match next {
            Next::RetryAt(at) => self.failed.extend([(key, (at, refusals))]),
            Next::Failed(failure)
                if failure != MailFailure::Bounced || self.service.records_mail_failures() =>
            {
                self.unrecorded.insert(key, failure);
            }
            Next::Done | Next::Failed(_) => {
                self.unrecorded.remove(&key);
                self.taken.insert(key, true);
            }
        }
    }

    /// Finds the notices whose refusal is not the operator's problem.
    fn review_failed(&mut self) {
        let refused = |kind| {
            self.failed.iter().filter_map(move |(key, (_, refusals))| match *key {
                Key::Notice(group, number) if refusals.last() == Some(kind) => {
                    Some((group, number))
                }
                _ => None,
            })
        };
        let refuses_many = refused(Refusal::Unexplained).nth(UNEXPLAINED_MIN - 1).is_some();
        let mistyped = refused(Refusal::Unexplained).take_while(|_| !refuses_many);
        *self.service.mail.bouncing.lock() = refused(Refusal::Recipient).chain(mistyped).collect();
        self.refuses_many = refuses_many;
    }

    /// Forgets the e-mails that have left their queues, and the failures that the ledgers have.
    fn forget_finished(&mut self) {
        let service = self.service;
        let exists = |key: &Key| match *key {
            Key::Link(number) => service.links.requests.lock().get(number).is_some(),
            Key::Notice(..) => service
                .read_notice(*key, |accounts, number| accounts.notices().get(number).map(drop))
                .is_some(),
        };
        self.failed.retain(|key, (at, _)| *at > Instant::now() || exists(key));
        self.taken.retain(|key, _| exists(key));
        self.unrecorded.retain(|key, failure| match *failure {
            MailFailure::Unconfirmed(tries) if service.recorded_tries(*key) >= Some(tries) => false,
            _ => exists(key),
        });
    }

    fn count_unrecorded(&self) {
        let mut counts = Unrecorded::default();
        for (key, failure) in &self.unrecorded {
            match *failure {
                _ if matches!(*key, Key::Notice(group, _) if !leads(self.service, group)) => {}
                MailFailure::Unconfirmed(tries) => {
                    counts.unconfirmed += usize::from(unconfirmed::is_lasting(tries));
                }
                MailFailure::Lost => counts.lost += 1,
                MailFailure::Bounced => {}
            }
        }
        *self.service.mail.unrecorded.lock() = counts;
    }

    /// The commands with what a group does not know yet.
    fn report(&self, group: GroupId) -> Vec<AccountCommand> {
        let service = self.service;
        let mut commands = Vec::new();
        let done = of_group(&self.taken, group).filter(|(_, is_done)| *is_done);
        let numbers: Vec<u64> = done.map(|(number, _)| number).take(COMMAND_MAX).collect();
        if !numbers.is_empty() {
            commands.push(AccountCommand::Mailed { numbers });
        }
        let failures: Vec<_> = of_group(&self.unrecorded, group).take(COMMAND_MAX).collect();
        if !failures.is_empty() && service.records_mail_failures() {
            commands.push(AccountCommand::MailFailed { failures });
        }

        // An idle group has no entry that would delete what was given up long ago.
        let now = service.steady(group);
        let accounts = service.account_ledger(group);
        if leads(service, group) && accounts.is_ok_and(|all| all.read().given_up().has_expired(now))
        {
            commands.push(AccountCommand::Pulse);
        }
        commands
    }
}

/// The values of a group's notices, by number.
fn of_group<T: Copy>(all: &BTreeMap<Key, T>, group: GroupId) -> impl Iterator<Item = (u64, T)> {
    let notices = all.range(Key::Notice(group, 0)..=Key::Notice(group, u64::MAX));
    notices.map(|(&(Key::Link(number) | Key::Notice(_, number)), value)| (number, *value))
}

/// Returns the group. After a failure, the next round tries again.
async fn write_report(service: &Service, group: GroupId, commands: Vec<AccountCommand>) -> GroupId {
    for command in commands {
        let _ = write::<AccountLedger>(service, group, &command).await;
    }
    group
}

async fn send(
    service: &Service,
    key: Key,
    kind: Mail,
    mut refusals: Refusals,
    before: Option<Unconfirmed>,
    refuses_many: bool,
) -> Tried {
    let mut sent = None;
    let work = async {
        let result = match key {
            Key::Link(number) => service.mail_link(context(), number).await,
            Key::Notice(group, number) => service.mail_notice(group, number, kind).await,
        };
        let Err(error) = sent.insert(result) else { return Ok(Next::Done) };
        let failed = match &*error {
            SendError::Unavailable(why) => Failed::outage(why),
            SendError::Refused(why, _) => Failed::fault(why),
            SendError::Unwritten(failure) => failure.clone().into(),
            SendError::Unconfirmed(_) => {
                let Some(tries) = unconfirmed::count(before, service.clock()) else {
                    return Ok(service.give_up(key, error, MailFailure::Lost));
                };
                tracing::warn!(%error, %key, tries = tries.tries, "an e-mail was not confirmed");
                return Ok(Next::Failed(MailFailure::Unconfirmed(tries)));
            }
        };
        let is_given_up = refusals.record(error);
        let is_ours = match refusals.last() {
            None | Some(Refusal::Ours) => true,
            Some(Refusal::Unexplained) => refuses_many,
            Some(Refusal::Undeliverable | Refusal::Recipient) => false,
        };
        if !is_given_up {
            return Err(failed.reported_as(is_ours.then_some(Kind::EmailFailing)));
        }
        let failure = if is_ours { MailFailure::Lost } else { MailFailure::Bounced };
        Ok(service.give_up(key, error, failure))
    };
    let result = service.run_item(Worker::Mail, key, work).await;
    let next = result.unwrap_or_else(|retry| Next::RetryAt(retry.at));
    Tried { key, kind, sent, refusals, next }
}

impl Service {
    fn give_up(&self, key: Key, error: &SendError, failure: MailFailure) -> Next {
        let subject = self.read_notice(key, |accounts, number| {
            Some(subject_of(&accounts.notices().get(number)?.notice))
        });
        let about = subject.unwrap_or_else(|| key.to_string());
        tracing::warn!(%error, %key, about, "gave up an e-mail");
        Next::Failed(failure)
    }

    fn recorded_tries(&self, key: Key) -> Option<Unconfirmed> {
        self.read_notice(key, |accounts, number| accounts.notices().unconfirmed(number))
    }

    /// Reads the ledger of a notice, with its number; `None` for a link.
    fn read_notice<T>(
        &self,
        key: Key,
        read: impl FnOnce(&AccountLedger, u64) -> Option<T>,
    ) -> Option<T> {
        let Key::Notice(group, number) = key else { return None };
        read(&self.account_ledger(group).ok()?.read(), number)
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
        let sent: Vec<Key> = std::iter::from_fn(|| Some(lines.pop()?.0)).take(32).collect();
        assert_eq!(
            sent,
            b"00010001000100020011111111111112".map(|kind| Key::Link((kind - b'0').into()))
        );
    }
}
