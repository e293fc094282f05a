//! Readers that wait for a linearizable read point.

use boxoffice_cluster_config::request_tag::RequestTag;
use parking_lot::Mutex;
use tokio::sync::oneshot;

use crate::error::ReadError;

/// The index that a linearizable read has to wait for, or why there is none.
pub type ReadPoint = Result<u64, ReadError>;

/// The waiting reads of one group.
#[derive(Default)]
pub struct ReadRounds(pub Mutex<WaitingReaders>);

/// Readers that wait for the next round.
#[derive(Default)]
pub struct WaitingReaders {
    pub readers: Vec<Reader>,
    /// Whether a round is running.
    pub running: bool,
}

pub struct Reader {
    pub request: RequestTag,
    pub point: oneshot::Sender<ReadPoint>,
}
