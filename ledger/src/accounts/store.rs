//! Storage of accounts: maps, indexes and digest, restoring from snapshots, and invariants.

use alloc::collections::BTreeSet;
use alloc::format;
use alloc::string::String;
use alloc::sync::Arc;
use alloc::vec::Vec;

use super::erasure::hash_erased;
use super::notices::offer_key;
use super::{
    ACCOUNT, ANSWERS, AUDIT_ENTRY, AUDIT_ROOT, Account, AccountLedger, CLUSTER, ClusterIdentity,
    ERASED, EmailStep, FORMER_ADDRESSES_MAX, GIVEN_UP, GUESSES, KEYS_MAX, NOTICE, NOTICES, POINTER,
    PURCHASE, Pointer, RESETS_MAX, SESSIONS_MAX, TILL_NAME, UNCONFIRMED, hash_account,
    hash_identity, hash_pointer, hash_record, not_found,
};
use crate::audit::{AuditAction, Trail};
use crate::codec::{self, CodecError};
use crate::command::Role;
use crate::digest::Accumulator;
use crate::ids::UserId;
use crate::model::change::Change;
use crate::outcome::{AccountOutcome, Rejection};
use crate::snapshot::REMEMBERED;
use crate::time::{Now, Timestamp};

impl Account {
    /// A new account.
    pub(super) fn new(
        id: UserId,
        email: Arc<str>,
        name: String,
        password_hash: String,
        role: Role,
        now: Now,
    ) -> Self {
        let sessions = Vec::new();
        let keys = Vec::new();
        let resets = Vec::new();
        Self {
            id,
            email,
            name,
            password_hash,
            role,
            opened_at: now.at,
            opened: now.steady,
            version: 0,
            sessions,
            keys,
            resets,
            moved: false,
            email_changes: 0,
            email_change: None,
            email_confirmed: false,
            access_ended_at: Timestamp(0),
            address_since: now.at,
            former_addresses: Vec::new(),
            erasure: None,
            totp: None,
            is_suspended: false,
            demoted_at: Timestamp(0),
            idle: None,
            language: None,
            proof: None,
            joined: None,
        }
    }

    pub(super) fn is_changing_email(&self) -> bool {
        self.email_change.as_ref().is_some_and(|change| change.step == EmailStep::Reserving)
    }

    /// Whether the group of an address must still learn something from it.
    fn has_steps_left(&self) -> bool {
        self.is_changing_email() || self.has_unannounced_proof()
    }

    /// Whether the account is found by its first e-mail address.
    fn has_first_address(&self) -> bool {
        !self.moved && self.role != Role::Guest
    }

    fn is_bounded(&self) -> bool {
        let links_fit =
            self.resets.len() <= RESETS_MAX && self.former_addresses.len() <= FORMER_ADDRESSES_MAX;
        self.sessions.len() <= SESSIONS_MAX && self.keys.len() <= KEYS_MAX && links_fit
    }
}

impl AccountLedger {
    /// Changes an existing account. Stores nothing if `act` refuses or changes nothing.
    pub(super) fn change(
        &mut self,
        user: UserId,
        changes: &mut Vec<Change>,
        act: impl FnOnce(&mut Account) -> Result<AccountOutcome, Rejection>,
    ) -> Result<AccountOutcome, Rejection> {
        let old = self.accounts.get(&user).ok_or_else(|| not_found("user"))?;
        let mut new = Account::clone(old);
        let outcome = act(&mut new)?;
        if new != **old {
            self.store(new);
            changes.push(Change::Account { user });
        }
        Ok(outcome)
    }

    /// Audits what was done to an account. Whatever its owner can repeat goes to the trail of their
    /// role.
    pub(super) fn add_audit_entry(
        &mut self,
        user: UserId,
        actor: Option<UserId>,
        action: AuditAction,
        object: String,
        detail: &str,
    ) {
        use AuditAction::{AdminClaimed, RoleChanged, SecondFactorChanged, SuspensionChanged};
        let trail = match action {
            AdminClaimed | RoleChanged | SecondFactorChanged | SuspensionChanged => Trail::Done,
            _ => self.user(user).map_or(Role::Customer, |account| account.role).own_trail(),
        };
        self.audit.get_mut(trail).push(
            self.now.at,
            actor,
            action,
            &object,
            detail,
            &self.asked_from,
        );
    }

    /// Inserts or replaces an account.
    pub(super) fn store(&mut self, mut account: Account) {
        // A list makes room for four items at a time, and most accounts have one session and one
        // link at most.
        account.sessions.shrink_to_fit();
        account.resets.shrink_to_fit();
        if account.role != Role::Guest {
            account.idle = None;
        }
        self.cancel_review(account.id);
        if let Some(old) = self.accounts.get(&account.id).cloned() {
            self.digest.remove(hash_account(&old));
            self.unindex_joined(&old);
        }
        if let Some(owner) = account.joined_account() {
            self.joined.insert((owner, account.id));
        }
        self.digest.add(hash_account(&account));
        if account.has_first_address() {
            self.emails.insert(Arc::clone(&account.email), account.id);
        }
        if account.has_steps_left() {
            self.moving.insert(account.id);
        } else {
            self.moving.remove(&account.id);
        }
        if account.erasure.is_some() {
            self.erasing.insert(account.id);
        } else {
            self.erasing.remove(&account.id);
        }

        let user = account.id;
        self.accounts.insert(user, Arc::new(account));
        self.index_guest(user);
        self.schedule_review(user);
    }

