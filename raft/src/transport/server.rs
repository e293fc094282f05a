//! The server side: reads calls from each stream and responds to them as they complete, in any
//! order.

use std::pin::Pin;
use std::sync::Arc;
use std::time::Duration;

use boxoffice_tls::peers::Renewals;
use futures::Stream;
use tokio::net::TcpListener;
use tokio::sync::{Semaphore, mpsc};
use tonic::transport::Server;
use tonic::{Request, Response, Status, Streaming};

use super::accept::{Caller, PeerAcceptor};
use super::{CALLS_MAX, KEEP_ALIVE_MAX, MESSAGE_BYTES_MAX, SIGN_OF_LIFE_EVERY, WINDOW_BYTES};
use crate::env::{PeerRequest, PeerService};
use crate::proto::{self, peer_server::Peer, peer_server::PeerServer};

/// Serves the peers that the acceptor admits, until `stop` resolves.
///
/// # Errors
/// Any error of the transport.
pub async fn serve(
    listener: TcpListener,
    acceptor: PeerAcceptor,
    service: Arc<dyn PeerService>,
    stop: impl Future<Output = ()>,
) -> Result<(), tonic::transport::Error> {
    let exchange = Exchange { service, acceptor: acceptor.clone() };
    let service = PeerServer::new(exchange)
        .max_decoding_message_size(MESSAGE_BYTES_MAX)
        .max_encoding_message_size(MESSAGE_BYTES_MAX);
    Server::builder()
        .initial_stream_window_size(WINDOW_BYTES)
        .initial_connection_window_size(WINDOW_BYTES)
        .http2_keepalive_interval(Some(Duration::from_secs(5)))
        .http2_keepalive_timeout(Some(KEEP_ALIVE_MAX))
        .add_service(service)
        .serve_with_incoming_shutdown(acceptor.inbound(listener), stop)
        .await
}

struct Exchange {
    service: Arc<dyn PeerService>,
    acceptor: PeerAcceptor,
}

#[tonic::async_trait]
impl Peer for Exchange {
    type ExchangeStream = Pin<Box<dyn Stream<Item = Result<proto::Frame, Status>> + Send>>;

    async fn exchange(
        &self,
        request: Request<Streaming<proto::Frame>>,
    ) -> Result<Response<Self::ExchangeStream>, Status> {
        let caller = request
            .extensions()
            .get::<Caller>()
            .cloned()
            .ok_or_else(|| Status::unauthenticated("the caller is unknown"))?;
        let (responses, mut outgoing) = mpsc::channel(CALLS_MAX);
        let line = CallStream {
            caller,
            acceptor: self.acceptor.clone(),
            service: self.service.clone(),
            responses,
        };
        line.check_trust()?;
        tokio::spawn(send_signs_of_life(line.responses.downgrade()));
        tokio::spawn(line.read(request.into_inner()));
        Ok(Response::new(Box::pin(futures::stream::poll_fn(move |context| {
            outgoing.poll_recv(context)
        }))))
    }
}

/// Sends frames that answer no call, for as long as the stream is open. See `silence`.
async fn send_signs_of_life(responses: mpsc::WeakSender<Result<proto::Frame, Status>>) {
    loop {
        tokio::time::sleep(SIGN_OF_LIFE_EVERY).await;
        let Some(responses) = responses.upgrade() else { return };
        if responses.send(Ok(proto::Frame::default())).await.is_err() {
            return;
        }
    }
}

/// One stream of a peer's calls.
struct CallStream {
    caller: Caller,
    acceptor: PeerAcceptor,
    service: Arc<dyn PeerService>,
    responses: mpsc::Sender<Result<proto::Frame, Status>>,
}

impl CallStream {
    /// Reads calls until the peer closes the stream, the stream breaks, or the peer is no longer
    /// trusted.
    async fn read(self, mut calls: Streaming<proto::Frame>) {
        let room = Arc::new(Semaphore::new(CALLS_MAX));
        let mut renewals = self.acceptor.security.as_ref().map(|security| security.tls.renewals());
        while let Ok(Some(frame)) = calls.message().await {
            if renewals.as_mut().is_some_and(Renewals::take_renewal)
                && let Err(status) = self.check_trust()
            {
                return self.end(status).await;
            }
            let Some(request) = frame.request else { continue };
            if let Err(status) = self.check_name(request.from) {
                return self.end(status).await;
            }
            let Ok(permit) = room.clone().acquire_owned().await else { return };
            let service = self.service.clone();
            let responses = self.responses.clone();
            tokio::spawn(async move {
                let reply = service.handle(PeerRequest(request)).await;
                let frame = proto::Frame { call: frame.call, request: None, reply: Some(reply.0) };
                // The peer may have closed the stream.
                let _ = responses.send(Ok(frame)).await;
                drop(permit);
            });
        }
    }

    async fn end(self, status: Status) {
        // The peer may have closed the stream.
        let _ = self.responses.send(Err(status)).await;
    }

    /// Checks whether the caller may act as this node.
    fn check_name(&self, node: u64) -> Result<(), Status> {
        if self.caller.may_act_as(node) {
            return Ok(());
        }
        let Caller::Members { shown, from, .. } = &self.caller else { return Ok(()) };
        let names = shown.certificate.names.join(", ");
        self.acceptor.refusals.count_identity(
            from,
            &format!("it claims to be n{node}, but its certificate is for {names}"),
        );
        Err(Status::permission_denied(format!("this connection does not belong to n{node}")))
    }

    /// Checks whether the caller's certificate would still be accepted.
    fn check_trust(&self) -> Result<(), Status> {
        let (Caller::Members { shown, from, .. }, Some(security)) =
            (&self.caller, &self.acceptor.security)
        else {
            return Ok(());
        };
        if security.tls.still_trusts(shown) {
            return Ok(());
        }
        self.acceptor.refusals.count_identity(from, &"its certificate is no longer trusted");
        Err(Status::unauthenticated("the certificate of this connection is no longer trusted"))
    }
}
