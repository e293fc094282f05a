//! How handlers use the page cache: what makes each page outdated, and who gets a cached one.
//!
//! **Most pages** have a [`Source`]. They are served until its revision rises, for at most a
//! second, with the revision from which they were rendered.
//!
//! **An event's details and seat map** follow the event's version. Apply raises it before the node
//! reports the entry as applied. So a page whose version is current after the applied index was
//! read shows everything up to that index, however long ago it was rendered. The same bytes serve
//! local reads, reads with a minimum revision and linearizable reads.
//!
//! Such a page can also show a later state, if an entry was applied while it was rendered. The page
//! records the state that it shows, and the response names the later of the two. A client that
//! sends this revision to another node does not get an older state there.
//!
//! A node sees no changes of a sale in another shard. So it serves such a page only for a moment,
//! and only for local reads.

use std::sync::Arc;
use std::time::Duration;

use axum::extract::FromRequestParts;
use axum::http::request::Parts;
use axum::http::{HeaderMap, Uri, header};
use axum::response::{IntoResponse, Response};
use boxoffice_ledger::command::Role;
use boxoffice_ledger::ids::EventId;
use boxoffice_ledger::time::Timestamp;
use futures::TryFutureExt;

use super::event_version::TrackedEvent;
use super::page_cache::{BRIEF_LIFETIME, Expires, Key, Lookup, REMOTE_LIFETIME};
use crate::backend::{Context, Freshness, Owner};
use crate::endpoint::Describe;
use crate::endpoint::extract::Checked;
use crate::endpoint::response::{HttpResult, JsonResponse, JsonResult, with_media_type};
use crate::http::compression::Coding;
use crate::http::error::HttpProblem;
use crate::http::headers;
use crate::http::json::Expand;
use crate::state::App;

/// The state that a page is computed from.
#[derive(Clone, Copy)]
pub enum Source {
    /// The page of a key never changes while the process runs.
    Fixed,
    Catalog,
    SearchIndex,
    /// The group of this event. The route must run in the event's shard.
    Sale(EventId),
}

/// Reads the page cache for one request.
pub struct PageReader {
    app: App,
    uri: Uri,
    coding: Coding,
    /// Staff, programs with a key, and requests for a revision or a consistency take no page that
    /// could be a second old.
    needs_latest: bool,
    /// Whether the handler knows the caller. Only then can its response depend on them, and it is
    /// kept only if any shared cache may keep it.
    has_caller: bool,
}

impl Describe for PageReader {}

impl FromRequestParts<App> for PageReader {
    type Rejection = HttpProblem;

    async fn from_request_parts(parts: &mut Parts, app: &App) -> Result<Self, HttpProblem> {
        let checked = Checked::of(parts)?;
        let is_staff = match checked.payer.role() {
            Some(role) => role > Role::Customer,
            // A key acts for nobody on a public route, but its owner can be staff.
            None => parts.headers.contains_key(header::AUTHORIZATION),
        };
        Ok(Self {
            needs_latest: is_staff || checked.freshness.is_some(),
            has_caller: checked.caller.is_some(),
            ..Self::anonymous(app, &parts.uri, &parts.headers)
        })
    }
}

impl PageReader {
    /// For a request without a route, whose credentials nobody reads.
    pub fn anonymous(app: &App, uri: &Uri, headers: &HeaderMap) -> Self {
        let coding = Coding::accepted(headers);
        Self { app: app.clone(), uri: uri.clone(), coding, needs_latest: false, has_caller: false }
    }

    /// The cached page, or else that of `render`. `key` must have all that `render` uses of the
    /// request.
    pub async fn page(
        &self,
        source: Source,
        key: Key,
        render: impl Future<Output = HttpResult>,
    ) -> HttpResult {
        let lifetime = match source {
            Source::Fixed => None,
            _ if self.needs_latest => Some(Duration::ZERO),
            _ => Some(BRIEF_LIFETIME),
        };
        let lookup = self.lookup(key, lifetime);
        let mut response =
            self.app.pages.get_or_render(lookup, || self.version(source), render).await?;
        headers::rebase_next_link(response.headers_mut(), &self.uri);
        Ok(response)
    }

    /// [`PageReader::page`] for a handler that responds with JSON.
    pub async fn json<T>(
        &self,
        source: Source,
        key: Key,
        render: impl Future<Output = JsonResult<T>>,
    ) -> JsonResult<T> {
        let render = render.map_ok(IntoResponse::into_response);
        self.page(source, key, render).await.map(JsonResponse::serialized)
    }

