//! The processes of a local cluster. Each stops when its standard input closes, so none outlives
//! this one, however it ends.

use std::fs::{self, File};
use std::io;
use std::path::PathBuf;
use std::process::{Child, Command, ExitStatus, Stdio};
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

use anyhow::{Context, bail};
use boxoffice_cluster_config::sources::is_setting;

/// The timeout of each step of a start. On a slow disk, writing the first log segments takes most
/// of it.
pub(super) const START_MAX: Duration = Duration::from_secs(180);

/// Starts a process. Tests have their own way, which also ends paused processes with the test run.
pub type Spawn = fn(Command) -> io::Result<Child>;

/// A `boxoffice` binary.
#[derive(Clone)]
pub struct Program {
    pub path: PathBuf,
    pub spawn: Spawn,
}

impl Program {
    pub fn at(path: PathBuf) -> Self {
        Self { path, spawn: |mut command| command.spawn() }
    }

    /// A command without the settings of this process's environment. They may be those of a real
    /// node, such as its data directory.
    pub fn command(&self) -> Command {
        let mut command = Command::new(&self.path);
        for (name, _) in std::env::vars_os().filter(|(name, _)| is_setting(&name.to_string_lossy()))
        {
            command.env_remove(name);
        }
        command
    }
}

/// A node or a provider, which can be started several times. Dropping it kills it.
pub struct Process {
    /// For messages, such as "node 1".
    name: String,
    log: PathBuf,
    child: Mutex<Option<Child>>,
}

impl Process {
    pub(super) fn new(name: String, log: PathBuf) -> Self {
        Self { name, log, child: Mutex::new(None) }
    }

    pub(super) fn start(&self, mut command: Command, spawn: Spawn) -> anyhow::Result<()> {
        let log = File::options().create(true).append(true).open(&self.log);
        let log = log.with_context(|| format!("cannot open {}", self.log.display()))?;
        command.arg("--until-stdin-closes").stdin(Stdio::piped()).stdout(Stdio::null()).stderr(log);
        *self.child() =
            Some(spawn(command).with_context(|| format!("cannot start {}", self.name))?);
        Ok(())
    }

    /// Waits until the process is ready, if it was started.
    pub(super) fn wait_until(
        &self,
        is_ready: impl Fn() -> anyhow::Result<bool>,
    ) -> anyhow::Result<()> {
        let begun = Instant::now();
        while self.pid().is_some() && !is_ready()? {
            self.check_alive()?;
            if begun.elapsed() > START_MAX {
                bail!(
                    "{} is not ready after {} s; {}",
                    self.name,
                    START_MAX.as_secs(),
                    self.end_of_log()
                );
            }
            std::thread::sleep(Duration::from_millis(25));
        }
        Ok(())
    }

    /// Fails if the process has exited by itself.
    pub(super) fn check_alive(&self) -> anyhow::Result<()> {
        match self.reap() {
            Some(status) => bail!("{} did not start ({status}); {}", self.name, self.end_of_log()),
            None => Ok(()),
        }
    }

    /// Returns the status, once, if the process has exited by itself. It no longer counts as
    /// running then.
    pub fn reap(&self) -> Option<ExitStatus> {
        let mut child = self.child();
        let status = child.as_mut()?.try_wait().ok()??;
        *child = None;
        Some(status)
    }

    /// Kills the process with SIGKILL, if it runs.
    pub fn kill(&self) {
        if let Some(mut child) = self.child().take() {
            let _ = child.kill();
            let _ = child.wait();
        }
    }

    pub fn pid(&self) -> Option<u32> {
        self.child().as_ref().map(Child::id)
    }

    /// `None` unless it runs.
    pub fn child(&self) -> MutexGuard<'_, Option<Child>> {
        self.child.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// The log of all its starts.
    pub fn log(&self) -> String {
        fs::read_to_string(&self.log).unwrap_or_default()
    }

    /// The path and the last lines of the log, for messages.
    pub fn end_of_log(&self) -> String {
        let log = self.log();
        let lines: Vec<&str> = log.lines().collect();
        format!(
            "{} ends with:\n{}",
            self.log.display(),
            lines[lines.len().saturating_sub(30)..].join("\n")
        )
    }
}

impl Drop for Process {
    fn drop(&mut self) {
        self.kill();
    }
}

/// Asks all processes at once to stop, and waits for them.
pub(super) fn stop_all<'a>(processes: impl Iterator<Item = &'a Process>) {
    let mut children: Vec<Child> = processes.filter_map(|process| process.child().take()).collect();
    for child in &mut children {
        child.stdin = None;
    }
    for mut child in children {
        let _ = child.wait();
    }
}
