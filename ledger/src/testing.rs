//! Hooks for the fault tests, and helpers of the unit tests.

#[cfg(test)]
pub(crate) mod checks;

pub mod planted;
pub mod record;
#[cfg(test)]
pub(crate) mod tables;