    /// The cached page of an event, or else that of `render`, as fresh as the context requires. It
    /// counts the visitor.
    pub async fn event_page(
        &self,
        cx: Context,
        event: EventId,
        kind: PageKind,
        render: impl AsyncFnOnce(Context) -> HttpResult<Rendered>,
    ) -> HttpResult {
        let app = &self.app;
        // This index must be read before the version: see the module documentation.
        let mut reach = match cx.freshness {
            Freshness::Local => app.backend.read_position(event),
            _ => app.backend.fresh_read_position(cx, event).await?,
        };
        let is_here = app.backend.holds(Owner::Event(event));
        let (lifetime, cx) = match cx.freshness {
            _ if is_here => (None, Context { freshness: Freshness::Local, ..cx }),
            Freshness::Local => (Some(REMOTE_LIFETIME), cx),
            _ => (Some(Duration::ZERO), cx),
        };

        let versions = app.hub.versions();
        let tracked = versions.track(event);
        let lookup = self.lookup(Key::event(("event", event, kind)), lifetime);
        let render = async { Ok(Box::pin(render(cx)).await?.response(kind, &tracked)) };
        let mut response =
            app.pages.get_or_render(lookup, || versions.current(&tracked), render).await?;

        if let Some(Shown { indexes: [catalog, sale], .. }) = response.extensions_mut().remove() {
            reach.catalog.index = reach.catalog.index.max(catalog);
            reach.sale.index = reach.sale.index.max(sale);
        }
        let headers = response.headers_mut();
        if !is_here {
            reach.age_ms = headers::age_ms(headers).unwrap_or(u64::MAX);
        }
        match kind {
            PageKind::Map => headers::set_read(headers, reach.sale, reach.age_ms),
            _ => headers::set_read_position(headers, reach),
        }

        let is_visit = matches!(kind, PageKind::Event(_) | PageKind::Shop(..));
        if let Some(from) = cx.from.filter(|_| is_visit && headers::is_public(headers)) {
            tracked.view(app.visitors.of(event, from));
        }
        Ok(response)
    }

    fn lookup(&self, key: Key, lifetime: Option<Duration>) -> Lookup {
        Lookup { key, coding: self.coding, lifetime, may_be_private: self.has_caller }
    }

    fn version(&self, source: Source) -> u64 {
        let backend = &self.app.backend;
        match source {
            Source::Fixed => 0,
            Source::Catalog => backend.catalog_applied(),
            Source::SearchIndex => backend.catalog_indexed(),
            Source::Sale(event) => backend.read_position(event).sale.index,
        }
    }
}

/// A representation of an event.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum PageKind {
    /// JSON with these references expanded.
    Event(Expand),
    /// JSON-LD of schema.org.
    LinkedData,
    /// iCalendar.
    Calendar,
    /// The HTML of this view of the shop, with this version of the brand.
    Shop(&'static str, u64),
    /// The seat map.
    Map,
}

impl PageKind {
    fn media_type(self) -> &'static str {
        match self {
            Self::Event(_) | Self::Map => "application/json",
            Self::LinkedData => "application/ld+json",
            Self::Shop(..) => "text/html; charset=utf-8",
            Self::Calendar => "text/calendar; charset=utf-8",
        }
    }
}

/// A page of an event that was just rendered.
pub struct Rendered {
    pub body: Vec<u8>,
    /// The version of the object. It is the first part of the ETag if changes of the object need
    /// If-Match.
    pub version: Option<u64>,
    /// Whether everyone may see it. Other pages are not cached.
    pub public: bool,
    /// When the page becomes outdated without a change to the event; `None` = never.
    pub until: Option<Timestamp>,
    /// The state that the page shows: log indexes of the catalog and of the event's group; 0 if it
    /// shows nothing from a group.
    pub shows: [u64; 2],
    /// The age of that state, in milliseconds.
    pub age_ms: u64,
}

/// An extension of an event's page, which the cache keeps with it.
#[derive(Clone)]
struct Shown {
    /// See [`Rendered::shows`].
    indexes: [u64; 2],
    /// The event must stay tracked while it has a page, or its version would start again.
    _event: Arc<TrackedEvent>,
}

impl Rendered {
    fn response(self, kind: PageKind, event: &Arc<TrackedEvent>) -> Response {
        // The ETag depends only on the content, so it is the same on every node.
        let hash = headers::content_version(&self.body);
        let mut response = with_media_type(kind.media_type(), self.body);
        let headers = response.headers_mut();
        match self.version {
            Some(version) => headers::set_etag(headers, format_args!("{version}-{hash}")),
            None => headers::set_etag(headers, hash),
        }
        headers.insert(headers::AGE_MS, self.age_ms.into());
        if !matches!(kind, PageKind::Map | PageKind::Shop(..)) {
            headers.insert(header::VARY, headers::VARY_ACCEPT);
        }
        if self.public {
            headers.insert(header::CACHE_CONTROL, headers::CACHE_BRIEFLY);
        }

        let extensions = response.extensions_mut();
        extensions.insert(Shown { indexes: self.shows, _event: Arc::clone(event) });
        if let Some(until) = self.until {
            extensions.insert(Expires(until));
        }
        response
    }
}
