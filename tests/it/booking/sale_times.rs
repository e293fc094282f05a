//! The start and the end of sales: the ledger refuses purchases outside of them, whatever a page
//! shows.

use boxoffice_tests::dates::dated;
use boxoffice_tests::http::{Client, Reply, TIMEOUT, new_key};
use boxoffice_tests::shop::{self, Terms};
use serde_json::{Value, json};

use crate::shared::{buyer, cluster, coordinator};
use crate::tickets::scan::at_second;

async fn state(event: &str) -> Value {
    cluster()
        .anonymous_client(2)
        .get(&format!("/event/{event}?consistency=linearizable"))
        .await
        .expect(200)["sale"]["state"]
        .clone()
}

async fn create(staff: &Client, more: Value) -> Reply {
    let venue = shop::build_venue(staff, 4).await;
    shop::post_until_done(
        staff,
        "/event",
        &new_key(),
        &shop::event_body(&venue, &Terms { more, ..Terms::free(4) }),
    )
    .await
}

#[tokio::test]
async fn an_event_in_the_past_is_refused() {
    let staff = coordinator();
    for more in [json!({"starts_at": "2020-05-01T19:30:00Z"}), json!({"starts_at": at_second(-5)})]
    {
        let problem = create(&staff, more).await.problem(422, "validation_failed");
        assert_eq!(
            (&problem["errors"][0]["pointer"], &problem["errors"][0]["code"]),
            (&json!("/starts_at"), &json!("in_the_past"))
        );
    }
}

#[tokio::test]
async fn sales_end_at_the_given_time_or_at_the_start() {
    let staff = coordinator();
    let event = shop::put_on_sale(&staff, &Terms::free(4)).await;
    let first = buyer(1);
    let early = shop::hold(&first, &event, &[0]).await.expect(201);
    let tag =
        staff.get(&format!("/event/{event}?consistency=linearizable")).await.expect(200)["version"]
            .to_string();
    let ends =
        staff.request("PATCH", &format!("/event/{event}")).header("If-Match", format!("\"{tag}\""));
    let _ = staff
        .send(ends.json(&json!({"sales_end_at": at_second(2)})))
        .await
        .expect("a response")
        .expect(200);
    let refused = shop::eventually("the end of the sale", TIMEOUT, async || {
        let reply = shop::hold(&buyer(1), &event, &[1]).await;
        (reply.status != 201 && reply.body["code"] != "seat_unavailable").then_some(reply)
    })
    .await;
    let _ = refused.problem(409, "sale_not_open");
    assert_eq!(state(&event).await, "closed");
    // An existing hold can be paid, but not extended.
    let path = format!("/event/{event}/hold/{}", shop::id(&early));
    let _ = first.post(&format!("{path}/extend"), &json!({})).await.problem(409, "sale_not_open");
    assert!(matches!(shop::pay(&first, &event, &shop::id(&early)).await.status, 200 | 201));

    let event = shop::put_on_sale(&staff, &Terms::free(2)).await;
    shop::start_soon(&staff, &event).await;
    shop::eventually("the start, which ends the sale", TIMEOUT, async || {
        (state(&event).await == "closed").then_some(())
    })
    .await;
    let _ = shop::hold(&buyer(2), &event, &[0]).await.problem(409, "sale_not_open");
    // Past events are neither listed nor found, unless the query asks for them.
    let listed = async |query: &str| {
        let page = cluster()
            .anonymous_client(1)
            .get(&format!("/event?limit=100&{query}"))
            .await
            .expect(200);
        page["data"].as_array().expect("a list").iter().any(|one| one["id"] == event.as_str())
    };
    shop::eventually("the event to leave the lists", TIMEOUT, async || {
        (!listed("").await).then_some(())
    })
    .await;
    assert!(listed(dated("from=2020-01-01&to=YYYY-02-01&sort=start")).await);
}

#[tokio::test]
async fn a_scheduled_sale_can_be_opened_manually() {
    let staff = coordinator();
    let never = create(&staff, json!({"on_sale_at": dated("YYYY-05-01T19:30:00Z")}))
        .await
        .problem(422, "validation_failed");
    assert_eq!(never["errors"][0]["pointer"], "/on_sale_at");
    let event =
        shop::id(&create(&staff, json!({"on_sale_at": at_second(86_400)})).await.expect(201));
    assert_eq!(state(&event).await, "scheduled");
    let _ = shop::hold(&buyer(1), &event, &[0]).await.problem(409, "sale_not_open");
    let opened = staff.post(&format!("/event/{event}/open"), &json!({})).await;
    assert_eq!(opened.status, 200, "{}", opened.text);
    assert_eq!(state(&event).await, "on_sale");
    let _ = shop::hold(&buyer(1), &event, &[0]).await.expect(201);

    let event = shop::id(&create(&staff, json!({"open_sale": false})).await.expect(201));
    let _ = shop::hold(&buyer(2), &event, &[0]).await.problem(409, "sale_not_open");
    let _ = staff.post(&format!("/event/{event}/open"), &json!({})).await.expect(200);
    let _ = shop::hold(&buyer(2), &event, &[0]).await.expect(201);
}

