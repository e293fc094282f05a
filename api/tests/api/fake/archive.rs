//! The fake's archive: one event, whose file is missing.

use boxoffice_api::backend::{ArchiveAdmin, ArchiveCheck, ArchiveStatus, ArchivedEvent, BackendResult, Context, MissingFile, Written};
use boxoffice_api::wire::Text;
use boxoffice_ledger::ids::EventId;
use boxoffice_macros::async_trait;

use super::{Fake, event_id};

fn missing() -> Vec<MissingFile> {
    vec![MissingFile { event: Text(event_id()), file: "arc_1".into(), needed: true }]
}

#[async_trait]
impl ArchiveAdmin for Fake {
    async fn archive_status(&self, _: Context) -> BackendResult<ArchiveStatus> {
        Ok(ArchiveStatus { archived: 1, files: 1, missing_count: 1, missing: missing(), ..ArchiveStatus::default() })
    }

    async fn archive_now(&self, _: Context, event: EventId) -> BackendResult<Written<ArchivedEvent>> {
        self.enter("archive_now")?;
        self.written(ArchivedEvent { event: Text(event), archived: true, file: Some("arc_1".into()) })
    }

    async fn recall_now(&self, _: Context, event: EventId) -> BackendResult<Written<ArchivedEvent>> {
        self.enter("recall_now")?;
        self.written(ArchivedEvent { event: Text(event), archived: false, file: None })
    }

    async fn check_archive(&self, _: bool, _: Option<EventId>) -> BackendResult<ArchiveCheck> {
        self.enter("check_archive")?;
        Ok(ArchiveCheck { files: 1, missing: missing(), ..ArchiveCheck::default() })
    }
}
