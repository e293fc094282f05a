//! The encoding of queries and their answers: CBOR, derived from their types.
//!
//! A query is its number, the caller's context and its arguments. An answer is a value or a
//! failure. A node refuses a query that it cannot decode. So after the first release, a new query
//! needs a new feature level, like a new command.

use std::io;
use std::time::{Duration, Instant};

use boxoffice_api::backend::{BackendResult, Context, Failure, Freshness, Read, Revision};
use boxoffice_api::bugs;
use boxoffice_cluster_config::request_tag::RequestTag;
use boxoffice_ledger::feature_level::FeatureLevel;
use boxoffice_ledger::outcome::Rejection;
use boxoffice_raft::peers::calls::{CallFailure, CallResponse, Messages};
use bytes::Bytes;
use futures::{StreamExt, stream};
use minicbor::{Decode, Encode};

use super::ask::Ask;

/// The receiver's deadline is this much earlier than the caller's, so that a definite failure
/// arrives in time.
const RESPONSE_MARGIN: Duration = Duration::from_millis(100);

/// Stands for [`Failure::Internal`] in `NotReady`. Version 0.2.0 compares this text.
const INTERNAL: &str = "A node of another shard had an internal error.";

/// A value that can be sent.
pub trait Value: Encode<()> + for<'b> Decode<'b, ()> {}

impl<T: Encode<()> + for<'b> Decode<'b, ()>> Value for T {}

/// What a query returns.
pub trait Reply: Sized {
    type Head: Value;

    fn split(self) -> (Self::Head, Option<Messages>);

    fn join(head: Self::Head, more: Option<Messages>) -> Self;
}

/// An answer that more messages may follow.
pub struct Streamed<T> {
    pub head: T,
    pub more: Option<Messages>,
}

impl<T: Value> Reply for Streamed<T> {
    type Head = T;

    fn split(self) -> (T, Option<Messages>) {
        (self.head, self.more)
    }

    fn join(head: T, more: Option<Messages>) -> Self {
        Self { head, more }
    }
}

impl<T: Value> Reply for Read<T> {
    type Head = (T, WireRevision, u64);

    fn split(self) -> (Self::Head, Option<Messages>) {
        ((self.value, to_wire(self.revision), self.age_ms), None)
    }

    fn join((value, revision, age_ms): Self::Head, _: Option<Messages>) -> Self {
        Self { value, revision: from_wire(revision), age_ms }
    }
}

type WireRevision = (u64, u32, u64);

fn to_wire(revision: Revision) -> WireRevision {
    (revision.incarnation, revision.group, revision.index)
}

fn from_wire((incarnation, group, index): WireRevision) -> Revision {
    Revision { incarnation, group, index }
}

/// The milliseconds that are left, the revisions that are needed, whether reads are linearizable,
/// and the tag of the request.
type WireContext = (u64, Vec<WireRevision>, bool, [u64; 2]);

