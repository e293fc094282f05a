//! What a configuration still lacks before real customers come. These are warnings, except for
//! taking money without naming the seller.

use boxoffice_cluster_config::addresses::{MOVE_ADVICE, is_on_this_machine};
use boxoffice_cluster_config::file::Config;
use boxoffice_cluster_config::live::Need;
use boxoffice_cluster_config::payment::ProviderKind;

use super::{Check, Finding, Verdict};

/// One finding for each gap, or one finding that there is none.
pub fn check(config: &Config) -> Vec<Finding> {
    let Config { limits, payment, site, .. } = config;
    let is_test_key =
        payment.publishable_key.as_deref().is_some_and(|key| key.starts_with("pk_test_"));
    let is_pretend = payment.provider == ProviderKind::Sandbox
        || (payment.provider == ProviderKind::Stripe && is_test_key);
    let of_need = |need: Need| (!need.is_met(config), need.harm(), need.advice());
    let is_on_loopback = config.members.iter().any(|member| is_on_this_machine(&member.peer));
    let gaps = [
        of_need(Need::PublicUrl),
        (
            !config.public_url_base().starts_with("https://"),
            "buyers come without TLS",
            "give public_url an https:// address",
        ),
        (
            payment.provider == ProviderKind::None,
            "only free tickets can be sold",
            "fill in [payment]",
        ),
        (is_pretend, "payments move no money", "put Stripe's live keys into [payment]"),
        of_need(Need::Mail),
        of_need(Need::Backups),
        (
            site.terms_url.is_none() || site.privacy_url.is_none(),
            "the shop lacks its terms or its privacy policy",
            "fill in [site]",
        ),
        (
            limits.metrics_readers.is_empty() && config.alerts.ping_url.is_none(),
            "nobody notices a dead server",
            "set alerts.ping_url, or limits.metrics_readers for Prometheus",
        ),
        (config.alerts_email().is_none(), "no e-mail reports problems", "set alerts.email"),
        (
            config.members.len() < 3,
            "the cluster was founded with one node",
            if is_on_loopback { MOVE_ADVICE } else { "add nodes, unless you have" },
        ),
        (
            config.tls.insecure_peers,
            "nodes talk without TLS",
            "set [tls.peers], unless their network is protected by other means",
        ),
        (
            config.webhooks.allow_private,
            "webhooks can reach your private network",
            "remove webhooks.allow_private",
        ),
        (
            config.beacon.public_key.is_some(),
            "the draws of queues can be steered",
            "remove beacon.public_key",
        ),
    ];
    let finding = |verdict, detail: &str, advice| {
        Finding::new(verdict, Check::FirstSale, "the settings", detail, advice)
    };
    let mut found: Vec<Finding> = gaps
        .into_iter()
        .filter(|gap| gap.0)
        .map(|(_, gap, advice)| finding(Verdict::Warn, gap, advice))
        .collect();
    if !site.has_seller() {
        let verdict = if payment.provider == ProviderKind::Stripe && !is_pretend {
            Verdict::Fail
        } else {
            Verdict::Warn
        };
        found.push(finding(
            verdict,
            "receipts do not name the seller",
            "set seller_name, seller_address and contact_email in [site]",
        ));
    }
    if found.is_empty() { vec![finding(Verdict::Ok, "nothing is missing", "")] } else { found }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn gaps_are_listed_until_none_is_left() {
        let found = |text: &str| {
            check(&Config::parse(text).unwrap())
                .into_iter()
                .map(|found| found.detail)
                .collect::<Vec<_>>()
        };
        let complete = include_str!("../../../cluster-config/examples/three-nodes.toml");
        assert_eq!(found(complete), ["nothing is missing"]);
        assert_eq!(found(&complete.replace("pk_live_", "pk_test_")), ["payments move no money"]);
        assert_eq!(found(&format!("{complete}enabled = false")), ["no backup leaves the nodes"]);
        assert_eq!(found(include_str!("../../../cluster-config/examples/one-node.toml")).len(), 10);

        let alone = Config::parse(include_str!("../../../cluster-config/examples/one-node.toml"));
        assert!(check(&alone.unwrap()).iter().all(|found| !found.advice.contains("add nodes")));

        let fails = |text: &str| {
            check(&Config::parse(text).unwrap())
                .iter()
                .any(|found| matches!(found.verdict, Verdict::Fail))
        };
        let nameless = complete.replace("seller_name", "# seller_name");
        assert!(fails(&nameless) && !fails(&nameless.replace("pk_live_", "pk_test_")));
    }
}
