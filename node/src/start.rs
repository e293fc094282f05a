//! Wires a node together, from its configuration to its shutdown. Read it from top to bottom.

use std::sync::{Arc, OnceLock, Weak};
use std::time::Duration;

use anyhow::{Context as _, ensure};
use boxoffice_api::backend::Backend;
use boxoffice_api::live::Hub;
use boxoffice_api::server::WAITING_MAX;
use boxoffice_api::server::api::Api;
use boxoffice_cluster_config::critical;
use boxoffice_cluster_config::file::Config;
use boxoffice_cluster_config::groups::Shard;
use boxoffice_cluster_config::ids::GroupId;
use boxoffice_ledger::feature_level::FeatureLevel;
use boxoffice_ledger::model::members::Founder;
use boxoffice_raft::disk::RealDisk;
use boxoffice_raft::env::Env;
use boxoffice_raft::node::RaftNode;
use boxoffice_raft::options::{Listen, RaftOptions, Tuning};
use boxoffice_raft::peers::address_book::{check_level, is_prepared};
use boxoffice_raft::peers::blobs::Blobs;
use boxoffice_raft::peers::bootstrap::shard_of;
use boxoffice_raft::peers::calls::CallHandler;
use boxoffice_raft::state_machine::Machines;
use boxoffice_raft::storage::data_dir::check_format;
use futures::future::BoxFuture;
use tokio::net::TcpSocket;
use tokio::time::Instant;

use crate::accounts::credentials::Credentials;
use crate::accounts::passwords::Passwords;
use crate::archive::Archive;
use crate::archive::files::Files;
use crate::archive::order_cache::OrderCache;
use crate::changes::journal::{self, Journal};
use crate::changes::webhooks::WebhookSender;
use crate::cluster::certificates::{self, Certificates};
use crate::cluster::shared_settings;
use crate::feed::Feed;
use crate::mail;
use crate::media::Library;
use crate::process::secret;
use crate::queue::beacon::Beacon;
use crate::queue::join_list::{JoinLists, SharedFiles};
use crate::replica::Replicas;
use crate::service::workers;
use crate::service::{self, Service};
use crate::texts::Languages;
use crate::tickets::keys::Keyring;
use crate::upgrade::{self, Build, Recorder};
use crate::{api_config, payments};

/// A node exits within ten seconds of its signal, so its checkpoints end this long after it.
const CHECKPOINTS_WITHIN: Duration = Duration::from_secs(8);

/// What a start takes from the program and its command line.
#[derive(Clone, Copy, Default)]
pub struct Options {
    /// The version and the commit.
    pub version: &'static str,
    /// Load snapshots that break an invariant.
    pub accepts_broken: bool,
    /// Start on data of feature level 1 or 2, which then rises to level 3.
    pub may_raise_level: bool,
}

/// Runs a node until `stop` completes, then hands over its leaderships and closes. Boxed, so that
/// the node is compiled in this crate instead of where it is called.
///
/// # Errors
/// When the node cannot start. The error names the configuration, disk, log or address that is at
/// fault.
pub fn run(
    config: Config,
    options: Options,
    stop: BoxFuture<'static, ()>,
) -> BoxFuture<'static, anyhow::Result<()>> {
    Box::pin(start(config, options, Env::real(), stop))
}

/// Like [`run`], for measurements that must be repeatable: Raft, its log and long computations run
/// on the caller's thread too. The node never stops.
pub fn run_on_this_thread(config: Config) -> BoxFuture<'static, anyhow::Result<()>> {
    crate::process::blocking::begin_simulation();
    let env = Env { inline_blocking: true, ..Env::real() };
    Box::pin(start(config, Options::default(), env, Box::pin(std::future::pending())))
}

/// Checks the settings, the files that they name, and the data directory. Returns warnings. Every
/// start begins with this, so `config check` cannot refuse a node that would start.
///
/// # Errors
/// When the node cannot start. The error says what to correct.
pub fn check(config: &Config) -> anyhow::Result<Vec<String>> {
    crate::backup::restore::check_complete(&config.data_dir)?;
    check_data_format(&config.data_dir)?;
    Keyring::new(&secret::read(&config.secret_file)?, &config.tickets)?;
    Certificates::open(config)?;
    payments::open(config, Default::default())?;
    mail::open(config)?;
    config.media.s3.as_ref().map(crate::media::open_bucket).transpose()?;

    let exposed = crate::process::permissions::exposed(config).into_iter();
    Ok(exposed
        .map(|exposed| format!("{exposed}, so other users have access: run chmod go= on it"))
        .chain(crate::queue::beacon::check(&config.beacon)?.map(String::from))
        .chain(config.limits.warnings())
        .collect())
}

