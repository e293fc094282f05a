//! Books and histories that must fail, and some that must pass.

use serde_json::json;

use super::*;
use crate::history::Kind;
use crate::provider::Refund;

/// Correct books: the dates `d0` to `d2` have lent two of their three seats, and the order `o1`
/// has bought the bundle for seat 0, for 100 euros. Only `d1` is on another shard.
fn sold() -> Books {
    let date = |number: usize| Sale {
        event: format!("d{number}"),
        shard: number % 2,
        tickets: vec![json!({
            "id": format!("at-d{number}/0"),
            "order": format!("at-d{number}"),
            "state": "issued",
            "seat": {"index": 0},
            "bundle": {"order": "o1"},
        })],
        seats: vec![SOLD, NOT_FOR_SALE, FREE],
        ..Sale::default()
    };
    let mut bundle =
        Sale { event: "season".into(), seats: vec![FREE, FREE, NOT_FOR_SALE], ..Sale::default() };
    let intents = vec![sell(&mut bundle, "o1", 0)];
    let dates = (0..3).map(date).collect();
    let season = Season { bundle, dates, weights: vec![4_000; 3], is_ended: false };
    Books { seasons: vec![season], intents }
}

fn sell(sale: &mut Sale, order: &str, seat: usize) -> Intent {
    sale.orders.push(json!({"id": order, "refunds": []}));
    sale.tickets.push(json!({
        "id": format!("{order}/0"),
        "order": order,
        "state": "issued",
        "seat": {"index": seat},
        "price": {"amount": 10_000},
    }));
    sale.seats[seat] = SOLD;
    Intent { order: order.into(), captured: 10_000, ..Intent::default() }
}

/// Sells a seat of `d1` as the order `o2`.
fn with_single(mut books: Books, seat: usize) -> Books {
    books.intents.push(sell(&mut books.seasons[0].dates[1], "o2", seat));
    books
}

fn with_refund(mut books: Books, amount: u64) -> Books {
    books.intents[0].refunds.push(Refund { amount, ..Refund::default() });
    books
}

fn changed(mut books: Books, change: impl FnOnce(&mut Season)) -> Books {
    change(&mut books.seasons[0]);
    books
}

/// Correct books after `o1` was refunded, and the loans have ended.
fn returned() -> Books {
    changed(with_refund(sold(), 10_000), |season| {
        season.is_ended = true;
        season.bundle.tickets[0]["state"] = "void".into();
        for date in &mut season.dates {
            date.tickets[0]["state"] = "void".into();
            date.seats.fill(FREE);
        }
    })
}

/// `o1` has got this amount back for a date. The date's ticket is void, and its seat still lent.
fn with_return(books: Books, date: usize, amount: u64) -> Books {
    changed(with_refund(books, amount), |season| {
        let refund = json!({"parts": [{"ticket": "o1/0", "dates": [format!("d{date}")]}]});
        season.bundle.orders[0]["refunds"].as_array_mut().expect("a list").push(refund);
        season.dates[date].tickets[0]["state"] = "void".into();
        season.dates[date].seats[0] = NOT_FOR_SALE;
    })
}

/// The subscriber has another seat on `d1`. The old one is still lent.
fn moved_to(seat: usize) -> Books {
    changed(sold(), |season| {
        season.dates[1].tickets[0]["seat"]["index"] = seat.into();
        season.dates[1].seats[0] = NOT_FOR_SALE;
        season.dates[1].seats[seat] = SOLD;
    })
}

fn with_body(mut op: Op, body: Value) -> Op {
    op.asked["body"] = body;
    op
}

/// A successful operation on an order or an event, from `at` to `at + 1`.
fn op(f: &str, id: &str, at: u64) -> Op {
    Op {
        index: at,
        process: 0,
        f: f.into(),
        asked: json!({"path": id}),
        from: at,
        to: at + 1,
        end: Kind::Ok,
        got: if f == "confirm" { json!({"object": "order", "id": id}) } else { Value::Null },
        position: None,
        error: None,
    }
}

#[track_caller]
fn assert_finds(books: &Books, ops: &[Op], expected: &[&str]) {
    let anomalies = check(books, ops).anomalies;
    let names: BTreeSet<&str> = anomalies.iter().map(|anomaly| anomaly.name.as_str()).collect();
    assert_eq!(Vec::from_iter(names), expected, "{anomalies:#?}");
}

