//! Deterministic simulation: whole clusters in one thread, reproducible by seed.
//!
//! ```text
//!  run         one seed: a phase with faults, one without, then all checks -> outcome
//!   |  stage, client, history   events on sale; requests of clients, their responses,
//!   |                           and immediate checks
//!   |  guest                    a session that is opened, checked and ended
//!   |                           through nodes of any shard
//!   |  queue                    people who join the queue of an event and enter
//!   |  series                   fans change seats, and exchange tickets between two dates
//!   |  past, races              a past event is archived and refunded,
//!   |                           at random and then in the worst order; a node joins
//!   |  archive_files            the archive files on the disks: where they must be, and their loss
//!   |  growth, members          three nodes grow to two shards;
//!   |                           nodes join, and none is refused while it votes
//!   |  skew                     a ticket is delivered to a shard whose time differs
//!   |  nemesis, data_loss       crashes, partitions, disk faults, wrong clocks, a flipped bit;
//!   |                           a node that loses acknowledged data
//!   |  fault, liveness          the kinds of faults; one lasts, and sales must go on meanwhile
//!   |  slowdown, slow_return    faults that have a size; a node catches up over a slow link
//!   |  revert                   a running node goes back to an earlier state, with its memory
//!   |  late_copy                a copy of a refused hold reaches a node that is behind
//!   |  watch, verdict, cuts     checks during the run, at its end, and after a restore to any time
//!  world       the nodes: `boxoffice_node::testing::sim::Node`, the real product
//!   |  network, disk, clock, provider   the simulated environment
//!  options, rng, trace          parameters and random numbers from the seed;
//!                               the hash of all events
//! ```
//! The binary `simulate` makes the rest of the process deterministic, too.

pub mod archive_files;
pub mod client;
pub mod clock;
pub mod disk;
pub mod fault;
pub mod history;
pub mod members;
pub mod nemesis;
pub mod network;
pub mod options;
pub mod provider;
pub mod queue;
pub mod rng;
pub mod run;
mod scenario;
pub mod series;
pub mod slowdown;
pub mod stage;
pub mod trace;
pub mod verdict;
pub mod watch;
pub mod world;