async fn start(
    config: Config,
    options: Options,
    env: Env,
    stop: BoxFuture<'static, ()>,
) -> anyhow::Result<()> {
    for warning in check(&config)? {
        tracing::warn!("{warning}");
    }
    check_member(&config)?;
    crate::testing::planted::plant_in_rules();
    let build = Build::running(options.version);
    upgrade::check_data(&config, &build, options.accepts_broken)?;
    // After that check: data that needs a conversion must get those steps first.
    upgrade::first_level::check_consent(&config.data_dir, options.may_raise_level)?;
    let secret = secret::read(&config.secret_file)?;
    std::fs::create_dir_all(&config.data_dir).with_context(|| {
        format!("cannot create the data directory {}", config.data_dir.display())
    })?;
    let door = reserve(&config.http)
        .await
        .with_context(|| format!("cannot listen for HTTP on {}", config.http))?;
    let certificates = Arc::new(Certificates::open(&config)?);
    let keyring = Keyring::new(&secret, &config.tickets)?;
    let mut api = api_config::config(&config, secret, certificates.clients.clone());
    let hub = Hub::new();
    let shard = own_shard(&config);
    let lists = Arc::new(JoinLists::new(&config.data_dir));
    let feed = Arc::new(Feed::new(
        Arc::clone(&hub),
        journal(&config, shard)?,
        lists,
        config.groups.of_shard(shard),
    ));

    let replicas = Replicas::new(config.groups, shard);
    if options.accepts_broken {
        replicas.accepted.consent();
    }
    let (provider, pacer) = payments::open(&config, replicas.standby())?;
    let machines = replicas.machines(&feed);
    let (machines, provider) = crate::testing::planted::plant(&replicas, machines, provider);
    let raft = start_raft(raft_options(&config, shard, &certificates)?, env, machines).await?;
    let recorder = Recorder::start(build, &config.data_dir, Arc::clone(&raft)).await;
    tokio::spawn(critical::task(certificates::watch(Arc::clone(&certificates))));
    let outside = Dependencies {
        provider,
        pacer,
        keyring,
        index: open_search(&config).await?,
        passwords: Arc::new(
            Passwords::new().context("cannot start the threads that hash passwords")?,
        ),
        webhook_sender: Arc::new(
            WebhookSender::new(config.webhooks.allow_private)
                .context("cannot create the client for webhooks")?,
        ),
        certificates,
        archive_files: Files::of(&config.data_dir),
        order_cache: OrderCache::new(&config.data_dir, config.archive.cache_mib),
    };
    let service = assemble(&config, &secret, outside, replicas, feed, &raft)?;

    let clock = Arc::clone(&service);
    api.clock = Arc::new(move || clock.clock().0);
    let api = Api::new(Arc::clone(&service) as Arc<dyn Backend>, api, hub)
        .context("cannot set up the HTTP API")?;
    service.responder.api.get_or_init(|| api.clone());
    service.share_proofs(&api.state().limits.proofs);
    service.record_start(&config.data_dir, Arc::clone(&api.state().outcomes));
    workers::start(&service);
    if let Some(address) = &config.probes {
        let listener = tokio::net::TcpListener::bind(address)
            .await
            .with_context(|| format!("cannot listen for probes on {address}"))?;
        tokio::spawn(critical::task(boxoffice_api::server::serve_probes(listener, api.clone())));
    }
    let listener = door
        .listen(WAITING_MAX)
        .with_context(|| format!("cannot listen for HTTP on {}", config.http))?;
    tracing::info!(node = %config.node, http = %config.http, peer = %config.peer, "serving");
    serve(listener, api, &service, &recorder, stop).await
}

/// Binds an address without listening yet. While the node loads its ledgers, clients are refused at
/// once and try another node, instead of waiting here.
async fn reserve(address: &str) -> std::io::Result<TcpSocket> {
    let mut last = std::io::Error::new(std::io::ErrorKind::InvalidInput, "not a valid address");
    for address in tokio::net::lookup_host(address).await? {
        let socket = if address.is_ipv4() { TcpSocket::new_v4() } else { TcpSocket::new_v6() }?;
        #[cfg(unix)]
        socket.set_reuseaddr(true)?;
        match socket.bind(address) {
            Ok(()) => return Ok(socket),
            Err(error) => last = error,
        }
    }
    Err(last)
}

