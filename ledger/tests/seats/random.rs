//! Random commands. Invariants hold after each one, a replay and a restored snapshot lead to the
//! same state, and no command makes the ledger panic.

use boxoffice_ledger::command::{
    BlockAction, Choice, HoldBounds, PaymentCommand, RefundPolicy, SaleAction, SaleTerms,
    SeatCommand,
};
use boxoffice_ledger::ids::{
    AttemptId, EventId, HoldId, OrderId, Request, RequestId, TicketId, UserId,
};
use boxoffice_ledger::machine::Machine;
use boxoffice_ledger::model::change::Change;
use boxoffice_ledger::model::orders::Actor;
use boxoffice_ledger::model::orders::{DisputeState, INSUFFICIENT_FUNDS, RefundReport};
use boxoffice_ledger::model::plan::{AreaIndex, SeatIndex, SectionIndex};
use boxoffice_ledger::model::tickets::{
    Claim, Direction, Doors, EntryTerms, Reentry, Scan, TicketAction, TicketOutcome, TicketState,
};
use boxoffice_ledger::outcome::{Reply, SeatOutcome};
use boxoffice_ledger::seats::SeatLedger;
use boxoffice_ledger::states::RefundState;
use boxoffice_ledger::time::{Millis, Timestamp};
use proptest::prelude::*;

use crate::hostile::hostile;
use crate::house::{self, event};
use crate::money::refund_id;
use crate::script::{attempt_id, hold_id, order_id, user_id};
use crate::staff_random;

pub const HOUSE: &str = "S A=7 B=.acr.ca C=4 | T/1 A=66 | Floor*9/1";
pub const SEATS: u32 = 7 + 7 + 4 + 66;

/// A command with small numbers, so that many commands concern the same records.
fn command() -> impl Strategy<Value = SeatCommand> {
    let small = (
        0_u64..8,
        0_u64..5,
        0_u64..6,
        0_u32..SEATS,
        prop::collection::vec(0..SEATS, 1..6),
        0_u8..3,
        any::<bool>(),
    );
    let request = (0_u128..200, 0_u64..12)
        .prop_map(|(id, body)| Request { id: RequestId(id), fingerprint: body / 11 });
    (0_u8..39, small, request).prop_map(
        |(kind, (hold, user, attempt, seat, seats, pick, flag), request)| {
            let event = event();
            let id = hold_id(&format!("h{hold}"));
            let order = order_id(&format!("o{hold}"));
            let attempt = attempt_id(&format!("p{attempt}"));
            let user = user_id(user);
            let actor = [Actor::User(user), Actor::Staff(user), Actor::System][usize::from(pick)];
            let hold_of =
                |choice| hold_for(request, event, (id, user), choice, flag.then_some(9000));
            match kind {
                0..=3 => hold_of(Choice::Chosen { seats: vec![SeatIndex(seat)], areas: vec![] }),
                4 => hold_of(Choice::Chosen {
                    seats: seats.into_iter().map(SeatIndex).collect(),
                    areas: vec![(AreaIndex(0), seat % 4)],
                }),
                5 => {
                    hold_of(Choice::Chosen { seats: vec![], areas: vec![(AreaIndex(0), seat % 5)] })
                }
                6..=8 => hold_of(Choice::Best {
                    quantity: seat % 9,
                    section: (pick == 1).then_some(SectionIndex(seat as u16 % 3)),
                    max_price: (pick == 2).then_some(3000),
                    split: flag,
                    accessible: seat > 60,
                }),
                9 => SeatCommand::Extend { request, event, hold: id, actor },
                10 => SeatCommand::Release { request, event, hold: id, actor },
                11..=14 => SeatCommand::PayBegin {
                    request,
                    event,
                    hold: id,
                    user,
                    order,
                    attempt,
                    method: "tok".into(),
                    expect_total: None,
                },
                15 | 16 => SeatCommand::Confirm {
                    event,
                    order,
                    attempt,
                    authorized: [5000, 3000, 6000][usize::from(pick)],
                    reference: String::new(),
                    card: card_of(user),
                    tender: None,
                },
                17 => SeatCommand::PayFail { event, order, attempt, code: "no".into() },
                18 if flag => SeatCommand::Payment(PaymentCommand::Queue { event, order, attempt }),
                18 => SeatCommand::PayUnknown { event, order, attempt },
                19 => SeatCommand::Captured { event, order, attempt },
                20 => SeatCommand::Void {
                    request,
                    event,
                    tickets: (0..u16::from(pick) + 1)
                        .map(|ordinal| TicketId::of_order(order, ordinal))
                        .collect(),
                    actor,
                    reason: String::new(),
                    block: flag,
                },
                21 => {
                    let action = [BlockAction::Block, BlockAction::Unblock, BlockAction::Kill]
                        [usize::from(pick)];
                    SeatCommand::Block {
                        request,
                        event,
                        seats: seats.into_iter().map(SeatIndex).collect(),
                        action,
                        reason: String::new(),
                    }
                }
                22 => SeatCommand::SetSale {
                    request,
                    event,
                    action: sale_action(pick, flag && seat > 70),
                    coming_dates: None,
                },
                23 => SeatCommand::OutboxAck { acks: vec![(hold as u32 % 5, u64::from(seat))] },
                24..=32 => SeatCommand::Payment(money(
                    kind,
                    request,
                    hold,
                    seat,
                    pick,
                    flag,
                    (order, attempt, actor),
                )),
                _ => SeatCommand::Ticket {
                    request,
                    event,
                    action: of_ticket(
                        kind,
                        TicketId::of_order(order, u16::from(pick)),
                        user,
                        seat,
                        flag,
                    ),
                },
            }
        },
    )
}

