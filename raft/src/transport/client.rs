//! The client side: one link per peer and lane. It connects when it is first used, and reconnects
//! after a failure.

use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::time::Duration;

use boxoffice_cluster_config::critical;
use boxoffice_cluster_config::ids::NodeId;
use boxoffice_macros::async_trait;
use parking_lot::{Mutex, RwLock};
use tokio::runtime::Handle;
use tokio::sync::{Notify, mpsc, oneshot, watch};
use tonic::transport::Endpoint;

use super::accept::PeerAcceptor;
use super::connect::PeerConnector;
use super::{CALLS_MAX, MESSAGE_BYTES_MAX, SILENCE_MAX, WINDOW_BYTES};
use crate::env::{Lane, PeerError, PeerReply, PeerRequest, Peers};
use crate::peers::address_book::AddressBook;
use crate::proto::{self, peer_client::PeerClient as Stub};

/// How long a call waits for its connection. The attempt to connect goes on after that.
const CONNECTION_WAIT: Duration = Duration::from_secs(1);
/// An attempt to connect that fails sooner was refused.
const REFUSED_WITHIN: Duration = Duration::from_secs(1);
/// Pause after a connection failed or broke.
const RECONNECT: Duration = Duration::from_millis(100);
/// How long a stream is still read for responses after the certificates were renewed.
const LAST_RESPONSES: Duration = Duration::from_secs(5);

/// Calls peers over gRPC.
pub struct GrpcPeers {
    own: NodeId,
    acceptor: PeerAcceptor,
    links: RwLock<BTreeMap<(NodeId, Lane), Arc<Link>>>,
    refusing: watch::Sender<BTreeSet<NodeId>>,
    runtime: Handle,
}

/// One stream to one peer.
struct Link {
    connector: PeerConnector,
    state: watch::Sender<State>,
    connecting: AtomicBool,
    next_call: AtomicU64,
    /// Notified when the link is no longer needed.
    over: Notify,
    /// On the lane of heartbeats, which is always in use: the peer, and where to report whether it
    /// refuses connections.
    watched: Option<(NodeId, watch::Sender<BTreeSet<NodeId>>)>,
}

#[derive(Clone)]
enum State {
    Down(String),
    Connecting,
    Up(Arc<Session>),
}

/// An open stream: its outgoing frames, and the calls that wait for responses.
struct Session {
    frames: mpsc::Sender<proto::Frame>,
    waiting: Mutex<HashMap<u64, oneshot::Sender<proto::Reply>>>,
}

impl GrpcPeers {
    /// Has no peers before `meet` is called. The acceptor's settings determine the expected
    /// certificates.
    pub fn new(own: NodeId, acceptor: PeerAcceptor, runtime: Handle) -> Self {
        Self {
            own,
            acceptor,
            links: RwLock::default(),
            refusing: watch::Sender::default(),
            runtime,
        }
    }

    fn connector(&self, node: NodeId, address: &str) -> PeerConnector {
        let security = self
            .acceptor
            .security
            .as_ref()
            .map(|security| security.expected(node, &self.acceptor.refusals));
        PeerConnector { address: address.to_owned(), security }
    }
}

#[async_trait]
impl Peers for GrpcPeers {
    async fn call(&self, lane: Lane, request: PeerRequest) -> Result<PeerReply, PeerError> {
        let link = self.links.read().get(&(request.to(), lane)).cloned();
        let Some(link) = link else {
            return Err(PeerError::NotSent(format!("{} is not a peer", request.to())));
        };
        let session = link.session(&self.runtime).await?;
        let call = link.next_call.fetch_add(1, Ordering::Relaxed);
        let (sender, receiver) = oneshot::channel();
        session.waiting.lock().insert(call, sender);
        let waiting = CallGuard { session: session.clone(), call };
        let frame = proto::Frame { call, request: Some(request.0), reply: None };
        session
            .frames
            .try_send(frame)
            .map_err(|_full| PeerError::NotSent("the stream is full or closed".to_owned()))?;
        let reply =
            receiver.await.map_err(|_closed| PeerError::Lost("the stream broke".to_owned()))?;
        drop(waiting);
        Ok(PeerReply(reply))
    }

