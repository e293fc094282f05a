//! `GET /changes`: changes as JSON lines or server-sent events, in pages or as a stream.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::{Duration, Instant};

use axum::body::Body;
use axum::http::{HeaderMap, HeaderValue, Response, header};
use boxoffice_cluster_config::request_tag::RequestTag;
use boxoffice_ledger::change::ChangeId;
use boxoffice_ledger::ids::EventId;
use bytes::Bytes;
use futures::stream;
use tokio::sync::watch;

use super::Outcome;
use crate::authenticate::still_is;
use crate::backend::{After, Caller, ChangeFilter, ChangePage, Context, Freshness};
use crate::bounds::CHANGES_MAX;
use crate::call::{self, Call};
use crate::change_message::message;
use crate::changes::{KINDS, kind};
use crate::edge::Edge;
use crate::error::HttpProblem;
use crate::limits::SocketPermit;
use crate::live::Drained;

const LIMIT_DEFAULT: usize = 100;
/// Most change ids in `after`.
const PLACES_MAX: usize = 256;
/// Interval of keep-alives while there are no changes, so that a dead connection is noticed.
const HEARTBEAT: Duration = Duration::from_secs(15);
/// Longest duration of a stream. The client then reconnects and resumes where it was.
const STAY_MAX: Duration = Duration::from_secs(15 * 60);
/// Deadline of one read of the journal.
const LOOK_MAX: Duration = Duration::from_secs(5);

/// `GET /changes`
pub async fn follow(edge: Arc<Edge>, call: Call) -> Outcome {
    let caller = call.user()?;
    let (filter, limit) = (filter(&call)?, limit(&call)?);
    let accepts = call.parts.headers.get(header::ACCEPT).and_then(|value| value.to_str().ok()).unwrap_or_default();
    let form = if accepts.contains("text/event-stream") { Form::Events } else { Form::Lines };
    let after = after(&call)?;
    let stays = match call.asked("follow") {
        None | Some("false") => form == Form::Events,
        Some("true") => true,
        Some(_) => return Err(HttpProblem::field("?follow", "invalid", "must be true or false")),
    };
    let news = edge.backend.change_news();
    let page = edge.backend.changes(call.fresh(Freshness::Local), caller, &filter, &after, limit).await?;
    let mut response = if stays {
        let (permit, drained) = (edge.limits.socket(call.address)?, edge.hub.drained());
        let until = Instant::now() + STAY_MAX;
        let after = After::Places(page.next.clone());
        let headers = call.parts.headers.clone();
        let reader = Reader { edge, caller, headers, filter, limit, form, after, page: Some(page), news, until, drained, _permit: permit };
        Response::new(Body::from_stream(stream::unfold(reader, Reader::next)))
    } else {
        let mut response = Response::new(Body::from(form.write(&page)));
        if let Ok(link) = HeaderValue::try_from(next_link(&call, &page.next)) {
            response.headers_mut().insert(header::LINK, link);
        }
        response
    };
    response.headers_mut().insert(header::CONTENT_TYPE, HeaderValue::from_static(form.media()));
    Ok(response)
}

fn filter(call: &Call) -> Result<ChangeFilter, HttpProblem> {
    let wrong = |name: &str, detail: &'static str| HttpProblem::field(format!("?{name}"), "invalid", detail);
    let group = match call.asked("group") {
        None => None,
        Some(text) => Some(call::number::<u32>(text).ok_or_else(|| wrong("group", "must be the number of a group"))?),
    };
    let event = match call.asked("event") {
        None => None,
        Some(text) => Some(text.parse::<EventId>().map_err(|_| wrong("event", "must be the id of an event"))?),
    };
    let types: Vec<String> = call.asked("type").into_iter().flat_map(|names| names.split(',')).map(str::to_owned).collect();
    if types.iter().any(|name| !KINDS.contains(&name.as_str())) {
        return Err(wrong("type", "must be a comma-separated list of change types"));
    }
    Ok(ChangeFilter { group, event, types })
}

fn limit(call: &Call) -> Result<usize, HttpProblem> {
    match call.asked("limit").map(call::number::<usize>) {
        None => Ok(LIMIT_DEFAULT),
        Some(Some(limit @ 1..=CHANGES_MAX)) => Ok(limit),
        Some(_) => Err(HttpProblem::field("?limit", "out_of_range", format!("must be a number from 1 to {CHANGES_MAX}"))),
    }
}

