//! Settles payments after a restore: asks the payment provider about each one that is open in the restored state, and about each one made
//! after the cut. Payments that the restored state does not have are voided or refunded. Nothing is sold until this is complete.

use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

use boxoffice_api::backend::{BackendResult, Context, Failure};
use boxoffice_ledger::model::backup::Recovery;
use boxoffice_ledger::model::orders::OpenAttempt;
use futures::future::join_all;
use futures::{StreamExt, TryStreamExt, stream};

use crate::payments::{NoResponse, ProviderPayment, ProviderStatus};
use crate::service::payments::provider_reports::RetryReason;
use crate::service::payments::reconcile::StepOutcome;
use crate::service::{Service, context_of_system, linearizable};

/// Concurrent calls to the provider, for each group.
const CONCURRENCY: usize = 32;
/// How long a group may take for its open payments.
const GROUP_TIME: Duration = Duration::from_secs(300);
/// How far the provider's clock may be behind ours, in seconds.
const CLOCKS_S: u64 = 300;

/// Whether this node may sell. Once true, this never changes: after its recovery a cluster stays open.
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

impl Service {
    /// Fails while payments are being settled after a restore.
    pub fn check_open(&self) -> BackendResult<()> {
        if self.backup.selling.0.load(Ordering::Relaxed) {
            return Ok(());
        }
        let catalog = self.replicas.catalog.read();
        if !catalog.backup_status().is_open() {
            return Err(Failure::Restoring);
        }
        if catalog.at().0 == 0 {
            // An empty catalog does not know of a restore yet. It has no events to sell either, so do not remember this result.
            return Ok(());
        }
        self.backup.selling.0.store(true, Ordering::Relaxed);
        Ok(())
    }

    /// Settles all payments that the restore left open. It can be repeated after a failure without doing anything twice.
    ///
    /// # Errors
    /// What did not respond, as text.
    pub(super) async fn settle_after_restore(&self, recovery: &Recovery) -> Result<Settled, &'static str> {
        for group in self.counts.all() {
            self.ask(linearizable(context_of_system()), group).position().await.map_err(|_| "a group has no quorum")?;
        }
        let (cx, mut asked) = (Context { deadline: Instant::now() + GROUP_TIME, ..linearizable(context_of_system()) }, 0);
        for open in join_all(self.counts.event_groups().map(|group| self.ask(cx, group).reconcile_all())).await {
            let open = open.map_err(|_| "a group has no quorum")?.value;
            asked += open.ok_or("the payment provider does not respond to queries about open payments")?;
        }
        if !self.payments.takes_payments() {
            if asked > 0 {
                tracing::error!(open = asked, "open payments need a payment provider");
            }
            return Ok(Settled::default());
        }
        let since_s = (recovery.cut_at.0 / 1_000_000).saturating_sub(CLOCKS_S);
        let later = self.payments.created_since(since_s).await.map_err(|NoResponse| "the payment provider does not list its payments")?;
        let mut settled = Settled { asked: asked + later.len() as u64, returned: 0 };
        let ended: Vec<bool> = stream::iter(later.into_iter().map(|payment| self.return_if_unknown(payment)))
            .buffer_unordered(CONCURRENCY)
            .try_collect()
            .await
            .map_err(|NoResponse| "the payment provider does not respond to queries about payments after the restored time")?;
        settled.returned = ended.into_iter().filter(|returned| *returned).count() as u64;
        Ok(settled)
    }

    pub async fn reconcile_open(&self, attempts: Vec<OpenAttempt>) -> Result<(), NoResponse> {
        let responded = |step: StepOutcome| if step == StepOutcome::NoResponse { Err(NoResponse) } else { Ok(()) };
        let attempts = stream::iter(attempts.into_iter().map(|open| async move { responded(self.reconcile(&open).await) }));
        attempts.buffer_unordered(CONCURRENCY).try_collect().await
    }

    /// Voids or refunds a payment, if the restored state does not have it. Returns whether there was any money to return.
    async fn return_if_unknown(&self, payment: ProviderPayment) -> Result<bool, NoResponse> {
        let ProviderPayment { origin, reference, status, total, .. } = payment;
        match self.known_attempt(origin).await {
            Ok(None) => {}
            // The payment worker handles a known payment. An event was settled before it was archived.
            Ok(Some(_)) | Err(RetryReason::FileLost) => return Ok(false),
            Err(_) => return Err(NoResponse),
        }
        match status {
            ProviderStatus::Cancelled | ProviderStatus::Declined { .. } => return Ok(false),
            ProviderStatus::Captured { amount, refunded } if refunded >= amount => return Ok(false),
            _ => {}
        }
        if !self.end_at_provider(origin, &reference, total.currency).await? {
            return Err(NoResponse);
        }
        let (attempt, order, amount) = (origin.attempt, origin.order, total.amount);
        let how = if matches!(status, ProviderStatus::Captured { .. }) { "refunded" } else { "voided" };
        tracing::warn!(%attempt, %order, reference, amount, how, "refunded a payment made after the backup");
        Ok(true)
    }
}
