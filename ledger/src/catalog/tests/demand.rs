//! Views, sales and postponed events: replay and snapshots.

use alloc::vec;
use alloc::vec::Vec;

use proptest::prelude::*;

use super::{command, commands, full};
use crate::catalog::CatalogLedger;
use crate::command::CatalogCommand;
use crate::ids::EventId;
use crate::machine::Machine;
use crate::model::visitors::Visitors;
use crate::testing::checks::{check_replay, check_round_trips};
use crate::testing::tables;
use crate::time::Timestamp;

const LINES: [&str; 7] = [
    "views id=1 count=3",
    "views id=2 count=256",
    "views id=77",
    "summary id=1 available=6 sold=1",
    "summary id=2 available=6 sold=4",
    "summary id=1 available=7 sold=0",
    "event id=1 v=2 performers=1 starts=9 before=5 status=published",
];

fn more() -> Vec<CatalogCommand> {
    tables::commands(&LINES, |line, step| command(line, 100 + step))
}

fn populated() -> CatalogLedger {
    let mut ledger = full();
    for (step, command) in more().iter().enumerate() {
        ledger.apply(Timestamp(1_790_000_000_000_000 + step as u64), command, &mut vec![]);
    }
    ledger
}

#[test]
fn views_and_postponed_events_survive_encoding() {
    check_round_trips("demand", &more(), &[], &populated());
}

#[test]
fn a_visitor_counts_again_on_the_next_day() {
    let mut ledger = full();
    let views = &more()[0];
    let hour = |hour: u64| Timestamp((20_000 * 24 + hour) * 3_600_000_000);
    let [morning, evening, next_day] = [1, 23, 25].map(|at| {
        ledger.apply(hour(at), views, &mut vec![]);
        ledger.demand(EventId(1))
    });
    assert_eq!((evening, next_day), (morning, morning.plus(3, hour(25))));
    assert_eq!(ledger.visitors(EventId(1), hour(26)).map(Visitors::count), Some(3));
    assert_eq!(ledger.visitors(EventId(1), hour(49)), None);
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(64))]

    #[test]
    fn demand_replays_and_restores_to_the_same_digest(
        steps in proptest::collection::vec((0_usize..21, 0_u64..400_000_000_000), 1..80),
        cut in 0_usize..80,
    ) {
        let all = [commands(), more()].concat();
        check_replay(steps, cut, |_: &CatalogLedger, _, (choice, later)| {
            (later, all[choice].clone())
        });
    }
}
