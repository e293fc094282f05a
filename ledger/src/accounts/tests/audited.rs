//! Privileged requests are recorded with their network address; denied requests have a separate
//! audit trail.

use alloc::boxed::Box;
use alloc::string::ToString;
use alloc::vec;

use super::full;
use crate::accounts::AccountLedger;
use crate::audit::{self, AuditAction};
use crate::codec::CodecError;
use crate::command::{AccountCommand, Audited, Role};
use crate::ids::{Request, RequestId, UserId};
use crate::machine::Machine;
use crate::outcome::{AccountOutcome, Rejection};
use crate::testing::checks::{apply_recorded, check_round_trips, restore};
use crate::time::Timestamp;

fn asked(command: AccountCommand) -> AccountCommand {
    AccountCommand::Audited(Audited {
        actor: UserId(9),
        address: "2001:db8::7".to_string(),
        version: None,
        command: Box::new(command),
    })
}

fn denied(times: u32) -> AccountCommand {
    AccountCommand::Denied {
        actor: UserId(8),
        address: "192.0.2.7".to_string(),
        what: "POST /event".to_string(),
        times,
    }
}

/// For random tests: turns a third of the commands into audited ones, and a few into denied
/// requests.
pub(super) fn wrapped(command: AccountCommand, key: u64) -> AccountCommand {
    match key {
        59 => denied(3),
        _ if key.is_multiple_of(3) => asked(command),
        _ => command,
    }
}

fn promoted() -> AccountCommand {
    let request = Request { id: RequestId(7000), fingerprint: 1 };
    AccountCommand::SetRole {
        request,
        user: UserId(1),
        role: Role::Gate,
        actor: UserId(9),
        email: None,
    }
}

#[test]
fn the_audit_trail_has_the_network_address() {
    let mut ledger = full();
    assert_eq!(
        apply_recorded(&mut ledger, Timestamp(500), &asked(promoted()), &mut vec![]).outcome,
        AccountOutcome::Done
    );
    let noted = ledger.audit().entries().into_iter().last().unwrap();
    assert_eq!(
        (noted.action, noted.actor, &*noted.address),
        (AuditAction::RoleChanged, Some(UserId(9)), "2001:db8::7")
    );
    restore(&ledger);
}

#[test]
fn denied_requests_do_not_displace_other_entries() {
    let mut ledger = full();
    apply_recorded(&mut ledger, Timestamp(500), &asked(promoted()), &mut vec![]);
    let before = ledger.audit().get(crate::audit::Trail::Done).range();
    for number in 0..audit::ENTRIES_MAX as u64 + 2 {
        apply_recorded(&mut ledger, Timestamp(501 + number), &denied(2), &mut vec![]);
    }
    assert_eq!(ledger.audit().get(crate::audit::Trail::Done).range(), before);
    assert_eq!(ledger.audit().get(audit::Trail::Denied).range(), 2..audit::ENTRIES_MAX as u64 + 2);
    let last = ledger.audit().get(audit::Trail::Denied).entry(100).unwrap();
    assert_eq!(
        (last.action, &*last.object, &*last.detail),
        (AuditAction::RequestDenied, "POST /event", "2 times")
    );
    assert_eq!(ledger.check_invariants(), Ok(()));
    restore(&ledger);
}

#[test]
fn an_audited_command_holds_no_other() {
    let nested = asked(asked(promoted()));
    let reply = full().apply(Timestamp(500), &nested, &mut vec![]);
    assert!(
        matches!(reply.outcome, AccountOutcome::Rejected(Rejection::Malformed { .. })),
        "{reply:?}"
    );
    assert!(matches!(
        AccountLedger::decode_command(&AccountLedger::encode_command(&nested)),
        Err(CodecError::Broken(_))
    ));
}

#[test]
fn audited_and_denied_commands_survive_encoding() {
    let mut ledger = full();
    let commands = [asked(promoted()), denied(3)];
    commands.iter().for_each(|command| {
        drop(apply_recorded(&mut ledger, Timestamp(500), command, &mut vec![]))
    });
    check_round_trips("audited", &commands, &[], &ledger);
}
