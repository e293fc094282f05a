//! Tests with whole nodes in one process: a counter as the state machine, a transport that can
//! fail, and disks that lose power.

#![allow(clippy::unwrap_used)]

mod blobs;
mod bootstrap;
mod checkpoints;
mod cluster;
mod costs;
mod counter;
mod distance;
mod entries;
mod faults;
mod fitness;
mod hanging_disk;
mod history;
mod identity;
mod leaders;
mod levels;
mod members;
mod propose;
mod reads;
mod rescue;
mod reverts;
mod security;
mod snapshots;
mod status;
mod storage;
mod time;
mod wire;

#[path = "../../../tests/deadline.rs"]
mod _deadline;
