//! Checks of the proxy or CDN: that `limits.proxies` has it, and that the nodes reach it.

use std::collections::{BTreeMap, BTreeSet};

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

/// Only a warning, because some networks cannot call themselves. An outage that lasts is a problem.
pub fn check_public_url(nodes: &[&NodeView]) -> Vec<Finding> {
    let mut places = BTreeMap::<&str, Vec<String>>::new();
    for node in nodes {
        if let Some(error) = &node.public_url_error {
            places.entry(error).or_default().push(format!("n{}", node.node));
        }
    }
    let advice = "open the shop from outside, and check the proxy, its certificate and the DNS";
    let finding = |(error, nodes): (&str, Vec<String>)| {
        Finding::new(Verdict::Warn, Check::PublicUrl, &nodes.join(" "), error, advice)
    };
    places.into_iter().map(finding).collect()
}
