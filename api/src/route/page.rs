//! Serves pages from the cache.
//!
//! ```text
//! request -> which index has this node applied? -> is the cached page of the event's version? -- yes -> its bytes, with that index
//!                                                                                            -- no --> render once for all waiters
//! ```
//! Apply raises an event's version before the node reports the entry as applied. So a page whose version is current after the applied
//! index was read shows everything up to that index, however long ago it was rendered. The same bytes serve local reads, reads with a
//! minimum revision and linearizable reads.
//!
//! A page can also show a later state, if an entry was applied while it was rendered. The page records the state that it shows, and the
//! response names the later of the two. A client that sends this revision to another node does not get an older state there.

use std::sync::Arc;

use axum::body::Body;
use axum::http::{Response, StatusCode, header};
use boxoffice_ledger::ids::EventId;
use boxoffice_ledger::time::Timestamp;

use super::{Outcome, PUBLIC_FOR_A_MOMENT};
use crate::backend::{Freshness, Reach};
use crate::call::Call;
use crate::compression::Coding;
use crate::edge::Edge;
use crate::error::HttpProblem;
use crate::headers;
use crate::page_cache::{CachedPage, PageKind, Rendered};

/// Answers with the cached page, or with one that `render` creates.
///
/// # Errors
/// Those of the backend and of `render`.
pub async fn answer(
    edge: &Arc<Edge>,
    call: &Call,
    event: EventId,
    kind: PageKind,
    render: impl AsyncFnOnce() -> Result<Rendered, HttpProblem>,
) -> Outcome {
    let cx = call.fresh(Freshness::Local);
    // This index must be read before the cache: see the module documentation.
    let reach = match cx.freshness {
        Freshness::Local => edge.backend.reach(event),
        _ => edge.backend.reached(cx, event).await?,
    };
    let versions = edge.hub.versions();
    let is_over = |until: Timestamp| until.0 <= edge.config.now_us();
    let is_current = |page: &Arc<CachedPage>| versions.current(&page.event) == page.rendered_at && !page.until.is_some_and(is_over);
    if let Some(page) = edge.pages.get(event, kind).filter(is_current) {
        return Ok(response(call, kind, &page, reach));
    }
    let tracked = versions.track(event);
    let _turn = tracked.rendering.lock().await;
    if let Some(page) = edge.pages.get(event, kind).filter(is_current) {
        return Ok(response(call, kind, &page, reach));
    }
    let version = versions.current(&tracked);
    let page = Arc::new(CachedPage::new(Arc::clone(&tracked), version, render().await?));
    if page.public {
        edge.pages.put(event, kind, &page);
    }
    Ok(response(call, kind, &page, reach))
}

fn response(call: &Call, kind: PageKind, page: &CachedPage, mut reach: Reach) -> Response<Body> {
    let [catalog, sale] = page.shows;
    reach.catalog.index = reach.catalog.index.max(catalog);
    reach.sale.index = reach.sale.index.max(sale);
    let variant = page.body.get(Coding::asked(&call.parts.headers));
    let is_known = call.has_tag(variant.tag.as_bytes());
    let mut response = Response::new(if is_known { Body::empty() } else { Body::from(variant.bytes.clone()) });
    if is_known {
        *response.status_mut() = StatusCode::NOT_MODIFIED;
    }
    let headers = response.headers_mut();
    headers.reserve(headers::HEADERS_USUAL);
    if !is_known {
        headers.insert(header::CONTENT_TYPE, kind.media());
        if let Some(coding) = variant.coding.header() {
            headers.insert(header::CONTENT_ENCODING, coding);
        }
    }
    headers.insert(header::ETAG, variant.tag.clone());
    headers.insert(header::VARY, kind.vary());
    if matches!(kind, PageKind::Event(_)) && page.public {
        page.event.view();
    }
    // A request for a certain freshness must reach this node, not a cache on the way.
    if page.public && call.freshness.is_none() {
        headers.insert(header::CACHE_CONTROL, PUBLIC_FOR_A_MOMENT);
    }
    match kind {
        PageKind::Map => headers::set_read(headers, reach.sale, reach.age_ms),
        _ => headers::set_reach(headers, reach),
    }
    response
}
