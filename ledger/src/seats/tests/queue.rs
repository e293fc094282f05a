//! Round trips of queues, and detection of damaged records.

use super::*;
use crate::command::QueueCommand;
use crate::ids::PersonId;
use crate::model::merkle::Hash;
use crate::model::origin::Origin;
use crate::model::queue::{Commitment, Identity, QueueAction, QueueReason, QueueTerms, commitment};

const SECRET: Hash = Hash([7; 32]);

fn promise(incarnation: u64) -> Commitment {
    Commitment { incarnation, hash: commitment(&SECRET) }
}

/// A queue from its creation to its first buyers, one command every 20 seconds.
fn queue_scenario() -> Vec<SeatCommand> {
    let event = EVENT;
    let terms = QueueTerms {
        closes_at: Timestamp(90_000_000),
        identities: vec![Identity::Account, Identity::Partner],
        opened_before: Some(Timestamp(80_000_000)),
        active_max: 300,
        rate_max: 70_000,
        session: Millis::from_mins(10),
        spread: Millis::from_secs(1),
        beacon: Some("drand quicknet".to_string()),
    };
    let control = |number, action| QueueCommand::Control {
        request: request(number),
        event,
        action,
        reason: "test".to_string(),
    };
    let proof = Identity::Account;
    let origin = Some(Origin::new(3, 4));
    let enter = |person, number, user| QueueCommand::Enter {
        event,
        person: PersonId(person),
        number,
        user,
        proof,
        origin,
    };
    let other = UserId::new(5, Slot::new(10), 7);
    let commands = vec![
        QueueCommand::Create { request: request(300), event, terms, commitment: promise(0) },
        QueueCommand::Join { event, people: (1..=5).map(PersonId).collect() },
        control(301, QueueAction::Bypass(PersonId(6))),
        control(302, QueueAction::Bypass(PersonId(u128::MAX))),
        QueueCommand::Close { event },
        QueueCommand::Restored { event, commitment: promise(1_790_000_000) },
        QueueCommand::Join { event, people: vec![PersonId(6)] },
        control(303, QueueAction::Pause),
        QueueCommand::Draw {
            event,
            secret: SECRET,
            beacon: Some(crate::model::queue::drand::Signature([7; 48])),
            distinct: 5,
        },
        control(304, QueueAction::Resume),
        QueueCommand::Admit { event, is_slow: false, brake: None },
        QueueCommand::Admit { event, is_slow: true, brake: None },
        enter(6, 5, USER),
        enter(1, 0, other),
    ];
    commands.into_iter().map(SeatCommand::Queue).chain([hold(1, &[0, 1], &[])]).collect()
}

fn ledger_with_queue() -> SeatLedger {
    on_sale(terms(), 20, 20, queue_scenario())
}

#[test]
fn queues_survive_encoding() {
    let ledger = ledger_with_queue();
    let queue = ledger.event(EVENT).unwrap().queue().unwrap();
    assert_eq!([0, 1, 2, u32::MAX].map(|from| queue.entries(from).count()), [2, 1, 0, 0]);
    let session = queue.session(USER, ledger.now()).unwrap();
    let refusal = Rejection::QueueRefused { reason: QueueReason::NotYourTurn };
    let outcomes = [
        SeatOutcome::Joined { first: 300, early: true },
        SeatOutcome::Entered(session),
        SeatOutcome::Rejected(refusal),
    ];
    let action = QueueAction::Change { active_max: Some(900), rate_max: None, closes_at: None };
    let limit = SeatCommand::Queue(QueueCommand::Control {
        request: request(306),
        event: EVENT,
        action,
        reason: "test".into(),
    });
    check_round_trips("queue", &[queue_scenario(), vec![limit]].concat(), &outcomes, &ledger);
}

/// 16 bytes for each person, and a few for the command.
#[test]
fn a_waiting_person_costs_little_log_and_no_state() {
    let mut ledger = SeatLedger::fresh();
    let mut digest = None;
    for (number, command) in
        (1_u64..).zip(scenario().into_iter().take(3).chain(queue_scenario().into_iter().take(1)))
    {
        ledger.apply(Timestamp(number), &command, &mut Vec::new());
    }

    let size = |ledger: &SeatLedger| frames(ledger).concat().len();
    let before = size(&ledger);
    for batch in 0..100_u128 {
        let people: Vec<PersonId> =
            (0..1000).map(|number| PersonId(batch * 1000 + number)).collect();
        let join = SeatCommand::Queue(QueueCommand::Join { event: EVENT, people });
        assert!(SeatLedger::encode_command(&join).len() < 16 * 1000 + 50);
        ledger.apply(Timestamp(9), &join, &mut Vec::new());
        assert_ne!(digest.replace(ledger.digest()), Some(ledger.digest()));
    }
    assert_eq!(ledger.event(EVENT).unwrap().queue().unwrap().list().count(), 100_000);
    assert!(size(&ledger) - before < 17 * 35, "{} bytes more", size(&ledger) - before);
}

