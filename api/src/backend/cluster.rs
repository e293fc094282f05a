//! Members, status, metrics and inspection of the cluster.

pub mod cluster_status;
pub mod inspection;
pub mod members;
pub mod metrics;
pub mod status;
