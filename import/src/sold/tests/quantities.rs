//! A row is as many tickets as it says.

use super::*;

const EACH: (Topic, &str, &str) = (Topic::PriceFor, "", "each");
const ALL: (Topic, &str, &str) = (Topic::PriceFor, "", "all");

#[test]
fn staff_say_whether_a_price_is_for_each_ticket_or_for_all() {
    let text = "Order ID,Ticket quantity,Ticket price\nA,3,20.00\nB,1,20.00";
    assert_eq!(answered(text, &[]).open(), [(Topic::Headings, "Ticket quantity")]);
    let counted = (Topic::Headings, "Ticket quantity", "quantity");
    assert_eq!(answered(text, &[counted]).open(), [(Topic::PriceFor, "")]);
    assert_eq!(answered(text, &[counted, EACH]).prices(), [2_000; 4]);
    assert_eq!(answered(text, &[counted, ALL]).prices(), [667, 667, 666, 2_000]);
}

#[test]
fn the_tickets_of_a_row_share_its_code_unless_it_has_one_for_each() {
    let found = answered("order;price;quantity;code\nA;0;3;k1\nB;0;2;k2, k3", &[]);
    let codes =
        found.tickets().into_iter().map(|one| (one.codes.first().copied(), one.shared_code));
    let [one, two, three] = ["k1", "k2", "k3"].map(|code| Some(CodeHash::of(code)));
    let expected = [(one, None), (None, one), (None, one), (two, None), (three, None)];
    assert_eq!((Vec::from_iter(codes), found.warns()), (expected.into(), vec![]));
}

#[test]
fn a_quantity_changes_no_position_of_another_row() {
    let text = "order,status,price,quantity\n\
        A,paid,0,2\nA,paid,0,1\nA,void,0,3\nA,pending,0,4\nA,paid,0,0";
    let SoldOrder { paid, unpaid, pending, .. } = &answered(text, &[]).orders[0];
    assert_eq!(Vec::from_iter(paid.iter().map(|ticket| ticket.position)), [1, 1_000_001, 2]);
    assert_eq!(
        (&positions(unpaid)[..3], unpaid.len(), pending.len()),
        (&[3, 1_000_003, 2_000_003][..], 8, 4)
    );
}

#[test]
fn staff_say_what_a_quantity_means_that_the_rows_of_an_order_repeat() {
    let text = "order,price,quantity\nA,10.01,2\nA,10.01,2\nB,5,1";
    assert_eq!(answered(text, &[EACH]).open(), [(Topic::QuantityFor, "")]);
    assert_eq!(answered(text, &[EACH, (Topic::QuantityFor, "", "row")]).tickets().len(), 5);
    let of_order = (Topic::QuantityFor, "", "order");
    assert_eq!(answered(text, &[EACH, of_order]).prices(), [1_001, 1_001, 500]);
    assert_eq!(answered(text, &[ALL, of_order]).prices(), [501, 500, 500]);
}

#[test]
fn several_columns_of_quantities_add_up() {
    let text = "order,price,Adults,Children\nA,0,2,1\nB,0,1,0";
    let mut said = vec![(Topic::Headings, "Adults", "quantity")];
    assert_eq!(answered(text, &said).open(), [(Topic::Headings, "Children")]);
    said.push((Topic::Headings, "Children", "quantity"));
    assert_eq!(answered(text, &said).tickets().len(), 4);
}

#[test]
fn a_row_with_seats_lists_as_many_as_its_quantity() {
    let found = orders("order;price;quantity;row;seat\nA;0;3;B;1-3\nB;0;2;B;7");
    assert_eq!(found.labels(&hall(&[])), ["Stalls-B-1", "Stalls-B-2", "Stalls-B-3"]);
    assert_eq!(found.skips(), [(3, Reason::NotOneTicket)]);
}

#[test]
fn the_seats_of_a_room_without_any_may_be_a_quantity() {
    let text = "order,price,area,Seats\nA,0,Floor,3";
    assert_eq!(answered(text, &[]).open(), [(Topic::Headings, "Seats")]);
    assert_eq!(answered(text, &[(Topic::Headings, "Seats", "quantity")]).tickets().len(), 3);
}

#[test]
fn a_total_is_no_ticket() {
    for total in ["Total:,,4,12", "Yhteensä,,,12"] {
        let text = format!("order,email,quantity,price\nA,a@b.org,1,5\nB,c@d.org,1,7\n{total}");
        let found = answered(&text, &[]);
        assert_eq!((found.admitted(), found.skips()), ("AB".into(), vec![(4, Reason::Total)]));
    }
}

#[test]
fn a_short_file_cannot_ask_for_millions_of_tickets() {
    let rows = String::from_iter((0..40).map(|order| format!("\n{order},0,3000")));
    let text = format!("order,price,quantity{rows}");
    let refused = import(text.as_bytes(), &club(), Choices::default()).unwrap_err();
    assert_eq!(refused.reason, Reason::TooManyPlaces);
}
