//! Corrupted data on disks: on one node, or at different places on every node.

use std::fs::{self, File};
use std::io::{Seek, SeekFrom, Write};
use std::path::{Path, PathBuf};
use std::time::Duration;

use anyhow::Context;

use super::{Effect, Fault, Nemesis};
use crate::logs;

/// How long a node with damaged data may take to refuse the start.
const REFUSE_TIMEOUT: Duration = Duration::from_secs(20);
/// The unit that a disk writes atomically.
const SECTOR: usize = 512;
/// Sectors are damaged only this many bytes before the end of a log. At the end, damage cannot be
/// distinguished from a torn write.
const END: usize = 8 * 1024;
/// The number of damaged frames per node when all nodes are damaged.
const FRAMES: usize = 20;

impl Nemesis<'_> {
    /// Damages a file of a stopped node, and starts the node.
    pub(super) async fn damage(&mut self, fault: Fault, victim: u64) -> anyhow::Result<Effect> {
        self.cluster.kill(victim);
        let folder = self.cluster.data(victim).join(if fault == Fault::FlipSnapshot {
            "snapshots"
        } else {
            "log"
        });
        let damaged = self.damage_in(fault, &folder)?;
        self.rest().await;
        self.cluster.spawn(victim)?;
        let Some(what) = damaged else {
            return Ok(Effect {
                is_real: false,
                note: format!("node {victim}: not enough data in {}", folder.display()),
            });
        };
        let refused = self.exits_soon(victim).await;
        if refused {
            self.lost.push(victim);
        }
        Ok(Effect {
            is_real: true,
            note: format!(
                "node {victim}: {what}; it {}",
                if refused { "refused to start" } else { "continued" }
            ),
        })
    }

    /// Damages one file and returns a description. `None` when no file is long enough.
    fn damage_in(&mut self, fault: Fault, folder: &Path) -> anyhow::Result<Option<String>> {
        let is_of_sectors = matches!(fault, Fault::TearLog | Fault::StaleLog);
        let least = if is_of_sectors { END + 2 * SECTOR } else { 0 };
        let mut files = used_files(folder)?;
        files.retain(|(_, used)| *used > least);
        if files.is_empty() {
            return Ok(None);
        }

        let (path, used) = self.draw.pick(&files).clone();
        let bytes = fs::read(&path)?;
        let (at, new, what) = if is_of_sectors {
            let sector = 1 + self.draw.below(((used - END) / SECTOR - 1) as u64) as usize;
            let at = sector * SECTOR;
            let older = &bytes[at - SECTOR..at];
            let new = if fault == Fault::TearLog { vec![0; SECTOR] } else { older.to_vec() };
            (
                at,
                new,
                if fault == Fault::TearLog {
                    "a sector of zeros"
                } else {
                    "a copy of the previous sector"
                }
                .to_owned(),
            )
        } else {
            let at = self.draw.below(used as u64) as usize;
            let bit = self.draw.below(8);
            (at, vec![bytes[at] ^ 1 << bit], format!("bit {bit} flipped"))
        };
        let changed = bytes[at..at + new.len()] != new[..];
        let mut file = File::options().write(true).open(&path)?;
        file.seek(SeekFrom::Start(at as u64))?;
        file.write_all(&new)?;
        file.sync_all()?;
        Ok(changed.then(|| format!("{what} at byte {at} of {}", path.display())))
    }

    /// Whether a node exits soon after its start.
    async fn exits_soon(&self, node: u64) -> bool {
        let since = tokio::time::Instant::now();
        while since.elapsed() < REFUSE_TIMEOUT
            && self.cluster.get_as_operator(node, "/readyz").await.is_none()
        {
            if !self.cluster.is_running(node) {
                return true;
            }
            tokio::time::sleep(Duration::from_millis(50)).await;
        }
        false
    }

    /// Damages the logs of all nodes, each in different entries, and follows the manual: creates a
    /// backup from the combined data and restores a new cluster from it.
    pub(super) async fn damage_all(&mut self) -> anyhow::Result<Effect> {
        let nodes = self.surviving_members();
        nodes.iter().for_each(|node| self.cluster.kill(*node));
        let folders: Vec<PathBuf> =
            nodes.iter().map(|node| self.cluster.data(*node).join("log")).collect();
        let damaged = logs::flip_apart(&folders, FRAMES, &mut self.draw)?;
        self.rest().await;
        let mut refused = 0;
        for node in &nodes {
            self.cluster.spawn(*node)?;
        }

        for node in &nodes {
            refused += usize::from(self.exits_soon(*node).await);
            self.cluster.kill(*node);
        }
        let number = self.cluster.next_rescue();
        self.cluster
            .rescue(&nodes, &format!("rescue-{number}"))
            .context("cannot restore the data of all nodes")?;
        for node in &nodes {
            self.cluster.spawn(*node)?;
        }

        for node in &nodes {
            self.wait_for(*node).await?;
        }
        self.cluster.activate().await?;
        let is_real = damaged.iter().all(|count| *count > 0) && refused == nodes.len();
        Ok(Effect {
            is_real,
            note: format!(
                "frames damaged on each node: {damaged:?}; {refused} refused to start; restored \
                 from the data of all nodes"
            ),
        })
    }
}

/// Files that are not empty, with the number of used bytes. Segments of the log are filled with
/// zeros up to their end.
fn used_files(folder: &Path) -> anyhow::Result<Vec<(PathBuf, usize)>> {
    let mut files = Vec::new();
    for entry in fs::read_dir(folder).into_iter().flatten() {
        let path = entry?.path();
        let bytes = fs::read(&path).unwrap_or_default();
        if let Some(last) = bytes.iter().rposition(|byte| *byte != 0) {
            files.push((path, last + 1));
        }
    }
    files.sort();
    Ok(files)
}
