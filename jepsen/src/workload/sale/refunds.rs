//! The refunds of the workload `sale`: single tickets and whole orders, by buyers and by staff, and
//! retries of failed refunds.

use reqwest::Method;
use serde_json::{Value, json};

use super::paid_value;
use crate::client::{CallResult, Request};
use crate::workload::buyer::{Buyer, Outcome, Write};

/// A client refunds only this many of its newest orders, so that an order gets several refunds,
/// some before its capture.
const HOT: usize = 3;
/// The amount that staff refund without a ticket, in cents.
const GOODWILL: u64 = 300;

/// The orders of one client. No other client refunds them.
pub struct Purchases<'a> {
    /// The tokens of the buyer and of staff.
    buyer: &'a str,
    staff: &'a str,
    /// The id of each order and those of its tickets, oldest first.
    orders: Vec<(String, Vec<String>)>,
    /// The orders with an acknowledged refund.
    refunded: Vec<String>,
}

impl<'a> Purchases<'a> {
    pub fn new(buyer: &'a str, staff: &'a str) -> Self {
        Self { buyer, staff, orders: Vec::new(), refunded: Vec::new() }
    }

    /// Adds the order in the response to a payment.
    pub fn add(&mut self, order: &Value) {
        if let (Some(id), Ok(tickets)) =
            (order["id"].as_str(), serde_json::from_value(order["tickets"].clone()))
        {
            self.orders.push((id.to_owned(), tickets));
        }
    }

    /// Refunds something of a recent order. It may have been refunded already.
    pub async fn refund(&mut self, buyer: &mut Buyer, name: &str) {
        let hot = &self.orders[self.orders.len().saturating_sub(HOT)..];
        if hot.is_empty() {
            return;
        }

        let (order, tickets) = buyer.draw.pick(hot).clone();
        let ticket = buyer.draw.pick(&tickets);
        let of_order = format!("/order/{order}/refund");
        let (token, path, body, asked) = match buyer.draw.below(10) {
            0..3 => (
                self.buyer,
                format!("/user/ticket/{ticket}/refund"),
                json!({}),
                json!({"tickets": [ticket]}),
            ),
            3..5 => (self.buyer, of_order, json!({}), json!({"tickets": tickets})),
            5..8 => {
                (self.staff, of_order, json!({"tickets": [ticket]}), json!({"tickets": [ticket]}))
            }
            8 => (self.staff, of_order, json!({}), json!({"tickets": tickets})),
            _ => (self.staff, of_order, json!({"amount": GOODWILL}), json!({"goodwill": GOODWILL})),
        };
        self.send(buyer, order, write(format!("refund-{name}"), token, path, body, asked)).await;
    }

    /// Looks at a refunded order as staff, and refunds again what it owes.
    pub async fn retry(&mut self, buyer: &mut Buyer, name: &str) {
        if self.refunded.is_empty() {
            return;
        }
        let order = buyer.draw.pick(&self.refunded).clone();
        let node = buyer.node();
        let base = buyer.shared.cluster.url(node);
        let path = format!("/order/{order}");
        let request =
            Request { base: &base, path: &path, token: Some(self.staff), ..Request::default() };
        if let CallResult::Definite(reply) = buyer.shared.http.send(&request).await
            && let Some(owed) = reply.body["owed"]["amount"].as_u64()
        {
            let body = json!({"amount": owed});
            let asked = json!({"retry": owed});
            self.send(
                buyer,
                order,
                write(format!("retry-{name}"), self.staff, format!("{path}/refund"), body, asked),
            )
            .await;
        }
    }

    async fn send(&mut self, buyer: &mut Buyer, order: String, mut write: Write) {
        write.asked["order"] = order.as_str().into();
        match buyer.write(write.clone(), |reply| paid_value(&write, reply)).await {
            Outcome::Reply(reply) if reply.status == 201 && !self.refunded.contains(&order) => {
                self.refunded.push(order)
            }
            // The request is repeated at the end. Another refund before that could pay the same
            // debt.
            Outcome::Open => {
                self.orders.retain(|(known, _)| *known != order);
                self.refunded.retain(|known| *known != order);
            }
            Outcome::Reply(_) | Outcome::Nothing => {}
        }
    }
}

pub fn write(key: String, token: &str, path: String, body: Value, asked: Value) -> Write {
    Write {
        f: "refund",
        asked,
        method: Method::POST,
        path,
        key,
        body,
        token: token.to_owned(),
        if_match: None,
        pass: None,
    }
}
