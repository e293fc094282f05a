//! Translates the node's configuration into that of the API server.

use std::sync::Arc;
use std::time::Duration;

use boxoffice_api::config::{ApiConfig, Network, Rate};
use boxoffice_cluster_config::file::Config;
use boxoffice_tls::clients::Clients;

use crate::process::files;

/// Creates the API server's configuration from a checked one.
pub fn config(config: &Config, secret: [u8; 32], tls: Option<Arc<Clients>>) -> ApiConfig {
    let mut api = ApiConfig::new(config.cluster.0.clone(), secret);
    api.tls = tls;
    let limits = &config.limits;
    api.proxies = networks(&limits.proxies);
    api.proxy_protocol = limits.proxy_protocol;
    api.exempt = networks(&limits.exempt);
    api.metrics_readers = networks(&limits.metrics_readers);
    [api.connections_max, api.sockets_max] =
        files::for_clients([limits.connections_max, limits.sockets_max]);
    api.allowed_origins.clone_from(&config.allowed_origins);
    api.provider = config.payment.provider;
    api.publishable_key.clone_from(&config.payment.publishable_key);
    api.site = config.site.clone();
    api.public_url = config.public_url_base();
    api.media_base = config.media.base().into();
    api.requires_step_up = config.accounts.require_step_up;
    api.secure_cookies = config.public_url_base().starts_with("https://");

    // The burst is a fifteenth of the requests per minute, but never less than a page load needs.
    let rate =
        |per_minute: u32| Rate { per_minute: per_minute.max(1), burst: (per_minute / 15).max(20) };
    let usual = f64::from(api.limits.address.per_minute);
    api.allowance_scale = (f64::from(limits.address_per_minute) / usual).max(1.0);
    api.limits.address = rate(config.limits.address_per_minute);
    api.limits.user = rate(config.limits.user_per_minute);
    api.limits.login_address = rate(config.limits.logins_per_minute);
    api.requests_max = config.limits.requests_max;
    api.hold_ttl_min_s = config.limits.hold_ttl_min_s;
    api.idle_timeout = Duration::from_secs(config.limits.idle_timeout_s);
    api
}

fn networks(texts: &[String]) -> Vec<Network> {
    texts.iter().filter_map(|text| Network::parse(text)).collect()
}
