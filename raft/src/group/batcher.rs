//! Batches waiting commands. The leader writes each batch as one log entry; other nodes forward it
//! to the leader in one call. Each group has its own task.
//!
//! A batch contains the commands that arrived while earlier batches were in flight. If none is,
//! only an overload makes it wait for more.

use std::sync::Arc;
use std::sync::atomic::Ordering::Relaxed;
use std::time::Duration;

use boxoffice_cluster_config::request_tag::LOG_TARGET;
use boxoffice_cluster_config::trace;
use bytes::Bytes;
use openraft::errors::ClientWriteError;
use tokio::time::{Instant, sleep_until};
use tracing::{Span, debug_span};

use super::adapter::Raft;
use super::core::GroupCore;
use super::queue::{BatchMax, BatchSlot, Committed, Drained, Outcome, Pending};
use crate::codec::encode_batch;
use crate::error::ProposeError;
use crate::peers::CallError;
use crate::proto::{self, forward_outcome, refused::Reason, reply, request};
use crate::state_machine::Position;
use crate::types::{Batch, Callback, WriteResult};

/// Pause before a refused command is retried.
const RETRY: Duration = Duration::from_millis(15);

/// Where commands are sent.
enum Route {
    /// This node leads: into its own log.
    Here(Raft),
    /// To the leader with this node number.
    To(u64),
    /// No leader is known, or it is not ready.
    Nowhere,
}

/// Runs until the node stops.
pub async fn run(core: Arc<GroupCore>) {
    let max =
        BatchMax { commands: core.tuning.batch_commands_max, bytes: core.tuning.batch_bytes_max };
    loop {
        match step(&core, max).await {
            Action::Again => {}
            Action::Wait => core.queue.wake.notified().await,
            Action::WaitUntil(until) => {
                tokio::select! {
                    biased;
                    () = core.queue.wake.notified() => {}
                    () = sleep_until(until) => {}
                }
            }
        }
    }
}

enum Action {
    Again,
    Wait,
    WaitUntil(Instant),
}

async fn step(core: &Arc<GroupCore>, max: BatchMax) -> Action {
    let route = route(core);
    if !matches!(route, Route::Here(_)) {
        core.queue.refuse_forwarded(ProposeError::NoLeader);
    }
    if matches!(route, Route::Nowhere) || !core.queue.has_free_slot() {
        return Action::Wait;
    }
    if matches!(route, Route::Here(_)) && !may_stamp(core) {
        return Action::WaitUntil(Instant::now() + RETRY);
    }
    if matches!(route, Route::Here(_)) && !(core.log.writable() && core.has_room()) {
        core.queue.refuse_all(ProposeError::DiskFull, false);
        return Action::Wait;
    }

    let commands = match core.queue.drain(max, Instant::now()) {
        Drained::Nothing => return Action::Wait,
        Drained::Held(until) => return Action::WaitUntil(until),
        Drained::Commands(commands) => commands,
    };
    let slot = core.queue.take_slot();
    match route {
        Route::Here(raft) => propose(core, &raft, commands, slot).await,
        Route::To(leader) => forward(core, leader, commands, slot),
        Route::Nowhere => core.queue.put_back(commands, Instant::now() + RETRY),
    }
    Action::Again
}

/// A node that has just started knows only its own clock. If that is wrong, its stamps would let
/// holds expire too early.
pub(super) fn may_stamp(core: &GroupCore) -> bool {
    core.time.is_agreed() || core.time.agree_among_voters(core.voters().len())
}

/// The stamp is later than everything that the commands can depend on, in any group.
pub(super) fn stamped(core: &GroupCore, now_us: u64, commands: Vec<Bytes>) -> Batch {
    encode_batch(core.progress.clock.next(now_us.max(core.time.observed_us() + 1)), commands)
}

fn route(core: &GroupCore) -> Route {
    let leadership = core.leadership();
    match (leadership.is_leader, leadership.leader, core.raft()) {
        (true, _, Some(raft)) => Route::Here(raft),
        (false, Some(leader), _) if leader != core.node => Route::To(leader.0),
        _ => Route::Nowhere,
    }
}

