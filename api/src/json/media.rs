//! Answers about images.

use boxoffice_ledger::ids::MediaHash;
use schemars::JsonSchema;
use serde::Serialize;

use super::Text;

/// An image of an event.
#[derive(Serialize, JsonSchema)]
pub struct ImageOut {
    id: Text<MediaHash>,
    /// URL of the image. `?width=` with 320, 640 or 1280 returns a smaller version.
    url: String,
}

impl ImageOut {
    /// An image. `base` is the start of its URL.
    pub fn new(image: MediaHash, base: &str) -> Self {
        Self { id: Text(image), url: format!("{base}/media/{image}") }
    }
}

/// An uploaded image.
#[derive(Serialize, JsonSchema)]
pub struct MediaOut {
    #[schemars(extend("const" = "media"))]
    object: &'static str,
    id: Text<MediaHash>,
    url: String,
    #[schemars(extend("enum" = ["image/jpeg", "image/png"]))]
    media_type: &'static str,
    /// Width in pixels.
    width: u32,
    /// Height in pixels.
    height: u32,
    /// Size of the stored file in bytes.
    bytes: usize,
}

impl MediaOut {
    pub fn new(media: &crate::backend::StoredMedia, base: &str) -> Self {
        Self {
            object: "media",
            id: Text(media.hash),
            url: format!("{base}/media/{}", media.hash),
            media_type: media.media_type,
            width: media.width,
            height: media.height,
            bytes: media.bytes,
        }
    }
}
