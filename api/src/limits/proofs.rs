//! Proofs that an address is honest: somebody opened an e-mail that it was charged for, or paid an
//! order. Both earn [`Credit`].
//!
//! Each node has its own allowances, and a proof often arrives at another node than the charge. So
//! nodes pass proofs on in batches. A lost batch costs only its credit.

use std::collections::HashMap;
use std::mem;
use std::net::IpAddr;
use std::sync::Arc;
use std::time::Duration;

use parking_lot::Mutex;
use tokio::time::Instant;

use super::allowances::{Allowances, Credit};
use super::{hash, refill};
use crate::http::check::mailbox;

/// How long an e-mail can be earned back, at least.
const CHARGED_TTL: Duration = Duration::from_secs(24 * 60 * 60);
/// How long a link or code earns nothing more, at least.
const USED_TTL: Duration = Duration::from_secs(30 * 24 * 60 * 60);
/// The most entries in a generation of [`Recent`]. Beyond it, entries expire early.
const GENERATION_MAX: usize = 50_000;
/// The most e-mails to one mailbox that can still be earned back.
const PER_MAILBOX_MAX: usize = 10;
/// The most proofs of each kind in a batch. Further ones stay on this node.
const BATCH_MAX: usize = 10_000;

/// The hash of a mailbox, and that of a link or code that was mailed to it.
pub type OpenedKeys = (u64, u64);

/// What one node passes on to all others.
#[derive(Clone, Debug, Default)]
pub struct ProofBatch {
    pub opened: Vec<OpenedKeys>,
    /// The buyer's address, for each order.
    pub paid: Vec<IpAddr>,
}

pub struct Proofs {
    allowances: Arc<Allowances>,
    /// The addresses that were charged, oldest first, by the hash of the mailbox.
    charged: Mutex<Recent<Vec<IpAddr>>>,
    /// The hashes of links and codes.
    used: Mutex<Recent<()>>,
    outgoing: Mutex<ProofBatch>,
}

impl Proofs {
    pub fn new(allowances: Arc<Allowances>) -> Self {
        Self {
            allowances,
            charged: Mutex::new(Recent::new(CHARGED_TTL)),
            used: Mutex::new(Recent::new(USED_TTL)),
            outgoing: Mutex::default(),
        }
    }

    /// Remembers that `from` was charged for an e-mail. `to` is normalised.
    pub fn mailed(&self, to: &str, from: IpAddr) {
        let key = hash(&mailbox(to));
        let mut charged = self.charged.lock();
        let mut payers = charged.remove(key).unwrap_or_default();
        if payers.len() >= PER_MAILBOX_MAX {
            payers.remove(0);
        }
        payers.push(from);
        charged.insert(key, payers);
    }

    /// Credits the address that was last charged for an e-mail to this mailbox. `link` identifies
    /// the valid link or code among those of the mailbox. Each counts once, even if it is mailed
    /// again.
    pub fn opened(&self, email: &str, link: &str) {
        let to = mailbox(email);
        let keys = (hash(&to), hash(&format!("{to} {link}")));
        if self.mark_used(keys.1) && !self.settle(keys.0) {
            push_bounded(&mut self.outgoing.lock().opened, keys);
        }
    }

    /// Credits a buyer's address on all nodes. Call it once for an order.
    pub fn paid(&self, from: IpAddr) {
        self.allowances.credit(from, Credit::PaidOrder);
        push_bounded(&mut self.outgoing.lock().paid, from);
    }

    /// The proofs for other nodes since the last call; `None` if there are none.
    pub fn take_batch(&self) -> Option<ProofBatch> {
        let batch = mem::take(&mut *self.outgoing.lock());
        (!batch.opened.is_empty() || !batch.paid.is_empty()).then_some(batch)
    }

    /// Credits the proofs of another node, and does not pass them on.
    pub fn receive(&self, batch: ProofBatch) {
        for (to, link) in batch.opened {
            if self.mark_used(link) {
                self.settle(to);
            }
        }
        for from in batch.paid {
            self.allowances.credit(from, Credit::PaidAtAnotherNode);
        }
    }

    pub(super) fn remove_idle(&self) {
        self.charged.lock().expire();
        self.used.lock().expire();
    }

