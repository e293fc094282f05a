//! Hooks for the simulator, the fault tests and the fuzzers. The server switches none of them on.

pub mod fuzz;
pub(crate) mod planted;
#[cfg(test)]
pub mod season;
pub mod sim;
