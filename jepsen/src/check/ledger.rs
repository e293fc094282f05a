//! The cluster's own checks: `boxoffice check ledger` verifies the invariants of the ledger on
//! every replica, and `boxoffice check payments` compares the ledger with the provider.

use serde_json::Value;

use super::{Anomaly, Verdict};
use crate::cluster::Cluster;
use crate::shard::Groups;

/// The exit code when a check finds a violation.
const VIOLATION: i32 = 8;

/// Runs the check on these nodes.
pub async fn check(cluster: &Cluster, nodes: &[u64]) -> Verdict {
    let urls: Vec<String> = nodes.iter().map(|node| cluster.url(*node)).collect();
    match cluster.command(&["check", "ledger", "--endpoint", &urls.join(","), "-o", "json"]).await {
        Ok(output) => {
            let report = serde_json::from_slice(&output.stdout).unwrap_or(Value::Null);
            verdict_of(
                cluster.groups(),
                output.status.code(),
                &report,
                &String::from_utf8_lossy(&output.stderr),
            )
        }
        Err(error) => {
            Verdict { unknown: vec![format!("check ledger: {error:#}")], ..Verdict::default() }
        }
    }
}

/// Runs `boxoffice check payments`.
pub async fn check_payments(cluster: &Cluster) -> Verdict {
    let mut verdict = Verdict::default();
    match cluster.command(&["check", "payments"]).await {
        Ok(output) => {
            let said = crate::cluster::tail(&String::from_utf8_lossy(
                &[output.stdout, output.stderr].concat(),
            ));
            match output.status.code() {
                Some(0) => {}
                Some(VIOLATION) => {
                    verdict.anomalies.push(Anomaly::new("check_payments", said, Vec::new()))
                }
                code => verdict
                    .unknown
                    .push(format!("check payments has no verdict: exit code {code:?}: {said}")),
            }
        }
        Err(error) => verdict.unknown.push(format!("check payments: {error:#}")),
    }
    verdict
}

fn verdict_of(groups: Groups, code: Option<i32>, report: &Value, said: &str) -> Verdict {
    let mut verdict = Verdict::default();
    let lines = report["findings"].as_array().map(Vec::as_slice).unwrap_or_default();
    let checked: u64 = lines.iter().filter_map(|line| line["checked"].as_u64()).sum();
    verdict.counts.insert("objects checked by check ledger".into(), checked);
    for line in lines.iter().filter(|line| line["violated"].as_u64() != Some(0)) {
        let detail = format!(
            "{}: {} of {}: {}",
            line["invariant"], line["violated"], line["checked"], line["violations"]
        );
        verdict.anomalies.push(Anomaly::new("ledger_invariant", detail, Vec::new()));
    }

    let is_checked = |group: &u64| {
        report["groups"].as_array().is_some_and(|groups| groups.contains(&Value::from(*group)))
    };
    let missing: Vec<u64> = groups.all().filter(|group| !is_checked(group)).collect();
    match code {
        Some(0) if !missing.is_empty() => {
            verdict.unknown.push(format!("check ledger passes without the groups {missing:?}"))
        }
        Some(0) if checked > 0 => {}
        Some(VIOLATION) if !verdict.anomalies.is_empty() => {}
        Some(VIOLATION) => {
            verdict.anomalies.push(Anomaly::new("ledger_invariant", said.to_owned(), Vec::new()))
        }
        _ => verdict.unknown.push(format!(
            "check ledger has no verdict: exit code {code:?}: {}",
            crate::cluster::tail(said)
        )),
    }
    verdict
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn only_a_complete_check_without_findings_is_good() {
        let verdict_of =
            |code, report: &Value, said: &str| verdict_of(Groups::FEW, code, report, said);
        let findings = |violated: u64| {
            json!([{
                "invariant": "seats",
                "checked": 9,
                "violated": violated,
                "violations": [],
            }])
        };
        let report =
            |violated: u64| json!({"groups": [0, 1, 2, 3, 4], "findings": findings(violated)});
        assert!(
            !verdict_of(Some(0), &json!({"groups": [0, 1, 3], "findings": findings(0)}), "")
                .is_valid(),
            "a shard is missing"
        );
        assert!(verdict_of(Some(0), &report(0), "").is_valid());
        assert!(!verdict_of(Some(0), &json!({}), "").is_valid(), "nothing was checked");
        assert_eq!(verdict_of(Some(8), &report(1), "").anomalies.len(), 1);
        assert_eq!(verdict_of(Some(8), &json!({}), "a violation").anomalies.len(), 1);
        assert_eq!(verdict_of(Some(6), &Value::Null, "no quorum").unknown.len(), 1);
        assert_eq!(verdict_of(None, &Value::Null, "").unknown.len(), 1);
    }
}
