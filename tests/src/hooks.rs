//! Switches on the test hooks that the environment asks for. Only the programs of this crate do, so
//! `boxoffice` ignores these variables.
//!
//! | variable | hook |
//! |---|---|
//! | `BOXOFFICE_CRASH` | a [crash point](boxoffice_raft::testing::crash) |
//! | `BOXOFFICE_PLANTED` | [planted bugs](boxoffice_raft::testing::planted) |
//! | `FOUNDING_LEVEL` | a new cluster starts at [this feature level](limit_founding_level) |
//! | `STOP_REFILL` | rate limits and allowances [refill](control_refill) by the time in this file |
//! | `SKIP_STEADY` | [steady time](control_steady_time) is ahead by the time in this file |

use std::path::Path;
use std::time::Duration;

use anyhow::ensure;
use boxoffice_api::limits::refill::control_refill;
use boxoffice_raft::testing::founding::limit_founding_level;
use boxoffice_raft::testing::steady::control_steady_time;

/// Call it first in `main`.
///
/// # Errors
/// When a hook is asked for that this build lacks. A test would otherwise pass without its fault.
pub fn enable() -> anyhow::Result<()> {
    if let Some(point) = variable("BOXOFFICE_CRASH")? {
        boxoffice_raft::testing::crash::arm(point);
    }
    if let Some(level) = variable("FOUNDING_LEVEL")? {
        limit_founding_level(level.parse()?);
    }
    if let Some(file) = variable("STOP_REFILL")? {
        control_refill(move || time_in(Path::new(&file)));
    }
    if let Some(file) = variable("SKIP_STEADY")? {
        control_steady_time(move || time_in(Path::new(&file)));
    }
    boxoffice_raft::testing::planted::enable(&variable("BOXOFFICE_PLANTED")?.unwrap_or_default());
    Ok(())
}

/// Refuses the variable or flag `name` if this build has no hooks.
pub fn check_available(name: &str) -> anyhow::Result<()> {
    ensure!(
        cfg!(debug_assertions),
        "{name} needs a build with test hooks: use --profile campaign instead of --release"
    );
    Ok(())
}

/// Reads a file with whole seconds. Zero while it does not exist.
pub(crate) fn time_in(file: &Path) -> Duration {
    let seconds = std::fs::read_to_string(file).ok().and_then(|text| text.parse().ok());
    Duration::from_secs(seconds.unwrap_or(0))
}

fn variable(name: &str) -> anyhow::Result<Option<String>> {
    std::env::var(name)
        .ok()
        .filter(|value| !value.is_empty())
        .map(|value| check_available(name).map(|()| value))
        .transpose()
}
