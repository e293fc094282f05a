//! Random sales with a queue. The threshold never falls, and nobody enters before their turn. A
//! replay and a restored snapshot lead to the same state.

use boxoffice_ledger::command::{
    BlockAction, Choice, HoldBounds, QueueCommand, SaleAction, SeatCommand,
};
use boxoffice_ledger::ids::{PersonId, Request, RequestId};
use boxoffice_ledger::machine::Machine;
use boxoffice_ledger::model::change::Change;
use boxoffice_ledger::model::merkle::{Hash, leaf, root};
use boxoffice_ledger::model::orders::Actor;
use boxoffice_ledger::model::origin::Origin;
use boxoffice_ledger::model::plan::SeatIndex;
use boxoffice_ledger::model::queue::drand::{self, Signature};
use boxoffice_ledger::model::queue::{
    Commitment, Identity, Positions, QueueAction, QueueTerms, late_position, seed,
};
use boxoffice_ledger::outcome::{Reply, SeatOutcome};
use boxoffice_ledger::seats::{QueueStep, SeatLedger};
use boxoffice_ledger::time::{Millis, Timestamp};
use proptest::prelude::*;

use crate::house::{self, START, event, through_snapshot};
use crate::queue::{promise, secret};
use crate::script::{attempt_id, hold_id, order_id, user_id};

const SEATS: u32 = 12;

fn terms(closes: u64, small: u32, beacon: bool) -> QueueTerms {
    QueueTerms {
        closes_at: START.plus(Millis::from_secs(closes)),
        identities: vec![Identity::Mail],
        opened_before: None,
        active_max: small * 3,
        rate_max: small,
        session: Millis::from_secs(10),
        spread: Millis::from_secs(u64::from(small % 3)),
        beacon: beacon.then(|| drand::NAME.to_string()),
    }
}

/// A command, or the step that the leader would propose.
#[derive(Clone, Debug)]
enum Action {
    Step { is_slow: bool },
    Send(Box<SeatCommand>),
}

fn action() -> impl Strategy<Value = Action> {
    let numbers = (0_u64..9, 0_u64..12, 0_u64..6, 0..SEATS, any::<bool>());
    let request = (0_u128..600).prop_map(|id| Request { id: RequestId(id), fingerprint: 0 });
    (0_u8..40, numbers, request).prop_map(|(kind, (who, number, user, seat, flag), request)| {
        let event = event();
        let person = PersonId(who.into());
        let user = user_id(user);
        let control =
            |action| QueueCommand::Control { request, event, action, reason: String::new() };
        let command = match kind {
            0..=8 => return Action::Step { is_slow: flag && number == 0 },
            9 | 10 => QueueCommand::Join {
                event,
                people: (0..=number).map(|more| PersonId((who + more * 5 % 9).into())).collect(),
            },
            11..=17 => {
                let proof = if seat > 8 { Identity::Partner } else { Identity::Mail };
                let origin = Some(Origin::new(who % 2, 1));
                QueueCommand::Enter {
                    event,
                    person,
                    number: number * if flag { 1 } else { 3 },
                    user,
                    proof,
                    origin,
                }
            }
            18 => control(
                [QueueAction::Pause, QueueAction::Resume, QueueAction::Bypass(person)]
                    [number as usize % 3],
            ),
            19 if number == 0 && flag => control(QueueAction::Drain),
            19 if flag => {
                let active_max = (who > 2).then_some(seat);
                let rate_max = (who < 6).then_some(number as u32 / 2);
                control(QueueAction::Change {
                    active_max,
                    rate_max,
                    closes_at: (seat < 4).then(|| START.plus(Millis::from_secs(number))),
                })
            }
            19 => control(QueueAction::Resume),
            20 if flag && number < 2 => {
                QueueCommand::Restored { event, commitment: promise(who % 3) }
            }
            20 => return Action::Step { is_slow: true },
            21 => QueueCommand::Draw {
                event,
                secret: secret(number),
                beacon: flag.then_some(Signature([8; 48])),
                distinct: who,
            },
            34 | 35 => {
                let position = flag.then_some(who);
                let quantity = 1 + number as u32;
                let bounds = HoldBounds::default();
                let person = Some(person);
                QueueCommand::JoinWaitlist {
                    request,
                    event,
                    user,
                    position,
                    quantity,
                    max_price: None,
                    bounds,
                    person,
                    mailbox: person,
                }
            }
            36 => QueueCommand::LeaveWaitlist { request, event, user },
            37 if flag => {
                QueueCommand::Void { request, event, people: vec![person], reason: String::new() }
            }
            37 | 38 => QueueCommand::Watch { event, term: number },
            39 => {
                let seats = vec![SeatIndex(seat)];
                let action = if flag { BlockAction::Block } else { BlockAction::Unblock };
                return Action::Send(Box::new(SeatCommand::Block {
                    request,
                    event,
                    seats,
                    action,
                    reason: String::new(),
                }));
            }
            _ => return Action::Send(Box::new(purchase(kind, request, number % 4, seat))),
        };
        Action::Send(Box::new(SeatCommand::Queue(command)))
    })
}

