//! Sends all e-mails of this node: those for the notices of the user groups that it leads, and the
//! links that people asked it for.
//!
//! A notice leaves its queue shortly after the mail server has accepted its e-mail. So a crash
//! loses none, but may send some twice. An e-mail that the server refuses is tried again later,
//! behind new ones.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::fmt;
use std::pin::pin;
use std::sync::Arc;
use std::time::Duration;

use boxoffice_api::backend::Context;
use boxoffice_cluster_config::ids::GroupId;
use boxoffice_ledger::accounts::{AccountLedger, Mail, NoticeKind};
use boxoffice_ledger::command::AccountCommand;
use futures::future::BoxFuture;
use futures::stream::FuturesUnordered;
use futures::{FutureExt, StreamExt};
use tokio::time::{Instant, sleep_until};

use crate::mail::{Refusal, Refusals, SendError};
use crate::problems::Kind;
use crate::service::Service;
use crate::service::base::items::Failed;
use crate::service::base::links::LinkRequest;
use crate::service::base::workers::{Worker, context, leads, write};

/// How often the queues are read, and sent notices are removed with one entry for each group.
const ROUND: Duration = Duration::from_millis(250);
/// The most notices of one group and kind that a round sends.
const ROUND_MAX: usize = 512;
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
    /// `None` if it is sent or given up.
    retry_at: Option<Instant>,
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
    let (lines, failed, sending, taken) = Default::default();
    let mut sender = Sender {
        service,
        lines,
        failed,
        refuses_many: false,
        sending,
        sending_urgent: 0,
        taken,
        next_at: Instant::now(),
        failures_in_a_row: 0,
    };
    let mut round = pin!(sleep_until(Instant::now()));
    let mut removals = FuturesUnordered::new();
    let mut removing = BTreeSet::new();
    loop {
        let is_paused = sender.start_due();
        tokio::select! {
            biased;
            () = &mut round => {
                round.as_mut().reset(Instant::now() + ROUND);
                service.mail.mailer.close_idle();
                sender.review_failed();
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
        let is_due = |(_, key): &(Rank, Key)| {
            !self.taken.contains_key(key)
                && self.failed.get(key).is_none_or(|(at, _)| *at <= Instant::now())
        };
        let is_new = |(_, key): &(Rank, Key)| !self.failed.contains_key(key);
        for (&group, replica) in
            service.replicas.users.iter().filter(|(group, _)| leads(service, **group))
        {
            let now = service.steady(group);
            let accounts = replica.read();
            let waiting = accounts.notices().in_turns(mail).map(|(turn, queued)| {
                let age_ms = Reverse(now.since(queued.queued_at).0);
                ((turn, age_ms), Key::Notice(group, queued.number))
            });
            let mut retries = Vec::new();
            let sort_out = |one: &(Rank, Key)| {
                if !is_new(one) && retries.len() < ROUND_MAX {
                    retries.push(*one);
                }
                is_new(one)
            };
            found.extend(waiting.filter(is_due).filter(sort_out).take(ROUND_MAX));
            found.append(&mut retries);
        }
        if mail == Mail::Urgent {
            found.extend(
                service
                    .links
                    .requests
                    .lock()
                    .ready()
                    .map(|(number, age_ms)| ((0, Reverse(age_ms)), Key::Link(number)))
                    .filter(is_due),
            );
        }
        found.sort_by_key(|one| (!is_new(one), one.0));
        self.lines.waiting[mail as usize] = found.into_iter().map(|(_, key)| key).collect();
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
            self.sending.push(send(service, key, kind, refusals, self.refuses_many).boxed());
        }
        false
    }

    fn record(&mut self, Tried { key, kind, sent, refusals, retry_at }: Tried) {
        self.sending_urgent -= usize::from(kind == Mail::Urgent);
        let mail = &self.service.mail;
        let is_over = retry_at.is_none();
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
        self.failed.extend(retry_at.map(|at| (key, (at, refusals))));
        if let Key::Link(number) = key {
            self.service.links.requests.lock().record_try(number, is_over);
        }
        match key {
            Key::Notice(..) if is_over => self.taken.insert(key, true),
            _ => self.taken.remove(&key),
        };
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

    /// Forgets the e-mails that have left their queues. Returns the notices that are done, and have
    /// not left yet.
    fn done(&mut self) -> BTreeMap<GroupId, Vec<u64>> {
        let service = self.service;
        let exists = |key: &Key| match *key {
            Key::Link(number) => service.links.requests.lock().get(number).is_some(),
            Key::Notice(group, number) => service
                .account_ledger(group)
                .is_ok_and(|accounts| accounts.read().notices().get(number).is_some()),
        };
        self.failed.retain(|key, (at, _)| *at > Instant::now() || exists(key));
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

async fn send(
    service: &Service,
    key: Key,
    kind: Mail,
    mut refusals: Refusals,
    refuses_many: bool,
) -> Tried {
    let mut sent = None;
    let work = async {
        let result = match key {
            Key::Link(number) => service.mail_link(context(), number).await,
            Key::Notice(group, number) => service.mail_notice(group, number, kind).await,
        };
        let Err(error) = sent.insert(result) else { return Ok(()) };
        let failed = match &*error {
            SendError::Unavailable(why) => Failed::outage(why),
            SendError::Refused(why, _) | SendError::Unconfirmed(why) => Failed::fault(why),
            SendError::Unwritten(failure) => failure.clone().into(),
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
        let about = service.subject_of(key).unwrap_or_else(|| key.to_string());
        tracing::warn!(%error, %key, about, "gave up an e-mail");
        if is_ours {
            service.note_failure(Kind::EmailGivenUp.because(format!("{about}: {error}")));
        }
        Ok(())
    };
    let retry_at = service.run_item(Worker::Mail, key, work).await.err().map(|retry| retry.at);
    Tried { key, kind, sent, refusals, retry_at }
}

impl Service {
    /// Names an e-mail by its order, or else its account, so that staff can find the recipient.
    fn subject_of(&self, key: Key) -> Option<String> {
        let Key::Notice(group, number) = key else { return None };
        let ledger = self.account_ledger(group).ok()?.read();
        let notice = ledger.notices().get(number)?;
        Some(match notice.news {
            NoticeKind::Ordered(order)
            | NoticeKind::Refunded { order, .. }
            | NoticeKind::RefundFailed { order, .. } => format!("an e-mail about {order}"),
            _ => format!("an e-mail to {}", notice.user),
        })
    }

    /// Handles a request, and returns whether it has sent an e-mail. Runs in the sender, so that
    /// the client cannot time it.
    async fn mail_link(&self, cx: Context, number: u64) -> Result<bool, SendError> {
        let link = self.links.requests.lock().get(number).cloned();
        let message = match link {
            Some(LinkRequest::Recovery(email, purpose)) => {
                self.recovery_email(cx, &email, purpose).await?
            }
            Some(LinkRequest::Written(message)) => Some(*message),
            None => None,
        };
        let Some(message) = message else { return Ok(false) };
        self.send_with_letterhead(message, Mail::Urgent, &|| true).await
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
