//! Payments and refunds recover from a crash after any step without manual work, and buyers return
//! from their bank.

mod account;
mod crashes;
mod disputes;
mod going_live;
mod leaders;
mod provider_faults;
mod refunds;
mod three_d_secure;

use boxoffice_ledger::command::Role;
use boxoffice_tests::cluster::{Cluster, Options};
use boxoffice_tests::http::{Client, Reply, TIMEOUT};
use boxoffice_tests::shop::{self, Terms};
use serde_json::{Value, json};

/// The price of a ticket, in cents.
const PRICE: u64 = 2_500;

const HOUSE: &str = "help@example.net";

/// The number of seats of the event.
const SEATS: u32 = 20;

/// A node, a provider, an event with tickets at [`PRICE`], and its users.
struct Shop {
    cluster: Cluster,
    event: String,
    coordinator: Client,
    buyer: Client,
}

impl Shop {
    async fn open() -> Self {
        Self::open_with(Options { nodes: 1, ..Options::default() }).await
    }

    async fn open_with(options: Options) -> Self {
        let cluster = Cluster::start(options).expect("the node starts");
        let coordinator = cluster.client(1, Role::Coordinator);
        let buyer = cluster.client(1, Role::Customer);
        let terms = Terms {
            more: json!({"refunds": {"who": "buyer", "keep_bps": 1000}}),
            ..Terms::free(SEATS).priced(PRICE)
        };
        let event = shop::put_on_sale(&coordinator, &terms).await;
        Self { cluster, event, coordinator, buyer }
    }

    /// A shop whose house gets its e-mails at [`HOUSE`].
    async fn open_with_contact(nodes: u64) -> Self {
        let environment = vec![("BOXOFFICE_SITE__CONTACT_EMAIL", HOUSE.into())];
        Self::open_with(Options { nodes, environment, ..Options::default() }).await
    }

    /// The state of the event's sale, once `is_right` accepts it.
    async fn sale(&self, what: &str, is_right: impl Fn(&Value) -> bool) -> Value {
        let path = format!("/event/{}/sale", self.event);
        shop::eventually(what, TIMEOUT, async || {
            Some(self.coordinator.get(&path).await.body).filter(&is_right)
        })
        .await
    }

    /// Restarts the node with an armed crash point.
    async fn arm(&self, point: &str) {
        self.cluster.kill(1);
        self.cluster.spawn_to_crash(1, Some(point)).expect("the node starts");
        self.cluster.wait_ready().expect("the node is ready");
    }

    /// Waits until the node has crashed, and restarts it without a crash point.
    async fn recover(&self, point: &str) {
        shop::eventually(&format!("the crash at {point}"), TIMEOUT, async || {
            self.cluster.has_died(1).then_some(())
        })
        .await;
        self.cluster.spawn(1).expect("the node starts");
        self.cluster.wait_ready().expect("the node is ready");
    }

    async fn hold(&self, seat: u32) -> String {
        shop::id(&shop::hold(&self.buyer, &self.event, &[seat]).await.expect(201))
    }

    fn pay_path(&self, hold: &str) -> String {
        format!("/event/{}/hold/{hold}/pay", self.event)
    }

    /// Pays at a node that may crash before it responds. `None` if it does.
    async fn try_pay(&self, hold: &str, method: &str, key: &str) -> Option<Reply> {
        self.buyer
            .post_to_dying(&self.pay_path(hold), key, &json!({"payment_method": method}))
            .await
    }

    /// Pays, and waits until the payment is decided or the buyer has to go to the bank.
    async fn pay(&self, hold: &str, method: &str, key: &str) -> Reply {
        shop::post_until_done(
            &self.buyer,
            &self.pay_path(hold),
            key,
            &json!({"payment_method": method}),
        )
        .await
    }

    /// Holds a seat and pays for it. Returns the order's id.
    async fn buy(&self, seat: u32, method: &str) -> String {
        let hold = self.hold(seat).await;
        let paid = self.buyer.post(&self.pay_path(&hold), &json!({"payment_method": method})).await;
        assert!(matches!(paid.status, 200 | 202), "{}", paid.text);
        if paid.status == 200 {
            shop::id(&paid.body)
        } else {
            paid.body["order"].as_str().expect("an order").to_owned()
        }
    }

    /// The order as staff see it, once `is_right` accepts it.
    async fn order(&self, what: &str, order: &str, is_right: impl Fn(&Value) -> bool) -> Value {
        let path = format!("/order/{order}");
        shop::eventually(what, TIMEOUT, async || {
            let reply = self.coordinator.try_get(&path).await.ok()?;
            (reply.status == 200 && is_right(&reply.body)).then_some(reply.body)
        })
        .await
    }

    async fn captured(&self, order: &str) -> Value {
        self.order("the capture", order, |order| order["payment"] == "captured").await
    }

    /// The hold, once `is_right` accepts it.
    async fn see_hold(&self, what: &str, hold: &str, is_right: impl Fn(&Value) -> bool) -> Value {
        let path = format!("/event/{}/hold/{hold}", self.event);
        shop::eventually(what, TIMEOUT, async || {
            let reply = self.buyer.try_get(&path).await.ok()?;
            (reply.status == 200 && is_right(&reply.body)).then_some(reply.body)
        })
        .await
    }

    /// The provider's ledger entry for an order, once none of its payments is open there. Panics if
    /// the buyer was charged twice.
    async fn at_provider(&self, order: &str) -> Value {
        let of_order = shop::eventually("the end of all payments", TIMEOUT, async || {
            let lines: Vec<Value> = self
                .cluster
                .provider()
                .ledger()
                .await
                .into_iter()
                .filter(|line| line["order"] == order)
                .collect();
            let has_ended =
                |line: &Value| line["status"] == "succeeded" || line["status"] == "canceled";
            (!lines.is_empty() && lines.iter().all(has_ended)).then_some(lines)
        })
        .await;
        assert!(
            of_order.iter().filter(|line| line["captured"] != 0).count() <= 1,
            "charged twice: {of_order:?}"
        );
        of_order
            .iter()
            .find(|line| line["captured"] != 0)
            .or(of_order.last())
            .cloned()
            .expect("a payment")
    }

    async fn seat(&self, seat: u32) -> u8 {
        shop::seat_states(&self.buyer, &self.event, SEATS).await[seat as usize]
    }
}