/// A new hold of one seat.
pub fn hold_of_seat(seat: u32) -> SeatCommand {
    let choice = Choice::Chosen { seats: vec![SeatIndex(seat)], areas: vec![] };
    hold_for(
        Request { id: RequestId(999), fingerprint: 0 },
        event(),
        (hold_id("h99"), user_id(3)),
        choice,
        None,
    )
}

pub fn hold_for(
    request: Request,
    event: EventId,
    (hold, user): (HoldId, UserId),
    choice: Choice,
    expect_total: Option<u64>,
) -> SeatCommand {
    SeatCommand::Hold {
        request,
        event,
        hold,
        user,
        choice,
        expect_total,
        promo: None,
        bounds: HoldBounds::default(),
        replaces: None,
    }
}

/// Every other user pays with the same card.
fn card_of(user: UserId) -> Option<u64> {
    user.0.is_multiple_of(2).then_some(7)
}

/// Changes of the sale's state. Those that end the sale are rare.
fn sale_action(pick: u8, ends: bool) -> SaleAction {
    match (ends, pick) {
        (false, 0) => SaleAction::Open,
        (false, 1) => SaleAction::Pause,
        (false, _) => SaleAction::Resume,
        (true, 1) => SaleAction::Cancel,
        (true, _) => SaleAction::Close,
    }
}

/// An action on a ticket. Scans are more frequent than transfers.
fn of_ticket(kind: u8, ticket: TicketId, user: UserId, seat: u32, flag: bool) -> TicketAction {
    match kind {
        33..=35 => TicketAction::Scan(Scan {
            gate: ["North", "South"][usize::from(flag)].into(),
            nonce: u64::from(seat) % 4,
            direction: if kind == 35 { Direction::Out } else { Direction::In },
            claim: (seat != 1).then_some(Claim { event: event(), ticket, epoch: 1 + seat % 3 }),
            doors: Doors {
                open: house::START,
                close: house::START.plus(Millis::from_secs(100_000)),
            },
            offline_at: seat
                .is_multiple_of(5)
                .then_some(house::START.plus(Millis::from_secs(u64::from(seat)))),
            by: None,
            day_began: house::START.plus(Millis::from_secs(u64::from(seat) * 1000)),
            is_by_hand: seat.is_multiple_of(7),
            is_refused: false,
            series: None,
            shared_code: None,
        }),
        36 | 37 => TicketAction::Offer {
            ticket,
            user,
            to: format!("{}@x", seat % 3),
            is_silent: false,
            all_dates: None,
        },
        _ if flag => TicketAction::Withdraw { ticket, user, all_dates: None },
        _ => {
            TicketAction::Claim { ticket, user, email: format!("{}@x", seat % 3), all_dates: None }
        }
    }
}

