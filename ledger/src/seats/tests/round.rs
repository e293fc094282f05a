//! Round trips of sale rounds.

use super::*;

/// A hold that names a sale round.
fn hold_in(round: u64) -> SeatCommand {
    let SeatCommand::Hold { request, event, hold, user, choice, expect_total, promo, .. } =
        hold(300, &[2], &[])
    else {
        unreachable!()
    };
    let bounds = HoldBounds { sale_round: Some(round), ..HoldBounds::default() };
    SeatCommand::Hold {
        request,
        event,
        hold,
        user,
        choice,
        expect_total,
        promo,
        bounds,
        replaces: None,
    }
}

/// An event whose first round is over, because its sale is paused.
fn paused() -> SeatLedger {
    let pause = SeatCommand::SetSale {
        request: request(301),
        event: EVENT,
        action: SaleAction::Pause,
        coming_dates: None,
    };
    let mut ledger = on_sale(terms(), 10, 1, vec![hold(1, &[0, 1], &[]), pause]);
    ledger.apply(Timestamp(20_000_000), &hold_in(1), &mut Vec::new());
    ledger
}

#[test]
fn sale_rounds_survive_encoding() {
    let outcomes = [Rejection::SoldOut, Rejection::SaleRoundChanged { current: 300 }]
        .map(SeatOutcome::Rejected);
    let restored = check_round_trips("rounds", &[hold_in(300)], &outcomes, &paused());
    let choice = Choice::Chosen { seats: vec![SeatIndex(2)], areas: vec![] };
    assert!(restored.decided_hold(request(302), EVENT, &choice, Some(1), restored.now()).is_some());
}
