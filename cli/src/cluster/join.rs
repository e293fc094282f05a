//! Lets a new node join a running cluster before its first start: `serve` with the invitation in
//! the node's folder, or `boxoffice cluster join` with a token.

use std::path::{Path, PathBuf};
use std::process::ExitCode;
use std::sync::Arc;
use std::time::Duration;

use anyhow::{Context, bail, ensure};
use boxoffice_api::backend::Joined;
use boxoffice_api::client::{Client, ClientError};
use boxoffice_cluster_config::file::Config;
use boxoffice_cluster_config::ids::{ClusterId, ClusterName, NodeId};
use boxoffice_cluster_config::shell::quote;
use boxoffice_ledger::feature_level::FeatureLevel;
use boxoffice_raft::disk::{Disk, RealDisk};
use boxoffice_raft::peers::address_book::{self, AddressBook};
use boxoffice_raft::peers::bootstrap;
use clap::Args;
use serde::{Deserialize, Serialize};
use serde_json::json;

use super::node_folder::write_private;
use crate::terminal::output::Output;
use crate::terminal::write::{Attempt, definite_result};
use boxoffice_node::process::secret;
use boxoffice_node::process::settings;

/// The environment variable with the token, if there is no file.
const TOKEN_VARIABLE: &str = "BOXOFFICE_JOIN_TOKEN";

/// The file in the data directory with the idempotency key of this node's request to join.
const KEY_FILE: &str = "join-key";
const RETRY_PAUSE: Duration = Duration::from_secs(2);

/// What a new node needs to join. It is a file beside the node's configuration.
#[derive(Serialize, Deserialize)]
pub struct InvitationFile {
    pub token: String,
    /// The base URLs of the nodes that were serving, because the founders may be gone.
    pub endpoints: Vec<String>,
}

impl InvitationFile {
    pub fn path(folder: &Path, node: u64) -> PathBuf {
        folder.join(format!("n{node}.invitation"))
    }

    pub fn write(&self, folder: &Path, node: u64) -> anyhow::Result<()> {
        write_private(&Self::path(folder, node), &serde_json::to_string(self)?)
    }

    fn read(path: &Path) -> anyhow::Result<Self> {
        let failed = || format!("cannot read {}", path.display());
        serde_json::from_slice(&std::fs::read(path).with_context(failed)?).with_context(failed)
    }
}

/// Arguments.
#[derive(Args)]
pub struct JoinArgs {
    /// The new node's configuration file.
    #[arg(long, env = "BOXOFFICE_CONFIG", value_name = "FILE")]
    config: PathBuf,
    /// A file with the token from `cluster add` or `replace`. Default: the environment variable
    /// BOXOFFICE_JOIN_TOKEN.
    #[arg(long, value_name = "FILE")]
    token_file: Option<PathBuf>,
    /// Base URLs of the cluster's nodes, comma separated. Default: the members in the
    /// configuration.
    #[arg(long, value_delimiter = ',')]
    endpoint: Vec<String>,
    /// Print what would be done, but do nothing.
    #[arg(long)]
    dry_run: bool,
    #[command(flatten)]
    attempt: Attempt,
    /// How to print the result.
    #[arg(short, long, value_enum, default_value_t = Output::Table)]
    output: Output,
}

/// Joins the cluster, and prepares the data directory. Does nothing if that is done already, so it
/// can run before every start.
///
/// # Errors
/// When the configuration is not that of a node that can join, the token is not valid, or the data
/// directory cannot be written.
pub async fn run(args: &JoinArgs) -> anyhow::Result<ExitCode> {
    let config = settings::read(&args.config)?;
    ensure!(
        !config.is_founder(),
        "node {} is a founder of the cluster and needs no token: run `boxoffice serve`",
        config.node.0
    );
    if bootstrap::is_of_member(&RealDisk, &config.data_dir, &config.cluster, config.node) {
        eprintln!("node {} has joined {} already", config.node.0, config.cluster);
        return Ok(ExitCode::SUCCESS);
    }
    secret::read(&config.secret_file)?;
    boxoffice_node::cluster::certificates::check(&config)?;

    // This check comes first, because the token can be used only once.
    ensure!(
        !address_book::is_taken(&RealDisk, &config.data_dir),
        "{} already has the data of a node; a new node needs an empty data directory",
        config.data_dir.display()
    );
    let endpoints = match args.endpoint.is_empty() {
        true => config.members.iter().map(|member| member.http.clone()).collect(),
        false => args.endpoint.clone(),
    };
    if args.dry_run {
        eprintln!(
            "dry run: would join through {} and write {}",
            endpoints.join(", "),
            config.data_dir.display()
        );
        return Ok(ExitCode::SUCCESS);
    }

    let token = token(args)?;
    let key = args.attempt.key();
    let joined = definite_result(
        &key,
        Client::new(endpoints, None)?
            .join(config.node.0, FeatureLevel::newest().0, &token, &key)
            .await,
    )?;
    prepare(&config, &joined)?;
    if args.output != Output::Table {
        args.output.print_json(
            &json!({"object": "membership", "cluster": joined.cluster, "node": joined.node}),
        );
    }

    check_groups(&config, &joined)?;
    eprintln!(
        "node {} has joined {}; next: boxoffice serve --config {}",
        joined.node,
        joined.cluster,
        quote(args.config.display())
    );
    Ok(ExitCode::SUCCESS)
}

