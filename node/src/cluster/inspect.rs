//! Checks the invariants of the ledgers: on a running node, on the files of a stopped one, and on
//! the state restored from a backup. Also describes log entries in words.

pub mod check;
pub mod describe;
pub mod machines;
