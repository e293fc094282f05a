//! What payments cost of the default allowances, and waves of stolen cards.

use std::time::Duration;

use boxoffice_cluster_config::file::Limits;
use boxoffice_ledger::command::Role;
use boxoffice_tests::cluster::{Cluster, Options};
use boxoffice_tests::http::{Client, Reply, TIMEOUT, new_key};
use boxoffice_tests::shop::{self, Terms};
use serde_json::{Value, json};

use crate::cluster::damage::wait_for_problems;
use crate::http::house::within_request_limits;

const FOYER: &str = "203.0.113.7";

fn options() -> Options {
    let limits = Limits { proxies: vec!["127.0.0.0/8".into()], ..Options::default().limits };
    Options::without_refill(limits)
}

async fn sale(cluster: &Cluster) -> String {
    shop::put_on_sale(&cluster.client(1, Role::Coordinator), &Terms::free(500).priced(900)).await
}

/// A new buyer with a hold.
struct Buyer<'a> {
    cluster: &'a Cluster,
    client: Client,
    path: String,
}

impl<'a> Buyer<'a> {
    /// Holds from an exempt address, so that only the payments are limited.
    async fn new(cluster: &'a Cluster, node: u64, address: &str, event: &str, seat: u32) -> Self {
        let client = cluster.client(node, Role::Customer);
        let hold = shop::id(&shop::hold(&client, event, &[seat]).await.expect(201));
        Self {
            cluster,
            client: client.at_address(address),
            path: format!("/event/{event}/hold/{hold}"),
        }
    }

    async fn pay(&self, method: &str, key: &str) -> Reply {
        let body = json!({"payment_method": method});
        let path = format!("{}/pay", self.path);
        let send = async || self.client.try_post(&path, key, &body).await.expect("a response");
        within_request_limits(self.cluster, send).await
    }

    /// Repeats the request until the payment is decided.
    async fn result(&self, method: &str, key: &str) -> Reply {
        shop::eventually("the payment's result", TIMEOUT, async || {
            Some(self.pay(method, key).await).filter(|reply| ![202, 504].contains(&reply.status))
        })
        .await
    }

    /// Pays, and accepts or declines on the provider's page. Returns the problem of the failure.
    async fn fail_at_bank(&self, method: &str, accepts: bool) -> Value {
        let key = new_key();
        let url = shop::eventually("the bank's page", TIMEOUT, async || {
            let pending = self.pay(method, &key).await.expect(202);
            pending["next_action"]["url"].as_str().map(str::to_owned)
        })
        .await;
        self.cluster.provider().act(&url, accepts).await;
        self.result(method, &key).await.problem(402, "payment_declined")
    }
}

async fn await_declines(cluster: &Cluster, count: u32) {
    let wanted = format!("boxoffice_payment_declines_total {count}");
    let client = cluster.anonymous_client(1);
    shop::eventually(&wanted, TIMEOUT, async || {
        client.get("/metrics").await.text.lines().any(|line| line == wanted).then_some(())
    })
    .await;
}

#[tokio::test]
#[ignore = "long campaign"]
async fn twenty_buyers_pay_after_an_error_of_the_provider_and_after_turning_back() {
    let cluster = Cluster::start(options()).expect("the node starts");
    let event = sale(&cluster).await;
    let mut buyers = Vec::new();
    for seat in 0..20 {
        let buyer = Buyer::new(&cluster, 1, FOYER, &event, seat).await;
        let _ =
            buyer.result("pm_test_error", &new_key()).await.problem(503, "payments_unavailable");
        buyer.fail_at_bank("pm_test_paypal", false).await;
        buyer.fail_at_bank("pm_test_3ds", false).await;
        buyers.push(buyer);
    }

    for buyer in buyers {
        let _ = buyer.result("pm_test_ok", &new_key()).await.expect(200);
    }
    await_declines(&cluster, 0).await;
}

