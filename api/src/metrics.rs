//! Metrics in the OpenMetrics text format, which Prometheus reads: the counters of the API, and the
//! measurements of the node.

use std::fmt;
use std::sync::OnceLock;
use std::time::Duration;

use prometheus_client::collector::Collector;
use prometheus_client::encoding::text::encode;
use prometheus_client::encoding::{DescriptorEncoder, EncodeMetric, MetricEncoder, NoLabelSet};
use prometheus_client::metrics::MetricType;
use prometheus_client::metrics::counter::{ConstCounter, Counter};
use prometheus_client::metrics::family::Family;
use prometheus_client::metrics::gauge::ConstGauge;
use prometheus_client::metrics::histogram::Histogram;
use prometheus_client::registry::Registry;

use crate::backend::{Metric, Sample, Values};
use crate::http::error::Code;

/// Media type of the metrics.
pub const CONTENT_TYPE: &str = "application/openmetrics-text; version=1.0.0; charset=utf-8";

/// Upper bounds of the buckets for request durations, in seconds.
const STEPS_S: [f64; 12] =
    [0.0005, 0.001, 0.002, 0.005, 0.01, 0.02, 0.05, 0.1, 0.25, 0.5, 1.0, 5.0];

/// Classes of status codes.
const CLASSES: [&str; 5] = ["1xx", "2xx", "3xx", "4xx", "5xx"];

type Labels = [(&'static str, &'static str); 1];

/// The counters of the API.
pub struct Metrics {
    reads: Histogram,
    writes: Histogram,
    unavailable: Histogram,
    responses: Counters,
    refusals: Counters,
    handshake_failures: Counter,
}

impl Default for Metrics {
    fn default() -> Self {
        let histogram = || Histogram::new(STEPS_S);
        Self {
            reads: histogram(),
            writes: histogram(),
            unavailable: histogram(),
            responses: Counters::new(CLASSES.len()),
            refusals: Counters::new(Code::all().count()),
            handshake_failures: Counter::default(),
        }
    }
}

impl Metrics {
    /// Counts a response and its duration.
    pub fn count_response(&self, is_read: bool, status: u16, took: Duration) {
        let histogram = if is_read { &self.reads } else { &self.writes };
        histogram.observe(took.as_secs_f64());
        if status == 503 {
            self.unavailable.observe(took.as_secs_f64());
        }
        let class = usize::from(status / 100).clamp(1, CLASSES.len()) - 1;
        self.responses.count(class, [("class", CLASSES[class])]);
    }

    /// Counts a problem.
    pub fn count_problem(&self, code: Code) {
        self.refusals.count(code as usize, [("code", code.entry().name)]);
    }

    /// Counts a failed TLS handshake.
    pub fn handshake_failed(&self) {
        self.handshake_failures.inc();
    }

    /// All metrics as text.
    ///
    /// # Errors
    /// None in practice: writing to a string cannot fail.
    pub fn text(&self, node_metrics: Vec<Metric>) -> Result<String, fmt::Error> {
        let mut registry = Registry::with_prefix("boxoffice");
        registry.register(
            "http_read_seconds",
            "Time to answer GET and HEAD requests, from request headers to response headers",
            self.reads.clone(),
        );
        registry.register(
            "http_write_seconds",
            "Like http_read_seconds, for all other methods",
            self.writes.clone(),
        );
        registry.register(
            "http_unavailable_seconds",
            "Time to refuse requests with status 503",
            self.unavailable.clone(),
        );
        registry.register(
            "http_responses",
            "Responses by status class",
            self.responses.family.clone(),
        );
        registry.register(
            "http_errors",
            "Error responses by error code",
            self.refusals.family.clone(),
        );
        registry.register(
            "http_tls_handshake_failures",
            "Failed TLS handshakes",
            self.handshake_failures.clone(),
        );
        registry.register_collector(Box::new(Node(node_metrics)));
        let mut text = String::new();
        encode(&mut text, &registry)?;
        Ok(text)
    }
}

/// Counters that differ in one label. Once a counter exists, counting needs no lock and no hash.
struct Counters {
    family: Family<Labels, Counter>,
    /// By the number of the label's value.
    used: Vec<OnceLock<Counter>>,
}

