//! A provider that behaves as Stripe may: it forgets keys, repeats its errors, loses webhooks, and
//! moves money without being asked.

use std::sync::Arc;

use boxoffice_ledger::command::Role;
use boxoffice_tests::cluster::{Cluster, Options};
use boxoffice_tests::http::{TIMEOUT, new_key};
use boxoffice_tests::people;
use boxoffice_tests::shop::{self, Terms};
use serde_json::{Value, json};

use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::Notify;

use super::{PRICE, SEATS, Shop};
use crate::backup::{config_of, write_config};

impl Shop {
    /// Buys two seats, and waits for the capture. Returns the order's id and the provider's id of
    /// its payment.
    pub(super) async fn buy_two(&self, first: u32, method: &str) -> (String, String) {
        let held = shop::hold(&self.buyer, &self.event, &[first, first + 1]).await.expect(201);
        let order = shop::id(&self.pay(&shop::id(&held), method, &new_key()).await.expect(200));
        let payment = self.captured(&order).await["attempts"][0]["provider_id"]
            .as_str()
            .expect("the provider's id")
            .to_owned();
        (order, payment)
    }

    pub(super) async fn control(&self, what: &str, body: Value) {
        let _ = self
            .cluster
            .provider()
            .client()
            .post(&format!("/sandbox/{what}"), &body)
            .await
            .expect(200);
    }

    /// The checks of `doctor` that are not ok, each with its verdict.
    fn doctor(&self) -> Vec<String> {
        let report: Value =
            serde_json::from_slice(&self.cluster.command(&["doctor", "-o", "json"]).stdout)
                .expect("JSON");
        let findings = report["findings"]
            .as_array()
            .expect("findings")
            .iter()
            .filter(|found| found["verdict"] != "ok");
        findings
            .map(|found| format!("{} {}", found["verdict"], found["check"]).replace('"', ""))
            .collect()
    }

