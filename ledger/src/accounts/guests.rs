//! Guests: buyers with an e-mail address and no password. They access their tickets with their
//! session and with links that are mailed to the address. With such a link, the guest can become a
//! customer. Or they join an account: see `joining.rs`.

use alloc::collections::BTreeSet;
use alloc::string::String;
use alloc::sync::Arc;
use alloc::vec::Vec;

use super::purchase::Packed;
use super::{Account, AccountLedger, Idle, NoticeKind, RESETS_MAX, Reset, not_found};
use super::{check, first_level, second_level};
use crate::audit::AuditAction;
use crate::command::{GuestCommand, Role};
use crate::ids::SecretHash;
use crate::ids::{EventId, UserId, text};
use crate::model::change::Change;
use crate::model::language::Language;
use crate::outcome::{AccountOutcome, Rejection, Reply};
use crate::time::{Millis, Timestamp};

/// How long a link to a guest's tickets is valid.
pub const GUEST_LINK_TTL: Millis = Millis::from_mins(400 * 24 * 60);

impl Account {
    /// Whether this token belongs to a valid link to this guest's tickets.
    pub fn is_guest_link(&self, token: SecretHash, at: Timestamp) -> bool {
        let good = |reset: &Reset| reset.token == token && at < reset.asked_at.plus(GUEST_LINK_TTL);
        self.role == Role::Guest && !self.is_suspended && self.resets.iter().any(good)
    }

    /// Whether this is a guest whose tickets are reached by e-mail. Guests of the box office may
    /// have no address.
    fn is_mailed_guest(&self) -> bool {
        self.role == Role::Guest && !self.email.is_empty()
    }
}

impl AccountLedger {
    pub(super) fn guest(
        &mut self,
        user: UserId,
        command: &GuestCommand,
        changes: &mut Vec<Change>,
    ) -> Reply<AccountOutcome> {
        match command {
            GuestCommand::Open { email, name, link, session, language } => {
                match (
                    check::guest(email, name).and_then(|()| {
                        self.open_guest(user, email, name, *link, *language, changes)
                    }),
                    session,
                ) {
                    (Ok(_), Some(session)) => self.session(user, session, changes),
                    (opened, _) => super::reply_of(opened),
                }
            }
            GuestCommand::Ask { token } => {
                super::reply_of(self.request_guest_link(user, *token, changes))
            }
            GuestCommand::Claim { request, token, hash, is_proved } => {
                self.run_once(request.changes(user.slot()), check::password_hash(hash), |ledger| {
                    ledger.claim_guest(user, *token, hash, *is_proved == Some(true), changes)
                })
            }
            GuestCommand::TakeOver { account } => {
                super::reply_of(self.take_over(user, *account, changes))
            }
            GuestCommand::Leave { account } => super::reply_of(self.leave(user, *account, changes)),
        }
    }

    pub(super) fn open_guest(
        &mut self,
        user: UserId,
        email: &str,
        name: &str,
        link: SecretHash,
        language: Option<Language>,
        changes: &mut Vec<Change>,
    ) -> Result<AccountOutcome, Rejection> {
        first_level::forget_oldest_guests(self);
        match self.user(user) {
            Some(known) if known.role == Role::Guest && *known.email == *email => {
                return Ok(AccountOutcome::Registered { user });
            }
            Some(_) => {
                return Err(Rejection::WrongState {
                    detail: "an account with this id exists".into(),
                });
            }
            None => self.store(Account {
                resets: alloc::vec![Reset { token: link, asked_at: self.now.at }],
                idle: (!first_level::records_no_use(self.level))
                    .then(|| Idle::new(self.now.steady)),
                language,
                ..Account::new(
                    user,
                    email.into(),
                    name.into(),
                    String::new(),
                    Role::Guest,
                    self.now,
                )
            }),
        }
        changes.push(Change::Account { user });
        Ok(AccountOutcome::Registered { user })
    }

    fn request_guest_link(
        &mut self,
        user: UserId,
        token: SecretHash,
        changes: &mut Vec<Change>,
    ) -> Result<AccountOutcome, Rejection> {
        let asked_at = self.now.at;
        self.change_guest(user, changes, |account| {
            if account.is_taken_over() {
                return Err(not_found("user"));
            }
            account.resets.retain(|reset| reset.token != token);
            if account.resets.len() >= RESETS_MAX {
                account.resets.remove(0);
            }
            account.resets.push(Reset { token, asked_at });
            Ok(AccountOutcome::Done)
        })
    }

    fn claim_guest(
        &mut self,
        user: UserId,
        token: SecretHash,
        hash: &str,
        is_proved: bool,
        changes: &mut Vec<Change>,
    ) -> Result<AccountOutcome, Rejection> {
        let (at, level) = (self.now.at, self.level);
        let known = self.user(user).filter(|account| account.is_guest_link(token, at));
        let Account { email, joined, .. } = known.ok_or_else(|| not_found("link"))?;
        if joined.is_some() || self.emails.contains(&**email) || self.pointers.contains(&**email) {
            return Err(Rejection::EmailTaken);
        }

        let done = self.change(user, changes, |account| {
            account.role = Role::Customer;
            account.email_confirmed = true;
            if is_proved {
                account.forget_unproved_name(level);
                account.prove();
            }
            account.sessions.clear();
            account.resets.clear();
            account.password_hash = hash.into();
            account.version = account.version.saturating_add(1);
            Ok(AccountOutcome::VersionRaised { version: account.version })
        })?;
        self.join_guests_of(user, changes);
        if !is_proved && !second_level::records_no_proof(self.level) {
            self.queue_access_notice(user, NoticeKind::GuestClaimed);
        }
        self.add_audit_entry(
            user,
            None,
            AuditAction::PasswordReset,
            text(user),
            "a guest's account was claimed",
        );
        Ok(done)
    }

