//! The sandbox provider of a local cluster: its files, its process, and the settings with which
//! nodes use it.

use std::net::TcpStream;
use std::path::{Path, PathBuf};

use anyhow::Context;
use boxoffice_cluster_config::payment::{Payment, PaymentMethod, ProviderKind};
use boxoffice_node::process::secret;

use super::process::{Process, Program};

pub struct Provider {
    /// Has its data and its secrets.
    pub folder: PathBuf,
    pub process: Process,
    program: Program,
    address: String,
    webhooks: Vec<String>,
}

impl Provider {
    /// Creates its folder in `dir`, but starts no process. It will listen on this port, and send
    /// events to these URLs.
    pub fn prepare(
        program: Program,
        dir: &Path,
        port: u16,
        webhooks: Vec<String>,
    ) -> anyhow::Result<Self> {
        let folder = dir.join("provider");
        std::fs::create_dir_all(&folder)
            .with_context(|| format!("cannot create {}", folder.display()))?;
        let process = Process::new("the sandbox provider".into(), dir.join("provider.log"));
        let provider = Self { folder, process, program, address: super::address(port), webhooks };
        secret::create(&provider.key_file())?;
        secret::create(&provider.webhook_secret_file())?;
        Ok(provider)
    }

    pub fn url(&self) -> String {
        format!("http://{}", self.address)
    }

    /// The file with the key for its API.
    pub fn key_file(&self) -> PathBuf {
        self.folder.join("key")
    }

    /// The file with the secret that signs its events.
    pub fn webhook_secret_file(&self) -> PathBuf {
        self.folder.join("webhook-secret")
    }

    /// The payment settings of the nodes.
    pub fn payment(&self) -> Payment {
        Payment {
            provider: ProviderKind::Sandbox,
            base_url: Some(self.url()),
            key_file: Some(self.key_file()),
            webhook_secret_files: vec![self.webhook_secret_file()],
            publishable_key: Some(boxoffice_sandbox::PUBLISHABLE_KEY.into()),
            methods: Some(vec![PaymentMethod::Card, PaymentMethod::Paypal]),
            ..Payment::default()
        }
    }

    /// Starts the process, and waits until it listens.
    pub fn spawn(&self) -> anyhow::Result<()> {
        let mut command = self.program.command();
        command.args(["sandbox-provider", "--listen", &self.address]);
        command.arg("--data-dir").arg(&self.folder).arg("--key-file").arg(self.key_file());
        command.arg("--webhook-secret-file").arg(self.webhook_secret_file());
        for url in &self.webhooks {
            command.arg("--webhook").arg(url);
        }
        self.process.start(command, self.program.spawn)?;
        self.process.wait_until(|| Ok(TcpStream::connect(&self.address).is_ok()))
    }
}
