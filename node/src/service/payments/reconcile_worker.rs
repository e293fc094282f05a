//! Completes the payments and refunds of an event group, on its leader. It captures authorized
//! payments, resolves attempts whose response was lost or whose node crashed, cancels failed ones,
//! sends refunds, and refunds exchanged tickets and cancelled events. It never guesses: while the
//! provider does not respond, this work stays open.
//!
//! The open work is read from the ledger, so a new leader continues where the previous one stopped.
//! This node only remembers when to retry each job.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::{Duration, Instant};

use boxoffice_cluster_config::ids::GroupId;
use boxoffice_ledger::ids::{AttemptId, EventId, OrderId, RefundId};
use boxoffice_ledger::limits::REFUND_ORDERS_MAX;
use boxoffice_ledger::model::orders::{OpenAttempt, OpenRefund, RESPONSE_TIME};
use boxoffice_ledger::seats::{OpenExchange, SeatLedger};
use boxoffice_ledger::states::AttemptState;
use boxoffice_ledger::time::Steady;
use futures::future::BoxFuture;
use futures::stream::FuturesUnordered;
use futures::{FutureExt, StreamExt};

use super::provider_reports::REQUEST_OWNS_ATTEMPT_MS;
use crate::payments::{NoResponse, pacer};
use crate::service::Service;
use crate::service::base::items::Retry;
use crate::service::base::replies::StepOutcome;
use crate::service::base::workers::{PAUSE, Worker, leads};

/// Maximum number of concurrent steps per group in each [`Lane`]. The pacer of the payment provider
/// limits their rate.
const RUNNING_MAX: usize = 512;

/// How many queued attempts a pass starts, besides one for each that the provider has served since
/// the last pass. So the number of calls grows until it meets the provider's limit or the demand.
const QUEUED_GROWTH: usize = 12;

/// How long before it is given up the provider is asked about an attempt at a bank, in
/// milliseconds. At most a quarter of the buyer's time.
const LAST_CHECK_MS: u64 = 10_000;

/// Maximum number of open attempts and refunds, of each kind, that one pass reads.
const OPEN_MAX: usize = 4096;

/// Most passes read only this many of each kind of job that keeps no seats pinned, besides the
/// running ones, because a sale may leave thousands of captures. Every 16th pass reads them all.
const OWED_PER_PASS: usize = 256;
const WHOLE_EVERY: u64 = 16;

/// Minimum time between two passes. A pass iterates over everything that is open, so one after each
/// step would make a backlog grow.
const POLL_INTERVAL: Duration = Duration::from_millis(20);

/// Orders of a cancelled event that are refunded with one entry.
const REFUND_NEXT: u32 = REFUND_ORDERS_MAX as u32;

/// The wait after the first step without progress. It doubles each time.
const RETRY: Duration = Duration::from_millis(250);

/// The longest wait while the provider or the buyer needs more time.
const WAIT_MAX: Duration = Duration::from_secs(20);

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Key {
    Attempt(AttemptId),
    Refund(RefundId),
    Exchange(OrderId),
    Backlog(EventId),
}

/// A change of this restarts a job's retry schedule.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
struct Stage {
    attempt: Option<AttemptState>,
    must_cancel: bool,
}

/// Jobs of one lane do not wait for those of another.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Lane {
    /// Attempts that keep seats pinned, and will soon be given up.
    Urgent,
    /// Attempts that wait for the provider's rate limit, in order.
    Queued,
    /// Captures and cancellations.
    Background,
    /// Refunds that one buyer or seller has asked for.
    Refunds,
    /// Refunds of whole events. Their requests give way to all others.
    Bulk,
    /// Steps that only write to the ledgers. They cause the e-mails of a cancellation.
    Ledger,
}

const LANES: usize = Lane::Ledger as usize + 1;

enum Job {
    Attempt(OpenAttempt),
    Refund(OpenRefund),
    Exchange(OpenExchange),
    Backlog(EventId),
}

impl Job {
    fn key(&self) -> Key {
        match self {
            Self::Attempt(open) => Key::Attempt(open.attempt.id),
            Self::Refund(open) => Key::Refund(open.refund.id),
            Self::Exchange(open) => Key::Exchange(open.order),
            Self::Backlog(event) => Key::Backlog(*event),
        }
    }

    fn stage(&self) -> Stage {
        match self {
            Self::Attempt(open) => {
                Stage { attempt: Some(open.attempt.state), must_cancel: open.must_cancel }
            }
            Self::Refund(_) | Self::Exchange(_) | Self::Backlog(_) => Stage::default(),
        }
    }

