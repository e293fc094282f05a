//! What all commands share: input, output, confirmations and exit codes.

pub mod exit;
pub mod input;
pub mod list;
pub mod output;
pub mod write;
