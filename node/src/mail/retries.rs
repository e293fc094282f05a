//! When to retry an e-mail that the mail server refused, and when to give up.
//!
//! An e-mail is never given up while the mail server is unavailable, or the e-mail cannot be
//! written. A server that refuses every e-mail has a problem with us, and one that accepts others
//! has a problem with this one. So a refusal counts against an e-mail only if the server accepted
//! another one since the last refusal.

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use super::{Refusal, SendError};

/// The first pause between retries, and the longest. The pause doubles each time.
const PAUSE: Duration = Duration::from_secs(5);
const PAUSE_MAX: Duration = Duration::from_secs(600);
/// The longest pause after a failure that is not about the e-mail, so that it is sent soon after an
/// outage.
const OUTAGE_PAUSE_MAX: Duration = Duration::from_secs(60);

/// Counted refusals after which an e-mail is given up, if the server calls them permanent.
const FINAL_MAX: u32 = 2;
/// The same for refusals that may be temporary.
const OTHERS_MAX: u32 = 12;
/// The same for refusals that an operator can end. With the pauses, they have at least three days
/// for that.
const POLICY_MAX: u32 = 450;

/// The e-mails that were not sent, by the sender's key.
#[derive(Debug)]
pub struct Retries<K> {
    refused: BTreeMap<K, Refused>,
    /// Number of e-mails that the server accepted.
    taken: u64,
}

#[derive(Debug)]
struct Refused {
    next: Instant,
    pause: Duration,
    /// Refusals that count.
    count: u32,
    /// The value of `Retries::taken` at the last refusal.
    taken: u64,
}

impl<K> Default for Retries<K> {
    fn default() -> Self {
        Self { refused: BTreeMap::new(), taken: 0 }
    }
}

impl<K: Ord + Copy> Retries<K> {
    /// Whether an e-mail may be tried now.
    pub fn is_due(&self, key: &K) -> bool {
        self.refused.get(key).is_none_or(|refused| refused.next <= Instant::now())
    }

    /// Removes the e-mails that are due, but no longer exist.
    pub fn retain_due(&mut self, exists: impl Fn(&K) -> bool) {
        let now = Instant::now();
        self.refused.retain(|key, refused| refused.next > now || exists(key));
    }

    /// Records the result of a try: whether the server accepted an e-mail, or there was nothing to
    /// send. Returns whether the e-mail is done or given up.
    pub fn record_try(&mut self, key: K, sent: &Result<bool, SendError>) -> bool {
        let most = match sent {
            Ok(is_accepted) => {
                self.taken += u64::from(*is_accepted);
                self.refused.remove(&key);
                return true;
            }
            Err(SendError::Unavailable(_) | SendError::Unwritten(_)) => None,
            Err(SendError::Refused(_, refusal)) => Some(match refusal {
                Refusal::Undeliverable => 0,
                Refusal::Permanent => FINAL_MAX,
                Refusal::Temporary => OTHERS_MAX,
                Refusal::Policy => POLICY_MAX,
            }),
        };
        let new = || Refused { next: Instant::now(), pause: PAUSE, count: 0, taken: self.taken };
        let refused = self.refused.entry(key).or_insert_with(new);
        refused.count += u32::from(most.is_some() && self.taken > refused.taken);
        refused.taken = self.taken;
        refused.next = Instant::now() + refused.pause;
        refused.pause =
            (refused.pause * 2).min(if most.is_some() { PAUSE_MAX } else { OUTAGE_PAUSE_MAX });
        let is_over = most.is_some_and(|most| refused.count >= most);
        if is_over {
            self.refused.remove(&key);
        }
        is_over
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use boxoffice_api::backend::Failure;

    fn refused(refusal: Refusal) -> Result<bool, SendError> {
        Err(SendError::Refused(String::new(), refusal))
    }

    #[test]
    fn an_email_is_given_up_only_while_others_are_accepted() {
        let mut tries = Retries::default();
        let refusal = || refused(Refusal::Permanent);
        assert!(
            (0..100).all(|_| !tries.record_try(1, &refusal())),
            "no limit while the server accepts nothing"
        );
        assert!(!tries.is_due(&1) && tries.is_due(&2));
        assert!(tries.record_try(2, &Ok(true)));
        assert!(
            !tries.record_try(1, &refusal()) && !tries.record_try(1, &refusal()),
            "counts once per accepted e-mail"
        );
        assert!(tries.record_try(3, &Ok(true)) && tries.record_try(1, &refusal()));
        assert!(
            tries.record_try(4, &refused(Refusal::Undeliverable)),
            "an invalid address is given up at once"
        );
    }

    #[test]
    fn an_email_is_not_given_up_for_what_is_not_its_fault() {
        let mut tries = Retries::default();
        for _ in 0..2 * OTHERS_MAX {
            assert!(tries.record_try(2, &Ok(false)), "there was nothing to send");
            assert!(!tries.record_try(1, &refused(Refusal::Temporary)), "the server may be down");
        }
        for _ in 0..2 * OTHERS_MAX {
            assert!(tries.record_try(2, &Ok(true)));
            assert!(
                !tries.record_try(3, &Err(Failure::NoQuorum(1).into())),
                "it was not even written"
            );
            assert!(
                !tries.record_try(4, &Err(SendError::Unavailable("535".into()))),
                "only connections from before still work"
            );
            assert!(
                !tries.record_try(5, &refused(Refusal::Policy)),
                "the server accepts e-mails only for its own domain"
            );
        }
    }
}
