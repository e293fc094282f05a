//! A sandbox provider in a separate process: start, kill, set faults, read its ledger.

use std::fs::{self, File};
use std::io::Read;
use std::net::TcpStream;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::sync::Mutex;
use std::time::{Duration, Instant};

use anyhow::{Context, ensure};
use boxoffice_cluster_config::payment::{Payment, ProviderKind};
use boxoffice_ledger::ids::Hex;
use serde_json::Value;

use crate::binary;
use crate::http::{Client, Reply};
use crate::ports::free_ports;
use crate::process::{self, Signal};

/// The timeout until it listens, on a busy machine with an unoptimised build.
const READY_TIMEOUT: Duration = Duration::from_secs(60);

/// A sandbox provider. Dropping it kills the process.
pub struct Provider {
    folder: PathBuf,
    address: String,
    webhooks: Vec<String>,
    key: String,
    webhook_secret: String,
    child: Mutex<Option<Child>>,
}

impl Provider {
    /// Writes its secrets into a folder, unless they exist, but starts no process. It will listen on `address` and send events to
    /// `webhooks`.
    pub fn prepare(folder: &Path, address: &str, webhooks: Vec<String>) -> anyhow::Result<Self> {
        fs::create_dir_all(folder)?;
        let secret = |name: &str| -> anyhow::Result<String> {
            if let Ok(known) = fs::read_to_string(folder.join(name)) {
                return Ok(known);
            }
            let mut entropy = [0_u8; 16];
            File::open("/dev/urandom")?.read_exact(&mut entropy)?;
            let text = Hex(&entropy).to_string();
            fs::write(folder.join(name), &text)?;
            Ok(text)
        };
        let (key, webhook_secret) = (secret("key")?, secret("webhook-secret")?);
        Ok(Self { folder: folder.to_owned(), address: address.to_owned(), webhooks, key, webhook_secret, child: Mutex::new(None) })
    }

    /// Starts a provider in this folder, on a free port.
    pub fn start(folder: &Path, webhooks: Vec<String>) -> anyhow::Result<Self> {
        let provider = Self::prepare(folder, &format!("127.0.0.1:{}", free_ports(1)?[0]), webhooks)?;
        provider.spawn()?;
        Ok(provider)
    }

    /// The payment section of a node's configuration.
    pub fn payment(&self) -> Payment {
        Payment {
            provider: ProviderKind::Sandbox,
            base_url: Some(self.url()),
            key_file: Some(self.folder.join("key")),
            webhook_secret_files: vec![self.folder.join("webhook-secret")],
            publishable_key: Some("pk_test_sandbox".into()),
            ..Payment::default()
        }
    }

    /// Its base URL.
    pub fn url(&self) -> String {
        format!("http://{}", self.address)
    }

    /// The key for its API.
    pub fn key(&self) -> &str {
        &self.key
    }

    /// The secret that signs its events.
    pub fn webhook_secret(&self) -> &str {
        &self.webhook_secret
    }

    /// Starts the process and waits until it listens.
    pub fn spawn(&self) -> anyhow::Result<()> {
        let log = File::options().create(true).append(true).open(self.folder.join("log"))?;
        let mut command = Command::new(binary::boxoffice());
        command.arg("sandbox-provider").arg("--listen").arg(&self.address).arg("--data-dir").arg(self.folder.join("data"));
        command.arg("--key-file").arg(self.folder.join("key"));
        command.arg("--webhook-secret-file").arg(self.folder.join("webhook-secret"));
        for url in &self.webhooks {
            command.arg("--webhook").arg(url);
        }
        command.stdin(Stdio::null()).stdout(log.try_clone()?).stderr(log).env("NO_COLOR", "1");
        let mut child = process::spawn(command).context("cannot start the sandbox provider")?;
        let since = Instant::now();
        while TcpStream::connect(&self.address).is_err() {
            let over = child.try_wait()?.is_some() || since.elapsed() > READY_TIMEOUT;
            ensure!(!over, "the sandbox provider does not start: {}", fs::read_to_string(self.folder.join("log")).unwrap_or_default());
            std::thread::sleep(Duration::from_millis(5));
        }
        *self.child() = Some(child);
        Ok(())
    }

    /// Kills the process with SIGKILL.
    pub fn kill(&self) {
        if let Some(mut child) = self.child().take() {
            process::signal(&child, Signal::Kill);
            let _ = child.wait();
        }
    }

    /// The path of its journal.
    pub fn journal(&self) -> PathBuf {
        self.folder.join("data/journal")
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
        let _ = self.client().post("/sandbox/down", &serde_json::json!({"seconds": how_long.as_secs_f64()})).await.expect(200);
    }

    /// Posts a form to its API without an idempotency key, as staff do in a provider's dashboard. Returns the new object.
    ///
    /// # Panics
    /// When the request is refused.
    pub async fn post_form(&self, path: &str, form: &str) -> Value {
        let client = self.client();
        client.send(client.request("POST", path).body(form.to_owned())).await.expect("a response").expect(200)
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

    /// Accepts or declines a payment as its buyer, on the provider's page. `url` comes from the payment's next action.
    ///
    /// # Panics
    /// When the page does not respond.
    pub async fn act(&self, url: &str, accepts: bool) -> Reply {
        // A browser would follow the redirect to the shop. Here its target is part of the result.
        boxoffice_tls::install();
        let http = reqwest::Client::builder().redirect(reqwest::redirect::Policy::none()).tls_certs_only([]).build().expect("a client");
        let body = if accepts { "decision=accept" } else { "decision=decline" };
        Client::at(url).send(http.post(url).body(body)).await.expect("the page responds")
    }

    fn child(&self) -> std::sync::MutexGuard<'_, Option<Child>> {
        self.child.lock().unwrap_or_else(std::sync::PoisonError::into_inner)
    }
}

impl Drop for Provider {
    fn drop(&mut self) {
        self.kill();
    }
}
