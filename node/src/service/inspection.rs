//! Checks of this node's ledgers and its log, for operators. Ledgers are cloned, and the clones are checked on a blocking thread.

use std::collections::BTreeMap;

use async_trait::async_trait;
use boxoffice_api::backend::{BackendResult, Context, Failure, Finding, Freshness, GroupCheck, Inspection, LogPage};
use boxoffice_cluster_config::groups::GroupKind;
use boxoffice_cluster_config::ids::GroupId;
use boxoffice_ledger::accounts::AccountLedger;
use boxoffice_ledger::ids::{EventId, UserId};
use boxoffice_ledger::machine::Machine;
use boxoffice_ledger::seats::SeatLedger;
use boxoffice_ledger::time::Timestamp;
use tokio::sync::Semaphore;

use super::Service;
use crate::inspect::{check, describe};

/// One check at a time: it uses a core, and its clones keep old versions of changed data in memory.
static CHECKING: Semaphore = Semaphore::const_new(1);

/// When to retry while another check runs, in milliseconds.
const AGAIN_MS: u64 = 500;

#[async_trait]
impl Inspection for Service {
    async fn check_group(&self, cx: Context, group: u32) -> BackendResult<GroupCheck> {
        let group = GroupId(group);
        let kind = self.counts.kind(group).ok_or(Failure::NotFound("group"))?;
        let handle = self.groups.get(&group).ok_or(Failure::NotFound("group"))?;
        let _one = CHECKING.try_acquire().map_err(|_| Failure::Overloaded(AGAIN_MS))?;
        let index = handle.applied();
        let (at, digest, findings) = match kind {
            GroupKind::Catalog => self.check_catalog(cx).await?,
            GroupKind::Events => self.check_seats(cx, group).await?,
            GroupKind::Users => self.check_accounts(cx, group).await?,
        };
        Ok(GroupCheck::new(self.node.0, group.0, kind.into_str(), index, at, digest, findings))
    }

    async fn log_page(&self, _: Context, group: u32, from: u64, limit: usize) -> BackendResult<LogPage> {
        let kind = self.counts.kind(GroupId(group)).ok_or(Failure::NotFound("group"))?;
        let handle = self.groups.get(&GroupId(group)).ok_or(Failure::NotFound("group"))?.clone();
        let read = move || {
            let (first, applied) = (handle.first_index(), handle.applied());
            let entries = handle.entries(from, limit)?.into_iter().map(|entry| describe::entry(kind, entry));
            Ok::<_, boxoffice_raft::entries::EntriesError>(LogPage::new(first, applied, entries.collect()))
        };
        let page = tokio::task::spawn_blocking(read).await.map_err(|_| Failure::Overloaded(AGAIN_MS))?;
        page.map_err(|error| {
            tracing::error!(group, error = &error as &dyn std::error::Error, "failed to read the log");
            Failure::Overloaded(AGAIN_MS)
        })
    }
}

/// The time of a replica, its digest, and the findings.
type CheckResult = (Timestamp, u128, Vec<Finding>);

impl Service {
    async fn check_catalog(&self, cx: Context) -> BackendResult<CheckResult> {
        let catalog = self.catalog.read().clone();
        let (seats, counts) = (self.freeze_events(cx).await?, self.counts);
        elsewhere(move || {
            let of = |event: EventId| seats.get(&counts.of_event_slot(event.slot().number()));
            (catalog.at(), catalog.digest().0, vec![check::records(&catalog), check::check_provisioned(&catalog, of)])
        })
        .await
    }

    async fn check_seats(&self, cx: Context, group: GroupId) -> BackendResult<CheckResult> {
        let seats = self.events.get(&group).ok_or(Failure::NotFound("group"))?.read().clone();
        let (accounts, counts) = (self.freeze_users(cx).await?, self.counts);
        elsewhere(move || {
            let of = |user: UserId| accounts.get(&counts.of_user_slot(user.slot().number()));
            let mut findings = check::of_seats(&seats);
            findings.push(check::check_delivered(&seats, of));
            (seats.at(), seats.digest().0, findings)
        })
        .await
    }

    async fn check_accounts(&self, cx: Context, group: GroupId) -> BackendResult<CheckResult> {
        let accounts = self.accounts(group)?.read().clone();
        let (seats, counts) = (self.freeze_events(cx).await?, self.counts);
        elsewhere(move || {
            let of = |event: EventId| seats.get(&counts.of_event_slot(event.slot().number()));
            (accounts.at(), accounts.digest().0, vec![check::records(&accounts), check::check_issued(&accounts, of)])
        })
        .await
    }

    /// Clones all seat ledgers. Each has everything that was acknowledged before the call.
    async fn freeze_events(&self, cx: Context) -> BackendResult<BTreeMap<GroupId, SeatLedger>> {
        let mut frozen = BTreeMap::new();
        for (group, replica) in &self.events {
            self.barrier(Context { freshness: Freshness::Linearizable, ..cx }, *group).await?;
            frozen.insert(*group, replica.read().clone());
        }
        Ok(frozen)
    }

    /// The same for the account ledgers.
    async fn freeze_users(&self, cx: Context) -> BackendResult<BTreeMap<GroupId, AccountLedger>> {
        let mut frozen = BTreeMap::new();
        for (group, replica) in &self.users {
            self.barrier(Context { freshness: Freshness::Linearizable, ..cx }, *group).await?;
            frozen.insert(*group, replica.read().clone());
        }
        Ok(frozen)
    }
}

async fn elsewhere(look: impl FnOnce() -> CheckResult + Send + 'static) -> BackendResult<CheckResult> {
    tokio::task::spawn_blocking(look).await.map_err(|_| Failure::Overloaded(AGAIN_MS))
}
