//! An evening at a venue: ticket types, sales at the box office, finding orders, reports and
//! exports, and stewards without accounts.

use boxoffice_ledger::command::Role;
use boxoffice_tests::http::{Client, TIMEOUT, new_key};
use boxoffice_tests::people::{self, PASSWORD};
use boxoffice_tests::shop::{self, Terms, id};
use serde_json::{Value, json};

use crate::accounts::audit::entries;
use crate::catalog::corrections::change;
use crate::payments::questions::{column, csv};
use crate::shared::{buyer, cluster, coordinator};

/// An event of 8 seats at 20.00 with 19 % tax, whose doors are open.
async fn evening(staff: &Client) -> String {
    let types = json!([
        {"name": "Child", "percent_bps": 5000, "gate_note": "Under 14"},
        {"name": "Companion", "amount": 0, "accompanied": true},
    ]);
    let more = json!({
        "starts_at": shop::in_an_hour(),
        "ticket_types": types,
        "tax_ppm": 190_000,
        "refunds": {"who": "buyer"},
    });
    shop::put_on_sale(staff, &Terms { more, per_user_limit: 3, ..Terms::free(8).priced(2000) })
        .await
}

/// Sells seats at the box office. Returns the order.
async fn sell(staff: &Client, event: &str, seats: &[u32], payment: Value) -> Value {
    let hold = staff
        .post(&format!("/event/{event}/hold"), &json!({"seats": seats, "in_person": true}))
        .await
        .expect(201);
    let path = format!("/event/{event}/hold/{}/pay", id(&hold));
    let key = new_key();
    let order = staff.post_with(&path, &key, &payment).await.expect(200);
    assert_eq!(staff.post_with(&path, &key, &payment).await.expect(200)["id"], order["id"]);
    order
}

/// The rows of an export, without the header. No cell in these tests has a comma.
async fn export(staff: &Client, path: &str) -> Vec<Vec<String>> {
    let reply = staff
        .send(staff.request("GET", path).header("Accept", "text/csv"))
        .await
        .expect("a response");
    assert_eq!(
        (reply.status, reply.header("content-type")),
        (200, Some("text/csv; charset=utf-8"))
    );
    reply.text.lines().skip(1).map(|line| line.split(',').map(str::to_owned).collect()).collect()
}

/// The actions in the audit trails of the catalog and of the event's group that concern this
/// object.
async fn audited(event: &str, object: &str) -> Vec<String> {
    let operator = cluster().client(1, Role::Operator);
    let mut found = Vec::new();
    for group in [0, cluster().group_of_event(event)] {
        found.extend(entries(&operator, group, "staff", |entry| entry["target"] == object).await);
    }
    found
        .iter()
        .filter_map(|entry| {
            Some(format!("{} {}", entry["action"].as_str()?, entry["detail"].as_str()?))
        })
        .collect()
}

#[tokio::test]
async fn types_are_chosen_after_the_hold_and_keep_their_price() {
    let staff = coordinator();
    let fan = buyer(1);
    let event = evening(&staff).await;
    let hold = id(&shop::hold(&fan, &event, &[0, 1]).await.expect(201));
    let path = format!("/event/{event}/hold/{hold}");
    let choose = async |types: Value| fan.patch(&path, &json!({"ticket_types": types})).await;
    let _ = choose(json!(["Senior", null])).await.problem(422, "validation_failed");
    let two_companions = choose(json!(["Companion", "Companion"])).await;
    assert_eq!(two_companions.problem(409, "ticket_type_refused")["reason"], "too_many");
    assert_eq!(fan.get(&path).await.expect(200)["tickets"][0]["type_prices"][0]["amount"], 1000);
    let chosen = choose(json!([null, "Child"])).await.expect(200);
    assert_eq!(chosen["total"]["amount"], 3000);
    assert_eq!(chosen["tickets"][1]["ticket_type"], "Child");

    let changed =
        change(&staff, &event, json!({"ticket_types": [{"name": "Child", "percent_bps": 9000}]}))
            .await
            .expect(200);
    assert_eq!(
        [&changed["ticket_types"][0]["active"], &changed["ticket_types"][1]["active"]],
        [true, false]
    );

    let missing =
        fan.post(&format!("{path}/pay"), &json!({})).await.problem(422, "validation_failed");
    assert_eq!(missing["errors"][0]["pointer"], "/payment_method");
    let order = shop::pay(&fan, &event, &hold).await.expect(200);
    let ticket = fan
        .get(&format!("/user/ticket/{}", order["tickets"][1].as_str().expect("an id")))
        .await
        .expect(200);
    assert_eq!(
        (&ticket["ticket_type"], &ticket["price"]["amount"]),
        (&json!("Child"), &json!(1000))
    );
    assert_eq!(fan.get(&format!("/order/{}", id(&order))).await.expect(200)["tax"]["amount"], 479);
}

