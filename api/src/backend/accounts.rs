//! Accounts, guests, sessions, API keys and staff.

pub mod guests;
pub mod identity;
pub mod personal_data;
pub mod staff;
