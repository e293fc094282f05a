//! Checks that every node has the files of the archived events.

use super::{Check, Finding, Verdict};
use crate::cluster::top::sample::Sample;

/// A node fetches a missing file from the others at once. So a file that stays missing is lost, or
/// cannot be stored.
pub fn check(samples: &[&Sample]) -> Finding {
    let lacking = samples.iter().filter_map(|sample| {
        let missing = sample.value("archive_files_missing").filter(|missing| *missing > 0.0)?;
        Some(format!("n{} lacks the files of {missing} events", sample.node.node))
    });
    let lacking: Vec<String> = lacking.collect();
    let (verdict, detail) = if lacking.is_empty() {
        (Verdict::Ok, "no file is missing".into())
    } else {
        (Verdict::Fail, lacking.join("; "))
    };
    Finding::new(verdict, Check::Archive, "the cluster", detail, "run `boxoffice archive repair`")
}
