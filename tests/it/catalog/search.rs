//! "Search events (full text)": `GET /event/search/{query}` finds an event by any of its words, on
//! every node, shortly after it was created.

use std::time::Duration;

use boxoffice_tests::dates::dated;
use boxoffice_tests::http::{Client, TIMEOUT};
use boxoffice_tests::shop::{self, Terms};
use serde_json::json;

use crate::shared::{cluster, coordinator};

#[tokio::test]
async fn an_event_is_found_by_its_words_on_every_node() {
    let name = "Quixotic Zephyr Orchestra".to_owned();
    let event = shop::put_on_sale(&coordinator(), &Terms { name, ..Terms::free(2) }).await;
    for node in 1..=3 {
        let client = Client::at(&cluster().url(node));
        for query in ["quixotic", "ZEPHYR%20orchestra", "zephyr%20testville"] {
            let found =
                shop::eventually(&format!("node {node} finds {query}"), TIMEOUT, async || {
                    let page = client.get(&format!("/event/search/{query}")).await.expect(200);
                    page["data"]
                        .as_array()
                        .expect("a list")
                        .iter()
                        .find(|found| found["id"] == event.as_str())
                        .cloned()
                })
                .await;
            assert_eq!(found["name"], "Quixotic Zephyr Orchestra");
        }
        let none = client.get("/event/search/xylophagous").await.expect(200);
        assert_eq!(none["data"].as_array().map(Vec::len), Some(0));
    }
}

#[tokio::test]
async fn one_word_too_many_still_finds_the_event() {
    let name = "Nocturnal Wireless".to_owned();
    let event = shop::put_on_sale(&coordinator(), &Terms { name, ..Terms::free(2) }).await;
    let client = Client::at(&cluster().url(2));
    for query in [
        "nocturnal%20wireless%20tickets",
        "cheap%20nocturnal%20wireless",
        "nocturnal%20wirless%20seats",
    ] {
        shop::eventually(&format!("{query} to find it first"), TIMEOUT, async || {
            let page = client.get(&format!("/event/search/{query}")).await.expect(200);
            (page["data"][0]["id"] == event.as_str()).then_some(())
        })
        .await;
    }
}

#[tokio::test]
async fn days_are_in_the_time_zone_of_the_event() {
    let staff = coordinator();
    let venue = json!({
        "name": "Bowl",
        "city": "Los Angeles",
        "country": "US",
        "time_zone": "America/Los_Angeles",
    });
    let venue = shop::id(&staff.post("/venue", &venue).await.expect(201));
    assert!(
        staff
            .post(&format!("/venue/{venue}/plan"), &boxoffice_bench::seating_plan::plan(2))
            .await
            .status
            < 300
    );

    // 1 May, 20:00 in Los Angeles, which is 2 May in UTC and Berlin.
    let more = json!({"name": "Pacific Dusk", "starts_at": dated("YYYY-05-02T03:00:00Z")});
    let body = shop::event_body(&venue, &Terms { more, ..Terms::free(2) });
    let event = shop::id(
        &shop::post_until_done(&staff, "/event", &boxoffice_tests::http::new_key(), &body)
            .await
            .expect(201),
    );
    let client = Client::at(&cluster().url(3));
    let holds = async |path: &str| {
        let page = client.get(path).await.expect(200);
        page["data"].as_array().expect("a list").iter().any(|one| one["id"] == event.as_str())
    };
    for path in ["/event?city=Los%20Angeles", "/event/search/pacific%20dusk?limit=50"] {
        shop::eventually("the event", TIMEOUT, async || holds(path).await.then_some(())).await;
        assert!(holds(dated(&format!("{path}&from=YYYY-05-01&to=YYYY-05-02"))).await, "{path}");
        assert!(!holds(dated(&format!("{path}&from=YYYY-05-02&to=YYYY-05-03"))).await, "{path}");
    }
    assert!(
        holds(dated("/event/search/pacific%20YYYY-05-01")).await
            && !holds(dated("/event/search/pacific%20YYYY-05-02")).await
    );
    assert!(holds(dated("/event/search/pacific%201.5.YYYY")).await);
    assert!(holds(dated("/event/search/YYYY-05-01?city=Los%20Angeles")).await);
}

#[tokio::test]
async fn a_festival_is_listed_on_each_of_its_days_and_until_it_ends() {
    let staff = coordinator();
    let put = async |start: &str, end: &str| {
        let more = json!({"series": "marram", "starts_at": dated(start), "ends_at": dated(end)});
        shop::put_on_sale(&staff, &Terms { name: "Marram".into(), more, ..Terms::free(2) }).await
    };
    let festival = put("YYYY-07-30T12:00:00Z", "YYYY-08-03T01:00:00Z").await;
    let concert = put("YYYY-07-30T19:00:00Z", "YYYY-07-31T01:00:00Z").await;
    let client = Client::at(&cluster().url(2));
    let found = async |path: &str| {
        let page = client.get(dated(path)).await.expect(200);
        page["data"].as_array().expect("a list").iter().map(shop::id).collect::<Vec<_>>()
    };
    let paths = ["/event?series=marram", "/event/search?q=marram&series=marram"];
    for path in paths {
        shop::eventually("both", TIMEOUT, async || (found(path).await.len() == 2).then_some(()))
            .await;
        for range in ["YYYY-07-31&to=YYYY-08-01", "YYYY-08-02", "YYYY-08-01T12:00:00Z"] {
            assert_eq!(found(&format!("{path}&from={range}")).await, [festival.as_str()]);
        }
        assert!(found(&format!("{path}&from=YYYY-08-03")).await.is_empty(), "{path}");
    }
    assert_eq!(found("/event/search?q=marram+31.7.").await, [festival.as_str()]);

    let latest = "/event?series=marram&sort=start_desc&limit=1";
    let first = client.get(latest).await.expect(200);
    assert_eq!(first["data"][0]["id"], concert.as_str());
    assert!(first["data"][0]["last_day"].is_null());
    let cursor = first["next_cursor"].as_str().expect("a cursor");
    let second = client.get(&format!("{latest}&cursor={cursor}")).await.expect(200);
    assert_eq!(second["data"][0]["last_day"], dated("YYYY-08-02"));

    shop::start_soon(&staff, &festival).await;
    shop::start_soon(&staff, &concert).await;
    for path in paths {
        shop::eventually("only the festival to stay", TIMEOUT, async || {
            (found(path).await == [festival.as_str()]).then_some(())
        })
        .await;
    }
}

