//! Checks that the tests of all three machines share: round trips through the encoding, snapshots,
//! and replays.
//!
//! With `UPDATE_SEEDS` set, the round trips also write their bytes to `fuzz/ledger-seeds.txt`.

use alloc::format;
use alloc::vec::Vec;
use core::fmt::Debug;
use std::sync::Mutex;
use std::{env, fs};

use super::record::machine_name;
use crate::accounts::AccountLedger;
use crate::catalog::CatalogLedger;
use crate::command::CatalogCommand;
use crate::feature_level::FeatureLevel;
use crate::ids::Hex;
use crate::machine::Machine;
use crate::model::change::Change;
use crate::model::members::{Founder, MemberCommand};
use crate::outcome::Reply;
use crate::seats::SeatLedger;
use crate::time::Timestamp;

/// The snapshot of a ledger.
pub(crate) fn frames<M: Machine>(ledger: &M) -> Vec<Vec<u8>> {
    let mut frames = Vec::new();
    ledger.write_snapshot(&mut |frame| frames.push(frame.to_vec()));
    frames
}

/// A ledger that was read from this one's snapshot. Checks that it is sound, and has the same
/// digest and snapshot.
pub(crate) fn restore<M: Machine>(ledger: &M) -> M {
    let written = frames(&ledger.clone());
    let copy = M::read_snapshot(&mut written.iter().cloned()).unwrap();
    assert_eq!((copy.digest(), copy.check_invariants()), (ledger.digest(), Ok(())));
    assert!(frames(&copy) == written, "the copy has another snapshot");
    copy
}

/// A ledger as the tests begin with it. `default` gives one at feature level 1, which only the
/// tests in the modules `first_level` and those of founding a cluster use.
pub(crate) trait Fresh: Machine {
    /// What a new cluster applies before it raises the level.
    fn founding() -> Vec<Self::Command> {
        Vec::new()
    }

    /// An empty ledger at the newest feature level.
    fn fresh() -> Self {
        Self::fresh_at(FeatureLevel::newest())
    }

    fn fresh_at(feature_level: FeatureLevel) -> Self {
        let mut ledger = Self::default();
        for command in Self::founding().into_iter().chain([Self::raise(feature_level)]) {
            apply_recorded(&mut ledger, Timestamp(0), &command, &mut Vec::new());
        }
        assert_eq!(ledger.feature_level(), feature_level);
        ledger
    }
}

impl Fresh for SeatLedger {}

impl Fresh for AccountLedger {}

impl Fresh for CatalogLedger {
    fn founding() -> Vec<CatalogCommand> {
        let (peer, http) = ("founder:7580".into(), "http://founder:7480".into());
        let found =
            MemberCommand::Found(Vec::from([Founder { node: 1, peer, http, shard: (1, 1) }]));
        let runs = MemberCommand::Runs { node: 1, level: FeatureLevel::newest() };
        [found, runs].map(CatalogCommand::Member).into()
    }
}

/// Applies a command. With `FREEZE_CORPUS` set, also prints it for `scripts/freeze-corpus`.
pub(crate) fn apply_recorded<M: Machine>(
    ledger: &mut M,
    at: Timestamp,
    command: &M::Command,
    changes: &mut Vec<Change>,
) -> Reply<M::Outcome> {
    if env::var_os("FREEZE_CORPUS").is_none() {
        return ledger.apply(at, command, changes);
    }
    let (reply, record) = super::record::apply(ledger, at, command, changes);
    std::println!("{record}");
    reply
}

/// A new ledger after these commands, one each microsecond.
pub(crate) fn ledger_after<M: Fresh>(commands: &[M::Command]) -> M {
    let mut ledger = M::fresh();
    for (at, command) in (1..).zip(commands) {
        apply_recorded(&mut ledger, Timestamp(at), command, &mut Vec::new());
        ledger.check_invariants().unwrap();
    }
    ledger
}

