//! Tests of e-mails that fail: their tries, giving them up, and repeating them.

use alloc::boxed::Box;

use super::notices::registered;
use super::*;
use crate::command::{ErasureCommand, MailFailure, Unconfirmed};
use crate::model::backup::LostOrder;

const NOW: Timestamp = Timestamp(20);

fn apply(ledger: &mut AccountLedger, command: AccountCommand) -> String {
    let reply = apply_recorded(ledger, NOW, &command, &mut vec![]);
    ledger.check_invariants().unwrap();
    assert_eq!(restore(ledger).digest(), ledger.digest());
    words(&reply)
}

fn request(id: u128) -> Request {
    Request { id: RequestId(id), fingerprint: 1 }
}

fn fail(ledger: &mut AccountLedger, failures: &[(u64, MailFailure)]) {
    assert_eq!(apply(ledger, AccountCommand::MailFailed { failures: failures.into() }), "done");
}

fn repeat(ledger: &mut AccountLedger, id: u128) -> String {
    let command = Box::new(AccountCommand::RepeatEmails { request: request(id) });
    let asked = Audited { actor: UserId(9), address: String::new(), version: None, command };
    apply(ledger, AccountCommand::Audited(asked))
}

fn tries(tries: u32) -> Unconfirmed {
    Unconfirmed { tries, at: NOW }
}

/// Queues the notices 0, 1 and 2, about tickets of user 1.
fn with_notices(mut ledger: AccountLedger) -> AccountLedger {
    let records = (0..3).map(|id| ticket(1, id, 1, false)).collect();
    apply(&mut ledger, AccountCommand::Deliver { records });
    assert_eq!(numbers(&ledger), [0, 1, 2]);
    ledger
}

fn numbers(ledger: &AccountLedger) -> Vec<u64> {
    ledger.notices().all().map(|queued| queued.number).collect()
}

#[test]
fn the_tries_of_a_notice_never_fall_and_leave_with_it() {
    let mut ledger = with_notices(AccountLedger::fresh());
    for count in [1, 3, 2] {
        fail(&mut ledger, &[1, 99].map(|number| (number, MailFailure::Unconfirmed(tries(count)))));
    }
    assert!(restore(&ledger).notices().all_unconfirmed().eq([(1, tries(3))]));
    apply(&mut ledger, AccountCommand::Mailed { numbers: vec![1] });
    assert_eq!(ledger.notices().all_unconfirmed().count(), 0);
}

#[test]
fn one_audited_step_queues_all_that_were_given_up_as_new_notices() {
    let mut ledger = with_notices(AccountLedger::fresh());
    let news =
        |ledger: &AccountLedger, number| ledger.notices().get(number).unwrap().notice.clone();
    let before = [0, 1].map(|number| news(&ledger, number));
    let waiting = (2, MailFailure::Unconfirmed(tries(7)));
    let failures = [(1, MailFailure::Lost), (0, MailFailure::Bounced), waiting];
    fail(&mut ledger, &failures);
    fail(&mut ledger, &failures);
    let given_up = restore(&ledger).given_up().clone();
    assert_eq!((numbers(&ledger), given_up.lost(), given_up.bounced()), (vec![2], 1, 1));

    assert_eq!(repeat(&mut ledger, 71), "repeated 3");
    assert_eq!([3, 4].map(|number| news(&ledger, number)), before);
    assert_eq!(ledger.notices().unconfirmed(2), None);
    assert_eq!(repeat(&mut ledger, 72), "repeated 0");
    fail(&mut ledger, &[(3, MailFailure::Lost)]);
    assert_eq!(repeat(&mut ledger, 71), "again repeated 3");
    assert_eq!(numbers(&ledger), [2, 4]);

    let entries = ledger.audit().entries();
    let audited = entries.iter().map(|entry| (entry.action, entry.actor));
    assert!(audited.eq([(AuditAction::EmailsRepeated, Some(UserId(9)))]));
}

#[test]
fn a_notice_that_was_given_up_stays_for_thirty_days() {
    let mut ledger = with_notices(AccountLedger::fresh());
    fail(&mut ledger, &[(0, MailFailure::Lost)]);
    let end = NOW.0 + 30 * 86_400_000_000;
    for (at, left) in [(end - 1, 1), (end, 0)] {
        apply_recorded(&mut ledger, Timestamp(at), &AccountCommand::Pulse, &mut vec![]);
        assert_eq!(ledger.given_up().lost(), left);
    }
    ledger.check_invariants().unwrap();
}

#[test]
fn an_erasure_removes_what_was_given_up_for_the_account_and_for_its_address() {
    let mut ledger = with_notices(registered());
    let order = LostOrder {
        id: order_id(6),
        event: EventId(900),
        total: 100,
        currency: Currency::parse("EUR").unwrap(),
    };
    for (id, email) in [(71, "ada@b"), (72, "eve@b")] {
        let lost = AccountCommand::OrderLost { request: request(id), email: email.into(), order };
        apply(&mut ledger, lost);
    }
    fail(&mut ledger, &[0, 3, 4].map(|number| (number, MailFailure::Lost)));
    assert_eq!(ledger.given_up().lost(), 3);

    let version = ledger.user(UserId(1)).unwrap().version;
    for command in [
        ErasureCommand::Close { attempt: 1, version },
        ErasureCommand::Decide { attempt: 1 },
        ErasureCommand::ForgetAddress { email: "ada@b".into(), is_confirmed: true },
        ErasureCommand::Finish,
    ] {
        assert_eq!(
            apply(&mut ledger, AccountCommand::Erasure { user: UserId(1), command }),
            "done"
        );
    }
    let left = ledger.given_up().all().map(|given_up| given_up.notice.to.as_deref());
    assert!(left.eq([Some("eve@b")]));
}
