//! Commands for holds and prices.

pub(crate) mod hold;
pub mod price;
