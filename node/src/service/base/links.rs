//! E-mails with a link or a code that somebody asked for and is waiting for. They contain secrets,
//! and anyone can ask for them, so they stay out of the log. A node keeps them in memory until the
//! mail server accepts them. A crash loses them, and people can ask again.
//!
//! The places are shared by dynamic thresholds (Choudhury and Hahne, 1998): a client may use only a
//! part of what is still free. So a crowd can fill them all, and one address cannot.

use std::collections::{BTreeMap, BTreeSet};
use std::net::IpAddr;
use std::sync::{Arc, OnceLock};
use std::time::Instant;

use boxoffice_api::backend::{BackendResult, Failure, LinkPurpose, MailClaim, MailKeys};
use boxoffice_api::limits::connections::Block;
use boxoffice_api::limits::proofs::Proofs;
use boxoffice_ledger::ids::UserId;
use parking_lot::Mutex;
use tokio::sync::Notify;

use crate::mail::Email;
use crate::new_id;
use crate::service::Service;

/// The most requests that a node keeps.
const WAITING_MAX: usize = 1024;
/// The places for the codes of queues. The others are for people who want to log in.
const CODES_MAX: usize = WAITING_MAX / 2;
/// The places that must be free for each one that an address has, and that a network has.
const FREE_PER_PLACE: [usize; 2] = [4, 2];
/// How much later a request takes its turn for each one of its network that is waiting.
const DELAY_PER_PLACE_MS: u64 = 1_000;
/// The range of the time after which a client without a place should ask again.
const RETRY_MS: (u64, u64) = (5_000, 120_000);

/// A request for a link by e-mail.
#[derive(Clone, Debug)]
pub enum LinkRequest {
    /// What the owner of this address has asked for, from its account or its guests, and as which
    /// guest.
    Recovery(String, LinkPurpose, Option<UserId>),
    /// A link that was already written.
    Written(Box<Email>),
}

/// What all tries of a request share.
#[derive(Clone)]
pub struct Draft {
    pub request: LinkRequest,
    /// See [`Email::id`].
    pub id: u128,
    /// The e-mail of an earlier try of a recovery, if it has a short-lived link. Writing it again
    /// would make another link, and so another e-mail.
    pub earlier: Option<Box<Email>>,
}

struct Link {
    draft: Draft,
    since: Instant,
    delay_ms: u64,
    /// The client whose share it uses, until its first try.
    from: Option<IpAddr>,
    /// It is not sent before the limits of its mailbox are checked.
    unchecked: Option<MailKeys>,
}

impl Link {
    fn age_ms(&self, now: Instant) -> u64 {
        (now - self.since).as_millis() as u64
    }
}

/// The requests on their way from any area to the workers of `mail`.
#[derive(Default)]
pub struct LinkQueue {
    pub requests: Mutex<Links>,
    /// Notified when a request may be sent.
    pub ready: Notify,
    /// Notified when a request waits for the check of its mailbox's limits.
    pub unchecked: Notify,
    /// Shared with the HTTP API. Not set in the simulator.
    pub proofs: OnceLock<Arc<Proofs>>,
}

/// The requests that are not done, by their number.
#[derive(Default)]
pub struct Links {
    waiting: BTreeMap<u64, Link>,
    /// Those that have failed. They give way to new ones: anyone can ask for e-mails to addresses
    /// that the mail server refuses.
    failed: BTreeSet<u64>,
    shares: BTreeMap<Block, usize>,
    last: u64,
}

impl Links {
    /// Checks that a client may have one more of this many places. If not, they are told to wait as
    /// long as the oldest request has.
    fn check_room(&self, places: usize, from: Option<IpAddr>) -> BackendResult<()> {
        let free = places.saturating_sub(self.waiting.len() - self.failed.len());
        let mut shares = self.shares_of(from).into_iter().zip(FREE_PER_PLACE);
        if shares.all(|(used, factor)| used * factor < free) {
            return Ok(());
        }
        let oldest = self.ages_ms().find(|(number, _)| !self.failed.contains(number));
        Err(Failure::Overloaded(oldest.map_or(0, |(_, ms)| ms).clamp(RETRY_MS.0, RETRY_MS.1)))
    }

    /// The places of an address, and of its network.
    fn shares_of(&self, from: Option<IpAddr>) -> [usize; 2] {
        let used = |block| self.shares.get(&block).copied().unwrap_or(0);
        from.map_or([0; 2], |from| Block::around(from).map(used))
    }

