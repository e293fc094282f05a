//! API keys, recognised by their prefix. Every request asks the backend about its key, so a revoked
//! key stops working on all nodes at once.

use boxoffice_ledger::command::Scopes;

use crate::backend::{Backend, BackendResult, Caller, Context};

/// The prefix of every API key.
pub const KEY_PREFIX: &str = "bo_live_";

/// Longest key that is looked up, in bytes.
const KEY_BYTES_MAX: usize = 256;

/// Whether a bearer token is an API key, not an access token.
pub fn is_key(text: &str) -> bool {
    text.starts_with(KEY_PREFIX)
}

/// The account that a key acts for, and the key's scopes. `None` if the key is not valid.
pub async fn owner(
    backend: &dyn Backend,
    cx: Context,
    text: &str,
) -> BackendResult<Option<(Caller, Scopes)>> {
    if text.len() > KEY_BYTES_MAX { Ok(None) } else { backend.key_owner(cx, text).await }
}