/// Each of four users has one hold and one order at a time.
fn purchase(kind: u8, request: Request, number: u64, seat: u32) -> SeatCommand {
    let event = event();
    let user = user_id(number);
    let attempt = attempt_id(&format!("p{number}"));
    let hold = hold_id(&format!("h{number}"));
    let order = order_id(&format!("o{number}"));
    match kind {
        22..=24 => SeatCommand::Hold {
            request,
            event,
            hold,
            user,
            choice: Choice::Chosen { seats: vec![SeatIndex(seat)], areas: vec![] },
            expect_total: None,
            promo: None,
            bounds: HoldBounds { origin: Some(Origin::new(7, 7)), ..HoldBounds::default() },
            replaces: None,
        },
        25..=27 => SeatCommand::PayBegin {
            request,
            event,
            hold,
            user,
            order,
            attempt,
            method: "tok".into(),
            expect_total: None,
        },
        28..=31 => SeatCommand::Confirm {
            event,
            order,
            attempt,
            authorized: 5000,
            reference: String::new(),
            card: None,
            tender: None,
        },
        32 => SeatCommand::PayFail { event, order, attempt, code: String::new() },
        _ if seat == 0 => {
            SeatCommand::SetSale { request, event, action: SaleAction::Pause, coming_dates: None }
        }
        _ if seat < 4 => {
            SeatCommand::SetSale { request, event, action: SaleAction::Resume, coming_dates: None }
        }
        _ => SeatCommand::Release { request, event, hold, actor: Actor::System },
    }
}

/// A sale with a queue, and the join list that a node would write.
struct Run {
    ledger: SeatLedger,
    list: Vec<PersonId>,
    threshold: u64,
}

impl Run {
    fn new(terms: &QueueTerms) -> Self {
        let mut ledger = house::on_sale(&house::plan("S A=12"), &house::terms());
        let request = Request { id: RequestId(u128::MAX - 1), fingerprint: 0 };
        let create = QueueCommand::Create {
            request,
            event: event(),
            terms: terms.clone(),
            commitment: promise(0),
        };
        let reply = ledger.apply(START, &SeatCommand::Queue(create), &mut Vec::new());
        assert_eq!(reply.outcome, SeatOutcome::Done);
        Self { ledger, list: Vec::new(), threshold: 0 }
    }

    /// The command that the leader proposes at this time.
    fn next_step(&self, at: Timestamp, is_slow: bool) -> SeatCommand {
        let sale = self.ledger.event(event()).unwrap();
        let event = event();
        let queue = sale.queue().unwrap();
        let Some(step) = sale.queue_step(at.into()) else { return SeatCommand::Pulse };
        SeatCommand::Queue(match step {
            QueueStep::Watch => QueueCommand::Watch { event, term: 1 },
            QueueStep::Close => QueueCommand::Close { event },
            QueueStep::Admit => QueueCommand::Admit { event, is_slow, brake: None },
            QueueStep::Draw => {
                let mut early = self.list[..queue.early() as usize].to_vec();
                early.sort_unstable();
                early.dedup();
                let beacon = queue.terms().beacon.as_ref().map(|_| Signature([7; 48]));
                QueueCommand::Draw {
                    event,
                    secret: secret(queue.commitment().incarnation),
                    beacon,
                    distinct: early.len() as u64,
                }
            }
        })
    }

