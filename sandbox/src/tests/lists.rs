//! Lists: paging in both directions, filters, and the expiry of events.

use serde_json::{Value, json};

use super::{Bench, id};

fn ids(page: &Value) -> Vec<String> {
    page["data"].as_array().unwrap().iter().map(|object| id(object).to_owned()).collect()
}

#[tokio::test]
async fn pages_are_newest_first_in_both_directions() {
    let bench = Bench::new();
    let mut all = Vec::new();
    for number in 0..5 {
        all.push(bench.sell(&format!("k{number}"), "pm_test_ok").await);
    }

    let bench = bench.restarted();
    for (cursor, expected, has_more) in [
        (String::new(), vec![4, 3], true),
        (format!("starting_after={}", all[3]), vec![2, 1], true),
        (format!("starting_after={}", all[2]), vec![1, 0], false),
        (format!("ending_before={}", all[0]), vec![2, 1], true),
        (format!("ending_before={}", all[2]), vec![4, 3], false),
        (format!("ending_before={}", all[4]), vec![], false),
        ("created[gte]=99999999999".to_owned(), vec![], false),
    ] {
        let page = bench.get(&format!("/v1/payment_intents?limit=2&{cursor}")).await;
        let expected: Vec<String> =
            expected.into_iter().map(|place: usize| all[place].clone()).collect();
        assert_eq!((ids(&page), &page["has_more"]), (expected, &json!(has_more)), "{cursor}");
    }
    assert_eq!(
        bench.get("/v1/payment_intents?starting_after=pi_none").await["error"]["code"],
        "resource_missing"
    );
}

#[tokio::test]
async fn refunds_and_disputes_are_listed_by_payment() {
    let bench = Bench::new();
    let first = bench.sell("k1", "pm_test_ok").await;
    let second = bench.sell("k2", "pm_test_ok").await;
    let refunds = [
        bench.refund(&first, 100).await,
        bench.refund(&second, 200).await,
        bench.refund(&first, 300).await,
    ];
    assert_eq!(
        ids(&bench.get(&format!("/v1/refunds?payment_intent={first}")).await),
        [id(&refunds[2]), id(&refunds[0])]
    );
    assert_eq!(ids(&bench.get("/v1/refunds").await).len(), 3);
    assert_eq!(
        bench.control("dispute", json!({"payment_intent": second, "status": "lost"})).await,
        200
    );
    assert!(ids(&bench.get(&format!("/v1/disputes?payment_intent={first}")).await).is_empty());

    let listed =
        bench.get(&format!("/v1/disputes?payment_intent={second}")).await["data"][0].clone();
    assert_eq!(
        (&listed["status"], &listed["amount"], &listed["metadata"]),
        (&json!("lost"), &json!(1200), &json!({}))
    );
    assert_eq!(bench.get(&format!("/v1/disputes/{}", id(&listed))).await, listed);

    let page = bench.get("/v1/payment_intents?expand[]=data.latest_charge").await;
    let charge = &page["data"][0]["latest_charge"];
    assert_eq!((&charge["amount_refunded"], &charge["disputed"]), (&json!(200), &json!(true)));
    assert_eq!(
        (&charge["payment_intent"], &charge["metadata"]["order"]),
        (&json!(second), &json!("ord_1"))
    );
}

#[tokio::test]
async fn events_are_followed_by_type_even_if_their_webhooks_are_lost() {
    let bench = Bench::new();
    let intent = bench.sell("k1", "pm_test_lost_webhook").await;
    let mut cursor = ids(&bench.get("/v1/events").await).remove(0);
    bench.refund(&intent, 100).await;
    assert_eq!(
        bench.control("dispute", json!({"payment_intent": intent, "status": "won"})).await,
        200
    );
    bench.refund(&intent, 100).await;
    for (expected, has_more) in
        [(vec!["charge.dispute.closed", "refund.created"], true), (vec!["refund.created"], false)]
    {
        let types = "types[]=refund.created&types[]=charge.dispute.closed";
        let page = bench.get(&format!("/v1/events?limit=2&{types}&ending_before={cursor}")).await;
        let kinds: Vec<&str> = page["data"]
            .as_array()
            .unwrap()
            .iter()
            .map(|event| event["type"].as_str().unwrap())
            .collect();
        assert_eq!((kinds, &page["has_more"]), (expected, &json!(has_more)));
        assert_eq!(page["data"][0]["data"]["object"]["payment_intent"], intent);
        cursor = ids(&page).remove(0);
    }
}

#[tokio::test]
async fn an_expired_event_is_no_cursor_and_does_not_return() {
    let bench = Bench::new();
    bench.sell("k1", "pm_test_ok").await;
    let cursor = ids(&bench.get("/v1/events").await).remove(0);
    for faults in [json!({"event_ttl_ms": 0}), json!({})] {
        bench.set_faults(faults).await;
        assert!(bench.event_kinds().await.is_empty());
        assert_eq!(
            bench.get(&format!("/v1/events?ending_before={cursor}")).await["error"]["code"],
            "resource_missing"
        );
    }
    assert!(bench.restarted().event_kinds().await.is_empty());
}
