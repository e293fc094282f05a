//! Checks the structure of the source tree: dependencies between crates, sizes, forbidden words,
//! and documents that must match the code.

mod areas;
mod crates;
mod dates;
mod documents;
#[cfg(feature = "campaign")]
mod generated;
mod layers;
mod results;
mod schemas;
mod sizes;
pub mod source;
mod tiers;
mod unused;
mod words;
