//! What a node does when it meets the data of another build: it reads, replays and checks that data
//! before it writes anything. If the data does not fit, it exits and names the way out.
//!
//! ```text
//! last-run names this binary --> an ordinary start
//! otherwise, for each group:     snapshot  -> must load, with its digest
//!                                log       -> must decode, and reach the digest in last-run
//!                                journal   -> must have the changes of that replay
//!                                archive   -> must decode
//!            then:               the checks of `check ledger`
//! ```
//! Damaged files are left to the start, which repairs or refuses them as always.

pub mod first_level;
mod misfit;
mod record;
mod replay;

use std::time::Instant;

use anyhow::anyhow;
use boxoffice_cluster_config::file::Config;
use boxoffice_raft::disk::ReadOnlyDisk;
use boxoffice_raft::storage::data_dir::DataDir;
use boxoffice_raft::storage::last_run::LastRun;

use crate::convert::OldData;
use misfit::Misfit;
pub use record::{Build, Recorder};
use replay::Trial;

/// Checks the data directory, unless this build was the last to run on it. It changes no file.
/// With `accepts_broken`, other digests and broken invariants are no reason to refuse it.
///
/// # Errors
/// When the data does not fit this build. The error says what to do.
pub fn check_data(config: &Config, build: &Build, accepts_broken: bool) -> anyhow::Result<()> {
    let path = &config.data_dir;
    let last_run = LastRun::read(&ReadOnlyDisk, path);
    let latest = last_run.as_ref().filter(|last_run| last_run.is_latest(&ReadOnlyDisk, path));
    if latest.is_some_and(|latest| build.has_written(latest)) {
        return Ok(());
    }
    // The start creates an empty directory, and refuses one that is damaged, in use or foreign.
    let is_own = |dir: &DataDir| *dir.cluster() == config.cluster && dir.node() == config.node;
    let Some(dir) = DataDir::open(path).ok().filter(is_own) else { return Ok(()) };

    tracing::info!("another build wrote the data, checking it");
    let mut old = OldData::find(config);
    if let Some(old) = old.take_if(|old| old.origin.is_certain) {
        return Err(old.into());
    }
    let began = Instant::now();
    let trial = Trial {
        config,
        dir: &dir,
        last_run: last_run.as_ref(),
        is_latest: latest.is_some(),
        accepts_broken,
    };
    let entries = trial.run().map_err(|misfit| {
        old.into_iter().fold(refusal(config, build, latest, &misfit), anyhow::Error::context)
    })?;
    tracing::info!(entries, ms = began.elapsed().as_millis() as u64, "the data fits this build");
    Ok(())
}

fn refusal(
    config: &Config,
    build: &Build,
    latest: Option<&LastRun>,
    misfit: &Misfit,
) -> anyhow::Error {
    let writer = match latest {
        Some(latest) if latest.version == build.version => "another binary of the same commit",
        Some(latest) => &latest.version,
        None => "a build that did not record its name",
    };
    anyhow!(
        "the data in {} does not fit this build, so nothing was changed.\n\
         Written by: {writer}\n\
         This build: {}\n\
         Found:      {misfit}\n\n\
         {}",
        config.data_dir.display(),
        build.version,
        misfit.way_out(latest.is_some())
    )
}
