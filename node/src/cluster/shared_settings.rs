//! The settings that must be the same on all nodes, as fingerprints that the nodes compare. The
//! values never leave their node.

use std::collections::BTreeMap;

use boxoffice_cluster_config::file::Config;
use boxoffice_cluster_config::site::Site;

/// A node where one of these differs from the majority cannot serve clients: other nodes refuse its
/// tokens and tickets, it looks for events in the wrong groups, or it cannot take payments. Any
/// other difference only degrades something, and `boxoffice doctor` warns about it.
pub const ESSENTIAL: [&str; 3] = ["groups", "payment.provider", "secret_file"];

/// The fingerprint of each setting, by its name in the configuration.
pub fn fingerprints(config: &Config, secret: &[u8; 32]) -> BTreeMap<String, u64> {
    let payment = &config.payment;
    let media = &config.media;
    let backup = &config.backup;
    let bucket = |s3: &Option<boxoffice_cluster_config::media::Bucket>| {
        s3.as_ref().map(|s3| (s3.endpoint.clone(), s3.bucket.clone()))
    };
    let values = [
        ("groups", format!("{:?}", config.groups)),
        ("secret_file", format!("{secret:?}")),
        ("payment.provider", format!("{:?} {:?}", payment.provider, payment.base_url)),
        ("payment.return_url", config.return_url()),
        ("payment.publishable_key", format!("{:?}", payment.publishable_key)),
        ("payment.methods", payment.has_paypal().to_string()),
        ("site", site_text(&config.site)),
        ("payment.authentication_timeout_s", payment.bank_time_ms().to_string()),
        ("payment.request_three_d_secure", payment.requests_three_d_secure().to_string()),
        ("payment.requests_per_second", format!("{:?}", payment.rate_limits())),
        ("tickets", format!("{:?}", config.tickets)),
        // The text that 0.2.0 compares, so that a rolling upgrade shows no difference.
        (
            "accounts",
            format!(
                "Accounts {{ erase_guests_after_days: {}, require_second_factor: {} }}",
                config.accounts.guest_days(),
                config.accounts.require_second_factor
            ),
        ),
        ("accounts.erase_guests_after_days", config.accounts.subscriber_days().to_string()),
        ("accounts.require_step_up", config.accounts.require_step_up.to_string()),
        ("media.base_url", media.base().to_owned()),
        ("media.s3", format!("{:?}", bucket(&media.s3))),
        ("public_url", format!("{:?}", config.public_url)),
        (
            "backup",
            format!(
                "{} {} {} {:?}",
                backup.enabled,
                backup.interval_hours,
                backup.ship_interval_s,
                bucket(&backup.s3)
            ),
        ),
        ("backup.key_file", backup.key_file.is_some().to_string()),
    ];
    values.into_iter().map(|(name, value)| (name.to_owned(), fingerprint(name, &value))).collect()
}

/// The text that 0.2.0 compares, so that a rolling upgrade shows no difference.
fn site_text(site: &Site) -> String {
    format!("{site:?}").replacen(", legal_notice_url: ", ", logo_url: None, legal_notice_url: ", 1)
}

/// [`fingerprints`] as `GET /cluster/status` shows them.
pub fn hex_fingerprints(config: &Config, secret: &[u8; 32]) -> BTreeMap<String, String> {
    let all = fingerprints(config, secret).into_iter();
    all.map(|(name, fingerprint)| (name, format!("{fingerprint:016x}"))).collect()
}

/// A one-way function. The secret has 256 random bits, so it cannot be found by trying.
fn fingerprint(name: &str, value: &str) -> u64 {
    let key =
        blake3::derive_key("boxoffice 2026 fingerprint of a shared setting", value.as_bytes());
    let hash = blake3::keyed_hash(&key, name.as_bytes());
    hash.as_bytes().first_chunk().map_or(0, |bytes| u64::from_le_bytes(*bytes))
}

#[cfg(test)]
mod tests {
    use super::*;

    const EXAMPLE: &str = include_str!("../../../cluster-config/examples/three-nodes.toml");

    /// If one changed, the first upgraded node would never get ready. If a `Debug` text has
    /// changed, write out the old one above.
    #[test]
    fn essential_fingerprints_are_the_same_in_every_version() {
        let mut config = Config::parse(EXAMPLE).unwrap();
        let secret = format!("[{}]", ["1"; 32].join(", "));
        for provider in ["None", "Sandbox", "Stripe"] {
            config.payment.provider = provider.to_lowercase().try_into().unwrap();
            let provider = format!("{provider} Some(\"https://api.stripe.com\")");
            for (name, text) in ESSENTIAL.into_iter().zip([
                "GroupCounts { events: 8, users: 4 }",
                provider.as_str(),
                secret.as_str(),
            ]) {
                assert_eq!(
                    fingerprints(&config, &[1; 32])[name],
                    fingerprint(name, text),
                    "{name}"
                );
            }
        }
    }

    #[test]
    fn the_site_has_the_text_of_the_previous_release() {
        assert_eq!(
            site_text(&Site::default()),
            "Site { name: \"boxoffice\", seller_name: None, seller_address: None, tax_id: None, \
             tax_note: None, contact_email: None, logo_url: None, legal_notice_url: None, \
             terms_url: None, privacy_url: None, language: \"en\" }"
        );
    }

    #[test]
    fn nodes_of_one_cluster_agree_and_a_different_secret_is_detected() {
        let [one, two] = [EXAMPLE, &EXAMPLE.replacen("node = 1", "node = 2", 1)]
            .map(|text| Config::parse(text).unwrap());
        let expected = fingerprints(&one, &[1; 32]);
        assert_eq!(fingerprints(&two, &[1; 32]), expected);
        assert!(ESSENTIAL.iter().all(|name| expected.contains_key(*name)));
        let other = fingerprints(&one, &[2; 32]);
        let differ: Vec<&String> =
            expected.keys().filter(|name| expected[*name] != other[*name]).collect();
        assert_eq!(differ, ["secret_file"]);
        let free = Config::parse(EXAMPLE)
            .map(|config| Config { payment: Default::default(), ..config })
            .unwrap();
        assert_ne!(fingerprints(&free, &[1; 32])["payment.provider"], expected["payment.provider"]);
    }
}
