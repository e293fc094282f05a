//! The sandbox provider of a development cluster: its files, its process, and the settings with which nodes use it.

use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};

use anyhow::Context;
use boxoffice_cluster_config::payment::{Payment, ProviderKind};

use boxoffice_node::process::secret;

pub struct Provider {
    folder: PathBuf,
    address: String,
}

impl Provider {
    /// Creates its folder and its secrets. It will listen on this port.
    pub fn prepare(data: &Path, port: u16) -> anyhow::Result<Self> {
        let folder = data.join("provider");
        std::fs::create_dir_all(&folder).with_context(|| format!("cannot create {}", folder.display()))?;
        secret::create(&folder.join("key"))?;
        secret::create(&folder.join("webhook-secret"))?;
        Ok(Self { folder, address: format!("127.0.0.1:{port}") })
    }

    pub fn url(&self) -> String {
        format!("http://{}", self.address)
    }

    /// The file with the key for its API.
    pub fn key_file(&self) -> PathBuf {
        self.folder.join("key")
    }

    /// The payment settings of the nodes.
    pub fn payment(&self) -> Payment {
        Payment {
            provider: ProviderKind::Sandbox,
            base_url: Some(self.url()),
            key_file: Some(self.key_file()),
            webhook_secret_files: vec![self.folder.join("webhook-secret")],
            publishable_key: Some(boxoffice_sandbox::PUBLISHABLE_KEY.into()),
            ..Payment::default()
        }
    }

    /// Starts the process. It stops when its standard input closes.
    pub fn start(&self, binary: &Path, log: std::fs::File, nodes: &[String]) -> anyhow::Result<Child> {
        let mut command = Command::new(binary);
        command.arg("sandbox-provider").arg("--until-stdin-closes").arg("--listen").arg(&self.address);
        command.arg("--data-dir").arg(&self.folder).arg("--key-file").arg(self.key_file());
        command.arg("--webhook-secret-file").arg(self.folder.join("webhook-secret"));
        for node in nodes {
            command.arg("--webhook").arg(format!("{node}/payment/webhook"));
        }
        command.stdin(Stdio::piped()).stdout(Stdio::null()).stderr(log).spawn().context("cannot start the sandbox provider")
    }
}
