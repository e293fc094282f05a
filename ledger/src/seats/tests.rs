//! Round trips of all commands, replies and snapshots, and how damaged snapshots and unknown bytes
//! are refused.

mod bundles;
mod clocks;
mod corrections;
mod counters;
mod fees;
mod price;
mod promo;
mod queue;
mod round;
mod waitlist;

use alloc::string::{String, ToString};
use alloc::sync::Arc;
use alloc::vec;
use alloc::vec::Vec;

use super::{EventSale, SeatLedger};
use crate::codec::{CodecError, VERSION};
use crate::command::{
    BlobChunk, BlockAction, Choice, HoldBounds, PaymentCommand, RefundPolicy, SaleAction,
    SaleTerms, SeatCommand,
};
use crate::ids::{
    AttemptId, EventId, HoldId, OrderId, PlanHash, RefundId, Request, RequestId, Slot, TicketId,
    UserId,
};
use crate::machine::Machine;
use crate::model::orders::Actor;
use crate::model::orders::Confirmation;
use crate::model::orders::{DisputeState, RefundReport};
use crate::model::plan::encode_plan;
use crate::model::plan::tests::small;
use crate::model::plan::{AreaIndex, SeatIndex, SectionIndex};
use crate::model::tickets::{Claim, Direction, Doors, EntryTerms, Reentry, Scan, TicketAction};
use crate::money::Currency;
use crate::outcome::{HoldInfo, Rejection, SeatOutcome};
use crate::states::RefundState;
use crate::states::{HoldState, SaleState};
use crate::testing::checks::{Fresh, apply_recorded, check_round_trips, frames, restore};
use crate::time::{Millis, Now, Steady, Timestamp};

mod audited;
mod erasure;
mod full;

const SLOT: Slot = Slot::new(77);
const USER: UserId = UserId::new(5, Slot::new(9), 6);
const EVENT: EventId = EventId::new(1, SLOT, 2);
const PLAN: PlanHash = PlanHash([3; 32]);

fn hold_id(number: u128) -> HoldId {
    HoldId::new(2, SLOT, number)
}

fn order_id(number: u128) -> OrderId {
    OrderId::for_tickets(3, SLOT, number << 16)
}

fn attempt_id(number: u128) -> AttemptId {
    AttemptId::new(4, SLOT, number)
}

fn request(number: u128) -> Request {
    Request { id: RequestId(number << 64 | 7), fingerprint: 8 }
}

fn terms() -> SaleTerms {
    SaleTerms {
        offer_ttl: Some(Millis::from_mins(30)),
        blocked: Vec::new(),
        per_user_limit: 6,
        abandoned_holds_max: 0,
        orphan_rule: true,
        opens_at: Some(Timestamp(5)),
        ..SaleTerms::new(Currency::parse("EUR").unwrap(), vec![2500, 0])
    }
}

fn hold(number: u128, seats: &[u32], areas: &[(u16, u32)]) -> SeatCommand {
    let choice = Choice::Chosen {
        seats: seats.iter().copied().map(SeatIndex).collect(),
        areas: areas.iter().map(|&(area, count)| (AreaIndex(area), count)).collect(),
    };
    SeatCommand::Hold {
        request: request(number),
        event: EVENT,
        hold: hold_id(number),
        user: USER,
        choice,
        expect_total: None,
        promo: None,
        bounds: HoldBounds::default(),
        replaces: None,
    }
}

fn pay(number: u128) -> SeatCommand {
    SeatCommand::PayBegin {
        request: request(100 + number),
        event: EVENT,
        hold: hold_id(number),
        user: USER,
        order: order_id(number),
        attempt: attempt_id(number),
        method: "tok_visa".to_string(),
        expect_total: None,
    }
}

