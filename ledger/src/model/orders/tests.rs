//! State transitions of a payment attempt, and the rounding of tax.

use super::*;

use AttemptState::{
    Authorized, CaptureFailed, Captured, Created, Failed, RequiresAction, Unknown, Voided,
};

const STATES: [AttemptState; 8] =
    [Created, Unknown, RequiresAction, Authorized, Captured, Voided, CaptureFailed, Failed];

fn attempt(state: AttemptState) -> Attempt {
    Attempt {
        id: AttemptId(1),
        state,
        started_at: Timestamp(0),
        begun: Steady(0),
        method: "tok".into(),
        code: "".into(),
        reference: "".into(),
        deadline: Steady(7),
        action: None,
        decided_at: Timestamp(0),
        must_cancel: false,
    }
}

#[test]
fn an_attempt_moves_only_along_its_arrows() {
    let arrows = [
        (Created, Unknown),
        (Created, RequiresAction),
        (Created, Authorized),
        (Created, Failed),
        (Unknown, RequiresAction),
        (Unknown, Authorized),
        (Unknown, Failed),
        (RequiresAction, Authorized),
        (RequiresAction, Failed),
        (Authorized, Captured),
        (Authorized, Voided),
        (Authorized, CaptureFailed),
    ];
    let moves: Vec<_> = STATES
        .iter()
        .flat_map(|&from| STATES.iter().map(move |&to| (from, to)))
        .filter(|&(from, to)| attempt(from).step(to) == Move::Moves)
        .collect();
    assert_eq!(moves.len(), arrows.len(), "{moves:?}");
    assert!(arrows.iter().all(|arrow| moves.contains(arrow)), "{moves:?}");
}

#[test]
fn a_late_failure_cannot_undo_money_and_money_cannot_undo_a_failure() {
    let refused = [
        (Captured, Failed),
        (Authorized, Failed),
        (Failed, Authorized),
        (Created, Captured),
        (Voided, Captured),
        (Captured, Voided),
        (Captured, CaptureFailed),
        (CaptureFailed, Captured),
    ];
    for (from, to) in refused {
        assert_eq!(attempt(from).step(to), Move::Refused, "{from:?} to {to:?}");
    }
}

#[test]
fn every_repeat_is_harmless() {
    for state in STATES {
        assert_eq!(attempt(state).step(state), Move::Repeat, "{state:?}");
    }
}

#[test]
fn a_ticket_id_contains_its_order() {
    let order = OrderId::for_tickets(9, crate::ids::Slot::new(5), u128::MAX);
    assert_eq!(order_of(TicketId::of_order(order, 41)), (order, 41));
}

#[test]
fn included_tax_rounds_half_a_unit_up() {
    // (amount, rate in basis points, tax)
    let cases = [
        (11_900, 1900, 1900),
        (2500, 1900, 399),
        (2500, 700, 164),
        (3, 2000, 1),
        (2, 2000, 0),
        (1, 10_000, 1),
        (2500, 0, 0),
    ];
    for (amount, bps, tax) in cases {
        assert_eq!(TaxRate(bps * 100).included_in(amount), tax, "{amount} at {bps}");
    }
    assert_eq!(TaxRate(TaxRate::PPM_MAX).included_in(u64::MAX), 1 << 63);

    let receipt = Receipt { prefix: 32 * 32 + 31, serial: 12 };
    assert_eq!(
        alloc::format!("{} {} {receipt}", TaxRate(88_750), TaxRate(100_000)),
        "8.875% 10% 00010Z-12"
    );
}
