//! One address can make the cluster store, mail and ask of the provider only what
//! `docs/security.md` says, and keeps nobody else out. A crowd behind one address is still served.

use std::cell::Cell;
use std::time::{Duration, Instant};

use boxoffice_api::routes;
use boxoffice_bench::mail_server::{Behaviour, MailServer};
use boxoffice_cluster_config::file::Limits;
use boxoffice_ledger::command::Role;
use boxoffice_tests::budget::{Load, permit};
use boxoffice_tests::cluster::{Cluster, Options};
use boxoffice_tests::http::{Client, Reply, TIMEOUT, new_key};
use boxoffice_tests::people::{self, PASSWORD, new_email};
use boxoffice_tests::queue::{Queue, code_in};
use boxoffice_tests::shop::{self, Terms};
use futures::{StreamExt, stream};
use serde_json::{Value, json};

use crate::backup::clusters::files_in;

const STRANGER: &str = "192.0.2.1";

/// One node behind a proxy, with an event on sale and another one with a queue.
struct Shop {
    cluster: Cluster,
    mail: MailServer,
    event: String,
    queue: Queue,
}

impl Shop {
    async fn start(limits: Limits) -> Self {
        let mail = MailServer::start(0).await.expect("a port");
        let limits = Limits { proxies: vec!["127.0.0.1".into()], ..limits };
        let options = Options { nodes: 1, limits, smtp: Some(mail.url()), ..Options::default() };
        let cluster = Cluster::start(options).expect("the node starts");
        let staff = cluster.client(1, Role::Coordinator);
        let event = shop::put_on_sale(&staff, &Terms::free(2_000).priced(2_000)).await;
        let queue = Queue::open(&staff, 10, shop::in_an_hour).await;
        Self { cluster, mail, event, queue }
    }

    fn client(&self, address: &str) -> Client {
        self.cluster.anonymous_client(1).at_address(address)
    }

    async fn ask_for_code(&self, client: &Client, email: &str) -> Reply {
        send(client, "POST", &format!("{}/pass", self.queue.path()), &json!({"email": email})).await
    }

    /// Joins the queue, and buys a seat as a guest. Every fourth person releases a hold first.
    async fn serve_fan(&self, address: &str, seat: u32) {
        let client = self.client(address);
        let email = new_email("fan");
        let inbox = self.mail.next_to(&email);
        self.ask_for_code(&client, &email).await.expect(202);
        let message = tokio::time::timeout(TIMEOUT, inbox).await.expect("a code").expect("a code");
        let proof = json!({"email": email, "code": code_in(&String::from_utf8_lossy(&message))});
        self.queue.fan(client.clone(), &proof).await.join().await;
        let guest = people::guest(&client, &email).await;
        if seat.is_multiple_of(4) {
            let hold = shop::id(&shop::hold(&guest, &self.event, &[seat]).await.expect(201));
            guest.delete(&format!("/event/{}/hold/{hold}", self.event)).await.expect(204);
        }
        shop::buy(&guest, &self.event, seat).await;
    }

    /// A guest holds a seat, pays with nothing, and releases it. Returns whether it was held.
    async fn fail_order(&self, guest: &Client) -> bool {
        let holds = format!("/event/{}/hold", self.event);
        let held = send(guest, "POST", &holds, &json!({"seats": [1_999]})).await;
        if held.status == 201 {
            let hold = format!("{holds}/{}", shop::id(&held.body));
            send(guest, "POST", &format!("{hold}/pay"), &json!({"payment_method": "pm_nothing"}))
                .await;
            send(guest, "DELETE", &hold, &Value::Null).await;
        }
        held.status == 201
    }

    /// Calls each route that needs no staff with its example, and a new e-mail address. Those that
    /// end the session come last.
    async fn call_every_route(&self, client: &Client, seat: u32) {
        let mut open = Vec::from_iter(
            routes()
                .all
                .iter()
                .filter(|route| !route.access.is_for_staff() && !route.path.ends_with("/stream")),
        );
        open.sort_by_key(|route| route.method);
        let holds = format!("/event/{}/hold", self.event);
        let held = send(client, "POST", &holds, &json!({"seats": [seat]})).await;
        for route in open {
            let is_queue = route.path.contains("/queue") || route.path.contains("/wait/");
            let event = if is_queue { &self.queue.event } else { &self.event };
            let path = route.path.replace("/event/{id}", &format!("/event/{event}"));
            let path = path.replace("{hold}", held.body["id"].as_str().unwrap_or("none"));
            let mut body = route.operation.example.clone();
            for (name, value) in [("email", new_email("victim")), ("payment_method", "pm_x".into())]
            {
                if let Some(field) = body.get_mut(name) {
                    *field = value.into();
                }
            }
            let reply = send(client, route.method.name(), &path, &body).await;
            assert_ne!(reply.status, 500, "{path}");
        }
    }
}

/// Sends a request as soon as the limits of all requests allow it.
async fn send(client: &Client, method: &str, path: &str, body: &Value) -> Reply {
    shop::eventually("the rate limit", TIMEOUT, async || {
        let request = client.request(method, path).header("Idempotency-Key", new_key());
        let request = if body.is_null() { request } else { request.json(body) };
        let reply = client.send_once(request).await.expect("a response");
        let limit = reply.header("ratelimit").and_then(|text| text.split('"').nth(1));
        (!matches!(limit, Some("address" | "user"))).then_some(reply)
    })
    .await
}

