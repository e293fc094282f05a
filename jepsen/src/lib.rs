//! Fault tests of boxoffice that anyone can run: real processes, used only through HTTP and the
//! command line.

pub mod check;
pub mod client;
pub mod cluster;
pub mod disk;
pub mod draw;
pub mod failover;
pub mod goal;
pub mod history;
pub mod links;
pub mod load;
pub mod logs;
pub mod namespaces;
pub mod nemesis;
pub mod net;
pub mod ports;
pub mod probes;
pub mod provider;
pub mod queue;
pub mod recorder;
pub mod report;
pub mod run;
pub mod seat;
pub mod shard;
pub mod store;
pub mod suite;
pub mod ticket;
pub mod wgl;
pub mod workload;

#[cfg(test)]
#[path = "../../tests/deadline.rs"]
mod _deadline;