/// A command about money, with small numbers. Refunds are frequent, so that some of them meet
/// captured money.
fn money(
    kind: u8,
    request: Request,
    small: u64,
    seat: u32,
    pick: u8,
    flag: bool,
    (order, attempt, actor): (OrderId, AttemptId, Actor),
) -> PaymentCommand {
    let event = event();
    let refund = refund_id(&format!("r{}", seat % 5));
    match kind {
        24 => PaymentCommand::Note {
            event,
            order,
            attempt,
            reference: "ref".into(),
            action: flag.then(|| "url".into()),
            bank_time_ms: 600_000,
        },
        25 if flag => PaymentCommand::CloseDebt {
            request,
            event,
            order,
            refund,
            staff: user_id(9),
            is_paid: seat.is_multiple_of(2),
            reason: String::new(),
        },
        25 => PaymentCommand::Voided { event, order, attempt },
        26 => PaymentCommand::CaptureFailed { event, order, attempt, code: "no".into() },
        27..=29 => PaymentCommand::Refund {
            request,
            event,
            order,
            refund,
            tickets: (0..u16::from(pick))
                .map(|ordinal| TicketId::of_order(order, ordinal))
                .collect(),
            amount: (flag && seat.is_multiple_of(3)).then_some(u64::from(seat) * 70),
            actor,
            reason: String::new(),
            block: flag,
            until: None,
            step: 0,
            dates: None,
        },
        30 => {
            let state =
                [RefundState::Requested, RefundState::Done, RefundState::Failed][usize::from(pick)];
            let reference = format!("re_{}", seat % 7);
            let refund = flag.then_some(refund);
            let report = RefundReport {
                reference,
                refund,
                tickets: vec![],
                amount: 1000 * (small % 6),
                state,
                code: if small.is_multiple_of(2) {
                    INSUFFICIENT_FUNDS.into()
                } else {
                    String::new()
                },
                parts: None,
                try_number: flag.then_some(seat % 2),
            };
            PaymentCommand::RefundsReported { event, order, refunds: vec![report] }
        }
        31 => {
            let code = if flag { INSUFFICIENT_FUNDS } else { "no" }.into();
            let try_number = Some(seat % 2);
            PaymentCommand::RefundRefused { event, order, refund, amount: 5000, code, try_number }
        }
        32 if flag => PaymentCommand::RefundNext { event, limit: seat % 4, step: 0 },
        _ => {
            let state =
                [DisputeState::Open, DisputeState::Won, DisputeState::Lost][usize::from(pick)];
            PaymentCommand::Dispute {
                event,
                order,
                dispute: format!("d{small}"),
                state,
                amount: small,
                coming_dates: None,
            }
        }
    }
}

fn terms() -> impl Strategy<Value = SaleTerms> {
    (0_u32..9, any::<bool>(), 0_u8..4, 0_u32..5).prop_map(|(limit, orphan_rule, free, times)| {
        SaleTerms {
            refunds: RefundPolicy {
                keep_bps: limit * 500,
                keep_fixed: u64::from(limit),
                ..house::terms().refunds
            },
            per_user_limit: limit,
            abandoned_holds_max: [0, 0, 3][limit as usize % 3],
            orphan_rule,
            prices: if free == 0 { vec![0, 0] } else { vec![5000, 3000] },
            hold_ttl: Millis::from_mins(2),
            ticket_types: staff_random::types(u64::from(limit)),
            entry: EntryTerms {
                reentry: [
                    Reentry::None,
                    Reentry::OutThenIn,
                    Reentry::Times(2),
                    Reentry::Times(3),
                    Reentry::Daily,
                ][times as usize],
                ..EntryTerms::default()
            },
            ..house::terms()
        }
    })
}