/// Parts of the service that have their own threads, keys or connections.
pub(crate) struct Dependencies {
    pub provider: Arc<dyn payments::PaymentProvider>,
    pub pacer: Arc<payments::pacer::Pacer>,
    pub keyring: Keyring,
    pub index: boxoffice_search::Index,
    pub passwords: Arc<Passwords>,
    pub webhook_sender: Arc<WebhookSender>,
    pub certificates: Arc<Certificates>,
    pub archive_files: Files,
    pub order_cache: OrderCache,
}

/// Creates the service on a running node.
///
/// # Errors
/// When the image store or the mail server's settings are invalid.
pub(crate) fn assemble(
    config: &Config,
    secret: &[u8; 32],
    outside: Dependencies,
    replicas: Replicas,
    feed: Arc<Feed>,
    raft: &Arc<RaftNode>,
) -> anyhow::Result<Arc<Service>> {
    let standby = replicas.standby();
    let media = Library::open(
        &config.media,
        &config.data_dir,
        standby.clone(),
        raft.blob_peers(),
        crate::process::scheduling::cores(),
    )?;
    let archive =
        Arc::new(Archive::new(outside.archive_files, outside.order_cache, raft.blob_peers()));
    let shared_files = SharedFiles {
        images: Arc::clone(&media),
        lists: Arc::clone(feed.lists()),
        archive: Arc::clone(&archive),
    };
    raft.announce_settings(shared_settings::fingerprints(config, secret));
    let event_groups: Vec<GroupId> = replicas.events.keys().copied().collect();
    let beacon = Beacon::new(&config.beacon)?;
    let mail = service::mail::State::new(config, mail::open(config)?, standby.clone());
    let languages = Languages::load(&config.site.language)?;
    let service = Arc::new_cyclic(|this| Service {
        this: Weak::clone(this),
        node: config.node,
        counts: config.groups,
        shard: replicas.shard,
        cluster_name: config.cluster.clone(),
        raft: Arc::clone(raft),
        groups: config
            .groups
            .all()
            .filter_map(|group| raft.group(group).map(|handle| (group, handle)))
            .collect(),
        replicas,
        feed,
        credentials: Credentials::new(secret),
        items: Default::default(),
        links: Default::default(),
        site_settings: config.site.clone(),
        base_url: config.public_url_base(),
        languages,
        keyring: outside.keyring,
        wallet: outside.certificates.wallet.clone(),
        images: media,
        past_events: archive,
        base: service::base::State::new(&config.data_dir),
        views: service::views::State::new(Arc::clone(&outside.provider)),
        booking: service::booking::State::new(&event_groups),
        payments: service::payments::State::new(outside.provider, outside.pacer, &config.payment),
        queue: service::queue::State::new(config.groups, beacon, secret),
        catalog: service::catalog::State::new(outside.index),
        accounts: service::accounts::State::new(config, outside.passwords, standby.clone()),
        mail,
        changes: service::changes::State::new(secret, outside.webhook_sender, standby),
        archive: service::archive::State::new(config.archive.after_days),
        backup: service::backup::State::new(config.backup.clone(), config.data_dir.clone(), secret),
        cluster: service::cluster::State::new(
            config,
            secret,
            founders(config),
            outside.certificates,
            shared_files,
        ),
        responder: Default::default(),
    });
    raft.serve_blobs(Arc::downgrade(&service) as Weak<dyn Blobs>);
    raft.calls().serve(Arc::downgrade(&service) as Weak<dyn CallHandler>);
    service
        .payments
        .pacer()
        .global_limiter
        .get_or_init(|| Arc::downgrade(&service) as Weak<dyn payments::pacer::GlobalLimiter>);
    Ok(service)
}

/// Serves until `stop` completes, then shuts down in order: leaderships are handed over before the
/// first connection is closed, so that groups are without a leader as briefly as possible.
async fn serve(
    listener: tokio::net::TcpListener,
    api: Api,
    service: &Service,
    recorder: &Recorder,
    stop: BoxFuture<'static, ()>,
) -> anyhow::Result<()> {
    let signalled = Arc::new(OnceLock::new());
    let leaving = {
        let raft = Arc::clone(&service.raft);
        let signalled = Arc::clone(&signalled);
        async move {
            stop.await;
            signalled.get_or_init(Instant::now);
            raft.hand_over().await;
        }
    };
    boxoffice_api::server::serve(listener, api, Box::pin(leaving))
        .await
        .context("cannot serve HTTP")?;
    service.finish_responses().await;
    service.snapshot_broken_groups().await;
    service.record_successful_start().await;
    let deadline = *signalled.get_or_init(Instant::now) + CHECKPOINTS_WITHIN;
    service.raft.shutdown_with_checkpoints(deadline).await;
    recorder.record().await;
    tracing::info!("stopped");
    Ok(())
}

