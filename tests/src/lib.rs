//! Clusters of real processes for the tests: started, killed, paused, restarted, and used over
//! HTTP.
//!
//! ```text
//!  tests/it
//!      |             what a test says: cluster.kill(2), shop.hold(..)
//!  shop, queue       the product's API calls, in one place
//!  check             the comparisons of replicas
//!      |
//!  cluster, http     what tests add to the launcher of `dev`; a small client
//!  provider          the sandbox provider that takes a cluster's payments
//!  fuzz              every decoder of untrusted bytes as one function, and mutated inputs for them
//!  receiver, drand   HTTP servers: one records webhooks,
//!                    one has random values for the draws of queues
//!  moto, late_writes a bucket, and a proxy that delays its writes
//!  dates             dates that are always in the future
//!  budget            limits how many tests run processes concurrently
//!      |
//!  sim               whole clusters in one thread, reproducible by seed, for bin/simulate
//!  binary, process   the binary under test, signals
//! ```

pub mod binary;
pub mod budget;
pub mod check;
pub mod cluster;
pub mod dates;
pub mod drand;
pub mod faketime;
pub mod fuzz;
pub mod hooks;
pub mod http;
pub mod late_writes;
pub mod moto;
pub mod people;
pub mod process;
pub mod provider;
pub mod queue;
pub mod receiver;
pub mod requirements;
pub mod shop;
pub mod sim;

pub use jepsen::ports;
// Only `it` uses these, but a dependency of tests cannot be optional.
#[cfg(feature = "campaign")]
use {jsonschema as _, protox as _, tonic_prost_build as _};
