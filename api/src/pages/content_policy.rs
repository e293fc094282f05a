//! The content security policies of pages. Pages load their own files and sockets, and images from
//! the host of media.

use axum::http::HeaderValue;

/// The hosts that Stripe.js needs. Source: the integration security guide of Stripe.
const STRIPE_SCRIPTS: &str = "https://js.stripe.com https://*.js.stripe.com";
const STRIPE_FRAMES: &str =
    "https://js.stripe.com https://*.js.stripe.com https://hooks.stripe.com";
const STRIPE_API: &str = "https://api.stripe.com";

pub struct ContentPolicies {
    /// Allows no script of another site.
    pub strict: HeaderValue,
    /// Also allows Stripe's Payment Element.
    pub checkout: HeaderValue,
}

impl ContentPolicies {
    /// `media_base` is the base URL of images, or empty.
    pub fn new(media_base: &str) -> Self {
        let media = media_base.splitn(4, '/').take(3).collect::<Vec<_>>().join("/");
        let policy = |scripts: &str, frames: &str, api: &str| {
            let text = format!(
                "default-src 'none'; script-src 'self' {scripts}; style-src 'self'; img-src 'self' \
                 data: {media}; font-src 'self'; connect-src 'self' {api}; frame-src {frames}; \
                 worker-src 'self'; manifest-src 'self'; base-uri 'none'; form-action 'self'; \
                 frame-ancestors 'none'"
            );
            // The configuration refuses an address that is not valid in a header.
            HeaderValue::try_from(text.replace(" ;", ";"))
                .unwrap_or(HeaderValue::from_static("default-src 'none'"))
        };
        Self {
            // The console prints a PDF from a frame.
            strict: policy("", "blob:", ""),
            checkout: policy(STRIPE_SCRIPTS, STRIPE_FRAMES, STRIPE_API),
        }
    }
}
