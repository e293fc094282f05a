//! Everything with which a stranger causes e-mails or state. Each text is as long as it may be. He
//! has no proof: he opens no link, and pays for nothing.

use std::cell::RefCell;
use std::collections::BTreeSet;

use boxoffice_api::routes;
use boxoffice_ledger::limits::{
    EMAIL_BYTES_MAX, HOLD_ITEMS_MAX, PAYMENT_METHOD_BYTES_MAX, PERSON_NAME_CHARS_MAX,
    REASON_CHARS_MAX,
};
use boxoffice_ledger::model::questions::{ANSWERS_BYTES_MAX, QUESTIONS_MAX};
use boxoffice_tests::http::{Client, Reply, new_key};
use boxoffice_tests::people::{self, PASSWORD};
use boxoffice_tests::shop::{self, Terms};
use serde_json::{Value, json};

use crate::http::house::{House, best, limit_of, within_request_limits};

/// The start of every e-mail address that he names.
pub const VICTIM: &str = "victim";

const LABELS: [&str; QUESTIONS_MAX] = ["a", "b", "c", "d", "e", "f", "g", "h", "i", "j"];

#[derive(Clone, Copy, Debug)]
pub enum Attack {
    /// With its first session.
    Account,
    Guest,
    Key,
    /// Each ticket is refunded on its own.
    FreeOrder,
    /// A free ticket gets a new code, is offered, taken back and refunded.
    Transfer,
    DeclinedCard,
    UnknownCard,
    /// A payment that he leaves at the bank's page.
    AbandonedPayment,
    DroppedHold,
    /// The longest that a hold may have.
    Answers,
    WrongCode,
    QueueCode,
    PasswordReset,
    NewEmail,
    NewName,
    Session,
    WrongPassword,
    RefusedRequest,
    LogOutEverywhere,
}

impl Attack {
    /// In this order, each uses up another allowance that a purchase or a queue needs.
    pub const AGAINST_BUYERS: [Self; 5] =
        [Self::DeclinedCard, Self::WrongCode, Self::QueueCode, Self::DroppedHold, Self::Guest];

    /// How often the refills allow each in a day. Zero = it leaves no lasting state.
    pub const PER_DAY: [(Self, u64); 19] = [
        (Self::Account, 24),
        (Self::Guest, 43_200),
        (Self::Key, 14_400),
        (Self::FreeOrder, 43_200 / 51),
        (Self::Transfer, 14_400 / 3),
        (Self::DeclinedCard, 2_880),
        (Self::UnknownCard, 2_880),
        (Self::AbandonedPayment, 14_400),
        (Self::DroppedHold, 21_600),
        (Self::Answers, 43_200 / 34),
        (Self::WrongCode, 0),
        (Self::QueueCode, 0),
        (Self::PasswordReset, 14_400),
        (Self::NewEmail, 14_400),
        (Self::NewName, 43_200),
        (Self::Session, 43_200),
        (Self::WrongPassword, 4_320),
        (Self::RefusedRequest, 0),
        (Self::LogOutEverywhere, 43_200),
    ];
}

pub struct Stranger<'a> {
    house: &'a House,
    /// Buyers may refund its tickets, and answer its questions.
    free_event: String,
    visitor: Client,
    /// His newest account, and its address.
    account: Client,
    email: String,
    /// The allowances that have refused him.
    limits: RefCell<BTreeSet<String>>,
}

impl<'a> Stranger<'a> {
    /// He has no account until the first [`Attack::Account`].
    pub async fn new(house: &'a House, visitor: &Client) -> Self {
        let question = |label| json!({"label": label, "kind": "text", "per": "ticket"});
        let more = json!({"refunds": {"who": "buyer"}, "questions": LABELS.map(question)});
        let terms = Terms { more, ..Terms::free(2_000) };
        let free_event = shop::put_on_sale(&house.staff, &terms).await;
        let visitor = visitor.with_header("user-agent", &"x".repeat(500));
        Self {
            house,
            free_event,
            account: visitor.clone(),
            visitor,
            email: victim(),
            limits: RefCell::default(),
        }
    }

    /// Repeats an attack until it is refused.
    pub async fn use_up(&mut self, attack: Attack) {
        for _ in 0..1_000 {
            if self.run(attack).await.is_none() {
                return;
            }
        }
        panic!("no limit ends {attack:?}");
    }