    fn add(&mut self, request: LinkRequest, claim: Option<MailClaim>) -> BackendResult<()> {
        let from = claim.and_then(|claim| claim.from);
        self.check_room(WAITING_MAX, from)?;
        if self.waiting.len() >= WAITING_MAX
            && let Some(failed) = self.failed.pop_first()
        {
            self.waiting.remove(&failed);
        }
        let [_, of_network] = self.shares_of(from);
        let delay_ms = of_network as u64 * DELAY_PER_PLACE_MS;
        for block in from.into_iter().flat_map(Block::around) {
            *self.shares.entry(block).or_default() += 1;
        }
        let unchecked = claim.map(|claim| claim.keys);
        let draft = Draft { request, id: new_id::entropy(), earlier: None };
        self.last += 1;
        self.waiting
            .insert(self.last, Link { draft, since: Instant::now(), delay_ms, from, unchecked });
        Ok(())
    }

    pub fn get(&self, number: u64) -> Option<&Draft> {
        self.waiting.get(&number).map(|link| &link.draft)
    }

    /// Sets [`Draft::earlier`].
    pub fn keep(&mut self, number: u64, email: &Email) {
        if let Some(link) = self.waiting.get_mut(&number) {
            link.draft.earlier = Some(Box::new(email.clone()));
        }
    }

    /// Each number with the age of its request, oldest first.
    pub fn ages_ms(&self) -> impl Iterator<Item = (u64, u64)> {
        let now = Instant::now();
        self.waiting.iter().map(move |(number, link)| (*number, link.age_ms(now)))
    }

    /// Those that may be sent, each with the age by which it takes its turn, in milliseconds.
    pub fn ready(&self) -> impl Iterator<Item = (u64, u64)> {
        let now = Instant::now();
        let ready = self.waiting.iter().filter(|(_, link)| link.unchecked.is_none());
        ready.map(move |(number, link)| (*number, link.age_ms(now).saturating_sub(link.delay_ms)))
    }

    pub fn unchecked(&self) -> impl Iterator<Item = (u64, MailKeys)> {
        self.waiting.iter().filter_map(|(number, link)| Some((*number, link.unchecked?)))
    }

    pub fn record_check(&mut self, number: u64, is_admitted: bool) {
        match self.waiting.get_mut(&number) {
            Some(link) if is_admitted => link.unchecked = None,
            _ => self.record_try(number, true),
        }
    }

    /// `is_over` says that the e-mail was sent or given up.
    pub fn record_try(&mut self, number: u64, is_over: bool) {
        let Some(link) = self.waiting.get_mut(&number) else { return };
        for block in link.from.take().into_iter().flat_map(Block::around) {
            if let Some(used @ 2..) = self.shares.remove(&block) {
                self.shares.insert(block, used - 1);
            }
        }
        if is_over {
            self.waiting.remove(&number);
            self.failed.remove(&number);
        } else {
            self.failed.insert(number);
        }
    }
}

impl Service {
    /// Call it before the workers start.
    pub fn share_proofs(&self, proofs: &Arc<Proofs>) {
        self.links.proofs.get_or_init(|| Arc::clone(proofs));
    }

    /// [`Proofs::opened`], for a request whose handler does not learn the mailbox.
    pub fn credit_opened(&self, email: &str, link: &str) {
        if let Some(proofs) = self.links.proofs.get() {
            proofs.opened(email, link);
        }
    }

    /// Passes a request to this node's sender. One that a stranger can repeat needs a claim.
    ///
    /// # Errors
    /// [`Failure::Overloaded`] during a flood of requests.
    pub fn mail_soon(&self, link: LinkRequest, claim: Option<MailClaim>) -> BackendResult<()> {
        self.links.requests.lock().add(link, claim)?;
        let next = if claim.is_some() { &self.links.unchecked } else { &self.links.ready };
        next.notify_one();
        Ok(())
    }

    /// Fails with [`Failure::Overloaded`] unless this client may ask for the code of a queue now.
    pub fn check_room_for_code(&self, from: Option<IpAddr>) -> BackendResult<()> {
        self.links.requests.lock().check_room(CODES_MAX, from)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn refused_addresses_do_not_keep_out_others() {
        let mut links = Links::default();
        let link = || LinkRequest::Recovery("a@b".into(), LinkPurpose::Password, None);
        assert_eq!(
            (0..=WAITING_MAX).filter(|_| links.add(link(), None).is_ok()).count(),
            WAITING_MAX
        );
        links.record_try(7, false);
        assert!(links.add(link(), None).is_ok() && links.get(7).is_none());
    }
}