#[tokio::test]
async fn orders_are_sold_found_refunded_and_add_up_to_the_cent() {
    let staff = coordinator();
    let visitor = cluster().anonymous_client(2);
    let event = evening(&staff).await;
    let email = people::register(&visitor, "lena").await.email;
    let fan =
        people::as_person(&visitor, &people::log_in(&visitor, &email, PASSWORD).await.expect(201));
    let _ = fan.patch("/user", &json!({"name": "Lena M\u{fc}ller"})).await.expect(200);
    let online = shop::pay(&fan, &event, &id(&shop::hold(&fan, &event, &[0, 1]).await.expect(201)))
        .await
        .expect(200);
    let _ = staff
        .post(
            &format!("/event/{event}/block"),
            &json!({"seats": [2], "action": "block", "reason": "house"}),
        )
        .await
        .expect(200);
    let _ = staff.post(&format!("/event/{event}/close"), &json!({})).await.expect(200);
    let cash =
        sell(&staff, &event, &[2, 3, 4, 5], json!({"in_person": "cash", "name": "=cmd|x"})).await;
    let guest = people::new_email("guest");
    let free_order = sell(&staff, &event, &[6], json!({"in_person": "free", "email": guest})).await;
    assert_eq!(free_order["total"]["amount"], 0);
    cluster().email_with(&guest, "An Evening of Tests").await.expect("the tickets are mailed");

    let receipt = cash["receipt"].as_str().expect("a number");
    for (text, order) in [
        (receipt, &cash),
        ("muller", &online),
        (email.as_str(), &online),
        ("%232", &cash),
        (id(&cash).as_str(), &cash),
    ] {
        let found = staff.get(&format!("/event/{event}/order?q={text}")).await.expect(200);
        assert_eq!(
            (found["data"].as_array().map(Vec::len), &found["data"][0]["id"]),
            (Some(1), &order["id"]),
            "{text}"
        );
    }
    let first = staff.get(&format!("/event/{event}/order?limit=2")).await.expect(200);
    let rest = staff
        .get(&format!(
            "/event/{event}/order?cursor={}",
            first["next_cursor"].as_str().expect("a cursor")
        ))
        .await
        .expect(200);
    assert_eq!(
        [&first["data"][0]["receipt"], &rest["data"][0]["receipt"]],
        [&json!(receipt.replace("-2", "-3")), &online["receipt"]]
    );
    let refund = async |order: &Value| {
        let body = json!({"tickets": [order["tickets"][0]]});
        let options = format!(
            "/order/{}/options?tickets={}",
            id(order),
            order["tickets"][0].as_str().expect("an id")
        );
        assert_eq!(staff.get(&options).await.expect(200)["refund"]["amount"], 2000);
        let _ = buyer(1).get(&options).await.problem(404, "not_found");
        staff.post(&format!("/order/{}/refund", id(order)), &body).await.expect(201)
    };
    let _ = change(&staff, &event, json!({"tax_ppm": 88_750})).await.expect(200);
    refund(&online).await;
    assert_eq!(refund(&cash).await["state"], "done", "cash is handed back");
    assert_eq!(staff.post(&format!("/order/{}/resend", id(&online)), &json!({})).await.status, 202);

    let report = staff.get(&format!("/event/{event}/report")).await.expect(200);
    let total = ["gross", "refunded", "net", "tax"]
        .map(|name| report["total"][name].as_i64().expect("an amount"));
    assert_eq!(
        (total, &report["by_seller"][0]["takings"]["net"]),
        ([12_000, 4000, 8000, 1277], &json!(6000))
    );
    assert_eq!(
        staff.get(&format!("/event/{event}/sale")).await.expect(200)["takings"],
        report["total"]
    );
    let managed = shop::managed_events(&staff, |one| one["id"] == event.as_str()).await;
    assert_eq!(managed[0]["revenue"]["amount"], 8000);
    let seller = cluster().client(2, Role::Seller);
    let listed = shop::managed_events(&seller, |one| one["id"] == event.as_str()).await;
    assert_eq!(listed[0].get("revenue"), None, "sellers may read no reports");
    let rows = export(&staff, &format!("/event/{event}/order")).await;
    let sum = |column: usize| {
        rows.iter()
            .map(|row| row[column].replace('.', "").parse::<i64>().expect("an amount"))
            .sum::<i64>()
    };
    assert_eq!(([10, 12, 14, 15].map(sum), &*rows[1][4]), (total, "'=cmd|x"));
    assert_eq!(export(&staff, &format!("/event/{event}/ticket?state=issued")).await.len(), 5);
    let at_provider = async || {
        let ledger = cluster().provider().ledger().await;
        let payments: Vec<&Value> =
            ledger.iter().filter(|line| line.to_string().contains(&event)).collect();
        (payments.len() == 1 && payments[0]["refunded"] == 2000)
            .then(|| payments[0]["amount"].clone())
    };
    assert_eq!(
        shop::eventually("the refund at the provider", TIMEOUT, at_provider).await,
        report["by_payment"][0]["takings"]["gross"]
    );
    assert!(audited(&event, &event).await.contains(&"data_exported 3 orders as CSV".to_owned()));
    assert_eq!(
        audited(&event, &id(&cash)).await[0],
        "sold_in_person 80.00 EUR for 4 tickets: cash"
    );

    // The bank also takes back what was refunded already.
    let _ = cluster()
        .provider()
        .client()
        .post("/sandbox/dispute", &json!({"payment_intent": rows[2][16], "status": "lost"}))
        .await
        .expect(200);
    let is_negative = async || {
        (export(&staff, &format!("/event/{event}/order")).await[2][14] == "-20.00").then_some(())
    };
    shop::eventually("a negative amount in the export", TIMEOUT, is_negative).await;
    cluster().email_with("help@example.net", &id(&online)).await.expect("the house is told");
}