/// Joins the cluster if the node has an invitation beside the configuration at `path`, and an empty
/// data directory. Waits for as long as the cluster does not respond.
///
/// # Errors
/// When the cluster refuses the invitation, or the node could not start afterwards.
pub async fn accept_invitation(path: &Path, config: &Config) -> anyhow::Result<()> {
    let node = config.node.0;
    let file = InvitationFile::path(path.parent().unwrap_or(path), node);
    if config.is_founder() || !file.exists() || address_book::is_taken(&RealDisk, &config.data_dir)
    {
        return Ok(());
    }
    let InvitationFile { token, endpoints } = InvitationFile::read(&file)?;
    // These checks come first, because the token can be used only once.
    boxoffice_node::start::check(config)?;
    boxoffice_node::cluster::certificates::check(config)?;
    let key = stored_key(&config.data_dir)?;

    let client = Client::new(endpoints, None)?;
    let joined = loop {
        match client.join(node, FeatureLevel::newest().0, &token, &key).await {
            Ok(joined) => break joined,
            Err(error @ ClientError::Refused { status: 400..=428, .. }) => bail!(
                "the cluster refuses {}: {error}. If the invitation has expired, or this node has \
                 lost its data, run `boxoffice cluster replace {node}`",
                file.display()
            ),
            Err(error) => tracing::warn!(%error, "cannot join the cluster yet, retrying"),
        }
        tokio::time::sleep(RETRY_PAUSE).await;
    };
    prepare(config, &joined)?;
    tracing::info!(node, cluster = joined.cluster, "joined the cluster");
    check_groups(config, &joined)
}

/// The key outlasts a crash, so that the node can repeat its request. It does not outlast the data,
/// so a node that has lost its votes cannot join again.
fn stored_key(data_dir: &Path) -> anyhow::Result<String> {
    let file = data_dir.join(KEY_FILE);
    if !file.exists() {
        std::fs::create_dir_all(data_dir)
            .with_context(|| format!("cannot create {}", data_dir.display()))?;
        write_private(&file, &Attempt::default().key())?;
    }
    secret::read_text(&file)
}

fn check_groups(config: &Config, joined: &Joined) -> anyhow::Result<()> {
    ensure!(
        (config.groups.events, config.groups.users) == (joined.event_groups, joined.user_groups),
        "node {} has joined, but its configuration is wrong: set events = {} and users = {} in \
         [groups] before you start it",
        joined.node,
        joined.event_groups,
        joined.user_groups
    );
    Ok(())
}

fn token(args: &JoinArgs) -> anyhow::Result<String> {
    match (&args.token_file, std::env::var(TOKEN_VARIABLE)) {
        (Some(path), _) => secret::read_text(path),
        (None, Ok(token)) => Ok(token),
        (None, Err(_)) => bail!("no join token: use --token-file, or set {TOKEN_VARIABLE}"),
    }
}

/// Writes the cluster id and the address book with all members and their shards into the data
/// directory.
fn prepare(config: &Config, joined: &Joined) -> anyhow::Result<()> {
    let own = (&config.cluster, config.node.0);
    ensure!(
        (&ClusterName(joined.cluster.clone()), joined.node) == own,
        "the cluster accepted node {} of {}, but the configuration is for node {} of {}",
        joined.node,
        joined.cluster,
        config.node.0,
        config.cluster
    );
    let shards = joined
        .members
        .iter()
        .map(|member| Ok((NodeId(member.node), member.shard.parse().map_err(anyhow::Error::msg)?)));
    let book = AddressBook {
        revision: joined.revision,
        members: joined
            .members
            .iter()
            .map(|member| (NodeId(member.node), member.peer.clone()))
            .collect(),
        shards: shards.collect::<anyhow::Result<_>>()?,
        removed: joined.removed.iter().copied().map(NodeId).collect(),
        level: joined.level,
    };
    let disk: Arc<dyn Disk> = Arc::new(RealDisk);
    let cluster_id = joined.cluster_id.parse::<ClusterId>().map_err(anyhow::Error::msg)?;
    let made = bootstrap::prepare(
        &disk,
        &config.data_dir,
        &config.cluster,
        cluster_id,
        config.node,
        &book,
    );
    made.with_context(|| {
        format!(
            "cannot write {}; the token is used up: invite the node again with `boxoffice \
             cluster replace {}`",
            config.data_dir.display(),
            joined.node
        )
    })
}