    fn lane(&self) -> Lane {
        match self {
            Self::Attempt(open) if open.attempt.state == AttemptState::Queued => Lane::Queued,
            Self::Attempt(open) if open.attempt.is_live() => Lane::Urgent,
            Self::Attempt(_) => Lane::Background,
            Self::Refund(open) if open.refund.is_bulk() => Lane::Bulk,
            Self::Refund(_) => Lane::Refunds,
            Self::Exchange(_) | Self::Backlog(_) => Lane::Ledger,
        }
    }

    /// How long the job is still left to its request, or to the buyer at their bank.
    fn delay(&self, now: Steady) -> Duration {
        let Self::Attempt(OpenAttempt { attempt, .. }) = self else { return Duration::ZERO };
        let allowed_ms = attempt.deadline.since(attempt.begun).0;
        let after_ms = match attempt.state {
            AttemptState::Created => REQUEST_OWNS_ATTEMPT_MS,
            AttemptState::RequiresAction => allowed_ms - LAST_CHECK_MS.min(allowed_ms / 4),
            _ => 0,
        };
        Duration::from_millis(after_ms.saturating_sub(now.since(attempt.begun).0))
    }

    async fn step(&self, service: &Service) -> Result<StepOutcome, Retry> {
        let id = std::fmt::from_fn(|id| match self {
            Self::Attempt(open) => write!(id, "{} of {}", open.attempt.id, open.order),
            Self::Refund(open) => write!(id, "{} of {}", open.refund.id, open.order),
            Self::Exchange(open) => write!(id, "the exchange of {}", open.order),
            Self::Backlog(event) => write!(id, "the refunds of {event}"),
        });
        let work = async {
            let step = match self {
                Self::Attempt(open) => service.reconcile(open).await,
                Self::Refund(open) => {
                    service.send_refund(open).await.map(|()| StepOutcome::Moved)?
                }
                Self::Exchange(open) => Box::pin(service.complete_exchange(open)).await?,
                Self::Backlog(event) => service.refund_next(*event, REFUND_NEXT).await,
            };
            if step == StepOutcome::NoResponse { Err(NoResponse.into()) } else { Ok(step) }
        };
        service.run_item(Worker::Payments, id, work).await
    }
}

/// The retry schedule of all jobs.
#[derive(Default)]
struct Schedule {
    entries: BTreeMap<Key, Entry>,
    /// Numbers of running steps, by [`Lane`].
    running: [usize; LANES],
    /// No queued attempt starts before this time, because the last one found no room.
    queue_resumes: Option<Instant>,
    /// Queued attempts that the provider has served since the last pass.
    queued_served: usize,
}

struct Entry {
    stage: Stage,
    next: Instant,
    /// How many steps have found that the provider or the buyer needs more time.
    waits: u32,
    is_running: bool,
    lane: Lane,
}

impl Schedule {
    /// How many of the first queued attempts a new pass reads, including the running ones.
    fn next_queued_window(&mut self) -> usize {
        let served = std::mem::take(&mut self.queued_served);
        self.running[Lane::Queued as usize] + served + QUEUED_GROWTH
    }

    /// The jobs that are due and may run. Marks them as running.
    fn due(&mut self, jobs: Vec<Job>, now: Instant, steady: Steady) -> Vec<Job> {
        let mut due = Vec::new();
        for job in jobs {
            let stage = job.stage();
            let lane = job.lane();
            let fresh = || Entry {
                stage,
                next: now + job.delay(steady),
                waits: 0,
                is_running: false,
                lane,
            };
            let entry = self.entries.entry(job.key()).or_insert_with(fresh);
            if entry.stage != stage && !entry.is_running {
                *entry = fresh();
            }
            if let Some(resumes) = self.queue_resumes.filter(|_| lane == Lane::Queued) {
                entry.next = entry.next.max(resumes);
            }
            let running = &mut self.running[lane as usize];
            if !entry.is_running && entry.next <= now && *running < RUNNING_MAX {
                entry.is_running = true;
                *running += 1;
                due.push(job);
            }
        }
        due
    }

    /// Removes jobs that are complete. `jobs` has all open ones of the lanes with fewer than `max`.
    fn forget_others(&mut self, jobs: &[Job], max: usize) {
        let keys: BTreeSet<Key> = jobs.iter().map(Job::key).collect();
        let mut counts = [0; LANES];
        jobs.iter().for_each(|job| counts[job.lane() as usize] += 1);
        self.entries.retain(|key, entry| {
            entry.is_running || keys.contains(key) || counts[entry.lane as usize] >= max
        });
    }

