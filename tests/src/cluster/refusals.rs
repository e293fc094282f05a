//! Starts that must fail, and leave the data directory as it is.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::time::SystemTime;

use super::Cluster;
use crate::http::TIMEOUT;
use crate::shop::eventually;

impl Cluster {
    /// Starts a stopped node with `start`, and returns what it prints. Panics unless it exits with
    /// an error, and no file or folder of its data was touched.
    pub async fn refusal(&self, node: u64, start: impl FnOnce() -> anyhow::Result<()>) -> String {
        let before = contents(&self.data_dir(node));
        let logged = self.log(node).len();
        start().expect("the process starts");
        let has_ended = async || {
            let printed = self.log(node).split_off(logged);
            assert!(!printed.contains("serving"), "node {node} has started: {printed}");
            self.process(node).reap()
        };
        let status = eventually("the node to exit", TIMEOUT, has_ended).await;
        let printed = self.log(node).split_off(logged);
        assert!(!status.success(), "{printed}");

        let after = contents(&self.data_dir(node));
        let paths = before.keys().chain(after.keys());
        let changed: Vec<_> = paths.filter(|path| before.get(*path) != after.get(*path)).collect();
        assert!(changed.is_empty(), "the refusal changed {changed:?}: {printed}");
        printed
    }
}

/// The time of every file and folder, and the bytes of every file.
fn contents(path: &Path) -> BTreeMap<PathBuf, (SystemTime, Vec<u8>)> {
    let modified = path.metadata().and_then(|found| found.modified()).expect("it has a time");
    let own = (path.to_owned(), (modified, std::fs::read(path).unwrap_or_default()));
    let inside = std::fs::read_dir(path).into_iter().flatten().flatten();
    inside.flat_map(|entry| contents(&entry.path())).chain([own]).collect()
}
