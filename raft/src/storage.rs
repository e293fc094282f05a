//! A data directory as a whole: whose it is, and how it is read, copied and repaired outside a
//! running group.

pub mod data_dir;
pub mod history;
pub(crate) mod identity;
pub(crate) mod incarnation;
pub mod last_run;
mod merged_log;
pub mod rescue;
