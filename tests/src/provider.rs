//! A sandbox provider in a separate process: start, kill, set faults, read its ledger.

use std::ops::Deref;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use boxoffice::launcher::provider::Provider as LocalProvider;
use boxoffice_node::process::secret;
use serde_json::Value;

use crate::binary;
use crate::http::{Client, Reply};
use crate::ports::free_ports;

/// The launcher's provider, with a client of its API.
pub struct Provider {
    local: Arc<LocalProvider>,
    key: String,
    webhook_secret: String,
}

impl Provider {
    pub(crate) fn new(local: Arc<LocalProvider>) -> anyhow::Result<Self> {
        let key = secret::read_text(&local.key_file())?;
        let webhook_secret = secret::read_text(&local.webhook_secret_file())?;
        Ok(Self { local, key, webhook_secret })
    }

    /// Starts a provider without a cluster in this folder. Dropping it kills the process.
    pub fn start(folder: &Path, webhooks: Vec<String>) -> anyhow::Result<Self> {
        let local = LocalProvider::prepare(binary::program(), folder, free_ports(1)?[0], webhooks)?;
        local.spawn()?;
        Self::new(Arc::new(local))
    }

    /// The key for its API.
    pub fn key(&self) -> &str {
        &self.key
    }

    /// The secret that signs its events.
    pub fn webhook_secret(&self) -> &str {
        &self.webhook_secret
    }

    /// Kills the process with SIGKILL.
    pub fn kill(&self) {
        self.process.kill();
    }

    /// The path of its journal.
    pub fn journal(&self) -> PathBuf {
        self.folder.join("journal")
    }

    /// A client with its key.
    pub fn client(&self) -> Client {
        Client::at(&self.url()).with_token(&self.key)
    }

    /// Sets random faults, such as `{"lost_answer": 0.1, "seed": 7}`. `{}` removes them.
    pub async fn set_faults(&self, faults: &Value) {
        let _ = self.client().post("/sandbox/faults", faults).await.expect(200);
    }

    /// Simulates an outage for this time: every connection is closed.
    pub async fn start_outage(&self, how_long: Duration) {
        let _ = self
            .client()
            .post("/sandbox/down", &serde_json::json!({"seconds": how_long.as_secs_f64()}))
            .await
            .expect(200);
    }

    /// Posts a form to its API without an idempotency key, as staff do in a provider's dashboard.
    /// Returns the new object.
    ///
    /// # Panics
    /// When the request is refused.
    pub async fn post_form(&self, path: &str, form: &str) -> Value {
        let client = self.client();
        client
            .send(client.request("POST", path).body(form.to_owned()))
            .await
            .expect("a response")
            .expect(200)
    }

    /// A confirmation token for a card's number or for `paypal`, from a form with these types.
    pub async fn token(&self, number: &str, types: &[&str]) -> String {
        let mut form = match number {
            "paypal" => "payment_method_data[type]=paypal".to_owned(),
            _ => format!("payment_method_data[card][number]={number}"),
        };
        form += "&key=pk_test_sandbox";
        form.extend(
            types.iter().flat_map(|kind| ["&client_context[payment_method_types][]=", kind]),
        );
        crate::shop::id(&self.post_form("/v1/confirmation_tokens", &form).await)
    }

    /// The requests that it has received, without probes and those for the list of events.
    pub async fn calls(&self) -> u64 {
        let counts = self.client().get("/sandbox/counts").await.expect(200);
        let count = |name: &str| counts[name].as_u64().expect("a number");
        count("requests") - count("event_lists") - count("probes")
    }

    /// Its ledger: one line per attempt, oldest first.
    ///
    /// # Panics
    /// When a line is not JSON.
    pub async fn ledger(&self) -> Vec<Value> {
        let reply = self.client().get("/sandbox/ledger").await;
        assert_eq!(reply.status, 200, "{}", reply.text);
        reply.text.lines().map(|line| serde_json::from_str(line).expect("a line of JSON")).collect()
    }

    /// Accepts or declines a payment as its buyer, on the provider's page. `url` comes from the
    /// payment's next action.
    ///
    /// # Panics
    /// When the page does not respond.
    pub async fn act(&self, url: &str, accepts: bool) -> Reply {
        // A browser would follow the redirect to the shop. Here its target is part of the result.
        boxoffice_tls::install();
        let http = reqwest::Client::builder()
            .redirect(reqwest::redirect::Policy::none())
            .tls_certs_only([])
            .build()
            .expect("a client");
        let body = if accepts { "decision=accept" } else { "decision=decline" };
        Client::at(url).send(http.post(url).body(body)).await.expect("the page responds")
    }
}

impl Deref for Provider {
    type Target = LocalProvider;

    fn deref(&self) -> &LocalProvider {
        &self.local
    }
}
