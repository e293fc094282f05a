//! Members, feature levels, status, metrics and inspection.

mod cluster_status;
mod inspection;
mod levels;
pub mod levels_worker;
pub mod members;
pub mod members_worker;
mod metrics;
mod new_replicas;
pub mod readiness;
pub mod registry;
mod status;
