//! How long accounts are kept, and how staff log in.

use serde::{Deserialize, Serialize};

#[derive(Clone, Copy, Debug, Deserialize, Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields, default)]
pub struct Accounts {
    /// The personal data of a guest is erased this many days after the doors of their last event
    /// have closed, and so are all answers to an event's questions. Banks accept most disputes for
    /// 120 days. An open renewal delays the erasure of its subscriber. Default: `180`, and `400`
    /// for the buyers of a bundle, so that next year's renewals reach them.
    pub erase_guests_after_days: Option<u16>,
    /// Whether sellers, coordinators, operators and admins need a second factor to use their roles.
    pub require_second_factor: bool,
    /// Whether accounts with a second factor must have entered a code in the last five minutes to
    /// grant lasting access, change their credentials or cancel an event. API keys need no
    /// code.
    pub require_step_up: bool,
}

impl Accounts {
    /// For how many days guests are kept after an event, and so are all answers.
    pub fn guest_days(&self) -> u16 {
        self.erase_guests_after_days.unwrap_or(180)
    }

    /// For how many days guests are kept after the last date of a bundle that they bought.
    pub fn subscriber_days(&self) -> u16 {
        self.erase_guests_after_days.unwrap_or(400)
    }
}

impl Default for Accounts {
    fn default() -> Self {
        Self { erase_guests_after_days: None, require_second_factor: true, require_step_up: true }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn buyers_of_a_bundle_are_kept_for_over_a_year_unless_the_house_has_chosen() {
        let days = |text: &str| {
            let accounts: Accounts = toml::from_str(text).unwrap();
            [accounts.guest_days(), accounts.subscriber_days()]
        };
        assert_eq!(days(""), [180, 400]);
        assert_eq!(days(&toml::to_string(&Accounts::default()).unwrap()), [180, 400]);
        assert_eq!(days("erase_guests_after_days = 180"), [180, 180]);
    }
}
