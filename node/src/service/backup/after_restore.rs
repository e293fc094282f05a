//! From a restore to open sales. On standby, operators see the payments whose orders are lost. Once
//! they activate the cluster, it tells those buyers, voids or refunds their payments, and settles
//! the ones that were open at the cut. Nothing is sold until each has had one try. The catalog
//! records whether some money is still owed, and its leader retries that while sales go on.

use std::time::{Duration, Instant};

use boxoffice_api::backend::{
    BackendResult, Context, Failure, LostPayment, Page, Read, Restores, Waiver, WriteContext,
    Written,
};
use boxoffice_api::wire::{Rfc3339, Text, money};
use boxoffice_cluster_config::groups::CATALOG;
use boxoffice_ledger::accounts::AccountLedger;
use boxoffice_ledger::catalog::CatalogLedger;
use boxoffice_ledger::command::{AccountCommand, CatalogCommand};
use boxoffice_ledger::model::backup::{BackupCommand, LostOrder, Recovery};
use boxoffice_ledger::model::orders::OpenAttempt;
use boxoffice_ledger::outcome::Rejection;
use boxoffice_ledger::states::AttemptState;
use boxoffice_ledger::time::Timestamp;
use boxoffice_macros::async_trait;
use futures::future::try_join_all;
use futures::{FutureExt, StreamExt, TryStreamExt, stream};

use crate::new_id;
use crate::payments::{NoResponse, ProviderPayment, ProviderStatus};
use crate::service::Service;
use crate::service::base::context::{context_of_system, linearizable};
use crate::service::base::items::Failed;
use crate::service::base::pages::bad_cursor;
use crate::service::base::workers::Worker;
use crate::service::base::writes::{audited, refused};
use crate::service::payments::UNDECIDED;
use crate::service::payments::provider_reports::RetryReason;

/// Concurrent calls to the provider, for each group.
const CONCURRENCY: usize = 32;
/// How long a group may take for its open payments.
const GROUP_TIME: Duration = Duration::from_secs(300);
/// How far the provider's clock may be behind ours, in seconds.
pub(super) const CLOCKS_S: u64 = 300;

/// The result of settling payments.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Settled {
    /// Payments that were checked.
    pub asked: u64,
    /// Those that were voided or refunded.
    pub returned: u64,
    /// Whether some of these are not done yet.
    pub is_owed: bool,
}

/// A payment for which the restored state has no tickets.
#[derive(Clone)]
pub(super) struct Lost(ProviderPayment);

impl Lost {
    /// What the provider still reserves or keeps, in minor units.
    fn outstanding(&self) -> u64 {
        match self.0.status {
            ProviderStatus::Authorized { amount, .. } => amount,
            ProviderStatus::Captured { amount, refunded, .. } => amount.saturating_sub(refunded),
            _ => 0,
        }
    }

    fn view(self) -> LostPayment {
        let outstanding = self.outstanding();
        let ProviderPayment { origin, reference, total, email, replaces, .. } = self.0;
        LostPayment {
            provider_id: reference,
            order: Text(origin.order),
            replaces: replaces.map(Text),
            event: Text(origin.event),
            ordered_at: Rfc3339(Timestamp(origin.order.made_at_ms().saturating_mul(1000))),
            email,
            total: money(total.amount, total.currency),
            outstanding: money(outstanding, total.currency),
        }
    }
}

#[async_trait]
impl Restores for Service {
    async fn lost_payments(
        &self,
        cx: Context,
        cursor: Option<&str>,
    ) -> BackendResult<Read<Page<LostPayment>>> {
        if cursor.is_some_and(|cursor| !cursor.starts_with("pi_")) {
            return Err(bad_cursor());
        }
        let read = self
            .read(cx, &self.replicas.catalog, |catalog| catalog.backup_status().recovery)
            .await?;
        let Some(recovery) = read.value else {
            return Ok(read.map(|_| Page { items: Vec::new(), next: None }));
        };
        let found =
            tokio::time::timeout_at(cx.deadline.into(), self.lost_on_page(recovery.cut_at, cursor))
                .await;
        let Ok(Ok((_, Page { items, next }))) = found else { return Err(Failure::ProviderError) };
        Ok(read.map(|_| Page { items: items.into_iter().map(Lost::view).collect(), next }))
    }

