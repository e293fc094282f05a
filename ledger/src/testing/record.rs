//! The lines from which `scripts/freeze-corpus` makes a corpus. Tests print one for each command:
//!
//! ```text
//! record MACHINE DIGEST_BEFORE DIGEST_AFTER MICROSECONDS COMMAND_HEX REPLY_HEX
//! ```
//! A test may have several ledgers. The digests say which of them a command went to.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use crate::ids::Hex;
use crate::machine::Machine;
use crate::model::change::Change;
use crate::outcome::Reply;
use crate::time::Timestamp;

/// Applies a command. Returns its reply, and its line.
pub fn apply<M: Machine>(
    ledger: &mut M,
    at: Timestamp,
    command: &M::Command,
    changes: &mut Vec<Change>,
) -> (Reply<M::Outcome>, String) {
    let before = state_name(ledger);
    let reply = ledger.apply(at, command, changes);
    let line = format!(
        "record {} {before} {} {} {} {}",
        machine_name::<M>(),
        state_name(ledger),
        at.0,
        Hex(&M::encode_command(command)),
        Hex(&M::encode_reply(&reply)),
    );
    (reply, line)
}

/// A ledger's digest as one word.
pub fn state_name(ledger: &impl Machine) -> String {
    format!("{:032x}", ledger.digest().0)
}

/// `seat`, `account` or `catalog`.
pub fn machine_name<M: Machine>() -> String {
    let path = core::any::type_name::<M>();
    path.rsplit("::").next().unwrap_or(path).replace("Ledger", "").to_lowercase()
}
