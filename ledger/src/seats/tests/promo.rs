//! Round trips of promo codes and allocations, and detection of damaged records.

use super::*;
use crate::model::promos::{
    AllocationIndex, Applied, Discount, PromoAction, PromoReason, PromoTerms,
};
use crate::seats::booking::promos::kept_for;

fn promo(number: u128, action: PromoAction) -> SeatCommand {
    SeatCommand::Promo { request: request(number), event: EVENT, action }
}

/// Every kind of promo code, and holds with them, on an event that is on sale.
fn promo_scenario() -> Vec<SeatCommand> {
    let event = EVENT;
    let order = order_id(1);
    let create = |code: &str, terms| PromoAction::Create {
        code: code.to_string(),
        terms,
        currency: Currency::parse("EUR"),
    };
    let full = PromoTerms {
        discount: Discount::Percent(1000),
        allocation: Some("Fans".to_string()),
        uses_max: Some(300),
        per_user_max: Some(2),
        budget: Some(90_000),
        from: Some(Timestamp(1)),
        until: Some(Timestamp(1_790_000_000_000_000)),
        tickets_max: None,
        presale: None,
        personal: None,
    };
    let fixed = PromoTerms { discount: Discount::Fixed(300), ..PromoTerms::default() };
    let opens = PromoTerms { allocation: Some("Fans".to_string()), ..PromoTerms::default() };
    let aside = |put_back, seats: &[u32]| PromoAction::Allocate {
        name: "Fans".to_string(),
        put_back,
        seats: seats.iter().copied().map(SeatIndex).collect(),
        areas: vec![(AreaIndex(0), 1)],
    };
    let with = |command: SeatCommand, code: &str| match command {
        SeatCommand::Hold { request, event, hold, user, choice, expect_total, .. } => {
            SeatCommand::Hold {
                request,
                event,
                hold,
                user,
                choice,
                expect_total,
                promo: Some(code.to_string()),
                bounds: HoldBounds::default(),
                replaces: None,
            }
        }
        other => other,
    };
    vec![
        promo(300, aside(false, &[0, 1])),
        promo(301, aside(false, &[2])),
        promo(302, aside(true, &[2])),
        promo(303, create("FANS-10", full)),
        promo(304, create("FIVE", fixed)),
        promo(305, create("KEY", opens)),
        promo(
            306,
            PromoAction::Change { code: "KEY".to_string(), active: Some(false), terms: None },
        ),
        with(hold(1, &[0, 1], &[(0, 1)]), "FANS-10"),
        pay(1),
        SeatCommand::Confirm {
            event,
            order,
            attempt: attempt_id(1),
            authorized: 4500,
            reference: String::new(),
            card: None,
            tender: None,
        },
        with(hold(2, &[2], &[]), "FIVE"),
    ]
}

fn ledger_with_promos() -> SeatLedger {
    on_sale(terms(), 10, 1, promo_scenario())
}

#[test]
fn codes_survive_encoding() {
    let ledger = ledger_with_promos();
    let refusal = Rejection::PromoRefused { reason: PromoReason::UsedUp };
    let outcomes = [
        SeatOutcome::Hold(ledger.hold(EVENT, hold_id(2)).unwrap()),
        SeatOutcome::Rejected(refusal),
    ];
    check_round_trips("codes", &promo_scenario(), &outcomes, &ledger);
}

#[test]
fn a_damaged_snapshot_of_codes_is_refused() {
    check_flipped_bytes(&ledger_with_promos());
}

#[test]
fn damage_to_codes_in_memory_is_noticed() {
    let wound = |hurt: fn(&mut EventSale)| damage(ledger_with_promos(), hurt);
    let applied = Some(Arc::new(Applied {
        code: "NONE".into(),
        discount: 300,
        allocation: None,
        tickets: 0,
        person: None,
    }));
    wound(|sale| sale.promos.tallies[0].used += 1);
    wound(|sale| sale.promos.tallies[1].reserved += 1);
    wound(|sale| assert!(sale.promos.users.remove(&(0, USER)).is_some()));
    wound(|sale| assert!(sale.promos.members.remove(&0).is_some()));
    wound(|sale| assert!(sale.promos.members.insert(4, AllocationIndex(0)).is_none()));
    wound(|sale| assert!(sale.cells.set(4, kept_for(AllocationIndex(0))).is_some()));
    wound(|sale| Arc::make_mut(&mut sale.promos.codes)[0].active = false);
    wound(|sale| Arc::make_mut(&mut sale.promos.codes)[0].terms.budget = Some(1));
    wound(|sale| Arc::make_mut(&mut sale.promos.allocations)[0].areas.push((AreaIndex(0), 99)));
    wound(|sale| sale.holds.get_mut(&hold_id(2)).unwrap().promo = None);
    assert!(
        damage(ledger_with_promos(), |sale| sale.holds.get_mut(&hold_id(2)).unwrap().promo =
            applied)
        .contains("NONE")
    );
}
