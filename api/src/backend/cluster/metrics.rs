//! The measurements of a node, as plain numbers. The API turns them into metrics.

/// One metric of a node.
#[derive(Clone, Debug)]
pub struct Metric {
    /// Its name in base units (`_seconds`, `_bytes`), without the product's prefix.
    pub name: &'static str,
    /// A description for people.
    pub help: &'static str,
    pub values: Values,
}

/// The values of a metric.
#[derive(Clone, Debug)]
pub enum Values {
    /// Only increases, from the start of the process. `_total` is appended to its name.
    Counter(Vec<Sample<u64>>),
    /// A counter with a fraction, such as of seconds.
    FloatCounter(f64),
    /// Increases and decreases.
    Gauge(Vec<Sample<f64>>),
    /// Durations in buckets.
    Histogram {
        /// The upper bound of each bucket in seconds, and the number of durations in it. Ascending,
        /// without empty buckets.
        steps: Vec<(f64, u64)>,
        /// Sum of all durations, in seconds.
        sum_s: f64,
    },
}

/// A value with its labels.
#[derive(Clone, Debug)]
pub struct Sample<T> {
    /// Names and values of the labels.
    pub labels: Vec<(&'static str, String)>,
    pub value: T,
}

impl Metric {
    /// A counter without labels.
    pub fn counter(name: &'static str, help: &'static str, value: u64) -> Self {
        Self::counters(name, help, vec![Sample { labels: Vec::new(), value }])
    }

    /// A counter with labels.
    pub fn counters(name: &'static str, help: &'static str, samples: Vec<Sample<u64>>) -> Self {
        Self { name, help, values: Values::Counter(samples) }
    }

    /// A gauge without labels.
    pub fn gauge(name: &'static str, help: &'static str, value: f64) -> Self {
        Self::gauges(name, help, vec![Sample { labels: Vec::new(), value }])
    }

    /// A gauge with labels.
    pub fn gauges(name: &'static str, help: &'static str, samples: Vec<Sample<f64>>) -> Self {
        Self { name, help, values: Values::Gauge(samples) }
    }
}
