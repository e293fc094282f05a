//! Tests of the accounts.

mod all_dates;
mod audited;
mod erasure;
mod first_level;
mod forgetting;
mod given_up;
mod guests;
mod identity;
mod joining;
mod moving_in;
mod notices;
mod questions;
mod rare;

use super::*;
use crate::codec::VERSION;
use crate::command::{Delivery, OrderRecord};
use crate::ids::{EventId, OrderId, RequestId, TicketId};
use crate::model::plan::{AreaIndex, LevelIndex, SeatIndex};
use crate::model::tickets::TicketRecord;
use crate::money::Currency;
use crate::requests::Kind;
use crate::states::OrderState;
use crate::testing::checks::{
    Fresh, apply_recorded, check_replay, check_round_trips, frames, ledger_after, restore,
};
use crate::testing::tables::{self, Line};
use alloc::string::ToString;
use alloc::vec;
use proptest::prelude::*;

fn order_id(number: u64) -> OrderId {
    OrderId(u128::from(number) << 16)
}

/// A ticket of order 5.
fn ticket_id(ordinal: u64) -> TicketId {
    TicketId::of_order(order_id(5), ordinal as u16)
}

fn ticket(user: u64, id: u64, epoch: u64, void: bool) -> Delivery {
    let seated = id.is_multiple_of(2);
    Delivery::Ticket(TicketRecord {
        id: ticket_id(id),
        epoch: epoch as u32,
        user: UserId(user.into()),
        event: EventId(900),
        order: order_id(5),
        seat: seated.then_some(SeatIndex(id as u32)),
        area: (!seated).then_some(AreaIndex(1)),
        section: "Stalls".to_string(),
        row: "A".to_string(),
        seat_name: id.to_string(),
        level: LevelIndex(1),
        price: 12_500,
        currency: Currency::parse("EUR").unwrap(),
        void,
        issued_at: Timestamp(3),
        moved: false,
        offer: None,
        ticket_type: None,
        bundle: None,
        all_dates: None,
    })
}

fn order(user: u64, id: u64, revision: u64) -> Delivery {
    Delivery::Order(OrderRecord {
        discount: 0,
        id: order_id(id),
        revision: revision as u32,
        user: UserId(user.into()),
        event: EventId(900),
        total: 25_000,
        refunded: 0,
        currency: Currency::parse("EUR").unwrap(),
        receipt: Default::default(),
        tax: Default::default(),
        tickets: 2,
        confirmed_at: Timestamp(3),
        state: OrderState::Confirmed,
        bundle: None,
        new_refund: None,
        is_quiet: None,
        fee: None,
    })
}

fn command(line: &Line<'_>, step: u64) -> AccountCommand {
    let number = u128::from(line.number("r", 1000 + step));
    let request = Request { id: RequestId(number), fingerprint: line.number("fingerprint", 1) };
    let user = line.number("user", 0);
    let id = line.number("id", 0);
    let role = match line.text("role") {
        None | Some("customer") => Role::Customer,
        Some("coordinator") => Role::Coordinator,
        _ => Role::Operator,
    };
    match line.verb {
        "register" => AccountCommand::Register {
            request,
            user: UserId(user.into()),
            email: line.repeated("email", "nobody@example.org"),
            name: line.repeated("name", "Name"),
            password_hash: line.repeated("password", "$argon2id$hash"),
            role,
            language: line.text("language").and_then(Language::parse),
        },
        "role" => AccountCommand::SetRole {
            request,
            user: UserId(user.into()),
            role,
            actor: UserId(9),
            email: None,
        },
        "ticket" => AccountCommand::Deliver {
            records: vec![ticket(user, id, line.number("epoch", 1), line.text("void").is_some())],
        },
        "order" => {
            AccountCommand::Deliver { records: vec![order(user, id, line.number("revision", 1))] }
        }
        "deliver" => AccountCommand::Deliver {
            records: (0..line.number("count", 0))
                .map(|id| ticket(user, 100 + id, 1, false))
                .collect(),
        },
        "pulse" => AccountCommand::Pulse,
        other => panic!("no verb {other}"),
    }
}

