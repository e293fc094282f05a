//! Linearizable read points. Each group runs one round at a time. A round serves all reads that
//! were waiting when it started, and none that came later.

use std::sync::Arc;
use std::time::Duration;

use boxoffice_cluster_config::critical;
use boxoffice_cluster_config::request_tag::RequestTag;
use openraft::raft::linearizable_read::LinearizerOption;
use tokio::sync::oneshot;
use tokio::time::{Instant, timeout};

use super::core::GroupCore;
use super::readers::{ReadPoint, Reader};
use crate::error::ReadError;
use crate::proto::{self, reply, request};

/// Timeout of a round.
const ROUND_MAX: Duration = Duration::from_millis(1000);
/// How long a round waits for a leader to appear.
const LEADER_WAIT: Duration = Duration::from_millis(100);

/// Maximum number of requests that a round names to the leader.
pub const READERS_NAMED_MAX: usize = 64;

/// Returns an index. Once it is applied on this node, the state includes everything that was
/// acknowledged before this call.
pub async fn read_point(core: &Arc<GroupCore>, request: RequestTag) -> ReadPoint {
    let (sender, point) = oneshot::channel();
    let start = {
        let mut waiting = core.reads.0.lock();
        waiting.readers.push(Reader { request, point: sender });
        !std::mem::replace(&mut waiting.running, true)
    };
    if start {
        core.runtime.spawn(critical::task(rounds(core.clone())));
    }
    point.await.unwrap_or(Err(ReadError::ShuttingDown))
}

async fn rounds(core: Arc<GroupCore>) {
    loop {
        let readers = {
            let mut waiting = core.reads.0.lock();
            if waiting.readers.is_empty() {
                waiting.running = false;
                return;
            }
            std::mem::take(&mut waiting.readers)
        };
        let point = round(&core, &readers).await;
        for reader in readers {
            // The reader may have given up.
            let _ = reader.point.send(point);
        }
    }
}

async fn round(core: &Arc<GroupCore>, readers: &[Reader]) -> ReadPoint {
    if core.is_halted() {
        return Err(ReadError::Halted);
    }
    let mut leadership = core.watch_leadership();
    if leadership.borrow_and_update().leader.is_none() {
        // A leader may appear soon.
        let _ = timeout(LEADER_WAIT, leadership.changed()).await;
    }
    let known = core.leadership();
    match known.leader {
        _ if known.is_leader => confirm_leadership(core).await,
        Some(leader) if leader != core.node => ask_leader(core, leader.0, readers).await,
        _ => Err(ReadError::NoLeader),
    }
}

/// Confirms with a quorum that this node still leads.
async fn confirm_leadership(core: &Arc<GroupCore>) -> ReadPoint {
    let raft = core.raft().ok_or(ReadError::NoLeader)?;
    let option = LinearizerOption::new(Some(Duration::ZERO), true).with_wait_timeout(ROUND_MAX);
    match timeout(ROUND_MAX, raft.get_read_log_id(option)).await {
        Ok(Ok((point, _))) => Ok(point.index()),
        Ok(Err(_)) | Err(_) => Err(ReadError::NoLeader),
    }
}

async fn ask_leader(core: &Arc<GroupCore>, leader: u64, readers: &[Reader]) -> ReadPoint {
    let named = readers.iter().map(|reader| reader.request).filter(|request| !request.is_none());
    let requests = named.take(READERS_NAMED_MAX).flat_map(|request| request.halves()).collect();
    let body = request::Body::ReadIndex(proto::ReadIndex { requests });
    match core.call_leader(leader, body, ROUND_MAX).await {
        Ok(reply::Body::ReadPoint(point)) => Ok(point.index),
        Ok(_) | Err(_) => Err(ReadError::NoLeader),
    }
}

/// Waits until this node has applied `index`.
pub async fn wait_until_applied(
    core: &GroupCore,
    index: u64,
    deadline: Instant,
) -> Result<(), ReadError> {
    let Some(reached) = core.progress.subscribe_applied(index) else { return Ok(()) };
    if core.progress.halted().is_some() {
        return Err(ReadError::Halted);
    }
    if core.log.is_full() && core.group_log.state().last.is_none_or(|last| last.index < index) {
        // The entry is not on this node, and there is no room for it.
        return Err(ReadError::DiskFull);
    }
    match tokio::time::timeout_at(deadline, reached).await {
        Ok(Ok(())) => Ok(()),
        Ok(Err(_)) => Err(ReadError::Halted),
        Err(_) => Err(ReadError::Deadline),
    }
}
