//! Commands, replies, snapshots, journal rows and seating plans, as in logs, messages between
//! nodes, and backups.

use std::sync::OnceLock;

use boxoffice_ledger::accounts::AccountLedger;
use boxoffice_ledger::catalog::CatalogLedger;
use boxoffice_ledger::machine::Machine;
use boxoffice_ledger::model::journal::{decode_row, encode_row};
use boxoffice_ledger::model::plan::{decode_plan, encode_plan};
use boxoffice_ledger::seats::SeatLedger;
use boxoffice_ledger::time::Timestamp;

/// Later than all timestamps in the seeds.
const LATE_US: u64 = 4_000_000_000_000_000;

const OUTDATED: &str = "the encoding changed: run `UPDATE_SEEDS=1 cargo test --workspace --lib`";

/// Decodes a command, encodes it again, and applies it to an empty ledger and to one with data.
fn command<M: Machine>(bytes: &[u8], populated: &M) -> bool {
    let Ok(command) = M::decode_command(bytes) else { return false };
    let written = M::encode_command(&command);
    let again = M::decode_command(&written).expect("what is written can be read");
    assert_eq!(M::encode_command(&again), written);
    for (mut machine, at) in [(M::default(), Timestamp(1)), (populated.clone(), Timestamp(LATE_US))]
    {
        let mut changes = Vec::new();
        let reply = M::encode_reply(&machine.apply(at, &command, &mut changes));
        M::decode_reply(&reply).expect("a reply can be read");
        machine.check_invariants().expect("no command breaks an invariant");
    }
    true
}

fn reply<M: Machine>(bytes: &[u8]) -> bool {
    let Ok(reply) = M::decode_reply(bytes) else { return false };
    let written = M::encode_reply(&reply);
    let again = M::decode_reply(&written).expect("what is written can be read");
    assert_eq!(M::encode_reply(&again), written);
    true
}

/// Splits the input into frames. Each follows its length in four bytes.
fn frames(mut bytes: &[u8]) -> Vec<Vec<u8>> {
    let mut frames = Vec::new();
    while let Some((length, rest)) = bytes.split_first_chunk::<4>() {
        let (frame, rest) = rest.split_at((u32::from_be_bytes(*length) as usize).min(rest.len()));
        frames.push(frame.to_vec());
        bytes = rest;
    }
    frames
}

fn machine<M: Machine>(bytes: &[u8]) -> Option<M> {
    M::read_snapshot(&mut frames(bytes).into_iter()).ok()
}

/// The ledger after the basic scenario of its unit tests.
fn basic_ledger<M: Machine>(target: &str) -> M {
    super::seeds::ledger_seeds()
        .find(|seed| (seed.0, seed.1) == (target, "basic"))
        .and_then(|seed| machine(&seed.2))
        .expect(OUTDATED)
}

fn snapshot<M: Machine>(bytes: &[u8]) -> bool {
    let Some(machine) = machine::<M>(bytes) else { return false };
    let mut written = Vec::new();
    machine.write_snapshot(&mut |frame| written.push(frame.to_vec()));
    let again = M::read_snapshot(&mut written.into_iter()).expect("what is written can be read");
    assert_eq!(again.digest(), machine.digest());
    machine.check_invariants().expect("a snapshot that is accepted breaks no invariant");
    true
}

/// See [`command`].
pub fn catalog_command(bytes: &[u8]) -> bool {
    static POPULATED: OnceLock<CatalogLedger> = OnceLock::new();
    command(bytes, POPULATED.get_or_init(|| basic_ledger("catalog_snapshot")))
}

/// See [`command`].
pub fn seat_command(bytes: &[u8]) -> bool {
    static POPULATED: OnceLock<SeatLedger> = OnceLock::new();
    command(bytes, POPULATED.get_or_init(|| basic_ledger("seat_snapshot")))
}

/// See [`command`].
pub fn account_command(bytes: &[u8]) -> bool {
    static POPULATED: OnceLock<AccountLedger> = OnceLock::new();
    command(bytes, POPULATED.get_or_init(|| basic_ledger("account_snapshot")))
}

/// A reply of the catalog group.
pub fn catalog_reply(bytes: &[u8]) -> bool {
    reply::<CatalogLedger>(bytes)
}

/// A reply of an event group.
pub fn seat_reply(bytes: &[u8]) -> bool {
    reply::<SeatLedger>(bytes)
}

/// A reply of a user group.
pub fn account_reply(bytes: &[u8]) -> bool {
    reply::<AccountLedger>(bytes)
}

/// The frames of a catalog's snapshot.
pub fn catalog_snapshot(bytes: &[u8]) -> bool {
    snapshot::<CatalogLedger>(bytes)
}

/// The frames of an event group's snapshot.
pub fn seat_snapshot(bytes: &[u8]) -> bool {
    snapshot::<SeatLedger>(bytes)
}

/// The frames of a user group's snapshot.
pub fn account_snapshot(bytes: &[u8]) -> bool {
    snapshot::<AccountLedger>(bytes)
}

/// A row of the change journal.
pub fn journal_row(bytes: &[u8]) -> bool {
    let Ok(row) = decode_row(bytes) else { return false };
    let written = encode_row(&row);
    let again = decode_row(&written).expect("what is written can be read");
    assert_eq!(encode_row(&again), written);
    true
}

/// A seating plan.
pub fn plan(bytes: &[u8]) -> bool {
    let Ok(plan) = decode_plan(bytes) else { return false };
    let written = encode_plan(&plan);
    let again = decode_plan(&written).expect("what is written can be read");
    assert_eq!(encode_plan(&again), written);
    true
}
