//! The parts of `bench book`: its load, what runs beside it, its checks and its report.

pub(crate) mod backups;
pub(crate) mod delivery;
pub mod load;
pub(crate) mod overload;
pub(crate) mod prices;
pub mod record;
pub mod report;
mod schedule;
pub mod verify;