    /// Keeps the links to nodes whose address is unchanged. Replaces or closes the others.
    fn update_members(&self, book: &AddressBook) {
        if let Some(security) = &self.acceptor.security {
            security.update_members(book.members.keys().chain(&book.removed).copied());
        }
        let mut links = self.links.write();
        let mut old = std::mem::take(&mut *links);
        for (node, address) in book.members.iter().filter(|(node, _)| **node != self.own) {
            for lane in [Lane::Data, Lane::Heartbeat, Lane::Snapshot, Lane::Calls] {
                let kept =
                    old.remove(&(*node, lane)).filter(|link| link.connector.address == *address);
                let watched = (lane == Lane::Heartbeat).then(|| (*node, self.refusing.clone()));
                links.insert(
                    (*node, lane),
                    kept.unwrap_or_else(|| {
                        Arc::new(Link::new(self.connector(*node, address), watched))
                    }),
                );
            }
        }
        old.into_values().for_each(|link| link.over.notify_one());
    }

    fn refusing(&self) -> watch::Receiver<BTreeSet<NodeId>> {
        self.refusing.subscribe()
    }
}

/// Removes a call from the session when its caller gives up.
struct CallGuard {
    session: Arc<Session>,
    call: u64,
}

impl Drop for CallGuard {
    fn drop(&mut self) {
        self.session.waiting.lock().remove(&self.call);
    }
}

impl Link {
    fn new(
        connector: PeerConnector,
        watched: Option<(NodeId, watch::Sender<BTreeSet<NodeId>>)>,
    ) -> Self {
        Self {
            connector,
            state: watch::Sender::new(State::Down("not connected yet".to_owned())),
            connecting: AtomicBool::new(false),
            next_call: AtomicU64::new(1),
            over: Notify::new(),
            watched,
        }
    }

    /// Returns the open stream. Starts to connect if no attempt is in progress, and waits for the
    /// result.
    async fn session(self: &Arc<Self>, runtime: &Handle) -> Result<Arc<Session>, PeerError> {
        let mut changes = self.state.subscribe();
        if let State::Up(session) = &*changes.borrow_and_update() {
            return Ok(session.clone());
        }
        if !self.connecting.swap(true, Ordering::SeqCst) {
            self.state.send_replace(State::Connecting);
            let link = self.clone();
            runtime.spawn(critical::task(link.run()));
        }

        let deadline = tokio::time::Instant::now() + CONNECTION_WAIT;
        loop {
            match &*changes.borrow_and_update() {
                State::Up(session) => return Ok(session.clone()),
                State::Down(reason) => return Err(PeerError::NotSent(reason.clone())),
                State::Connecting => {}
            }
            if !matches!(tokio::time::timeout_at(deadline, changes.changed()).await, Ok(Ok(()))) {
                let address = &self.connector.address;
                return Err(PeerError::NotSent(format!("cannot connect to {address} in time")));
            }
        }
    }