#[tokio::test]
async fn searches_distinguish_events_on_sale() {
    let staff = coordinator();
    let put = async |name: &str, more: serde_json::Value| {
        shop::put_on_sale(
            &staff,
            &Terms { name: format!("Obsidian {name}"), more, ..Terms::free(2) },
        )
        .await
    };
    let now = put("Now", json!({})).await;
    let later = put("Later", json!({"on_sale_at": dated("YYYY-01-01T00:00:00Z")})).await;
    let begun = put("Begun", json!({})).await;
    let client = Client::at(&cluster().url(1));
    let found = async |query: &str| {
        let page = client.get(&format!("/event/search/obsidian?limit=50{query}")).await.expect(200);
        page["data"].as_array().expect("a list").iter().map(shop::id).collect::<Vec<_>>()
    };
    shop::eventually("all three", TIMEOUT, async || (found("").await.len() == 3).then_some(()))
        .await;
    shop::start_soon(&staff, &begun).await;
    shop::eventually("the one that has begun to go", TIMEOUT, async || {
        (!found("").await.contains(&begun)).then_some(())
    })
    .await;
    assert_eq!(found("&on_sale=true").await, [now]);
    assert!(found("").await.contains(&later));
    let suggested = client.get("/event/suggest?q=obsidian").await.expect(200).to_string();
    assert!(suggested.contains("Obsidian Now") && !suggested.contains("Begun"), "{suggested}");
}

#[tokio::test]
async fn a_series_is_listed_once_with_its_next_date_that_has_tickets() {
    let staff = coordinator();
    let more = json!({"category": "vaudeville", "series": "revue"});
    let sold_out = shop::put_on_sale(&staff, &Terms { more, ..Terms::free(1) }).await;
    let copy = async |day: &str, mut body: serde_json::Value| {
        body["copy_of"] = json!(sold_out);
        body["starts_local"] = json!(dated(&format!("YYYY-{day}T20:00")));
        shop::id(
            &shop::post_until_done(&staff, "/event", &boxoffice_tests::http::new_key(), &body)
                .await
                .expect(201),
        )
    };
    let cancelled = copy("05-02", json!({})).await;
    let _draft = copy("05-03", json!({"draft": true})).await;
    let _not_open = copy("05-04", json!({"open_sale": false})).await;
    let next = copy("05-05", json!({})).await;
    let june = copy("06-01", json!({})).await;
    let single = copy("05-06", json!({"series": null})).await;
    let _ = shop::hold(&staff, &sold_out, &[0]).await.expect(201);
    let _ = staff.post(&format!("/event/{cancelled}/cancel"), &json!({})).await.expect(200);
    let get = async |path: &str| staff.get(path).await.expect(200);
    for list in
        ["/event?sort=start", "/event?sort=popular", "/event?sort=name", "/event/search?q=evening"]
    {
        let path = format!("{list}&category=vaudeville&collapse=series&limit=1");
        shop::eventually(&format!("two pages of {path}"), TIMEOUT, async || {
            let first = get(&path).await;
            let second = get(&format!("{path}&cursor={}", first["next_cursor"].as_str()?)).await;
            let shown = [&first, &second]
                .map(|page| json!([page["data"][0]["id"], page["data"][0]["more_dates"]]));
            (shown.contains(&json!([next, 3]))
                && shown.contains(&json!([single, null]))
                && second["has_more"] == false)
                .then_some(())
        })
        .await;
        assert_eq!(
            get(dated(&format!("{path}&from=YYYY-06-01"))).await["data"][0]["id"],
            june.as_str(),
            "{list}"
        );
        assert_eq!(
            get(&format!("{list}&series=revue")).await["data"].as_array().map(Vec::len),
            Some(4),
            "{list}"
        );
    }

    let counts = get("/event/search?category=vaudeville&collapse=series&facets=month").await;
    assert_eq!(
        counts["facets"][0]["values"],
        json!([{"value": dated("YYYY-05"), "events": 2}, {"value": dated("YYYY-06"), "events": 1}])
    );
    assert_eq!(get("/user/event?series=revue").await["data"].as_array().map(Vec::len), Some(6));

    for path in ["/event?series=a%20b", "/user/event?series=", "/event?collapse=true"] {
        assert_eq!(staff.get(path).await.status, 422, "{path}");
    }
}

#[tokio::test]
async fn a_search_takes_less_than_half_a_second() {
    let client = Client::at(&cluster().url(1));
    let _ = client.get("/event/search/warm").await.expect(200);
    for query in [
        "evening",
        "test%20hall",
        "a%20b%20c%20d%20e",
        "%22%27%28%29%5B%5D%7B%7D%2B-%21%3A%5E~%2A%3F",
        "AND%20OR%20NOT",
    ] {
        shop::assert_quick(query, Duration::from_millis(500), async || {
            let reply = client.get(&format!("/event/search/{query}")).await;
            assert_eq!(reply.status, 200, "{query}: {}", reply.text);
        })
        .await;
    }
}
