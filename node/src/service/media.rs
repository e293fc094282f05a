//! Images: uploads, and the check that those of an event exist.

mod brand;
pub mod fetch_worker;

use std::collections::BTreeSet;
use std::time::Instant;

use boxoffice_api::backend::{
    BackendResult, Caller, Context, MediaFile, MediaLibrary, StoredMedia,
};
use boxoffice_ledger::command::Role;
use boxoffice_ledger::ids::MediaHash;
use boxoffice_macros::async_trait;
use bytes::Bytes;

use super::Service;
use super::base::access::check_role;
use super::base::input::invalid;

#[async_trait]
impl MediaLibrary for Service {
    async fn put_media(
        &self,
        cx: Context,
        caller: Caller,
        upload: Bytes,
    ) -> BackendResult<StoredMedia> {
        check_role(caller, Role::Coordinator)?;
        let stored = self.images.add(cx.renewed().deadline, upload).await?;
        tracing::info!(
            user = %caller.user,
            image = %stored.hash,
            bytes = stored.bytes,
            "image uploaded"
        );
        Ok(stored)
    }

    async fn media(
        &self,
        cx: Context,
        hash: MediaHash,
        width: Option<u32>,
    ) -> BackendResult<MediaFile> {
        self.images.get(cx.deadline, hash, width).await
    }
}

impl Service {
    /// Which of these images and of those of events this node still lacks, after fetching them
    /// until the deadline.
    pub async fn missing_images(&self, more: Vec<MediaHash>, deadline: Instant) -> Vec<MediaHash> {
        let images: BTreeSet<MediaHash> = self
            .replicas
            .catalog
            .read()
            .events()
            .flat_map(|event| event.images.iter().copied())
            .chain(more)
            .collect();
        let library = &self.images;
        let mut missing = Vec::new();
        for image in images {
            if library.lacks(image).await {
                let _ = tokio::time::timeout_at(deadline.into(), library.ensure(image)).await;
                missing.extend(library.lacks(image).await.then_some(image));
            }
        }
        missing
    }

    /// Refuses images that were not uploaded, so that an event never refers to a missing image.
    pub(super) async fn check_images(&self, images: &[MediaHash]) -> BackendResult<()> {
        for (place, image) in images.iter().enumerate() {
            if !self.images.ensure(*image).await? {
                return Err(invalid(
                    &format!("/images/{place}"),
                    "no_such_image",
                    "upload it first: POST /media",
                ));
            }
        }
        Ok(())
    }
}
