//! Proposals that only the leader of one term can make. A worker uses them to report what it has
//! done outside the log, because the next leader may have undone that.

use bytes::Bytes;
use openraft::errors::ClientWriteError;
use openraft::impls::leader_id_adv::LeaderId;
use tokio::sync::oneshot;
use tokio::time::{Instant, timeout_at};

use super::Group;
use super::batcher::{may_stamp, stamped};
use crate::error::ProposeError;
use crate::types::{Callback, WriteResult};

impl Group {
    /// Executes commands as one entry, which precedes all entries of later leaders. Nothing is
    /// forwarded.
    ///
    /// # Errors
    /// `NoLeader` unless this node leads in `term`. All but `Unknown` are definite.
    pub async fn propose_in_term(
        &self,
        term: u64,
        commands: Vec<Bytes>,
        deadline: Instant,
    ) -> Result<(), ProposeError> {
        let core = &self.core;
        let raft = core.raft().filter(|_| may_stamp(core)).ok_or(ProposeError::NoLeader)?;
        if !(core.log.writable() && core.has_room()) {
            return Err(ProposeError::DiskFull);
        }

        let (sender, result) = oneshot::channel::<WriteResult>();
        raft.write(stamped(core, core.time.now_us(), commands))
            .with_leader(LeaderId { term, node_id: core.node.0 })
            .responder(Callback::new(move |result| _ = sender.send(result)))
            .await
            .map_err(|_stopped| ProposeError::ShuttingDown)?;
        match timeout_at(deadline, result).await {
            Ok(Ok(Ok(_))) => Ok(()),
            Ok(Ok(Err(ClientWriteError::ForwardToLeader(_)))) => Err(ProposeError::NoLeader),
            _ => Err(ProposeError::Unknown),
        }
    }
}