/// The failures that queries have.
#[derive(Encode, Decode)]
#[cbor(flat)]
pub enum WireFailure {
    #[n(0)]
    Rejected(#[n(0)] Rejection, #[n(1)] WireRevision),
    #[n(1)]
    NotFound(#[n(0)] String),
    #[n(2)]
    Upgrading(#[n(0)] String),
    #[n(3)]
    NotReady(#[n(0)] String),
    #[n(4)]
    ArchiveUnreadable(#[n(0)] bool),
    #[n(5)]
    NoQuorum(#[n(0)] u64),
    #[n(6)]
    Overloaded(#[n(0)] u64),
    #[n(7)]
    Gone,
    #[n(8)]
    Unknown,
}

impl From<Failure> for WireFailure {
    fn from(failure: Failure) -> Self {
        match failure.first() {
            Failure::Rejected(rejection, revision) => Self::Rejected(rejection, to_wire(revision)),
            Failure::NotFound(what) => Self::NotFound(what.into()),
            Failure::Upgrading(level) => {
                Self::Upgrading(level.version().unwrap_or_default().into())
            }
            Failure::NotReady(why) => Self::NotReady(why),
            Failure::ArchiveUnreadable { is_lost } => Self::ArchiveUnreadable(is_lost),
            Failure::NoQuorum(ms) => Self::NoQuorum(ms),
            Failure::Overloaded(ms) => Self::Overloaded(ms),
            Failure::Gone => Self::Gone,
            Failure::Unknown => Self::Unknown,
            Failure::Internal => Self::NotReady(INTERNAL.into()),
            other => Self::NotReady(format!("A node of another shard has failed: {other:?}")),
        }
    }
}

impl From<WireFailure> for Failure {
    fn from(failure: WireFailure) -> Self {
        match failure {
            WireFailure::Rejected(rejection, revision) => {
                Self::Rejected(rejection, from_wire(revision))
            }
            WireFailure::NotFound(what) => Self::NotFound(
                ["event", "user", "queue", "ticket"]
                    .into_iter()
                    .find(|known| *known == what)
                    .unwrap_or("object"),
            ),
            WireFailure::Upgrading(version) => {
                let mut levels = (1..=FeatureLevel::newest().0).map(FeatureLevel);
                let level = levels.find(|level| level.version() == Some(&version));
                // An older node cannot name the version of a level that it lacks.
                Self::Upgrading(level.unwrap_or_else(FeatureLevel::newest))
            }
            WireFailure::NotReady(why) if why == INTERNAL => Self::Internal,
            WireFailure::NotReady(why) => Self::NotReady(why),
            WireFailure::ArchiveUnreadable(is_lost) => Self::ArchiveUnreadable { is_lost },
            WireFailure::NoQuorum(ms) => Self::NoQuorum(ms),
            WireFailure::Overloaded(ms) => Self::Overloaded(ms),
            WireFailure::Gone => Self::Gone,
            WireFailure::Unknown => Self::Unknown,
        }
    }
}

impl Ask<'_> {
    /// Sends a query to a replica. One that must run only `once` is not sent to another replica if
    /// its answer is lost.
    pub(super) async fn send<R: Reply>(
        self,
        number: u16,
        once: bool,
        arguments: impl Value,
    ) -> BackendResult<R> {
        let Self { service, cx, group, node } = self;
        let left_ms = cx.deadline.saturating_duration_since(Instant::now()).as_millis() as u64;
        let revisions = cx.freshness.at_least().map(to_wire).collect();
        let context: WireContext =
            (left_ms, revisions, cx.freshness.is_linearizable(), cx.request.halves());
        let request = [encode(&(number, context)), encode(&arguments)].concat();
        let lost = || if once { Failure::Unknown } else { Failure::NoQuorum(1000) };
        let call =
            service.raft.calls().call(group, node, request.into(), !once, cx.deadline.into());
        let replaced = async {
            match service.groups.get(&group).zip(node) {
                Some((group, node)) if group.leader() == Some(node) => {
                    group.leader_replaced(node).await;
                }
                _ => std::future::pending().await,
            }
        };
        let response = tokio::select! {
            biased;
            response = call => response,
            () = replaced => Err(CallFailure::Lost),
        };
        let CallResponse { first, more } = match response {
            Ok(answer) => answer,
            Err(CallFailure::NoReplica) => return Err(Failure::NoQuorum(1000)),
            Err(CallFailure::Lost) => return Err(lost()),
        };
        let answer: Result<R::Head, WireFailure> = minicbor::decode(&first).map_err(|error| {
            bugs::report(format_args!("cannot decode the answer to query {number}: {error}"));
            if once { Failure::Unknown } else { Failure::Internal }
        })?;
        Ok(R::join(answer?, more))
    }
}

/// A query from another node.
pub struct Query<'a> {
    pub number: u16,
    pub cx: Context,
    /// Still encoded, because their types depend on the number.
    pub arguments: &'a [u8],
}

/// Decodes the start of a query.
pub fn open(request: &[u8]) -> Option<Query<'_>> {
    let mut decoder = minicbor::Decoder::new(request);
    let (number, (left_ms, revisions, is_linearizable, [high, low])): (u16, WireContext) =
        decoder.decode().ok()?;
    let freshness = match revisions.as_slice() {
        [] => Freshness::Local,
        [one] => Freshness::AtLeast(from_wire(*one)),
        [one, other, ..] => Freshness::AtLeastBoth(from_wire(*one), from_wire(*other)),
    };
    let left = Duration::from_millis(left_ms);
    let deadline =
        Instant::now().checked_add(left.saturating_sub(RESPONSE_MARGIN).max(left / 2))?;
    let cx = Context {
        deadline,
        freshness: if is_linearizable { freshness.and_linearizable() } else { freshness },
        from: None,
        request: RequestTag::from_halves(high, low),
        grant: None,
        language: None,
    };
    Some(Query { number, cx, arguments: request.get(decoder.position()..)? })
}

pub fn respond<R: Reply>(result: BackendResult<R>) -> CallResponse {
    let (head, more) = match result.map(Reply::split) {
        Ok((head, more)) => (Ok(head), more),
        Err(failure) => (Err(WireFailure::from(failure)), None),
    };
    CallResponse { first: encode(&head), more }
}

/// The answer to a query that this build does not know.
pub fn unknown_query() -> CallResponse {
    respond::<Read<()>>(Err(Failure::NotReady(
        "A node of another shard runs a version that cannot do this.".into(),
    )))
}

fn encode(value: &impl Encode<()>) -> Bytes {
    // Writing to a vector cannot fail.
    minicbor::to_vec(value).unwrap_or_default().into()
}

/// The messages of an answer, for a thread that may block.
pub fn blocking_messages(
    more: Option<Messages>,
) -> impl Iterator<Item = io::Result<Vec<u8>>> + Send + use<> {
    let runtime = tokio::runtime::Handle::current();
    let mut more = more.unwrap_or_else(|| stream::empty().boxed());
    std::iter::from_fn(move || {
        Some(runtime.block_on(more.next())?.map(Vec::from).map_err(io::Error::other))
    })
}