    fn step(&mut self, (pause, action): &(u64, Action)) -> (Reply<SeatOutcome>, Vec<Change>) {
        let at = Timestamp(self.ledger.at().0 + pause * 100_000 + 1);
        let mut command = match action {
            Action::Step { is_slow } => self.next_step(at, *is_slow),
            Action::Send(command) => SeatCommand::clone(command),
        };

        // A node checks that a person has the number.
        if let SeatCommand::Queue(QueueCommand::Enter { person, number, .. }) = &mut command {
            *person = self.list.get(*number as usize).copied().unwrap_or(*person);
        }
        let mut changes = Vec::new();
        let reply = self.ledger.apply(at, &command, &mut changes);
        for change in &changes {
            if let Change::Joined { first, people, .. } = change {
                assert_eq!(*first, self.list.len() as u64);
                self.list.extend(people);
            }
        }
        (reply, changes)
    }

    /// Whether the threshold is at least as high as at the last call.
    fn record_threshold(&mut self) -> bool {
        let threshold = self.ledger.event(event()).unwrap().queue().unwrap().threshold();
        std::mem::replace(&mut self.threshold, threshold) <= threshold
    }

    /// Recomputes the draw from the join list, and checks everyone who entered.
    fn verify(&self) -> Result<(), TestCaseError> {
        let queue = self.ledger.event(event()).unwrap().queue().unwrap();
        let root_of = |count: u64| {
            root(
                &self.list[..count as usize]
                    .iter()
                    .map(|&person| leaf(person))
                    .collect::<Vec<Hash>>(),
            )
        };
        prop_assert_eq!(queue.list().root(), root_of(self.list.len() as u64));
        let Some(closing) = queue.closing() else { return Ok(()) };
        prop_assert_eq!(closing.root, root_of(closing.early));
        let positions = queue.draw().map(|draw| {
            let beacon = draw.beacon.as_ref().map(Signature::value).unwrap_or_default();
            Positions::new(&seed(&draw.secret, &closing.root, closing.early, &beacon))
        });
        for entry in queue
            .entries(0)
            .filter(|entry| !entry.is_bypass && !entry.is_void && entry.threshold < u64::MAX)
        {
            prop_assert_eq!(self.list[entry.number as usize], entry.person);
            let position = match &positions {
                Some(positions) if entry.number < closing.early => positions.of(entry.person),
                _ => late_position(entry.number, closing.early),
            };
            prop_assert!(position < entry.threshold, "{:?} entered too early", entry);
        }
        Ok(())
    }
}

