//! The configuration of the HTTP API. Everything but the name and the secret has a default.

use std::sync::Arc;
use std::time::Duration;

pub use boxoffice_cluster_config::network::Network;
use boxoffice_cluster_config::payment::ProviderKind;
use boxoffice_cluster_config::site::Site;
use boxoffice_tls::clients::Clients;

/// Shortest lifetime of a hold, in seconds, unless the configuration has another one.
pub(crate) const HOLD_TTL_S_MIN: u64 = 120;

/// A clock that returns microseconds since the Unix epoch.
pub type WallClock = Arc<dyn Fn() -> u64 + Send + Sync>;

#[derive(Clone)]
pub struct ApiConfig {
    /// The cluster's name: issuer and audience of access tokens.
    pub cluster_id: String,
    /// The cluster's secret. Signing keys are derived from it, so that every node accepts every
    /// node's tokens.
    pub secret: [u8; 32],
    /// TLS for clients; `None` = plain HTTP, behind a proxy or on the same machine.
    pub tls: Option<Arc<Clients>>,
    /// Our own proxies and load balancers. They are trusted to report the client's address.
    pub proxies: Vec<Network>,
    /// Whether connections from our proxies start with the client's address (PROXY protocol,
    /// version 2).
    pub proxy_protocol: bool,
    /// Networks whose addresses are exempt from per-address limits. Per-user limits apply to all
    /// accounts.
    pub exempt: Vec<Network>,
    /// Networks that may read metrics without logging in.
    pub metrics_readers: Vec<Network>,
    /// Origins of other sites, such as `https://shop.example`, whose pages may call the API with an
    /// access token (never with our cookies).
    pub allowed_origins: Vec<String>,
    pub provider: ProviderKind,
    /// The key with which checkout pages call the payment provider.
    pub publishable_key: Option<String>,
    pub site: Site,
    /// The public address of the site, without a trailing slash.
    pub public_url: String,
    /// Base URL of images, such as `https://cdn.example`; empty = every node serves them itself.
    pub media_base: String,
    pub limits: RateLimits,
    /// Multiplies the allowances of an address, for crowds that share one; at least 1.
    pub allowance_scale: f64,
    /// Most requests in progress. Further ones get 503 at once.
    pub requests_max: usize,
    /// Most open connections. A further one replaces an idle connection, or is closed at once if
    /// none is idle.
    pub connections_max: usize,
    /// Most open live sockets and streams.
    pub sockets_max: usize,
    /// How long a read may take.
    pub read_deadline: Duration,
    /// How long a write may take before its outcome is unknown.
    pub write_deadline: Duration,
    /// How long a client may take for the PROXY header and for the TLS handshake.
    pub handshake_timeout: Duration,
    /// How long a connection may be without a complete request.
    pub idle_timeout: Duration,
    /// How long a client may take to send a body, and how long an upload of staff may stall.
    pub body_timeout: Duration,
    /// How long a client may accept none of the data sent to it before its connection is closed.
    pub stalled_timeout: Duration,
    /// How long connections may take to finish after shutdown starts.
    pub drain_timeout: Duration,
    /// How long an access token is valid.
    pub token_ttl: Duration,
    /// Whether sensitive routes need a recent code from sessions of accounts with a second factor.
    pub requires_step_up: bool,
    /// Whether the page is served over TLS. If so, cookies are marked Secure, and browsers are told
    /// to use only TLS.
    pub secure_cookies: bool,
    /// Most seats and places in one hold.
    pub seats_per_hold_max: usize,
    /// Shortest lifetime of holds that an event can have, in seconds.
    pub hold_ttl_min_s: u64,
    pub clock: WallClock,
}

impl ApiConfig {
    /// The defaults for a cluster with this name and secret.
    pub fn new(cluster_id: impl Into<String>, secret: [u8; 32]) -> Self {
        Self {
            cluster_id: cluster_id.into(),
            secret,
            tls: None,
            proxies: Vec::new(),
            proxy_protocol: false,
            exempt: Vec::new(),
            metrics_readers: Vec::new(),
            allowed_origins: Vec::new(),
            provider: ProviderKind::None,
            publishable_key: None,
            site: Site::default(),
            public_url: String::new(),
            media_base: String::new(),
            limits: RateLimits::default(),
            allowance_scale: 1.0,
            requests_max: 4096,
            connections_max: 20_000,
            sockets_max: 10_000,
            read_deadline: Duration::from_secs(3),
            write_deadline: Duration::from_secs(5),
            handshake_timeout: Duration::from_secs(30),
            idle_timeout: Duration::from_secs(30),
            body_timeout: Duration::from_secs(10),
            stalled_timeout: Duration::from_secs(30),
            drain_timeout: Duration::from_secs(10),
            token_ttl: Duration::from_secs(15 * 60),
            requires_step_up: false,
            secure_cookies: false,
            seats_per_hold_max: 50,
            hold_ttl_min_s: HOLD_TTL_S_MIN,
            clock: Arc::new(system_clock),
        }
    }

    /// The current time, in microseconds since the Unix epoch.
    pub fn now_us(&self) -> u64 {
        (self.clock)()
    }
}

fn system_clock() -> u64 {
    let since =
        std::time::SystemTime::now().duration_since(std::time::UNIX_EPOCH).unwrap_or_default();
    u64::try_from(since.as_micros()).unwrap_or(u64::MAX)
}

/// A rate limit that allows bursts.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Rate {
    /// Requests per minute in the long run; at least 1.
    pub per_minute: u32,
    /// Requests at the same time; at least 1.
    pub burst: u32,
}

/// All rate limits.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct RateLimits {
    /// All requests of one address (IPv6: one /56), except for light ones: health checks and files
    /// of the page.
    pub address: Rate,
    /// All requests of one account.
    pub user: Rate,
    /// Wrong passwords from one address.
    pub login_address: Rate,
    /// Logins to one account from one address or device.
    pub login_account: Rate,
    /// E-mails to one address.
    pub mail: Rate,
}

impl Default for RateLimits {
    fn default() -> Self {
        Self {
            address: Rate { per_minute: 6_000, burst: 400 },
            user: Rate { per_minute: 3_000, burst: 200 },
            login_address: Rate { per_minute: 3, burst: 20 },
            login_account: Rate { per_minute: 10, burst: 20 },
            mail: Rate { per_minute: 1, burst: 3 },
        }
    }
}