#[tokio::test]
async fn a_new_start_leaves_time_to_buy() {
    let staff = coordinator();
    let _ =
        create(&staff, json!({"open_sale": false, "on_sale_at": dated("YYYY-02-01T00:00:00Z")}))
            .await
            .problem(422, "validation_failed");
    let event = shop::id(
        &create(&staff, json!({"on_sale_at": dated("YYYY-02-01T00:00:00Z")})).await.expect(201),
    );
    let early = staff
        .post(
            &format!("/event/{event}/postpone"),
            &json!({"starts_at": dated("YYYY-01-31T00:00:00Z")}),
        )
        .await;
    assert_eq!(early.problem(422, "validation_failed")["errors"][0]["pointer"], "/starts_at");
    let _ = staff
        .post(
            &format!("/event/{event}/postpone"),
            &json!({"starts_at": dated("YYYY-04-01T00:00:00Z")}),
        )
        .await
        .expect(200);
}

#[tokio::test]
async fn amounts_include_their_number_of_decimals() {
    let staff = coordinator();
    for (currency, price, decimals) in [("HUF", 990_000, 2), ("JPY", 3_500, 0), ("KWD", 12_500, 3)]
    {
        let terms = Terms { more: json!({"currency": currency}), ..Terms::free(2).priced(price) };
        let event = shop::put_on_sale(&staff, &terms).await;
        let shown =
            buyer(1).get(&format!("/event/{event}?consistency=linearizable")).await.expect(200);
        assert_eq!(
            shown["prices"][0],
            json!({"level": 0, "amount": price, "currency": currency, "decimals": decimals}),
            "{shown}"
        );
    }

    // Currencies and prices that the payment provider does not accept are refused.
    for (more, pointer) in [
        (json!({"prices": [49]}), "/prices/0"),
        (json!({"prices": [100_000_000]}), "/prices/0"),
        (json!({"prices": [12_505], "currency": "KWD"}), "/prices/0"),
        (json!({"prices": [5_000], "currency": "GHS"}), "/currency"),
        (
            json!({
                "prices": [900],
                "pricing": [{
                    "type": "tiers",
                    "tiers": [{"places": 1, "price": 900}, {"price": 20}],
                }],
            }),
            "/pricing/0",
        ),
    ] {
        let refused = create(&staff, more).await.problem(422, "validation_failed");
        assert_eq!(
            (&refused["errors"][0]["pointer"], &refused["errors"][0]["code"]),
            (&json!(pointer), &json!("not_payable")),
            "{refused}"
        );
    }

    let listing = json!({
        "key": "in cedis",
        "name": "Highlife Night",
        "starts_at": dated("YYYY-05-01T19:30:00Z"),
        "currency": "GHS",
        "price": 5_000,
        "venue": {
            "name": "Harbour Hall",
            "city": "Accra",
            "country": "GH",
            "time_zone": "Africa/Abidjan",
            "capacity": 50,
        },
    });
    let imported = staff.post("/event/import", &json!({"events": [listing]})).await.expect(200);
    let error = &imported["data"][0]["errors"][0];
    assert_eq!(
        (&error["pointer"], &error["code"]),
        (&json!("/currency"), &json!("not_payable")),
        "{imported}"
    );
    assert!(
        error["detail"].as_str().is_some_and(|detail| detail.contains("use another currency")),
        "{imported}"
    );

    let unknown =
        create(&staff, json!({"currency": "ABC"})).await.problem(422, "validation_failed");
    assert_eq!(unknown["errors"][0]["pointer"], "/currency");
}

#[tokio::test]
async fn a_sale_ends_after_it_opens_and_before_the_doors_close() {
    let staff = coordinator();
    let late = json!({"starts_at": at_second(3600), "sales_end_at": at_second(100 * 3600)});
    assert_eq!(
        create(&staff, late).await.problem(422, "validation_failed")["errors"][0]["code"],
        "too_late"
    );

    let more = json!({"starts_at": at_second(3600), "on_sale_at": at_second(1800)});
    let path = format!("/event/{}", shop::id(&create(&staff, more).await.body));
    for (end, code) in [(99, "too_early"), (100 * 3600, "too_late")] {
        let tag =
            staff.get(&format!("{path}?consistency=linearizable")).await.expect(200)["version"]
                .to_string();
        let patch = staff
            .request("PATCH", &path)
            .header("If-Match", format!("\"{tag}\""))
            .json(&json!({"sales_end_at": at_second(end)}));
        assert_eq!(
            staff.send(patch).await.expect("a response").problem(422, "validation_failed")["errors"]
                [0]["code"],
            code
        );
    }
}
