//! The words of e-mails and printed tickets: `web/src/texts/{language}/mail.ftl`.

use std::collections::BTreeMap;

pub(crate) use boxoffice_api::args;
pub use boxoffice_api::pages::texts::Texts;
use boxoffice_api::pages::texts::translations;
use boxoffice_ledger::model::language::Language;

/// The texts of all languages. There is no default: callers must pass the recipient's language.
pub struct Languages {
    house: Texts,
    others: BTreeMap<Language, Texts>,
}

impl Languages {
    /// `house` is the setting `site.language`.
    ///
    /// # Errors
    /// When that language has no texts, or a file of any language has a mistake.
    pub fn load(house: &str) -> anyhow::Result<Self> {
        let mut languages = Self { house: Texts::of(house)?, others: BTreeMap::new() };
        for tag in translations("mail.ftl").into_keys().filter(|tag| tag != house) {
            if let Some(language) = Language::parse(&tag) {
                languages.others.insert(language, Texts::of(&tag)?);
            }
        }
        Ok(languages)
    }

    /// For a person. If their language is unknown or has no texts, they get the house's.
    pub fn of(&self, language: Option<Language>) -> &Texts {
        language.and_then(|language| self.others.get(&language)).unwrap_or(&self.house)
    }

    /// For the counter, the house's own mailbox, and names in the catalog.
    pub fn house(&self) -> &Texts {
        &self.house
    }
}

#[cfg(test)]
pub mod tests;
