//! Every group commits, and payments are captured, while the leader of a sale keeps a fault.

use ::jepsen::namespaces;

use super::*;

/// The faults that have a test of their own in the long tier.
fn long_tier() -> [Fault; 3] {
    [hanging_disk(), Fault::ProviderCut, Fault::CutLink]
}

/// Only root can freeze a file system. Other users block the node's syncs.
fn hanging_disk() -> Fault {
    if Disk::why_unavailable().is_none() { Fault::DiskHang } else { Fault::SyncHang }
}

/// Runs one lasting fault on a new cluster. Returns what went wrong.
async fn problems_during(fault: Fault, groups: Groups) -> Vec<String> {
    let _permit = permit(Load::Heavy);
    let workload = Workload::Liveness;
    let (_folder, plan) = plan(workload, &[fault], &[]);
    let has_namespaces = fault == Fault::ClientCut && namespaces::why_unavailable().is_none();
    let plan = Plan {
        groups,
        rate: workload.rate(),
        fault_lasts: workload.fault_lasts(),
        fault_pause: Duration::ZERO,
        net: if has_namespaces { Net::Namespaces } else { Net::Links },
        ..plan
    };
    if let Some(why) = fault.why_unavailable(&plan) {
        cluster::skip("root", &format!("{}: {why}", fault.name()));
        return Vec::new();
    }

    let outcome = run(&plan).await.expect("the run comes to its end");
    assert_complete(&outcome, &plan);
    let Verdict { anomalies, unknown, .. } = outcome.verdict;
    let problems = anomalies.into_iter().map(|found| found.detail).chain(unknown);
    problems.map(|problem| format!("{}: {problem}", fault.name())).collect()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "long campaign"]
async fn the_other_nodes_sell_while_the_leaders_disk_hangs() {
    // With 13 groups, the victim has several to give up.
    let problems = problems_during(hanging_disk(), Groups::PRODUCTION).await;
    assert!(problems.is_empty(), "{problems:#?}");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "long campaign"]
async fn all_nodes_sell_while_the_leader_cannot_reach_the_provider() {
    let problems = problems_during(Fault::ProviderCut, Groups::FEW).await;
    assert!(problems.is_empty(), "{problems:#?}");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "long campaign"]
async fn all_nodes_sell_while_one_link_is_cut() {
    let problems = problems_during(Fault::CutLink, Groups::FEW).await;
    assert!(problems.is_empty(), "{problems:#?}");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "release campaign"]
async fn the_sale_goes_on_during_every_other_lasting_fault() {
    let _permit = permit(Load::Heavy);
    let mut problems = Vec::new();
    for fault in Fault::all_lasting().filter(|fault| !long_tier().contains(fault)) {
        problems.extend(problems_during(fault, Groups::FEW).await);
    }
    assert!(problems.is_empty(), "{problems:#?}");
}
