//! The notices whose e-mails were given up, from feature level 4 on. They are kept, so that staff
//! can have them sent again once the mail server is repaired.

use alloc::collections::BTreeMap;
use alloc::string::String;
use alloc::sync::Arc;
use alloc::vec::Vec;

use minicbor::{CborLen, Decode, Encode};

use super::{AccountLedger, GIVEN_UP, Notice, hash_record};
use crate::command::MailFailure;
use crate::digest::Accumulator;
use crate::ids::{Request, Slot};
use crate::outcome::{AccountOutcome, Reply};
use crate::time::{Millis, Steady};

/// The first entry after this time deletes a notice that was given up.
pub const GIVEN_UP_KEPT_FOR: Millis = Millis::from_mins(30 * 24 * 60);

/// A notice whose e-mail was given up.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct GivenUp {
    #[n(0)]
    pub at: Steady,
    /// The number that it had in its queue.
    #[n(1)]
    pub number: u64,
    /// See [`MailFailure::Bounced`].
    #[n(2)]
    pub has_bounced: bool,
    #[n(3)]
    pub notice: Notice,
}

/// The notices that were given up, with their own digest.
#[derive(Clone, Debug, Default)]
pub struct GivenUpNotices {
    by_age: BTreeMap<(Steady, u64), Arc<GivenUp>>,
    bounced: usize,
    digest: Accumulator,
}

impl GivenUpNotices {
    /// Oldest first.
    pub fn all(&self) -> impl Iterator<Item = &GivenUp> {
        self.by_age.values().map(|given_up| &**given_up)
    }

    /// How many are [`MailFailure::Lost`].
    pub fn lost(&self) -> usize {
        self.by_age.len() - self.bounced
    }

    /// How many are [`MailFailure::Bounced`].
    pub fn bounced(&self) -> usize {
        self.bounced
    }

    /// Whether an entry at this time would delete any.
    pub fn has_expired(&self, now: Steady) -> bool {
        self.all().next().is_some_and(|oldest| oldest.at.plus(GIVEN_UP_KEPT_FOR) <= now)
    }

    /// Returns false for a duplicate.
    pub(super) fn insert(&mut self, given_up: GivenUp) -> bool {
        self.digest.add(hash_record(GIVEN_UP, &given_up));
        self.bounced += usize::from(given_up.has_bounced);
        self.by_age.insert((given_up.at, given_up.number), Arc::new(given_up)).is_none()
    }

    pub(super) fn prune(&mut self, now: Steady) {
        while self.has_expired(now)
            && let Some((_, oldest)) = self.by_age.pop_first()
        {
            self.subtract(&oldest);
        }
    }

    pub(super) fn remove_where(&mut self, fits: impl Fn(&Notice) -> bool) {
        let removed = Vec::from_iter(self.by_age.extract_if(.., |_, one| fits(&one.notice)));
        removed.iter().for_each(|(_, given_up)| self.subtract(given_up));
    }

    fn subtract(&mut self, removed: &GivenUp) {
        self.digest.remove(hash_record(GIVEN_UP, removed));
        self.bounced -= usize::from(removed.has_bounced);
    }

    pub(super) fn accumulator(&self) -> Accumulator {
        self.digest
    }

    pub(super) fn check(&self) -> Result<(), String> {
        let mut digest = Accumulator::default();
        self.all().for_each(|given_up| digest.add(hash_record(GIVEN_UP, given_up)));
        let bounced = self.all().filter(|given_up| given_up.has_bounced).count();
        if digest == self.digest && bounced == self.bounced {
            Ok(())
        } else {
            Err(String::from("the digest of the notices that were given up does not match"))
        }
    }
}

impl AccountLedger {
    pub fn given_up(&self) -> &GivenUpNotices {
        &self.given_up
    }

    /// A failure of a notice that has left its queue changes nothing, so a repeat is harmless.
    pub(super) fn mail_failed(&mut self, failures: &[(u64, MailFailure)]) -> AccountOutcome {
        for &(number, failure) in failures {
            if let MailFailure::Unconfirmed(tries) = failure {
                self.notices.set_unconfirmed(number, tries);
            } else if let Some(queued) = self.notices.get(number) {
                let notice = queued.notice.clone();
                let has_bounced = failure == MailFailure::Bounced;
                self.given_up.insert(GivenUp { at: self.now.steady, number, has_bounced, notice });
                self.notices.remove(&[number]);
            }
        }
        AccountOutcome::Done
    }

    /// The new notices keep the order of the old ones.
    pub(super) fn repeat_emails(&mut self, request: Request) -> Reply<AccountOutcome> {
        self.run_once(request.changes(Slot::new(0)), Ok(()), |ledger| {
            let waiting = Vec::from_iter(ledger.notices.all_unconfirmed());
            waiting.iter().for_each(|(number, _)| ledger.notices.forget_unconfirmed(*number));

            let given_up = core::mem::take(&mut ledger.given_up);
            let mut given_up = Vec::from_iter(given_up.all());
            given_up.sort_by_key(|one| one.number);
            given_up.iter().for_each(|one| ledger.queue(one.notice.clone()));
            Ok(AccountOutcome::EmailsRepeated { count: (waiting.len() + given_up.len()) as u64 })
        })
    }

    /// Removes notices from the queues, and from those that were given up.
    pub(super) fn remove_notices(&mut self, fits: impl Fn(&Notice) -> bool) {
        self.notices.remove_where(&fits);
        self.given_up.remove_where(&fits);
    }
}
