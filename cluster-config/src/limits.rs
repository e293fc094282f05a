//! Limits that several crates must agree on.

/// Most commands in one log entry (one batch has one timestamp).
pub const BATCH_COMMANDS_MAX: usize = 256;

/// Most bytes of several commands in one log entry. A larger command has an entry of its own.
pub const BATCH_BYTES_MAX: usize = 64 * 1024;

/// Most bytes of a single command. The largest ones list the seats of a bundle, or promo codes. An
/// entry must fit into a quarter of the smallest segment of the log.
pub const COMMAND_BYTES_MAX: usize = 900 * 1024;

/// Bytes of a plan in one command.
pub const PLAN_CHUNK_BYTES: usize = 32 * 1024;

/// Largest plan upload, in bytes.
pub const PLAN_BYTES_MAX: usize = 16 * 1024 * 1024;

/// Most commands that wait at one node for one group. Further ones are refused at once.
pub const PROPOSALS_WAITING_MAX: usize = 16 * 1024;
