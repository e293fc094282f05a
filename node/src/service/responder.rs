//! Responds to the queries of `base/queries.rs` from this node's replicas, for any node.
//! A response may use any area, so this is the only way from a lower layer to a higher one.

mod events;
mod forwarding;
mod groups;
mod house_export;
mod questions;
mod queues;
mod users;

use std::sync::{Arc, OnceLock};
use std::time::Duration;

use boxoffice_api::backend::Context;
use boxoffice_api::server::api::Api;
use boxoffice_cluster_config::ids::GroupId;
use boxoffice_ledger::model::members::MemberState;
use boxoffice_macros::async_trait;
use boxoffice_raft::peers::calls::{CallHandler, CallResponse};
use bytes::Bytes;

use super::Service;
use super::base::queries;
use super::cluster::readiness::of_replica;

/// The age of a replica, in milliseconds, above which a node lets the caller try the others first.
const READY_AGE_MS: u64 = 1_500;
/// How long a stopping node waits for its responses, and then for the last one to be sent.
const DRAIN_TIME: (Duration, Duration) = (Duration::from_secs(8), Duration::from_millis(50));

/// This node's part in the calls between shards.
#[derive(Default)]
pub struct State {
    /// The HTTP API, which responds to forwarded requests. It is set during the start.
    pub api: OnceLock<Api>,
    /// Each query holds a read lock while it runs, so that a stopping node can wait for them all.
    running: tokio::sync::RwLock<()>,
}

/// A query that has reached a replica of its group.
#[derive(Clone, Copy)]
pub struct Local<'a> {
    pub service: &'a Service,
    pub cx: Context,
    pub group: GroupId,
}

impl Service {
    /// Waits for the responses to other shards. Call it once this node is stopping, and so
    /// accepts no more calls.
    pub async fn finish_responses(&self) {
        let _ = tokio::time::timeout(DRAIN_TIME.0, self.responder.running.write()).await;
        tokio::time::sleep(DRAIN_TIME.1).await;
    }
}

#[async_trait]
impl CallHandler for Service {
    /// A node that is joining may lack data, and one that is removed may stop getting it. One that
    /// is drained is the last choice.
    fn accepts(&self, group: GroupId, insists: bool) -> bool {
        let Some(handle) = self.groups.get(&group).filter(|_| !self.raft.is_stopping()) else {
            return false;
        };
        let is_in_cluster = match self.replicas.catalog.read().members().get(self.node.0) {
            Some(member) => {
                member.state == MemberState::Active
                    || (member.state == MemberState::Draining && insists)
            }
            None => self.cluster.is_founder(),
        };
        is_in_cluster
            && ((handle.age_ms() <= READY_AGE_MS && !handle.is_halted())
                || (insists && of_replica(&handle.status()).is_ok()))
    }

    async fn respond(self: Arc<Self>, group: GroupId, request: Bytes) -> CallResponse {
        let _running = self.responder.running.read().await;
        queries::respond(&self, group, &request).await
    }
}