    /// Records the result of a step. A job that moved is complete, or has another stage in the next
    /// pass.
    fn record_result(&mut self, key: Key, step: Result<StepOutcome, Retry>, now: Instant) {
        let Some(entry) = self.entries.get_mut(&key) else { return };
        entry.is_running = false;
        self.running[entry.lane as usize] -= 1;
        match step {
            Ok(StepOutcome::Moved) => {
                self.queued_served += usize::from(entry.lane == Lane::Queued);
                self.entries.remove(&key);
            }
            Err(retry) => entry.next = retry.at.into_std(),
            Ok(_) if entry.lane == Lane::Queued => self.queue_resumes = Some(now + pacer::PAUSE),
            Ok(_) if entry.stage.attempt == Some(AttemptState::RequiresAction) => {
                entry.next = now + WAIT_MAX
            }
            Ok(_) => {
                entry.next = now + (RETRY * 2_u32.pow(entry.waits.min(7))).min(WAIT_MAX);
                entry.waits = entry.waits.saturating_add(1);
            }
        }
    }

    /// When the next job is due. Jobs that wait for others to complete are not included, because
    /// that starts a new pass anyway.
    fn next(&self) -> Option<Instant> {
        let has_room = |entry: &Entry| self.running[entry.lane as usize] < RUNNING_MAX;
        self.entries
            .values()
            .filter(|entry| !entry.is_running && has_room(entry))
            .map(|entry| entry.next)
            .min()
    }
}

pub async fn run(service: Arc<Service>, group: GroupId) {
    let mut schedule = Schedule::default();
    let mut running: FuturesUnordered<BoxFuture<'static, (Key, Result<StepOutcome, Retry>)>> =
        FuturesUnordered::new();
    let mut polled_at = Instant::now();
    let mut passes = 0_u64;
    let mut has_moved = false;
    loop {
        let now = Instant::now();
        let next = if has_moved { Some(now) } else { schedule.next() };
        let pause = next.map_or(PAUSE, |next| next.saturating_duration_since(now).min(PAUSE));
        let waker = service.feed.wakers(group).map(|wakers| &wakers.attempts);
        let rung = async {
            tokio::time::sleep_until((polled_at + POLL_INTERVAL).into()).await;
            match waker {
                Some(waker) => {
                    let _ = tokio::time::timeout_at((now + pause).into(), waker.notified()).await;
                }
                None => tokio::time::sleep_until((now + pause).into()).await,
            }
        };
        tokio::select! {
            biased;
            () = rung => {}
            Some((key, step)) = running.next(), if !running.is_empty() => {
                has_moved |= matches!(step, Ok(StepOutcome::Moved));
                schedule.record_result(key, step, Instant::now());
                continue;
            }
        }
        polled_at = Instant::now();
        has_moved = false;
        if !leads(&service, group) {
            // Steps may have a long wait for the rate limit ahead. The new leader repeats them.
            (schedule, running) = Default::default();
            continue;
        }
        passes += 1;
        let queued = schedule.next_queued_window();
        let busiest = schedule.running[Lane::Background as usize..].iter().max().unwrap_or(&0);
        let steady = service.steady(group);
        let owed =
            if passes.is_multiple_of(WHOLE_EVERY) { OPEN_MAX } else { OWED_PER_PASS + busiest };
        let jobs = service
            .replicas
            .events
            .get(&group)
            .map(|replica| jobs(&replica.read(), steady, queued, owed))
            .unwrap_or_default();
        schedule.forget_others(&jobs, owed);
        for job in schedule.due(jobs, Instant::now(), steady) {
            // More may be queued behind it.
            has_moved |= job.lane() == Lane::Queued;
            let service = Arc::clone(&service);
            let key = job.key();
            running.push(async move { (key, job.step(&service).await) }.boxed());
        }
    }
}

