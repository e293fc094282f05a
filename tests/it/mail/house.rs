//! A house whose mail server the test controls.

use boxoffice_cluster_config::groups::GroupCounts;

use super::*;

/// One node and its mail server.
pub struct House {
    pub cluster: Cluster,
    pub server: MailServer,
    pub staff: Client,
}

impl House {
    pub async fn start() -> Self {
        Self::start_with(Options::default()).await
    }

    pub async fn start_with(mut options: Options) -> Self {
        let server = MailServer::start(0).await.expect("a mail server");
        options.environment.extend([
            ("BOXOFFICE_SITE__CONTACT_EMAIL", "help@example.net".into()),
            ("BOXOFFICE_ALERTS__EMAIL", "ops@example.net".into()),
        ]);
        let groups = GroupCounts { events: 1, users: 1 };
        let options = Options { nodes: 1, groups, smtp: Some(server.url()), ..options };
        let cluster = Cluster::start(options).expect("the node starts");
        let staff = cluster.client(1, Role::Coordinator);
        Self { cluster, server, staff }
    }

    pub async fn event(&self) -> String {
        shop::put_on_sale(&self.staff, &Terms::free(8).priced(2000)).await
    }

    /// Returns the address of a new guest, and their order.
    pub async fn sell(&self, event: &str, seats: &[u32], method: &str) -> (String, Value) {
        let email = new_email("gus");
        let guest = people::guest(&self.cluster.anonymous_client(1), &email).await;
        let hold = shop::id(&shop::hold(&guest, event, seats).await.expect(201));
        let path = format!("/event/{event}/hold/{hold}");
        (email, shop::pay_with(&guest, &path, method).await.expect(200))
    }

    pub async fn refund(&self, order: &Value, body: Value) {
        shop::await_capture(&self.staff, order).await;
        let path = format!("/order/{}/refund", shop::id(order));
        let _ = self.staff.post(&path, &body).await.expect(201);
    }

    pub async fn cancel(&self, event: &str) {
        let cancelled = self.staff.post(&format!("/event/{event}/cancel"), &json!({})).await;
        assert!(matches!(cancelled.status, 200 | 202), "{}", cancelled.text);
    }

    pub async fn await_failed_refund(&self, order: &Value) {
        let path = format!("/order/{}", shop::id(order));
        let has_failed = async || self.staff.get(&path).await.body["refunds"][0]["state"].take();
        let has_failed = async || (has_failed().await == "failed").then_some(());
        shop::eventually("the failure of the refund", TIMEOUT, has_failed).await;
    }

    pub async fn await_unsent(&self, queue: &str, count: usize) {
        let operator = self.cluster.client(1, Role::Operator);
        let line = format!("boxoffice_emails_unsent{{queue=\"{queue}\"}} {count}.0\n");
        let is_there = async || operator.get("/metrics").await.text.contains(&line).then_some(());
        shop::eventually(&line, TIMEOUT, is_there).await;
    }

    /// Waits until the accounts know of all changes.
    pub async fn await_deliveries(&self) {
        let operator = self.cluster.client(1, Role::Operator);
        shop::eventually("empty outboxes", TIMEOUT, async || {
            let metrics = operator.get("/metrics").await.text;
            let line = metrics.lines().find(|line| line.starts_with("boxoffice_outbox_waiting"))?;
            (line.rsplit(' ').next()?.parse() == Ok(0.0_f64)).then_some(())
        })
        .await;
    }

    /// Lets the server work, and waits until nothing is left to send.
    pub async fn send_all(&self) {
        self.server.set(Behaviour::default());
        for queue in ["urgent", "transactional", "bulk"] {
            self.await_unsent(queue, 0).await;
        }
    }

    pub async fn confirmed(&self) -> (Client, String) {
        let (person, email) = account(&self.cluster, 1).await;
        let _ = person.post("/user/email", &json!({"email": email, "password": PASSWORD})).await;
        let link = async || people::token(self.messages(&email).first()?, "email");
        let token = shop::eventually("the link to confirm", TIMEOUT, link).await;
        let _ = person.post("/user/email/confirm", &json!({"token": token})).await.expect(200);
        (person, email)
    }

    pub fn messages(&self, to: &str) -> Vec<String> {
        let to = format!("To: {to}\r\n");
        self.server.messages().into_iter().filter(|message| message.contains(&to)).collect()
    }

    /// The first two words of each subject, sorted.
    pub fn subjects(&self, to: &str) -> Vec<String> {
        let start = |message: &String| {
            let subject = message.lines().find_map(|line| line.strip_prefix("Subject: "))?;
            Some(Vec::from_iter(subject.split(' ').take(2)).join(" "))
        };
        let mut subjects = Vec::from_iter(self.messages(to).iter().filter_map(start));
        subjects.sort();
        subjects
    }
}
