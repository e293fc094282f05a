//! The keys that sign access tokens. They are in the catalog, because every node checks tokens.

use alloc::vec::Vec;

use minicbor::{CborLen, Decode, Encode};

use super::CatalogLedger;
use crate::outcome::{CatalogOutcome, Rejection};
use crate::time::{Millis, Timestamp};

/// The most signing keys that are valid at the same time.
const KEY_EPOCHS_MAX: usize = 8;

/// A signing key, identified by the epoch from which it is derived.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct KeyEpoch {
    /// The epoch. The first key of a cluster has 0.
    #[n(0)]
    pub number: u32,
    /// When the key expires; `None` = this key signs.
    #[n(1)]
    pub until: Option<Timestamp>,
    /// The cluster time of the rotation that started the epoch; zero for the first key.
    #[n(2)]
    pub since: Timestamp,
}

impl CatalogLedger {
    /// The signing keys that are valid at this time, ascending. The last one signs.
    pub fn signing_epochs(&self, at: Timestamp) -> Vec<KeyEpoch> {
        let live = self
            .key_epochs
            .iter()
            .filter(|epoch| epoch.until.is_none_or(|until| at < until))
            .copied();
        if self.key_epochs.is_empty() { alloc::vec![KeyEpoch::default()] } else { live.collect() }
    }

    /// The id of the outcome is the new epoch.
    pub(super) fn rotate_key(&mut self, overlap: Millis) -> Result<CatalogOutcome, Rejection> {
        let at = self.now.at;
        let mut live = self.signing_epochs(at);
        if live.len() >= KEY_EPOCHS_MAX {
            let retry_at = live.iter().filter_map(|epoch| epoch.until).min();
            return Err(Rejection::TooSoon { retry_at });
        }
        let next = live.last().map_or(0, |epoch| epoch.number).saturating_add(1);
        if let Some(last) = live.last_mut() {
            last.until = Some(at.plus(overlap));
        }
        live.push(KeyEpoch { number: next, until: None, since: self.now.clock });
        self.key_epochs = live;
        Ok(CatalogOutcome::Stored { id: next.into(), version: 1 })
    }
}
