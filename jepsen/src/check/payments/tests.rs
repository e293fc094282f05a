//! Books and histories that must fail, and some that must pass.

use serde_json::{Value, json};

use super::*;
use crate::history::Kind;

/// The order `o` with the tickets `t0` and `t1`. Each step changes both sides as a correct cluster
/// would.
#[derive(Clone)]
struct Sale {
    books: Books,
    ops: Vec<Op>,
}

impl Sale {
    fn new() -> Self {
        let order = json!({
            "id": "o",
            "hold": "h",
            "state": "confirmed",
            "payment": "captured",
            "total": {"amount": 2 * PRICE},
            "refunds": [],
        });
        let ticket = |id: &str| Ticket {
            id: id.into(),
            order: "o".into(),
            is_valid: true,
            ..Ticket::default()
        };
        let intent = Intent {
            order: "o".into(),
            status: "succeeded".into(),
            captured: 2 * PRICE,
            ..Intent::default()
        };
        let books = Books {
            orders: vec![order],
            tickets: vec![ticket("t0"), ticket("t1")],
            intents: vec![intent],
        };
        Self { books, ops: Vec::new() }.op("confirm", json!({"hold": "h"}), json!({"order": "o"}))
    }

    fn op(mut self, f: &str, asked: Value, got: Value) -> Self {
        let now = self.ops.len() as u64;
        self.ops.push(Op {
            index: 0,
            process: 0,
            f: f.into(),
            asked,
            from: now,
            to: now,
            end: Kind::Ok,
            got,
            position: None,
            error: None,
        });
        self
    }

    fn with(mut self, change: impl FnOnce(&mut Value, &mut Intent)) -> Self {
        change(&mut self.books.orders[0], &mut self.books.intents[0]);
        self
    }

    fn void(mut self, tickets: &[usize]) -> Self {
        for &ticket in tickets {
            self.books.tickets[ticket].is_valid = false;
            self.books.tickets[ticket].is_revoked = true;
        }
        self
    }

    /// A refund on both sides, 10 ms after the previous one. Without `id` it was made at the
    /// provider.
    fn paid(self, id: Option<&str>, amount: u64) -> Self {
        self.with(|order, intent| {
            let provider_id = format!("re_{}", intent.refunds.len());
            let created_ms = 10 * intent.refunds.len() as u64;
            order["refunds"].as_array_mut().unwrap().push(
                json!({"provider_id": provider_id, "amount": {"amount": amount}, "state": "done"}),
            );
            let refund = id.map(str::to_owned);
            let status = "succeeded".into();
            intent.refunds.push(Refund {
                id: provider_id,
                refund,
                amount,
                status,
                created_ms,
                ..Refund::default()
            });
            order["refunded"] = json!({"amount": intent.refunded()});
        })
    }

    /// The buyer returns `t0`.
    fn returned(self) -> Self {
        self.op("refund", json!({"order": "o", "tickets": ["t0"]}), json!({"refund": "r"}))
            .paid(Some("r"), PRICE)
            .void(&[0])
    }

    /// Staff grant goodwill, which waits until they refund it at the provider.
    fn settled(self) -> Self {
        self.op("refund", json!({"order": "o", "goodwill": PRICE}), json!({"refund": "g"}))
            .paid(None, PRICE)
            .with(|order, intent| order["refunds"][intent.refunds.len() - 1]["id"] = "g".into())
    }

    fn retried(self, id: &str) -> Self {
        self.op("refund", json!({"order": "o", "retry": PRICE}), json!({"refund": id}))
            .paid(Some(id), PRICE)
            .owed(0)
    }

    /// The first refund fails at this time, at the provider only.
    fn failed_there(self, at_ms: u64) -> Self {
        self.with(|_, intent| {
            intent.refunds[0].status = "failed".into();
            intent.refunds[0].failed_ms = Some(at_ms);
        })
    }

    fn failed(self, at_ms: u64) -> Self {
        self.failed_there(at_ms).with(|order, intent| {
            order["refunds"][0]["state"] = "failed".into();
            order["refunded"] = json!({"amount": intent.refunded()});
        })
    }

    fn owed(self, amount: u64) -> Self {
        self.with(|order, _| order["owed"] = json!({"amount": amount}))
    }

    fn disputed(self, status: &str, state: &str) -> Self {
        self.with(|order, intent| {
            intent.dispute = Some(status.into());
            order["disputes"] = json!([{"state": state}]);
            if status == "lost" {
                intent.charged_back = 2 * PRICE;
                order["charged_back"] = order["total"].clone();
                order["state"] = "charged_back".into();
            }
        })
    }

