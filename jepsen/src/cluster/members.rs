//! Changes of the cluster's members, with the same commands that an operator uses.

use std::fs;
use std::path::PathBuf;
use std::process::{Command, Output};
use std::time::Duration;

use anyhow::{Context, ensure};
use serde_json::Value;

use super::{Cluster, lock, run, tail};
use crate::shard::Shard;

/// The variable that arms a crash point. Only test programs contain its name.
const CRASH_WORDS: &str = "BOXOFFICE_CRASH";
/// Exit codes after which a command can be repeated with the same key: not executed, and outcome
/// unknown.
const RETRYABLE_EXIT_CODES: [i32; 2] = [6, 7];
/// The exit code when the state of the cluster does not allow a command.
const REFUSED: i32 = 4;
/// How often such a command is repeated.
const TRIES: usize = 60;

impl Cluster {
    /// The current members. Clients send requests to them.
    pub fn nodes(&self) -> Vec<u64> {
        lock(&self.members).clone()
    }

    /// The node to which a client is bound, and the next one. Clients that chose at random would
    /// soon all wait for the faulty node, and leave the others untested.
    pub fn nodes_of_client(&self, client: u64) -> [u64; 2] {
        let nodes = self.nodes();
        // Each round starts one node later, so that every n-th client is not at the same node.
        let place = client as usize + client as usize / nodes.len();
        [place, place + 1].map(|place| nodes[place % nodes.len()])
    }

    /// The number of nodes that can still join.
    pub fn spares_left(&self) -> u64 {
        self.nodes.len() as u64 - self.newest()
    }

    /// The highest node number so far.
    fn newest(&self) -> u64 {
        lock(&self.shards).len() as u64
    }

    /// Creates the cluster from its running, empty nodes.
    pub(super) async fn bootstrap(&self) -> anyhow::Result<()> {
        let output = self.command(&["cluster", "bootstrap"]).await?;
        let logs = || {
            self.nodes()
                .into_iter()
                .map(|node| tail(&self.log(node)))
                .collect::<Vec<_>>()
                .join("\n")
        };
        ensure!(
            output.status.success(),
            "cannot bootstrap the cluster: {}\n{}",
            String::from_utf8_lossy(&output.stderr),
            logs()
        );
        Ok(())
    }

    /// Invites, joins and starts a new node of a shard. Returns its number.
    pub async fn join(&self, shard: Shard) -> anyhow::Result<u64> {
        let node = self.newest() + 1;
        ensure!(
            node <= self.nodes.len() as u64,
            "no more nodes can join: node {node} is not configured"
        );
        let peer = self.peer_address(1, node).to_string();
        let http = self.url(node);
        let key = format!("invite-{node}");
        let add = [
            "cluster",
            "add",
            "--shard",
            &shard.to_string(),
            "--peer",
            &peer,
            "--http",
            &http,
            "--idempotency-key",
            &key,
            "-o",
            "json",
        ];
        let invited: Value = serde_json::from_str(&self.retry_command(&add).await?)
            .context("cannot read the invitation")?;
        ensure!(invited["node"] == node, "expected an invitation for node {node}: {invited}");
        let token = self.node(node).folder.join("token");
        fs::write(&token, invited["token"].as_str().context("the invitation has no token")?)?;
        let config = self.config(node).display().to_string();
        let token = token.display().to_string();
        let key = format!("join-{node}");
        let asked = self.running_urls();
        self.retry_command(&[
            "cluster",
            "join",
            "--config",
            &config,
            "--token-file",
            &token,
            "--idempotency-key",
            &key,
            "--endpoint",
            &asked,
        ])
        .await?;
        self.spawn(node)?;
        lock(&self.shards).push(shard);
        lock(&self.members).push(node);
        Ok(node)
    }

    /// Drains a node and waits until that is complete.
    pub async fn drain(&self, node: u64) -> anyhow::Result<()> {
        self.retry_command(&["cluster", "drain", &node.to_string(), "--yes", "-o", "json"])
            .await
            .map(drop)
    }

    /// Removes a node permanently and kills its process once it is in no group.
    pub async fn remove(&self, node: u64) -> anyhow::Result<()> {
        let remove =
            ["cluster", "remove", &node.to_string(), "--yes", "--wait", "120", "-o", "json"];
        // It is refused while a group needs the node for its quorum, because another one is down.
        self.retry_command_on(&remove, &[RETRYABLE_EXIT_CODES.as_slice(), &[REFUSED]].concat())
            .await?;
        lock(&self.members).retain(|member| *member != node);
        self.kill(node);
        Ok(())
    }

