//! Logs to stderr: text on a terminal, JSON otherwise. `BOXOFFICE_LOG` sets the filter, such as
//! `info,boxoffice_raft=debug`.

use std::backtrace::{Backtrace, BacktraceStatus};
use std::io::IsTerminal;

use boxoffice_cluster_config::critical;
use tracing_subscriber::layer::SubscriberExt;
use tracing_subscriber::util::SubscriberInitExt;
use tracing_subscriber::{EnvFilter, Layer, Registry};

use super::{panics, stderr};

const USUAL: &str = "warn,boxoffice=info,boxoffice_node=info,boxoffice_sandbox=info,\
                     boxoffice_api=info,boxoffice_raft=info,boxoffice_search=info,\
                     boxoffice_tls=info";

/// A further receiver of spans and events, with its own filter.
pub type Exporter = Box<dyn Layer<Registry> + Send + Sync>;

/// Starts the log of a server, and makes a panic of its background work end the process. No output
/// blocks or fails from then on.
pub fn start(exporter: Option<Exporter>) {
    std::panic::set_hook(Box::new(|panic| {
        panics::record(panic.location().map(ToString::to_string).unwrap_or_default());
        let thread = std::thread::current();
        let backtrace = Backtrace::capture();
        stderr::print(&format!("thread '{}' {panic}", thread.name().unwrap_or_default()));
        if backtrace.status() == BacktraceStatus::Captured {
            stderr::print(&backtrace.to_string());
        }
    }));
    critical::enable(|reason| {
        tracing::error!(reason, "aborting");
        stderr::flush();
        panics::save();
    });
    let filter = |said: &str| EnvFilter::try_new(format!("{},{said}", boxoffice_raft::LOG_FILTER));
    let said = std::env::var("BOXOFFICE_LOG").ok().and_then(|said| filter(&said).ok());
    let filter = said.or_else(|| filter(USUAL).ok()).unwrap_or_default();
    let log = tracing_subscriber::fmt::layer().with_writer(|| stderr::Lines);
    let log = if std::io::stderr().is_terminal() { log.boxed() } else { log.json().boxed() };
    let layers: Vec<Exporter> =
        exporter.into_iter().chain([log.with_filter(filter).boxed()]).collect();
    tracing_subscriber::registry().with(layers).init();
}
