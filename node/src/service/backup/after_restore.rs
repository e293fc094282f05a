//! From a restore to open sales. On standby, operators see the payments whose orders are lost. Once
//! they activate the cluster, it tells those buyers, voids or refunds their payments, and settles
//! the ones that were open at the cut. Nothing is sold until this is complete.

use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

use boxoffice_api::backend::{
    BackendResult, Context, Failure, LostPayment, Page, Read, Restores, WriteContext, Written,
};
use boxoffice_api::wire::{Rfc3339, Text, money};
use boxoffice_cluster_config::groups::CATALOG;
use boxoffice_ledger::accounts::AccountLedger;
use boxoffice_ledger::catalog::CatalogLedger;
use boxoffice_ledger::command::{AccountCommand, CatalogCommand};
use boxoffice_ledger::model::backup::{BackupCommand, LostOrder, Recovery};
use boxoffice_ledger::model::orders::OpenAttempt;
use boxoffice_ledger::outcome::CatalogOutcome;
use boxoffice_ledger::states::AttemptState;
use boxoffice_ledger::time::Timestamp;
use boxoffice_macros::async_trait;
use futures::future::{join_all, try_join_all};
use futures::{StreamExt, TryStreamExt, stream};

use crate::new_id;
use crate::payments::{NoResponse, ProviderPayment, ProviderStatus};
use crate::service::catalog::events::bad_cursor;
use crate::service::payments::provider_reports::RetryReason;
use crate::service::payments::reconcile::StepOutcome;
use crate::service::{Service, audited, context_of_system, linearizable, refused};

/// Concurrent calls to the provider, for each group.
const CONCURRENCY: usize = 32;
/// How long a group may take for its open payments.
const GROUP_TIME: Duration = Duration::from_secs(300);
/// How far the provider's clock may be behind ours, in seconds.
const CLOCKS_S: u64 = 300;

/// Whether this node may sell. Once true, this never changes: after its recovery a cluster stays
/// open.
#[derive(Default)]
pub(super) struct Selling(AtomicBool);

/// The result of settling payments.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Settled {
    /// Payments that were checked.
    pub asked: u64,
    /// Those that were voided or refunded.
    pub returned: u64,
}

/// A payment for which the restored state has no tickets.
struct Lost(ProviderPayment);

impl Lost {
    /// What the provider still reserves or keeps, in minor units.
    fn outstanding(&self) -> u64 {
        match self.0.status {
            ProviderStatus::Authorized { amount, .. } => amount,
            ProviderStatus::Captured { amount, refunded } => amount.saturating_sub(refunded),
            _ => 0,
        }
    }

    fn view(self) -> LostPayment {
        let outstanding = self.outstanding();
        let ProviderPayment { origin, reference, total, email, .. } = self.0;
        LostPayment {
            provider_id: reference,
            order: Text(origin.order),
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
            tokio::time::timeout_at(cx.deadline.into(), self.lost_on_page(&recovery, cursor)).await;
        let Ok(Ok((_, Page { items, next }))) = found else { return Err(Failure::ProviderError) };
        Ok(read.map(|_| Page { items: items.into_iter().map(Lost::view).collect(), next }))
    }

    async fn activate(
        &self,
        WriteContext { cx, caller, .. }: WriteContext,
        incarnation: u64,
    ) -> BackendResult<Written<()>> {
        let command = CatalogCommand::Audited(audited(
            cx,
            caller,
            CatalogCommand::BackupStatus(BackupCommand::Activate { incarnation }),
        ));
        let applied = self.write::<CatalogLedger>(cx, CATALOG, &command).await?;
        match applied.outcome {
            CatalogOutcome::Rejected(rejection) => {
                refused(rejection, applied.revision, applied.replayed)
            }
            _ => Ok(applied.written(())),
        }
    }
}

impl Service {
    /// Fails after a restore, until the cluster is activated and its payments are settled.
    pub fn check_open(&self) -> BackendResult<()> {
        if self.backup.selling.0.load(Ordering::Relaxed) {
            return Ok(());
        }
        let catalog = self.replicas.catalog.read();
        if !catalog.backup_status().is_open() {
            return Err(Failure::Restoring);
        }
        if catalog.at().0 == 0 {
            // An empty catalog does not know of a restore yet. It has no events to sell either, so
            // do not remember this result.
            return Ok(());
        }
        self.backup.selling.0.store(true, Ordering::Relaxed);
        Ok(())
    }

