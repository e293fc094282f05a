//! Tests of erasure: a table of cases, random commands.

use super::identity::Bench;
use super::*;
use crate::command::ErasureCommand;
use crate::model::tickets::{OFFER_TTL, TicketOffer};

/// Parses the commands of this module; `None` for others.
pub fn parse(line: &Line<'_>, step: u64) -> Option<AccountCommand> {
    let user = UserId(line.number("user", 0).into());
    let attempt = line.number("attempt", 1);
    let email = line.repeated("email", "a@b");
    let command = match line.verb {
        "close" => ErasureCommand::Close { attempt, version: line.number("version", 0) as u32 },
        "forget" => {
            ErasureCommand::ForgetAddress { email, is_confirmed: line.text("confirmed").is_some() }
        }
        "reopen" => ErasureCommand::Reopen { attempt },
        "decide" => ErasureCommand::Decide { attempt },
        "finish" => ErasureCommand::Finish,
        "wrong-password" => {
            return Some(AccountCommand::WrongPassword {
                name: email,
                account: None,
                address: String::new(),
            });
        }
        "rename" => {
            let request =
                Request { id: RequestId(line.number("r", 1000 + step).into()), fingerprint: 1 };
            return Some(AccountCommand::Rename {
                request,
                user,
                name: line.repeated("name", "Name"),
            });
        }
        "set-language" => {
            let language = line.text("language").and_then(Language::parse).unwrap();
            return Some(AccountCommand::SetLanguage { user, language });
        }
        "offer" => {
            let Delivery::Ticket(record) = ticket(user.0 as u64, line.number("id", 0), 2, false)
            else {
                unreachable!("a ticket")
            };
            let until = Timestamp(line.number("day", 0) * 86_400_000_000).plus(OFFER_TTL);
            let offer = Some(TicketOffer { to: email, until, is_silent: false, all_dates: None });
            return Some(AccountCommand::Deliver {
                records: vec![Delivery::Ticket(TicketRecord { offer, ..record })],
            });
        }
        _ => return None,
    };
    Some(AccountCommand::Erasure { user, command })
}

pub(super) fn run(bench: &mut Bench, line: &Line<'_>) -> String {
    let ledger = &bench.ledger;
    let user = UserId(line.number("user", 0).into());
    let list =
        |ids: Vec<UserId>| ids.iter().map(|user| user.0.to_string()).collect::<Vec<_>>().join(" ");
    match line.verb {
        "snapshot-has" => {
            let text = line.text("text").unwrap().as_bytes();
            frames(&restore(ledger))
                .concat()
                .windows(text.len())
                .any(|bytes| bytes == text)
                .to_string()
        }
        "name" => ledger.user(user).unwrap().name.clone(),
        "language" => {
            let language = restore(ledger).user(user).unwrap().language;
            language.map_or_else(|| "none".into(), |language| language.to_string())
        }
        "till-name" => restore(ledger).till_name(user).unwrap_or("none").into(),
        "erasing" => list(ledger.pending_erasures().collect()),
        "all-guests" => list(
            ledger.all_guests_at(line.text("email").unwrap()).iter().map(|one| one.id).collect(),
        ),
        "buying-guests" => list(ledger.buying_guests().map(|(user, _)| user).collect()),
        "pointers" => ledger
            .pointers_to(user)
            .iter()
            .map(|(email, change)| format!("{email}:{change}"))
            .collect::<Vec<_>>()
            .join(" "),
        "guessed" => ledger.guesses.records().count().to_string(),
        "declined" => ledger
            .notices
            .all()
            .filter(|queued| matches!(queued.notice.news, NoticeKind::OfferDeclined(_)))
            .count()
            .to_string(),
        _ => bench.run(line),
    }
}

#[test]
fn the_table_of_erasures() {
    let table = include_str!("../../../tests/tables/erasure.txt");
    assert!(tables::run("erasure.txt", table, Bench::new, run) > 100);
}

/// These lines cover all commands.
const ERASURES: [&str; 22] = [
    "register user=1 email=a@b",
    "register user=2 email=a@b",
    "guest user=3 email=a@b",
    "guest-ask user=3 token=x",
    "rename user=1 name=Ada",
    "open user=1 session=5 token=a",
    "order user=1 id=5",
    "offer user=1 id=10 email=c@d day=30000",
    "offer user=2 id=11 email=a@b day=30000",
    "order user=3 id=6",
    "wrong-password email=a@b",
    "close user=1",
    "close user=3",
    "close user=3 version=1",
    "forget user=1 email=a@b confirmed",
    "reopen user=3",
    "decide user=1",
    "decide user=3",
    "finish user=1",
    "finish user=3",
    "guest user=4 email=g@b",
    "close user=4",
];

fn commands_of_erasures() -> Vec<AccountCommand> {
    tables::commands(&ERASURES, super::identity::parse)
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(96))]

    #[test]
    fn random_erasures_keep_the_invariants_and_replay_to_the_same_digest(
        steps in proptest::collection::vec(
            (0..ERASURES.len(), 0_u64..60, 0_u64..200_000_000_000),
            1..150,
        ),
        cut in 0_usize..150,
    ) {
        check_random(&commands_of_erasures(), steps, cut, |command, _| command);
    }
}

#[test]
fn erasures_survive_encoding() {
    check_round_trips::<AccountLedger>(
        "erasure",
        &commands_of_erasures(),
        &[],
        &ledger_after(&commands_of_erasures()),
    );
}
