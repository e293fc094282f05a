//! Tests of guests: a table of cases, random commands.

use proptest::prelude::*;

use super::identity::{Bench, hash};
use super::*;
use crate::command::GuestCommand;
use crate::ids::RequestId;

/// Parses the commands of guests; `None` for others.
pub fn parse(line: &Line<'_>, step: u64) -> Option<AccountCommand> {
    let request = Request {
        id: RequestId(line.number("r", 1000 + step).into()),
        fingerprint: line.number("fingerprint", 1),
    };
    let user = UserId(line.number("user", 0).into());
    let token = hash(line.text("token").unwrap_or("t"));
    let account = || UserId(line.number("account", 0).into());
    let command = match line.verb {
        "guest" => GuestCommand::Open {
            email: line.repeated("email", "g@b"),
            name: line.repeated("name", "Gus"),
            link: hash("first"),
            session: None,
            language: line.text("language").and_then(Language::parse),
        },
        "guest-ask" => GuestCommand::Ask { token },
        "guest-claim" => {
            let is_proved = line.text("proved").map(|_| true);
            GuestCommand::Claim { request, token, hash: line.repeated("hash", "$new"), is_proved }
        }
        "take-over" => GuestCommand::TakeOver { account: account() },
        "leave" => GuestCommand::Leave { account: account() },
        _ => return None,
    };
    Some(AccountCommand::Guest { user, command })
}

#[test]
fn the_table_of_guests() {
    let table = include_str!("../../../tests/tables/guests.txt");
    assert!(tables::run("guests.txt", table, Bench::new, |bench, line| bench.run(line)) > 50);
}

/// These lines cover all commands.
const GUESTS: [&str; 16] = [
    "guest user=1 email=g@b",
    "guest user=2 email=g@b name=Other",
    "guest user=3 email=h@b",
    "register user=4 email=h@b",
    "open user=1 session=5 token=a",
    "open user=3 session=6 token=b",
    "order user=1 id=5",
    "ticket user=1 id=10",
    "order user=3 id=6",
    "guest-ask user=1 token=x",
    "guest-ask user=3 token=y",
    "guest-claim user=1 token=x",
    "guest-claim user=3 token=y",
    "set-role user=2 role=gate actor=4",
    "ask-reset user=2 token=z",
    "key user=2 key=50 token=k",
];

fn commands_of_guests() -> Vec<AccountCommand> {
    tables::commands(&GUESTS, super::identity::parse)
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(96))]

    #[test]
    fn random_guests_keep_the_invariants_and_replay_to_the_same_digest(
        steps in proptest::collection::vec(
            (0..GUESTS.len(), 0_u64..60, 0_u64..600_000_000_000),
            1..120,
        ),
        cut in 0_usize..120,
    ) {
        check_random(&commands_of_guests(), steps, cut, |command, _| command);
    }
}

#[test]
fn guests_survive_encoding() {
    check_round_trips::<AccountLedger>(
        "guests",
        &commands_of_guests(),
        &[],
        &ledger_after(&commands_of_guests()),
    );
}
