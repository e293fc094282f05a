//! How long accounts are kept, and how staff log in.

use serde::{Deserialize, Serialize};

/// The settings for accounts; the same on every node.
#[derive(Clone, Copy, Debug, Deserialize, Serialize)]
#[serde(deny_unknown_fields, default)]
pub struct Accounts {
    /// A guest is erased this many days after the doors of their last event have closed.
    pub erase_guests_after_days: u16,
    /// Whether sellers and all higher roles have their rights only with a second factor.
    pub require_second_factor: bool,
}

impl Default for Accounts {
    /// Banks accept most disputes for 120 days.
    fn default() -> Self {
        Self { erase_guests_after_days: 180, require_second_factor: true }
    }
}
