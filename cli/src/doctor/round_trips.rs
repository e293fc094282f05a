//! Checks of the round trips between the nodes, as each node measures them.

use std::collections::BTreeMap;

use super::{Check, Finding, Verdict};
use crate::cluster::top::sample::Sample;

/// The longest round trip that all nodes may have, in milliseconds. See docs/production.md.
const SUPPORTED_MS: f64 = 200.0;

/// A round trip, as the node `from` measures it.
struct Link {
    from: u64,
    to: u64,
    ms: f64,
    is_slow: bool,
}

/// Shows the round trips of each node, and warns of slow nodes and slow links.
pub fn check(samples: &[&Sample]) -> Vec<Finding> {
    let mut findings = Vec::new();
    let mut links = Vec::new();
    let mut shortest_ms = f64::INFINITY;
    for sample in samples {
        let name = format!("n{}", sample.node.node);
        let mut times = Vec::new();
        for (labels, seconds) in sample.with_labels("peer_round_trip_seconds") {
            let peer = labels.split('"').nth(1).unwrap_or_default();
            let ms = (seconds * 1000.0).ceil();
            shortest_ms = shortest_ms.min(ms);
            times.push(format!("{ms} ms to n{peer}"));
            let is_slow = sample.with_labels("peer_is_slow").any(|found| found == (labels, 1.0));
            links.extend(peer.parse().map(|to| Link { from: sample.node.node, to, ms, is_slow }));
        }
        if !times.is_empty() {
            findings.push(Finding::new(Verdict::Ok, Check::RoundTrip, &name, times.join(", "), ""));
        }
    }

    findings.extend(check_slow(&links));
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

/// A node is slow if several others find it so, and most of those that reach it. Otherwise only
/// the link is.
fn check_slow(links: &[Link]) -> Vec<Finding> {
    let slow_links = || links.iter().filter(|link| link.is_slow);
    let is_slow = |node: u64| {
        let slow = slow_links().filter(|link| link.to == node).count();
        slow > 1 && 2 * slow > links.iter().filter(|link| link.to == node).count()
    };
    let mut nodes = BTreeMap::<u64, Vec<String>>::new();
    let mut pairs = BTreeMap::new();
    for &Link { from, to, ms, .. } in slow_links() {
        if is_slow(to) {
            nodes.entry(to).or_default().push(format!("{ms} ms from n{from}"));
        } else if !is_slow(from) {
            pairs.insert((from.min(to), from.max(to)), ms);
        }
    }

    let warn = |place: String, detail: String, advice| {
        Finding::new(Verdict::Warn, Check::RoundTrip, &place, detail, advice)
    };
    let of_nodes = nodes.into_iter().map(|(node, times)| {
        let detail = format!("this node is slow: {}", times.join(", "));
        let advice = "check its network and its load; the other nodes sell without it";
        warn(format!("n{node}"), detail, advice)
    });
    let of_pairs = pairs.into_iter().map(|((one, other), ms)| {
        let detail = format!("the link between these two is slow: {ms} ms");
        let advice = "check the network between them, and keep both running";
        warn(format!("n{one} n{other}"), detail, advice)
    });
    of_nodes.chain(of_pairs).collect()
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
    fn one_slow_link_is_named_and_blames_neither_of_its_nodes() {
        let first = node(1, &[(2, 0.001, 0), (3, 0.5, 1)]);
        let second = node(2, &[(1, 0.001, 0), (3, 0.001, 0)]);
        let third = node(3, &[(1, 0.5, 1), (2, 0.001, 0)]);
        let warning = "warn n1 n3: the link between these two is slow: 500 ms";
        assert_eq!(found(&[&first, &second, &third])[3..], [warning]);
        assert_eq!(found(&[&first])[1..], [warning]);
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
