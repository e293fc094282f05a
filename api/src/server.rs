//! Serves the API over HTTP/1.1, with or without TLS: one task per connection, keep-alive, timeouts
//! for slow clients, and graceful shutdown.

pub mod api;
pub mod bare_handler;
mod body;
mod cors;
mod exchange;
mod fast_path;
mod forward;
mod middleware;
mod proxy_protocol;
mod router;
mod shedding;
mod wake;

use std::convert::Infallible;
use std::io;
use std::net::SocketAddr;
use std::pin::{Pin, pin};
use std::sync::Arc;
use std::task::{Context, Poll};
use std::time::Duration;

use axum::body::Body;
use axum::http::{HeaderValue, Request, header};
use boxoffice_tls::stream::Stream;
use bytes::Bytes;
use futures::future::{BoxFuture, Either, FutureExt, join, select};
use hyper::body::{Body as _, Frame, Incoming, SizeHint};
use hyper::server::conn::http1;
use hyper::service::service_fn;
use hyper_util::rt::TokioIo;
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::{Semaphore, watch};

use crate::limits::TIDY_EVERY;
use crate::limits::connections::{Connections, IdleTracker, SlotGuard, Work};
use api::Api;
use proxy_protocol::read_client;
use wake::poll_when_woken;

/// Connections that may wait to be accepted.
pub const WAITING_MAX: u32 = 1024;
/// Most headers of a request, and most bytes of its head.
const HEADERS_MAX: usize = 64;
const HEAD_BYTES_MAX: usize = 32 * 1024;
/// Responses up to this size are sent at once. While a longer response or a stream is sent, its
/// connection does not count as idle.
const SHORT_BYTES_MAX: u64 = 64 * 1024;
/// Most probes that are served at the same time, and how long each may take.
const PROBES_MAX: usize = 64;
const PROBE_TIME: Duration = Duration::from_secs(2);
/// How long an idle connection may take to close.
const IDLE_GRACE: Duration = Duration::from_secs(1);
/// How long the connections of proxies stay open after the shutdown has begun. A proxy may be
/// sending a request on any of them, and cannot repeat a write that gets no response. So the
/// request is served, and its response closes the connection.
const PROXY_GRACE: Duration = Duration::from_secs(1);
/// Pause after a connection could not be accepted, such as when the process has no file descriptor
/// left.
const ACCEPT_PAUSE: Duration = Duration::from_millis(50);

/// Serves until `shutdown` completes, then lets open requests finish for as long as the
/// configuration allows. Boxed, so that the server is compiled in this crate instead of where it is
/// called.
///
/// # Errors
/// If the listener has no address.
pub fn serve(
    listener: TcpListener,
    api: Api,
    shutdown: BoxFuture<'static, ()>,
) -> BoxFuture<'static, io::Result<()>> {
    Box::pin(accept(listener, api, shutdown))
}

async fn accept(
    listener: TcpListener,
    api: Api,
    mut shutdown: BoxFuture<'static, ()>,
) -> io::Result<()> {
    let config = &api.state().config;
    let mut http = http1::Builder::new();
    http.header_read_timeout(None).max_headers(HEADERS_MAX).max_buf_size(HEAD_BYTES_MAX);
    let http = Arc::new(http);
    let connections = Connections::new(config.connections_max, config.allowance_scale);
    let (ending, ended) = watch::channel(false);
    let mut tidy = tokio::time::interval(TIDY_EVERY);
    tracing::debug!(address = %listener.local_addr()?, "serving");
    let begin = |(stream, from)| {
        if let Some(place) = connections.take() {
            let http = Arc::clone(&http);
            let api = api.clone();
            let ended = ended.clone();
            let connections = Arc::clone(&connections);
            place.spawn(|place| {
                Connection { http, api, ended, connections, place }.serve(stream, from)
            });
        }
    };
    loop {
        tokio::select! {
            () = &mut shutdown => break,
            _ = tidy.tick() => api.state().limits.remove_idle(),
            accepted = listener.accept() => match accepted {
                Ok(accepted) => begin(accepted),
                Err(error) => {
                    tracing::debug!(%error, "failed to accept a connection");
                    tokio::time::sleep(ACCEPT_PAUSE).await;
                }
            },
        }
    }

    // Closing the listener would reset the connections that wait in it, whose requests may be sent
    // already.
    for (stream, from) in close(listener)? {
        if let Ok(stream) = stream.set_nonblocking(true).and_then(|()| TcpStream::from_std(stream))
        {
            begin((stream, from));
        }
    }
    drop(ended);
    ending.send_replace(true);

    // WebSockets have left their connections' tasks, so the hub waits for them. The last requests
    // can still open some.
    let hub = &api.state().hub;
    let _ = tokio::time::timeout(
        config.drain_timeout,
        join(hub.drain(), ending.closed()).then(|_| hub.drain()),
    )
    .await;
    Ok(())
}

