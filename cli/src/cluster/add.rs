//! `boxoffice cluster add`: invites a node, and writes its folder.

use std::path::{Path, PathBuf};
use std::process::ExitCode;

use anyhow::{Context as _, anyhow, ensure};
use boxoffice_api::backend::{MemberView, NodeView};
use boxoffice_api::client::{Client, ClientError};
use boxoffice_cluster_config::addresses::{check_node_url, check_peer_address, check_reachable};
use boxoffice_cluster_config::groups::Shard;
use boxoffice_cluster_config::shell::quote;
use boxoffice_ledger::model::members::{ADDRESS_BYTES_MAX, MemberState};
use boxoffice_node::cluster::certificates::host;
use clap::Args;
use serde::{Deserialize, Serialize};
use serde_json::json;

use super::coverage;
use super::node_folder::Template;
use crate::connection::Connection;
use crate::serve::read_config_anywhere;
use crate::terminal::output::Output;
use crate::terminal::write::{Attempt, definite_result};

/// The default lifetime of a join token.
pub const HOURS: u64 = 24;

/// Arguments.
#[derive(Args)]
pub struct AddArgs {
    #[command(flatten)]
    connection: Connection,
    /// The directory with the CA's key. The node's folder is written beside it, with the settings
    /// of --config. Default: where `cluster init` has put it; if it is not there, only a token for
    /// `cluster join` is printed.
    #[arg(long, value_name = "DIR")]
    dir: Option<PathBuf>,
    /// The address where other nodes will reach it.
    #[arg(long, value_name = "HOST:PORT")]
    peer: String,
    /// The URL where clients will reach it.
    #[arg(long, value_name = "URL")]
    http: String,
    /// The part of the events and accounts that it will hold, such as 1/2: the first of two shards.
    /// It can never change.
    #[arg(long, value_name = "I/N", default_value_t = Shard::WHOLE)]
    shard: Shard,
    /// Add a front node: it serves pages, log-ins and queues, but holds no events or accounts, and
    /// has no vote. It can be switched off at any time.
    #[arg(long, conflicts_with = "shard")]
    front: bool,
    /// How long the token is valid, in hours.
    #[arg(long, default_value_t = HOURS, value_parser = clap::value_parser!(u64).range(1..=168))]
    hours: u64,
    /// Print what would be done, but do nothing.
    #[arg(long)]
    dry_run: bool,
    #[command(flatten)]
    attempt: Attempt,
    /// How to print the result.
    #[arg(short, long, value_enum, default_value_t = Output::Table)]
    output: Output,
}

/// Where a new node will be reached.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Addresses {
    /// `host:port`.
    pub peer: String,
    /// A base URL.
    pub http: String,
}

/// The response to `POST /cluster/member`.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(tag = "object", rename = "invitation")]
pub struct Invitation {
    pub node: u64,
    pub token: String,
    expires_at: String,
}

/// Invites a node.
pub async fn run(args: &AddArgs) -> anyhow::Result<ExitCode> {
    let client = args.connection.client()?;
    let status: NodeView = serde_json::from_value(client.get("/status").await?)?;
    let shard = if args.front { Shard::FRONT } else { args.shard };
    super::check_shard_count(coverage::counts(&status), shard.count())?;
    if shard == Shard::WHOLE && status.shard.parse().is_ok_and(|own: Shard| own.count() > 1) {
        eprintln!(
            "warning: this cluster has shards, but the node will hold every group; to give it one \
             shard, invite it with --shard"
        );
    }
    let addresses = Addresses { peer: args.peer.clone(), http: args.http.clone() };
    let template = ca_dir(args).map(|dir| Template::open(&args.connection, &dir)).transpose()?;
    let members = client.members().await?;
    let next = next_number(&members);
    if let Some(template) = &template {
        template.check(next, &addresses, &[client.get("/cluster/status").await?])?;
    }
    if args.dry_run {
        addresses.check(members.iter())?;
        eprintln!(
            "dry run: would invite node {next} at {} and {}, with shard {}",
            args.peer, args.http, shard
        );
        return Ok(ExitCode::SUCCESS);
    }

    let key = args.attempt.key();
    let invited = invite(&client, &addresses, shard, args.hours, &key).await;
    let invitation = definite_result(&key, invited)?;
    invitation.print(args.output);
    let Some(template) = template else {
        eprintln!(
            "\nno folder was written, because --dir is missing. To let the node join with this \
             token, see docs/members.md#with-your-own-ca"
        );
        return Ok(ExitCode::SUCCESS);
    };
    template.write(&invitation, &addresses, &members).with_context(|| {
        let key = quote(&key);
        format!("the node is invited: to write its folder, repeat with --idempotency-key {key}")
    })?;
    template.print_next_steps(invitation.node, &addresses)?;
    Ok(ExitCode::SUCCESS)
}

