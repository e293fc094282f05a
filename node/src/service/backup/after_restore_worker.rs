//! Once a restored cluster is activated: settles payments on the leader of the catalog, then opens
//! sales. Stops when sales are open, and no money is owed.

use std::sync::Arc;

use boxoffice_cluster_config::groups::CATALOG;
use boxoffice_ledger::catalog::CatalogLedger;
use boxoffice_ledger::command::CatalogCommand;
use boxoffice_ledger::model::backup::{BackupCommand, Recovery, RecoveryState};
use boxoffice_ledger::time::Timestamp;

use super::after_restore::Settled;
use crate::service::Service;
use crate::service::base::items::Failed;
use crate::service::base::workers::{PAUSE, Worker, leads_catalog, write};

pub async fn run(service: Arc<Service>) {
    let mut is_logged = false;
    loop {
        tokio::time::sleep(PAUSE).await;
        let status = {
            let catalog = service.replicas.catalog.read();
            // Before the first entry is applied, it is unknown whether there was a restore.
            if catalog.at().0 == 0 {
                continue;
            }
            catalog.backup_status().clone()
        };
        let Some(recovery) = status.recovery else { return };
        match (recovery.state, status.owed_since) {
            (RecoveryState::Open, None) => return,
            (RecoveryState::Standby, _) if !std::mem::replace(&mut is_logged, true) => {
                tracing::warn!(
                    backup = %recovery.backup,
                    "restored cluster on standby until `boxoffice backup activate`"
                );
            }
            (RecoveryState::Reconciling, earlier) if leads_catalog(&service) => {
                let work = open_sales(&service, &recovery, earlier);
                let _ = service.run_item(Worker::AfterRestore, "the opening of sales", work).await;
            }
            (RecoveryState::Open, Some(since)) if leads_catalog(&service) => {
                let work = return_owed(&service, &recovery, since);
                let _ = service.run_item(Worker::AfterRestore, "the owed payments", work).await;
            }
            _ => {}
        }
    }
}

/// `earlier` is since when an earlier restore has left money owed.
async fn open_sales(
    service: &Service,
    recovery: &Recovery,
    earlier: Option<Timestamp>,
) -> Result<(), Failed> {
    let Settled { asked, returned, is_owed } =
        service.settle_after_restore(recovery.cut_at).await?;
    let owed_since = earlier.into_iter().chain(is_owed.then_some(recovery.cut_at)).min();
    record(service, &Recovery { asked, returned, ..*recovery }, owed_since).await?;
    tracing::warn!(asked, returned, is_owed, "payments reconciled, sales open");
    Ok(())
}

/// Retries the owed payments until all are returned, or another node leads.
async fn return_owed(
    service: &Service,
    recovery: &Recovery,
    since: Timestamp,
) -> Result<(), Failed> {
    let mut owed = service.owed_payments(since, recovery).await?;
    while leads_catalog(service) {
        owed = service.return_all(owed).await;
        if owed.is_empty() {
            return record(service, recovery, None).await;
        }
        tokio::time::sleep(PAUSE).await;
    }
    Ok(())
}

async fn record(
    service: &Service,
    &Recovery { incarnation, asked, returned, .. }: &Recovery,
    owed_since: Option<Timestamp>,
) -> Result<(), Failed> {
    let command = BackupCommand::Reconciled { incarnation, asked, returned, owed_since };
    write::<CatalogLedger>(service, CATALOG, &CatalogCommand::BackupStatus(command)).await?;
    Ok(())
}
