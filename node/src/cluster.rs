//! What keeps the nodes of a cluster in agreement: certificates, shared settings, and checks of the
//! ledgers.

pub mod certificates;
pub mod damage;
pub mod inspect;
pub mod shared_settings;
