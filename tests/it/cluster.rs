//! Failovers, members, shards, upgrades, TLS and monitoring.

pub mod alerts;
pub mod damage;
mod duties;
mod failover;
mod forwarding;
mod front;
mod halts;
mod logging;
pub mod members;
mod metrics;
pub mod old_levels;
mod other_builds;
mod replace;
mod restart;
mod rolling;
mod shards;
mod tls;
#[cfg(feature = "campaign")]
mod traces;
pub mod upgrade;
mod wrong_clock;
mod years;
