//! `boxoffice serve`: runs one node until it is stopped.

use std::io::Read;
use std::path::PathBuf;
use std::process::ExitCode;

use anyhow::Context;
use boxoffice_cluster_config::critical;
use boxoffice_cluster_config::file::Config;
use boxoffice_node::process::settings;
use clap::Args;
use tokio::runtime::Runtime;
use tokio::signal::unix::{SignalKind, signal};

use crate::convert::steps;

/// The variable for `--raise-feature-level`.
pub const RAISE_VARIABLE: &str = "BOXOFFICE_RAISE_FEATURE_LEVEL";

/// Arguments of `serve`.
#[derive(Args)]
#[command(
    after_help = "Variables such as BOXOFFICE_NODE and BOXOFFICE_LIMITS__PROXIES override the \
                  file: see docs/settings.md.\n\n\
                  Example:\n  boxoffice serve --config /etc/boxoffice/node.toml"
)]
pub struct ServeArgs {
    /// The node's configuration file.
    #[arg(long, env = "BOXOFFICE_CONFIG", value_name = "FILE")]
    pub config: PathBuf,
    /// Load the newest snapshots even if they break an invariant. Logs what is broken, and pauses
    /// the affected sales. Damaged files are still refused.
    #[arg(long, env = "BOXOFFICE_ACCEPT_BROKEN_INVARIANTS")]
    pub accept_broken_invariants: bool,
    /// Start on data of feature level 1 or 2, and raise the cluster to level 3 once all nodes run.
    /// That cannot be undone. It has no effect on other data.
    #[arg(long, env = RAISE_VARIABLE)]
    pub raise_feature_level: bool,
    /// Stop when standard input is closed, so that the node does not outlive its parent process.
    #[arg(long, hide = true)]
    pub until_stdin_closes: bool,
}

/// The files that may have the secret of the configuration at `path`: `secret_file`, and a file of
/// that name beside the configuration. That is where `cluster init` writes it, on a machine that is
/// not a node. If neither exists, it is `secret_file`.
pub fn secret_files(path: &std::path::Path, config: &Config) -> Vec<PathBuf> {
    let beside = config.secret_file.file_name().map(|name| path.with_file_name(name));
    let found: Vec<PathBuf> = std::iter::once(config.secret_file.clone())
        .chain(beside)
        .filter(|file| file.exists())
        .collect();
    if found.is_empty() { vec![config.secret_file.clone()] } else { found }
}

/// Reads a configuration file on any machine. Files that are not at their path are looked for
/// beside it. A file for all nodes is read as that of the first.
///
/// # Errors
/// When it cannot be read or is not valid. The error lists all mistakes.
pub fn read_config_anywhere(path: &std::path::Path) -> anyhow::Result<Config> {
    let mut config = settings::sources(path)?.configs()?.swap_remove(0);
    config.find_files_beside(path);
    Ok(config)
}

/// Runs a node. One that is invited joins its cluster first.
///
/// # Errors
/// When it cannot start or cannot continue.
pub fn run(args: &ServeArgs) -> anyhow::Result<ExitCode> {
    let sources = settings::sources(&args.config)?;
    let config = settings::for_this_machine(&sources)?;
    let _traces = crate::traces::start(&config)?;
    let served = serve(config, args).map_err(|error| steps::explain(error, &args.config));
    match sources.variables().collect::<Vec<_>>() {
        variables if variables.is_empty() => served,
        variables => served.with_context(|| {
            format!(
                "with the settings of {} and of {}",
                args.config.display(),
                variables.join(", ")
            )
        }),
    }
}

fn serve(config: Config, args: &ServeArgs) -> anyhow::Result<ExitCode> {
    boxoffice_node::process::scheduling::favour_throughput();
    boxoffice_node::process::files::raise_limit();
    let runtime = boxoffice_node::process::scheduling::http_runtime(
        config.threads.for_cores(boxoffice_node::process::scheduling::cores()).http,
    )?;
    ignore_hangups(&runtime)?;
    runtime.block_on(async {
        let mut stop = Box::pin(stop(args.until_stdin_closes));
        tokio::select! {
            biased;
            joined = crate::cluster::join::accept_invitation(&args.config, &config) => joined?,
            () = &mut stop => return Ok(()),
        }
        let options = boxoffice_node::start::Options {
            version: crate::VERSION,
            accepts_broken: args.accept_broken_invariants,
            may_raise_level: args.raise_feature_level,
        };
        critical::task(boxoffice_node::start::run(config, options, stop)).await
    })?;
    Ok(ExitCode::SUCCESS)
}

/// Keeps the process running after SIGHUP, which log rotation and closed terminals send.
///
/// # Errors
/// When the system refuses the handler.
pub fn ignore_hangups(runtime: &Runtime) -> anyhow::Result<()> {
    let _entered = runtime.enter();
    let mut hangups = signal(SignalKind::hangup()).context("cannot listen for signals")?;
    runtime.spawn(async move {
        while hangups.recv().await.is_some() {
            tracing::info!("SIGHUP ignored");
        }
    });
    Ok(())
}

/// Completes on Ctrl-C or SIGTERM. It listens from this call on, not from its first poll, so call
/// it before you tell anybody that the process is ready.
///
/// # Errors
/// When the system refuses the handlers.
pub fn stop_signal() -> anyhow::Result<impl Future<Output = ()>> {
    let listen = |kind| signal(kind).context("cannot listen for signals");
    let mut interrupt = listen(SignalKind::interrupt())?;
    let mut terminate = listen(SignalKind::terminate())?;
    Ok(async move {
        tokio::select! {
            _ = interrupt.recv() => {}
            _ = terminate.recv() => {}
        }
    })
}

/// Completes on Ctrl-C, on SIGTERM and, with `until_stdin_closes`, when standard input is closed. A
/// later Ctrl-C exits the process at once.
pub async fn stop(until_stdin_closes: bool) {
    let (sender, receiver) = tokio::sync::oneshot::channel();
    if until_stdin_closes {
        std::thread::spawn(move || {
            let mut rest = Vec::new();
            let _ = std::io::stdin().read_to_end(&mut rest);
            let _ = sender.send(());
        });
    } else {
        std::mem::forget(sender);
    }

    let terminated = async {
        match signal(SignalKind::terminate()) {
            Ok(mut signal) => {
                signal.recv().await;
            }
            Err(_) => std::future::pending().await,
        }
    };
    tokio::select! {
        _ = tokio::signal::ctrl_c() => {}
        () = terminated => {}
        _ = receiver => {}
    }
    tracing::info!("stopping");
    tokio::spawn(async {
        let _ = tokio::signal::ctrl_c().await;
        std::process::exit(130);
    });
}
