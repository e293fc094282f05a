//! The responses to the queries that every group takes: commands, members, the change journal, and
//! the history for backups.

use std::io;
use std::sync::Arc;
use std::time::{Duration, Instant};

use boxoffice_api::backend::{BackendResult, Failure, MailKeys, Read, Revision};
use boxoffice_api::bugs;
use boxoffice_api::limits::proofs::{OpenedKeys, ProofBatch};
use boxoffice_cluster_config::groups::GroupKind;
use boxoffice_cluster_config::ids::NodeId;
use boxoffice_ledger::feature_level::FeatureLevel;
use boxoffice_ledger::ids::{AttemptId, BackupId, MediaHash, Request};
use boxoffice_ledger::model::change::ChangeId;
use boxoffice_ledger::model::journal::JournalRow;
use boxoffice_ledger::money::{Currency, Money};
use boxoffice_ledger::requests::{Lookup, Requests};
use boxoffice_raft::group::membership::{MembershipStep, TargetMembers};
use boxoffice_raft::group::status::Role;
use boxoffice_raft::log::Entry;
use boxoffice_raft::peers::calls::{CallFailure, Messages};
use bytes::Bytes;
use futures::{StreamExt, stream};
use minicbor::bytes::ByteVec;
use prost::Message;

use super::Local;
use crate::backup::chain::{Snapshot, Source};
use crate::backup::retention::Condition;
use crate::changes::journal::JournalRows;
use crate::mail::{Refusal, RenderedEmail, SendError};
use crate::process::blocking::blocking;
use crate::service::base::replies::{
    GroupMembers, JournalRange, SnapshotHead, WireEntry, WireEntryId,
};
use crate::service::base::wire::Streamed;
use crate::service::base::writes::propose_failure;
use crate::service::cluster::members::membership_failure;

/// Bytes per read of the journal.
const JOURNAL_BYTES: usize = 256 * 1024;

