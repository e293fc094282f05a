//! Tests of stored answers: a table of cases, random commands.

use super::identity::Bench;
use super::*;
use crate::ids::{HoldId, TicketId};
use crate::model::questions::{Answer, AnswersKey, Field, Occasion, QuestionId};

/// Parses the commands of this module; `None` for others.
pub fn parse(line: &Line<'_>, step: u64) -> Option<AccountCommand> {
    let key = || AnswersKey {
        user: UserId(line.number("user", 0).into()),
        event: EventId(900),
        occasion: match line.text("received") {
            Some(ticket) => Occasion::Transfer(TicketId(ticket.parse().unwrap())),
            None => Occasion::Checkout(HoldId(line.number("hold", 1).into())),
        },
    };
    let order = || line.text("order").map(|number| order_id(number.parse().unwrap()));
    Some(match line.verb {
        "answer" => {
            let question = QuestionId(line.number("question", 0) as u8);
            let answers = (0..line.number("tickets", 1) as u16).map(|ticket| Answer {
                field: Field { ticket: Some(ticket), question },
                text: line.repeated("text", ""),
            });
            let id = RequestId(line.number("r", 1000 + step).into());
            AccountCommand::SetAnswers {
                request: Request { id, fingerprint: 1 },
                set: AnswerSet {
                    key: key(),
                    order: order(),
                    answers: answers.collect(),
                    imported: None,
                },
            }
        }
        "keep-answers" => {
            AccountCommand::ReviewAnswers { ordered: vec![(key(), order()?)], unneeded: vec![] }
        }
        "drop-answers" => AccountCommand::ReviewAnswers { ordered: vec![], unneeded: vec![key()] },
        _ => return None,
    })
}

fn run(bench: &mut Bench, line: &Line<'_>) -> String {
    if line.verb != "answers" {
        return bench.run(line);
    }
    let ledger = restore(&bench.ledger);
    let all = ledger.answer_sets().flat_map(|set| &set.answers);
    Vec::from_iter(all.map(|answer| answer.text.as_str())).join(" ")
}

#[test]
fn the_table_of_answers() {
    let table = include_str!("../../../tests/tables/answers.txt");
    assert!(tables::run("answers.txt", table, Bench::new, run) > 30);
}

const ANSWERING: [&str; 15] = [
    "guest user=1",
    "answer user=1 text=Ada",
    "answer user=1 hold=2 text=Max tickets=2",
    "answer user=1 order=5 question=1 text=Fish",
    "keep-answers user=1 hold=2 order=6",
    "drop-answers user=1",
    "answer user=1",
    "answer user=2 text=Eve",
    "answer user=1 received=7 order=8 text=Ada",
    "answer user=1 received=7 order=8",
    "order user=1 id=5",
    "review unneeded=1,2",
    "close user=1",
    "decide user=1",
    "finish user=1",
];

fn commands_of_answers() -> Vec<AccountCommand> {
    tables::commands(&ANSWERING, super::identity::parse)
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(32))]

    #[test]
    fn random_answers_keep_the_invariants_and_replay_to_the_same_digest(
        steps in proptest::collection::vec(
            (0..ANSWERING.len(), 0_u64..60, 0_u64..100_000_000_000),
            1..80,
        ),
        cut in 0_usize..80,
    ) {
        check_random(&commands_of_answers(), steps, cut, super::audited::wrapped);
    }
}

#[test]
fn a_correction_by_staff_is_audited_once_and_without_its_text() {
    let commands = commands_of_answers();
    let correction = super::audited::wrapped(commands[3].clone(), 0);
    let ledger: AccountLedger = ledger_after(&[correction.clone(), correction]);
    let trail = format!("{:?}", ledger.audit().entries());
    assert!(trail.matches("AnswersChanged").count() == 1 && !trail.contains("Fish"), "{trail}");
}
