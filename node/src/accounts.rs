//! The secrets of accounts: password hashes, refresh tokens, API keys and mailed links.

pub mod credentials;
pub mod passwords;