/// Closes a listener, and returns the connections that were waiting to be accepted.
fn close(listener: TcpListener) -> io::Result<Vec<(std::net::TcpStream, SocketAddr)>> {
    let listener = listener.into_std()?;
    Ok(std::iter::from_fn(|| listener.accept().ok()).take(WAITING_MAX as usize).collect())
}

struct Connection {
    http: Arc<http1::Builder>,
    api: Api,
    /// True once the server shuts down. The server then waits until all receivers are dropped, so a
    /// connection keeps it to its end.
    ended: watch::Receiver<bool>,
    connections: Arc<Connections>,
    place: SlotGuard,
}

impl Connection {
    /// Performs the TLS handshake, if TLS is configured. `None` if it fails or takes too long.
    /// Clients that send plain HTTP are disconnected.
    async fn handshake(&mut self, stream: TcpStream) -> Option<Stream> {
        let config = &self.api.state().config;
        let Some(tls) = &config.tls else { return Some(Stream::Plain(stream)) };
        match unless_ended(
            &mut self.ended,
            tokio::time::timeout(config.handshake_timeout, tls.accept(stream)),
        )
        .await?
        {
            Ok(Ok(stream)) => Some(stream),
            Ok(Err(_)) | Err(_) => {
                self.api.state().metrics.handshake_failed();
                None
            }
        }
    }

    /// Serves until the client disconnects, or is idle for too long.
    async fn serve(mut self, mut stream: TcpStream, from: SocketAddr) {
        let app = Arc::clone(self.api.state());
        if stream.set_nodelay(true).is_err()
            || cut_when_stalled(&stream, app.config.stalled_timeout).is_err()
        {
            return; // The client has already disconnected.
        }

        let mut from = from.ip().to_canonical();
        let is_proxy = app.limits.is_proxy(from);
        if app.config.proxy_protocol && is_proxy {
            let header =
                tokio::time::timeout(app.config.handshake_timeout, read_client(&mut stream));
            let Some(Ok(Ok(client))) = unless_ended(&mut self.ended, header).await else { return };
            from = client.unwrap_or(from);
        }

        // Proxies have thousands of clients, so the limits per address do not apply to them.
        let _share = match app.limits.trusts(from) {
            true => None,
            false => match self.connections.take_share(&self.place, from) {
                None => return,
                share => share,
            },
        };
        let Some(stream) = self.handshake(stream).await else { return };
        let api = self.api;
        let tracker = Arc::clone(self.place.tracker());
        let ending = is_proxy.then(|| self.ended.clone());
        let service = service_fn(move |request: Request<Incoming>| {
            let has_body = !request.body().is_end_stream();
            let work = tracker.begin(has_body);
            let request = request.map(|body| {
                if has_body {
                    Body::new(RequestBody { body, received: 0, tracker: Arc::clone(&tracker) })
                } else {
                    Body::empty()
                }
            });
            let is_last = ending.as_ref().is_some_and(|ending| *ending.borrow());
            api.respond(request, from).map(move |mut response| {
                if is_last {
                    response
                        .headers_mut()
                        .entry(header::CONNECTION)
                        .or_insert(HeaderValue::from_static("close"));
                }
                let is_long = is_long(response.body());
                Ok::<_, Infallible>(if is_long {
                    response.map(|body| Body::new(LongBody { body, _work: work.sending() }))
                } else {
                    response
                })
            })
        });
        let connection = self.http.serve_connection(TokioIo::new(stream), service).with_upgrades();
        let ended = pin!(async {
            let _ = self.ended.wait_for(|ended| *ended).await;
            if is_proxy {
                Box::pin(tokio::time::sleep(PROXY_GRACE)).await;
            }
        });

        // A proxy relies on the configured time, however busy this node is.
        let usual = app.config.idle_timeout;
        let idle = pin!(self.place.tracker().idle(|| if is_proxy {
            usual
        } else {
            self.connections.idle_timeout(usual)
        }));
        let connection = pin!(connection);

        // The client causes these errors: it disconnected, or did not send HTTP (hyper has
        // responded with 400 or 431).
        if let Either::Right((ended, mut connection)) =
            select(connection, poll_when_woken(select(ended, idle))).await
        {
            connection.as_mut().graceful_shutdown();
            // An idle client may have sent an incomplete head. The server waits only briefly for
            // the rest.
            let rest =
                if let Either::Left(_) = ended { app.config.drain_timeout } else { IDLE_GRACE };
            let _ = tokio::time::timeout(rest, connection).await;
        }
    }
}

