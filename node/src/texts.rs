//! The words of e-mails and printed tickets: `web/src/texts/{language}/mail.ftl`.

pub(crate) use boxoffice_api::args;
pub use boxoffice_api::pages::texts::Texts;

#[cfg(test)]
pub mod tests;
