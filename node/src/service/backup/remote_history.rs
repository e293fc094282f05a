//! Reads a group's snapshot and log from another node, for a backup.

use std::io;
use std::ops::Range;
use std::sync::Arc;
use std::time::Duration;

use boxoffice_api::backend::{Context, Failure, Freshness, Revision};
use boxoffice_cluster_config::ids::GroupId;
use boxoffice_macros::async_trait;
use boxoffice_raft::log::Entry;
use boxoffice_raft::time::stamp::Stamp;
use prost::Message;

use crate::backup::chain::{Snapshot, Source};
use crate::service::Service;
use crate::service::base::ask::Ask;
use crate::service::base::context::context_of_system;
use crate::service::base::replies::{SnapshotHead, WireEntry};
use crate::service::base::wire::{Streamed, blocking_messages};

/// The history of a group on another node, up to a revision.
pub struct RemoteHistory {
    pub service: Arc<Service>,
    pub end: Revision,
}

impl RemoteHistory {
    fn ask(&self, extra_time: Duration) -> Ask<'_> {
        let mut cx = Context { freshness: Freshness::AtLeast(self.end), ..context_of_system() };
        cx.deadline += extra_time;
        self.service.ask_history(cx, GroupId(self.end.group))
    }

    fn error(&self, failure: &Failure) -> io::Error {
        io::Error::other(format!(
            "no replica of g{} sends its history: {failure:?}",
            self.end.group
        ))
    }
}

#[async_trait]
impl Source for RemoteHistory {
    async fn snapshot(&self) -> io::Result<Option<Snapshot>> {
        // The replica may take a minute to write it.
        let ask = self.ask(Duration::from_secs(60));
        let Streamed { head, more } =
            ask.snapshot().await.map_err(|failure| self.error(&failure))?;
        let Some(SnapshotHead { index, incarnation, digest, stamp }) = head else {
            return Ok(None);
        };
        let stamp = Stamp::decode(&stamp[..]).map_err(io::Error::other)?;
        let frames = Box::new(blocking_messages(more));
        Ok(Some(Snapshot {
            index,
            incarnation,
            digest: u128::from_le_bytes(digest),
            stamp,
            frames,
        }))
    }

    async fn log(&self, range: Range<u64>, bytes_max: usize) -> io::Result<Vec<Entry>> {
        let read = self
            .ask(Duration::ZERO)
            .entries(range.start, range.end, bytes_max)
            .await
            .map_err(|failure| self.error(&failure))?;
        let purged = || {
            io::Error::new(
                io::ErrorKind::NotFound,
                format!("entry {} of g{} is no longer in the log", range.start, self.end.group),
            )
        };
        let entry =
            |WireEntry { id, payload }| Entry { id: id.into(), payload: Vec::from(payload).into() };
        Ok(read.value.ok_or_else(purged)?.into_iter().map(entry).collect())
    }
}
