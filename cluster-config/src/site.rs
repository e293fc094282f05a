//! The section `[site]`: what the shop and its e-mails say about their operator.

use serde::{Deserialize, Serialize};

use crate::mail::is_site;

/// The longest name of a site, in characters.
const NAME_CHARS_MAX: usize = 60;

/// The section. It is public, and must be the same on every node.
#[derive(Clone, Debug, Deserialize, Serialize)]
#[serde(deny_unknown_fields, default)]
pub struct Site {
    /// The name in the header of pages and e-mails.
    pub name: String,
    /// The address of the terms of sale.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub terms_url: Option<String>,
    /// The address of the privacy policy.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub privacy_url: Option<String>,
}

impl Default for Site {
    fn default() -> Self {
        Self { name: "boxoffice".into(), terms_url: None, privacy_url: None }
    }
}

impl Site {
    /// All mistakes in the section.
    pub(crate) fn errors(&self) -> Vec<String> {
        let mut found = Vec::new();
        if self.name.trim().is_empty() || self.name.chars().count() > NAME_CHARS_MAX || self.name.contains(char::is_control) {
            found.push(format!("site.name = {:?}: write one line of 1 to {NAME_CHARS_MAX} characters", self.name));
        }
        for (name, url) in [("terms_url", &self.terms_url), ("privacy_url", &self.privacy_url)] {
            if let Some(url) = url.as_deref().filter(|url| !is_site(url)) {
                found.push(format!("site.{name} = {url:?}: write the address of a web page, such as https://example.net/legal"));
            }
        }
        found
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn links_must_lead_to_web_pages() {
        let errors = |text: &str| toml::from_str::<Site>(text).unwrap().errors().len();
        assert_eq!(errors("name = 'Arena'\nterms_url = 'https://example.net/terms'"), 0);
        assert_eq!(errors("name = ' '\nterms_url = 'javascript:alert(1)'\nprivacy_url = '/privacy'"), 3);
    }
}
