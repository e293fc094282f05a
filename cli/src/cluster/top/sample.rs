//! The status and metrics of one node at one time.

use std::collections::BTreeMap;
use std::time::Instant;

use boxoffice_api::backend::NodeView;
use boxoffice_api::client::{Client, ClientError};

pub struct Sample {
    /// When the node was asked.
    pub at: Instant,
    pub node: NodeView,
    /// Values by name and labels, without the prefix `boxoffice_`.
    metrics: BTreeMap<String, f64>,
}

impl Sample {
    /// Reads the status and metrics of a node.
    pub async fn of(client: &Client) -> Result<Self, ClientError> {
        let node = client.status().await?;
        let metrics = read(&client.metrics().await?);
        Ok(Self { at: Instant::now(), node, metrics })
    }

    /// The value of a metric. The name includes the labels, as the node writes them.
    pub fn value(&self, name: &str) -> Option<f64> {
        self.metrics.get(name).copied()
    }

    /// The sum of a metric over all labels.
    pub fn sum(&self, name: &str) -> f64 {
        self.with_labels(name).map(|(_, value)| value).sum()
    }

    /// The buckets of a histogram: upper bounds in seconds, with cumulative counts.
    pub fn steps(&self, name: &str) -> Vec<(f64, f64)> {
        let bucket = format!("{name}_bucket");
        let steps = self.with_labels(&bucket).filter_map(|(labels, count)| {
            let bound = labels.strip_prefix("{le=\"")?.strip_suffix("\"}")?;
            Some((if bound == "+Inf" { f64::INFINITY } else { bound.parse().ok()? }, count))
        });
        let mut steps: Vec<(f64, f64)> = steps.collect();
        steps.sort_by(|left, right| left.0.total_cmp(&right.0));
        steps
    }

    /// The values of a metric, with the labels as the node writes them.
    pub fn with_labels<'a>(&'a self, name: &'a str) -> impl Iterator<Item = (&'a str, f64)> {
        let known =
            self.metrics.range(name.to_owned()..).take_while(move |(key, _)| key.starts_with(name));
        known.filter_map(move |(key, value)| {
            let labels = key.strip_prefix(name)?;
            (labels.is_empty() || labels.starts_with('{')).then_some((labels, *value))
        })
    }
}

fn read(text: &str) -> BTreeMap<String, f64> {
    let lines = text.lines().filter(|line| !line.starts_with('#'));
    let read = |line: &str| {
        let (name, value) = line.rsplit_once(' ')?;
        Some((name.strip_prefix("boxoffice_")?.to_owned(), value.parse().ok()?))
    };
    lines.filter_map(read).collect()
}

#[cfg(test)]
pub mod tests {
    use super::*;
    use serde_json::json;

    /// A sample with these metrics.
    pub fn sample(node: u64, groups: serde_json::Value, metrics: &str) -> Sample {
        let node = NodeView {
            groups: serde_json::from_value(groups).unwrap(),
            ..crate::cluster::coverage::tests::status(node, "1/1")
        };
        Sample { at: Instant::now(), node, metrics: read(metrics) }
    }

    #[test]
    fn metrics_are_found_by_name_and_summed_over_labels() {
        let text = "# HELP x\nboxoffice_a_total{g=\"1\"} 2\nboxoffice_a_total{g=\"2\"} 5\n\
                    boxoffice_a_total_b 9\nboxoffice_c 1.5\n\
                    boxoffice_t_bucket{le=\"0.5\"} 3\nboxoffice_t_bucket{le=\"+Inf\"} 4\n# EOF\n";
        let sample = sample(1, json!([]), text);
        assert_eq!((sample.sum("a_total"), sample.value("c")), (7.0, Some(1.5)));
        assert_eq!(sample.value("a_total{g=\"2\"}"), Some(5.0));
        assert_eq!(sample.steps("t"), [(0.5, 3.0), (f64::INFINITY, 4.0)]);
    }
}
