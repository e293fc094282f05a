//! The sections `[changes]` and `[webhooks]`: the size of the change journal, and the addresses
//! that webhooks can have.

use serde::{Deserialize, Serialize};

/// The lowest `keep_bytes`.
const KEEP_BYTES_MIN: u64 = 16 * 1024;

/// The change journal.
#[derive(Clone, Copy, Debug, Deserialize, Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields, default)]
pub struct Changes {
    /// The approximate size of the changes that each node keeps per group, in bytes, at least
    /// 16,384. A reader that falls further behind gets `410 changes_gone`.
    pub keep_bytes: u64,
}

impl Default for Changes {
    fn default() -> Self {
        Self { keep_bytes: 256 * 1024 * 1024 }
    }
}

impl Changes {
    /// The mistake in the section, if any.
    pub(crate) fn error(self) -> Option<String> {
        (self.keep_bytes < KEEP_BYTES_MIN).then(|| {
            format!("changes.keep_bytes = {}: use at least {KEEP_BYTES_MIN}", self.keep_bytes)
        })
    }
}

/// Customers' webhooks.
#[derive(Clone, Copy, Debug, Default, Deserialize, Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields, default)]
pub struct Webhooks {
    /// Whether webhooks can have addresses of this machine and of private networks, and do without
    /// TLS. For trials only: every account that can create a webhook can then send requests into
    /// the networks of the nodes.
    pub allow_private: bool,
}
