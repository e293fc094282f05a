//! Refunds, sales with pending refunds, payments that wait for the buyer, and the payment
//! provider's webhook.

use boxoffice_api::config::ApiConfig;
use boxoffice_cluster_config::payment::ProviderKind;
use boxoffice_ledger::command::Role;
use boxoffice_ledger::ids::{OrderId, Slot, TicketId};
use serde_json::json;

use super::fake::event_id;
use super::harness::{TestApp, config};

#[tokio::test]
async fn checkout_pages_see_who_the_provider_is() {
    for (provider, name) in [
        (ProviderKind::None, "none"),
        (ProviderKind::Sandbox, "sandbox"),
        (ProviderKind::Stripe, "stripe"),
    ] {
        let app = TestApp::with(ApiConfig { provider, ..config() });
        assert_eq!(
            app.get("/payment/provider").await.json,
            json!({"object": "payment_provider", "name": name})
        );
    }
}

fn order() -> OrderId {
    OrderId::for_tickets(1_790_000_000_000, Slot::new(9), 1 << 20)
}

#[tokio::test]
async fn orders_and_tickets_can_be_refunded() {
    let app = TestApp::new();
    let ticket = TicketId::of_order(order(), 1);
    let path = format!("/order/{}/refund", order());
    let whole = app.user("POST", &path, "").await;
    assert_eq!(
        (whole.status.as_u16(), &whole.json["object"], &whole.json["state"]),
        (201, &json!("refund"), &json!("requested"))
    );

    let part = app
        .user("POST", &path, &json!({"tickets": [ticket.to_string()], "reason": "ill"}).to_string())
        .await;
    assert_eq!(
        (&part.json["tickets"], &part.json["reason"]),
        (&json!([ticket.to_string()]), &json!("ill"))
    );

    let one = app.user("POST", &format!("/user/ticket/{ticket}/refund"), "{}").await;
    assert_eq!((one.status.as_u16(), &one.json["tickets"]), (201, &json!([ticket.to_string()])));
    let free = app.as_role(Role::Coordinator, "POST", &path, r#"{"amount":300}"#).await;
    assert_eq!(free.json["amount"]["amount"], 300);
}

#[tokio::test]
async fn invalid_refunds_are_refused_with_a_pointer() {
    let app = TestApp::new();
    let path = format!("/order/{}/refund", order());
    let foreign = TicketId::of_order(OrderId::for_tickets(1, Slot::new(9), 2 << 20), 0).to_string();
    let own = TicketId::of_order(order(), 0).to_string();
    let many = vec![own.clone(); 201];
    for (body, pointer, code) in [
        (json!({"tickets": [foreign]}), "/tickets/0", "wrong_order"),
        (json!({"tickets": [own, own]}), "/tickets/1", "duplicate"),
        (json!({"tickets": ["x"]}), "/tickets/0", "invalid_id"),
        (json!({"tickets": many}), "/tickets", "too_many"),
        (json!({"amount": 0}), "/amount", "out_of_range"),
        (json!({"amount": -1}), "/amount", "wrong_type"),
        (json!({"amount": 1, "write_off": true}), "/write_off", "conflict"),
        (json!({"price": 1}), "/price", "unknown_field"),
    ] {
        let reply = app.user("POST", &path, &body.to_string()).await;
        let error = &reply.json["errors"][0];
        assert_eq!(
            (reply.status.as_u16(), &error["pointer"], &error["code"]),
            (422, &json!(pointer), &json!(code)),
            "{body}"
        );
    }
    assert_eq!(app.user("POST", "/order/ord_x/refund", "").await.status, 404);
    assert!(app.fake.writes().is_empty(), "{:?}", app.fake.writes());
}

#[tokio::test]
async fn a_payment_that_waits_says_where_to_go() {
    let app = TestApp::new();
    let held = app.user("POST", &format!("/event/{}/hold", event_id()), r#"{"seats":[1]}"#).await;
    let pay = format!("/event/{}/hold/{}/pay", event_id(), held.json["id"].as_str().unwrap());
    let reply = app.user("POST", &pay, r#"{"payment_method":"slow"}"#).await;
    assert_eq!((reply.status.as_u16(), &reply.json["payment"]), (202, &json!("requires_action")));
    assert_eq!(reply.json["next_action"], json!({"url": "https://bank.example/1"}));
}

#[tokio::test]
async fn a_coordinator_sees_how_far_refunds_have_come() {
    let app = TestApp::new();
    let sale =
        app.as_role(Role::Coordinator, "GET", &format!("/event/{}/sale", event_id()), "").await;
    assert_eq!(
        (&sale.json["state"], &sale.json["refunds"]["pending"]),
        (&json!("cancelled"), &json!(1))
    );
}

#[tokio::test]
async fn a_message_of_the_provider_needs_its_signature() {
    let app = TestApp::new();
    let path = "/payment/webhook";
    let body = r#"{"id":"evt_1"}"#;
    assert_eq!(app.send("POST", path, &["stripe-signature: t=1,v1=00"], body).await.status, 204);
    assert_eq!(app.fake.writes(), ["payment_event t=1,v1=00 14"]);
    let forged = app.send("POST", path, &["stripe-signature: forged"], body).await;
    assert_eq!((forged.status.as_u16(), forged.code()), (401, "bad_signature"));
    assert_eq!(app.send("POST", path, &[], body).await.status, 400);
}

#[tokio::test]
async fn a_workbook_with_too_many_rows_is_refused_before_its_first_byte() {
    let app = TestApp::new();
    let token = app.token(Role::Admin, 1);
    let workbook = "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet";
    // The titles take one of a worksheet's 1,048,576 rows.
    for (customers, accept, status) in
        [(1_048_576, workbook, 406), (1_048_575, workbook, 200), (1_048_576, "text/csv", 200)]
    {
        app.fake.inner.lock().customers = customers;
        let request = axum::http::Request::get("/export/customers")
            .header("authorization", format!("Bearer {token}"))
            .header("accept", accept);
        let request = request.body(axum::body::Body::empty()).unwrap();
        let response = app.api.respond(request, std::net::Ipv4Addr::LOCALHOST.into()).await;
        assert_eq!(response.status(), status, "{customers} {accept}");
        let is_audited = app.fake.inner.lock().calls.contains(&"record_house_export".into());
        assert_eq!(is_audited, status == 200);
    }
}
