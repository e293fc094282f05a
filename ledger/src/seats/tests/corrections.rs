//! Round trips of corrections, ticket types and sales at the box office, and detection of damaged
//! records.

use super::*;
use crate::command::RefundWho;
use crate::model::orders::{InPerson, Tender};
use crate::model::plan::LevelIndex;
use crate::model::pricing::Policy;
use crate::model::promos::{Discount, PromoAction, PromoTerms};
use crate::model::ticket_types::{TicketType, TypeNumber, TypePrice};
use crate::model::tickets::Doors;

const BUYER: UserId = UserId::new(5, Slot::new(10), 7);

fn corrected_terms() -> SaleTerms {
    let name = "Child".into();
    let gate_note = "Check the age".into();
    let price = TypePrice::Percent(5000);
    let child = TicketType {
        name,
        price,
        per_order_max: Some(3),
        is_accompanied: true,
        is_for_companion_seats: None,
        gate_note,
        is_active: true,
    };
    let flat = TicketType { name: "Flat".into(), price: TypePrice::Fixed(700), ..child.clone() };
    let refunds = RefundPolicy {
        who: RefundWho::Buyer,
        before_start: Some(Millis::from_mins(60)),
        ..RefundPolicy::default()
    };
    let entry = EntryTerms { reentry: Reentry::Daily, ..EntryTerms::default() };
    SaleTerms { version: 1, ticket_types: vec![child, flat], refunds, entry, ..terms() }
}

fn in_person(mut hold: SeatCommand) -> SeatCommand {
    if let SeatCommand::Hold { bounds, .. } = &mut hold {
        bounds.is_in_person = true;
    }
    hold
}

fn corrections() -> Vec<SeatCommand> {
    let event = EVENT;
    let order = order_id(1);
    let bounds = HoldBounds::default();
    let types = |number, types| SeatCommand::SetTypes {
        request: request(410 + number),
        event,
        hold: hold_id(number),
        user: USER,
        types,
        bounds,
    };
    let sale = InPerson { seller: USER, tender: Tender::Cash };
    let ticket = TicketId::of_order(order, 0);
    let at_gate = |number, action| SeatCommand::Ticket { request: request(number), event, action };
    let scan = |nonce| {
        let claim = Some(Claim { event, ticket, epoch: 0 });
        let doors = Doors { open: Timestamp(0), close: Timestamp(u64::MAX) };
        let gate = "North".into();
        let direction = Direction::In;
        let day_began = Timestamp(5);
        let by = Some(BUYER);
        let is_refused = false;
        TicketAction::Scan(Scan {
            gate,
            nonce,
            direction,
            claim,
            doors,
            offline_at: None,
            by,
            day_began,
            is_by_hand: true,
            is_refused,
            series: None,
            shared_code: None,
        })
    };
    let promo = |number, action| SeatCommand::Promo { request: request(number), event, action };
    let code = |most| PromoTerms {
        discount: Discount::Fixed(5),
        tickets_max: Some(most),
        ..PromoTerms::default()
    };
    let level = LevelIndex(0);
    let reason = String::from("typo");
    vec![
        SeatCommand::SetTerms {
            event,
            terms: corrected_terms(),
            start: Timestamp(1_790_000_000_000_000),
        },
        SeatCommand::SetCapacity {
            request: request(400),
            event,
            area: AreaIndex(0),
            capacity: 600,
        },
        SeatCommand::SetPolicy {
            request: request(401),
            event,
            level,
            policy: Policy::Fixed,
            reason: reason.clone(),
            price: Some(2000),
        },
        SeatCommand::Block {
            request: request(402),
            event,
            seats: vec![SeatIndex(2)],
            action: BlockAction::Block,
            reason,
        },
        in_person(hold(1, &[0, 1], &[])),
        types(1, vec![TypeNumber::at(0), None]),
        SeatCommand::Payment(PaymentCommand::SellInPerson {
            request: request(403),
            event,
            hold: hold_id(1),
            order,
            buyer: BUYER,
            sale,
            expect_total: None,
        }),
        in_person(hold(2, &[2], &[])),
        types(2, vec![TypeNumber::at(1)]),
        at_gate(
            404,
            TicketAction::AddScanner { gate: "North".into(), user: BUYER, creator: BUYER },
        ),
        at_gate(405, scan(1)),
        at_gate(
            406,
            TicketAction::UndoScan { ticket, gate: Some("North".into()), by: Some(BUYER) },
        ),
        at_gate(407, scan(2)),
        promo(
            408,
            PromoAction::Create {
                code: "FIVE".into(),
                terms: code(1),
                currency: Currency::parse("EUR"),
            },
        ),
        promo(409, PromoAction::Change { code: "FIVE".into(), active: None, terms: Some(code(9)) }),
    ]
}

fn corrected() -> SeatLedger {
    on_sale(terms(), 10, 1, corrections())
}

#[test]
fn corrections_survive_encoding() {
    let ledger = corrected();
    check_round_trips(
        "corrections",
        &corrections(),
        &[SeatOutcome::Hold(ledger.hold(EVENT, hold_id(2)).unwrap())],
        &ledger,
    );
}

#[test]
fn damage_to_corrections_in_memory_is_noticed() {
    let wound = |hurt: fn(&mut EventSale)| damage(corrected(), hurt);
    wound(|sale| sale.sums.takings.gross += 1);
    wound(|sale| sale.sums.takings.tax += 1);
    wound(|sale| sale.sums.refunds.done += 1);
    wound(|sale| sale.areas[0].capacity += 1);
    wound(|sale| sale.book.gates[0].undone = 0);
    wound(|sale| sale.orders.get_mut(&order_id(1)).unwrap().in_person = None);
    let raised = wound(|sale| {
        Arc::make_mut(sale.holds.get_mut(&hold_id(2)).unwrap().extras.as_mut().unwrap()).quotes[0]
            .price = 2001
    });
    assert!(raised.contains("a ticket has the price"), "{raised}");
}

#[test]
fn the_first_orders_are_those_of_a_full_sort() {
    let sell = |number| [hold(number, &[], &[(0, 1)]), pay(number)];
    let ledger = on_sale(
        SaleTerms { per_user_limit: 0, ..terms() },
        10,
        1,
        [4, 9, 1, 7, 3, 8].into_iter().flat_map(sell).collect(),
    );
    let sale = ledger.event(EVENT).unwrap();
    for max in 0..7 {
        let first = sale.first_orders(max, |order| order.id, |order| order.id != order_id(3));
        assert!(
            first
                .iter()
                .map(|order| order.id)
                .eq([1, 4, 7, 8, 9].into_iter().take(max).map(order_id)),
            "the first {max}"
        );
    }
}
