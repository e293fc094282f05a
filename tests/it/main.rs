//! Tests of the whole product against real processes, with one module per area. `tidy` checks the
//! structure of the source tree.

mod accounts;
mod booking;
mod bundles;
mod catalog;
mod cluster;
mod http;
mod mail;
mod payments;
mod shared;
mod tickets;

mod archive;
mod backup;
mod browser;
mod changes;
mod cli;
#[cfg(feature = "campaign")]
mod contract;
mod corpus;
#[cfg(feature = "campaign")]
mod deploy;
mod fuzz;
mod houses;
mod jepsen;
mod media;
mod meter;
mod queue;
mod simulate;
mod tidy;
mod workers;
