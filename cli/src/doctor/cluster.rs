//! Checks of the cluster, from what its nodes report: readiness, versions, clocks, metrics, the age
//! of the last good backup.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use boxoffice_api::backend::{NodeFault, NodeView, ProblemView};
use boxoffice_api::client::{Client, ClientError};
use boxoffice_cluster_config::file::Config;
use boxoffice_ledger::feature_level::FeatureLevel;
use boxoffice_ledger::model::members::MemberState;
use boxoffice_node::problems::Kind;
use futures::future::join_all;
use serde_json::Value;
use tokio::time::timeout;

use super::{Check, FILES_ADVICE, FILES_FAIL, FILES_WARN, Finding, Verdict};
use crate::cluster::top::sample::Sample;
use crate::connection::Target;

/// The timeout of each node. A slower one counts as unreachable.
const TIMEOUT: Duration = Duration::from_secs(5);
/// The 99th percentile of the time to sync the log, in seconds.
const SYNC_WARN_S: f64 = 0.02;
const SYNC_FAIL_S: f64 = 0.2;
/// With fewer syncs the median is judged, because a few slow ones would decide the p99.
const SYNCS_FOR_P99: f64 = 1000.0;
/// The largest offset of a node's clock from the cluster's time, in seconds.
const SKEW_WARN_S: f64 = 0.5;
const SKEW_FAIL_S: f64 = 10.0;
/// How far the search index may lag behind the catalog, in seconds.
const SEARCH_WARN_S: f64 = 5.0;
const SEARCH_FAIL_S: f64 = 30.0;

/// Checks all nodes. With a node's configuration, also checks the publishable key, and how long an
/// on-sale takes.
///
/// # Errors
/// When no client can be created for the addresses.
pub async fn check_cluster(
    target: Target,
    config: Option<&Config>,
) -> anyhow::Result<Vec<Finding>> {
    let first = Client::new(target.endpoints.clone(), target.token.clone())?;
    let members = match timeout(TIMEOUT, first.members()).await {
        Ok(Ok(members)) => members,
        Ok(Err(error @ ClientError::Refused { status: 401 | 403, .. })) => {
            let advice = "the checks need the role operator";
            let detail = error.to_string();
            return Ok(vec![Finding::new(
                Verdict::Fail,
                Check::Connection,
                "the cluster",
                detail,
                advice,
            )]);
        }
        Ok(Err(error)) => return Ok(vec![unreachable("the cluster", &error.to_string())]),
        Err(_) => return Ok(vec![unreachable("the cluster", "no response in time")]),
    };
    let active = members.iter().filter(|member| member.state.0 == MemberState::Active);
    let (off, active): (Vec<_>, Vec<_>) =
        active.partition(|member| member.is_front() && !member.reachable);
    let data_nodes = active.iter().filter(|member| !member.is_front()).count();
    let asked = active.into_iter().map(async |member| {
        let name = format!("n{}", member.node);
        match Client::new(vec![member.http.clone()], target.token.clone()) {
            Ok(client) => (
                name,
                timeout(TIMEOUT, ask(&client))
                    .await
                    .unwrap_or_else(|_| Err("no response in time".to_owned())),
            ),
            Err(error) => (name, Err(error.to_string())),
        }
    });
    let responses = join_all(asked).await;
    let mut findings = Vec::new();
    for member in off {
        let name = format!("n{}", member.node);
        let advice = "before a large on-sale, start it with the version of the other nodes";
        findings.push(Finding::new(
            Verdict::Warn,
            Check::FrontNode,
            &name,
            "off or refused",
            advice,
        ));
    }
    for (name, response) in &responses {
        match response {
            Ok(response) => findings.extend(check_node(name, response)),
            Err(why) => findings.push(unreachable(name, why)),
        }
    }

    let responded: Vec<&NodeResponses> =
        responses.iter().filter_map(|(_, response)| response.as_ref().ok()).collect();
    let statuses: Vec<&NodeView> = responded.iter().map(|response| &response.sample.node).collect();
    let samples: Vec<&Sample> = responded.iter().map(|response| &response.sample).collect();
    findings.extend(check_faults(&samples));
    findings.extend(check_problems(&statuses));
    findings.extend(super::groups::check(&members, &statuses));
    findings.extend(check_all(&responded));
    findings.extend(super::round_trips::check(&samples));
    findings.extend(super::proxies::check(&statuses));
    findings.extend(super::proxies::check_public_url(&statuses));
    findings.extend(super::deliveries::check_deliveries(&samples));
    findings.extend(super::payments::check(&samples));
    findings.push(super::archive::check(&samples));
    let backup = timeout(TIMEOUT, first.get("/backup")).await.ok().and_then(Result::ok);
    findings.push(check_backup(backup.as_ref()));
    findings.extend(backup.as_ref().and_then(check_encryption));
    if let Some(config) = config {
        if let Ok(Ok(provider)) = timeout(TIMEOUT, first.get("/payment/provider")).await {
            findings.extend(super::payments::check_served_key(
                &config.payment,
                provider["publishable_key"].as_str(),
            ));
        }
        let events = timeout(TIMEOUT, first.get("/event?available=true&limit=100")).await;
        findings.extend(super::on_sale::check(
            config,
            data_nodes as u32,
            events.ok().and_then(Result::ok).as_ref(),
        ));
    }
    Ok(findings)
}

