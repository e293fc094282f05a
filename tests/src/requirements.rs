//! Requirements of some tests, such as root. Where one is missing, these tests are skipped with a
//! visible message, or fail if it is required.

use std::io::Write;
use std::path::Path;
use std::process::Command;

/// Whether tests of this kind must not be skipped: `BOXOFFICE_REQUIRE=root,node,chromium`.
fn is_required(kind: &str) -> bool {
    std::env::var("BOXOFFICE_REQUIRE")
        .is_ok_and(|kinds| kinds.split(',').any(|required| required == kind))
}

/// Prints that a test is skipped. `why` says what is missing, and how to get it.
///
/// # Panics
/// When this kind of test is required.
pub fn skip(kind: &str, why: &str) {
    assert!(!is_required(kind), "{kind} is required: {why}");
    let thread = std::thread::current();
    let message = format!("\n*** SKIPPED {}: {why} ***\n", thread.name().unwrap_or("a test"));
    // The test harness captures `eprintln!`, and shows it only for tests that fail.
    let _ = std::io::stderr().write_all(message.as_bytes());
}

/// Whether a program is in one of the folders of `PATH`.
pub fn has_program(name: &str) -> bool {
    std::env::var_os("PATH").is_some_and(|path| {
        std::env::split_paths(&path).any(|folder| Path::new(&folder).join(name).is_file())
    })
}

/// Whether a program is installed, and `--version` prints at least this major and minor version.
pub fn has_version(name: &str, oldest: [u32; 2]) -> bool {
    Command::new(name).arg("--version").output().is_ok_and(|output| {
        let text = String::from_utf8_lossy(&output.stdout);
        let numbers = text.split(|c: char| !c.is_ascii_digit()).flat_map(str::parse::<u32>);
        numbers.ge(oldest)
    })
}
