//! The files and guides with which operators deploy boxoffice, run as they are shipped.

mod balancer;
mod guide;
mod proxies;
mod public_url;
mod settings;

use std::fs::{self, File};
use std::path::Path;
use std::process::{Child, Command, Stdio};
use std::time::{Duration, Instant};

use boxoffice_tests::binary;
use boxoffice_tests::http::TIMEOUT;
use boxoffice_tests::process::{self, Signal};

/// A file of the source tree.
fn shipped(path: &str) -> String {
    fs::read_to_string(binary::source_tree().join(path)).expect("the file is shipped")
}

/// Replaces a text that must be there.
#[track_caller]
fn replace(text: &str, from: &str, to: &str) -> String {
    assert!(text.contains(from), "{from:?} is no longer in:\n{text}");
    text.replace(from, to)
}

/// Runs a command that must succeed, and returns its output.
#[track_caller]
fn output(command: &mut Command) -> String {
    let done = command.stdin(Stdio::null()).output().expect("the command runs");
    let [out, err] =
        [done.stdout, done.stderr].map(|bytes| String::from_utf8_lossy(&bytes).into_owned());
    assert!(done.status.success(), "{command:?}: {}\n{out}{err}", done.status);
    out
}

/// A shell that runs a script from the documentation in `folder`, and stops at the first error.
fn shell(folder: &Path, script: &str) -> Command {
    let mut command = Command::new("sh");
    let script = format!("boxoffice() {{ '{}' \"$@\"; }}\n{script}", binary::boxoffice().display());
    command
        .args(["-euc", &script])
        .current_dir(folder)
        .env("BOXOFFICE_CONTEXTS", folder.join("contexts"));
    command
}

/// Whether the report of `doctor` has a check that has passed.
fn is_ok(report: &str, check: &str) -> bool {
    report.lines().any(|line| {
        line.strip_prefix("ok ").is_some_and(|rest| rest.trim_start().starts_with(check))
    })
}

#[track_caller]
fn wait_until(what: &str, mut is_done: impl FnMut() -> bool) {
    let since = Instant::now();
    while !is_done() {
        assert!(since.elapsed() < TIMEOUT, "waited in vain for {what}");
        std::thread::sleep(Duration::from_millis(100));
    }
}

/// A server. Dropping it stops it, and prints its log if the test has failed.
struct Daemon {
    child: Child,
    log: std::path::PathBuf,
}

impl Daemon {
    fn start(mut command: Command, log: &Path) -> Self {
        let file = File::options().create(true).append(true).open(log).expect("a log");
        command.stdin(Stdio::null()).stdout(file.try_clone().expect("a log")).stderr(file);
        Self { child: process::spawn(command).expect("the server starts"), log: log.to_owned() }
    }

    fn log(&self) -> String {
        fs::read_to_string(&self.log).unwrap_or_default()
    }

    #[track_caller]
    fn assert_running(&mut self) {
        assert_eq!(self.child.try_wait().expect("a child"), None, "the server has exited");
    }
}

impl Drop for Daemon {
    fn drop(&mut self) {
        if matches!(self.child.try_wait(), Ok(None)) {
            process::signal(&self.child, Signal::Terminate);
            let _ = self.child.wait();
        }
        if std::thread::panicking() {
            let log = self.log();
            let lines: Vec<&str> = log.lines().collect();
            eprintln!(
                "the end of {}:\n{}",
                self.log.display(),
                lines[lines.len().saturating_sub(20)..].join("\n")
            );
        }
    }
}
