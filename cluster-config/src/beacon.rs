//! The section `[beacon]`: where nodes fetch the public random values that go into the draws of
//! queues.

use serde::{Deserialize, Serialize};

use crate::payment::is_safe;

#[derive(Clone, Debug, PartialEq, Eq, Deserialize, Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields, default)]
pub struct Beacon {
    /// The URLs of drand servers, in the order in which they are asked. If the list is empty, staff
    /// must enter the beacon's signature for each draw.
    pub endpoints: Vec<String>,
    /// Only for tests: the key of another beacon, as hexadecimal digits. Its owner can choose the
    /// result of a draw, so `boxoffice queue verify` reports such a draw as a contradiction, unless
    /// it is given the key. Default: the key of drand quicknet.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub public_key: Option<String>,
}

impl Default for Beacon {
    fn default() -> Self {
        let public = [
            "https://api.drand.sh",
            "https://drand.cloudflare.com",
            "https://api2.drand.sh",
            "https://api3.drand.sh",
        ];
        Self { endpoints: public.map(str::to_owned).into(), public_key: None }
    }
}

impl Beacon {
    /// All mistakes in the section.
    pub(crate) fn errors(&self) -> Vec<String> {
        let bad = self.endpoints.iter().filter(|url| !is_safe(url));
        bad.map(|url| {
            format!(
                "beacon.endpoints: {url:?}: write https://host; http:// is allowed only for \
                 private and loopback addresses"
            )
        })
        .collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_servers_can_be_replaced_or_disabled() {
        assert_eq!(Beacon::default().errors(), Vec::<String>::new());
        let read = |text| toml::from_str::<Beacon>(text).unwrap();
        assert_eq!(read(""), Beacon::default());
        assert_eq!(read("endpoints = []").endpoints, Vec::<String>::new());
        assert_eq!(
            read("endpoints = [\"http://10.0.0.7:8080\", \"http://drand.example\", \"drand\"]")
                .errors()
                .len(),
            2
        );
    }
}