/// The responses of a node.
struct NodeResponses {
    /// Why the node is not ready; `None` if it is.
    unready: Option<String>,
    status: Value,
    sample: Sample,
}

async fn ask(client: &Client) -> Result<NodeResponses, String> {
    let unready = client.readiness().await.err().map(|error| match error {
        ClientError::Refused { detail, .. } => detail,
        other => other.to_string(),
    });
    let status = client.get("/status").await.map_err(|error| error.to_string())?;
    let sample = Sample::of(client).await.map_err(|error| error.to_string())?;
    Ok(NodeResponses { unready, status, sample })
}

fn unreachable(place: &str, why: &str) -> Finding {
    let remedy = "check that it is running, and that the address and the token are right; if it \
                  was removed, name the nodes with --endpoint";
    Finding::new(Verdict::Fail, Check::Reachable, place, why, remedy)
}

fn check_node(name: &str, response: &NodeResponses) -> Vec<Finding> {
    let sample = &response.sample;
    let mut findings = Vec::new();
    findings.push(match &response.unready {
        None => Finding::new(Verdict::Ok, Check::Ready, name, "yes", ""),
        Some(why) => Finding::new(Verdict::Fail, Check::Ready, name, why, "it gets no bookings"),
    });
    for (labels, _) in sample.with_labels("setting_mismatches").filter(|(_, nodes)| *nodes > 0.0) {
        let setting = labels.split('"').nth(1).unwrap_or_default();
        let detail = format!("`{setting}` differs between nodes");
        findings.push(Finding::new(
            Verdict::Warn,
            Check::Settings,
            name,
            detail,
            "correct the wrong configuration, and restart that node",
        ));
    }
    if let Some(why) = response.status["expelled"].as_str() {
        findings.push(Finding::new(
            Verdict::Fail,
            Check::Member,
            name,
            why,
            "upgrade it, or run `boxoffice cluster replace`",
        ));
    }
    let syncs = sample.steps("log_fsync_seconds");
    let rank = if syncs.last().is_some_and(|(_, all)| *all >= SYNCS_FOR_P99) { 99.0 } else { 50.0 };
    if let Some(slow) = percentile(&syncs, rank / 100.0) {
        let detail = match slow.is_finite() {
            true => format!("p{rank} within {:.0} ms", slow * 1000.0),
            false => format!("p{rank} above the measured range"),
        };
        let verdict = Verdict::above(slow, SYNC_WARN_S, SYNC_FAIL_S);
        findings.push(Finding::new(
            verdict,
            Check::LogSync,
            name,
            detail,
            "use a faster disk: every booking waits for a sync",
        ));
    }

    let lag = sample.value("search_lag_seconds").unwrap_or(0.0);
    let verdict = Verdict::above(lag, SEARCH_WARN_S, SEARCH_FAIL_S);
    findings.push(Finding::new(
        verdict,
        Check::Search,
        name,
        format!("{lag:.0} s behind the catalog"),
        "see the node's log",
    ));
    if let Some(most) = sample.value("process_max_fds") {
        let verdict = Verdict::above(-most, -FILES_WARN, -FILES_FAIL);
        findings.push(Finding::new(
            verdict,
            Check::OpenFiles,
            name,
            format!("limit {most:.0}"),
            FILES_ADVICE,
        ));
    }
    findings
}

