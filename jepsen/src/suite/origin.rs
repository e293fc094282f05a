//! What a reader must know to judge a run of the suite: the build, the machine and the command.

use std::path::Path;
use std::process::Command;
use std::time::{SystemTime, UNIX_EPOCH};

use anyhow::Context;
use serde::{Deserialize, Serialize};

const FILE: &str = "origin.json";

#[derive(Clone, Debug, Serialize, Deserialize)]
pub(super) struct Origin {
    /// The version and commit of the tested binary, as its `-V` prints them.
    pub build: String,
    pub machine: String,
    /// The command that made the run.
    pub command: String,
    /// When the run began and ended, in milliseconds since 1970.
    pub from_ms: u128,
    pub to_ms: u128,
}

impl Origin {
    /// The origin of a run that begins now.
    pub fn now(binary: &Path) -> anyhow::Result<Self> {
        let version = Command::new(binary).arg("-V").output();
        let version = version.with_context(|| format!("cannot run {}", binary.display()))?.stdout;
        let arguments: Vec<String> = std::env::args().skip(1).collect();
        let from_ms = millis_since_1970()?;
        Ok(Self {
            build: String::from_utf8_lossy(&version).trim().into(),
            machine: machine().unwrap_or_else(|| "unknown".into()),
            command: format!("jepsen {}", arguments.join(" ")),
            from_ms,
            to_ms: from_ms,
        })
    }

    /// Stores it in the folder of a run that has just ended.
    pub fn end(self, folder: &Path) -> anyhow::Result<()> {
        Self { to_ms: millis_since_1970()?, ..self }.write(folder)
    }

    pub fn write(&self, folder: &Path) -> anyhow::Result<()> {
        Ok(std::fs::write(folder.join(FILE), serde_json::to_string_pretty(self)?)?)
    }

    pub fn read(folder: &Path) -> Option<Self> {
        serde_json::from_slice(&std::fs::read(folder.join(FILE)).ok()?).ok()
    }
}

fn millis_since_1970() -> anyhow::Result<u128> {
    Ok(SystemTime::now().duration_since(UNIX_EPOCH)?.as_millis())
}

/// The processor, memory and kernel, as Linux reports them.
fn machine() -> Option<String> {
    let field = |file: &str, name: &str| {
        let text = std::fs::read_to_string(file).ok()?;
        let (_, value) = text.lines().find(|line| line.starts_with(name))?.split_once(':')?;
        Some(value.trim().to_owned())
    };
    let cores = std::thread::available_parallelism().ok()?;
    let processor = field("/proc/cpuinfo", "model name").unwrap_or(std::env::consts::ARCH.into());
    let memory_kib: u64 = field("/proc/meminfo", "MemTotal")?.strip_suffix(" kB")?.parse().ok()?;
    let kernel = std::fs::read_to_string("/proc/sys/kernel/osrelease").ok()?;
    Some(format!("{cores} cores of {processor}, {} GiB, Linux {}", memory_kib >> 20, kernel.trim()))
}
