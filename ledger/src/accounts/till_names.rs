//! The names under which people have worked at the till. They are part of the house's books, so
//! neither a new name nor an erasure removes them.

use alloc::string::String;

use super::{AccountLedger, TILL_NAME};
use crate::command::Role;
use crate::digest::hash_record;
use crate::ids::UserId;

impl AccountLedger {
    /// The first name that an account had while it could sell; `None` if it never could, or has
    /// changed neither its name nor its role since.
    pub fn till_name(&self, user: UserId) -> Option<&str> {
        self.till_names.get(&user).map(String::as_str)
    }

    /// Called before an account's name or role changes. Staff are erased only after the latter.
    pub(super) fn keep_till_name(&mut self, user: UserId) {
        let Some(account) = self.user(user) else { return };
        if account.role >= Role::Seller && !self.till_names.contains(&user) {
            self.store_till_name((user, account.name.clone()));
        }
    }

    /// Returns whether the account had none.
    pub(super) fn store_till_name(&mut self, (user, name): (UserId, String)) -> bool {
        self.digest.add(hash_record(TILL_NAME, &(user, &name)));
        self.till_names.insert(user, name).is_none()
    }
}
