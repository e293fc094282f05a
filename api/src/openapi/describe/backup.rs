//! Backups.

use crate::backend::{BackupStatus, BackupView};
use crate::openapi::operation::{Operation, get, post};
use crate::openapi::schemas::answer;

pub fn operations() -> Vec<Operation> {
    vec![
        post("/backup", "askBackup", "Request a full backup")
            .says("The node that leads the catalog makes the backup. If a requested backup is not complete yet, the response is that one.")
            .gives(202, "The backup. Poll it until its state is `done` or `failed`.", answer::<BackupView>)
            .written()
            .located(),
        get("/backup", "getBackups", "Retrieve the status of backups")
            .says("Target, schedule, the last successful backup and the next one. After a restore, also whether sales are open again.")
            .gives(200, "The status.", answer::<BackupStatus>)
            .read(),
        get("/backup/{id}", "getBackup", "Retrieve a backup")
            .says(
                "Finds requested backups, the last successful one, and the last one if it failed. `boxoffice backup list` lists all \
                 backups at the target.",
            )
            .gives(200, "The backup.", answer::<BackupView>)
            .read(),
    ]
}
