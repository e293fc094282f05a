//! `boxoffice cluster`: creates a cluster, shows its status, adds and removes nodes.

mod add;
mod bootstrap;
mod cert;
pub mod check;
pub mod coverage;
mod drain;
mod finalize;
mod init;
pub mod join;
mod leaders;
pub mod log;
mod members;
mod node_folder;
mod plan;
mod remove;
mod replace;
pub mod replay;
mod status;
mod time;
pub mod top;

use std::process::ExitCode;
use std::time::{Duration, Instant};

use anyhow::{Context as _, bail, ensure};
use boxoffice_api::backend::MemberView;
use boxoffice_api::client::Client;
use boxoffice_cluster_config::groups::{GroupCounts, Shard};
use clap::{Args, Subcommand};

use super::connection::Connection;
use super::terminal::output::Output;
use coverage::REPLICAS_MIN;

/// The interval at which a command polls while it waits.
const POLL_INTERVAL: Duration = Duration::from_millis(500);

/// Manages the members of a cluster.
#[derive(Subcommand)]
pub enum ClusterCommand {
    /// Write the configuration files, secret, CA and certificates of a new cluster. Never
    /// overwrites a file.
    #[command(after_help = "Examples (docs/production.md has a complete one):\n  \
                            boxoffice cluster init --dir arena --cluster arena --node box1 --node \
                            box2 --node box3 \\\n    \
                            --config-dir /etc/boxoffice --data-dir /var/lib/boxoffice \\\n    \
                            --public-url https://tickets.example.net --proxy 10.0.0.9\n  \
                            boxoffice cluster init --dir try --cluster try --node \
                            127.0.0.1:7580,http://127.0.0.1:7480")]
    Init(Box<init::InitArgs>),
    /// Create the cluster from its running, empty nodes. Run it once. Refused, with exit code 4, if
    /// a node already belongs to a cluster.
    #[command(
        after_help = "Examples:\n  boxoffice cluster bootstrap --config arena/n1/node.toml\n  \
                      boxoffice cluster bootstrap --endpoint http://box1:7480 --token \
                      \"$ADMIN_TOKEN\""
    )]
    Bootstrap(bootstrap::BootstrapArgs),
    /// Show the status of every node: reachability, leaders, replication lag, disk space, version.
    /// Fails while a node is dead.
    #[command(
        after_help = "Examples:\n  boxoffice cluster status\n  boxoffice cluster status -o json | \
                      jq '.nodes[] | select(.answers | not)'"
    )]
    Status(NodesArgs),
    /// List all members, including removed ones.
    #[command(after_help = "Example:\n  boxoffice cluster members -o jsonl")]
    Members(NodesArgs),
    /// Print the `add` and `remove` commands that lead to this number of shards, in an order that
    /// keeps all copies. Changes nothing.
    #[command(
        after_help = "Examples:\n  boxoffice cluster plan --shards 2\n  boxoffice cluster plan \
                      --shards 4 --copies 5 -o json"
    )]
    Plan(plan::PlanArgs),
    /// Invite a new node, and write its folder as `init` does. Run it where the CA's key is. The
    /// node joins when it starts.
    #[command(after_help = "Examples:\n  \
        boxoffice cluster add --config arena/n1/node.toml --peer box4:7580 --http \
        http://box4:7480\n  \
        boxoffice cluster add --shard 1/2 --dir certificates --peer box5:7580 --http \
        http://box5:7480")]
    Add(add::AddArgs),
    /// Join a running cluster with a join token, and prepare this node's data directory for
    /// `serve`. A node with a folder from `add` or `replace` does not need this.
    #[command(after_help = "Example:\n  boxoffice cluster join --config /etc/boxoffice/node.toml \
                            --token-file token && rm token")]
    Join(join::JoinArgs),
    /// Stop a node from voting and leading, before maintenance or removal. It keeps serving reads.
    #[command(after_help = "Examples:\n  boxoffice cluster drain 3 --yes\n  boxoffice cluster \
                            drain 3 --undo")]
    Drain(drain::DrainArgs),
    /// Remove a node permanently, even if it is dead. Its number is never reused. Needs an admin's
    /// token.
    #[command(
        after_help = "Examples:\n  boxoffice cluster remove 3 --dry-run\n  boxoffice cluster \
                      remove 3 --yes"
    )]
    Remove(remove::RemoveArgs),
    /// Replace a lost node: remove it, invite its successor, write its folder, and wait until it
    /// votes. Run it where the CA's key is. If it is interrupted, repeat it.
    #[command(after_help = "Examples:\n  \
        boxoffice cluster replace 3 --config arena/n1/node.toml --dir arena/certificates\n  \
        boxoffice cluster replace 3 --config arena/n1/node.toml --dir arena/certificates \\\n    \
        --peer box4:7580 --http http://box4:7480")]
    Replace(replace::ReplaceArgs),
    /// Transfer the leadership of a group to a node, for at least ten minutes.
    #[command(after_help = "Example:\n  boxoffice cluster transfer-leader --group 3 --to 2")]
    TransferLeader(leaders::TransferArgs),
    /// Balance the leaders across the nodes now. This also happens automatically when the cluster
    /// is stable.
    #[command(after_help = "Example:\n  boxoffice cluster rebalance")]
    Rebalance(leaders::RebalanceArgs),
    /// Reset the clock of groups that are ahead of the cluster's clock. Sales continue.
    #[command(after_help = "Examples:\n  boxoffice cluster reset-time --dry-run\n  boxoffice \
                            cluster reset-time")]
    ResetTime(time::ResetArgs),
    /// Enable the features of a new version, once all nodes run it. The previous version no longer
    /// starts after that.
    #[command(after_help = "Example:\n  boxoffice cluster finalize")]
    Finalize(finalize::FinalizeArgs),
    /// Create certificates for nodes and for HTTPS.
    #[command(subcommand)]
    Cert(cert::CertCommand),
}

