//! Serves pages from the cache.
//!
//! ```text
//! request -> which index has this node applied? -> is the cached page of the event's version?
//!                                                    -- yes -> its bytes, with that index
//!                                                    -- no --> render once for all waiters
//! ```
//! Apply raises an event's version before the node reports the entry as applied. So a page whose
//! version is current after the applied index was read shows everything up to that index, however
//! long ago it was rendered. The same bytes serve local reads, reads with a minimum revision and
//! linearizable reads.
//!
//! A page can also show a later state, if an entry was applied while it was rendered. The page
//! records the state that it shows, and the response names the later of the two. A client that
//! sends this revision to another node does not get an older state there.
//!
//! A node sees no changes of a sale in another shard. So it serves such a page only for a moment,
//! and only for local reads.

use std::sync::Arc;

use axum::http::header;
use axum::response::Response;
use boxoffice_ledger::ids::EventId;
use boxoffice_ledger::time::Timestamp;

use super::page_cache::{CachedPage, KEPT_FOR, PageKind, Rendered};
use crate::backend::{Context, Freshness, Owner, ReadPosition};
use crate::endpoint::response::HttpResult;
use crate::http::compression::Coding;
use crate::http::headers;
use crate::state::AppState;

/// Responds with the cached page, or with one that `render` creates.
pub async fn cached(
    app: &AppState,
    cx: Context,
    coding: Coding,
    event: EventId,
    kind: PageKind,
    render: impl AsyncFnOnce(Context) -> HttpResult<Rendered>,
) -> HttpResult {
    // This index must be read before the cache: see the module documentation.
    let reach = match cx.freshness {
        Freshness::Local => app.backend.read_position(event),
        _ => app.backend.fresh_read_position(cx, event).await?,
    };
    let is_here = app.backend.holds(Owner::Event(event));
    let respond = |page: &CachedPage| {
        if let Some(from) = cx
            .from
            .filter(|_| page.public && matches!(kind, PageKind::Event(_) | PageKind::Shop(..)))
        {
            page.event.view(app.visitors.of(event, from));
        }
        let age_ms = if is_here {
            reach.age_ms
        } else {
            page.age.1.saturating_add(page.age.0.elapsed().as_millis() as u64)
        };
        response(coding, kind, page, ReadPosition { age_ms, ..reach })
    };
    let versions = app.hub.versions();
    let is_over = |until: Timestamp| until.0 <= app.config.now_us();
    let can_share = is_here || cx.freshness == Freshness::Local;
    let is_current = |page: &Arc<CachedPage>| {
        let is_recent = is_here || (can_share && page.age.0.elapsed() < KEPT_FOR);
        is_recent
            && versions.current(&page.event) == page.rendered_at
            && !page.until.is_some_and(is_over)
    };
    if let Some(page) = app.pages.get(event, kind).filter(is_current) {
        return Ok(respond(&page));
    }

    let tracked = versions.track(event);
    let _turn = if can_share { Some(tracked.rendering.lock().await) } else { None };
    if let Some(page) = app.pages.get(event, kind).filter(is_current) {
        return Ok(respond(&page));
    }

    let version = versions.current(&tracked);
    let cx = if is_here { Context { freshness: Freshness::Local, ..cx } } else { cx };
    let page =
        Arc::new(CachedPage::new(Arc::clone(&tracked), version, Box::pin(render(cx)).await?));
    if page.public {
        app.pages.put(event, kind, &page);
    }
    Ok(respond(&page))
}

fn response(
    coding: Coding,
    kind: PageKind,
    page: &CachedPage,
    mut reach: ReadPosition,
) -> Response {
    let [catalog, sale] = page.shows;
    reach.catalog.index = reach.catalog.index.max(catalog);
    reach.sale.index = reach.sale.index.max(sale);
    let variant = page.body.get(coding);
    let mut response = Response::new(variant.bytes.clone().into());
    let headers = response.headers_mut();
    headers.reserve(headers::HEADERS_USUAL);
    headers.insert(header::CONTENT_TYPE, kind.media());
    headers.extend(variant.coding.header().map(|coding| (header::CONTENT_ENCODING, coding)));
    headers.insert(header::ETAG, variant.tag.clone());
    if !matches!(kind, PageKind::Map | PageKind::Shop(..)) {
        headers.insert(header::VARY, headers::VARY_ACCEPT);
    }
    if page.public {
        headers.insert(header::CACHE_CONTROL, headers::CACHE_BRIEFLY);
    }
    match kind {
        PageKind::Map => headers::set_read(headers, reach.sale, reach.age_ms),
        _ => headers::set_read_position(headers, reach),
    }
    response
}
