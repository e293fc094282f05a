//! How an operator hears of problems: the e-mail, the record of what was mailed, and the call of a
//! monitor.

use std::collections::BTreeMap;
use std::fs::{self, File};
use std::io::{self, Write};
use std::path::PathBuf;

use boxoffice_api::backend::ProblemView;
use boxoffice_ledger::time::{Millis, Timestamp};

use crate::mail::Email;
use crate::payments::http;
use crate::problems::{EMERGENCIES, Kind};

const REPEAT_AFTER: Millis = Millis::from_mins(24 * 60);

/// When each kind of problem was last mailed. Its file has a line `KIND MICROSECONDS` for each.
#[derive(Clone, Default)]
pub struct Mailed {
    file: PathBuf,
    kinds: BTreeMap<String, Timestamp>,
}

impl Mailed {
    /// What cannot be read counts as never mailed.
    pub fn read(file: PathBuf) -> Self {
        let text = fs::read_to_string(&file).unwrap_or_default();
        let lines = text.lines().filter_map(|line| {
            let (kind, at) = line.split_once(' ')?;
            Some((kind.to_owned(), Timestamp(at.parse().ok()?)))
        });
        Self { kinds: lines.collect(), file }
    }

    /// A time far ahead was recorded by a wrong clock, and silences nothing.
    pub fn is_due(&self, kind: &str, now: Timestamp) -> bool {
        self.kinds.get(kind).is_none_or(|at| now.since(*at).max(at.since(now)) >= REPEAT_AFTER)
    }

    pub fn add(&mut self, kinds: impl Iterator<Item = String>, now: Timestamp) {
        self.kinds.extend(kinds.map(|kind| (kind, now)));
    }

    /// # Errors
    /// When the disk fails.
    pub fn write(&self) -> io::Result<()> {
        let mut file = File::create(&self.file)?;
        self.kinds.iter().try_for_each(|(kind, at)| writeln!(file, "{kind} {}", at.0))?;
        file.sync_all()
    }
}

/// The e-mail about the problems in `due`, of which those in `current` still last. `place` names
/// the node. Like the output of `doctor`, it is in English.
pub fn email(to: String, place: &str, due: &[&ProblemView], current: &[ProblemView]) -> Email {
    let mut text = format!("Node {place} needs your attention.\n\n");
    for ProblemView { kind, cause, remedy, .. } in due {
        let state = if current.iter().any(|one| one.kind == *kind) { "" } else { " (now over)" };
        text += &format!("Problem: {kind}{state}\nCause: {cause}\nRemedy: {remedy}\n");
        text += &format!("Runbook: {EMERGENCIES}#{}\n\n", Kind::section_of(kind));
    }
    text += "`boxoffice doctor` lists all current problems. While one lasts, you get one e-mail \
             about it a day.\n";
    let kinds: Vec<&str> = due.iter().map(|problem| problem.kind.as_str()).collect();
    Email::new(to, format!("boxoffice: {} on {place}", kinds.join(", ")), text)
}

/// Calls a monitor with GET.
///
/// # Errors
/// When it does not respond with success. The error lacks the URL, which is a secret.
pub async fn ping(url: &str) -> anyhow::Result<()> {
    let sent = http::client(&[url.to_owned()])?.get(url).send().await;
    let status = sent.map_err(|error| error.without_url())?.status();
    anyhow::ensure!(status.is_success(), "alerts.ping_url responded with {status}");
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_kind_is_mailed_at_most_daily_across_restarts_and_wrong_clocks() {
        let file = tempfile::NamedTempFile::new().unwrap();
        let hour = |hour: u64| Timestamp(hour * 3_600_000_000);
        let mut mailed = Mailed::read(file.path().into());
        mailed.add(["disk_filling".into()].into_iter(), hour(100));
        mailed.write().unwrap();
        let mailed = Mailed::read(file.path().into());
        let due = [100, 123, 124, 99, 50].map(|at| mailed.is_due("disk_filling", hour(at)));
        assert_eq!(due, [false, false, true, false, true]);
        assert!(mailed.is_due("backup_failing", hour(100)));
    }
}
