//! Checks of this node's ledgers and its log, for operators. Ledgers are cloned, and the clones are
//! checked on a blocking thread.

use std::collections::BTreeMap;

use boxoffice_api::backend::{
    BackendResult, Context, Failure, Finding, Freshness, GroupCheck, Inspection, LogPage, Read,
};
use boxoffice_api::bugs;
use boxoffice_cluster_config::groups::GroupKind;
use boxoffice_cluster_config::ids::GroupId;
use boxoffice_ledger::machine::Machine;
use boxoffice_ledger::time::Timestamp;
use boxoffice_macros::async_trait;
use tokio::sync::Semaphore;

use crate::cluster::inspect::check::{Compared, Expected};
use crate::cluster::inspect::{check, describe};
use crate::service::Service;
use crate::service::base::ask::Ask;
use crate::service::base::context::context_of_system;
use crate::service::base::groups::by_group;

/// One check at a time: it uses a core, and its clones keep old versions of changed data in memory.
static CHECKING: Semaphore = Semaphore::const_new(1);

/// When to retry while another check runs, in milliseconds.
const RETRY_AFTER_MS: u64 = 500;
/// Records that another group compares at a time. It cannot apply entries meanwhile.
const PAGE: usize = 2_000;

#[async_trait]
impl Inspection for Service {
    async fn check_group(&self, _: Context, group: u32) -> BackendResult<GroupCheck> {
        let group = GroupId(group);
        let kind = self.counts.kind(group).ok_or(Failure::NotFound("group"))?;
        let handle = self.group(group)?;
        let _one = CHECKING.try_acquire().map_err(|_full| Failure::Overloaded(RETRY_AFTER_MS))?;
        let index = handle.applied();
        let (at, digest, findings) = match kind {
            GroupKind::Catalog => self.check_catalog().await?,
            GroupKind::Events => self.check_seats(group).await?,
            GroupKind::Users => self.check_accounts(group).await?,
        };
        Ok(GroupCheck::new(self.node.0, group.0, kind.into_str(), index, at, digest, findings))
    }

    async fn log_page(
        &self,
        _: Context,
        group: u32,
        from: u64,
        limit: usize,
    ) -> BackendResult<LogPage> {
        let kind = self.counts.kind(GroupId(group)).ok_or(Failure::NotFound("group"))?;
        let handle = self.group(GroupId(group))?.clone();
        let read = move || {
            let first = handle.first_index();
            let applied = handle.applied();
            let entries =
                handle.entries(from, limit)?.into_iter().map(|entry| describe::entry(kind, entry));
            Ok::<_, boxoffice_raft::entries::EntriesError>(LogPage::new(
                first,
                applied,
                entries.collect(),
            ))
        };
        let page = bugs::joined(tokio::task::spawn_blocking(read)).await?;
        page.map_err(|error| {
            tracing::error!(
                group,
                error = &error as &dyn std::error::Error,
                "failed to read the log"
            );
            Failure::Overloaded(RETRY_AFTER_MS)
        })
    }
}

/// The time of a replica, its digest, and the findings.
type CheckResult = (Timestamp, u128, Vec<Finding>);

impl Service {
    async fn check_catalog(&self) -> BackendResult<CheckResult> {
        let catalog = self.replicas.catalog.read().clone();
        let own = move || {
            (
                (catalog.at(), catalog.digest().0, vec![check::records(&catalog)]),
                check::provisioned_events(&catalog).collect::<Vec<_>>(),
            )
        };
        let (mut result, events) = elsewhere(own).await?;
        let events = by_group(events, |event| self.event_group(*event));
        result.2.push(self.compare(check::provisioned(), events, Ask::check_provisioned).await?);
        Ok(result)
    }

    async fn check_seats(&self, group: GroupId) -> BackendResult<CheckResult> {
        let seats = self.seat_ledger(group)?.read().clone();
        let counts = self.counts;
        let group_of = move |record: &Expected| counts.of_user_slot(record.user.slot().number());
        let (mut result, records) = elsewhere(move || {
            (
                (seats.at(), seats.digest().0, check::of_seats(&seats)),
                by_group(check::expected(&seats), group_of),
            )
        })
        .await?;
        result.2.push(self.compare(check::delivered(), records, Ask::check_delivered).await?);
        Ok(result)
    }

    async fn check_accounts(&self, group: GroupId) -> BackendResult<CheckResult> {
        let accounts = self.account_ledger(group)?.read().clone();
        let counts = self.counts;
        let own = move || {
            let records = by_group(check::shown(&accounts), |(event, _)| {
                counts.of_event_slot(event.slot().number())
            });
            let records = records.into_iter().map(|(group, records)| {
                (group, records.into_iter().map(|(_, record)| record).collect())
            });
            (
                (accounts.at(), accounts.digest().0, vec![check::records(&accounts)]),
                records.collect(),
            )
        };
        let (mut result, records) = elsewhere(own).await?;
        result.2.push(self.compare(check::issued(), records, Ask::check_issued).await?);
        Ok(result)
    }

    /// Lets other groups compare records with their state, which has everything that was
    /// acknowledged before the call.
    async fn compare<'a, T: Clone, F: Future<Output = BackendResult<Read<Compared>>>>(
        &'a self,
        mut finding: Finding,
        records: BTreeMap<GroupId, Vec<T>>,
        query: impl Fn(Ask<'a>, Vec<T>) -> F,
    ) -> BackendResult<Finding> {
        for (group, records) in records {
            let mut freshness = Freshness::Linearizable;
            for page in records.chunks(PAGE) {
                let compared = query(
                    self.ask(Context { freshness, ..context_of_system() }, group),
                    page.to_vec(),
                )
                .await?;
                freshness = Freshness::AtLeast(compared.revision);
                compared.value.into_iter().for_each(|wrong| finding.record(wrong));
                tokio::task::yield_now().await;
            }
        }
        Ok(finding)
    }
}

async fn elsewhere<T: Send + 'static>(
    work: impl FnOnce() -> T + Send + 'static,
) -> BackendResult<T> {
    bugs::joined(tokio::task::spawn_blocking(work)).await
}
