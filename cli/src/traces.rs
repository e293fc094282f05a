//! Starts the log of a node, and the export of its traces if the environment names a collector.

#[cfg(feature = "otel")]
mod otlp;

use boxoffice_cluster_config::file::Config;
use boxoffice_node::telemetry;

/// OpenTelemetry's standard variables for the address of a collector.
const ENDPOINTS: [&str; 2] = ["OTEL_EXPORTER_OTLP_TRACES_ENDPOINT", "OTEL_EXPORTER_OTLP_ENDPOINT"];

/// Dropping the result sends the last spans.
///
/// # Errors
/// When the collector's settings are not valid, or this build cannot export.
pub fn start(config: &Config) -> anyhow::Result<Option<Box<dyn Send>>> {
    let set = |name| Some((name, std::env::var(name).ok().filter(|url| !url.is_empty())?));
    let Some((variable, url)) = ENDPOINTS.into_iter().find_map(set) else {
        telemetry::start(None);
        return Ok(None);
    };
    anyhow::ensure!(url.starts_with("http://") || url.starts_with("https://"), "{variable} = {url:?}: write http://host:4318");
    #[cfg(feature = "otel")]
    return Ok(Some(Box::new(otlp::start(config)?)));
    #[cfg(not(feature = "otel"))]
    anyhow::bail!("{variable}: this build of node {} exports no traces: remove the variable, or build with --features otel", config.node.0)
}