fn words(reply: &Reply<AccountOutcome>) -> String {
    let again = if reply.replayed { "again " } else { "" };
    let outcome = match &reply.outcome {
        AccountOutcome::Done => "done".to_string(),
        AccountOutcome::Registered { user } => format!("registered {}", user.0),
        AccountOutcome::SessionEnded => "session ended".to_string(),
        AccountOutcome::VersionRaised { version } => format!("version {version}"),
        AccountOutcome::KeyCreated { key } => format!("key {}", key.0),
        AccountOutcome::EmailsRepeated { count } => format!("repeated {count}"),
        AccountOutcome::Rejected(rejection) => tables::refusal(rejection),
    };
    format!("{again}{outcome}")
}

fn view(ledger: &AccountLedger, line: &Line<'_>) -> Option<String> {
    let user = UserId(line.number("user", 0).into());
    let id = line.number("id", 0);
    let limit = line.number("limit", 100) as usize;
    let after = line.text("after").map(|text| text.parse::<u64>().unwrap());
    let list = |ids: Vec<u128>| ids.iter().map(ToString::to_string).collect::<Vec<_>>().join(" ");
    let none = || "none".to_string();
    Some(match line.verb {
        "by-email" => ledger
            .user_by_email(line.text("email")?)
            .map_or("nobody".to_string(), |account| account.id.0.to_string()),
        "show-role" => format!("{:?}", ledger.user(user)?.role),
        "show-ticket" => ledger.ticket(user, ticket_id(id)).map_or_else(none, |ticket| {
            format!("epoch {}{}", ticket.epoch, if ticket.void { " void" } else { "" })
        }),
        "show-order" => ledger
            .order(user, order_id(id))
            .map_or_else(none, |order| format!("revision {}", order.revision)),
        "tickets" => list(
            ledger
                .tickets_of(user, after.map(ticket_id))
                .take(limit)
                .map(|ticket| ticket.id.0 & 0xffff)
                .collect(),
        ),
        "orders" => list(
            ledger
                .orders_of(user, after.map(order_id))
                .take(limit)
                .map(|order| order.id.0 >> 16)
                .collect(),
        ),
        "orders-at" => list(
            ledger
                .orders_at(
                    line.text("email")?,
                    line.text("user").map(|_| user),
                    after.map(order_id),
                )
                .take(limit)
                .map(|order| order.id.0 >> 16)
                .collect(),
        ),
        _ => return None,
    })
}

fn run_line((ledger, step): &mut (AccountLedger, u64), line: &Line<'_>) -> String {
    if let Some(seen) = view(ledger, line) {
        return seen;
    }
    *step += 1;
    let mut changes = vec![];
    let reply = apply_recorded(ledger, Timestamp(*step), &command(line, *step), &mut changes);
    ledger.check_invariants().unwrap();
    format!("{}{}", words(&reply), tables::changes(&changes))
}

#[test]
fn the_table_of_moves_and_refusals() {
    let table = include_str!("../../tests/tables/accounts.txt");
    assert!(tables::run("accounts.txt", table, || (AccountLedger::fresh(), 0), run_line) > 50);
}

/// These lines cover all commands. The random tests choose from them.
const LINES: [&str; 14] = [
    "register user=1 email=a@b",
    "register user=2 email=a@b",
    "register user=2 email=c@d role=coordinator",
    "register user=1 email=e@f",
    "role user=1 role=operator",
    "role user=2 role=customer",
    "ticket user=1 id=10",
    "ticket user=1 id=10 epoch=2 void=1",
    "ticket user=1 id=7",
    "order user=1 id=5",
    "order user=1 id=5 revision=2",
    "ticket user=3 id=20",
    "deliver user=2 count=4",
    "pulse",
];

fn commands() -> Vec<AccountCommand> {
    tables::commands(&LINES, command)
}

fn full() -> AccountLedger {
    ledger_after(&commands())
}

