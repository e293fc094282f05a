//! Situations that random faults rarely produce, so that a run stages them.

pub mod cuts;
mod data_loss;
pub mod growth;
pub mod guest;
pub mod late_copy;
mod liveness;
pub mod lost_confirmation;
pub mod past;
pub mod races;
mod revert;
pub mod skew;
mod slow_return;