/// Checks that commands, outcomes and a ledger are decoded as they were encoded. Returns the
/// restored ledger. `name` is that of the seeds.
pub(crate) fn check_round_trips<M>(
    name: &str,
    commands: &[M::Command],
    outcomes: &[M::Outcome],
    ledger: &M,
) -> M
where
    M: Machine<Command: Debug + PartialEq, Outcome: Clone + Debug + PartialEq>,
{
    let machine = machine_name::<M>();
    write_seeds(
        &format!("{machine}_command"),
        name,
        commands.iter().map(encode_command::<M>).collect(),
    );
    let replies = outcomes
        .iter()
        .enumerate()
        .map(|(number, outcome)| Reply { outcome: outcome.clone(), replayed: number % 2 == 1 });
    write_seeds(
        &format!("{machine}_reply"),
        name,
        replies.map(|reply| encode_reply::<M>(&reply)).collect(),
    );

    // In a seed, each frame follows its length in four bytes.
    let snapshot = frames(ledger)
        .iter()
        .flat_map(|frame| [&(frame.len() as u32).to_be_bytes(), &**frame].concat())
        .collect();
    write_seeds(&format!("{machine}_snapshot"), name, Vec::from([snapshot]));
    restore(ledger)
}

/// Applies commands to two ledgers, and from step `cut` on also to one that was restored from a
/// snapshot. Checks that all three agree. `next` returns the microseconds that pass before a step,
/// and its command.
pub(crate) fn check_replay<M, S>(
    steps: Vec<S>,
    cut: usize,
    mut next: impl FnMut(&M, usize, S) -> (u64, M::Command),
) where
    M: Fresh<Command: Debug + PartialEq, Outcome: Debug + PartialEq>,
{
    let cut = cut % steps.len();
    let mut at = Timestamp(1_790_000_000_000_000);
    let mut ledger = M::fresh();
    let mut others = Vec::from([M::fresh()]);
    for (number, step) in steps.into_iter().enumerate() {
        if number == cut {
            others.push(restore(&ledger));
        }
        let (wait, command) = next(&ledger, number, step);
        at.0 += wait;
        encode_command::<M>(&command);
        let reply = ledger.apply(at, &command, &mut Vec::new());
        encode_reply::<M>(&reply);
        others
            .iter_mut()
            .for_each(|other| assert_eq!(other.apply(at, &command, &mut Vec::new()), reply));
        assert_eq!(ledger.check_invariants(), Ok(()));
    }
    others.iter().for_each(|other| {
        assert_eq!((other.digest(), frames(other)), (ledger.digest(), frames(&ledger)))
    });
}

/// Encodes a command, and checks that it is decoded to the same value.
fn encode_command<M: Machine<Command: Debug + PartialEq>>(command: &M::Command) -> Vec<u8> {
    let bytes = M::encode_command(command);
    assert_eq!(M::decode_command(&bytes).as_ref(), Ok(command));
    bytes
}

fn encode_reply<M: Machine<Outcome: Debug + PartialEq>>(reply: &Reply<M::Outcome>) -> Vec<u8> {
    let bytes = M::encode_reply(reply);
    assert_eq!(M::decode_reply(&bytes).as_ref(), Ok(reply));
    bytes
}

/// Replaces the seeds of a fuzz target that have this name, if `UPDATE_SEEDS` is set. They share
/// one line of the file.
pub(crate) fn write_seeds(target: &str, name: &str, seeds: Vec<Vec<u8>>) {
    static FILE: Mutex<&str> =
        Mutex::new(concat!(env!("CARGO_MANIFEST_DIR"), "/../fuzz/ledger-seeds.txt"));
    if env::var_os("UPDATE_SEEDS").is_none() {
        return;
    }

    let path = FILE.lock().unwrap();
    let key = format!("{target} {name} ");
    let old = fs::read_to_string(*path).unwrap();
    let new = key.clone()
        + &seeds.iter().map(|seed| format!("{}", Hex(seed))).collect::<Vec<_>>().join(" ");
    let mut lines: Vec<&str> = old
        .lines()
        .filter(|line| !line.starts_with(&key))
        .chain((!seeds.is_empty()).then_some(&*new))
        .collect();
    lines.sort_unstable();
    fs::write(*path, lines.join("\n") + "\n").unwrap();
}
