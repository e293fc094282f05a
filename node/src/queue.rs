//! The parts of a queue outside the ledger: its join list, and the public random value for its
//! draw.

pub mod beacon;
pub mod join_list;
