//! Runs `tests/tables/seat_rules.txt`, which the seat map runs too. The table describes its format.

use boxoffice_ledger::command::SaleTerms;
use boxoffice_ledger::model::plan::{LevelIndex, SeatIndex, SeatKind};
use boxoffice_ledger::outcome::{Rejection, SeatOutcome};

use super::check_shared;
use crate::house;
use crate::render::seat_name;
use crate::script::{Script, Words};

#[test]
fn the_ledger_follows_the_table_of_the_seat_map() {
    let table = include_str!("../../tables/seat_rules.txt");
    assert!(check_shared(table, || (), |(), line| run(line)) > 70);
}

fn run(line: &str) -> String {
    let (rows, request) = line.split_once(" | ").unwrap();
    let words = Words::of(request);
    let mut script = hall(rows, !words.has("no-orphan-rule"));
    let choice = words.plain[1..].join(" ").replace("no-orphan-rule", "");
    let choice = match words.plain[0] {
        "best" => format!("best={}", choice.replace("cheap", "max=3000")),
        _ => choice,
    };
    let reply = script.run(&format!("hold {choice} user=1 id=h1"));

    let sale = script.sale();
    let names = |seats: &[SeatIndex]| {
        Vec::from_iter(seats.iter().map(|&seat| seat_name(sale, seat))).join(" ")
    };
    match (words.plain[0], &script.outcome) {
        ("pick", SeatOutcome::Hold(_)) => "ok".into(),
        ("pick", SeatOutcome::Rejected(Rejection::Orphans { seats })) => {
            let (spaces, singles): (Vec<_>, Vec<_>) = seats.iter().partition(|&&seat| {
                sale.plan_index().parts(seat).unwrap().seat.kind == SeatKind::Accessible
            });
            let broken = [("companion", spaces), ("single", singles)]
                .into_iter()
                .filter(|(_, seats)| !seats.is_empty())
                .map(|(rule, seats)| format!("{rule} {}", names(&seats)));
            Vec::from_iter(broken).join(" ")
        }
        ("best", SeatOutcome::Hold(hold)) => names(&hold.seats),
        ("best", SeatOutcome::Rejected(Rejection::NoMatchingSeats)) => "none".into(),
        ("instead", SeatOutcome::Rejected(Rejection::SeatsUnavailable { alternatives, .. })) => {
            alternatives.first().map_or_else(|| "none".into(), |seats| names(seats))
        }
        _ => reply,
    }
}

/// An event on sale in these rows. Its taken seats are blocked.
fn hall(rows: &str, orphan_rule: bool) -> Script {
    let kinds = rows.to_lowercase().replace(['x', '2'], ".");
    let named = ('A'..).zip(kinds.split(' ')).map(|(name, row)| format!(" {name}={row}"));
    let mut plan = house::plan(&format!("S{}", String::from_iter(named)));

    let signs = rows.replace([' ', '_'], "");
    let seats = plan.sections[0].rows.iter_mut().flat_map(|row| &mut row.seats);
    for (seat, sign) in seats.zip(signs.chars()) {
        seat.level = LevelIndex(u16::from(sign == '2'));
    }

    let terms = SaleTerms { orphan_rule, ..house::terms() };
    let mut script = Script::new(house::on_sale(&plan, &terms));
    for (seat, _) in signs.match_indices(['x', 'A', 'C']) {
        assert_eq!(script.run(&format!("block #{seat}")), "blocked revoked=[]");
    }
    script
}
