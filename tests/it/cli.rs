//! The command line as people and scripts use it: output, streams and exit codes of each command.
//! The expected output is in the files of this folder; `UPDATE_CLI=1` writes them again.

mod bench;
mod client_commands;
mod context;
pub mod dev;
mod files;
mod help;
mod live;
mod moving;
mod operators;
mod queues;
pub mod run;
mod rush;
mod shards;
mod snapshot;