#[tokio::test]
async fn orders_and_tickets_have_one_form_and_only_staff_see_names() {
    let staff = coordinator();
    let fan = buyer(1);
    let event = evening(&staff).await;
    let hold = id(&shop::hold(&fan, &event, &[0]).await.expect(201));
    let paid = shop::pay(&fan, &event, &hold).await.expect(200);
    let own = fan.get(&format!("/order/{}", id(&paid))).await.expect(200);
    for field in ["buyer", "confirmed_at", "tax", "tickets"] {
        assert_eq!(paid.get(field), Some(&own[field]), "{field}");
    }
    assert_eq!(own["buyer"].get("email"), None);

    let cash = sell(&staff, &event, &[1], json!({"in_person": "cash", "name": "Ada"})).await;
    for (kind, id, person) in
        [("order", &cash["id"], "buyer"), ("ticket", &cash["tickets"][0], "holder")]
    {
        let path = format!("/{kind}/{}", id.as_str().expect("an id"));
        let one = staff.get(&path).await.expect(200);
        let list = staff.get(&format!("/event/{event}/{kind}?q=Ada")).await.expect(200);
        assert_eq!(one, list["data"][0]);
        assert_eq!((&one[person]["name"], one.get("code")), (&json!("Ada"), None));
        assert!(matches!(fan.get(&path).await.status, 403 | 404));
    }
}

