//! Images of events.

use boxoffice_ledger::ids::MediaHash;
use boxoffice_macros::async_trait;
use bytes::Bytes;
use strum::{IntoStaticStr, VariantNames};

use super::{BackendResult, Caller, Context};

/// The widths in which an image is available besides its own, in pixels.
pub const WIDTHS: [u32; 3] = [320, 640, 1280];

/// Largest upload, in bytes.
pub const UPLOAD_BYTES_MAX: usize = 10 * 1024 * 1024;

/// An uploaded image, as it is stored.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct StoredMedia {
    /// Hash of the stored file.
    pub hash: MediaHash,
    pub media_type: ImageType,
    /// Its width in pixels.
    pub width: u32,
    /// Its height in pixels.
    pub height: u32,
    /// Size of the file in bytes.
    pub bytes: usize,
}

/// The formats in which uploads are stored. Their names are media types.
#[derive(Clone, Copy, Debug, PartialEq, Eq, IntoStaticStr, VariantNames)]
pub enum ImageType {
    #[strum(serialize = "image/jpeg")]
    Jpeg,
    #[strum(serialize = "image/png")]
    Png,
}

/// An image file to send.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct MediaFile {
    pub media_type: ImageType,
    pub bytes: Bytes,
}

/// Images. They are stored outside the ledger, under the hash of their content.
#[async_trait]
pub trait MediaLibrary: Send + Sync + 'static {
    /// Stores an image without its metadata, and returns when it is durable on a majority of nodes.
    /// Storing the same image again returns the same result.
    async fn put_media(
        &self,
        cx: Context,
        caller: Caller,
        upload: Bytes,
    ) -> BackendResult<StoredMedia>;
    /// An image, in one of [`WIDTHS`] if that is requested and the image is wider. A node without
    /// the image gets it from another node.
    async fn media(
        &self,
        cx: Context,
        hash: MediaHash,
        width: Option<u32>,
    ) -> BackendResult<MediaFile>;
}
