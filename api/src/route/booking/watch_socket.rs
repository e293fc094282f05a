//! A live seat map over a WebSocket, subprotocol `boxoffice.seat.v1`.

use std::sync::Arc;
use std::time::Duration;

use axum::extract::State;
use axum::extract::ws::rejection::WebSocketUpgradeRejection;
use axum::extract::ws::{CloseFrame, Message, Utf8Bytes, WebSocket, WebSocketUpgrade};
use boxoffice_ledger::ids::EventId;
use serde::Deserialize;
use tokio::time::{Instant, timeout};

use crate::backend::Failure;
use crate::endpoint::extract::{ClientAddress, Path};
use crate::endpoint::response::HttpResult;
use crate::endpoint::{NO_SCOPE, PUBLIC, Routes};
use crate::http::error::{Code, HttpProblem};
use crate::limits::SocketPermit;
use crate::live::Drained;
use crate::state::App;

const PROTOCOL: &str = "boxoffice.seat.v1";
/// Largest message that a client may send, in bytes.
const MESSAGE_BYTES_MAX: usize = 4096;
/// Timeout for the client's first subscribe message, and for sending one message to it.
const TIMEOUT: Duration = Duration::from_secs(10);
const PING_EVERY: Duration = Duration::from_secs(20);
/// The connection ends when nothing arrives for this long.
const IDLE_TIMEOUT: Duration = Duration::from_secs(60);
/// Most subscribe messages on one socket per minute.
const SUBSCRIBE_MAX: u32 = 30;
const BYE: &str = "{\"type\":\"bye\",\"reason\":\"draining\",\"reconnect_ms\":[500,5000]}";
const BAD_MESSAGE: u16 = 1008;
const GOING_AWAY: u16 = 1012;
const BAD_TOKEN: u16 = 4401;
const NO_EVENT: u16 = 4404;
const SLOW: u16 = 4408;

pub fn routes(routes: &mut Routes) {
    routes
        .get("/event/{id}/seat/live", PUBLIC, NO_SCOPE, watch)
        .summary("watchSeats", "Watch seats over a WebSocket")
        .description(
            "The subprotocol is `boxoffice.seat.v1`. Send \
             `{\"type\":\"subscribe\",\"since\":81244}`; `since` and `token` are optional. The \
             server sends `snapshot`, `delta` (`set` lists `[index, state]`), `resync` and `bye` \
             messages. Their `tiers` has `remaining_tiers` and `opening_price` by level, as in the \
             seat map, and replaces the last one. \
             Every 20 s, it sends an empty `delta`: connect again after 45 s of \
             silence. Close codes: 1008 invalid message, 1012 node is draining, 4401 invalid \
             token, 4404 event not found, 4408 client too slow.",
        )
        .local()
        .response(101, "The WebSocket is open.");
}

/// The message of a client: at the start, and again when it notices a gap.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
struct Subscribe {
    #[serde(rename = "type")]
    kind: String,
    /// An access token. The map is public, so none is needed, but one that is sent must be valid.
    token: Option<String>,
    /// The last revision that the client has.
    since: Option<u64>,
    /// Only `["all"]`.
    sections: Option<Vec<String>>,
}

/// Responds to the handshake. The connection is then served in the background.
async fn watch(
    State(app): State<App>,
    ClientAddress(from): ClientAddress,
    Path(event): Path<EventId>,
    upgrade: Result<WebSocketUpgrade, WebSocketUpgradeRejection>,
) -> HttpResult {
    let permit = app.limits.socket(from)?;
    let upgrade = upgrade.map_err(|refused| {
        HttpProblem::new(Code::MalformedRequest, format!("Not a WebSocket handshake: {refused}."))
    })?;
    let upgrade = upgrade
        .protocols([PROTOCOL])
        .max_message_size(MESSAGE_BYTES_MAX)
        .max_frame_size(MESSAGE_BYTES_MAX);
    let upgrade = upgrade.read_buffer_size(4 * 1024).write_buffer_size(0);
    let drained = app.hub.drained();
    Ok(upgrade
        .on_upgrade(move |socket| Reader { app, event, socket, _permit: permit }.run(drained)))
}

struct Reader {
    app: App,
    event: EventId,
    socket: WebSocket,
    _permit: SocketPermit,
}

