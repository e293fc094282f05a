//! An order converges to the provider's refunds, however late, often or out of order they are
//! reported.

use boxoffice_ledger::model::orders::Order;
use proptest::prelude::*;

use crate::house;
use crate::script::{Script, order_id};

/// Three tickets of 5,000.
const TOTAL: u64 = 15_000;

/// A refund at the provider: its name, amount and state.
type Made = (String, u64, &'static str);

fn order(script: &Script) -> Order {
    script.ledger.order(house::event(), order_id("o1")).unwrap().order
}

fn paid(at_provider: &[Made]) -> u64 {
    at_provider.iter().filter(|made| made.2 != "Failed").map(|made| made.1).sum()
}

/// The command that reports these refunds, as a node writes it.
fn report(at_provider: &[Made]) -> String {
    let mut all = at_provider.to_vec();
    all.sort_by_key(|made| made.2 != "Failed");
    all.iter().fold("reported o1".to_owned(), |line, (name, amount, state)| {
        format!("{line} {name}:{amount}:{state}")
    })
}

/// Sends the first unsent refund, as the payment worker does. The response is not recorded.
fn send(script: &mut Script, at_provider: &mut Vec<Made>) {
    script.run(&report(at_provider));
    let Some(open) = script.ledger.open_refunds(1).pop() else { return };
    assert!(paid(at_provider) + open.refund.amount <= TOTAL, "the provider would refuse {open:?}");
    at_provider.push((crate::render::refund_name(open.refund.id), open.refund.amount, "Requested"));
}

proptest! {
    #[test]
    fn the_order_ends_with_the_providers_amounts(
        steps in prop::collection::vec((0_u8..8, 0_usize..60), 1..30),
    ) {
        let mut script = Script::new(house::on_sale(&house::plan("S A=4"), &house::terms()));
        for line in
            ["hold A1 A2 A3 user=1 id=h1", "pay h1 user=1", "confirm o1 p1 15000", "captured o1 p1"]
        {
            script.run(line);
        }
        let mut at_provider = Vec::<Made>::new();
        let mut reports = vec![report(&[])];
        for (number, (kind, pick)) in steps.into_iter().enumerate() {
            let left = TOTAL - paid(&at_provider);
            let count = at_provider.len();
            match kind {
                0 => drop(script.run(&format!("refund o1 o1/{} staff=9 id=r{number}", pick % 3))),
                1 => drop(script.run(&format!(
                    "refund o1 amount={} staff=9 id=r{number}",
                    order(&script).owed().max(700)
                ))),
                2 => send(&mut script, &mut at_provider),
                3 if left > 0 => at_provider.push((
                    format!("x{number}"),
                    left.min(2500 * (1 + pick as u64 % 6)),
                    "Requested",
                )),
                4 if count > 0 && at_provider[pick % count].2 == "Requested" => {
                    at_provider[pick % count].2 = "Done"
                }
                5 if count > 0 => at_provider[pick % count].2 = "Failed",
                _ => prop_assert!(script.run(&reports[pick % reports.len()]).ends_with("done")),
            }
            reports.push(report(&at_provider));
        }
        while !script.ledger.open_refunds(1).is_empty() {
            send(&mut script, &mut at_provider);
        }
        script.run(&report(&at_provider));
        let order = order(&script);
        prop_assert_eq!(order.refunded, paid(&at_provider));
        let has_foreign =
            at_provider.iter().any(|made| made.0.starts_with('x') && made.2 != "Failed");
        prop_assert!(
            !(order.refunded == TOTAL && has_foreign && order.has_valid_ticket()),
            "{:?}",
            order
        );
        let names: std::collections::BTreeSet<&String> =
            at_provider.iter().map(|made| &made.0).collect();
        prop_assert_eq!(names.len(), at_provider.len(), "a refund was sent twice");
    }
}
