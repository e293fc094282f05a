//! The same CPU quota for each node, by one cgroup for each. Both versions of cgroups work.

use std::fs;
use std::path::{Path, PathBuf};

use anyhow::{Context, ensure};

const ROOT: &str = "/sys/fs/cgroup";
/// A node that has used its quota stands still until the period ends. It is short, so that this
/// causes no elections.
const PERIOD_US: u32 = 20_000;

/// Cgroups with a CPU limit. Dropping it removes them, so their processes must have ended by then.
pub struct Quota(Vec<PathBuf>);

impl Quota {
    /// Creates an empty cgroup for each node.
    ///
    /// # Errors
    /// When this machine has no cgroups with a CPU controller, or this user may not create them.
    pub fn new(nodes: u16, percent: u32) -> anyhow::Result<Self> {
        Self::below(Path::new(ROOT), nodes, percent)
            .context("cgroups are not available: run as root on Linux, or leave out --cpu-percent")
    }

    fn below(root: &Path, nodes: u16, percent: u32) -> anyhow::Result<Self> {
        let quota_us = PERIOD_US * percent / 100;
        let (parent, settings) = if root.join("cpu/cpu.cfs_quota_us").exists() {
            (
                root.join("cpu"),
                vec![
                    ("cpu.cfs_period_us", PERIOD_US.to_string()),
                    ("cpu.cfs_quota_us", quota_us.to_string()),
                ],
            )
        } else {
            let controllers =
                fs::read_to_string(root.join("cgroup.subtree_control")).unwrap_or_default();
            ensure!(
                controllers.split_whitespace().any(|name| name == "cpu"),
                "{} has no CPU controller",
                root.display()
            );
            (root.to_owned(), vec![("cpu.max", format!("{quota_us} {PERIOD_US}"))])
        };
        let mut quota = Self(Vec::new());
        for node in 1..=nodes {
            let dir = parent.join(format!("boxoffice-scale-{}-n{node}", std::process::id()));
            fs::create_dir(&dir).with_context(|| format!("cannot create {}", dir.display()))?;
            quota.0.push(dir.clone());
            settings.iter().try_for_each(|(file, value)| write(&dir.join(file), value))?;
        }
        Ok(quota)
    }

    /// Moves each process into a cgroup of its own.
    pub fn limit(&self, pids: &[u32]) -> anyhow::Result<()> {
        self.0
            .iter()
            .zip(pids)
            .try_for_each(|(dir, pid)| write(&dir.join("cgroup.procs"), &pid.to_string()))
    }
}

impl Drop for Quota {
    fn drop(&mut self) {
        for dir in &self.0 {
            let _ = fs::remove_dir(dir);
        }
    }
}

fn write(path: &Path, value: &str) -> anyhow::Result<()> {
    fs::write(path, value).with_context(|| format!("cannot write {}", path.display()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_quota_needs_the_cpu_controller() {
        let root = tempfile::tempdir().unwrap();
        fs::write(root.path().join("cgroup.subtree_control"), "cpuset memory\n").unwrap();
        assert!(
            Quota::below(root.path(), 3, 12)
                .err()
                .unwrap()
                .to_string()
                .ends_with("has no CPU controller")
        );
        fs::write(root.path().join("cgroup.subtree_control"), "cpuset cpu memory\n").unwrap();
        let quota = Quota::below(root.path(), 3, 12).unwrap();
        assert_eq!(fs::read_to_string(quota.0[2].join("cpu.max")).unwrap(), "2400 20000");
    }
}
