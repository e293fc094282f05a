//! Nodes that join a running cluster, and commands of its operator.

use std::fs;
use std::path::Path;
use std::process::{Command, Output};

use anyhow::{Context, ensure};
use boxoffice_cluster_config::file::Config;
use boxoffice_ledger::command::Role;
use serde_json::Value;

use super::Cluster;
use crate::binary;
use crate::ports::free_ports;

impl Cluster {
    /// Prepares a new node, except for its invitation: ports, a certificate, and a configuration
    /// like that of node 1. Returns its number, which is the next one.
    pub fn make_room(&mut self) -> anyhow::Result<u64> {
        let text = fs::read_to_string(self.config(1))?;
        let first = Config::parse(&text).context("cannot read the configuration of node 1")?;
        let ports = free_ports(2)?;
        let Config { node, data_dir, http, peer, tls, .. } =
            self.next_config(first.members.clone(), ports[0], ports[1])?;
        self.local.add(Config { node, data_dir, http, peer, tls, ..first })?;
        Ok(node.0)
    }

    /// Invites, joins and starts a new node. Returns its number.
    pub fn add_node(&mut self) -> anyhow::Result<u64> {
        self.add_node_in("1/1")
    }

    /// The same for a node of this shard.
    pub fn add_node_in(&mut self, shard: &str) -> anyhow::Result<u64> {
        let node = self.make_room()?;
        let peer = self.peer_address(node);
        let http = self.url(node);
        let invited = self.json(&[
            "cluster", "add", "--peer", &peer, "--http", &http, "--shard", shard, "-o", "json",
        ])?;
        ensure!(invited["node"] == node, "expected an invitation for node {node}: {invited}");
        let token = self.config(node).with_extension("token");
        fs::write(&token, invited["token"].as_str().context("the invitation has no token")?)?;
        self.join(node, &token)?;
        self.spawn(node)?;
        Ok(node)
    }

    /// Runs `cluster join` for a prepared node.
    ///
    /// # Errors
    /// When the command fails. The error contains its output.
    pub fn join(&self, node: u64, token: &Path) -> anyhow::Result<()> {
        let words = [
            "cluster",
            "join",
            "--config",
            &self.config(node).display().to_string(),
            "--token-file",
            &token.display().to_string(),
        ];
        let output = self.command(&words);
        ensure!(
            output.status.success(),
            "{}: {}",
            output.status,
            String::from_utf8_lossy(&output.stderr)
        );
        Ok(())
    }

    /// Runs `boxoffice` with these arguments, as an admin of this cluster.
    ///
    /// # Panics
    /// When the program cannot be started.
    pub fn command(&self, words: &[&str]) -> Output {
        let running: Vec<String> = (1..=self.size())
            .filter(|node| self.pid(*node).is_some())
            .map(|node| self.url(node))
            .collect();
        Command::new(binary::boxoffice())
            .args(words)
            .env("BOXOFFICE_ENDPOINT", running.join(","))
            .env("BOXOFFICE_TOKEN", self.new_token(Role::Admin).token)
            .output()
            .expect("the command runs")
    }

    /// The JSON that a command prints.
    ///
    /// # Errors
    /// When the command fails. The error contains its output.
    pub fn json(&self, words: &[&str]) -> anyhow::Result<Value> {
        let output = self.command(words);
        ensure!(
            output.status.success(),
            "{words:?}: {}: {}",
            output.status,
            String::from_utf8_lossy(&output.stderr)
        );
        Ok(serde_json::from_slice(&output.stdout)?)
    }
}
