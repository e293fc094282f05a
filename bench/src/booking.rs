//! The parts of `book`: its load, its checks and its report.

pub mod load;
pub(crate) mod overload;
pub mod report;
mod schedule;
pub mod verify;
