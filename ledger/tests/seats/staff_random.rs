//! Random corrections, ticket types, sales and reservations at the box office, and undone scans.
//! `random.rs` mixes them with the commands of buyers.

use boxoffice_ledger::command::{
    Choice, HoldBounds, PaymentCommand, QueueCommand, RefundPolicy, RefundWho, ReservationAction,
    SaleTerms, SeatCommand,
};
use boxoffice_ledger::ids::{Request, RequestId, TicketId, UserId};
use boxoffice_ledger::machine::Machine;
use boxoffice_ledger::model::orders::{InPerson, Tender};
use boxoffice_ledger::model::plan::{AreaIndex, LevelIndex, SeatIndex};
use boxoffice_ledger::model::pricing::Policy;
use boxoffice_ledger::model::promos::{Discount, PromoAction, PromoTerms};
use boxoffice_ledger::model::queue::QueueAction;
use boxoffice_ledger::model::ticket_types::{TicketType, TypeNumber, TypePrice};
use boxoffice_ledger::model::tickets::{EntryTerms, Reentry, TicketAction};
use boxoffice_ledger::time::{Millis, Timestamp};
use proptest::prelude::*;

use crate::hostile::edge;
use crate::house::{self, START, event, through_snapshot};
use crate::random::{HOUSE, SEATS};
use crate::script::{Script, hold_id, order_id, user_id};
use crate::terms::ticket_type;

/// Two types, whose prices and conditions depend on the number.
pub fn types(number: u64) -> Vec<TicketType> {
    let child = TicketType {
        price: TypePrice::Percent((number % 11) as u32 * 1000),
        ..ticket_type("Child:0:max2")
    };
    vec![
        child,
        TicketType {
            price: TypePrice::Fixed(number),
            is_active: number % 4 != 3,
            ..ticket_type("Carer:0:accompanied")
        },
    ]
}

/// A command with small numbers, about the holds and orders of `random.rs`.
pub fn command() -> impl Strategy<Value = SeatCommand> {
    (0_u8..13, 0_u128..200, 0_u64..8, 0_u64..5, (0_u64..12, 0..u64::from(SEATS), 0_u64..6))
        .prop_map(|(kind, request, hold, user, numbers)| {
            build(kind, request, (hold, user), numbers, "North".into())
        })
}

/// A command with extreme numbers and texts.
pub fn hostile() -> impl Strategy<Value = SeatCommand> {
    let text = prop_oneof![
        Just("North".to_string()),
        Just(String::new()),
        Just("\0\u{202e}\u{1F3AB}".repeat(90))
    ];
    (0_u8..15, any::<u128>(), 0_u64..4, (edge(), edge(), edge()), text).prop_map(
        |(kind, request, hold, numbers, text)| build(kind, request, (hold, hold), numbers, text),
    )
}