    async fn activate(
        &self,
        WriteContext { cx, caller, .. }: WriteContext,
        incarnation: u64,
        waiver: Waiver,
        dry_run: bool,
    ) -> BackendResult<Written<()>> {
        let Read { value: recovery, revision, .. } = self
            .read(linearizable(cx), &self.replicas.catalog, |catalog| {
                let status = catalog.backup_status();
                status.recovery.filter(|one| status.is_standby() && one.incarnation == incarnation)
            })
            .await?;
        if let Some(recovery) = recovery {
            let detail = self.objections(&recovery, waiver, cx.deadline).await.join(". Also, ");
            if !detail.is_empty() {
                return refused(Rejection::WrongState { detail }, revision, false);
            }
        }
        if dry_run {
            return Ok(Written { value: (), revision, replayed: false });
        }

        let command = CatalogCommand::Audited(audited(
            cx,
            caller,
            CatalogCommand::BackupStatus(BackupCommand::Activate { incarnation }),
        ));
        let applied = self.write::<CatalogLedger>(cx, CATALOG, &command).await?;
        applied.check()?;
        Ok(applied.written(()))
    }
}

impl Service {
    /// Tries to settle all payments that the restore left open. It can be repeated after a failure
    /// without doing anything twice.
    ///
    /// # Errors
    /// When a group has no quorum, or the provider does not list its payments.
    pub(super) async fn settle_after_restore(&self, cut_at: Timestamp) -> Result<Settled, Failed> {
        for group in self.counts.all() {
            self.ask(linearizable(context_of_system()), group).position().await?;
        }

        let cx =
            Context { deadline: Instant::now() + GROUP_TIME, ..linearizable(context_of_system()) };
        let open = self.counts.event_groups().map(|group| self.ask(cx, group).reconcile_all());
        let open: u64 = try_join_all(open).await?.iter().map(|count| count.value).sum();
        if !self.payments.takes_payments() {
            if open > 0 {
                tracing::error!(open, "open payments need a payment provider");
            }
            return Ok(Settled::default());
        }

        let (listed, lost) = self.lost_since(cut_at).await?;
        let notices = stream::iter(lost.clone()).map(|lost| self.tell_buyer(lost));
        notices.buffer_unordered(CONCURRENCY).try_collect::<()>().await?;
        let returned = lost.iter().filter(|lost| lost.outstanding() > 0).count() as u64;
        let is_owed = !self.return_all(lost).await.is_empty();
        Ok(Settled { asked: open + listed, returned, is_owed })
    }

    /// The lost payments from `since` on that were made before the activation.
    pub(super) async fn owed_payments(
        &self,
        since: Timestamp,
        recovery: &Recovery,
    ) -> Result<Vec<Lost>, Failed> {
        if !self.payments.takes_payments() {
            return Err(Failed::fault("money is owed, but there is no payment provider"));
        }
        let (_, mut lost) = self.lost_since(since).await?;
        let until_ms = recovery.lost_until.as_millis() + CLOCKS_S * 1000;
        lost.retain(|lost| lost.0.origin.order.made_at_ms() <= until_ms);
        Ok(lost)
    }

    /// Runs a step of each attempt. The payment worker repeats those that fail.
    pub async fn reconcile_open(&self, attempts: Vec<OpenAttempt>) {
        let step = |open: OpenAttempt| async move {
            let work = self.reconcile(&open).map(Ok);
            let _ = self.run_item(Worker::AfterRestore, open.attempt.id, work).await;
        };
        stream::iter(attempts).for_each_concurrent(CONCURRENCY, step).await;
    }

