//! Round trips of waiting lists, a full list, and detection of damaged records.

use super::*;
use crate::command::QueueCommand;
use crate::ids::PersonId;
use crate::model::origin::Origin;
use crate::outcome::StateReason;
use crate::seats::booking::waitlist::BUYERS_MAX;

fn buyer(number: u128) -> UserId {
    UserId::new(5, Slot::new(9), number)
}

/// A buyer wants two seats of the first level.
fn join(number: u128, position: Option<u64>) -> SeatCommand {
    SeatCommand::Queue(QueueCommand::JoinWaitlist {
        request: request(400 + number),
        event: EVENT,
        user: buyer(number),
        position,
        quantity: 2,
        max_price: Some(2500),
        bounds: HoldBounds {
            sales_end: Some(Timestamp(1 << 50)),
            origin: Some(Origin::new(7, 7)),
            is_confirmed: true,
            ..HoldBounds::default()
        },
        person: Some(PersonId(number)),
        mailbox: Some(PersonId(number)),
    })
}

/// All seats of the first level are held. Then they come back, and one of two buyers is offered a
/// pair.
fn waiting_scenario() -> Vec<SeatCommand> {
    let event = EVENT;
    vec![
        hold(1, &[0, 1, 2], &[]),
        join(1, None),
        join(2, Some(5)),
        join(3, None),
        SeatCommand::Queue(QueueCommand::LeaveWaitlist {
            request: request(500),
            event,
            user: buyer(3),
        }),
        SeatCommand::Queue(QueueCommand::SalesEnd { event, at: Timestamp(1 << 51) }),
        SeatCommand::Release {
            request: request(501),
            event,
            hold: hold_id(1),
            actor: Actor::System,
        },
    ]
}

/// A ledger after the first commands of [`waiting_scenario`].
fn waited(count: usize) -> SeatLedger {
    on_sale(
        SaleTerms { prices: vec![2500, 9000], ..terms() },
        10,
        1,
        waiting_scenario().into_iter().take(count).collect(),
    )
}

#[test]
fn buyers_who_wait_or_have_an_offer_are_not_forgotten() {
    let ledger = waited(usize::MAX);
    let accounts = [1, 2, 3].map(|number| (buyer(number), String::new()));
    assert_eq!(ledger.needed_among(&accounts, ledger.at()), [buyer(1), buyer(2)]);
}

#[test]
fn a_sale_is_watched_only_while_somebody_waits() {
    assert_eq!(waited(1).watched_events().count(), 0);
    let mut ledger = waited(2);
    assert_eq!(ledger.watched_events().count(), 1);

    let mut frames = Vec::new();
    ledger.write_snapshot(&mut |frame| frames.push(frame.to_vec()));
    assert_eq!(read(frames).unwrap().schedule.map(|schedule| schedule.watched.len()), Some(1));

    let leave = QueueCommand::LeaveWaitlist { request: request(500), event: EVENT, user: buyer(1) };
    ledger.apply(ledger.now(), &SeatCommand::Queue(leave), &mut Vec::new());
    assert_eq!(ledger.watched_events().count(), 0);
}

#[test]
fn waiting_lists_survive_encoding() {
    let ledger = waited(usize::MAX);
    let entry = |number| ledger.event(EVENT).unwrap().waitlist_entry(buyer(number), ledger.now());
    assert_eq!(entry(1).map(|entry| entry.position), Some(Some(1)));
    assert_eq!(
        entry(2).and_then(|entry| entry.offer).map(|offer| offer.seats),
        Some(vec![SeatIndex(1), SeatIndex(2)])
    );
    assert_eq!(entry(3), None);
    check_round_trips("waitlist", &waiting_scenario(), &[], &ledger);
}

#[test]
fn a_full_list_takes_nobody_else_until_somebody_leaves() {
    let mut ledger = waited(1);
    let mut run = |command| ledger.apply(Timestamp(60_000_000), &command, &mut Vec::new()).outcome;
    for number in 1..=BUYERS_MAX as u128 {
        assert_eq!(run(join(number, None)), SeatOutcome::Done);
    }

    let full = SeatOutcome::Rejected(Rejection::StateRefused {
        reason: StateReason::WaitlistFull,
        detail: "the waiting list is full".to_string(),
    });
    assert_eq!(run(join(90, Some(0))), full);
    assert_eq!(
        run(SeatCommand::Queue(QueueCommand::LeaveWaitlist {
            request: request(500),
            event: EVENT,
            user: buyer(7)
        })),
        SeatOutcome::Done
    );
    assert_eq!(run(join(91, None)), SeatOutcome::Done);
    assert_eq!(ledger.check_invariants(), Ok(()));
}

#[test]
fn damage_to_a_waiting_list_in_memory_is_noticed() {
    let wound = |hurt: fn(&mut EventSale)| damage(waited(usize::MAX), hurt);
    wound(|sale| assert!(sale.waitlist.buyers.remove(&buyer(1)).is_some()));
    wound(|sale| assert!(sale.waitlist.buyers.remove(&buyer(2)).is_some()));
    wound(|sale| sale.waitlist.buyers.get_mut(&buyer(2)).unwrap().offer = None);
    wound(|sale| sale.waitlist.buyers.get_mut(&buyer(1)).unwrap().offer = Some(hold_id(1)));
    wound(|sale| sale.waitlist.buyers.get_mut(&buyer(1)).unwrap().bounds.is_confirmed = false);
    wound(|sale| sale.waitlist.lines = Default::default());
    wound(|sale| assert!(sale.persons.of.remove(&buyer(1)).is_some()));
    wound(|sale| assert!(sale.persons.totals.remove(&PersonId(2)).is_some()));
    wound(|sale| assert!(sale.waitlist.places.remove(&5).is_some()));
    wound(|sale| sale.waitlist.sales_end = None);
    wound(|sale| sale.waitlist.is_outdated = true);
}
