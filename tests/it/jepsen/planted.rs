//! The checkers find bugs that are planted in the nodes. Only `.ci/run --all` runs these.

use super::*;

/// Plants a bug. The run goes on until it finds one of these anomalies.
fn plant(mut plan: Plan, bug: &str, expected: &[&str]) -> Plan {
    plan.environment.push(("BOXOFFICE_PLANTED".into(), bug.into()));
    // A broken cluster may never reach the counts of a good one.
    plan.goal.counts.remove("successful operations");
    plan.goal.anomalies = expected.iter().map(|name| (*name).to_owned()).collect();
    plan
}

async fn assert_found(workload: Workload, faults: &[Fault], bug: &str, expected: &[&str]) {
    let (_folder, plan) = plan(workload, faults, &[]);
    let plan = plant(plan, bug, expected);
    assert_complete(&run(&plan).await.expect("the run comes to its end"), &plan);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "release campaign"]
async fn people_who_enter_with_the_number_of_somebody_else_are_found() {
    let _permit = permit(Load::Heavy);
    // Only the final reads show this bug. Everyone enters the run's one queue with the same number,
    // which is wrong for at least one of two people.
    let (_folder, plan) = plan(Workload::Queue, &[], &[("people who got a session", 2)]);
    let plan = plant(plan, "number-not-checked", &[]);
    let outcome = run(&plan).await.expect("the run comes to its end");
    assert_complete(&outcome, &plan);
    assert!(
        outcome.verdict.anomalies.iter().any(|found| found.name == "entered_without_place"),
        "{outcome:#?}"
    );
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "release campaign"]
async fn an_acknowledged_release_without_effect_is_found() {
    let _permit = permit(Load::Heavy);
    assert_found(Workload::Seat, &[], "ack-before-commit", &["not_linearizable"]).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "release campaign"]
async fn an_exchange_that_pays_out_the_difference_is_found() {
    let _permit = permit(Load::Heavy);
    // Only the final reads show this bug. Every exchange for a cheaper seat has it.
    let (_folder, plan) = plan(Workload::Exchange, &[], &[("exchanges for a cheaper seat", 1)]);
    let plan = plant(Plan { rate: 15.0, ..plan }, "exchange-drops-worth", &[]);
    let outcome = run(&plan).await.expect("the run comes to its end");
    assert_complete(&outcome, &plan);
    assert!(
        outcome.verdict.anomalies.iter().any(|found| found.name == "wrong_exchange_total"),
        "{outcome:#?}"
    );
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "release campaign"]
async fn a_bundle_that_sells_seats_that_were_not_lent_is_found() {
    let _permit = permit(Load::Heavy);
    // Only the books show this bug, so the run waits for its count. It needs no fault.
    let (_folder, plan) = plan(Workload::Bundle, &[], &[(::jepsen::check::bundles::SOLD_TWICE, 1)]);
    let plan = plant(Plan { shards: 2, rate: 30.0, ..plan }, "bundle-assumes-loan", &[]);
    let outcome = run(&plan).await.expect("the run comes to its end");
    assert_complete(&outcome, &plan);
    assert!(
        outcome.verdict.anomalies.iter().any(|found| found.name == "seat_sold_twice"),
        "{outcome:#?}"
    );
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "release campaign"]
async fn forgotten_keys_are_found() {
    let _permit = permit(Load::Heavy);
    assert_found(Workload::Idempotency, &[], "forget-idempotency", &["unexpected_answer"]).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "release campaign"]
async fn stale_linearizable_reads_are_found() {
    let _permit = permit(Load::Heavy);
    let (_folder, plan) = plan(Workload::Seat, &[Fault::IsolateLeader, Fault::SlowLinks], &[]);
    let expected = ["stale_read", "not_linearizable"];
    let plan = plant(with_slow_links(plan), "stale-reads,read-without-quorum", &expected);
    assert_complete(&run(&plan).await.expect("the run comes to its end"), &plan);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "release campaign"]
async fn a_lost_write_that_is_reported_as_not_executed_is_found() {
    let _permit = permit(Load::Heavy);
    // The links keep the forwarded holds until their senders have given up, and deliver them after
    // the partition.
    let (_folder, plan) = plan(Workload::Seat, &[Fault::IsolateShard], &[]);
    let plan = Plan { shards: 2, fault_lasts: Duration::from_secs(4), ..plan };
    let plan = plant(plan, "lost-write-is-503", &["not_linearizable"]);
    assert_complete(&run(&plan).await.expect("the run comes to its end"), &plan);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "release campaign"]
async fn writes_without_a_sync_are_found() {
    if let Some(why) = Disk::why_unavailable() {
        return cluster::skip("root", &format!("{why}; run it as root, with e2fsprogs installed"));
    }
    let _permit = permit(Load::Heavy);
    let (_folder, plan) = plan(Workload::Seat, &[Fault::PowerCutAll], &[]);
    let expected = ["not_linearizable", "stale_read", "order_against_time", "unexpected_answer"];
    let plan = plant(plan, "skip-fsync", &expected);
    // Without its synced data, the cluster loses sales or does not start again. A failure before
    // the first fault proves nothing.
    let before_faults = ["cannot start the cluster", "cannot prepare the workload"];
    match run(&plan).await {
        Ok(outcome) => assert_complete(&outcome, &plan),
        Err(error) => {
            assert!(!before_faults.contains(&error.to_string().as_str()), "{error:#}");
            let (again, text) = recheck(&plan.store).expect("a stored run");
            assert!(!again.is_valid(), "{text}");
        }
    }
}
