//! Once a restored cluster is activated: settles payments on the leader of the catalog, then opens
//! sales. Stops when sales are open.

use std::sync::Arc;
use std::time::Duration;

use boxoffice_cluster_config::groups::CATALOG;
use boxoffice_ledger::catalog::CatalogLedger;
use boxoffice_ledger::command::CatalogCommand;
use boxoffice_ledger::model::backup::{BackupCommand, RecoveryState};

use crate::service::Service;
use crate::service::workers::{PAUSE, leads_catalog, write};

/// Pause after a failure.
const RETRY: Duration = Duration::from_secs(5);

pub async fn run(service: Arc<Service>) {
    let mut is_logged = false;
    loop {
        tokio::time::sleep(PAUSE).await;
        let recovery = {
            let catalog = service.replicas.catalog.read();
            // Before the first entry is applied, it is unknown whether there was a restore.
            if catalog.at().0 == 0 {
                continue;
            }
            match catalog
                .backup_status()
                .recovery
                .filter(|recovery| recovery.state != RecoveryState::Open)
            {
                Some(recovery) => recovery,
                None => return,
            }
        };
        if recovery.state == RecoveryState::Standby {
            if !std::mem::replace(&mut is_logged, true) {
                tracing::warn!(
                    backup = %recovery.backup,
                    "restored cluster on standby until `boxoffice backup activate`"
                );
            }
            continue;
        }
        if !leads_catalog(&service) {
            continue;
        }
        tracing::warn!(
            backup = %recovery.backup,
            "restored cluster activated, sales closed until payments are reconciled"
        );
        match service.settle_after_restore(&recovery).await {
            Ok(settled) => {
                let command = BackupCommand::Reconciled {
                    incarnation: recovery.incarnation,
                    asked: settled.asked,
                    returned: settled.returned,
                };
                if write::<CatalogLedger>(&service, CATALOG, &CatalogCommand::BackupStatus(command))
                    .await
                    .is_ok()
                {
                    tracing::warn!(
                        asked = settled.asked,
                        returned = settled.returned,
                        "payments reconciled, sales open"
                    );
                }
            }
            Err(why) => {
                tracing::error!(why, "payments not reconciled yet, sales stay closed");
                tokio::time::sleep(RETRY).await;
            }
        }
    }
}
