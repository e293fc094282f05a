//! A confirmation token fits only the list of types that its form had. Each adapter is a node, with
//! its own knowledge of whether PayPal is active.

use boxoffice_cluster_config::payment::PaymentMethod::{Card, Paypal};
use boxoffice_node::payments::stripe::StripeProvider;
use boxoffice_node::payments::{Charge, PaymentProvider, ProviderStatus};
use serde_json::json;

use super::{Bench, adapter, bench, charge, declined};

const CARD: &str = "4242424242424242";
const SHORT: &[&str] = &["card"];
const LONG: &[&str] = &["card", "paypal"];

fn with_paypal(number: u128, method: &str) -> Charge {
    Charge { methods: vec![Card, Paypal], ..charge(number, method) }
}

impl Bench {
    /// A node that has seen a refusal of PayPal, or not. Afterwards, PayPal is active or not.
    async fn node(&self, has_seen_refusal: bool, is_active: bool) -> StripeProvider {
        let node = adapter(&self.provider, self.provider.key(), &self.pacer);
        if has_seen_refusal {
            self.provider.set_faults(&json!({"paypal_inactive": true})).await;
            let _ = node.check_paypal(charge(0, "").total).await;
            assert_eq!(node.paypal_refusals().len(), 1);
        }
        self.provider.set_faults(&json!({"paypal_inactive": !is_active})).await;
        node
    }
}

#[tokio::test]
async fn a_token_pays_at_every_node_unless_its_form_lists_an_inactive_paypal() {
    let bench = bench(Vec::new());
    let mut number = 0;
    for (has_seen_refusal, is_active) in
        [(false, false), (true, false), (false, true), (true, true)]
    {
        for (method, types) in [(CARD, SHORT), (CARD, LONG), ("paypal", LONG)] {
            let case = format!("{method} of {types:?}: {has_seen_refusal}, {is_active}");
            let node = bench.node(has_seen_refusal, is_active).await;
            number += 1;
            let charge = with_paypal(number, &bench.provider.token(method, types).await);
            let first = node.authorize(&charge).await.expect("a response");
            let may_pay = is_active || types == SHORT;
            match &first.0 {
                ProviderStatus::Authorized { .. } | ProviderStatus::RequiresAction { .. } => {
                    assert!(may_pay, "{case}");
                }
                status => {
                    let expected = (&declined("payment_methods_changed"), false);
                    assert_eq!((status, may_pay), expected, "{case}");
                }
            }
            let is_mistaken = is_active && !has_seen_refusal && !node.paypal_refusals().is_empty();
            assert!(!is_mistaken, "{case}: a token is no reason to stop offering PayPal");

            // A node that knows otherwise continues the attempt, after PayPal has changed again.
            if may_pay {
                let other = bench.node(!has_seen_refusal, !is_active).await;
                assert_eq!(other.authorize(&charge).await, Ok(first), "{case}");
            }
        }
    }
    assert_eq!(bench.provider.ledger().await.len(), 8, "one intent for each that has paid");
}

#[tokio::test]
async fn only_a_list_that_is_gone_asks_for_a_new_form() {
    let bench = bench(Vec::new());
    let token = async |number, types| bench.provider.token(number, types).await;
    let node = bench.node(false, false).await;
    for (charge, code) in [
        (with_paypal(1, &token("4000000000009995", SHORT).await), "insufficient_funds"),
        (with_paypal(2, "ctoken_made_up"), "unknown_payment_method"),
        (with_paypal(3, "pm_test_paypal"), "payment_methods_changed"),
        // The operator has removed PayPal from the settings.
        (charge(4, &token(CARD, LONG).await), "payment_methods_changed"),
    ] {
        assert_eq!(node.authorize(&charge).await.expect("a response").0, declined(code));
    }
}
