//! Hooks for the fault tests, and helpers of the unit tests.

#[cfg(test)]
pub(crate) mod checks;
#[cfg(debug_assertions)]
pub mod next_level;
pub mod planted;
#[cfg(test)]
pub(crate) mod tables;
