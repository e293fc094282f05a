//! A failure stays with its item. Every replica has the same bugs, so an item that ended the
//! process would end each new leader in turn. Workers run all their work through
//! [`Service::run_item`] instead.

use std::collections::BTreeMap;
use std::fmt::Display;
use std::panic::AssertUnwindSafe;
use std::time::Duration;

use boxoffice_api::backend::Failure;
use boxoffice_ledger::time::{Millis, Timestamp};
use boxoffice_tls::certificate::format_duration;
use futures::FutureExt;
use parking_lot::Mutex;
use tokio::time::Instant;

use super::workers::Worker;
use crate::payments::NoResponse;
use crate::problems::{Kind, Problem};
use crate::service::Service;

/// An item that fails for a shorter time is no problem, unless it panics.
const HICCUP: Millis = Millis::from_mins(5);
/// An item that is not retried this long after it was due is gone, or belongs to another leader. So
/// a worker must offer its failed items more often.
const FORGOTTEN_AFTER: Duration = Duration::from_secs(150);
/// How many items a problem names.
const NAMED_MAX: usize = 3;

/// Why an item failed.
#[derive(Clone, Debug)]
pub struct Failed {
    pub why: String,
    cause: Cause,
    /// The problem that it becomes if it lasts; `None` if it is not the operator's.
    problem: Option<Kind>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Cause {
    Outage,
    Fault,
    Panic,
}

impl Failed {
    /// Something that the item needs does not respond. It is retried within seconds.
    pub fn outage(why: impl Display) -> Self {
        Self { why: format!("{why:#}"), cause: Cause::Outage, problem: Some(Kind::WorkStuck) }
    }

    /// Something is wrong with this item. It is retried within minutes.
    pub fn fault(why: impl Display) -> Self {
        Self { cause: Cause::Fault, ..Self::outage(why) }
    }

    pub fn reported_as(self, problem: Option<Kind>) -> Self {
        Self { problem, ..self }
    }

    /// The pause after this many failures in a row.
    fn pause(&self, failures: u32) -> Duration {
        let (first_ms, longest_ms) = match self.cause {
            // Usually only single responses are lost. After half a minute, the other side is down.
            Cause::Outage if failures <= 16 => (250, 2_000),
            Cause::Outage => (250, 5_000),
            Cause::Fault | Cause::Panic => (1_000, 300_000),
        };
        Duration::from_millis(u64::min(first_ms << (failures - 1).min(16), longest_ms))
    }
}

impl From<Failure> for Failed {
    fn from(failure: Failure) -> Self {
        match failure {
            Failure::NoQuorum(_) => Self::outage("a group has no quorum"),
            Failure::Overloaded(_) => Self::outage("a group is overloaded, or its disks are full"),
            Failure::Unknown | Failure::Misrouted => Self::outage("a group did not respond"),
            other => Self::fault(format_args!("{other:?}")),
        }
    }
}

impl From<NoResponse> for Failed {
    fn from(error: NoResponse) -> Self {
        Self::outage(error)
    }
}

/// An item has failed, now or before.
#[derive(Clone, Debug)]
pub struct Retry {
    /// Until then, it is skipped.
    pub at: Instant,
    pub why: String,
}

/// The items whose last try failed, by their worker and id.
#[derive(Default)]
pub struct Items(Mutex<BTreeMap<Worker, BTreeMap<String, Failing>>>);

struct Failing {
    last: Failed,
    failures: u32,
    first_at: Timestamp,
    last_at: Timestamp,
    retry_at: Instant,
}

impl Failing {
    fn retry(&self) -> Retry {
        Retry { at: self.retry_at, why: self.last.why.clone() }
    }

    fn is_forgotten(&self) -> bool {
        self.retry_at.elapsed() > FORGOTTEN_AFTER
    }

    fn problem(&self) -> Option<Kind> {
        let is_hiccup = self.last_at.since(self.first_at) < HICCUP;
        self.last.problem.filter(|_| self.last.cause == Cause::Panic || !is_hiccup)
    }
}

impl Service {
    /// Runs `work` for an item, unless that item must still wait after a failure. A panic is a
    /// failure like any other. `id` names the item for operators, and has no personal data.
    ///
    /// # Errors
    /// When the item has failed or was skipped. The worker goes on with its other items, and offers
    /// this one again.
    pub fn run_item<T>(
        &self,
        worker: Worker,
        id: impl Display,
        work: impl Future<Output = Result<T, Failed>>,
    ) -> impl Future<Output = Result<T, Retry>> {
        // Without the box, the result would be several times as large as `work`.
        self.items.run(worker, id, Box::pin(work), || self.clock())
    }

