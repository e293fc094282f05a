//! Imports: each event has its own outcome, in the order of the request.

use serde_json::{Value, json};

use crate::harness::TestApp;

fn event(key: &str) -> Value {
    json!({
        "key": key,
        "name": "Evening",
        "venue": {
            "name": "Hall",
            "city": "Berlin",
            "country": "DE",
            "time_zone": "Europe/Berlin",
            "capacity": 500,
        },
        "performers": [{"name": "Somebody", "genre": "piano"}],
        "starts_at": "2027-05-01T19:30:00+02:00",
        "currency": "EUR",
        "price": 4500,
    })
}

#[tokio::test]
async fn each_event_has_its_own_outcome() {
    let app = TestApp::new();
    let mut wrong = event("wrong");
    wrong["venue"]["time_zone"] = json!("Moon/Sea");
    wrong["starts_at"] = json!("soon");
    let body = json!({"events": [wrong, event("new"), event("old"), event("new")]});
    let done = app.staff("POST", "/event/import", &body.to_string()).await;
    assert_eq!(done.status, 200, "{}", done.text);

    let statuses: Vec<&str> = done.json["data"]
        .as_array()
        .unwrap()
        .iter()
        .map(|line| line["state"].as_str().unwrap())
        .collect();
    assert_eq!(statuses, ["refused", "created", "existing", "refused"]);
    assert_eq!(
        (&done.json["created"], &done.json["existing"], &done.json["refused"]),
        (&json!(1), &json!(1), &json!(2))
    );
    assert_eq!(done.json["venues"], json!({"created": 1, "reused": 0}));

    let pointers: Vec<&str> = done.json["data"][0]["errors"]
        .as_array()
        .unwrap()
        .iter()
        .map(|error| error["pointer"].as_str().unwrap())
        .collect();
    assert_eq!(pointers, ["/venue/time_zone", "/starts_at"]);
    assert_eq!(done.json["data"][3]["errors"][0]["code"], "duplicate");
    assert_eq!(app.fake.writes(), ["import new old"]);
}

#[tokio::test]
async fn an_invalid_import_is_refused_as_a_whole() {
    let app = TestApp::new();
    let many: Vec<Value> = (0..501).map(|number| event(&number.to_string())).collect();
    for body in [
        json!({}),
        json!({"events": []}),
        json!({"events": many}),
        json!({"events": [{"key": 1}]}),
        json!({"events": [{}], "x": 1}),
    ] {
        let reply = app.staff("POST", "/event/import", &body.to_string()).await;
        assert_eq!(reply.status, 422, "{}", reply.text);
    }
    assert_eq!(
        app.as_role(boxoffice_ledger::command::Role::Customer, "POST", "/event/import", "{}")
            .await
            .status,
        403
    );
}

#[tokio::test]
async fn a_csv_file_is_imported_line_by_line() {
    let app = TestApp::new();
    let token = format!(
        "authorization: Bearer {}",
        app.token(boxoffice_ledger::command::Role::Coordinator, 1)
    );
    let headers = [token.as_str(), "idempotency-key: a-file-of-events", "content-type: text/csv"];
    let file = "Key;Name;Start;Venue;City;Country;Capacity;Price\n\
                a;A;01.05.2031 19:30;Hall;Bonn;DE;500;25,50\nb;B;soon;Hall;Bonn;DE;500;9";
    let done = app
        .send("POST", "/event/import?currency=EUR&time_zone=Europe/Berlin", &headers, file)
        .await;
    assert_eq!(
        (&done.json["created"], &done.json["data"][0]["source"]),
        (&json!(1), &json!("line 2")),
        "{}",
        done.text
    );
    assert_eq!(done.json["skipped"][0]["pointer"], "line 3, column 3 (Start)");

    for (body, code) in [
        (file, "invalid"),
        ("BEGIN:VCALENDAR", "unknown_format"),
        (r#"[{"@type": "Event"}]"#, "unknown_format"),
    ] {
        let refused = app.send("POST", "/event/import", &headers, body).await;
        assert_eq!(
            (refused.status.as_u16(), &refused.json["errors"][0]["code"]),
            (422, &json!(code)),
            "{}",
            refused.text
        );
    }

    let workbook = app.send("POST", "/event/import", &headers, "PK\u{3}\u{4}\u{14}\0").await;
    assert_eq!(workbook.json["errors"][0]["message"]["reason"], "workbook", "{}", workbook.text);
    assert!(workbook.text.contains("save it as .xlsx"));
    assert_eq!(app.fake.writes(), ["import csv:a"]);
}

#[tokio::test]
async fn json_may_begin_with_a_byte_order_mark() {
    let body = format!("\u{feff}{:#}", json!({"events": [event("new")]}));
    let done = TestApp::new().staff("POST", "/event/import", &body).await;
    assert_eq!(done.json["created"], 1, "{}", done.text);
}

#[tokio::test]
async fn a_workbook_is_a_list_whose_sheet_can_be_chosen() {
    let app = TestApp::new();
    let mut book = rust_xlsxwriter::Workbook::new();
    for (month, start) in [("May", "2031-05-01 19:30"), ("June", "2031-06-01 19:30")] {
        let sheet = book.add_worksheet().set_name(month).unwrap();
        sheet
            .write_row(0, 0, ["Key", "Name", "Start", "Venue", "City", "Capacity", "Price"])
            .unwrap();
        sheet.write_row(1, 0, [month, "Jazz", start, "Hall", "Bonn", "500", "25 EUR"]).unwrap();
    }
    let file = book.save_to_buffer().unwrap();
    let token = app.token(boxoffice_ledger::command::Role::Coordinator, 1);
    let token = format!("authorization: Bearer {token}");
    let kind = "content-type: application/vnd.openxmlformats-officedocument.spreadsheetml.sheet";
    let send = async |query: &str| {
        let path = format!("/event/import?time_zone=Europe/Berlin{query}");
        app.send_bytes("POST", &path, &[&token, "idempotency-key: a-workbook", kind], &file).await
    };

    let asked = send("").await;
    let message = &asked.json["errors"][0]["message"];
    assert_eq!([&message["reason"], &message["other"]], ["several_sheets", "May / June"]);
    assert_eq!(send("&sheet=June").await.json["created"], 1);
    assert_eq!(app.fake.writes(), ["import csv:June"]);
}
