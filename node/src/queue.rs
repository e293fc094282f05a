//! The parts of a queue outside the ledger: its join list, the public random value for its draw,
//! and the detection of an overload.

pub mod beacon;
pub mod join_list;
pub mod overload;