/// Commands, each with the number of seconds that pass before it.
pub fn entries(count: usize) -> impl Strategy<Value = Vec<(u64, SeatCommand)>> {
    let pause = prop_oneof![6 => 0_u64..5, 2 => 5_u64..130, 1 => Just(40_000_u64)];
    let command =
        prop_oneof![4 => command(), 1 => staff_random::command()].prop_map(house::by_staff);
    prop::collection::vec((pause, command), 1..count)
}

struct Run {
    ledger: SeatLedger,
    at: Timestamp,
}

impl Run {
    fn new(terms: &SaleTerms) -> Self {
        Self { ledger: house::on_sale(&house::plan(HOUSE), terms), at: house::START }
    }

    fn step(&mut self, (pause, command): &(u64, SeatCommand)) -> (Reply<SeatOutcome>, Vec<Change>) {
        self.at = self.at.plus(Millis::from_secs(*pause));
        self.at.0 += 1;
        let mut changes = Vec::new();
        let reply = self.ledger.apply(self.at, command, &mut changes);
        (reply, changes)
    }
}

fn through_snapshot(ledger: &SeatLedger) -> SeatLedger {
    let mut frames = Vec::new();
    ledger.write_snapshot(&mut |frame| frames.push(frame.to_vec()));
    assert!(frames.iter().all(|frame| frame.len() <= 256 * 1024), "a frame is too large");
    SeatLedger::read_snapshot(&mut frames.into_iter()).unwrap()
}