/// Commands that leave records of every kind, in every interesting state.
fn scenario() -> Vec<SeatCommand> {
    let bytes = encode_plan(&small());
    let event = EVENT;
    let code = "card_declined".to_string();
    let reason = "goodwill".to_string();
    let order = order_id(1);
    vec![
        SeatCommand::PlanChunk(BlobChunk {
            hash: PLAN,
            total: bytes.len() as u32,
            offset: 0,
            bytes,
        }),
        SeatCommand::CreateEvent { event, plan: PLAN, terms: terms() },
        SeatCommand::SetSale {
            request: request(90),
            event,
            action: SaleAction::Open,
            coming_dates: None,
        },
        hold(1, &[0, 1], &[(0, 2)]),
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
        SeatCommand::Captured { event, order, attempt: attempt_id(1) },
        hold(2, &[2], &[]),
        pay(2),
        SeatCommand::PayUnknown { event, order: order_id(2), attempt: attempt_id(2) },
        SeatCommand::PayFail { event, order: order_id(2), attempt: attempt_id(2), code },
        SeatCommand::Extend {
            request: request(91),
            event,
            hold: hold_id(2),
            actor: Actor::User(USER),
        },
        hold(3, &[], &[(0, 1)]),
        SeatCommand::Release {
            request: request(92),
            event,
            hold: hold_id(3),
            actor: Actor::Staff(USER),
        },
        SeatCommand::Void {
            request: request(93),
            event,
            tickets: vec![TicketId::of_order(order, 1), TicketId::of_order(order, 2)],
            actor: Actor::System,
            reason: reason.clone(),
            block: true,
        },
        SeatCommand::Block {
            request: request(94),
            event,
            seats: vec![SeatIndex(3)],
            action: BlockAction::Kill,
            reason,
        },
        SeatCommand::Hold {
            request: request(95),
            event,
            hold: hold_id(4),
            user: USER,
            choice: Choice::Best {
                quantity: 1,
                section: Some(SectionIndex(1)),
                max_price: Some(9000),
                split: true,
                accessible: true,
            },
            expect_total: Some(9000),
            promo: None,
            bounds: HoldBounds::default(),
            replaces: None,
        },
        SeatCommand::OutboxAck { acks: vec![(9, 2)] },
        hold(5, &[0], &[]),
        SeatCommand::Pulse,
    ]
    .into_iter()
    .chain(money().into_iter().map(SeatCommand::Payment))
    .collect()
}

/// The last commands of [`scenario`]: every command about money.
fn money() -> Vec<PaymentCommand> {
    let event = EVENT;
    let order = order_id(1);
    let code = "gone".to_string();
    let reason = "goodwill".to_string();
    let attempt = attempt_id(1);
    let given = |number: u128, tickets, amount, actor| PaymentCommand::Refund {
        request: request(number),
        event,
        order,
        refund: RefundId::new(5, SLOT, number),
        tickets,
        amount,
        actor,
        reason: reason.clone(),
        block: false,
        until: None,
        step: 0,
        dates: None,
    };
    let action = Some("https://pay.example/1".to_string());
    let refund = Some(RefundId::new(5, SLOT, 201));
    let report = RefundReport {
        reference: "re_1".into(),
        refund,
        tickets: vec![0],
        amount: 2000,
        state: RefundState::Done,
        code: String::new(),
        parts: None,
        try_number: None,
    };
    vec![
        given(201, vec![TicketId::of_order(order, 0)], Some(2000), Actor::Staff(USER)),
        given(202, vec![], Some(1), Actor::System),
        PaymentCommand::RefundsReported { event, order, refunds: vec![report] },
        PaymentCommand::RefundRefused {
            event,
            order,
            refund: RefundId::new(5, SLOT, 202),
            amount: 1,
            code: code.clone(),
            try_number: None,
        },
        PaymentCommand::Dispute {
            event,
            order,
            dispute: "dp_1".to_string(),
            state: DisputeState::Inquiry,
            amount: 2500,
            coming_dates: None,
        },
        PaymentCommand::Note {
            event,
            order,
            attempt,
            reference: "pi_1".to_string(),
            action,
            bank_time_ms: 600_000,
        },
        PaymentCommand::CloseDebt {
            request: request(203),
            event,
            order,
            refund: RefundId(203),
            staff: USER,
            reason,
            is_paid: true,
        },
        PaymentCommand::Voided { event, order, attempt },
        PaymentCommand::CaptureFailed { event, order: order_id(2), attempt: attempt_id(9), code },
        PaymentCommand::RefundNext { event, limit: 7, step: 0 },
    ]
}

/// Numbers of the commands of [`scenario`] that are refused.
const REFUSED: [u64; 4] = [19, 28, 29, 30];

fn populated() -> SeatLedger {
    ledger_after_steps(usize::MAX)
}