fn ca_dir(args: &AddArgs) -> Option<PathBuf> {
    let of_init = || {
        let config = std::path::absolute(args.connection.config_path()?).ok()?;
        Some(config.parent()?.with_file_name(super::init::CA_DIR))
    };
    // With --insecure-peers, `cluster init` writes only the folders of the nodes.
    let is_of_init = |dir: &PathBuf| {
        dir.join("ca.key").exists()
            || (!dir.exists()
                && dir.with_file_name("n1").join("node.toml").exists()
                && args.connection.config_path().is_some_and(|path| has_insecure_peers(&path)))
    };
    args.dir.clone().or_else(|| of_init().filter(is_of_init))
}

fn has_insecure_peers(config: &Path) -> bool {
    read_config_anywhere(config).is_ok_and(|config| config.tls.peers.is_none())
}

/// The number that the next invited node will get.
pub fn next_number(members: &[MemberView]) -> u64 {
    members.iter().map(|member| member.node).max().unwrap_or(0) + 1
}

/// Gets a number and a token that is valid for `hours`. `key` is the idempotency key.
pub async fn invite(
    client: &Client,
    Addresses { peer, http }: &Addresses,
    shard: Shard,
    hours: u64,
    key: &str,
) -> Result<Invitation, ClientError> {
    let body = json!({"peer": peer, "http": http, "shard": shard, "ttl_s": hours * 3600});
    serde_json::from_value(client.post("/cluster/member", &body, key).await?)
        .map_err(|error| ClientError::Response(error.to_string()))
}

impl Addresses {
    pub fn of(member: &MemberView) -> Self {
        Self { peer: member.peer.clone(), http: member.http.clone() }
    }

    /// Refuses what a cluster of these members would refuse in an invitation.
    pub fn check<'a>(&self, members: impl Iterator<Item = &'a MemberView>) -> anyhow::Result<()> {
        let Self { peer, http } = self;
        check_peer_address(peer).map_err(|why| anyhow!("--peer {peer:?}: {why}"))?;
        check_node_url(http).map_err(|why| anyhow!("--http {http:?}: {why}"))?;
        ensure!(
            peer.len().max(http.len()) <= ADDRESS_BYTES_MAX,
            "an address has at most {ADDRESS_BYTES_MAX} characters"
        );
        for member in members.filter(|member| member.state.0 != MemberState::Removed) {
            let node = member.node;
            ensure!(member.peer != *peer, "n{node} already uses {peer}");
            ensure!(member.http != *http, "n{node} already uses {http}");
            if member.state.0 != MemberState::Invited {
                check_reachable(peer, node, &member.peer).map_err(anyhow::Error::msg)?;
            }
        }
        Ok(())
    }

    /// One or two names or IP addresses, as a certificate lists them.
    pub fn hosts(&self) -> Vec<String> {
        let both = [self.peer.rsplit_once(':').map(|(name, _)| name), host(&self.http)];
        let mut hosts: Vec<String> =
            both.iter().flatten().map(|name| name.trim_matches(['[', ']']).to_owned()).collect();
        hosts.dedup();
        hosts
    }
}

impl Invitation {
    pub fn print(&self, output: Output) {
        match output {
            Output::Table => {
                println!("node   {}", self.node);
                println!("token  {}", self.token);
                println!("until  {}", self.expires_at);
            }
            output => output.print_json(&json!(self)),
        }
    }
}