/// The position to start from. `Last-Event-ID`, which a browser sends when it reconnects, takes precedence over `?after`.
fn after(call: &Call) -> Result<After, HttpProblem> {
    let last = call.parts.headers.get("last-event-id").and_then(|value| value.to_str().ok());
    match last.or(call.asked("after")) {
        None => Ok(After::Oldest),
        Some("now") => Ok(After::Newest),
        Some(text) => {
            let places: Option<Vec<ChangeId>> = text.split(',').map(ChangeId::parse).collect();
            let places = places.filter(|places| {
                let groups: BTreeSet<u32> = places.iter().map(|place| place.group).collect();
                groups.len() == places.len() && places.len() <= PLACES_MAX
            });
            let wrong = || HttpProblem::field("?after", "invalid", "must be now, or a list of change ids, at most one for each group");
            places.map(After::Places).ok_or_else(wrong)
        }
    }
}

fn joined<'a>(places: impl IntoIterator<Item = &'a ChangeId>) -> String {
    places.into_iter().map(ToString::to_string).collect::<Vec<_>>().join(",")
}

fn next_link(call: &Call, next: &[ChangeId]) -> String {
    let query = call.parts.uri.query().unwrap_or_default().split('&');
    let kept: String = query.filter(|pair| !pair.is_empty() && !pair.starts_with("after=")).map(|pair| format!("{pair}&")).collect();
    format!("<{}?{kept}after={}>; rel=\"next\"", call.parts.uri.path(), joined(next))
}

/// The format of the response.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Form {
    Lines,
    Events,
}

impl Form {
    fn media(self) -> &'static str {
        match self {
            Self::Lines => "application/x-ndjson",
            Self::Events => "text/event-stream",
        }
    }

    /// The keep-alive.
    fn pause(self) -> &'static [u8] {
        match self {
            Self::Lines => b"\n",
            Self::Events => b":\n\n",
        }
    }

    fn write(self, page: &ChangePage) -> Bytes {
        let mut bytes = Vec::with_capacity(page.items.len() * 256);
        // The id of a server-sent event is the position after it in all groups, so that `Last-Event-ID` resumes every group.
        let mut places: BTreeMap<u32, ChangeId> = page.start.iter().map(|place| (place.group, *place)).collect();
        for item in &page.items {
            if self == Self::Events {
                places.insert(item.id.group, item.id);
                let head = format!("id: {}\nevent: {}\ndata: ", joined(places.values()), kind(&item.change).unwrap_or_default());
                bytes.extend_from_slice(head.as_bytes());
            }
            bytes.extend_from_slice(&message(item));
            bytes.extend_from_slice(if self == Self::Events { b"\n\n" } else { b"\n" });
        }
        bytes.into()
    }
}

/// An open stream.
struct Reader {
    edge: Arc<Edge>,
    caller: Caller,
    /// Headers of the request. Their credentials are checked again before each read.
    headers: HeaderMap,
    filter: ChangeFilter,
    limit: usize,
    form: Form,
    after: After,
    page: Option<ChangePage>,
    news: watch::Receiver<u64>,
    until: Instant,
    drained: Drained,
    _permit: SocketPermit,
}

impl Reader {
    /// The next chunk of the body, or `None` when the client has to reconnect.
    async fn next(mut self) -> Option<(Result<Bytes, std::io::Error>, Self)> {
        while Instant::now() < self.until && !self.drained.is_set() {
            let page = match self.page.take() {
                Some(page) => page,
                None => self.look().await?,
            };
            self.after = After::Places(page.next.clone());
            if !page.items.is_empty() {
                return Some((Ok(self.form.write(&page)), self));
            }
            if !page.is_end {
                continue;
            }
            let more = tokio::select! {
                more = tokio::time::timeout(HEARTBEAT, self.news.changed()) => more,
                () = self.drained.wait() => return None,
            };
            match more {
                Ok(Ok(())) => {}
                Ok(Err(_)) => return None,
                Err(_) => return Some((Ok(Bytes::from_static(self.form.pause())), self)),
            }
        }
        None
    }

    /// Reads the next page. `None` ends the stream; the client learns the reason when it reconnects.
    async fn look(&self) -> Option<ChangePage> {
        let cx = Context {
            deadline: Instant::now() + LOOK_MAX,
            freshness: Freshness::Local,
            from: None,
            request: RequestTag::NONE,
            grant: None,
        };
        if !still_is(&self.edge, self.caller, &self.headers, cx).await {
            return None;
        }
        self.edge.backend.changes(cx, self.caller, &self.filter, &self.after, self.limit).await.ok()
    }
}