#[test]
fn a_valid_bundle_has_one_ticket_for_its_seat_on_each_date() {
    assert_finds(&sold(), &[op("confirm", "o1", 0)], &[]);
    let at_date = |change: fn(&mut Sale)| changed(sold(), |season| change(&mut season.dates[2]));
    let missing = at_date(|date| {
        date.tickets.clear();
        date.seats[0] = NOT_FOR_SALE;
    });
    assert_finds(&missing, &[], &["not_one_ticket_per_date"]);
    let twice = at_date(|date| date.tickets.extend_from_within(..));
    assert_finds(&twice, &[], &["not_one_ticket_per_date", "two_valid_tickets"]);
}

#[test]
fn a_subscriber_has_another_seat_only_after_a_move() {
    let move_to = |seat: usize| with_body(op("move", "at-d1", 3), json!({"seats": [seat]}));
    assert_finds(&moved_to(2), &[move_to(2)], &[]);
    assert_finds(&moved_to(2), &[Op { end: Kind::Fail, ..move_to(2) }], &["moved_without_reason"]);
    assert_finds(&sold(), &[Op { end: Kind::Info, ..move_to(2) }], &[]);
    assert_finds(&sold(), &[move_to(2)], &["lost_move"]);
    assert_finds(&moved_to(1), &[move_to(1)], &["lent_seat_taken"]);
    let old_is_free = changed(moved_to(2), |season| season.dates[1].seats[0] = FREE);
    assert_finds(&old_is_free, &[move_to(2)], &["lent_seat_on_sale"]);

    // A void must free the seat that the ticket has now.
    let refunded = changed(with_return(moved_to(2), 1, 3_333), |one| one.dates[1].seats[2] = FREE);
    assert_finds(&refunded, &[move_to(2), op("refund", "at-d1", 5)], &[]);
    let stranded = changed(refunded, |season| season.dates[1].seats[2] = SOLD);
    assert_finds(&stranded, &[move_to(2), op("refund", "at-d1", 5)], &["seat_is_not_its_tickets"]);

    let resold = with_single(with_return(moved_to(2), 1, 3_333), 2);
    let refunded_at = |at| [move_to(2), op("refund", "at-d1", at), op("confirm", "o2", 6)];
    assert_finds(&resold, &refunded_at(5), &[]);
    assert_finds(&resold, &refunded_at(8), &["seat_sold_twice"]);
}

#[test]
fn a_return_ends_its_dates_once_and_pays_their_parts() {
    let of = |date: &str| with_body(op("refund", "o1", 0), json!({"dates": [date]}));
    let second = || with_return(sold(), 1, 3_333);
    assert_finds(&second(), &[of("d1")], &[]);
    assert_finds(&second(), &[op("refund", "at-d1", 0)], &[]);
    assert_finds(&second(), &[of("d2")], &["lost_refund", "ticket_void_without_reason"]);
    assert_finds(&sold(), &[op("refund", "at-d1", 0)], &["lost_refund"]);
    assert_finds(&with_return(second(), 1, 0), &[of("d1")], &["part_returned_twice"]);
    let still_valid = changed(second(), |season| {
        season.dates[1].tickets[0]["state"] = "issued".into();
        season.dates[1].seats[0] = SOLD;
    });
    assert_finds(&still_valid, &[of("d1")], &["ticket_without_bundle"]);

    let weighted = |books| changed(books, |season| season.weights = vec![1_000, 4_000, 0]);
    assert_finds(&weighted(with_return(sold(), 1, 8_000)), &[of("d1")], &[]);
    assert_finds(&weighted(second()), &[of("d1")], &["money_is_not_the_order"]);

    let all = with_return(with_return(second(), 0, 3_333), 2, 3_334);
    assert_finds(&all, &[op("refund", "o1", 0)], &["ticket_without_parts"]);
}