/// Replays random steps: the index of a command, its request id, and the time before it. `wrap`
/// gets each command with its request id.
fn check_random(
    all: &[AccountCommand],
    steps: Vec<(usize, u64, u64)>,
    cut: usize,
    wrap: fn(AccountCommand, u64) -> AccountCommand,
) {
    check_replay(steps, cut, |_: &AccountLedger, _, (choice, key, wait)| {
        let mut command = all[choice].clone();
        identity::with_request(
            &mut command,
            Request { id: RequestId(key.into()), fingerprint: choice as u64 },
        );
        (wait, wrap(command, key))
    });
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(96))]

    #[test]
    fn random_commands_keep_the_invariants_and_replay_to_the_same_digest(
        steps in proptest::collection::vec((0_usize..14, 0_u64..40, 0_u64..4_000_000_000), 1..120),
        cut in 0_usize..120,
    ) {
        check_random(&commands(), steps, cut, |command, _| command);
    }

    #[test]
    fn deliveries_in_any_order_and_repeated_end_the_same(
        picks in proptest::collection::vec(0_usize..40, 0..80),
    ) {
        let records: Vec<Delivery> = (0..40)
            .map(|n| {
                if n < 30 {
                    ticket(n % 3, n % 7, n / 7, n % 2 == 0)
                } else {
                    order(n % 3, n % 5, n)
                }
            })
            .collect();
        let mut straight = AccountLedger::fresh();
        straight.apply(
            Timestamp(1),
            &AccountCommand::Deliver { records: records.clone() },
            &mut vec![],
        );
        let mut mixed = AccountLedger::fresh();
        let shuffled = picks
            .into_iter()
            .map(|pick| records[pick].clone())
            .chain(records.iter().rev().cloned())
            .collect();
        mixed.apply(Timestamp(1), &AccountCommand::Deliver { records: shuffled }, &mut vec![]);
        prop_assert!(
            straight.tickets().eq(mixed.tickets()) && straight.orders().eq(mixed.orders())
        );
    }
}

#[test]
fn pages_of_tickets_continue_across_orders() {
    let of_order = |(order, ordinal): (u64, u16)| {
        let Delivery::Ticket(record) = ticket(1, 0, 1, false) else { unreachable!("a ticket") };
        TicketRecord {
            id: TicketId::of_order(order_id(order), ordinal),
            order: order_id(order),
            ..record
        }
    };
    let all = [(9, 1), (9, 0), (7, 2), (3, 1), (3, 0)].map(of_order);
    let records = [2, 0, 4, 1, 3].map(|place| Delivery::Ticket(all[place].clone())).to_vec();
    let ledger: AccountLedger = restore(&ledger_after(&[AccountCommand::Deliver { records }]));
    assert_eq!(ledger.tickets_of(UserId(1), None).collect::<Vec<_>>(), all);

    for (place, after) in all.iter().enumerate() {
        assert_eq!(
            ledger.tickets_of(UserId(1), Some(after.id)).collect::<Vec<_>>(),
            all[place + 1..]
        );
    }
    assert_eq!(ledger.orders_of(UserId(1), None).count(), 0, "others bought them");
}

#[test]
fn an_earlier_customer_paid_a_day_ago_and_did_not_get_it_back() {
    let day_later = Timestamp(3 + 86_400_000_000);
    let Delivery::Order(paid) = order(1, 5, 1) else { unreachable!("an order") };
    for (state, total, refunded, expected) in [
        (OrderState::Confirmed, 900, 0, true),
        (OrderState::PartiallyRefunded, 900, 300, true),
        (OrderState::Confirmed, 0, 0, false),
        (OrderState::PartiallyRefunded, 900, 900, false),
        (OrderState::Refunded, 900, 800, false),
        (OrderState::RefundOwed, 900, 0, false),
        (OrderState::ChargedBack, 900, 0, false),
        (OrderState::CaptureFailed, 900, 0, false),
    ] {
        let order = OrderRecord { state, total, refunded, ..paid.clone() };
        let newer = OrderRecord { id: order_id(6), confirmed_at: day_later, ..paid.clone() };
        let records = vec![Delivery::Order(order), Delivery::Order(newer), ticket(2, 0, 3, false)];
        let mut ledger = AccountLedger::fresh();
        ledger.apply(day_later, &AccountCommand::Deliver { records }, &mut vec![]);
        assert_eq!(ledger.is_earlier_customer(UserId(1), day_later), expected, "{state:?}");
        assert!(!ledger.is_earlier_customer(UserId(1), Timestamp(day_later.0 - 1)));
        assert!(!ledger.is_earlier_customer(UserId(2), day_later), "only received a ticket");
    }
}

