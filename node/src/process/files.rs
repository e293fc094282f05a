//! Files: how many of them and of sockets this process may have open, and which directories count
//! as empty.

use std::io;
use std::path::Path;

use rustix::process::{Resource, getrlimit, setrlimit};

/// Raises the soft limit to the hard limit. Each live map needs a socket, and the usual soft limit
/// is too low for that. If the system refuses, the limit is unchanged.
pub fn raise_limit() {
    let mut limit = getrlimit(Resource::Nofile);
    limit.current = limit.maximum;
    if let Err(error) = setrlimit(Resource::Nofile, limit) {
        tracing::debug!(%error, "failed to raise the limit of open files");
    }
}

/// File descriptors reserved for the log, snapshots, the index and connections to other nodes.
const KEPT: u64 = 4_096;

/// The limits on client connections and live sockets: those configured, reduced if the node could
/// otherwise run out of open files. If the process may open few files, half of them are kept for
/// the node itself.
pub fn for_clients(wanted: [usize; 2]) -> [usize; 2] {
    let Some(limit) = getrlimit(Resource::Nofile).current else { return wanted };
    let room = usize::try_from(limit - KEPT.min(limit / 2)).unwrap_or(usize::MAX);
    share(room, wanted)
}

/// Gives both limits what they want, or else a proportional share of `room`.
fn share(room: usize, wanted: [usize; 2]) -> [usize; 2] {
    let all = wanted.into_iter().fold(0, usize::saturating_add);
    let part = |one: usize| (one as u128 * room as u128 / all.max(1) as u128) as usize;
    if all <= room { wanted } else { wanted.map(|one| part(one).max(1)) }
}

/// How many files and sockets this process may have open; `None` when there is no limit.
pub fn most() -> Option<u64> {
    getrlimit(Resource::Nofile).current
}

/// Whether a directory is missing or empty. `lost+found` does not count, because a new volume has
/// it.
///
/// # Errors
/// When it exists but cannot be read.
pub fn is_empty_dir(dir: &Path) -> io::Result<bool> {
    match std::fs::read_dir(dir) {
        Ok(mut entries) => {
            Ok(entries.all(|entry| entry.is_ok_and(|entry| entry.file_name() == "lost+found")))
        }
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(true),
        Err(error) => Err(error),
    }
}

#[cfg(test)]
mod tests {
    use super::share;

    #[test]
    fn clients_share_what_is_available() {
        assert_eq!(share(30_000, [20_000, 10_000]), [20_000, 10_000]);
        assert_eq!(share(2_048, [20_000, 10_000]), [1_365, 682]);
    }
}
