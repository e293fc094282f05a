//! Transfers leadership. A leader cannot take a transfer back, and the new one answers only when it
//! has applied everything. So the target is examined first, while writes go on.

use std::time::Duration;

use boxoffice_cluster_config::ids::NodeId;
use openraft::async_runtime::WatchReceiver;
use tokio::time::{Instant, sleep, timeout};

use super::Group;
use crate::error::TransferError;

/// A target has applied nearly everything if it lacks at most this many entries. Under load, a few
/// are always in flight.
const BEHIND_MAX: u64 = 16;
/// How long a transfer waits for that, in addition to two round trips.
const CATCH_UP_MAX: Duration = Duration::from_millis(500);
/// How much longer than a quorum the target may take to store the last entries. Writes wait
/// meanwhile.
const HOLD_MAX: Duration = Duration::from_millis(50);
const TAKE_OVER_MAX: Duration = Duration::from_secs(2);
const POLL_INTERVAL: Duration = Duration::from_millis(2);

impl Group {
    /// Transfers leadership to a follower that has applied nearly everything.
    ///
    /// # Errors
    /// `TargetBehind` if the target does not catch up: this node stays the leader. `Deadline` if
    /// the target was asked but does not take over: an election follows.
    pub async fn transfer_leader(&self, to: NodeId) -> Result<(), TransferError> {
        let core = &self.core;
        let raft = core.raft().ok_or(TransferError::NotRunning)?;
        if !core.leadership().is_leader {
            return Err(TransferError::NotLeader);
        }
        if to == core.node {
            return Ok(());
        }
        let catch_up_max = CATCH_UP_MAX + 2 * core.peers.round_trip(to.0);
        // Only a new response shows that the target is alive.
        core.followers_applied.lock().remove(&to.0);
        raft.trigger().heartbeat().await.map_err(|_stopped| TransferError::NotRunning)?;
        let applied = || core.followers_applied.lock().get(&to.0).copied();
        wait_for(catch_up_max, || {
            applied().is_some_and(|applied| self.applied().saturating_sub(applied) <= BEHIND_MAX)
        })
        .await?;

        core.queue.hold(Instant::now() + catch_up_max + HOLD_MAX);
        let metrics = raft.metrics();
        let mut leadership = core.watch_leadership();
        let is_committed = || {
            let metrics = metrics.borrow_watched();
            metrics.local_committed.as_ref().map(|committed| committed.index)
                == metrics.last_log_index
        };
        let is_stored = || {
            let metrics = metrics.borrow_watched();
            let matched = metrics
                .replication
                .as_ref()
                .and_then(|replication| replication.get(&to.0)?.as_ref());
            matched.map(|matched| matched.index) == metrics.last_log_index
        };
        let transfer = async {
            wait_for(catch_up_max, || is_committed() || is_stored()).await?;
            wait_for(HOLD_MAX, is_stored).await?;
            raft.trigger()
                .transfer_leader(to.0)
                .await
                .map_err(|_stopped| TransferError::NotRunning)?;
            match timeout(TAKE_OVER_MAX, leadership.wait_for(|now| now.leader == Some(to))).await {
                Ok(Ok(_)) => Ok(()),
                Ok(Err(_)) | Err(_) => Err(TransferError::Deadline),
            }
        };
        let result = transfer.await;
        core.queue.release();
        result
    }
}

async fn wait_for(time: Duration, condition: impl Fn() -> bool) -> Result<(), TransferError> {
    let deadline = Instant::now() + time;
    while !condition() {
        if Instant::now() >= deadline {
            return Err(TransferError::TargetBehind);
        }
        sleep(POLL_INTERVAL).await;
    }
    Ok(())
}
