//! The change feed: changes as JSON lines or server-sent events, in pages or as a stream.

use std::collections::{BTreeMap, BTreeSet};
use std::time::{Duration, Instant};

use axum::body::Body;
use axum::extract::State;
use axum::http::{HeaderMap, HeaderValue, Uri, header};
use boxoffice_cluster_config::request_tag::RequestTag;
use boxoffice_ledger::ids::EventId;
use boxoffice_ledger::model::change::ChangeId;
use bytes::Bytes;
use futures::stream;
use schemars::JsonSchema;
use serde::Deserialize;
use serde_json::json;
use strum::{EnumString, VariantNames};
use tokio::sync::watch;

use crate::backend::{After, Caller, ChangeFilter, ChangePage, Context, Freshness, Owner};
use crate::changes::message::{ChangeOut, message};
use crate::changes::{KINDS, kind};
use crate::endpoint::authenticate::is_still_valid;
use crate::endpoint::extract::{self, ClientAddress, Number, Query};
use crate::endpoint::response::{HttpResult, with_media_type};
use crate::endpoint::schemas::{self, SchemaOf};
use crate::endpoint::{COORDINATOR, EVENTS, Routes};
use crate::http::check::Variant;
use crate::http::error::Code::{ChangesGone, NotFound};
use crate::http::error::HttpProblem;
use crate::http::json::Text;
use crate::limits::SocketPermit;
use crate::live::Drained;
use crate::state::App;

const LIMIT_DEFAULT: usize = 100;
/// Most changes in a page.
const CHANGES_MAX: usize = 1_000;
/// Most change ids in `after`.
const PLACES_MAX: usize = 256;
/// Interval of keep-alives while there are no changes, so that a dead connection is noticed.
const HEARTBEAT: Duration = Duration::from_secs(15);
/// How often a stream looks for changes if some are in other shards, which do not announce them.
const POLL_EVERY: Duration = Duration::from_millis(200);
/// Longest duration of a stream. The client then reconnects and resumes where it was.
const STREAM_DURATION_MAX: Duration = Duration::from_secs(15 * 60);
/// Deadline of one read of the journal.
const READ_TIMEOUT: Duration = Duration::from_secs(5);

pub fn routes(routes: &mut Routes) {
    let events: SchemaOf = |_| {
        json!({
            "type": "string",
            "description": "The changes as server-sent events. `Last-Event-ID` resumes them.",
        })
    };
    routes
        .get("/changes", COORDINATOR, EVENTS, follow)
        .also_for_read_keys()
        .summary("getChanges", "Read the change feed")
        .description(
            "One change per line. The changes of each group are in order. To continue, set `after` \
             to the id of the last change of each group. A change can be delivered more than once, \
             always with the same id.",
        )
        .local()
        .response(200, "The changes. `Link` leads to the next page.")
        .media("application/x-ndjson", schemas::response::<ChangeOut>)
        .media("text/event-stream", events)
        .paged()
        .problems(&[ChangesGone, NotFound]);
}

#[derive(Deserialize, JsonSchema)]
struct ChangeQuery {
    /// Only return changes after these ids, at most one for each group, separated by commas. `now`
    /// only returns new changes.
    #[schemars(pattern("^(now|chg_[0-9]+_[0-9]+_[0-9]+(,chg_[0-9]+_[0-9]+_[0-9]+)*)$"))]
    after: Option<String>,
    /// Filter by group.
    group: Option<Number<u32>>,
    /// Only return items of this event.
    #[schemars(with = "Text<EventId>")]
    event: Option<String>,
    /// Only return changes of these types, separated by commas.
    #[serde(rename = "type")]
    #[schemars(extend("examples" = [KINDS.join(",")]))]
    types: Option<String>,
    /// Changes per page.
    #[schemars(with = "u64", range(min = 1, max = CHANGES_MAX), extend("default" = LIMIT_DEFAULT))]
    limit: Option<String>,
    /// `true` keeps the connection open for new changes, as server-sent events always do.
    follow: Option<Variant<Follow>>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, EnumString, VariantNames)]
#[strum(serialize_all = "snake_case")]
enum Follow {
    True,
    False,
}