/// Why a connection ends.
enum End {
    /// The client disconnected.
    Gone,
    /// The node closes the connection with this code and reason.
    Close(u16, &'static str),
}

impl Reader {
    async fn run(mut self, mut drained: Drained) {
        let end = tokio::select! {
            Err(end) = self.serve() => end,
            () = drained.wait() => {
                let sent = self.send(Message::Text(Utf8Bytes::from_static(BYE))).await;
                sent.err().unwrap_or(End::Close(GOING_AWAY, "draining"))
            }
        };
        if let End::Close(code, reason) = end {
            let frame = CloseFrame { code, reason: Utf8Bytes::from_static(reason) };
            let _ = timeout(TIMEOUT, self.socket.send(Message::Close(Some(frame)))).await;
        }
    }

    async fn serve(&mut self) -> Result<std::convert::Infallible, End> {
        let since = match timeout(TIMEOUT, self.wait_for_subscribe()).await {
            Ok(asked) => asked?,
            Err(_) => return Err(End::Close(SLOW, "no subscribe message")),
        };
        let hub = Arc::clone(&self.app.hub);
        let mut subscription = match hub.subscribe(self.event, since).await {
            Ok(subscription) => subscription,
            Err(Failure::NotFound(_) | Failure::Rejected(..)) => {
                return Err(End::Close(NO_EVENT, "event not found"));
            }
            Err(_) => return Err(End::Close(GOING_AWAY, "seat map unavailable")),
        };
        let mut ping = tokio::time::interval_at(Instant::now() + PING_EVERY, PING_EVERY);
        let mut heard = Instant::now();
        let mut asked = (Instant::now(), 0);
        loop {
            tokio::select! {
                frame = subscription.next() => self.send(Message::Text(frame.text)).await?,
                message = self.socket.recv() => {
                    heard = Instant::now();
                    if let Some(since) = self.parse_message(message)? {
                        count(&mut asked)?;
                        subscription.restart(since).await;
                    }
                }
                _ = ping.tick() => {
                    if heard.elapsed() > IDLE_TIMEOUT {
                        return Err(End::Gone);
                    }
                    self.send(Message::Ping(bytes::Bytes::new())).await?;
                    if let Some(text) = subscription.heartbeat() {
                        self.send(Message::Text(text)).await?;
                    }
                }
            }
        }
    }

    /// Waits for a subscribe message and returns its `since`.
    async fn wait_for_subscribe(&mut self) -> Result<Option<u64>, End> {
        loop {
            let message = self.socket.recv().await;
            if let Some(since) = self.parse_message(message)? {
                return Ok(since);
            }
        }
    }

    /// Parses a message: `Some` with its `since` for a subscribe message, `None` for a ping or
    /// pong.
    #[allow(clippy::option_option)] // The outer option says whether it was a subscribe message.
    fn parse_message(
        &self,
        message: Option<Result<Message, axum::Error>>,
    ) -> Result<Option<Option<u64>>, End> {
        let text = match message {
            Some(Ok(Message::Text(text))) => text,
            Some(Ok(Message::Ping(_) | Message::Pong(_))) => return Ok(None),
            Some(Ok(Message::Binary(_))) => {
                return Err(End::Close(BAD_MESSAGE, "expected a text message"));
            }
            Some(Ok(Message::Close(_)) | Err(_)) | None => return Err(End::Gone),
        };
        let bad = || End::Close(BAD_MESSAGE, "expected {\"type\":\"subscribe\",\"since\":...}");
        let asked: Subscribe = serde_json::from_str(text.as_str()).map_err(|_invalid| bad())?;
        let all = asked.sections.is_none_or(|sections| sections == ["all"]);
        if asked.kind != "subscribe" || !all {
            return Err(bad());
        }
        if asked.token.is_some_and(|token| self.app.grant_of(&token).is_none()) {
            return Err(End::Close(BAD_TOKEN, "invalid token"));
        }
        Ok(Some(asked.since.filter(|&since| since > 0)))
    }

    async fn send(&mut self, message: Message) -> Result<(), End> {
        match timeout(TIMEOUT, self.socket.send(message)).await {
            Ok(Ok(())) => Ok(()),
            Ok(Err(_)) => Err(End::Gone),
            Err(_) => Err(End::Close(SLOW, "client too slow")),
        }
    }
}

/// Limits subscribe messages, because each can cost a snapshot.
fn count(asked: &mut (Instant, u32)) -> Result<(), End> {
    if asked.0.elapsed() > Duration::from_secs(60) {
        *asked = (Instant::now(), 0);
    }
    asked.1 += 1;
    if asked.1 > SUBSCRIBE_MAX {
        Err(End::Close(BAD_MESSAGE, "too many subscriptions"))
    } else {
        Ok(())
    }
}
