//! Tests of what a user group does for an import: a table of cases, random commands.

use super::identity::{Bench, hash};
use super::*;
use crate::command::{ImportCommand, NewGuest};
use crate::ids::HoldId;
use crate::model::questions::{Answer, AnswersKey, Field, Occasion, QuestionId};

/// Parses the commands of this module; `None` for others. All are about order 5.
pub fn parse(line: &Line<'_>, step: u64) -> Option<AccountCommand> {
    let user = UserId(line.number("user", 0).into());
    let users = (0..line.number("count", 1)).map(|nth| UserId(user.0 + u128::from(nth)));
    let request = Request { id: RequestId(line.number("r", 1000 + step).into()), fingerprint: 1 };
    let event = EventId(900);
    Some(AccountCommand::Import(match line.verb {
        "import-guests" => {
            let guest = |user: UserId| NewGuest {
                user,
                email: line.repeated("email", &format!("g{}@b", user.0)),
                name: line.repeated("name", "Gus"),
                link: hash("first"),
                language: line.text("language").and_then(Language::parse),
            };
            ImportCommand::Guests(users.map(guest).collect())
        }
        "import-names" => ImportCommand::Names(users.map(|user| names(line, user)).collect()),
        "import-mail" => {
            let orders = users.map(|user| (user, order_id(5))).collect();
            ImportCommand::Mail { request, event, orders }
        }
        "quiet" => return Some(quiet_delivery(line)),
        "news" => {
            let (known_start, starts_at) = (Timestamp(5), Timestamp(6));
            return Some(AccountCommand::EventChanged {
                request,
                event,
                known_start,
                starts_at,
                waiting: Vec::new(),
                topics: Default::default(),
            });
        }
        _ => return None,
    }))
}

/// `texts=Ada,Max` names the first two tickets. With `as-imported`, the command also claims that
/// the last import brought them.
fn names(line: &Line<'_>, user: UserId) -> AnswerSet {
    let texts = line.repeated("texts", "");
    let answers = (0..).zip(texts.split(',')).map(|(ticket, text)| Answer {
        field: Field { ticket: Some(ticket), question: QuestionId(0) },
        text: text.into(),
    });
    AnswerSet {
        key: AnswersKey { user, event: EventId(900), occasion: Occasion::Checkout(HoldId(1)) },
        order: Some(order_id(5)),
        imported: line.text("as-imported").map(|_| answers.clone().collect()),
        answers: answers.collect(),
    }
}

/// An order of one ticket, as an import adds, moves (`seat=3`) or voids it.
fn quiet_delivery(line: &Line<'_>) -> AccountCommand {
    let (user, epoch) = (line.number("user", 0), line.number("epoch", 1));
    let is_void = line.text("void").is_some();
    let mut records = vec![order(user, 5, 1 + u64::from(is_void)), ticket(user, 0, epoch, is_void)];
    for record in &mut records {
        match record {
            Delivery::Order(order) if is_void => order.state = OrderState::Refunded,
            Delivery::Ticket(ticket) => {
                ticket.seat = Some(SeatIndex(line.number("seat", 0) as u32))
            }
            _ => (),
        }
        record.silence();
    }
    AccountCommand::Deliver { records }
}

fn run(bench: &mut Bench, line: &Line<'_>) -> String {
    let ledger = restore(&bench.ledger);
    let user = UserId(line.number("user", 0).into());
    let parts: Vec<String> = match line.verb {
        "name" => ledger.user(user).iter().map(|account| account.name.clone()).collect(),
        "answers" => {
            let all = ledger.answer_sets().flat_map(|set| &set.answers);
            all.map(|answer| format!("{}:{}", answer.field.ticket.unwrap(), answer.text)).collect()
        }
        "notices" => {
            let kind = |notice: &Notice| {
                let news = format!("{:?}", notice.news);
                format!("{}:{}", notice.user.0, news.split([' ', '(']).next().unwrap())
            };
            ledger.notices().all().map(|queued| kind(&queued.notice)).collect()
        }
        "customers" => {
            let after = line.text("after").map(|_| UserId(line.number("after", 0).into()));
            let found = ledger.customers(after, line.number("limit", 100) as usize);
            found.iter().map(|account| account.id.0.to_string()).collect()
        }
        _ => return super::forgetting::run(bench, line),
    };
    parts.join(" ")
}

#[test]
fn the_table_of_moving_in() {
    let table = include_str!("../../../tests/tables/moving_in.txt");
    assert!(tables::run("moving_in.txt", table, Bench::new, run) > 50);
}

/// These lines cover all commands.
const MOVING_IN: [&str; 14] = [
    "import-guests user=1 count=3",
    "import-names user=1 count=2 texts=Ada,Max",
    "import-names user=1 texts=,Mary",
    "quiet user=1",
    "import-mail user=1 count=2",
    "quiet user=1 epoch=2 seat=3",
    "quiet user=1 epoch=3 void",
    "answer user=1 order=5 text=Eve",
    "register user=3 email=g1@b",
    "news",
    "review unneeded=1,2,3",
    "close user=2",
    "decide user=2",
    "finish user=2",
];

fn commands_of_imports() -> Vec<AccountCommand> {
    tables::commands(&MOVING_IN, super::identity::parse)
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(32))]

    #[test]
    fn random_imports_keep_the_invariants_and_replay_to_the_same_digest(
        steps in proptest::collection::vec(
            (0..MOVING_IN.len(), 0_u64..60, 0_u64..100_000_000_000),
            1..80,
        ),
        cut in 0_usize..80,
    ) {
        check_random(&commands_of_imports(), steps, cut, |command, _| command);
    }
}

#[test]
fn imports_and_their_deliveries_need_the_third_level() {
    for command in &commands_of_imports()[..7] {
        assert_eq!(AccountLedger::needed_level(command), FeatureLevel::THIRD, "{command:?}");
    }
}
