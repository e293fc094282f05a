//! An event leaves memory and comes back: one test for each rule, and random commands that cannot
//! tell the difference.

use boxoffice_ledger::command::{
    ArchiveCommand, ArchiveFile, Audited, PaymentCommand, SeatCommand,
};
use boxoffice_ledger::feature_level::FeatureLevel;
use boxoffice_ledger::ids::{ArchiveId, EventId, Request, RequestId};
use boxoffice_ledger::machine::Machine;
use boxoffice_ledger::model::orders::{Actor, RefundReport};
use boxoffice_ledger::model::tickets::TicketAction;
use boxoffice_ledger::outcome::{Rejection, Reply, SeatOutcome};
use boxoffice_ledger::seats::SeatLedger;
use boxoffice_ledger::states::{RefundState, SaleState};
use boxoffice_ledger::time::Millis;
use proptest::prelude::*;

use crate::house::{self, SLOT, event};
use crate::money::refund_id;
use crate::random;
use crate::script::{Script, order_id, ticket_id, user_id};

/// Longer than holds are kept, and than offers last.
const LONG: Millis = Millis::from_mins(8 * 24 * 60);

fn apply(ledger: &mut SeatLedger, command: &SeatCommand) -> Reply<SeatOutcome> {
    assert_eq!(&SeatLedger::decode_command(&SeatLedger::encode_command(command)).unwrap(), command);
    let reply = house::apply_recorded(ledger, ledger.at(), command, &mut Vec::new());
    assert_eq!(ledger.check_invariants(), Ok(()), "after {command:?}");
    reply
}

fn run(ledger: &mut SeatLedger, command: &ArchiveCommand) -> SeatOutcome {
    apply(ledger, &SeatCommand::Archive(command.clone())).outcome
}

/// A ledger after these lines, and after user 1 has bought two tickets.
fn after(lines: &[&str]) -> SeatLedger {
    let mut script = Script::new(house::on_sale(&house::plan(random::HOUSE), &house::terms()));
    for line in [
        "hold A1 A2 user=1 id=h1",
        "pay h1 user=1",
        "confirm o1 p1 10000 ref=pi_1",
        "captured o1 p1",
    ]
    .iter()
    .chain(lines)
    {
        let reply = script.run(line);
        assert!(!reply.starts_with("refused"), "{line}: {reply}");
    }
    deliver(&mut script.ledger);
    script.ledger
}

fn deliver(ledger: &mut SeatLedger) {
    let last = |target| (target, ledger.outbox_records(target, usize::MAX).last().unwrap().0);
    apply(
        ledger,
        &SeatCommand::OutboxAck { acks: ledger.outbox_targets().into_iter().map(last).collect() },
    );
}

/// Does what the payment worker and the outbox worker do.
fn settle(ledger: &mut SeatLedger) {
    for open in ledger.open_attempts(0, usize::MAX) {
        let event = open.event;
        let order = open.order;
        let attempt = open.attempt.id;
        let voided = SeatCommand::Payment(PaymentCommand::Voided { event, order, attempt });
        apply(
            ledger,
            &if open.must_cancel {
                voided
            } else {
                SeatCommand::Captured { event, order, attempt }
            },
        );
    }
    for open in ledger.open_refunds(usize::MAX) {
        let refund = Some(open.refund.id);
        let amount = open.refund.amount;
        let state = RefundState::Done;
        let refunds = vec![RefundReport {
            reference: open.refund.id.to_string(),
            refund,
            tickets: vec![],
            amount,
            state,
            code: String::new(),
            parts: None,
            try_number: None,
        }];
        apply(
            ledger,
            &SeatCommand::Payment(PaymentCommand::RefundsReported {
                event: event(),
                order: open.order,
                refunds,
            }),
        );
    }
    deliver(ledger);
}

/// The file of the event, and the commands that a node sends for it.
struct File {
    content: Vec<u8>,
    archive: ArchiveCommand,
    pieces: Vec<ArchiveCommand>,
}

/// The commands that archive a settled event and bring it back.
pub fn round_trip(ledger: &SeatLedger, event: EventId) -> Vec<SeatCommand> {
    let File { archive, pieces, .. } = file_of(ledger, event);
    [archive].into_iter().chain(pieces).map(SeatCommand::Archive).collect()
}

fn write_file(ledger: &SeatLedger) -> File {
    file_of(ledger, event())
}