    /// The names of the allowances that have refused him, sorted.
    pub fn limits(&self) -> Vec<String> {
        self.limits.borrow().iter().cloned().collect()
    }

    /// Returns the last response, or `None` if the attack was refused.
    pub async fn run(&mut self, attack: Attack) -> Option<Value> {
        let name = longest(PERSON_NAME_CHARS_MAX);
        let email = victim();
        match attack {
            Attack::Account => {
                let body = json!({"email": email, "name": name, "password": PASSWORD});
                self.post(&self.visitor, "/user", body).await?;
                self.email = email;
                self.log_in().await
            }
            Attack::Guest => {
                self.post(&self.visitor, "/user/guest", json!({"email": email, "name": name})).await
            }
            Attack::Key => {
                let body = json!({"name": longest(80), "scopes": ["book"]});
                self.post(&self.account, "/key", body).await
            }
            Attack::FreeOrder => self.refund(&self.order_free(HOLD_ITEMS_MAX).await?).await,
            Attack::Transfer => self.transfer(&email).await,
            Attack::DeclinedCard => self.fail_payment("pm_test_declined").await,
            Attack::UnknownCard => {
                self.fail_payment(&format!("pm_{}", "x".repeat(PAYMENT_METHOD_BYTES_MAX - 3))).await
            }
            Attack::AbandonedPayment => self.fail_payment("pm_test_3ds").await,
            Attack::DroppedHold => {
                self.delete(&self.hold(&self.house.event, HOLD_ITEMS_MAX).await?).await
            }
            Attack::Answers => {
                let hold = self.hold(&self.free_event, HOLD_ITEMS_MAX).await?;
                let body = answers(ANSWERS_BYTES_MAX / LABELS.len() / HOLD_ITEMS_MAX as usize);
                let reply =
                    self.send(&self.account, "PUT", &format!("{hold}/answers"), &body).await;
                self.delete(&hold).await;
                accepted(reply)
            }
            Attack::WrongCode => {
                let path = format!("/event/{}/code/GUESS", self.house.event);
                answered(self.send(&self.visitor, "GET", &path, &Value::Null).await)
            }
            Attack::QueueCode => {
                let path = format!("{}/pass", self.house.queue.path());
                self.post(&self.visitor, &path, json!({"email": email})).await
            }
            Attack::PasswordReset => {
                self.post(&self.visitor, "/user/password/reset", json!({"email": self.email})).await
            }
            Attack::NewEmail => {
                let body = json!({"email": email, "password": PASSWORD});
                self.post(&self.account, "/user/email", body).await
            }
            Attack::NewName => {
                let name = String::from_iter(
                    new_key().chars().chain(name.chars()).take(PERSON_NAME_CHARS_MAX),
                );
                accepted(self.send(&self.account, "PATCH", "/user", &json!({"name": name})).await)
            }
            Attack::Session => self.log_in().await,
            Attack::WrongPassword => {
                let body = json!({"email": email, "password": PASSWORD});
                answered(self.send(&self.visitor, "POST", "/session", &body).await)
            }
            Attack::RefusedRequest => {
                let path = format!("/event/{}/waitlist", self.free_event);
                answered(self.send(&self.account, "DELETE", &path, &Value::Null).await)
            }
            Attack::LogOutEverywhere => {
                self.log_in().await?;
                self.delete("/session?all=true").await
            }
        }
    }

    /// Calls each route that needs no staff with its example, as a new guest and as a new account.
    /// So a route that no attack knows also counts.
    pub async fn call_every_route(&mut self) {
        let mut open = Vec::from_iter(
            routes()
                .all
                .iter()
                .filter(|route| !route.access.is_for_staff() && !route.path.ends_with("/stream")),
        );
        // Those that end the session come last.
        open.sort_by_key(|route| route.method);
        let House { event, queue, .. } = self.house;
        for identity in [Attack::Guest, Attack::Account] {
            let session = self.run(identity).await.expect("a session");
            let client = people::as_person(&self.visitor, &session);
            let held = self.post(&client, &format!("/event/{event}/hold"), best(1)).await;
            let hold = shop::id(&held.expect("a hold"));
            for route in &open {
                let is_queue = route.path.contains("/queue") || route.path.contains("/wait/");
                let event = if is_queue { &queue.event } else { event };
                let path = route.path.replace("/event/{id}", &format!("/event/{event}"));
                let mut body = route.operation.example.clone();
                for (name, value) in [("email", victim()), ("payment_method", "pm_x".into())] {
                    if let Some(field) = body.get_mut(name) {
                        *field = value.into();
                    }
                }
                self.send(&client, route.method.name(), &path.replace("{hold}", &hold), &body)
                    .await;
            }
        }
    }

