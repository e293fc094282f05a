//! Routes with which operators watch and change the cluster.

pub mod inspection;
pub mod members;
pub mod status;
