//! The feature level of a booking fee, and its way into the buyer's records.

use super::*;
use crate::command::Delivery;
use crate::feature_level::FeatureLevel;
use crate::model::orders::{BookingFee, IncludedFee, Order, OrderFee, TaxRate, Ticket};

const FEE: BookingFee = BookingFee { fixed: 400, share_bps: 0, tax: Some(TaxRate(190_000)) };

#[test]
fn terms_with_a_fee_need_the_third_level() {
    for (booking_fee, level) in [(None, FeatureLevel::SECOND), (Some(FEE), FeatureLevel::THIRD)] {
        let terms = SaleTerms { booking_fee, ..terms() };
        let create = SeatCommand::CreateEvent { event: EVENT, plan: PLAN, terms: terms.clone() };
        let correct = SeatCommand::SetTerms { event: EVENT, terms, start: Timestamp(9) };
        assert_eq!([&create, &correct].map(SeatLedger::needed_level), [level; 2]);
    }
}

#[test]
fn the_fee_of_an_order_is_in_its_digest_and_its_delivery() {
    let sale = populated().frozen(EVENT).unwrap();
    let plain = sale.orders().find(|order| order.is_confirmed() && order.total > 0).unwrap();
    let order =
        Order { tickets: [Ticket { price: 4400, ..plain.tickets[0] }; 2].into(), ..plain.clone() };
    let fee = Some(Arc::new(OrderFee { terms: FEE, is_of_bundle: false }));
    let with_fee = Order { fee, ..order.clone() };
    let digest = |order| crate::seats::hashes::order(EVENT, order);
    assert_ne!(digest(&with_fee), digest(&order));

    let delivery = sale.order_delivery(&with_fee);
    let Delivery::Order(record) = &delivery else { panic!("{delivery:?}") };
    assert_eq!(record.fee, Some(IncludedFee { amount: 800, tax: TaxRate(190_000) }));
    let digest = crate::seats::hashes::delivery;
    assert_ne!(digest(&delivery), digest(&sale.order_delivery(&order)));
}
