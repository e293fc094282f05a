//! Sends listings to a cluster in batches.

use boxoffice_import::listings::Listing;
use serde_json::{Value, json};

use super::{Client, ClientError};

/// Most events in one request.
pub const IMPORT_BATCH: usize = 250;

/// The terms of sale for every imported event.
pub struct ImportTerms {
    /// Most tickets per user; 0 = no limit.
    pub per_user: u32,
    /// The number of places of events without a capacity, at a venue without seats.
    pub capacity: Option<u32>,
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
        let ImportTerms { publish, allow_overlap, capacity, .. } = terms;
        let mut path = format!("/event/import?publish={publish}&allow_overlap={allow_overlap}");
        path.extend(capacity.map(|capacity| format!("&capacity={capacity}")));
        self.post(&path, &body, &key).await
    }
}
