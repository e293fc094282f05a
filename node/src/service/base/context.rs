//! The deadline and the freshness of calls.

use std::time::{Duration, Instant};

use boxoffice_api::backend::{Context, Freshness};
use boxoffice_cluster_config::request_tag::RequestTag;

/// The context of background work, which has no caller.
pub fn context_of_system() -> Context {
    Context {
        deadline: Instant::now() + Duration::from_secs(10),
        freshness: Freshness::Local,
        from: None,
        request: RequestTag::NONE,
        grant: None,
        language: None,
    }
}

/// The context of a read that has everything that was acknowledged before it.
pub fn linearizable(cx: Context) -> Context {
    Context { freshness: Freshness::Linearizable, ..cx }
}

/// The context of a read whose failure must leave time for the rest of the request.
pub fn with_half_the_time(cx: Context) -> Context {
    Context {
        deadline: cx.deadline - cx.deadline.saturating_duration_since(Instant::now()) / 2,
        ..cx
    }
}
