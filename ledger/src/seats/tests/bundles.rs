//! Round trips of a bundle and its dates, in the middle of their steps.

use super::*;
use crate::command::BundleAction;
use crate::model::bundles::{BundleTerms, Places};

const DATES: [EventId; 2] = [EventId::new(1, SLOT, 3), EventId::new(1, SLOT, 4)];

#[derive(Default)]
struct Season {
    ledger: SeatLedger,
    commands: Vec<SeatCommand>,
    outcomes: Vec<SeatOutcome>,
}

impl Season {
    fn apply(&mut self, command: SeatCommand) -> SeatOutcome {
        let at = Timestamp(10 + self.commands.len() as u64);
        let outcome = apply_recorded(&mut self.ledger, at, &command, &mut Vec::new()).outcome;
        assert!(!matches!(outcome, SeatOutcome::Rejected(_)), "{command:?}: {outcome:?}");
        self.commands.push(command);
        self.outcomes.push(outcome.clone());
        outcome
    }

    /// Takes the steps that an event plans now.
    fn work(&mut self, event: EventId) {
        for step in self
            .ledger
            .event(event)
            .unwrap()
            .bundle_steps(self.ledger.at(), self.ledger.feature_level)
        {
            let outcome = self.apply(step.command());
            self.apply(step.follow_up(&outcome).unwrap().unwrap());
        }
    }
}

#[test]
fn bundles_survive_encoding() {
    let event = EVENT;
    let places = Places { seats: (0..4).map(SeatIndex).collect(), areas: vec![(AreaIndex(0), 2)] };
    let bundle = BundleTerms {
        dates: DATES.to_vec(),
        places,
        until: Timestamp(1_000_000),
        weights: vec![2, 1],
    };
    let terms = |bundle| SaleTerms { bundle, orphan_rule: false, ..terms() };
    let cancel = |key, event| SeatCommand::SetSale {
        request: request(key),
        event,
        action: SaleAction::Cancel,
        coming_dates: (event == EVENT).then(|| DATES.to_vec()),
    };
    let basic = scenario();

    let mut season = Season::default();
    season.apply(basic[0].clone());
    for (event, bundle) in [(DATES[0], None), (DATES[1], None), (event, Some(Arc::new(bundle)))] {
        season.apply(SeatCommand::CreateEvent { event, plan: PLAN, terms: terms(bundle) });
    }
    season.apply(SeatCommand::Block {
        request: request(300),
        event: DATES[0],
        seats: vec![SeatIndex(2)],
        action: BlockAction::Kill,
        reason: "a camera".into(),
    });
    season.work(event);
    season.work(event);
    // These open the sale, and buy two seats and two places.
    for command in &basic[2..7] {
        season.apply(command.clone());
    }
    season.work(event);

    let refund_next = SeatCommand::Payment(PaymentCommand::RefundNext { event, limit: 9, step: 0 });
    season.apply(cancel(301, DATES[1]));
    season.work(DATES[1]);
    season.apply(refund_next.clone());
    let places = Places { seats: vec![SeatIndex(3)], areas: vec![] };
    let action = BundleAction::GiveBack { request: request(303), places };
    season.apply(SeatCommand::Bundle { event, action });
    season.apply(SeatCommand::ExpireReservations { event, until: Timestamp(5) });
    season.apply(cancel(302, event));
    season.apply(refund_next);
    let midway = season.ledger.clone();
    season.apply(SeatCommand::Bundle { event, action: BundleAction::Stop });
    season.work(event);
    season.work(event);
    assert_eq!(season.ledger.bundle_events().count(), 0);

    let restored = check_round_trips("bundles", &season.commands, &season.outcomes, &midway);
    let steps = |ledger: &SeatLedger| {
        ledger.event(event).unwrap().bundle_steps(ledger.at(), ledger.feature_level)
    };
    assert_eq!(steps(&restored).len(), DATES.len());
    assert_eq!(steps(&restored), steps(&midway));
}