    /// Returns whether this is the link's first use.
    fn mark_used(&self, link: u64) -> bool {
        let mut used = self.used.lock();
        let is_first = used.remove(link).is_none();
        used.insert(link, ());
        is_first
    }

    /// Returns whether this node had charged for an e-mail to the mailbox.
    fn settle(&self, to: u64) -> bool {
        let mut charged = self.charged.lock();
        let mut payers = charged.remove(to).unwrap_or_default();
        let Some(from) = payers.pop() else { return false };
        if !payers.is_empty() {
            charged.insert(to, payers);
        }
        drop(charged);

        self.allowances.credit(from, Credit::OpenedMail);
        true
    }
}

fn push_bounded<T>(batch: &mut Vec<T>, proof: T) {
    if batch.len() < BATCH_MAX {
        batch.push(proof);
    }
}

/// A map in two generations. When the young one is full or `ttl` old, it replaces the old one.
struct Recent<V> {
    young: HashMap<u64, V>,
    old: HashMap<u64, V>,
    since: Instant,
    ttl: Duration,
}

impl<V> Recent<V> {
    fn new(ttl: Duration) -> Self {
        Self { young: HashMap::new(), old: HashMap::new(), since: refill::now(), ttl }
    }

    fn remove(&mut self, key: u64) -> Option<V> {
        self.young.remove(&key).or_else(|| self.old.remove(&key))
    }

    fn insert(&mut self, key: u64, value: V) {
        self.expire();
        self.young.insert(key, value);
    }

    fn expire(&mut self) {
        let now = refill::now();
        if self.young.len() >= GENERATION_MAX || now - self.since >= self.ttl {
            self.old = mem::take(&mut self.young);
            self.since = now;
        }
    }
}

#[cfg(test)]
mod tests {
    use std::net::Ipv4Addr;

    use futures::FutureExt;

    use super::*;
    use crate::config::ApiConfig;
    use crate::limits::allowances::{Charge, Source};

    const CROWD: IpAddr = IpAddr::V4(Ipv4Addr::new(192, 0, 2, 1));

    /// A node at which the crowd has no e-mails left.
    fn node() -> Proofs {
        let node = Proofs::new(Arc::new(Allowances::new(&ApiConfig::new("c", [0; 32]))));
        use_up(&node);
        node
    }

    /// Returns how many e-mails the crowd had left.
    fn use_up(node: &Proofs) -> usize {
        let take = || node.allowances.take(&[Charge::Email], 1, Source::Address(CROWD));
        (0..200).filter(|_| take().now_or_never().unwrap().is_ok()).count()
    }

    #[tokio::test(start_paused = true)]
    async fn each_e_mail_and_each_link_earns_once() {
        let node = node();
        for to in ["ada@b", "ada+1@b", "ada+2@b"] {
            node.mailed(to, CROWD);
            node.opened(to, "code");
        }
        assert_eq!(use_up(&node), 1, "one code, however often it is mailed");
        assert!(node.take_batch().is_none());

        for link in ["a", "b", "c", "d"] {
            node.opened("ada@b", link);
        }
        assert_eq!(use_up(&node), 2, "the other two e-mails");
    }

    #[tokio::test(start_paused = true)]
    async fn proofs_reach_the_node_that_charged() {
        let [front, other] = [node(), node()];
        front.mailed("ada@b", CROWD);
        front.mailed("ada@b", CROWD);
        other.opened("ada@b", "code");
        front.receive(other.take_batch().unwrap());
        front.opened("ada@b", "code");
        assert_eq!([&front, &other].map(use_up), [1, 0]);

        other.paid(CROWD);
        front.receive(other.take_batch().unwrap());
        assert!(use_up(&front) > 0 && use_up(&other) > 0);
        assert!(front.take_batch().is_none() && other.take_batch().is_none());
    }

    #[tokio::test(start_paused = true)]
    async fn entries_are_bounded_and_expire() {
        let mut recent = Recent::new(CHARGED_TTL);
        for key in 0..=2 * GENERATION_MAX as u64 {
            recent.insert(key, key);
        }
        assert_eq!(recent.remove(0), None);
        for left in [1, 0] {
            tokio::time::advance(CHARGED_TTL).await;
            recent.expire();
            assert_eq!(recent.young.len() + recent.old.len(), left);
        }
    }
}
