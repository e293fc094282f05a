//! What a node keeps about bookings outside the ledger: load shedding and counters.

pub mod counters;
pub mod overload;