/// A batch in flight. If it is dropped without a response, the outcome of its commands is
/// `Unknown`.
struct InFlight {
    core: Arc<GroupCore>,
    begun: Instant,
    commands: Vec<Pending>,
    /// The spans of the traced commands. They end with the flight.
    spans: Vec<Span>,
    _slot: BatchSlot,
}

impl Drop for InFlight {
    fn drop(&mut self) {
        for pending in self.commands.drain(..) {
            pending.complete(Err(ProposeError::Unknown));
        }
    }
}

impl InFlight {
    fn complete(mut self, result: WriteResult) {
        match result {
            Ok(response) => {
                let position = Position {
                    incarnation: self.core.incarnation(),
                    group: self.core.id,
                    index: response.log_id.index,
                };
                self.spans.drain(..).for_each(|span| _ = span.record("index", position.index));
                let at_us = response.data.at_us;
                let replies = response.data.replies.into_iter();
                self.core.batches.count(self.begun.elapsed());
                self.core.batched.fetch_add(self.commands.len() as u64, Relaxed);
                for (ordinal, (pending, reply)) in
                    (0u32..).zip(self.commands.drain(..).zip(replies))
                {
                    let group = self.core.id;
                    let index = position.index;
                    let request_id = pending.request;
                    tracing::debug!(
                        target: LOG_TARGET,
                        %group,
                        index,
                        ordinal,
                        %request_id,
                        "committed"
                    );
                    pending.complete(Ok(Committed { position, ordinal, at_us, reply }));
                }
            }
            Err(ClientWriteError::ForwardToLeader(_)) => {
                let commands = std::mem::take(&mut self.commands);
                put_back(&self.core, commands);
            }
            // A new leader has removed the entry from this log, but other nodes may have it: `drop`
            // returns `Unknown`.
            Err(_) => {}
        }
    }
}

/// Returns commands that were certainly not executed: own ones to the queue for a retry, forwarded
/// ones to the node that sent them.
fn put_back(core: &GroupCore, commands: Vec<Pending>) {
    let (forwarded, own): (Vec<_>, Vec<_>) = commands.into_iter().partition(Pending::is_forwarded);
    forwarded.into_iter().for_each(|pending| pending.complete(Err(ProposeError::NoLeader)));
    if !own.is_empty() {
        core.queue.put_back(own, Instant::now() + RETRY);
    }
}

async fn propose(core: &Arc<GroupCore>, raft: &Raft, commands: Vec<Pending>, slot: BatchSlot) {
    let now_us = core.time.now_us();
    if commands.iter().any(|pending| pending.resets_time) {
        core.progress.clock.reset(now_us);
    }

    let batch =
        stamped(core, now_us, commands.iter().map(|pending| pending.command.clone()).collect());
    let traced = commands.iter().filter(|pending| !pending.span.is_disabled());
    let batch_size = commands.len();
    let index = tracing::field::Empty;
    let spans = traced
        .map(|pending| {
            debug_span!(
                target: LOG_TARGET,
                parent: &pending.span,
                "commit",
                batch_size,
                index
            )
        })
        .collect();
    let flight =
        InFlight { core: core.clone(), begun: Instant::now(), commands, spans, _slot: slot };
    let callback = Callback::new(move |result| flight.complete(result));

    // If the core has stopped, the responder is dropped with the call and has reported `Unknown`.
    if let Err(fatal) = raft.client_write_ff(batch, Some(callback)).await {
        tracing::debug!(
            group = %core.id,
            %fatal,
            "failed to propose a batch, the group's core has stopped"
        );
    }
}