async fn follow(
    State(app): State<App>,
    cx: Context,
    caller: Caller,
    ClientAddress(from): ClientAddress,
    uri: Uri,
    headers: HeaderMap,
    Query(query): Query<ChangeQuery>,
) -> HttpResult {
    let filter = query.filter()?;
    let limit = extract::limit(query.limit.as_deref(), LIMIT_DEFAULT, CHANGES_MAX)?;
    let text = |name| headers.get(name).and_then(|value: &HeaderValue| value.to_str().ok());
    let form = if text("accept").is_some_and(|accept| accept.contains("text/event-stream")) {
        Form::Events
    } else {
        Form::Lines
    };

    // A browser sends `Last-Event-ID` when it reconnects, so that takes precedence.
    let after = parse_after(text("last-event-id").or(query.after.as_deref()))?;
    let follow = query.follow.map(|name| name.checked("?follow")).transpose()?;
    let is_stream = follow == Some(Follow::True) || form == Form::Events;
    let news = app.backend.subscribe_changes();
    let page = app.backend.changes(cx, caller, &filter, &after, limit).await?;
    if !is_stream {
        let mut response = with_media_type(form.media(), form.write(&page));
        response.headers_mut().extend(
            crate::http::headers::next_link(&uri, "after", &joined(&page.next))
                .map(|link| (header::LINK, link)),
        );
        return Ok(response);
    }

    let permit = app.limits.socket(from)?;
    let drained = app.hub.drained();
    let until = Instant::now() + STREAM_DURATION_MAX;
    let after = After::Places(page.next.clone());
    let reader = Reader {
        app,
        caller,
        headers,
        filter,
        limit,
        form,
        after,
        page: Some(page),
        news,
        until,
        drained,
        _permit: permit,
    };
    Ok(with_media_type(form.media(), Body::from_stream(stream::unfold(reader, Reader::next))))
}

impl ChangeQuery {
    fn filter(&self) -> HttpResult<ChangeFilter> {
        let event = self.event.as_deref().map(str::parse).transpose();
        let event = event.map_err(|_invalid| {
            HttpProblem::field("?event", "invalid", "must be the id of an event")
        })?;
        let types: Vec<String> =
            self.types.iter().flat_map(|names| names.split(',')).map(str::to_owned).collect();
        if types.iter().any(|name| !KINDS.contains(&name.as_str())) {
            return Err(HttpProblem::field(
                "?type",
                "invalid",
                "must be a comma-separated list of change types",
            ));
        }
        Ok(ChangeFilter { group: self.group.map(|group| group.0), event, types })
    }
}

/// The position to start from.
fn parse_after(text: Option<&str>) -> HttpResult<After> {
    match text {
        None => Ok(After::Oldest),
        Some("now") => Ok(After::Newest),
        Some(text) => {
            let places: Option<Vec<ChangeId>> = text.split(',').map(ChangeId::parse).collect();
            let places = places.filter(|places| {
                let groups: BTreeSet<u32> = places.iter().map(|place| place.group).collect();
                groups.len() == places.len() && places.len() <= PLACES_MAX
            });
            let wrong = || {
                HttpProblem::field(
                    "?after",
                    "invalid",
                    "must be now, or a list of change ids, at most one for each group",
                )
            };
            places.map(After::Places).ok_or_else(wrong)
        }
    }
}

fn joined<'a>(places: impl IntoIterator<Item = &'a ChangeId>) -> String {
    places.into_iter().map(ToString::to_string).collect::<Vec<_>>().join(",")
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
        // The id of a server-sent event is the position after it in all groups, so that
        // `Last-Event-ID` resumes every group.
        let mut places: BTreeMap<u32, ChangeId> =
            page.start.iter().map(|place| (place.group, *place)).collect();
        for item in &page.items {
            if self == Self::Events {
                places.insert(item.id.group, item.id);
                let head = format!(
                    "id: {}\nevent: {}\ndata: ",
                    joined(places.values()),
                    kind(&item.change).unwrap_or_default()
                );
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
    app: App,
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
        let heartbeat = Instant::now() + HEARTBEAT;
        while Instant::now() < self.until && !self.drained.is_set() {
            let page = match self.page.take() {
                Some(page) => page,
                None => self.next_page().await?,
            };
            self.after = After::Places(page.next.clone());
            if !page.items.is_empty() {
                return Some((Ok(self.form.write(&page)), self));
            }
            if !page.is_end {
                continue;
            }
            if Instant::now() >= heartbeat {
                return Some((Ok(Bytes::from_static(self.form.pause())), self));
            }
            let are_here =
                page.next.iter().all(|place| self.app.backend.holds(Owner::Group(place.group)));
            let next_poll = if are_here { heartbeat } else { Instant::now() + POLL_EVERY };
            tokio::select! {
                news = self.news.changed(), if are_here => news.ok()?,
                () = tokio::time::sleep_until(next_poll.into()) => {}
                () = self.drained.wait() => return None,
            }
        }
        None
    }

    /// Reads the next page. `None` ends the stream; the client learns the reason when it
    /// reconnects.
    async fn next_page(&self) -> Option<ChangePage> {
        let cx = Context {
            deadline: Instant::now() + READ_TIMEOUT,
            freshness: Freshness::Local,
            from: None,
            request: RequestTag::NONE,
            grant: None,
            language: None,
        };
        if !is_still_valid(&self.app, self.caller, &self.headers, cx).await {
            return None;
        }
        self.app.backend.changes(cx, self.caller, &self.filter, &self.after, self.limit).await.ok()
    }
}
