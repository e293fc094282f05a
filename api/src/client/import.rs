//! Sends listings to a cluster in batches.

use boxoffice_import::listings::Listing;
use serde_json::{Value, json};

use super::{Client, ClientError};

/// Most events in one request.
pub const IMPORT_BATCH: usize = 250;

/// The terms of sale for every imported event.
#[derive(Default)]
pub struct ImportTerms {
    /// Most tickets per user; 0 = no limit.
    pub per_user: u32,
    /// The number of places of events without a capacity, at a venue without seats.
    pub capacity: Option<u32>,
    /// The booking fee: an amount in minor units, a share in basis points, and its tax rate.
    pub fee_fixed: Option<u64>,
    pub fee_share_bps: Option<u32>,
    pub fee_tax_ppm: Option<u32>,
    pub publish: bool,
    /// Whether to publish events that overlap another, too.
    pub allow_overlap: bool,
}

impl Client {
    /// Sends listings to a cluster in one request and returns its report.
    ///
    /// # Errors
    /// If the cluster refuses the request or cannot be reached.
    pub async fn import_listings(
        &self,
        listings: &[&Listing],
        terms: &ImportTerms,
    ) -> Result<Value, ClientError> {
        let events: Vec<Value> =
            listings.iter().map(|listing| listing.to_json(Some(terms.per_user))).collect();
        let body = json!({"events": events});
        let key = format!("event-import-{}", blake3::hash(body.to_string().as_bytes()).to_hex());
        let ImportTerms { publish, allow_overlap, .. } = terms;
        let mut path = format!("/event/import?publish={publish}&allow_overlap={allow_overlap}");
        for (name, number) in [
            ("capacity", terms.capacity.map(u64::from)),
            ("fee_fixed", terms.fee_fixed),
            ("fee_share_bps", terms.fee_share_bps.map(u64::from)),
            ("fee_tax_ppm", terms.fee_tax_ppm.map(u64::from)),
        ] {
            path.extend(number.map(|number| format!("&{name}={number}")));
        }
        self.post(&path, &body, &key).await
    }
}