/// Performs a step that precedes the first request of a connection. `None` if the server shuts down
/// first.
async fn unless_ended<T>(
    ended: &mut watch::Receiver<bool>,
    step: impl Future<Output = T>,
) -> Option<T> {
    tokio::select! {
        done = step => Some(done),
        _ = ended.wait_for(|ended| *ended) => None,
    }
}

/// Serves only probes, on a separate port. Health checks get a response even if the main port is
/// overloaded.
pub fn serve_probes(listener: TcpListener, api: Api) -> BoxFuture<'static, ()> {
    Box::pin(accept_probes(listener, api))
}

async fn accept_probes(listener: TcpListener, api: Api) {
    let room = Arc::new(Semaphore::new(PROBES_MAX));
    loop {
        let Ok((stream, from)) = listener.accept().await else {
            tokio::time::sleep(ACCEPT_PAUSE).await;
            continue;
        };
        let Ok(place) = Arc::clone(&room).try_acquire_owned() else { continue };
        let api = api.clone();
        let from = from.ip().to_canonical();
        tokio::spawn(async move {
            let _place = place;
            let service = service_fn(move |request: Request<Incoming>| {
                let api = api.clone();
                async move {
                    Ok::<_, Infallible>(
                        api.respond_to_probe(request.map(|_| Body::empty()), from).await,
                    )
                }
            });
            let connection = http1::Builder::new()
                .keep_alive(false)
                .serve_connection(TokioIo::new(stream), service);
            let _ = tokio::time::timeout(PROBE_TIME, connection).await;
        });
    }
}

/// Lets the operating system close a connection whose client has accepted no data for this long.
/// Otherwise a client that stops reading a stream would keep its slot for ever.
fn cut_when_stalled(stream: &TcpStream, after: Duration) -> io::Result<()> {
    #[cfg(target_os = "linux")]
    rustix::net::sockopt::set_tcp_user_timeout(
        stream,
        u32::try_from(after.as_millis()).unwrap_or(u32::MAX),
    )?;
    #[cfg(not(target_os = "linux"))]
    let _ = (stream, after);
    Ok(())
}

/// Whether sending this body can take longer than a connection may be idle.
fn is_long(body: &Body) -> bool {
    body.size_hint().exact().is_none_or(|bytes| bytes > SHORT_BYTES_MAX)
}

/// The body of a request. Its connection counts as idle since the body last made progress, so slow
/// senders are disconnected first.
struct RequestBody {
    body: Incoming,
    /// In bytes.
    received: usize,
    tracker: Arc<IdleTracker>,
}

impl hyper::body::Body for RequestBody {
    type Data = Bytes;
    type Error = hyper::Error;

    fn poll_frame(
        mut self: Pin<&mut Self>,
        cx: &mut Context<'_>,
    ) -> Poll<Option<Result<Frame<Bytes>, hyper::Error>>> {
        let polled = Pin::new(&mut self.body).poll_frame(cx);
        if let Poll::Ready(Some(Ok(frame))) = &polled {
            let more = frame.data_ref().map_or(0, Bytes::len);
            if body::is_progress(self.received, more) {
                self.tracker.touch();
            }
            self.received += more;
        }
        if polled.is_ready() && self.body.is_end_stream() {
            self.tracker.arrived();
        }
        polled
    }

    fn is_end_stream(&self) -> bool {
        self.body.is_end_stream()
    }

    fn size_hint(&self) -> SizeHint {
        self.body.size_hint()
    }
}

/// The body of a long response. The connection counts as busy until it is sent.
struct LongBody {
    body: Body,
    _work: Work,
}

impl hyper::body::Body for LongBody {
    type Data = Bytes;
    type Error = axum::Error;

    fn poll_frame(
        mut self: Pin<&mut Self>,
        cx: &mut Context<'_>,
    ) -> Poll<Option<Result<Frame<Bytes>, axum::Error>>> {
        Pin::new(&mut self.body).poll_frame(cx)
    }

    fn is_end_stream(&self) -> bool {
        self.body.is_end_stream()
    }

    fn size_hint(&self) -> SizeHint {
        self.body.size_hint()
    }
}