proptest! {
    #![proptest_config(ProptestConfig {
        cases: 48,
        failure_persistence: None,
        ..ProptestConfig::default()
    })]

    #[test]
    fn nobody_enters_before_their_turn_whatever_happens(
        (closes, small, beacon) in (0_u64..200, 1_u32..6, any::<bool>()),
        actions in prop::collection::vec(
            (prop_oneof![4 => 0_u64..15, 1 => 50_u64..900], action()),
            1..200,
        ),
        cut in 0.0..1.0_f64,
    ) {
        let terms = terms(closes, small, beacon);
        let cut = (actions.len() as f64 * cut) as usize;
        let mut live = Run::new(&terms);
        let mut other = None;
        for (number, action) in actions.iter().enumerate() {
            if number == cut {
                let ledger = through_snapshot(&live.ledger);
                other = Some(Run { ledger, list: live.list.clone(), threshold: live.threshold });
            }
            let reply = live.step(action);
            if let Err(what) = live.ledger.check_invariants() {
                prop_assert!(false, "after {:?}: {}", action, what);
            }
            prop_assert!(live.record_threshold(), "the threshold fell after {:?}", action);
            if let Some(other) = &mut other {
                prop_assert_eq!(
                    &other.step(action),
                    &reply,
                    "restored from a snapshot at {}, action {}",
                    cut,
                    number
                );
            }
        }
        live.verify()?;
        let mut again = Run::new(&terms);
        actions.iter().for_each(|action| drop(again.step(action)));
        prop_assert_eq!(again.ledger.digest(), live.ledger.digest());
        if let Some(other) = other {
            prop_assert_eq!(other.ledger.digest(), live.ledger.digest());
        }
        prop_assert_eq!(through_snapshot(&live.ledger).digest(), live.ledger.digest());
    }

    #[test]
    fn nothing_about_a_queue_makes_it_panic(
        terms in (
            any::<(u64, u32, u32)>(),
            any::<(u64, u64)>(),
            prop::collection::vec(0_u8..4, 0..5),
        ),
        (a, b, person, text) in (any::<u64>(), any::<u64>(), any::<u128>(), "\\PC{0,90}"),
        kinds in prop::collection::vec(0_u8..11, 1..20),
    ) {
        let ((closes_at, active_max, rate_max), (session, spread), identities) = terms;
        let known = [Identity::Account, Identity::Mail, Identity::Work, Identity::Partner];
        let identities = identities.iter().map(|&one| known[usize::from(one)]);
        let terms = QueueTerms {
            closes_at: Timestamp(closes_at),
            identities: identities.collect(),
            opened_before: Some(Timestamp(a)),
            active_max,
            rate_max,
            session: Millis(session),
            spread: Millis(spread),
            beacon: Some(if a > b { text.clone() } else { drand::NAME.into() }),
        };
        let mut ledger = house::on_sale(&house::plan("S A=12"), &house::terms());
        let valid = QueueTerms {
            identities: vec![Identity::Work],
            session: Millis::from_secs(10),
            spread: Millis(0),
            ..terms.clone()
        };
        let event = event();
        let person = PersonId(person);
        let commitment = Commitment { incarnation: a, hash: Hash([b as u8; 32]) };
        for (number, kind) in (1_u128..).zip(kinds) {
            let request = Request { id: RequestId(number), fingerprint: 1 };
            let command = SeatCommand::Queue(match kind {
                0 => QueueCommand::Create { request, event, terms: terms.clone(), commitment },
                1 => QueueCommand::Create { request, event, terms: valid.clone(), commitment },
                2 => QueueCommand::Join { event, people: vec![person; a as usize % 4000] },
                3 => QueueCommand::Close { event },
                4 => QueueCommand::Draw {
                    event,
                    secret: Hash([a as u8; 32]),
                    beacon: Some(Signature([b as u8; 48])),
                    distinct: b,
                },
                5 => QueueCommand::Enter {
                    event,
                    person,
                    number: b,
                    user: user_id(1),
                    proof: Identity::Mail,
                    origin: None,
                },
                6 => QueueCommand::Admit { event, is_slow: a > b, brake: None },
                7 => QueueCommand::Control {
                    request,
                    event,
                    action: QueueAction::Bypass(person),
                    reason: text.clone(),
                },
                8 => QueueCommand::JoinWaitlist {
                    person: None,
                    mailbox: None,
                    request,
                    event,
                    user: user_id(b),
                    position: Some(a),
                    quantity: a as u32 % 60,
                    max_price: Some(b),
                    bounds: HoldBounds::default(),
                },
                9 => QueueCommand::SalesEnd { event, at: Timestamp(b) },
                _ => QueueCommand::Restored {
                    event,
                    commitment: Commitment { incarnation: b, ..commitment },
                },
            });
            prop_assert_eq!(
                &SeatLedger::decode_command(&SeatLedger::encode_command(&command)).unwrap(),
                &command
            );
            ledger.apply(Timestamp(a.wrapping_mul(number as u64)), &command, &mut Vec::new());
            prop_assert!(ledger.check_invariants().is_ok(), "{:?}", ledger.check_invariants());
        }
        prop_assert_eq!(through_snapshot(&ledger).digest(), ledger.digest());
    }
}
