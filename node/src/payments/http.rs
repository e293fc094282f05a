//! The HTTP client for the payment provider and for the servers of drand.

use std::time::Duration;

/// Timeout for connecting.
const CONNECT_MAX: Duration = Duration::from_secs(2);

/// Timeout for a whole request, including connecting. It leaves a third of the time of an attempt
/// for finding a lost response.
const RESPONSE_MAX: Duration = Duration::from_secs(20);

/// Creates a client for these URLs. It follows no redirects, because a key belongs to one host.
///
/// # Errors
/// When TLS cannot be set up, such as on a machine without root certificates.
pub fn client(urls: &[String]) -> reqwest::Result<reqwest::Client> {
    let builder = boxoffice_api::client::http();
    let builder = builder
        .connect_timeout(CONNECT_MAX)
        .timeout(RESPONSE_MAX)
        .redirect(reqwest::redirect::Policy::none());
    // Root certificates are only loaded for https URLs.
    let needs_roots = urls.iter().any(|url| url.starts_with("https://"));
    if needs_roots { builder.build() } else { builder.tls_certs_only([]).build() }
}
