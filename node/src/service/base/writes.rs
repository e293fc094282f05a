//! The path of every command to its group, and of its outcome back to the caller.

use std::fmt::Debug;
use std::time::Instant;

use boxoffice_api::backend::{
    BackendResult, Caller, Context, Failure, Freshness, Revision, WriteContext, Written,
};
use boxoffice_api::bugs;
use boxoffice_cluster_config::groups::CATALOG;
use boxoffice_cluster_config::ids::{GroupId, NodeId};
use boxoffice_ledger::command::{Audited, SeatCommand};
use boxoffice_ledger::ids::{EventId, Request};
use boxoffice_ledger::machine::Machine;
use boxoffice_ledger::model::tickets::{TicketAction, TicketOutcome};
use boxoffice_ledger::outcome::{AccountOutcome, CatalogOutcome, Rejection, SeatOutcome};
use boxoffice_ledger::seats::SeatLedger;
use boxoffice_raft::error::ProposeError;
use futures::future::join_all;

use super::context::{linearizable, with_half_the_time};
use super::reads::MIN_REVISION_WAIT;
use crate::service::Service;

/// A ledger's reply to a command, with its revision.
pub struct Applied<O> {
    pub outcome: O,
    /// Whether this is the stored reply to an earlier request with the same id.
    pub replayed: bool,
    pub revision: Revision,
}

impl<O> Applied<O> {
    /// The same revision with another value.
    pub fn written<T>(&self, value: T) -> Written<T> {
        Written { value, revision: self.revision, replayed: self.replayed }
    }
}

impl<O: Outcome> Applied<O> {
    /// Fails if the ledger rejected the command.
    pub fn check(&self) -> BackendResult<()> {
        let Some(rejection) = self.outcome.as_rejection() else { return Ok(()) };
        refused(rejection.clone(), self.revision, self.replayed)
    }

    /// For all outcomes that the caller does not handle. Any but a rejection is reported as a bug,
    /// and gives `Unknown`.
    #[track_caller]
    pub fn failure(&self) -> Failure {
        match self.check() {
            Err(failure) => failure,
            Ok(()) => bugs::unknown(format_args!("unexpected outcome {}", variant(&self.outcome))),
        }
    }
}

/// What a ledger replies to a command.
pub trait Outcome: Debug {
    fn as_rejection(&self) -> Option<&Rejection> {
        None
    }
}

impl Outcome for TicketOutcome {}

impl Outcome for AccountOutcome {
    fn as_rejection(&self) -> Option<&Rejection> {
        if let Self::Rejected(rejection) = self { Some(rejection) } else { None }
    }
}

impl Outcome for CatalogOutcome {
    fn as_rejection(&self) -> Option<&Rejection> {
        if let Self::Rejected(rejection) = self { Some(rejection) } else { None }
    }
}

impl Outcome for SeatOutcome {
    fn as_rejection(&self) -> Option<&Rejection> {
        if let Self::Rejected(rejection) = self { Some(rejection) } else { None }
    }
}

/// Gives `Unknown` for a step that failed after a write, as in a failover. This is not a bug.
pub fn unconfirmed(cause: impl Debug) -> Failure {
    tracing::debug!(cause = %variant(&cause), "a step after a write failed");
    Failure::Unknown
}

/// Only the name: the fields may contain personal data and secrets.
fn variant(value: &impl Debug) -> String {
    format!("{value:?}").chars().take_while(char::is_ascii_alphanumeric).collect()
}

impl Service {
    /// Proposes a command to a group, and returns the ledger's reply. If the command needs an event
    /// that is archived, this brings the event back and repeats the command.
    pub async fn write<M: Machine>(
        &self,
        cx: Context,
        group: GroupId,
        command: &M::Command,
    ) -> BackendResult<Applied<M::Outcome>> {
        loop {
            let applied = self.propose::<M>(cx, group, command).await?;
            let Some(event) = M::event_to_recall(command, &applied.outcome) else {
                return Ok(applied);
            };
            // Few calls get here. Without the box, the futures of all would be large enough for it.
            Box::pin(self.ask_event(cx, event).recall(event)).await?;
        }
    }

    /// All commands of this node take this path. It refuses those that need a higher feature level
    /// than the cluster has.
    pub async fn propose<M: Machine>(
        &self,
        cx: Context,
        group: GroupId,
        command: &M::Command,
    ) -> BackendResult<Applied<M::Outcome>> {
        let committed = self
            .ask(cx, group)
            .commit(M::needed_level(command), M::encode_command(command).into())
            .await?;
        let reply = M::decode_reply(&committed.value).map_err(|error| {
            bugs::unknown(format_args!("cannot decode a reply of {group}: {error}"))
        })?;
        if M::is_revocation(command, &reply.outcome) {
            Box::pin(self.wait_for_revocation(cx, committed.revision)).await?;
        }
        Ok(Applied {
            outcome: reply.outcome,
            replayed: reply.replayed,
            revision: committed.revision,
        })
    }

