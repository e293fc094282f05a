//! The section `[site]`: what the shop and its e-mails say about their operator.

use serde::{Deserialize, Serialize};

use crate::mail::is_site;

/// What a house is called until somebody names it.
const DEFAULT_NAME: &str = "boxoffice";
/// The longest name of a site, in characters.
const NAME_CHARS_MAX: usize = 60;
/// The longest fact about the seller, in characters.
const FACT_CHARS_MAX: usize = 200;

#[derive(Clone, Debug, Deserialize, Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields, default)]
pub struct Site {
    /// The house's name on pages, e-mails and tickets, at most 60 characters. A name that an admin
    /// saves in the console, under "Brand", takes its place.
    pub name: String,
    /// The legal name of the company or person that sells the tickets, at most 200 characters.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub seller_name: Option<String>,
    /// The seller's postal address, in one line of at most 200 characters.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub seller_address: Option<String>,
    /// The seller's tax id, such as a VAT number, at most 200 characters.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub tax_id: Option<String>,
    /// A sentence for receipts and tickets, such as the reason for an exemption from tax, at most
    /// 200 characters.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub tax_note: Option<String>,
    /// The e-mail address at which buyers reach the seller. It is told of disputes and failed
    /// refunds.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub contact_email: Option<String>,
    /// The URL of your legal notice (imprint), to which the shop links.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub legal_notice_url: Option<String>,
    /// The URL of your terms of sale. The checkout links to it above "Pay".
    #[serde(skip_serializing_if = "Option::is_none")]
    pub terms_url: Option<String>,
    /// The URL of your privacy policy, to which the shop links.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub privacy_url: Option<String>,
    /// The house's language: `en`, `de`, or one whose texts you have added. The counter uses it,
    /// and so does the shop if it has none of the browser's languages. E-mails and tickets have it
    /// unless the buyer used the shop in another language.
    pub language: String,
}

impl Default for Site {
    fn default() -> Self {
        Self {
            name: DEFAULT_NAME.into(),
            seller_name: None,
            seller_address: None,
            tax_id: None,
            tax_note: None,
            contact_email: None,
            legal_notice_url: None,
            terms_url: None,
            privacy_url: None,
            language: "en".into(),
        }
    }
}

impl Site {
    /// Whether the house has a name of its own.
    pub fn is_named(&self) -> bool {
        self.name != DEFAULT_NAME
    }

    /// Whether buyers learn who sells to them, and how to reach them. Not every seller has a tax
    /// id.
    pub fn has_seller(&self) -> bool {
        self.seller_name.is_some() && self.seller_address.is_some() && self.contact_email.is_some()
    }

    /// All mistakes in the section.
    pub(crate) fn errors(&self) -> Vec<String> {
        let mut found = Vec::new();
        let lines = [
            ("name", Some(&self.name), NAME_CHARS_MAX),
            ("seller_name", self.seller_name.as_ref(), FACT_CHARS_MAX),
            ("seller_address", self.seller_address.as_ref(), FACT_CHARS_MAX),
            ("tax_id", self.tax_id.as_ref(), FACT_CHARS_MAX),
            ("tax_note", self.tax_note.as_ref(), FACT_CHARS_MAX),
        ];
        for (name, line, most) in lines {
            if let Some(line) = line.filter(|line| {
                line.trim().is_empty()
                    || line.chars().count() > most
                    || line.contains(char::is_control)
            }) {
                found.push(format!(
                    "site.{name} = {line:?}: write one line of 1 to {most} characters"
                ));
            }
        }

        if let Some(email) = self.contact_email.as_deref().filter(|email| !is_email(email)) {
            found.push(format!(
                "site.contact_email = {email:?}: write an e-mail address, such as help@example.net"
            ));
        }

        for (name, url) in [
            ("terms_url", &self.terms_url),
            ("privacy_url", &self.privacy_url),
            ("legal_notice_url", &self.legal_notice_url),
        ] {
            if let Some(url) = url.as_deref().filter(|url| !is_site(url)) {
                found.push(format!(
                    "site.{name} = {url:?}: write the address of a web page, such as \
                     https://example.net/legal"
                ));
            }
        }
        found
    }
}

pub(crate) fn is_email(text: &str) -> bool {
    text.trim_matches('@').matches('@').count() == 1 && !text.contains(char::is_whitespace)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn links_must_lead_to_web_pages() {
        let errors = |text: &str| toml::from_str::<Site>(text).unwrap().errors().len();
        assert_eq!(errors("name = 'Arena'\nterms_url = 'https://example.net/terms'"), 0);
        assert_eq!(
            errors("name = ' '\nterms_url = 'javascript:alert(1)'\nprivacy_url = '/privacy'"),
            3
        );
        assert_eq!(errors("seller_name = ''\ncontact_email = 'help'\nlegal_notice_url = 'x'"), 3);
    }
}
