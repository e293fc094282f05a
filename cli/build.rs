//! Finds the commit for `--version`. A build outside a Git checkout, such as in a container, can
//! name it in `BOXOFFICE_COMMIT`.

use std::path::Path;
use std::process::Command;

// Cargo warns of a dependency that no code names. See `Cargo.toml`.
use memchr as _;

fn main() {
    println!("cargo::rerun-if-env-changed=BOXOFFICE_COMMIT");
    let commit = std::env::var("BOXOFFICE_COMMIT")
        .ok()
        .filter(|given| !given.is_empty())
        .or_else(checked_out);
    println!(
        "cargo::rustc-env=BOXOFFICE_COMMIT={:.14}",
        commit.as_deref().unwrap_or("unknown commit")
    );
}

fn checked_out() -> Option<String> {
    // Sources that were unpacked inside another repository do not have its commit.
    git(&["ls-files", "--error-unmatch", "build.rs"])?;
    // The log of HEAD grows with every commit and checkout. A missing file would run this script in
    // every build.
    let watched = ["HEAD", "logs/HEAD"]
        .into_iter()
        .filter_map(|name| git(&["rev-parse", "--git-path", name]));
    watched
        .filter(|file| Path::new(file).exists())
        .for_each(|file| println!("cargo::rerun-if-changed={file}"));
    git(&["rev-parse", "HEAD"])
}

fn git(arguments: &[&str]) -> Option<String> {
    let output = Command::new("git")
        .args(arguments)
        .output()
        .ok()
        .filter(|output| output.status.success())?;
    Some(String::from_utf8(output.stdout).ok()?.trim().to_owned())
}