fn check_faults(samples: &[&Sample]) -> Vec<Finding> {
    let running: Vec<u64> = samples.iter().map(|sample| sample.node.node).collect();
    let mut findings = Vec::new();
    for sample in samples {
        let name = format!("n{}", sample.node.node);
        for fault in sample.node.faults(&running) {
            let (check, advice) = match fault {
                NodeFault::Disk => (
                    Check::Disk,
                    "free some space, or check the disk; the node then recovers by itself",
                ),
                NodeFault::Link(peer) if super::round_trips::is_too_long(sample, peer) => {
                    (Check::RoundTrip, "its calls are answered too late: check its network")
                }
                NodeFault::Link(_) => {
                    (Check::Reachable, "check the network and the firewalls between the two")
                }
                NodeFault::Provider => (
                    Check::PaymentProvider,
                    "check this node's DNS and firewall, and the provider's status",
                ),
                NodeFault::Mail => (
                    Check::MailServer,
                    "check this node's firewall and [mail]; nodes that reach it send its e-mails",
                ),
                NodeFault::Backups => (
                    Check::Backup,
                    "check this node's mount or key; a node that can write makes the backups",
                ),
            };
            findings.push(Finding::new(Verdict::Fail, check, &name, fault.to_string(), advice));
        }
    }
    findings
}

/// The nodes' own lists of problems. One that several nodes have is shown once.
fn check_problems(nodes: &[&NodeView]) -> Vec<Finding> {
    let mut places = BTreeMap::<_, Vec<String>>::new();
    for node in nodes {
        for ProblemView { kind, count, cause, remedy } in &node.problems {
            places.entry((kind, count, cause, remedy)).or_default().push(format!("n{}", node.node));
        }
    }
    if places.is_empty() && !nodes.is_empty() {
        return vec![Finding::new(Verdict::Ok, Check::Problems, "the cluster", "none", "")];
    }
    let findings = places.into_iter().map(|((kind, count, cause, remedy), nodes)| {
        let detail = if *count > 1 { format!("{count} in all: {cause}") } else { cause.clone() };
        let found = Finding::new(Verdict::Fail, Check::Problems, &nodes.join(" "), detail, remedy);
        Finding { check: kind.clone(), section: Kind::section_of(kind), ..found }
    });
    findings.collect()
}

/// The upper bound of the bucket with this quantile; infinite for the last bucket.
fn percentile(steps: &[(f64, f64)], share: f64) -> Option<f64> {
    let all = steps.last()?.1;
    let found = steps.iter().find(|(_, count)| *count >= all * share)?.0;
    (all > 0.0).then_some(found)
}

fn check_all(responses: &[&NodeResponses]) -> Vec<Finding> {
    const ALL: &str = "the cluster";
    if responses.is_empty() {
        return Vec::new();
    }

    let mut findings = vec![check_versions(responses)];
    let clocks = responses
        .iter()
        .filter_map(|response| response.sample.value("clock_offset_seconds"))
        .map(f64::abs)
        .fold(0.0, f64::max);
    let verdict = Verdict::above(clocks, SKEW_WARN_S, SKEW_FAIL_S);
    findings.push(Finding::new(
        verdict,
        Check::Clocks,
        ALL,
        format!("at most {clocks:.1} s off the cluster's time"),
        "synchronize the clocks with NTP, for example with chrony",
    ));
    findings.push(check_group_times(responses));
    findings.extend(check_draws(responses));
    findings
}

/// Reports queues whose draw waits for a public random value.
fn check_draws(responses: &[&NodeResponses]) -> Option<Finding> {
    let late =
        responses.iter().flat_map(|response| response.sample.with_labels("queue_beacon_is_late"));
    let events: BTreeSet<&str> = late.filter_map(|(labels, _)| labels.split('"').nth(1)).collect();
    let names = events.into_iter().collect::<Vec<_>>().join(" ");
    let detail = format!("the draw for {names} waits for the value of its beacon, which is late");
    let advice = "`boxoffice queue beacon EVENT` says which signature to enter; also check \
                  `beacon.endpoints`";
    (!names.is_empty())
        .then(|| Finding::new(Verdict::Fail, Check::Draw, "the cluster", detail, advice))
}

/// Checks for groups whose entries were stamped while clocks were ahead.
fn check_group_times(responses: &[&NodeResponses]) -> Finding {
    let groups = responses
        .iter()
        .flat_map(|response| response.status["groups"].as_array().into_iter().flatten());
    let ahead: BTreeMap<u64, u64> = groups
        .filter_map(|group| Some((group["group"].as_u64()?, group["ahead_ms"].as_u64()? / 1000)))
        .collect();
    let detail = match ahead.values().max() {
        None => "no group is ahead of the cluster's time".to_owned(),
        Some(most) => {
            let names: Vec<String> = ahead.keys().map(|group| format!("g{group}")).collect();
            format!("{} have timestamps from the future, up to {most} s ahead", names.join(" "))
        }
    };
    let verdict = if ahead.is_empty() { Verdict::Ok } else { Verdict::Fail };
    Finding::new(
        verdict,
        Check::GroupTime,
        "the cluster",
        detail,
        "correct the clocks, then run `boxoffice cluster reset-time`",
    )
}

