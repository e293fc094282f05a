//! Hooks for the fault tests and the fuzzers. The server switches none of them on.

pub mod crash;
pub mod founding;
pub mod fuzz;
#[doc(hidden)]
pub mod internals;
pub mod planted;
pub mod steady;
