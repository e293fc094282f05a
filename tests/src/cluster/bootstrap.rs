//! The bootstrap of a cluster, with the command that an operator uses.

use std::process::{Command, Stdio};
use std::time::Duration;

use anyhow::ensure;

use super::{Cluster, READY_TIMEOUT};
use crate::{binary, faketime, process};

/// The exit code if the cluster exists, as it does in a folder that is continued.
const EXISTS: i32 = 4;

impl Cluster {
    /// Creates the cluster from its running nodes, unless it exists.
    ///
    /// # Errors
    /// When a node exits, or the command fails.
    pub fn bootstrap(&self) -> anyhow::Result<()> {
        let mut command = Command::new(binary::boxoffice());
        command.args(["cluster", "bootstrap", "--endpoint", &self.url(1), "--wait", &READY_TIMEOUT.as_secs().to_string()]);
        command.arg("--config").arg(self.config(1)).stdout(Stdio::null()).stderr(Stdio::piped());
        if self.options.https {
            command.env("SSL_CERT_FILE", self.certificates().ca().certificate);
        }
        // The node checks the token against its own clock.
        let clock = self.node(1).folder.join("clock");
        if clock.exists() {
            faketime::with_offset(&mut command, &clock);
        }
        let mut child = process::spawn(command)?;
        while child.try_wait()?.is_none() {
            if let Some(error) = (1..=self.options.nodes).find_map(|node| self.is_running(node).err()) {
                child.kill()?;
                child.wait()?;
                return Err(error);
            }
            std::thread::sleep(Duration::from_millis(20));
        }
        let output = child.wait_with_output()?;
        ensure!(matches!(output.status.code(), Some(0 | EXISTS)), "cannot bootstrap: {}", String::from_utf8_lossy(&output.stderr));
        Ok(())
    }
}