fn build(
    kind: u8,
    request: u128,
    (number, user): (u64, u64),
    (a, b, c): (u64, u64, u64),
    text: String,
) -> SeatCommand {
    let request = Request { id: RequestId(request), fingerprint: 0 };
    let event = event();
    let user = user_id(user);
    let hold = hold_id(&format!("h{number}"));
    let order = order_id(&format!("o{number}"));
    let ticket = |action| SeatCommand::Ticket { request, event, action };
    match kind {
        0 => SeatCommand::SetTerms {
            event,
            terms: terms(a, b, c),
            start: START.plus(Millis(b.saturating_mul(1000))),
        },
        1 => SeatCommand::SetCapacity {
            request,
            event,
            area: AreaIndex(u16::from(c == 3)),
            capacity: a as u32,
        },
        2 => {
            let level = LevelIndex(c as u16 % 3);
            let price = Some(a.saturating_mul(1000));
            SeatCommand::SetPolicy {
                request,
                event,
                level,
                policy: Policy::Fixed,
                reason: text,
                price,
            }
        }
        3 | 4 => {
            let types = [a, b]
                .iter()
                .take(1 + usize::from(c == 0))
                .map(|number| TypeNumber::at(*number as usize % 3))
                .collect();
            SeatCommand::SetTypes {
                request,
                event,
                hold,
                user,
                types,
                bounds: HoldBounds { total_step: c, ..HoldBounds::default() },
            }
        }
        5 | 6 => {
            let areas = if c == 0 { vec![(AreaIndex(0), a as u32)] } else { vec![] };
            let choice = Choice::Chosen { seats: vec![SeatIndex(b as u32)], areas };
            let bounds = HoldBounds { is_in_person: true, ..HoldBounds::default() };
            SeatCommand::Hold {
                request,
                event,
                hold,
                user,
                choice,
                expect_total: None,
                promo: None,
                bounds,
                replaces: None,
            }
        }
        7 => SeatCommand::Reservation {
            request,
            event,
            id: hold,
            action: reservation(user, b, text),
        },
        8 | 9 => {
            let sale = InPerson {
                seller: user,
                tender: [Tender::Cash, Tender::Terminal, Tender::Free][a as usize % 3],
            };
            SeatCommand::Payment(PaymentCommand::SellInPerson {
                request,
                event,
                hold,
                order,
                buyer: user_id(c),
                sale,
                expect_total: None,
            })
        }
        10 | 11 => {
            let gate = (a % 2 == 1).then_some(text);
            let by = (c == 1).then_some(user);
            ticket(TicketAction::UndoScan {
                ticket: TicketId::of_order(order, u16::from(b == 0)),
                gate,
                by,
            })
        }
        12 => ticket(TicketAction::AddScanner { gate: text, user, creator: user }),
        13 => {
            let action = QueueAction::Change {
                active_max: Some(a as u32),
                rate_max: (c > 0).then_some(b as u32),
                closes_at: None,
            };
            SeatCommand::Queue(QueueCommand::Control { request, event, action, reason: text })
        }
        _ => {
            let discount = Discount::Fixed(5);
            let uses_max = Some(a as u32);
            let tickets_max = Some(b as u32);
            let until = Some(Timestamp(c));
            let terms = Some(PromoTerms {
                discount,
                uses_max,
                tickets_max,
                until,
                ..PromoTerms::default()
            });
            SeatCommand::Promo {
                request,
                event,
                action: PromoAction::Change { code: "FIVE".into(), active: None, terms },
            }
        }
    }
}

fn reservation(seller: UserId, seat: u64, name: String) -> ReservationAction {
    match seat % 4 {
        0 => ReservationAction::Release { seats: vec![SeatIndex(seat as u32)], areas: vec![] },
        _ => ReservationAction::Create { seller, name, note: String::new(), expires_at: None },
    }
}

fn terms(a: u64, b: u64, c: u64) -> SaleTerms {
    let who = [RefundWho::Buyer, RefundWho::Staff, RefundWho::Nobody][b as usize % 3];
    let reentry = [Reentry::None, Reentry::Daily, Reentry::Times(a as u32)][c as usize % 3];
    SaleTerms {
        version: a as u32,
        per_user_limit: c as u32,
        hold_ttl: Millis::from_mins(1 + b % 31),
        opens_at: (c == 2).then_some(START.plus(Millis(b))),
        opens_by_hand: c == 3,
        refunds: RefundPolicy {
            who,
            keep_fixed: c % 7,
            before_start: Some(Millis(b)),
            ..RefundPolicy::default()
        },
        entry: EntryTerms { reentry, ..EntryTerms::default() },
        ticket_types: types(b).into_iter().take(c as usize).collect(),
        ..house::terms()
    }
}

/// A sale in which every command finds something to change.
const BUSY: [&str; 9] = [
    "code FIVE fixed=5",
    "hold A1 A2 user=0 id=h0",
    "hold A3 user=1 id=h1 promo=FIVE",
    "hold A4 user=2 id=h2 office=yes",
    "hold Floor*2 user=3 id=h3 office=yes",
    "sell h3 cash user=3 to=4",
    "scan in o3/0",
    "queue create closes=10s",
    "queue close at=30s",
];

proptest! {
    #![proptest_config(ProptestConfig {
        cases: 48,
        failure_persistence: None,
        ..ProptestConfig::default()
    })]

    #[test]
    fn nothing_in_a_correction_makes_it_panic(
        commands in prop::collection::vec(hostile().prop_map(house::by_staff), 1..30),
    ) {
        let mut script = Script::new(house::on_sale(
            &house::plan(HOUSE),
            &SaleTerms { ticket_types: types(5), ..house::terms() },
        ));
        for line in BUSY {
            prop_assert!(!script.run(line).starts_with("refused"), "{}", line);
        }
        for command in commands {
            script.ledger.apply(script.ledger.at(), &command, &mut Vec::new());
            prop_assert_eq!(script.ledger.check_invariants(), Ok(()), "after {:?}", command);
        }
        script.run("queue admit");
        prop_assert_eq!(through_snapshot(&script.ledger).digest(), script.ledger.digest());
    }
}
