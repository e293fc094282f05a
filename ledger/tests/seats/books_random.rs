//! Over days of random sales, refunds, disputes and corrections, no past day and no receipt
//! changes, and all sums agree.

use std::cell::Cell;
use std::collections::BTreeMap;

use boxoffice_ledger::model::orders::{Takings, Tender};
use proptest::prelude::*;
use proptest::test_runner::TestRunner;

use crate::archive::archive_and_recall;
use crate::house::{self, START, event};
use crate::script::Script;

const DAY_S: u64 = 86_400;

/// The commands of one step. Orders with an even number are sold for cash.
fn lines(kind: u64, number: u64, pick: u64, step: usize) -> String {
    let hold = format!("hold Floor*3 user=1 id=h{number} promo=ONE");
    let order = format!("o{number}");
    match kind {
        0..=4 if number.is_multiple_of(2) => {
            format!("{hold} office=yes; sell h{number} cash user=1 to=2")
        }
        0..=4 => format!(
            "{hold}; pay h{number} user=1 attempt=p{number}; confirm {order} p{number} 2999"
        ),
        5 | 6 => format!("refund {order} {order}/{} staff=8 id=r{step}", pick % 3),
        7 => format!("refund {order} amount={} staff=9 id=r{step}", pick + 1),
        8 => format!("refund {order} {} id=r{step}", ["user=1", "staff=9"][pick as usize % 2]),
        9 | 10 => format!(
            "captured {order} p{number}; reported {order} x1:700:{}",
            ["Done", "Failed"][pick as usize % 2]
        ),
        11 | 12 => format!(
            "captured {order} p{number}; dispute {order} d1 {} amount=2999",
            ["Open", "Lost", "Won"][pick as usize % 3]
        ),
        13 => format!("nocapture {order} p{number}"),
        14 if pick < 200 => "cancel; refundnext".into(),
        _ => format!("correct tax={}", pick * 487),
    }
}

/// Returns how often the event was archived.
fn play(days: Vec<Vec<(u64, u64, u64)>>) -> u32 {
    let terms = crate::terms::changed(
        house::terms(),
        "prices=1000,1000 limit=0 keep=333+20 tax=88750".split(' '),
    );
    let mut script = Script::new(house::on_sale(&house::plan("S A=1 | Floor*60/1"), &terms));
    script.run("code ONE fixed=1");
    let mut closed = BTreeMap::new();
    let mut receipts = BTreeMap::new();
    let mut archived = 0;
    for (today, steps) in (0_u64..).zip(days) {
        script.run(&format!("pulse at={}s", today * DAY_S + 10));
        archived += u32::from(today > 0 && archive_and_recall(&mut script.ledger));
        let mut drawer = 0;
        for (step, (kind, number, pick)) in (100 * today as usize..).zip(steps) {
            let reply = lines(kind, number, pick, step)
                .split("; ")
                .fold(String::new(), |_, line| script.run(line));
            let amount = |name| {
                reply
                    .split_once(name)
                    .and_then(|(_, amount)| amount.parse::<i64>().ok())
                    .unwrap_or(0)
            };
            drawer +=
                if number.is_multiple_of(2) { amount("total=") - amount("refund=") } else { 0 };
        }
        let sale = script.ledger.event(event()).unwrap();
        let report = sale.report(|at| at.since(START).0 / 1000 / DAY_S);
        let tills = |day| {
            report
                .by_seller
                .iter()
                .filter(move |(key, _)| key.day == day)
                .map(|(key, takings)| (*key, *takings))
        };
        for day in 0..=today {
            let lines = (report.by_day.get(&day).copied(), tills(day).collect::<Vec<_>>());
            assert_eq!(closed.entry(day).or_insert_with(|| lines.clone()), &lines, "day {day}");
        }
        assert_eq!(tills(today).map(|(_, takings)| takings.net()).sum::<i64>(), drawer);
        let cash = report.by_tender.get(&Some(Tender::Cash)).map_or(0, Takings::net);
        assert_eq!(report.by_seller.values().map(Takings::net).sum::<i64>(), cash);
        // The export has one row with the takings of each order.
        let mut exported = Takings::default();
        for order in sale.orders().filter(|order| order.receipt.issued().is_some()) {
            let receipt = (
                order.receipt,
                order.total,
                order.tax,
                order.movements().take(3).collect::<Vec<_>>(),
            );
            assert_eq!(receipts.entry(order.id).or_insert_with(|| receipt.clone()), &receipt);
            exported += order.takings();
        }
        assert_eq!((exported, sale.revenue()), (report.total, report.total.net()));
    }
    if receipts.is_empty() { 0 } else { archived }
}

#[test]
fn the_past_never_changes_and_report_export_and_till_agree() {
    let days = prop::collection::vec(
        prop::collection::vec((0..16_u64, 1..7_u64, 0..500_u64), 0..16),
        3..7,
    );
    let config =
        ProptestConfig { cases: 48, failure_persistence: None, ..ProptestConfig::default() };
    let archived = Cell::new(0);
    let result = TestRunner::new(config).run(&days, |days| {
        archived.set(archived.get() + play(days));
        Ok(())
    });
    assert_eq!((result, archived.get() > 10), (Ok(()), true), "archived {archived:?} times");
}

#[test]
fn a_debt_holds_up_the_archive_until_it_is_written_off() {
    let mut script = Script::new(house::on_sale(&house::plan("S A=1"), &house::terms()));
    for line in
        ["hold A1 user=9 id=h1 office=yes", "sell h1 cash user=9 to=1", "cancel", "refundnext"]
    {
        script.run(line);
    }
    assert!(!archive_and_recall(&mut script.ledger));
    script.run("elsewhere o1 r1 unpaid");
    assert!(archive_and_recall(&mut script.ledger));
}
