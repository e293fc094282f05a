//! The name, the logo and the colour of the house.

use std::sync::Arc;

use boxoffice_cluster_config::site::Site;
use boxoffice_ledger::ids::MediaHash;
use boxoffice_macros::async_trait;
use bytes::Bytes;

use super::{BackendResult, Context, Read, WriteContext, Written};
use crate::color::Color;

/// What pages need to know of the brand. The default has no name, logo or colour.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct BrandView {
    /// A hash of the name, the logo and the colour; 0 without all three.
    pub version: u64,
    /// The name that an admin has saved. To show the house's name, use [`BrandView::site`].
    pub name: Option<Arc<str>>,
    pub color: Option<Color>,
    pub has_logo: bool,
}

impl BrandView {
    /// The site as people see it. The house is called by the brand's name, and without one by the
    /// setting `site.name`.
    pub fn site(&self, settings: &Site) -> Site {
        let name = self.name.as_deref().unwrap_or(&settings.name);
        Site { name: name.into(), ..settings.clone() }
    }
}

/// A change of the brand. `None` keeps a part, and `Some(None)` removes it.
#[derive(Clone, Debug)]
pub struct BrandInput {
    /// One trimmed line.
    pub name: Option<Option<String>>,
    pub color: Option<Option<Color>>,
    /// An uploaded image.
    pub logo: Option<Option<MediaHash>>,
}

/// A PNG that is derived from the brand. Sizes are in pixels.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum BrandImage {
    /// The logo, fitted into a box and visible on `ground`.
    Logo { ground: Color, width: u32, height: u32 },
    /// An opaque square.
    Icon { side: u32 },
}

#[async_trait]
pub trait Branding: Send + Sync + 'static {
    /// The brand as this node has applied it. Cheap enough for every page.
    fn local_brand(&self) -> BrandView;
    /// The brand with the freshness of the context.
    async fn read_brand(&self, cx: Context) -> BackendResult<Read<BrandView>>;
    /// For admins. Fails with `Invalid` if the logo was not uploaded, or is blank.
    async fn change_brand(
        &self,
        write: WriteContext,
        input: BrandInput,
    ) -> BackendResult<Written<BrandView>>;
    /// An image of the local brand; `NotFound` for a logo if there is none.
    async fn brand_image(&self, image: BrandImage) -> BackendResult<Bytes>;
}
