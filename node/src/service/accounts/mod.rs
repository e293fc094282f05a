//! Accounts, guests, sessions, API keys, staff and erasure.

mod address_changes;
pub mod address_changes_worker;
mod admin;
pub mod admin_worker;
mod audit;
mod devices;
pub mod erasure;
pub mod erasure_worker;
mod guests;
pub mod identity;
mod keys;
mod passwords;
mod personal_data;
mod sessions;
mod staff;
mod users;
