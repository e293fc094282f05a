//! An e-mail that waits for the mail server is true when it is sent.

use boxoffice_cluster_config::groups::GroupCounts;

use super::*;

/// One node and its mail server.
struct House {
    cluster: Cluster,
    server: MailServer,
    staff: Client,
}

impl House {
    async fn start() -> Self {
        let server = MailServer::start(0).await.expect("a mail server");
        let options = Options {
            nodes: 1,
            groups: GroupCounts { events: 1, users: 1 },
            smtp: Some(server.url()),
            environment: vec![
                ("BOXOFFICE_SITE__CONTACT_EMAIL", "help@example.net".into()),
                ("BOXOFFICE_ALERTS__EMAIL", "ops@example.net".into()),
            ],
            ..Options::default()
        };
        let cluster = Cluster::start(options).expect("the node starts");
        let staff = cluster.client(1, Role::Coordinator);
        Self { cluster, server, staff }
    }

    async fn event(&self) -> String {
        shop::put_on_sale(&self.staff, &Terms::free(8).priced(2000)).await
    }

    /// Returns the address of a new guest, and their order.
    async fn sell(&self, event: &str, seats: &[u32], method: &str) -> (String, Value) {
        let email = new_email("gus");
        let guest = people::guest(&self.cluster.anonymous_client(1), &email).await;
        let hold = shop::id(&shop::hold(&guest, event, seats).await.expect(201));
        let path = format!("/event/{event}/hold/{hold}");
        (email, shop::pay_with(&guest, &path, method).await.expect(200))
    }

    async fn refund(&self, order: &Value, body: Value) {
        shop::await_capture(&self.staff, order).await;
        let path = format!("/order/{}/refund", shop::id(order));
        let _ = self.staff.post(&path, &body).await.expect(201);
    }

    async fn cancel(&self, event: &str) {
        let cancelled = self.staff.post(&format!("/event/{event}/cancel"), &json!({})).await;
        assert!(matches!(cancelled.status, 200 | 202), "{}", cancelled.text);
    }

    async fn await_failed_refund(&self, order: &Value) {
        let path = format!("/order/{}", shop::id(order));
        let has_failed = async || self.staff.get(&path).await.body["refunds"][0]["state"].take();
        let has_failed = async || (has_failed().await == "failed").then_some(());
        shop::eventually("the failure of the refund", TIMEOUT, has_failed).await;
    }

    async fn await_unsent(&self, queue: &str, count: usize) {
        let operator = self.cluster.client(1, Role::Operator);
        let line = format!("boxoffice_emails_unsent{{queue=\"{queue}\"}} {count}.0\n");
        let is_there = async || operator.get("/metrics").await.text.contains(&line).then_some(());
        shop::eventually(&line, TIMEOUT, is_there).await;
    }

    /// Waits until the accounts know of all changes.
    async fn await_deliveries(&self) {
        let operator = self.cluster.client(1, Role::Operator);
        shop::eventually("empty outboxes", TIMEOUT, async || {
            let metrics = operator.get("/metrics").await.text;
            let line = metrics.lines().find(|line| line.starts_with("boxoffice_outbox_waiting"))?;
            (line.rsplit(' ').next()?.parse() == Ok(0.0_f64)).then_some(())
        })
        .await;
    }

    /// Lets the server work, and waits until nothing is left to send.
    async fn send_all(&self) {
        self.server.set(Behaviour::default());
        for queue in ["urgent", "transactional", "bulk"] {
            self.await_unsent(queue, 0).await;
        }
    }

    async fn confirmed(&self) -> (Client, String) {
        let (person, email) = account(&self.cluster, 1).await;
        let _ = person.post("/user/email", &json!({"email": email, "password": PASSWORD})).await;
        let link = async || people::token(self.messages(&email).first()?, "email");
        let token = shop::eventually("the link to confirm", TIMEOUT, link).await;
        let _ = person.post("/user/email/confirm", &json!({"token": token})).await.expect(200);
        (person, email)
    }

    fn messages(&self, to: &str) -> Vec<String> {
        let to = format!("To: {to}\r\n");
        self.server.messages().into_iter().filter(|message| message.contains(&to)).collect()
    }

