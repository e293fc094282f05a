//! `boxoffice backup create`: lets a running cluster create a backup, or creates one from the data
//! of stopped nodes.

use std::collections::BTreeMap;
use std::path::PathBuf;
use std::process::ExitCode;
use std::sync::Arc;
use std::time::Duration;

use anyhow::{Context, ensure};
use boxoffice_api::client::Client;
use boxoffice_cluster_config::file::Config;
use boxoffice_cluster_config::groups::{GroupCounts, Shard};
use boxoffice_cluster_config::ids::{ClusterId, ClusterName, GroupId};
use boxoffice_ledger::ids::{BackupId, MediaHash};
use boxoffice_ledger::model::members::Members;
use boxoffice_ledger::seats::ListedFile;
use boxoffice_ledger::time::Timestamp;
use boxoffice_node::archive::files::Files;
use boxoffice_node::backup::archive::StoredFiles;
use boxoffice_raft::disk::RealDisk;
use boxoffice_raft::peers::bootstrap::shard_of;
use boxoffice_raft::storage::history::{History, StoppedNode};
use boxoffice_raft::storage::rescue::Rescue;
use bytes::Bytes;
use clap::Args;
use futures::FutureExt;
use serde_json::{Value, json};

use super::{Output, print_progress};
use crate::cluster::coverage;
use crate::connection::Connection;
use boxoffice_node::backup::chain::{self, ClusterInfo, Cut, GroupHistory, Reading};
use boxoffice_node::backup::lists::{self, Queue};
use boxoffice_node::backup::location::{Location, open_own};
use boxoffice_node::backup::media;
use boxoffice_node::backup::reading::Stored;
use boxoffice_node::backup::replay::Replayed;
use boxoffice_node::backup::restore::format_time;
use boxoffice_node::backup::status::SharedStatus;
use boxoffice_node::backup::target::Target;
use boxoffice_node::new_id;
use boxoffice_node::process::secret;

/// The interval at which the progress of the backup is polled.
const POLL_INTERVAL: Duration = Duration::from_millis(300);
/// In effect no limit: nothing else uses the disk of a stopped node.
const OFFLINE_MIB_PER_SECOND: u32 = 100_000;
/// The cut is this long after the last wall time in the logs. Timestamps can be a few microseconds
/// ahead of the wall time, because a new leader continues after those of the previous one.
const AFTER_LAST_US: u64 = 1_000_000;

/// Arguments.
#[derive(Args)]
pub struct CreateArgs {
    #[command(flatten)]
    connection: Connection,
    /// Return before the backup is complete.
    #[arg(long, conflicts_with = "offline")]
    no_wait: bool,
    /// Read the data of stopped nodes: for when a majority of nodes is lost permanently, or the
    /// logs of a majority are damaged. --config names that node, or at least one node of each
    /// shard. If there are several, comma separated, the backup combines their data.
    #[arg(long)]
    offline: bool,
    /// With --offline: the directory to write to, instead of the configured one.
    #[arg(long, value_name = "DIR", requires = "offline")]
    to: Option<PathBuf>,
    /// With --to: a file with the encryption key.
    #[arg(long, value_name = "FILE", requires = "to")]
    key_file: Option<PathBuf>,
    /// How to print the result.
    #[arg(short, long, value_enum, default_value_t = Output::Table)]
    output: Output,
}

/// Creates a backup.
///
/// # Errors
/// When the cluster refuses, or the backup fails.
pub async fn run(args: CreateArgs) -> anyhow::Result<ExitCode> {
    let made = if args.offline {
        let paths = args
            .connection
            .config_path()
            .context("--offline needs --config, with the configurations of the stopped nodes")?;
        let read = |path: &str| crate::serve::read_config_anywhere(path.as_ref());
        let paths = paths.to_string_lossy();
        let configs = paths.split(',').map(read).collect::<anyhow::Result<Vec<_>>>()?;
        for (path, config) in paths.split(',').zip(&configs) {
            crate::convert::steps::check_data(path.as_ref(), config)?;
        }
        offline(&args, &configs).await?
    } else {
        online(&args).await?
    };
    match args.output {
        Output::Table if args.no_wait => {
            println!("requested: `boxoffice backup schedule` names the backup once it is complete");
        }
        Output::Table => {
            println!(
                "{} {}",
                made["id"].as_str().unwrap_or_default(),
                made["state"].as_str().unwrap_or_default()
            );
            if let (Some(bytes), Some(until)) = (made["bytes"].as_u64(), made["until"].as_str()) {
                println!("{bytes} bytes, complete up to {until}");
            }
        }
        output @ (Output::Json | Output::Jsonl) => output.print_json(&made),
    }
    Ok(ExitCode::SUCCESS)
}

