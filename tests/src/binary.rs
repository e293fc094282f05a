//! The binary under test. It is built from this source tree with the profile of the tests, and has
//! crash points that the environment can arm.

use std::os::unix::process::CommandExt;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::sync::OnceLock;

use boxoffice::launcher::process::Program;

/// The binary's name: `src/bin/boxoffice_under_test.rs`.
const NAME: &str = "boxoffice_under_test";

/// The path of the binary: `BOXOFFICE_BIN` if that is set, otherwise the one that `cargo test` has
/// built with the tests.
///
/// # Panics
/// When there is neither.
pub fn boxoffice() -> &'static Path {
    static BINARY: OnceLock<PathBuf> = OnceLock::new();
    BINARY.get_or_init(|| {
        let given = std::env::var_os("BOXOFFICE_BIN")
            .or_else(|| std::env::var_os(format!("CARGO_BIN_EXE_{NAME}")));
        given.expect("run the tests with cargo test, or set BOXOFFICE_BIN").into()
    })
}

/// The binary for the launcher. Its processes are killed with the test run.
pub(crate) fn program() -> Program {
    Program { path: boxoffice().into(), spawn: crate::process::spawn }
}

/// A command that runs `boxoffice-bench`. The binary under test is that program if it is called by
/// that name, which saves linking another.
pub fn bench() -> Command {
    let mut command = Command::new(
        std::env::var_os(format!("CARGO_BIN_EXE_{NAME}")).unwrap_or_else(|| boxoffice().into()),
    );
    command.arg0("boxoffice-bench").env("BOXOFFICE_BIN", boxoffice());
    command
}

/// The root of the source tree.
pub fn source_tree() -> &'static Path {
    Path::new(env!("CARGO_MANIFEST_DIR")).parent().expect("the tests crate lies in the workspace")
}

/// A folder for the files of test runs, on the same disk as the build.
pub fn scratch() -> PathBuf {
    let folder =
        std::env::var_os("BOXOFFICE_TEST_DIR").map_or_else(|| target().join("tmp"), PathBuf::from);
    std::fs::create_dir_all(&folder).expect("the scratch folder can be created");
    folder
}

/// The target folder, from the path of this executable: `target/debug/simulate`, or for a test
/// `target/debug/build/boxoffice-tests/0123/out/it-0123`.
fn target() -> PathBuf {
    let this = std::env::current_exe().expect("the operating system knows this executable");
    let mut folder = this.parent().expect("an executable lies in a folder");
    if folder.ends_with("out") {
        folder = folder.ancestors().nth(4).expect("a crate's output lies in a profile's folder");
    }
    folder.parent().expect("the profile's folder lies in the target folder").to_path_buf()
}
