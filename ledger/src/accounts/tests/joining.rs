//! Tests of proofs, and of guests who join accounts: tables of cases, random commands.

use super::identity::{Bench, hash};
use super::*;
use crate::command::EmailCommand;

/// Parses the commands of proofs; `None` for others.
pub fn parse(line: &Line<'_>) -> Option<AccountCommand> {
    let revision = line.number("revision", 0) as u32;
    let command = match line.verb {
        "prove" => EmailCommand::Prove { token: hash(line.text("token")?) },
        "announce" => EmailCommand::Announce {
            email: line.text("email")?.into(),
            state: ProofState { revision, is_proved: line.text("proved").is_some() },
        },
        "announced" => EmailCommand::Announced { revision },
        _ => return None,
    };
    Some(AccountCommand::Email { user: UserId(line.number("user", 0).into()), command })
}

fn run(bench: &mut Bench, line: &Line<'_>) -> String {
    let ledger = restore(&bench.ledger);
    let user = UserId(line.number("user", 0).into());
    let after = line.text("after").map(|_| line.number("after", 0));
    let numbers: Vec<u128> = match line.verb {
        "guests-of" => ledger.guests_of(user).map(|guest| guest.id.0).collect(),
        "guest-orders" => {
            ledger.guest_orders_of(user, after.map(order_id)).map(|one| one.id.0 >> 16).collect()
        }
        "guest-tickets" => {
            let tickets = ledger.guest_tickets_of(user, after.map(ticket_id));
            tickets.map(|ticket| ticket.id.0 & 0xffff).collect()
        }
        "recipients" => ledger.recipients_of(EventId(900)).iter().map(|user| user.0).collect(),
        "name" => return ledger.user(user).unwrap().name.clone(),
        "proof" => {
            let Some(proof) = &ledger.user(user).unwrap().proof else { return "none".into() };
            let state = if proof.state.is_proved { "proved" } else { "unproved" };
            let words = format!("{state} {} {}", proof.state.revision, proof.unannounced.join(" "));
            return words.trim_end().into();
        }
        _ => return super::erasure::run(bench, line),
    };
    numbers.iter().map(ToString::to_string).collect::<Vec<_>>().join(" ")
}

#[test]
fn the_table_of_joining() {
    let table = include_str!("../../../tests/tables/joining.txt");
    assert!(tables::run("joining.txt", table, Bench::new, run) > 150);
}

#[test]
fn no_link_is_proof_at_the_second_level() {
    let table = include_str!("../../../tests/tables/joining_second_level.txt");
    let bench = || Bench::with(AccountLedger::default());
    assert!(tables::run("joining_second_level.txt", table, bench, run) > 10);
}

/// These lines cover all commands.
const JOINING: [&str; 24] = [
    "guest user=1 email=a@b",
    "guest user=2 email=a@b",
    "guest user=3 email=e@f",
    "order user=1 id=5",
    "order user=2 id=6",
    "order user=3 id=7",
    "open user=2 session=5 token=a",
    "guest-claim user=1 token=first proved=1",
    "register user=4 email=a@b",
    "ask-reset user=1 token=r",
    "prove user=1 token=r",
    "take-over user=2 account=1",
    "guest-ask user=2 token=x",
    "ask user=1 email=e@f token=m",
    "confirm user=1 token=m",
    "reserve user=1 email=e@f change=1",
    "switch user=1 change=1",
    "announce user=1 email=e@f revision=3 proved=1",
    "announce user=1 email=e@f revision=4",
    "announced user=1 revision=3",
    "leave user=2 account=1",
    "close user=3",
    "decide user=3",
    "finish user=3",
];

fn commands_of_joining() -> Vec<AccountCommand> {
    tables::commands(&JOINING, super::identity::parse)
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(48))]

    #[test]
    fn random_joins_keep_the_invariants_and_replay_to_the_same_digest(
        steps in proptest::collection::vec(
            (0..JOINING.len(), 0_u64..60, 0_u64..60_000_000),
            1..160,
        ),
        cut in 0_usize..160,
    ) {
        check_random(&commands_of_joining(), steps, cut, |command, _| command);
    }
}

#[test]
fn joined_guests_survive_encoding() {
    let commands = commands_of_joining();
    check_round_trips::<AccountLedger>("joining", &commands, &[], &ledger_after(&commands[..18]));
}
