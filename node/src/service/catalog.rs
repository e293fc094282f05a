//! Events, venues, seating plans, performers and search.

pub mod event_input;
pub mod events;
mod import;
mod lasting_blocks;
pub mod provisioning_worker;
mod reads;
mod search;
pub mod search_worker;
mod shifted_starts;
pub mod summaries_worker;
mod transitions;
pub mod venues;
pub mod views_worker;
mod warnings;
mod weights;

use parking_lot::Mutex;

use crate::catalog::event_lists::Popular;
use crate::catalog::search_index::SearchIndex;

pub struct State {
    /// Events in each order in which they are listed.
    popular: Popular,
    search: SearchIndex,
    /// Names of venues and performers, for imports.
    names: Mutex<import::Names>,
    shifted_starts: Mutex<shifted_starts::LastSearch>,
}

impl State {
    pub fn new(index: boxoffice_search::Index) -> Self {
        Self {
            popular: Popular::default(),
            search: SearchIndex::new(index),
            names: Mutex::default(),
            shifted_starts: Mutex::default(),
        }
    }

    /// For the readiness and the metrics of this node, which include the lag of the index.
    pub fn search_index(&self) -> &SearchIndex {
        &self.search
    }
}
