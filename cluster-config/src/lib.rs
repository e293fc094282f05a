//! The configuration of a node, the assignment of slots to groups, and limits and rules that
//! several crates share. Does no I/O.

pub mod accounts;
pub mod addresses;
pub mod alerts;
pub mod archive;
pub mod backup;
pub mod beacon;
pub mod changes;
pub mod critical;
pub mod file;
pub mod groups;
pub mod ids;
pub mod limits;
pub mod live;
pub mod mail;
pub mod media;
pub mod network;
mod paths;
pub mod payment;
pub mod request_tag;
pub mod shell;
pub mod site;
pub mod sources;
pub mod tls;
pub mod trace;
pub mod wallet;
