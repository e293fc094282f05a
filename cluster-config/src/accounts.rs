//! How long accounts are kept, and how staff log in.

use serde::{Deserialize, Serialize};

#[derive(Clone, Copy, Debug, Deserialize, Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields, default)]
pub struct Accounts {
    /// The personal data of a guest is erased this many days after the doors of their last event
    /// have closed, and so are all answers to an event's questions. Banks accept most disputes for
    /// 120 days.
    pub erase_guests_after_days: u16,
    /// Whether sellers, coordinators, operators and admins need a second factor to use their roles.
    pub require_second_factor: bool,
    /// Whether accounts with a second factor must have entered a code in the last five minutes to
    /// grant lasting access, change their credentials or cancel an event. API keys need no
    /// code.
    pub require_step_up: bool,
}

impl Default for Accounts {
    fn default() -> Self {
        Self { erase_guests_after_days: 180, require_second_factor: true, require_step_up: true }
    }
}