    /// Settles all payments that the restore left open. It can be repeated after a failure without
    /// doing anything twice.
    ///
    /// # Errors
    /// What did not respond, as text.
    pub(super) async fn settle_after_restore(
        &self,
        recovery: &Recovery,
    ) -> Result<Settled, &'static str> {
        for group in self.counts.all() {
            self.ask(linearizable(context_of_system()), group)
                .position()
                .await
                .map_err(|_| "a group has no quorum")?;
        }

        let cx =
            Context { deadline: Instant::now() + GROUP_TIME, ..linearizable(context_of_system()) };
        let mut asked = 0;
        for open in
            join_all(self.counts.event_groups().map(|group| self.ask(cx, group).reconcile_all()))
                .await
        {
            let open = open.map_err(|_| "a group has no quorum")?.value;
            asked +=
                open.ok_or("the payment provider does not respond to queries about open payments")?;
        }
        if !self.payments.takes_payments() {
            if asked > 0 {
                tracing::error!(open = asked, "open payments need a payment provider");
            }
            return Ok(Settled::default());
        }

        let mut settled = Settled { asked, returned: 0 };
        let mut after = None;
        loop {
            let found = self.lost_on_page(recovery, after.as_deref()).await;
            let (count, page) =
                found.map_err(|NoResponse| "the payment provider does not list its payments")?;
            settled.asked += count as u64;
            settled.returned +=
                page.items.iter().filter(|lost| lost.outstanding() > 0).count() as u64;
            let returns = stream::iter(page.items.into_iter().map(|lost| self.return_money(lost)))
                .buffer_unordered(CONCURRENCY);
            returns
                .try_collect::<()>()
                .await
                .map_err(|NoResponse| "the payments of lost orders cannot be returned")?;
            after = page.next;
            if after.is_none() {
                return Ok(settled);
            }
        }
    }

    pub async fn reconcile_open(&self, attempts: Vec<OpenAttempt>) -> Result<(), NoResponse> {
        let responded = |step: StepOutcome| {
            if step == StepOutcome::NoResponse { Err(NoResponse) } else { Ok(()) }
        };
        let attempts = stream::iter(
            attempts.into_iter().map(|open| async move { responded(self.reconcile(&open).await) }),
        );
        attempts.buffer_unordered(CONCURRENCY).try_collect().await
    }

    /// Reads a page of the payments since shortly before the cut. Returns their number, and those
    /// that are lost.
    async fn lost_on_page(
        &self,
        recovery: &Recovery,
        after: Option<&str>,
    ) -> Result<(usize, Page<Lost>), NoResponse> {
        let listed = self
            .payments
            .list((recovery.cut_at.0 / 1_000_000).saturating_sub(CLOCKS_S), after)
            .await?;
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
    async fn return_money(&self, lost: Lost) -> Result<(), NoResponse> {
        let amount = lost.outstanding();
        let ProviderPayment { origin, reference, status, total, email, .. } = lost.0;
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
            self.write::<AccountLedger>(context_of_system(), group, &command)
                .await
                .map_err(|_| NoResponse)?;
        }
        if amount == 0
            && matches!(status, ProviderStatus::Cancelled | ProviderStatus::Captured { .. })
        {
            return Ok(());
        }
        if !self.end_at_provider(origin, &reference, total.currency).await? {
            return Err(NoResponse);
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