    /// The tickets of an order that gates refuse.
    pub(super) async fn revoked(&self, order: &Value) -> usize {
        let gate = self.coordinator.get(&format!("/event/{}/gate", self.event)).await.expect(200);
        let tickets = order["tickets"].as_array().expect("tickets");
        gate["revoked"]
            .as_array()
            .expect("a list")
            .iter()
            .filter(|revoked| tickets.contains(&revoked[0]))
            .count()
    }
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "campaign"]
async fn a_refund_is_paid_once_although_the_provider_forgets_its_key() {
    let shop = Shop::open().await;
    let (order, _) = shop.buy_two(0, "pm_test_refund_pending").await;
    // Each refund is created, but its response is an error.
    shop.control(
        "faults",
        json!({"key_ttl_ms": 1, "refund_pending_ms": 86_400_000, "error_after": 1.0}),
    )
    .await;
    let _ = shop
        .coordinator
        .post(&format!("/order/{order}/refund"), &json!({"amount": 500}))
        .await
        .expect(201);
    let pending = shop
        .order("the provider's id", &order, |order| order["refunds"][0]["provider_id"].is_string())
        .await;
    assert_eq!(pending["refunds"][0]["state"], "requested");
    shop.cluster.kill(1);
    shop.cluster.spawn(1).expect("the node starts");
    shop.cluster.wait_ready().expect("the node is ready");
    shop.control(
        "refund",
        json!({"refund": pending["refunds"][0]["provider_id"], "status": "succeeded"}),
    )
    .await;
    shop.order("the refund", &order, |order| order["refunds"][0]["state"] == "done").await;
    let there = shop.at_provider(&order).await;
    assert_eq!((&there["refunded"], &there["refund_pending"]), (&json!(500), &json!(0)));
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "campaign"]
async fn errors_of_the_provider_are_not_declines_and_charge_nothing() {
    let shop = Shop::open().await;
    let hold = shop.hold(0).await;
    shop.control("faults", json!({"lost_webhook": 1.0})).await;
    for method in ["pm_test_error", "pm_test_error_late"] {
        let _ = shop.pay(&hold, method, &new_key()).await.problem(503, "payments_unavailable");
    }
    let order = &shop.see_hold("the order", &hold, |_| true).await["order"]
        .as_str()
        .expect("an order")
        .to_owned();
    assert_eq!(shop.at_provider(order).await["status"], "canceled", "the late authorization");
    let _ = shop
        .pay(&hold, "pm_of_another_account", &new_key())
        .await
        .problem(422, "validation_failed");
    shop.control("faults", json!({"account_error": "testmode_charges_only"})).await;
    let _ = shop.pay(&hold, "pm_test_ok", &new_key()).await.problem(503, "payments_unavailable");
    let held = shop.see_hold("the hold", &hold, |_| true).await;
    assert_eq!(
        (&held["state"], &held["error_code"], held.get("decline_code")),
        (&json!("active"), &json!("provider_error"), None)
    );
    let is_logged = async || shop.cluster.log(1).contains("testmode_charges_only").then_some(());
    shop::eventually("the log line", TIMEOUT, is_logged).await;
    assert!(shop.doctor().contains(&"fail payment_account".to_owned()));

    shop.control("faults", json!({"key_ttl_ms": 1})).await;
    let _ = shop.pay(&hold, "pm_test_error_after", &new_key()).await.expect(200);
    shop.captured(order).await;
    assert_eq!(shop.at_provider(order).await["captured"], PRICE);
    assert_eq!(
        shop.cluster.provider().ledger().await.len(),
        2,
        "the payment was found, and not created again"
    );
    assert!(!shop.doctor().contains(&"fail payment_account".to_owned()));
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "campaign"]
async fn money_that_moves_at_the_provider_reaches_the_tickets_without_webhooks() {
    let environment = vec![("BOXOFFICE_SITE__CONTACT_EMAIL", "help@example.net".into())];
    let cluster = Cluster::start(Options { nodes: 1, environment, ..Options::default() })
        .expect("the node starts");
    let (coordinator, organiser) = people::organiser(&cluster, 1).await;
    let terms =
        Terms { more: json!({"refunds": {"who": "buyer"}}), ..Terms::free(SEATS).priced(PRICE) };
    let event = shop::put_on_sale(&coordinator, &terms).await;
    let buyer = cluster.client(1, Role::Customer);
    let shop = Shop { cluster, event, coordinator, buyer };
    let provider = shop.cluster.provider();
    let sale = format!("/event/{}/sale", shop.event);
    shop.control("faults", json!({"lost_webhook": 1.0, "refund_fails_after_ms": 500})).await;

    let (refunded, payment) = shop.buy_two(0, "pm_test_ok").await;
    provider.post_form("/v1/refunds", &format!("payment_intent={payment}")).await;
    let (disputed, payment) = shop.buy_two(2, "pm_test_dispute").await;
    let (failing, _) = shop.buy_two(4, "pm_test_refund_fails_later").await;
    let _ = shop.buyer.post(&format!("/order/{failing}/refund"), &json!({})).await.expect(201);

    let seen = shop
        .order("the refund at the provider", &refunded, |order| order["state"] == "refunded")
        .await;
    assert_eq!((shop.revoked(&seen).await, &seen["refunded"]["amount"]), (2, &json!(2 * PRICE)));
    let seen =
        shop.order("the dispute", &disputed, |order| order["disputes"][0]["state"] == "open").await;
    assert_eq!(shop.revoked(&seen).await, 0);
    assert!(
        shop.buyer.get(&format!("/order/{disputed}")).await.expect(200).get("disputes").is_none(),
        "only staff see disputes"
    );
    let _ = shop
        .buyer
        .post(&format!("/order/{disputed}/refund"), &json!({}))
        .await
        .problem(409, "wrong_state");
    let seen =
        shop.order("the failure", &failing, |order| order["refunds"][0]["state"] == "failed").await;
    assert_eq!((shop.revoked(&seen).await, &seen["owed"]["amount"]), (2, &json!(2 * PRICE)));
    let incidents = shop.coordinator.get(&sale).await.expect(200)["incidents"].clone();
    assert_eq!(
        (&incidents["refund_failed"]["orders"], &incidents["disputed"]["orders"]),
        (&json!([failing]), &json!([disputed]))
    );
    let problems = shop.doctor();
    assert!(
        problems.contains(&"fail refund_failed".to_owned())
            && problems.contains(&"warn disputes".to_owned()),
        "{problems:?}"
    );

    // What is settled is no longer mailed.
    for subject in ["A refund failed", "A payment is disputed"] {
        shop.cluster.email_with("help@example.net", subject).await.expect("the house is told");
    }
    shop.control("dispute", json!({"payment_intent": payment, "status": "lost"})).await;
    let _ =
        shop.coordinator.post(&format!("/order/{failing}/refund"), &json!({})).await.expect(201);
    let seen =
        shop.order("the chargeback", &disputed, |order| order["state"] == "charged_back").await;
    assert_eq!(shop.revoked(&seen).await, 2);
    for subject in ["A refund failed", "A payment is disputed", "A dispute was lost"] {
        let email =
            shop.cluster.email_with("help@example.net", subject).await.expect("the house is told");
        assert!(shop.cluster.emails_to(&organiser.email).iter().all(|one| !one.contains(subject)));
        assert!(
            email.contains(&format!("/console/e/{}/orders/ord_", shop.event))
                && !email.contains("POST /"),
            "{email}"
        );
    }

    // The event is cancelled before the cluster can know of this refund.
    let (partly, payment) = shop.buy_two(6, "pm_test_ok").await;
    provider.post_form("/v1/refunds", &format!("payment_intent={payment}&amount=500")).await;
    let _ = shop
        .coordinator
        .post(&format!("/event/{}/cancel", shop.event), &json!({}))
        .await
        .expect(200);
    let is_done =
        async || (shop.coordinator.get(&sale).await.body["refunds"]["done"] == 4).then_some(());
    shop::eventually("all refunds", TIMEOUT, is_done).await;
    assert_eq!(shop.at_provider(&partly).await["refunded"], 2 * PRICE);
    let totals = &shop
        .cluster
        .json(&["check", "payments", "-o", "json"])
        .expect("both sides agree")["totals"][0]["provider"];
    assert_eq!(
        (&totals["captured"], &totals["refunded"], &totals["charged_back"]),
        (&json!(8 * PRICE), &json!(6 * PRICE), &json!(2 * PRICE))
    );
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "campaign"]
async fn payments_wait_for_the_rate_limit_through_a_restart_unless_they_are_released() {
    let shop = Shop::open().await;
    shop.control("faults", json!({"too_many": 1.0})).await;
    let kept = shop.hold(0).await;
    let released = shop.hold(1).await;
    for hold in [&kept, &released] {
        let _ = shop.try_pay(hold, "pm_test_ok", &new_key()).await.expect("a response").expect(202);
        shop.see_hold("the queue", hold, |hold| hold["payment"] == "queued").await;
    }
    assert_eq!(
        shop.buyer.delete(&format!("/event/{}/hold/{released}", shop.event)).await.status,
        204
    );
    shop.cluster.kill(1);
    shop.control("faults", json!({})).await;
    shop.cluster.spawn(1).expect("the node starts");
    shop.captured(
        shop.see_hold("the sale", &kept, |hold| hold["state"] == "converted").await["order"]
            .as_str()
            .expect("an id"),
    )
    .await;
    assert_eq!(
        shop.cluster.provider().ledger().await.iter().filter(|line| line["captured"] != 0).count(),
        1
    );
}

