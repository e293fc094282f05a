//! Backups and restores in the catalog.

use alloc::string::{String, ToString};
use alloc::vec::Vec;

use super::audited;
use crate::catalog::CatalogLedger;
use crate::command::CatalogCommand;
use crate::ids::{BackupId, Request, RequestId};
use crate::machine::Machine;
use crate::model::backup::{BackupCommand, BackupNote, Recovery, RecoveryState};
use crate::model::members::{Founder, MemberCommand};
use crate::outcome::CatalogOutcome;
use crate::testing::checks::{Fresh, apply_recorded, check_round_trips, restore};
use crate::time::Timestamp;

fn ask(request: u128, backup: u128) -> CatalogCommand {
    let request = Request { id: RequestId(request), fingerprint: 1 };
    CatalogCommand::BackupStatus(BackupCommand::Ask { request, backup: BackupId(backup) })
}

fn note(backup: u128, failure: &str) -> CatalogCommand {
    CatalogCommand::BackupStatus(BackupCommand::Note(BackupNote {
        backup: BackupId(backup),
        started_at: Timestamp(5),
        ended_at: Timestamp(9),
        node: 2,
        bytes: 77,
        until: Timestamp(6),
        failure: failure.to_string(),
    }))
}

fn restored() -> CatalogCommand {
    let recovery = Recovery {
        backup: BackupId(2),
        incarnation: 30,
        cut_at: Timestamp(6),
        lost_until: Timestamp(7),
        state: RecoveryState::Standby,
        asked: 0,
        returned: 0,
    };
    CatalogCommand::BackupStatus(BackupCommand::Restored(recovery))
}

fn reconciled(incarnation: u64) -> CatalogCommand {
    CatalogCommand::BackupStatus(BackupCommand::Reconciled {
        incarnation,
        asked: 4,
        returned: 1,
        owed_since: None,
    })
}

/// Applies a command, and checks that the state survives a snapshot.
fn apply(ledger: &mut CatalogLedger, command: &CatalogCommand) -> CatalogOutcome {
    let at = Timestamp(ledger.at().0 + 1);
    let reply = apply_recorded(ledger, at, command, &mut Vec::new());
    ledger.check_invariants().unwrap();
    assert_eq!(restore(ledger).backup_status(), ledger.backup_status());
    assert_eq!(
        CatalogLedger::decode_command(&CatalogLedger::encode_command(command)).as_ref(),
        Ok(command)
    );
    reply.outcome
}

#[test]
fn a_requested_backup_is_pending_until_it_ends() {
    let mut ledger = CatalogLedger::fresh();
    let stored = |id| CatalogOutcome::Stored { id, version: 1 };
    assert_eq!(apply(&mut ledger, &ask(1, 10)), stored(10));
    assert_eq!(apply(&mut ledger, &ask(2, 11)), stored(10), "one at a time");
    assert_eq!(apply(&mut ledger, &note(9, "")), CatalogOutcome::Done);
    assert_eq!(ledger.backup_status().asked, Some(BackupId(10)), "that was another one");
    apply(&mut ledger, &note(10, "the disk is full"));
    assert_eq!(ledger.backup_status().asked, None);

    let known = |ledger: &CatalogLedger| {
        let id = |note: &Option<BackupNote>| note.as_ref().map(|note| note.backup.0);
        (id(&ledger.backup_status().last), id(&ledger.backup_status().failed))
    };
    assert_eq!(known(&ledger), (Some(9), Some(10)));
    assert_eq!(apply(&mut ledger, &ask(1, 12)), stored(10), "a repeat asks for nothing");
    assert_eq!(apply(&mut ledger, &ask(3, 12)), stored(12));
    apply(&mut ledger, &note(12, ""));
    assert_eq!(known(&ledger), (Some(12), None));
    let long = String::from_utf8(alloc::vec![b'x'; 201]).unwrap();
    assert!(matches!(apply(&mut ledger, &note(13, &long)), CatalogOutcome::Rejected(_)));
}

#[test]
fn the_catalog_has_the_last_entries_of_the_newest_backup() {
    let mut ledger = CatalogLedger::fresh();
    let shipped =
        |ends: &[(u32, u64)]| CatalogCommand::BackupStatus(BackupCommand::Shipped(ends.to_vec()));
    assert_eq!(apply(&mut ledger, &shipped(&[(0, 7), (3, 9)])), CatalogOutcome::Done);
    assert_eq!([0, 1, 3].map(|group| ledger.backup_status().shipped(group)), [7, 0, 9]);
    for bad in [&[(3, 1), (0, 1)][..], &[(3, 1), (3, 1)], &[(0, 0); 1001]] {
        assert!(matches!(apply(&mut ledger, &shipped(bad)), CatalogOutcome::Rejected(_)));
    }
    // After a restore, log entries have new numbers, and there is no backup of them yet.
    apply(&mut ledger, &restored());
    assert_eq!(ledger.backup_status().shipped(3), 0);
}

