//! What every visitor reads of a sale comes from counters, so it costs no more in a large venue.

use super::*;
use crate::cow::CowMap;
use crate::model::plan::LevelIndex;
use crate::seats::seat_records::Cells;

#[test]
fn public_figures_need_no_record_of_a_seat_hold_order_or_buyer() {
    let figures = |sale: &EventSale, now: Now| {
        let prices = [0, 1].map(|level| sale.price_view(LevelIndex(level)).unwrap());
        assert_eq!(prices[0].taken + prices[1].taken, sale.totals().taken());
        let sections = sale.section_counts().to_vec();
        let round = sale.sale_round(now);
        (prices, sale.summary(), sections, round, sale.ordinary_free(), sale.has_buyers())
    };
    for steps in 2..=BEFORE_MONEY {
        let ledger = ledger_after_steps(steps);
        let sale = ledger.event(EVENT).unwrap();
        let without_records = EventSale {
            cells: Cells::free(0),
            holds: CowMap::new(),
            orders: CowMap::new(),
            users: CowMap::new(),
            ..sale.clone()
        };
        assert_eq!(figures(&without_records, ledger.now()), figures(sale, ledger.now()));
    }
}
