//! The figures that several reports have, and how a flat report is printed.

use std::time::Duration;

use serde_json::{Value, json};

use crate::Output;

/// Prints a JSON object as it is, or with a line for each field.
pub(crate) fn print(report: &Value, output: Output) {
    match output {
        Output::Table => {
            for (name, value) in report.as_object().into_iter().flatten() {
                println!("{:<30}{value}", name.replace('_', " "));
            }
        }
        Output::Json => println!("{report}"),
    }
}

/// Per second, with one decimal.
pub fn rate(count: usize, time: Duration) -> f64 {
    (count as f64 / time.as_secs_f64() * 10.0).round() / 10.0
}

/// `{"p50": 3, "p99": 12}`, or nulls if there are no times.
pub fn percentiles_ms(mut times: Vec<Duration>) -> Value {
    times.sort_unstable();
    let at = |percent: usize| times.get(times.len() * percent / 100).map(Duration::as_millis);
    json!({"p50": at(50), "p99": at(99)})
}

/// The middle value; the higher one if their number is even, and 0 if there are none.
pub fn median(mut values: Vec<f64>) -> f64 {
    values.sort_by(f64::total_cmp);
    values.get(values.len() / 2).copied().unwrap_or(0.0)
}
