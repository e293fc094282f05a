//! When backups are made, and what a cluster does after a restore. The format is in [`crate::backup`].

mod after_restore;
pub mod after_restore_worker;
pub mod jobs;
pub mod jobs_worker;
