//! All deadlines follow the same rules, and none leaves buyers without time unnoticed. The venue is
//! in Berlin, where the clocks change on 30 March and 26 October.

use boxoffice_tests::dates::dated;
use boxoffice_tests::shop::{self, Terms, change, id};
use serde_json::{Value, json};

use crate::shared::{buyer, coordinator};

const DEADLINES: [&str; 4] =
    ["/sales_end_at", "/entry/transfer_until", "/refunds/until", "/exchange/until"];
const PAST: &str = "2020-01-01T00:00:00Z";

/// A full hour in UTC, such as `03-22T17`.
fn at(hour: &str) -> Value {
    json!(dated(&format!("YYYY-{hour}:00:00Z")))
}

/// An event on 23 March at 20:00 with every deadline at this time.
fn all_until(until: &Value) -> Value {
    json!({
        "starts_at": at("03-23T19"),
        "sales_end_at": until,
        "entry": {"transfer_until": until},
        "refunds": {"who": "buyer", "until": until},
        "exchange": {"until": until},
    })
}

fn terms_of(event: &Value) -> Value {
    let names = ["sales_end_at", "entry", "refunds", "exchange"].into_iter();
    names.filter_map(|name| Some((name, event.get(name)?.clone()))).collect()
}

fn codes(list: &Value) -> Vec<&str> {
    list.as_array().expect("a list").iter().filter_map(|one| one["code"].as_str()).collect()
}

async fn create(more: Value) -> String {
    shop::put_on_sale(&coordinator(), &Terms { more, ..Terms::free(2) }).await
}

#[tokio::test]
async fn every_deadline_keeps_its_hour_when_a_sold_event_is_copied_or_moved() {
    let staff = coordinator();
    for is_postponed in [false, true] {
        let event = create(all_until(&at("03-22T17"))).await;
        shop::buy(&buyer(1), &event, 0).await;
        for (start, until) in [
            ("03-30T18", "03-29T17"),
            ("10-26T19", "10-25T16"),
            ("03-09T19", "03-08T17"),
            ("06-01T18", "05-31T16"),
        ] {
            let mut body = json!({"starts_at": at(start), "allow_overlap": true});
            let mut copy = body.clone();
            copy["copy_of"] = json!(event);
            copy["series"] = json!(event);
            let copied = staff.post("/event", &copy).await.expect(201);
            let moved = if is_postponed {
                staff.post(&format!("/event/{event}/postpone"), &body).await
            } else {
                body["refunds"] = json!({"until": at(until)});
                change(&staff, &event, &body).await
            };
            for result in [copied, moved.expect(200)] {
                for pointer in DEADLINES {
                    assert_eq!(result.pointer(pointer), Some(&at(until)), "{pointer}, {start}");
                }
            }
        }
        for name in ["refunds", "exchange"] {
            let worse = json!({"starts_at": at("07-01T18"), name: {"until": at("06-30T15")}});
            let _ = change(&staff, &event, &worse).await.problem(409, "field_frozen");
        }
    }
}

#[tokio::test]
async fn terms_that_are_sent_back_change_nothing() {
    let staff = coordinator();
    let hours = json!({
        "refunds": {"who": "buyer", "until_hours_before": 3},
        "exchange": {"until_hours_before": 3},
    });
    for more in [all_until(&at("03-23T16")), all_until(&Value::Null), hours] {
        let event = create(more).await;
        shop::buy(&buyer(1), &event, 0).await;
        // Early doors cut the deadlines short, but only while they are early.
        let mut seen = Vec::new();
        for seconds in [3600, 5 * 3600, 3600] {
            let doors = json!({"entry": {"doors_before_s": seconds}});
            let read = terms_of(&change(&staff, &event, &doors).await.expect(200));
            assert_eq!(terms_of(&change(&staff, &event, &read).await.expect(200)), read);
            seen.push(read);
        }
        assert_eq!(seen[0], seen[2]);
    }
}

