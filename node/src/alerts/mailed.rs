//! Decides when problems are mailed: when they begin, daily while they last, and when they are
//! over.

use std::collections::BTreeMap;
use std::fs::{self, File};
use std::io::{self, Write};
use std::path::PathBuf;

use boxoffice_api::backend::ProblemView;
use boxoffice_ledger::time::{Millis, Timestamp};

use crate::problems::Kind;

const REPEAT_AFTER: Millis = Millis::from_mins(24 * 60);
/// A problem is over after this long without it, so one that comes and goes is mailed once.
const OVER_AFTER: Millis = Millis::from_mins(15);
/// How long the effects of a problem may outlast it.
const RECOVERY_TIME: Millis = Millis::from_mins(15);
/// Older lines of the file are ignored, because 0.1.0 never removes one.
const KEPT_FOR: Millis = Millis::from_mins(7 * 24 * 60);

/// The kinds of problems that were mailed, and are not over. Its file has a line
/// `KIND MICROSECONDS` for each, with the time of the last e-mail.
#[derive(Clone, Default)]
pub struct Mailed {
    file: PathBuf,
    kinds: BTreeMap<String, Occurrence>,
    /// A problem that keeps its own e-mail from being sent is reported afterwards.
    unsent: BTreeMap<String, ProblemView>,
}

#[derive(Clone, Copy)]
struct Occurrence {
    mailed_at: Timestamp,
    /// Not before the start of the process: a node that is off cannot tell that a problem is gone.
    seen_at: Timestamp,
}

/// The content of one e-mail.
pub enum Alert {
    Problems(Vec<ProblemView>),
    /// The names of kinds.
    Over(Vec<String>),
}

impl Mailed {
    /// What cannot be read counts as never mailed.
    pub fn read(file: PathBuf, now: Timestamp) -> Self {
        let text = fs::read_to_string(&file).unwrap_or_default();
        let lines = text.lines().filter_map(|line| {
            let (kind, at) = line.split_once(' ')?;
            let mailed_at = Timestamp(at.parse().ok()?);
            let occurrence = Occurrence { mailed_at, seen_at: now };
            (now.since(mailed_at) < KEPT_FOR).then(|| (kind.to_owned(), occurrence))
        });
        Self { kinds: lines.collect(), file, unsent: BTreeMap::new() }
    }

    /// Notes the current problems, and returns what to mail until [`Self::record`] is called.
    pub fn observe(
        &mut self,
        current: &[ProblemView],
        is_ready: bool,
        now: Timestamp,
    ) -> Option<Alert> {
        for (kind, occurrence) in &mut self.kinds {
            if now < occurrence.seen_at || current.iter().any(|one| one.kind == *kind) {
                occurrence.seen_at = now;
            }
        }
        let is_news = |kind: &str| self.is_due(kind, now) && !self.is_effect(kind, is_ready, now);
        if current.iter().any(|one| is_news(&one.kind)) {
            // An e-mail lists all problems, so that their daily reminders are one e-mail too.
            self.unsent.extend(current.iter().map(|one| (one.kind.clone(), one.clone())));
        }
        if self.unsent.is_empty() {
            self.over(now)
        } else {
            Some(Alert::Problems(self.unsent.values().cloned().collect()))
        }
    }

    /// Call it once the e-mail is sent.
    pub fn record(&mut self, alert: &Alert, now: Timestamp) {
        match alert {
            Alert::Problems(problems) => {
                let occurrence = Occurrence { mailed_at: now, seen_at: now };
                self.kinds.extend(problems.iter().map(|one| (one.kind.clone(), occurrence)));
                self.unsent.clear();
            }
            Alert::Over(kinds) => self.kinds.retain(|kind, _| !kinds.contains(kind)),
        }
    }

    /// # Errors
    /// When the disk fails. The file is then unchanged.
    pub fn write(&self) -> io::Result<()> {
        let next = self.file.with_extension("new");
        let mut file = File::create(&next)?;
        self.kinds
            .iter()
            .try_for_each(|(kind, one)| writeln!(file, "{kind} {}", one.mailed_at.0))?;
        file.sync_all()?;
        fs::rename(next, &self.file)
    }

    /// A time far ahead was recorded by a wrong clock, and silences nothing.
    fn is_due(&self, kind: &str, now: Timestamp) -> bool {
        let mailed_at = self.kinds.get(kind).map(|one| one.mailed_at);
        mailed_at.is_none_or(|at| now.since(at).max(at.since(now)) >= REPEAT_AFTER)
    }

    /// Whether another problem explains this one. A node that is not ready soon either recovers or
    /// reports that.
    fn is_effect(&self, kind: &str, is_ready: bool, now: Timestamp) -> bool {
        let causes = Kind::named(kind).map(Kind::explained_by).unwrap_or_default();
        causes.iter().any(|cause| {
            let mailed = self.kinds.get(cause.into_str());
            (*cause == Kind::NotReady && !is_ready)
                || mailed.is_some_and(|one| now.since(one.seen_at) < RECOVERY_TIME)
        })
    }

