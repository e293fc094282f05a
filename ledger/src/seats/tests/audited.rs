//! Actions of staff are recorded once, with account and address. Refused and repeated commands are
//! not recorded.

use alloc::boxed::Box;
use alloc::string::ToString;
use alloc::vec;
use alloc::vec::Vec;

use super::{BEFORE_MONEY, EVENT, ledger_after_steps, order_id, request, scenario};
use crate::audit::AuditAction;
use crate::codec::CodecError;
use crate::command::{Audited, BlockAction, PaymentCommand, SaleAction, SeatCommand};
use crate::ids::{RefundId, Slot, UserId};
use crate::machine::Machine;
use crate::model::orders::Actor;
use crate::model::plan::SeatIndex;
use crate::outcome::{Rejection, SeatOutcome};
use crate::seats::SeatLedger;
use crate::testing::checks::check_round_trips;
use crate::time::Timestamp;

const STAFF: UserId = UserId::new(5, Slot::new(10), 8);

fn asked(command: SeatCommand) -> SeatCommand {
    SeatCommand::Audited(Audited {
        actor: STAFF,
        address: "192.0.2.7".to_string(),
        version: None,
        command: Box::new(command),
    })
}

fn moved(number: u128, action: SaleAction) -> SeatCommand {
    SeatCommand::SetSale { request: request(number), event: EVENT, action, coming_dates: None }
}

fn audited_commands() -> Vec<SeatCommand> {
    let event = EVENT;
    let seats = vec![SeatIndex(4)];
    let reason = "broken".to_string();
    let refund = PaymentCommand::Refund {
        request: request(303),
        event,
        order: order_id(1),
        refund: RefundId::new(5, Slot::new(77), 303),
        tickets: vec![],
        amount: Some(1),
        actor: Actor::Staff(STAFF),
        reason: reason.clone(),
        block: false,
        until: None,
        step: 0,
        dates: None,
    };
    let block = SeatCommand::Block {
        request: request(302),
        event,
        seats,
        action: BlockAction::Block,
        reason,
    };
    vec![asked(moved(301, SaleAction::Pause)), asked(block), asked(SeatCommand::Payment(refund))]
}

#[test]
fn actions_of_staff_are_recorded_once() {
    let mut ledger = ledger_after_steps(BEFORE_MONEY);
    for (number, command) in (0_u64..).zip(audited_commands()) {
        let at = Timestamp((40 + number) * 1_000_000);
        let reply = ledger.apply(at, &command, &mut Vec::new());
        assert!(!reply.replayed && !matches!(reply.outcome, SeatOutcome::Rejected(_)), "{reply:?}");
        assert!(ledger.apply(at, &command, &mut Vec::new()).replayed);
    }

    let refused =
        ledger.apply(Timestamp(50_000_000), &asked(moved(304, SaleAction::Pause)), &mut Vec::new());
    assert!(matches!(refused.outcome, SeatOutcome::Rejected(_)), "{refused:?}");
    ledger.apply(Timestamp(51_000_000), &moved(305, SaleAction::Resume), &mut Vec::new());
    let noted = ledger.audit().entries();
    let seen: Vec<_> = noted.iter().map(|entry| (entry.action, &*entry.detail)).collect();
    let expected = [
        (AuditAction::SaleStateChanged, "pause"),
        (AuditAction::SeatsBlocked, "block 1 seats: broken"),
        (AuditAction::OrderRefunded, "0.01 EUR for the order: broken"),
    ];
    assert_eq!(seen, expected);
    assert!(noted.iter().all(|entry| entry.actor == Some(STAFF) && entry.address == "192.0.2.7"));
    assert_eq!(noted[2].object, order_id(1).to_string());
    assert_eq!(ledger.check_invariants(), Ok(()));
    assert_eq!(
        check_round_trips("audited", &audited_commands(), &[], &ledger)
            .audit()
            .get(crate::audit::Trail::Done)
            .range(),
        0..3
    );
}

#[test]
fn an_audited_command_holds_no_other() {
    let nested = asked(asked(moved(1, SaleAction::Pause)));
    let reply =
        ledger_after_steps(BEFORE_MONEY).apply(Timestamp(99_000_000), &nested, &mut Vec::new());
    assert!(
        matches!(reply.outcome, SeatOutcome::Rejected(Rejection::Malformed { .. })),
        "{reply:?}"
    );
    assert!(matches!(
        SeatLedger::decode_command(&SeatLedger::encode_command(&nested)),
        Err(CodecError::Broken(_))
    ));
}

/// The time between `started_at` and `decided_at` is how long the seats were pinned.
#[test]
fn an_attempt_knows_when_it_was_decided() {
    let ledger = ledger_after_steps(scenario().len());
    let attempts = |number| ledger.order(EVENT, order_id(number)).unwrap().order.attempts;
    let times = |attempts: Vec<crate::model::orders::Attempt>| {
        attempts.iter().map(|one| (one.started_at.0, one.decided_at.0)).collect::<Vec<_>>()
    };
    assert_eq!(times(attempts(1)), [(5_000_000, 6_000_000)]);
    assert_eq!(times(attempts(2))[0], (9_000_000, 11_000_000));
}
