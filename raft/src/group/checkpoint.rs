//! The checkpoint of a clean stop: a snapshot of a group's final state, so that the next build has
//! no entries to replay under its own rules. As in TigerBeetle's `docs/internals/upgrades.md`.
//!
//! It is taken after the group's core has stopped, because peers send entries until then.

use std::io;

use parking_lot::Mutex;
use tokio::sync::oneshot;
use tokio::time::{Instant, timeout_at};

use super::adapter::GroupContext;
use crate::blocking::blocking;
use crate::proto::SnapshotHead;
use crate::state_machine::Frozen;

/// A group whose last snapshot is larger keeps its log. Its checkpoint would miss the deadline,
/// and delay those of the other groups.
const BYTES_MAX: u64 = 256 << 20;

/// The state of a group after the last entry that it has applied.
pub struct FinalState {
    pub head: SnapshotHead,
    pub frozen: Box<dyn Frozen>,
}

/// Where a state machine leaves its final state when openraft drops it.
#[derive(Default)]
pub struct Handover(Mutex<Option<oneshot::Sender<FinalState>>>);

impl Handover {
    /// Call it before the core is stopped.
    pub fn request(&self) -> oneshot::Receiver<FinalState> {
        let (sender, receiver) = oneshot::channel();
        *self.0.lock() = Some(sender);
        receiver
    }

    /// The receiver of the final state, if a checkpoint was requested.
    pub fn take(&self) -> Option<oneshot::Sender<FinalState>> {
        self.0.lock().take()
    }
}

/// Writes the checkpoint. If that fails or misses the deadline, the log still has every entry.
pub async fn write(
    context: &GroupContext,
    state: oneshot::Receiver<FinalState>,
    deadline: Instant,
) {
    let store = context.snapshots.clone();
    let writing = async move {
        // A group that has halted, or has no entry yet, hands nothing over.
        let Ok(FinalState { head, frozen }) = state.await else { return Ok(()) };
        if store.newest().is_some_and(|newest| newest.bytes > BYTES_MAX) {
            return Err(io::Error::other("the group is too large"));
        }
        let mut frozen = UntilDeadline { frozen, deadline: deadline.into_std() };
        blocking(context.inline, move || store.create_checkpoint(head, &mut frozen).map(drop)).await
    };
    let written = timeout_at(deadline, writing).await.unwrap_or_else(|_elapsed| Err(too_late()));
    if let Err(reason) = written {
        tracing::info!(group = %context.group, %reason, "no checkpoint, the log is kept");
    }
}

/// Stops writing at the deadline, so that the incomplete file is deleted.
struct UntilDeadline {
    frozen: Box<dyn Frozen>,
    deadline: std::time::Instant,
}

impl Frozen for UntilDeadline {
    fn write(&mut self, sink: &mut dyn FnMut(&[u8]) -> io::Result<()>) -> io::Result<()> {
        let deadline = self.deadline;
        self.frozen.write(&mut |frame| {
            if std::time::Instant::now() < deadline { sink(frame) } else { Err(too_late()) }
        })
    }
}

fn too_late() -> io::Error {
    io::Error::new(io::ErrorKind::TimedOut, "the time for the stop is over")
}
