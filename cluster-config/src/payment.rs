//! The section `[payment]`: the payment provider, its address, and the files with its secrets.

use std::net::IpAddr;
use std::path::PathBuf;

use serde::{Deserialize, Serialize};
use strum::{IntoStaticStr, VariantNames};

use crate::live::Need;

/// The payment provider.
#[derive(
    Clone, Copy, Debug, Default, PartialEq, Eq, Deserialize, Serialize, IntoStaticStr, VariantNames,
)]
#[cfg_attr(test, derive(schemars::JsonSchema), schemars(!try_from))]
#[serde(rename_all = "lowercase", try_from = "String")]
#[strum(serialize_all = "snake_case", const_into_str)]
pub enum ProviderKind {
    /// No provider: only free orders can be paid.
    #[default]
    None,
    /// The sandbox provider, which moves no money. The web page offers its test cards.
    Sandbox,
    /// Stripe, or a server with the same API at `base_url`.
    Stripe,
}

impl TryFrom<String> for ProviderKind {
    type Error = &'static str;

    fn try_from(name: String) -> Result<Self, Self::Error> {
        [Self::None, Self::Sandbox, Self::Stripe]
            .into_iter()
            .find(|kind| kind.into_str() == name)
            .ok_or("write stripe, sandbox or none")
    }
}

/// A way to pay through the provider, with Stripe's name.
#[derive(
    Clone, Copy, Debug, PartialEq, Eq, Deserialize, Serialize, IntoStaticStr, VariantNames,
)]
#[cfg_attr(test, derive(schemars::JsonSchema), schemars(!try_from))]
#[serde(rename_all = "lowercase", try_from = "String")]
#[strum(serialize_all = "snake_case", const_into_str)]
pub enum PaymentMethod {
    /// Includes Apple Pay and Google Pay.
    Card,
    Paypal,
}

impl TryFrom<String> for PaymentMethod {
    type Error = &'static str;

    fn try_from(name: String) -> Result<Self, Self::Error> {
        [Self::Card, Self::Paypal]
            .into_iter()
            .find(|method| method.into_str() == name)
            .ok_or("write card or paypal")
    }
}

/// The section. Secrets are in separate files, never in the configuration.
#[derive(Clone, Debug, Default, Deserialize, Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields, default)]
pub struct Payment {
    /// With `stripe`, buyers pay through Stripe. The `sandbox` takes test cards, and moves no
    /// money. With `none`, buyers can order only free tickets, and the rest of this section is
    /// ignored.
    pub provider: ProviderKind,
    /// The URL of the provider's API, such as `https://api.stripe.com`. It must be the same on
    /// every node. `http://` is allowed only for private and loopback addresses. Required with a
    /// provider.
    pub base_url: Option<String>,
    /// A file with the secret key for the provider's API. Required with a provider.
    pub key_file: Option<PathBuf>,
    /// The key with which the checkout page calls Stripe, `pk_...`. Every visitor can read it.
    /// Required with Stripe.
    pub publishable_key: Option<String>,
    /// What this shop does without, although its key is live. Otherwise it needs `mail.smtp`,
    /// `public_url`, and backups outside `data_dir`: a new cluster is refused without them, and a
    /// running one reports a problem. Default: nothing is waived.
    pub live_without: Option<Vec<Need>>,
    /// The ways to pay that the checkout offers. The list must have `card`, which includes Apple
    /// Pay and Google Pay. It must be the same on every node. Default: only `card`.
    pub methods: Option<Vec<PaymentMethod>>,
    /// Files with the secrets that sign the provider's webhooks: one, or up to four during a
    /// rotation. Required with a provider.
    pub webhook_secret_files: Vec<PathBuf>,
    /// The URL to which banks send buyers back. It must be the same on every node. A change delays
    /// pending payments. Default: the shop's page `/tickets`.
    pub return_url: Option<String>,
    /// Seconds that buyers have to confirm a payment at their bank (3-D Secure), 1 to 600. Then the
    /// attempt is cancelled.
    #[cfg_attr(test, schemars(extend("default" = AUTHENTICATION_TIMEOUT_S_MAX)))]
    pub authentication_timeout_s: Option<u64>,
    /// Whether to request 3-D Secure for every card, and not only where the bank or the provider
    /// asks for it. Turn it on when somebody tests stolen cards. It must be the same on every node.
    #[cfg_attr(test, schemars(extend("default" = false)))]
    pub request_three_d_secure: Option<bool>,
    /// The provider's rate limit for the whole cluster, in requests per second, at least 1. It must
    /// be the same on every node. The default applies only to Stripe: the sandbox has no limit.
    #[cfg_attr(test, schemars(extend("default" = RateLimits::STRIPE.account)))]
    pub requests_per_second: Option<u32>,
    /// The provider's rate limit for each endpoint of its API, in requests per second from the
    /// whole cluster, at least 1. The default applies only to Stripe: the sandbox has no limit.
    #[cfg_attr(test, schemars(extend("default" = RateLimits::STRIPE.endpoint)))]
    pub endpoint_requests_per_second: Option<u32>,
}

