//! Tickets, their delivery to accounts, transfers and scans.

pub mod my_tickets;
pub mod outbox_worker;
mod scan;
mod transfer;

use crate::tickets::keys::Keyring;

pub struct State {
    /// Signs and verifies the codes of tickets.
    keyring: Keyring,
}

impl State {
    pub fn new(keyring: Keyring) -> Self {
        Self { keyring }
    }
}