impl Local<'_> {
    /// A response that needs no particular state.
    pub(super) fn done<T>(self, value: T) -> BackendResult<Read<T>> {
        let (revision, age_ms) = self.service.applied_revision(self.group);
        Ok(Read { value, revision, age_ms })
    }

    pub async fn commit(
        self,
        needed: FeatureLevel,
        command: ByteVec,
    ) -> BackendResult<Read<ByteVec>> {
        self.service.check_supported(self.cx, needed).await?;
        self.service.follow_catalog_level(self.cx, self.group).await?;
        let proposed = self.service.group(self.group)?.propose_for(
            self.cx.request,
            Vec::from(command).into(),
            self.cx.deadline.into(),
        );
        let committed = proposed.await.map_err(propose_failure)?;
        let revision = Revision {
            incarnation: committed.position.incarnation,
            group: self.group.0,
            index: committed.position.index,
        };
        Ok(Read { value: Vec::from(committed.reply).into(), revision, age_ms: 0 })
    }

    pub async fn position(self) -> BackendResult<Read<()>> {
        let (revision, age_ms) = self.service.fresh(self.cx, self.group).await?;
        Ok(Read { value: (), revision, age_ms })
    }

    /// The position up to which a backup takes the log. A halted group has not applied all of it.
    pub async fn history_end(self) -> BackendResult<Read<()>> {
        let Some(index) = self.service.group(self.group)?.halted_end() else {
            return self.position().await;
        };
        let (revision, age_ms) = self.service.applied_revision(self.group);
        Ok(Read { value: (), revision: Revision { index, ..revision }, age_ms })
    }

    pub async fn is_sound(self) -> BackendResult<Read<bool>> {
        self.done(self.service.check_invariants(self.group).await)
    }

    pub async fn request_is_new(self, request: Request) -> BackendResult<Read<bool>> {
        let is_new = |requests: &Requests| requests.check(request) == Lookup::New;
        match self.service.counts.kind(self.group) {
            Some(GroupKind::Events) => self.seats(|ledger| is_new(ledger.requests())).await,
            Some(GroupKind::Users) => self.accounts(|ledger| is_new(ledger.requests())).await,
            _ => {
                self.service
                    .read(self.cx, &self.service.replicas.catalog, |catalog| {
                        is_new(catalog.requests())
                    })
                    .await
            }
        }
    }

    pub async fn members(self) -> BackendResult<Read<GroupMembers>> {
        let status = self.service.group(self.group)?.status();
        let numbers = |nodes: Vec<NodeId>| nodes.iter().map(|node| node.0).collect();
        let leader = status.leader.filter(|_| status.role != Role::Stopped).map(|leader| leader.0);
        let voters = numbers(status.voters);
        let learners = numbers(status.learners);
        self.done(GroupMembers {
            id: status.membership.into(),
            voters,
            learners,
            is_joint: status.is_joint,
            leader,
            pending_voters: numbers(status.pending_voters),
        })
    }

    pub async fn change_members(
        self,
        from: WireEntryId,
        voters: Vec<u64>,
        members: Vec<u64>,
    ) -> BackendResult<Read<Result<Option<Vec<u64>>, String>>> {
        let ids = |nodes: Vec<u64>| nodes.into_iter().map(NodeId).collect();
        let target =
            TargetMembers { from: from.into(), voters: ids(voters), members: ids(members) };
        let handle = self.service.group(self.group)?;
        self.done(match handle.change_members(&target).await {
            Ok(MembershipStep::Done { behind }) => {
                Ok(Some(behind.into_iter().map(|node| node.0).collect()))
            }
            Ok(MembershipStep::Stepped(what)) => {
                tracing::info!(group = %self.group, what, "group membership changing");
                // The next step starts from what this replica knows. If that is outdated, it is
                // only refused.
                let _ = handle.read_barrier((Instant::now() + Duration::from_secs(1)).into()).await;
                Ok(None)
            }
            Ok(MembershipStep::Waiting(why)) => Err(why),
            Err(error) => Err(error.to_string()),
        })
    }

    pub async fn rebalance(self) -> BackendResult<Read<Option<u64>>> {
        let group = self.service.group(self.group)?;
        let Some(to) = group.preferred_leader().filter(|to| group.leader() != Some(*to)) else {
            return self.done(None);
        };
        group.hand_over(to, false).await.map_err(|error| membership_failure(group, error))?;
        self.done(Some(to.0))
    }

    pub async fn reset_time(self) -> BackendResult<Read<u64>> {
        let group = self.service.group(self.group)?;
        let ahead_us = group.status().ahead_us;
        if ahead_us > 0 {
            group
                .reset_time(self.cx.request, self.cx.deadline.into())
                .await
                .map_err(propose_failure)?;
        }
        self.done(ahead_us)
    }

    pub async fn journal(
        self,
        after: ChangeId,
        marks_end: bool,
    ) -> BackendResult<Read<JournalRows>> {
        let group = self.group;
        let applied = self.service.group(self.group)?.applied();
        let feed = Arc::clone(&self.service.feed);
        let read = move || {
            let is_complete = marks_end && feed.journal().flush(group);
            let mut batch =
                feed.journal().read(after, applied, JOURNAL_BYTES).map_err(|gone| gone.oldest)?;
            if is_complete
                && batch.is_end
                && applied > batch.rows.last().map_or(after.index, |row| row.index)
            {
                batch.rows.push(JournalRow {
                    index: applied,
                    at: Default::default(),
                    changes: Vec::new(),
                    digest: None,
                });
            }
            Ok(batch)
        };
        self.done(bugs::joined(tokio::task::spawn_blocking(read)).await?)
    }

    pub async fn images(self) -> BackendResult<Read<Vec<MediaHash>>> {
        self.done(self.service.images.list().await)
    }

    pub async fn reserve_provider_call(
        self,
        endpoint: String,
        ahead: Duration,
    ) -> BackendResult<Read<Option<Duration>>> {
        self.done(self.service.payments.pacer().reserve(&endpoint, ahead))
    }

    pub async fn admit_mail(self, keys: Vec<MailKeys>) -> BackendResult<Read<Vec<bool>>> {
        self.done(keys.into_iter().map(|keys| self.service.mail.mailboxes().admit(keys)).collect())
    }

    pub async fn credit_proofs(
        self,
        opened: Vec<OpenedKeys>,
        paid: Vec<String>,
    ) -> BackendResult<Read<()>> {
        if let Some(proofs) = self.service.links.proofs.get() {
            let paid = paid.iter().filter_map(|from| from.parse().ok()).collect();
            proofs.receive(ProofBatch { opened, paid });
        }
        self.done(())
    }

    pub async fn send_rendered_email(
        self,
        email: RenderedEmail,
    ) -> BackendResult<Read<Result<(), (String, Option<Refusal>)>>> {
        let sent = match self.service.send_for_peer(email).await {
            Ok(()) => Ok(()),
            Err(SendError::Unconfirmed(_)) => return Err(Failure::Unknown),
            Err(SendError::Refused(why, refusal)) => Err((why, Some(refusal))),
            Err(other) => Err((other.to_string(), None)),
        };
        self.done(sent)
    }

    pub async fn stored_backups(
        self,
        last: BackupId,
    ) -> BackendResult<Read<Vec<(BackupId, Condition)>>> {
        let found = self.service.stored_backups(last).await;
        self.done(found.map_err(|error| Failure::NotReady(format!("{error:#}")))?)
    }

    pub async fn trusted_lead_us(self) -> BackendResult<Read<i64>> {
        self.done(self.service.trusted_lead_us())
    }

    pub async fn is_authorizing(self, attempt: AttemptId) -> BackendResult<Read<bool>> {
        self.done(self.service.is_authorizing_here(attempt))
    }

    pub async fn doubt_paypal(self, amount: u64, currency: Currency) -> BackendResult<Read<()>> {
        Box::pin(self.service.doubt_paypal(Money { amount, currency })).await;
        self.done(())
    }

    pub async fn missing_copies(self, images: Vec<MediaHash>) -> BackendResult<Read<Vec<String>>> {
        self.position().await?;
        self.done(Box::pin(self.service.missing_copies(self.cx, self.group, images)).await?)
    }

    pub async fn journal_range(self) -> BackendResult<Read<JournalRange>> {
        let newest = self.service.newest_change(self.group);
        self.done(JournalRange {
            oldest: self.service.feed.journal().oldest(self.group).unwrap_or(newest),
            newest,
        })
    }

    pub async fn digest(self) -> BackendResult<Read<Option<[u8; 16]>>> {
        let position = self.history_end().await?;
        let group = self.service.group(self.group)?;
        let digest = group.digest_at(position.revision.index);
        Ok(position.map(|()| digest.map(u128::to_le_bytes)))
    }

    pub async fn snapshot(self) -> BackendResult<Streamed<Option<SnapshotHead>>> {
        self.history_end().await?;
        let snapshot = self
            .service
            .group(self.group)?
            .snapshot()
            .await
            .map_err(|error| Failure::NotReady(error.to_string()))?;
        let Some(Snapshot { index, incarnation, digest, stamp, frames }) = snapshot else {
            return Ok(Streamed { head: None, more: None });
        };
        let head = SnapshotHead {
            index,
            incarnation,
            digest: digest.to_le_bytes(),
            stamp: stamp.encode_to_vec().into(),
        };
        Ok(Streamed { head: Some(head), more: Some(messages(frames)) })
    }

    pub async fn entries(
        self,
        first: u64,
        end: u64,
        bytes_max: usize,
    ) -> BackendResult<Read<Option<Vec<WireEntry>>>> {
        // Entries that are not committed may still be replaced.
        let position = self.history_end().await?;
        let history = self.service.group(self.group)?.history();
        let end = end.min(position.revision.index + 1);
        let entries = match blocking(move || history.entries(first..end, bytes_max)).await {
            Err(error) if error.kind() == io::ErrorKind::NotFound => {
                return Ok(position.map(|()| None));
            }
            read => read.map_err(|error| Failure::NotReady(error.to_string()))?,
        };
        let entries = entries.into_iter().map(|Entry { id, payload }| WireEntry {
            id: id.into(),
            payload: Vec::from(payload).into(),
        });
        Ok(position.map(|()| Some(entries.collect())))
    }
}

/// Messages that are read from files, one at a time.
pub(super) fn messages(
    items: impl Iterator<Item = io::Result<Vec<u8>>> + Send + 'static,
) -> Messages {
    let next = stream::try_unfold(items, async |mut items| {
        let next =
            blocking(move || Ok(items.next().transpose()?.map(|item| (Bytes::from(item), items))))
                .await;
        next.map_err(|error| {
            tracing::warn!(%error, "failed to read a file for a backup");
            CallFailure::Lost
        })
    });
    next.boxed()
}
