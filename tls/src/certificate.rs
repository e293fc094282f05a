//! Reads the names and the validity from a certificate. Does not verify its signature.

use std::net::IpAddr;

use x509_cert::der::Decode;
use x509_cert::ext::pkix::SubjectAltName;
use x509_cert::ext::pkix::name::GeneralName;

use crate::TlsError;

/// The names and the validity of a certificate.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Certificate {
    /// DNS names, without normalization.
    pub names: Vec<String>,
    /// IP addresses.
    pub addresses: Vec<IpAddr>,
    /// Start of the validity, in seconds since the Unix epoch.
    pub not_before_s: u64,
    /// End of the validity, in seconds since the Unix epoch.
    pub not_after_s: u64,
    /// The raw key of the subject, without its algorithm.
    pub public_key: Vec<u8>,
}

impl Certificate {
    /// Parses a certificate from DER.
    ///
    /// # Errors
    /// When the bytes are not a certificate.
    pub fn read(der: &[u8]) -> Result<Self, TlsError> {
        let unreadable =
            |error: x509_cert::der::Error| TlsError::Unfit(format!("not a certificate: {error}"));
        let certificate = x509_cert::Certificate::from_der(der).map_err(unreadable)?;
        let body = certificate.tbs_certificate();
        let mut read = Self {
            names: Vec::new(),
            addresses: Vec::new(),
            not_before_s: body.validity().not_before.to_unix_duration().as_secs(),
            not_after_s: body.validity().not_after.to_unix_duration().as_secs(),
            public_key: body.subject_public_key_info().subject_public_key.raw_bytes().to_vec(),
        };
        if let Some((_, alternatives)) =
            body.get_extension::<SubjectAltName>().map_err(unreadable)?
        {
            for name in alternatives.0 {
                match name {
                    GeneralName::DnsName(name) => read.names.push(name.as_str().to_owned()),
                    GeneralName::IpAddress(bytes) => {
                        read.addresses.extend(address(bytes.as_bytes()))
                    }
                    _ => {}
                }
            }
        }
        Ok(read)
    }

    /// Whether the certificate has exactly this DNS name. Wildcards do not match, because they
    /// cannot identify a node.
    pub fn has_name(&self, name: &str) -> bool {
        self.names.iter().any(|known| known == name)
    }

    /// Whether the certificate is valid for a host by the rules of browsers: by its address, its
    /// name, or a wildcard.
    pub fn covers(&self, host: &str) -> bool {
        if let Ok(address) = host.trim_matches(['[', ']']).parse::<IpAddr>() {
            return self.addresses.contains(&address);
        }
        let parent = host.split_once('.').map(|(_, parent)| parent);
        self.names.iter().any(|name| {
            name.eq_ignore_ascii_case(host)
                || name
                    .strip_prefix("*.")
                    .zip(parent)
                    .is_some_and(|(name, host)| name.eq_ignore_ascii_case(host))
        })
    }

    /// Why the certificate is not valid at this time, in seconds since the Unix epoch; `None` if it
    /// is valid.
    pub fn why_invalid(&self, now_s: u64) -> Option<String> {
        if now_s > self.not_after_s {
            return Some(format!("it expired {} ago", format_duration(now_s - self.not_after_s)));
        }
        (now_s < self.not_before_s).then(|| {
            format!(
                "it is not valid for another {}: check the clock",
                format_duration(self.not_before_s - now_s)
            )
        })
    }

    /// The remaining validity at this time, in seconds; negative if the certificate has expired.
    pub fn seconds_left(&self, now_s: u64) -> i64 {
        i64::try_from(self.not_after_s)
            .unwrap_or(i64::MAX)
            .saturating_sub(i64::try_from(now_s).unwrap_or(i64::MAX))
    }
}

fn address(bytes: &[u8]) -> Option<IpAddr> {
    match bytes.len() {
        4 => <[u8; 4]>::try_from(bytes).ok().map(IpAddr::from),
        16 => <[u8; 16]>::try_from(bytes).ok().map(IpAddr::from),
        _ => None,
    }
}

/// Formats a duration for people.
pub fn format_duration(seconds: u64) -> String {
    match seconds {
        0..7_200 => format!("{} minutes", seconds / 60),
        7_200..172_800 => format!("{} hours", seconds / 3_600),
        _ => format!("{} days", seconds / 86_400),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn hosts_are_covered_by_names_wildcards_and_addresses() {
        let certificate = Certificate {
            names: vec!["a.example.net".into(), "*.shop.example.net".into()],
            addresses: vec!["10.0.0.1".parse().unwrap(), "::1".parse().unwrap()],
            not_before_s: 100,
            not_after_s: 200,
            public_key: Vec::new(),
        };
        for host in
            ["a.example.net", "A.Example.NET", "x.shop.example.net", "10.0.0.1", "[::1]", "::1"]
        {
            assert!(certificate.covers(host), "{host}");
        }

        for host in
            ["b.example.net", "shop.example.net", "y.x.shop.example.net", "10.0.0.2", "", "net"]
        {
            assert!(!certificate.covers(host), "{host}");
        }
        assert!(!certificate.has_name("x.shop.example.net"), "a wildcard names nobody");
    }

    #[test]
    fn a_certificate_expires() {
        let certificate = Certificate {
            names: Vec::new(),
            addresses: Vec::new(),
            not_before_s: 1_000,
            not_after_s: 2_000,
            public_key: Vec::new(),
        };
        assert_eq!((certificate.why_invalid(1_000), certificate.why_invalid(2_000)), (None, None));
        assert!(certificate.why_invalid(2_000 + 3 * 86_400).unwrap().contains("3 days ago"));
        assert!(certificate.why_invalid(10).unwrap().contains("clock"));
        assert_eq!((certificate.seconds_left(1_500), certificate.seconds_left(2_500)), (500, -500));
    }

    #[test]
    fn other_bytes_are_no_certificate() {
        for bytes in [&b""[..], b"x", &[0x30, 0x80], &[0xff; 400]] {
            assert!(Certificate::read(bytes).is_err());
        }
    }
}
