//! What browsers load most: the web application, posters, and the page cache.

pub(crate) mod assets;
pub(crate) mod brand;
pub(crate) mod calendar;
pub(crate) mod content_policy;
pub(crate) mod event_version;
pub(crate) mod page_cache;
pub(crate) mod page_response;
pub mod palette;
pub(crate) mod poster;
pub(crate) mod queue_page;
pub(crate) mod shop;
pub mod texts;

pub use assets::waiting_page_files;

#[derive(rust_embed::RustEmbed)]
#[folder = "../web/src/"]
struct Folder;