/// A founder's shard is in the configuration. A node that joined later got it with its invitation.
fn own_shard(config: &Config) -> Shard {
    config
        .shards()
        .get(&config.node)
        .copied()
        .or_else(|| shard_of(&RealDisk, &config.data_dir))
        .unwrap_or_default()
}

fn journal(config: &Config, shard: Shard) -> anyhow::Result<Journal> {
    Journal::open(
        &journal::folder(&config.data_dir),
        config.groups.of_shard(shard),
        config.changes.keep_bytes,
    )
    .context("cannot open the change journal")
}

async fn open_search(config: &Config) -> anyhow::Result<boxoffice_search::Index> {
    let dir = config.data_dir.join("search");
    tokio::task::spawn_blocking(move || boxoffice_search::Index::open(&dir))
        .await?
        .context("cannot open the search index")
}

async fn start_raft(
    options: RaftOptions,
    env: Env,
    machines: Machines,
) -> anyhow::Result<Arc<RaftNode>> {
    let started = if env.inline_blocking {
        RaftNode::open(options, env, machines).await
    } else {
        let starting = tokio::task::spawn_blocking(move || RaftNode::start(options, env, machines));
        starting.await.context("cannot start Raft")?
    };
    Ok(Arc::new(started.context("cannot start Raft")?))
}

/// The founders of the cluster for its registry, by node number. Empty if this node is not one of
/// them.
fn founders(config: &Config) -> Vec<Founder> {
    let own = config.is_founder();
    let mut founders: Vec<Founder> = config
        .members
        .iter()
        .filter(|_| own)
        .map(|member| Founder {
            node: member.node.0,
            peer: member.peer.clone(),
            http: member.http.clone(),
            shard: member.shard.into(),
        })
        .collect();
    founders.sort_by_key(|founder| founder.node);
    founders
}

/// Checks that a data directory is empty, or has a format and a feature level that this version
/// supports. It changes nothing, whereas opening the change journal would take newer rows for
/// damage.
pub fn check_data_format(data_dir: &std::path::Path) -> anyhow::Result<()> {
    let context = || format!("cannot use {}", data_dir.display());
    check_format(&RealDisk, data_dir).with_context(context)?;
    check_level(&RealDisk, data_dir, FeatureLevel::newest().0)
        .map_err(anyhow::Error::msg)
        .with_context(context)
}

/// Checks that this node is a founder, or has joined.
fn check_member(config: &Config) -> anyhow::Result<()> {
    ensure!(
        config.is_founder() || is_prepared(&RealDisk, &config.data_dir),
        "node {} is not a member of the cluster: {} has no data, and there is no invitation beside \
         the configuration. Run `boxoffice cluster add`, or `boxoffice cluster replace` if it has \
         lost its data, and install the folder that the command writes",
        config.node.0,
        config.data_dir.display()
    );
    Ok(())
}

fn raft_options(
    config: &Config,
    shard: Shard,
    certificates: &Certificates,
) -> anyhow::Result<RaftOptions> {
    let listen = config
        .peer
        .parse()
        .with_context(|| format!("peer = {:?}: write address:port", config.peer))?;
    let tuning = Tuning {
        heartbeat_ms: config.raft.heartbeat_ms,
        election_min_ms: config.raft.election_min_ms,
        election_max_ms: config.raft.election_max_ms,
        snapshot_every_entries: config.raft.snapshot_entries,
        keep_entries: config.raft.keep_entries,
        in_flight_batches: config.raft.batches_in_flight,
        worker_threads: config.threads.for_cores(crate::process::scheduling::cores()).consensus,
        log_segment_bytes: config.raft.segment_mib * 1024 * 1024,
        is_backed_up: config.backup.enabled,
        ..Tuning::default()
    };
    Ok(RaftOptions {
        cluster: config.cluster.clone(),
        node: config.node,
        data_dir: config.data_dir.clone(),
        members: config.peers(),
        listen: Listen::Address(listen),
        tls: certificates.peers.clone(),
        shards: config.shards(),
        shard,
        groups: config.groups.of_shard(shard).collect(),
        level: FeatureLevel::newest().0,
        peer_level_min: FeatureLevel::OLDEST_SERVED.0,
        tuning,
    })
}