/// Number of commands of [`scenario`] that come before those about money.
const BEFORE_MONEY: usize = 20;

fn ledger_after_steps(count: usize) -> SeatLedger {
    let mut ledger = SeatLedger::fresh();
    ledger.set_request_limit(1000);
    for (number, command) in (1_u64..).zip(scenario()).take(count) {
        let reply =
            apply_recorded(&mut ledger, Timestamp(number * 1_000_000), &command, &mut Vec::new());
        let refused = matches!(reply.outcome, SeatOutcome::Rejected(_));
        assert_eq!(refused, REFUSED.contains(&number), "{number} {command:?}: {reply:?}");
        assert_eq!(ledger.check_invariants(), Ok(()));
    }
    ledger
}

/// Applies commands that must all be accepted, the first at second `first`, then one every `step`
/// seconds. Returns their outcomes.
fn accept(
    ledger: &mut SeatLedger,
    first: u64,
    step: usize,
    commands: impl IntoIterator<Item = SeatCommand>,
) -> Vec<SeatOutcome> {
    let apply = |(second, command): (u64, SeatCommand)| {
        let outcome =
            apply_recorded(ledger, Timestamp(second * 1_000_000), &command, &mut Vec::new())
                .outcome;
        assert!(!matches!(outcome, SeatOutcome::Rejected(_)), "{command:?}: {outcome:?}");
        assert_eq!(ledger.check_invariants(), Ok(()), "after {command:?}");
        outcome
    };
    (first..).step_by(step).zip(commands).map(apply).collect()
}

/// A ledger whose event went on sale with these terms and then accepted the commands, at the times
/// of [`accept`].
fn on_sale(terms: SaleTerms, first: u64, step: usize, commands: Vec<SeatCommand>) -> SeatLedger {
    on_sale_in(SeatLedger::fresh(), terms, first, step, commands)
}

fn on_sale_in(
    mut ledger: SeatLedger,
    terms: SaleTerms,
    first: u64,
    step: usize,
    commands: Vec<SeatCommand>,
) -> SeatLedger {
    let opening = [
        scenario()[0].clone(),
        SeatCommand::CreateEvent { event: EVENT, plan: PLAN, terms },
        scenario()[2].clone(),
    ];
    accept(&mut ledger, first, step, opening.into_iter().chain(commands));
    ledger
}

/// Damages the event in memory, and returns the invariant that this breaks.
#[track_caller]
fn damage(mut ledger: SeatLedger, hurt: impl FnOnce(&mut EventSale)) -> String {
    hurt(Arc::make_mut(ledger.events.get_mut(&EVENT).unwrap()));
    ledger.check_invariants().unwrap_err()
}

/// Flips bits in every byte of the snapshot. Each time reading fails, or the result is the same.
fn check_flipped_bytes(ledger: &SeatLedger) {
    let whole = frames(ledger);
    for place in 0..whole.len() {
        for byte in 0..whole[place].len() {
            let mut flipped = whole.clone();
            flipped[place][byte] ^= 0x11;
            // A flip in the limit on requests is harmless, because that is configuration.
            let is_harmless = |read: SeatLedger| {
                frames(&read) == whole || read.requests.limit() != ledger.requests.limit()
            };
            assert!(read(flipped).ok().is_none_or(is_harmless), "frame {place}, byte {byte}");
        }
    }
}

fn read(frames: Vec<Vec<u8>>) -> Result<SeatLedger, CodecError> {
    SeatLedger::read_snapshot(&mut frames.into_iter())
}