    /// Problems that ended at about the same time wait for each other, and share an e-mail.
    fn over(&self, now: Timestamp) -> Option<Alert> {
        let first = self.kinds.values().map(|one| one.seen_at).min()?;
        let together =
            || self.kinds.iter().filter(|(_, one)| one.seen_at.since(first) < RECOVERY_TIME);
        let is_over = together().all(|(_, one)| now.since(one.seen_at) >= OVER_AFTER);
        is_over.then(|| Alert::Over(together().map(|(kind, _)| kind.clone()).collect()))
    }
}

#[cfg(test)]
mod tests {
    use std::ops::Range;

    use tempfile::NamedTempFile;

    use super::*;

    fn at(minute: u64) -> Timestamp {
        Timestamp(minute * 60_000_000)
    }

    fn view(kind: &str) -> ProblemView {
        ProblemView { kind: kind.into(), count: 1, cause: String::new(), remedy: String::new() }
    }

    /// The e-mails of a process that runs in these minutes. The node is not ready from five minutes
    /// before it lists that.
    fn run(
        file: &NamedTempFile,
        minutes: Range<u64>,
        listed: &[(&str, Range<u64>)],
    ) -> Vec<String> {
        let mut mailed = Mailed::read(file.path().into(), at(minutes.start));
        let emails = minutes.filter_map(|minute| {
            let current = listed.iter().filter(|(_, time)| time.contains(&minute));
            let current: Vec<_> = current.map(|(kind, _)| view(kind)).collect();
            let is_ready = !listed.iter().any(|(kind, time)| {
                *kind == "not_ready" && (time.start - 5..time.end).contains(&minute)
            });
            let alert = mailed.observe(&current, is_ready, at(minute))?;
            mailed.record(&alert, at(minute));
            mailed.write().unwrap();
            Some(match alert {
                Alert::Problems(all) => format!("{minute}: {} listed", all.len()),
                Alert::Over(all) => format!("{minute}: {} over", all.len()),
            })
        });
        emails.collect()
    }

    #[test]
    fn each_occurrence_is_mailed_at_its_start_and_its_end_even_if_it_comes_and_goes() {
        let listed = [0..10, 20..30, 40..50, 480..490].map(|time| ("payment_account", time));
        let emails = run(&NamedTempFile::new().unwrap(), 0..600, &listed);
        assert_eq!(emails, ["0: 1 listed", "64: 1 over", "480: 1 listed", "504: 1 over"]);
    }

    #[test]
    fn a_restart_neither_repeats_nor_ends_a_problem() {
        let file = NamedTempFile::new().unwrap();
        assert_eq!(run(&file, 0..10, &[("node_down", 0..10)]), ["0: 1 listed"]);
        assert_eq!(run(&file, 300..1_500, &[("node_down", 305..1_500)]), ["1440: 1 listed"]);
        assert_eq!(run(&file, 1_500..1_600, &[]), ["1515: 1 over"]);
        assert!(run(&file, 1_600..1_700, &[]).is_empty());
    }

    #[test]
    fn a_lost_quorum_is_one_e_mail_and_hides_nothing_else() {
        let file = NamedTempFile::new().unwrap();
        let mut listed = vec![
            ("requests_failing", 2..110),
            ("node_down", 4..100),
            ("not_ready", 5..100),
            ("work_stuck", 6..101),
            ("backup_failing", 7..102),
        ];
        assert_eq!(run(&file, 0..200, &listed), ["5: 3 listed", "124: 3 over"]);
        listed.push(("backup_failing", 102..120));
        assert_eq!(run(&file, 0..120, &listed), ["5: 3 listed", "114: 1 listed"]);
        listed.push(("disk_filling", 50..60));
        assert_eq!(run(&file, 40..60, &listed), ["50: 6 listed"]);
    }

    #[test]
    fn an_e_mail_that_could_not_be_sent_outlasts_its_problem() {
        let mut mailed = Mailed::default();
        assert!(mailed.observe(&[view("email_failing")], true, at(0)).is_some());
        assert!(matches!(mailed.observe(&[], true, at(90)), Some(Alert::Problems(_))));
    }

    #[test]
    fn the_file_keeps_its_format_and_old_or_future_lines_have_no_effect() {
        let file = NamedTempFile::new().unwrap();
        fs::write(&file, format!("node_down 0\ndisk_filling {}\n", at(90_000).0)).unwrap();
        let emails = run(&file, 20_000..20_100, &[("disk_filling", 0..90_000)]);
        assert_eq!(emails, ["20000: 1 listed"]);
        assert_eq!(fs::read_to_string(&file).unwrap(), "disk_filling 1200000000000\n");
    }
}
