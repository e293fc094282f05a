//! Popular pages of events: details, seat map and calendar entry. Each is rendered once for every
//! version of the event and served from memory by `page_response`.

use std::sync::{Arc, OnceLock};
use std::time::{Duration, Instant};

use axum::http::HeaderValue;
use boxoffice_ledger::ids::EventId;
use boxoffice_ledger::time::Timestamp;
use bytes::Bytes;

use super::event_version::{TrackedEvent, Version};
use crate::cache::Cache;
use crate::http::compression::Coding;
use crate::http::json::Expand;

/// Seat maps in the cache. That of a stadium has 30 kB.
const MAPS_MAX: usize = 512;
/// Other pages in the cache. Each has a few kB.
const PAGES_MAX: usize = 8192;
/// Responses of other shards in the cache. A tile of a join list has 1 MB.
const FORWARDED_MAX: usize = 256;
/// How long a node serves what it has got from another shard.
pub const KEPT_FOR: Duration = Duration::from_millis(250);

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
    pub fn media(self) -> HeaderValue {
        HeaderValue::from_static(match self {
            Self::Event(_) | Self::Map => "application/json",
            Self::LinkedData => "application/ld+json",
            Self::Shop(..) => "text/html; charset=utf-8",
            Self::Calendar => "text/calendar; charset=utf-8",
        })
    }
}

/// A page that was just rendered.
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

/// A body in one content coding.
pub struct Variant {
    pub coding: Coding,
    pub bytes: Bytes,
    pub tag: HeaderValue,
}

impl Variant {
    fn new(coding: Coding, bytes: Bytes, tag: &str) -> Self {
        let tag = match coding {
            Coding::Identity => format!("\"{tag}\""),
            Coding::Gzip => format!("\"{tag}-gzip\""),
            Coding::Zstd => format!("\"{tag}-zstd\""),
        };
        Self {
            coding,
            bytes,
            tag: HeaderValue::try_from(tag).unwrap_or(HeaderValue::from_static("\"\"")),
        }
    }
}

/// A body with its compressed forms. Each form is created when a client first requests it.
pub struct Variants {
    /// The ETag without a coding. It depends only on the content, so it is the same on every node.
    tag: String,
    plain: Variant,
    gzip: OnceLock<Option<Variant>>,
    zstd: OnceLock<Option<Variant>>,
}

impl Variants {
    /// The forms of a body. `version` is the first part of its ETag, if it has one.
    pub fn new(body: Vec<u8>, version: Option<u64>) -> Self {
        let hash = blake3::hash(&body).to_hex();
        let tag = match version {
            Some(version) => format!("{version}-{}", &hash[..16]),
            None => hash[..16].to_owned(),
        };
        let plain = Variant::new(Coding::Identity, body.into(), &tag);
        Self { tag, plain, gzip: OnceLock::new(), zstd: OnceLock::new() }
    }

    /// The body in a coding, or uncompressed if compression does not make it smaller.
    pub fn get(&self, coding: Coding) -> &Variant {
        let packed = match coding {
            Coding::Identity => return &self.plain,
            Coding::Gzip => &self.gzip,
            Coding::Zstd => &self.zstd,
        };
        let pack =
            || coding.pack(&self.plain.bytes).map(|bytes| Variant::new(coding, bytes, &self.tag));
        packed.get_or_init(pack).as_ref().unwrap_or(&self.plain)
    }
}

/// A rendered page of an event.
pub struct CachedPage {
    pub event: Arc<TrackedEvent>,
    /// The version of the event from which it was rendered.
    pub rendered_at: Version,
    pub body: Variants,
    /// See [`Rendered`].
    pub public: bool,
    /// See [`Rendered`].
    pub until: Option<Timestamp>,
    /// See [`Rendered`].
    pub shows: [u64; 2],
    /// When it was rendered, and the age of its state then, in milliseconds.
    pub age: (Instant, u64),
}

impl CachedPage {
    pub fn new(event: Arc<TrackedEvent>, rendered_at: Version, rendered: Rendered) -> Self {
        let Rendered { body, version, public, until, shows, age_ms } = rendered;
        Self {
            event,
            rendered_at,
            body: Variants::new(body, version),
            public,
            until,
            shows,
            age: (Instant::now(), age_ms),
        }
    }
}

/// A call to another shard, which all requests for the same page share.
pub struct SharedResponse {
    pub asked: Instant,
    /// Headers and body; `None` if the response is not for everyone.
    pub response: tokio::sync::OnceCell<Option<(axum::http::HeaderMap, Bytes)>>,
}

/// The rendered pages that a node keeps in memory.
pub struct PageCache {
    maps: Cache<EventId, Arc<CachedPage>>,
    pages: Cache<(EventId, PageKind), Arc<CachedPage>>,
    /// By the hash of what selects the response.
    pub forwarded: Cache<blake3::Hash, Arc<SharedResponse>>,
}

impl Default for PageCache {
    fn default() -> Self {
        Self {
            maps: Cache::new(MAPS_MAX),
            pages: Cache::new(PAGES_MAX),
            forwarded: Cache::new(FORWARDED_MAX),
        }
    }
}

impl PageCache {
    /// A page in the cache. It may be outdated.
    pub fn get(&self, event: EventId, kind: PageKind) -> Option<Arc<CachedPage>> {
        match kind {
            PageKind::Map => self.maps.get(&event),
            _ => self.pages.get(&(event, kind)),
        }
    }

    pub fn put(&self, event: EventId, kind: PageKind, page: &Arc<CachedPage>) {
        match kind {
            PageKind::Map => self.maps.put(event, Arc::clone(page)),
            _ => self.pages.put((event, kind), Arc::clone(page)),
        }
    }
}
