//! Full lists: scans are still recorded, and refunds are always possible.

use alloc::format;
use alloc::vec;
use alloc::vec::Vec;

use super::{BEFORE_MONEY, EVENT, SLOT, USER, frames, ledger_after_steps, order_id, read, request};
use crate::command::{PaymentCommand, SeatCommand};
use crate::ids::{RefundId, TicketId};
use crate::machine::Machine;
use crate::model::gates::{GATES_MAX, OTHER_GATES};
use crate::model::orders::Actor;
use crate::model::orders::{DISPUTES_MAX, DisputeState, REFUNDS_MAX};
use crate::model::tickets::{Claim, Direction, Doors, Scan, TicketAction};
use crate::outcome::{Rejection, SeatOutcome};
use crate::seats::tickets::{CONFLICTS_MAX, SCANS_MAX};
use crate::seats::{EventSale, SeatLedger};
use crate::time::Timestamp;

fn run(ledger: &mut SeatLedger, command: &SeatCommand) -> SeatOutcome {
    let outcome = ledger.apply(ledger.at(), command, &mut Vec::new()).outcome;
    assert_eq!(ledger.check_invariants(), Ok(()));
    outcome
}

fn sale(ledger: &SeatLedger) -> &EventSale {
    ledger.event(EVENT).unwrap()
}

/// The scan with this number, each at another gate.
fn scan(number: u64, direction: Direction, offline_at: Option<Timestamp>) -> SeatCommand {
    let claim = Some(Claim { event: EVENT, ticket: TicketId::of_order(order_id(1), 0), epoch: 1 });
    let doors = Doors { open: Timestamp(0), close: Timestamp(u64::MAX) };
    let scan = Scan {
        gate: format!("Gate {number}"),
        nonce: number,
        direction,
        claim,
        doors,
        offline_at,
        by: None,
        day_began: Timestamp(0),
        is_by_hand: false,
        is_refused: false,
        series: None,
        shared_code: None,
    };
    SeatCommand::Ticket {
        request: request(u128::from(number) + 1000),
        event: EVENT,
        action: TicketAction::Scan(scan),
    }
}

#[test]
fn scans_continue_when_an_event_has_too_many_gates_conflicts_and_scans() {
    let mut ledger = ledger_after_steps(BEFORE_MONEY);
    assert!(matches!(run(&mut ledger, &scan(0, Direction::In, None)), SeatOutcome::Ticket(_)));
    let count = (SCANS_MAX + CONFLICTS_MAX) as u64;
    for number in 1..=count {
        let scanned = run(&mut ledger, &scan(number, Direction::In, Some(Timestamp(5))));
        assert!(matches!(scanned, SeatOutcome::Ticket(_)), "{number}: {scanned:?}");
    }
    assert!(matches!(
        run(&mut ledger, &scan(count + 1, Direction::Out, None)),
        SeatOutcome::Ticket(_)
    ));

    let gates = sale(&ledger).gates();
    let refused: u64 = gates.iter().map(|gate| u64::from(gate.refused)).sum();
    assert_eq!(
        (gates.len(), &*gates[GATES_MAX - 1].name, gates[GATES_MAX - 1].outs),
        (GATES_MAX, OTHER_GATES, 1)
    );
    assert_eq!(
        (sale(&ledger).conflict_count() as usize, refused),
        (CONFLICTS_MAX, count - CONFLICTS_MAX as u64)
    );
    assert_eq!(read(frames(&ledger)).unwrap().digest(), ledger.digest());
}

fn refund(
    ledger: &mut SeatLedger,
    number: u128,
    amount: u64,
    tickets: Vec<TicketId>,
) -> SeatOutcome {
    let command = PaymentCommand::Refund {
        request: request(1000 + number),
        event: EVENT,
        order: order_id(1),
        refund: RefundId::new(5, SLOT, number),
        tickets,
        amount: Some(amount),
        actor: Actor::Staff(USER),
        reason: "goodwill".into(),
        block: false,
        until: None,
        step: 0,
        dates: None,
    };
    run(ledger, &SeatCommand::Payment(command))
}

#[test]
fn an_order_always_takes_another_refund_and_another_dispute() {
    let mut ledger = ledger_after_steps(BEFORE_MONEY);
    let order = order_id(1);
    for number in 0..REFUNDS_MAX as u128 {
        assert!(matches!(
            refund(&mut ledger, number, 1, vec![]),
            SeatOutcome::Voided { refund: 1, .. }
        ));
    }
    assert!(matches!(
        refund(&mut ledger, 900, 1, vec![]),
        SeatOutcome::Rejected(Rejection::StateRefused { .. })
    ));

    let ticket = TicketId::of_order(order, 0);
    assert!(matches!(
        refund(&mut ledger, 901, 5, vec![ticket]),
        SeatOutcome::Voided { refund: 5, .. }
    ));

    let left = sale(&ledger).order(order).unwrap().order.refundable();
    assert!(matches!(
        refund(&mut ledger, 902, left, vec![]),
        SeatOutcome::Voided { refund, .. } if refund == left
    ));

    for number in 0..=DISPUTES_MAX {
        let dispute = format!("dp_{number}");
        let state = DisputeState::Open;
        let command = PaymentCommand::Dispute {
            event: EVENT,
            order,
            dispute,
            state,
            amount: 1,
            coming_dates: None,
        };
        assert_eq!(run(&mut ledger, &SeatCommand::Payment(command)), SeatOutcome::Done);
    }
    let disputes = sale(&ledger).order(order).unwrap().order.disputes;
    assert_eq!((disputes.len(), &*disputes[0].id), (DISPUTES_MAX, "dp_1"));
}