fn file_of(ledger: &SeatLedger, event: EventId) -> File {
    let encoded = ledger.archive_codec().encode(ledger.event(event).unwrap()).unwrap();
    let id = ArchiveId::new(
        SLOT,
        &[encoded.file_digest.0.to_be_bytes(); 2].concat().try_into().unwrap(),
    );
    let file = ArchiveFile { id, bytes: encoded.content.len() as u32, digest: encoded.file_digest };
    let piece = |(number, bytes): (u32, &[u8])| ArchiveCommand::Recall {
        event,
        file: id,
        offset: number * 100,
        bytes: bytes.to_vec(),
    };
    File {
        archive: ArchiveCommand::Archive {
            event,
            file,
            digest: encoded.digest,
            fences: ledger.stubs().fences(),
            months: Some(vec![203_105]),
            sums: (ledger.feature_level() >= FeatureLevel::THIRD)
                .then(|| ledger.event(event).unwrap().month_sums(|_| 203_105)),
        },
        pieces: (0..).zip(encoded.content.chunks(100)).map(piece).collect(),
        content: encoded.content,
    }
}

fn archive(ledger: &mut SeatLedger) -> File {
    let file = write_file(ledger);
    assert_eq!(run(ledger, &file.archive), SeatOutcome::Done);
    assert!(ledger.event(event()).is_none());
    file
}

/// Settles the event, and takes it through its file. Returns false if something keeps it in memory.
fn archive_and_recall(ledger: &mut SeatLedger) -> bool {
    settle(ledger);
    let file = write_file(ledger);
    let is_archived = run(ledger, &file.archive) == SeatOutcome::Done;
    if is_archived {
        send(ledger, &file.pieces);
    }
    is_archived
}

fn send(ledger: &mut SeatLedger, pieces: &[ArchiveCommand]) {
    pieces.iter().for_each(|piece| assert_eq!(run(ledger, piece), SeatOutcome::Done));
}

fn refund(actor: Actor, reason: &str) -> SeatCommand {
    let command = SeatCommand::Payment(PaymentCommand::Refund {
        request: Request { id: RequestId(77), fingerprint: 0 },
        event: event(),
        order: order_id("o1"),
        refund: refund_id("r7"),
        tickets: vec![ticket_id("o1/0")],
        amount: None,
        actor,
        reason: reason.into(),
        block: false,
        until: None,
        step: 0,
        dates: None,
    });
    match actor {
        Actor::Staff(actor) => SeatCommand::Audited(Audited {
            actor,
            address: String::new(),
            version: None,
            command: Box::new(command),
        }),
        _ => command,
    }
}

fn staff_refund() -> SeatCommand {
    refund(Actor::Staff(user_id(9)), "goodwill")
}

fn refunded(ledger: &SeatLedger) -> u64 {
    ledger.order(event(), order_id("o1")).unwrap().order.refunded
}

#[track_caller]
fn assert_refused(outcome: &SeatOutcome, words: &str) {
    assert!(
        matches!(
            outcome,
            SeatOutcome::Rejected(Rejection::WrongState { detail }) if detail.contains(words)
        ),
        "{outcome:?}"
    );
}

#[test]
fn an_event_with_anything_open_stays_in_memory() {
    for (lines, words) in [
        (&["hold A3 user=2 id=h2"][..], "holds seats"),
        (&["offer o1/0 user=1 to=b@x"], "is offered"),
        (
            &["hold A3 user=2 id=h2", "pay h2 user=2 order=o2 attempt=p2", "confirm o2 p2 5000"],
            "payment in progress",
        ),
        (&["refund o1 o1/0 user=1 id=r1"], "refund in progress"),
        (&["refund o1 o1/0 user=1 id=r1", "norefund o1 r1 amount=5000"], "still owed"),
        (&["dispute o1 d1 Open amount=10000"], "undecided dispute"),
        (&["cancel"], "must still be refunded"),
    ] {
        let (mut ledger, ArchiveCommand::Archive { file, digest, .. }) =
            (after(lines), write_file(&after(&[])).archive)
        else {
            unreachable!()
        };
        assert_refused(
            &run(
                &mut ledger,
                &ArchiveCommand::Archive {
                    event: event(),
                    file,
                    digest,
                    fences: 0,
                    months: None,
                    sums: None,
                },
            ),
            words,
        );
    }

    let mut ledger = after(&[]);
    let action =
        TicketAction::Reissue { ticket: ticket_id("o1/0"), user: user_id(1), all_dates: None };
    apply(
        &mut ledger,
        &SeatCommand::Ticket {
            request: Request { id: RequestId(5), fingerprint: 0 },
            event: event(),
            action,
        },
    );
    let file = write_file(&ledger);
    assert_refused(&run(&mut ledger, &file.archive), "on their way");
}

