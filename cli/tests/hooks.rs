//! The real binary ignores the variables with which tests break a node. This test is here because
//! only this package builds that binary.

#[path = "../../tests/deadline.rs"]
mod _deadline;

use std::io::{BufRead, BufReader};
use std::process::{Command, Stdio};

use rustix::process::{Pid, Signal, kill_process};

/// With either variable, `boxoffice_under_test` dies before its cluster is ready: at its first
/// write, or at its first ping.
#[test]
fn boxoffice_ignores_crash_points_and_planted_bugs() {
    let folder = tempfile::tempdir_in(env!("CARGO_TARGET_TMPDIR")).expect("a folder");
    let mut command = Command::new(env!("CARGO_BIN_EXE_boxoffice"));
    command
        .args(["dev", "--empty", "--port", "0"])
        .current_dir(&folder)
        .stdout(Stdio::piped())
        .stderr(Stdio::piped());
    command.env("BOXOFFICE_CRASH", "log.before_write").env("BOXOFFICE_PLANTED", "ping-panics");
    let mut dev = command.spawn().expect("dev starts");
    let mut ready = String::new();
    BufReader::new(dev.stdout.as_mut().expect("a pipe")).read_line(&mut ready).expect("text");
    kill_process(Pid::from_child(&dev), Signal::TERM).expect("it is our child");
    let output = dev.wait_with_output().expect("dev ends");
    assert!(ready.contains(r#""ready":true"#) && output.status.success(), "{ready}\n{output:?}");
}
