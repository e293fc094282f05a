//! Waiting lists: returned seats are sold to the people on the list, in the order of their turns.

use std::collections::BTreeMap;

use boxoffice_ledger::command::{Choice, HoldBounds, QueueCommand, SaleTerms, SeatCommand};
use boxoffice_ledger::ids::{AttemptId, HoldId, OrderId, Request, RequestId, TicketId, UserId};
use boxoffice_ledger::machine::Machine;
use boxoffice_ledger::model::change::Change;
use boxoffice_ledger::model::orders::Actor;
use boxoffice_ledger::model::plan::SeatIndex;
use boxoffice_ledger::outcome::SeatOutcome;
use boxoffice_ledger::seats::SeatLedger;
use boxoffice_ledger::states::HoldState;
use boxoffice_ledger::time::{Millis, Timestamp};
use proptest::prelude::*;

use crate::house::{self, SLOT, START, event, through_snapshot};
use crate::script::{Script, order_id, user_id};

/// A thousand seats, sold in pairs. Nothing costs anything, so an order is confirmed at once.
struct Sale {
    ledger: SeatLedger,
    at: Timestamp,
    commands: u32,
    /// Every command arrives twice, and the ledger is often restored from a snapshot.
    is_rough: bool,
    /// The holds that began, in that order.
    holds: Vec<(UserId, HoldId)>,
}

impl Sale {
    fn new(is_rough: bool) -> Self {
        let rows: Vec<String> =
            (b'A'..=b'J').map(|row| format!("{}=100", char::from(row))).collect();
        let terms = SaleTerms { prices: vec![0, 0], per_user_limit: 2, ..house::terms() };
        let ledger = house::on_sale(&house::plan(&format!("S {}", rows.join(" "))), &terms);
        Self { ledger, at: START, commands: 0, is_rough, holds: Vec::new() }
    }

    fn request(&self) -> Request {
        Request { id: RequestId(self.commands.into()), fingerprint: 0 }
    }

    /// Applies a command a second after the last one.
    fn apply(&mut self, command: &SeatCommand) -> SeatOutcome {
        self.at = self.at.plus(Millis::from_secs(1));
        self.commands += 1;
        let mut changes = Vec::new();
        let outcome = self.ledger.apply(self.at, command, &mut changes).outcome;
        if self.is_rough {
            assert_eq!(
                self.ledger.apply(self.at, command, &mut changes).outcome,
                outcome,
                "{command:?}"
            );
            if self.commands.is_multiple_of(50) {
                self.ledger = through_snapshot(&self.ledger);
                assert_eq!(self.ledger.check_invariants(), Ok(()));
            }
        }
        self.holds.extend(changes.iter().filter_map(|change| match change {
            Change::Hold { hold, user, state: HoldState::Active, .. } => Some((*user, *hold)),
            _ => None,
        }));
        outcome
    }

    /// The owner of a hold buys what it lists.
    fn buy(&mut self, (user, hold): (UserId, HoldId), order: OrderId) {
        let request = self.request();
        let attempt = AttemptId::new(1, SLOT, 1);
        let pay = SeatCommand::PayBegin {
            request,
            event: event(),
            hold,
            user,
            order,
            attempt,
            method: "tok".into(),
            expect_total: None,
        };
        let outcome = self.apply(&pay);
        assert!(matches!(outcome, SeatOutcome::Confirmed(_)), "{outcome:?}");
    }
}

fn hold(request: Request, hold: HoldId, user: UserId, choice: Choice) -> SeatCommand {
    SeatCommand::Hold {
        request,
        event: event(),
        hold,
        user,
        choice,
        expect_total: None,
        promo: None,
        bounds: HoldBounds::default(),
        replaces: None,
    }
}

fn order(number: usize) -> OrderId {
    order_id(&format!("o{number}"))
}

