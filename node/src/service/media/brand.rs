//! Reads and changes the name, the logo and the colour of the house.

use boxoffice_api::backend::{
    BackendResult, BrandImage, BrandInput, BrandView, Branding, Context, Failure, Read,
    WriteContext, Written,
};
use boxoffice_cluster_config::groups::CATALOG;
use boxoffice_ledger::catalog::CatalogLedger;
use boxoffice_ledger::command::{CatalogCommand, Role};
use boxoffice_ledger::ids::MediaHash;
use boxoffice_ledger::model::brand::BrandRecord;
use boxoffice_macros::async_trait;
use bytes::Bytes;

use crate::brand::logo;
use crate::process::blocking::compute;
use crate::service::Service;
use crate::service::base::access::check_role;
use crate::service::base::input::invalid;
use crate::service::base::writes::audited;

#[async_trait]
impl Branding for Service {
    fn local_brand(&self) -> BrandView {
        self.brand().view().clone()
    }

    async fn read_brand(&self, cx: Context) -> BackendResult<Read<BrandView>> {
        let read = self.read(cx, &self.replicas.catalog, |_| ()).await?;
        Ok(read.map(|()| self.local_brand()))
    }

    async fn change_brand(
        &self,
        write: WriteContext,
        input: BrandInput,
    ) -> BackendResult<Written<BrandView>> {
        check_role(write.caller, Role::Admin)?;
        let logo = match input.logo.flatten() {
            Some(image) => self.logo_from(image).await?,
            None => Vec::new(),
        };
        let WriteContext { cx, caller, request } = write.renewed();
        let change = CatalogCommand::ChangeBrand {
            request,
            brand: BrandRecord {
                color: input.color.flatten().map(|color| color.0),
                logo,
                name: input.name.clone().flatten(),
            },
            sets_color: input.color.is_some(),
            sets_logo: input.logo.is_some(),
            sets_name: input.name.is_some(),
        };
        let command = CatalogCommand::Audited(audited(cx, caller, change));
        let applied = self.write::<CatalogLedger>(cx, CATALOG, &command).await?;
        self.wait_for_stored(cx, &applied).await?;
        Ok(applied.written(self.local_brand()))
    }

    async fn brand_image(&self, image: BrandImage) -> BackendResult<Bytes> {
        let brand = self.brand();
        if let Some(png) = brand.drawn(image) {
            return Ok(png);
        }
        let drawn = compute(move || match image {
            BrandImage::Logo { ground, width, height } => brand.logo_png(ground, width, height),
            BrandImage::Icon { side } => brand.icon_png(side),
        });
        drawn.await?.ok_or(Failure::NotFound("image"))
    }
}

impl Service {
    async fn logo_from(&self, image: MediaHash) -> BackendResult<Vec<u8>> {
        let Some(file) = self.images.stored_file(image).await? else {
            return Err(invalid("/logo", "no_such_image", "upload it first: POST /media"));
        };
        compute(move || logo::normalize(&file)).await?.ok_or_else(|| {
            invalid("/logo", "blank_image", "is blank: export it with a transparent background")
        })
    }
}
