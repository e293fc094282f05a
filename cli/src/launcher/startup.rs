//! The start of a local cluster. Everything here blocks, and works both within a runtime and
//! outside.

use std::process::Command;
use std::time::{Duration, Instant};

use anyhow::{Context, bail};
use boxoffice_node::upgrade::first_level;

use super::LocalCluster;
use super::process::START_MAX;
use crate::serve::RAISE_VARIABLE;
use crate::terminal::exit::{CONFLICT, OUTCOME_UNKNOWN, UNAVAILABLE};

impl LocalCluster {
    /// Starts all processes, creates the cluster unless it exists, and waits until it is ready.
    pub fn launch(&self) -> anyhow::Result<()> {
        self.provider.spawn()?;
        for node in 1..=self.size() {
            let mut command = self.program.command();
            if first_level::old_level(&self.settings(node).data_dir).is_some() {
                command.env(RAISE_VARIABLE, "true");
            }
            self.start_node_with(node, command)?;
        }
        self.bootstrap_with(self.program.command())?;
        self.wait_ready()?;
        // The data may be that of an earlier version.
        let mut command = self.program.command();
        command.args(["cluster", "finalize", "--yes", "--endpoint", &self.url(1), "--config"]);
        let output = command.arg(self.config(1)).output().context("cannot finalize the cluster")?;
        if !output.status.success() {
            eprint!("new features may be off: {}", String::from_utf8_lossy(&output.stderr));
        }
        Ok(())
    }

    /// Creates the cluster from its running nodes as an operator does, unless it exists. `command`
    /// has no arguments yet.
    pub fn bootstrap_with(&self, mut command: Command) -> anyhow::Result<()> {
        // The command does not wait for long, so that a node that exits is noticed.
        command
            .args(["cluster", "bootstrap", "--wait", "0", "--endpoint", &self.url(1), "--config"])
            .arg(self.config(1));
        if self.https {
            command.env("SSL_CERT_FILE", self.certificates().ca().certificate);
        }

        let begun = Instant::now();
        loop {
            let output = command.output().context("cannot bootstrap the cluster")?;
            self.check_alive()?;
            match output.status.code().map(|code| code as u8) {
                Some(0 | CONFLICT) => return Ok(()),
                Some(UNAVAILABLE | OUTCOME_UNKNOWN) if begun.elapsed() < START_MAX => {}
                _ => bail!(
                    "`cluster bootstrap` failed ({}): {}",
                    output.status,
                    String::from_utf8_lossy(&output.stderr)
                ),
            }
        }
    }

    /// Waits until every running node is ready.
    ///
    /// # Errors
    /// When a node exits or takes too long. The error contains the end of its log.
    pub fn wait_ready(&self) -> anyhow::Result<()> {
        for node in 1..=self.size() {
            // A node may wait for one that has exited.
            self.process(node).wait_until(|| self.check_alive().map(|()| self.is_ready(node)))?;
        }
        Ok(())
    }

    /// Whether a node reports that it is ready.
    pub fn is_ready(&self, node: u64) -> bool {
        let ask = || {
            let ca = reqwest::Certificate::from_pem(&std::fs::read(
                self.certificates().ca().certificate,
            )?)?;
            let client = boxoffice_api::client::http()
                .no_proxy()
                .tls_certs_only([ca])
                .timeout(Duration::from_secs(2))
                .build()?;
            let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build()?;
            let response = runtime.block_on(async {
                client.get(format!("{}/readyz", self.url(node))).send().await
            })?;
            anyhow::Ok(response.status().is_success())
        };
        // On another thread, because runtimes cannot be nested.
        std::thread::scope(|scope| matches!(scope.spawn(ask).join(), Ok(Ok(true))))
    }

    fn check_alive(&self) -> anyhow::Result<()> {
        self.nodes.iter().try_for_each(|node| node.process.check_alive())
    }
}
