//! Snapshot files of a group: one per index, framed and checksummed, and durable before they are
//! used.
//!
//! A file consists of a magic number and frames `length u32 | crc32c u32 | bytes` (little endian):
//! first the head, then the state machine's frames, then a footer with a mark in place of the
//! length. The two newest files of a group are kept, in case one is damaged.

pub mod file;
pub mod store;
