//! Requirements of some tests, such as root. Where one is missing, these tests are skipped with a visible message, or fail if it is
//! required.

use std::path::Path;

/// Whether tests of this kind must not be skipped: `BOXOFFICE_REQUIRE=root,node,chromium`.
pub fn is_required(kind: &str) -> bool {
    std::env::var("BOXOFFICE_REQUIRE").is_ok_and(|kinds| kinds.split(',').any(|required| required == kind))
}

/// Prints that a test is skipped.
///
/// # Panics
/// When this kind of test is required.
pub fn skip(kind: &str, why: &str) {
    assert!(!is_required(kind), "{kind} is required, but {why}");
    eprintln!("\n*** SKIPPED (needs {kind}): {why} ***\n");
}

/// Whether a program is in one of the folders of `PATH`.
pub fn has_program(name: &str) -> bool {
    std::env::var_os("PATH").is_some_and(|path| std::env::split_paths(&path).any(|folder| Path::new(&folder).join(name).is_file()))
}
