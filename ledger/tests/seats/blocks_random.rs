//! Whatever the box office does with a blocked seat, it stays off public sale until it is
//! unblocked, and no other seat stays off sale.

use boxoffice_ledger::machine::Machine;
use proptest::prelude::*;

use crate::house::{self, event, through_snapshot};
use crate::script::Script;

const SEATS: usize = 3;

proptest! {
    #![proptest_config(ProptestConfig {
        cases: 48,
        failure_persistence: None,
        ..ProptestConfig::default()
    })]

    #[test]
    fn only_the_organiser_changes_a_block(
        steps in prop::collection::vec((0..12, 0..SEATS), 1..90),
    ) {
        let mut script = Script::new(house::on_sale(&house::plan("S A=3"), &house::terms()));
        let mut is_blocked = [false; SEATS];
        let mut holds = [0; SEATS];
        let mut reservations = [0; SEATS];
        for (step, (kind, at)) in (1..).zip(steps) {
            let seat = format!("A{}", at + 1);
            let hold = holds[at];
            let new_hold = format!("hold {seat} user=9 id=h{step} office=yes");
            let reply = script.run(&match kind {
                0 | 1 => format!("block {seat}"),
                2 => format!("unblock {seat}"),
                3 | 4 => new_hold,
                5 => format!("{new_hold} reservation=h{}", reservations[at]),
                6 => format!("reserve h{hold} user=9 name=Ada"),
                7 => format!("unreserve h{} {seat}", reservations[at]),
                8 => format!("sell h{hold} cash user=9 to=1"),
                9 => format!("refund o{hold} staff=9 id=r{step}"),
                10 => format!("release h{hold} user=9"),
                _ => format!("pulse at={}s", step * 1000),
            });
            match kind {
                _ if reply.starts_with("refused") => {}
                0..=2 => is_blocked[at] = kind < 2,
                3..=5 => holds[at] = step,
                6 => reservations[at] = hold,
                _ => {}
            }

            prop_assert_eq!(script.ledger.check_invariants(), Ok(()));
            script.ledger = through_snapshot(&script.ledger);
            let row = script.run("row A");
            let sale = script.ledger.event(event()).unwrap();
            let reserved: Vec<_> = sale.reservations().flat_map(|one| one.seats()).collect();
            for (at, state) in row.char_indices().filter(|(_, state)| ".b".contains(*state)) {
                let is_reserved = reserved.iter().any(|seat| seat.0 as usize == at);
                prop_assert_eq!(state == 'b', is_blocked[at] || is_reserved, "seat {}", at);
            }
        }
    }
}
