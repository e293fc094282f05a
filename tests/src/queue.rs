//! The way of a person through the queue of an event: a pass, a place, a session, seats.

use boxoffice_api::client::without_nulls;
pub use boxoffice_bench::rush::front_door::code_in;
use boxoffice_ledger::model::merkle::{Hash, sha256};
use serde_json::{Value, json};

use crate::cluster::Cluster;
use crate::http::{Client, Reply, TIMEOUT, new_key};
use crate::shop::{self, Terms};

/// An event on sale that people enter from a queue.
#[derive(Clone, Debug)]
pub struct Queue {
    pub event: String,
    /// The key of the partner who says who people are.
    pub partner_key: String,
}

impl Queue {
    /// Puts a free event on sale, and gives it a queue where early joining ends at this time.
    ///
    /// # Panics
    /// When a response is not as documented.
    pub async fn open(staff: &Client, seats: u32, closes_at: impl Fn() -> String) -> Self {
        Self::with_beacon(staff, seats, closes_at, None).await
    }

    /// The same, with the name of a beacon whose value goes into the draw.
    ///
    /// # Panics
    /// When a response is not as documented.
    pub async fn with_beacon(
        staff: &Client,
        seats: u32,
        closes_at: impl Fn() -> String,
        beacon: Option<&str>,
    ) -> Self {
        Self::for_event(
            staff,
            shop::put_on_sale(staff, &Terms::free(seats)).await,
            closes_at,
            beacon,
        )
        .await
    }

    /// Gives a queue to an event that is on sale.
    ///
    /// # Panics
    /// When a response is not as documented.
    pub async fn for_event(
        staff: &Client,
        event: String,
        closes_at: impl Fn() -> String,
        beacon: Option<&str>,
    ) -> Self {
        Self::with_terms(
            staff,
            event,
            without_nulls(json!({"closes_at": closes_at(), "active_max": 50, "beacon": beacon})),
        )
        .await
    }

    /// The same with `closes_at`, `active_max` and perhaps other terms.
    ///
    /// # Panics
    /// When a response is not as documented.
    pub async fn with_terms(staff: &Client, event: String, mut terms: Value) -> Self {
        terms["rate_max"] = json!(50);
        terms["spread_s"] = json!(0);
        if terms["identities"].is_null() {
            terms["identities"] = json!(["mail", "partner"]);
        }
        let _ = staff.post(&format!("/event/{event}/queue"), &terms).await.expect(201);
        let status = staff.get(&format!("/event/{event}/queue/status")).await.expect(200);
        Self { event, partner_key: status["partner_key"].as_str().expect("a key").to_owned() }
    }

    /// The path of the queue.
    pub fn path(&self) -> String {
        format!("/event/{}/queue", self.event)
    }

    /// A person with this name, who has a pass.
    ///
    /// # Panics
    /// When the response is not a pass.
    pub async fn person(&self, client: Client, name: &str) -> Fan {
        self.fan(client, &proof(&self.partner_key, name)).await
    }

    /// The owner of a mailbox, who has a pass.
    ///
    /// # Panics
    /// When no code arrives, or the response is not a pass.
    pub async fn mailbox(&self, cluster: &Cluster, client: Client, email: &str) -> Fan {
        let _ = client
            .post(&format!("{}/pass", self.path()), &json!({"email": email}))
            .await
            .expect(202);
        let message = cluster.email_with(email, "Your confirmation code").await.expect("an e-mail");
        self.fan(client, &json!({"email": email, "code": code_in(&message)})).await
    }

    /// The person with this proof of identity.
    pub async fn fan(&self, client: Client, proof: &Value) -> Fan {
        let pass = client.post(&format!("{}/pass", self.path()), proof).await.expect(200);
        Fan {
            client,
            event: self.event.clone(),
            pass: pass["pass"].as_str().expect("a pass").to_owned(),
        }
    }
}

/// Somebody who wants to see an event.
#[derive(Clone, Debug)]
pub struct Fan {
    pub client: Client,
    event: String,
    pass: String,
}

impl Fan {
    /// The same person at another node.
    pub fn at(&self, url: &str) -> Self {
        Self { client: self.client.moved_to(url), ..self.clone() }
    }

    /// The same person with another account.
    pub fn with(&self, client: Client) -> Self {
        Self { client, ..self.clone() }
    }

    /// Joins the queue. Returns the place.
    ///
    /// # Panics
    /// When the response is not a place.
    pub async fn join(&self) -> Value {
        self.post("queue/join", &self.pass, Value::Null).await.expect(200)
    }

    /// Enters from the queue.
    pub async fn enter(&self) -> Reply {
        self.post("queue/enter", &self.pass, Value::Null).await
    }

    /// Waits for their turn, and enters. Returns the session.
    ///
    /// # Panics
    /// When their turn does not come.
    pub async fn enter_in_turn(&self) -> Value {
        shop::eventually("a person's turn", TIMEOUT, async || {
            Some(self.enter().await).filter(|reply| reply.status == 200)
        })
        .await
        .body
    }

    /// Holds seats in this session.
    pub async fn hold(&self, session: &Value, seats: &[u32]) -> Reply {
        self.post("hold", session["pass"].as_str().unwrap_or_default(), json!({"seats": seats}))
            .await
    }

    /// Joins the waiting list with their pass.
    pub async fn join_waitlist(&self, quantity: u32) -> Reply {
        self.post("waitlist", &self.pass, json!({"quantity": quantity})).await
    }

    async fn post(&self, path: &str, pass: &str, body: Value) -> Reply {
        let request = self
            .client
            .request("POST", &format!("/event/{}/{path}", self.event))
            .header("Boxoffice-Pass", pass);
        let request = if body.is_null() {
            request
        } else {
            request.header("Idempotency-Key", new_key()).json(&body)
        };
        self.client.send(request).await.unwrap_or_else(|error| panic!("POST {path}: {error:?}"))
    }
}

/// What a partner gives to a person, to prove who they are.
///
/// # Panics
/// When the key is not valid.
pub fn proof(partner_key: &str, name: &str) -> Value {
    let key: Hash = partner_key.parse().expect("a key");
    json!({"partner": {"name": name, "signature": hmac(&key, name.as_bytes()).to_string()}})
}

/// HMAC-SHA-256.
pub fn hmac(key: &Hash, text: &[u8]) -> Hash {
    let padded = |pad: u8| {
        let mut block = [pad; 64];
        block.iter_mut().zip(key.0).for_each(|(byte, key)| *byte ^= key);
        block
    };
    sha256(&[&padded(0x5c), &sha256(&[&padded(0x36), text]).0])
}