#[tokio::test]
async fn the_books_show_each_tax_rate_and_cash_that_nobody_collects() {
    let staff = coordinator();
    let terms = Terms { more: json!({"tax_ppm": 70_000}), ..Terms::free(2).priced(10_700) };
    let event = shop::put_on_sale(&staff, &terms).await;
    let email = people::new_email("taxed");
    let first = sell(&staff, &event, &[0], json!({"in_person": "cash", "email": email})).await;
    let _ = change(&staff, &event, json!({"tax_ppm": 190_000})).await.expect(200);
    let second = sell(&staff, &event, &[1], json!({"in_person": "cash"})).await;
    for (order, line) in
        [(&first, ";107,00;7,00;7%;100,00;0"), (&second, ";107,00;17,08;19%;89,92;0")]
    {
        let sold = export(&staff, &format!("/event/{event}/order?q={}", id(order))).await;
        let month = &sold[0][2][..7];
        let rows = export(&staff, &format!("/takings?month={month}&separator=semicolon")).await;
        let is_line = |row: &Vec<String>| row[0].contains(&event) && row.join(",").contains(line);
        assert!(rows.iter().any(is_line), "{rows:?}");
    }
    let _ = staff.post(&format!("/order/{}/refund", id(&first)), &json!({})).await.expect(201);
    cluster().email_with(&email, "including 7.00 EUR tax").await.expect("the refund's e-mail");

    let _ = staff.post(&format!("/event/{event}/cancel"), &json!({})).await.expect(200);
    let orders = format!("/event/{event}/order");
    let is_owed = async || (export(&staff, &orders).await[0][3] == "refund_owed").then_some(());
    shop::eventually("the debt", TIMEOUT, is_owed).await;
    let path = format!("/order/{}/refund", id(&second));
    let body = json!({"write_off": true});
    let _ = cluster().client(1, Role::Seller).post(&path, &body).await.problem(403, "forbidden");
    let _ = staff.post(&path, &body).await.expect(201);
    let row = export(&staff, &orders).await.remove(0);
    assert_eq!([&row[3], &row[14], &row[18]], ["refund_written_off", "107.00", "0.00"]);
}

#[tokio::test]
async fn exports_count_the_tickets_that_were_taken_back() {
    let staff = coordinator();
    let event = evening(&staff).await;
    let first = sell(&staff, &event, &[0, 1, 2, 3], json!({"in_person": "cash"})).await;
    let _ = staff.post(&format!("/order/{}/refund", id(&first)), &json!({})).await.expect(201);
    sell(&staff, &event, &[4, 5], json!({"in_person": "cash"})).await;
    let sum = |rows: &[Vec<String>], column: usize| {
        rows.iter().map(|row| row[column].parse::<i64>().expect("a count")).sum::<i64>()
    };
    let orders = export(&staff, &format!("/event/{event}/order")).await;
    assert_eq!([sum(&orders, 6), sum(&orders, 20)], [6, 4]);

    // A month can end between the two sales.
    let mut months: Vec<&str> = orders.iter().map(|row| &row[2][..7]).collect();
    months.dedup();
    let mut lines = Vec::new();
    for month in months {
        lines.extend(export(&staff, &format!("/takings?month={month}")).await);
    }
    lines.retain(|row| row.contains(&event));
    assert_eq!([sum(&lines, 7), sum(&lines, 15)], [6, 4]);
}

#[tokio::test]
async fn a_steward_without_an_account_admits_by_name_and_undoes_a_scan() {
    let staff = coordinator();
    let event = evening(&staff).await;
    let order =
        id(&sell(&staff, &event, &[0], json!({"in_person": "terminal", "name": "Ada Lovelace"}))
            .await);
    let code = staff.post(&format!("/order/{order}/print"), &json!({})).await.expect(200)["data"]
        [0]["code"]
        .clone();
    let access =
        staff.post(&format!("/event/{event}/gate/North/token"), &json!({})).await.expect(201);
    let steward = staff.with_token(access["token"].as_str().expect("a token"));
    let _ = shop::hold(&steward, &event, &[1]).await.problem(403, "forbidden");

    let door_list = format!("/event/{event}/gate/ticket");
    let listed = steward.get(&door_list).await.expect(200)["data"][0].clone();
    assert_eq!((&listed["name"], listed.get("email")), (&json!("Ada Lovelace"), None));
    let scan = async |field: &str, value: &Value| {
        steward
            .post(
                "/scan",
                &json!({field: value, "event": event, "gate": "North", "nonce": new_key()}),
            )
            .await
            .status
    };
    assert_eq!([scan("ticket", &listed["id"]).await, scan("code", &code).await], [200, 409]);
    assert_eq!(steward.get(&door_list).await.expect(200)["data"][0]["last_scan"]["manual"], true);
    let undo = steward
        .post(
            &format!("/event/{event}/scan/undo"),
            &json!({"ticket": listed["id"], "gate": "North"}),
        )
        .await;
    assert_eq!([undo.status, scan("code", &code).await], [204, 200]);
    assert_eq!(audited(&event, listed["id"].as_str().expect("an id")).await, ["scan_undone North"]);
    assert!(audited(&event, &event).await.contains(&"data_exported door list".to_owned()));
    assert_eq!(staff.delete(&format!("/event/{event}/gate/North")).await.status, 204);
    let _ = steward
        .get(&format!("{door_list}?consistency=linearizable"))
        .await
        .problem(404, "not_found");
}