    /// Waits until this node has applied a revocation, and gives `Unknown` if it does not in time.
    ///
    /// The client's next request may be forwarded, or checked by a replica on another node. So this
    /// also waits for the other replicas, but briefly: one that is down must not prevent a log-out.
    async fn wait_for_revocation(&self, cx: Context, revision: Revision) -> BackendResult<()> {
        let group = GroupId(revision.group);
        if let Some(own) = self.groups.get(&group) {
            own.wait_applied(revision.index, cx.deadline.into()).await.map_err(unconfirmed)?;
        }
        // Workers have no client.
        if cx.from.is_none() {
            return Ok(());
        }

        let cx = Context { freshness: Freshness::Local, ..with_half_the_time(cx) };
        let members = self.ask(cx, group).members().await.map_err(unconfirmed)?.value;
        let replicas = members.voters.into_iter().chain(members.learners).map(NodeId);
        let deadline = cx.deadline.min(Instant::now() + MIN_REVISION_WAIT);
        let cx = Context { deadline, freshness: Freshness::AtLeast(revision), ..cx };
        join_all(replicas.map(|node| self.ask_node(cx, group, node).position())).await;
        Ok(())
    }

    /// Writes a command of staff to an event's group, with an entry in the audit trail.
    pub async fn staff_write(
        &self,
        write: WriteContext,
        event: EventId,
        command: SeatCommand,
    ) -> BackendResult<Written<()>> {
        let command = SeatCommand::Audited(audited(write.cx, write.caller, command));
        let applied = self.write::<SeatLedger>(write.cx, self.event_group(event), &command).await?;
        applied.check()?;
        Ok(applied.written(()))
    }

    /// Refuses a request unless it is a retry. A retry gets its first reply, even if the request
    /// would be invalid by now.
    pub async fn refuse_if_new(
        &self,
        cx: Context,
        group: GroupId,
        request: Request,
        refusal: Failure,
    ) -> BackendResult<()> {
        if self.ask(linearizable(cx), group).request_is_new(request).await?.value {
            Err(refusal)
        } else {
            Ok(())
        }
    }

    /// Writes an action on a ticket to its event's group.
    pub async fn ticket_write(
        &self,
        cx: Context,
        event: EventId,
        request: Request,
        action: TicketAction,
    ) -> BackendResult<Applied<TicketOutcome>> {
        let command = boxoffice_ledger::command::SeatCommand::Ticket { request, event, action };
        let applied = self.write::<SeatLedger>(cx, self.event_group(event), &command).await?;
        match applied.outcome {
            SeatOutcome::Ticket(outcome) => {
                Ok(Applied { outcome, replayed: applied.replayed, revision: applied.revision })
            }
            _ => Err(applied.failure()),
        }
    }

    /// The id of a stored object, once this node has applied the write.
    pub async fn wait_for_stored(
        &self,
        cx: Context,
        applied: &Applied<CatalogOutcome>,
    ) -> BackendResult<u128> {
        match &applied.outcome {
            CatalogOutcome::Stored { id, .. } => {
                // A node that is behind would respond with the object as it was before. The retry
                // gets the new one.
                self.fresh(
                    Context { freshness: Freshness::AtLeast(applied.revision), ..cx },
                    CATALOG,
                )
                .await
                .map_err(unconfirmed)?;
                Ok(*id)
            }
            _ => Err(applied.failure()),
        }
    }
}

/// Wraps a privileged command with its caller, for the audit trail.
pub fn audited<C>(cx: Context, caller: Caller, command: C) -> Audited<C> {
    let address = cx.from.map(|address| address.to_string()).unwrap_or_default();
    Audited {
        actor: caller.user,
        address,
        version: cx.grant.and_then(|grant| grant.version),
        command: Box::new(command),
    }
}

/// Translates a failed proposal for the caller.
pub fn propose_failure(error: ProposeError) -> Failure {
    match error {
        ProposeError::NoLeader | ProposeError::Halted | ProposeError::ShuttingDown => {
            Failure::NoQuorum(1000)
        }
        ProposeError::Overloaded => Failure::Overloaded(100),
        ProposeError::DiskFull => Failure::Overloaded(5000),
        ProposeError::TooLarge => Failure::Invalid(vec![boxoffice_api::backend::Problem {
            pointer: String::new(),
            code: "too_large",
            detail: "the request is too large for one log entry: split it".into(),
        }]),
        ProposeError::Unknown => Failure::Unknown,
    }
}

/// Translates a ledger's rejection for the caller.
pub fn refused<T>(rejection: Rejection, revision: Revision, replayed: bool) -> BackendResult<T> {
    match rejection {
        Rejection::RequestsFull => Err(Failure::Overloaded(60_000)),
        other => Err(Failure::Rejected(other, revision).replayed(replayed)),
    }
}
