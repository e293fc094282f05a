//! The brand that this node has applied, with the images that were drawn of it.

use std::sync::Arc;

use boxoffice_cluster_config::site::Site;

use crate::brand::Brand;
use crate::service::Service;

#[derive(Default)]
pub(super) struct CachedBrand {
    /// The index of the catalog at which it was current.
    index: u64,
    brand: Arc<Brand>,
}

impl Service {
    /// The site with the house's current name. The caller must not hold the catalog's lock.
    pub fn site(&self) -> Site {
        self.brand().view().site(&self.site_settings)
    }

    /// This may take the catalog's lock, so the caller must not hold it.
    pub fn brand(&self) -> Arc<Brand> {
        let replica = &self.replicas.catalog;
        {
            let cached = self.views.brand.read();
            if cached.index == replica.index() {
                return Arc::clone(&cached.brand);
            }
        }

        let catalog = replica.read();
        let mut cached = self.views.brand.write();
        cached.index = replica.index();
        if cached.brand.record() != catalog.brand() {
            cached.brand = Arc::new(catalog.brand().cloned().map(Brand::new).unwrap_or_default());
        }
        Arc::clone(&cached.brand)
    }
}