/// A new guest, or a new account. Without a session, if that is refused.
async fn new_identity(client: &Client, is_guest: bool) -> Client {
    let email = new_email("victim");
    let session = if is_guest {
        send(client, "POST", "/user/guest", &json!({"email": email})).await
    } else {
        send(
            client,
            "POST",
            "/user",
            &json!({"email": email, "name": "Eve", "password": PASSWORD}),
        )
        .await;
        send(client, "POST", "/session", &json!({"email": email, "password": PASSWORD})).await
    };
    session.body["access_token"].as_str().map_or(client.clone(), |token| client.with_token(token))
}

#[tokio::test]
#[ignore = "long campaign"]
async fn a_stranger_stays_within_the_bounds_on_every_route() {
    let _permit = permit(Load::Heavy);
    let shop = Shop::start(Limits::default()).await;
    let stranger = shop.client(STRANGER);
    let since = Instant::now();
    let bound =
        |burst: u64, per_minute: u64| burst + per_minute * (since.elapsed().as_secs() / 60 + 1);
    let fans = Cell::new(0);
    let honest = async || {
        let number = fans.replace(fans.get() + 1);
        shop.serve_fan(&format!("198.51.100.{number}"), 1_900 + number).await;
    };

    let mut holds = 0;
    for round in 0..10 {
        let [guest, other] =
            [new_identity(&stranger, true).await, new_identity(&stranger, round % 2 == 1).await];
        let orders = async {
            for _ in 0..50 {
                holds += u64::from(shop.fail_order(&guest).await);
            }
        };
        let guests = async {
            for _ in 0..8 * round {
                new_identity(&stranger, true).await;
            }
        };
        let codes = async {
            for _ in 0..40 {
                shop.ask_for_code(&stranger, &new_email("victim")).await;
            }
        };
        tokio::join!(shop.call_every_route(&other, 1_000 + round), orders, guests, codes, honest());
    }
    let mut guests = 0;
    while send(&stranger, "POST", "/user/guest", &json!({"email": new_email("x")})).await.status
        != 429
    {
        guests += 1;
        assert!(guests <= bound(600, 30));
    }
    honest().await;

    let calls = shop.cluster.provider().calls().await.saturating_sub(2 * u64::from(fans.get()));
    let emails =
        shop.mail.take_arrivals().iter().filter(|(to, _)| to.starts_with("victim")).count();
    shop.cluster.json(&["backup", "create", "-o", "json"]).expect("it takes snapshots");
    let state: usize =
        files_in(&shop.cluster.data_dir(1).join("snapshots")).values().map(Vec::len).sum();
    let seen = [holds, calls, emails as u64, state as u64 / 1_000];
    let bounds = [bound(300, 15), bound(30, 4), bound(200, 10), bound(900, 45)];
    println!("holds, calls, e-mails and kB: {seen:?}, at most {bounds:?}");
    assert!(seen.iter().zip(bounds).all(|(seen, bound)| (10..=bound).contains(seen)));
}

#[tokio::test]
#[ignore = "campaign"]
async fn a_stranger_who_registers_an_address_can_mail_it_nothing() {
    let shop = Shop::start(Limits::default()).await;
    let stranger = shop.client(STRANGER);
    let account = new_identity(&stranger, false).await;
    account.post("/key", &json!({"name": "Your refund", "scopes": ["book"]})).await.expect(201);
    account.delete("/session?all=true").await.expect(204);
    new_identity(&stranger, true).await.delete("/session?all=true").await.expect(204);

    // Notices are sent in order.
    shop.serve_fan("198.51.100.1", 0).await;
    let sent = shop::eventually("the tickets", TIMEOUT, async || {
        Some(shop.mail.messages().concat()).filter(|sent| sent.contains("Your tickets for"))
    })
    .await;
    assert!(!sent.contains("victim"));
}

/// As in `docs/on-sale.md`.
fn raised() -> Limits {
    Limits { address_per_minute: 120_000, ..Limits::default() }
}

#[tokio::test]
#[ignore = "campaign"]
async fn one_address_cannot_take_all_places_for_codes() {
    let shop = Shop::start(raised()).await;
    shop.mail.set(Behaviour { latency: Duration::from_secs(20), ..Behaviour::default() });
    let stranger = shop.client(STRANGER);
    while shop.ask_for_code(&stranger, &new_email("victim")).await.status == 202 {}
    for host in 1..=20 {
        let fan = shop.client(&format!("198.51.100.{host}"));
        shop.ask_for_code(&fan, &new_email("fan")).await.expect(202);
    }
}

#[tokio::test]
#[ignore = "long campaign"]
async fn all_phones_behind_one_carrier_join_and_buy() {
    let _permit = permit(Load::Heavy);
    let shop = Shop::start(raised()).await;
    stream::iter(0..1_500).for_each_concurrent(50, |seat| shop.serve_fan("100.64.0.1", seat)).await;
}