/// Checks that all nodes run the same version, and that the cluster uses its newest feature level.
fn check_versions(responses: &[&NodeResponses]) -> Finding {
    let versions: BTreeSet<&str> =
        responses.iter().filter_map(|response| response.status["version"].as_str()).collect();
    let levels = |field: &str| {
        responses.iter().filter_map(|response| response.status[field].as_u64()).max().unwrap_or(0)
    };
    let level = levels("feature_level");
    let supported = levels("feature_level_supported");
    let mut detail = versions.iter().copied().collect::<Vec<_>>().join(" ");
    let oldest = u64::from(FeatureLevel::OLDEST_SERVED.0);
    if level < oldest && oldest < supported {
        detail += &format!(", at feature level {level}, so nothing is sold");
        let advice = "start or remove the nodes that the check `ready` names; the level then \
                      rises by itself";
        return Finding::new(Verdict::Fail, Check::Version, "the cluster", detail, advice);
    }
    if level < supported {
        detail +=
            &format!(", at feature level {level} of {supported} until the upgrade is finalized");
    }
    let verdict = if versions.len() > 1 || level < supported { Verdict::Warn } else { Verdict::Ok };
    let advice = "upgrade all nodes; if you keep the new version, run `boxoffice cluster \
                  finalize`";
    Finding::new(verdict, Check::Version, "the cluster", detail, advice)
}

fn check_encryption(status: &Value) -> Option<Finding> {
    let detail = "backups are not encrypted, and contain personal data";
    let advice = "set backup.key_file";
    let has_backups = status["enabled"] == true || status["last"].is_object();
    (has_backups && status["encrypted"] == false)
        .then(|| Finding::new(Verdict::Warn, Check::BackupKey, "the cluster", detail, advice))
}

