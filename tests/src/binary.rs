//! The binary under test. It is built from this source tree with the profile of the tests, and has crash points that the environment can
//! arm.

use std::path::{Path, PathBuf};
use std::process::Command;
use std::sync::OnceLock;

/// The binary's name: `src/bin/boxoffice_under_test.rs`.
const NAME: &str = "boxoffice_under_test";

/// The path of the binary: `BOXOFFICE_BIN` if that is set, otherwise the one that `cargo test` has built with the tests. Without either, it
/// is built now.
///
/// # Panics
/// When it cannot be built.
pub fn boxoffice() -> &'static Path {
    static BINARY: OnceLock<PathBuf> = OnceLock::new();
    BINARY.get_or_init(|| {
        let given = std::env::var_os("BOXOFFICE_BIN").or_else(|| std::env::var_os(format!("CARGO_BIN_EXE_{NAME}")));
        given.map_or_else(build, PathBuf::from)
    })
}

/// The root of the source tree.
pub fn source_tree() -> &'static Path {
    Path::new(env!("CARGO_MANIFEST_DIR")).parent().expect("the tests crate lies in the workspace")
}

/// A folder for the files of test runs, on the same disk as the build.
pub fn scratch() -> PathBuf {
    let folder = std::env::var_os("BOXOFFICE_TEST_DIR").map_or_else(|| target_and_profile().0.join("tmp"), PathBuf::from);
    std::fs::create_dir_all(&folder).expect("the scratch folder can be created");
    folder
}

/// The target folder and the name of the profile's folder, from the path of this executable: `target/debug/deps/it-0123`.
fn target_and_profile() -> (PathBuf, String) {
    let this = std::env::current_exe().expect("the operating system knows this executable");
    let mut folder = this.parent().expect("an executable lies in a folder");
    if folder.ends_with("deps") {
        folder = folder.parent().expect("deps lies in a profile's folder");
    }
    let profile = folder.file_name().expect("the profile's folder has a name").to_string_lossy().into_owned();
    (folder.parent().expect("the profile's folder lies in the target folder").to_path_buf(), profile)
}

/// Builds the binary, for programs that cargo did not build together with it, such as `kills`.
fn build() -> PathBuf {
    let (target, folder) = target_and_profile();
    let profile = if folder == "debug" { "dev" } else { &folder };
    let cargo = std::env::var_os("CARGO").unwrap_or_else(|| "cargo".into());
    let status = Command::new(cargo)
        .args(["build", "--quiet", "--package", "boxoffice-tests", "--bin", NAME, "--profile", profile, "--target-dir"])
        .arg(&target)
        .current_dir(source_tree())
        .status()
        .expect("cargo can be started");
    assert!(status.success(), "cargo build of the boxoffice executable failed");
    target.join(folder).join(NAME)
}
