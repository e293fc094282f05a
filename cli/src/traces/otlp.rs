//! Exports spans by OTLP over HTTP. The standard `OTEL_*` variables set collector, headers and
//! sampling. Spans wait in a bounded queue, and are dropped when it is full, so a slow or dead
//! collector delays no request.

use std::collections::HashMap;
use std::time::Duration;

use anyhow::Context as _;
use boxoffice_cluster_config::file::Config;
use boxoffice_cluster_config::request_tag::LOG_TARGET;
use boxoffice_cluster_config::trace::{self, Propagator};
use boxoffice_node::process::telemetry;
use bytes::Bytes;
use opentelemetry::KeyValue;
use opentelemetry::propagation::TextMapPropagator;
use opentelemetry::trace::TracerProvider;
use opentelemetry_http::{HttpClient, HttpError, Request, Response};
use opentelemetry_otlp::{SpanExporter, WithHttpConfig};
use opentelemetry_sdk::Resource;
use opentelemetry_sdk::propagation::TraceContextPropagator;
use opentelemetry_sdk::trace::SdkTracerProvider;
use tokio::runtime::{Builder, Runtime};
use tracing::Span;
use tracing_opentelemetry::OpenTelemetrySpanExt;
use tracing_subscriber::Layer;
use tracing_subscriber::filter::filter_fn;

const TRACE_PARENT: &str = "traceparent";
/// The timeout of one request to the collector.
const EXPORT_MAX: Duration = Duration::from_secs(10);
/// How long a node that stops waits for its last spans to be sent.
const FLUSH_MAX: Duration = Duration::from_secs(2);

/// The running export. Dropping it sends the last spans.
pub struct Export(SdkTracerProvider);

impl Drop for Export {
    fn drop(&mut self) {
        let _ = self.0.shutdown_with_timeout(FLUSH_MAX);
    }
}

/// Starts the log together with the export.
///
/// # Errors
/// When a variable `OTEL_EXPORTER_OTLP_*` is not valid.
pub fn start(config: &Config) -> anyhow::Result<Export> {
    let http =
        boxoffice_api::client::http().timeout(EXPORT_MAX).pool_max_idle_per_host(0).build()?;
    let client = Blocking { http, runtime: Builder::new_current_thread().enable_all().build()? };
    let exporter = SpanExporter::builder().with_http().with_http_client(client).build();
    let exporter = exporter.context("cannot export traces: check OTEL_EXPORTER_OTLP_*")?;
    let name = std::env::var("OTEL_SERVICE_NAME").unwrap_or_else(|_| "boxoffice".to_owned());
    let resource = Resource::builder().with_service_name(name).with_attributes([
        KeyValue::new("service.namespace", config.cluster.0.clone()),
        KeyValue::new("service.instance.id", config.node.to_string()),
        KeyValue::new("service.version", crate::VERSION),
    ]);
    let provider = SdkTracerProvider::builder()
        .with_resource(resource.build())
        .with_batch_exporter(exporter)
        .build();
    let layer = tracing_opentelemetry::layer().with_tracer(provider.tracer("boxoffice"));
    let layer = layer
        .with_location(false)
        .with_threads(false)
        .with_target(false)
        .with_tracked_inactivity(false);

    // Log lines stay in the log: they may name people.
    let ours = filter_fn(|metadata| metadata.is_span() && metadata.target() == LOG_TARGET)
        .with_max_level_hint(tracing::Level::DEBUG);
    telemetry::start(Some(layer.with_filter(ours).boxed()));
    trace::enable(Propagator { inject, extract });
    Ok(Export(provider))
}

fn inject(span: &Span) -> String {
    let mut headers = HashMap::new();
    TraceContextPropagator::new().inject_context(&span.context(), &mut headers);
    headers.remove(TRACE_PARENT).unwrap_or_default()
}

fn extract(span: &Span, parent: &str) {
    let headers = HashMap::from([(TRACE_PARENT.to_owned(), parent.to_owned())]);
    let _ = span.set_parent(
        TraceContextPropagator::new()
            .extract_with_context(&opentelemetry::Context::new(), &headers),
    );
}

/// Lends a runtime to an HTTP client. The library exports from a thread of its own, which has none.
#[derive(Debug)]
struct Blocking<C> {
    http: C,
    runtime: Runtime,
}

#[async_trait::async_trait]
impl<C: HttpClient> HttpClient for Blocking<C> {
    async fn send_bytes(&self, request: Request<Bytes>) -> Result<Response<Bytes>, HttpError> {
        self.runtime.block_on(self.http.send_bytes(request))
    }
}