#[test]
fn a_file_from_before_a_refund_or_a_fence_is_refused() {
    let mut ledger = after(&[]);
    let before_refund = write_file(&ledger);
    apply(&mut ledger, &staff_refund());
    settle(&mut ledger);
    assert_refused(&run(&mut ledger, &before_refund.archive), "changed");
    let before_fence = write_file(&ledger);
    run(&mut ledger, &ArchiveCommand::Fence);
    assert_refused(&run(&mut ledger, &before_fence.archive), "joined");
    let file = archive(&mut ledger);
    assert_eq!(file.content, before_fence.content, "a second attempt writes the same file");
    assert_eq!(run(&mut ledger, &file.archive), SeatOutcome::Done, "a repeat");
    assert_eq!(ledger.stubs().files().count(), 1);
}

#[test]
fn a_late_refund_is_not_remembered_as_refused() {
    let mut ledger = after(&[]);
    let file = archive(&mut ledger);
    let outcome = apply(&mut ledger, &staff_refund()).outcome;
    assert_eq!(
        (&outcome, SeatLedger::event_to_recall(&staff_refund(), &outcome)),
        (&SeatOutcome::Rejected(Rejection::Archived), Some(event()))
    );
    assert_eq!(
        SeatLedger::event_to_recall(&refund(Actor::User(user_id(1)), ""), &outcome),
        None,
        "buyers do not bring an event back"
    );
    send(&mut ledger, &file.pieces);
    let first = apply(&mut ledger, &staff_refund());
    assert!(
        matches!(
            first,
            Reply { outcome: SeatOutcome::Voided { refund: 5000, .. }, replayed: false }
        ),
        "{first:?}"
    );
    settle(&mut ledger);
    archive(&mut ledger);
    assert_eq!(
        apply(&mut ledger, &staff_refund()),
        Reply { replayed: true, ..first },
        "a retry needs no recall"
    );
}

#[test]
fn an_archived_event_is_not_created_or_sold_again() {
    let mut ledger = after(&[]);
    archive(&mut ledger);
    for command in house::provision(&house::plan(random::HOUSE), &house::terms()) {
        assert_eq!(apply(&mut ledger, &command).outcome, SeatOutcome::Done);
    }
    assert!(ledger.event(event()).is_none() && ledger.has_event(event()));

    let hold = apply(&mut ledger, &random::hold_of_seat(6)).outcome;
    assert_eq!(
        hold,
        SeatOutcome::Rejected(Rejection::SaleNotOpen { state: SaleState::Closed, opens_at: None })
    );

    let covers = |name| ledger.stubs().covering(order_id(name)).count();
    assert_eq!(
        (
            covers("o1"),
            covers("o2"),
            covers("x1"),
            ledger.stubs().archived(event()).unwrap().totals.sold
        ),
        (1, 0, 0, 2)
    );
}

#[test]
fn late_pieces_lose_no_refund() {
    let mut ledger = after(&[]);
    let first = archive(&mut ledger);
    send(&mut ledger, &first.pieces);
    apply(&mut ledger, &staff_refund());
    send(&mut ledger, &first.pieces);
    assert_eq!(refunded(&ledger), 5000, "pieces are ignored while the event is in memory");
    settle(&mut ledger);
    let second = archive(&mut ledger);
    send(&mut ledger, &first.pieces);
    assert_eq!(ledger.stubs().recalled_bytes(event()), 0, "pieces of an earlier file are ignored");
    assert_eq!(
        ledger.stubs().files().map(|listed| listed.is_needed).collect::<Vec<_>>(),
        [false, true]
    );
    send(&mut ledger, &second.pieces);
    assert_eq!(refunded(&ledger), 5000);
}