#[tokio::test]
async fn no_fixed_deadline_passes_without_a_date() {
    let staff = coordinator();
    let fan = buyer(1);
    let mut more = all_until(&at("03-22T17"));
    more["refunds"]["until"] = json!(PAST);
    let event = create(more).await;
    let orders = [shop::buy(&fan, &event, 0).await, shop::buy(&fan, &event, 1).await];
    let refunds = orders.map(|order| format!("/order/{}/refund", id(&order)));
    let path = format!("/event/{event}/postpone");
    let undated = staff.post(&path, &json!({})).await.expect(200);
    assert_eq!(DEADLINES.map(|pointer| undated.pointer(pointer)), [None; 4]);
    let _ = fan.post(&refunds[0], &json!({})).await.expect(201);

    let moved = staff.post(&path, &json!({"starts_at": at("03-09T19")})).await.expect(200);
    assert_eq!(codes(&moved["warnings"]), ["no_time_for_refunds"]);
    let _ = fan.post(&refunds[1], &json!({})).await.expect(409);
}

#[tokio::test]
async fn a_deadline_that_leaves_no_time_is_refused_or_has_a_warning() {
    let staff = coordinator();
    let event = create(json!({"on_sale_at": at("04-01T10")})).await;
    for (exchange, code) in [
        (json!({"until": PAST}), "in_the_past"),
        (json!({"until": at("04-01T10")}), "before_opening"),
        (json!({"until_hours_before": 2000}), "before_opening"),
        (json!({"until": at("04-20T10"), "until_hours_before": 5}), "conflict"),
    ] {
        let refused = change(&staff, &event, &json!({"exchange": exchange})).await.expect(422);
        assert_eq!(codes(&refused["errors"]), [code]);
    }
    for (body, warnings) in [
        (json!({"exchange": {"until": at("04-10T10")}}), ""),
        (json!({"on_sale_at": at("04-11T10")}), "no_time_for_exchanges"),
        (json!({"exchange": {"until": at("04-10T10"), "keep_fixed": 0}}), "no_time_for_exchanges"),
        (json!({"exchange": {"until": null}}), ""),
        (json!({"entry": {"transfer_until": PAST}}), "no_time_for_transfers"),
    ] {
        let saved = change(&staff, &event, &body).await.expect(200);
        assert_eq!(codes(&saved["warnings"]).join(" "), warnings, "{body}");
    }
}

#[tokio::test]
async fn a_presale_without_time_is_refused_for_a_code_and_a_warning_for_an_event() {
    let staff = coordinator();
    let event = create(json!({"on_sale_at": at("04-10T10")})).await;
    let promos = format!("/event/{event}/promo");
    let code = |name: &str| json!({"code": name, "presale": true, "from": at("04-05T10")});
    let _ = staff.post(&promos, &code("FANS")).await.expect(201);
    for (body, status) in [
        (json!({"from": at("04-10T10")}), 422),
        (json!({"from": at("04-11T10"), "active": false}), 200),
        (json!({"active": true}), 422),
        (json!({"from": at("04-05T10"), "active": true}), 200),
    ] {
        let _ = staff.patch(&format!("{promos}/FANS"), &body).await.expect(status);
    }
    for (body, of_code) in [
        (json!({"on_sale_at": at("04-04T10")}), "no_presale"),
        (json!({"open_sale": false}), "no_presale"),
        (json!({"open_sale": true}), ""),
    ] {
        let saved = change(&staff, &event, &body).await.expect(200);
        assert_eq!(codes(&saved["warnings"]), ["no_presale"], "{body}");
        let refused = staff.post(&promos, &code("MORE")).await.expect(422);
        assert_eq!(codes(&refused["errors"]), ["no_presale"]);
        let limited = staff.patch(&format!("{promos}/FANS"), &json!({"uses_max": 9})).await;
        assert_eq!(codes(&limited.expect(200)["warnings"]).join(" "), of_code);
    }
}