fn outcomes() -> Vec<SeatOutcome> {
    let currency = Currency::parse("EUR").unwrap();
    let info = HoldInfo {
        tax: None,
        hold: hold_id(1),
        user: USER,
        state: HoldState::Paying,
        seats: vec![SeatIndex(0), SeatIndex(300)],
        areas: vec![(AreaIndex(1), 2)],
        total: 5000,
        discount: 0,
        promo: None,
        currency,
        expires_at: Timestamp(1_790_000_000_000_000),
        order: Some(order_id(1)),
        tickets: None,
        type_prices: None,
        replaces: None,
        end: None,
        fee: None,
    };
    let first = HoldInfo { state: HoldState::Active, areas: vec![], order: None, ..info.clone() };
    let confirmation = Confirmation {
        order: order_id(1),
        hold: hold_id(1),
        receipt: crate::model::orders::Receipt { prefix: 1, serial: 300 },
        tickets: 2,
        total: 5000,
        currency,
        buyer: USER,
        at: info.expires_at,
        tax: Default::default(),
        promo: None,
        tender: None,
        replaces: None,
        fee: None,
    };
    vec![
        SeatOutcome::Done,
        SeatOutcome::Sale(SaleState::OnSale),
        SeatOutcome::Hold(first),
        SeatOutcome::Paying(info),
        SeatOutcome::Confirmed(confirmation),
        SeatOutcome::Voided { order: order_id(1), refund: 2500, currency },
        SeatOutcome::Blocked { revoked: vec![hold_id(1), hold_id(2)] },
        SeatOutcome::Rejected(Rejection::NoMatchingSeats),
    ]
}

/// Commands on the tickets of [`scenario`] that are not void.
fn ticket_scenario() -> Vec<SeatCommand> {
    let event = EVENT;
    let ticket = |ordinal| TicketId::of_order(order_id(1), ordinal);
    let other = UserId::new(5, Slot::new(10), 7);
    let entry = EntryTerms {
        reentry: Reentry::Times(3),
        doors_before: Millis::from_mins(90),
        doors_after: Some(Millis(0)),
        transfer: false,
        transfer_until: Some(Timestamp(7)),
        scans_from: Some(Timestamp(6)),
        kept_at: None,
    };
    let scan = |direction, named: Option<(TicketId, u32)>, offline_at| {
        let claim = named.map(|(ticket, epoch)| Claim { event, ticket, epoch });
        let doors = Doors { open: Timestamp(0), close: Timestamp(1_790_000_000_000_000) };
        TicketAction::Scan(Scan {
            gate: "North 3".to_string(),
            nonce: 9,
            direction,
            claim,
            doors,
            offline_at,
            by: None,
            day_began: Timestamp(0),
            is_by_hand: false,
            is_refused: false,
            series: None,
            shared_code: None,
        })
    };
    let email = || "b@example.com".to_string();
    let actions = vec![
        TicketAction::Offer {
            ticket: ticket(3),
            user: USER,
            to: email(),
            is_silent: false,
            all_dates: None,
        },
        TicketAction::Withdraw { ticket: ticket(3), user: USER, all_dates: None },
        TicketAction::Offer {
            ticket: ticket(3),
            user: USER,
            to: email(),
            is_silent: false,
            all_dates: None,
        },
        TicketAction::Claim { ticket: ticket(3), user: other, email: email(), all_dates: None },
        TicketAction::Offer {
            ticket: ticket(3),
            user: other,
            to: email(),
            is_silent: false,
            all_dates: None,
        },
        scan(Direction::In, Some((ticket(0), 1)), None),
        scan(Direction::Out, Some((ticket(0), 1)), None),
        scan(Direction::In, None, Some(Timestamp(8))),
        scan(Direction::In, Some((ticket(1), 1)), Some(Timestamp(9))),
    ];
    let created = EventId::new(1, SLOT, 3);
    let terms = SaleTerms { entry, ..terms() };
    let create = SeatCommand::CreateEvent { event: created, plan: PLAN, terms };
    let numbered = (200..).zip(actions).map(|(number, action)| SeatCommand::Ticket {
        request: request(number),
        event,
        action,
    });
    [create].into_iter().chain(numbered).collect()
}

#[test]
fn tickets_survive_encoding() {
    let mut ledger = ledger_after_steps(BEFORE_MONEY);
    let outcomes = accept(&mut ledger, 30, 1, ticket_scenario());
    check_round_trips("tickets", &ticket_scenario(), &outcomes, &ledger);
}

#[test]
fn sales_survive_encoding() {
    check_round_trips("basic", &scenario(), &outcomes(), &populated());
}

/// Cuts every frame at every place and flips every byte. Each time reading fails, or the result is
/// the same.
#[test]
fn a_damaged_snapshot_is_refused() {
    let whole = frames(&populated());
    for place in 0..whole.len() {
        for length in 0..whole[place].len() {
            let mut cut = whole.clone();
            cut[place].truncate(length);
            assert!(read(cut).is_err(), "frame {place} cut to {length}");
        }
    }
    check_flipped_bytes(&populated());
}

