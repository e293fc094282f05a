//! Checks of the round trips between the nodes, as each node measures them.

use std::collections::BTreeMap;

use super::{Check, Finding, Verdict};
use crate::cluster::top::sample::Sample;

/// The longest round trip that all nodes may have, in milliseconds. See docs/production.md.
const SUPPORTED_MS: f64 = 200.0;

/// Shows the round trips of each node, and warns of each node that others find slow.
pub fn check(samples: &[&Sample]) -> Vec<Finding> {
    let mut findings = Vec::new();
    let mut slow = BTreeMap::<&str, Vec<String>>::new();
    let mut shortest_ms = f64::INFINITY;
    for sample in samples {
        let name = format!("n{}", sample.node.node);
        let mut times = Vec::new();
        for (labels, seconds) in sample.with_labels("peer_round_trip_seconds") {
            let peer = labels.split('"').nth(1).unwrap_or_default();
            let ms = (seconds * 1000.0).ceil();
            shortest_ms = shortest_ms.min(ms);
            times.push(format!("{ms} ms to n{peer}"));
            if sample.with_labels("peer_is_slow").any(|found| found == (labels, 1.0)) {
                slow.entry(peer).or_default().push(format!("{ms} ms from {name}"));
            }
        }
        if !times.is_empty() {
            findings.push(Finding::new(Verdict::Ok, Check::RoundTrip, &name, times.join(", "), ""));
        }
    }

    findings.extend(slow.into_iter().map(|(node, times)| {
        let detail = format!("this node is slow: {}", times.join(", "));
        let advice = "check its network and its load; the other nodes sell without it";
        Finding::new(Verdict::Warn, Check::RoundTrip, &format!("n{node}"), detail, advice)
    }));
    if shortest_ms.is_finite() && shortest_ms > SUPPORTED_MS {
        let detail = format!("all nodes are at least {shortest_ms} ms apart");
        let advice = format!("check the network; bookings may fail above {SUPPORTED_MS} ms");
        findings.push(Finding::new(
            Verdict::Warn,
            Check::RoundTrip,
            "the cluster",
            detail,
            &advice,
        ));
    }
    findings
}

/// Whether a peer responds to this node, but beyond the supported range.
pub fn is_too_long(sample: &Sample, peer: u64) -> bool {
    let seconds = sample.value(&format!("peer_round_trip_seconds{{node=\"{peer}\"}}"));
    seconds.is_some_and(|seconds| seconds * 1000.0 > SUPPORTED_MS)
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::cluster::top::sample::tests::sample;

    /// `peers` has each peer's number, its round trip in seconds, and 1 if it is slow.
    fn node(number: u64, peers: &[(u64, f64, u8)]) -> Sample {
        let lines = peers.iter().map(|(peer, seconds, is_slow)| {
            format!(
                "boxoffice_peer_round_trip_seconds{{node=\"{peer}\"}} {seconds}\n\
                 boxoffice_peer_is_slow{{node=\"{peer}\"}} {is_slow}\n"
            )
        });
        sample(number, json!([]), &lines.collect::<String>())
    }

    fn found(samples: &[&Sample]) -> Vec<String> {
        let words =
            |one: &Finding| format!("{} {}: {}", one.verdict.into_str(), one.place, one.detail);
        check(samples).iter().map(words).collect()
    }

    #[test]
    fn a_slow_node_is_named_even_if_it_does_not_respond_to_the_doctor() {
        let first = node(1, &[(2, 0.0004, 0), (3, 3.0, 1)]);
        let second = node(2, &[(1, 0.0004, 0), (3, 3.0, 1)]);
        assert_eq!(
            found(&[&first, &second]),
            [
                "ok n1: 1 ms to n2, 3000 ms to n3",
                "ok n2: 1 ms to n1, 3000 ms to n3",
                "warn n3: this node is slow: 3000 ms from n1, 3000 ms from n2",
            ]
        );
    }

    #[test]
    fn a_shared_distance_is_a_warning_only_beyond_the_supported_range() {
        assert_eq!(found(&[&node(1, &[])]), [""; 0]);
        assert_eq!(found(&[&node(1, &[(2, 0.125, 0)])]), ["ok n1: 125 ms to n2"]);
        assert_eq!(
            found(&[&node(1, &[(2, 0.25, 0)])])[1],
            "warn the cluster: all nodes are at least 250 ms apart"
        );
    }
}
