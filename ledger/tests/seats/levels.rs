//! Optional fields that nodes must not send before the upgrade to level 2 is finalized.

use boxoffice_ledger::feature_level::FeatureLevel;
use boxoffice_ledger::machine::Machine;
use boxoffice_ledger::seats::SeatLedger;

use crate::house;
use crate::script::{Script, Words};

#[test]
fn links_expiries_and_the_dates_of_bundles_need_level_2() {
    let mut script = Script::new(house::on_sale(&house::plan("S A=2"), &house::terms()));
    let mut level = |line: &str| {
        let words = Words::of(line.trim_start_matches("audited "));
        SeatLedger::needed_level(&script.parse(line, &words))
    };
    let hold = "hold A1 user=1 id=h2 reservation=h1";
    for (first, second) in [
        (&*format!("{hold} office=yes"), hold),
        ("reserve h1 user=9 name=Ada", "reserve h1 user=9 name=Ada expires=9s"),
        ("pulse", "expire"),
        ("refund o1 staff=9", "refund o1 staff=9 dates=1"),
        ("offer o1/0 user=1 to=b@x", "offer o1/0 user=1 to=b@x all=quiet"),
        ("reissue o1/0 user=1", "audited reissue o1/0 user=1"),
    ] {
        assert_eq!(level(first), FeatureLevel::FIRST, "{first}");
        assert!(level(second) > FeatureLevel::FIRST, "{second}");
    }
}
