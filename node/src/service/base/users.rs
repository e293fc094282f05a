//! Reads and writes of accounts in any user group.

use std::collections::BTreeSet;

use boxoffice_api::backend::{BackendResult, Context, Freshness, People, Person, Read};
use boxoffice_cluster_config::ids::GroupId;
use boxoffice_ledger::accounts::{Account, AccountLedger};
use boxoffice_ledger::command::AccountCommand;
use boxoffice_ledger::ids::UserId;
use boxoffice_ledger::outcome::AccountOutcome;
use boxoffice_ledger::time::Now;
use futures::future::join_all;

use super::context::{linearizable, with_half_the_time};
use super::groups::by_group;
use super::reads::some;
use super::replies::{AccountState, AddressOwner, Contact};
use super::writes::Applied;
use crate::new_id;
use crate::service::Service;

/// Accounts per query.
const PEOPLE_BATCH: usize = 8_192;

impl Service {
    /// Writes a command to the group of an account.
    pub async fn write_account(
        &self,
        cx: Context,
        user: UserId,
        command: &AccountCommand,
    ) -> BackendResult<Applied<AccountOutcome>> {
        self.write::<AccountLedger>(cx, self.user_group(user), command).await
    }

    /// An account, confirmed by a quorum.
    pub async fn account_now(&self, cx: Context, user: UserId) -> BackendResult<Option<Account>> {
        Ok(self.ask_user(linearizable(cx), user).account(user).await?.value.account)
    }

    /// The account that has an address now, confirmed by a quorum. Its group is that of the
    /// address, or another one if it changed to the address later.
    pub async fn account_at(&self, cx: Context, email: &str) -> BackendResult<Option<Account>> {
        let group = self.user_slot_group(new_id::slot_of_email(email));
        let AddressOwner { account, pointer } =
            self.ask(linearizable(cx), group).address(email.into()).await?.value;
        let Some(pointer) = pointer.filter(|_| account.is_none()) else { return Ok(account) };
        let account = self.account_now(cx, pointer.user).await?;
        Ok(account.filter(|account| *account.email == *email))
    }

    /// Like [`Service::find`], for a part of an account in any shard. `select` also gets the times
    /// of its group.
    pub async fn find_in_account<T>(
        &self,
        cx: Context,
        user: UserId,
        select: impl Fn(Account, Now) -> Option<T>,
    ) -> BackendResult<Option<Read<T>>> {
        let select = |AccountState { account, now }| select(account?, now);
        let found = some(self.ask_user(cx, user).account(user).await?.map(select));
        if found.is_some() || cx.freshness.is_linearizable() {
            return Ok(found);
        }
        Ok(some(self.ask_user(linearizable(cx), user).account(user).await?.map(select)))
    }

    /// The names and present addresses of accounts, with one series of queries for each group.
    /// Doors and tills must not depend on the shards of all buyers, so it marks the names that no
    /// replica has told.
    pub async fn find_people(&self, cx: Context, users: Vec<UserId>) -> BackendResult<People> {
        let read = async |users| {
            let groups = by_group(users, |user| self.user_group(*user));
            let reads = groups.iter().map(|(group, users)| self.people_in(cx, *group, users));
            Vec::from_iter(join_all(reads).await.into_iter().flatten())
        };
        let contacts = read(users).await;
        let accounts = read(joined_accounts(&contacts)).await;
        Ok(people_of(with_present_addresses(contacts, accounts)))
    }

    /// The same, but it fails if the group of a user does not respond.
    pub async fn present_contacts(
        &self,
        cx: Context,
        users: Vec<UserId>,
    ) -> BackendResult<Vec<Contact>> {
        let contacts = self.contacts(cx, users).await?;
        let accounts = self.contacts(cx, joined_accounts(&contacts)).await?;
        Ok(with_present_addresses(contacts, accounts))
    }

    /// Confirmed by a quorum. A guest has the address with which they have bought.
    pub async fn current_people(&self, cx: Context, users: Vec<UserId>) -> BackendResult<People> {
        self.contacts(linearizable(cx), users).await.map(people_of)
    }

    async fn contacts(&self, cx: Context, users: Vec<UserId>) -> BackendResult<Vec<Contact>> {
        let mut contacts = Vec::with_capacity(users.len());
        for (group, users) in by_group(users, |user| self.user_group(*user)) {
            for batch in users.chunks(PEOPLE_BATCH) {
                contacts.extend(self.ask(cx, group).people(batch.to_vec()).await?.value);
            }
        }
        Ok(contacts)
    }

    async fn people_in(&self, cx: Context, group: GroupId, users: &[UserId]) -> Vec<Contact> {
        let mut contacts = Vec::with_capacity(users.len());
        let cx = with_half_the_time(cx);
        for batch in users.chunks(PEOPLE_BATCH) {
            let mut read = self.ask(with_half_the_time(cx), group).people(batch.to_vec()).await;
            if read.is_err() {
                read = self
                    .ask(Context { freshness: Freshness::Local, ..cx }, group)
                    .people(batch.to_vec())
                    .await;
            }
            let unknown = |&user: &UserId| Contact {
                user,
                name: "?".into(),
                email: String::new(),
                language: None,
                joined: None,
            };
            match read {
                Ok(known) => contacts.extend(known.value),
                Err(_) => contacts.extend(batch.iter().map(unknown)),
            }
        }
        contacts
    }
}

pub fn people_of(contacts: Vec<Contact>) -> People {
    let person = |one: Contact| (one.user, Person { name: one.name, email: one.email });
    contacts.into_iter().map(person).collect()
}

fn joined_accounts(contacts: &[Contact]) -> Vec<UserId> {
    Vec::from_iter(BTreeSet::from_iter(contacts.iter().filter_map(|one| one.joined)))
}

/// A guest who has joined an account is reached at its address. Their own may be somebody else's by
/// now, so they have none while their account is not known.
fn with_present_addresses(mut contacts: Vec<Contact>, accounts: Vec<Contact>) -> Vec<Contact> {
    let accounts = people_of(accounts);
    for contact in &mut contacts {
        if let Some(account) = contact.joined.and_then(|account| accounts.get(&account)) {
            contact.email.clone_from(&account.email);
        }
    }
    contacts
}