/// The open jobs of a group. `queued` limits the queued attempts, and `owed` the jobs that keep no
/// seats pinned.
fn jobs(ledger: &SeatLedger, now: Steady, queued: usize, owed: usize) -> Vec<Job> {
    let urgent =
        ledger.attempts_ending_by(now.max(ledger.now().steady).plus(RESPONSE_TIME), OPEN_MAX);
    let attempts = [urgent, ledger.queued_attempts(queued), ledger.open_attempts(0, owed)];
    let attempts = attempts.into_iter().flatten().map(Job::Attempt);
    let refunds = ledger.open_refunds(owed).into_iter().map(Job::Refund);
    let exchanges = ledger.open_exchanges(owed).into_iter().map(Job::Exchange);
    attempts
        .chain(refunds)
        .chain(exchanges)
        .chain(ledger.refund_backlog().into_iter().map(Job::Backlog))
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use boxoffice_ledger::ids::{OrderId, UserId};
    use boxoffice_ledger::model::orders::{Actor, Attempt, Refund};
    use boxoffice_ledger::money::Currency;
    use boxoffice_ledger::time::Timestamp;

    fn attempt(number: u128, state: AttemptState, begun_ms: u64) -> Job {
        Job::Attempt(OpenAttempt {
            event: EventId(1),
            order: OrderId(number << 16),
            user: UserId(1),
            total: 5000,
            currency: Currency::parse("EUR").unwrap(),
            attempt: Attempt::new(AttemptId(number), state, Timestamp(begun_ms * 1000).into()),
            must_cancel: false,
            replaces: None,
        })
    }

    /// Cluster time in these tests.
    const AT_MS: u64 = 1_790_000_000_000;
    const AT: Steady = Steady(AT_MS * 1000);

    const URGENT_MAX: usize = RUNNING_MAX;
    const BACKGROUND_MAX: usize = RUNNING_MAX;

    fn count(schedule: &mut Schedule, job: Job, now: Instant) -> usize {
        schedule.due(vec![job], now, AT).len()
    }

    #[test]
    fn jobs_without_progress_are_retried_less_and_less_often() {
        let mut schedule = Schedule::default();
        let mut now = Instant::now();
        let job = || Job::Backlog(EventId(1));
        let mut waits = Vec::new();
        for _ in 0..10 {
            assert_eq!(count(&mut schedule, job(), now), 1);
            assert_eq!(count(&mut schedule, job(), now), 0, "it runs already");
            schedule.record_result(job().key(), Ok(StepOutcome::Waits), now);
            let next = schedule.next().unwrap();
            waits.push(next - now);
            assert_eq!(count(&mut schedule, job(), now), 0, "it waits");
            now = next;
        }
        assert!(waits.is_sorted() && waits[0] == RETRY && waits[9] == WAIT_MAX, "{waits:?}");
        assert_eq!(count(&mut schedule, job(), now), 1);
        schedule.record_result(job().key(), Ok(StepOutcome::Moved), now);
        assert_eq!(count(&mut schedule, job(), now), 1, "what comes after it is due at once");
    }

    #[test]
    fn a_job_at_a_new_stage_is_due_at_once() {
        let mut schedule = Schedule::default();
        let now = Instant::now();
        assert_eq!(count(&mut schedule, attempt(1, AttemptState::Unknown, 0), now), 1);
        schedule.record_result(Key::Attempt(AttemptId(1)), Ok(StepOutcome::Waits), now);
        assert_eq!(count(&mut schedule, attempt(1, AttemptState::Unknown, 0), now), 0);
        assert_eq!(count(&mut schedule, attempt(1, AttemptState::Authorized, 0), now), 1);
    }

    #[test]
    fn a_fresh_attempt_belongs_to_its_request() {
        let mut schedule = Schedule::default();
        let now = Instant::now();
        assert_eq!(count(&mut schedule, attempt(1, AttemptState::Created, AT_MS), now), 0);
        let free = schedule.next().unwrap() - now;
        assert!(free > Duration::from_secs(8) && free <= Duration::from_secs(11), "{free:?}");
        assert_eq!(
            count(
                &mut schedule,
                attempt(2, AttemptState::Created, AT_MS - REQUEST_OWNS_ATTEMPT_MS - 1),
                now
            ),
            1
        );
        assert_eq!(count(&mut schedule, attempt(3, AttemptState::Unknown, AT_MS), now), 1);
    }

    #[test]
    fn a_buyer_at_the_bank_is_checked_once_before_the_end() {
        let mut schedule = Schedule::default();
        let now = Instant::now();
        let Job::Attempt(mut open) = attempt(1, AttemptState::RequiresAction, AT_MS) else {
            unreachable!()
        };
        open.attempt.deadline = Steady(AT.0 + 600_000_000);
        let checks = (0..600).filter(|second| {
            let now = now + Duration::from_secs(*second);
            let is_due = count(&mut schedule, Job::Attempt(open.clone()), now) > 0;
            is_due
                .then(|| {
                    schedule.record_result(Key::Attempt(AttemptId(1)), Ok(StepOutcome::Waits), now)
                })
                .is_some()
        });
        assert_eq!(checks.collect::<Vec<_>>(), [590]);
    }

    #[test]
    fn captures_and_pinned_seats_do_not_wait_for_each_other() {
        let mut schedule = Schedule::default();
        let now = Instant::now();
        let captures = || (1000..2000).map(|number| attempt(number, AttemptState::Authorized, 0));
        let pinned = || (200..900).map(|number| attempt(number, AttemptState::Unknown, 0));
        let first = schedule.due(captures().collect(), now, AT);
        assert_eq!(first.len(), BACKGROUND_MAX);
        let second = schedule.due(captures().chain(pinned()).collect(), now, AT);
        assert_eq!(second.len(), URGENT_MAX);
        assert!(second.iter().all(|job| job.lane() == Lane::Urgent));
        assert_eq!(schedule.next(), None, "all others wait for these, not for time");
        schedule.record_result(first[0].key(), Ok(StepOutcome::Moved), now);
        assert_eq!(schedule.next(), Some(now));
        assert_eq!(schedule.due(captures().collect(), now, AT).len(), 1);
    }

    fn refund(number: u128, by: Actor) -> Job {
        Job::Refund(OpenRefund {
            event: EventId(1),
            order: OrderId(number << 16),
            attempt: AttemptId(number),
            reference: "pi".into(),
            currency: Currency::parse("EUR").unwrap(),
            is_disputed: false,
            refund: Refund::new(RefundId(number), 5000, by, "", Timestamp(1)),
        })
    }

    #[test]
    fn the_refunds_of_a_cancellation_hold_up_neither_its_e_mails_nor_other_work() {
        let mut schedule = Schedule::default();
        let now = Instant::now();
        let bulk = || (0..3_000).map(|number| refund(number, Actor::System));
        assert_eq!(schedule.due(bulk().collect(), now, AT).len(), RUNNING_MAX);

        let others = [
            refund(5_000, Actor::User(UserId(1))),
            attempt(6_000, AttemptState::Authorized, 0),
            Job::Backlog(EventId(1)),
            Job::Backlog(EventId(2)),
        ];
        let keys = others.each_ref().map(Job::key);
        let due = schedule.due(bulk().chain(others).collect(), now, AT);
        assert_eq!(Vec::from_iter(due.iter().map(Job::key)), keys);
    }

    #[test]
    fn queued_payments_are_sent_as_fast_as_the_provider_serves_them() {
        for served_max in [0, 1, 30, 400] {
            let mut schedule = Schedule::default();
            let mut now = Instant::now();
            let mut first = 0;
            let mut sent = 0;
            for _ in 0..50 {
                let window = first..first + schedule.next_queued_window() as u128;
                let jobs = window.map(|number| attempt(number, AttemptState::Queued, 0));
                let due = schedule.due(jobs.collect(), now, AT);
                for (place, job) in due.iter().enumerate() {
                    let is_served = place < served_max;
                    first += u128::from(is_served);
                    let step = if is_served { StepOutcome::Moved } else { StepOutcome::Waits };
                    schedule.record_result(job.key(), Ok(step), now);
                }
                sent = due.len();
                now += pacer::PAUSE;
            }
            assert_eq!(sent, served_max + QUEUED_GROWTH);
        }
    }

    #[test]
    fn concurrency_is_limited_and_complete_jobs_are_removed() {
        let mut schedule = Schedule::default();
        let now = Instant::now();
        let jobs = |range: std::ops::Range<u128>| {
            range.map(|number| attempt(number, AttemptState::Unknown, 0)).collect::<Vec<_>>()
        };
        let all = URGENT_MAX as u128 + 5;
        assert_eq!(schedule.due(jobs(0..all), now, AT).len(), URGENT_MAX);
        (0..5).for_each(|number| {
            schedule.record_result(Key::Attempt(AttemptId(number)), Ok(StepOutcome::Moved), now)
        });
        assert_eq!(schedule.due(jobs(5..all), now, AT).len(), 5);
        (5..all).for_each(|number| {
            schedule.record_result(Key::Attempt(AttemptId(number)), Ok(StepOutcome::Waits), now)
        });
        schedule.forget_others(&jobs(8..9), OPEN_MAX);
        assert_eq!(schedule.entries.keys().collect::<Vec<_>>(), [&Key::Attempt(AttemptId(8))]);
        schedule.forget_others(&[], OPEN_MAX);
        assert!(schedule.entries.is_empty());
    }
}
