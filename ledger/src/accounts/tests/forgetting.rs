//! Tests of how idle guests are forgotten: a table of cases, random commands.

use super::identity::Bench;
use super::*;

/// Parses the commands of this module; `None` for others.
pub fn parse(line: &Line<'_>) -> Option<AccountCommand> {
    let users = |key| {
        let ids = line.text(key).into_iter().flat_map(|ids| ids.split(','));
        ids.map(|id| UserId(id.parse().unwrap())).collect()
    };
    match line.verb {
        "upgrade" => Some(AccountCommand::Raise(FeatureLevel(line.number("level", 2) as u32))),
        "review" => Some(AccountCommand::Forget {
            due_at: Steady(line.number("due_s", u64::MAX).saturating_mul(1_000_000)),
            unneeded: users("unneeded"),
            needed: users("needed"),
        }),
        _ => None,
    }
}

pub(super) fn run(bench: &mut Bench, line: &Line<'_>) -> String {
    let ledger = restore(&bench.ledger);
    let now = Steady(bench.at);
    let all = ledger.accounts.sorted().into_iter().map(|(_, account)| &**account);
    let found: Vec<&Account> = match line.verb {
        "all" => all.collect(),
        "dormant" => all.filter(|account| ledger.is_dormant(account, now)).collect(),
        "due" => ledger.due_reviews(now).collect(),
        _ => return bench.run(line),
    };
    found.iter().map(|account| account.id.0.to_string()).collect::<Vec<_>>().join(" ")
}

#[test]
fn the_table_of_forgetting() {
    let table = include_str!("../../../tests/tables/forgetting.txt");
    assert!(tables::run("forgetting.txt", table, Bench::new, run) > 55);
}

/// These lines cover all commands.
const FORGETTING: [&str; 14] = [
    "guest user=1",
    "open user=1 session=5 token=a",
    "register user=2 email=a@b",
    "review unneeded=1,2,3",
    "review needed=1,2 unneeded=2,3",
    "guest user=3",
    "order user=3 id=5",
    "key user=2 key=50",
    "revoke user=2 key=50 actor=2",
    "own user=2 email=a@b",
    "close user=1",
    "reopen user=1",
    "decide user=1",
    "finish user=1",
];

fn commands_of_forgetting() -> Vec<AccountCommand> {
    tables::commands(&FORGETTING, super::identity::parse)
}

#[test]
fn wall_time_forgets_nobody_and_steady_time_leaves_no_trace() {
    let commands = commands_of_forgetting();
    let review = &commands[3];
    let year = Timestamp(365 * 86_400_000_000);
    let mut ledger: AccountLedger = ledger_after(&commands[..2]);
    ledger.apply(Now { at: year, clock: year, ..ledger.now() }, review, &mut vec![]);
    assert_eq!(ledger.user_count(), 1);

    let mut empty: AccountLedger = ledger_after(&[]);
    empty.apply(year, review, &mut vec![]);
    ledger.apply(year, review, &mut vec![]);
    assert_eq!(frames(&ledger), frames(&empty));
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(32))]

    #[test]
    fn random_reviews_keep_the_invariants_and_replay_to_the_same_digest(
        steps in proptest::collection::vec(
            (0..FORGETTING.len(), 0_u64..60, 0_u64..400_000_000_000),
            1..60,
        ),
        cut in 0_usize..60,
    ) {
        check_random(&commands_of_forgetting(), steps, cut, |command, _| command);
    }
}

#[test]
fn reviews_survive_encoding() {
    let commands = &commands_of_forgetting()[..6];
    check_round_trips::<AccountLedger>("forgetting", commands, &[], &ledger_after(commands));
}
