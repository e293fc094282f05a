//! This node's certificates: loaded at the start, reloaded when their files change, with warnings
//! before they expire.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::{Duration, Instant};

use anyhow::{Context, bail};
use boxoffice_cluster_config::file::Config;
use boxoffice_cluster_config::tls::peer_name;
use boxoffice_ledger::ids::Hex;
use boxoffice_tls::certificate::{Certificate, format_duration};
use boxoffice_tls::clients::Clients;
use boxoffice_tls::files::{KeyFiles, PeerFiles};
use boxoffice_tls::now_s;
use boxoffice_tls::peers::Peers;
use boxoffice_tls::wallet::WalletCertificate;

/// How often the files are checked, so that a replaced certificate is loaded even without a new
/// connection.
const POLL_INTERVAL: Duration = Duration::from_secs(5);
/// How often the warning about a certificate is repeated.
const LOG_INTERVAL: Duration = Duration::from_secs(12 * 3600);
/// How long before a certificate expires the warnings start, in seconds.
const WARN_BEFORE_S: i64 = 30 * 86_400;

pub struct Certificates {
    /// For connections between nodes.
    pub peers: Option<Arc<Peers>>,
    /// For connections from clients.
    pub clients: Option<Arc<Clients>>,
    /// For wallet files.
    pub wallet: Option<Arc<WalletCertificate>>,
}

impl Certificates {
    /// Loads the files that the configuration names. An expired certificate is not an error here:
    /// the node can still serve whatever needs no other node.
    ///
    /// # Errors
    /// When files are missing, do not match, or belong to another node.
    pub fn open(config: &Config) -> anyhow::Result<Self> {
        let key_files = |certificate: &std::path::Path, key: &std::path::Path| KeyFiles {
            certificate: certificate.into(),
            key: key.into(),
        };
        let peers = config.tls.peers.as_ref().map(|files| {
            let files =
                PeerFiles { ca: files.ca.clone(), own: key_files(&files.certificate, &files.key) };
            Peers::open(files, &peer_name(&config.cluster, config.node))
                .map(Arc::new)
                .context("tls.peers")
        });
        let clients = config.tls.clients.as_ref().map(|files| {
            let files = key_files(&files.certificate, &files.key);
            Clients::open(files).map(Arc::new).context("tls.clients")
        });
        let wallet = config.wallet.as_ref().map(|files| {
            let files = key_files(&files.certificate, &files.key);
            WalletCertificate::open(files).map(Arc::new).context("[wallet], see docs/wallet.md")
        });
        Ok(Self {
            peers: peers.transpose()?,
            clients: clients.transpose()?,
            wallet: wallet.transpose()?,
        })
    }

    /// One for each CA that peers may use, in hexadecimal. Empty without TLS between nodes.
    pub fn ca_public_keys(&self) -> Vec<String> {
        let authorities = self.peers.iter().flat_map(|peers| peers.authorities());
        authorities.map(|ca| Hex(&ca.public_key).to_string()).collect()
    }

    /// The certificates for TLS as they are now, each with its use.
    pub fn current(&self) -> Vec<(&'static str, Certificate)> {
        let mut shown = Vec::new();
        if let Some(peers) = &self.peers {
            shown.push(("peers", peers.certificate()));
            // While one CA replaces another, the newer one counts.
            shown.extend(
                peers
                    .authorities()
                    .into_iter()
                    .max_by_key(|ca| ca.not_after_s)
                    .map(|ca| ("ca", ca)),
            );
        }
        shown.extend(self.clients.as_ref().map(|clients| ("clients", clients.certificate())));
        shown
    }
}

/// Checks the certificates of a configuration, and returns warnings.
///
/// # Errors
/// When they cannot be loaded, or a peer or client would reject them. A node starts in the second
/// case.
pub fn check(config: &Config) -> anyhow::Result<Vec<String>> {
    let certificates = Certificates::open(config)?;
    let now = now_s();
    let lapsed: Vec<String> = certificates
        .current()
        .iter()
        .filter_map(|(of, one)| {
            one.why_invalid(now).map(|lapse| format!("the certificate of tls ({of}): {lapse}"))
        })
        .collect();
    if !lapsed.is_empty() {
        bail!("{}", lapsed.join("; "));
    }

    let mut notes: Vec<String> = certificates
        .current()
        .iter()
        .filter_map(|(of, one)| expiry_warning(of, one, now))
        .collect();
    let own = config
        .members
        .iter()
        .find(|member| member.node == config.node)
        .and_then(|member| host(&member.http));
    if let (Some(clients), Some(host)) = (&certificates.clients, own)
        && !clients.certificate().covers(host)
    {
        notes.push(format!(
            "the certificate of tls.clients does not cover {host}, the address that this node \
             gives to clients"
        ));
    }
    Ok(notes)
}

/// Reloads changed files, and warns when a certificate is about to expire. Never returns.
pub async fn watch(certificates: Arc<Certificates>) {
    let mut warned: BTreeMap<&str, (u64, Instant)> = BTreeMap::new();
    loop {
        for (of, certificate) in certificates.current() {
            let Some(text) = expiry_warning(of, &certificate, now_s()) else { continue };
            let known = warned.get(of).is_some_and(|(end, when)| {
                *end == certificate.not_after_s && when.elapsed() < LOG_INTERVAL
            });
            if !known {
                tracing::warn!(of, "{text}");
                warned.insert(of, (certificate.not_after_s, Instant::now()));
            }
        }
        tokio::time::sleep(POLL_INTERVAL).await;
    }
}

/// The warning for a certificate that has expired or is about to.
fn expiry_warning(of: &str, certificate: &Certificate, now_s: u64) -> Option<String> {
    let left = certificate.seconds_left(now_s);
    if let Some(lapse) = certificate.why_invalid(now_s) {
        return Some(format!("the certificate of tls ({of}) is not valid: {lapse}"));
    }
    let left = u64::try_from(left).ok().filter(|_| left < WARN_BEFORE_S)?;
    Some(format!(
        "the certificate of tls ({of}) expires in {}: renew it, for example with `boxoffice \
         cluster cert renew`",
        format_duration(left)
    ))
}

/// The host of an `http(s)://host:port` address.
pub fn host(url: &str) -> Option<&str> {
    let authority = url.split_once("://")?.1.split('/').next()?;
    match authority.rsplit_once(':') {
        Some((host, port)) if port.bytes().all(|byte| byte.is_ascii_digit()) => Some(host),
        _ => Some(authority),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn warnings_start_thirty_days_before_the_end() {
        let day = 86_400;
        let certificate = Certificate {
            names: Vec::new(),
            addresses: Vec::new(),
            not_before_s: 0,
            not_after_s: 100 * day,
            public_key: Vec::new(),
        };
        assert_eq!(expiry_warning("peers", &certificate, 69 * day), None);
        assert!(
            expiry_warning("peers", &certificate, 71 * day).unwrap().contains("expires in 29 days")
        );
        assert!(
            expiry_warning("peers", &certificate, 103 * day)
                .unwrap()
                .contains("expired 3 days ago")
        );
    }

    #[test]
    fn the_host_is_between_scheme_and_port() {
        for (url, expected) in [
            ("https://a.example:7480/x", "a.example"),
            ("http://[::1]:80", "[::1]"),
            ("https://b", "b"),
        ] {
            assert_eq!(host(url), Some(expected));
        }
    }
}
