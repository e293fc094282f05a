//! The e-mails that the nodes have written to their folder.

use std::fs::{self, File};
use std::io::Read;
use std::path::Path;

use serde_json::{Value, json};

use crate::dev::demo::DOMAIN;

const SHOWN: usize = 12;
/// The headers and the plain text come first, and fit into this many bytes.
const START_BYTES: u64 = 16_384;

/// The newest e-mails, as `[{id, source}]`. The page decodes them.
pub fn newest(dir: &Path, with_crowd: bool) -> Value {
    // The first e-mail creates the folder.
    let files = fs::read_dir(dir).into_iter().flatten().flatten();
    let mut names: Vec<String> =
        files.filter_map(|file| file.file_name().into_string().ok()).collect();
    names.retain(|name| name.ends_with(".eml"));
    names.sort();
    let read = |name: &String| {
        let mut start = Vec::new();
        File::open(dir.join(name)).ok()?.take(START_BYTES).read_to_end(&mut start).ok()?;
        let source = String::from_utf8_lossy(&start);
        let to = source.lines().find(|line| line.starts_with("To: "))?;
        (with_crowd || !to.ends_with(DOMAIN)).then(|| json!({"id": name, "source": source}))
    };
    names.iter().rev().filter_map(read).take(SHOWN).collect()
}
