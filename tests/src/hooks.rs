//! Switches on the test hooks that the environment asks for. Only the programs of this crate do, so
//! `boxoffice` ignores these variables.
//!
//! | variable | hook |
//! |---|---|
//! | `BOXOFFICE_CRASH` | a [crash point](boxoffice_raft::testing::crash) |
//! | `BOXOFFICE_PLANTED` | [planted bugs](boxoffice_raft::testing::planted) |
//! | `STOP_REFILL` | rate limits and allowances [never refill](stop_refill) |

use anyhow::ensure;
use boxoffice_api::limits::refill::stop_refill;

/// Call it first in `main`.
///
/// # Errors
/// When a hook is asked for that this build lacks. A test would otherwise pass without its fault.
pub fn enable() -> anyhow::Result<()> {
    if let Some(point) = variable("BOXOFFICE_CRASH")? {
        boxoffice_raft::testing::crash::arm(point);
    }
    if variable("STOP_REFILL")?.is_some() {
        stop_refill();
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

fn variable(name: &str) -> anyhow::Result<Option<String>> {
    std::env::var(name)
        .ok()
        .filter(|value| !value.is_empty())
        .map(|value| check_available(name).map(|()| value))
        .transpose()
}
