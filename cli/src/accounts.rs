//! Commands for accounts and their tokens.

pub mod token;
pub mod user;