    /// The number of payments since shortly before a time, and those of them that are lost.
    async fn lost_since(&self, since: Timestamp) -> Result<(u64, Vec<Lost>), NoResponse> {
        let mut listed = 0;
        let mut lost = Vec::new();
        let mut after = None;
        loop {
            let (count, page) = self.lost_on_page(since, after.as_deref()).await?;
            listed += count as u64;
            lost.extend(page.items);
            after = page.next;
            if after.is_none() {
                return Ok((listed, lost));
            }
        }
    }

    /// The same for one page of the provider's list.
    async fn lost_on_page(
        &self,
        since: Timestamp,
        after: Option<&str>,
    ) -> Result<(usize, Page<Lost>), NoResponse> {
        let since_s = (since.0 / 1_000_000).saturating_sub(CLOCKS_S);
        let listed = self.payments.list(since_s, after).await?;
        let all =
            try_join_all(listed.payments.into_iter().map(|payment| self.if_lost(payment))).await?;
        Ok((all.len(), Page { items: all.into_iter().flatten().collect(), next: listed.next }))
    }

    async fn if_lost(&self, payment: ProviderPayment) -> Result<Option<Lost>, NoResponse> {
        let is_captured = matches!(payment.status, ProviderStatus::Captured { .. });
        let is_lost = match self.known_attempt(payment.origin).await {
            Ok(None) => !matches!(payment.status, ProviderStatus::Declined { .. }),
            // It began before the cut, and has failed since. The payment worker returns the money
            // too.
            Ok(Some(known)) => {
                is_captured
                    && matches!(known.attempt.state, AttemptState::Failed | AttemptState::Voided)
            }
            // An event was settled before it was archived.
            Err(RetryReason::FileLost) => false,
            Err(_) => return Err(NoResponse),
        };
        Ok(is_lost.then_some(Lost(payment)))
    }

    /// Also mails a buyer who has her money back: an earlier restore may have been discarded
    /// between its refund and its e-mail.
    async fn tell_buyer(&self, lost: Lost) -> BackendResult<()> {
        let ProviderPayment { origin, status, total, email, .. } = lost.0;
        if let Some(email) = email.filter(|_| {
            matches!(status, ProviderStatus::Authorized { .. } | ProviderStatus::Captured { .. })
        }) {
            let order = LostOrder {
                id: origin.order,
                event: origin.event,
                total: total.amount,
                currency: total.currency,
            };
            let group = self.user_slot_group(new_id::slot_of_email(&email));
            let request = new_id::request(b"lost order", order.id.0, &[]);
            let command = AccountCommand::OrderLost { request, email, order };
            self.write::<AccountLedger>(context_of_system(), group, &command).await?;
        }
        Ok(())
    }

    /// Voids or refunds these payments. Returns those that are still owed.
    pub(super) async fn return_all(&self, all: Vec<Lost>) -> Vec<Lost> {
        let one = |lost: Lost| async move {
            let work = self.return_money(&lost);
            let is_owed =
                self.run_item(Worker::AfterRestore, &lost.0.reference, work).await.is_err();
            Vec::from_iter(is_owed.then_some(lost))
        };
        stream::iter(all).map(one).buffer_unordered(CONCURRENCY).concat().await
    }

    async fn return_money(&self, lost: &Lost) -> Result<(), Failed> {
        let amount = lost.outstanding();
        let ProviderPayment { origin, reference, status, total, .. } = &lost.0;
        if amount == 0
            && matches!(status, ProviderStatus::Cancelled | ProviderStatus::Captured { .. })
        {
            return Ok(());
        }
        if !self.end_at_provider(*origin, reference, total.currency).await? {
            return Err(Failed::fault(UNDECIDED));
        }
        tracing::warn!(
            attempt = %origin.attempt,
            order = %origin.order,
            reference,
            amount,
            "returned the payment of a lost order"
        );
        Ok(())
    }
}