#[test]
fn a_clone_is_frozen() {
    let mut ledger = full();
    let frozen = ledger.clone();
    let before = frames(&frozen);
    let records = (0..50).map(|id| ticket(1, id, 9, true)).collect();
    ledger.apply(Timestamp(99), &AccountCommand::Deliver { records }, &mut vec![]);
    assert_eq!(frames(&frozen), before);
    assert_ne!(frames(&ledger), before);
    frozen.check_invariants().unwrap();
}

#[test]
fn damage_of_a_snapshot_is_noticed() {
    let ledger = full();
    let mut unnoticed = Vec::new();
    let good = frames(&ledger);
    for (number, frame) in good.iter().enumerate() {
        for place in 0..frame.len() {
            let mut bad = good.clone();
            bad[number][place] ^= 0x20;
            if let Ok(read) = AccountLedger::read_snapshot(&mut bad.into_iter()) {
                assert_eq!(read.digest(), ledger.digest(), "frame {number}, byte {place}");
                unnoticed.push(frame[place]);
            }
        }
    }
    // The digest does not cover the texts of refusals. The checksums of snapshot files do.
    assert_eq!(String::from_utf8(unnoticed).unwrap(), "an account with this id exists");
}

#[test]
fn full_request_tables_do_not_refuse_accounts() {
    let mut ledger = AccountLedger::with_request_limit(1000);
    let mut register = |user: u64, email: u64| {
        let email = format!("{email}@example.org");
        let request = Request { id: RequestId(user.into()), fingerprint: 1 };
        let name = "Name".to_string();
        let password_hash = "$argon2id$hash".to_string();
        let command = AccountCommand::Register {
            request,
            user: UserId(user.into()),
            email,
            name,
            password_hash,
            role: Role::Customer,
            language: None,
        };
        words(&ledger.apply(Timestamp(1), &command, &mut vec![]))
    };
    assert_eq!(register(0, 0), "registered 0");
    (1..=10_000).for_each(|user| assert_eq!(register(user, 0), "EmailTaken"));
    (20_001..=22_000)
        .for_each(|user| assert_eq!(register(user, user), format!("registered {user}")));

    // A retry of a forgotten request does not create a second account.
    assert_eq!(register(20_001, 20_001), "EmailTaken");
    ledger.check_invariants().unwrap();
    let requests = ledger.requests();
    assert_eq!((requests.len(Kind::Change), requests.forgotten_early(Kind::Change)), (1000, 1001));
}

#[test]
fn the_first_reply_is_found_without_applying() {
    let ledger = full();
    let request = |id, fingerprint| Request { id: RequestId(id), fingerprint };
    assert_eq!(words(&ledger.first_reply(request(1001, 1)).unwrap()), "again registered 1");
    assert_eq!(words(&ledger.first_reply(request(1001, 2)).unwrap()), "RequestReused");
    assert_eq!(ledger.first_reply(request(5, 1)), None);
}

#[test]
fn commands_of_a_newer_build_are_unknown_and_garbage_is_broken() {
    let mut newer_role = AccountLedger::encode_command(&commands()[4]);
    // The role comes before the actor, whose id has 17 bytes.
    *newer_role.iter_mut().nth_back(17).unwrap() = 9;
    for unknown in [&[VERSION, 0x81, 0x18, 98][..], &[VERSION + 1], &newer_role] {
        assert!(
            matches!(AccountLedger::decode_command(unknown), Err(CodecError::Unknown(_))),
            "{unknown:?}"
        );
    }
    for garbage in [&b""[..], b"garbage", &[VERSION], &[VERSION, 0x81], &[VERSION, 0x82, 1, 9]] {
        assert!(
            matches!(AccountLedger::decode_command(garbage), Err(CodecError::Broken(_))),
            "{garbage:?}"
        );
    }
}

#[test]
fn accounts_survive_encoding() {
    let outcomes = [
        AccountOutcome::Done,
        AccountOutcome::Registered { user: UserId(1 << 100) },
        AccountOutcome::Rejected(Rejection::EmailTaken),
    ];
    check_round_trips("basic", &commands(), &outcomes, &full());
}
