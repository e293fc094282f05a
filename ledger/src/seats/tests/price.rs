//! Round trips of prices that change, and detection of damaged records.

use super::*;
use crate::feature_level::FeatureLevel;
use crate::model::plan::LevelIndex;
use crate::model::pricing::{CHANGES_MAX, CurvePoint, Demand, Policy, PriceCause, Tier};

fn demand() -> Demand {
    Demand {
        curve: vec![
            CurvePoint { at: Timestamp(1_000_000), sold_bps: 0 },
            CurvePoint { at: Timestamp(900_000_000), sold_bps: 9000 },
        ],
        floor: 2000,
        ceiling: 4000,
        step_max: 300,
        interval: Millis::from_secs(1),
        gain_bps: 30_000,
        band_bps: 2500,
        unit: 1,
    }
}

fn pricing() -> Vec<Policy> {
    vec![Policy::Demand(demand()), Policy::Tiers(vec![Tier::new(1, 0), Tier::new(0, 900)])]
}

fn set(number: u128, level: u16, policy: Policy) -> SeatCommand {
    SeatCommand::SetPolicy {
        request: request(number),
        event: EVENT,
        level: LevelIndex(level),
        policy,
        reason: "slow".to_string(),
        price: None,
    }
}

fn reprice(level: u16, version: u32, from: u64) -> SeatCommand {
    SeatCommand::Reprice { event: EVENT, level: LevelIndex(level), version, from }
}

/// Every kind of price change, on an event that is on sale.
fn price_scenario() -> Vec<SeatCommand> {
    let event = EVENT;
    let order = order_id(1);
    vec![
        hold(1, &[0, 1], &[(0, 1)]),
        pay(1),
        SeatCommand::Confirm {
            event,
            order,
            attempt: attempt_id(1),
            authorized: 5000,
            reference: String::new(),
            card: None,
            tender: None,
        },
        reprice(0, 0, 2500),
        hold(2, &[2], &[]),
        set(301, 0, Policy::Demand(Demand { floor: 2100, ..demand() })),
        set(302, 1, Policy::Tiers(vec![Tier::new(2, 0), Tier::new(0, 900)])),
        SeatCommand::Audited(crate::command::Audited {
            version: None,
            actor: USER,
            address: "192.0.2.7".to_string(),
            command: alloc::boxed::Box::new(set(303, 0, Policy::Fixed)),
        }),
    ]
}

/// It is at the last feature level that has prices by demand.
fn priced() -> SeatLedger {
    let ledger = SeatLedger::fresh_at(FeatureLevel::SECOND);
    on_sale_in(ledger, SaleTerms { pricing: pricing(), ..terms() }, 10, 1, price_scenario())
}

#[test]
fn prices_survive_encoding() {
    let create = SeatCommand::CreateEvent {
        event: EVENT,
        plan: PLAN,
        terms: SaleTerms { pricing: pricing(), ..terms() },
    };
    check_round_trips("prices", &[price_scenario(), vec![create]].concat(), &[], &priced());
}

#[test]
fn a_damaged_snapshot_of_prices_is_refused() {
    check_flipped_bytes(&priced());
}

#[test]
fn damage_to_prices_in_memory_is_noticed() {
    let wound = |hurt: fn(&mut EventSale)| damage(priced(), hurt);
    wound(|sale| sale.prices.levels[0].now.price += 1);
    wound(|sale| sale.prices.levels[0].bounds.max = 2600);
    wound(|sale| sale.prices.levels[0].root.price -= 1);
    wound(|sale| sale.prices.levels[0].smooth += 1);
    wound(|sale| sale.prices.levels[0].awaits_dates = Some(true));
    wound(|sale| sale.prices.levels[1].tier = 1);
    wound(|sale| sale.prices.levels[1].changes = crate::cow::CowQueue::default());
    wound(|sale| sale.prices.levels.truncate(1));
    wound(|sale| sale.levels[0].sold += 1);
    wound(|sale| sale.prices.uses[0].weighted += 1);
    wound(|sale| sale.prices.uses[1].sold_free += 1);
    wound(|sale| assert!(sale.prices.held_by.remove(&(0, USER)).is_some()));
}

#[test]
fn the_oldest_changes_are_forgotten_and_the_rest_still_follows() {
    let mut ledger = on_sale(terms(), 10, 1, vec![]);
    // A fixed price of zero can be set to fixed again any number of times.
    let count = CHANGES_MAX as u128 + 5;
    for number in 0..count {
        let reply = ledger.apply(
            Timestamp(20_000_000 + number as u64),
            &set(1000 + number, 1, Policy::Fixed),
            &mut Vec::new(),
        );
        assert_eq!(reply.outcome, SeatOutcome::Done);
    }
    assert_eq!(ledger.check_invariants(), Ok(()));

    let sale = ledger.event(EVENT).unwrap();
    let view = sale.price_view(LevelIndex(1)).unwrap();
    let changes = sale.price_changes(LevelIndex(1), 0, usize::MAX);
    assert_eq!((view.root.version, changes.len(), changes[0].version), (5, CHANGES_MAX, 6));
    assert_eq!(
        sale.price_changes(LevelIndex(1), 7, 2)
            .iter()
            .map(|change| change.version)
            .collect::<Vec<_>>(),
        [8, 9]
    );
    assert!(changes.iter().all(|change| matches!(change.cause, PriceCause::Policy { .. })));

    let restored = restore(&ledger);
    assert_eq!(
        restored.event(EVENT).unwrap().price_changes(LevelIndex(1), 7, 2),
        sale.price_changes(LevelIndex(1), 7, 2)
    );
}