#[test]
fn a_backup_request_is_in_the_audit_trail_once() {
    let mut ledger = CatalogLedger::fresh();
    apply(&mut ledger, &audited::asked(ask(1, 10)));
    apply(&mut ledger, &audited::asked(ask(1, 10)));
    let numbers = ledger.audit().get(crate::audit::Trail::Done).range();
    let noted: Vec<String> = numbers
        .filter_map(|number| ledger.audit().get(crate::audit::Trail::Done).entry(number))
        .map(|entry| entry.object.clone())
        .collect();
    assert_eq!(noted, [BackupId(10).to_string()]);
}

#[test]
fn owed_money_outlasts_another_restore() {
    let mut ledger = CatalogLedger::fresh();
    let owed_since = Some(Timestamp(6));
    let owing = BackupCommand::Reconciled { incarnation: 30, asked: 4, returned: 1, owed_since };
    apply(&mut ledger, &restored());
    for command in [BackupCommand::Activate { incarnation: 30 }, owing] {
        apply(&mut ledger, &CatalogCommand::BackupStatus(command));
    }
    assert!(ledger.backup_status().is_open());
    let mut again = ledger.clone();
    apply(&mut again, &restored());
    apply(&mut ledger, &reconciled(30));
    assert_eq!([again, ledger].map(|one| one.backup_status().owed_since), [owed_since, None]);
}

#[test]
fn after_a_restore_nothing_is_sold_until_payments_are_settled() {
    let mut ledger = CatalogLedger::fresh();
    apply(&mut ledger, &ask(1, 10));
    apply(&mut ledger, &note(9, ""));
    assert!(ledger.backup_status().is_open());
    apply(&mut ledger, &restored());
    assert_eq!(
        (
            ledger.backup_status().is_open(),
            ledger.backup_status().asked,
            &ledger.backup_status().last
        ),
        (false, None, &None)
    );

    let activate = |incarnation| {
        audited::asked(CatalogCommand::BackupStatus(BackupCommand::Activate { incarnation }))
    };
    apply(&mut ledger, &reconciled(30));
    assert!(
        matches!(apply(&mut ledger, &activate(29)), CatalogOutcome::Rejected(_))
            && ledger.backup_status().is_standby()
    );
    apply(&mut ledger, &activate(30));
    assert_eq!(apply(&mut ledger, &activate(30)), CatalogOutcome::Done);
    apply(&mut ledger, &reconciled(29));
    assert!(!ledger.backup_status().is_open(), "that was about another incarnation");
    apply(&mut ledger, &reconciled(30));
    let recovery = ledger.backup_status().recovery.unwrap();
    assert_eq!((recovery.state, recovery.asked, recovery.returned), (RecoveryState::Open, 4, 1));
}

#[test]
fn a_restore_removes_the_members_of_the_previous_incarnation() {
    let mut ledger = CatalogLedger::fresh();
    let founder = |node| Founder {
        node,
        peer: "box:7580".to_string(),
        http: "http://box:7480".to_string(),
        shard: (1, 1),
    };
    let found = |nodes: &[u64]| {
        CatalogCommand::Member(MemberCommand::Found(
            nodes.iter().map(|node| founder(*node)).collect(),
        ))
    };
    apply(&mut ledger, &found(&[1, 2, 3]));
    apply(&mut ledger, &restored());
    assert!(ledger.members().is_empty());
    apply(&mut ledger, &found(&[1]));
    assert_eq!(ledger.members().active().map(|member| member.node).collect::<Vec<_>>(), [1]);
}

#[test]
fn backups_survive_encoding() {
    let commands = [
        ask(1, 10),
        audited::asked(ask(2, 11)),
        note(10, ""),
        note(10, "the disk is full"),
        restored(),
        reconciled(30),
    ];
    let mut ledger = CatalogLedger::fresh();
    [restored(), note(9, ""), ask(1, 10), note(8, "no room")]
        .iter()
        .for_each(|command| drop(apply(&mut ledger, command)));
    check_round_trips("backups", &commands, &[], &ledger);
}
