//! Lets this build found a cluster as an older one would, for the tests of upgrades.

use std::sync::OnceLock;

static LEVEL_MAX: OnceLock<u32> = OnceLock::new();

/// From now on, a cluster that this process helps to found starts at most at this feature level.
pub fn limit_founding_level(feature_level: u32) {
    LEVEL_MAX.get_or_init(|| feature_level);
}

/// Always `supported` in a release build.
pub(crate) fn limit(supported: u32) -> u32 {
    LEVEL_MAX.get().filter(|_| cfg!(debug_assertions)).map_or(supported, |max| supported.min(*max))
}
