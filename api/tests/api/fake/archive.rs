//! The fake has no archive.

use boxoffice_macros::async_trait;

use super::*;

#[async_trait]
impl ArchiveAdmin for Fake {
    async fn archive_status(&self, _: Context) -> BackendResult<ArchiveStatus> {
        self.stub()
    }

    async fn archive_now(&self, _: Context, _: EventId) -> BackendResult<Written<ArchivedEvent>> {
        self.stub()
    }

    async fn recall_now(&self, _: Context, _: EventId) -> BackendResult<Written<ArchivedEvent>> {
        self.stub()
    }

    async fn check_archive(&self, _: bool, _: Option<EventId>) -> BackendResult<ArchiveCheck> {
        self.stub()
    }
}