/// Sells all seats. Then 400 people join the waiting list, half of the orders are refunded, and
/// every fifth buyer ignores their offer.
fn sell_twice(is_rough: bool) -> Sale {
    let mut sale = Sale::new(is_rough);
    let event = event();
    for pair in 0..500_u64 {
        let user = user_id(pair + 1);
        let seats = vec![SeatIndex(2 * pair as u32), SeatIndex(2 * pair as u32 + 1)];
        let command = hold(
            sale.request(),
            HoldId::new(1, SLOT, pair.into()),
            user,
            Choice::Chosen { seats, areas: vec![] },
        );
        sale.apply(&command);
        sale.buy(sale.holds[pair as usize], order(pair as usize));
    }

    let mut line = BTreeMap::new();
    for number in 0..400_u64 {
        // Every other buyer has been in the queue. Their positions are in no order.
        let user = user_id(1000 + number);
        let position = number.is_multiple_of(2).then_some(number * 7919 % 401);
        let request = sale.request();
        let bounds = HoldBounds::default();
        let join = QueueCommand::JoinWaitlist {
            request,
            event,
            user,
            position,
            quantity: 2,
            max_price: None,
            bounds,
            person: None,
            mailbox: None,
        };
        assert_eq!(sale.apply(&SeatCommand::Queue(join)), SeatOutcome::Done);
        line.insert((position.unwrap_or(u64::MAX), number), user);
    }
    sale.holds.clear();
    for number in (0..500).step_by(2) {
        let tickets =
            vec![TicketId::of_order(order(number), 0), TicketId::of_order(order(number), 1)];
        let request = sale.request();
        let actor = Actor::System;
        let outcome = sale.apply(&SeatCommand::Void {
            request,
            event,
            tickets,
            actor,
            reason: String::new(),
            block: false,
        });
        assert!(matches!(outcome, SeatOutcome::Voided { .. }), "{outcome:?}");
    }

    let mut turn = 0;
    while let Some(&offer) = sale.holds.get(turn) {
        turn += 1;
        if !turn.is_multiple_of(5) {
            sale.buy(offer, order(1000 + turn));
        }
        if turn == sale.holds.len() {
            // The offers that nobody took expire.
            sale.at = sale.at.plus(Millis::from_mins(30));
            sale.apply(&SeatCommand::Pulse);
        }
    }

    let served: Vec<UserId> = sale.holds.iter().map(|&(user, _)| user).collect();
    let first: Vec<UserId> = line.into_values().take(served.len()).collect();
    assert_eq!(served, first, "somebody was passed over");
    sale
}

#[test]
fn all_returned_seats_are_sold_to_the_first_on_the_waiting_list() {
    let sale = sell_twice(false);
    let event = sale.ledger.event(event()).unwrap();
    let now = sale.ledger.now();
    assert_eq!((event.totals().sold, event.totals().available), (1000, 0));
    // Of 312 buyers, 62 ignored their offer.
    assert_eq!(sale.holds.len(), 312);
    assert_eq!(
        (1000..1400).filter(|&user| event.waitlist_entry(user_id(user), now).is_some()).count(),
        400 - 312
    );
    assert_eq!(sale.ledger.check_invariants(), Ok(()));
    let rough = sell_twice(true);
    assert_eq!(rough.holds, sale.holds);
    assert_eq!(rough.ledger.digest(), sale.ledger.digest());
}

#[test]
fn an_offer_cannot_be_extended_and_a_revoked_one_does_not_cost_the_place() {
    let mut script = Script::new(house::on_sale(&house::plan("S A=3"), &house::terms()));
    for line in [
        "hold A1 A2 A3 user=9 id=h1",
        "queue wait user=1 best=2",
        "queue wait user=2 best=1",
        "release h1 user=9",
    ] {
        script.run(line);
    }

    let entry = |script: &Script, user| {
        let sale = script.ledger.event(event()).unwrap();
        sale.waitlist_entry(user_id(user), script.ledger.now()).unwrap()
    };
    let offer = entry(&script, 1).offer.unwrap();
    let request = Request { id: RequestId(1), fingerprint: 0 };
    let extend = SeatCommand::Extend {
        request,
        event: event(),
        hold: offer.hold,
        actor: Actor::User(offer.user),
    };
    let refused = script.ledger.apply(script.ledger.at(), &extend, &mut Vec::new()).outcome;
    assert!(matches!(refused, SeatOutcome::Rejected(_)), "{refused:?}");
    assert_eq!(script.run("waitlist user=2"), "offered [A3] until=484s");
    script.run("block A1");
    assert_eq!(script.run("waitlist user=1"), "position 1");
    assert_eq!(script.run("row A"), "b.h");
    script.run("unblock A1");
    assert_eq!(script.run("waitlist user=1"), "offered [A1 A2] until=486s");
    assert_ne!(entry(&script, 1).offer.unwrap().hold, offer.hold);
}

