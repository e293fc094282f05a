//! Which node has the data that a request is about, and the way there.

use std::io;

use boxoffice_ledger::ids::{EventId, Slot, UserId};
use boxoffice_macros::async_trait;
use bytes::Bytes;
use futures::stream::BoxStream;

use super::{BackendResult, Context};

/// What selects the group that serves a request.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Owner {
    Event(EventId),
    /// The events in a slot. An order and a ticket have the slot of their event.
    EventSlot(Slot),
    User(UserId),
    Group(u32),
}

/// The names and values of HTTP headers.
pub type Headers = Vec<(String, Vec<u8>)>;

/// An HTTP request on its way to another node.
#[derive(Clone, Debug)]
pub struct ForwardedRequest {
    pub method: String,
    /// The path with its query.
    pub target: String,
    pub headers: Headers,
    pub body: Vec<u8>,
}

/// The response to a [`ForwardedRequest`].
pub struct ForwardedResponse {
    pub status: u16,
    pub headers: Headers,
    /// The whole body, unless it is a stream.
    pub body: Vec<u8>,
    pub stream: Option<BoxStream<'static, io::Result<Bytes>>>,
}

#[async_trait]
pub trait Shards: Send + Sync + 'static {
    /// Whether this node has the owner's group, or the cluster has no such group. If not, the calls
    /// behind a route with this owner fail with [`Failure::Misrouted`](super::Failure). All other
    /// calls work on every node.
    fn holds(&self, owner: Owner) -> bool;

    /// Whether that is true of every owner, as on a data node of a cluster with one shard.
    fn holds_all(&self) -> bool;

    /// Lets a replica of the owner's group respond to a request from the context's address.
    ///
    /// # Errors
    /// `NoQuorum` if no replica has executed it, and `Unknown` if one may have executed a request
    /// that is not a GET.
    async fn forward(
        &self,
        cx: Context,
        owner: Owner,
        request: ForwardedRequest,
    ) -> BackendResult<ForwardedResponse>;
}
