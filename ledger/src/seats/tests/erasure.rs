//! What an event forgets of a person whose account is erased.

use super::*;
use crate::command::RefundWho;
use crate::model::tickets::OFFER_TTL;

const ADDRESS: &str = "ada@example.org";
const OWN_REASON: &str = "Ada Lovelace is ill";
const STAFF_REASON: &str = "goodwill";

fn has_text(ledger: &SeatLedger, text: &str) -> bool {
    frames(ledger).concat().windows(text.len()).any(|bytes| bytes == text.as_bytes())
}

fn ticket(ordinal: u16) -> TicketId {
    TicketId::of_order(order_id(1), ordinal)
}

fn act(number: u128, action: TicketAction) -> SeatCommand {
    SeatCommand::Ticket { request: request(number), event: EVENT, action }
}

/// An event at which buyers may ask for refunds, with a paid order of four tickets.
fn sold() -> SeatLedger {
    let mut commands = scenario();
    commands.truncate(7);
    let refunds = RefundPolicy { who: RefundWho::Buyer, ..RefundPolicy::default() };
    commands[1] = SeatCommand::CreateEvent {
        event: EVENT,
        plan: PLAN,
        terms: SaleTerms { refunds, ..terms() },
    };
    let mut ledger = SeatLedger::fresh();
    accept(&mut ledger, 1, 1, commands);
    ledger
}

#[test]
fn declined_offers_leave_no_address_and_only_live_ones_change_the_code() {
    let offer = |ordinal: u16, to: &str| {
        act(
            300 + u128::from(ordinal),
            TicketAction::Offer {
                ticket: ticket(ordinal),
                user: USER,
                to: to.into(),
                is_silent: false,
                all_dates: None,
            },
        )
    };
    let decline = |ordinal: u16| {
        act(
            310 + u128::from(ordinal),
            TicketAction::Decline { ticket: ticket(ordinal), email: ADDRESS.into() },
        )
    };
    let mut ledger = sold();
    let later = 20 + OFFER_TTL.0 / 1000;
    accept(&mut ledger, 10, 1, [offer(0, ADDRESS)]);
    let ack = SeatCommand::OutboxAck { acks: vec![(9, u64::MAX)] };
    accept(&mut ledger, later, 1, [offer(1, ADDRESS), offer(2, "bob@example.org"), ack]);
    assert_eq!(ledger.tickets_addressed_to(ADDRESS), [(EVENT, ticket(0)), (EVENT, ticket(1))]);
    assert!(has_text(&ledger, ADDRESS));

    accept(&mut ledger, later + 10, 1, [decline(0), decline(1)]);
    assert!(!has_text(&restore(&ledger), ADDRESS));
    assert_eq!([0, 1].map(|ordinal| ledger.ticket(EVENT, ticket(ordinal)).unwrap().epoch), [2, 3]);
    assert_eq!(ledger.undelivered(USER).len(), 1, "the owner gets the new code");
    let claim = act(
        320,
        TicketAction::Claim {
            ticket: ticket(1),
            user: UserId(2),
            email: ADDRESS.into(),
            all_dates: None,
        },
    );
    for command in [claim, decline(2)] {
        let outcome = ledger.apply(ledger.at(), &command, &mut Vec::new()).outcome;
        assert_eq!(outcome, SeatOutcome::Rejected(Rejection::NotFound { what: "offer".into() }));
    }
}

#[test]
fn the_reasons_of_a_buyer_are_erased_and_the_amounts_stay() {
    let void = |ordinal: u16, actor, reason: &str| SeatCommand::Void {
        request: request(300 + u128::from(ordinal)),
        event: EVENT,
        tickets: vec![ticket(ordinal)],
        actor,
        reason: reason.into(),
        block: false,
    };
    let mut ledger = sold();
    accept(
        &mut ledger,
        10,
        1,
        [void(0, Actor::User(USER), OWN_REASON), void(1, Actor::Staff(UserId(2)), STAFF_REASON)],
    );
    let mut expected = ledger.order(EVENT, order_id(1)).unwrap();
    assert!(has_text(&ledger, OWN_REASON) && expected.order.refunded > 0);

    accept(&mut ledger, 20, 1, [act(310, TicketAction::EraseReasons { order: order_id(1) })]);
    assert!(!has_text(&restore(&ledger), OWN_REASON) && has_text(&ledger, STAFF_REASON));
    expected.order.refunds[0].reason = Arc::default();
    assert_eq!(ledger.order(EVENT, order_id(1)), Some(expected));
}

#[test]
fn an_account_is_needed_from_its_hold_to_the_delivery_and_while_it_has_an_offer() {
    let accounts = [(USER, String::new()), (UserId(2), ADDRESS.into())];
    let needed = |ledger: &SeatLedger| ledger.needed_among(&accounts, ledger.at());
    let mut ledger = SeatLedger::fresh();
    for (step, command) in (1..=7).zip(scenario()) {
        accept(&mut ledger, step, 1, [command]);
        assert_eq!(needed(&ledger) == [USER], step >= 4, "after step {step}");
    }

    let to = ADDRESS.into();
    let offer = TicketAction::Offer {
        ticket: ticket(0),
        user: USER,
        to,
        is_silent: false,
        all_dates: None,
    };
    let ack = SeatCommand::OutboxAck { acks: vec![(9, u64::MAX)] };
    accept(&mut ledger, 10, 1, [act(300, offer), ack]);
    assert_eq!(needed(&ledger), [UserId(2)]);
    assert_eq!(ledger.needed_among(&accounts, ledger.at().plus(OFFER_TTL)), []);
}
