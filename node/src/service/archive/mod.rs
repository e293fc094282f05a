//! Past events: when they leave memory, and how they are read and recalled.

mod admin;
pub mod archiving;
pub mod archiving_worker;
pub mod files_worker;
pub mod reads;