    /// Resets the time of groups that are ahead because clocks were.
    pub async fn reset_time(&self) -> anyhow::Result<()> {
        self.retry_command(&["cluster", "reset-time", "-o", "json"]).await.map(drop)
    }

    /// Ends the standby after a restore.
    pub async fn activate(&self) -> anyhow::Result<()> {
        self.retry_command(&["backup", "activate", "--yes", "--force"]).await.map(drop)
    }

    /// The number of the next rescue, starting at 1.
    pub fn next_rescue(&self) -> u64 {
        (1..)
            .take_while(|number| self.options.folder.join(format!("rescue-{number}")).exists())
            .count() as u64
            + 1
    }

    /// Creates a backup of the combined data of stopped nodes, and restores it as a new incarnation
    /// of the cluster. The old data is kept beside the new.
    pub fn rescue(&self, nodes: &[u64], name: &str) -> anyhow::Result<()> {
        let place = self.options.folder.join(name);
        let configs = nodes
            .iter()
            .map(|node| self.config(*node).display().to_string())
            .collect::<Vec<_>>()
            .join(",");
        let backup = |words: &[&str]| {
            run(Command::new(&self.options.binary).arg("backup").args(words)).map(drop)
        };
        let place_name = place.display().to_string();
        backup(&["create", "--offline", "--config", &configs, "--to", &place_name])?;
        for node in nodes {
            fs::rename(self.data(*node), self.data(*node).with_extension(name))?;
        }
        backup(&["restore", "--from", &place_name, "--into", &configs])
    }

    /// Repeats a command as an admin until it succeeds. Returns its output.
    async fn retry_command(&self, words: &[&str]) -> anyhow::Result<String> {
        self.retry_command_on(words, &RETRYABLE_EXIT_CODES).await
    }

    /// Repeats a command while it ends with one of these exit codes.
    async fn retry_command_on(&self, words: &[&str], codes: &[i32]) -> anyhow::Result<String> {
        let mut said = String::new();
        for _ in 0..TRIES {
            let output = self.command(words).await?;
            if output.status.success() {
                return Ok(String::from_utf8_lossy(&output.stdout).into_owned());
            }
            let code = output.status.code().unwrap_or(-1);
            said = String::from_utf8_lossy(&output.stderr).into_owned();
            ensure!(codes.contains(&code), "{words:?}: exit code {code}: {said}");
            tokio::time::sleep(Duration::from_millis(500)).await;
        }
        anyhow::bail!("{words:?} did not succeed in time: {said}")
    }

    /// Runs `boxoffice` with these arguments, as an admin of this cluster. The endpoints are the
    /// running nodes.
    pub async fn command(&self, words: &[&str]) -> anyhow::Result<Output> {
        let mut command = Command::new(&self.options.binary);
        command
            .args(words)
            .env("BOXOFFICE_ENDPOINT", self.running_urls())
            .env("BOXOFFICE_TOKEN", &self.admin);
        Ok(tokio::task::spawn_blocking(move || command.output()).await??)
    }

    /// The URLs of the members whose processes run, comma separated.
    fn running_urls(&self) -> String {
        let urls: Vec<String> = self
            .nodes()
            .into_iter()
            .filter(|node| self.is_running(*node))
            .map(|node| self.url(node))
            .collect();
        urls.join(",")
    }

    /// The file with the name of a node's armed crash point.
    pub fn crash_file(&self, node: u64) -> PathBuf {
        self.node(node).folder.join("crash")
    }

    /// The Raft timers in effect, including defaults, as the command line reports them.
    pub async fn timers(&self) -> anyhow::Result<String> {
        let config = self.config(1).display().to_string();
        let shown: Value = serde_json::from_str(
            &self.retry_command(&["config", "show", "--config", &config, "-o", "json"]).await?,
        )?;
        let timer = |name: &str| {
            let configured = shown["values"]["raft"][name].as_u64();
            format!(
                "{name} = {}",
                configured.or(shown["defaults"]["raft"][name].as_u64()).unwrap_or(0)
            )
        };
        Ok(["heartbeat_ms", "election_min_ms", "election_max_ms"].map(timer).join(", "))
    }
}

/// Whether this binary is a test build, which has crash points.
pub fn is_test_build(binary: &std::path::Path) -> bool {
    Command::new("grep")
        .args(["-q", "-a", "-F", CRASH_WORDS])
        .arg(binary)
        .status()
        .is_ok_and(|status| status.success())
}