    /// The first two words of each subject, sorted.
    fn subjects(&self, to: &str) -> Vec<String> {
        let start = |message: &String| {
            let subject = message.lines().find_map(|line| line.strip_prefix("Subject: "))?;
            Some(Vec::from_iter(subject.split(' ').take(2)).join(" "))
        };
        let mut subjects = Vec::from_iter(self.messages(to).iter().filter_map(start));
        subjects.sort();
        subjects
    }
}

#[tokio::test]
#[ignore = "campaign"]
async fn deferred_e_mails_follow_cancellations_refunds_and_transfers() {
    let house = House::start().await;
    let (ada, ada_email) = house.confirmed().await;
    let (bob, bob_email) = house.confirmed().await;
    let [moved, cancelled, other] = [house.event().await, house.event().await, house.event().await];
    house.server.set(Behaviour { refusals: usize::MAX, ..Behaviour::default() });

    let (refunded, order) = house.sell(&moved, &[0], "pm_test_ok").await;
    let (partly, two) = house.sell(&moved, &[1, 2], "pm_test_ok").await;
    house.await_unsent("transactional", 2).await;
    let new_date = json!({"starts_at": dated("YYYY-06-08T17:00:00Z")});
    let _ = house.staff.post(&format!("/event/{moved}/postpone"), &new_date).await.expect(200);
    house.await_unsent("bulk", 2).await;
    house.refund(&order, json!({})).await;
    house.refund(&two, json!({"tickets": [two["tickets"][0]]})).await;

    let (too_late, _) = house.sell(&cancelled, &[0], "pm_test_ok").await;
    house.cancel(&cancelled).await;

    let (unpaid, order) = house.sell(&other, &[0], "pm_test_refund_fails").await;
    house.refund(&order, json!({})).await;
    house.await_failed_refund(&order).await;
    let (paid, order) = house.sell(&other, &[1], "pm_test_refund_fails_later").await;
    house.refund(&order, json!({})).await;
    house.await_failed_refund(&order).await;
    house.refund(&order, json!({})).await;

    let order = shop::buy(&ada, &other, 2).await;
    let ticket = order["tickets"][0].as_str().expect("a ticket");
    let transfer = format!("/user/ticket/{ticket}/transfer");
    let _ = ada.post(&transfer, &json!({"to": bob_email})).await.expect(201);
    assert!(ada.send(ada.request("DELETE", &transfer)).await.expect("a response").status < 300);
    let _ = ada.post(&transfer, &json!({"to": bob_email})).await.expect(201);
    let _ = bob.post(&format!("/user/transfer/{ticket}/accept"), &json!({})).await.expect(200);
    house.refund(&order, json!({})).await;
    house.await_deliveries().await;
    // One receipt, one failed refund, and Ada's two offers and her transfer.
    house.await_unsent("transactional", 5).await;
    house.send_all().await;

    let found = [&too_late, &refunded, &partly, &paid, &bob_email, &ada_email, "help@example.net"];
    let expected = [
        "Cancelled: An",
        "Your refund",
        "New date:, Your refund, Your tickets",
        "Your refund, Your refund",
        "Confirm your, Your ticket",
        "Confirm your, You offered, You offered, Your refund, Your ticket",
        "A refund",
    ];
    assert_eq!(found.map(|to| house.subjects(to).join(", ")), expected);
    let receipt = house.messages(&partly).into_iter().find(|one| one.contains("Thank you"));
    says(&receipt.expect("the receipt"), &["seat 2: returned, no longer valid"]);
    assert_eq!(house.subjects(&unpaid), ["Your refund"; 2]);
    house.messages(&unpaid).iter().for_each(|one| says(one, &["could not refund 20.00 EUR"]));
}

#[tokio::test]
#[ignore = "campaign"]
async fn an_e_mail_that_waits_on_its_connection_follows_a_cancellation() {
    let house = House::start().await;
    let event = house.event().await;
    house.server.set(Behaviour { is_stalled: true, ..Behaviour::default() });
    let (email, _) = house.sell(&event, &[0], "pm_test_ok").await;
    let has_begun = async || (house.server.stalled() > 0).then_some(());
    shop::eventually("the e-mail about the order", TIMEOUT, has_begun).await;
    house.cancel(&event).await;
    house.await_unsent("bulk", 1).await;
    house.send_all().await;
    assert_eq!(house.subjects(&email), ["Cancelled: An"]);
}
