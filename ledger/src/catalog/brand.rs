//! Changes of the house's name, logo and colour.

use alloc::sync::Arc;

use super::{CatalogLedger, check};
use crate::model::brand::{BRAND_NAME_CHARS_MAX, BrandRecord, LOGO_BYTES_MAX};
use crate::outcome::{CatalogOutcome, Rejection};

impl CatalogLedger {
    /// `None` while no part of it is set.
    pub fn brand(&self) -> Option<&Arc<BrandRecord>> {
        self.brand.as_ref()
    }

    pub(super) fn change_brand(
        &mut self,
        new: &BrandRecord,
        sets_color: bool,
        sets_logo: bool,
        sets_name: bool,
    ) -> CatalogOutcome {
        let old = self.brand.take().unwrap_or_default();
        let brand = BrandRecord {
            color: if sets_color { new.color } else { old.color },
            logo: if sets_logo { new.logo.clone() } else { old.logo.clone() },
            name: if sets_name { new.name.clone() } else { old.name.clone() },
        };
        self.brand = (brand != BrandRecord::default()).then(|| Arc::new(brand));
        CatalogOutcome::Stored { id: 0, version: 1 }
    }
}

pub(super) fn check_size(brand: &BrandRecord) -> Result<(), Rejection> {
    if brand.logo.len() > LOGO_BYTES_MAX {
        return Err(check::malformed("/logo", "too large"));
    }
    brand.name.as_deref().map_or(Ok(()), |name| check::name_within(name, BRAND_NAME_CHARS_MAX))
}
