//! The section `[alerts]`: who hears of a node's problems.

use serde::{Deserialize, Serialize};

use crate::mail::is_site;
use crate::site::is_email;

#[derive(Clone, Debug, Default, Deserialize, Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields, default)]
pub struct Alerts {
    /// The address that gets an e-mail when a problem begins, daily while it lasts, and when it is
    /// over. Default: `site.contact_email`.
    pub email: Option<String>,
    /// The URL of a monitor, which the node calls with GET every five minutes while it is ready and
    /// has no problem other than work for staff. `{node}` stands for the node's number.
    pub ping_url: Option<String>,
}

impl Alerts {
    /// All mistakes in the section.
    pub(crate) fn errors(&self) -> impl Iterator<Item = String> {
        let email = self.email.as_deref().filter(|email| !is_email(email)).map(|email| {
            format!("alerts.email = {email:?}: write one e-mail address, such as ops@example.net")
        });
        // The URL is not repeated, because it contains a secret.
        let url = self.ping_url.as_deref().filter(|url| !is_site(url));
        email.into_iter().chain(url.map(|_| "alerts.ping_url: write https://host/path".into()))
    }
}
