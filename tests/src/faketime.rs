//! Wrong wall clocks of nodes, through libfaketime. The monotonic clock, which timers use, is not
//! affected.

use std::path::{Path, PathBuf};
use std::process::Command;

/// The paths of the library in common distributions.
const PLACES: [&str; 3] = [
    "/usr/lib/x86_64-linux-gnu/faketime/libfaketime.so.1",
    "/usr/lib/aarch64-linux-gnu/faketime/libfaketime.so.1",
    "/usr/lib/faketime/libfaketime.so.1",
];

/// The path of the library, if it is installed.
pub fn library() -> Option<PathBuf> {
    PLACES.iter().map(Path::new).find(|path| path.exists()).map(Path::to_owned)
}

/// Runs a program with an offset of its clock that a file defines, such as `+1h`. Changes of the
/// file take effect while it runs.
///
/// # Panics
/// When the library is not installed.
pub fn with_offset(command: &mut Command, file: &Path) {
    let library = library().expect("libfaketime is there");
    command.env("LD_PRELOAD", library).env("FAKETIME_TIMESTAMP_FILE", file);
    command.env("FAKETIME_NO_CACHE", "1").env("FAKETIME_DONT_FAKE_MONOTONIC", "1");
}
