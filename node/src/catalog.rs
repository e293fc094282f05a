//! What each node derives from the catalog: lists of events and the search index.

pub mod event_lists;
pub mod search_index;
