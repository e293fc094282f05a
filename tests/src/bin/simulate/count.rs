//! The program behind `scripts/count-instructions`: three whole nodes, with their real sockets and
//! files, do the same work in every run.
//!
//! Two runtimes with paused clocks share one thread, and take turns of a simulated millisecond. One
//! runs the nodes. The other runs the outside: buyers, the payment provider and the mail server. So
//! the batches do not depend on the speed of the machine.
//!
//! The script gives callgrind the names of [`boundary`] and [`outside_turn`].

mod workloads;

use std::cell::Cell;
use std::future::pending;
use std::path::{Path, PathBuf};
use std::pin::{Pin, pin};
use std::sync::atomic::Ordering::Relaxed;
use std::time::Duration;

use anyhow::{Context, bail};
use boxoffice::launcher::{LocalCluster, Plan};
use boxoffice_bench::mail_server::MailServer;
use boxoffice_bench::setup::{self, Cluster};
use boxoffice_ledger::command::Role;
use boxoffice_node::process::{files, secret, stderr, telemetry};
use tokio::runtime::{Builder, Handle, Runtime};
use tokio::task::{JoinSet, yield_now};
use tokio::time::{Instant, sleep, sleep_until, timeout_at};

use super::allocator::ALLOCATOR;
use super::child::STACK_BYTES;
#[cfg(target_os = "linux")]
use super::libc_overrides;
pub use workloads::Workload;

const TURN: Duration = Duration::from_millis(1);
/// A run that needs more turns is stuck.
const TURNS_MAX: u32 = 200_000;
/// In this time, a new cluster spreads its leaders and raises the feature level of all groups.
const SETTLING: Duration = Duration::from_secs(3);

/// Runs `count` bookings, purchases or idle seconds. Returns the simulated time that they took.
/// With `counts_bytes`, the [`ALLOCATOR`] counts during the turns of the nodes.
///
/// # Errors
/// When the cluster does not start, or a sale, a payment or an e-mail is missing.
pub fn run(workload: Workload, count: u32, counts_bytes: bool) -> anyhow::Result<Duration> {
    telemetry::start(None);
    files::raise_limit();
    let dir = tempfile::tempdir()?;
    let path = dir.path().to_owned();
    let thread = std::thread::Builder::new().stack_size(STACK_BYTES);
    let ended = thread.spawn(move || take_turns(workload, count, counts_bytes, &path))?.join();
    stderr::flush();
    ended.ok().context("the run panicked")?
}

fn take_turns(
    workload: Workload,
    count: u32,
    counts_bytes: bool,
    dir: &Path,
) -> anyhow::Result<Duration> {
    #[cfg(target_os = "linux")]
    libc_overrides::begin(1);
    // They are never dropped, because the nodes end with the process.
    let runtime = || {
        let built = Builder::new_current_thread().enable_all().start_paused(true).build();
        built.map(|runtime| &*Box::leak(Box::new(runtime)))
    };
    let nodes = runtime()?;
    let outside = runtime()?;
    let _entered = nodes.enter();
    #[cfg(target_os = "linux")]
    let _following = libc_overrides::follow_runtime();

    let begun = Instant::now();
    let is_counting = Cell::new(false);
    let mut counted = Duration::ZERO;
    let mut script = pin!(play(workload, count, dir, nodes.handle(), &is_counting));
    for end in (1..TURNS_MAX).map(|turn| begun + turn * TURN) {
        let was_counting = is_counting.get();
        let ended = outside_turn(outside, script.as_mut(), end);
        if is_counting.get() != was_counting {
            boundary();
        }
        if let Some(ended) = ended {
            return ended.map(|()| counted);
        }
        if is_counting.get() {
            counted += TURN;
        }
        ALLOCATOR.is_on.store(counts_bytes && is_counting.get(), Relaxed);
        nodes.block_on(async {
            // Lets the runtime read its sockets before its clock advances.
            yield_now().await;
            sleep_until(end).await;
        });
        ALLOCATOR.is_on.store(false, Relaxed);
    }
    bail!("the run did not end in {:?} of simulated time", TURNS_MAX * TURN)
}

/// Callgrind starts a new profile here: before the counted work, and after it.
#[inline(never)]
fn boundary() {
    std::hint::black_box("the compiler must keep this function");
}

/// Callgrind counts nothing in here. Returns the result of `script`, once it has ended.
#[inline(never)]
fn outside_turn(
    outside: &Runtime,
    script: Pin<&mut dyn Future<Output = anyhow::Result<()>>>,
    end: Instant,
) -> Option<anyhow::Result<()>> {
    outside.block_on(async {
        yield_now().await;
        timeout_at(end, script).await.ok()
    })
}

/// Starts all servers, creates the cluster, and runs the workload.
async fn play(
    workload: Workload,
    count: u32,
    dir: &Path,
    nodes: &Handle,
    is_counting: &Cell<bool>,
) -> anyhow::Result<()> {
    let mail = MailServer::start(0).await?;
    let local = LocalCluster::prepare(dir, Plan::new(PathBuf::new(), 1, 0)?, |config| {
        config.backup.enabled = false;
        config.raft.segment_mib = 16;
        config.mail.smtp = Some(mail.url());
        config.mail.from = Some("tickets@example.net".into());
    })?;
    let mut servers = JoinSet::new();
    servers.spawn(boxoffice_sandbox::run(sandbox_options(&local)?, pending()));
    for node in 1..=local.size() {
        let config = boxoffice_node::process::settings::read(&local.config(node))?;
        servers.spawn_on(boxoffice_node::start::run_on_this_thread(config), nodes);
    }

    let cluster = Cluster::open(&local.config(1), &[])?;
    let work = async {
        bootstrap(&cluster).await.context("cannot create the cluster")?;
        workload.run(&cluster, &mail, count, is_counting).await
    };
    tokio::select! {
        biased;
        Some(ended) = servers.join_next() => ended?.and_then(|()| bail!("a server has stopped")),
        ended = work => ended,
    }
}

fn sandbox_options(local: &LocalCluster) -> anyhow::Result<boxoffice_sandbox::Options> {
    let webhook = |node| format!("{}/payment/webhook", local.url(node));
    Ok(boxoffice_sandbox::Options {
        data: None,
        listen: setup::host_and_port(&local.provider.url())?,
        public_url: None,
        webhooks: (1..=local.size()).map(webhook).collect(),
        webhook_secret: secret::read_text(&local.provider.webhook_secret_file())?,
        key: secret::read_text(&local.provider.key_file())?,
    })
}

async fn bootstrap(cluster: &Cluster) -> anyhow::Result<()> {
    let admin = cluster.client(Role::Admin)?;
    admin.bootstrap().await?;
    for node in cluster.clients(Role::Operator)? {
        while !node.is_ready().await {
            sleep(50 * TURN).await;
        }
    }
    sleep(SETTLING).await;
    Ok(())
}