#[test]
fn a_release_does_not_look_at_buyers_who_cannot_use_the_seat() {
    let terms = SaleTerms { per_user_limit: 50, abandoned_holds_max: 1, ..house::terms() };
    let mut script = Script::new(house::on_sale(&house::plan("S A=1 | Floor*195"), &terms));
    let mut run = |line: String| assert!(!script.run(&line).starts_with("refused"), "{line}");
    run("hold A1 Floor*49 user=1 id=h1".into());
    (2..=5).for_each(|user| run(format!("hold Floor*24 user={user} id=h{user} confirmed=7")));
    run("hold Floor*50 user=6 id=h6".into());
    for number in 0..100 {
        run(format!("queue wait user={} best=1 max={}", 100 + number, 1 + number));
        run(format!(
            "queue wait user={} best={} max={}",
            200 + number,
            2 + number % 2,
            5000 + number
        ));
        run(format!("queue wait user={} best=1 confirmed=7", 300 + number));
    }

    let mut checks_of_a_release = |number: u64| {
        let checks = |script: &Script| script.ledger.event(event()).unwrap().waitlist_checks();
        let before = checks(&script);
        script.run(&format!("queue wait user={number} best=1"));
        script.run(&if number == 10 {
            "capacity Floor 196".into()
        } else {
            format!("queue leave user={}", number - 1)
        });
        assert!(script.run(&format!("waitlist user={number}")).starts_with("offered"));
        checks(&script) - before
    };
    // The first release finds out whose address is at its limit.
    assert_eq!((10..14).map(&mut checks_of_a_release).collect::<Vec<_>>(), [103, 4, 4, 4]);
}

proptest! {
    #![proptest_config(ProptestConfig {
        cases: 96,
        failure_persistence: None,
        ..ProptestConfig::default()
    })]

    /// An ordinary hold for a person in line would find nothing, whatever happened before. A
    /// replica whose index is always new makes the same offers.
    #[test]
    fn nobody_waits_while_seats_that_they_can_use_are_free(
        limit in 0_u32..4,
        steps in prop::collection::vec(
            (0_u8..20, 1_u64..4, 1_u64..9, prop_oneof![9 => 1_u64..20, 1 => 400_u64..2000]),
            1..120,
        ),
    ) {
        let terms = SaleTerms {
            prices: vec![0, 30],
            per_user_limit: limit,
            abandoned_holds_max: 2 * (limit % 2),
            ..house::terms()
        };
        let mut script =
            Script::new(house::on_sale(&house::plan("S A=4 B=.ac. | T/1 A=3"), &terms));
        let mut restarted = Script::new(script.ledger.clone());
        let mut at = 0;
        let user_of = |number: u64| number % 6 + 1;
        for (number, (kind, count, back, pause)) in (10_u64..).zip(steps) {
            let user = user_of(number);
            let old = number - back;
            at += pause;
            let line = match kind {
                0..=5 => format!("hold best={count} split user={user} id=h{number}"),
                6 | 7 => format!("queue wait user={user} best={count} person=p{}", user % 4),
                8 => format!("queue wait user={user} best={count} max={}", back * 5),
                9 => format!("queue wait user={user} best={count} position={back}"),
                10 => format!("queue leave user={user}"),
                11 | 12 => format!("release h{old}"),
                13 | 14 => format!("pay h{old} user={}", user_of(old)),
                15 => format!("void o{old}/0"),
                16 => format!("{} A{count}", if back > 4 { "block" } else { "unblock" }),
                17 => format!("policy 1 fixed price={}", back * 5),
                18 => format!("correct limit={count}"),
                _ => String::from(if back > 6 { "pause" } else { "resume" }),
            };
            script.run(&format!("{line} at={at}s"));
            restarted.ledger = through_snapshot(&restarted.ledger);
            restarted.run(&format!("{line} at={at}s"));
            prop_assert_eq!(restarted.ledger.digest(), script.ledger.digest(), "after {:?}", line);
            let sale = script.ledger.event(event()).unwrap();
            let now = script.ledger.now();
            // The end of a waiting time causes no offer by itself.
            for user in (1..=6).map(user_id).filter(|_| terms.abandoned_holds_max == 0) {
                let Some(entry) =
                    sale.waitlist_entry(user, now).filter(|entry| entry.position.is_some())
                else {
                    continue;
                };
                let quantity = entry.quantity;
                let max_price = entry.max_price;
                let choice = Choice::Best {
                    quantity,
                    section: None,
                    max_price,
                    split: false,
                    accessible: false,
                };
                let request = Request { id: RequestId(1), fingerprint: 0 };
                let other = hold(request, HoldId::new(3, SLOT, 1), user, choice);
                let outcome = script.ledger.clone().apply(now, &other, &mut Vec::new()).outcome;
                prop_assert!(
                    matches!(outcome, SeatOutcome::Rejected(_)),
                    "{} could hold seats after {:?}: {:?}",
                    user,
                    line,
                    outcome
                );
            }
        }
    }
}
