//! Disk faults: full, hanging and without power (each node has its own file system), failing
//! and hanging syncs, and lost or old files.

use std::fs::{self, File};
use std::io::Write;
use std::os::unix::process::CommandExt;
use std::path::Path;
use std::process::{Command, Stdio};
use std::time::Duration;

use anyhow::ensure;

use super::strace::{Strace, Threads};
use super::{Effect, Fault, Nemesis};
use crate::cluster::run;

/// How often a node that lost data is started while a node runs that knows what it acknowledged.
const STARTS: u32 = 5;

impl Nemesis<'_> {
    pub(super) async fn cut_power(&mut self, victims: &[u64]) -> anyhow::Result<Effect> {
        // The nodes are paused, so that all disks are cut at the same time.
        victims.iter().for_each(|node| self.cluster.signal(*node, libc::SIGSTOP));
        for node in victims {
            self.disks[*node as usize - 1].cut_power()?;
        }
        victims.iter().for_each(|node| self.cluster.kill(*node));
        self.rest().await;
        for node in victims {
            self.disks[*node as usize - 1].reboot()?;
        }
        self.start_again(victims)?;
        Ok(Effect { is_real: true, note: format!("nodes {victims:?}") })
    }

    pub(super) async fn fill_disk(&self, victim: u64) -> anyhow::Result<Effect> {
        let path = self.disks[victim as usize - 1].path().join("ballast");
        let filled = fill(&path);
        self.rest().await;
        fs::remove_file(&path)?;
        Ok(Effect { is_real: filled? > 0, note: format!("node {victim}") })
    }

    pub(super) async fn hang_disk(&self, victim: u64) -> anyhow::Result<Effect> {
        let mount = self.disks[victim as usize - 1].path();
        // The script thaws the disk itself: a process that waits for a frozen disk could not.
        // It has its own process group, so that Ctrl-C does not end it before that.
        let seconds = self.lasts.as_secs_f64();
        let script = format!("fsfreeze -f \"$0\" && sleep {seconds:.3}; fsfreeze -u \"$0\"");
        let mut frozen = Command::new("sh")
            .arg("-c")
            .arg(script)
            .arg(mount)
            .process_group(0)
            .stdin(Stdio::null())
            .spawn()?;
        let status = tokio::task::spawn_blocking(move || frozen.wait()).await??;
        Ok(Effect { is_real: status.success(), note: format!("node {victim}, {seconds:.1} s") })
    }

    pub(super) async fn hang_syncs(&self, victim: u64) -> anyhow::Result<Effect> {
        let delay = format!("delay_enter={}", (self.lasts * 2).as_micros());
        let strace = Strace::attach(self.cluster, victim, Threads::All, &delay)?;
        self.rest().await;
        let runs = self.cluster.is_running(victim);
        let calls = strace.detach().await?;
        Ok(Effect { is_real: runs && !calls.is_empty(), note: format!("node {victim}") })
    }

    pub(super) async fn fail_syncs(&self, victim: u64) -> anyhow::Result<Effect> {
        let strace = Strace::attach(self.cluster, victim, Threads::All, "error=EIO:when=1+")?;
        self.rest().await;
        strace.detach().await?;

        // A failed sync ends the process, because it cannot know what is durable.
        let ended = !self.cluster.is_running(victim);
        self.cluster.kill(victim);
        self.cluster.spawn(victim)?;
        Ok(Effect { is_real: ended, note: format!("node {victim} exited: {ended}") })
    }

    /// A node is started repeatedly without data that it has acknowledged, while other nodes
    /// restart, too. At the end, the only other running nodes are those that were down when it
    /// acknowledged the data. Together with it they would be a majority of its shard that could
    /// decide a second time.
    pub(super) async fn lose_data(&mut self, fault: Fault, victim: u64) -> anyhow::Result<Effect> {
        let data = self.cluster.data(victim).to_owned();
        let old = data.with_extension("old");
        self.copy_data(fault, victim, &old).await?;
        self.rest().await;
        let others = || self.surviving_members().into_iter().filter(|node| *node != victim);
        let mut away: Vec<u64> = others()
            .filter(|node| self.cluster.shard(*node) == self.cluster.shard(victim))
            .collect();
        away.truncate(away.len() / 2);
        let knowing: Vec<u64> = others().filter(|node| !away.contains(node)).collect();
        away.iter().for_each(|node| self.cluster.kill(*node));
        self.rest().await;
        self.cluster.kill(victim);
        fs::remove_dir_all(&data)?;
        if fault != Fault::Wipe {
            fs::rename(&old, &data)?;
        }

        let mut is_kept_out = true;
        for start in 0..STARTS {
            self.cluster.spawn(victim)?;
            is_kept_out &= self.stays_out(victim, Duration::from_secs(2)).await;
            self.cluster.kill(victim);
            if start % 2 == 0 {
                self.restart(&knowing).await?;
            }
        }
        knowing.iter().for_each(|node| self.cluster.kill(*node));
        for node in away.iter().chain([&victim]) {
            self.cluster.spawn(*node)?;
        }
        is_kept_out &= self.stays_out(victim, Duration::from_secs(5)).await;
        for node in &knowing {
            self.cluster.spawn(*node)?;
        }
        self.lost.push(victim);
        ensure!(is_kept_out, "node {victim} was accepted under its old number without its data");
        for node in self.surviving_members() {
            self.wait_for(node).await?;
        }
        Ok(Effect {
            is_real: true,
            note: format!("node {victim} was refused at each of {} starts", STARTS + 1),
        })
    }

    /// Copies the current data of a node.
    async fn copy_data(&self, fault: Fault, victim: u64, to: &Path) -> anyhow::Result<()> {
        let mut copy = Command::new("cp");
        copy.arg("-a").arg(self.cluster.data(victim)).arg(to);
        match fault {
            Fault::OldData => {
                self.cluster.kill(victim);
                run(&mut copy)?;
                self.cluster.spawn(victim)?;
                self.wait_for(victim).await
            }
            Fault::RolledBack => {
                // The node is paused, so that the copy is consistent.
                self.cluster.signal(victim, libc::SIGSTOP);
                let copied = run(&mut copy);
                self.cluster.signal(victim, libc::SIGCONT);
                copied.map(drop)
            }
            _ => Ok(()),
        }
    }

    async fn restart(&self, nodes: &[u64]) -> anyhow::Result<()> {
        nodes.iter().for_each(|node| self.cluster.kill(*node));
        nodes.iter().try_for_each(|node| self.cluster.spawn(*node))
    }

    /// Whether a node that must not come back exits or stays unready for this time.
    pub(super) async fn stays_out(&self, node: u64, timeout: Duration) -> bool {
        let since = tokio::time::Instant::now();
        while since.elapsed() < timeout {
            if !self.cluster.is_running(node) {
                return true;
            }
            if self.cluster.get_as_operator(node, "/readyz").await.is_some() {
                return false;
            }
            tokio::time::sleep(Duration::from_millis(100)).await;
        }
        true
    }

    pub(super) async fn lose_index(&self, victim: u64) -> anyhow::Result<Effect> {
        self.cluster.kill(victim);
        let index = self.cluster.data(victim).join("search");
        let was_there = index.exists();
        if was_there {
            fs::remove_dir_all(&index)?;
        }
        self.rest().await;
        self.cluster.spawn(victim)?;
        self.wait_for(victim).await?;
        Ok(Effect { is_real: was_there, note: format!("node {victim}") })
    }
}

/// Writes until the disk is full. Returns the number of bytes.
fn fill(path: &Path) -> std::io::Result<u64> {
    let mut file = File::create(path)?;
    let mut block = vec![0_u8; 1 << 20];
    let mut total = 0;
    while !block.is_empty() {
        match file.write_all(&block) {
            Ok(()) => total += block.len() as u64,
            Err(_) => block.truncate(block.len() / 2),
        }
    }
    Ok(total)
}