fn check_backup(status: Option<&Value>) -> Finding {
    const ALL: &str = "the cluster";
    let advice = "see `boxoffice backup schedule`";
    let Some(status) = status else {
        return Finding::new(Verdict::Warn, Check::Backup, ALL, "status unknown", advice);
    };
    if let Some(what) = crate::backup::waits_for(status) {
        return Finding::new(Verdict::Warn, Check::Restore, ALL, what, advice);
    }

    // Backups that fail are in the nodes' lists of problems.
    let Some(until) = status["last"]["until"].as_str() else {
        return Finding::new(Verdict::Fail, Check::Backup, ALL, "no successful backup yet", advice);
    };
    let detail = format!("last full one at {until}");
    let (verdict, detail, advice) = if status["enabled"] == false {
        (Verdict::Warn, format!("not scheduled, {detail}"), advice)
    } else if status["on_local_disk"] == true {
        let advice =
            "store backups elsewhere, or mount their disk: they would be lost with the node";
        (Verdict::Warn, format!("{detail}, on a node's own disk"), advice)
    } else {
        (Verdict::Ok, detail, advice)
    };
    Finding::new(verdict, Check::Backup, ALL, detail, advice)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::cluster::top::sample::tests::sample;
    use serde_json::json;

    fn node_responses(unready: Option<&str>, status: Value, metrics: &str) -> NodeResponses {
        NodeResponses {
            unready: unready.map(str::to_owned),
            status,
            sample: sample(1, json!([]), metrics),
        }
    }

    fn words(findings: &[Finding]) -> Vec<String> {
        findings
            .iter()
            .map(|found| format!("{} {} {}", found.verdict.into_str(), found.check, found.detail))
            .collect()
    }

    #[test]
    fn each_fault_of_a_running_node_is_a_failure() {
        let mut unfit = sample(1, json!([]), "boxoffice_peer_round_trip_seconds{node=\"3\"} 3\n");
        unfit.node.writable = false;
        unfit.node.unreachable_nodes = vec![2, 3];
        unfit.node.reaches_provider = Some(false);
        let [second, third] = [2, 3].map(|node| sample(node, json!([]), ""));
        assert_eq!(
            words(&check_faults(&[&unfit, &second, &third])),
            [
                "fail disk its disk is too full or too slow for new log entries",
                "fail reachable it cannot reach n2, which is running",
                "fail round trip it cannot reach n3, which is running",
                "fail payment provider it cannot reach the payment provider",
            ]
        );
    }

    #[test]
    fn metrics_of_a_node_become_findings() {
        let metrics = "boxoffice_log_fsync_seconds_bucket{le=\"0.01\"} 10\n\
                       boxoffice_log_fsync_seconds_bucket{le=\"0.05\"} 1000\n\
                       boxoffice_log_fsync_seconds_bucket{le=\"+Inf\"} 1000\n\
                       boxoffice_search_lag_seconds 45\n\
                       boxoffice_setting_mismatches{setting=\"tickets\"} 2\n\
                       boxoffice_setting_mismatches{setting=\"groups\"} 0\n";
        let found = check_node("n1", &node_responses(Some("the disk is full"), json!({}), metrics));
        assert_eq!(
            words(&found),
            [
                "fail ready the disk is full",
                "warn settings `tickets` differs between nodes",
                "warn log sync p99 within 50 ms",
                "fail search 45 s behind the catalog",
            ]
        );
        assert!(
            found.iter().all(|found| (found.verdict == Verdict::Ok) == found.advice.is_empty())
        );
    }

    #[test]
    fn a_few_slow_syncs_of_a_new_node_are_no_slow_disk() {
        for (fast, all, expected) in [
            (38, 40, "ok log sync p50 within 10 ms"),
            (2, 40, "fail log sync p50 within 250 ms"),
            (950, 1000, "fail log sync p99 within 250 ms"),
        ] {
            let metrics = format!(
                "boxoffice_log_fsync_seconds_bucket{{le=\"0.01\"}} {fast}\n\
                 boxoffice_log_fsync_seconds_bucket{{le=\"0.25\"}} {all}\n"
            );
            let found = words(&check_node("n1", &node_responses(None, json!({}), &metrics)));
            assert_eq!(found[1], expected);
        }
    }

    #[test]
    fn versions_wrong_clocks_and_late_draws_are_reported() {
        let status = || json!({"groups": [{"group": 0}, {"group": 3}], "version": "0.1.0"});
        let late = node_responses(None, status(), "boxoffice_clock_offset_seconds -12\n");
        assert_eq!(
            words(&check_all(&[&late])),
            [
                "ok version 0.1.0",
                "fail clocks at most 12.0 s off the cluster's time",
                "ok group time no group is ahead of the cluster's time"
            ]
        );

        let ahead = node_responses(
            None,
            json!({"groups": [{"group": 0}, {"group": 3, "ahead_ms": 28_800_500}]}),
            "",
        );
        assert_eq!(
            words(&check_all(&[&ahead]))[2],
            "fail group time g3 have timestamps from the future, up to 28800 s ahead"
        );

        let good = node_responses(None, status(), "");
        let mut newer = node_responses(None, status(), "");
        newer.status["feature_level"] = 3.into();
        newer.status["feature_level_supported"] = 4.into();
        let found = check_versions(&[&late, &newer]);
        assert_eq!(
            (found.verdict, found.detail.as_str()),
            (Verdict::Warn, "0.1.0, at feature level 3 of 4 until the upgrade is finalized")
        );
        newer.status["feature_level"] = 2.into();
        assert_eq!(check_versions(&[&newer]).verdict, Verdict::Fail);
        newer.status["feature_level_supported"] = 3.into();
        assert_eq!(check_versions(&[&newer]).verdict, Verdict::Warn, "0.2.0 sells at level 2");

        let waits =
            node_responses(None, status(), "boxoffice_queue_beacon_is_late{event=\"evt_7\"} 1\n");
        let found = words(&check_all(&[&waits, &waits, &good]));
        assert_eq!(
            found[3..],
            ["fail draw the draw for evt_7 waits for the value of its beacon, which is late"]
        );
    }

    #[test]
    fn a_good_backup_is_scheduled_and_not_on_a_nodes_own_disk() {
        assert_eq!(
            [false, true]
                .map(|is_so| check_encryption(&json!({"enabled": true, "encrypted": is_so}))
                    .is_some()),
            [true, false]
        );

        let last = json!({"until": "2020-01-01T00:00:00Z"});
        for (status, verdict) in [
            (json!({"last": last}), Verdict::Ok),
            (json!({"last": null}), Verdict::Fail),
            (json!({"last": last, "enabled": false}), Verdict::Warn),
            (json!({"last": last, "on_local_disk": true}), Verdict::Warn),
        ] {
            assert_eq!(check_backup(Some(&status)).verdict, verdict, "{status}");
        }
    }
}