/// Sends commands to the leader in one call. This runs in a separate task, so that further batches
/// can follow.
fn forward(core: &Arc<GroupCore>, leader: u64, commands: Vec<Pending>, slot: BatchSlot) {
    let now = Instant::now();
    let left_ms = |pending: &Pending| {
        u32::try_from(pending.deadline.saturating_duration_since(now).as_millis())
            .unwrap_or(u32::MAX)
    };
    let mut spans = Vec::new();
    let forwarded = commands
        .iter()
        .map(|pending| {
            tracing::debug!(
                target: LOG_TARGET,
                group = %core.id,
                to = leader,
                request_id = %pending.request,
                "forwarded to the leader"
            );
            let [request_high, request_low] = pending.request.halves();
            let span = pending.span.id().map(|id| {
                debug_span!(
                    target: LOG_TARGET,
                    parent: id,
                    "forward",
                    otel.kind = "client",
                    leader
                )
            });
            let trace_parent = span.as_ref().map(trace::parent_for_peer).unwrap_or_default();
            spans.extend(span);
            proto::ForwardedCommand {
                command: pending.command.clone(),
                deadline_ms: left_ms(pending),
                request_high,
                request_low,
                resets_time: pending.resets_time,
                trace_parent,
            }
        })
        .collect();
    let timeout = commands
        .iter()
        .map(|pending| pending.deadline)
        .max()
        .unwrap_or(now)
        .saturating_duration_since(now);
    let flight =
        InFlight { core: core.clone(), begun: Instant::now(), commands, spans, _slot: slot };
    core.runtime.spawn(async move {
        let core = flight.core.clone();
        let body = request::Body::Forward(proto::Forward {
            commands: forwarded,
            after_us: core.time.observed_us(),
        });
        let response = core.call_leader(leader, body, timeout).await;
        complete_forward(flight, response);
    });
}

fn complete_forward(mut flight: InFlight, response: Result<reply::Body, CallError>) {
    let core = flight.core.clone();
    match response {
        Ok(reply::Body::Forwarded(response)) => {
            let mut again = Vec::new();
            for (pending, outcome) in flight.commands.drain(..).zip(response.outcomes) {
                match outcome_of(&core, outcome) {
                    Err(ProposeError::NoLeader) => again.push(pending),
                    outcome => pending.complete(outcome),
                }
            }
            put_back(&core, again);
        }
        Err(CallError::Refused(Reason::DiskFull, _)) => {
            flight
                .commands
                .drain(..)
                .for_each(|pending| pending.complete(Err(ProposeError::DiskFull)));
        }
        Err(CallError::NotSent(_) | CallError::Refused(..)) => {
            let commands = std::mem::take(&mut flight.commands);
            put_back(&core, commands);
        }
        // Sent, but the outcome is unknown.
        Ok(_) | Err(CallError::Lost(_)) => {}
    }
}

fn outcome_of(core: &GroupCore, outcome: proto::ForwardOutcome) -> Outcome {
    use forward_outcome::Result as Kind;
    Err(match outcome.result() {
        Kind::Committed => {
            let position =
                Position { incarnation: core.incarnation(), group: core.id, index: outcome.index };
            core.time.observe(outcome.at_us);
            return Ok(Committed {
                position,
                ordinal: outcome.ordinal,
                at_us: outcome.at_us,
                reply: outcome.reply,
            });
        }
        Kind::NoLeader => ProposeError::NoLeader,
        Kind::Overloaded => ProposeError::Overloaded,
        Kind::DiskFull => ProposeError::DiskFull,
        Kind::TooLarge => ProposeError::TooLarge,
        Kind::Halted => ProposeError::Halted,
        // The leader is shutting down. Retry: another node takes over.
        Kind::ShuttingDown => ProposeError::NoLeader,
        Kind::Unknown => ProposeError::Unknown,
    })
}

/// Encodes an outcome. The inverse of `outcome_of`.
pub fn to_wire(outcome: Outcome) -> proto::ForwardOutcome {
    use forward_outcome::Result as Kind;
    let kind = match outcome {
        Ok(committed) => {
            return proto::ForwardOutcome {
                result: Kind::Committed.into(),
                index: committed.position.index,
                ordinal: committed.ordinal,
                at_us: committed.at_us,
                reply: committed.reply,
            };
        }
        Err(ProposeError::NoLeader) => Kind::NoLeader,
        Err(ProposeError::Overloaded) => Kind::Overloaded,
        Err(ProposeError::DiskFull) => Kind::DiskFull,
        Err(ProposeError::TooLarge) => Kind::TooLarge,
        Err(ProposeError::Halted) => Kind::Halted,
        Err(ProposeError::ShuttingDown) => Kind::ShuttingDown,
        Err(ProposeError::Unknown) => Kind::Unknown,
    };
    proto::ForwardOutcome { result: kind.into(), ..Default::default() }
}