#[tokio::test]
async fn the_till_keeps_the_name_of_a_seller() {
    let staff = coordinator();
    let event = evening(&staff).await;
    let (seller, _) = people::with_role(cluster(), 1, "seller").await;
    let name = seller.get("/user").await.expect(200)["name"].as_str().expect("a name").to_owned();
    sell(&seller, &event, &[0], json!({"in_person": "cash"})).await;
    let rename = seller.request("PATCH", "/user").json(&json!({"name": "Nobody"}));
    let _ = seller.send(rename).await.expect("a response").expect(200);
    shop::eventually("both names", TIMEOUT, async || {
        let report = staff.get(&format!("/event/{event}/report")).await.expect(200);
        (report["by_seller"][0]["seller"]["name"] == format!("Nobody ({name})")).then_some(())
    })
    .await;
}

#[tokio::test]
async fn staff_learn_which_buyers_an_e_mail_cannot_reach() {
    let staff = coordinator();
    let event = evening(&staff).await;
    let passer_by = sell(&staff, &event, &[0], json!({"in_person": "cash"})).await;
    sell(&staff, &event, &[1], json!({"in_person": "cash", "email": "reached@example.com"})).await;
    let found = staff.get(&format!("/event/{event}/recipients")).await.expect(200);
    let expected = json!([{"order": passer_by["id"], "receipt": passer_by["receipt"], "name": ""}]);
    assert_eq!([&found["count"], &found["unreachable"]], [&json!(1), &expected]);
}

#[tokio::test]
async fn the_refund_of_the_largest_order_has_a_quote() {
    let staff = coordinator();
    let event = shop::put_on_sale(&staff, &Terms::free(200).priced(2000)).await;
    let order = sell(&staff, &event, &Vec::from_iter(0..200), json!({"in_person": "cash"})).await;
    let tickets = order["tickets"].as_array().into_iter().flatten().filter_map(Value::as_str);
    let tickets = Vec::from_iter(tickets).join(",");
    let options =
        staff.get(&format!("/order/{}/options?tickets={tickets}", shop::id(&order))).await;
    assert_eq!(options.expect(200)["refund"]["amount"], 400_000);
}

#[tokio::test]
async fn a_refunded_ticket_has_no_fee_in_the_export_and_a_debt_is_not_settled() {
    let staff = coordinator();
    let more = json!({"booking_fee": {"fixed": 400}});
    let event = shop::put_on_sale(&staff, &Terms { more, ..Terms::free(2).priced(4_000) }).await;
    let order = sell(&staff, &event, &[0, 1], json!({"in_person": "cash"})).await;
    let first = json!({"tickets": [order["tickets"][0]]});
    let _ = staff.post(&format!("/order/{}/refund", id(&order)), &first).await.expect(201);
    assert_eq!(column(&csv(&staff, &event, "ticket").await, "booking_fee"), ["0.00", "4.00"]);

    let _ = staff.post(&format!("/event/{event}/cancel"), &json!({})).await.expect(200);
    let parts = shop::eventually("the debt", TIMEOUT, async || {
        let parts = staff.get(&format!("/event/{event}/report")).await.body["settlement"].take();
        (parts["owed"] == 4_000).then_some(parts)
    });
    let parts = parts.await;
    assert_eq!([&parts["artist_share"], &parts["booking_fee"]], [0, 0]);
}
