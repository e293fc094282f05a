//! A whole purchase, with the retries of the shop's pages: a new guest holds a seat, and pays.

use std::time::{Duration, Instant};

use reqwest::Method;
use serde_json::json;
use tokio::time::{sleep, timeout};

use super::setup;
use crate::check::payments::PRICE;
use crate::client::{CallResult, Http, Reply, Request};
use crate::cluster::Cluster;
use crate::provider::Provider;

/// Each is enough for one purchase.
pub const SEATS: u64 = 900;
/// How long a buyer waits for the capture.
const CAPTURE_TIMEOUT: Duration = Duration::from_secs(20);
const POLL_INTERVAL: Duration = Duration::from_millis(500);

/// An event whose seats cost money.
pub struct Checkout {
    pub event: String,
    http: Http,
    provider: Provider,
}

impl Checkout {
    pub async fn open(cluster: &Cluster) -> anyhow::Result<Self> {
        let http = Http::new()?;
        let staff = cluster.token("coordinator", None)?;
        let event = setup::event(cluster, &http, &staff, "Open Late", SEATS, PRICE).await?;
        Ok(Self { event, http, provider: Provider::of(cluster)? })
    }

    /// Buys at the node with this URL, and waits until the provider has captured the payment.
    /// Returns how long the buyer waited for the order. Each purchase needs a new `turn`.
    pub async fn buy(&self, base: &str, turn: u64) -> Result<Duration, String> {
        let http = &self.http;
        let since = Instant::now();
        let post = Request { method: Method::POST, base, ..Request::default() };
        let body = json!({"email": format!("guest-{turn}@example.com")});
        let open = Request { path: "/user/guest", body: Some(&body), ..post };
        let guest = success("guest", http.send_with_retries(&open, turn).await)?.body;

        let token = guest["access_token"].as_str();
        let path = format!("/event/{}/hold", self.event);
        let body = json!({"best": {"quantity": 1, "split": true}});
        let key = format!("hold-{turn}");
        let hold = Request { path: &path, token, key: Some(&key), body: Some(&body), ..open };
        let held = success("hold", http.send_with_retries(&hold, turn).await)?.body;

        let hold_path = format!("{path}/{}", held["id"].as_str().unwrap_or_default());
        let path = format!("{hold_path}/pay");
        let body = json!({"payment_method": "pm_test_ok"});
        let key = format!("pay-{turn}");
        let pay = Request { path: &path, key: Some(&key), body: Some(&body), ..hold };
        let paid = success("pay", http.send_with_retries(&pay, turn).await)?;
        let ordered = (paid.body["object"] == "order").then(|| since.elapsed());

        let read = Request { base, path: &hold_path, token, ..Request::default() };
        let captured = async {
            while !self.is_captured(&read).await {
                sleep(POLL_INTERVAL).await;
            }
        };
        timeout(CAPTURE_TIMEOUT, captured).await.map_err(|_elapsed| "nothing was captured")?;
        Ok(ordered.unwrap_or_else(|| since.elapsed()))
    }

    /// Whether the buyer sees an order in their hold, and the provider has the money for it.
    async fn is_captured(&self, read_hold: &Request<'_>) -> bool {
        let CallResult::Definite(hold) = self.http.send(read_hold).await else {
            return false;
        };
        let intents = self.provider.ledger().await.unwrap_or_default();
        intents.iter().any(|intent| hold.body["order"] == intent.order && intent.captured == PRICE)
    }
}

/// The response if it is a success, and otherwise the error for the history.
pub fn success(step: &str, result: CallResult) -> Result<Reply, String> {
    match result {
        CallResult::Definite(reply) => match reply.status {
            ..300 => Ok(reply),
            500 => Err(format!("unexpected response to {step}: 500 {}", reply.code())),
            status => Err(format!("{step}: {status} {}", reply.code())),
        },
        CallResult::Again(why) | CallResult::Unknown(why) => Err(format!("{step}: {why}")),
    }
}