#[test]
fn unknown_bytes_stop_the_group_and_broken_ones_are_refused_alike_everywhere() {
    let newer_version = [VERSION + 1, 0x81, 0];
    let newer_kind = [VERSION, 0x81, 0x18, 98];
    for bytes in [&newer_version[..], &newer_kind] {
        assert!(
            matches!(SeatLedger::decode_command(bytes), Err(CodecError::Unknown(_))),
            "{bytes:?}"
        );
    }

    for bytes in [&[][..], &[VERSION], &[0xff; 9], &[VERSION, 0x82, 1, 9]] {
        assert!(
            matches!(SeatLedger::decode_command(bytes), Err(CodecError::Broken(_))),
            "{bytes:?}"
        );
    }
    let refusal = Rejection::Malformed { pointer: String::new(), detail: "why".to_string() };
    assert_eq!(SeatLedger::malformed("why").outcome, SeatOutcome::Rejected(refusal));
}

#[test]
fn an_event_needs_its_plan_fitting_prices_and_a_sound_ttl_and_is_created_once() {
    let mut ledger = SeatLedger::fresh();
    let mut create = |plan: bool, terms: SaleTerms| {
        if plan {
            ledger.apply(Timestamp(1), &scenario()[0], &mut Vec::new());
        }
        let mut changes = Vec::new();
        let outcome = ledger
            .apply(
                Timestamp(2),
                &SeatCommand::CreateEvent { event: EVENT, plan: PLAN, terms },
                &mut changes,
            )
            .outcome;
        (outcome, changes.len())
    };
    let pointer = |outcome: SeatOutcome| match outcome {
        SeatOutcome::Rejected(Rejection::Malformed { pointer, .. }) => pointer,
        other => alloc::format!("{other:?}"),
    };
    let no_plan = SeatOutcome::Rejected(Rejection::NotFound { what: "plan".to_string() });
    assert_eq!(create(false, terms()), (no_plan, 0));
    assert_eq!(pointer(create(true, SaleTerms { prices: vec![1], ..terms() }).0), "/terms/prices");
    assert_eq!(
        pointer(create(true, SaleTerms { prices: vec![1, u64::MAX], ..terms() }).0),
        "/terms/prices/1"
    );

    for ttl in [0, 999, 1_800_001, u64::MAX] {
        assert_eq!(
            pointer(create(true, SaleTerms { hold_ttl: Millis(ttl), ..terms() }).0),
            "/terms/hold_ttl"
        );
    }
    assert_eq!(create(true, terms()), (SeatOutcome::Done, 1));
    assert_eq!(create(true, SaleTerms { per_user_limit: 99, ..terms() }), (SeatOutcome::Done, 0));
    assert_eq!(ledger.event(EVENT).unwrap().terms(), &terms());
}

#[test]
fn steady_time_never_goes_back() {
    let mut ledger = populated();
    let steady = ledger.now().steady;
    let before = Timestamp(ledger.at().0 - 7);
    ledger.apply(before, &hold(7, &[4], &[]), &mut Vec::new());
    assert_eq!(ledger.now(), Now { steady, ..before.into() });
    assert_eq!(
        ledger.hold(EVENT, hold_id(7)).unwrap().expires_at,
        Timestamp(steady.0).plus(Millis::from_mins(8))
    );
    assert_eq!(ledger.check_invariants(), Ok(()));
}

/// Zero means "never" in the records, and no deadline can be later than the last possible time.
#[test]
fn holds_begin_and_end_at_either_end_of_time() {
    for at in [Timestamp(0), Timestamp(u64::MAX - 1), Timestamp(u64::MAX)] {
        let mut ledger = SeatLedger::fresh();
        let create = SeatCommand::CreateEvent {
            event: EVENT,
            plan: PLAN,
            terms: SaleTerms { opens_at: None, ..terms() },
        };
        let release = SeatCommand::Release {
            request: request(3),
            event: EVENT,
            hold: hold_id(1),
            actor: Actor::System,
        };
        let sale = [
            scenario()[0].clone(),
            create,
            scenario()[2].clone(),
            hold(1, &[], &[(0, 1)]),
            hold(2, &[], &[(0, 2)]),
            release,
        ];
        for command in sale {
            let reply = ledger.apply(at, &command, &mut Vec::new());
            assert!(
                !matches!(reply.outcome, SeatOutcome::Rejected(_)),
                "{command:?} at {at}: {reply:?}"
            );
            assert_eq!(ledger.check_invariants(), Ok(()), "after {command:?} at {at}");
        }
        assert_eq!(ledger.hold(EVENT, hold_id(2)).unwrap().state, HoldState::Active);
        assert!(ledger.next_deadline() > Some(ledger.now().steady));
        restore(&ledger);
    }
}

