//! The checkers find bugs that are planted in the nodes. Only `.ci/run --all` runs these.

use super::*;

/// Plants a bug, and expects one of these anomalies. On a busy machine, a run can miss the bug, so
/// up to two longer ones follow.
async fn assert_found(workload: Workload, faults: &[Fault], bug: &str, expected: &[&str]) {
    assert_found_in(|plan| plan, workload, faults, bug, expected).await;
}

/// Like [`assert_found`], with a change of the plan.
async fn assert_found_in(
    change: fn(Plan) -> Plan,
    workload: Workload,
    faults: &[Fault],
    bug: &str,
    expected: &[&str],
) {
    let mut others = BTreeSet::new();
    for attempt in 1..=3_u32 {
        let (_folder, plan) = plan(workload, faults, Some(bug));
        let plan = change(plan);
        let seed = plan.seed + u64::from(attempt - 1);
        let time = plan.time * attempt;
        let fault_lasts = plan.fault_lasts * attempt;
        let plan = Plan { time, seed, fault_lasts, ..plan };
        let anomalies = run(&plan).await.expect("the run comes to its end").verdict.anomalies;
        if anomalies.iter().any(|anomaly| expected.contains(&anomaly.name.as_str())) {
            return;
        }
        others.extend(anomalies.into_iter().map(|anomaly| anomaly.name));
    }
    panic!("three runs with {bug} found none of {expected:?}, only {others:?}");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "campaign"]
async fn people_who_enter_with_the_number_of_somebody_else_are_found() {
    let _permit = permit(Load::Heavy);
    assert_found(Workload::Queue, &[], "number-not-checked", &["entered_without_place"]).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "campaign"]
async fn an_acknowledged_release_without_effect_is_found() {
    let _permit = permit(Load::Heavy);
    assert_found(Workload::Seat, &[], "ack-before-commit", &["not_linearizable"]).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "campaign"]
async fn forgotten_keys_are_found() {
    let _permit = permit(Load::Heavy);
    assert_found(Workload::Idempotency, &[], "forget-idempotency", &["unexpected_answer"]).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "campaign"]
async fn stale_linearizable_reads_are_found() {
    let _permit = permit(Load::Heavy);
    assert_found(
        Workload::Seat,
        &[Fault::IsolateLeader, Fault::SlowLinks],
        "stale-reads,read-without-quorum",
        &["stale_read", "not_linearizable"],
    )
    .await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "campaign"]
async fn a_lost_write_that_is_reported_as_not_executed_is_found() {
    let _permit = permit(Load::Heavy);
    // The links keep the forwarded holds until their senders have given up, and deliver them after
    // the partition.
    let on_shards = |plan| Plan { shards: 2, fault_lasts: Duration::from_secs(4), ..plan };
    assert_found_in(
        on_shards,
        Workload::Seat,
        &[Fault::IsolateShard],
        "lost-write-is-503",
        &["not_linearizable"],
    )
    .await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "campaign"]
async fn writes_without_a_sync_are_found() {
    if let Some(why) = Disk::why_unavailable() {
        return cluster::skip("root", &format!("{why}; run it as root, with e2fsprogs installed"));
    }
    let _permit = permit(Load::Heavy);
    let (_folder, plan) = plan(Workload::Seat, &[Fault::PowerCutAll], Some("skip-fsync"));
    // Without its synced data, the cluster loses sales or does not start again. A failure before
    // the first fault proves nothing.
    let before_faults = ["cannot start the cluster", "cannot prepare the workload"];
    match run(&plan).await {
        Ok(outcome) => assert!(!outcome.verdict.is_valid(), "{outcome:#?}"),
        Err(error) => assert!(!before_faults.contains(&error.to_string().as_str()), "{error:#}"),
    }
}
