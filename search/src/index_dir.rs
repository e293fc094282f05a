//! The folder of an index. It has one subfolder per generation, `v<version>-<number>`. The next
//! generation is built beside the current one and replaces it when it is complete. The remains of
//! an interrupted build are removed at the next start.

use std::fs;
use std::io;
use std::path::{Path, PathBuf};

use crate::schema::VERSION;

/// A generation of an index.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Generation {
    /// Version of the schema that it was built with.
    pub version: u32,
    /// Rises with each generation in the folder.
    pub number: u64,
    pub path: PathBuf,
}

impl Generation {
    /// The generation with this number, of the current schema version.
    pub fn new(root: &Path, number: u64) -> Self {
        Self { version: VERSION, number, path: root.join(format!("v{VERSION}-{number}")) }
    }

    fn read(path: PathBuf) -> Option<Self> {
        let (version, number) = path.file_name()?.to_str()?.strip_prefix('v')?.split_once('-')?;
        let version = version.parse().ok()?;
        let number = number.parse().ok()?;
        (version <= VERSION).then_some(Self { version, number, path })
    }
}

/// The generations in the folder: the latest schema version first, then the highest number.
pub(crate) fn generations(root: &Path) -> io::Result<Vec<Generation>> {
    let paths = fs::read_dir(root)?
        .map(|entry| entry.map(|entry| entry.path()))
        .collect::<io::Result<Vec<_>>>()?;
    let mut found: Vec<Generation> = paths.into_iter().filter_map(Generation::read).collect();
    found.sort_by_key(|generation| std::cmp::Reverse((generation.version, generation.number)));
    Ok(found)
}

/// Removes everything but one generation.
pub(crate) fn keep_only(root: &Path, kept: &Path) -> io::Result<()> {
    for entry in fs::read_dir(root)? {
        let path = entry?.path();
        if path == kept {
            continue;
        }
        if path.is_dir() { fs::remove_dir_all(path)? } else { fs::remove_file(path)? }
    }
    Ok(())
}