/// Arguments of commands that only show something.
#[derive(Args)]
pub struct NodesArgs {
    #[command(flatten)]
    connection: Connection,
    /// How to print the result.
    #[arg(short, long, value_enum, default_value_t = Output::Table)]
    output: Output,
}

/// Runs a command.
///
/// # Errors
/// When the cluster refuses or cannot be reached, or a file exists already, is missing, or cannot
/// be written.
pub fn run(command: ClusterCommand) -> anyhow::Result<ExitCode> {
    match command {
        ClusterCommand::Init(args) => return init::run(&args),
        ClusterCommand::Cert(command) => return cert::run(command),
        _ => {}
    }
    super::runtime(1)?.block_on(async {
        match command {
            ClusterCommand::Bootstrap(args) => bootstrap::run(&args).await,
            ClusterCommand::Status(args) => status::run(&args).await,
            ClusterCommand::Members(args) => members::run(&args).await,
            ClusterCommand::Plan(args) => plan::run(&args).await,
            ClusterCommand::Add(args) => add::run(&args).await,
            ClusterCommand::Join(args) => join::run(&args).await,
            ClusterCommand::Drain(args) => drain::run(&args).await,
            ClusterCommand::Remove(args) => remove::run(&args).await,
            ClusterCommand::Replace(args) => replace::run(&args).await,
            ClusterCommand::TransferLeader(args) => leaders::transfer(&args).await,
            ClusterCommand::Rebalance(args) => leaders::rebalance(&args).await,
            ClusterCommand::Finalize(args) => finalize::run(&args).await,
            ClusterCommand::ResetTime(args) => time::reset(&args).await,
            ClusterCommand::Init(_) | ClusterCommand::Cert(_) => Ok(ExitCode::SUCCESS),
        }
    })
}

/// The member with this number.
async fn member(client: &Client, node: u64) -> anyhow::Result<MemberView> {
    let members = client.members().await?;
    members
        .into_iter()
        .find(|member| member.node == node)
        .with_context(|| format!("there is no node {node}"))
}

/// Warns if a group of `leaving` would be left with too few active replicas.
async fn warn_about_replicas(client: &Client, leaving: &MemberView) -> anyhow::Result<()> {
    if leaving.is_front() || !leaving.is_serving() {
        return Ok(());
    }
    let counts = coverage::read_counts(client).await?;
    let members = client.members().await?;
    let shard: Shard = leaving.shard.parse().map_err(anyhow::Error::msg)?;
    let short = coverage::short_of_replicas(
        counts.of_shard(shard),
        members.iter().filter(|member| member.node != leaving.node),
    );
    if !short.is_empty() {
        let node = leaving.node;
        let groups = coverage::names(&short);
        eprintln!(
            "warning: without n{node}, fewer than {REPLICAS_MIN} active nodes hold {groups}, so \
             one failure stops these groups"
        );
    }
    Ok(())
}

/// Tells the operator if some shards get more events than others.
fn note_uneven_shards(counts: GroupCounts, shards: u32) {
    if !counts.events.is_multiple_of(shards) {
        eprintln!(
            "note: {} event groups do not divide evenly into {shards} shards, so some nodes \
             get more work",
            counts.events
        );
    }
}

/// Refuses more shards than there are groups, because a shard would be empty.
fn check_shard_count(counts: GroupCounts, shards: u32) -> anyhow::Result<()> {
    let groups = counts.events + counts.users;
    ensure!(
        shards <= groups,
        "{shards} shards are too many: the cluster has only {groups} event and user groups, and \
         that cannot change"
    );
    Ok(())
}

/// Waits until `is_settled` is true for a node. Prints the number of its groups to stderr whenever
/// it changes.
async fn wait_for_member(
    client: &Client,
    node: u64,
    timeout: Duration,
    is_settled: impl Fn(&MemberView) -> bool,
) -> anyhow::Result<MemberView> {
    let begun = Instant::now();
    let mut last_printed = String::new();
    loop {
        let now = member(client, node).await?;
        if is_settled(&now) {
            return Ok(now);
        }
        let why = now.note.as_deref().map_or(String::new(), |note| format!("; {note}"));
        let text = format!(
            "n{node} leads {} groups, votes in {}, follows {}{why}",
            now.leader_groups, now.voter_groups, now.learner_groups
        );
        if last_printed != text {
            eprintln!("{text}");
            last_printed = text;
        }
        if begun.elapsed() >= timeout {
            bail!(
                "not complete after {} s; it continues in the background: check with `boxoffice \
                 cluster members -o json`",
                timeout.as_secs()
            );
        }
        tokio::time::sleep(POLL_INTERVAL).await;
    }
}