    /// Removes an account and its answers from the maps, all indexes and the digest.
    pub(super) fn remove_account(&mut self, user: UserId) {
        self.cancel_review(user);
        self.remove_answers_of(user);
        let Some(old) = self.accounts.remove(&user) else { return };
        self.digest.remove(hash_account(&old));
        if old.has_first_address() {
            self.emails.remove(&*old.email);
        }
        self.index_buyer(&old.email, user, false);
        self.unindex_joined(&old);
        self.guests.remove(&(old.opened, user));
        for index in [&mut self.moving, &mut self.erasing] {
            index.remove(&user);
        }
    }

    fn unindex_joined(&mut self, guest: &Account) {
        if let Some(owner) = guest.joined_account() {
            self.joined.remove((owner, guest.id));
        }
    }

    pub(super) fn put_pointer(&mut self, email: Arc<str>, pointer: Pointer) {
        self.remove_pointer(&email);
        self.digest.add(hash_pointer(&email, pointer));
        self.pointers.insert(email, pointer);
    }

    pub(super) fn remove_pointer(&mut self, email: &str) {
        if let Some(old) = self.pointers.remove(email) {
            self.digest.remove(hash_pointer(email, old));
        }
    }

    pub(super) fn set_identity(&mut self, identity: ClusterIdentity) {
        if self.identity != ClusterIdentity::default() {
            self.digest.remove(hash_identity(&self.identity));
        }
        self.identity = identity;
        if self.identity != ClusterIdentity::default() {
            self.digest.add(hash_identity(&self.identity));
        }
    }

    /// Restores one record of a snapshot.
    pub(super) fn read_record(&mut self, kind: u8, bytes: &[u8]) -> Result<(), CodecError> {
        let stored = match kind {
            REMEMBERED => return self.requests.read_record(bytes),
            AUDIT_ROOT => return self.audit.read_root(bytes),
            AUDIT_ENTRY => return self.audit.read_entry(bytes),
            ACCOUNT => {
                let account: Account = codec::read_record(bytes)?;
                let free = !account.has_first_address() || !self.emails.contains(&*account.email);
                let new = free && !self.accounts.contains(&account.id);
                self.store(account);
                new
            }
            PURCHASE => self.read_purchase(bytes)?,
            ANSWERS => self.store_answers(codec::read_record(bytes)?),
            ERASED => self.mark_erased(codec::read_record(bytes)?),
            TILL_NAME => self.store_till_name(codec::read_record(bytes)?),
            GUESSES => self.guesses.restore(codec::read_record(bytes)?),
            NOTICES => {
                self.notices.begin_at(codec::read_record(bytes)?);
                true
            }
            NOTICE => self.notices.insert(codec::read_record(bytes)?),
            UNCONFIRMED => {
                let (number, tries) = codec::read_record(bytes)?;
                self.notices.set_unconfirmed(number, tries)
            }
            GIVEN_UP => self.given_up.insert(codec::read_record(bytes)?),
            POINTER => {
                let (email, pointer): (String, Pointer) = codec::read_record(bytes)?;
                let new = !self.pointers.contains(&*email);
                self.put_pointer(email.into(), pointer);
                new
            }
            CLUSTER => {
                let new = self.identity == ClusterIdentity::default();
                self.set_identity(codec::read_record(bytes)?);
                new
            }
            _ => return Err(CodecError::Unknown(format!("record kind {kind} of the accounts"))),
        };
        if stored { Ok(()) } else { Err(CodecError::broken("a duplicate record")) }
    }

    /// Checks accounts, e-mail addresses and the cluster's identity. Returns their digest.
    pub(super) fn check_accounts(&self) -> Result<Accumulator, String> {
        let mut digest = Accumulator::default();
        let mut moving = BTreeSet::new();
        let mut first_addresses = 0;
        for (id, account) in self.accounts.sorted() {
            digest.add(hash_account(account));
            let found =
                !account.has_first_address() || self.emails.get(&*account.email) == Some(id);
            if account.id != *id || !found {
                return Err(format!("account {id} cannot be found by its e-mail address"));
            }
            if !account.is_bounded() {
                return Err(format!("account {id} has too many sessions, keys or links"));
            }
            first_addresses += usize::from(account.has_first_address());
            if account.has_steps_left() {
                moving.insert(*id);
            }
        }
        if self.emails.len() != first_addresses {
            return Err(format!(
                "{} e-mail addresses for {first_addresses} accounts",
                self.emails.len()
            ));
        }
        self.check_guests()?;
        self.check_joined()?;
        self.check_erasures()?;
        self.check_reviews()?;
        self.erased.sorted().into_iter().for_each(|(user, ())| digest.add(hash_erased(*user)));
        self.till_names.sorted().iter().for_each(|name| digest.add(hash_record(TILL_NAME, name)));
        if self.tickets().filter_map(|ticket| offer_key(&ticket)).collect::<BTreeSet<_>>()
            != self.offers
        {
            return Err(String::from("the index of offers does not match the tickets"));
        }
        if moving != self.moving {
            return Err(String::from(
                "the index of pending e-mail changes does not match the accounts",
            ));
        }

        for (email, pointer) in self.pointers.sorted() {
            digest.add(hash_pointer(email, *pointer));
            if self.emails.contains(&**email) {
                return Err(format!(
                    "two accounts have the same e-mail address, one of them is {}",
                    pointer.user
                ));
            }
        }
        if self.identity != ClusterIdentity::default() {
            digest.add(hash_identity(&self.identity));
        }
        Ok(digest)
    }
}