    /// The payment failed, and its intent has this status.
    fn unsold(mut self, status: &str) -> Self {
        self.books.tickets.clear();
        self.with(|order, intent| {
            order["state"] = "failed".into();
            order["payment"] = "failed".into();
            intent.status = status.into();
            intent.captured = 0;
        })
    }

    /// The buyer was told that the payment failed.
    fn refused(mut self) -> Self {
        self.ops[0].end = Kind::Fail;
        self.ops[0].got = json!({"payment": "failed"});
        self
    }

    /// The names of the anomalies, sorted and without duplicates.
    #[track_caller]
    fn has(&self, expected: &[&str]) {
        let anomalies = check_money(&self.books, &self.ops).anomalies;
        let names: BTreeSet<&str> = anomalies.iter().map(|anomaly| anomaly.name.as_str()).collect();
        assert_eq!(Vec::from_iter(names), expected, "{anomalies:#?}");
    }
}

#[test]
fn orders_that_match_the_providers_ledger_are_good() {
    Sale::new().has(&[]);
    Sale::new().returned().has(&[]);
    Sale::new().refused().unsold("canceled").has(&[]);
    Sale::new()
        .unsold("canceled")
        .refused()
        .paid(None, 100)
        .with(|_, intent| intent.captured = 100)
        .has(&[]);
    let cancelled = Sale::new().with(|order, intent| {
        order["state"] = "capture_failed".into();
        order["payment"] = "capture_failed".into();
        intent.status = "canceled".into();
        intent.captured = 0;
    });
    cancelled.has(&["ticket_without_money"]);
    cancelled.void(&[0, 1]).has(&[]);
}

#[test]
fn wrong_amounts_and_lost_purchases_are_found() {
    Sale::new().with(|_, intent| intent.captured *= 2).has(&["money_is_not_the_order"]);
    Sale::new()
        .with(|order, _| order["payment"] = "authorized".into())
        .has(&["order_is_not_settled"]);
    Sale::new()
        .returned()
        .with(|order, _| order["refunded"]["amount"] = (PRICE + 1).into())
        .has(&["money_is_not_the_order"]);
    Sale::new().unsold("canceled").has(&["lost_purchase"]);
    let mut stray = Sale::new().refused();
    stray.books.orders.clear();
    stray.has(&["money_without_order"]);
    let mut sale = Sale::new();
    sale.books.tickets.pop();
    sale.has(&["tickets_are_not_the_order"]);
}

#[test]
fn a_failed_payment_must_leave_nothing_behind() {
    Sale::new().refused().has(&["failed_payment_was_charged"]);
    Sale::new().refused().unsold("requires_payment_method").has(&["intent_left_open"]);
    let late =
        Sale::new().refused().unsold("requires_capture").with(|_, intent| intent.reserved = PRICE);
    late.has(&["intent_left_open", "money_is_not_the_order"]);
}

#[test]
fn a_refund_that_is_paid_twice_is_found_even_if_the_order_shows_both() {
    Sale::new().returned().paid(Some("r"), PRICE).has(&["refunded_too_much", "refunded_twice"]);
    Sale::new().returned().retried("again").has(&["refunded_too_much"]);
    Sale::new().returned().owed(PRICE).has(&["refunded_too_much"]);
    Sale::new().paid(Some("r"), 1).has(&["refund_without_request", "refunded_too_much"]);
}

#[test]
fn a_failed_refund_leaves_the_ticket_void_and_the_money_owed() {
    let failed = Sale::new().returned().failed(5);
    failed.has(&["buyer_has_neither_ticket_nor_money"]);
    failed.clone().owed(PRICE).has(&[]);
    failed.clone().retried("again").has(&[]);
    let mut revived = failed.owed(PRICE);
    revived.books.tickets = Sale::new().books.tickets;
    revived.has(&["ticket_without_money"]);
    Sale::new().returned().failed_there(5).has(&[
        "buyer_has_neither_ticket_nor_money",
        "money_is_not_the_order",
        "refunds_differ",
    ]);
}

#[test]
fn a_refund_may_stay_unsent_only_during_a_dispute() {
    let unsent = Sale::new().returned().with(|order, intent| {
        intent.refunds.clear();
        order["refunds"] = json!([{"amount": {"amount": PRICE}, "state": "requested"}]);
    });
    unsent.clone().disputed("needs_response", "open").has(&[]);
    unsent.disputed("won", "won").has(&[
        "buyer_has_neither_ticket_nor_money",
        "money_is_not_the_order",
        "refunds_differ",
    ]);
}

