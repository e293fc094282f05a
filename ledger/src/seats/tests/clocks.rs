//! Clocks that were wrong are corrected, in either direction. Holds and payments still last as long
//! as promised.

use super::*;
use crate::model::tickets::{Doors, ScanReason};
use crate::states::AttemptState;

const HOUR_US: u64 = 3_600_000_000;
const MINUTE_US: u64 = 60_000_000;
const NINE: Now =
    Now { at: Timestamp(9 * HOUR_US), clock: Timestamp(9 * HOUR_US), steady: Steady(9 * HOUR_US) };

/// `minutes` later, after the wall clocks were corrected by `hours`.
fn later(minutes: u64, hours: i64) -> Now {
    let clock = Timestamp((9 + hours).unsigned_abs() * HOUR_US + minutes * MINUTE_US);
    Now { at: clock, clock, steady: Steady(9 * HOUR_US + minutes * MINUTE_US) }
}

/// Like `later`, after clocks were ahead. The group's time has not been set back yet, so it hardly
/// advances.
fn standing(minutes: u64, hours: i64) -> Now {
    Now { at: Timestamp(NINE.at.0 + minutes), ..later(minutes, hours) }
}

fn opened(terms: SaleTerms) -> SeatLedger {
    let mut ledger = SeatLedger::fresh();
    let create = SeatCommand::CreateEvent { event: EVENT, plan: PLAN, terms };
    for command in [scenario()[0].clone(), create, scenario()[2].clone()] {
        ledger.apply(NINE, &command, &mut Vec::new());
    }
    ledger
}

fn apply(ledger: &mut SeatLedger, now: Now, command: &SeatCommand) -> SeatOutcome {
    let outcome = ledger.apply(now, command, &mut Vec::new()).outcome;
    assert_eq!(ledger.check_invariants(), Ok(()), "after {command:?}");
    let copy = read(frames(ledger)).unwrap();
    assert_eq!((copy.digest(), copy.now()), (ledger.digest(), ledger.now()));
    outcome
}

#[test]
fn a_live_hold_keeps_the_time_it_has_left() {
    for corrected in [later(3, 8), later(3, -8), standing(3, -8)] {
        let mut ledger = opened(terms());
        apply(&mut ledger, NINE, &hold(1, &[0, 1], &[]));
        apply(&mut ledger, corrected, &SeatCommand::Pulse);
        let info = ledger.hold(EVENT, hold_id(1)).unwrap();
        assert_eq!(
            (info.state, info.expires_at),
            (HoldState::Active, corrected.clock.plus(Millis::from_mins(5))),
            "{corrected:?}"
        );
        let after =
            |minutes: u64| Now { steady: Steady(NINE.steady.0 + minutes * MINUTE_US), ..corrected };
        apply(&mut ledger, after(7), &SeatCommand::Pulse);
        assert_eq!(
            ledger.hold(EVENT, hold_id(1)).unwrap().state,
            HoldState::Active,
            "{corrected:?}"
        );
        apply(&mut ledger, after(8), &SeatCommand::Pulse);
        assert_eq!(
            ledger.hold(EVENT, hold_id(1)).unwrap().state,
            HoldState::Expired,
            "{corrected:?}"
        );
    }
}

#[test]
fn a_payment_keeps_its_time_and_a_repeated_request_its_reply() {
    for corrected in [later(3, 48), later(3, -8), standing(3, -8)] {
        let mut ledger = opened(terms());
        apply(&mut ledger, NINE, &hold(1, &[0, 1], &[]));
        apply(&mut ledger, NINE, &pay(1));
        let reference = "pi_1".into();
        let action = Some("https://bank/1".into());
        let note = PaymentCommand::Note {
            event: EVENT,
            order: order_id(1),
            attempt: attempt_id(1),
            reference,
            action,
            bank_time_ms: 600_000,
        };
        apply(&mut ledger, NINE, &SeatCommand::Payment(note));
        let state =
            |ledger: &SeatLedger| ledger.order(EVENT, order_id(1)).unwrap().order.attempts[0].state;
        let again = ledger.apply(corrected, &hold(1, &[0, 1], &[]), &mut Vec::new());
        assert!(again.replayed, "{corrected:?}: {again:?}");
        assert_eq!(state(&ledger), AttemptState::RequiresAction, "{corrected:?}");
        apply(
            &mut ledger,
            Now { steady: Steady(NINE.steady.0 + 10 * MINUTE_US), ..corrected },
            &SeatCommand::Pulse,
        );
        assert_eq!(state(&ledger), AttemptState::Failed, "{corrected:?}");
    }
}

#[test]
fn a_sale_opens_by_the_clock_and_never_early() {
    let opens_at = Some(Timestamp(5 * HOUR_US));
    let mut ledger = opened(SaleTerms { opens_at, ..terms() });
    let early = apply(&mut ledger, standing(3, -8), &hold(1, &[0, 1], &[]));
    assert!(
        matches!(early, SeatOutcome::Rejected(Rejection::SaleNotOpen { .. })),
        "it is one o'clock, whatever the log says: {early:?}"
    );
    assert!(matches!(
        apply(&mut ledger, standing(3, -4), &hold(2, &[0, 1], &[])),
        SeatOutcome::Hold(_)
    ));
}

#[test]
fn doors_open_and_close_by_the_clock() {
    let mut ledger = opened(terms());
    let confirm = SeatCommand::Confirm {
        event: EVENT,
        order: order_id(1),
        attempt: attempt_id(1),
        authorized: 5000,
        reference: String::new(),
        card: None,
        tender: None,
    };
    for command in [hold(1, &[0, 1], &[(0, 2)]), pay(1), confirm] {
        apply(&mut ledger, NINE, &command);
    }

    let claim = Some(Claim { event: EVENT, ticket: TicketId::of_order(order_id(1), 0), epoch: 1 });
    let doors = Doors { open: Timestamp(HOUR_US), close: Timestamp(2 * HOUR_US) };
    let scan = |nonce| {
        let scan = Scan {
            gate: "North".to_string(),
            nonce,
            direction: Direction::In,
            claim,
            doors,
            offline_at: None,
            by: None,
            day_began: Timestamp(0),
            is_by_hand: false,
            is_refused: false,
            series: None,
            shared_code: None,
        };
        SeatCommand::Ticket {
            request: request(300 + u128::from(nonce)),
            event: EVENT,
            action: TicketAction::Scan(scan),
        }
    };
    let late = apply(&mut ledger, standing(3, -6), &scan(1));
    assert!(
        matches!(
            late,
            SeatOutcome::Rejected(Rejection::TicketRefused {
                reason: ScanReason::OutsideDoors,
                ..
            })
        ),
        "{late:?}"
    );
    let admitted = apply(&mut ledger, standing(4, -8), &scan(2));
    assert!(matches!(admitted, SeatOutcome::Ticket(_)), "{admitted:?}");
}
