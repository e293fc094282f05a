//! Forgets guests who have nothing and do not return. Anyone can create them, and every replica has
//! them in memory. An account with a password is never forgotten.
//!
//! ```text
//!  last use ---- a day, less an hour ----> dormant ---- an hour ----> review
//!  review: does an event group need it?  no: forgotten   yes: reviewed again later
//! ```
//!
//! As in an erasure, the answer of the event groups must stay true. The access tokens of a dormant
//! account are refused, so it can start nothing. Its owner only has to refresh the session, which
//! is a use and voids a review in progress. So this needs no entry that closes the account, and no
//! record of its id afterwards. All times are steady times.

use alloc::collections::BTreeSet;
use alloc::string::String;
use alloc::vec::Vec;

use minicbor::{CborLen, Decode, Encode};

use super::first_level;
use super::{Account, AccountLedger, check};
use crate::command::Role;
use crate::ids::UserId;
use crate::outcome::{AccountOutcome, Rejection};
use crate::time::{Millis, Steady};

/// The most accounts in one command.
pub const REVIEWS_MAX: usize = 2_000;

/// How long a guest is kept after their last use.
const GUEST_TTL: Millis = Millis::from_mins(24 * 60);

/// How long an account is dormant before its review. No request lasts nearly as long.
const DORMANT_TIME: Millis = Millis::from_mins(60);

/// The pause between two reviews of an account doubles up to this.
const REVIEW_PAUSE_MAX: Millis = Millis::from_mins(30 * 24 * 60);

/// The times that decide when a guest is forgotten.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct Idle {
    /// The last accepted command for the account, such as a log-in or a refresh.
    #[n(0)]
    since: Steady,
    /// The next review, if one has found that the account is still needed.
    #[n(1)]
    kept_until: Option<Steady>,
}

impl Idle {
    pub(super) fn new(since: Steady) -> Self {
        Self { since, kept_until: None }
    }
}

/// Read access.
impl AccountLedger {
    /// The accounts whose review is due at `now`, longest due first.
    pub fn due_reviews(&self, now: Steady) -> impl Iterator<Item = &Account> {
        let due = self.reviews.iter().take_while(move |(at, _)| *at <= now);
        due.filter_map(|(_, user)| self.user(user))
    }

    /// Whether an account may soon be forgotten, so that its access tokens must be refused. They
    /// have usually expired long before, but a refresh without a quorum leaves no trace here.
    pub fn is_dormant(&self, account: &Account, now: Steady) -> bool {
        account.idle.is_some_and(|idle| idle.since.plus(GUEST_TTL) <= now.plus(DORMANT_TIME))
            && self.review_at(account).is_some()
    }

    /// `None` if this group has a reason to keep the account.
    fn review_at(&self, account: &Account) -> Option<Steady> {
        let idle = account.idle.unwrap_or(Idle::new(account.opened));
        let is_needed = account.role != Role::Guest
            // Forgetting it would lift the suspension.
            || account.is_suspended
            || account.erasure.is_some()
            || self.holdings.contains(&account.id);
        (!is_needed).then(|| idle.kept_until.unwrap_or(idle.since.plus(GUEST_TTL)))
    }
}

impl AccountLedger {
    /// Restarts the time after which a guest is forgotten.
    pub(super) fn note_use(&mut self, user: UserId) {
        let Some(account) = self.user(user) else { return };
        let is_tracked = account.role == Role::Guest && !first_level::records_no_use(self.level);
        let idle = Some(Idle::new(self.now.steady));
        if is_tracked && account.idle != idle && !self.holdings.contains(&user) {
            self.store(Account { idle, ..account.clone() });
        }
    }

    pub(super) fn forget_idle(
        &mut self,
        due_at: Steady,
        unneeded: &[UserId],
        needed: &[UserId],
    ) -> Result<AccountOutcome, Rejection> {
        if unneeded.len() + needed.len() > REVIEWS_MAX {
            return Err(check::malformed("", "too many accounts"));
        }

        let now = self.now.steady;
        let mut forgotten = BTreeSet::new();
        for (place, &user) in needed.iter().chain(unneeded).enumerate() {
            let Some(account) = self.user(user) else { continue };
            if self.review_at(account).is_none_or(|at| at > due_at.min(now)) {
                continue;
            }
            match account.idle {
                // Level 1 did not record the last use, so the guest's day starts now.
                None => self.note_use(user),
                Some(idle) if place < needed.len() => {
                    let pause = now.since(idle.since).min(REVIEW_PAUSE_MAX);
                    let idle = Some(Idle { kept_until: Some(now.plus(pause)), ..idle });
                    self.store(Account { idle, ..account.clone() });
                }
                Some(_) => {
                    self.remove_account(user);
                    forgotten.insert(user);
                }
            }
        }
        self.remove_notices(|notice| forgotten.contains(&notice.user));
        Ok(AccountOutcome::Done)
    }

    /// Call it after an account is stored.
    pub(super) fn schedule_review(&mut self, user: UserId) {
        if let Some(at) = self.user(user).and_then(|account| self.review_at(account)) {
            self.reviews.insert((at, user));
        }
    }

    /// Call it before an account changes, is removed or gets a purchase.
    pub(super) fn cancel_review(&mut self, user: UserId) {
        if let Some(at) = self.user(user).and_then(|account| self.review_at(account)) {
            self.reviews.remove((at, user));
        }
    }

    pub(super) fn check_reviews(&self) -> Result<(), String> {
        let accounts = self.accounts.sorted().into_iter();
        let mut expected: Vec<_> = accounts
            .filter_map(|(user, account)| Some((self.review_at(account)?, *user)))
            .collect();
        expected.sort_unstable();
        if self.reviews.iter().eq(expected) {
            Ok(())
        } else {
            Err(String::from("the index of reviews does not match the accounts"))
        }
    }
}
