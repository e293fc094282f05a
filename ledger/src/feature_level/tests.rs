//! Feature levels in all three machines: an entry raises them, they never fall, digests and
//! snapshots include them, and builds that do not know them refuse them.

use alloc::format;
use alloc::string::ToString;
use alloc::vec;

use super::{FeatureLevel, HISTORY};
use crate::accounts::AccountLedger;
use crate::catalog::CatalogLedger;
use crate::codec::CodecError;
use crate::command::CatalogCommand;
use crate::machine::Machine;
use crate::model::members::{Founder, MemberCommand};
use crate::seats::SeatLedger;
use crate::testing::checks::frames;
use crate::time::Timestamp;

/// The first level that this build does not know.
const BEYOND: FeatureLevel = FeatureLevel(HISTORY.len() as u32 + 1);

/// Raises a state to a level beyond this build, as a newer build would, and checks how this build
/// reacts.
fn check<M: Machine>(mut ledger: M) {
    assert_eq!(ledger.feature_level(), FeatureLevel::FIRST);
    let before = ledger.digest();
    let mut twin = ledger.clone();
    ledger.apply(Timestamp(9), &M::raise(BEYOND), &mut vec![]);
    twin.apply(Timestamp(9), &M::pulse(), &mut vec![]);
    assert_eq!(ledger.feature_level(), BEYOND);
    assert!(
        before != ledger.digest() && twin.digest() != ledger.digest(),
        "the level is part of the state"
    );
    ledger.apply(Timestamp(9), &M::raise(FeatureLevel::FIRST), &mut vec![]);
    assert_eq!(ledger.feature_level(), BEYOND, "it never falls");
    assert_eq!(ledger.check_invariants(), Ok(()));

    let unknown = format!(
        "this build does not support feature level {} (it supports up to level {}): install a \
         newer version",
        BEYOND.0,
        FeatureLevel::newest().0
    );
    let read = M::read_snapshot(&mut frames(&ledger).into_iter()).err();
    assert!(
        matches!(read, Some(CodecError::Unknown(_)))
            && read.map(|error| error.to_string()).as_ref() == Some(&unknown)
    );
    let read = M::decode_command(&M::encode_command(&M::raise(BEYOND))).err();
    assert!(
        matches!(read, Some(CodecError::Unknown(_)))
            && read.map(|error| error.to_string()) == Some(unknown)
    );

    let raised = M::decode_command(&M::encode_command(&M::raise(FeatureLevel::newest())))
        .unwrap_or_else(|error| panic!("{error}"));
    twin.apply(Timestamp(9), &raised, &mut vec![]);
    let restored =
        M::read_snapshot(&mut frames(&twin).into_iter()).unwrap_or_else(|error| panic!("{error}"));
    assert_eq!(
        (restored.feature_level(), restored.digest()),
        (FeatureLevel::newest(), twin.digest())
    );
    assert_eq!(M::needed_level(&M::pulse()), FeatureLevel::FIRST);
    assert_eq!(M::needed_level(&raised), FeatureLevel::FIRST, "or nobody could ever raise it");
}

fn founded(known: FeatureLevel) -> CatalogLedger {
    let mut ledger = CatalogLedger::default();
    let founder = |node| Founder {
        node,
        peer: format!("box{node}:7580"),
        http: format!("http://box{node}:7480"),
        shard: (1, 1),
    };
    let found = MemberCommand::Found((1..=3).map(founder).collect());
    let runs = (1..=3).map(|node| MemberCommand::Runs { node, level: known });
    for command in [found].into_iter().chain(runs) {
        ledger.apply(Timestamp(1), &CatalogCommand::Member(command), &mut vec![]);
    }
    ledger
}

#[test]
fn every_machine_keeps_its_level() {
    check(SeatLedger::default());
    check(AccountLedger::default());
    check(founded(BEYOND));
}

#[test]
fn every_level_has_a_version() {
    assert!((1..=FeatureLevel::newest().0).all(|level| FeatureLevel(level).version().is_some()));
    assert_eq!((FeatureLevel(0).version(), BEYOND.version()), (None, None));
}
