//! The fake's images. One exists, and uploads that start with `an image` are valid.

use boxoffice_api::backend::{BrandImage, BrandInput, BrandView, Branding, ImageType};
use boxoffice_macros::async_trait;

use super::*;

#[async_trait]
impl MediaLibrary for Fake {
    async fn put_media(
        &self,
        _: Context,
        _: Caller,
        upload: bytes::Bytes,
    ) -> BackendResult<StoredMedia> {
        self.enter(&format!("put_media {}", upload.len()))?;
        if !upload.starts_with(b"an image") {
            let detail = "not an image".into();
            return Err(Failure::Invalid(vec![Problem {
                pointer: String::new(),
                code: "not_an_image",
                detail,
            }]));
        }
        Ok(StoredMedia {
            hash: image_id(),
            media_type: ImageType::Jpeg,
            width: 64,
            height: 48,
            bytes: 1000,
        })
    }

    async fn media(
        &self,
        _: Context,
        hash: MediaHash,
        width: Option<u32>,
    ) -> BackendResult<MediaFile> {
        self.enter(&format!("media {width:?}"))?;
        let found = MediaFile { media_type: ImageType::Jpeg, bytes: "an image".into() };
        if hash == image_id() { Ok(found) } else { Err(Failure::NotFound("image")) }
    }
}

#[async_trait]
impl Branding for Fake {
    fn local_brand(&self) -> BrandView {
        BrandView::default()
    }

    async fn read_brand(&self, cx: Context) -> BackendResult<Read<BrandView>> {
        self.enter("read_brand")?;
        self.read(cx, self.local_brand())
    }

    async fn change_brand(
        &self,
        _: WriteContext,
        _: BrandInput,
    ) -> BackendResult<Written<BrandView>> {
        self.stub()
    }

    async fn brand_image(&self, _: BrandImage) -> BackendResult<bytes::Bytes> {
        self.stub()
    }
}