#[test]
fn a_place_that_bought_seats_stays_used_after_a_later_session() {
    let event = EVENT;
    let person = PersonId(1);
    let position = |has_bought: bool| {
        let mut ledger = ledger_with_queue();
        let bypass = QueueCommand::Control {
            request: request(305),
            event,
            action: QueueAction::Bypass(person),
            reason: "test".into(),
        };
        let proof = Identity::Account;
        let origin = None;
        let enter = |number, user| QueueCommand::Enter {
            event,
            person,
            number,
            user: UserId::new(5, Slot::new(10), user),
            proof,
            origin,
        };
        let queue = Arc::make_mut(
            Arc::make_mut(ledger.events.get_mut(&EVENT).unwrap()).queue.as_mut().unwrap(),
        );
        // The first session has ended. The second one moves to another account.
        queue.entries.get_mut(&1).unwrap().until = u32::from(!has_bought);
        for command in
            [QueueCommand::Join { event, people: vec![person] }, bypass, enter(6, 8), enter(6, 9)]
        {
            ledger.apply(Timestamp(370_000_000), &SeatCommand::Queue(command), &mut Vec::new());
        }
        let queue = ledger.event(EVENT).unwrap().queue().unwrap();
        assert_eq!(queue.entered(), 4);
        [0, 6].into_iter().find(|&number| {
            queue.waitlist_position(person, &[0, 6]) == queue.position(person, number)
        })
    };
    assert_eq!((position(false), position(true)), (Some(0), Some(6)));
}

#[test]
fn a_person_keeps_their_place_while_their_session_is_open() {
    let mut ledger = ledger_with_queue();
    let person = PersonId(1);
    let queue = Arc::make_mut(
        Arc::make_mut(ledger.events.get_mut(&EVENT).unwrap()).queue.as_mut().unwrap(),
    );
    assert_eq!(queue.place(person, &[0]), Some((0, queue.position(person, 0))));
    assert_eq!(queue.place(PersonId(6), &[5]), Some((5, Some(0))), "a bypass");
    // The session ends with a purchase, or its time is over.
    for until in [0, queue.admission.second] {
        queue.entries.get_mut(&1).unwrap().until = until;
        assert_eq!(queue.place(person, &[0]), None);
        assert_eq!(queue.place(person, &[0, 6]), Some((6, queue.position(person, 6))));
    }
}

#[test]
fn a_damaged_snapshot_of_a_queue_is_refused() {
    check_flipped_bytes(&ledger_with_queue());
}

#[test]
fn damage_to_a_queue_in_memory_is_noticed() {
    let wound = |hurt: fn(&mut crate::seats::Queue)| {
        damage(ledger_with_queue(), |sale| hurt(Arc::make_mut(sale.queue.as_mut().unwrap())))
    };
    wound(|queue| queue.list.push(PersonId(1)));
    wound(|queue| queue.incarnations.clear());
    wound(|queue| queue.commitment.hash = SECRET);
    wound(|queue| queue.closing.as_mut().unwrap().early = 7);
    wound(|queue| queue.draw.as_mut().unwrap().distinct = 0);
    wound(|queue| queue.draw = None);
    wound(|queue| queue.admission.threshold = 1);
    wound(|queue| queue.admission.enter());
    wound(|queue| assert!(queue.bypasses.insert(PersonId(1))));
    wound(|queue| queue.entries.get_mut(&0).unwrap().is_bypass = false);
    wound(|queue| queue.entries.get_mut(&1).unwrap().number = 5);
    wound(|queue| queue.entries.get_mut(&1).unwrap().has_held = true);
    wound(|queue| assert!(queue.entries.remove(&0).is_some()));
}

#[test]
fn the_admission_rests_unless_somebody_is_waiting_or_inside() {
    let event = EVENT;
    let mut ledger = on_sale(terms(), 20, 20, queue_scenario()[..1].to_vec());
    let mut at = Timestamp(200_000_000);
    // Returns the number of steps from a command until the next rest.
    let mut steps_after = |command: QueueCommand| {
        let mut next = Some(command);
        let mut steps = 0;
        while let Some(command) = next.filter(|_| steps < 5_000) {
            at = at.plus(Millis::from_secs(1));
            let reply = ledger.apply(at, &SeatCommand::Queue(command), &mut Vec::new());
            assert!(!matches!(reply.outcome, SeatOutcome::Rejected(_)), "{reply:?}");
            let is_idle = ledger.event(event).unwrap().is_admission_idle();
            next = (!is_idle).then_some(QueueCommand::Admit { event, is_slow: true, brake: None });
            steps += u32::from(!is_idle);
        }
        steps
    };
    let control = |number, action| QueueCommand::Control {
        request: request(number),
        event,
        action,
        reason: "test".into(),
    };
    assert_eq!(steps_after(QueueCommand::Close { event }), 2, "the spread, and a first turn");
    assert_eq!(steps_after(control(301, QueueAction::Pause)), 0);

    let people = (1..=1_000).map(PersonId).collect();
    assert!(steps_after(QueueCommand::Join { event, people }) < 200, "nobody's turn can come");
    assert!(steps_after(control(302, QueueAction::Resume)) < 5_000, "everybody's turn comes");
    let enter = QueueCommand::Enter {
        event,
        person: PersonId(1_000),
        number: 999,
        user: USER,
        proof: Identity::Account,
        origin: None,
    };
    assert_eq!(steps_after(enter), 600, "the session");
}
