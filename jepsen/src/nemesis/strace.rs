//! strace, which makes the syncs of a running node fail or wait.
#![allow(unsafe_code)] // Signals can be sent only through libc.

use std::fs;
use std::path::PathBuf;
use std::process::{Child, Command, Stdio};

use anyhow::Context;

use crate::cluster::Cluster;

/// The names of the threads that write a node's log begin with this.
const LOG_THREADS: &str = "log-";

/// An strace that is attached to a node. It ends with that node.
pub struct Strace {
    child: Child,
    output: PathBuf,
}

/// The threads that are traced. All their system calls get much slower, not only the syncs.
#[derive(Clone, Copy)]
pub enum Threads {
    All,
    OfLog,
}

impl Strace {
    /// Attaches to a node. `inject` is what happens to each sync, such as `error=EIO`.
    pub fn attach(
        cluster: &Cluster,
        node: u64,
        threads: Threads,
        inject: &str,
    ) -> anyhow::Result<Self> {
        let pid = cluster.pid(node).context("the node is not running")?;
        let output = cluster.config(node).with_file_name("syncs");
        fs::write(&output, "")?;
        let mut command = Command::new("strace");
        match threads {
            Threads::All => command.args(["-f", "-p", &pid.to_string()]),
            Threads::OfLog => command.args(["-p", &log_threads(pid).join(",")]),
        };
        let child = command
            .args(["-q", "-e", "trace=fdatasync,fsync", "-e", "signal=none"])
            .args(["-e", &format!("inject=fdatasync,fsync:{inject}"), "-o"])
            .arg(&output)
            .stdin(Stdio::null())
            .stderr(Stdio::null())
            .spawn()?;
        Ok(Self { child, output })
    }

    /// Lets the syncs that wait continue. Returns a line for each sync that it has seen.
    pub async fn detach(self) -> anyhow::Result<Vec<String>> {
        let Self { mut child, output } = self;
        // SAFETY: kill touches no memory, and the child has not been waited for.
        unsafe { libc::kill(child.id() as i32, libc::SIGINT) };
        tokio::task::spawn_blocking(move || child.wait()).await??;
        let text = fs::read_to_string(output)?;
        Ok(text.lines().filter(|line| line.contains("sync(")).map(str::to_owned).collect())
    }
}

/// Why strace cannot attach to a node here; `None` when it can.
pub fn why_unavailable() -> Option<&'static str> {
    // SAFETY: geteuid touches no memory and cannot fail.
    let is_root = unsafe { libc::geteuid() } == 0;
    let scope = fs::read_to_string("/proc/sys/kernel/yama/ptrace_scope");
    if !is_root && scope.is_ok_and(|scope| scope.trim() != "0") {
        return Some("strace needs root where kernel.yama.ptrace_scope is set");
    }
    (!has_strace()).then_some("strace is not installed")
}

/// The ids of the threads that write the log. A node that has just started has none, and strace
/// then exits without an effect.
fn log_threads(pid: u32) -> Vec<String> {
    let threads = fs::read_dir(format!("/proc/{pid}/task")).into_iter().flatten().flatten();
    let of_log = threads.filter(|thread| {
        fs::read_to_string(thread.path().join("comm"))
            .is_ok_and(|name| name.starts_with(LOG_THREADS))
    });
    of_log.map(|thread| thread.file_name().to_string_lossy().into_owned()).collect()
}

fn has_strace() -> bool {
    Command::new("strace")
        .arg("-V")
        .stdout(Stdio::null())
        .stderr(Stdio::null())
        .status()
        .is_ok_and(|status| status.success())
}