#[test]
fn a_seat_that_was_given_back_is_on_sale_at_every_date_and_not_in_the_bundle() {
    let ops = [with_body(op("give_back", "season", 0), json!({"seats": [1]}))];
    let given_to = |dates: usize| {
        changed(sold(), |season| {
            season.bundle.seats[1] = NOT_FOR_SALE;
            season.dates[..dates].iter_mut().for_each(|date| date.seats[1] = FREE);
        })
    };
    assert_finds(&with_single(given_to(3), 1), &ops, &[]);
    assert_finds(&given_to(2), &ops, &["seat_not_returned"]);
    assert_finds(&sold(), &ops, &["lost_give_back"]);
    assert_finds(&with_single(sold(), 1), &[], &["lent_seat_taken"]);
}

#[test]
fn a_void_bundle_has_no_ticket() {
    let ops = [op("refund", "o1", 0)];
    assert_finds(&returned(), &ops, &[]);
    let books = changed(returned(), |season| {
        season.dates[0].tickets[0]["state"] = "issued".into();
        season.dates[0].seats[0] = SOLD;
    });
    assert_finds(&books, &ops, &["ticket_without_bundle"]);
}

#[test]
fn a_seat_never_has_two_buyers() {
    assert_finds(&with_single(sold(), 2), &[], &[]);
    assert_finds(&with_single(sold(), 0), &[], &["two_valid_tickets"]);

    let resold = with_single(returned(), 0);
    let refunded_at = |at| [op("confirm", "o1", 0), op("refund", "o1", at), op("confirm", "o2", 5)];
    assert_finds(&resold, &refunded_at(5), &[]);
    assert_finds(&resold, &refunded_at(7), &["seat_sold_twice"]);
}

#[test]
fn seats_are_lent_only_while_the_bundle_can_sell_them() {
    let with_state = |seat: usize, state| changed(sold(), |one| one.dates[0].seats[seat] = state);
    assert_finds(&with_state(0, FREE), &[], &["seat_is_not_its_tickets"]);
    assert_finds(&with_state(1, FREE), &[], &["lent_seat_on_sale"]);
    assert_finds(&with_state(2, NOT_FOR_SALE), &[], &["seat_not_returned"]);
    assert_finds(&changed(sold(), |season| season.is_ended = true), &[], &["seat_not_returned"]);
}

#[test]
fn a_cancelled_date_refunds_its_share_once() {
    let cancelled = |date: usize, refunded, state: &str| {
        changed(with_return(sold(), date, refunded), |season| {
            season.dates[date].is_cancelled = true;
            season.dates[date].tickets[0]["state"] = state.into();
        })
    };
    assert_finds(&cancelled(0, 3_333, "void"), &[], &[]);
    assert_finds(&cancelled(2, 3_334, "void"), &[], &[]);
    for wrong in [0, 3_334, 6_666] {
        assert_finds(&cancelled(0, wrong, "void"), &[], &["money_is_not_the_order"]);
    }
    assert_finds(&cancelled(0, 3_333, "issued"), &[], &["ticket_for_cancelled_date"]);
}

#[test]
fn the_payment_of_a_lost_order_is_returned() {
    let mut books = sold();
    books.seasons.clear();
    assert_finds(&books, &[], &["money_without_order"]);
    assert_finds(&with_refund(books, 10_000), &[], &[]);
}

#[test]
fn the_books_have_exactly_what_was_acknowledged() {
    assert_finds(&sold(), &[op("confirm", "o2", 0)], &["lost_purchase"]);
    assert_finds(&sold(), &[op("refund", "o1", 0)], &["lost_refund"]);
    assert_finds(&sold(), &[op("cancel", "d1", 0)], &["lost_cancellation"]);

    let refused = Op { end: Kind::Fail, ..op("refund", "o1", 0) };
    let of_another = with_body(op("refund", "o1", 0), json!({"tickets": ["o1/1"]}));
    assert_finds(&returned(), &[refused, of_another], &["ticket_void_without_reason"]);
}

#[test]
fn only_steps_between_shards_count() {
    let counts = |books: &Books| {
        let counts = check_books(books).counts;
        ["tickets issued", "tickets voided", "returned seats sold"]
            .map(|what| counts[&format!("{what} on another shard")])
    };
    assert_eq!(counts(&with_single(sold(), 2)), [1, 0, 0]);
    assert_eq!(counts(&with_single(returned(), 1)), [1, 1, 1]);
}