#[tokio::test]
#[ignore = "long campaign"]
async fn with_three_d_secure_for_every_card_a_later_decline_is_charged_once() {
    let mut options = options();
    options.environment.push(("BOXOFFICE_PAYMENT__REQUEST_THREE_D_SECURE", "true".into()));
    let cluster = Cluster::start(options).expect("the node starts");
    let event = sale(&cluster).await;
    let honest = Buyer::new(&cluster, 1, FOYER, &event, 20).await;
    let key = new_key();
    let _ = honest.pay("pm_test_ok", &key).await.expect(202);

    for seat in 0..15 {
        let tester = Buyer::new(&cluster, 1, FOYER, &event, seat).await;
        tester.fail_at_bank("pm_test_declined", true).await;
        // Neither another payment nor the end of the hold hides the decline.
        if seat % 2 == 1 {
            let _ = tester.pay("pm_test_ok", &new_key()).await.expect(202);
        } else {
            let release = async || tester.client.delete(&tester.path).await;
            assert_eq!(within_request_limits(&cluster, release).await.status, 204);
        }
    }
    await_declines(&cluster, 15).await;
    let _ = honest.pay("pm_test_ok", &new_key()).await.problem(429, "too_many_declines");
    assert_eq!(honest.pay("pm_test_ok", &key).await.status, 202, "a replay needs no allowance");
}

#[tokio::test]
#[ignore = "long campaign"]
async fn bad_cards_from_twenty_networks_are_reported_and_stop_nobody_else() {
    let cluster = Cluster::start(Options { nodes: 3, ..options() }).expect("the cluster starts");
    let events = [sale(&cluster).await, sale(&cluster).await];
    for seat in 0..100 {
        let address = format!("198.18.{}.1", seat % 20 * 8);
        let event = &events[seat as usize % 2];
        let tester = Buyer::new(&cluster, u64::from(seat % 3) + 1, &address, event, seat).await;
        for _ in 0..3 {
            assert_eq!(tester.result("pm_test_declined", &new_key()).await.status, 402);
        }
    }

    for node in 1..=3 {
        wait_for_problems(&cluster, node, "card_testing", true).await;
        let metrics = cluster.anonymous_client(node).get("/metrics").await.text;
        assert!(metrics.contains(r#"boxoffice_problems{kind="card_testing"} 1"#));
        assert!(metrics.contains(r#"boxoffice_problems{kind="payments_failing"} 0"#));
    }
    let honest = Buyer::new(&cluster, 1, FOYER, &events[0], 100).await;
    let _ = honest.result("pm_test_ok", &new_key()).await.expect(200);
}

#[tokio::test]
#[ignore = "long campaign"]
async fn one_address_that_keeps_testing_cards_is_named() {
    let cluster = Cluster::start(options()).expect("the node starts");
    let event = sale(&cluster).await;
    for seat in 0..50 {
        let tester = Buyer::new(&cluster, 1, FOYER, &event, seat).await;
        assert_eq!(tester.result("pm_test_declined", &new_key()).await.status, 402);
        cluster.refill_for(Duration::from_secs(30));
    }

    wait_for_problems(&cluster, 1, "card_testing", true).await;
    let status = cluster.client(1, Role::Operator).get("/status").await.text;
    assert!(status.contains(&format!("from {FOYER}, 50 of 50 payments")), "{status}");
}

#[tokio::test]
#[ignore = "long campaign"]
async fn free_orders_use_up_the_allowance_for_emails_and_paid_orders_need_none() {
    let cluster = Cluster::start(options()).expect("the node starts");
    let free = shop::put_on_sale(&cluster.client(1, Role::Coordinator), &Terms::free(202)).await;
    for seat in 0..202 {
        let method = if seat % 2 == 0 { "" } else { "pm_test_ok" };
        let buyer = Buyer::new(&cluster, 1, FOYER, &free, seat).await;
        let status = buyer.result(method, &new_key()).await.status;
        assert_eq!(status, if seat < 200 { 200 } else { 429 }, "order {seat}");
    }

    let buyer = Buyer::new(&cluster, 1, FOYER, &sale(&cluster).await, 0).await;
    let _ = buyer.result("pm_test_ok", &new_key()).await.expect(200);
}
