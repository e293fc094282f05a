//! Events, venues, imports and search.

pub mod corrections;
mod create_event;
mod deadlines;
mod import;
mod import_files;
mod memory;
mod popularity;
mod reads;
mod schedule;
mod search;
mod view_event;
