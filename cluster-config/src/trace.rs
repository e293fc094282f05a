//! Carries the context of a trace from one process to the next, as a W3C `traceparent`. Only a
//! process that exports traces has contexts. It installs a [`Propagator`], so that no other crate
//! depends on OpenTelemetry.

use std::sync::OnceLock;

use tracing::Span;

/// Converts between spans and their contexts.
pub struct Propagator {
    /// The `traceparent` of a span.
    pub inject: fn(&Span) -> String,
    /// Makes a new span the child of a `traceparent`. It ignores one that is not valid.
    pub extract: fn(&Span, &str),
}

static PROPAGATOR: OnceLock<Propagator> = OnceLock::new();

/// From now on, contexts are propagated.
pub fn enable(propagator: Propagator) {
    PROPAGATOR.get_or_init(|| propagator);
}

/// The context that another process needs to continue the trace of `span`; empty if there is none.
pub fn parent_for_peer(span: &Span) -> String {
    PROPAGATOR
        .get()
        .filter(|_| !span.is_disabled())
        .map(|propagator| (propagator.inject)(span))
        .unwrap_or_default()
}

/// Makes `span`, which has not been entered yet, part of the trace of another process.
pub fn continue_from(span: &Span, parent: &str) {
    if let Some(propagator) = PROPAGATOR.get() {
        (propagator.extract)(span, parent);
    }
}