/// Passes connections on to the provider. It holds back refunds until `gate` has a permit, which it
/// asks for with `asked`. It drops reads of the provider's events.
async fn relay(listener: TcpListener, provider: String, asked: Arc<Notify>, gate: Arc<Notify>) {
    while let Ok((node, _)) = listener.accept().await {
        let upstream = TcpStream::connect(&provider).await.expect("the provider listens");
        let (mut requests, mut to_node) = node.into_split();
        let (mut responses, mut to_provider) = upstream.into_split();
        tokio::spawn(async move { tokio::io::copy(&mut responses, &mut to_node).await });
        let (asked, gate) = (Arc::clone(&asked), Arc::clone(&gate));
        tokio::spawn(async move {
            let mut bytes = Vec::with_capacity(8192);
            while requests.read_buf(&mut bytes).await? > 0 && !bytes.starts_with(b"GET /v1/events")
            {
                if bytes.starts_with(b"POST /v1/refunds") {
                    asked.notify_one();
                    gate.notified().await;
                }
                to_provider.write_all(&bytes).await?;
                bytes.clear();
            }
            std::io::Result::Ok(())
        });
    }
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "campaign"]
async fn a_refund_from_the_dashboard_that_fails_just_before_ours_voids_no_ticket() {
    let shop = Shop::open().await;
    let (order, payment) = shop.buy_two(0, "pm_test_ok").await;
    let listener = TcpListener::bind("127.0.0.1:0").await.expect("a port");
    let mut config = config_of(&shop.cluster, 1);
    let url = format!("http://{}", listener.local_addr().expect("its address"));
    let provider = config.payment.base_url.replace(url).expect("a URL").replace("http://", "");
    write_config(&shop.cluster.config(1), &config);
    let (asked, gate) = <(Arc<Notify>, Arc<Notify>)>::default();
    tokio::spawn(relay(listener, provider, Arc::clone(&asked), Arc::clone(&gate)));
    crate::workers::restart(&shop.cluster);

    let goodwill = json!({"amount": PRICE});
    let _ = shop.coordinator.post(&format!("/order/{order}/refund"), &goodwill).await.expect(201);
    asked.notified().await;
    let form = format!("payment_intent={payment}&amount={PRICE}");
    let theirs = shop.cluster.provider().post_form("/v1/refunds", &form).await;
    shop.order("their refund", &order, |order| order["refunds"][1].is_object()).await;
    shop.control("faults", json!({"lost_webhook": 1.0})).await;
    shop.control("refund", json!({"refund": theirs["id"], "status": "failed"})).await;
    gate.notify_one();
    let seen =
        shop.order("our refund", &order, |order| order["refunds"][0]["state"] == "done").await;
    assert_eq!(shop.revoked(&seen).await, 0, "{seen}");
}
