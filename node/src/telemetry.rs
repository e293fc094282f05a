//! Logs to stderr: text on a terminal, JSON otherwise. `BOXOFFICE_LOG` sets the filter, such as `info,boxoffice_raft=debug`.

use std::backtrace::{Backtrace, BacktraceStatus};
use std::io::IsTerminal;

use boxoffice_cluster_config::vital;
use tracing_subscriber::EnvFilter;

use crate::stderr;

const USUAL: &str = "warn,boxoffice=info,boxoffice_node=info,boxoffice_sandbox=info,boxoffice_api=info,boxoffice_raft=info,\
    boxoffice_search=info,boxoffice_tls=info";

/// Starts the log of a server, and makes a panic of its background work end the process. No output blocks or fails from then on.
pub fn start() {
    std::panic::set_hook(Box::new(|panic| {
        let (thread, backtrace) = (std::thread::current(), Backtrace::capture());
        stderr::print(&format!("thread '{}' {panic}", thread.name().unwrap_or_default()));
        if backtrace.status() == BacktraceStatus::Captured {
            stderr::print(&backtrace.to_string());
        }
    }));
    vital::enable(|reason| {
        tracing::error!(reason, "aborting");
        stderr::flush();
    });
    let filter = |said: &str| EnvFilter::try_new(format!("{},{said}", boxoffice_raft::LOG_FILTER));
    let said = std::env::var("BOXOFFICE_LOG").ok().and_then(|said| filter(&said).ok());
    let filter = said.or_else(|| filter(USUAL).ok()).unwrap_or_default();
    let builder = tracing_subscriber::fmt().with_env_filter(filter).with_writer(|| stderr::Lines);
    if std::io::stderr().is_terminal() {
        builder.init();
    } else {
        builder.json().init();
    }
}
