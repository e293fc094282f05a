//! Checks the structure of the source tree: dependencies between crates, sizes, forbidden words,
//! and documents that must match the code.

mod crates;
mod dates;
mod documents;
#[cfg(feature = "campaign")]
mod generated;
mod layers;
mod sizes;
pub mod source;
mod words;