    pub(super) fn is_guest(&self, user: UserId) -> bool {
        self.user(user).is_some_and(|account| account.role == Role::Guest)
    }

    /// Changes an account if it is a guest's.
    fn change_guest(
        &mut self,
        user: UserId,
        changes: &mut Vec<Change>,
        act: impl FnOnce(&mut Account) -> Result<AccountOutcome, Rejection>,
    ) -> Result<AccountOutcome, Rejection> {
        if self.is_guest(user) { self.change(user, changes, act) } else { Err(not_found("user")) }
    }

    /// Updates the indexes of guests after an account or its orders and tickets changed.
    pub(super) fn index_guest(&mut self, user: UserId) {
        let Some(account) = self.accounts.get(&user) else { return };
        let key = (account.opened, user);
        let guest = account.role == Role::Guest;
        let email = Arc::clone(&account.email);
        self.index_buyer(&email, user, self.is_buyer(user));
        if guest && !self.holdings.contains(&user) {
            self.guests.insert(key);
        } else {
            self.guests.remove(&key);
        }
    }

    /// Guests with this normalised e-mail who have orders or tickets, newest first.
    pub fn guests_at(&self, email: &str) -> impl Iterator<Item = &Account> {
        self.buyers
            .get(email)
            .into_iter()
            .flat_map(|users| users.iter().rev())
            .filter_map(|user| self.user(*user))
    }

    /// All guests with an address, also those who bought nothing; none for an empty address.
    pub fn all_guests_at(&self, email: &str) -> Vec<&Account> {
        let idle = self.guests.iter().filter_map(|(_, user)| self.user(*user));
        let idle = idle.filter(|guest| guest.is_mailed_guest() && *guest.email == *email);
        self.guests_at(email).chain(idle).collect()
    }

    /// The guests with orders or tickets who have joined no account, each with the events of these.
    /// Reads all accounts.
    pub fn buying_guests(&self) -> impl Iterator<Item = (UserId, Vec<EventId>)> {
        let is_alone = |guest: &Arc<Account>| guest.role == Role::Guest && guest.joined.is_none();
        let guests = self.accounts.sorted_where(is_alone).into_iter();
        let with_events = guests.map(|(user, _)| {
            (*user, self.purchases(*user).iter().map(Packed::event).collect::<Vec<_>>())
        });
        with_events.filter(|(_, events)| !events.is_empty())
    }

    /// Whether this is a guest with an address, and with orders or tickets.
    fn is_buyer(&self, user: UserId) -> bool {
        self.user(user).is_some_and(Account::is_mailed_guest) && self.holdings.contains(&user)
    }

    /// Adds a guest to the buyers of an address, or removes them.
    pub(super) fn index_buyer(&mut self, email: &Arc<str>, user: UserId, is_buyer: bool) {
        let listed = self.buyers.get(email).map_or(&[][..], |users| users);
        match (listed.binary_search(&user), is_buyer) {
            (Ok(_), true) | (Err(_), false) => {}
            (Ok(_), false) if listed.len() == 1 => _ = self.buyers.remove(email),
            (Ok(place), false) => {
                let mut users = listed.to_vec();
                users.remove(place);
                self.buyers.insert(Arc::clone(email), users.into());
            }
            (Err(place), true) => {
                let mut users = listed.to_vec();
                users.insert(place, user);
                self.buyers.insert(Arc::clone(email), users.into());
            }
        }
    }

    /// Checks the indexes of guests against the accounts.
    pub(super) fn check_guests(&self) -> Result<(), String> {
        let accounts = self.accounts.sorted();
        let guests = accounts.iter().filter(|(_, account)| account.role == Role::Guest);
        let idle = guests
            .clone()
            .filter(|(user, _)| !self.holdings.contains(*user))
            .map(|(user, account)| (account.opened, **user));
        if !idle.collect::<BTreeSet<_>>().eq(&self.guests) {
            return Err(String::from("an index of the guests does not match the accounts"));
        }

        let buyers = guests.clone().filter(|(user, _)| self.is_buyer(**user)).count();
        let listed = self.buyers.sorted().into_iter().map(|(_, users)| users.len()).sum::<usize>();
        let is_listed = |user: UserId, account: &Account| {
            self.buyers.get(&*account.email).is_some_and(|users| users.contains(&user))
        };
        let missing = guests
            .clone()
            .any(|(user, account)| self.is_buyer(**user) && !is_listed(**user, account));
        if buyers != listed || missing {
            return Err(String::from(
                "the index of guests with orders does not match the accounts",
            ));
        }

        let odd =
            |account: &Account| account.role != Role::Guest && account.password_hash.is_empty();
        let keyed = |account: &Account| account.role == Role::Guest && !account.keys.is_empty();
        match accounts.iter().find(|(_, account)| odd(account) || keyed(account)) {
            Some((user, _)) => {
                Err(alloc::format!("account {user} mixes properties of guests and other accounts"))
            }
            None => Ok(()),
        }
    }
}