async fn online(args: &CreateArgs) -> anyhow::Result<Value> {
    let client = args.connection.client()?;
    let asked =
        client.post("/backup", &json!({}), &format!("backup-{:032x}", new_id::entropy())).await?;
    if args.no_wait {
        return Ok(asked);
    }
    wait(&client, asked["id"].as_str().context("the response has no id")?).await
}

/// Returns the backup that has served a request. The backup has its own id, which nodes of all
/// versions name in the status.
async fn wait(client: &Client, request: &str) -> anyhow::Result<Value> {
    let mut last_printed = String::new();
    loop {
        let mut status = client.get("/backup?consistency=linearizable").await?;
        if status["requested"] != request {
            let failed = &status["failed"];
            // Ids sort by time.
            ensure!(
                failed["id"] != request && status["last"]["id"].as_str() >= Some(request),
                "the backup failed: {}",
                failed["failure"].as_str().unwrap_or_default()
            );
            return Ok(status["last"].take());
        }
        let running = &status["running"];
        let line = if running.is_null() {
            "waiting for the catalog's leader".to_owned()
        } else {
            let [done, groups, bytes] =
                ["groups_done", "groups", "bytes"].map(|name| &running[name]);
            format!("{done} of {groups} groups, {bytes} bytes read")
        };
        if line != last_printed {
            print_progress(line.clone());
            last_printed = line;
        }
        tokio::time::sleep(POLL_INTERVAL).await;
    }
}

/// The cluster's name and id, and the history of each group: from one node, as it would start, or
/// combined from several. A directory has only the groups of its shard, so together they must cover
/// all groups.
fn read_histories(
    config: &Config,
    others: &[Config],
) -> anyhow::Result<(ClusterName, Option<ClusterId>, BTreeMap<GroupId, History>)> {
    let (cluster, cluster_id, mut groups) = if others.is_empty() {
        let shard = shard_of(&RealDisk, &config.data_dir).unwrap_or_default();
        let node = StoppedNode::open(&config.data_dir, config.groups.of_shard(shard))
            .with_context(|| {
                format!(
                    "cannot open the data of node {} in {}",
                    config.node.0,
                    config.data_dir.display()
                )
            })?;
        (node.cluster, node.cluster_id, node.groups)
    } else {
        let dirs: Vec<PathBuf> =
            std::iter::once(config).chain(others).map(|config| config.data_dir.clone()).collect();
        let found = Rescue::open(&dirs, config.groups.all())?;
        for (node, bad_frames) in &found.nodes {
            print_progress(format!("node {node}: {bad_frames} damaged frames in its log"));
        }
        (found.cluster, found.cluster_id, found.groups)
    };

    // Every group gets an entry from its first leader. Without one, it is in another shard, or a
    // new node has not copied it yet.
    groups.retain(|_, history| history.last() > 0 || history.base().is_some());
    let missing: Vec<u32> = config
        .groups
        .all()
        .filter(|group| !groups.contains_key(group))
        .map(|group| group.0)
        .collect();
    ensure!(
        missing.is_empty() || cluster_id.is_none(),
        "none of the data directories has {}: name a node of every shard with --config",
        coverage::names(&missing)
    );
    Ok((cluster, cluster_id, groups))
}

/// Warns of groups for which the directories are not a majority of the active replicas.
fn warn_of_minorities(configs: &[Config], counts: GroupCounts, members: &Members) {
    let is_minority = |group: &GroupId| {
        let replicas: Vec<u64> = members
            .active()
            .filter(|one| Shard::from_pair(one.shard).holds(*group))
            .map(|one| one.node)
            .collect();
        let read = configs.iter().filter(|config| replicas.contains(&config.node.0)).count();
        !replicas.is_empty() && read * 2 <= replicas.len()
    };
    let groups: Vec<u32> = counts.all().filter(is_minority).map(|group| group.0).collect();
    if !groups.is_empty() {
        let groups = coverage::names(&groups);
        print_progress(format!(
            "warning: these nodes are not a majority of {groups}; the most recent writes \
             may be missing"
        ));
    }
}

/// Reads an image from the first node that has it.
async fn read_image(configs: &[Config], image: MediaHash) -> Option<Bytes> {
    for config in configs {
        if let Ok(Some(found)) =
            boxoffice_node::media::read_offline(&config.media, &config.data_dir, image).await
        {
            return Some(found);
        }
    }
    None
}

