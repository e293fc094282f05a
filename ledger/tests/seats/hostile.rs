//! Commands with extreme numbers, texts and ids.

use boxoffice_ledger::command::{
    BlobChunk, BlockAction, BundleAction, Choice, PaymentCommand, SaleAction, SaleTerms,
    SeatCommand,
};
use boxoffice_ledger::ids::{
    AttemptId, EventId, HoldId, OrderId, PlanHash, RefundId, Request, RequestId, TicketId, UserId,
};
use boxoffice_ledger::model::bundles::Places;
use boxoffice_ledger::model::orders::Actor;
use boxoffice_ledger::model::plan::{AreaIndex, SeatIndex, SectionIndex};
use boxoffice_ledger::model::tickets::{AllDates, Claim, Direction, Doors, Scan, TicketAction};
use boxoffice_ledger::time::{Millis, Timestamp};
use proptest::prelude::*;

use crate::house::{self, SLOT, event};
use crate::random::{SEATS, hold_for};
use crate::staff_random;

pub fn hostile() -> impl Strategy<Value = SeatCommand> {
    prop_oneof![3 => of_buyers(), 1 => staff_random::hostile()].prop_map(house::by_staff)
}

/// Numbers at the limits of their types and of the plan.
pub fn edge() -> impl Strategy<Value = u64> {
    prop_oneof![
        0_u64..4,
        Just(u64::MAX),
        Just(u64::from(u32::MAX)),
        Just(1 << 31),
        Just(u64::from(SEATS)),
        any::<u64>()
    ]
}

fn id() -> impl Strategy<Value = u128> {
    let known = (0_u128..4).prop_flat_map(|number| {
        let ids = [
            event().0,
            HoldId::new(1, SLOT, number).0,
            OrderId::for_tickets(1, SLOT, number << 16).0,
            number,
        ];
        prop::sample::select(ids.to_vec())
    });
    prop_oneof![4 => known, 1 => any::<u128>(), 1 => Just(u128::MAX)]
}

#[expect(clippy::too_many_lines, reason = "it lists every command")]
fn of_buyers() -> impl Strategy<Value = SeatCommand> {
    let numbers = prop::collection::vec(edge(), 0..70);
    let text =
        prop_oneof![Just(String::new()), Just("\0\u{202e}\u{1F3AB}".repeat(90)), "[a-z]{0,300}"];
    (
        0_u8..24,
        (id(), id(), id(), id(), id()),
        (edge(), edge(), edge()),
        numbers,
        text,
        any::<bool>(),
    )
        .prop_map(
            |(kind, (event_id, hold, user, order, attempt), (a, b, c), numbers, text, flag)| {
                let event = if flag { event() } else { EventId(event_id) };
                let request = Request { id: RequestId(user), fingerprint: a };
                let hold = HoldId(hold);
                let user = UserId(user);
                let order = OrderId(order);
                let attempt = AttemptId(attempt);
                let seats: Vec<SeatIndex> =
                    numbers.iter().map(|&number| SeatIndex(number as u32)).collect();
                let actor = if flag { Actor::User(user) } else { Actor::System };
                match kind {
                    0 => {
                        let hash = PlanHash([a as u8; 32]);
                        let total = b as u32;
                        let offset = c as u32;
                        SeatCommand::PlanChunk(BlobChunk {
                            hash,
                            total,
                            offset,
                            bytes: text.into_bytes(),
                        })
                    }
                    1 => SeatCommand::CreateEvent {
                        event: EventId(event_id),
                        plan: PlanHash([1; 32]),
                        terms: SaleTerms {
                            prices: numbers.into_iter().take(2).collect(),
                            per_user_limit: a as u32,
                            abandoned_holds_max: c as u32,
                            hold_ttl: Millis(b),
                            opens_at: flag.then_some(Timestamp(c)),
                            ..house::terms()
                        },
                    },
                    2 => SeatCommand::SetSale {
                        request,
                        event,
                        action: SaleAction::Pause,
                        coming_dates: flag.then(|| vec![EventId(event_id)]),
                    },
                    3 | 4 => {
                        let areas = numbers
                            .iter()
                            .take(3)
                            .map(|&number| (AreaIndex(number as u16), a as u32))
                            .collect();
                        let choice = Choice::Chosen {
                            seats: seats.into_iter().take(c as usize % 60).collect(),
                            areas,
                        };
                        hold_for(request, event, (hold, user), choice, flag.then_some(b))
                    }
                    5 => {
                        let section = flag.then_some(SectionIndex(b as u16));
                        let max_price = Some(c);
                        let choice = Choice::Best {
                            quantity: a as u32,
                            section,
                            max_price,
                            split: flag,
                            accessible: !flag,
                        };
                        hold_for(request, event, (hold, user), choice, None)
                    }
                    6 => SeatCommand::Extend { request, event, hold, actor },
                    7 => SeatCommand::Release { request, event, hold, actor },
                    8 => SeatCommand::PayBegin {
                        request,
                        event,
                        hold,
                        user,
                        order,
                        attempt,
                        method: text,
                        expect_total: None,
                    },
                    9 => SeatCommand::Confirm {
                        event,
                        order,
                        attempt,
                        authorized: a,
                        reference: text,
                        card: Some(c),
                        tender: None,
                    },
                    10 => SeatCommand::PayFail { event, order, attempt, code: text },
                    11 => SeatCommand::Captured { event, order, attempt },
                    12 => SeatCommand::Void {
                        request,
                        event,
                        tickets: numbers
                            .iter()
                            .map(|&number| TicketId(order.0 | u128::from(number)))
                            .collect(),
                        actor,
                        reason: text,
                        block: flag,
                    },
                    13 => SeatCommand::Block {
                        request,
                        event,
                        seats,
                        action: BlockAction::Kill,
                        reason: text,
                    },
                    14 => SeatCommand::Payment(hostile_note(event, order, attempt, text, a)),
                    15 => {
                        let tickets = numbers
                            .iter()
                            .map(|&number| TicketId(order.0 | u128::from(number)))
                            .collect();
                        SeatCommand::Payment(hostile_refund(
                            (request, event, order),
                            RefundId(user.0),
                            tickets,
                            actor,
                            text,
                            flag,
                            (a, b, c),
                        ))
                    }
                    16 | 17 => SeatCommand::Payment(PaymentCommand::RefundNext {
                        event,
                        limit: a as u32,
                        step: b,
                    }),
                    18..=20 => {
                        let action = hostile_action(
                            kind,
                            event,
                            user,
                            TicketId(order.0),
                            (a, b, c),
                            text,
                            flag,
                        );
                        SeatCommand::Ticket { request, event, action }
                    }
                    21 => SeatCommand::ExpireReservations { event, until: Timestamp(a) },
                    22 => {
                        let places = Places { seats, areas: vec![(AreaIndex(a as u16), b as u32)] };
                        let action = BundleAction::GiveBack { request, places };
                        SeatCommand::Bundle { event, action }
                    }
                    _ => SeatCommand::OutboxAck {
                        acks: numbers.iter().map(|&number| (number as u32, a)).collect(),
                    },
                }
            },
        )
}

