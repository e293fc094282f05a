//! Accounts, guests, sessions, API keys and staff.

pub mod audit;
mod erasure;
mod guests;
mod keys;
mod sessions;
mod staff;
mod takeover;
mod users;
