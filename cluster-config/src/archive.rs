//! The section `[archive]`: when past events leave memory, and how much disk their cached orders
//! may take.

use serde::{Deserialize, Serialize};

#[derive(Clone, Copy, Debug, Deserialize, Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields, default)]
pub struct Archive {
    /// Days between the end of an event and its archiving. An event that is recalled from the
    /// archive stays in memory for as long.
    pub after_days: u16,
    /// Disk space for the cache of archived orders, in MiB. 0 turns the cache off.
    pub cache_mib: u32,
}

impl Default for Archive {
    fn default() -> Self {
        Self { after_days: 30, cache_mib: 1024 }
    }
}