/// Adds the files of archived events, each from the first node that has it intact.
async fn add_archive_files(
    target: &Target,
    configs: &[Config],
    files: Vec<ListedFile>,
) -> anyhow::Result<()> {
    let get = |listed: ListedFile| {
        async move { configs.iter().find_map(|config| Files::of(&config.data_dir).read(listed.id)) }
            .boxed()
    };
    let mut stored = StoredFiles::intact(target).await?;
    for listed in stored
        .add(target, &mut files.into_iter(), &get)
        .await?
        .iter()
        .filter(|listed| listed.is_needed)
    {
        print_progress(format!(
            "warning: no node has the file of {}, so its orders are not in the backup",
            listed.event
        ));
    }
    Ok(())
}

/// Adds the join lists of queues, each from the first node that has it. The log has those who
/// joined after its group's snapshot.
async fn add_lists(target: &Target, backup: BackupId, configs: &[Config], queues: &[Queue<'_>]) {
    for queue in queues.iter().filter(|queue| queue.before() > 0) {
        let mut is_added = false;
        for config in configs {
            is_added = is_added
                || lists::add_from_data_dir(target, backup, queue, &config.data_dir).await.is_ok();
        }
        if !is_added {
            print_progress(format!(
                "warning: the join list of {} was not found or is damaged, and is not \
                 in the backup",
                queue.event
            ));
        }
    }
}

async fn offline(args: &CreateArgs, configs: &[Config]) -> anyhow::Result<Value> {
    let (config, others) = configs.split_first().context("--offline needs --config")?;
    let (cluster, cluster_id, histories) = read_histories(config, others)?;
    ensure!(
        cluster == config.cluster,
        "the data belongs to cluster {cluster}, not to {}",
        config.cluster
    );
    let cluster_id = cluster_id.with_context(|| {
        format!("{} never belonged to a cluster, and has no data", config.data_dir.display())
    })?;
    let secret = secret::fingerprint(&secret::read(&config.secret_file)?).to_vec();
    let target = match &args.to {
        Some(dir) => Location::at(dir, args.key_file.as_deref())?.create(cluster_id)?,
        None => open_own(&config.backup, &config.data_dir, cluster_id)?,
    };
    let incarnation = histories
        .values()
        .filter_map(|history| history.base())
        .map(|base| base.incarnation)
        .max()
        .unwrap_or_default();
    let mut groups = BTreeMap::new();
    let mut last_us = 0;
    for (group, history) in histories {
        last_us = last_us.max(
            history
                .last_stamp_us()
                .with_context(|| format!("cannot read the log of group {group}"))?,
        );
        let end = history.last();
        print_progress(format!("group {group}: entries up to {end}"));
        groups.insert(group, GroupHistory { history: Arc::new(history), end, digest: None });
    }

    let until_us = last_us + AFTER_LAST_US;
    let cut = Cut { until_us, read_us: until_us, groups };
    let about = ClusterInfo {
        cluster: config.cluster.clone(),
        cluster_id,
        secret,
        incarnation,
        counts: config.groups,
        is_offline: true,
    };
    let reading = Reading {
        standing: Arc::new(SharedStatus::default()),
        mib_per_second: OFFLINE_MIB_PER_SECOND,
    };
    let chain =
        chain::make(&target, &about, target.next_id(new_id::now_ms()).await?, &cut, &reading)
            .await?;

    // Replays the backup as a restore would, so that damage is found now. A broken invariant is
    // only listed: the restore decides on it.
    let stored = Stored::open(&target, chain.backup).await?;
    let state = Replayed::build(&target, &stored, u64::MAX, true, &mut print_progress).await?;
    warn_of_minorities(configs, config.groups, state.catalog.machine.members());
    let images: Vec<MediaHash> = state.images().into_iter().collect();
    let get = |image| async move { read_image(configs, image).await }.boxed();
    let missing = media::repair(&target, images, &get).await?;
    if missing > 0 {
        print_progress(format!(
            "warning: {missing} images of events were not found and are not in the backup"
        ));
    }
    add_archive_files(&target, configs, state.archive_files.clone()).await?;
    add_lists(&target, chain.backup, configs, &state.queues(Timestamp(until_us))).await;
    Ok(json!({
        "object": "backup",
        "id": chain.backup.to_string(),
        "state": "done",
        "bytes": chain.bytes(),
        "cluster_id": cluster_id.to_string(),
        "nodes": configs.iter().map(|config| config.node.0).collect::<Vec<_>>(),
        "until": format_time(chain.until_us()),
    }))
}
