//! Routes of accounts, guests, sessions, API keys and staff.

pub mod admin;
pub mod guests;
pub mod keys;
pub mod personal_data;
pub mod sessions;
pub mod staff;
pub mod totp;
pub mod users;
