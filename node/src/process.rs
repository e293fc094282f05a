//! This process and its machine: settings, secrets, logs, threads and files.

pub(crate) mod blocking;
pub(crate) mod disk_space;
pub mod files;
pub(crate) mod panics;
pub mod permissions;
pub mod scheduling;
pub mod secret;
pub mod settings;
pub mod stderr;
pub mod telemetry;
