//! Books and histories that must fail, and some that must pass.

use std::collections::BTreeSet;

use serde_json::json;

use super::*;
use crate::provider::Refund;

/// Correct books after a ticket was bought for the first price, and exchanged for each further
/// one. The order `o0` has the ticket `t0` for the date `e0`, and so on.
fn exchanged(prices: &[u64]) -> Books {
    let mut books = Books::default();
    let mut total = 0;
    for (number, &price) in prices.iter().enumerate() {
        let [id, event, ticket] = ["o", "e", "t"].map(|kind| format!("{kind}{number}"));
        let mut order = json!({"id": id, "event": event, "tickets": [ticket]});
        if let Some(old) = number.checked_sub(1) {
            order["replaces"] = json!({"tickets": [format!("t{old}")], "state": "done"});
            refund(&mut books, old, total - FEE);
        }
        total = price.max(total);
        order["total"] = json!({"amount": total});
        books.orders.push(order);
        books.tickets.push(json!({"id": ticket, "state": "issued"}));
        books.intents.push(Intent { order: id, captured: total, ..Intent::default() });
        books.prices.insert(event, price);
    }
    books
}

fn refund(books: &mut Books, order: usize, amount: u64) {
    let refund = Refund { amount, status: "succeeded".into(), ..Refund::default() };
    books.intents[order].refunds.push(refund);
    books.tickets[order]["state"] = "void".into();
}

/// An exchange of a ticket of 100 for a seat of 30, with a change.
fn cheaper(change: impl FnOnce(&mut Books)) -> Books {
    let mut books = exchanged(&[10_000, 3_000]);
    change(&mut books);
    books
}

fn op(f: &str, path: &str) -> Op {
    Op {
        index: 0,
        process: 0,
        f: f.into(),
        asked: json!({"path": path}),
        from: 0,
        to: 0,
        end: Kind::Ok,
        got: Value::Null,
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
fn the_whole_worth_moves_to_the_new_ticket() {
    assert_finds(&exchanged(&[4_000, 5_500]), &[], &[]);
    assert_finds(&exchanged(&[10_000, 3_000]), &[], &[]);
    for total in [3_000_u64, 10_001] {
        let books = cheaper(|books| {
            books.orders[1]["total"]["amount"] = total.into();
            books.intents[1].captured = total;
        });
        assert_finds(&books, &[], &["wrong_exchange_total"]);
        assert!(is_settled(&check(&books, &[])));
    }
    for amount in [2_800, 10_000] {
        let books = cheaper(|books| books.intents[0].refunds[0].amount = amount);
        assert_finds(&books, &[], &["money_is_not_the_order"]);
        assert!(!is_settled(&check(&books, &[])));
    }
}

#[test]
fn a_cancelled_date_returns_the_worth_that_moved_to_it() {
    let cancel = [op("cancel", "/event/e1/cancel")];
    assert_finds(&cheaper(|books| refund(books, 1, 10_000)), &cancel, &[]);
    assert_finds(&cheaper(|books| refund(books, 1, 3_000)), &cancel, &["money_is_not_the_order"]);
}

#[test]
fn the_old_ticket_is_refunded_once_and_only_for_a_paid_one() {
    let twice = cheaper(|books| refund(books, 0, FEE));
    assert_finds(&twice, &[], &["money_is_not_the_order", "refunded_twice"]);
    let unpaid = cheaper(|books| books.intents[1].captured = 0);
    assert_finds(&unpaid, &[], &["exchanged_without_payment", "money_is_not_the_order"]);
    let valid = cheaper(|books| books.tickets[0]["state"] = "issued".into());
    assert_finds(&valid, &[], &["ticket_without_money"]);
    let offer = [op("offer", "/user/ticket/t0/transfer")];
    assert_finds(&cheaper(|_| ()), &offer, &["exchanged_and_given_away"]);

    let kept = |state: &str| {
        cheaper(|books| {
            books.orders[1]["replaces"]["state"] = state.into();
            books.tickets[0]["state"] = "issued".into();
            books.intents[0].refunds.clear();
        })
    };
    assert_finds(&kept("pending"), &[], &["exchange_never_ended"]);
    assert_finds(&kept("refused"), &[], &["refused_without_reason"]);
    assert_finds(&kept("refused"), &offer, &[]);
}

#[test]
fn a_fourth_exchange_in_a_row_is_found() {
    assert_finds(&exchanged(&[4_000; 4]), &[], &[]);
    assert_finds(&exchanged(&[4_000; 5]), &[], &["exchanged_too_often"]);
}

#[test]
fn an_exchange_beyond_the_limit_is_found() {
    let books = exchanged(&[4_000]);
    let hold = || op(HOLD_OVER_LIMIT, "/event/e0/hold");
    assert_finds(&books, &[Op { end: Kind::Fail, ..hold() }], &[]);
    assert_finds(&books, &[hold()], &["limit_exceeded"]);
}
