//! Limits the size of folders, files, lines and scripts. Clippy limits that of functions.

use std::collections::BTreeMap;
use std::fs;

use super::source::{files, none, read, root, rust_files};

const FOLDER_FILES_MAX: usize = 30;
const FILE_LINES_MAX: usize = 750;
const LINE_CHARS_MAX: usize = 100;
const SCRIPT_LINES_MAX: usize = 40;

#[test]
fn files_are_small() {
    let sizes = rust_files().into_iter().map(|(path, text)| (path, text.lines().count()));
    let large = sizes.filter(|(_, lines)| *lines > FILE_LINES_MAX);
    none(
        &large
            .map(|(path, lines)| format!("{path}: {lines} lines, {FILE_LINES_MAX} allowed"))
            .collect::<Vec<_>>(),
    );
}

#[test]
fn folders_are_small() {
    let mut counts = BTreeMap::<String, usize>::new();
    for (path, _) in files("", &["rs", "js", "mjs", "ts", "css", "html"]) {
        *counts.entry(path.rsplit_once('/').unwrap_or_default().0.to_owned()).or_default() += 1;
    }
    let large = counts.iter().filter(|(_, count)| **count > FOLDER_FILES_MAX);
    none(
        &large
            .map(|(folder, count)| format!("{folder}: {count} source files: sort them into areas"))
            .collect::<Vec<_>>(),
    );
}

#[test]
fn files_start_with_a_description() {
    let files = rust_files();
    let silent = files.iter().filter(|(_, text)| !text.starts_with("//! "));
    none(
        &silent
            .map(|(path, _)| format!("{path}: the first line must be //! and say what the file is"))
            .collect::<Vec<_>>(),
    );
}

#[test]
fn lines_are_not_too_long() {
    let mut complaints = Vec::new();
    for (path, text) in rust_files() {
        for (number, line) in text.lines().enumerate() {
            if line.chars().count() > LINE_CHARS_MAX {
                complaints.push(format!(
                    "{path}:{}: longer than {LINE_CHARS_MAX} characters",
                    number + 1
                ));
            }
        }
    }
    none(&complaints);
}

#[test]
fn scripts_are_short() {
    let mut complaints = Vec::new();
    for folder in ["scripts", ".ci"] {
        for entry in fs::read_dir(root().join(folder)).expect("the folder is there") {
            let path = entry.expect("a readable folder").path();
            let lines = read(&path).lines().count();
            if lines > SCRIPT_LINES_MAX {
                complaints.push(format!(
                    "{}: {lines} lines: make it a subcommand or a test",
                    path.display()
                ));
            }
        }
    }
    none(&complaints);
}

#[test]
fn every_file_is_part_of_a_crate() {
    let files = rust_files();
    let mut complaints = Vec::new();
    for (path, _) in &files {
        let (folder, file) = path.rsplit_once('/').expect("below a folder");
        let stem = file.trim_end_matches(".rs");
        let is_root = matches!(stem, "lib" | "main" | "build")
            || ["bin", "benches", "examples"].iter().any(|kind| folder.ends_with(kind));
        let is_test_root = folder.split('/').count() == 2 && folder.ends_with("/tests");
        if is_root || is_test_root || path == "tests/deadline.rs" {
            continue;
        }
        let parents =
            [format!("{folder}/lib.rs"), format!("{folder}/main.rs"), format!("{folder}.rs")];
        let declared = |text: &str| text.contains(&format!("mod {stem};"));
        if !files.iter().any(|(path, text)| parents.contains(path) && declared(text)) {
            complaints.push(format!("{path}: no module declares it"));
        }
    }
    none(&complaints);
}
