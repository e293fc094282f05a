//! An operator tries Stripe with test keys, and then switches to live keys.

use std::fs;

use boxoffice_tests::dates::dated;
use boxoffice_tests::provider::Provider;
use serde_json::json;

use super::Shop;
use crate::cli::run::Caller;

#[tokio::test(flavor = "multi_thread")]
async fn the_checklist_passes_only_if_the_provider_behaves_and_never_sends_a_live_key() {
    boxoffice_tests::budget::start_stopwatch();
    let folder = tempfile::tempdir().expect("a folder");
    fs::create_dir(folder.path().join("provider")).expect("a folder");
    let key = folder.path().join("provider/key");
    fs::write(&key, "sk_test_1").expect("a file");
    let provider = Provider::start(folder.path(), Vec::new()).expect("a provider");
    let url = provider.url();
    let operator = Caller::default();
    let words = ["check", "stripe", "--url", &url, "--key-file", key.to_str().expect("text")];
    assert_eq!(operator.ok(&words).matches("\nok ").count(), 18);
    assert!(
        provider
            .ledger()
            .await
            .iter()
            .all(|line| line["status"] == "canceled" || line["refunded"] == 500)
    );

    for (faults, broken) in [
        (json!({"capture_fails": 1.0}), "a capture takes"),
        (json!({"refund_fails": 1.0}), "the charge counts"),
    ] {
        provider.set_faults(&faults).await;
        let done = operator.run(&words);
        assert!(done.code == 8 && done.out.contains(&format!("fail  {broken}")), "{}", done.out);
    }

    for (wrong, advice) in [
        ("sk_live_1", "needs a test key"),
        ("rk_live_1", "needs a test key"),
        ("sk_test_2", "and the key"),
    ] {
        fs::write(&key, wrong).expect("a file");
        assert!(operator.refused(1, &words).contains(advice), "{wrong}");
    }

    // A 429 is no wrong behaviour. Several in a row may still end a step, so the exit code is not
    // checked.
    fs::write(&key, "sk_test_1").expect("a file");
    provider.set_faults(&json!({"too_many": 0.25})).await;
    let report = operator.run(&words).out;
    assert!(report.contains("\nok ") && !report.contains("RateLimited"), "{report}");
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "campaign"]
async fn after_a_change_of_keys_test_orders_block_nothing_and_a_foreign_key_is_found() {
    let shop = Shop::open().await;
    let provider = shop.cluster.provider();
    let order = shop.buy(0, "pm_test_ok").await;
    shop.captured(&order).await;
    // Live mode has none of the objects of test mode.
    provider.kill();
    fs::remove_file(provider.journal()).expect("it exists");
    provider.spawn().expect("the provider starts");
    let _ = shop.coordinator.post(&format!("/order/{order}/refund"), &json!({})).await.expect(201);
    shop.order("the end of the refund", &order, |order| order["refunds"][0]["state"] == "failed")
        .await;
    shop.captured(&shop.buy(1, "pm_test_ok").await).await;
    assert_eq!(
        shop.cluster
            .command(&["check", "payments", "--live-since", dated("YYYY-01-01T00:00:00Z")])
            .status
            .code(),
        Some(1)
    );
    let failed = shop.cluster.command(&["check", "payments"]);
    assert_eq!(failed.status.code(), Some(8));
    let hint = String::from_utf8_lossy(&failed.stderr);
    let since = hint.split_whitespace().last().expect("the hint ends with a time");
    let found = shop
        .cluster
        .json(&["check", "payments", "--live-since", since, "-o", "json"])
        .expect("both sides agree");
    assert_eq!((&found["payments"], &found["test_payments"]), (&json!(1), &json!(1)));

    let settings = fs::read_to_string(shop.cluster.config(1)).expect("a file");
    let path = shop.cluster.config(1).with_extension("new");
    for (key, verdict) in [("pk_test_sandbox", "ok"), ("pk_test_other", "fail")] {
        fs::write(
            &path,
            settings.replace("\"sandbox\"", "\"stripe\"").replace("pk_test_sandbox", key),
        )
        .expect("a file");
        let report = Caller::default()
            .run(&["doctor", "--all", "--config", path.to_str().expect("text")])
            .out;
        assert!(
            report.lines().any(|line| line.starts_with(verdict) && line.contains("payment keys")),
            "{report}"
        );
        assert_eq!(
            report.contains("buyers get pk_test_sandbox"),
            key != "pk_test_sandbox",
            "{report}"
        );
    }
}