#[test]
fn a_frozen_copy_reports_the_same_pending_work() {
    let ledger = ledger_after_steps(BEFORE_MONEY);
    let frozen = ledger.clone();
    assert_eq!(frozen.next_deadline(), ledger.next_deadline());
    assert!(ledger.next_deadline().is_some());
    assert_eq!(frozen.open_attempts(10, 10), ledger.open_attempts(10, 10));
    assert_eq!(frozen.outbox_targets(), vec![9]);
    assert_eq!(frozen.undelivered(USER), ledger.undelivered(USER));
    // An order and four tickets were sold, and two of these records were acknowledged. Voiding two
    // tickets delivered both and the order again.
    assert_eq!(frozen.undelivered(USER).len(), 5 - 2 + 3);
    assert!(frozen.undelivered(UserId::new(1, Slot::new(9), 1)).is_empty());
}

#[test]
fn damage_in_memory_is_noticed() {
    use crate::seats::records::Cell;
    use crate::states::SeatState;
    let wound = |hurt: fn(&mut EventSale)| damage(ledger_after_steps(BEFORE_MONEY), hurt);
    wound(|sale| assert!(sale.cells.set(0, Cell::FREE).is_some()));
    wound(|sale| assert!(sale.cells.set(5, Cell::new(SeatState::Held, 1)).is_some()));
    wound(|sale| sale.areas[0].available += 1);
    wound(|sale| sale.head.receipts += 1);
    wound(|sale| sale.totals.sold += 1);
    wound(|sale| assert!(sale.users.remove(&USER).is_some()));
    wound(|sale| assert!(sale.holds.remove(&hold_id(2)).is_some()));
    wound(|sale| sale.holds.get_mut(&hold_id(2)).unwrap().state = HoldState::Expired);
    wound(|sale| sale.holds.get_mut(&hold_id(2)).unwrap().expires_at = Steady(1));
    wound(|sale| sale.orders.get_mut(&order_id(1)).unwrap().total += 1);
    wound(|sale| sale.orders.get_mut(&order_id(1)).unwrap().refunded += 1);
    wound(|sale| sale.orders.get_mut(&order_id(1)).unwrap().attempts.clear());
    wound(|sale| sale.holds.get_mut(&hold_id(1)).unwrap().created_at = Steady(3));
    let mut ledger = ledger_after_steps(BEFORE_MONEY);
    ledger.digest.add(1);
    assert_eq!(
        ledger.check_invariants(),
        Err("the digest of the records does not match".to_string())
    );
}

#[test]
fn a_snapshot_with_seats_out_of_step_loads_only_on_request_and_names_the_event() {
    let miscounted: fn(&mut EventSale) = |sale| assert!(sale.users.remove(&USER).is_some());
    let sold_twice: fn(&mut EventSale) = |sale| {
        let mut twin = sale.orders.get(&order_id(1)).unwrap().clone();
        twin.id = order_id(9);
        sale.orders.insert(twin.id, twin);
    };
    for (hurt, is_mended) in [(miscounted, true), (sold_twice, false)] {
        let mut ledger = ledger_after_steps(BEFORE_MONEY);
        hurt(Arc::make_mut(ledger.events.get_mut(&EVENT).unwrap()));
        ledger.digest = ledger.recount_digest();
        assert!(read(frames(&ledger)).is_err());
        let (loaded, found) = SeatLedger::load_snapshot(&mut frames(&ledger).into_iter()).unwrap();
        assert_eq!(found.iter().map(|one| one.event).collect::<Vec<_>>(), [Some(EVENT)]);
        assert_eq!(loaded.violations().is_empty(), is_mended);
    }
}
