//! The problems that show in outcomes, whatever their cause: of requests, payments and starts, and
//! panics.

use std::path::Path;
use std::sync::{Arc, OnceLock};

use boxoffice_api::outcomes::{Action, Outcome, Outcomes};
use boxoffice_ledger::time::{Millis, Timestamp};
use parking_lot::Mutex;

use crate::alerts::starts::{SUCCESS_AFTER, Start};
use crate::problems::{Kind, Problem};
use crate::process::blocking::compute;
use crate::process::panics;
use crate::service::Service;

/// How long a panic stays on the list.
const PANIC_TIME: Millis = Millis::from_mins(60);

#[derive(Default)]
pub struct State {
    /// Not set in simulations.
    process: OnceLock<Process>,
    seen: Mutex<Seen>,
}

struct Process {
    start: Start,
    requests: Arc<Outcomes>,
}

#[derive(Default)]
struct Seen {
    at: Option<Timestamp>,
    uptime: Millis,
    /// The place of the last panic, and the uptime then.
    panic: Option<(String, Millis)>,
    problems: Vec<Problem>,
}

impl Service {
    /// Blocks on the disk. The start counts as a crash until [`Self::record_successful_start`].
    pub fn record_start(&self, data_dir: &Path, requests: Arc<Outcomes>) {
        panics::keep_in(data_dir.join("panic"));
        let start = Start::begin(data_dir.join("starts"));
        self.cluster.outcomes.process.get_or_init(|| Process { start, requests });
    }

    pub async fn record_successful_start(&self) {
        if let Some(process) = self.cluster.outcomes.process.get() {
            let start = process.start.clone();
            let _ = compute(move || start.record(Outcome::Success)).await;
        }
    }

    /// Call it about every second.
    pub(super) async fn watch_outcomes(&self) {
        let Some(process) = self.cluster.outcomes.process.get() else { return };
        let now = self.clock();
        let has_succeeded = {
            let mut seen = self.cluster.outcomes.seen.lock();
            let before = seen.uptime;
            seen.update(process, now);
            seen.problems.extend(self.failing_payments(now));
            before < SUCCESS_AFTER && SUCCESS_AFTER <= seen.uptime
        };
        if has_succeeded {
            self.record_successful_start().await;
        }
    }

    /// Until this is true, a crash loop or the panic of the last run is not among the problems.
    pub(super) fn has_watched_outcomes(&self) -> bool {
        self.cluster.outcomes.seen.lock().at.is_some()
    }

    /// As of the last call of [`Self::watch_outcomes`].
    pub(super) fn outcome_problems(&self) -> Vec<Problem> {
        self.cluster.outcomes.seen.lock().problems.clone()
    }
}

impl Seen {
    fn update(&mut self, process: &Process, now: Timestamp) {
        self.uptime.0 += self.at.replace(now).map_or(0, |at| now.since(at).0);
        let uptime = self.uptime;
        let earlier = self.panic.take().filter(|(_, at)| uptime.0 - at.0 < PANIC_TIME.0);
        self.panic = panics::take().map(|place| (place, uptime)).or(earlier);

        let routes = process.requests.tick(now).into_iter().map(|Action { verb, object }| {
            Kind::RequestsFailing.because(format!("most requests to {verb} {object} fail"))
        });
        let panic =
            self.panic.iter().map(|(place, _)| Kind::Panic.because(format!("a panic at {place}")));
        self.problems = routes.chain(panic).chain(process.start.problem(uptime)).collect();
    }
}