    async fn log_in(&mut self) -> Option<Value> {
        let body = json!({"email": self.email, "password": PASSWORD});
        let session = self.post(&self.visitor, "/session", body).await?;
        self.account = people::as_person(&self.visitor, &session);
        Some(session)
    }

    /// Returns the hold's path.
    async fn hold(&self, event: &str, seats: u32) -> Option<String> {
        let holds = format!("/event/{event}/hold");
        let held = self.post(&self.account, &holds, best(seats)).await?;
        Some(format!("{holds}/{}", shop::id(&held)))
    }

    async fn fail_payment(&self, method: &str) -> Option<Value> {
        let hold = self.hold(&self.house.event, HOLD_ITEMS_MAX).await?;
        let body = json!({"payment_method": method});
        let reply = self.send(&self.account, "POST", &format!("{hold}/pay"), &body).await;
        self.delete(&hold).await;
        answered(reply)
    }

    async fn order_free(&self, seats: u32) -> Option<Value> {
        let hold = self.hold(&self.free_event, seats).await?;
        let order = self.post(&self.account, &format!("{hold}/pay"), json!({})).await;
        if order.is_none() {
            self.delete(&hold).await;
        }
        order
    }

    async fn refund(&self, order: &Value) -> Option<Value> {
        let path = format!("/order/{}/refund", shop::id(order));
        let mut last = None;
        for ticket in order["tickets"].as_array()? {
            let body = json!({"tickets": [ticket], "reason": longest(REASON_CHARS_MAX)});
            last = Some(self.post(&self.account, &path, body).await?);
        }
        last
    }

    async fn transfer(&self, to: &str) -> Option<Value> {
        let order = self.order_free(1).await?;
        let ticket = format!("/user/ticket/{}", order["tickets"][0].as_str()?);
        self.post(&self.account, &format!("{ticket}/reissue"), Value::Null).await;
        let path = format!("{ticket}/transfer");
        let offer = self.post(&self.account, &path, json!({"to": to})).await;
        self.delete(&path).await;
        self.refund(&order).await;
        offer
    }

    async fn post(&self, client: &Client, path: &str, body: Value) -> Option<Value> {
        accepted(self.send(client, "POST", path, &body).await)
    }

    async fn delete(&self, path: &str) -> Option<Value> {
        accepted(self.send(&self.account, "DELETE", path, &Value::Null).await)
    }

    /// Waits for the limits that refill within seconds.
    async fn send(&self, client: &Client, method: &str, path: &str, body: &Value) -> Reply {
        let attempt = async || {
            let request = client.request(method, path).header("Idempotency-Key", new_key());
            let request = if body.is_null() { request } else { request.json(body) };
            client.send(request).await.expect("a response")
        };
        let reply = within_request_limits(&self.house.cluster, attempt).await;
        let decline = (reply.body["code"] == "too_many_declines").then_some("decline");
        self.limits.borrow_mut().extend(limit_of(&reply).or(decline).map(str::to_owned));
        assert_ne!(reply.status, 500, "{path}");
        reply
    }
}

/// The body with an answer of this length to every question, for the largest hold.
pub fn answers(length: usize) -> Value {
    let of_ticket =
        Value::from_iter((0..QUESTIONS_MAX).map(|id| (id.to_string(), "x".repeat(length))));
    json!({"tickets": vec![of_ticket; HOLD_ITEMS_MAX as usize]})
}

fn accepted(reply: Reply) -> Option<Value> {
    (reply.status < 300).then_some(reply.body)
}

fn answered(reply: Reply) -> Option<Value> {
    (reply.status != 429).then_some(reply.body)
}

/// Each character takes four bytes.
fn longest(chars: usize) -> String {
    "\u{20000}".repeat(chars)
}

/// A new e-mail address of the greatest length.
fn victim() -> String {
    let name = format!("{VICTIM}-{}", new_key());
    let label = "x".repeat(59);
    let email = format!("{name:x<64}@{label}.{label}.{label}.x.example");
    assert_eq!(email.len(), EMAIL_BYTES_MAX);
    email
}