proptest! {
    #![proptest_config(ProptestConfig {
        cases: 48,
        failure_persistence: None,
        ..ProptestConfig::default()
    })]

    #[test]
    fn invariants_hold_and_replays_and_snapshots_agree(
        terms in terms(),
        entries in entries(160),
        cut in 0.0..1.0_f64,
    ) {
        let cut = (entries.len() as f64 * cut) as usize;
        let mut live = Run::new(&terms);
        let mut frozen = None;
        let mut other = None;
        let mut said = Vec::new();
        for (number, entry) in entries.iter().enumerate() {
            if number == cut {
                frozen = Some((live.ledger.clone(), live.ledger.digest()));
                other = Some(Run { ledger: through_snapshot(&live.ledger), at: live.at });
            }
            let reply = live.step(entry);
            if let Err(what) = live.ledger.check_invariants() {
                prop_assert!(false, "after {:?}: {}", entry, what);
            }
            if let Some(other) = &mut other {
                prop_assert_eq!(
                    &other.step(entry),
                    &reply,
                    "restored from a snapshot at {}, entry {}",
                    cut,
                    number
                );
            }
            said.push(reply);
        }
        let mut again = Run::new(&terms);
        for (entry, reply) in entries.iter().zip(&said) {
            prop_assert_eq!(&again.step(entry), reply);
        }
        prop_assert_eq!(again.ledger.digest(), live.ledger.digest());
        if let (Some((frozen, digest)), Some(other)) = (frozen, other) {
            prop_assert_eq!(other.ledger.digest(), live.ledger.digest());
            prop_assert_eq!(frozen.digest(), digest);
            prop_assert!(frozen.check_invariants().is_ok(), "{:?}", frozen.check_invariants());
            let mut frozen = Run { ledger: frozen, at: house::START };
            for entry in &entries {
                frozen.at = frozen.ledger.at().max(frozen.at);
                frozen.step(entry);
            }
            prop_assert!(
                frozen.ledger.check_invariants().is_ok(),
                "a copy that goes its own way: {:?}",
                frozen.ledger.check_invariants()
            );
        }
        prop_assert_eq!(through_snapshot(&live.ledger).digest(), live.ledger.digest());
    }

    /// A scan admits only a valid ticket with its current epoch, which a scan by hand need not
    /// know.
    #[test]
    fn only_valid_codes_are_admitted(terms in terms(), entries in entries(200)) {
        let mut run = Run::new(&terms);
        for entry in &entries {
            let before = run.ledger.clone();
            let (reply, _) = run.step(entry);
            let SeatCommand::Ticket { action: TicketAction::Scan(scan), .. } = &entry.1 else {
                continue;
            };
            let Some(Claim { ticket, epoch, .. }) = scan.claim else { continue };
            let SeatOutcome::Ticket(TicketOutcome::Scanned(done)) = &reply.outcome else {
                continue;
            };
            if reply.replayed || scan.offline_at.is_some() {
                continue;
            }
            prop_assert_eq!(done.conflict, None);
            let record = before.ticket(event(), ticket).unwrap();
            prop_assert!(
                !record.void && (record.epoch == epoch || scan.is_by_hand),
                "{:?} let {:?} pass",
                record,
                scan
            );
            let state = run.ledger.event(event()).unwrap().ticket_state(ticket, run.at);
            let expected = if scan.direction == Direction::In {
                TicketState::CheckedIn
            } else {
                TicketState::CheckedOut
            };
            prop_assert_eq!(state, Some(expected), "after {:?}", scan);
        }
    }

    #[test]
    fn changes_carry_a_map_from_one_state_to_the_next(entries in entries(120)) {
        let mut run = Run::new(&house::terms());
        let mut map: Vec<_> =
            (0..SEATS).map(|_| boxoffice_ledger::states::SeatState::Available).collect();
        for entry in &entries {
            for change in run.step(entry).1 {
                if let Change::Seats { seats, state, .. } = change {
                    seats.into_iter().for_each(|seat| map[seat.0 as usize] = state);
                }
            }
            let sale = run.ledger.event(event()).unwrap();
            prop_assert!(
                (0..SEATS).all(|seat| sale.seat_state(SeatIndex(seat)) == Some(map[seat as usize]))
            );
        }
    }

    #[test]
    fn nothing_in_a_command_makes_it_panic(
        commands in prop::collection::vec(hostile(), 1..60),
        pauses in prop::collection::vec(any::<u64>(), 60),
    ) {
        let mut ledger = house::on_sale(&house::plan(HOUSE), &house::terms());
        for (command, pause) in commands.iter().zip(pauses) {
            let at = Timestamp(ledger.at().0.saturating_add(pause >> (pause % 64)));
            let bytes = SeatLedger::encode_command(command);
            prop_assert_eq!(&SeatLedger::decode_command(&bytes).unwrap(), command);
            let reply = ledger.apply(at, command, &mut Vec::new());
            prop_assert_eq!(
                SeatLedger::decode_reply(&SeatLedger::encode_reply(&reply)).unwrap(),
                reply
            );
            if let Err(what) = ledger.check_invariants() {
                prop_assert!(false, "after {:?}: {}", command, what);
            }
        }
        prop_assert_eq!(through_snapshot(&ledger).digest(), ledger.digest());
    }

    #[test]
    fn no_bytes_make_a_decoder_panic(
        bytes in prop::collection::vec(any::<u8>(), 0..200),
        command in hostile(),
        cut in any::<prop::sample::Index>(),
    ) {
        let _ = SeatLedger::decode_command(&bytes);
        let _ = SeatLedger::decode_reply(&bytes);
        let _ = SeatLedger::read_snapshot(&mut vec![bytes].into_iter());
        let mut encoded = SeatLedger::encode_command(&command);
        encoded.truncate(cut.index(encoded.len()));
        if let Ok(shorter) = SeatLedger::decode_command(&encoded) {
            prop_assert_ne!(shorter, command);
        }
    }
}