#[test]
fn a_recall_survives_snapshots_repeats_and_gaps() {
    let mut ledger = after(&[]);
    let order = ledger.order(event(), order_id("o1"));
    let file = archive(&mut ledger);
    assert!(file.pieces.len() > 2);
    send(&mut ledger, &[&file.pieces[..1], &file.pieces[2..], &file.pieces[..1]].concat());
    let mut next_leader = house::through_snapshot(&ledger);
    assert_eq!(
        (next_leader.digest(), next_leader.stubs().recalled_bytes(event())),
        (ledger.digest(), 100)
    );
    send(&mut next_leader, &file.pieces[1..]);
    assert_eq!(next_leader.order(event(), order_id("o1")), order);
    assert_eq!(house::through_snapshot(&next_leader).digest(), next_leader.digest());
}

#[test]
fn damaged_content_never_comes_back() {
    let mut ledger = after(&["scan in o1/0 epoch=1 gate=North"]);
    let order = ledger.order(event(), order_id("o1"));
    let file = archive(&mut ledger);
    let id = ledger.stubs().archived(event()).unwrap().file.id;
    for place in 0..file.content.len() {
        let mut ledger = ledger.clone();
        let mut bytes = file.content.clone();
        bytes[place] ^= 0x11;
        if run(&mut ledger, &ArchiveCommand::Recall { event: event(), file: id, offset: 0, bytes })
            != SeatOutcome::Done
        {
            assert!(
                ledger.event(event()).is_none() && ledger.stubs().recalls().count() == 0,
                "byte {place}"
            );
            send(&mut ledger, &file.pieces);
        }
        assert_eq!(ledger.order(event(), order_id("o1")), order, "byte {place}");
    }
}

#[test]
fn a_file_has_no_address_and_no_words_of_a_buyer() {
    let mut ledger = after(&["offer o1/1 user=1 to=friend@example.org"]);
    apply(&mut ledger, &refund(Actor::User(user_id(1)), "my divorce"));
    ledger.apply(ledger.at().plus(LONG), &SeatCommand::Pulse, &mut Vec::new());
    settle(&mut ledger);
    let has =
        |bytes: &[u8], text: &str| bytes.windows(text.len()).any(|part| part == text.as_bytes());
    let snapshot = house::frames(&ledger).concat();
    let file = archive(&mut ledger);
    for text in ["friend@example.org", "my divorce"] {
        assert!(has(&snapshot, text) && !has(&file.content, text), "{text}");
    }
    assert!(has(&file.content, "pi_1"));
}

proptest! {
    #![proptest_config(ProptestConfig {
        cases: 48,
        failure_persistence: None,
        ..ProptestConfig::default()
    })]

    /// What a file leaves out has expired by the time of each archiving.
    #[test]
    fn archiving_and_recalling_changes_no_later_reply(
        rounds in prop::collection::vec(random::entries(80), 4),
    ) {
        let mut ledgers = [after(&[]), after(&[])];
        for entries in rounds {
            for (pause, command) in entries {
                let [plain, archived] = ledgers.each_mut().map(|ledger| {
                    let mut changes = Vec::new();
                    (
                        ledger.apply(
                            ledger.at().plus(Millis::from_secs(pause)),
                            &command,
                            &mut changes,
                        ),
                        changes,
                    )
                });
                prop_assert_eq!(plain, archived, "{:?}", command);
            }
            for ledger in &mut ledgers {
                // Attempts are given up, then their holds expire, then those are forgotten.
                (0..3).for_each(|_| {
                    drop(ledger.apply(ledger.at().plus(LONG), &SeatCommand::Pulse, &mut Vec::new()))
                });
                settle(ledger);
            }
            let [plain, archived] = &mut ledgers;
            if archived.event(event()).unwrap().check_settled(archived.at()).is_ok() {
                let file = archive(archived);
                *archived = house::through_snapshot(archived);
                send(archived, &file.pieces);
            }
            prop_assert!(
                plain
                    .event(event())
                    .unwrap()
                    .orders()
                    .eq(archived.event(event()).unwrap().orders())
            );
        }
    }
}

#[test]
fn a_debt_holds_up_the_archive_until_it_is_written_off() {
    let mut script = Script::new(house::on_sale(&house::plan("S A=1"), &house::terms()));
    for line in
        ["hold A1 user=9 id=h1 office=yes", "sell h1 cash user=9 to=1", "cancel", "refundnext"]
    {
        script.run(line);
    }
    assert!(!archive_and_recall(&mut script.ledger));
    script.run("elsewhere o1 r1 unpaid");
    assert!(archive_and_recall(&mut script.ledger));
}