fn hostile_note(
    event: EventId,
    order: OrderId,
    attempt: AttemptId,
    text: String,
    bank_time_ms: u64,
) -> PaymentCommand {
    PaymentCommand::Note {
        event,
        order,
        attempt,
        reference: text.clone(),
        action: Some(text),
        bank_time_ms,
    }
}

fn hostile_refund(
    (request, event, order): (Request, EventId, OrderId),
    refund: RefundId,
    tickets: Vec<TicketId>,
    actor: Actor,
    reason: String,
    flag: bool,
    (a, b, step): (u64, u64, u64),
) -> PaymentCommand {
    let amount = flag.then_some(a);
    let until = Some(Timestamp(b));
    PaymentCommand::Refund {
        request,
        event,
        order,
        refund,
        tickets,
        amount,
        actor,
        reason,
        block: flag,
        until,
        step,
        dates: (b == 0).then(|| vec![event]),
    }
}

fn hostile_action(
    kind: u8,
    event: EventId,
    user: UserId,
    ticket: TicketId,
    (a, b, c): (u64, u64, u64),
    text: String,
    flag: bool,
) -> TicketAction {
    let all_dates = [None, Some(AllDates::First), Some(AllDates::Quiet)][(a % 3) as usize];
    match (kind, flag) {
        (20, true) => TicketAction::Offer { ticket, user, to: text, is_silent: true, all_dates },
        (20, false) => TicketAction::Claim { ticket, user, email: text, all_dates },
        (_, flag) => TicketAction::Scan(Scan {
            gate: text,
            nonce: a,
            direction: if flag { Direction::In } else { Direction::Out },
            claim: flag.then_some(Claim { event, ticket, epoch: c as u32 }),
            doors: Doors { open: Timestamp(b), close: Timestamp(c) },
            offline_at: flag.then_some(Timestamp(b)),
            by: None,
            day_began: Timestamp(a),
            is_by_hand: a % 2 == 1,
            is_refused: a % 5 == 4,
            series: None,
            shared_code: None,
        }),
    }
}
