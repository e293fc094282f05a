//! Limits the e-mails that strangers can cause to one mailbox. Each node counts its own, and one
//! node those of the whole cluster. Tickets, refunds and changes of events are never counted.

use std::collections::HashMap;
use std::net::IpAddr;
use std::time::Duration;

use parking_lot::Mutex;
use tokio::time::Instant;

use super::allowances::{Charge, Verdict};
use super::connections::household;
use super::{Policy, hash, refill};
use crate::backend::{BackendResult, MailClaim, MailKeys, Written};
use crate::config::Rate;
use crate::http::check::mailbox;
use crate::http::error::HttpProblem;

/// An on-sale has millions of mailboxes, and nobody should wait while all are tidied.
const LOCKS: usize = 32;

/// Most e-mails for the same purpose and recipient that one address causes in a day, after a quiet
/// day.
const MAILS_PER_DAY: u32 = 24;

impl MailClaim {
    /// Each client has its own limit, so that strangers cannot use up that of the mailbox's owner.
    pub fn new(purpose: &str, to: &str, from: Option<IpAddr>) -> Self {
        let key = hash(&format!("{purpose} {} {:?}", mailbox(to), from.map(household)));
        Self { from, keys: (key, None) }
    }

    /// E-mails with the same content also share a limit, because any of them serves the owner.
    pub fn with_content(self, content: &str) -> Self {
        Self { keys: (self.keys.0, Some(hash(content))), ..self }
    }
}

pub struct Mailboxes {
    recent: Buckets,
    daily: Buckets,
}

impl Mailboxes {
    pub fn new(rate: Rate) -> Self {
        let recent = Policy { name: "mail", count: rate.per_minute.max(1), seconds: 60 };
        let daily = Policy { name: "mail_day", count: 1, seconds: 3_600 };
        Self { recent: Buckets::new(recent, rate.burst), daily: Buckets::new(daily, MAILS_PER_DAY) }
    }

    /// Counts an e-mail, and returns whether it may be sent.
    pub fn admit(&self, (client, content): MailKeys) -> bool {
        self.take(client).is_ok() && content.is_none_or(|key| self.recent.take(key).is_ok())
    }

    pub(super) fn take(&self, key: u64) -> Result<Counted<'_>, HttpProblem> {
        self.recent.take(key)?;
        self.daily.take(key)?;
        Ok(Counted { key, buckets: [Some(&self.recent), Some(&self.daily)] })
    }

    pub(super) fn take_recent(&self, key: u64) -> Result<Counted<'_>, HttpProblem> {
        self.recent.take(key)?;
        Ok(Counted { key, buckets: [Some(&self.recent), None] })
    }

    /// Call this every [`TIDY_EVERY`](super::TIDY_EVERY).
    pub fn remove_idle(&self) {
        self.recent.remove_idle();
        self.daily.remove_idle();
    }
}

/// An e-mail that is counted before its work. Dropping this value leaves it counted.
pub struct Counted<'a> {
    key: u64,
    buckets: [Option<&'a Buckets>; 2],
}

impl Counted<'_> {
    /// Returns the result of the work. A refusal has sent nothing, so it does not count.
    ///
    /// # Errors
    /// Those of the work.
    pub fn settle<T>(self, result: Result<T, impl Into<HttpProblem>>) -> Result<T, HttpProblem> {
        let result = result.map_err(Into::into);
        self.decide(Verdict::of(&result));
        result
    }

    /// Like [`Self::settle`], and neither does a replay.
    ///
    /// # Errors
    /// Those of the work.
    pub fn settle_write<T>(
        self,
        result: BackendResult<Written<T>>,
    ) -> Result<Written<T>, HttpProblem> {
        let result = result.map_err(HttpProblem::from);
        self.decide(Verdict::of_write(&result));
        result
    }

    fn decide(self, verdict: Verdict) {
        if !Charge::Email.is_kept(verdict) {
            self.buckets.into_iter().flatten().for_each(|buckets| buckets.give_back(self.key));
        }
    }
}

/// A token bucket for each key, stored as the time at which it is full again. That is the generic
/// cell rate algorithm (ITU-T I.371), as in `governor`, which cannot give a token back.
struct Buckets {
    policy: Policy,
    /// The time in which one token refills.
    interval: Duration,
    burst: u32,
    full_at: [Mutex<HashMap<u64, Instant>>; LOCKS],
}

impl Buckets {
    fn new(policy: Policy, burst: u32) -> Self {
        let interval = Duration::from_secs(policy.seconds.into()) / policy.count;
        Self { policy, interval, burst: burst.max(1), full_at: Default::default() }
    }

    fn take(&self, key: u64) -> Result<(), HttpProblem> {
        let now = refill::now();
        let mut all = self.full_at[key as usize % LOCKS].lock();
        let full_at = all.entry(key).or_insert(now);
        let next = now.max(*full_at) + self.interval;
        let wait = (next - now).saturating_sub(self.interval * self.burst);
        if !wait.is_zero() {
            return Err(self.policy.exceeded(wait));
        }
        *full_at = next;
        Ok(())
    }

    fn give_back(&self, key: u64) {
        if let Some(full_at) = self.full_at[key as usize % LOCKS].lock().get_mut(&key) {
            *full_at = full_at.checked_sub(self.interval).unwrap_or(*full_at);
        }
    }

    fn remove_idle(&self) {
        let now = refill::now();
        for mut all in self.full_at.iter().map(Mutex::lock) {
            all.retain(|_, full_at| *full_at > now);
            all.shrink_to_fit();
        }
    }
}
