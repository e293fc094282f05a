//! Limits guessing of passwords. After a few wrong passwords for an address, unknown devices must
//! wait, in the whole cluster. A device on which the account has logged in never waits because of
//! others' attempts.

use std::collections::HashMap;
use std::sync::Arc;

use boxoffice_api::backend::{BackendResult, Context, Failure};
use boxoffice_cluster_config::ids::GroupId;
use boxoffice_ledger::accounts::{Account, AccountLedger};
use boxoffice_ledger::command::AccountCommand;
use boxoffice_ledger::ids::UserId;
use parking_lot::Mutex;
use tokio::sync::OwnedMutexGuard;

use crate::accounts::credentials::{Kind, Named};
use crate::new_id;
use crate::service::Service;
use crate::service::base::context::linearizable;

/// Maximum number of accounts that a device is known for: a family may share a computer.
const ACCOUNTS_MAX: usize = 4;

/// Separates the accounts' credentials in the device cookie.
const SEPARATOR: &str = ".";

/// Locks for the addresses whose passwords unknown devices try at this node. Attempts run one after
/// the other, so that concurrent ones cannot exceed the limit.
#[derive(Default)]
pub struct AddressLocks(Mutex<HashMap<String, Arc<tokio::sync::Mutex<()>>>>);

impl AddressLocks {
    async fn take(&self, email: &str) -> OwnedMutexGuard<()> {
        let turn = {
            let mut turns = self.0.lock();
            turns.retain(|_, turn| Arc::strong_count(turn) > 1);
            Arc::clone(turns.entry(email.to_owned()).or_default())
        };
        turn.lock_owned().await
    }
}

impl Service {
    /// The cookie of a device on which an account has logged in. It keeps the credentials of other
    /// accounts from the device's previous cookie, `known`.
    pub(super) fn new_device(&self, user: UserId, version: u32, known: Option<&str>) -> String {
        let new = self.credentials.draw(Kind::Device, Named { user, object: version.into() });
        let others = self
            .owner_of_device(known.unwrap_or_default())
            .filter(|(_, named)| named.user != user)
            .map(|(mark, _)| mark);
        let marks: Vec<&str> =
            std::iter::once(new.as_str()).chain(others).take(ACCOUNTS_MAX).collect();
        marks.join(SEPARATOR)
    }

    /// The accounts that a device is known for, with their credentials. The latest is first.
    pub(super) fn owner_of_device<'a>(
        &'a self,
        device: &'a str,
    ) -> impl Iterator<Item = (&'a str, Named)> {
        let marks = device.split(SEPARATOR).take(ACCOUNTS_MAX);
        marks.filter_map(|mark| Some((mark, self.credentials.read(Kind::Device, mark)?)))
    }

    /// The new cookie of a device on which the owner has ended all other access to their account,
    /// which raised its version to this one. `None` if the account had not logged in on the device.
    pub(super) fn renewed_device(
        &self,
        user: UserId,
        version: u32,
        known: Option<&str>,
    ) -> Option<String> {
        let was_known = self.knows_device(user, version.saturating_sub(1), known);
        was_known.then(|| self.new_device(user, version, known))
    }

    /// Whether an account has logged in on a device while it had this version.
    pub(super) fn knows_device(&self, user: UserId, version: u32, device: Option<&str>) -> bool {
        let wanted = Named { user, object: version.into() };
        self.owner_of_device(device.unwrap_or_default()).any(|(_, named)| named == wanted)
    }

    /// The account with this address, if the password is right. The error does not reveal whether
    /// the account exists.
    pub(super) async fn checked_account(
        &self,
        cx: Context,
        email: &str,
        password: String,
        device: Option<&str>,
    ) -> BackendResult<Account> {
        let found = self.account_at(cx, email).await?;
        let group = self.user_slot_group(new_id::slot_of_email(email));
        let owner = found.as_ref();
        let check = self.with_password(found.clone(), password);
        match owner.filter(|account| self.knows_device(account.id, account.version, device)) {
            Some(account) => {
                self.count_if_wrong(
                    cx,
                    group,
                    &format!("device {}", account.id),
                    owner,
                    check.await,
                )
                .await
            }
            None => self.throttled(cx, group, email, owner, check).await,
        }
    }

    /// Checks a password or a code of a caller who may be guessing. After a few wrong ones for the
    /// same `name`, callers must wait. The group counts them. A name that is no e-mail address has
    /// a space, so that no log-in counts for it.
    pub(super) async fn throttled<T>(
        &self,
        cx: Context,
        group: GroupId,
        name: &str,
        account: Option<&Account>,
        check: impl Future<Output = BackendResult<T>>,
    ) -> BackendResult<T> {
        let _turn = self.accounts.address_locks.take(name).await;
        if let Some(retry_at) =
            self.ask(linearizable(cx), group).password_wait(name.into()).await?.value
        {
            return Err(Failure::Guessed { retry_at });
        }
        self.count_if_wrong(cx, group, name, account, check.await).await
    }

    async fn count_if_wrong<T>(
        &self,
        cx: Context,
        group: GroupId,
        name: &str,
        account: Option<&Account>,
        checked: BackendResult<T>,
    ) -> BackendResult<T> {
        if let Err(Failure::BadCredentials | Failure::WrongCode) = checked {
            let address = cx.from.map(|address| address.to_string()).unwrap_or_default();
            tracing::info!(
                user = account.map(|account| account.id.to_string()),
                address,
                "log-in failed"
            );
            let account = account.map(|account| (account.id, account.role));
            self.write::<AccountLedger>(
                cx,
                group,
                &AccountCommand::WrongPassword { name: name.to_owned(), account, address },
            )
            .await?;
        }
        checked
    }
}
