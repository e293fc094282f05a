//! Accounts, guests, sessions, API keys and staff.

mod attacks;
pub mod audit;
mod erasure;
mod forgetting;
mod guests;
mod joining;
mod keys;
mod language;
mod second_factor;
mod sessions;
mod staff;
mod takeover;
mod users;