    /// The same for a computation; `None` if it panicked or was skipped.
    pub fn compute_item<T>(
        &self,
        worker: Worker,
        id: impl Display,
        work: impl FnOnce() -> T,
    ) -> Option<T> {
        self.items.run(worker, id, async { Ok(work()) }, || self.clock()).now_or_never()?.ok()
    }
}

impl Items {
    async fn run<T>(
        &self,
        worker: Worker,
        id: impl Display,
        work: impl Future<Output = Result<T, Failed>>,
        clock: impl Fn() -> Timestamp,
    ) -> Result<T, Retry> {
        let earlier =
            self.0.lock().get(&worker).and_then(|all| Some(all.get(&id.to_string())?.retry()));
        let has_failed = match earlier {
            Some(retry) if retry.at > Instant::now() => return Err(retry),
            earlier => earlier.is_some(),
        };
        let is_doomed = crate::testing::planted::is_doomed(worker.into_str(), &id);
        let caught = AssertUnwindSafe(async {
            if is_doomed {
                // Unlike `panic!`, this leaves no report, which would fail every test.
                std::panic::resume_unwind(Box::new("a planted bug"));
            }
            work.await
        });
        match caught.catch_unwind().await.unwrap_or_else(|panic| Err(panicked(&*panic))) {
            Ok(value) => {
                if has_failed {
                    self.0.lock().entry(worker).or_default().remove(&id.to_string());
                }
                Ok(value)
            }
            Err(failed) => Err(self.record(worker, &id.to_string(), failed, clock())),
        }
    }

    fn record(&self, worker: Worker, id: &str, failed: Failed, now: Timestamp) -> Retry {
        let mut all = self.0.lock();
        let items = all.entry(worker).or_default();
        let earlier = items.remove(id).filter(|earlier| !earlier.is_forgotten());
        let failures = earlier.as_ref().map_or(1, |earlier| earlier.failures.saturating_add(1));
        let failing = Failing {
            failures,
            first_at: earlier.map_or(now, |earlier| earlier.first_at.min(now)),
            last_at: now,
            retry_at: Instant::now() + failed.pause(failures),
            last: failed,
        };
        // Every failover fails some items once.
        if failures.is_power_of_two() && (failures >= 8 || failing.last.cause != Cause::Outage) {
            let worker = worker.into_str();
            tracing::warn!(worker, item = id, failures, why = failing.last.why, "an item failed");
        }
        let retry = failing.retry();
        items.insert(id.to_owned(), failing);
        retry
    }

    /// One problem for each worker and kind, which names the oldest items.
    pub fn problems(&self, now: Timestamp) -> Vec<Problem> {
        let mut all = self.0.lock();
        all.retain(|_, items| {
            items.retain(|_, item| !item.is_forgotten());
            !items.is_empty()
        });
        let mut stuck = BTreeMap::<_, Vec<_>>::new();
        for (worker, items) in &*all {
            for (id, item) in items {
                if let Some(kind) = item.problem() {
                    stuck.entry((kind, worker.into_str())).or_default().push((id, item));
                }
            }
        }
        let describe = |(id, item): &(&String, &Failing)| {
            let age = format_duration(now.since(item.first_at).0 / 1000);
            format!("{id} has been failing for {age} ({})", item.last.why)
        };
        let problems = stuck.into_iter().map(|((kind, worker), mut items)| {
            items.sort_by_key(|(_, item)| item.first_at);
            let named: Vec<String> = items.iter().take(NAMED_MAX).map(describe).collect();
            let place = if kind == Kind::WorkStuck { format!("{worker}: ") } else { String::new() };
            Problem { count: items.len(), ..kind.because(place + &named.join(", ")) }
        });
        problems.collect()
    }
}

fn panicked(panic: &(dyn std::any::Any + Send)) -> Failed {
    let text = panic.downcast_ref::<String>().map(String::as_str);
    let text = text.or_else(|| panic.downcast_ref::<&str>().copied()).unwrap_or_default();
    Failed { cause: Cause::Panic, ..Failed::fault(format_args!("panic: {text:.200}")) }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test(start_paused = true)]
    async fn an_item_backs_off_alone_and_is_a_problem_only_while_it_keeps_failing() {
        let items = Items::default();
        let began = Instant::now();
        let clock = || Timestamp(began.elapsed().as_micros() as u64);
        let run = |id, result| items.run(Worker::Mail, id, std::future::ready(result), clock);
        let causes = || -> Vec<String> {
            items.problems(clock()).into_iter().map(|problem| problem.cause).collect()
        };
        let mut pauses = Vec::new();
        while causes().is_empty() {
            let retry = run("a", Err(Failed::fault("no"))).await.unwrap_err();
            assert!(run("a", Ok(())).await.is_err() && run("b", Ok(())).await.is_ok());
            pauses.push((retry.at - Instant::now()).as_secs());
            tokio::time::sleep_until(retry.at).await;
        }
        assert_eq!(pauses, [1, 2, 4, 8, 16, 32, 64, 128, 256, 300]);
        assert!(
            causes()[0].starts_with("mail: a has been failing for 13 minutes"),
            "{:?}",
            causes()
        );
        assert!(run("a", Ok(())).await.is_ok() && causes().is_empty());

        let panics = async { if causes().is_empty() { panic!("a bug") } else { Ok(()) } };
        assert!(items.run(Worker::Mail, "c", panics, clock).await.is_err());
        assert!(causes()[0].ends_with("(panic: a bug)"), "a panic is no hiccup");
        tokio::time::sleep(2 * FORGOTTEN_AFTER).await;
        assert!(causes().is_empty(), "another leader has taken over");
    }
}
