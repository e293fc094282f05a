//! A live seat map as server-sent events. The id of an event is its revision, so a browser resumes
//! with `Last-Event-ID`.

use std::convert::Infallible;
use std::time::Duration;

use axum::extract::State;
use axum::http::HeaderMap;
use axum::response::IntoResponse;
use axum::response::sse::{Event, KeepAlive, Sse};
use boxoffice_ledger::ids::EventId;
use futures::stream::{self, Stream};
use schemars::JsonSchema;
use serde::Deserialize;
use serde_json::json;

use crate::endpoint::extract::{ClientAddress, Path, Query, number};
use crate::endpoint::response::HttpResult;
use crate::endpoint::schemas::SchemaOf;
use crate::endpoint::{NO_SCOPE, PUBLIC, Routes};
use crate::http::error::HttpProblem;
use crate::limits::SocketPermit;
use crate::live::{Drained, Subscription};
use crate::state::App;

const COMMENT_EVERY: Duration = Duration::from_secs(20);
/// Delay before a client reconnects to another node, in milliseconds. It is random, so that clients
/// do not all reconnect at once.
const RECONNECT_MS: std::ops::Range<u64> = 500..5000;

pub fn routes(routes: &mut Routes) {
    let stream: SchemaOf = |_| {
        json!({
            "type": "string",
            "description": "Events `snapshot`, `delta`, `resync`, `bye`. Each id is a revision.",
        })
    };
    routes
        .get("/event/{id}/seat/stream", PUBLIC, NO_SCOPE, watch)
        .summary("streamSeats", "Watch seats with server-sent events")
        .description(
            "Sends the same messages as the WebSocket. `Last-Event-ID` resumes the stream, \
             like `since`.",
        )
        .local()
        .response(200, "The stream of messages.")
        .media("text/event-stream", stream);
}

#[derive(Deserialize, JsonSchema)]
struct StreamQuery {
    /// Index of the last revision that the client has.
    #[schemars(with = "u64")]
    since: Option<String>,
}

async fn watch(
    State(app): State<App>,
    ClientAddress(from): ClientAddress,
    Path(event): Path<EventId>,
    Query(query): Query<StreamQuery>,
    request: HeaderMap,
) -> HttpResult {
    let last = request
        .get("last-event-id")
        .and_then(|value| value.to_str().ok())
        .or(query.since.as_deref());
    let since = match last.map(number::<u64>) {
        None => None,
        Some(Some(since)) => Some(since).filter(|&since| since > 0),
        Some(None) => {
            return Err(HttpProblem::field("?since", "invalid", "must be the index of a revision"));
        }
    };
    let permit = app.limits.socket(from)?;
    let subscription = app.hub.subscribe(event, since).await?;
    let reader = Reader { subscription, drained: app.hub.drained(), ended: false, _permit: permit };
    Ok(Sse::new(events(reader))
        .keep_alive(KeepAlive::new().interval(COMMENT_EVERY))
        .into_response())
}

struct Reader {
    subscription: Subscription,
    drained: Drained,
    /// Whether the last event, `bye`, was sent.
    ended: bool,
    _permit: SocketPermit,
}

/// The last event before a node shuts down. It sets the delay before the client reconnects.
fn bye() -> Event {
    let mut entropy = [0; 8];
    // Without entropy the delay is the same for all clients, but they still have to be told to
    // reconnect.
    let _ = getrandom::fill(&mut entropy);
    let wait =
        RECONNECT_MS.start + u64::from_le_bytes(entropy) % (RECONNECT_MS.end - RECONNECT_MS.start);
    Event::default()
        .event("bye")
        .retry(Duration::from_millis(wait))
        .data("{\"type\":\"bye\",\"reason\":\"draining\"}")
}

fn events(reader: Reader) -> impl Stream<Item = Result<Event, Infallible>> {
    stream::unfold(reader, |mut reader| async move {
        if reader.ended {
            return None;
        }
        Some(tokio::select! {
            frame = reader.subscription.next() => {
                let event = Event::default().event(frame.kind).id(frame.rev.to_string());
                (Ok(event.data(frame.text.as_str())), reader)
            }
            () = reader.drained.wait() => {
                reader.ended = true;
                (Ok(bye()), reader)
            }
        })
    })
}
