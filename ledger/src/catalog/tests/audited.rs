//! Changes by staff are recorded in the audit trail once.

use alloc::boxed::Box;
use alloc::string::{String, ToString};
use alloc::vec;
use alloc::vec::Vec;

use super::{commands, full};
use crate::audit::AuditAction;
use crate::catalog::CatalogLedger;
use crate::codec::CodecError;
use crate::command::{Audited, CatalogCommand};
use crate::ids::UserId;
use crate::machine::Machine;
use crate::outcome::{CatalogOutcome, Rejection};
use crate::testing::checks::check_round_trips;
use crate::testing::checks::{Fresh, apply_recorded};
use crate::testing::tables;
use crate::time::Timestamp;

pub(super) fn asked(command: CatalogCommand) -> CatalogCommand {
    CatalogCommand::Audited(Audited {
        actor: UserId(9),
        address: "192.0.2.7".to_string(),
        version: Some(1),
        command: Box::new(command),
    })
}

/// Runs all commands twice as audited ones. Returns the ledger and the number of commands that
/// stored something.
fn populated() -> (CatalogLedger, usize) {
    let mut ledger = CatalogLedger::fresh();
    let mut stored = 0;
    for (step, command) in commands().into_iter().enumerate() {
        let command = asked(command);
        let reply = apply_recorded(&mut ledger, Timestamp(step as u64), &command, &mut vec![]);
        stored += usize::from(matches!(reply.outcome, CatalogOutcome::Stored { .. }));
        apply_recorded(&mut ledger, Timestamp(step as u64), &command, &mut vec![]);
    }
    (ledger, stored)
}

#[test]
fn changes_by_staff_are_in_the_audit_trail_once() {
    let (ledger, stored) = populated();
    let noted = ledger.audit().entries();
    assert!(stored > 3 && noted.len() == stored, "{stored} {noted:?}");
    assert!(
        noted.iter().all(|entry| entry.actor == Some(UserId(9)) && entry.address == "192.0.2.7")
    );

    let words: Vec<String> = noted
        .iter()
        .filter_map(|entry| entry.detail.split(':').next().map(ToString::to_string))
        .collect();
    assert!(
        words.contains(&"created".to_string()) && words.contains(&"changed".to_string()),
        "{words:?}"
    );
    assert_eq!(ledger.check_invariants(), Ok(()));
    check_round_trips("audited", &[asked(commands()[4].clone())], &[], &ledger);
    assert_eq!(
        full().audit().get(crate::audit::Trail::Done).range(),
        0..0,
        "the system's own steps are not noted"
    );
}

#[test]
fn exports_and_deletions_are_in_the_audit_trail_once() {
    let mut ledger = full();
    for command in tables::commands(
        &[
            "event id=4 r=1",
            "export id=4 r=2",
            "export id=4 r=2",
            "export id=9 r=3",
            "delete id=4 r=4",
        ],
        super::command,
    ) {
        apply_recorded(&mut ledger, Timestamp(99), &asked(command), &mut vec![]);
    }

    let noted = ledger.audit().entries();
    let seen: Vec<_> = noted.iter().skip(1).map(|entry| (entry.action, &*entry.detail)).collect();
    assert_eq!(
        seen,
        [(AuditAction::EventChanged, "deleted: draft"), (AuditAction::DataExported, "door list")]
    );
}

#[test]
fn an_audited_command_holds_no_other() {
    let nested = asked(asked(CatalogCommand::Pulse));
    let reply = CatalogLedger::fresh().apply(Timestamp(5), &nested, &mut vec![]);
    assert!(
        matches!(reply.outcome, CatalogOutcome::Rejected(Rejection::Malformed { .. })),
        "{reply:?}"
    );
    assert!(matches!(
        CatalogLedger::decode_command(&CatalogLedger::encode_command(&nested)),
        Err(CodecError::Broken(_))
    ));
}
