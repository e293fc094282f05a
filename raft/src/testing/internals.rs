//! Private parts of this crate that `raft/tests/nodes` needs. As unit tests, those would make rustc
//! generate the code of the whole crate a second time.

use std::sync::Arc;

pub use crate::codec::encode_batch;
pub use crate::disk::files::log_dir;
use crate::group::Group;
pub use crate::group::adapter::{Adapter, GroupContext};
use crate::group::core::GroupCore;
pub use crate::group::log_store::LogStore;
pub use crate::group::progress::{Progress, SnapshotEvery};
pub use crate::group::queue::Proposal;
pub use crate::node::balance::successors;
pub use crate::peers::refusals::Refusals;
pub use crate::runtime::CriticalTokio;
pub use crate::snapshot::store::Store;
pub use crate::storage::identity::{Founding, Identity};
pub use crate::transport::{GrpcPeers, PeerAcceptor, Security, serve};
pub use crate::types::{Config, Membership};

/// The messages between peers.
pub mod proto {
    pub use crate::proto::*;
}

/// The state behind a group's handle.
pub fn core_of(group: &Group) -> Arc<GroupCore> {
    group.core.clone()
}
