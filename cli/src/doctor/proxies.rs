//! The check for a proxy or CDN that `limits.proxies` lacks.

use std::collections::BTreeSet;

use boxoffice_api::backend::NodeView;
use boxoffice_api::limits::unlisted_proxies::CLIENTS_MIN;

use super::{Check, Finding, Verdict};

/// Only a warning, because the nodes have nothing but a header that anybody can forge.
pub fn check(nodes: &[&NodeView]) -> Option<Finding> {
    let all = nodes.iter().flat_map(|node| &node.unlisted_proxies).map(String::as_str);
    let addresses = Vec::from_iter(BTreeSet::from_iter(all));
    if addresses.is_empty() {
        return None;
    }
    let detail = format!(
        "{CLIENTS_MIN} or more clients are named behind {}, and share the limits of one address",
        addresses.join(", ")
    );
    let advice = "add your CDN or proxy to limits.proxies. List only addresses that you know, \
                  because anybody can forge X-Forwarded-For";
    Some(Finding::new(Verdict::Warn, Check::Proxies, "the cluster", detail, advice))
}
