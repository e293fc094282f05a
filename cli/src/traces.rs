//! Starts the log of a node, and the export of its traces if the environment names a collector.

#[cfg(feature = "otel")]
mod otlp;

use anyhow::ensure;
use boxoffice_cluster_config::file::Config;
use boxoffice_node::process::telemetry;

/// Whether OpenTelemetry's standard variables ask for an export.
///
/// # Errors
/// When one of them is not valid, which the library would silently ignore, or this build cannot
/// export.
pub fn check_environment() -> anyhow::Result<bool> {
    let get = |name: &str| {
        Some((name.to_owned(), std::env::var(name).ok().filter(|value| !value.is_empty())?))
    };
    let of_exporter = |name: &str| {
        get(&format!("OTEL_EXPORTER_OTLP_TRACES_{name}"))
            .or_else(|| get(&format!("OTEL_EXPORTER_OTLP_{name}")))
    };
    let is = |name: &str, value: &str| {
        get(name).is_some_and(|(_, found)| found.eq_ignore_ascii_case(value))
    };
    let is_off = is("OTEL_SDK_DISABLED", "true") || is("OTEL_TRACES_EXPORTER", "none");
    let Some((variable, url)) = of_exporter("ENDPOINT").filter(|_| !is_off) else {
        return Ok(false);
    };
    ensure!(
        cfg!(feature = "otel"),
        "{variable}: this build exports no traces: remove the variable, or build with \
         --features otel"
    );
    ensure!(
        url.starts_with("http://") || url.starts_with("https://"),
        "{variable} = {url:?}: write http://host:4318"
    );
    if let Some((variable, protocol)) = of_exporter("PROTOCOL") {
        ensure!(
            protocol == "http/protobuf",
            "{variable} = {protocol:?}: write http/protobuf, and use the collector's port 4318"
        );
    }
    if let Some((variable, share)) = get("OTEL_TRACES_SAMPLER_ARG") {
        ensure!(
            share.parse().is_ok_and(|share| (0.0..=1.0).contains(&share)),
            "{variable} = {share:?}: write 0 to 1, such as 0.01"
        );
    }
    Ok(true)
}

/// Dropping the result sends the last spans.
///
/// # Errors
/// As [`check_environment`].
#[cfg_attr(not(feature = "otel"), expect(unused_variables))]
pub fn start(config: &Config) -> anyhow::Result<Option<Box<dyn Send>>> {
    if check_environment()? {
        #[cfg(feature = "otel")]
        return Ok(Some(Box::new(otlp::start(config)?)));
    }
    telemetry::start(None);
    Ok(None)
}
