//! Who gets which e-mail, and when. The texts are in [`crate::mail`].

pub mod catalog_news_worker;
pub mod guests_worker;
pub mod links;
pub mod links_worker;
mod metrics;
mod notices;
pub mod notices_worker;
