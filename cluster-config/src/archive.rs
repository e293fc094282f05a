//! The section `[archive]`: when past events leave memory, and how much disk their cached orders
//! may take.

use serde::{Deserialize, Serialize};

#[derive(Clone, Copy, Debug, Deserialize, Serialize)]
#[serde(deny_unknown_fields, default)]
pub struct Archive {
    /// Days between the end of an event and its archiving. An event that came back stays in memory
    /// for as long.
    pub after_days: u16,
    /// Size of the cache of past orders on disk, in MiB; 0 = no cache.
    pub cache_mib: u32,
}

impl Default for Archive {
    fn default() -> Self {
        Self { after_days: 30, cache_mib: 1024 }
    }
}