/// The requests per second that a provider accepts; `None` = no limit.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct RateLimits {
    pub account: Option<u32>,
    pub endpoint: Option<u32>,
}

impl RateLimits {
    /// Those of a live account, unless Stripe has raised them:
    /// <https://docs.stripe.com/rate-limits>.
    pub const STRIPE: Self = Self { account: Some(100), endpoint: Some(25) };

    /// An order with 3-D Secure makes three requests, each to another endpoint. `None` = no limit.
    pub fn orders_per_second(self) -> Option<f64> {
        self.account
            .map(|limit| f64::from(limit) / 3.0)
            .into_iter()
            .chain(self.endpoint.map(f64::from))
            .reduce(f64::min)
    }
}

/// Most webhook secrets at the same time.
const SECRETS_MAX: usize = 4;

/// Longest `authentication_timeout_s`. The ledger cancels every attempt that is not authorized
/// after this time.
const AUTHENTICATION_TIMEOUT_S_MAX: u64 = 600;

impl Payment {
    /// Whether the publishable key is one of Stripe's live mode.
    pub fn has_live_key(&self) -> bool {
        self.publishable_key.as_deref().is_some_and(|key| key.starts_with("pk_live_"))
    }

    /// All mistakes in the section.
    pub(crate) fn errors(&self) -> Vec<String> {
        if self.provider == ProviderKind::None {
            return Vec::new();
        }
        let mut found = Vec::new();
        match self.base_url.as_deref() {
            None => found.push(
                "payment.base_url: missing: write the provider's address, such as \
                 https://api.stripe.com"
                    .into(),
            ),
            Some(url) if !is_safe(url) => found.push(format!(
                "payment.base_url = {url:?}: write https://host; http:// is allowed only for \
                 private and loopback addresses, because the secret key is sent there"
            )),
            Some(_) => {}
        }
        if self.methods.as_ref().is_some_and(|methods| !methods.contains(&PaymentMethod::Card)) {
            found.push(r#"payment.methods: write ["card"] or ["card", "paypal"]"#.into());
        }
        if self.key_file.is_none() {
            found.push(
                "payment.key_file: missing: name the file that holds the provider's secret key"
                    .into(),
            );
        }
        if !(1..=SECRETS_MAX).contains(&self.webhook_secret_files.len()) {
            found.push(format!(
                "payment.webhook_secret_files: {}: name 1 to {SECRETS_MAX} files",
                self.webhook_secret_files.len()
            ));
        }
        match self.publishable_key.as_deref() {
            None if self.provider == ProviderKind::Stripe => {
                found.push(
                    "payment.publishable_key: missing: copy the key that starts with pk_ from \
                     Stripe's dashboard"
                        .into(),
                );
            }
            // The value is not printed, because it may be the secret key.
            Some(key) if !key.starts_with("pk_") || key.contains(['.', ' ']) => {
                found.push(
                    "payment.publishable_key: write the key that starts with pk_; every visitor \
                     can read it"
                        .into(),
                );
            }
            _ => {}
        }
        if let Some(url) = self.return_url.as_deref().filter(|url| host(url).is_none()) {
            found.push(format!(
                "payment.return_url = {url:?}: write the address that buyers return to, or \
                 leave it out"
            ));
        }
        if self
            .authentication_timeout_s
            .is_some_and(|seconds| !(1..=AUTHENTICATION_TIMEOUT_S_MAX).contains(&seconds))
        {
            found.push(format!(
                "payment.authentication_timeout_s: write 1 to \
                 {AUTHENTICATION_TIMEOUT_S_MAX} seconds"
            ));
        }

        for (name, limit) in [
            ("requests", self.requests_per_second),
            ("endpoint_requests", self.endpoint_requests_per_second),
        ] {
            found.extend((limit == Some(0)).then(|| {
                format!(
                    "payment.{name}_per_second = 0: write the provider's limit, or leave it out"
                )
            }));
        }
        found
    }

    pub fn has_paypal(&self) -> bool {
        self.methods.iter().flatten().any(|method| *method == PaymentMethod::Paypal)
    }

    pub fn requests_three_d_secure(&self) -> bool {
        self.request_three_d_secure == Some(true)
    }

    pub fn rate_limits(&self) -> RateLimits {
        let usual = if self.provider == ProviderKind::Stripe {
            RateLimits::STRIPE
        } else {
            RateLimits::default()
        };
        RateLimits {
            account: self.requests_per_second.or(usual.account),
            endpoint: self.endpoint_requests_per_second.or(usual.endpoint),
        }
    }

    /// Time for buyers to confirm a payment at their bank, in milliseconds.
    pub fn bank_time_ms(&self) -> u64 {
        self.authentication_timeout_s.unwrap_or(AUTHENTICATION_TIMEOUT_S_MAX).saturating_mul(1000)
    }
}

/// Whether nobody on the way can read or change what is sent: the address uses TLS, or is on this
/// machine or in a private network.
pub(crate) fn is_safe(url: &str) -> bool {
    let Some(host) = host(url) else { return false };
    let is_near = match host.trim_matches(['[', ']']).parse::<IpAddr>() {
        Ok(IpAddr::V4(address)) => address.is_loopback() || address.is_private(),
        Ok(IpAddr::V6(address)) => address.is_loopback() || address.is_unique_local(),
        Err(_) => host == "localhost",
    };
    url.starts_with("https://") || is_near
}

/// The host of an `http://` or `https://` address.
fn host(url: &str) -> Option<&str> {
    let rest = url.strip_prefix("http://").or_else(|| url.strip_prefix("https://"))?;
    let authority = rest.split(['/', '?', '#']).next()?;
    let host = match authority.rsplit_once(':') {
        Some((host, port)) if port.bytes().all(|byte| byte.is_ascii_digit()) => host,
        _ => authority,
    };
    (!host.is_empty() && !host.contains('@') && !host.contains(char::is_whitespace)).then_some(host)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn stripe(base_url: &str) -> Payment {
        Payment {
            provider: ProviderKind::Stripe,
            base_url: Some(base_url.into()),
            key_file: Some("key".into()),
            publishable_key: Some("pk_test_1".into()),
            webhook_secret_files: vec!["secret".into()],
            return_url: Some("https://tickets.example.net/back".into()),
            ..Payment::default()
        }
    }

    #[test]
    fn keys_are_not_sent_without_tls() {
        for good in [
            "https://api.stripe.com",
            "http://127.0.0.1:1234",
            "http://localhost:1",
            "http://[::1]:80/",
            "http://10.1.2.3:80",
        ] {
            assert!(stripe(good).errors().is_empty(), "{good}");
        }
        for bad in [
            "http://api.stripe.com",
            "http://8.8.8.8:80",
            "ftp://127.0.0.1",
            "127.0.0.1:80",
            "https://",
            "https://me@host",
            "",
        ] {
            assert_eq!(stripe(bad).errors().len(), 1, "{bad}");
        }
    }

    #[test]
    fn missing_fields_are_reported_only_with_a_provider() {
        assert_eq!(
            Payment { provider: ProviderKind::Stripe, ..Payment::default() }.errors().len(),
            4
        );
        assert!(Payment::default().errors().is_empty());

        let leaked = Payment {
            publishable_key: Some("sk_live_1".into()),
            ..stripe("https://api.stripe.com")
        }
        .errors();
        assert!(leaked.len() == 1 && !leaked[0].contains("sk_live"), "{leaked:?}");

        let slow = |authentication_timeout_s| Payment {
            authentication_timeout_s,
            ..stripe("https://api.stripe.com")
        };
        assert_eq!((slow(Some(0)).errors().len(), slow(Some(601)).errors().len()), (1, 1));
        assert_eq!((slow(None).bank_time_ms(), slow(Some(7)).bank_time_ms()), (600_000, 7_000));

        let limited = |requests_per_second| Payment {
            requests_per_second,
            ..stripe("https://api.stripe.com")
        };
        assert_eq!((limited(Some(0)).errors().len(), limited(Some(1)).errors().len()), (1, 0));
    }
}
