//! Accounts, guests, sessions, API keys, staff and erasure.

mod address_changes;
pub mod address_changes_worker;
mod admin;
pub mod admin_worker;
mod audit;
mod devices;
mod erasure;
pub mod erasure_worker;
pub mod forgetting_worker;
mod guests;
mod identity;
mod keys;
mod language;
mod passwords;
mod personal_data;
mod proofs;
mod questions;
mod sessions;
mod staff;
mod totp;
mod users;

use std::sync::Arc;

use boxoffice_cluster_config::file::Config;
use boxoffice_ledger::time::Millis;

use crate::accounts::passwords::Passwords;
use crate::standby::Standby;
use devices::AddressLocks;

pub struct State {
    passwords: Arc<Passwords>,
    /// Serialises the password attempts of unknown devices, per account.
    address_locks: AddressLocks,
    /// How long guests are kept after an event, and so are all answers.
    guests_kept_for: Millis,
    /// How long guests are kept after a bundle.
    subscribers_kept_for: Millis,
    standby: Standby,
    requires_second_factor: bool,
}

impl State {
    pub fn new(config: &Config, passwords: Arc<Passwords>, standby: Standby) -> Self {
        let days = |count: u16| Millis::from_mins(u64::from(count) * 24 * 60);
        let requires_second_factor = config.accounts.require_second_factor;
        Self {
            passwords,
            address_locks: AddressLocks::default(),
            guests_kept_for: days(config.accounts.guest_days()),
            subscribers_kept_for: days(config.accounts.subscriber_days()),
            standby,
            requires_second_factor,
        }
    }
}