impl Counters {
    /// For a label with this many values.
    fn new(values: usize) -> Self {
        Self { family: Family::default(), used: (0..values).map(|_| OnceLock::new()).collect() }
    }

    /// Adds one for the value with this number.
    fn count(&self, value: usize, labels: Labels) {
        self.used[value].get_or_init(|| self.family.get_or_create_owned(&labels)).inc();
    }
}

/// The measurements of the node for this response.
#[derive(Debug)]
struct Node(Vec<Metric>);

impl Collector for Node {
    fn encode(&self, mut encoder: DescriptorEncoder<'_>) -> Result<(), fmt::Error> {
        for Metric { name, help, values } in &self.0 {
            match values {
                Values::Counter(samples) => {
                    each(
                        encoder.encode_descriptor(name, help, None, MetricType::Counter)?,
                        samples,
                        ConstCounter::new,
                    )?;
                }
                Values::FloatCounter(value) => {
                    ConstCounter::new(*value).encode(encoder.encode_descriptor(
                        name,
                        help,
                        None,
                        MetricType::Counter,
                    )?)?;
                }
                Values::Gauge(samples) => {
                    each(
                        encoder.encode_descriptor(name, help, None, MetricType::Gauge)?,
                        samples,
                        ConstGauge::new,
                    )?;
                }
                Values::Histogram { steps, sum_s } => {
                    let mut encoder =
                        encoder.encode_descriptor(name, help, None, MetricType::Histogram)?;
                    let mut steps = steps.clone();
                    steps.push((f64::INFINITY, 0));
                    let count = steps.iter().map(|step| step.1).sum();
                    encoder.encode_histogram::<NoLabelSet>(*sum_s, count, &steps, None)?;
                }
            }
        }
        Ok(())
    }
}

fn each<T: Copy, M: EncodeMetric>(
    mut family: MetricEncoder<'_>,
    samples: &[Sample<T>],
    metric: impl Fn(T) -> M,
) -> Result<(), fmt::Error> {
    if let [Sample { labels, value }] = samples
        && labels.is_empty()
    {
        return metric(*value).encode(family);
    }
    for Sample { labels, value } in samples {
        metric(*value).encode(family.encode_family(labels)?)?;
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn counters_and_measurements_are_in_the_text() {
        let metrics = Metrics::default();
        metrics.count_response(true, 200, Duration::from_millis(3));
        metrics.count_response(false, 409, Duration::from_millis(30));
        metrics.count_problem(Code::SeatUnavailable);
        let lag = |node: &str, value| Sample {
            labels: vec![("group", "1".to_owned()), ("node", node.to_owned())],
            value,
        };
        let text = metrics
            .text(vec![
                Metric::counter("log_fsyncs", "Syncs", 7),
                Metric::gauges(
                    "group_follower_lag_entries",
                    "Lag",
                    vec![lag("2", 5.0), lag("3", 0.0)],
                ),
                Metric {
                    name: "log_fsync_seconds",
                    help: "S",
                    values: Values::Histogram { steps: vec![(0.001, 2), (0.002, 1)], sum_s: 0.003 },
                },
            ])
            .unwrap();
        for line in [
            "boxoffice_http_responses_total{class=\"2xx\"} 1",
            "boxoffice_http_errors_total{code=\"seat_unavailable\"} 1",
            "boxoffice_http_read_seconds_bucket{le=\"0.005\"} 1",
            "boxoffice_http_write_seconds_count 1",
            "boxoffice_log_fsyncs_total 7",
            "boxoffice_group_follower_lag_entries{group=\"1\",node=\"2\"} 5.0",
            "boxoffice_log_fsync_seconds_bucket{le=\"0.002\"} 3",
            "boxoffice_log_fsync_seconds_bucket{le=\"+Inf\"} 3",
            "boxoffice_log_fsync_seconds_sum 0.003",
        ] {
            assert!(text.lines().any(|known| known == line), "{line} is not in:\n{text}");
        }
        assert!(text.ends_with("# EOF\n"));
    }
}