    /// Runs one connection: connects, reads responses until the stream breaks, and pauses. After
    /// the certificates are renewed, the next connection can start at once, while this one still
    /// reads the responses to earlier calls.
    async fn run(self: Arc<Self>) {
        let renewals = self.connector.security.as_ref().map(|security| security.tls.renewals());
        let renewed = async move {
            match renewals {
                Some(mut renewals) => renewals.next().await,
                None => std::future::pending().await,
            }
        };
        let reason = match self.open().await {
            Ok((session, mut responses)) => {
                self.state.send_replace(State::Up(session.clone()));
                let broken = tokio::select! {
                    reason = session.read(&mut responses) => {
                        self.clone().probe();
                        Some(reason)
                    }
                    () = self.over.notified() => Some("the peer was removed, or its \
                        address changed".to_owned()),
                    () = renewed => None,
                };
                let Some(reason) = broken else {
                    self.connecting.store(false, Ordering::SeqCst);
                    self.state
                        .send_replace(State::Down("the certificates were renewed".to_owned()));
                    let _ =
                        tokio::time::timeout(LAST_RESPONSES, session.read(&mut responses)).await;
                    session.waiting.lock().clear();
                    return;
                };
                session.waiting.lock().clear();
                reason
            }
            Err(reason) => reason,
        };
        self.state.send_replace(State::Down(reason));
        tokio::time::sleep(RECONNECT).await;
        self.connecting.store(false, Ordering::SeqCst);
    }

    /// Finds out at once whether a stream broke because the peer's process has died.
    fn probe(self: Arc<Self>) {
        if self.watched.is_some() {
            tokio::spawn(async move { drop(self.open().await) });
        }
    }

    /// Any quick failure counts as a refusal: a proxy in front of a dead process
    /// accepts the connection, and then closes it.
    async fn open(&self) -> Result<(Arc<Session>, tonic::Streaming<proto::Frame>), String> {
        let begun = tokio::time::Instant::now();
        let opened = self.connect().await;
        if let Some((node, refusing)) = &self.watched {
            let is_refused = opened.is_err() && begun.elapsed() < REFUSED_WITHIN;
            refusing.send_if_modified(|nodes| {
                if is_refused { nodes.insert(*node) } else { nodes.remove(node) }
            });
        }
        opened
    }

    async fn connect(&self) -> Result<(Arc<Session>, tonic::Streaming<proto::Frame>), String> {
        let endpoint = Endpoint::from_shared(format!("http://{}", self.connector.address))
            .map_err(|error| error.to_string())?;
        let endpoint = endpoint
            .initial_stream_window_size(WINDOW_BYTES)
            .initial_connection_window_size(WINDOW_BYTES);
        let channel = endpoint.connect_with_connector(self.connector.clone()).await;
        let channel = channel.map_err(|error| {
            format!("cannot connect to {}: {}", self.connector.address, error_chain(&error))
        })?;
        let mut stub = Stub::new(channel)
            .max_decoding_message_size(MESSAGE_BYTES_MAX)
            .max_encoding_message_size(MESSAGE_BYTES_MAX);
        let (frames, mut outgoing) = mpsc::channel(CALLS_MAX);
        let outgoing = futures::stream::poll_fn(move |context| outgoing.poll_recv(context));
        let opened = tokio::time::timeout(SILENCE_MAX, stub.exchange(outgoing)).await;
        let responses = opened
            .map_err(|_elapsed| "the peer does not respond".to_owned())?
            .map_err(|status| status.to_string())?;
        let session = Session { frames, waiting: Mutex::new(HashMap::new()) };
        Ok((Arc::new(session), responses.into_inner()))
    }
}

impl Session {
    /// Passes responses to their callers until the stream breaks. Returns the reason.
    async fn read(&self, responses: &mut tonic::Streaming<proto::Frame>) -> String {
        loop {
            match responses.message().await {
                Ok(Some(frame)) => {
                    let waiting = self.waiting.lock().remove(&frame.call);
                    if let (Some(waiting), Some(reply)) = (waiting, frame.reply) {
                        // The caller may have given up.
                        let _ = waiting.send(reply);
                    }
                }
                Ok(None) => return "the peer closed the stream".to_owned(),
                Err(status) => return status.to_string(),
            }
        }
    }
}

/// The text of an error and its causes.
fn error_chain(error: &dyn std::error::Error) -> String {
    let mut text = error.to_string();
    let mut cause = error.source();
    while let Some(error) = cause {
        text = format!("{text}: {error}");
        cause = error.source();
    }
    text
}