#[test]
fn only_a_full_refund_at_the_provider_voids_tickets() {
    Sale::new().paid(None, PRICE).has(&[]);
    Sale::new().returned().settled().has(&[]);
    Sale::new().paid(None, PRICE).void(&[0]).has(&["ticket_void_without_reason"]);
    for full in [Sale::new().paid(None, 2 * PRICE), Sale::new().returned().paid(None, PRICE)] {
        full.has(&["ticket_without_money"]);
        full.void(&[0, 1]).has(&[]);
    }

    let goodwill = Sale::new().op(
        "refund",
        json!({"order": "o", "goodwill": 2 * PRICE}),
        json!({"refund": "r"}),
    );
    goodwill.paid(Some("r"), 2 * PRICE).has(&[]);
    let unseen = Sale::new().paid(None, 1).with(|order, _| {
        order["refunds"] = json!([]);
        order["refunded"] = Value::Null;
    });
    unseen.has(&["money_is_not_the_order", "refunds_differ"]);
}

#[test]
fn a_return_after_a_refund_at_the_provider_voids_no_other_ticket() {
    let sale = Sale::new().paid(None, PRICE).returned();
    sale.has(&[]);
    sale.void(&[1]).has(&["ticket_void_without_reason"]);
}

#[test]
fn a_refund_at_the_provider_must_void_only_if_it_pays_more_than_a_debt() {
    let failed = Sale::new().returned().failed(15);
    failed.clone().paid(None, PRICE).paid(None, PRICE).has(&[]);
    failed.paid(None, 2 * PRICE).has(&["ticket_without_money"]);
}

#[test]
fn goodwill_that_is_paid_again_with_a_ticket_is_found() {
    let sale = Sale::new()
        .op("refund", json!({"order": "o", "goodwill": PRICE}), json!({"refund": "g"}))
        .paid(Some("g"), PRICE)
        .op("refund", json!({"order": "o", "tickets": ["t0"]}), json!({"refund": "r"}))
        .void(&[0]);
    sale.clone().paid(Some("r"), PRICE / 2).has(&[]);
    sale.paid(Some("r"), PRICE).has(&["goodwill_paid_again"]);
}

#[test]
fn a_full_refund_that_fails_may_have_voided_the_tickets() {
    let halves = Sale::new().paid(None, PRICE).paid(None, PRICE);
    halves.clone().failed(15).has(&[]);
    halves.clone().failed(15).void(&[0, 1]).has(&[]);
    // The first half failed before the second was made.
    halves.failed(5).void(&[0, 1]).has(&["ticket_void_without_reason"]);
    Sale::new().paid(None, 2 * PRICE).failed(0).void(&[0, 1]).has(&["ticket_void_without_reason"]);
}

#[test]
fn only_a_lost_dispute_voids_tickets() {
    for (status, state) in [("needs_response", "open"), ("won", "won")] {
        Sale::new().disputed(status, state).has(&[]);
        Sale::new().disputed(status, state).void(&[1]).has(&["ticket_void_without_reason"]);
    }
    Sale::new().disputed("won", "open").has(&["disputes_differ"]);
    Sale::new().disputed("lost", "lost").has(&["ticket_without_money"]);
    let mut lost = Sale::new().disputed("lost", "lost").void(&[0, 1]);
    lost.has(&[]);
    lost.clone()
        .with(|order, _| order["charged_back"] = Value::Null)
        .has(&["money_is_not_the_order"]);
    lost.books.tickets[0].is_revoked = false;
    lost.has(&["ticket_without_money"]);
}

#[test]
fn seats_that_are_pinned_for_too_long_are_found() {
    let long = PIN_MAX_MS + 1;
    let order = json!({
        "attempts": [
            {"id": "a", "pinned_ms": 5},
            {"id": "b", "pinned_ms": long},
            {"id": "c", "pinned_ms": long},
            {"id": "d", "state": "unknown"},
        ],
    });
    let intent = |attempt: &str, method: &str| Intent {
        attempt: attempt.into(),
        method: method.into(),
        ..Intent::default()
    };
    let intents = vec![intent("b", "pm_test_ok"), intent("c", CARD_WITH_BANK)];
    let verdict = check_pins(&Books { orders: vec![order], intents, ..Books::default() });
    let attempts: Vec<&str> =
        verdict.anomalies.iter().map(|anomaly| &anomaly.detail[..1]).collect();
    assert_eq!(attempts, ["b", "d"]);
    assert_eq!(verdict.counts["milliseconds of the longest pin"], long);
}
